//! Proof that an EPCIS event is anchored on the ledger. Verifying it needs only the chain's trust anchor.
//!
//! ```text
//! the event's bytes ‖ salt ─► commitment ─► body of the ledger's event ─► log entry ─► inclusion ─► header ─► quorum
//! ```

use super::{commitment, storage::CapturedEvent};
use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    keyring,
};
use medproof_core::{
    anchor::Anchor,
    client::{Client, Update},
    encoding::{DecodeError, Message, WireFormat},
    event::Event,
    hash::Digest,
    header::{Height, UnixMillis},
    identity::{Day, MemberId},
    log::{LeafIndex, LogHash, LogProof, TreeSize, verify_inclusion},
};
use medproof_ledger::{index::LedgerIndex, proofs};
use medproof_rules::body::{Act, EventBody};
use medproof_store::StoreView;
use serde::{Deserialize, Serialize};

/// A proof that the ledger holds a commitment to an EPCIS event. The proof reveals the event itself, so the member that
/// captured the event decides whom to share it with.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct EventCommitmentProof {
    /// The event, byte for byte as it was received.
    pub event: String,
    /// The salt of its commitment, in hex.
    pub salt: String,
    /// The log index of the ledger event that carries the commitment.
    pub index: u64,
    /// The ledger event with its body and signature (format.md section 8), base64.
    pub ledger_event: String,
    /// The log inclusion proof of the ledger event (format.md section 7), base64.
    pub inclusion: String,
    /// The block header for checking the inclusion proof, in base64. It includes its certificate and any validator set
    /// changes (format.md section 4).
    pub update: String,
}

/// The facts established by verifying an anchoring proof.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct VerifiedEventCommitment {
    /// The member that signed the ledger event.
    pub member: MemberId,
    /// The day stated in the ledger event.
    pub day: Day,
    /// The height of a header whose log includes the event.
    pub height: Height,
    /// The time of that header.
    pub time: UnixMillis,
}

impl EventCommitmentProof {
    /// Builds the proof for `stored`, starting from the trust anchor `anchor` and ending at the newest header. Returns
    /// `None` if the event's commitment is not on the ledger yet.
    pub fn build(view: &StoreView, anchor: &Anchor, stored: &CapturedEvent) -> Result<Option<Self>> {
        let Some(index) = stored.done.anchored else { return Ok(None) };
        let Some(event) = LedgerIndex::new(view).event(LeafIndex(index))? else { return Ok(None) };
        let update = proofs::update(view, anchor.header().height(), Some(TreeSize(0)))?;
        let Some((size, _)) = update.header.log() else { return Ok(None) };
        let Some(inclusion) = view.inclusion(LeafIndex(index), size)? else { return Ok(None) };
        Ok(Some(Self {
            event: stored.bytes.clone(),
            salt: stored.salt.clone(),
            index,
            ledger_event: STANDARD.encode(event.to_bytes()),
            inclusion: STANDARD.encode(inclusion.to_wire()),
            update: STANDARD.encode(update.to_bytes()),
        }))
    }

    /// Verifies every step from the event's bytes to `anchor`, trusting nothing else.
    pub fn verify(&self, anchor: Anchor, now: UnixMillis) -> Result<VerifiedEventCommitment> {
        let salt = keyring::from_hex::<32>(&self.salt).ok_or_else(|| malformed("salt"))?;
        let event = Event::from_bytes(&bytes(&self.ledger_event)?).map_err(decode_error)?;
        if !commits(&event, &commitment(&salt, &self.event)) {
            return Err(NodeError::new(Code::NodeAnchoredOtherEvent));
        }
        let update = Update::from_bytes(&bytes(&self.update)?).map_err(decode_error)?;
        Client::new(anchor).advance(&update, now).map_err(NodeError::new)?;
        let (size, root) = update.header.log().ok_or_else(|| malformed("header"))?;
        let inclusion = LogProof::from_wire(&bytes(&self.inclusion)?).map_err(decode_error)?;
        let entry = LogHash::leaf(&event.log_entry().to_wire());
        verify_inclusion(&entry, LeafIndex(self.index), size, &inclusion, &root).map_err(NodeError::new)?;
        let (head, header) = (event.head(), &update.header);
        Ok(VerifiedEventCommitment { member: head.member, day: head.day, height: header.height(), time: header.time() })
    }
}

/// Returns true if `event` contains the commitment, either in its attached documents or in the list of a
/// `DocumentStore` action.
fn commits(event: &Event, commitment: &Digest) -> bool {
    let Ok(body) = EventBody::decode(event.head().kind, event.body()) else { return false };
    match &body.act {
        Act::DocumentStore(fields) => fields.documents.contains(commitment),
        _ => body.documents.contains(commitment),
    }
}

fn bytes(text: &str) -> Result<Vec<u8>> {
    STANDARD.decode(text).map_err(|_| malformed("base64"))
}

fn decode_error(error: DecodeError) -> NodeError {
    NodeError::new(error)
}

fn malformed(cause: &str) -> NodeError {
    NodeError::new(Code::NodeAnchoredBroken).with("cause", cause)
}
