//! Fork detection: the client detects and remembers two different certified headers at the same height, and raises no
//! false alarms.

use crate::client_support;
use crate::client_support::{after, assert_refused, certified, modified_block, policy, qr, verify_scan};
use medproof_core::{
    certificate::{Certificate, CertificateError, SignerSet, precommit_message},
    client::{Client, TrustError},
    encoding::{DecodeError, Message, WireFormat},
    fork::ForkEvidence,
    handover::ValidatorSetChange,
    hash::sha256,
    header::{Height, UnixMillis},
    keys::Signature,
    scan::Scan,
    verdict::Purpose,
};
use medproof_tests::{
    ledger::{CertifiedHeader, Ledger, TestValidators},
    report::ran,
    rng::Rng,
    stock::pack_scan,
};
use proptest::prelude::*;

/// A chain of a few blocks, from which conflicting blocks can be derived.
struct ForkFixture {
    ledger: Ledger,
    client: Client,
    blocks: Vec<CertifiedHeader>,
}

impl ForkFixture {
    fn new() -> Self {
        let mut ledger = Ledger::new("fork", TestValidators::new("v", &[1; 4]));
        let client = Client::new(ledger.anchor());
        ledger.add_product(1);
        ledger.add_pack(1, "S");
        let blocks = (0..4).map(|_| ledger.seal(1_000)).collect();
        Self { ledger, client, blocks }
    }

    fn now(&self) -> UnixMillis {
        after(&self.blocks[3].header, 1_000)
    }

    /// Returns a certified block that has the same height as `blocks[index]` but a different header.
    fn conflicting_block(&self, index: usize) -> CertifiedHeader {
        modified_block(&self.ledger.quorum, &self.blocks[index].header, |fields| fields.parent_hash = sha256(b"branch"))
    }

    /// Presents a block to the client as an update, a full proof or a QR proof.
    fn present_block(
        &self,
        client: &mut Client,
        block: &CertifiedHeader,
        form: MessageForm,
    ) -> Result<(), &'static str> {
        let text = pack_scan(1, "S");
        let proof = self.ledger.prove(block, &[&text]);
        let bytes = match form {
            MessageForm::Update => {
                let update = self.ledger.update(Vec::new(), block, None);
                return client.advance(&update, self.now()).map(|_| ()).map_err(|error| error.code());
            }
            MessageForm::Proof => proof.to_bytes(),
            MessageForm::Qr => qr(&proof),
        };
        let verdict = verify_scan(client, &text, &bytes, self.now(), &policy(Purpose::Buyer));
        if verdict.reasons.contains(&"state.active") { Ok(()) } else { Err(verdict.reasons[0]) }
    }

    /// Asserts that the client now reports the fork for every input, also after a restart.
    #[track_caller]
    fn assert_forked(&self, client: &Client, height: Height, has_evidence: bool) {
        let resumed = Client::resume(client.anchor().clone(), &client.to_bytes()).expect("its own memory");
        for client in [client.clone(), resumed] {
            assert_eq!(client.forked_at(), Some(height));
            assert_eq!(client.fork().is_some(), has_evidence);
            for block in &self.blocks {
                for form in FORMS {
                    assert_eq!(self.present_block(&mut client.clone(), block, form), Err("trust.fork"));
                }
            }
            let far = UnixMillis(u64::MAX);
            let update = self.ledger.update(Vec::new(), &self.blocks[3], None);
            assert_eq!(client.clone().advance(&update, far), Err(TrustError::Fork { height }));
            let verdict = client.clone().verify(&Scan::Unreadable(unreadable()), &[], far, &policy(Purpose::Buyer));
            assert_eq!(verdict.trust.name(), "not-checked");
            if let Some(fork) = client.fork() {
                assert_eq!((fork.height(), fork.verify()), (height, Ok(())));
                let file = fork.to_bytes();
                assert_eq!(ForkEvidence::from_bytes(&file).as_ref(), Ok(fork));
            }
        }
    }
}

fn unreadable() -> medproof_core::scan::ScanError {
    match client_support::scan("?") {
        Scan::Unreadable(error) => error,
        other => panic!("{other:?}"),
    }
}

#[derive(Clone, Copy, Debug)]
enum MessageForm {
    Update,
    Proof,
    Qr,
}

const FORMS: [MessageForm; 3] = [MessageForm::Update, MessageForm::Proof, MessageForm::Qr];

#[test]
fn two_certified_headers_of_one_height() {
    let fixture = ForkFixture::new();
    let mut cases = 0;
    for first in FORMS {
        for second in FORMS {
            // Fork at the newest height. Present the two conflicting blocks in both orders.
            for (one, two) in [
                (fixture.blocks[3].clone(), fixture.conflicting_block(3)),
                (fixture.conflicting_block(3), fixture.blocks[3].clone()),
            ] {
                let mut client = fixture.client.clone();
                assert_eq!(fixture.present_block(&mut client, &one, first), Ok(()));
                assert_eq!(fixture.present_block(&mut client, &two, second), Err("trust.fork"));
                assert_eq!(client.newest(), &one.header);
                fixture.assert_forked(&client, one.header.height(), true);
                cases += 1;
            }
            // Fork at an older height that the client has seen.
            let mut client = fixture.client.clone();
            assert_eq!(fixture.present_block(&mut client, &fixture.blocks[1], first), Ok(()));
            assert_eq!(fixture.present_block(&mut client, &fixture.blocks[3], first), Ok(()));
            let result = fixture.present_block(&mut client, &fixture.conflicting_block(1), second);
            if matches!(second, MessageForm::Update) {
                assert_eq!((result, client.forked_at()), (Err("trust.older-header"), None));
            } else {
                assert_eq!(result, Err("trust.fork"));
                fixture.assert_forked(&client, Height(2), true);
            }
            cases += 1;
        }
    }
    ran("client: forks", cases);
}

#[test]
fn a_header_that_is_not_certified_is_no_fork() {
    let fixture = ForkFixture::new();
    let mut cases = 0;
    let quorum = &fixture.ledger.quorum;
    let other = fixture.conflicting_block(3).header;
    let stranger = TestValidators::new("stranger", &[1; 4]);
    for (certificate, code) in [
        (quorum.certify(&other, &[0, 1]), "trust.certificate.power-short"),
        (quorum.certify(&other, &[]), "trust.certificate.power-short"),
        (stranger.certify(&other, &[0, 1, 2]), "trust.certificate.signature"),
        (fixture.blocks[3].certificate.clone(), "trust.certificate.header-hash"),
    ] {
        let other = CertifiedHeader { header: other.clone(), certificate };
        let mut client = fixture.client.clone();
        assert_eq!(fixture.present_block(&mut client, &fixture.blocks[3], MessageForm::Update), Ok(()));
        for form in [MessageForm::Update, MessageForm::Proof] {
            assert_eq!(fixture.present_block(&mut client, &other, form), Err(code));
            assert_eq!((client.forked_at(), client.fork()), (None, None));
            cases += 1;
        }
        assert_eq!(fixture.present_block(&mut client, &fixture.blocks[3], MessageForm::Proof), Ok(()));
    }
    // The same header, certified in another round by other signers, is not a fork.
    let header = &fixture.blocks[3].header;
    let message = precommit_message(header.chain_id(), header.height(), 7, &header.hash());
    let sign = |index: &u16| {
        use ed25519_dalek::Signer;
        (*index, Signature(quorum.keys[usize::from(*index)].sign(&message).to_bytes()))
    };
    let signers = SignerSet::new(4, &[1, 2, 3].iter().map(sign).collect::<Vec<_>>()).expect("ascending places");
    let certificate = Certificate::new(header.height(), 7, header.hash(), signers);
    let again = CertifiedHeader { header: header.clone(), certificate };
    for (one, two) in [(&fixture.blocks[3], &again), (&again, &fixture.blocks[3])] {
        let mut client = fixture.client.clone();
        for form in FORMS {
            assert_eq!(fixture.present_block(&mut client, one, form), Ok(()));
            assert_eq!(fixture.present_block(&mut client, two, form), Ok(()));
            cases += 2;
        }
        assert_eq!(client.forked_at(), None);
    }
    ran("client: no forks", cases);
}

#[test]
fn a_fork_against_the_anchor_has_no_evidence_but_counts() {
    let mut ledger = Ledger::new("fork", TestValidators::new("v", &[1; 4]));
    ledger.add_product(1);
    ledger.add_pack(1, "S");
    ledger.seal(1_000);
    let client = Client::new(ledger.anchor());
    let blocks: Vec<CertifiedHeader> = (0..4).map(|_| ledger.seal(1_000)).collect();
    let fixture = ForkFixture { ledger, client: client.clone(), blocks };
    let other = modified_block(&fixture.ledger.quorum, client.anchor().header(), |fields| {
        fields.parent_hash = sha256(b"branch")
    });
    for form in FORMS {
        let mut client = client.clone();
        assert_eq!(fixture.present_block(&mut client, &other, form), Err("trust.fork"));
        fixture.assert_forked(&client, other.header.height(), false);
    }
    ran("client: forks against the anchor", 3);
}

/// A hand-over is a fork if the client already knows a different header at the hand-over's height.
#[test]
fn a_fork_by_a_hand_over() {
    let fixture = ForkFixture::new();
    let quorum = fixture.ledger.quorum.clone();
    let taken = TestValidators::new("taken", &[1; 4]);
    let mut cases = 0;
    for index in [1, 3] {
        let change =
            modified_block(&quorum, &fixture.blocks[index].header, |fields| fields.next_set_hash = *taken.set.hash());
        let hand_over = ValidatorSetChange {
            header: change.header.clone(),
            certificate: change.certificate.clone(),
            new_set: taken.set.clone(),
        };
        let next = modified_block(&taken, &fixture.blocks[3].header, |fields| {
            (fields.height, fields.time) = (Height(9), UnixMillis(fields.time.0 + 1_000));
            (fields.set_hash, fields.next_set_hash) = (*taken.set.hash(), *taken.set.hash());
        });
        let update = fixture.ledger.update(vec![hand_over.clone()], &next, None);
        let text = pack_scan(1, "S");
        let proof = fixture.ledger.prove_after(vec![hand_over], &next, &[&text]).to_bytes();
        let mut client = fixture.client.clone();
        assert_eq!(fixture.present_block(&mut client, &fixture.blocks[index], MessageForm::Proof), Ok(()));
        assert_eq!(fixture.present_block(&mut client, &fixture.blocks[3], MessageForm::Proof), Ok(()));
        let mut updated = client.clone();
        assert_eq!(updated.advance(&update, fixture.now()).map_err(|error| error.code()), Err("trust.fork"));
        fixture.assert_forked(&updated, change.header.height(), true);
        let verdict = verify_scan(&mut client, &text, &proof, fixture.now(), &policy(Purpose::Buyer));
        assert_refused(&verdict, "trust.fork");
        fixture.assert_forked(&client, change.header.height(), true);
        cases += 2;
    }
    ran("client: forks by a hand-over", cases);
}

/// The client sees one hand-over's header in a proof, and then a different hand-over at the same height.
#[test]
fn two_hand_overs_at_one_height() {
    let (a, b, c) =
        (TestValidators::new("a", &[1; 3]), TestValidators::new("b", &[1; 3]), TestValidators::new("c", &[1; 3]));
    let mut ledger = Ledger::new("changes", a.clone());
    let client = Client::new(ledger.anchor());
    ledger.add_product(1);
    ledger.add_pack(1, "S");
    let text = pack_scan(1, "S");
    let first = ledger.hand_over(1_000, b);
    let as_block = |hand_over: &ValidatorSetChange| CertifiedHeader {
        header: hand_over.header.clone(),
        certificate: hand_over.certificate.clone(),
    };
    let second = modified_block(&a, &first.header, |fields| fields.next_set_hash = *c.set.hash());
    let second = ValidatorSetChange { header: second.header, certificate: second.certificate, new_set: c.set.clone() };
    let next = modified_block(&c, &first.header, |fields| {
        (fields.height, fields.time) = (Height(2), UnixMillis(fields.time.0 + 1_000));
        (fields.set_hash, fields.next_set_hash) = (*c.set.hash(), *c.set.hash());
    });
    let now = after(&next.header, 1_000);
    let height = first.header.height();
    let is_forked = |client: &Client, has_evidence: bool| {
        assert_eq!((client.forked_at(), client.fork().is_some()), (Some(height), has_evidence));
    };

    // A proof makes the client remember the header as certified, but the client does not adopt the new validator set.
    let mut known = client.clone();
    let proof = ledger.prove(&as_block(&first), &[&text]).to_bytes();
    assert_eq!(verify_scan(&mut known, &text, &proof, now, &policy(Purpose::Buyer)).reasons, ["state.active"]);
    assert_eq!(known.newest(), client.newest());
    let mut updated = known.clone();
    let update = ledger.update(vec![second.clone()], &next, None);
    assert_eq!(updated.advance(&update, now), Err(TrustError::Fork { height }));
    is_forked(&updated, true);

    // After advancing past the hand-over, the client keeps only the hash of the hand-over's header.
    let beyond = ledger.seal(1_000);
    let mut client = client;
    client.advance(&ledger.update(vec![first], &beyond, None), now).expect("in order");
    let proof = ledger.prove(&as_block(&second), &[&text]).to_bytes();
    assert_refused(&verify_scan(&mut client.clone(), &text, &proof, now, &policy(Purpose::Buyer)), "trust.fork");
    let proof = ledger.prove_after(vec![second], &next, &[&text]).to_bytes();
    assert_refused(&verify_scan(&mut client, &text, &proof, now, &policy(Purpose::Buyer)), "trust.fork");
    is_forked(&client, false);
    ran("client: two changes of one height", 3);
}

#[test]
fn evidence_decodes_only_in_one_form_and_checks_itself() {
    let fixture = ForkFixture::new();
    let (one, two) = (fixture.blocks[3].clone(), fixture.conflicting_block(3));
    let set = &fixture.ledger.quorum.set;
    let side = |block: &CertifiedHeader| (block.header.clone(), block.certificate.clone());
    let fork = ForkEvidence::new(set.clone(), [side(&one), side(&two)]).expect("a fork");
    assert_eq!(ForkEvidence::new(set.clone(), [side(&two), side(&one)]).as_ref(), Ok(&fork));
    assert_eq!(fork.verify(), Ok(()));
    let bytes = fork.to_bytes();
    let (set_len, side_len) = (set.to_wire().len(), (bytes.len() - 7 - set.to_wire().len()) / 2);
    let (head, sides) = bytes.split_at(7 + set_len);
    let (left, right) = sides.split_at(side_len);
    let join = |parts: &[&[u8]]| parts.concat();
    assert_eq!(ForkEvidence::from_bytes(&join(&[head, right, left])), Err(DecodeError::Order));
    assert_eq!(ForkEvidence::from_bytes(&join(&[head, left, left])), Err(DecodeError::Order));
    assert_eq!(ForkEvidence::from_bytes(&join(&[head, left, right, &[0]])), Err(DecodeError::Trailing));
    for end in 0..bytes.len() {
        assert!(ForkEvidence::from_bytes(&bytes[..end]).is_err());
    }
    // Reject two headers that differ in height, chain or validator set, or that do not match the given set.
    let other_set = TestValidators::new("w", &[1; 4]);
    let elsewhere =
        modified_block(&fixture.ledger.quorum, &one.header, |fields| fields.chain_id = sha256(b"elsewhere"));
    let named = modified_block(&fixture.ledger.quorum, &one.header, |fields| fields.set_hash = *other_set.set.hash());
    for (set, sides) in [
        (set, [side(&one), side(&fixture.blocks[2])]),
        (set, [side(&one), side(&elsewhere)]),
        (set, [side(&one), side(&named)]),
        (&other_set.set, [side(&one), side(&two)]),
    ] {
        assert_eq!(ForkEvidence::new(set.clone(), sides), Err(DecodeError::Value));
    }
    // Evidence fails to verify if one of its two headers lacks a valid certificate.
    let few = (two.header.clone(), fixture.ledger.quorum.certify(&two.header, &[0, 1]));
    let found = ForkEvidence::new(set.clone(), [side(&one), few]).expect("well-formed").verify();
    assert_eq!(found, Err(CertificateError::PowerShort { total: 4, found: 2 }));
    let foreign = certified(&other_set, two.header.clone());
    let found = ForkEvidence::new(set.clone(), [side(&one), side(&foreign)]).expect("well-formed").verify();
    assert!(matches!(found, Err(CertificateError::Signature { .. })));
    let mixed = (two.header, one.certificate.clone());
    let found = ForkEvidence::new(set.clone(), [side(&one), mixed]).expect("well-formed").verify();
    assert_eq!(found, Err(CertificateError::HeaderHash));
    // Flipping any byte gives evidence that fails to decode or to verify.
    for offset in 0..bytes.len() {
        let mut flipped = bytes.clone();
        flipped[offset] ^= 1;
        assert!(ForkEvidence::from_bytes(&flipped).map_or(true, |fork| fork.verify().is_err()), "byte {offset}");
    }
    ran("client: fork evidence", 2 * bytes.len() + 10);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, failure_persistence: None, ..ProptestConfig::default() })]

    /// An honest chain with validator set changes never triggers fork detection. Its headers can arrive in any order,
    /// in updates or in proofs.
    #[test]
    fn honest_headers_never_give_a_fork(seed in any::<u64>()) {
        let mut rng = Rng(seed);
        let mut ledger = Ledger::new("honest", TestValidators::new("0", &[1, 2, 3]));
        let mut client = Client::new(ledger.anchor());
        ledger.add_product(1);
        ledger.add_pack(1, "S");
        let text = pack_scan(1, "S");
        let (mut changes, mut blocks) = (Vec::new(), Vec::new());
        for n in 1..12 {
            if rng.below(4) == 0 {
                let powers: Vec<u32> = (0..=rng.below(4)).map(|_| 1 + rng.below(3) as u32).collect();
                let change = ledger.hand_over(1 + rng.below(5_000), TestValidators::new(&n.to_string(), &powers));
                let block = CertifiedHeader { header: change.header.clone(), certificate: change.certificate.clone() };
                changes.push(change);
                blocks.push((changes.len(), block, ledger.clone()));
            } else {
                let block = ledger.seal(1 + rng.below(5_000));
                blocks.push((changes.len(), block, ledger.clone()));
            }
        }
        let now = after(&ledger.newest, 1);
        for _ in 0..30 {
            let (upto, block, ledger) = &blocks[rng.below(blocks.len() as u64) as usize];
            let from = rng.below(*upto as u64 + 1) as usize;
            let hand_overs = changes[if rng.below(3) == 0 { from } else { 0 }..*upto].to_vec();
            let code = if rng.below(2) == 0 {
                let update = ledger.update(hand_overs, block, None);
                client.advance(&update, now).err().map(|error| error.code())
            } else {
                let proof = ledger.prove_after(hand_overs, block, &[&text]).to_bytes();
                let verdict = verify_scan(&mut client, &text, &proof, now, &policy(Purpose::Buyer));
                verdict.reasons.first().copied().filter(|code| verdict.as_of.is_none() && !code.is_empty())
            };
            let allowed = [None, Some("trust.older-header"), Some("trust.header.set-unknown"), Some("trust.hand-over.missing")];
            prop_assert!(allowed.contains(&code), "{:?}", code);
            prop_assert_eq!(client.forked_at(), None);
        }
    }
}
