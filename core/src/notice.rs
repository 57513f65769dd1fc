//! Recall notices: the event that recalled or withdrew a lot or product, with proof that it is on the ledger.
//!
//! ```text
//! notice = prelude(15) ‖ proof: length u32 (≤ 16,777,216) ‖ proof or QR proof, a whole message
//!        ‖ sender: length u16 (≤ 4,096) ‖ member information, a whole message, or nothing
//!        ‖ index u64 ‖ log proof ‖ event
//! ```
//!
//! The proof covers the lot or product and the member that sent the event. The log proof links the event to the log
//! root in the proof's header. A notice is untrusted until [`crate::client::Client::verify_notice`] has checked it.

#[doc(hidden)]
pub use crate::compat::in_notice::*;
use crate::{
    bundle::{MAX_PROOF_BYTES, get_info, put_info},
    encoding::{DecodeError, DecodeField, Message, MessageType, Reader, WireFormat, put_number},
    event::{Event, EventKind},
    identity::{Lot, ProductCode},
    info::MemberInfo,
    leaf::State,
    log::{LeafIndex, LogProof},
};
use alloc::vec::Vec;

/// A decoded recall notice. The proof is not decoded until it is verified.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a notice has these fields in format version 0")]
pub struct RecallNotice {
    /// A proof in full or QR form.
    pub proof: Vec<u8>,
    /// The member that sent the event.
    pub sender: Option<MemberInfo>,
    /// The event's index in the log.
    pub index: LeafIndex,
    /// The event's inclusion proof.
    pub inclusion: LogProof,
    /// The event.
    pub event: Event,
}

impl WireFormat for RecallNotice {
    fn put(&self, out: &mut Vec<u8>) {
        put_number(out, self.proof.len() as u64, 4);
        out.extend_from_slice(&self.proof);
        put_info(self.sender.as_ref(), out);
        out.extend_from_slice(&self.index.0.to_be_bytes());
        self.inclusion.put(out);
        self.event.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let proof = reader.vector(4, 0, MAX_PROOF_BYTES).to_vec();
        let sender = get_info(reader)?;
        let (index, inclusion) = (LeafIndex(reader.number(8)), LogProof::read(reader));
        Ok(Self { proof, sender, index, inclusion, event: Event::get(reader)? })
    }
}

impl Message for RecallNotice {
    const TYPE: MessageType = MessageType::Notice;
}

/// The details of a recall or withdrawal of a product or lot, decoded from the body of the event that ordered it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RecallDetails {
    /// The state that the event imposes: `Recalled` or `Withdrawn`.
    pub state: State,
    /// The product, by its canonical code.
    pub product: ProductCode,
    /// The lot; `None` for the whole product.
    pub lot: Option<Lot>,
    /// Severity from 1 (highest) to 3 (lowest), or 0 if not stated.
    pub severity: u8,
    /// The recall depth: 1 wholesalers, 2 dispensers, 3 patients.
    pub depth: u8,
    /// The reason code, or 0 if not stated.
    pub reason: u8,
}

impl RecallDetails {
    /// Decodes an event body. Returns `None` if `kind` is not a recall or withdrawal.
    pub fn read(kind: EventKind, body: &[u8]) -> Result<Option<Self>, DecodeError> {
        let (state, is_lot, has_reason) = match kind.0 {
            402 => (State::Withdrawn, false, false),
            403 => (State::Recalled, false, false),
            406 => (State::Recalled, false, true),
            505 => (State::Withdrawn, true, false),
            506 => (State::Recalled, true, false),
            508 => (State::Recalled, true, true),
            _ => return Ok(None),
        };
        let mut reader = fields_of(body);
        let measure = Self {
            state,
            product: ProductCode::read(&mut reader),
            lot: is_lot.then(|| Lot::read(&mut reader)),
            severity: reader.number(1) as u8,
            depth: reader.number(1) as u8,
            reason: if has_reason { reader.number(1) as u8 } else { 0 },
        };
        reader.finish()?;
        Ok(Some(measure))
    }
}

/// Returns the product, and the lot if there is one, whose recall or withdrawal `event` lifts.
pub fn lifted_by(event: &Event) -> Option<(ProductCode, Option<Lot>)> {
    let is_lot = match event.head().kind.0 {
        404 => false,
        507 => true,
        _ => return None,
    };
    target_of(event, is_lot)
}

/// Returns the product and the lot that `event` releases from quarantine. An unlocked lot goes into quarantine first, so a
/// release also ends a lock.
pub fn released_by(event: &Event) -> Option<(ProductCode, Option<Lot>)> {
    target_of(event, true).filter(|_| event.head().kind.0 == 502)
}

fn target_of(event: &Event, is_lot: bool) -> Option<(ProductCode, Option<Lot>)> {
    let mut reader = fields_of(event.body());
    let target = (ProductCode::read(&mut reader), is_lot.then(|| Lot::read(&mut reader)));
    reader.check(target).ok()
}

/// Skips the prefix common to all bodies: the request digest and the document commitments.
fn fields_of(body: &[u8]) -> Reader<'_> {
    let mut reader = Reader::new(body);
    reader.next(32);
    let documents = reader.number(1) as usize;
    reader.next(documents * 32);
    reader
}
