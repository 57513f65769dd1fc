//! Creating lots, packs and units.

use super::units;
use crate::{
    domain::medicines::service::units_of_product,
    workflows::packs::types::goods::{NewLot, NewPackAliases, PackRegistration, UnitContents},
};
use medproof_basics::code::Code;
use medproof_core::identity::{ProductCode, ProductCodeScheme, Serial};
use medproof_ledger::{
    index::{LedgerIndex, NO_ISSUER},
    proofs::check_scan_count,
};
use medproof_platform::{
    api::{
        invalid,
        names::{self, parameter},
        problem::Problem,
    },
    submit::{
        Submitter,
        call::{MemberRequest, recorded},
        types::LedgerReceipt,
    },
};
use medproof_rules::{
    Rule,
    body::{Act, LotRelease, PackRegister},
};
use std::collections::HashSet;

/// Releases a lot.
pub async fn release_lot(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    request: NewLot,
) -> Result<LedgerReceipt, Problem> {
    let NewLot { product, lot, expiry } = request;
    let lot =
        LotRelease { product: names::product(&product)?, lot: names::issued_lot(&lot)?, expiry: names::day(&expiry)? };
    let product = LedgerIndex::new(&submitter.node.view()).product(&lot.product)?;
    let is_ownerless = product.is_some_and(|(_, leaf)| leaf.issuer == NO_ISSUER);
    submit_once(submitter, call, || Ok(Act::LotRelease(lot))).await.map_err(|problem| match problem.known() {
        Some(Code::Rule(Rule::IssuerOther | Rule::ProductOwned)) if is_ownerless => {
            problem.because("invalid.recorded-product").advise("advice.recorded-lot")
        }
        _ => problem,
    })
}

/// Registers the serials of a lot.
pub async fn register_packs(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    request: PackRegistration,
) -> Result<LedgerReceipt, Problem> {
    let PackRegistration { product, lot, quantity, serials } = request;
    check_scan_count(serials.len())?;
    let product = names::product(&product)?;
    let serials = serials.iter().map(|text| serial_in(&product, text)).collect::<Result<Vec<_>, _>>()?;
    let mut seen = HashSet::new();
    if let Some(twice) = serials.iter().find(|serial| !seen.insert(**serial) && Serial::new(serial).is_ok()) {
        return Err(Problem::new(Rule::EventBody).because("invalid.duplicate-serial").with("value", twice));
    }
    let serials: Result<Vec<_>, _> = serials.iter().map(|serial| Serial::new(serial)).collect();
    let serials = serials.map_err(|_| parameter("serials"))?;
    let quantity =
        quantity.map_or_else(|| units_of_product(&LedgerIndex::new(&submitter.node.view()), &product), Ok)?;
    let packs = PackRegister { product, lot: names::issued_lot(&lot)?, quantity, serials };
    submit_once(submitter, call, || Ok(Act::PackRegister(packs))).await
}

/// Returns the serial in a whole trace code, or else the text. No scan would find a pack with the whole code as its serial.
fn serial_in<'a>(product: &ProductCode, text: &'a str) -> Result<&'a str, Problem> {
    if product.scheme() != ProductCodeScheme::China || text.len() != 20 || !text.bytes().all(|it| it.is_ascii_digit()) {
        return Ok(text);
    }
    let other = || invalid::value("serials", text, "invalid.other-trace-code").with("expected", product.code());
    text.strip_prefix(product.code()).ok_or_else(other)
}

/// Registers additional codes for packs.
pub async fn add_aliases(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    request: NewPackAliases,
) -> Result<LedgerReceipt, Problem> {
    let NewPackAliases { aliases } = request;
    check_scan_count(aliases.len())?;
    let aliases = aliases.iter().map(|new| (&*new.alias, &*new.pack));
    let act = units::aliases(submitter.node, aliases)?;
    submit_once(submitter, call, || Ok(act)).await
}

/// Puts packs and units into a unit, which is created if needed.
pub async fn pack(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    request: UnitContents,
) -> Result<LedgerReceipt, Problem> {
    let UnitContents { sscc, items } = request;
    submit_once(submitter, call, || units::packing(submitter.node, &sscc, &items)).await
}

/// Takes the listed items out of a unit, or all items if none is listed.
pub async fn unpack(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    request: UnitContents,
) -> Result<LedgerReceipt, Problem> {
    let UnitContents { sscc, items } = request;
    submit_once(submitter, call, || units::unpacking(submitter.node, &sscc, &items)).await
}

/// Builds and submits an action, or returns the earlier result if the request is a retry.
///
/// A retry must not call `build`, which could fail because the first attempt has already changed the ledger.
async fn submit_once(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    build: impl FnOnce() -> Result<Act, Problem>,
) -> Result<LedgerReceipt, Problem> {
    match call.sent_before(submitter.node)? {
        Some((_, receipt)) => Ok(recorded(&receipt)),
        None => call.submit(submitter, build()?).await,
    }
}
