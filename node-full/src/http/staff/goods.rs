//! Making lots, packs and units.

use super::super::{
    answer,
    app_state::{AppState, Shared},
    ask::{self, Asked, parameter},
};
use super::{call, deed, recorded};
use crate::{
    api::{
        goods::{NewLot, NewPackAliases, NewPacks, UnitContents},
        problem::Problem,
    },
    ledger::proofs::check_scan_count,
    service::units,
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_core::identity::Serial;
use medproof_rules::body::{Act, LotRelease, PackRegister};

/// Releases a lot.
pub(in crate::http) async fn release(
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let NewLot { product, lot, expiry } = ask::json(&asked, &bytes)?;
    let lot = LotRelease { product: ask::product(&product)?, lot: ask::lot(&lot)?, expiry: ask::day(&expiry)? };
    created(&app, &asked, || Ok(Act::LotRelease(lot))).await
}

/// Registers serials of a lot.
pub(in crate::http) async fn register(
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let NewPacks { product, lot, quantity, serials } = ask::json(&asked, &bytes)?;
    check_scan_count(serials.len())?;
    let serials: Result<Vec<_>, _> = serials.iter().map(|serial| Serial::new(serial)).collect();
    let serials = serials.map_err(|_| parameter("serials"))?;
    let packs = PackRegister { product: ask::product(&product)?, lot: ask::lot(&lot)?, quantity, serials };
    created(&app, &asked, || Ok(Act::PackRegister(packs))).await
}

/// Registers other codes on packs; the codes are those of an alias of the product.
pub(in crate::http) async fn alias(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Result<Response, Problem> {
    let NewPackAliases { aliases } = ask::json(&asked, &bytes)?;
    check_scan_count(aliases.len())?;
    let aliases = aliases.iter().map(|new| (&*new.alias, &*new.pack));
    let act = units::aliases(&app.node, aliases)?;
    created(&app, &asked, || Ok(act)).await
}

/// Puts packs and units into a unit, which is made if it is not there.
pub(in crate::http) async fn pack(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Result<Response, Problem> {
    let UnitContents { sscc, items } = ask::json(&asked, &bytes)?;
    created(&app, &asked, || units::packing(&app.node, &sscc, &items)).await
}

/// Takes packs and units out of a unit, or everything.
pub(in crate::http) async fn unpack(
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let UnitContents { sscc, items } = ask::json(&asked, &bytes)?;
    created(&app, &asked, || units::unpacking(&app.node, &sscc, &items)).await
}

/// Does what `act` says, which is looked up on the state before; a call that was done before has changed it.
async fn created(
    app: &AppState,
    asked: &Asked,
    act: impl FnOnce() -> Result<Act, Problem>,
) -> Result<Response, Problem> {
    let receipt = match call(asked)?.sent_before(app)? {
        Some((_, receipt)) => receipt,
        None => deed(app, asked, act()?).await?,
    };
    Ok(answer::with_status(StatusCode::CREATED, &recorded(&receipt)))
}
