//! Keys by which a medicine without a code is recognised. Texts whose keys match may mean one medicine.
//!
//! Recall letters and the index of patients' records store these keys, so a change needs a migration of both.

use super::vocabulary::{
    CHINESE_ENDINGS, COMMON_WORDS, FORMS, PREFIXES, ROUTES, UNITS, VEHICLES, VITAMINS, has_ending, with_standard_name,
};
use medproof_core::{
    coverage::narrow,
    identity::{ProductCode, ProductCodeScheme},
};
use std::collections::BTreeSet;

/// Returns the keys under which a medicine of this name is found. Search for them with [`counterparts`].
///
/// A [`NAME`] key is the start of the substance or brand, also in each part that is in brackets. A brand or a maker may precede
/// the substance, so each later place where it could start gives a [`PART`] key.
pub fn of_name(name: &str) -> Vec<String> {
    let mut name = normalise(name);
    if let Some(standard) = with_standard_name(&name) {
        name = format!("{name}({standard})");
    }
    let (mut names, mut parts) = (Vec::from_iter(take_vitamin(&mut name)), Vec::new());
    for text in name.split(['(', ')', '[', ']', '【', '】', '“', '”', '"']) {
        for (at, word) in chinese_words(text).enumerate() {
            let (stem, has_form) = chinese_stem(word);
            if at == 0 || has_form { &mut names } else { &mut parts }.push(start(without_salt(stem)));
            // One character makes another substance, as in 左氧氟沙星.
            let tails = stem.char_indices().skip(MIN_BRAND_CHARS).filter_map(|(at, _)| stem.split_at_checked(at));
            let tails = tails.filter(|(head, tail)| !is_infusion_of(head, tail)).map(|(_, tail)| tail);
            parts.extend(tails.filter(|tail| tail.chars().count() > 1).map(without_salt).map(start));
        }
        let mut words = latin_words(text).into_iter().map(String::from);
        names.extend(words.next());
        parts.extend(words);
    }
    let names = names.into_iter().map(|stem| format!("{NAME}{stem}"));
    names.chain(parts.into_iter().take(MAX_PARTS).map(|stem| format!("{PART}{stem}"))).collect()
}

/// Returns a whole name without case, signs and amounts, so that `0.9%NS 250ml` equals `NS`.
pub fn label(name: &str) -> String {
    let name = name.chars().take(MAX_CHARS).map(narrow).collect::<String>().to_lowercase();
    let words = || name.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
    let kept: Vec<_> = words().map(without_amount).filter(|word| !word.is_empty()).collect();
    if kept.is_empty() { Vec::from_iter(words()) } else { kept }.join(" ")
}

/// Like [`label`], and also without the route, salt and form of a Chinese name.
pub fn bare_label(name: &str) -> String {
    Vec::from_iter(label(&normalise(name)).split(' ').map(substance)).join(" ")
}

/// Returns true if two Chinese names have the same whole substance, apart from a brand before it, its salt and its form.
pub fn is_same_substance(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(normalise).map(|name| with_standard_name(&name).unwrap_or(name));
    let stems = |name| chinese_words(name).map(substance);
    let has = |long: &str, short: &str| {
        short.chars().count() > 1 && long.strip_suffix(short).is_some_and(|brand| brand.chars().count() != 1)
    };
    stems(&one).any(|one| stems(&other).any(|other| has(one, other) || has(other, one)))
}

/// Returns the keys to search for. A name may be a part of another, but a shared part says nothing: many statins end alike.
pub fn counterparts<'a>(keys: impl IntoIterator<Item = &'a String>) -> BTreeSet<String> {
    let mut wanted = BTreeSet::new();
    for key in keys {
        wanted.extend(key.strip_prefix(NAME).map(|stem| format!("{PART}{stem}")));
        wanted.insert(key.strip_prefix(PART).map_or_else(|| key.clone(), |stem| format!("{NAME}{stem}")));
    }
    wanted
}

/// Returns the keys of an approval number or an NDC, or none if the text is neither.
pub fn of_number(text: &str) -> Vec<String> {
    let text: String = text.chars().take(MAX_CHARS).map(narrow).collect::<String>().to_ascii_uppercase();
    let text = text.trim().trim_start_matches("NDC").trim_start_matches([' ', ':', '#']);
    let number: String = text.chars().filter(char::is_ascii_alphanumeric).collect();
    let digits = number.bytes().filter(u8::is_ascii_digit).count();
    // Taiwan numbers domestic and imported medicines apart, and letters drop the leading zeros.
    if text.contains("字第") && digits > 0 {
        let origin = if text.contains(['輸', '输']) { "import" } else { "domestic" };
        return vec![format!("number {origin} {}", number.trim_start_matches('0'))];
    }
    if digits < MIN_DIGITS || number.len() > digits + MAX_LETTERS {
        return Vec::new();
    }
    let mut numbers = vec![number.clone()];
    // The billing form of an NDC pads one of its three parts with a zero.
    for at in [0, 5, 9].into_iter().filter(|_| number.len() == 11 && digits == 11) {
        numbers.extend(
            number.split_at_checked(at).and_then(|(start, end)| Some([start, end.strip_prefix('0')?].concat())),
        );
    }
    numbers.iter().map(|number| format!("number {number}")).collect()
}

/// Returns the keys of a FHIR coding, if it is an NDC.
pub fn of_coding((system, code): &(String, String)) -> Vec<String> {
    if system.ends_with("/ndc") { of_number(code) } else { Vec::new() }
}

/// Returns the keys of the NDC inside a US GTIN, with and without the digits for the pack size.
pub fn of_code(product: &ProductCode) -> Vec<String> {
    let ndc = product.code().get(1..).and_then(|code| code.strip_prefix("03"));
    let ndc = ndc.filter(|_| product.scheme() == ProductCodeScheme::Gtin);
    [10, 9, 8].into_iter().filter_map(|len| ndc?.get(..len)).flat_map(of_number).collect()
}

/// Removes a number with its unit from the end of a word. A number without a unit may be part of the name, as in `B12`.
fn without_amount(word: &str) -> &str {
    let is_number = |text: &&str| text.is_empty() || text.ends_with(char::is_numeric);
    let amount = UNITS.split(' ').find_map(|unit| word.strip_suffix(unit).filter(is_number));
    let rest = amount.unwrap_or(word).trim_end_matches(char::is_numeric);
    if amount.is_some() || !rest.ends_with(|c: char| c.is_ascii()) { rest } else { word }
}

pub(super) fn normalise(name: &str) -> String {
    let name = name.chars().take(MAX_CHARS).map(narrow).collect::<String>().to_lowercase();
    ROUTES.iter().fold(name, |name, route| name.replace(route, " "))
}

/// Removes a vitamin from a name, and returns its usual spelling. Only its letter and number tell it from the others.
pub(super) fn take_vitamin(name: &mut String) -> Option<String> {
    let (found, kind) = VITAMINS.iter().find_map(|word| {
        let (before, rest) = name.split_once(word)?;
        let rest = rest.trim_start_matches([' ', '.']);
        let len = rest.find(|c: char| !c.is_ascii_alphanumeric()).unwrap_or(rest.len());
        let kind = rest.get(..len)?;
        let number = kind.strip_prefix(['a', 'b', 'c', 'd', 'e', 'k'])?;
        let is_vitamin = number.len() <= 2 && number.bytes().all(|byte| byte.is_ascii_digit());
        is_vitamin.then(|| (before.len()..name.len() - rest.len() + len, kind.to_owned()))
    })?;
    name.replace_range(found, " ");
    Some(format!("维生素{kind}"))
}

pub(super) fn chinese_words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| c.is_ascii() || !c.is_alphabetic()).filter(|word| {
        word.chars().count() > 1 && !FORMS.split(' ').any(|form| form.chars().count() > 1 && word.starts_with(form))
    })
}

/// Returns a word without its salt and dosage form, and whether it had a form.
pub(super) fn chinese_stem(word: &str) -> (&str, bool) {
    let end = FORMS.split(' ').filter_map(|form| word.find(form)).filter(|at| *at > 0).min();
    let mut stem = end.and_then(|end| word.get(..end)).unwrap_or(word);
    for prefix in PREFIXES.split(' ') {
        stem = stem.strip_prefix(prefix).filter(|rest| rest.chars().count() > 1).unwrap_or(stem);
    }
    // In 薄膜衣片 and 肠溶片, only more of the form precedes the form.
    (stem, end.is_some() && stem.chars().count() > MIN_BRAND_CHARS)
}

/// Returns true if a name's tail is only the solution that its head is dissolved in, as in 甲硝唑氯化钠.
fn is_infusion_of(head: &str, tail: &str) -> bool {
    VEHICLES.contains(&tail) && has_ending(head, CHINESE_ENDINGS)
}

fn substance(word: &str) -> &str {
    without_salt(chinese_stem(word).0)
}

/// Removes the metal after a substance, as in 华法林钠. It stays where it tells medicines apart, as in 氯化钠.
fn without_salt(stem: &str) -> &str {
    let is_substance =
        |rest: &&str| rest.chars().count() > 1 && !["化", "碳酸", "硫酸", "乳酸"].iter().any(|it| rest.ends_with(it));
    stem.strip_suffix(['钠', '钾', '钙', '镁']).filter(is_substance).unwrap_or(stem)
}

fn start(stem: &str) -> String {
    stem.chars().take(4).collect()
}

/// Returns the words that can tell medicines apart, or else the first word.
pub(super) fn latin_words(text: &str) -> Vec<&str> {
    let words = text.split(|c: char| !c.is_alphabetic() || c > '\u{24f}').filter(|word| word.len() > 3);
    let specific: Vec<_> = words.clone().filter(|word| !COMMON_WORDS.split(' ').any(|it| it == *word)).collect();
    if specific.is_empty() { words.take(1).collect() } else { specific }
}

/// The prefix of a key for the start of a name.
pub const NAME: &str = "name ";
/// The prefix of a key for a later part of a name.
pub const PART: &str = "part ";

const MIN_BRAND_CHARS: usize = 2;
const MAX_PARTS: usize = 24;
const MAX_CHARS: usize = 300;
const MIN_DIGITS: usize = 5;
const MAX_LETTERS: usize = 4;

#[cfg(test)]
mod tests {
    use super::*;

    fn overlap(one: &[String], other: &[String]) -> bool {
        counterparts(one).iter().any(|key| other.contains(key))
    }

    #[test]
    fn names_match_without_salt_form_and_strength() {
        for (one, other, expected) in [
            ("盐酸二甲双胍缓释片 0.5g", "二甲双胍片", true),
            ("布洛芬胶囊", "示例牌（布洛芬）", true),
            ("0.9%氯化钠注射液", "氯化钠注射液", true),
            ("Metformin HCl Tablets USP, 500 mg", "METFORMIN", true),
            ("波立维 硫酸氢氯吡格雷片", "硫酸氢氯吡格雷片", true),
            ("波立维硫酸氢氯吡格雷片", "氯吡格雷", true),
            ("世福素®头孢克肟分散片", "白云山 头孢克肟片", true),
            ("白云山头孢克肟分散片", "头孢克肟分散片", true),
            ("芬必得布洛芬缓释胶囊", "国采布洛芬片", true),
            ("罗氏芬注射用头孢曲松钠", "注射用头孢曲松钠", true),
            ("Plavix clopidogrel tablets", "Clopidogrel 75 mg", true),
            ("0.9%氯化钠针 250ml", "氯化钠注射液", true),
            ("维生素B1片", "VitB1片 10mg", true),
            ("Vitamin B1 tablets", "维B1片", true),
            ("硫酸氢氯吡格雷片", "氯吡格雷片", true),
            ("华法林钠片", "华法林", true),
            ("青霉素粉针", "注射用青霉素钠", true),
            ("红霉素眼膏", "红霉素", true),
            ("Acetaminophen 500 mg", "Paracetamol tablets", true),
            ("羟氨苄青霉素胶囊", "阿莫西林胶囊", true),
            ("科伦氯化钠注射液", "氯化钠注射液", true),
            ("葡萄糖氯化钠注射液", "氯化钠注射液", false),
            ("甲硝唑葡萄糖注射液", "5%葡萄糖注射液", false),
            ("氯化钠注射液", "氯化钾注射液", false),
            ("维生素B1片", "维生素B12片", false),
            ("维生素B1注射液", "维生素C注射液", false),
            ("阿托伐他汀钙片", "瑞舒伐他汀钙片", false),
            ("左氧氟沙星片", "氧氟沙星片", false),
            ("阿司匹林 肠溶片 示例制药", "奥美拉唑 肠溶片 示例制药", false),
            ("Metformin extended release", "Nifedipine extended release", false),
            ("头孢克肟片", "头孢克洛片", false),
            ("Sodium chloride", "Sodium valproate", false),
        ] {
            assert_eq!(overlap(&of_name(one), &of_name(other)), expected, "{one}");
            assert_eq!(overlap(&of_name(other), &of_name(one)), expected, "{other}");
        }
    }

    #[test]
    fn a_label_ignores_only_amounts() {
        let names = ["0.9%ＮＳ 250ml", "ns100ml", "立普妥20mg*7片/盒", "立普妥0.02 g", "VB12", "YP1", "10021"];
        assert_eq!(names.map(label), ["ns", "ns", "立普妥", "立普妥", "vb12", "yp1", "10021"]);
    }

    #[test]
    fn a_combination_is_another_substance() {
        assert!(is_same_substance("缬沙坦胶囊", "缬沙坦 80mg*7粒 诺华"));
        assert!(is_same_substance("注射用头孢曲松钠", "罗氏芬头孢曲松针"));
        assert!(!is_same_substance("阿莫西林胶囊", "阿莫西林克拉维酸钾片"));
    }

    #[test]
    fn numbers_match_in_their_printed_forms() {
        assert!(overlap(&of_number("国药准字Ｈ20990001"), &of_number("h20990001")));
        assert!(overlap(&of_number("衛署藥製字第012345號"), &of_number("衛署藥製字第12345號")));
        assert!(!overlap(&of_number("衛署藥製字第012345號"), &of_number("衛署藥輸字第012345號")));
        assert!(!overlap(&of_number("H20990001"), &of_number("Z20990001")));
        let keys = ProductCode::from_gtin14("00312345678906").map(|code| of_code(&code)).unwrap_or_default();
        for (ndc, expected) in
            [("NDC 12345-678-90", true), ("12345-0678-90", true), ("12345-678", true), ("12345-678-91", false)]
        {
            assert_eq!(overlap(&of_number(ndc), &keys), expected, "{ndc}");
        }
    }
}
