//! Searches patients' records, using the ledger to resolve product codes.

use super::{
    records::{By, Found, Search, codes},
    services::Services,
};
use crate::{api::fault::Result, ledger::index::Index};

/// Runs a FHIR search. A product code also matches the product's aliases.
pub(crate) fn run(services: &Services, search: &Search, by: By<'_>) -> Result<Found> {
    let view = services.node.view();
    let codes = search.code().map_or_else(|| Ok(Vec::new()), |code| codes(&Index::new(&view), code))?;
    search.perform(&services.records, by, &codes)
}
