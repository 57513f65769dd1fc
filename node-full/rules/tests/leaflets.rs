//! Publishing and withdrawing leaflets, compared with a model of what each lot's reader gets.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use crate::ledger::{MANUFACTURER, REGULATOR, TestLedger, lot_name, member_info, product};
use medproof_core::{
    encoding::WireFormat,
    hash::sha256,
    leaf::Leaf,
    leaflet::{Document, Edition, LeafletList, LeafletVersion, Node, NodeKind},
};
use medproof_rules::{
    LeafEffect,
    body::{Act, Blob, LeafletFile, LeafletOriginal, LeafletPublish, LeafletWithdraw},
};
use std::collections::BTreeMap;

#[test]
fn each_lot_has_one_leaflet_and_misses_no_safety_change() {
    let (mut ledger, mut list) = (ledger_with_source(), LeafletList::default());
    // The version for each language and lot, where "" stands for all lots, and the last safety change of each.
    let (mut versions, mut safety_changes) = (BTreeMap::new(), BTreeMap::new());
    for step in 0..300_u32 {
        let [language, lots, action, ..] = sha256(&step.to_be_bytes()).0;
        if let Some(entry) = list.entries.get(usize::from(action % 20)) {
            versions.retain(|_, version| *version != entry.version);
            list = apply(&mut ledger, REGULATOR, withdraw(&list, entry.version.0));
        } else {
            let language = ["en", "zh-hans"][usize::from(language % 2)];
            let lots = [&[][..], &[], &["A"], &["B"], &["A", "B"], &["B", "C"]][usize::from(lots % 6)];
            let (edition, is_safety_change) = (Edition::new(language, "").expect("a language"), action > 200);
            list = apply(
                &mut ledger,
                MANUFACTURER,
                publish(LeafletPublish { edition, is_safety_change, ..draft(&list, lots) }),
            );
            for lot in if lots.is_empty() { &[""] } else { lots } {
                let key = (language.to_owned(), (*lot).to_owned());
                versions.insert(key.clone(), list.version);
                safety_changes.extend(is_safety_change.then(|| (key.clone(), list.version)));
                assert!(Some(&list.entries[0].safety_version) >= safety_changes.get(&key), "step {step}");
            }
        }
        let mut found = Vec::new();
        for entry in &list.entries {
            let lots = entry.lots.iter().map(|lot| lot.as_str()).chain(entry.lots.is_empty().then_some(""));
            found.extend(lots.map(|lot| ((entry.edition.language().to_owned(), lot.to_owned()), entry.version)));
        }
        found.sort();
        assert_eq!(found, Vec::from_iter(versions.clone()), "step {step}");
    }
}

#[test]
fn the_rules_stamp_publisher_and_day_and_leave_the_product_alone() {
    let mut ledger = ledger_with_source();
    let before = ledger.leaf(ledger.paths().product(&product(1)));
    let by_regulator = LeafletPublish { publisher: member_info("1"), ..draft(&LeafletList::default(), &[]) };
    let entry = apply(&mut ledger, REGULATOR, publish(by_regulator)).entries.remove(0);
    assert_eq!((entry.publisher.0, entry.role.0, entry.day), (REGULATOR, 1, ledger.today()));
    assert_eq!((entry.version.0, entry.safety_version.0, entry.publisher_en), (1, 0, member_info("1").name_en));
    assert_eq!(ledger.leaf(ledger.paths().product(&product(1))), before);
}

pub(crate) fn ledger_with_source() -> TestLedger {
    let mut ledger = TestLedger::stocked(&["S1"]);
    ledger.force_rules(3);
    ledger.apply_ok(MANUFACTURER, file(SOURCE));
    ledger
}

/// Applies a change and returns the new list, which the leaf must commit to.
pub(crate) fn apply(ledger: &mut TestLedger, member: u32, act: Act) -> LeafletList {
    let Some(LeafEffect::Leaflets { after, .. }) = ledger.apply_ok(member, act).effects.pop() else {
        panic!("no list")
    };
    assert_eq!(ledger.leaf(ledger.paths().leaflets(&product(1))), Some(Leaf::Leaflets(sha256(&after.to_wire()))));
    after
}

pub(crate) fn draft(previous: &LeafletList, lots: &[&str]) -> LeafletPublish {
    LeafletPublish {
        product: product(1),
        previous: previous.clone(),
        publisher: member_info(&MANUFACTURER.to_string()),
        edition: Edition::new("en", "").expect("a language"),
        lots: (!lots.is_empty()).then(|| lots.iter().copied().map(lot_name).collect()),
        is_safety_change: false,
        document: Document::new(vec![Node::new(NodeKind::Paragraph, vec![Node::text("One a day")])]).expect("a text"),
        photo: None,
        source: LeafletOriginal::new("leaflet.txt", SOURCE),
        original: None,
    }
}

pub(crate) fn publish(draft: LeafletPublish) -> Act {
    Act::LeafletPublish(Box::new(draft))
}

pub(crate) fn withdraw(previous: &LeafletList, version: u32) -> Act {
    Act::LeafletWithdraw(LeafletWithdraw {
        product: product(1),
        previous: previous.clone(),
        version: LeafletVersion(version),
    })
}

pub(crate) fn file(content: &[u8]) -> Act {
    Act::LeafletFile(LeafletFile { product: product(1), content: Blob(content.to_vec()) })
}

pub(crate) const SOURCE: &[u8] = b"One a day";
