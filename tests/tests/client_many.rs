//! Verification of many scans with one proof: pallets, nested units and mixed lists.

use crate::client_support;
use crate::client_support::{ChainFixture, assert_refused, assert_verdict, policy, scan};
use medproof_core::{
    client::{Client, MultiScanVerdicts},
    encoding::Message,
    header::UnixMillis,
    identity::{Day, Lot},
    keys::KeyNumber,
    leaf::{self, Leaf, LogisticUnitLeaf, MemberKeyLeaf, Pack, PackLocation, ParentUnitId, State, UnitLocation},
    proof::Proof,
    scan::Scan,
    verdict::{IdentifierStatus, Overall, Purpose, TrustStatus},
};
use medproof_tests::{
    ledger::{parse_unambiguous, public_key, signing_key},
    report::ran,
    stock::{MANUFACTURER, commitment, gtin, lot, pack, pack_scan, parent, product_code, unit, unit_scan},
};

/// Verifies the scans in `texts` under the receiver policy, against an honest proof built for the scans in `proved`.
fn verify_as_receiver(scene: &ChainFixture, texts: &[&str], proved: &[&str]) -> MultiScanVerdicts {
    let proof = scene.ledger.prove(&scene.block, proved).to_bytes();
    verify(scene, texts, &proof)
}

fn verify(scene: &ChainFixture, texts: &[&str], proof: &[u8]) -> MultiScanVerdicts {
    let scans: Vec<Scan> = texts.iter().map(|text| scan(text)).collect();
    scene.client().verify_many(&scans, proof, scene.now(), &policy(Purpose::Receiver))
}

/// Returns a tuple for each scanned unit: its ID, its number of children, the number of children scanned, and whether
/// it is complete.
fn counts(many: &MultiScanVerdicts) -> Vec<(ParentUnitId, u32, u32, bool)> {
    many.contents
        .iter()
        .map(|contents| (contents.unit, contents.children, contents.seen, contents.is_complete()))
        .collect()
}

fn serials(count: usize) -> Vec<String> {
    (0..count).map(|n| format!("S{n:04}")).collect()
}

#[test]
fn a_pallet_of_a_thousand_packs() {
    let serials = serials(1_000);
    let scene = ChainFixture::new(|ledger| {
        ledger.add_product(1);
        ledger.add_pallet(1, 5, &serials);
        ledger.add_pack(1, "FOREIGN");
        ledger.add_pallet(1, 6, &["NEIGHBOUR".to_string()]);
    });
    let pallet = unit_scan(5);
    let packs: Vec<String> = serials.iter().map(|serial| pack_scan(1, serial)).collect();
    let mut all: Vec<&str> = packs.iter().map(String::as_str).collect();
    all.insert(0, &pallet);
    let unit = parent(5, 1);

    let proof = scene.ledger.prove(&scene.block, &all).to_bytes();
    println!("client\t1,000 packs of a pallet in one proof: {} bytes", proof.len());
    let many = verify(&scene, &all, &proof);
    assert_eq!(counts(&many), [(unit, 1_000, 1_000, true)]);
    assert_verdict(&many.verdicts[0], Overall::Ok, &["identifier.unit-only"]);
    many.verdicts[1..].iter().for_each(|verdict| assert_verdict(verdict, Overall::Ok, &["state.active"]));

    // One pack is missing from the list, scanned twice, or replaced by a loose pack or one from another pallet.
    let fewer = [&all[..500], &all[501..]].concat();
    assert_eq!(counts(&verify_as_receiver(&scene, &fewer, &fewer)), [(unit, 1_000, 999, false)]);
    let twice = [fewer.as_slice(), &[all[1], &pallet]].concat();
    let many = verify_as_receiver(&scene, &twice, &twice);
    assert_eq!(counts(&many), [(unit, 1_000, 999, false); 2]);
    for foreign in ["FOREIGN", "NEIGHBOUR"] {
        let foreign = pack_scan(1, foreign);
        let replaced = [fewer.as_slice(), &[&foreign]].concat();
        let many = verify_as_receiver(&scene, &replaced, &replaced);
        assert_eq!(counts(&many), [(unit, 1_000, 999, false)]);
        assert_verdict(&many.verdicts[1_000], Overall::Ok, &["state.active"]);
        let more = [all.as_slice(), &[&foreign]].concat();
        assert_eq!(counts(&verify_as_receiver(&scene, &more, &more)), [(unit, 1_000, 1_000, true)]);
    }
    // If the proof covers one pack fewer or one pack more than was scanned, every scan is rejected.
    for (scanned, proved) in [(&all, &fewer), (&fewer, &all)] {
        let many = verify_as_receiver(&scene, scanned, proved);
        many.verdicts.iter().for_each(|verdict| assert_refused(verdict, "trust.proof.other-scan"));
        assert_eq!((many.verdicts.len(), many.contents.len()), (scanned.len(), 0));
    }
    // Omitting a single required leaf invalidates the whole proof.
    let keys: Vec<_> = all.iter().map(|text| medproof_core::client::scan_keys(&parse_unambiguous(text))).collect();
    let paths = scene.ledger.paths();
    let required = medproof_core::prove::required_paths(&paths, &scene.ledger.tree, &keys).expect("hang together");
    let honest = scene.ledger.prove(&scene.block, &all);
    for (place, left_out) in required.iter().enumerate().step_by(40) {
        let fewer: Vec<_> = required.iter().copied().filter(|path| path != left_out).collect();
        let state = scene.ledger.tree.prove(&fewer).expect("some paths");
        let (header, certificate) = (honest.header().clone(), honest.certificate().clone());
        let proof = Proof::new(honest.keys().to_vec(), Vec::new(), header, certificate, state).expect("sorted keys");
        let many = verify(&scene, &all, &proof.to_bytes());
        many.verdicts.iter().for_each(|verdict| assert_refused(verdict, "trust.proof.incomplete"));
        assert!(many.contents.is_empty(), "{place}");
    }
    ran("client: a pallet of 1,000 packs", 9 + required.len().div_ceil(40));
}

/// On a pallet of cases, a case counts as seen if its own code or all of its packs were scanned.
#[test]
fn a_pallet_of_cases() {
    let (cases, packs_each) = (10_u64, 5);
    let scene = ChainFixture::new(|ledger| {
        ledger.add_product(1);
        let holder = UnitLocation::Holder(commitment(MANUFACTURER));
        ledger.put_unit(100, 1, unit(cases as u32, holder));
        for case in 1..=cases {
            ledger.put_unit(100 + case, 1, unit(packs_each, UnitLocation::Inside(parent(100, 1))));
            for n in 0..packs_each {
                let place = PackLocation::Inside(parent(100 + case, 1));
                let leaf = Pack { place, ..pack(ledger, 1, MANUFACTURER) };
                ledger.put_pack(1, &format!("C{case}P{n}"), leaf);
            }
        }
    });
    let pallet = unit_scan(100);
    let case_scans: Vec<String> = (1..=cases).map(|case| unit_scan(100 + case)).collect();
    let pack_scans: Vec<String> =
        (1..=cases).flat_map(|case| (0..packs_each).map(move |n| pack_scan(1, &format!("C{case}P{n}")))).collect();
    let ask = |texts: &[&str]| counts(&verify_as_receiver(&scene, texts, texts));
    let all_cases: Vec<&str> = case_scans.iter().map(String::as_str).collect();
    let all_packs: Vec<&str> = pack_scans.iter().map(String::as_str).collect();

    let everything = [&[pallet.as_str()], all_cases.as_slice(), all_packs.as_slice()].concat();
    let found = ask(&everything);
    assert_eq!(found[0], (parent(100, 1), 10, 10, true));
    for (case, contents) in (1..=cases).zip(&found[1..]) {
        assert_eq!(*contents, (parent(100 + case, 1), packs_each, packs_each, true));
    }
    // With only the pallet and case codes, the pallet is complete but no case is.
    let found = ask(&[&[pallet.as_str()], all_cases.as_slice()].concat());
    assert_eq!(found[0], (parent(100, 1), 10, 10, true));
    assert!(found[1..].iter().all(|(_, children, seen, complete)| (*children, *seen, *complete) == (5, 0, false)));
    // Scanning a case's packs counts as scanning the case, but only if no pack is missing.
    let one_of_each: Vec<&str> = all_packs.iter().copied().step_by(packs_each as usize).collect();
    assert_eq!(ask(&[&[pallet.as_str()], one_of_each.as_slice()].concat()), [(parent(100, 1), 10, 0, false)]);
    assert_eq!(ask(&[&[pallet.as_str()], all_packs.as_slice()].concat()), [(parent(100, 1), 10, 10, true)]);
    assert_eq!(ask(&[&[pallet.as_str()], &all_packs[1..]].concat()), [(parent(100, 1), 10, 9, false)]);
    // Scan the first case in three ways: all its packs, all but one of its packs, and all but one of its packs plus the
    // case's own code.
    let found = ask(&[&[pallet.as_str()], &all_cases[1..], all_packs.as_slice()].concat());
    assert_eq!(found[0], (parent(100, 1), 10, 10, true));
    let found = ask(&[&[pallet.as_str()], &all_cases[1..], &all_packs[1..]].concat());
    assert_eq!(found[0], (parent(100, 1), 10, 9, false));
    let found = ask(&[&[pallet.as_str()], all_cases.as_slice(), &all_packs[1..]].concat());
    assert_eq!((found[0].3, found[1]), (true, (parent(101, 1), 5, 4, false)));
    assert!(found[2..].iter().all(|(.., complete)| *complete));
    // Completeness is reported only for scanned units.
    assert_eq!(ask(&all_packs), []);
    ran("client: a pallet of cases", 9);
}

/// Units are nested to the maximum depth, and only the outermost is scanned.
#[test]
fn nested_units_at_maximum_depth() {
    let outermost = 4;
    let serials = serials(6);
    let scene = ChainFixture::new(|ledger| {
        ledger.add_product(1);
        // Unit 1 holds three packs. Each outer unit holds the previous unit and one pack.
        for sscc in 1..=outermost {
            let place = match sscc {
                4 => UnitLocation::Holder(commitment(MANUFACTURER)),
                _ => UnitLocation::Inside(parent(sscc + 1, 1)),
            };
            ledger.put_unit(sscc, 1, unit(if sscc == 1 { 3 } else { 2 }, place));
        }
        for (serial, sscc) in serials.iter().zip([1, 1, 1, 2, 3, 4]) {
            let leaf = Pack { place: PackLocation::Inside(parent(sscc, 1)), ..pack(ledger, 1, MANUFACTURER) };
            ledger.put_pack(1, serial, leaf);
        }
    });
    let packs: Vec<String> = serials.iter().map(|serial| pack_scan(1, serial)).collect();
    let top = unit_scan(outermost);
    for missing in 0..=packs.len() {
        let mut texts: Vec<&str> = packs.iter().map(String::as_str).collect();
        if missing < packs.len() {
            texts.remove(missing);
        }
        texts.push(&top);
        let seen = if missing == packs.len() { 2 } else { 1 };
        assert_eq!(
            counts(&verify_as_receiver(&scene, &texts, &texts)),
            [(parent(outermost, 1), 2, seen, seen == 2)],
            "{missing}"
        );
    }
    ran("client: units in units", packs.len() + 1);
}

/// A pallet's state applies to every pack on it, and to no other pack in the same proof.
#[test]
fn a_stolen_pallet_among_others() {
    let scene = ChainFixture::new(|ledger| {
        ledger.add_product(1);
        ledger.add_pallet(1, 5, &serials(20));
        ledger.add_pack(1, "LOOSE");
        let stolen = unit(20, UnitLocation::Holder(commitment(MANUFACTURER)));
        let stolen = medproof_core::leaf::LogisticUnitLeaf { state: State::Stolen.into(), ..stolen };
        ledger.put_unit(5, 1, stolen);
    });
    let packs: Vec<String> = serials(20).iter().map(|serial| pack_scan(1, serial)).collect();
    let loose = pack_scan(1, "LOOSE");
    let texts: Vec<&str> = packs.iter().chain([&loose]).map(String::as_str).collect();
    let many = verify_as_receiver(&scene, &texts, &texts);
    let (last, on_it) = many.verdicts.split_last().expect("verdicts");
    on_it.iter().for_each(|verdict| assert_verdict(verdict, Overall::DoNotUse, &["state.stolen-unit"]));
    assert_verdict(last, Overall::Ok, &["state.active"]);
    ran("client: a stolen pallet", 21);
}

/// Verdicts keep the order of their scans. Tests every rotation of a list with scans of each kind, including unreadable
/// ones.
#[test]
fn unreadable_scans_keep_their_place() {
    let scene = ChainFixture::new(|ledger| {
        ledger.add_product(1);
        ledger.add_pallet(1, 5, &["ON".to_string()]);
        ledger.add_pack_in(1, "BAD", State::Recalled);
    });
    let two = Scan::Ambiguous(vec![parse_unambiguous(&pack_scan(1, "ON")), parse_unambiguous(&pack_scan(1, "BAD"))]);
    let unread = scan("no code at all");
    let Scan::Unreadable(error) = unread else { panic!("{unread:?}") };
    let product = format!("]d201{}", gtin(1));
    let texts =
        [pack_scan(1, "ON"), pack_scan(1, "BAD"), pack_scan(1, "NONE"), unit_scan(5), product, pack_scan(9, "NONE")];
    let expected = [
        (Overall::Ok, "state.active"),
        (Overall::DoNotUse, "state.recalled-pack"),
        (Overall::DoNotUse, "identifier.absent-pack"),
        (Overall::Ok, "identifier.unit-only"),
        (Overall::Warn, "identifier.product-only"),
        (Overall::Unknown, "identifier.unknown-product"),
        (Overall::CannotTell, error.code()),
        (Overall::CannotTell, "identifier.scan.ambiguous"),
    ];
    let mut scans: Vec<Scan> = texts.iter().map(|text| scan(text)).collect();
    scans.extend([unread, two]);
    let texts: Vec<&str> = texts.iter().map(String::as_str).collect();
    let proof = scene.ledger.prove(&scene.block, &texts).to_bytes();
    for rotation in 0..scans.len() {
        for (bytes, is_fine) in [(&proof[..], true), (&proof[..proof.len() - 1], false)] {
            let mut rotated = scans.clone();
            rotated.rotate_left(rotation);
            let many = scene.client().verify_many(&rotated, bytes, scene.now(), &policy(Purpose::Receiver));
            for (place, verdict) in many.verdicts.iter().enumerate() {
                let number = (place + rotation) % scans.len();
                let (overall, reason) = expected[number];
                if is_fine || number >= 6 {
                    assert_eq!((verdict.overall, verdict.reasons[0]), (overall, reason));
                } else {
                    assert_refused(verdict, "trust.message.truncated");
                }
                assert_eq!(verdict.trust == TrustStatus::NotChecked, number >= 6);
            }
            let counted = if is_fine { vec![(parent(5, 1), 1, 1, true)] } else { vec![] };
            assert_eq!(counts(&many), counted);
        }
    }
    // If no scan is readable, the proof is ignored and the client is unchanged.
    let mut client: Client = scene.client();
    let many = client.verify_many(&scans[6..], &proof, scene.now(), &policy(Purpose::Receiver));
    let identifiers: Vec<IdentifierStatus> = many.verdicts.iter().map(|verdict| verdict.identifier).collect();
    assert_eq!(identifiers, [IdentifierStatus::Unreadable(error), IdentifierStatus::Ambiguous]);
    assert_eq!(client.to_bytes(), scene.client().to_bytes());
    assert_eq!(client.verify_many(&[], &proof, scene.now(), &policy(Purpose::Receiver)).verdicts, []);
    ran("client: unreadable scans among others", 2 * scans.len() * scans.len() + 3);
}

/// The client reuses the leaves of the previous scan, so each difference between two packs must still count.
#[test]
fn a_verdict_does_not_depend_on_the_previous_scan() {
    let scene = ChainFixture::new(|ledger| {
        client_support::shapes::fill(ledger);
        let plain = pack(ledger, 1, MANUFACTURER);
        let recalled = leaf::Lot { lot: Lot::new("BAD").expect("a lot"), state: State::Recalled.into(), ..lot() };
        let of_recalled = ledger.paths().lot_ref(&product_code(1), &recalled.lot);
        ledger.put_lot(1, recalled);
        ledger.put_pack(1, "LOT", Pack { lot: of_recalled, ..plain.clone() });
        ledger.add_pack_in(1, "STATE", State::Stolen);
        ledger.add_pack(2, "PRODUCT");

        let stolen_on = Day(plain.registered.0 + 5);
        let key = MemberKeyLeaf {
            key: public_key(&signing_key("stolen")),
            valid_from: UnixMillis(0),
            revoked_at: Some(UnixMillis(stolen_on.end_ms() - 1)),
            compromised_since: Some(UnixMillis(stolen_on.end_ms() - 1)),
        };
        ledger.put(ledger.paths().key(MANUFACTURER, KeyNumber(3)), &Leaf::Key(key));
        let before = Pack { registering_key: KeyNumber(3), ..plain.clone() };
        ledger.put_pack(1, "BEFORE", before.clone());
        ledger.put_pack(1, "AFTER", Pack { registered: Day(stolen_on.0 + 1), ..before });

        let held = unit(1, UnitLocation::Holder(commitment(MANUFACTURER)));
        ledger.put_unit(800, 1, LogisticUnitLeaf { state: State::Stolen.into(), ..held });
        ledger.put_pack(1, "UNIT", Pack { place: PackLocation::Inside(parent(800, 1)), ..plain });
    });
    let mut texts: Vec<String> = client_support::shapes::shapes().into_iter().map(|shape| shape.scan).collect();
    texts.push(pack_scan(2, "PRODUCT"));
    texts.extend(["BEFORE", "AFTER", "LOT", "STATE", "UNIT"].map(|serial| pack_scan(1, serial)));
    let alone: Vec<_> = texts.iter().map(|text| verify_as_receiver(&scene, &[text], &[text]).verdicts).collect();
    let overalls: Vec<_> = alone[alone.len() - 5..].iter().map(|verdicts| verdicts[0].overall).collect();
    assert_eq!(overalls, [Overall::Ok, Overall::DoNotUse, Overall::DoNotUse, Overall::DoNotUse, Overall::DoNotUse]);
    for (first, first_alone) in texts.iter().zip(&alone) {
        for (second, second_alone) in texts.iter().zip(&alone) {
            let both = verify_as_receiver(&scene, &[first, second], &[first, second]).verdicts;
            assert_eq!(both, [&first_alone[..], second_alone].concat(), "{first} {second}");
        }
    }
    ran("client: each scan after each other", texts.len() * texts.len());
}

/// A proof's lookup keys must be exactly the keys of all scans, without duplicates.
#[test]
fn keys_are_the_union_of_all_scans() {
    let scene = client_support::shapes::scene();
    let shapes = client_support::shapes::shapes();
    let texts: Vec<&str> = shapes.iter().map(|shape| shape.scan.as_str()).collect();
    let doubled = [texts.as_slice(), &texts].concat();
    let proof = scene.ledger.prove(&scene.block, &texts);
    assert_eq!(proof.to_bytes(), scene.ledger.prove(&scene.block, &doubled).to_bytes());
    let scans: Vec<Scan> = doubled.iter().map(|text| scan(text)).collect();
    let policy = policy(Purpose::Dispenser);
    let many = scene.client().verify_many(&scans, &proof.to_bytes(), scene.now(), &policy);
    for (verdict, shape) in many.verdicts.iter().zip(shapes.iter().chain(&shapes)) {
        assert_verdict(verdict, shape.overall, shape.reasons);
        let single = scene.verify_scan(&shape.scan, &scene.prove(&shape.scan).to_bytes());
        assert_eq!(verdict, &single, "{}", shape.name);
    }
    let mut cases = many.verdicts.len();
    for left_out in 0..texts.len() {
        let fewer = [&texts[..left_out], &texts[left_out + 1..]].concat();
        for (requested, proved) in [(&texts, &fewer), (&fewer, &texts)] {
            let is_same = client_keys(requested) == client_keys(proved);
            let scans: Vec<Scan> = requested.iter().map(|text| scan(text)).collect();
            let proof = scene.ledger.prove(&scene.block, proved).to_bytes();
            let many = scene.client().verify_many(&scans, &proof, scene.now(), &policy);
            for verdict in &many.verdicts {
                if is_same {
                    assert_ne!(verdict.reasons, ["trust.proof.other-scan"]);
                } else {
                    assert_refused(verdict, "trust.proof.other-scan");
                }
            }
            cases += many.verdicts.len();
        }
    }
    ran("client: keys of many scans", cases);
}

fn client_keys(texts: &[&str]) -> std::collections::BTreeSet<medproof_core::proof::LookupKey> {
    texts.iter().flat_map(|text| client_support::keys(text)).collect()
}
