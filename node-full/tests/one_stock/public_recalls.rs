//! Tests that recalls reach other members and patients' devices.

use super::{
    HOSPITAL, MANUFACTURER, REGULATOR, Staff, batch_code, gtin,
    guarantees::{Arrival, arrive},
    letters::{LETTERS, counted},
    pack_code, region, tablets,
};
use crate::{supply_chain::eventually, test_node::TestNode};
use medproof_core::{
    answer::{Assessment, CheckItem, CheckMode, CheckRun, Facts, Replies, Timestamp, Tone, assess},
    encoding::Message,
    notice::{RecallNotice, released_by},
    plain::{Client, Reply},
    verdict::Purpose,
};
use medproof_rules::body::RecallReason;
use medproof_tests::answers::ENGLISH;
use serde_json::json;
use std::sync::Arc;

/// Checks a scan on a new device.
pub(super) async fn check(node: &TestNode, scan: &str) -> Assessment {
    check_with(node, scan, None).await
}

/// Waits for an answer. A token keeps the polling clear of the public's limit on lookups.
pub(super) async fn wait_for_answer(node: &TestNode, scan: &str, fits: impl Fn(Assessment) -> bool) {
    let token = Staff::of(node, HOSPITAL).token();
    eventually(async || fits(check_with(node, scan, Some(&token)).await)).await;
}

async fn check_with(node: &TestNode, scan: &str, token: Option<&str>) -> Assessment {
    let mut client = Client::new(&node.call("GET", "/v1/anchor", None, "").await.body).unwrap();
    let items = vec![CheckItem { scan: scan.into(), ..CheckItem::default() }];
    let mut run = CheckRun::new(items, CheckMode::Exact).unwrap();
    let nodes = vec!["https://node.example".to_owned()];
    let now_ms = node.node.clock().now().0;
    let mut questions = run.begin(&mut client, &nodes, nodes.clone(), now_ms);
    while !questions.is_empty() {
        let mut replies = Vec::new();
        for question in &questions {
            let response = node.call("GET", question.url.strip_prefix(&nodes[0]).unwrap(), token, "").await;
            replies.push(match response.status.as_u16() {
                200 => Reply::Answered { body: response.body },
                status => Reply::Refused { status, code: None, bits: None },
            });
        }
        questions = run.next(&mut client, replies, now_ms);
    }
    let facts = Facts::decode(&run.reports(&client, now_ms)[0].facts).unwrap();
    let replies = Replies { purpose: Some(Purpose::Holder), ..Replies::default() };
    assess(&facts, &replies, Timestamp(now_ms), &*ENGLISH).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn another_spelling_reaches_a_dispensed_pack_however_many_recalls_follow() {
    let node = region().await;
    let [staff, regulator] = [HOSPITAL, REGULATOR].map(|member| Staff::of(&node, member));
    let codes = ["AB-12", "cd34", "AB-13"].map(|lot| pack_code(&gtin(1), lot, &format!("S{lot}")));
    staff.receive(json!(codes.each_ref().map(|code| json!({ "code": code, "medicine": tablets("Examplol") })))).await;
    staff.post("/v1/packs/dispense", json!(codes)).await;
    let later: Vec<_> = (100..141).map(|number| format!("X{number}")).collect();
    for text in ["AB12, CD34".to_owned(), later.join(", ")] {
        regulator.letter(json!({ "medicine": gtin(1), "text": text })).await;
        let mut tones = Vec::new();
        for code in &codes {
            tones.push(check(&node, code).await.tone);
        }
        assert_eq!(tones, [Tone::Warn, Tone::Bad, Tone::Note]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_barcode_names_a_locked_batch_until_its_release() {
    let node = region().await;
    let [staff, regulator] = [HOSPITAL, REGULATOR].map(|member| Staff::of(&node, member));
    staff.receive(json!([counted(1, "A1", &tablets("Examplol"))])).await;
    for (measure, tone) in [("lock", Tone::Warn), ("unlock", Tone::Warn), ("release-quarantine", Tone::Note)] {
        regulator.post("/v1/recalls", json!({ "measure": measure, "product": gtin(1), "lot": "A1" })).await;
        let answer = check(&node, &gtin(1)).await;
        assert_eq!((answer.tone, answer.headline == "Batch A1 on hold"), (tone, tone == Tone::Warn), "{measure}");
    }
    assert_eq!(check(&node, &batch_code(&gtin(1), "A1")).await.tone, Tone::Note);
    let notice = node.call("GET", &format!("/v1/notices?product={}&lot=A1&released=true", gtin(1)), None, "").await;
    let (_, lot) = released_by(&RecallNotice::from_bytes(&notice.body).unwrap().event).unwrap();
    assert_eq!(lot.unwrap().as_str(), "A1");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_for_serials_reaches_the_packs_of_other_members() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_suspect_reports());
    let staff = Staff::of(&node, HOSPITAL);
    for (number, member) in [(1, REGULATOR), (2, MANUFACTURER)] {
        let stock = arrive(&node, Arrival::Shipment, number).await;
        staff.post("/v1/packs/dispense", json!([stock.packs[0]])).await;
        let sender = Staff::of(&node, member);
        let line = json!({ "medicine": stock.product, "scope": "serials", "text": stock.packs[..2].join("\n") });
        let mut paths = Vec::new();
        for _ in 0..2 {
            let letter = sender.post(LETTERS, json!({ "cause": RecallReason::Falsified as u8, "lines": [line] })).await;
            paths.push(format!("{LETTERS}/{}", letter["id"].as_str().unwrap()));
        }
        assert_eq!(sender.get(&paths[0]).await["publication"], "published");
        staff.post("/v1/packs/dispense", json!([stock.packs[2]])).await;
        let is_alerted =
            async || staff.alerts("node.suspect.pack").await.iter().any(|it| it.to_string().contains(&stock.product));
        eventually(is_alerted).await;
        for path in paths {
            assert_eq!(staff.refusal("/v1/packs/dispense", json!([stock.packs[1]])).await, "rules.state.locked-pack");
            sender.post(&format!("{path}/lift"), json!({ "reason": "Genuine" })).await;
        }
        staff.post("/v1/packs/dispense", json!([stock.packs[1]])).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_letter_for_one_serial_counts_only_that_pack() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let stock = arrive(&node, Arrival::Shipment, 1).await;
    let on_hand = async |packs: &[String]| {
        let path =
            staff.letter(json!({ "medicine": stock.product, "scope": "serials", "text": packs.join("\n") })).await;
        staff.get(&path).await["matches"][0]["batches"][0]["on_hand"]["value"].as_u64().unwrap()
    };
    let one = on_hand(&stock.packs[..1]).await;
    assert!(one > 0);
    assert_eq!(on_hand(&stock.packs[1..3]).await, 2 * one);
}
