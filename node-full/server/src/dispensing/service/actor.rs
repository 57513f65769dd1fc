//! Records which staff member made each dispensing and each undo.
//!
//! The ledger records only the member organization, not the person. So before signing an event, the node stores who
//! made the request. The row's key is the request ID, which is also in the event's body.
//!
//! | table | key | value |
//! |---|---|---|
//! | actor | member u32 ‖ request id 32 | [`RequestActor`] as JSON |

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

/// The person or client application that made a request.
#[derive(Debug, Deserialize, Serialize)]
pub(crate) struct RequestActor {
    pub(crate) subject: String,
    pub(crate) purpose: Option<PurposeOfUse>,
    /// True for an undo with an amount, where the patient returned the medicine. Other undos correct a mistake.
    pub(crate) is_return: bool,
}

impl RequestActor {
    /// Reads the actor of a request. Returns `None` for events that came from EPCIS documents, other nodes or older
    /// versions of the server.
    pub(crate) fn find(rows: &dyn RowStore, member: MemberId, request: &Digest) -> Result<Option<Self>> {
        let row = rows.get(TABLE, &key(member, request))?;
        row.map(|value| serde_json::from_slice(&value).map_err(store_error)).transpose()
    }

    /// Returns the actor as a caller without roles, for the patient's access log.
    pub(crate) fn caller(self, member: MemberId) -> Caller {
        Caller { subject: self.subject, member, staff: Vec::new(), purpose: self.purpose }
    }

    /// Stores the caller as the actor of the request `call`. Does nothing if an earlier attempt already stored an
    /// actor.
    pub(crate) fn save(rows: &dyn RowStore, call: &MemberRequest<'_>, is_return: bool) -> Result {
        Self::new_row(rows, call, is_return)?.map_or(Ok(()), |row| rows.put(vec![row]))
    }

    /// Like [`Self::save`], but does not occupy a thread while it waits.
    pub(crate) async fn save_async(rows: &dyn RowStore, call: &MemberRequest<'_>, is_return: bool) -> Result {
        let Some(row) = Self::new_row(rows, call, is_return)? else { return Ok(()) };
        rows.put_async(vec![row]).await
    }

    fn new_row(rows: &dyn RowStore, call: &MemberRequest<'_>, is_return: bool) -> Result<Option<RowChange>> {
        let Caller { subject, member, purpose, .. } = call.caller;
        let key = key(*member, &call.id);
        if rows.get(TABLE, &key)?.is_some() {
            return Ok(None);
        }
        let value = serde_json::to_vec(&Self { subject: subject.clone(), purpose: *purpose, is_return })
            .map_err(store_error)?;
        Ok(Some(RowChange { table: TABLE, key, value: Some(value) }))
    }
}

/// Assigns a random request ID if the request has no idempotency key.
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
