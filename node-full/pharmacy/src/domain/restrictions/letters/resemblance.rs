//! Compares medicines' details as staff type them: shortened, incomplete, or with one wrong character.

use crate::domain::medicines::service::links::{fold, is_same_strength};
use medproof_core::info::ProductInfo;

/// Returns true unless a detail other than the pack size clearly differs.
pub(super) fn may_be_other_pack_size(one: &ProductInfo, other: &ProductInfo) -> bool {
    let names = [(&one.name_zh, &other.name_zh), (&one.name_en, &other.name_en)];
    let amounts = first_number(&one.strength).zip(first_number(&other.strength));
    let [number, other_number] = [one, other].map(|it| it.approval_number.replace(|c: char| !c.is_ascii_digit(), ""));
    one.pack_size != other.pack_size
        && names.iter().any(|(one, other)| !one.is_empty() && !other.is_empty() && may_be_same(one, other))
        && may_be_same(&number, &other_number)
        && (may_be_same(&one.holder, &other.holder) || has_brand_of(one, other) || has_brand_of(other, one))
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
