//! Records which staff member made each dispensing and each undo.
//!
//! The ledger names only the member. The node stores who made the request before it signs the event, under the request id
//! that the event's body carries.
//!
//! | table | key | value |
//! |---|---|---|
//! | actor | member u32 ‖ request id 32 | [`Actor`] as JSON |

use crate::{
    access::{Caller, PurposeOfUse},
    events::service::call::MemberRequest,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    keyring::random,
    rows::{RowChange, RowStore},
};
use medproof_core::{hash::Digest, identity::MemberId};
use serde::{Deserialize, Serialize};

/// The person or program that made a request.
#[derive(Debug, Deserialize, Serialize)]
pub(crate) struct Actor {
    pub(crate) subject: String,
    pub(crate) purpose: Option<PurposeOfUse>,
    /// True for an undo with an amount, where the patient returned the medicine. Other undos correct a mistake.
    pub(crate) is_return: bool,
}

impl Actor {
    /// Reads the actor of a request. Returns `None` for events from documents, other nodes and older programs.
    pub(crate) fn find(rows: &dyn RowStore, member: MemberId, request: &Digest) -> Result<Option<Self>> {
        let row = rows.get(TABLE, &key(member, request))?;
        row.map(|value| serde_json::from_slice(&value).map_err(store_error)).transpose()
    }

    /// Returns the actor as a caller without roles, for the patient's access log.
    pub(crate) fn caller(self, member: MemberId) -> Caller {
        Caller { subject: self.subject, member, staff: Vec::new(), purpose: self.purpose }
    }

    /// Stores the caller as the actor of `call`, unless an earlier attempt did.
    pub(crate) fn save(rows: &dyn RowStore, call: &MemberRequest<'_>, is_return: bool) -> Result {
        let Caller { subject, member, purpose, .. } = call.caller;
        let key = key(*member, &call.id);
        if rows.get(TABLE, &key)?.is_some() {
            return Ok(());
        }
        let value = serde_json::to_vec(&Self { subject: subject.clone(), purpose: *purpose, is_return })
            .map_err(store_error)?;
        rows.put(vec![RowChange { table: TABLE, key, value: Some(value) }])
    }
}

/// Gives a request without an idempotency key a random id.
pub(crate) fn ensure_request_id(call: MemberRequest<'_>) -> Result<MemberRequest<'_>> {
    Ok(if call.id == Digest::ZERO { MemberRequest { id: Digest(random()?), ..call } } else { call })
}

fn key(member: MemberId, request: &Digest) -> Vec<u8> {
    [&member.0.to_be_bytes()[..], &request.0].concat()
}

fn store_error(cause: serde_json::Error) -> NodeError {
    NodeError::new(Code::NodeStore).caused_by(cause)
}

const TABLE: &str = "actor";
