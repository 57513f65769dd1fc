//! The encodings of the engine's messages.

use super::{
    codec::{EngineEncoding, get_bytes32, get_list, put_bytes32, put_list},
    context::{
        BlockHeight, HeaderHash, LedgerContext, Proposal, SignedProposalHeader, StreamPart, ValidatorAddress, Vote,
        VoteSignature,
    },
};
use crate::chain::Block;
use arc_malachitebft_app::{
    consensus::LivenessMsg,
    streaming::{StreamContent, StreamId, StreamMessage},
    types::{
        PeerId, ProposedValue, SignedConsensusMsg,
        core::{
            ExtendedCommitCertificate, ExtendedCommitSignature, NilOrVal, PolkaCertificate, PolkaSignature, Round,
            RoundCertificate, RoundCertificateType, RoundSignature, SignedMessage, ValidatorProof, Validity, VoteType,
        },
        sync::{RawDecidedValue, Request, Response, Status},
    },
};
use arc_malachitebft_sync::{ValueRequest, ValueResponse};
use bytes::Bytes;
use medproof_core::{
    encoding::{DecodeError, Reader, WireFormat, put_bytes8, put_bytes16},
    hash::Digest,
    header::{HEADER_MAX_BYTES, Header},
    keys::PublicKey,
    validators::MAX_VALIDATORS,
};

/// Maximum number of blocks in one sync response.
pub(crate) const MAX_SYNC_BLOCKS: usize = 32;

/// Minimum encoded size of a validator's address and signature. The next constant is the minimum size of a block with
/// its certificate.
const SIGNER_LEN_BYTES: usize = 32 + 64;
const DECIDED_LEN_BYTES: usize = 4 + 8 + 4 + 32 + 2;
const MAX_NAME_LEN_BYTES: usize = 64;

impl EngineEncoding for BlockHeight {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.0.to_be_bytes());
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.u64().map(Self)
    }
}

/// Encoded as an `i32`, with −1 for no round, as in the core crate's signed messages.
impl EngineEncoding for Round {
    fn put(&self, out: &mut Vec<u8>) {
        let round = self.as_u32().map_or(-1, |round| i32::try_from(round).unwrap_or(i32::MAX));
        out.extend_from_slice(&round.to_be_bytes());
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        match i32::from_be_bytes(reader.array()?) {
            -1 => Ok(Self::Nil),
            round => u32::try_from(round).map(Self::new).map_err(|_| DecodeError::Value),
        }
    }
}

impl EngineEncoding for ValidatorAddress {
    fn put(&self, out: &mut Vec<u8>) {
        self.0.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        PublicKey::get(reader).map(Self)
    }
}

impl EngineEncoding for HeaderHash {
    fn put(&self, out: &mut Vec<u8>) {
        self.0.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Digest::get(reader).map(Self)
    }
}

impl EngineEncoding for VoteSignature {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.0);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.array().map(Self)
    }
}

impl EngineEncoding for NilOrVal<HeaderHash> {
    fn put(&self, out: &mut Vec<u8>) {
        out.push(u8::from(self.is_val()));
        if let Self::Val(hash) = self {
            hash.put(out);
        }
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        if reader.flag()? { HeaderHash::get(reader).map(Self::Val) } else { Ok(Self::Nil) }
    }
}

impl EngineEncoding for VoteType {
    fn put(&self, out: &mut Vec<u8>) {
        out.push(match self {
            Self::Prevote => 1,
            Self::Precommit => 2,
        });
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        match reader.u8()? {
            1 => Ok(Self::Prevote),
            2 => Ok(Self::Precommit),
            _ => Err(DecodeError::Value),
        }
    }
}

impl EngineEncoding for Vote {
    fn put(&self, out: &mut Vec<u8>) {
        self.kind.put(out);
        self.height.put(out);
        self.round.put(out);
        self.value.put(out);
        self.address.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            kind: EngineEncoding::get(reader)?,
            height: EngineEncoding::get(reader)?,
            round: get_defined_round(reader)?,
            value: EngineEncoding::get(reader)?,
            address: EngineEncoding::get(reader)?,
        })
    }
}

impl EngineEncoding for Proposal {
    fn put(&self, out: &mut Vec<u8>) {
        self.height.put(out);
        self.round.put(out);
        self.value.put(out);
        self.lock_round.put(out);
        self.address.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            height: EngineEncoding::get(reader)?,
            round: get_defined_round(reader)?,
            value: EngineEncoding::get(reader)?,
            lock_round: EngineEncoding::get(reader)?,
            address: EngineEncoding::get(reader)?,
        })
    }
}

/// Reads a round, and rejects the nil round because it would make the engine's timeout code panic.
fn get_defined_round(reader: &mut Reader<'_>) -> Result<Round, DecodeError> {
    let round = Round::get(reader)?;
    if round.is_defined() { Ok(round) } else { Err(DecodeError::Value) }
}

impl<M: EngineEncoding> EngineEncoding for SignedMessage<LedgerContext, M> {
    fn put(&self, out: &mut Vec<u8>) {
        self.message.put(out);
        self.signature.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let message = M::get(reader)?;
        Ok(Self { message, signature: EngineEncoding::get(reader)? })
    }
}

impl EngineEncoding for SignedConsensusMsg<LedgerContext> {
    fn put(&self, out: &mut Vec<u8>) {
        match self {
            Self::Vote(vote) => put_tagged(1, vote, out),
            Self::Proposal(proposal) => put_tagged(2, proposal, out),
        }
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        match reader.u8()? {
            1 => EngineEncoding::get(reader).map(Self::Vote),
            2 => EngineEncoding::get(reader).map(Self::Proposal),
            _ => Err(DecodeError::Value),
        }
    }
}

impl EngineEncoding for LivenessMsg<LedgerContext> {
    fn put(&self, out: &mut Vec<u8>) {
        match self {
            Self::Vote(vote) => put_tagged(1, vote, out),
            Self::PolkaCertificate(certificate) => put_tagged(2, certificate, out),
            Self::SkipRoundCertificate(certificate) => put_tagged(3, certificate, out),
        }
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        match reader.u8()? {
            1 => EngineEncoding::get(reader).map(Self::Vote),
            2 => EngineEncoding::get(reader).map(Self::PolkaCertificate),
            3 => EngineEncoding::get(reader).map(Self::SkipRoundCertificate),
            _ => Err(DecodeError::Value),
        }
    }
}

fn put_tagged(tag: u8, value: &impl EngineEncoding, out: &mut Vec<u8>) {
    out.push(tag);
    value.put(out);
}

impl EngineEncoding for PolkaSignature<LedgerContext> {
    fn put(&self, out: &mut Vec<u8>) {
        self.address.put(out);
        self.signature.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self { address: EngineEncoding::get(reader)?, signature: EngineEncoding::get(reader)? })
    }
}

impl EngineEncoding for PolkaCertificate<LedgerContext> {
    fn put(&self, out: &mut Vec<u8>) {
        self.height.put(out);
        self.round.put(out);
        self.value_id.put(out);
        put_list(out, &self.polka_signatures);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            height: EngineEncoding::get(reader)?,
            round: get_defined_round(reader)?,
            value_id: EngineEncoding::get(reader)?,
            polka_signatures: get_list(reader, MAX_VALIDATORS, SIGNER_LEN_BYTES)?,
        })
    }
}

impl EngineEncoding for RoundSignature<LedgerContext> {
    fn put(&self, out: &mut Vec<u8>) {
        self.vote_type.put(out);
        self.value_id.put(out);
        self.address.put(out);
        self.signature.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            vote_type: EngineEncoding::get(reader)?,
            value_id: EngineEncoding::get(reader)?,
            address: EngineEncoding::get(reader)?,
            signature: EngineEncoding::get(reader)?,
        })
    }
}

impl EngineEncoding for RoundCertificate<LedgerContext> {
    fn put(&self, out: &mut Vec<u8>) {
        self.height.put(out);
        self.round.put(out);
        out.push(u8::from(self.cert_type == RoundCertificateType::Precommit));
        put_list(out, &self.round_signatures);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let (height, round) = (EngineEncoding::get(reader)?, get_defined_round(reader)?);
        let cert_type = if reader.flag()? { RoundCertificateType::Precommit } else { RoundCertificateType::Skip };
        // Allow twice the number of validators, because each can appear once with a prevote and once with a precommit.
        let round_signatures = get_list(reader, 2 * MAX_VALIDATORS, SIGNER_LEN_BYTES)?;
        Ok(Self { height, round, cert_type, round_signatures })
    }
}

impl EngineEncoding for ExtendedCommitSignature<LedgerContext> {
    fn put(&self, out: &mut Vec<u8>) {
        self.address.put(out);
        self.signature.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self { address: EngineEncoding::get(reader)?, signature: EngineEncoding::get(reader)?, extension: None })
    }
}

impl EngineEncoding for ExtendedCommitCertificate<LedgerContext> {
    fn put(&self, out: &mut Vec<u8>) {
        self.height.put(out);
        self.round.put(out);
        self.value_id.put(out);
        put_list(out, &self.commit_signatures);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            height: EngineEncoding::get(reader)?,
            round: get_defined_round(reader)?,
            value_id: EngineEncoding::get(reader)?,
            commit_signatures: get_list(reader, MAX_VALIDATORS, SIGNER_LEN_BYTES)?,
        })
    }
}

impl EngineEncoding for SignedProposalHeader {
    fn put(&self, out: &mut Vec<u8>) {
        self.height.put(out);
        self.round.put(out);
        self.lock_round.put(out);
        put_bytes16(out, &self.header);
        self.signature.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            height: EngineEncoding::get(reader)?,
            round: get_defined_round(reader)?,
            lock_round: EngineEncoding::get(reader)?,
            header: Bytes::copy_from_slice(reader.bytes16(0..=HEADER_MAX_BYTES)?),
            signature: EngineEncoding::get(reader)?,
        })
    }
}

impl EngineEncoding for StreamPart {
    fn put(&self, out: &mut Vec<u8>) {
        match self {
            Self::Head(head) => put_tagged(1, head, out),
            Self::Body(bytes) => {
                out.push(2);
                put_bytes32(out, bytes);
            }
            Self::Gossip(bytes) => {
                out.push(3);
                put_bytes32(out, bytes);
            }
        }
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        match reader.u8()? {
            1 => EngineEncoding::get(reader).map(Self::Head),
            2 => get_bytes32(reader).map(Self::Body),
            3 => get_bytes32(reader).map(Self::Gossip),
            _ => Err(DecodeError::Value),
        }
    }
}

impl EngineEncoding for StreamMessage<StreamPart> {
    fn put(&self, out: &mut Vec<u8>) {
        put_bytes8(out, &self.stream_id.to_bytes());
        out.extend_from_slice(&self.sequence.to_be_bytes());
        match &self.content {
            StreamContent::Data(part) => put_tagged(1, part, out),
            StreamContent::Fin => out.push(0),
        }
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let stream_id = StreamId::new(Bytes::copy_from_slice(reader.bytes8(0..=MAX_NAME_LEN_BYTES)?));
        let sequence = reader.u64()?;
        let content = if reader.flag()? { StreamContent::Data(StreamPart::get(reader)?) } else { StreamContent::Fin };
        Ok(Self { stream_id, sequence, content })
    }
}

impl EngineEncoding for ValidatorProof<LedgerContext> {
    fn put(&self, out: &mut Vec<u8>) {
        put_bytes8(out, &self.public_key);
        put_bytes8(out, &self.peer_id);
        self.signature.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            public_key: reader.bytes8(0..=MAX_NAME_LEN_BYTES)?.to_vec(),
            peer_id: reader.bytes8(0..=MAX_NAME_LEN_BYTES)?.to_vec(),
            signature: EngineEncoding::get(reader)?,
        })
    }
}

impl EngineEncoding for Status<LedgerContext> {
    fn put(&self, out: &mut Vec<u8>) {
        put_bytes8(out, &self.peer_id.to_bytes());
        self.tip_height.put(out);
        self.history_min_height.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let peer_id = PeerId::from_bytes(reader.bytes8(1..=MAX_NAME_LEN_BYTES)?).map_err(|_| DecodeError::Value)?;
        Ok(Self { peer_id, tip_height: EngineEncoding::get(reader)?, history_min_height: EngineEncoding::get(reader)? })
    }

    fn claimed_tip(&self) -> Option<BlockHeight> {
        Some(self.tip_height)
    }
}

impl EngineEncoding for Request<LedgerContext> {
    fn put(&self, out: &mut Vec<u8>) {
        let Self::ValueRequest(request) = self;
        request.range.start().put(out);
        request.range.end().put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let (start, end) = (EngineEncoding::get(reader)?, EngineEncoding::get(reader)?);
        Ok(Self::ValueRequest(ValueRequest::new(start..=end)))
    }
}

impl EngineEncoding for RawDecidedValue<LedgerContext> {
    fn put(&self, out: &mut Vec<u8>) {
        put_bytes32(out, &self.value_bytes);
        self.certificate.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self { value_bytes: get_bytes32(reader)?, certificate: EngineEncoding::get(reader)? })
    }
}

impl EngineEncoding for Response<LedgerContext> {
    fn put(&self, out: &mut Vec<u8>) {
        let Self::ValueResponse(response) = self;
        response.start_height.put(out);
        put_list(out, &response.values);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let start_height = EngineEncoding::get(reader)?;
        let values = get_list(reader, MAX_SYNC_BLOCKS, DECIDED_LEN_BYTES)?;
        Ok(Self::ValueResponse(ValueResponse::new(start_height, values)))
    }
}

impl EngineEncoding for ProposedValue<LedgerContext> {
    fn put(&self, out: &mut Vec<u8>) {
        self.height.put(out);
        self.round.put(out);
        self.valid_round.put(out);
        self.proposer.put(out);
        self.value.put(out);
        out.push(u8::from(self.validity.is_valid()));
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            height: EngineEncoding::get(reader)?,
            round: get_defined_round(reader)?,
            valid_round: EngineEncoding::get(reader)?,
            proposer: EngineEncoding::get(reader)?,
            value: EngineEncoding::get(reader)?,
            validity: Validity::from_bool(reader.flag()?),
        })
    }
}

/// The encoding of a block in sync responses.
impl EngineEncoding for Block {
    fn put(&self, out: &mut Vec<u8>) {
        put_bytes16(out, self.header.raw());
        put_bytes32(out, &self.body);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let header = Header::from_bytes(reader.bytes16(0..=HEADER_MAX_BYTES)?)?;
        Ok(Self { header, body: get_bytes32(reader)? })
    }
}

#[cfg(test)]
mod tests;
