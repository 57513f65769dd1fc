//! Searches patients' records, using the ledger to resolve product codes.

use medproof_basics::error::Result;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_pharmacy::domain::medicines::service::links;
use medproof_records::{AccessContext, FhirSearch, PatientRecordStore, SearchResults};

/// Runs a FHIR search. A product code also matches the product's aliases.
pub fn run(
    node: &Node,
    records: &PatientRecordStore,
    search: &FhirSearch,
    actor: AccessContext<'_>,
) -> Result<SearchResults> {
    let view = node.view();
    let codes = search.code().map_or_else(
        || Ok(Vec::new()),
        |code| links::record_codes(&LedgerIndex::new(&view), actor.caller.member, code),
    )?;
    search.perform(records, actor, &codes)
}
