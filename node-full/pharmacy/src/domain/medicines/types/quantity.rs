//! Quantities with their unit.

use medproof_basics::messages::Language;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::num::{NonZeroU16, NonZeroU32};

/// The smallest part of a medicine that is handed out.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum BaseUnit {
    /// A whole pack, if it cannot be split or its size is unknown.
    #[default]
    Pack,
    /// One of the things in a pack whose size does not name them.
    Unit,
    /// A tablet.
    Tablet,
    /// A capsule.
    Capsule,
    /// A pill.
    Pill,
    /// A patch.
    Patch,
    /// A suppository.
    Suppository,
    /// A dose, such as one vaccination.
    Dose,
    /// An ampoule.
    Ampoule,
    /// A vial.
    Vial,
    /// A prefilled syringe.
    Syringe,
    /// An injection pen.
    Pen,
    /// A bottle.
    Bottle,
    /// A bag.
    Bag,
    /// A sachet.
    Sachet,
}

/// The contents of one pack.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct PackContents {
    /// The base unit.
    pub unit: BaseUnit,
    /// The number of base units in a pack. Null if the pack size is unknown; the unit is then `pack`.
    pub per_pack: Option<NonZeroU16>,
    /// The kind of a pack with several units, unless it is a box.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub container: Option<Container>,
}

/// A quantity in a response.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct Quantity {
    /// The number of base units. Negative for stock that left.
    pub value: i64,
    /// The unit and the pack size.
    #[serde(flatten)]
    pub contents: PackContents,
    /// The quantity for people, such as `2 packs + 6 tablets`.
    pub text_en: String,
    /// The same in Chinese, such as `2 盒 + 6 片`.
    pub text_zh: String,
}

/// A quantity in a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[expect(clippy::exhaustive_structs, reason = "a number with its unit")]
pub struct RequestedQuantity {
    /// The number.
    pub value: NonZeroU32,
    /// `pack`, `unit` for the medicine's base unit, or that unit's name, such as `tablet`.
    pub unit: BaseUnit,
}

/// A pack that is no box.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "PackContainer")]
#[non_exhaustive]
pub enum Container {
    /// A bottle of tablets.
    Bottle,
    /// A carton of bags or bottles.
    Carton,
    /// A bag of tablets or sachets.
    Bag,
}

impl PackContents {
    /// Returns the Chinese word for one pack.
    pub(crate) const fn pack_word(self) -> &'static str {
        match self.container {
            Some(Container::Bottle) => "瓶",
            Some(Container::Carton) => "箱",
            Some(Container::Bag) => "袋",
            None => "盒",
        }
    }

    /// Returns the number of base units in a pack, which is 1 if the unit is the pack.
    pub fn size(self) -> u64 {
        self.per_pack.map_or(1, |size| size.get().into())
    }

    /// Returns the same unit with another pack size.
    #[must_use]
    pub fn with_size(self, size: NonZeroU16) -> Self {
        let unit = match (self.unit, self.size(), size.get()) {
            (unit, known, size) if known == u64::from(size) => unit,
            (_, _, 1) => BaseUnit::Pack,
            (BaseUnit::Pack, ..) => BaseUnit::Unit,
            (unit, ..) => unit,
        };
        Self { unit, per_pack: Some(size), ..self }
    }

    /// Describes a number of base units.
    pub fn quantity(self, value: impl TryInto<i64>) -> Quantity {
        let value = value.try_into().unwrap_or(i64::MAX);
        let [text_en, text_zh] = [Language::English, Language::Chinese].map(|language| self.text(value, language));
        Quantity { value, contents: self, text_en, text_zh }
    }

    fn text(self, value: i64, language: Language) -> String {
        let sign = if value < 0 { "-" } else { "" };
        let units = |count: u64| format!("{count} {}", self.unit.name(count, language));
        let packs = |count: u64| match language {
            Language::Chinese => format!("{count} {}", self.pack_word()),
            _ => format!("{count} {}", BaseUnit::Pack.name(count, language)),
        };
        let total = value.unsigned_abs();
        match (total / self.size(), total % self.size()) {
            (whole, _) if whole == 0 || self.size() == 1 => format!("{sign}{}", units(total)),
            (whole, 0) => format!("{sign}{}", packs(whole)),
            (whole, loose) if value < 0 => format!("-({} + {})", packs(whole), units(loose)),
            (whole, loose) => format!("{} + {}", packs(whole), units(loose)),
        }
    }
}

impl Quantity {
    /// Words the quantity in base units alone, for a sum over several pack sizes.
    pub(crate) fn in_units(&self) -> Self {
        PackContents { per_pack: self.contents.per_pack.and(Some(NonZeroU16::MIN)), ..self.contents }
            .quantity(self.value)
    }

    /// Returns the quantity for people.
    pub fn text(&self, language: Language) -> &str {
        if language == Language::Chinese { &self.text_zh } else { &self.text_en }
    }
}

impl BaseUnit {
    /// Recognizes a unit by the word at the start of a lower-case text.
    pub fn from_word(word: &str) -> Option<Self> {
        UNITS.iter().find(|row| row.3.split(' ').any(|stem| word.starts_with(stem))).map(|row| row.0)
    }

    /// Returns true if `word` is exactly one of this unit's names or abbreviations, so `capful` is no capsule.
    pub fn is_named(self, word: &str) -> bool {
        let word = word.trim().trim_matches(['{', '}']).to_lowercase();
        let is_word = |name: &str| word == name || word.strip_suffix('s') == Some(name);
        let Some((_, english, chinese, stems)) = UNITS.iter().find(|row| row.0 == self) else { return false };
        if self == Self::Pack && PACK_WORDS.split(' ').any(is_word) {
            return true;
        }
        // In a Chinese pharmacy 件 is usually a case.
        (word == *chinese && self != Self::Pack) || english.iter().copied().chain(stems.split(' ')).any(is_word)
    }

    /// Returns the word for `count` of these.
    pub fn name(self, count: u64, language: Language) -> &'static str {
        let Some((_, [one, many], chinese, _)) = UNITS.iter().find(|row| row.0 == self) else { return "" };
        match (language, count) {
            (Language::Chinese, _) => chinese,
            (_, 1) => one,
            _ => many,
        }
    }
}

/// Further words for a pack on prescriptions.
const PACK_WORDS: &str = "boxes package pkg pck pk packung packungen schachtel caja envase confezione verpakking 小盒";

/// Each unit with its English and Chinese names, and the beginnings of the words that mean it.
const UNITS: [(BaseUnit, [&str; 2], &str, &str); 15] = [
    (BaseUnit::Pack, ["pack", "packs"], "件", "pack box carton boîte boite 盒"),
    (BaseUnit::Unit, ["unit", "units"], "个", "unit piece pc stk stück 个"),
    (BaseUnit::Tablet, ["tablet", "tablets"], "片", "tab tbl filmtab comprim caplet 片"),
    (BaseUnit::Capsule, ["capsule", "capsules"], "粒", "cap kaps hartkaps gélule gelule 粒"),
    (BaseUnit::Pill, ["pill", "pills"], "丸", "pill 丸"),
    (BaseUnit::Patch, ["patch", "patches"], "贴", "patch 贴"),
    (BaseUnit::Suppository, ["suppository", "suppositories"], "枚", "supp 枚"),
    (BaseUnit::Dose, ["dose", "doses"], "剂", "dose dosen 剂 人份"),
    (BaseUnit::Ampoule, ["ampoule", "ampoules"], "支", "amp 支"),
    (BaseUnit::Vial, ["vial", "vials"], "瓶", "vial"),
    (BaseUnit::Syringe, ["syringe", "syringes"], "支", "syringe seringue"),
    (BaseUnit::Pen, ["pen", "pens"], "支", "pen stylo"),
    (BaseUnit::Bottle, ["bottle", "bottles"], "瓶", "bottle flacon 瓶"),
    (BaseUnit::Bag, ["bag", "bags"], "袋", "bag poche 袋"),
    (BaseUnit::Sachet, ["sachet", "sachets"], "包", "sachet 包"),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantities_read_as_packs_and_loose_units() {
        let tablets = PackContents { unit: BaseUnit::Tablet, per_pack: NonZeroU16::new(24), container: None };
        let bags = PackContents { unit: BaseUnit::Bag, per_pack: NonZeroU16::new(1), container: None };
        for (contents, value, english, chinese) in [
            (tablets, 54, "2 packs + 6 tablets", "2 盒 + 6 片"),
            (PackContents { container: Some(Container::Bottle), ..tablets }, 25, "1 pack + 1 tablet", "1 瓶 + 1 片"),
            (tablets, 24, "1 pack", "1 盒"),
            (tablets, -1, "-1 tablet", "-1 片"),
            (tablets, -25, "-(1 pack + 1 tablet)", "-(1 盒 + 1 片)"),
            (tablets, 0, "0 tablets", "0 片"),
            (bags, 100, "100 bags", "100 袋"),
            (PackContents::default(), 3, "3 packs", "3 件"),
        ] {
            let quantity = contents.quantity(value);
            assert_eq!((quantity.text_en.as_str(), quantity.text_zh.as_str()), (english, chinese));
        }
    }
}
