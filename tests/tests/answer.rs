//! Tests the rules of `core::answer` that the answer vectors only sample.

use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_core::{
    answer::{
        Assessment, Catalogue, Change, CheckItem, CheckMode, CheckRun, ChoiceKind, Facts, HospitalRecord, ProofSource,
        QuestionKind, Replies, SavedVerdict, Timestamp, Tone, assess, assess_many, with_later_warnings,
    },
    encoding::Message as _,
    leaf::State,
    plain::{Client, Policy, scan_codes},
    verdict::Purpose,
};
use medproof_tests::{
    answers::{CHINESE, Device, ENGLISH, NOW_MS, World, batch_code, expect, pack_code, product_barcode},
    liar::{AMBIGUOUS_SCANS, NodeBehaviour},
    stock::{LOT, gtin},
};
use serde_json::Value;

fn item(scan: &str) -> CheckItem {
    CheckItem { scan: scan.into(), ..CheckItem::default() }
}

fn shows_recall(answer: &Assessment) -> bool {
    answer.recall.is_some() || answer.recalled_batches.iter().any(|recall| recall.batch.as_deref() == Some(LOT))
}

#[test]
fn each_purpose_gets_the_verdict_of_its_own_verification() {
    let mut device = Device::default();
    device.world.set_pack(1, "MOVING", State::InTransit);
    let packs = ["ON-THE-SHELF", "GIVEN-OUT", "MOVING"].map(|serial| pack_code(1, serial));
    let mut compared = 0;
    for scan in packs.iter().chain(&AMBIGUOUS_SCANS.map(|it| it.text())) {
        device.run(vec![item(scan)], CheckMode::Exact);
        let report = device.reports[0].clone();
        if report.verdicts[0].axes.identifier != "registered" {
            continue;
        }
        let mut client =
            Client::resume(&device.world.chains.anchor.to_bytes(), device.memory.as_ref().unwrap()).unwrap();
        let expected = Purpose::ALL.map(|purpose| {
            let policy = Policy {
                purpose: purpose.name().into(),
                mode: "online".into(),
                max_age_online_ms: None,
                max_age_carried_ms: None,
                clock_tolerance_ms: None,
            };
            client.settle(scan, report.finding.proof.as_ref().unwrap(), device.world.now_ms, &policy).unwrap().verdict
        });
        assert_eq!(report.verdicts, expected, "{scan}");
        for mode in [CheckMode::Standard, CheckMode::Together] {
            device.run(vec![item(scan)], mode);
            let results = Vec::from_iter(device.reports[0].verdicts.iter().map(|it| it.overall));
            assert_eq!(results, expected.each_ref().map(|it| it.overall), "{scan} {mode:?}");
        }
        compared += 1;
    }
    assert!(compared > packs.len());
}

#[test]
fn the_check_of_one_pack_ends_the_green_of_another_of_its_batch() {
    for (lot, state, tone) in
        [(LOT, State::Recalled, Tone::Bad), (LOT, State::Locked, Tone::Bad), ("lot-7a", State::Recalled, Tone::Ok)]
    {
        let mut device = Device::default();
        device.check(&pack_code(2, "1001"), Some(Purpose::Buyer));
        let (facts, replies) = device.stored[0].clone();
        device.world.set_named_lot(2, lot, state);
        assert_eq!(device.check(&batch_code(2, lot), None).tone, Tone::Bad);
        let client = Client::resume(&device.world.chains.anchor.to_bytes(), &device.memory.unwrap()).unwrap();
        let now = Timestamp(device.world.now_ms);
        let answer = assess(&with_later_warnings(&client, facts, now), &replies, now, &*ENGLISH).unwrap();
        assert_eq!(answer.tone, tone, "{lot} {state:?}");
    }
}

#[test]
fn every_recall_reaches_every_saved_medicine_and_stays_until_it_is_lifted() {
    let recalls: [fn(&mut World, u32); 5] = [
        |world, n| world.set_lot(n, State::Recalled),
        |world, n| world.set_lot(n, State::Withdrawn),
        |world, n| world.set_product(n, State::Recalled),
        |world, n| world.set_product(n, State::Withdrawn),
        World::report_lot,
    ];
    let saved = [
        (1, pack_code(1, "GIVEN-OUT")),
        (2, pack_code(2, "GIVEN-OUT")),
        (2, batch_code(2, LOT)),
        (2, product_barcode(2)),
    ];
    for (n, scan) in saved {
        for (index, recall) in recalls.iter().enumerate() {
            let mut device = Device::default();
            assert_eq!(device.check(&scan, None).tone, Tone::Note);
            recall(&mut device.world, n);
            let answer = device.recheck();
            assert!(shows_recall(&answer) && answer.tone <= Tone::Warn, "{scan} {index}: {answer:?}");
            assert_eq!(device.reports[0].change, Some(Change::Recalled), "{scan} {index}");
            assert!(!device.sent.concat().contains("GIVEN-OUT"), "{:?}", device.sent);
            for node in [None, Some(NodeBehaviour::Old), Some(NodeBehaviour::Tampered), Some(NodeBehaviour::Honest)] {
                device.node = node;
                device.memory = None;
                let again = device.recheck();
                assert_eq!(
                    (again.headline, device.reports[0].change),
                    (answer.headline.clone(), None),
                    "{scan} {node:?}"
                );
            }
            device.world.set_lot(n, State::Active);
            device.world.set_product(n, State::Active);
            let lifted = device.recheck();
            assert!(!shows_recall(&lifted), "{scan} {index}");
            device.run(vec![CheckItem { facts: Some(lifted.facts), ..item(&scan) }], CheckMode::Standard);
            // A batch's code cannot show whether the report was withdrawn or dismissed.
            let is_open = scan == batch_code(2, LOT) && index == recalls.len() - 1;
            assert_eq!(device.answer().tone, if is_open { Tone::Warn } else { Tone::Note }, "{scan} {index}");
        }
    }
}

#[test]
fn a_node_that_stays_before_a_recall_cannot_clear_it() {
    for scan in [pack_code(1, "GIVEN-OUT"), batch_code(1, LOT), product_barcode(1)] {
        let mut device = Device::default();
        let before = device.world.chains.clone();
        device.world.set_lot(1, State::Recalled);
        device.check(&pack_code(1, "ON-THE-SHELF"), None);
        device.world.chains = before;
        assert!(shows_recall(&device.check(&scan, None)), "{scan}");
    }
}

/// Runs every proof of the verdict vectors through the answer, for every purpose and in both languages.
#[test]
fn no_answer_is_calmer_than_its_verdict_and_every_text_is_filled() {
    let file: Value = serde_json::from_str(include_str!("../vectors/verify.json")).expect("JSON");
    let mut green = 0;
    for case in file["cases"].as_array().expect("cases") {
        let text = |name: &str| case[name].as_str().expect("text");
        let bytes = |name: &str| STANDARD.decode(text(name)).expect("base64");
        let now_ms = text("now_ms").parse().expect("a time");
        let mut client = Client::new(&bytes("anchor")).expect("an anchor");
        let items = vec![CheckItem { proof: Some(bytes("proof")), ..item(text("scan")) }];
        let mut run = CheckRun::new(items, CheckMode::Offline).expect("a check");
        assert_eq!(run.begin(&mut client, &["https://node.example".into()], Vec::new(), now_ms), []);
        let report = run.reports(&client, now_ms).remove(0);
        let facts = Facts::decode(&report.facts).expect("facts");
        for purpose in Purpose::ALL.map(Some).into_iter().chain([None]) {
            let verdict = &report.verdicts[purpose.unwrap_or(Purpose::Holder) as usize];
            let replies = Replies { purpose, compared: true, ..Replies::default() };
            for (texts, advice) in [(&*ENGLISH, "treatment on your own"), (&*CHINESE, "自行停")] {
                let answer = assess(&facts, &replies, Timestamp(now_ms), texts).expect("an answer");
                let shown = format!("{} {:?} {:?}", answer.headline, answer.lines, answer.next);
                let context = format!("{} {purpose:?}: {:?} {shown}", text("name"), answer.tone);
                let is_allowed = match answer.tone {
                    Tone::Ok => {
                        verdict.overall == "ok" && answer.question.is_none() && answer.purpose != Purpose::Holder
                    }
                    Tone::Note => ["ok", "warn"].contains(&verdict.overall),
                    Tone::Bad => verdict.overall != "ok",
                    _ => verdict.overall != "do-not-use",
                };
                assert!(is_allowed && !shown.contains('–'), "{context}");
                assert_eq!(answer.expires_at.is_some(), answer.tone >= Tone::Note, "{context}");
                assert!(answer.next.is_some() != answer.question.is_some(), "{context}");
                assert!(
                    answer.purpose != Purpose::Holder || answer.tone > Tone::Warn || shown.contains(advice),
                    "{context}"
                );
                for code in ["issuer.details-disputed", "agreement.expiry-differs", "issuer.recorded-by-hospital"] {
                    let warning = texts.text(code, "title").expect("a title");
                    assert!(!verdict.reasons.contains(&code) || shown.contains(&warning), "{code}: {context}");
                }
                green += usize::from(answer.tone == Tone::Ok);
            }
            for code in &verdict.reasons {
                let tone = serde_json::to_value(Tone::of_reason(code)).expect("a name");
                assert_eq!(tone.as_str(), ENGLISH.text(code, "severity").as_deref(), "{code}");
            }
        }
    }
    assert!(green > 100, "{green}");
}

#[test]
fn a_saved_proof_is_green_for_fifteen_minutes_and_yields_to_a_remembered_recall() {
    let mut device = Device::default();
    let scan = pack_code(2, "1001");
    device.check(&scan, Some(Purpose::Buyer));
    let saved = CheckItem { saved_proof: device.reports[0].finding.proof.clone(), ..item(&scan) };
    let offline = |device: &mut Device, item: CheckItem| {
        device.run(vec![item], CheckMode::Offline);
        device.answer()
    };
    expect(&offline(&mut device, saved.clone()), Tone::Ok, "Registered. No recall.");
    expect(
        &offline(&mut device, CheckItem { scan: pack_code(2, "1002"), ..saved.clone() }),
        Tone::CannotTell,
        "You are offline",
    );
    device.world.wait(15);
    expect(&offline(&mut device, saved.clone()), Tone::CannotTell, "No recall when last checked");
    device.world.set_lot(2, State::Recalled);
    device.check(&batch_code(2, LOT), None);
    expect(&offline(&mut device, saved), Tone::Bad, "Recalled. Do not take this pack.");
}

#[test]
fn earlier_facts_count_only_for_the_same_print() {
    let mut device = Device::default();
    let facts = device.check(&pack_code(2, "1001"), Some(Purpose::Buyer)).facts;
    for scan in [pack_code(2, "1002"), format!("{}/21/1001", batch_code(2, "OTHER"))] {
        device.run(vec![CheckItem { facts: Some(facts.clone()), ..item(&scan) }], CheckMode::Offline);
        assert_eq!(device.answer().source, ProofSource::Unproved, "{scan}");
    }
}

#[test]
fn a_pack_is_named_only_to_the_node_that_knows_it() {
    for (node, is_named) in [("https://node.example", true), ("https://other.example", false)] {
        let mut device = Device::default();
        device.run(
            vec![CheckItem { known_to: Some(node.into()), ..item(&pack_code(2, "GIVEN-OUT")) }],
            CheckMode::Anonymous,
        );
        assert_eq!(device.sent.concat().contains("GIVEN-OUT"), is_named);
        assert_eq!(device.answer().source == ProofSource::Node, is_named);
    }
}

#[test]
fn a_batch_check_never_clears_a_pack_or_makes_stock_green() {
    let mut device = Device::default();
    device.check(&pack_code(2, "1001"), Some(Purpose::Dispenser));
    device.world.set_pack(2, "1001", State::Stolen);
    assert_eq!(device.recheck().code, "answer.batch-only");
    device.world.set_lot(2, State::Recalled);
    device.check(&pack_code(2, "1001"), None);
    device.world.set_lot(2, State::Active);
    expect(&device.recheck(), Tone::Bad, "Reported stolen. Do not take this pack.");
}

#[test]
fn a_fork_voids_a_saved_green() {
    let mut device = Device::default();
    device.check(&pack_code(1, "GIVEN-OUT"), None);
    device.reply(ChoiceKind::Yes);
    device.node = Some(NodeBehaviour::Fork);
    let answer = device.recheck();
    assert_eq!((answer.tone, answer.code.as_str()), (Tone::CannotTell, "trust.fork"));
}

#[test]
fn the_hospitals_record_answers_the_question_and_can_add_warnings() {
    let mut device = Device::default();
    device.check(&pack_code(2, "GIVEN-OUT"), None);
    let on = |date: &str| HospitalRecord { dispensed_date: Some(date.into()), ..HospitalRecord::default() };
    for (record, tone) in [
        (on("2026-11-17"), Tone::Ok),
        (on("2026-11-19"), Tone::Ok),
        (on("2026-11-16"), Tone::Note),
        (HospitalRecord { split: true, ..on("2026-11-01") }, Tone::Ok),
        (HospitalRecord { split: true, ..on("2026-11-20") }, Tone::Note),
        (HospitalRecord { unreachable: true, ..on("2026-11-18") }, Tone::CannotTell),
        (HospitalRecord { recall_reason: Some(0), ..on("2026-11-18") }, Tone::Bad),
        (HospitalRecord { recall_reason: Some(HospitalRecord::POSSIBLE_RECALL), ..on("2026-11-18") }, Tone::Warn),
        (HospitalRecord { expiry_date: Some("2026-11-17".into()), ..on("2026-11-18") }, Tone::Bad),
    ] {
        device.stored[0].1.hospital = Some(record.clone());
        assert_eq!(device.answer().tone, tone, "{record:?}");
    }
    device.check(&batch_code(2, "MISTYPED"), None);
    device.stored[0].1.hospital = Some(on("2026-11-18"));
    assert_eq!(device.answer().tone, Tone::Unknown);
    device.stored[0].1.hospital = Some(on("18/11/2026"));
    assert_eq!(
        assess_many(&device.stored, Timestamp(NOW_MS), &*ENGLISH).map_err(|error| error.code),
        Err("argument.date")
    );
}

#[test]
fn another_products_code_is_never_green_in_a_shop() {
    let mut device = Device::default();
    device.check(&pack_code(2, "1001"), Some(Purpose::Buyer));
    for (sold, tone) in [(product_barcode(2), Tone::Ok), (gtin(1), Tone::Bad), ("SKU-7".into(), Tone::CannotTell)] {
        device.stored[0].1.expected_product = Some(sold);
        assert_eq!(device.answer().tone, tone);
    }
}

#[test]
fn an_imported_verdict_keeps_its_warning_and_needs_a_check_to_be_calm() {
    for (overall, reason, before, after) in [
        ("ok", "state.dispensed-pack", Tone::CannotTell, Tone::Note),
        ("do-not-use", "state.recalled-lot", Tone::Bad, Tone::Note),
        ("do-not-use", "state.stolen-pack", Tone::Bad, Tone::Bad),
    ] {
        let saved = SavedVerdict {
            scan: pack_code(2, "GIVEN-OUT"),
            overall: overall.into(),
            reasons: vec![reason.into()],
            lot: Some(LOT.into()),
            expiry_day: None,
            dispensed_day: Some(20_775),
            time_ms: Some(NOW_MS),
        };
        let replies = Replies { saved: true, confirmed_date: Some("2026-11-18".into()), ..Replies::default() };
        let mut device = Device { stored: vec![(saved.into(), replies)], ..Device::default() };
        assert_eq!((device.answer().tone, device.recheck().tone), (before, after), "{reason}");
    }
}

#[test]
fn an_ambiguous_scan_offers_its_readings() {
    let mut device = Device::default();
    let questions = AMBIGUOUS_SCANS.iter().filter_map(|case| device.check(&case.text(), None).question);
    let questions: Vec<_> = questions.filter(|question| question.kind == QuestionKind::Reading).collect();
    let choices = &questions.first().expect("a scan with two registered readings").choices;
    assert!(choices.iter().map(|choice| choice.kind).eq([ChoiceKind::Reading, ChoiceKind::Reading, ChoiceKind::No]));
    for choice in &choices[..2] {
        let answer = device.check(choice.scan.as_ref().expect("a code"), Some(Purpose::Buyer));
        assert!(choice.label.contains(&answer.item.and_then(|item| item.serial).expect("a serial")));
    }
}

#[test]
fn truncated_facts_are_refused_and_an_empty_list_is_not_green() {
    let facts = Device::default().check(&pack_code(1, "CALLED-BACK"), None).facts;
    assert!((0..facts.len()).all(|len| Facts::decode(&facts[..len]).is_err()));
    assert_eq!(assess_many(&[], Timestamp(NOW_MS), &*ENGLISH).map(|overview| overview.tone), Ok(Tone::CannotTell));
}

#[test]
fn a_code_with_a_second_product_number_sees_a_lifting() {
    let mut device = Device::default();
    device.world.set_lot(2, State::Recalled);
    assert_eq!(device.check(&batch_code(2, LOT), None).tone, Tone::Bad);
    device.world.set_lot(2, State::Active);
    let scan = format!("]d201{}10{LOT}\u{1d}71012345678\u{1d}", gtin(2));
    assert_eq!(device.check(&scan, None).tone, Tone::Note);
    assert_eq!(device.reports[0].finding.reading.as_ref().map(|reading| reading.products.len()), Some(2));
}

#[test]
fn a_pack_that_was_saved_offline_is_not_cleared_by_its_product() {
    let mut device = Device { node: None, ..Device::default() };
    device.check(&pack_code(2, "GIVEN-OUT"), None);
    device.node = Some(NodeBehaviour::Honest);
    expect(&device.recheck(), Tone::CannotTell, "This pack cannot be checked automatically");
    device.world.set_lot(2, State::Recalled);
    expect(&device.recheck(), Tone::Warn, "Batch LOT-7A recalled");
}

/// Returns a pack's code as WeChat's scanner may report it: with no identifier and no separator.
fn code_without_separator(lot: &str) -> String {
    let code = format!("01{}21GIVEN-OUT10{lot}", gtin(2));
    assert!(scan_codes(&code).len() > 1);
    code
}

#[test]
fn a_remembered_recall_reaches_a_scan_with_several_readings_offline() {
    let mut device = Device::default();
    device.world.set_lot(2, State::Recalled);
    device.check(&batch_code(2, LOT), None);
    device.node = None;
    expect(&device.check(&code_without_separator(LOT), None), Tone::Warn, "Batch LOT-7A recalled");
    assert_eq!(device.check(&code_without_separator("OTHER"), None).tone, Tone::CannotTell);

    device.node = Some(NodeBehaviour::Honest);
    device.world.set_product(2, State::Recalled);
    device.check(&product_barcode(2), None);
    device.node = None;
    assert_eq!(device.check(&code_without_separator("OTHER"), None).tone, Tone::Bad);
}

#[test]
fn a_later_recall_reaches_a_scan_with_several_readings_that_was_saved_offline() {
    let mut device = Device { node: None, ..Device::default() };
    device.check(&code_without_separator(LOT), None);
    device.node = Some(NodeBehaviour::Honest);
    assert_eq!(device.recheck().tone, Tone::CannotTell);
    device.world.set_lot(2, State::Recalled);
    expect(&device.recheck(), Tone::Warn, "Batch LOT-7A recalled");
    assert_eq!(device.reports[0].change, Some(Change::Recalled));
    assert!(!device.sent.concat().contains("GIVEN"), "{:?}", device.sent);
    device.world.set_lot(2, State::Active);
    assert_eq!(device.recheck().tone, Tone::CannotTell);
}

#[test]
fn a_misread_batch_of_an_outside_product_still_gets_its_recall_notice() {
    let mut device = Device::default();
    device.world.record_product(2, State::Active);
    device.world.report_lot(2);
    let scan = |rest: &str| format!("]d201{}10{rest}", gtin(2));
    for node in [Some(NodeBehaviour::Honest), None] {
        device.node = node;
        for rest in
            ["LOT-7A21S9", "LOT-7A17291231", "LOT7A", "L0T-7A\x1d21S9", "LOT-07A", "LOT-7A2", "LOT-7A21", "LOT-7"]
        {
            let answer = device.check(&scan(rest), None);
            assert!(shows_recall(&answer) && answer.tone == Tone::Warn, "{rest}: {answer:?}");
        }
        for rest in ["LOT-7B", "LOT-8A", "LOT-7A345", "LOT-77A"] {
            let answer = device.check(&scan(rest), None);
            assert!(!shows_recall(&answer) && answer.tone > Tone::Warn, "{rest}: {answer:?}");
        }
    }
}

#[test]
fn a_batch_that_a_hospital_typed_comes_with_the_other_recalled_batches() {
    let mut device = Device::default();
    device.world.record_product(1, State::Active);
    let code = pack_code(1, "GIVEN-OUT");
    device.check(&code, None);
    device.node = Some(NodeBehaviour::Nosy);
    for _ in 0..2 {
        let answer = device.recheck();
        assert!(answer.tone == Tone::Warn && answer.lines.concat().contains("LOT-RECALLED"), "{answer:?}");
    }
    device.node = Device::default().node;
    assert!(!device.check(&code, None).lines.concat().contains("LOT-RECALLED"));
    device.node = Some(NodeBehaviour::Nosy);
    let answer = device.recheck();
    assert!(answer.tone > Tone::Warn && answer.lines.concat().contains("LOT-RECALLED"), "{answer:?}");
}

#[test]
fn the_recall_of_one_pack_is_remembered_for_that_pack_until_it_is_lifted() {
    let mut device = Device::default();
    for (state, offline) in [(State::Recalled, Tone::Bad), (State::Dispensed, Tone::CannotTell)] {
        device.world.set_pack(2, "GIVEN-OUT", state);
        device.node = Some(NodeBehaviour::Honest);
        device.check(&pack_code(2, "GIVEN-OUT"), None);
        device.node = None;
        assert_eq!(
            ["GIVEN-OUT", "1001"].map(|serial| device.check(&pack_code(2, serial), None).tone),
            [offline, Tone::CannotTell]
        );
    }
}

#[test]
fn damaged_facts_hide_no_recall() {
    let mut device = Device::default();
    device.run(vec![CheckItem { facts: Some("x".into()), ..item(&pack_code(1, "CALLED-BACK")) }], CheckMode::Anonymous);
    assert_eq!(device.answer().tone, Tone::Bad);
}
