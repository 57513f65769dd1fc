//! Alternative spellings of names for search, such as "Muller" and "Mueller" for "Müller".

use icu_normalizer::DecomposingNormalizerBorrowed;
use std::collections::BTreeSet;

/// Returns a name's normalized spellings, which are in lower case, without full-width letters and without accents. A
/// name with umlauts gets a second spelling with `ae`, `oe` and `ue`.
pub fn spellings(name: &str) -> BTreeSet<String> {
    let lower = name.trim().to_lowercase();
    let decomposed = DecomposingNormalizerBorrowed::new_nfkd().normalize(&lower).into_owned();
    let with_e = ["a", "o", "u"]
        .into_iter()
        .fold(decomposed.clone(), |text, vowel| text.replace(&format!("{vowel}{DIAERESIS}"), &format!("{vowel}e")));
    [strip_diacritics(&decomposed), strip_diacritics(&with_e)].into()
}

/// Removes diacritics.
fn strip_diacritics(decomposed: &str) -> String {
    let letters = decomposed.chars().filter(|letter| !ACCENTS.contains(letter));
    letters.fold(String::new(), |text, letter| match REPLACEMENTS.iter().find(|(whole, _)| *whole == letter) {
        Some((_, typed)) => text + typed,
        None => text + letter.encode_utf8(&mut [0; 4]),
    })
}

/// The Unicode combining marks used by European letters.
const ACCENTS: std::ops::RangeInclusive<char> = '\u{300}'..='\u{36f}';
const DIAERESIS: char = '\u{308}';

/// Letters that Unicode does not decompose, with their ASCII replacements.
const REPLACEMENTS: [(char, &str); 8] =
    [('ß', "ss"), ('æ', "ae"), ('œ', "oe"), ('ø', "o"), ('ł', "l"), ('đ', "d"), ('ð', "d"), ('ı', "i")];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_has_the_spellings_that_people_type() {
        for (name, typed) in [
            ("Müller", &["mueller", "muller"][..]),
            ("Mu\u{308}ller", &["mueller", "muller"]),
            (" GROẞ ", &["gross"]),
            ("Łukasz Jørgensen", &["lukasz jorgensen"]),
            ("Nguyễn", &["nguyen"]),
            ("Ｚｈａｎｇ", &["zhang"]),
            ("欧阳", &["欧阳"]),
        ] {
            let expected: BTreeSet<String> = typed.iter().map(ToString::to_string).collect();
            assert_eq!(spellings(name), expected, "{name}");
        }
    }
}
