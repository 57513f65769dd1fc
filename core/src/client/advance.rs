//! Light client updates: validator set hand-overs, a newer header, and proof that the log is append-only.
//!
//! ```text
//! update = prelude(4) ‖ hand-overs ‖ header ‖ certificate
//!        ‖ flag u8 ‖ first size u64 ‖ log proof, if the flag is 1
//! ```

use super::{Client, TrustError};
use crate::{
    certificate::Certificate,
    encoding::{DecodeError, DecodeField, Message, MessageType, Reader, WireFormat, put_number},
    handover::{ValidatorSetChange, get_hand_overs, put_hand_overs},
    header::{Header, Height, UnixMillis},
    log::{self, LogProof, TreeSize},
    trust_error::BoxedTrustError,
};
use alloc::vec::Vec;

/// An unverified update that brings a client to a newer header.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "an update has these fields in format version 0")]
pub struct Update {
    /// Every validator set change since the client's newest header, in ascending order of height.
    pub hand_overs: Vec<ValidatorSetChange>,
    /// The target header. If it changes the validator set, it is also the header of the last hand-over.
    pub header: Header,
    /// The quorum certificate for the target header.
    pub certificate: Certificate,
    /// Proof that the target header's log extends the client's log.
    pub consistency: Option<ConsistencyProof>,
}

/// An RFC 6962 consistency proof, which shows that the new header's event log extends the log that the client knows.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a proof with its start")]
pub struct ConsistencyProof {
    /// The log size that the proof starts from.
    pub first_size: TreeSize,
    /// The Merkle hashes of the consistency proof.
    pub proof: LogProof,
}

/// The result of a successful [`Client::advance`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct AdvanceOutcome {
    /// The newest trusted height after the update.
    pub height: Height,
    /// Whether the new log was proved to extend the old one.
    pub is_history_shown: bool,
    /// Whether the newest trusted header changed.
    pub is_newer: bool,
}

impl Client {
    /// Advances to the update's header. On error the trusted header is unchanged, but any fork evidence is recorded.
    pub fn advance(&mut self, update: &Update, now: UnixMillis) -> Result<AdvanceOutcome, TrustError> {
        self.apply_update(update, now).map_err(|refusal| *refusal)
    }

    fn apply_update(&mut self, update: &Update, now: UnixMillis) -> Result<AdvanceOutcome, BoxedTrustError> {
        self.check_period(now)?;
        let header = &update.header;
        if header.height() < self.newest.height() {
            return Err(TrustError::OlderHeader { newest: self.newest.height(), found: header.height() }.into());
        }
        let ranges = self.ranges_after(&update.hand_overs)?;
        if !ranges.is_newest(header.next_set_hash()) {
            return Err(TrustError::HandOverMissing.into());
        }
        self.certify(&ranges, header, &update.certificate)?;
        let is_history_shown = self.check_consistency(header, update.consistency.as_ref())?;
        let is_newer = header.height() > self.newest.height();
        self.move_forward(ranges, header);
        if is_history_shown && let Some(log) = header.log() {
            self.history = log;
        }
        Ok(AdvanceOutcome { height: self.newest.height(), is_history_shown, is_newer })
    }

    /// Returns the size of the event log that the client has verified. The next update's consistency proof should start
    /// from this size.
    pub const fn history_size(&self) -> TreeSize {
        self.history.0
    }

    fn check_consistency(
        &self,
        header: &Header,
        consistency: Option<&ConsistencyProof>,
    ) -> Result<bool, BoxedTrustError> {
        let (size, root) = header.log().ok_or(TrustError::NewerHeader)?;
        let (first_size, first_root) = self.history;
        // No proof is needed if the client's log is empty, because every log extends the empty log.
        let is_empty = first_size.0 == 0;
        let Some(consistency) = consistency else { return Ok(is_empty) };
        if consistency.first_size != first_size {
            let (expected, found) = (first_size.0, consistency.first_size.0);
            return Err(TrustError::ConsistencyStart { expected, found }.into());
        }
        if is_empty && consistency.proof.hashes().is_empty() {
            return Ok(true);
        }
        log::verify_consistency(first_size, size, &consistency.proof, &first_root, &root)
            .map_err(|_| TrustError::Consistency)?;
        Ok(true)
    }
}

impl WireFormat for Update {
    fn put(&self, out: &mut Vec<u8>) {
        put_hand_overs(&self.hand_overs, out);
        self.header.put(out);
        self.certificate.put(out);
        put_number(out, u64::from(self.consistency.is_some()), 1);
        if let Some(consistency) = &self.consistency {
            put_number(out, consistency.first_size.0, 8);
            consistency.proof.put(out);
        }
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let update = Self {
            hand_overs: get_hand_overs(reader),
            header: Header::read(reader),
            certificate: Certificate::read(reader),
            consistency: if reader.bit() {
                Some(ConsistencyProof { first_size: TreeSize(reader.number(8)), proof: LogProof::read(reader) })
            } else {
                None
            },
        };
        reader.check(update)
    }
}

impl Message for Update {
    const TYPE: MessageType = MessageType::Update;
}
