//! An author's mistakes get a message that names the cause.

use medproof_basics::messages::Language;
use medproof_contracts::{Manifest, Program, project, standard, testing};
use medproof_rules::contract::ContractMessage;

fn shelf_life() -> Program {
    Program::load(standard::find("shelf-life").unwrap().wasm).unwrap()
}

#[test]
fn invalid_manifests_name_the_cause() {
    for (from, to, expected) in [
        (r#"["receive"]"#, r#"["dispense"]"#, "the triggers of a ledger contract are lot-release"),
        ("[ledger]\ntriggers = [\"receive\"]", "", "`[ledger]` or `[node]` is missing"),
        ("[ledger]\ntriggers = [\"receive\"]", "[node]", "needs triggers"),
        ("[ledger]", "[node]\ntriggers = [\"recieve\"]\n[ledger]", "`recieve` is not a kind"),
        ("[ledger]", "[node]\ntimer_minutes = 1\n[ledger]", "`shared = true` and no triggers"),
        ("triggers", "trigger", "unknown field `trigger`"),
        ("default = 90", "default = 0", "the default of `min_days`"),
        ("default = 90", "default = 1.5", "the default of `min_days`"),
        (r#""starter""#, r#""My Contract""#, "`My Contract` must have"),
        ("{product:product}", "{product:prodcut}", "the type `prodcut`"),
        ("Short-dated packs", r"a\u001b[2Jb", "one line"),
        (r#", zh = "近效期拒收""#, "", "missing field `zh`"),
    ] {
        let error = Manifest::from_toml(&standard::STARTER.manifest.replacen(from, to, 1)).unwrap_err().to_string();
        assert!(error.contains(expected), "{to}: {error}");
    }
}

#[test]
fn a_module_must_export_what_its_manifest_promises() {
    for (fields, expected) in [
        (r#"(memory (export "memory") 1)"#, "does not export `on_event`"),
        (r#"(func (export "on_event"))"#, "exports no `memory`"),
        (r#"(import "wasi" "clock" (func)) (func (export "on_event"))"#, "clock"),
    ] {
        let mut wasm = wat::parse_str(format!("(module {fields})")).unwrap();
        assert!(Program::load(&wasm).unwrap_err().to_string().contains("no manifest"));
        Manifest::from_toml(standard::STARTER.manifest).unwrap().append_to(&mut wasm).unwrap();
        let error = Program::load(&wasm).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn values_stay_text_in_a_sentence() {
    let manifest = Manifest::from_toml(standard::STARTER.manifest).unwrap();
    let values =
        [("lot", "{days}\n"), ("product", "1:2"), ("days", "3")].map(|(name, value)| (name.into(), value.into()));
    let message = ContractMessage { key: "too-short".into(), values: values.into() };
    let sentence =
        manifest.render(&message, Language::Chinese, &|kind, _| (kind == "product").then(|| "阿莫西林".into()));
    assert_eq!(sentence, "阿莫西林（批号 {days}\u{fffd}）距有效期仅剩 3 天。");
}

#[test]
fn a_test_fails_unless_it_expects_exactly_what_happens() {
    let passes = |expect: &str| {
        let event = r#"{ kind = "receive", lots = [{ number = "A", expiry = "2030-01-11" }] }"#;
        let file = format!("[[test]]\nname = 't'\n[[test.step]]\nevent = {event}\nexpect = [{expect}]");
        testing::run(&shelf_life(), &file).unwrap()[0].failure.is_none()
    };
    assert!(passes("'refuse too-short days=10 lot=A'") && passes("'refuse'"));
    for wrong in ["", "''", "'refuse expired'", "'refuse too-short days=1'", "'note too-short'", "'refuse', 'refuse'"] {
        assert!(!passes(wrong), "{wrong}");
    }
}

#[test]
fn invalid_test_files_name_the_cause() {
    for (lines, expected) in [
        ("[[test.step]]\nevent.lots = [{ expires = '2030-01-01' }]", "unknown field `expires`"),
        ("[[test.step]]\nevent.lots = [{ expiry = 2030-01-01 }]", "write dates in quotes"),
        ("[[test.step]]", "exactly one of"),
        ("[[test.step]]\nevent.kind = 'ship'", "`ledger.triggers` in contract.toml lacks `ship`"),
        ("[[test.step]]\nsnapshot.stock = [{ packs = 1 }]", "`node.reads` in contract.toml lacks `stock`"),
        ("[[test.step]]\nquery = 'usage'", "`queries` in contract.toml lacks `usage`"),
        ("today = '1.1.2030'\n[[test.step]]\nevent = {}", "not a YYYY-MM-DD date"),
        ("parameters.days = 1\n[[test.step]]\nevent = {}", "invalid.contract-unknown"),
        ("parameters.min_days = '1'\n[[test.step]]\nevent = {}", "invalid.contract-integer"),
    ] {
        let error = testing::run(&shelf_life(), &format!("[[test]]\nname = 't'\n{lines}\nexpect = []")).unwrap_err();
        assert!(error.to_string().contains(expected), "{lines}: {error}");
    }
}

#[test]
fn a_panic_names_its_line() {
    if !medproof_tests::toolchain::can_build_contracts() {
        return;
    }
    let folder = tempfile::tempdir().unwrap();
    let code = standard::STARTER.code.replace(r#""min_days""#, r#""misspelt""#).leak();
    project::create(folder.path(), &standard::Source { code, ..standard::STARTER }, None).unwrap();
    let program = Program::load(&project::build(folder.path()).unwrap()).unwrap();
    let failure = testing::run(&program, standard::STARTER.tests).unwrap().remove(0).failure.unwrap();
    assert_eq!(failure.found, ["fail it panicked at src/lib.rs:10 the value is missing or has another type"]);
    assert!(project::create(folder.path(), &standard::STARTER, None).is_err(), "it never overwrites");
}
