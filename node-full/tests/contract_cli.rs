//! Tests of `medproof contract`, and of overriding contracts on the command line.

use crate::{
    cli_fixture::{CliFixture, GTIN},
    cli_messages::{add_wholesaler, prints, run, run_on_terminal},
    testnet::wait_until,
};
use medproof_basics::{clock::format_day, keyring::to_hex};
use medproof_contracts::standard;
use medproof_core::{hash::sha256, identity::Day};
use medproof_tests::{calendar, report};
use serde_json::{Value, json};
use std::{fs, path::Path, process::Command};

/// Returns a fixture without a data folder.
fn without_node() -> CliFixture {
    CliFixture { folder: tempfile::tempdir().unwrap() }
}

fn json(cli: &CliFixture, line: &str) -> Value {
    serde_json::from_str(&run(cli, &format!("{line} --json"), 0)).unwrap()
}

fn edit(cli: &CliFixture, file: &str, from: &str, to: &str) {
    let text = fs::read_to_string(cli.file(file)).unwrap();
    assert!(text.contains(from), "{text}");
    fs::write(cli.file(file), text.replacen(from, to, 1)).unwrap();
}

/// Returns the arguments of `goods-in` for an outside pack that expires in 30 days.
fn short_dated(serial: &str) -> String {
    let expiry = format_day(Day(calendar::today().0 + 30));
    format!(
        "(01)09504000059118(21){serial} --lot S1 --expiry {expiry} --name-zh 布洛芬 --name-en Ibuprofen --pack-size 20"
    )
}

#[test]
fn a_test_shows_the_difference_and_never_runs_a_stale_module() {
    if !medproof_tests::toolchain::can_build_contracts() {
        return;
    }
    let cli = without_node();
    prints(&cli, "contract new mine", 0, "medproof contract test mine");
    prints(&cli, "contract new mine", 1, "The folder is not empty");
    prints(&cli, "contract new Mine2", 1, "lower-case letters");
    fs::copy(cli.file("mine/src/lib.rs"), cli.file("original.rs")).unwrap();
    edit(&cli, "mine/src/lib.rs", "days < min_days", "days <= min_days");
    prints(&cli, "contract test mine", 1, "FAILED at step 2: refuses a batch with 89 days left");
    prints(&cli, "contract test mine", 1, "  expected: (none)\n  found:    refuse too-short product= lot=L2 days=90");
    // The moved file is older than the module.
    fs::rename(cli.file("original.rs"), cli.file("mine/src/lib.rs")).unwrap();
    prints(&cli, "contract test mine --language zh", 0, "1 项测试全部通过");
    edit(&cli, "mine/src/lib.rs", "Ok(())", "Ok(1)");
    prints(&cli, "contract test mine", 1, "The contract did not compile");
    assert!(!cli.data().exists());
}

#[test]
fn an_unchanged_copy_builds_the_shipped_module() {
    if !medproof_tests::toolchain::can_build_contracts() {
        return;
    }
    let compiler = Command::new("rustc").arg("--version").output().unwrap().stdout;
    if compiler != standard::COMPILER.as_bytes() {
        return report::skipped(&format!("the modules were built with {}", standard::COMPILER.trim()));
    }
    let (cli, wasm) = (without_node(), standard::find("shelf-life").unwrap().wasm);
    run(&cli, "contract new copy --from shelf-life", 0);
    prints(&cli, "contract build copy", 0, &format!("{} bytes, SHA-256 {}", wasm.len(), to_hex(&sha256(wasm).0)));
}

#[test]
fn the_only_validator_publishes_with_one_command() {
    if !medproof_tests::toolchain::can_build_contracts() {
        return;
    }
    let cli = CliFixture::new();
    let _node = cli.run();
    run(&cli, "contract new mine", 0);
    edit(&cli, "mine/tests.toml", "days=89", "days=88");
    prints(&cli, "contract publish mine", 1, "found:    refuse too-short");
    edit(&cli, "mine/tests.toml", "days=88", "days=89");
    let (exit, screen) = run_on_terminal(&cli, &format!("contract publish {}", cli.file("mine/contract.wasm")), "n");
    assert!(exit == Some(1) && screen.contains("Publishes the contract code mine"), "{screen}");
    run(&cli, "contract publish mine/contract.wasm --for-approval request.json", 0);
    let hash = to_hex(&sha256(&fs::read(cli.file("mine/contract.wasm")).unwrap()).0);
    for expected in ["code mine: Short-dated packs", &hash, "followers: receive", "Signed so far: 0 of 1"] {
        prints(&cli, "approval show request.json", 0, expected);
    }
    edit(&cli, "request.json", "0061736d01", "0061736d09");
    prints(&cli, "approval show request.json", 0, "not a valid contract");
    prints(&cli, "approval sign request.json", 1, "This is not a valid contract");
    prints(&cli, "contract enable mine", 1, "not published");

    prints(&cli, "contract publish mine", 0, "Recorded in block");
    prints(&cli, "contract publish mine/contract.wasm", 0, &format!("contract enable {hash:.12}"));
    prints(&cli, "contract download mine --out review.wasm", 0, &hash);
    assert_eq!(fs::read(cli.file("review.wasm")).unwrap(), fs::read(cli.file("mine/contract.wasm")).unwrap());
    prints(&cli, "contract download shelf-life --out review.wasm", 1, "already exists");
    run(&cli, "contract enable shelf-life --set min_days=7 --set quarantine=true", 0);
    assert_eq!(json(&cli, "contract change shelf-life --code mine")["parameters"], json!({ "min_days": 7 }));
    assert!(!Path::new(&cli.file("mine-approval.json")).exists());
}

#[test]
fn parameters_are_typed_by_the_manifest_and_survive_a_change() {
    let cli = CliFixture::new();
    let _node = cli.run();
    cli.add_medicine();
    for (options, expected) in [
        ("--set min_days=soon", "`min_days` must be a whole number"),
        ("--set min_days=", "`min_days` must be a whole number"),
        ("--set min_days=0", "must be at least 1"),
        ("--set quarantine=1", "must be true or false"),
        ("--set days=1", "Its parameters: min_days, quarantine, exempt"),
        ("--set min_days", "must have the form NAME=VALUE"),
        ("--set min_days=1 --set min_days=2", "is set twice"),
        ("--set exempt=09504000059118", "not a medicine on the ledger"),
        ("--automatic", "Only a node contract has"),
    ] {
        prints(&cli, &format!("contract enable shelf-life {options}"), 1, expected);
    }
    run(&cli, &format!("contract enable shelf-life --set min_days=200 --set exempt={GTIN}"), 0);
    let changed = json(&cli, "contract change 1 --set quarantine=true");
    assert_eq!(changed["parameters"], json!({ "min_days": 200, "quarantine": true, "exempt": [format!("1:{GTIN}")] }));
    prints(&cli, "contract show shelf-life", 0, "Contract 2, Minimum shelf life: in force");
    assert_eq!(json(&cli, "contract change 2 --set exempt=")["parameters"]["exempt"], json!([]));
    prints(&cli, "contract disable shelf-life --language zh", 0, "合约 3（收货效期要求）：未启用");
    prints(&cli, "contract show shelf-life", 1, "No contract named `shelf-life` is in force");
    prints(&cli, "contract disable 3", 1, "not in force for your organisation");
    prints(&cli, "contract follow 3", 0, "in force");
    run(&cli, "contract enable shelf-life", 0);
    prints(&cli, "contract disable shelf-life", 1, "Give the ID of one: 3, 4");
    prints(&cli, "contract call 3 {}", 0, "Called contract 3");
    prints(&cli, "contract call 3 {", 1, "must be JSON");
    prints(&cli, "contract freeze shelf-life", 0, "is frozen");
    prints(&cli, "contract list", 0, "on the ledger  frozen");
    prints(&cli, "contract unfreeze shelf-life", 0, "Unfreezes the contract code shelf-life");
    assert_eq!(json(&cli, "contract show 3")["contract"]["status"], "in-force");
}

#[test]
fn goods_in_shows_refusals_and_quarantines_and_can_override() {
    let cli = CliFixture::new();
    let _node = cli.run();
    run(&cli, &format!("goods-in receive {}", short_dated("A1")), 0);
    prints(&cli, "contract try shelf-life", 0, "Refused  Batch S1 of Ibuprofen");
    assert_eq!(json(&cli, "contract try shelf-life --set min_days=10")["entries"], json!([]));
    run(&cli, "contract enable shelf-life", 0);
    run(&cli, "contract enable shelf-life --set min_days=100", 0);
    let receive = format!("goods-in receive {}", short_dated("A2"));
    prints(&cli, &format!("goods-in check {}", short_dated("A2")), 1, "At least 180 days are required");
    prints(&cli, &format!("{receive} --language zh"), 1, "要求不少于 180 天");
    prints(&cli, &receive, 1, "--override-contract 1 --override-reason");
    prints(&cli, &format!("{receive} --override-contract 1"), 1, "must be given together");
    prints(&cli, &format!("{receive} --override-contract 1 --override-reason x"), 1, "--override-contract 1,2 ");
    prints(&cli, "capture a.json --override-contract 1 --override-reason x", 1, "cannot override");
    run(&cli, &format!("--override-contract 1,2 {receive} --override-reason 急需&contract=3+100%"), 0);
    prints(&cli, "contract activity 1", 0, "Reason given: 急需&contract=3+100%");
    wait_until("the alert is listed", || run(&cli, "alert list", 0).contains("Reason given: 急需"));
    let alert = json(&cli, "alert list")["alerts"][0]["id"].as_str().unwrap().to_owned();
    prints(&cli, &format!("alert show {alert}"), 0, "(Minimum shelf life), which ran for Hospital (member 1)");

    run(&cli, "contract disable 2", 0);
    run(&cli, "contract change 1 --set quarantine=true", 0);
    prints(&cli, &format!("goods-in check {}", short_dated("A3")), 0, "into quarantine: Batch S1");
    prints(&cli, &format!("goods-in receive {}", short_dated("A3")), 0, "a contract put packs into quarantine");
}

#[test]
fn a_limit_answers_queries_and_proves_its_overrides() {
    let cli = CliFixture::new();
    let _node = cli.run();
    cli.add_medicine();
    add_wholesaler(&cli);
    run(&cli, &format!("pack register --product {GTIN} --lot L1 A1 A2"), 0);
    run(&cli, &format!("contract enable controlled-limit --set products={GTIN} --set max_packs=1"), 0);
    let ship = format!("pack ship --to 3 (01){GTIN}(21)A");
    run(&cli, &format!("{ship}1"), 0);
    let usage = json(&cli, &format!("contract query 1 usage --set consignee=3 --set product={GTIN}"));
    assert_eq!(usage["answer"], json!({ "shipped": 1, "remaining": 0 }));
    prints(&cli, "contract query 1 other", 1, "Its queries: usage");
    prints(&cli, &format!("{ship}2"), 1, "1 more exceed the limit of 1");
    prints(&cli, "contract verify 1 overrides", 5, "has no public value with this key");
    run(&cli, &format!("{ship}2 --override-contract 1 --override-reason Emergency"), 0);
    prints(&cli, "contract verify 1 overrides", 0, ": 1\nCode: SHA-256 4dc85120");
    prints(&cli, "contract verify 2 overrides", 5, "there is no contract 2");
    prints(&cli, "contract state 1", 0, &format!("3/1:{GTIN}  no"));
    prints(&cli, "contract state 1 --most 2", 0, "--offset 2");
}

#[test]
fn proposals_are_listed_accepted_and_declined() {
    let cli = CliFixture::new();
    let _node = cli.run();
    cli.add_medicine();
    add_wholesaler(&cli);
    run(&cli, &format!("goods-in receive {}", short_dated("A1")), 0);
    for product in [GTIN, "09504000059118"] {
        prints(&cli, &format!("stock levels --product {product} --level 5"), 0, product);
    }
    prints(&cli, "contract enable reorder --set supplier=3", 0, "It asks a person before each action");
    let proposals = || json(&cli, "contract proposals")["proposals"].as_array().unwrap().clone();
    wait_until("both medicines are proposed", || proposals().len() == 2);
    prints(&cli, "contract proposals", 0, &format!("Order from Wholesale (member 3): 10 × Amoxicillin ({GTIN})"));
    let numbers: Vec<_> = proposals().iter().map(|proposal| proposal["number"].clone()).collect();
    let order = json(&cli, &format!("contract accept {}", numbers[0]))["order"].as_str().unwrap().to_owned();
    prints(&cli, &format!("order show {order}"), 0, "Supplier: Wholesale (member 3)");
    prints(&cli, &format!("contract decline {} --reason Discontinued", numbers[1]), 0, "Reason given: Discontinued");
    prints(&cli, &format!("contract accept {}", numbers[1]), 1, "no longer open");
    prints(&cli, "contract change reorder --automatic --daily-limit 3", 0, "up to 3 times a day");
    let changed = json(&cli, "contract change reorder --set supplier=");
    assert_eq!((&changed["node"]["is_automatic"], &changed["node"]["daily_limit"]), (&json!(true), &json!(3)));
    assert_eq!(changed["parameters"]["supplier"], Value::Null);
}

#[test]
fn a_seller_invoices_an_order() {
    let cli = CliFixture::new();
    let node = cli.run();
    cli.add_medicine();
    add_wholesaler(&cli);
    // The node loads the wholesaler's key when it starts, and can then place its order.
    node.stop();
    let _node = cli.run();
    run(&cli, &format!("pack register --product {GTIN} --lot L1 A1 A2"), 0);
    let token = json(&cli, "token --subject erp --staff machine --member 3")["token"].as_str().unwrap().to_owned();
    let api: Value = serde_json::from_slice(&fs::read(cli.data().join("run.json")).unwrap()).unwrap();
    let line = json!({ "product": GTIN, "quantity": 3, "price": "12.50" });
    let order = json!({ "number": "PO/1", "supplier": { "member": 1 }, "currency": "CNY", "lines": [line] });
    let agent: ureq::Agent = ureq::Agent::config_builder().proxy(None).build().into();
    let request = agent.post(format!("{}/v1/purchase-orders", api["api"].as_str().unwrap()));
    let request = request.header("authorization", format!("Bearer {token}")).content_type("application/json");
    request.send(order.to_string()).unwrap();
    run(&cli, &format!("pack ship --to 3 --order PO/1 (01){GTIN}(21)A1 (01){GTIN}(21)A2"), 0);
    prints(&cli, "order invoice PO/1 --number F1", 0, "Total: 25.00 CNY");
    prints(&cli, "order invoice PO/1 --number F2 --line 5", 1, "CODE=QUANTITY");
    run(&cli, &format!("order invoice PO/1 --number F2 --line {GTIN}=1@13"), 0);
    prints(&cli, "order invoices PO/1", 0, "Invoice F2 of");
}
