//! Endpoints that require a token.

pub(super) mod alert;
pub(super) mod approval;
pub(super) mod audit;
pub(super) mod delivery;
pub(super) mod dispensing;
pub(super) mod event;
pub(super) mod export;
pub(super) mod goods;
pub(super) mod import;
pub(super) mod inventory;
pub(super) mod me;
pub(super) mod medicine;
pub(super) mod member;
pub(super) mod outbox;
pub(super) mod packs;
pub(super) mod recall;
pub(super) mod stats;
pub(super) mod trade;
pub(super) mod verify;
