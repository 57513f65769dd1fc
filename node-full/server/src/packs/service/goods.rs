//! Creating lots, packs and units.

use super::units;
use crate::{
    api::{
        names::{self, parameter},
        problem::Problem,
    },
    events::{
        service::call::{MemberRequest, recorded},
        types::LedgerReceipt,
    },
    packs::types::goods::{NewLot, NewPackAliases, RegisterPacksRequest, UnitContents},
    services::Services,
};
use medproof_core::identity::Serial;
use medproof_ledger::proofs::check_scan_count;
use medproof_rules::{
    Rule,
    body::{Act, LotRelease, PackRegister},
};
use std::collections::HashSet;

/// Releases a lot.
pub(crate) async fn release_lot(
    services: &Services,
    call: &MemberRequest<'_>,
    request: NewLot,
) -> Result<LedgerReceipt, Problem> {
    let NewLot { product, lot, expiry } = request;
    let lot = LotRelease { product: names::product(&product)?, lot: names::lot(&lot)?, expiry: names::day(&expiry)? };
    submit_once(services, call, || Ok(Act::LotRelease(lot))).await
}

/// Registers the serials of a lot.
pub(crate) async fn register_packs(
    services: &Services,
    call: &MemberRequest<'_>,
    request: RegisterPacksRequest,
) -> Result<LedgerReceipt, Problem> {
    let RegisterPacksRequest { product, lot, quantity, serials } = request;
    check_scan_count(serials.len())?;
    let mut seen = HashSet::new();
    if let Some(twice) = serials.iter().find(|serial| !seen.insert(*serial) && Serial::new(serial).is_ok()) {
        return Err(Problem::new(Rule::EventBody).because("invalid.duplicate-serial").with("value", twice));
    }
    let serials: Result<Vec<_>, _> = serials.iter().map(|serial| Serial::new(serial)).collect();
    let serials = serials.map_err(|_| parameter("serials"))?;
    let packs = PackRegister { product: names::product(&product)?, lot: names::lot(&lot)?, quantity, serials };
    submit_once(services, call, || Ok(Act::PackRegister(packs))).await
}

/// Registers additional codes for packs.
pub(crate) async fn add_aliases(
    services: &Services,
    call: &MemberRequest<'_>,
    request: NewPackAliases,
) -> Result<LedgerReceipt, Problem> {
    let NewPackAliases { aliases } = request;
    check_scan_count(aliases.len())?;
    let aliases = aliases.iter().map(|new| (&*new.alias, &*new.pack));
    let act = units::aliases(&services.node, aliases)?;
    submit_once(services, call, || Ok(act)).await
}

/// Puts packs and units into a unit, which is created if needed.
pub(crate) async fn pack(
    services: &Services,
    call: &MemberRequest<'_>,
    request: UnitContents,
) -> Result<LedgerReceipt, Problem> {
    let UnitContents { sscc, items } = request;
    submit_once(services, call, || units::packing(&services.node, &sscc, &items)).await
}

/// Takes the listed items out of a unit, or all items if none is listed.
pub(crate) async fn unpack(
    services: &Services,
    call: &MemberRequest<'_>,
    request: UnitContents,
) -> Result<LedgerReceipt, Problem> {
    let UnitContents { sscc, items } = request;
    submit_once(services, call, || units::unpacking(&services.node, &sscc, &items)).await
}

/// Builds and submits an action, or returns the earlier result if the request is a retry.
///
/// A retry must not call `build`, which could fail because the first attempt has already changed the ledger.
async fn submit_once(
    services: &Services,
    call: &MemberRequest<'_>,
    build: impl FnOnce() -> Result<Act, Problem>,
) -> Result<LedgerReceipt, Problem> {
    match call.sent_before(services)? {
        Some((_, receipt)) => Ok(recorded(&receipt)),
        None => call.submit(services, build()?).await,
    }
}
