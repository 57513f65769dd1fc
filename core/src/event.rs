//! Signed member events: head, envelope and log entry.
//!
//! ```text
//! head      = chain id 32 ‖ member u32 ‖ key number u16 ‖ lane u16 ‖ counter u48 ‖ time u64
//!           ‖ not after u64 ‖ salt 32 ‖ kind u16 ‖ day u32 ‖ member role u8 ‖ body hash 32
//! event     = prelude(10) ‖ head ‖ body (u32 length ≤ 1 MiB) ‖ signature 64
//! event id  = tagged("medproof event id", head)
//! signed    = tag "medproof event signature" ‖ head
//! body hash = tagged("medproof event body", body)
//! entry     = kind u16 ‖ day u32 ‖ member role u8 ‖ tagged("medproof log entry", head ‖ signature)
//! ```
//!
//! Only log entries go into the event log, timelines and running hashes, so anyone can verify an event's kind, day and
//! role. The rules define the kinds and bodies. A client displays an unknown kind as "other".

#[doc(hidden)]
pub use crate::compat::in_event::*;
use crate::{
    encoding::{DecodeError, DecodeField, Message, MessageType, Reader, WireFormat, put_u48},
    hash::{Digest, DomainTag, tagged},
    header::UnixMillis,
    identity::{Day, MemberId},
    keys::{KeyNumber, PublicKey, Signature},
};
use alloc::vec::Vec;

/// Maximum body size, in bytes.
pub const MAX_BODY_BYTES: usize = 1 << 20;

/// A member role (an organisation's role on the ledger), by number.
///
/// 1 regulator, 2 manufacturer, 3 wholesaler, 4 hospital, 5 pharmacy; others are shown as "other".
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(clippy::exhaustive_structs, reason = "a number with a unit")]
pub struct MemberRole(pub u8);

/// The numeric code of an event kind. `docs/reference/events.md` lists the codes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(clippy::exhaustive_structs, reason = "a number with a unit")]
pub struct EventKind(pub u16);

/// The signed part of an event.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "the head has these fields in format version 0")]
pub struct EventHeader {
    /// The chain that the event is meant for.
    pub chain_id: Digest,
    /// The member organisation that signs the event.
    pub member: MemberId,
    /// Identifies which of the member's keys signs the event.
    pub key_number: KeyNumber,
    /// Selects the sequence that `counter` belongs to. Each key has several independent sequences, called lanes.
    pub lane: u16,
    /// The sequence number within the lane, from 1 and below 2^48. Each number can be used once.
    pub counter: u64,
    /// The signer's clock, for information only.
    pub time: UnixMillis,
    /// The event's expiry time. A block can include the event only if the expiry is 0 to 7 days after the block's time,
    /// inclusive.
    pub not_after: UnixMillis,
    /// A random value chosen by the signer. Each pack's holder salt, which hides who holds the pack, is derived from
    /// this value.
    pub salt: [u8; 32],
    /// The kind of event.
    pub kind: EventKind,
    /// The day of the event, which is public.
    pub day: Day,
    /// The role in which the member acts.
    pub role: MemberRole,
    /// Hash of the body.
    pub body_hash: Digest,
}

impl EventHeader {
    /// Returns the event ID.
    pub fn id(&self) -> Digest {
        tagged(DomainTag::EventId, &[&self.to_wire()])
    }

    /// Returns the bytes that the member's key signs.
    pub fn signed_message(&self) -> Vec<u8> {
        let mut message = DomainTag::EventSignature.prefix();
        self.put(&mut message);
        message
    }
}

impl WireFormat for EventHeader {
    fn put(&self, out: &mut Vec<u8>) {
        self.chain_id.put(out);
        out.extend_from_slice(&self.member.0.to_be_bytes());
        out.extend_from_slice(&self.key_number.0.to_be_bytes());
        out.extend_from_slice(&self.lane.to_be_bytes());
        put_u48(out, self.counter);
        out.extend_from_slice(&self.time.0.to_be_bytes());
        out.extend_from_slice(&self.not_after.0.to_be_bytes());
        out.extend_from_slice(&self.salt);
        out.extend_from_slice(&self.kind.0.to_be_bytes());
        out.extend_from_slice(&self.day.0.to_be_bytes());
        out.push(self.role.0);
        self.body_hash.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for EventHeader {
    fn read(reader: &mut Reader<'_>) -> Self {
        let head = Self {
            chain_id: Digest::read(reader),
            member: MemberId(reader.number(4) as u32),
            key_number: KeyNumber(reader.number(2) as u16),
            lane: reader.number(2) as u16,
            counter: reader.number(6),
            time: UnixMillis(reader.number(8)),
            not_after: UnixMillis(reader.number(8)),
            salt: Digest::read(reader).0,
            kind: EventKind(reader.number(2) as u16),
            day: Day(reader.number(4) as u32),
            role: MemberRole(reader.number(1) as u8),
            body_hash: Digest::read(reader),
        };
        reader.require(head.counter > 0, DecodeError::Value);
        head
    }
}

/// A decoded event. The body matches the head, but the signature has not been verified yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    head: EventHeader,
    body: Vec<u8>,
    signature: Signature,
}

impl Event {
    /// Creates an event. The body must match the hash in the head.
    pub fn new(head: EventHeader, body: Vec<u8>, signature: Signature) -> Result<Self, DecodeError> {
        if !(1..1 << 48).contains(&head.counter) {
            return Err(DecodeError::Value);
        }
        if body.len() > MAX_BODY_BYTES {
            return Err(DecodeError::Bounds);
        }
        if body_hash(&body) != head.body_hash {
            return Err(DecodeError::Value);
        }
        Ok(Self { head, body, signature })
    }

    /// Returns the signed head.
    pub const fn head(&self) -> &EventHeader {
        &self.head
    }

    /// Returns the body, whose format depends on the event kind.
    pub fn body(&self) -> &[u8] {
        &self.body
    }

    /// Returns true if `key` signed the head.
    pub fn is_signed_by(&self, key: &PublicKey) -> bool {
        key.verify(&self.head.signed_message(), &self.signature)
    }

    /// Returns this event's log entry.
    pub fn log_entry(&self) -> LogEntry {
        let envelope = tagged(DomainTag::LogEntry, &[&self.head.to_wire(), &self.signature.0]);
        LogEntry { kind: self.head.kind, day: self.head.day, role: self.head.role, envelope }
    }
}

impl WireFormat for Event {
    fn put(&self, out: &mut Vec<u8>) {
        self.head.put(out);
        out.extend_from_slice(&(self.body.len() as u32).to_be_bytes());
        out.extend_from_slice(&self.body);
        self.signature.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let head = EventHeader::read(reader);
        let body = reader.vector(4, 0, MAX_BODY_BYTES).to_vec();
        let signature = Signature::get(reader)?;
        Self::new(head, body, signature)
    }
}

impl Message for Event {
    const TYPE: MessageType = MessageType::Event;
}

/// Computes the body hash that is stored in the head.
pub fn body_hash(body: &[u8]) -> Digest {
    tagged(DomainTag::EventBody, &[body])
}

/// The public part of an event: 39 bytes in the event log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "an entry has these fields in format version 0")]
pub struct LogEntry {
    /// The kind of event.
    pub kind: EventKind,
    /// The day of the event.
    pub day: Day,
    /// The role in which the member acted.
    pub role: MemberRole,
    /// Hash of the event's head and signature. The hash commits to the signer without revealing who signed.
    pub envelope: Digest,
}

impl WireFormat for LogEntry {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.kind.0.to_be_bytes());
        out.extend_from_slice(&self.day.0.to_be_bytes());
        out.push(self.role.0);
        self.envelope.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            kind: EventKind(reader.u16()?),
            day: Day(reader.u32()?),
            role: MemberRole(reader.u8()?),
            envelope: Digest::get(reader)?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::{public_key, sign, signing_keys};
    use std::vec;

    fn head(body: &[u8]) -> EventHeader {
        EventHeader {
            chain_id: Digest([1; 32]),
            member: MemberId(2),
            key_number: KeyNumber(3),
            lane: 4,
            counter: 5,
            time: UnixMillis(6),
            not_after: UnixMillis(7),
            salt: [8; 32],
            kind: EventKind(9),
            day: Day(10),
            role: MemberRole(11),
            body_hash: body_hash(body),
        }
    }

    #[test]
    #[cfg_attr(miri, ignore = "signatures take minutes in an interpreter")]
    fn an_event_is_signed_over_its_head() {
        let body = b"serials".to_vec();
        for key in signing_keys(1) {
            let head = head(&body);
            let message = head.signed_message();
            assert!(message.starts_with(b"\x18medproof event signature"));
            assert!(message.ends_with(&head.to_wire()));
            let event = Event::new(head.clone(), body.clone(), sign(&key, &message));
            assert_eq!(event.as_ref().map(|event| event.is_signed_by(&public_key(&key))), Ok(true));
            assert_eq!(event.as_ref().map(|event| event.is_signed_by(&PublicKey([9; 32]))), Ok(false));
            assert_eq!(event.as_ref().map(|event| (event.head(), event.body())), Ok((&head, &body[..])));
            let bytes = event.as_ref().map(Message::to_bytes);
            assert_eq!(bytes.as_deref().map(Event::from_bytes), Ok(event.clone()));
            // A signature over the ID instead of the head is not valid.
            let wrong = Event::new(head.clone(), body.clone(), sign(&key, &head.id().0));
            assert_eq!(wrong.map(|event| event.is_signed_by(&public_key(&key))), Ok(false));
        }
    }

    #[test]
    fn every_field_changes_the_id() {
        let base = head(b"");
        let bytes = base.to_wire();
        assert_eq!(bytes.len(), 133);
        for at in 0..bytes.len() {
            let mut other = bytes.clone();
            other.iter_mut().skip(at).take(1).for_each(|byte| *byte ^= 0x10);
            let other = EventHeader::from_wire(&other).map(|head| head.id());
            assert!(other.is_ok_and(|id| id != base.id()), "{at}");
        }
    }

    #[test]
    fn counters_begin_at_one_and_have_48_bits() {
        let with = |counter| EventHeader { counter, ..head(b"") };
        for counter in [0, 1 << 48, u64::MAX] {
            assert_eq!(Event::new(with(counter), vec![], Signature([0; 64])), Err(DecodeError::Value));
        }
        for counter in [1, (1 << 48) - 1] {
            let event = Event::new(with(counter), vec![], Signature([0; 64]));
            let bytes = event.as_ref().map(Message::to_bytes);
            assert_eq!(bytes.as_deref().map(Event::from_bytes), Ok(event.clone()));
        }
        assert_eq!(EventHeader::from_wire(&with(0).to_wire()), Err(DecodeError::Value));
    }

    #[test]
    #[cfg_attr(miri, ignore = "hashing a megabyte takes minutes in an interpreter")]
    fn body_must_match_head() {
        assert_eq!(Event::new(head(b"a"), b"b".to_vec(), Signature([0; 64])), Err(DecodeError::Value));
        let long = vec![0; MAX_BODY_BYTES + 1];
        assert_eq!(Event::new(head(&long), long, Signature([0; 64])), Err(DecodeError::Bounds));
        let mut bytes = head(b"").to_wire();
        bytes.extend((MAX_BODY_BYTES as u32 + 1).to_be_bytes());
        assert_eq!(Event::from_wire(&bytes), Err(DecodeError::Bounds));
        let mut bytes = head(b"").to_wire();
        bytes.extend(u32::MAX.to_be_bytes());
        assert_eq!(Event::from_wire(&bytes), Err(DecodeError::Bounds));
    }

    #[test]
    fn an_entry_shows_kind_day_and_role_and_binds_the_rest() {
        let event =
            |signature| Event::new(head(b""), vec![], Signature([signature; 64])).map(|event| event.log_entry());
        let entry = event(1);
        assert_eq!(entry.map(|entry| (entry.kind, entry.day, entry.role)), Ok((EventKind(9), Day(10), MemberRole(11))));
        assert_ne!(entry, event(2));
        let bytes = entry.map(|entry| entry.to_wire());
        assert_eq!(bytes.as_ref().map(Vec::len), Ok(39));
        assert_eq!(bytes.as_deref().map(LogEntry::from_wire), Ok(entry));
    }
}
