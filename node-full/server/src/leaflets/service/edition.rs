//! Parses a leaflet's language and market.
//!
//! Each language gets one spelling. Otherwise a leaflet for `zh-CN` would not replace the one for `zh`.

use crate::api::{invalid, problem::Problem};
use medproof_core::leaflet::Edition;

/// Parses a BCP 47 tag and a country code, which is empty for all markets.
pub(super) fn parse(language: &str, market: &str) -> Result<Edition, Problem> {
    let tag = normalize(language).ok_or_else(|| invalid::value("language", language, "invalid.leaflet-language"))?;
    let country = market.trim().to_ascii_uppercase();
    let edition = Edition::new(&tag, if country == "UK" { "GB" } else { &country });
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
