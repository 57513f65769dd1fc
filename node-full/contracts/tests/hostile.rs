//! Hostile modules are refused when they are loaded, or trap within their budget.

use medproof_basics::code::Code;
use medproof_contracts::{
    Budget, EntryPoint, Program,
    sdk::{
        Message, Value,
        abi::{Input, Operation},
    },
};
use medproof_rules::contract::RunError;

const IMPORTS: &str = r#"
    (import "medproof" "input" (func $input (result i32)))
    (import "medproof" "read" (func $read (param i32)))
    (import "medproof" "get" (func $get (param i32 i32 i32) (result i32)))
    (import "medproof" "set" (func $set (param i32 i32 i32 i32 i32)))
    (import "medproof" "emit" (func $emit (param i32 i32)))"#;

/// Builds a module whose `on_event` has `body`.
fn module(fields: &str, body: &str) -> Vec<u8> {
    let text =
        format!(r#"(module {IMPORTS} (memory (export "memory") 1) {fields} (func $main (export "on_event") {body}))"#);
    wat::parse_str(text).unwrap()
}

/// Builds a module that emits one operation `count` times.
fn emitting(operation: Operation, count: u32) -> Vec<u8> {
    let bytes = Value::from(operation).to_bytes();
    let data: String = bytes.iter().map(|byte| format!("\\{byte:02x}")).collect();
    let emit = format!("(call $emit (i32.const 0) (i32.const {}))", bytes.len());
    module(&format!(r#"(data (i32.const 0) "{data}")"#), &repeated(&emit, count))
}

/// Builds a body that runs `step` with `$i` from 0 to `count` - 1.
fn repeated(step: &str, count: u32) -> String {
    let next = "(local.tee $i (i32.add (local.get $i) (i32.const 1)))";
    format!("(local $i i32) (loop {step} (br_if 0 (i32.lt_u {next} (i32.const {count}))))")
}

/// Runs a module, and returns the cause of its failure, if any, and the fuel used.
fn run(wasm: &[u8], budget: Budget) -> (Option<String>, u64) {
    let (program, limits) = (Program::compile(wasm).unwrap(), budget.limits(0));
    let (result, fuel) = program.run(EntryPoint::Event, Input::default(), &mut |_, _| Ok(None), limits);
    assert!(fuel <= limits.fuel);
    match result {
        Ok(_) => (None, fuel),
        Err(RunError::Failed(cause)) => (Some(cause), fuel),
        Err(RunError::Read(error)) => panic!("{error}"),
    }
}

fn assert_fails(wasm: &[u8], expected: &str) {
    let cause = run(wasm, Budget::Propose).0.unwrap_or_default();
    assert!(cause.contains(expected), "expected `{expected}`, found `{cause}`");
}

#[test]
fn endless_work_runs_out_of_fuel() {
    for step in [
        "",
        "(memory.fill (i32.const 0) (i32.const 1) (i32.const 65536))",
        "(drop (call $get (i32.const 0) (i32.const 0) (i32.const 1)))",
        "(call $set (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 0) (i32.const 900))",
        "(drop (call $input)) (call $read (i32.const 0))",
    ] {
        assert_fails(&module("", &format!("(loop {step} (br 0))")), "budget of instructions");
    }
}

#[test]
fn deep_recursion_and_growth_trap() {
    assert_fails(&module("", "(call $main)"), "call depth");
    assert_fails(&module("", &format!("(local {}) (call $main)", "i64 ".repeat(256))), "call depth");
    assert_fails(&module("", "(loop (drop (memory.grow (i32.const 1))) (br 0))"), "memory or table size");
    let grow_table = "(drop (table.grow (ref.null func) (i32.const 100000000)))";
    assert_fails(&module("(table 1 funcref)", grow_table), "memory or table size");
}

#[test]
fn huge_initial_memory_and_tables_are_not_allocated() {
    for fields in [r#"(memory (export "memory") 65536)"#, r#"(memory (export "memory") 1) (table 1000000000 funcref)"#]
    {
        let wasm = wat::parse_str(format!(r#"(module {fields} (func (export "on_event")))"#)).unwrap();
        assert!(run(&wasm, Budget::Propose).0.is_some(), "{fields}");
    }
}

#[test]
fn modules_outside_the_profile_do_not_compile() {
    let too_large = format!(r#"(data (i32.const 0) "{}")"#, "x".repeat(65_536));
    for (fields, body) in [
        ("", "(drop (f32.const 1))"),
        ("", "(local f64)"),
        ("", "(drop (v128.const i64x2 0 0))"),
        ("(start $main)", ""),
        ("(memory 1)", ""),
        ("", "(return_call $main)"),
        ("", &format!("(local {})", "i32 ".repeat(257))),
        (&too_large, ""),
    ] {
        let code = Program::compile(&module(fields, body)).err().map(|error| error.code());
        assert_eq!(code, Some(Code::NodeContractInvalid), "{fields:.40} {body:.40}");
    }
}

#[test]
fn host_calls_check_their_arguments() {
    let write = "(i32.store16 (i32.const 0) (i32.add (local.get $i) (i32.const 0x2020)))
                 (call $set (i32.const 0) (i32.const 0) (i32.const 2) (i32.const 0) (i32.const 1))";
    assert_eq!(run(&module("", &repeated(write, 64)), Budget::Propose).0, None);
    assert_fails(&module("", &repeated(write, 65)), "more than 64 values");
    for (body, expected) in [
        ("(call $set (i32.const 0) (i32.const 0) (i32.const 129) (i32.const 0) (i32.const 1))", "a key must have"),
        ("(call $set (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 0) (i32.const -1))", "a value must have"),
        ("(call $set (i32.const 2) (i32.const 0) (i32.const 1) (i32.const 0) (i32.const 1))", "may not write"),
        ("(drop (call $get (i32.const 2) (i32.const 0) (i32.const 1)))", "may not read"),
        ("(drop (call $get (i32.const 0) (i32.const -1) (i32.const 9)))", "out of bounds"),
        ("(drop (call $input)) (call $read (i32.const 65535))", "out of bounds"),
        ("(call $emit (i32.const 0) (i32.const 9))", "malformed"),
        ("(unreachable)", "unreachable"),
    ] {
        assert_fails(&module("", body), expected);
    }
}

#[test]
fn operations_are_limited_in_kind_size_and_number() {
    let operation = |kind: &str, message| Operation { kind: kind.into(), message, ..Operation::default() };
    assert_fails(&emitting(operation("order", Message::new("m")), 1), "not available in `on_event`");
    assert_fails(&emitting(operation("note", Message::new("m").with("v", "x".repeat(256))), 1), "a message can have");
    assert_fails(&emitting(operation("note", Message::new("m")), 1_001), "more than 1000 notes");
    assert_fails(&emitting(operation("panic", Message::new("\u{1b}[2J")), 1), "\u{fffd}[2J");
}

#[test]
fn validators_and_replays_allow_more_than_the_proposer() {
    let (_, fuel) = run(&module("", &repeated("", 100_000)), Budget::Propose);
    let rounds = u32::try_from(2 * Budget::Propose.limits(0).fuel * 100_000 / fuel).unwrap();
    let wasm = module("", &repeated("", rounds));
    let failures = [Budget::Propose, Budget::Validate, Budget::Replay].map(|budget| run(&wasm, budget).0.is_some());
    assert_eq!(failures, [true, false, false]);
}

#[test]
fn the_first_run_costs_as_much_as_later_ones() {
    let (program, limits) = (Program::compile(&module("", &repeated("", 9))).unwrap(), Budget::Propose.limits(0));
    let fuel = || program.run(EntryPoint::Event, Input::default(), &mut |_, _| Ok(None), limits).1;
    assert_eq!(fuel(), fuel());
}
