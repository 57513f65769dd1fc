//! Tests EPCIS documents as trading partners send them: out of order, repeated, late, or with events that cannot apply.

use crate::{
    capture::{document, object},
    goods::amoxicillin,
    supply_chain::{CASE, HOSPITAL, MAKER, OUTSIDE, SupplyChain, link, scan},
    test_node::GTIN,
};
use medproof_core::identity::{MemberId, ProductCode};
use medproof_demo::region::gln;
use medproof_rules::body::{Act, ProductRegister};
use medproof_server::epcis::service::capture::EventCommitmentProof;
use medproof_tests::calendar;
use serde_json::{Value, json};

const CASE_LABEL: &str = "https://id.gs1.org/01/59504000001518/21/C1";

impl SupplyChain {
    async fn send_events(&self, member: MemberId, events: &[Value]) -> Value {
        self.0.capture_with_token(&self.token(member), &document(events), "rollback").await
    }

    async fn verdict_of(&self, code: &str) -> Value {
        self.ok(MAKER, "/v1/packs/verify?lookup=true", &json!([code])).await["verdicts"][0].clone()
    }

    async fn add_outside_medicine(&self) {
        let product = ProductCode::from_gtin14(OUTSIDE).unwrap();
        let register = ProductRegister { product, info: amoxicillin(), random_serials: false };
        self.submit(MAKER, Act::ProductRegister(register)).await;
    }
}

/// Summarises a job: its success, then the kinds and the reason of each event.
fn summary(job: &Value) -> String {
    let outcome = |event: &Value| {
        let kinds = event["accepted"].as_array().unwrap().iter().map(|action| action["kind"].to_string());
        kinds.chain(event["reason"].as_str().map(String::from)).collect::<Vec<_>>().join(" ")
    };
    let outcomes: Vec<_> = job["events"].as_array().unwrap().iter().map(outcome).collect();
    format!("{}: {}", job["success"], outcomes.join(", "))
}

fn at(time: &str, mut event: Value) -> Value {
    event["eventTime"] = json!(time);
    event
}

fn commissioning(epcs: &[String], expiry: &str) -> Value {
    let mut event = object("ADD", "commissioning", "active", epcs);
    event["ilmd"] = json!({ "cbvmda:lotNumber": "B4", "cbvmda:itemExpirationDate": expiry });
    event
}

fn destroying(epcs: &[String]) -> Value {
    object("DELETE", "destroying", "destroyed", epcs)
}

fn aggregation(action: &str, parent: &str, children: &[String]) -> Value {
    json!({
        "type": "AggregationEvent", "eventTime": "2026-01-05T11:00:00Z", "eventTimeZoneOffset": "+00:00",
        "action": action, "parentID": parent, "childEPCs": children,
    })
}

fn shipping(epcs: &[String]) -> Value {
    let mut event = at("2026-01-05T12:00:00Z", object("OBSERVE", "shipping", "in_transit", epcs));
    let hospital = format!("https://id.gs1.org/417/{}", gln(HOSPITAL));
    event["destinationList"] = json!([{ "type": "owning_party", "destination": hospital }]);
    event
}

fn case_link() -> String {
    format!("https://id.gs1.org/00/{CASE}")
}

#[tokio::test(flavor = "multi_thread")]
async fn events_apply_in_time_order_and_are_reported_in_file_order() {
    let chain = SupplyChain::new().await;
    let [first, second, third] = ["D1", "D2", "D3"].map(|serial| [link(serial)]);
    let events = [
        // This is the later time, although its text sorts first.
        at("2026-01-05T06:00:00-05:00", destroying(&first)),
        destroying(&second),
        aggregation("ADD", &case_link(), &third),
        commissioning(&[first, second, third].concat(), &calendar::expiry_date()),
    ];
    assert_eq!(summary(&chain.send_events(MAKER, &events).await), "true: 1004, 1004, 700, 500 600");
    assert_eq!(chain.verdict_of(&scan("D1")).await["overall"], "do-not-use");
}

#[tokio::test(flavor = "multi_thread")]
async fn decommissioned_packs_cannot_be_dispensed() {
    let chain = SupplyChain::new().await;
    let decommissioning = |epcs: &[String]| object("DELETE", "decommissioning", "inactive", epcs);
    let events = [
        destroying(&[link("S7")]),
        decommissioning(&[link("S6"), link("S7")]),
        aggregation("ADD", &case_link(), &[link("S8")]),
        aggregation("DELETE", &case_link(), &[]),
        at("2026-01-05T12:00:00Z", decommissioning(&[case_link(), link("S6")])),
    ];
    let job = chain.send_events(MAKER, &events).await;
    assert_eq!(summary(&job), "true: 1004, 1102, 700, 702, epcis.stored.out-of-use");
    assert!(chain.is_quarantined("S6").await && !chain.is_quarantined("S8").await);
    assert_eq!(chain.alerts(MAKER).await, Vec::<Value>::new());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_removal_with_an_unknown_serial_quarantines_the_others_until_it_is_resent() {
    let chain = SupplyChain::new().await;
    let event = [destroying(&[link("S6"), link("LATE"), link("S0")])];
    for _ in 0..2 {
        assert_eq!(summary(&chain.send_events(MAKER, &event).await), "false: 1102 rules.pack.absent");
    }
    assert!(chain.is_quarantined("S6").await && !chain.is_quarantined("S0").await, "the hospital holds S0");

    let event = [object("DELETE", "decommissioning", "inactive", &[link("S7"), link("LATE")])];
    assert_eq!(summary(&chain.send_events(MAKER, &event).await), "false: 1102 rules.pack.absent");
    chain.ok(MAKER, "/v1/packs/register", &json!({ "product": GTIN, "lot": "L1", "serials": ["LATE"] })).await;
    assert_eq!(chain.send_events(MAKER, &event).await["success"], true);
    assert!(chain.is_quarantined("S7").await && chain.is_quarantined("LATE").await);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_event_that_cannot_change_its_packs_fails_and_raises_one_alert() {
    let chain = SupplyChain::new().await;
    let failing = [
        (destroying(&[link("S6"), link("NOBODY")]), "rules.pack.absent"),
        (destroying(&["urn:example:unreadable".into()]), "epcis.stored.not-on-ledger"),
        (object("OBSERVE", "storing", "disposed", &[link("S7")]), "904 epcis.stored.not-removed"),
        (object("ADD", "commissioning", "active", &[link("N1")]), "epcis.stored.no-lot"),
        (object("OBSERVE", "shipping", "in_transit", &[link("S9")]), "epcis.stored.no-consignee"),
        (object("OBSERVE", "inspecting", "recalled", &[link("S9")]), "epcis.stored.no-kind"),
        (object("OBSERVE", "other", "destroyed", &[link("S8")]), "epcis.stored.not-removed"),
    ];
    for (count, (event, expected)) in (1..).zip(failing) {
        for _ in 0..2 {
            let job = chain.send_events(MAKER, std::slice::from_ref(&event)).await;
            let found = summary(&job);
            assert!(found.starts_with("false: ") && found.ends_with(expected), "{job}");
            assert_eq!(job["errors"][0]["code"], "node.capture.unapplied");
            assert_eq!(chain.alerts(MAKER).await.len(), count, "{job}");
        }
    }
    let alerts = chain.alerts(MAKER).await;
    let first = alerts.iter().find(|alert| alert["code"] == "rules.pack.absent").unwrap();
    assert_eq!((&first["cause"], &first["details"]["items"][0]["serial"]), (&json!("epcis"), &json!("NOBODY")));

    // The rules refuse to destroy another member's pack.
    assert_eq!(summary(&chain.send_events(HOSPITAL, &[destroying(&[link("S6")])]).await), "false: ");
    assert_eq!(chain.alerts(HOSPITAL).await[0]["code"], "rules.holder.other");
    let mut single = destroying(&[link("NOBODY")]);
    single["@context"] = json!("https://ref.gs1.org/standards/epcis/2.0.0/epcis-context.jsonld");
    let response = chain.post(HOSPITAL, "/epcis/events", &single).await;
    assert_eq!((response.status.as_u16(), response.code().as_str()), (409, "node.capture.unapplied"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_resent_document_applies_once_after_its_medicine_was_added() {
    let chain = SupplyChain::new().await;
    let packs = [format!("https://id.gs1.org/01/{OUTSIDE}/21/R1")];
    let events = [commissioning(&packs, &calendar::expiry_date()), aggregation("ADD", &case_link(), &packs)];
    assert_eq!(summary(&chain.send_events(MAKER, &events).await), "true: rules.product.absent, rules.pack.absent");
    chain.add_outside_medicine().await;
    let job = chain.send_events(MAKER, &events).await;
    assert_eq!(summary(&job), "true: 500 600, 700");
    let size = chain.0.node.view().log_size();
    assert_eq!(chain.send_events(MAKER, &events).await["events"], job["events"]);
    assert_eq!(chain.0.node.view().log_size(), size);
    assert_eq!(chain.0.query_events(&chain.token(MAKER), "/epcis/events").await.len(), 2);
    let id = medproof_server::http::path_segment(job["events"][0]["eventID"].as_str().unwrap());
    let proof = chain.get(MAKER, &format!("/epcis/events/{id}/proof")).await;
    let proof: EventCommitmentProof = serde_json::from_value(proof).unwrap();
    proof.verify(chain.0.node.anchor().clone(), chain.0.node.clock().now()).unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn one_commissioning_registers_each_medicine_once_it_is_known() {
    let chain = SupplyChain::new().await;
    let epcs = [link("M1"), format!("https://id.gs1.org/01/{OUTSIDE}/21/M1"), CASE_LABEL.into()];
    let events = [commissioning(&epcs, &calendar::expiry_date())];
    assert_eq!(summary(&chain.send_events(MAKER, &events).await), "true: 500 600 rules.product.absent");
    chain.add_outside_medicine().await;
    for _ in 0..2 {
        let job = chain.send_events(MAKER, &events).await;
        assert_eq!(summary(&job), "true: 500 600 500 600 rules.product.absent");
        assert_eq!(job["events"][0]["identifier"], "59504000001518");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_resent_event_does_not_reverse_what_happened_after_it() {
    let chain = SupplyChain::new().await;
    let events = [
        object("OBSERVE", "inspecting", "conformant", &[link("S7")]),
        at("2026-01-05T10:30:00Z", aggregation("DELETE", &case_link(), &[])),
        aggregation("ADD", &case_link(), &[link("S6")]),
    ];
    let first = chain.send_events(MAKER, &events).await;
    assert_eq!(summary(&first), "true: epcis.stored.not-quarantined, rules.unit.absent, 700");
    chain.ok(MAKER, "/v1/packs/quarantine", &json!([scan("S7")])).await;
    assert_eq!(chain.send_events(MAKER, &events).await["events"], first["events"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn history_of_an_expired_lot_is_stored_and_changes_nothing() {
    let chain = SupplyChain::new().await;
    let packs = [link("H1"), link("H2")];
    let labels = [link("H1"), link("H2"), CASE_LABEL.into(), case_link()];
    let events = [commissioning(&labels, "2026-01-31"), aggregation("ADD", &case_link(), &packs[..1])];
    let expired = "epcis.stored.expired-lot";
    assert_eq!(summary(&chain.send_events(MAKER, &events).await), format!("true: {expired}, {expired}"));
    let job = chain.send_events(MAKER, &[shipping(&[case_link(), link("H2")])]).await;
    assert_eq!(summary(&job), format!("true: {expired}"));
    assert_eq!(chain.0.query_events(&chain.token(MAKER), "/epcis/events").await.len(), 3);
    assert_eq!(chain.verdict_of(&scan("H1")).await["axes"]["identifier"], "absent");
    assert_eq!(chain.alerts(MAKER).await, Vec::<Value>::new());

    // These are not history: an event after the expiry date, or one that also names a pack that is in date.
    for event in [at("2026-02-01T00:00:00Z", shipping(&packs)), shipping(&[link("H2"), link("S6")])] {
        assert_eq!(summary(&chain.send_events(MAKER, &[event]).await), "false: rules.pack.absent");
    }
    let job = chain.send_events(MAKER, &[commissioning(&[link("H3")], "2025-12-31")]).await;
    assert_eq!(job["errors"][0]["code"], "rules.expired", "{job}");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_label_of_a_case_with_an_sgtin_names_the_case() {
    let chain = SupplyChain::new().await;
    let events = [
        commissioning(&[CASE_LABEL.into()], &calendar::expiry_date()),
        aggregation("ADD", CASE_LABEL, &[link("S6"), link("S7")]),
    ];
    for _ in 0..2 {
        assert_eq!(summary(&chain.send_events(MAKER, &events).await), "true: rules.product.absent, 700");
    }
    let label = format!("(01)59504000001518(17){}(10)B4(21)C1", calendar::expiry_yymmdd());
    let axes = &chain.verdict_of(&label).await["axes"];
    assert_eq!((&axes["identifier"], &axes["level"]), (&json!("registered"), &json!("unit")));
    assert_eq!(chain.verdict_of("(01)59504000001518(21)C2").await["overall"], "unknown");
    assert_eq!(chain.verdict_of("(01)59504000001518(17)250131(21)C1").await["overall"], "do-not-use");
    chain.deliver(HOSPITAL, &json!([label])).await;
    chain.ok(HOSPITAL, "/v1/packs/dispense", &json!([scan("S6")])).await;
    assert_eq!(chain.post(HOSPITAL, "/v1/packs/dispense", &json!([label])).await.code(), "request.packs-only");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_event_stored_under_its_earlier_hash_does_not_apply_twice() {
    let chain = SupplyChain::new().await;
    let dispensing = |checks: Value| {
        let mut event = object("OBSERVE", "dispensing", "partially_dispensed", &[link("S0")]);
        event["quantityList"] = json!([{ "epcClass": format!("https://id.gs1.org/01/{GTIN}"), "quantity": 2 }]);
        event["@context"] = json!({ "x": "https://example.org/x" });
        event["x:checkList"] = checks;
        event
    };
    // An array has the hash that earlier versions gave to its only element.
    let first = chain.send_events(HOSPITAL, &[dispensing(json!(["dry"]))]).await;
    assert_eq!(summary(&first), "true: 1001");
    assert_eq!(chain.send_events(HOSPITAL, &[dispensing(json!("dry"))]).await["events"], first["events"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn xml_with_us_lot_data_and_vendor_extensions_registers_packs() {
    let chain = SupplyChain::new().await;
    let text = format!(
        "<e:EPCISDocument xmlns:e='urn:epcglobal:epcis:xsd:1' xmlns:us='http://epcis.gs1us.org/hc/ns' \
         schemaVersion='1.1' creationDate='2026-01-05T10:00:00'><EPCISBody><EventList><ObjectEvent>\
         <eventTime>2026-01-05T10:00:00Z</eventTime><eventTimeZoneOffset>-05:00</eventTimeZoneOffset>\
         <epcList><epc>{}</epc></epcList><action>ADD</action><bizStep>urn:epcglobal:cbv:bizstep:commissioning</bizStep>\
         <us:lotNumber>B4</us:lotNumber><us:itemExpirationDate>{}-05:00</us:itemExpirationDate>\
         <SAPExtension><Line>2</Line></SAPExtension></ObjectEvent></EventList></EPCISBody></e:EPCISDocument>",
        link("U1"),
        calendar::expiry_date(),
    );
    let job = chain.0.capture_bytes(&chain.token(MAKER), "application/xml", text.as_bytes()).await;
    assert_eq!(summary(&job), "true: 500 600");
    let printed = format!("(01){GTIN}(17){}(10)B4(21)U1", calendar::expiry_yymmdd());
    assert_eq!(chain.verdict_of(&printed).await["overall"], "ok");
    let stored = chain.0.query_events(&chain.token(MAKER), "/epcis/events").await;
    assert_eq!(stored[0]["vendor:SAPExtension"], json!({ "Line": "2" }));
}
