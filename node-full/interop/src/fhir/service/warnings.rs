//! Finds likely typing errors in searches and patients. FHIR allows such requests, so the node only warns.

use medproof_basics::{clock::format_day, error::Result, identifiers::named_products};
use medproof_core::{
    coverage::is_same_lot,
    identity::{Day, MemberId, ProductCode},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_pharmacy::workflows::dispensing::service::{lost, reported};
use medproof_platform::api::{problem::Problem, warning::Warning};
use medproof_records::{FhirSearch, PatientRecordStore, StoredResource};

/// Warns if a search by lot names a product or lot that is not on the ledger, because an empty result then proves
/// nothing.
pub fn of_search(node: &Node, search: &FhirSearch) -> Result<Option<Warning>> {
    let (Some(code), Some(lot)) = (search.code(), search.lot()) else { return Ok(None) };
    of_unknown(node, code, lot)
}

/// Returns the warnings of both [`of_search`] and [`of_lost_patients`], for a list of recipients.
pub fn of_batch(node: &Node, member: MemberId, code: &str, lot: Option<&str>) -> Result<Vec<Warning>> {
    let unknown = lot.map(|lot| of_unknown(node, code, lot)).transpose()?.flatten();
    Ok(unknown.into_iter().chain(of_lost(node, member, code, lot)?).collect())
}

fn of_unknown(node: &Node, code: &str, lot: &str) -> Result<Option<Warning>> {
    let view = node.view();
    let (index, mut warning) = (LedgerIndex::new(&view), Warning::UnknownProduct);
    let named = products_in(code);
    // An ATC code names no product.
    if named.is_empty()
        && code.contains(|c: char| c.is_ascii_alphabetic())
        && code.rsplit('|').next().is_some_and(|code| code.len() == "J07BB02".len())
    {
        return Ok(None);
    }
    for named in named {
        let Some((product, _)) = index.product(&named)? else { continue };
        if index.lots(&product)?.iter().any(|known| is_same_lot(known.lot.as_str(), lot)) {
            return Ok(None);
        }
        warning = Warning::UnknownLot;
    }
    Ok(Some(warning))
}

/// Warns if a search by medicine cannot find all patients, because a recovery lost some.
pub fn of_lost_patients(node: &Node, member: MemberId, search: &FhirSearch) -> Result<Option<Warning>> {
    search.code().map_or(Ok(None), |code| of_lost(node, member, code, search.lot()))
}

fn of_lost(node: &Node, member: MemberId, code: &str, lot: Option<&str>) -> Result<Option<Warning>> {
    let view = node.view();
    for product in products_in(code) {
        if !lost::list(&LedgerIndex::new(&view), member, &product, lot)?.is_empty() {
            return Ok(Some(Warning::PatientUnknown));
        }
    }
    Ok(None)
}

fn products_in(code: &str) -> Vec<ProductCode> {
    code.split(',').flat_map(|token| named_products(token.rsplit('|').next().unwrap_or_default().trim())).collect()
}

/// Returns the warnings about a resource that `member` has just written.
pub fn of_resource(
    node: &Node,
    records: &PatientRecordStore,
    member: MemberId,
    stored: &StoredResource,
) -> Vec<Warning> {
    // The patient may have been born in a zone that is a day ahead.
    let tomorrow = format_day(Day(node.today().0 + 1));
    let is_unborn = stored.resource.birth_date().is_some_and(|born| born > tomorrow.as_str());
    let is_duplicate = records.shares_identifier(member, stored).unwrap_or(false);
    let warnings = [
        is_duplicate.then_some(Warning::DuplicateIdentifier),
        is_unborn.then_some(Warning::FutureBirthDate),
        of_given(node, records, member, stored),
    ];
    warnings.into_iter().flatten().collect()
}

/// Warns, and raises an alert, if a record says that a patient got stock that must not be used. The record is already
/// stored, so a failure is only logged.
pub fn of_given(
    node: &Node,
    records: &PatientRecordStore,
    member: MemberId,
    stored: &StoredResource,
) -> Option<Warning> {
    let given = records.given_batch(member, &stored.resource).map_err(Problem::from);
    let checked = given.and_then(|given| given.map_or(Ok(false), |given| reported::check(node, member, &given)));
    let is_unusable =
        checked.inspect_err(|problem| tracing::error!(code = problem.code(), "a record's batch was not checked"));
    is_unusable.unwrap_or(false).then_some(Warning::UnusableStock)
}
