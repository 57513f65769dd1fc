//! What people and programs with a token do.

pub(super) mod alert;
pub(super) mod approval;
pub(super) mod audit;
pub(super) mod delivery;
pub(super) mod dispensing;
pub(super) mod event;
pub(super) mod export;
pub(super) mod figures;
pub(super) mod goods;
pub(super) mod house;
pub(super) mod import;
pub(super) mod me;
pub(super) mod medicine;
pub(super) mod member;
pub(super) mod outbox;
pub(super) mod packs;
pub(super) mod recall;
pub(super) mod trade;
pub(super) mod verify;

use super::{app_state::AppState, ask::Asked};
use crate::{
    api::{problem::Problem, recorded::Recorded, text},
    ledger::{keyring::to_hex, pool::Receipt},
    service::call::Call,
};
use medproof_rules::body::{Act, Body};

/// Who has their member do something, and how.
fn call(asked: &Asked) -> Result<Call<'_>, Problem> {
    Ok(Call { caller: asked.caller()?, role: asked.text("as"), id: asked.call })
}

/// Signs and sends one deed of the caller's member.
async fn deed(app: &AppState, asked: &Asked, act: Act) -> Result<Receipt, Problem> {
    text::check_act(&act)?;
    call(asked)?.send(app, Body::new(asked.call, act), None).await
}

/// Where what was done stands.
fn recorded(receipt: &Receipt) -> Recorded {
    Recorded { event: to_hex(&receipt.id.0), height: receipt.height.0, index: receipt.index.0, time_ms: receipt.time.0 }
}
