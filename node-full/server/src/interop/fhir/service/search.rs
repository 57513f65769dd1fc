//! Searches patients' records, using the ledger to resolve product codes.

use crate::services::Services;
use medproof_basics::error::Result;
use medproof_ledger::index::LedgerIndex;
use medproof_records::{AccessContext, FhirSearch, SearchResults, codes};

/// Runs a FHIR search. A product code also matches the product's aliases.
pub(crate) fn run(services: &Services, search: &FhirSearch, actor: AccessContext<'_>) -> Result<SearchResults> {
    let view = services.node.view();
    let codes = search.code().map_or_else(|| Ok(Vec::new()), |code| codes(&LedgerIndex::new(&view), code))?;
    search.perform(&services.records, actor, &codes)
}
