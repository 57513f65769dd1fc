//! Headers, messages, leaves and state codes that only a newer client understands.

use crate::client_support;
use crate::client_support::{ChainFixture, after, assert_refused, certified, keys, policy, qr, shapes, verify_scan};
use medproof_core::{
    anchor::Anchor,
    client::{Client, Update},
    encoding::{DecodeError, Message, WireFormat, put_bytes16},
    fork::ForkEvidence,
    handover::ValidatorSetChange,
    header::Header,
    keys::KeyNumber,
    leaf::{Leaf, LogisticUnitLeaf, Member, MemberKeyLeaf, Pack, PackLocation, StateCode, UnitLocation},
    proof::{Proof, QrProof},
    state::{Path, compress},
    verdict::{Overall, Purpose, TrustStatus, Verdict},
};
use medproof_tests::{
    ledger::{CertifiedHeader, Ledger, TestValidators},
    report::ran,
    stock::{MANUFACTURER, commitment, lot, pack, pack_scan, parent, product, unit},
};

const NEWER_LEAF: &str = "trust.newer-client.leaf";
const NEWER_HEADER: &str = "trust.newer-client.header";

/// Returns variants of `header` as later versions might encode it. The variants differ in the version number, the
/// cryptographic suite and the length of the trailing fields.
fn newer_headers(header: &Header) -> Vec<Header> {
    let mut all = Vec::new();
    for (version, suite) in [(1, 1), (255, 1), (0, 0), (0, 2), (7, 9)] {
        for tail in [0, 108, 109, 905] {
            let mut raw = header.raw().to_vec();
            (raw[5], raw[6]) = (version, suite);
            raw.resize(119 + tail, 0xab);
            all.push(Header::from_bytes(&raw).expect("the fixed fields are there"));
        }
    }
    all
}

#[test]
fn a_header_of_an_unknown_version() {
    let scene = ChainFixture::signed_by(TestValidators::new("v", &[1; 4]), |ledger| {
        ledger.add_product(1);
        ledger.add_pack(1, "S");
    });
    let text = pack_scan(1, "S");
    let honest = scene.prove(&text);
    let quorum = &scene.ledger.quorum;
    let mut cases = 0;
    for header in newer_headers(&scene.block.header) {
        let good = quorum.certify(&header, &[0, 1, 2]);
        let few = quorum.certify(&header, &[0, 1]);
        for (certificate, code) in [(good, NEWER_HEADER), (few, "trust.certificate.power-short")] {
            let (keys, state) = (honest.keys().to_vec(), honest.state().clone());
            let proof = Proof::new(keys, Vec::new(), header.clone(), certificate.clone(), state);
            let bytes = proof.expect("sorted keys").to_bytes();
            let mut client = scene.client();
            let verdict = verify_scan(&mut client, &text, &bytes, scene.now(), &policy(Purpose::Buyer));
            assert_refused(&verdict, code);
            let trust = if code == NEWER_HEADER { "needs-newer-client" } else { "invalid" };
            assert_eq!(verdict.trust.name(), trust);
            let update = Update { hand_overs: Vec::new(), header: header.clone(), certificate, consistency: None };
            assert_eq!(client.advance(&update, scene.now()).map_err(|error| error.code()), Err(code));
            assert_eq!(client.newest(), scene.anchor.header());
            cases += 2;
        }
        assert_eq!(Anchor::new("newer", false, header, quorum.set.clone(), 1_000), Err(DecodeError::NewerVersion));
        cases += 1;
    }
    ran("client: newer headers", cases);
}

/// The client follows a validator set change even if it cannot fully read the hand-over's header.
#[test]
fn a_change_of_the_set_in_a_newer_header() {
    let mut ledger = Ledger::new("newer", TestValidators::new("a", &[1; 3]));
    let anchor = ledger.anchor();
    ledger.add_product(1);
    ledger.add_pack(1, "S");
    let old = ledger.quorum.clone();
    let change = ledger.hand_over(1_000, TestValidators::new("b", &[1; 3]));
    let block = ledger.seal(1_000);
    let now = after(&block.header, 1_000);
    let text = pack_scan(1, "S");
    let headers = newer_headers(&change.header);
    for header in &headers {
        let CertifiedHeader { header, certificate } = certified(&old, header.clone());
        let change = ValidatorSetChange {
            header: header.clone(),
            certificate: certificate.clone(),
            new_set: change.new_set.clone(),
        };
        let mut client = Client::new(anchor.clone());
        let update = ledger.update(vec![change.clone()], &block, None);
        assert!(client.advance(&update, now).is_ok_and(|step| step.is_newer));
        assert_eq!(Client::from_bytes(&client.to_bytes()).map(|c| c.to_bytes()), Ok(client.to_bytes()));
        let proof = ledger.prove_after(vec![change.clone()], &block, &[&text]).to_bytes();
        let mut client = Client::new(anchor.clone());
        let verdict = verify_scan(&mut client, &text, &proof, now, &policy(Purpose::Buyer));
        assert_eq!((verdict.overall, verdict.trust), (Overall::Ok, TrustStatus::Quorum));
        // The client cannot advance to the newer header itself.
        let update = Update { hand_overs: vec![change], header, certificate, consistency: None };
        let error = Client::new(anchor.clone()).advance(&update, now).expect_err("cannot be read");
        assert_eq!(error.code(), NEWER_HEADER);
    }
    ran("client: changes of the set in newer headers", 3 * headers.len());
}

#[test]
fn messages_of_an_unknown_version_or_suite() {
    let scene = shapes::scene();
    let text = pack_scan(1, "LOOSE");
    let proof = scene.prove(&text);
    let (full, short) = (proof.to_bytes(), qr(&proof));
    let mut cases = 0;
    for (offset, values, code) in
        [(5, [1, 2, 255], "trust.newer-client.format"), (6, [0, 2, 255], "trust.newer-client.suite")]
    {
        for value in values {
            for bytes in [&full, &short] {
                for end in [7, 60, bytes.len()] {
                    let mut newer = bytes[..end].to_vec();
                    newer[offset] = value;
                    let verdict = scene.verify_scan(&text, &newer);
                    assert_refused(&verdict, code);
                    assert_eq!(verdict.trust.name(), "needs-newer-client");
                    cases += 1;
                }
            }
            let error = if offset == 5 { DecodeError::NewerVersion } else { DecodeError::NewerSuite };
            let newer = |mut bytes: Vec<u8>| {
                bytes[offset] = value;
                bytes
            };
            assert_eq!(error.code(), code);
            let update = scene.ledger.update(Vec::new(), &scene.block, None).to_bytes();
            assert_eq!(Update::from_bytes(&newer(update)), Err(error));
            assert_eq!(Anchor::from_bytes(&newer(scene.anchor.to_bytes())), Err(error));
            assert_eq!(Client::from_bytes(&newer(scene.client().to_bytes())).err(), Some(error));
            let other = client_support::modified_block(&scene.ledger.quorum, &scene.block.header, |fields| {
                fields.rules_version = 9
            });
            let side = |block: &CertifiedHeader| (block.header.clone(), block.certificate.clone());
            let fork = ForkEvidence::new(scene.ledger.quorum.set.clone(), [side(&scene.block), side(&other)]);
            assert_eq!(ForkEvidence::from_bytes(&newer(fork.expect("a fork").to_bytes())), Err(error));
            cases += 4;
        }
    }
    ran("client: messages of newer versions and suites", cases);
}

/// Returns a copy of `scene` with one more block, which contains the changes made by `change`.
fn with_changes(scene: &ChainFixture, change: impl FnOnce(&mut Ledger)) -> ChainFixture {
    let mut ledger = scene.ledger.clone();
    change(&mut ledger);
    let block = ledger.seal(1_000);
    ChainFixture { ledger, anchor: scene.anchor.clone(), block }
}

/// Encodes a QR proof as a newer prover would: it has a value for every path in `order`, even values that this client
/// cannot read.
fn newer_qr(scene: &ChainFixture, text: &str, order: &[Path]) -> Vec<u8> {
    let fields = scene.block.header.fields().expect("this version");
    let mut out = b"MPRF\x06\x00\x01".to_vec();
    out.push(keys(text).len() as u8);
    keys(text).iter().for_each(|key| key.put(&mut out));
    out.extend_from_slice(&fields.height.0.to_be_bytes());
    out.extend_from_slice(&fields.time.0.to_be_bytes());
    fields.parent_hash.put(&mut out);
    out.extend_from_slice(&fields.log_size.0.to_be_bytes());
    out.extend_from_slice(fields.log_root.as_bytes());
    out.extend_from_slice(&fields.rules_version.to_be_bytes());
    out.push(0);
    out.extend_from_slice(&scene.block.certificate.round().to_be_bytes());
    scene.block.certificate.signers().put(&mut out);
    out.push(order.len() as u8);
    let tree = &scene.ledger.tree;
    order.iter().for_each(|path| put_bytes16(&mut out, tree.get(path).unwrap_or_default()));
    let state = tree.prove(order).expect("some paths");
    let pairs: Vec<_> = order.iter().map(|path| (*path, tree.get(path))).collect();
    out.extend(compress(&state, &pairs).expect("about these keys"));
    out
}

/// Returns the paths that the scan `text` requires, in the order in which the verifier looks them up.
fn lookup_order(scene: &ChainFixture, text: &str) -> Vec<Path> {
    use medproof_core::facts::{Found, LeafSource, UncoveredPathError, derive};
    struct RecordingSource<'a>(&'a ChainFixture, Vec<Path>);
    impl<'a> LeafSource<'a> for RecordingSource<'a> {
        fn find(&mut self, path: &Path) -> Result<Found<'a>, UncoveredPathError> {
            if !self.1.contains(path) {
                self.1.push(*path);
            }
            Ok(self.0.ledger.tree.get(path))
        }
    }
    let mut source = RecordingSource(scene, Vec::new());
    derive(&scene.ledger.paths(), &keys(text), &mut source).expect("the leaves hang together");
    source.1
}

/// Asserts that the verdict is "cannot tell" and asks for a newer client. If `may_be_bad` is set, the verdict may
/// instead be "do not use", based on a leaf that the client can read.
#[track_caller]
fn assert_newer(verdict: &Verdict, may_be_bad: bool) {
    assert_eq!(verdict.trust.name(), "needs-newer-client", "{verdict:?}");
    assert!(verdict.reasons.contains(&NEWER_LEAF), "{verdict:?}");
    let bad = may_be_bad && verdict.overall == Overall::DoNotUse;
    assert!(bad || verdict.overall == Overall::CannotTell, "{verdict:?}");
}

/// Gives each required leaf of each example scan an unknown version or type in turn.
#[test]
fn a_leaf_of_an_unknown_version_or_type() {
    let scene = shapes::scene();
    let (mut cases, mut bad) = (0, 0);
    for shape in shapes::shapes() {
        let order = lookup_order(&scene, &shape.scan);
        for path in order.iter().filter(|path| scene.ledger.tree.get(path).is_some()) {
            for (offset, number) in [(0, 1), (0, 255), (1, 0), (1, 100), (1, 255)] {
                let scene = with_changes(&scene, |ledger| {
                    let mut value = ledger.tree.get(path).expect("present").to_vec();
                    value[offset] = number;
                    value.extend_from_slice(b"more");
                    ledger.tree.insert(*path, value).expect("short");
                });
                let full = scene.prove_paths(&shape.scan, &order);
                let verdict = scene.verify_scan(&shape.scan, &full.to_bytes());
                assert_newer(&verdict, shape.name == "retired pack");
                bad += usize::from(verdict.overall == Overall::DoNotUse);
                let verdict = scene.verify_scan(&shape.scan, &newer_qr(&scene, &shape.scan, &order));
                assert_newer(&verdict, shape.name == "retired pack");
                cases += 2;
            }
        }
    }
    assert!(bad > 0);
    ran("client: newer leaves, two forms", cases);
}

/// The current prover stops when it reaches a leaf that it cannot read. The verdict for the resulting proof still asks
/// for a newer client.
#[test]
fn a_newer_leaf_in_a_proof_of_this_version() {
    let scene = shapes::scene();
    let mut cases = 0;
    for shape in shapes::shapes() {
        for path in lookup_order(&scene, &shape.scan) {
            if scene.ledger.tree.get(&path).is_none() {
                continue;
            }
            let scene = with_changes(&scene, |ledger| ledger.tree.insert(path, vec![1]).expect("short"));
            let proof = scene.prove(&shape.scan);
            let short = QrProof::from_proof(&proof).expect("has a short form");
            let verdict = scene.verify_scan(&shape.scan, &proof.to_bytes());
            assert_newer(&verdict, shape.name == "retired pack");
            assert_eq!(scene.verify_scan(&shape.scan, &short.to_bytes()), verdict);
            cases += 2;
        }
    }
    ran("client: newer leaves, this version's prover", cases);
}

/// The name of a leaf, and a function that writes an unknown state code into that leaf.
type LeafChange<'a> = (&'static str, &'a dyn Fn(&mut Ledger));

#[test]
fn unknown_state_codes() {
    let scene = shapes::scene();
    let text = pack_scan(1, "DEEP2");
    let mut cases = 0;
    for code in [0, 13, 99, 255] {
        let state = StateCode(code);
        let member = |ledger: &Ledger| {
            let path = ledger.paths().member(MANUFACTURER);
            match Leaf::from_value(ledger.tree.get(&path).expect("present")) {
                Ok(Leaf::Member(leaf)) => (path, leaf),
                other => panic!("{other:?}"),
            }
        };
        let place = PackLocation::Inside(parent(200, 1));
        let inside = UnitLocation::Inside(parent(201, 1));
        let holder = UnitLocation::Holder(commitment(MANUFACTURER));
        let changes: [LeafChange<'_>; 6] = [
            ("pack", &|ledger| {
                let leaf = Pack { state, place, ..pack(ledger, 1, MANUFACTURER) };
                ledger.put_pack(1, "DEEP2", leaf);
            }),
            ("lower unit", &|ledger| ledger.put_unit(200, 1, LogisticUnitLeaf { state, ..unit(1, inside) })),
            ("upper unit", &|ledger| ledger.put_unit(201, 1, LogisticUnitLeaf { state, ..unit(1, holder) })),
            ("lot", &|ledger| ledger.put_lot(1, medproof_core::leaf::Lot { state, ..lot() })),
            ("product", &|ledger| ledger.put_product(1, medproof_core::leaf::Product { state, ..product() })),
            ("member", &|ledger| {
                let (path, leaf) = member(ledger);
                ledger.put(path, &Leaf::Member(Member { state: code, ..leaf }));
            }),
        ];
        for (name, change) in changes {
            let scene = with_changes(&scene, |ledger| change(ledger));
            for purpose in Purpose::ALL {
                let proof = scene.prove(&text);
                for bytes in [proof.to_bytes(), qr(&proof)] {
                    let verdict = verify_scan(&mut scene.client(), &text, &bytes, scene.now(), &policy(purpose));
                    assert_newer(&verdict, false);
                    assert_eq!(verdict.reasons[0], NEWER_LEAF, "{name}");
                    cases += 1;
                }
            }
            // Although one leaf has an unknown state, the client still reports a recall that another leaf shows.
            let recalled = medproof_core::leaf::State::Recalled.into();
            let (scene, reason) = if name == "upper unit" {
                let lower = LogisticUnitLeaf { state: recalled, ..unit(1, inside) };
                (with_changes(&scene, |ledger| ledger.put_unit(200, 1, lower)), "state.recalled-unit")
            } else {
                let upper = LogisticUnitLeaf { state: recalled, ..unit(1, holder) };
                (with_changes(&scene, |ledger| ledger.put_unit(201, 1, upper)), "state.recalled-unit")
            };
            let proof = scene.prove(&text);
            for bytes in [proof.to_bytes(), qr(&proof)] {
                let verdict = scene.verify_scan(&text, &bytes);
                assert_eq!(
                    (verdict.overall, verdict.reasons.as_slice()),
                    (Overall::DoNotUse, [NEWER_LEAF, reason].as_slice())
                );
                assert_newer(&verdict, true);
                cases += 1;
            }
        }
    }
    ran("client: unknown state codes", cases);
}

/// A recalled lot is still reported if another leaf, such as the product or the issuer, is unreadable.
#[test]
fn recall_is_reported_despite_a_newer_leaf() {
    let scene = shapes::scene();
    let text = pack_scan(1, "DEEP1");
    let recalled = medproof_core::leaf::Lot { state: medproof_core::leaf::State::Recalled.into(), ..lot() };
    let recalled = with_changes(&scene, |ledger| ledger.put_lot(1, recalled));
    let order = lookup_order(&recalled, &text);
    let lot_path = recalled.ledger.paths().lot(&medproof_tests::stock::product_code(1), &lot().lot);
    let pack_path = recalled.ledger.paths().pack(&medproof_tests::stock::pack_id(1, "DEEP1"));
    let mut cases = 0;
    for path in order.iter().filter(|path| **path != lot_path) {
        let scene = with_changes(&recalled, |ledger| ledger.tree.insert(*path, vec![1, 1]).expect("short"));
        let verdict = scene.verify_scan(&text, &scene.prove_paths(&text, &order).to_bytes());
        assert_newer(&verdict, true);
        // If the pack leaf is unreadable, its lot is unknown too.
        let expected = if *path == pack_path { Overall::CannotTell } else { Overall::DoNotUse };
        assert_eq!(verdict.overall, expected);
        assert_eq!(verdict.reasons.contains(&"state.recalled-lot"), expected == Overall::DoNotUse);
        cases += 1;
    }
    ran("client: bad news beside a newer leaf", cases);
}

/// If a key was compromised before the lot's release, the client reports this even when it cannot read the leaf of the
/// member or of another key.
#[test]
fn compromised_key_is_reported_despite_a_newer_leaf() {
    let scene = shapes::scene();
    let text = pack_scan(1, "KEY2");
    let order = lookup_order(&scene, &text);
    let paths = scene.ledger.paths();
    let [first, second] = [1, 2].map(|number| paths.key(MANUFACTURER, KeyNumber(number)));
    let member = paths.member(MANUFACTURER);
    let mut cases = 0;
    for (compromised, newer) in [(first, member), (first, second), (second, member), (second, first)] {
        let scene = with_changes(&scene, |ledger| {
            let leaf = Leaf::from_value(ledger.tree.get(&compromised).expect("present"));
            let Ok(Leaf::Key(key)) = leaf else { panic!("{leaf:?}") };
            let key = MemberKeyLeaf { compromised_since: Some(key.valid_from), ..key };
            ledger.put(compromised, &Leaf::Key(key));
            ledger.tree.insert(newer, vec![1]).expect("short");
        });
        for bytes in [scene.prove_paths(&text, &order).to_bytes(), newer_qr(&scene, &text, &order)] {
            let verdict = scene.verify_scan(&text, &bytes);
            assert_newer(&verdict, true);
            assert_eq!(verdict.reasons, [NEWER_LEAF, "issuer.key-compromised"]);
            assert_eq!(verdict.overall, Overall::DoNotUse);
            cases += 1;
        }
    }
    ran("client: compromised keys beside a newer leaf", cases);
}
