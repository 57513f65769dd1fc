//! Compares medicines' details as staff type them: shortened, incomplete, or with one wrong character.

use crate::domain::medicines::service::links::{fold, is_same_strength};
use medproof_basics::search::medicine_keys::is_same_substance;
use medproof_core::info::ProductInfo;

/// Returns true unless a detail other than the pack size clearly differs.
pub(super) fn may_be_other_pack_size(one: &ProductInfo, other: &ProductInfo) -> bool {
    let names = [(&one.name_zh, &other.name_zh), (&one.name_en, &other.name_en)];
    // An infusion's strength is typed as its concentration or as its volume.
    let is_comparable = one.strength.contains('%') == other.strength.contains('%');
    let amounts = first_number(&one.strength).zip(first_number(&other.strength)).filter(|_| is_comparable);
    let has_name = names.iter().any(|(one, other)| !one.is_empty() && !other.is_empty() && may_be_same(one, other));
    // A number in the name is the pack size, or else tells two medicines apart, as with insulin 30R and 50R.
    let is_numbered_apart =
        names.iter().any(|(one, other)| first_number(one).zip(first_number(other)).is_some_and(|(a, b)| a != b));
    let is_translated = one.holder.is_ascii() != other.holder.is_ascii();
    let [number, other_number] = [one, other].map(|it| it.approval_number.replace(|c: char| !c.is_ascii_digit(), ""));
    !(is_numbered_apart && one.pack_size == other.pack_size)
        && (has_name || is_same_substance(&one.name_zh, &other.name_zh))
        && may_be_same(&number, &other_number)
        && (is_translated
            || may_be_same(&one.holder, &other.holder)
            || has_brand_of(one, other)
            || has_brand_of(other, one))
        && (amounts.is_none_or(|(one, other)| one == other) || is_same_strength(one, other))
}

/// Returns true if two texts differ in one character, or in the order of two.
pub(super) fn is_typo(one: &str, other: &str) -> bool {
    one.chars().count().abs_diff(other.chars().count()) <= 1 && strsim::osa_distance(one, other) == 1
}

fn may_be_same(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(fold);
    one.contains(&other) || other.contains(&one) || is_typo(&one, &other)
}

fn has_brand_of(one: &ProductInfo, other: &ProductInfo) -> bool {
    fold(&other.holder).get(..BRAND_BYTES).is_some_and(|brand| fold(&one.holder).contains(brand))
}

fn first_number(text: &str) -> Option<&str> {
    text.split(|c: char| !c.is_ascii_digit() && c != '.').find(|number| !number.is_empty())
}

/// The start of a maker's name that survives shortening: six letters, or two Chinese characters.
const BRAND_BYTES: usize = 6;
