//! Keys by which a medicine without a code is recognised. Texts that share a key may mean one medicine.
//!
//! Recall letters and the index of patients' records store these keys, so a change needs a migration of both.

use medproof_core::{
    coverage::narrow,
    identity::{ProductCode, ProductCodeScheme},
};

/// Returns the start of the substance or brand in a name, and in each part of it that is in brackets.
pub fn of_name(name: &str) -> Vec<String> {
    let name = name.chars().take(MAX_CHARS).map(narrow).collect::<String>().to_lowercase();
    let parts = name.split(['(', ')', '[', ']', '【', '】', '“', '”', '"']);
    let keys = parts.flat_map(|part| chinese_stem(part).into_iter().chain(latin_stem(part)));
    keys.map(|stem| format!("name {stem}")).collect()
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

fn chinese_stem(text: &str) -> Option<String> {
    let word = text.split(|c: char| c.is_ascii() || !c.is_alphabetic()).find(|word| word.chars().count() > 1)?;
    let end = FORMS.split(' ').filter_map(|form| word.find(form)).filter(|at| *at > 0).min();
    let mut stem = word.get(..end.unwrap_or(word.len()))?;
    for prefix in PREFIXES.split(' ') {
        stem = stem.strip_prefix(prefix).filter(|rest| rest.chars().count() > 1).unwrap_or(stem);
    }
    Some(stem.chars().take(4).collect())
}

fn latin_stem(text: &str) -> Option<String> {
    let words = text.split(|c: char| !c.is_alphabetic() || c > '\u{24f}').filter(|word| word.len() > 3);
    let specific = words.clone().find(|word| !COMMON_WORDS.split(' ').any(|common| common == *word));
    specific.or_else(|| words.clone().next()).map(String::from)
}

const FORMS: &str =
    "片 胶囊 软胶囊 注射 颗粒 口服 缓释 控释 肠溶 分散 咀嚼 滴 乳膏 软膏 糖浆 混悬 干混悬 丸 錠 膜衣 膠囊";
const PREFIXES: &str = "注射用 吸入用 复方 盐酸 硫酸 磷酸 醋酸 马来酸 苯磺酸 甲磺酸 酒石酸 琥珀酸 枸橼酸 富马酸 氢溴酸";
const COMMON_WORDS: &str =
    "sodium potassium calcium magnesium sterile compound tablet tablets capsule capsules injection";
const MAX_CHARS: usize = 300;
const MIN_DIGITS: usize = 5;
const MAX_LETTERS: usize = 4;

#[cfg(test)]
mod tests {
    use super::*;

    fn overlap(one: &[String], other: &[String]) -> bool {
        one.iter().any(|key| other.contains(key))
    }

    #[test]
    fn names_match_without_salt_form_and_strength() {
        for (one, other, expected) in [
            ("盐酸二甲双胍缓释片 0.5g", "二甲双胍片", true),
            ("布洛芬胶囊", "示例牌（布洛芬）", true),
            ("0.9%氯化钠注射液", "氯化钠注射液", true),
            ("Metformin HCl Tablets USP, 500 mg", "METFORMIN", true),
            ("头孢克肟片", "头孢克洛片", false),
            ("Sodium chloride", "Sodium valproate", false),
        ] {
            assert_eq!(overlap(&of_name(one), &of_name(other)), expected, "{one}");
        }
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
