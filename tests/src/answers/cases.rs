//! The answer vectors. Each step states its tone and English headline, and the other fields are copied from `core`.

use super::{
    Device, batch_code,
    device::NODE,
    expect, listed, pack_code, product_barcode, recovery,
    texts::{BATCH_ONLY, NO_RECALL, RECALLED},
};
use crate::{
    liar::NodeBehaviour,
    stock::{LOT, gtin},
};
use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_core::{
    answer::{
        Change, ChoiceKind,
        Tone::{Bad, CannotTell, Note, Ok, Unknown, Warn},
    },
    encoding::Message,
    leaf::State,
    verdict::Purpose::{Buyer, Dispenser, Holder, Receiver},
};
use serde_json::json;
use std::mem;

/// Returns the text of `answers/answers.json`, and its number of cases.
pub fn vectors() -> (String, usize) {
    let mut bodies = Vec::new();
    let mut cases = Vec::new();
    for (name, script) in CASES {
        let mut device = Device::default();
        device.recorder.bodies = mem::take(&mut bodies);
        script(&mut device);
        bodies = device.recorder.bodies;
        cases.push(json!({ "name": name, "steps": device.recorder.steps }));
    }
    let anchor = STANDARD.encode(Device::default().world.chains.anchor.to_bytes());
    let file =
        json!({ "format": "medproof answers 0", "anchor": anchor, "node": NODE, "bodies": bodies, "cases": cases });
    (format!("{file:#}\n"), CASES.len())
}

type Script = fn(&mut Device);

const CASES: &[(&str, Script)] = &[
    ("sample", sample),
    ("a patient's own pack takes one question", own_pack),
    ("a copied code is never green", copied_code),
    ("a forgotten date is neither green nor a copy", forgotten_date),
    ("the purpose decides", purposes),
    ("typing mistakes", typing),
    ("products and batches", products_and_batches),
    ("a product that a hospital recorded", recorded),
    ("a recall under a similar batch number", similar_batch),
    ("no list of recalled batches", missing_list),
    ("green expires, and a late reply checks again", expiry),
    ("a saved pack without buckets", saved_pack),
    ("a saved shop barcode", saved_barcode),
    ("a verified recall shows offline and against an old node", remembered_recall),
    ("failed checks", failures),
    ("several packs, one without separators", several),
    ("past the node's limit, recalls still show", past_the_limit),
    ("a recall after a recovery", recovery::followed),
    ("a recall that a recovery lost", recovery::lost_recall),
    ("a lost recall outlasts a hospital's report", recovery::lost_recall_of_reported_lot),
    ("a lock that a recovery lost", recovery::lost_lock),
    ("a forged or unsigned succession", recovery::forged),
    ("a replayed succession, and a rival", recovery::replayed_and_rival),
    ("a succession for four validators", recovery::four_validators),
    ("a listed range, and its lifting", listed::range_and_lifting),
    ("a node drops an entry, serves an old slice, or denies the list", listed::lies),
    ("the list warns offline about a pack never seen", listed::offline),
    ("a hospital withdraws its notice after a recovery", listed::withdrawn_after_recovery),
    ("a hospital's notice that a recovery lost", listed::lost_report),
    ("a saved pack misses a report and its dismissal", listed::missed_dismissal),
];

const PRODUCT: &str = "This product is registered. No pack was checked";
const OUTDATED: &str = "No recall when last checked";
const TYPING: &str = "Check what you typed";

fn sample(device: &mut Device) {
    let samples = [
        (pack_code(1, "ON-THE-SHELF"), Ok, NO_RECALL),
        (pack_code(1, "GIVEN-OUT"), Bad, "Already dispensed. Do not buy this pack."),
        (pack_code(1, "CALLED-BACK"), Bad, "Recalled. Do not buy this pack."),
        (pack_code(1, "TOO-LATE"), Bad, "Expired. Do not buy this pack."),
        (product_barcode(2), Note, PRODUCT),
        (product_barcode(9), Unknown, "This medicine is not in this register"),
    ];
    for (scan, tone, headline) in &samples {
        expect(&device.check(scan, Some(Buyer)), *tone, headline);
    }
    assert_eq!(device.check_many(&samples.map(|(scan, ..)| scan), Some(Buyer)).headline, "3 of 6 need attention");
}

fn own_pack(device: &mut Device) {
    expect(&device.check(&pack_code(1, "GIVEN-OUT"), None), Note, NO_RECALL);
    expect(&device.reply(ChoiceKind::Yes), Ok, NO_RECALL);
    device.world.wait(3_000);
    expect(&device.recheck(), Ok, NO_RECALL);
    // Somebody has undone the dispensing and dispensed the code again.
    device.world.set_pack(1, "GIVEN-OUT", State::Dispensed);
    expect(&device.recheck(), Note, NO_RECALL);
}

fn copied_code(device: &mut Device) {
    let copy = "Possibly a copy. Do not take this pack.";
    expect(&device.check(&pack_code(1, "GIVEN-OUT"), Some(Holder)), Note, NO_RECALL);
    expect(&device.reply(ChoiceKind::No), Bad, copy);
    expect(&device.recheck(), Bad, copy);
    expect(&device.reply(ChoiceKind::Yes), Ok, NO_RECALL);
    expect(&device.reply(ChoiceKind::Buyer), Bad, "Already dispensed. Do not buy this pack.");
}

fn forgotten_date(device: &mut Device) {
    device.world.wait(8 * 24 * 60);
    expect(&device.check(&pack_code(1, "GIVEN-OUT"), None), Note, NO_RECALL);
    for answer in [device.reply(ChoiceKind::Holder), device.recheck()] {
        assert_eq!((answer.tone, answer.question, answer.next.is_some()), (Note, None, true));
        assert!(answer.alternatives.iter().any(|choice| choice.kind == ChoiceKind::Yes));
    }
    device.world.set_pack(1, "GIVEN-OUT", State::Dispensed);
    let choices = device.recheck().question.expect("a new question").choices;
    assert!(choices.iter().map(|choice| choice.kind).eq([ChoiceKind::Yes, ChoiceKind::No]));
}

fn past_the_limit(device: &mut Device) {
    const LIMIT: &str = "Not checked: the server's limit of packs per minute is reached";
    let scans = [(1, "LOT-RECALLED", "CALLED-BACK"), (2, LOT, "1001")];
    let scans = scans.map(|(n, lot, serial)| format!("{}/21/{serial}", batch_code(n, lot)));
    device.post_status = Some(429);
    let answers = device.check_many(&scans, Some(Holder)).answers;
    expect(&answers[0], Bad, RECALLED);
    expect(&answers[1], CannotTell, LIMIT);
    device.post_status = Some(405);
    expect(&device.check_many(&scans[1..], Some(Buyer)).answers[0], Ok, NO_RECALL);
}

fn purposes(device: &mut Device) {
    expect(&device.check(&pack_code(2, "1001"), None), Note, NO_RECALL);
    expect(&device.reply(ChoiceKind::Holder), Warn, "There is no record that this was given to you");
    expect(&device.reply(ChoiceKind::Buyer), Ok, NO_RECALL);
    expect(&device.recheck(), Note, BATCH_ONLY);
    expect(&device.check(&pack_code(1, "ON-ITS-WAY"), None), Warn, "This pack is recorded as on its way");
    expect(&device.check(&pack_code(1, "ON-ITS-WAY"), Some(Receiver)), Ok, NO_RECALL);
    expect(
        &device.check(&pack_code(1, "LOCKED-AWAY"), Some(Dispenser)),
        Bad,
        "In quarantine. Do not dispense this pack.",
    );
    expect(&device.check(&pack_code(2, "FORGED"), None), Bad, "Not registered. Do not take this pack.");
    device.world.set_pack(2, "1001", State::Quarantined);
    device.world.report_lot(2);
    expect(&device.check(&pack_code(2, "1001"), None), Bad, "Recall reported. Do not take this pack.");
    expect(&device.check(&pack_code(2, "GIVEN-OUT"), Some(Buyer)), Bad, "Already dispensed. Do not buy this pack.");
}

fn typing(device: &mut Device) {
    expect(&device.check(&format!("(01){}(21)1001(10)L0T-7A", gtin(2)), Some(Holder)), Warn, TYPING);
    expect(&device.reply(ChoiceKind::Yes), Bad, "Batch does not match. Do not take this pack.");
    expect(&device.check(&format!("(01){}(21)1OO1", gtin(2)), Some(Buyer)), Warn, TYPING);
    expect(&device.reply(ChoiceKind::Yes), Bad, "Not registered. Do not buy this pack.");
    let answer = device.check(&format!("(01){}(21)CALLED-8ACK(10)LOT-RECALLED", gtin(1)), None);
    expect(&answer, Bad, TYPING);
    assert!(answer.lines.iter().any(|line| line.starts_with("Batch LOT-RECALLED is recalled")));
    expect(&device.reply(ChoiceKind::Yes), Bad, RECALLED);
    expect(&device.check(&format!("(01){}(21)given-out", gtin(2)), None), Note, NO_RECALL);
}

fn products_and_batches(device: &mut Device) {
    expect(&device.check(&product_barcode(2), None), Note, PRODUCT);
    expect(&device.check(&product_barcode(1), None), Warn, "Batch LOT-RECALLED recalled");
    expect(&device.check(&batch_code(1, LOT), None), Note, "No recall for this batch.");
    expect(&device.check(&batch_code(1, "LOT-RECALLED"), None), Bad, RECALLED);
    expect(&device.check(&batch_code(9, "B1"), None), Unknown, "This medicine is not in this register");
}

fn recorded(device: &mut Device) {
    device.world.record_product(2, State::Active);
    expect(&device.check(&pack_code(2, "GIVEN-OUT"), None), Note, "No recall is recorded here.");
    expect(&device.reply(ChoiceKind::Yes), Ok, "No recall is recorded here.");
    expect(&device.check(&pack_code(2, "1001"), Some(Buyer)), Warn, "Recorded on arrival, not by its manufacturer");
    expect(&device.check(&pack_code(2, "ELSEWHERE"), None), Unknown, "There is no record of this pack");
    device.world.record_product(2, State::Recalled);
    expect(&device.recheck(), Warn, "Batch LOT-7A recalled");
    expect(&device.check(&pack_code(2, "ELSEWHERE"), None), Warn, "Batch LOT-7A recalled");
}

fn similar_batch(device: &mut Device) {
    device.world.record_product(2, State::Active);
    device.world.record_lots(2, &[("LOT-7B", State::Recalled)]);
    expect(&device.check(&pack_code(2, "GIVEN-OUT"), None), Note, "No recall is recorded here.");
    device.world.record_lots(2, &[("LOT7A", State::Recalled)]);
    expect(&device.recheck(), Warn, "Batch LOT7A recalled");
    let answer = device.check(&pack_code(2, "GIVEN-OUT"), None);
    expect(&answer, Warn, "Batch LOT7A recalled");
    assert!(answer.lines[0].starts_with("This pack is of batch LOT-7A."));
    device.world.record_lots(2, &[("LOT7A", State::Quarantined)]);
    expect(&device.recheck(), Warn, "Batch LOT7A on hold");
    device.world.record_lots(2, &[("LOT7A", State::Active)]);
    expect(&device.recheck(), Note, BATCH_ONLY);
}

fn missing_list(device: &mut Device) {
    device.failing = Some("lots=");
    expect(&device.check(&product_barcode(2), None), CannotTell, "The list of recalled batches could not be checked.");
    device.world.record_product(2, State::Recalled);
    expect(&device.check(&product_barcode(2), None), Warn, "Batch LOT-7A recalled");
}

fn expiry(device: &mut Device) {
    expect(&device.check(&pack_code(2, "1001"), Some(Buyer)), Ok, NO_RECALL);
    device.world.wait(14);
    expect(&device.assess(), Ok, NO_RECALL);
    device.world.wait(1);
    expect(&device.assess(), CannotTell, OUTDATED);
    expect(&device.check(&pack_code(2, "GIVEN-OUT"), None), Note, NO_RECALL);
    device.world.set_lot(2, State::Recalled);
    device.world.wait(2);
    expect(&device.reply(ChoiceKind::Yes), Bad, RECALLED);
    device.world.wait(100_000);
    expect(&device.assess(), Bad, RECALLED);
}

fn saved_pack(device: &mut Device) {
    device.check(&pack_code(2, "GIVEN-OUT"), None);
    device.reply(ChoiceKind::Yes);
    device.world.wait(3_000);
    expect(&device.recheck(), Note, BATCH_ONLY);
    device.node = None;
    expect(&device.recheck(), CannotTell, OUTDATED);
    device.node = Some(NodeBehaviour::Honest);
    device.world.set_lot(2, State::Recalled);
    expect(&device.recheck(), Bad, RECALLED);
    device.world.set_lot(2, State::Active);
    expect(&device.recheck(), Note, BATCH_ONLY);
    assert_eq!(device.reports[0].change, Some(Change::Lifted));
    device.world.report_lot(2);
    expect(&device.recheck(), Warn, "A hospital has reported a recall of this batch");
    device.world.set_lot(2, State::Active);
    expect(&device.recheck(), Warn, "A recall notice may still apply to this pack");
    assert_eq!(device.reports[0].change, None);
}

fn saved_barcode(device: &mut Device) {
    expect(&device.check(&product_barcode(2), None), Note, PRODUCT);
    device.world.set_lot(2, State::Withdrawn);
    expect(&device.recheck(), Warn, "Batch LOT-7A withdrawn");
    device.world.set_product(2, State::Recalled);
    expect(&device.recheck(), Bad, RECALLED);
}

fn remembered_recall(device: &mut Device) {
    let other_pack = format!("{}/21/CALLED-BACK", batch_code(1, "LOT-RECALLED"));
    expect(&device.check(&batch_code(1, "LOT-RECALLED"), None), Bad, RECALLED);
    for node in [Some(NodeBehaviour::Old), None] {
        device.node = node;
        let answer = device.check(&other_pack, None);
        expect(&answer, Bad, RECALLED);
        assert_eq!(answer.recall.and_then(|recall| recall.cause).as_deref(), Some("Contaminated, or not sterile"));
    }
    expect(&device.check(&batch_code(1, LOT), None), CannotTell, "No server answered");
}

fn failures(device: &mut Device) {
    expect(&device.check("", None), CannotTell, "Nothing was read");
    device.node = Some(NodeBehaviour::Tampered);
    assert_eq!(device.check(&pack_code(2, "1001"), Some(Buyer)).tone, CannotTell);
    device.node = Some(NodeBehaviour::Error);
    expect(&device.check(&pack_code(2, "1001"), None), CannotTell, "The server did not give an answer");
    device.node = None;
    expect(&device.check(&format!("{}?17=250131", pack_code(2, "1001")), None), Bad, "Expired. Do not take this pack.");
}

fn several(device: &mut Device) {
    let without_separators = format!("01{}21CALLED-BACK10LOT-RECALLED", gtin(1));
    let twice = pack_code(2, "1001");
    let scans = [without_separators, pack_code(1, "ON-THE-SHELF"), batch_code(1, "LOT-RECALLED"), twice.clone(), twice];
    let overview = device.check_many(&scans, Some(Buyer));
    assert!(overview.answers.iter().map(|answer| answer.tone).eq([Bad, Ok, Bad, Warn, Warn]));
    assert_eq!((overview.tone, overview.order), (Bad, vec![0, 2, 3, 4, 1]));
}
