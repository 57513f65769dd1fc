//! Records which staff member made each movement of packs.
//!
//! The ledger records only the member organization, not the person. So before signing an event, the node stores who
//! made the request. The row's key is the request ID, which is also in the event's body.

use crate::{countersigner, submit::call::MemberRequest};
use medproof_basics::{
    caller::{Caller, PurposeOfUse},
    db::{Compressed, Database, Json, Readable, Table, Transaction},
    error::Result,
    keyring::random,
};
use medproof_core::{hash::Digest, identity::MemberId};
use serde::{Deserialize, Serialize};

/// The person or client application that made a request.
#[derive(Debug, Deserialize, Serialize)]
pub struct RequestActor {
    /// The name in the caller's token.
    pub subject: String,
    /// The caller's purpose of use.
    pub purpose: Option<PurposeOfUse>,
    /// True for an undo with an amount, where the patient returned the medicine. Other undos correct a mistake.
    pub is_return: bool,
}

impl RequestActor {
    /// Reads the actor of a request. Returns `None` for events that came from EPCIS documents, other nodes or older
    /// versions of the server.
    pub fn find(rows: &impl Readable, member: MemberId, request: &Digest) -> Result<Option<Self>> {
        ACTORS.get(rows, &(member, *request))
    }

    /// Returns the actor as a caller without roles, for the patient's access log.
    pub fn caller(self, member: MemberId) -> Caller {
        Caller { subject: self.subject, member, staff: Vec::new(), purpose: self.purpose }
    }

    /// Stores the caller as the actor of the request `call`. Does nothing if an earlier attempt already stored an
    /// actor.
    pub fn save(db: &Database, call: &MemberRequest<'_>, is_return: bool) -> Result {
        db.write(ACTORS.name(), |tx| Self::insert(tx, call, is_return))
    }

    /// Like [`Self::save`], but does not occupy a thread while it waits.
    pub async fn save_async(db: &Database, call: &MemberRequest<'_>, is_return: bool) -> Result {
        db.append(|tx| Self::insert(tx, call, is_return)).await
    }

    /// Like [`Self::save`], as a part of a transaction.
    pub fn insert(tx: &Transaction<'_>, call: &MemberRequest<'_>, is_return: bool) -> Result {
        let Caller { subject, member, purpose, .. } = call.caller;
        countersigner::save(tx, *member, &call.id)?;
        if ACTORS.contains(tx, &(*member, call.id))? {
            return Ok(());
        }
        ACTORS.insert(tx, &(*member, call.id), &Self { subject: subject.clone(), purpose: *purpose, is_return })
    }
}

/// Assigns a random request ID if the request has no idempotency key.
pub fn ensure_request_id(call: MemberRequest<'_>) -> Result<MemberRequest<'_>> {
    Ok(if call.id == Digest::ZERO { MemberRequest { id: Digest(random()?), ..call } } else { call })
}

/// Actors by member and request ID.
const ACTORS: Table<(MemberId, Digest), Compressed<Json<RequestActor>>> = Table::new("actor");
