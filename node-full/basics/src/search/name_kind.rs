//! Tells generic names from brands by their spelling. Two different generic names are two medicines; a brand may be either.
//!
//! Generic names have reserved endings, which brands should not use. The lists are incomplete, so many names stay unclear.

use super::{
    medicine_keys::{chinese_stem, chinese_words, latin_words, normalise, take_vitamin},
    vocabulary::{
        CHEMICAL_ENDINGS, CHINESE_ENDINGS, FORMS, LATIN_ENDINGS, OTHER_FORMS, has_ending, is_second_name,
        with_standard_name,
    },
};
use serde::{Deserialize, Serialize};

/// The certainty with which a name states its substance, in ascending order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
pub enum NameKind {
    /// It looks like a brand, or contains a superseded name.
    Brand,
    /// It may be either.
    Unclear,
    /// It has a generic name.
    Generic,
}

/// The kinds of a medicine's names in Chinese and in Latin letters. `None` means that it has no such name.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
pub struct NameKinds(pub [Option<NameKind>; 2]);

impl NameKinds {
    /// Classifies the names of one medicine.
    pub fn of<'a>(names: impl IntoIterator<Item = &'a String>) -> Self {
        let [mut chinese, mut latin] = [None; 2];
        for name in names {
            let has_form = FORMS.split(' ').chain(OTHER_FORMS.split(' ')).any(|form| has_form(name, form));
            let mut name = normalise(name);
            if take_vitamin(&mut name).is_some() {
                return Self([Some(NameKind::Generic); 2]);
            }
            chinese = chinese.max(chinese_words(&name).map(|word| of_chinese(word, has_form)).max());
            latin = latin.max(latin_words(&name).into_iter().map(of_latin).max());
        }
        Self([chinese, latin])
    }

    /// Returns true if there is a name, and each looks like a brand.
    pub fn is_only_brand(self) -> bool {
        self.0.into_iter().max() == Some(Some(NameKind::Brand))
    }

    /// Takes the name as generic in each script in which `source` has a name of at least the kind `least`.
    pub fn confirm(&mut self, source: Self, least: NameKind) {
        for (own, _) in self.0.iter_mut().zip(source.0).filter(|(_, kind)| *kind >= Some(least)) {
            *own = Some(NameKind::Generic);
        }
    }

    /// Returns both kinds in the script that compares best. Names without a common script say as little as brands.
    pub fn beside(self, other: Self) -> (NameKind, NameKind) {
        let pairs = self.0.into_iter().zip(other.0).filter_map(|(own, other)| own.zip(other));
        pairs.max_by_key(|(own, other)| *own.min(other)).unwrap_or((NameKind::Brand, NameKind::Brand))
    }
}

/// Returns false for the unit of a pack size, as in `7片`.
fn has_form(name: &str, form: &str) -> bool {
    name.split_once(form).is_some_and(|(before, _)| !before.ends_with(|c: char| c.is_numeric() || c == '/'))
}

fn of_chinese(word: &str, has_form: bool) -> NameKind {
    let (stem, _) = chinese_stem(word);
    if with_standard_name(stem).is_some() {
        if is_second_name(stem) { NameKind::Generic } else { NameKind::Brand }
    } else if stem.chars().count() > 2 && (stem.starts_with("头孢") || has_ending(stem, CHINESE_ENDINGS)) {
        NameKind::Generic
    } else if has_form || stem.chars().count() > MAX_BRAND_CHARS {
        NameKind::Unclear
    } else {
        NameKind::Brand
    }
}

fn of_latin(word: &str) -> NameKind {
    if has_ending(word, LATIN_ENDINGS) {
        NameKind::Generic
    } else if has_ending(word, CHEMICAL_ENDINGS) {
        NameKind::Unclear
    } else {
        NameKind::Brand
    }
}

const MAX_BRAND_CHARS: usize = 3;

#[cfg(test)]
mod tests {
    use super::{NameKind::*, *};

    #[test]
    fn only_a_reserved_ending_makes_a_name_generic() {
        for (names, expected) in [
            (
                "阿托伐他汀钙片|立普妥（阿托伐他汀钙）|注射用头孢曲松|0.9%氯化钠针|氟哌酸|VitB1|Metformin HCl tablets",
                Generic,
            ),
            ("立普妥片|芬必得缓释胶囊|生理盐水|蒙脱石散|Augmentin|Tylenol", Unclear),
            ("立普妥|立普妥 20mg*7片|诺和灵30R|甲氟哌酸胶囊|先锋霉素|头孢|Lipitor 20 mg tablets|Plavix", Brand),
        ] {
            for name in names.split('|') {
                assert_eq!(NameKinds::of([&name.into()]).0.into_iter().max(), Some(Some(expected)), "{name}");
            }
        }
        let [chinese, english] = ["缬沙坦片", "Valsartan"].map(|name| NameKinds::of([&name.into()]));
        assert_eq!(chinese.beside(english), (Brand, Brand));
    }
}
