//! Searches patients' records, using the ledger to resolve product codes.

use super::{
    records::{AccessContext, Search, SearchResults, codes},
    services::Services,
};
use crate::{api::error::Result, ledger::index::Index};

/// Runs a FHIR search. A product code also matches the product's aliases.
pub(crate) fn run(services: &Services, search: &Search, by: AccessContext<'_>) -> Result<SearchResults> {
    let view = services.node.view();
    let codes = search.code().map_or_else(|| Ok(Vec::new()), |code| codes(&Index::new(&view), code))?;
    search.perform(&services.records, by, &codes)
}
