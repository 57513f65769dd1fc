//! Finds likely typing errors in searches and patients. FHIR allows such requests, so the node only warns.

use medproof_basics::{
    clock::{day_of, format_day},
    error::Result,
    identifiers::named_products,
};
use medproof_core::identity::{Day, MemberId};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::warning::Warning;
use medproof_records::{FhirSearch, PatientRecordStore, StoredResource};

/// Warns if a search by lot names a product or lot that is not on the ledger, because an empty result then proves
/// nothing.
pub fn of_search(node: &Node, search: &FhirSearch) -> Result<Option<Warning>> {
    let (Some(code), Some(lot)) = (search.code(), search.lot()) else { return Ok(None) };
    let view = node.view();
    let (index, mut warning) = (LedgerIndex::new(&view), Warning::UnknownProduct);
    for named in named_products(code.rsplit('|').next().unwrap_or_default().trim()) {
        let Some((product, _)) = index.product(&named)? else { continue };
        if index.lots(&product)?.iter().any(|known| known.lot.as_str().eq_ignore_ascii_case(lot.trim())) {
            return Ok(None);
        }
        warning = Warning::UnknownLot;
    }
    Ok(Some(warning))
}

/// Returns the warnings about a resource that `member` has just written.
pub fn of_resource(
    node: &Node,
    records: &PatientRecordStore,
    member: MemberId,
    stored: &StoredResource,
) -> Vec<Warning> {
    // East of Greenwich, a newborn's date of birth can be a day ahead of UTC.
    let tomorrow = format_day(Day(day_of(node.clock().now()).0 + 1));
    let is_unborn = stored.resource.birth_date().is_some_and(|born| born > tomorrow.as_str());
    let is_duplicate = records.shares_identifier(member, stored).unwrap_or(false);
    let warnings =
        [is_duplicate.then_some(Warning::DuplicateIdentifier), is_unborn.then_some(Warning::FutureBirthDate)];
    warnings.into_iter().flatten().collect()
}
