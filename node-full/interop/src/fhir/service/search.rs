//! Searches patients' records, using the ledger to resolve product codes.

use medproof_basics::error::Result;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_records::{AccessContext, FhirSearch, PatientRecordStore, SearchResults, codes};

/// Runs a FHIR search. A product code also matches the product's aliases.
pub fn run(
    node: &Node,
    records: &PatientRecordStore,
    search: &FhirSearch,
    actor: AccessContext<'_>,
) -> Result<SearchResults> {
    let view = node.view();
    let codes = search.code().map_or_else(|| Ok(Vec::new()), |code| codes(&LedgerIndex::new(&view), code))?;
    search.perform(records, actor, &codes)
}
