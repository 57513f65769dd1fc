//! Tests that every value round-trips and that only its canonical encoding is accepted.

use super::*;
use crate::engine::codec::{decode, encode};
use proptest::{collection::vec, prelude::*};

type SignedVote = SignedMessage<LedgerContext, Vote>;
type SignedProposal = SignedMessage<LedgerContext, Proposal>;

fn round() -> impl Strategy<Value = Round> {
    (0..=i32::MAX as u32).prop_map(Round::new)
}

fn lock_round() -> impl Strategy<Value = Round> {
    prop_oneof![Just(Round::Nil), round()]
}

fn hash() -> impl Strategy<Value = HeaderHash> {
    any::<[u8; 32]>().prop_map(|bytes| HeaderHash(Digest(bytes)))
}

fn address() -> impl Strategy<Value = ValidatorAddress> {
    any::<[u8; 32]>().prop_map(|bytes| ValidatorAddress(PublicKey(bytes)))
}

fn signature() -> impl Strategy<Value = VoteSignature> {
    any::<[u8; 32]>().prop_map(|half| VoteSignature([half, half].concat().try_into().unwrap()))
}

fn value() -> impl Strategy<Value = NilOrVal<HeaderHash>> {
    prop_oneof![Just(NilOrVal::Nil), hash().prop_map(NilOrVal::Val)]
}

fn kind() -> impl Strategy<Value = VoteType> {
    prop_oneof![Just(VoteType::Prevote), Just(VoteType::Precommit)]
}

fn height() -> impl Strategy<Value = BlockHeight> {
    any::<u64>().prop_map(BlockHeight)
}

fn vote() -> impl Strategy<Value = SignedVote> {
    (kind(), height(), round(), value(), address(), signature()).prop_map(
        |(kind, height, round, value, address, signature)| {
            SignedMessage::new(Vote { kind, height, round, value, address }, signature)
        },
    )
}

fn proposal() -> impl Strategy<Value = SignedProposal> {
    (height(), round(), hash(), lock_round(), address(), signature()).prop_map(
        |(height, round, value, lock_round, address, signature)| {
            SignedMessage::new(Proposal { height, round, value, lock_round, address }, signature)
        },
    )
}

fn polka() -> impl Strategy<Value = PolkaCertificate<LedgerContext>> {
    let signer = (address(), signature()).prop_map(|(address, signature)| PolkaSignature { address, signature });
    (height(), round(), hash(), vec(signer, 0..4)).prop_map(|(height, round, value_id, polka_signatures)| {
        PolkaCertificate { height, round, value_id, polka_signatures }
    })
}

fn round_certificate() -> impl Strategy<Value = RoundCertificate<LedgerContext>> {
    let signer = (kind(), value(), address(), signature());
    let signer =
        signer.prop_map(|(kind, value, address, signature)| RoundSignature::new(kind, value, address, signature));
    let cert_type = prop_oneof![Just(RoundCertificateType::Skip), Just(RoundCertificateType::Precommit)];
    (height(), round(), cert_type, vec(signer, 0..4)).prop_map(|(height, round, cert_type, round_signatures)| {
        RoundCertificate { height, round, cert_type, round_signatures }
    })
}

fn commit() -> impl Strategy<Value = ExtendedCommitCertificate<LedgerContext>> {
    let signer =
        (address(), signature()).prop_map(|(key, signature)| ExtendedCommitSignature::new(key, signature, None));
    (height(), round(), hash(), vec(signer, 0..4)).prop_map(|(height, round, value_id, commit_signatures)| {
        ExtendedCommitCertificate { height, round, value_id, commit_signatures }
    })
}

fn bytes() -> impl Strategy<Value = Bytes> {
    vec(any::<u8>(), 0..50).prop_map(Bytes::from)
}

fn part() -> impl Strategy<Value = StreamPart> {
    let head = (height(), round(), lock_round(), bytes(), signature()).prop_map(
        |(height, round, lock_round, header, signature)| {
            StreamPart::Head(SignedProposalHeader { height, round, lock_round, header, signature })
        },
    );
    prop_oneof![head, bytes().prop_map(StreamPart::Body), bytes().prop_map(StreamPart::Gossip)]
}

fn peer() -> impl Strategy<Value = PeerId> {
    any::<[u8; 32]>()
        .prop_map(|key| PeerId::from_bytes(&[&[0, 36, 8, 1, 18, 32], &key[..]].concat()).expect("an identity hash"))
}

/// Checks that a value round-trips and that extended or truncated encodings are rejected.
fn check<T: EngineEncoding + PartialEq + std::fmt::Debug>(value: &T) {
    let bytes = encode(value);
    assert_eq!(decode::<T>(&bytes).as_ref(), Ok(value));
    assert_eq!(decode::<T>(&[&bytes[..], &[0]].concat()), Err(DecodeError::Trailing));
    for len in 0..bytes.len() {
        assert!(decode::<T>(&bytes[..len]).is_err(), "{len} of {}", bytes.len());
    }
}

/// Checks that any bytes that decode are re-encoded identically.
fn canonical<T: EngineEncoding>(bytes: &[u8]) {
    if let Ok(value) = decode::<T>(bytes) {
        assert_eq!(&encode(&value)[..], bytes);
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn votes(vote in vote(), proposal in proposal(), polka in polka(), certificate in round_certificate()) {
        check(&SignedConsensusMsg::<LedgerContext>::Proposal(proposal));
        check(&SignedConsensusMsg::<LedgerContext>::Vote(vote.clone()));
        check(&LivenessMsg::<LedgerContext>::Vote(vote));
        check(&LivenessMsg::<LedgerContext>::PolkaCertificate(polka.clone()));
        check(&LivenessMsg::<LedgerContext>::SkipRoundCertificate(certificate));
        check(&polka);
    }

    #[test]
    fn parts(part in part(), name in bytes(), sequence in any::<u64>(), peer_id in bytes(), signature in signature()) {
        check(&part);
        let stream_id = StreamId::new(name);
        check(&StreamMessage::new(stream_id.clone(), sequence, StreamContent::Data(part)));
        check(&StreamMessage::<StreamPart>::new(stream_id, sequence, StreamContent::Fin));
        check(&ValidatorProof::<LedgerContext>::new(vec![7; 32], peer_id.to_vec(), signature));
    }

    #[test]
    fn sync(peer_id in peer(), tip_height in height(), history_min_height in height(), values in vec((bytes(), commit()), 0..3)) {
        check(&Status::<LedgerContext> { peer_id, tip_height, history_min_height });
        check(&Request::<LedgerContext>::ValueRequest(ValueRequest::new(history_min_height..=tip_height)));
        let values = values.into_iter().map(|(value_bytes, certificate)| RawDecidedValue { value_bytes, certificate });
        check(&Response::<LedgerContext>::ValueResponse(ValueResponse::new(tip_height, values.collect())));
    }

    #[test]
    fn log(height in height(), round in round(), valid_round in lock_round(), proposer in address(), value in hash(), valid in any::<bool>()) {
        let validity = Validity::from_bool(valid);
        check(&ProposedValue::<LedgerContext> { height, round, valid_round, proposer, value, validity });
    }

    #[test]
    fn arbitrary_bytes_are_rejected_or_canonical(bytes in vec(0..6_u8, 0..300)) {
        canonical::<SignedConsensusMsg<LedgerContext>>(&bytes);
        canonical::<LivenessMsg<LedgerContext>>(&bytes);
        canonical::<StreamMessage<StreamPart>>(&bytes);
        canonical::<ValidatorProof<LedgerContext>>(&bytes);
        canonical::<Response<LedgerContext>>(&bytes);
        canonical::<ProposedValue<LedgerContext>>(&bytes);
    }
}

#[test]
fn rejects_invalid_rounds() {
    for round in [i32::MIN, -2] {
        assert_eq!(decode::<Round>(&round.to_be_bytes()), Err(DecodeError::Value));
    }
    assert_eq!(decode::<Round>(&(-1_i32).to_be_bytes()), Ok(Round::Nil));
    // A vote with a nil round must be rejected when it is decoded, because it would make the engine's timeout code
    // panic.
    let vote = Vote {
        kind: VoteType::Prevote,
        height: BlockHeight(1),
        round: Round::Nil,
        value: NilOrVal::Nil,
        address: ValidatorAddress(PublicKey([1; 32])),
    };
    assert_eq!(decode::<Vote>(&encode(&vote)), Err(DecodeError::Value));
}
