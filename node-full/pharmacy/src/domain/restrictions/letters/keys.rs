//! The keys by which a letter's line finds a product, and the decisions that rule one out.

use super::{resemblance::may_be_other_pack_size, types::LetterLine};
use crate::domain::medicines::service::{links, own, synonyms};
use medproof_basics::{error::Result, identifiers::product_text, search::medicine_keys};
use medproof_core::{
    identity::{MemberId, ProductCode},
    info::ProductInfo,
};
use medproof_ledger::index::LedgerIndex;
use std::collections::BTreeSet;

/// Returns a product's details, with the generic name that staff have given to its brand.
pub(crate) fn compared_info(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
) -> Result<Option<ProductInfo>> {
    own::info(index, member, product)?.map(|info| synonyms::expand(index.view(), member, &info)).transpose()
}

/// Returns the keys by which a line without its code may mean a product.
pub(crate) fn keys_of(product: &ProductCode, info: Option<&ProductInfo>) -> BTreeSet<String> {
    let of_details = info.into_iter().flat_map(|info| [name_keys(info), licence_keys(info, name_keys(info))].concat());
    of_details.chain(medicine_keys::of_code(product)).chain([product_key(product)]).collect()
}

/// Returns the key by which a line may mean this very product.
pub(crate) fn product_key(product: &ProductCode) -> String {
    format!("product {}", product_text(product))
}

/// Returns true if the line names or rules out one of a medicine's `codes`, or staff have told it from the line's medicine.
/// `new_info` describes a medicine that is not on the ledger yet.
pub(crate) fn is_decided(
    index: &LedgerIndex<'_>,
    member: MemberId,
    (line, key): (&LetterLine, &str),
    codes: &[ProductCode],
    new_info: Option<&ProductInfo>,
) -> Result<bool> {
    let mut is_decided = codes.iter().any(|code| line.excluded.contains(&product_text(code)));
    for (named, code) in line.codes().flat_map(|named| codes.iter().map(move |code| (named.clone(), code))) {
        // Staff who have told a product from a bare code did not know the name that this line gives it.
        is_decided = is_decided
            || (links::is_decided(index, member, &named, code)?
                && (line.profile.is_none()
                    || codes.contains(&named)
                    || own::info(index, member, &named)?.is_some_and(|info| info != ProductInfo::default())));
    }
    if is_decided || !key.starts_with(SAME_MAKE) {
        return Ok(is_decided);
    }
    let known = codes.first().map(|code| compared_info(index, member, code)).transpose()?.flatten();
    let Some(info) = known.as_ref().or(new_info) else { return Ok(true) };
    for code in line.codes() {
        let Some(named) = compared_info(index, member, &code)? else { continue };
        // Another kind of code for the very same pack is left to the question about linking it.
        let is_lookalike = named.pack_size == info.pack_size
            && links::looks_same(&named, info)
            && codes.iter().any(|other| other.scheme() != code.scheme());
        if !is_lookalike && may_be_other_pack_size(&named, info) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Returns the keys that all pack sizes share: the approval number and the start of the name.
pub(super) fn licence_keys(info: &ProductInfo, names: impl IntoIterator<Item = String>) -> Vec<String> {
    names
        .into_iter()
        .map(|key| format!("{SAME_MAKE}{key}"))
        .chain(medicine_keys::of_number(&info.approval_number))
        .collect()
}

pub(super) fn name_keys(info: &ProductInfo) -> Vec<String> {
    [&info.name_zh, &info.name_en].into_iter().flat_map(|name| medicine_keys::of_name(name)).collect()
}

const SAME_MAKE: &str = "make:";
