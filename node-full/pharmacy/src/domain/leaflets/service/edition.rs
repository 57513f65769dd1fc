//! Parses a leaflet's language and market.
//!
//! Each language gets one spelling. Otherwise a leaflet for `zh-CN` would not replace the one for `zh`.

use medproof_core::leaflet::Edition;
use medproof_platform::api::{invalid, problem::Problem};

/// Parses a BCP 47 tag and a country code, which is empty for all markets.
pub(super) fn parse(language: &str, market: &str) -> Result<Edition, Problem> {
    let tag = normalize(language).ok_or_else(|| invalid::value("language", language, "invalid.leaflet-language"))?;
    let country = market.trim().to_ascii_uppercase();
    let country = if country == "UK" { "GB" } else { &country };
    let is_known = country.is_empty() || COUNTRIES.split_ascii_whitespace().any(|known| known == country);
    let edition = Edition::new(&tag, country).filter(|_| is_known);
    edition.ok_or_else(|| invalid::value("market", market, "invalid.leaflet-market"))
}

/// Reduces a tag to its ISO 639-1 language and its script. Chinese always has a script.
pub(super) fn normalize(tag: &str) -> Option<String> {
    let tag = tag.trim().to_ascii_lowercase();
    let subtags: Vec<&str> = tag.split(['-', '_']).collect();
    let normal = match subtags.as_slice() {
        [language, ..] if !LANGUAGES.split_ascii_whitespace().any(|known| known == *language) => return None,
        ["zh", "hant" | "tw" | "hk" | "mo", ..] => "zh-hant".to_owned(),
        ["zh", ..] => "zh-hans".to_owned(),
        [language, script, ..] if script.len() == 4 => format!("{language}-{script}"),
        [language, ..] => (*language).to_owned(),
        [] => return None,
    };
    Edition::new(&normal, "").map(|_| normal)
}

/// The codes of ISO 639-1, and Filipino. Checking them catches a country code in place of a language, such as `cn`.
const LANGUAGES: &str = "aa ab ae af ak am an ar as av ay az ba be bg bi bm bn bo br bs ca ce ch co cr cs cu cv cy da de
    dv dz ee el en eo es et eu fa ff fi fil fj fo fr fy ga gd gl gn gu gv ha he hi ho hr ht hu hy hz ia id ie ig ii ik io
    is it iu ja jv ka kg ki kj kk kl km kn ko kr ks ku kv kw ky la lb lg li ln lo lt lu lv mg mh mi mk ml mn mr ms mt my
    na nb nd ne ng nl nn no nr nv ny oc oj om or os pa pi pl ps pt qu rm rn ro ru rw sa sc sd se sg si sk sl sm sn so sq
    sr ss st su sv sw ta te tg th ti tk tl tn to tr ts tt tw ty ug uk ur uz ve vi vo wa wo xh yi yo za zh zu";

/// The codes of ISO 3166-1, and the European Union.
const COUNTRIES: &str = "AD AE AF AG AI AL AM AO AQ AR AS AT AU AW AX AZ BA BB BD BE BF BG BH BI BJ BL BM BN BO BQ BR
    BS BT BV BW BY BZ CA CC CD CF CG CH CI CK CL CM CN CO CR CU CV CW CX CY CZ DE DJ DK DM DO DZ EC EE EG EH ER ES ET
    EU FI FJ FK FM FO FR GA GB GD GE GF GG GH GI GL GM GN GP GQ GR GS GT GU GW GY HK HM HN HR HT HU ID IE IL IM IN IO
    IQ IR IS IT JE JM JO JP KE KG KH KI KM KN KP KR KW KY KZ LA LB LC LI LK LR LS LT LU LV LY MA MC MD ME MF MG MH MK
    ML MM MN MO MP MQ MR MS MT MU MV MW MX MY MZ NA NC NE NF NG NI NL NO NP NR NU NZ OM PA PE PF PG PH PK PL PM PN PR
    PS PT PW PY QA RE RO RS RU RW SA SB SC SD SE SG SH SI SJ SK SL SM SN SO SR SS ST SV SX SY SZ TC TD TF TG TH TJ TK
    TL TM TN TO TR TT TV TW TZ UA UG UM US UY UZ VA VC VE VG VI VN VU WF WS YE YT ZA ZM ZW";

#[cfg(test)]
mod tests {
    use super::normalize;

    #[test]
    fn each_language_has_one_spelling() {
        for (tags, expected) in [
            (&["zh", "zh-CN", "zh_Hans_CN", " ZH-hans "][..], Some("zh-hans")),
            (&["zh-TW", "zh-Hant-HK"], Some("zh-hant")),
            (&["en", "en-US", "EN_gb"], Some("en")),
            (&["sr-Latn-RS"], Some("sr-latn")),
            (&["", "cn", "jp", "eng", "English", "中文", "de-1996"], None),
        ] {
            tags.iter().for_each(|tag| assert_eq!(normalize(tag).as_deref(), expected, "{tag}"));
        }
    }
}
