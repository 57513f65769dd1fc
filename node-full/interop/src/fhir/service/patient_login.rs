//! Exchanges a patient's invitation code for a token.

use crate::fhir::types::PatientToken;
use medproof_basics::{clock::Clock, error::Result};
use medproof_ledger::node::Node;
use medproof_platform::auth::service::token::{MAX_HOURS, issuer};
use medproof_records::PatientRecordStore;
use tokio::task::block_in_place;

/// Accepts an invitation code and issues the patient's token.
pub fn redeem(node: &Node, records: &PatientRecordStore, code: &str) -> Result<PatientToken> {
    let now = Clock::wall().now();
    let caller = records.accept(code, now)?;
    let token = block_in_place(|| issuer(node)?.issue(&caller, now, TOKEN_LIFETIME_HOURS))?;
    let until_ms = now.0 + u64::from(TOKEN_LIFETIME_HOURS) * 3_600_000;
    Ok(PatientToken { token, until_ms, patient: caller.subject })
}

/// Lifetime of a patient's token: long enough for a day at the hospital and the evening at home.
const TOKEN_LIFETIME_HOURS: u8 = MAX_HOURS as u8;
