//! Members with a node each: outages, private documents, and the responses to a recall.

mod story;

use crate::testnet::{NodeHandle, Testnet, wait_until};
use serde_json::{Value, json};

/// Starts one validator, and two members without a vote.
fn start() -> Testnet {
    Testnet::start_configured(1, 2, &[], "[api.timeouts]\nchange_s = 5\n")
}

fn text(node: &NodeHandle, path: &str) -> String {
    String::from_utf8(node.get(path).unwrap().1).unwrap()
}

#[test]
fn a_recall_is_followed_to_its_end_although_a_holder_was_cut_off() {
    let mut net = start();
    let [regulator, hospital] = [0, 1].map(|at| net.nodes[at].clone());
    hospital.record("/v1/packs/register", "packs", &hospital.packs(&["A1", "A2", "A3"].map(String::from)));
    let batch = format!("--product {} --lot L1", hospital.product());
    let inspector = regulator.as_staff("regulator");
    let row = || -> Value {
        let path = format!("/v1/recalls/progress?product={}&lot=L1", hospital.product());
        let progress: Value = serde_json::from_str(&text(&inspector, &path)).unwrap();
        progress["holders"].as_array().unwrap().iter().find(|it| it["member"] == 2).unwrap().clone()
    };
    net.send_command("cut 2");
    wait_until("the hospital is cut off", || text(&hospital, "/health/ready").contains(r#""quorum":false"#));
    regulator.json(&format!("recall add {batch} --as regulator --yes"));
    regulator.json(&format!("pack lock {} --as regulator", hospital.scan("A2")));
    let given = hospital.output(&format!("pack dispense {} {}", hospital.scan("A1"), hospital.scan("A2")));
    assert!(given.contains("may have missed a recall"), "{given}");
    assert!(row()["collection"].is_null());

    net.send_command("mend 2");
    wait_until("both packs have left the stock", || {
        row()["packs"]["dispensed"] == 2 && row()["collection"]["uncollected"] == 1
    });
    let checked = hospital.call(&format!("query {} --purpose holder --json", hospital.scan("A2")));
    assert!(String::from_utf8(checked.stdout).unwrap().contains("state.locked-pack"));
    regulator.json(&format!("pack unlock {} --as regulator", hospital.scan("A2")));
    hospital.json(&format!("pack quarantine {}", hospital.scan("A3")));
    hospital.json(&format!("recall complete {batch} --confirmed"));
    wait_until("the regulator has the declaration", || !row()["completed_ms"].is_null());
    assert!(regulator.output(&format!("recall close {batch} --confirmed")).contains("The regulator closed"));
    hospital.wait_for_output(&format!("recall progress {batch}"), "The regulator closed");
    let own = &hospital.json(&format!("recall progress {batch}"))["holders"][0];
    for field in ["packs", "collection", "patients", "completed_ms"] {
        assert_eq!(row()[field], own[field]);
    }
}

#[test]
fn a_recall_is_closed_only_on_current_figures() {
    let mut net = Testnet::start_configured(1, 1, &[], "");
    let [regulator, hospital] = [0, 1].map(|at| net.nodes[at].clone());
    hospital.record("/v1/packs/register", "packs", &hospital.packs(&["A1".into()]));
    let batch = format!("--product {} --lot L1", hospital.product());
    let close = format!("recall close {batch}");
    regulator.json(&format!("recall add {batch} --as regulator --yes"));
    hospital.json(&format!("pack quarantine {}", hospital.scan("A1")));
    hospital.json(&format!("recall complete {batch}"));
    regulator.wait_for_output(&format!("recall progress {batch} --as regulator"), "declared");
    let is_current = |_| {
        std::thread::sleep(std::time::Duration::from_millis(1_500));
        let since_ms = jiff::Timestamp::now().as_millisecond() - 1_000;
        let progress = regulator.json(&format!("recall progress {batch} --as regulator"));
        progress["holders"].as_array().unwrap().iter().any(|it| it["reported_ms"].as_i64() >= Some(since_ms))
    };
    wait_until("each call has new figures", || (0..3).all(is_current));
    net.send_command("stop 2");
    assert!(regulator.output(&close).contains("did not answer just now: 1"));
    let stale = regulator.output(&format!("recall progress {batch} --as regulator"));
    assert!(stale.contains("its node did not answer") && !stale.contains("declared"), "{stale}");
    net.send_command("start 2");
    regulator.wait_for_output(&close, "The regulator closed");
    regulator.wait_for_output(&format!("recall progress {batch} --as regulator"), "declared");
}

#[test]
fn packs_that_go_back_to_a_stopped_holder_add_to_its_last_figures() {
    let mut net = start();
    let [regulator, seller, buyer] = [0, 1, 2].map(|at| net.nodes[at].clone());
    let code = seller.scan("A1");
    seller.record("/v1/packs/register", "packs", &seller.packs(&["A1", "A2", "A3"].map(String::from)));
    seller.json(&format!("pack ship {code} --to 3"));
    wait_until("the pack has arrived", || buyer.call(&format!("pack receive {code}")).status.success());
    let batch = format!("--product {} --lot L1", seller.product());
    let progress = format!("recall progress {batch} --as regulator");
    regulator.json(&format!("recall add {batch} --as regulator --yes"));
    regulator.wait_for_output(&progress, "not collected 2");
    net.send_command("stop 2");
    buyer.json(&format!("pack return {code} --to 2"));
    regulator.wait_for_output(&progress, "not collected 3");
    assert!(regulator.output(&format!("recall close {batch}")).contains("on their way: 3"));
}

#[test]
fn a_counted_return_is_on_its_way_although_the_seller_has_not_heard_of_it() {
    let mut net = start();
    let [regulator, seller, buyer] = [0, 1, 2].map(|at| net.nodes[at].clone());
    let batch = format!("--product {} --lot L1", seller.product());
    seller.json(&format!("stock receive {batch} --quantity 4"));
    buyer.json(&format!("order create --with 2 --number PO-1 --line {}=4", seller.product()));
    seller.wait_for_output("order search", "PO-1");
    seller.json(&format!("stock ship {batch} --quantity 4 --order PO-1"));
    buyer.wait_for_output("order incoming", "L1");
    buyer.json(&format!("stock receive {batch} --quantity 4 --order PO-1"));
    seller.wait_for_output("order show PO-1 --json", r#""delivered""#);
    assert!(
        seller.output(&format!("stock customer-return {batch} --quantity 1 --order PO-1")).contains("`--confirmed`")
    );
    regulator.json(&format!("recall add {batch} --as regulator --yes"));
    wait_until("the seller has finished", || seller.call(&format!("recall complete {batch}")).status.success());
    let progress = format!("recall progress {batch} --as regulator");
    wait_until("all have answered", || !regulator.output(&progress).contains("not reported"));
    net.send_command("stop 2");
    buyer.json(&format!("stock return {batch} --quantity 4 --order PO-1"));
    wait_until("the seller has the packs", || {
        let holders = regulator.json(&progress)["holders"].take();
        holders.as_array().unwrap().iter().any(|it| it["member"] == 2 && it["without_serials"]["in_transit"] == 4)
    });
    assert!(regulator.output(&format!("recall close {batch}")).contains("on their way: 4"));
    wait_until("the buyer has sent its figures", || {
        text(&buyer, "/v1/stock/shipments?order=PO-1").contains(r#""is_unsent":false"#)
    });
    for command in ["stop 3", "start 2"] {
        net.send_command(command);
    }
    seller.wait_for_output(&format!("recall progress {batch}"), "on their way back");
    assert!(!seller.output(&format!("recall progress {batch}")).contains("declared"));
    assert!(seller.output(&format!("recall complete {batch}")).contains("on their way back"));
    assert!(seller.output(&format!("recall complete {batch} --confirmed")).contains("declared"));
    net.send_command("start 3");
    seller.wait_for_output(&format!("recall progress {batch}"), "(member 2): not collected 4");
    assert!(!seller.output(&format!("recall progress {batch}")).contains("declared"));
}

#[test]
fn a_return_that_the_seller_has_not_heard_of_hides_no_shipment() {
    let mut net = start();
    let [regulator, seller, buyer] = [0, 1, 2].map(|at| net.nodes[at].clone());
    let batch = format!("--product {} --lot L1", seller.product());
    seller.json(&format!("stock receive {batch} --quantity 9"));
    buyer.json(&format!("order create --with 2 --number PO-1 --currency CNY --line {}=9@2", seller.product()));
    seller.wait_for_output("order search", "PO-1");
    seller.json(&format!("stock ship {batch} --quantity 9 --order PO-1"));
    seller.json("order invoice PO-1 --number I-1");
    buyer.wait_for_output("order incoming", "L1");
    buyer.json(&format!("stock receive {batch} --quantity 4 --order PO-1"));
    wait_until("the seller has the receipt", || seller.json("order show PO-1")["lines"][0]["received"] == 4);
    regulator.json(&format!("recall add {batch} --as regulator --yes"));
    // Waits until the regulator counts these packs as on their way, and knows whether the seller's figures are old.
    let expect_in_transit = |packs: u64, is_outdated: bool| {
        wait_until(&format!("{packs} packs are on their way"), || {
            let holders = regulator.json(&format!("recall progress {batch} --as regulator"))["holders"].take();
            holders.as_array().unwrap().iter().any(|it| {
                it["member"] == 2
                    && it["without_serials"]["in_transit"] == packs
                    && it["is_outdated"].is_null() != is_outdated
            })
        });
    };
    expect_in_transit(5, false);
    net.send_command("stop 2");
    buyer.json(&format!("stock return {batch} --quantity 4 --order PO-1"));
    expect_in_transit(9, true);
    wait_until("the buyer has sent its figures", || {
        text(&buyer, "/v1/stock/shipments?order=PO-1").contains(r#""is_unsent":false"#)
    });
    for command in ["stop 3", "start 2"] {
        net.send_command(command);
    }
    seller.wait_for_output("order show PO-1", "newer figures");
    expect_in_transit(9, false);
    assert!(regulator.output(&format!("recall close {batch}")).contains("on their way: 9"));
    seller.json(&format!("stock customer-return {batch} --quantity 4 --order PO-1 --confirmed"));
    assert!(seller.output(&format!("recall complete {batch}")).contains("on their way: 5"));
    expect_in_transit(5, false);
    let credit = "order credit PO-1 --number C-1";
    assert!(seller.output(credit).contains("some returns may be missing"));
    net.send_command("start 3");
    seller.wait_for_output(credit, "Total: 8.00");
    let batch = &serde_json::from_str::<Value>(&text(&seller, "/v1/stock/shipments?order=PO-1")).unwrap()["batches"][0];
    assert_eq!([&batch["in_transit"], &batch["returning"]], [5, 0]);
}

#[test]
fn a_delivery_that_missed_its_order_is_put_on_it_for_both_parties() {
    let net = start();
    let [seller, buyer] = [1, 2].map(|at| net.nodes[at].clone());
    let code = seller.scan("A1");
    seller.record("/v1/packs/register", "packs", &seller.packs(&["A1".into()]));
    buyer.json(&format!("order create --with 2 --number PO-1 --currency CNY --line {}=1@12.34", seller.product()));
    seller.json(&format!("pack ship {code} --to 3"));
    buyer.wait_for_output(&format!("pack receive {code}"), "order assign");
    buyer.json(&format!("pack dispense {code}"));
    assert_eq!(buyer.json(&format!("order assign PO-1 {code}"))["status"], "delivered");
    seller.wait_for_output("order show PO-1 --json", r#""delivered""#);
    assert!(seller.output("stock value").contains("12.34"));
}

#[test]
fn an_invoice_that_has_not_arrived_is_reported_as_missing() {
    let mut net = start();
    let [seller, buyer] = [1, 2].map(|at| net.nodes[at].clone());
    let line = format!("--line {}=2@10", seller.product());
    buyer.json(&format!("order create --with 2 --number PO-1 --currency CNY {line}"));
    seller.wait_for_output("order show PO-1", "CNY");
    net.send_command("stop 3");
    seller.json(&format!("order invoice PO-1 --number INV-1 {line}"));
    for command in ["stop 2", "start 3"] {
        net.send_command(command);
    }
    buyer.wait_for_output("order invoices PO-1", "have not reached this node: 1");
    net.send_command("start 2");
    buyer.wait_for_output("order invoices PO-1", "INV-1");
    assert_eq!(buyer.json("order invoices PO-1")["missing"], 0);
}

#[test]
fn a_corrected_order_or_invoice_does_not_join_the_one_that_waits() {
    let mut net = start();
    let [seller, buyer] = [1, 2].map(|at| net.nodes[at].clone());
    let line = |packs: u32| format!("--line {}={packs}@10", seller.product());
    buyer.json(&format!("order create --with 2 --number PO-1 --currency CNY {}", line(2)));
    seller.wait_for_output("order show PO-1", "CNY");
    net.send_command("stop 1");
    for (node, command) in
        [(&buyer, "order create --with 2 --number PO-2 --currency CNY"), (&seller, "order invoice PO-1 --number INV-1")]
    {
        let refused = [20, 2].map(|packs| node.output(&format!("{command} {}", line(packs))).contains("was not sent"));
        assert_eq!(refused, [false, true], "{command}");
    }
    net.send_command("start 1");
    buyer.wait_for_output("order invoices PO-1", "INV-1");
    seller.wait_for_output("order show PO-2", "CNY");
    assert_eq!(buyer.json("order invoices PO-1")["invoices"].as_array().unwrap().len(), 1);
    assert_eq!(buyer.json("order search")["orders"].as_array().unwrap().len(), 2);
}

#[test]
fn a_recall_and_a_hold_from_an_outage_are_recorded_afterwards() {
    let mut net = start();
    let [validator, maker, other] = [0, 1, 2].map(|at| net.nodes[at].clone());
    for node in [&maker, &other] {
        node.record("/v1/packs/register", "packs", &node.packs(&["A1".into()]));
    }
    net.send_command("stop 1");
    let recalled = maker.output(&format!("recall add --product {} --lot L1 --yes", maker.product()));
    assert!(recalled.contains("do not enter it again"), "{recalled}");
    assert!(!maker.call(&format!("pack dispense {}", maker.scan("A1"))).status.success());
    let held = other.output(&format!("recall add --measure quarantine --product {} --lot L1 --yes", other.product()));
    assert!(held.contains("not in force yet"), "{held}");
    assert!(!other.call(&format!("pack dispense {}", other.scan("A1"))).status.success());
    for command in ["kill 2", "start 2", "start 1"] {
        net.send_command(command);
    }
    for node in [&maker, &other] {
        validator.wait_for_output("recall list", node.product());
    }
    assert_eq!(maker.json("recall letter list")["letters"].as_array().unwrap().len(), 1);
}

#[test]
fn every_step_of_a_trade_reaches_only_the_other_party() {
    let net = start();
    let steps = [("order", 1), ("confirmation", 2), ("despatch-advice", 2), ("delivery", 1), ("discrepancy", 1)];
    let mut follows = None;
    for (number, (step, from)) in steps.into_iter().enumerate() {
        let trade = format!("{:064x}", number + 1);
        let note = format!("Private {step}");
        let body = json!({ "step": step, "counterparty": 4 - from, "follows": follows, "trade": trade, "document": { "note": note } });
        net.nodes[from].record("/v1/orders", step, &body);
        wait_until(&note, || text(&net.nodes[3 - from], "/v1/orders").contains(&note));
        follows = Some(trade);
    }
    assert!(!text(&net.nodes[0], "/v1/orders").contains("Private"));
}

#[test]
fn a_maker_locks_its_delivered_pack() {
    let net = start();
    let [maker, hospital] = [&net.nodes[0], &net.nodes[1]];
    let scans = json!([maker.scan("A1")]);
    maker.record("/v1/packs/register", "packs", &maker.packs(&["A1".into()]));
    maker.record("/v1/packs/ship?consignee=2", "ship", &scans);
    let catch_up = || wait_until("the hospital has caught up", || hospital.height() >= maker.height());
    catch_up();
    hospital.record("/v1/packs/receive", "receive", &scans);
    let dispense = format!("pack dispense {}", maker.scan("A1"));
    maker.json(&format!("pack lock {} --as issuer", maker.scan("A1")));
    catch_up();
    assert!(!hospital.call(&dispense).status.success());
    maker.json(&format!("pack unlock {} --as issuer", maker.scan("A1")));
    catch_up();
    hospital.json(&dispense);
}
