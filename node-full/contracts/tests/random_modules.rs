//! Random and damaged modules never panic the host.

use arbitrary::Unstructured;
use medproof_contracts::{Budget, EntryPoint, Limits, Program, sdk::abi::Input, standard};
use medproof_core::hash::sha256;
use medproof_rules::contract::RunError;

const INTERFACE: &str = r#"(module
    (import "medproof" "input" (func (result i32)))
    (import "medproof" "read" (func (param i32)))
    (import "medproof" "get" (func (param i32 i32 i32) (result i32)))
    (import "medproof" "set" (func (param i32 i32 i32 i32 i32)))
    (import "medproof" "emit" (func (param i32 i32)))
    (memory (export "memory") 1)
    (func (export "on_event")))"#;

fn random_bytes(seed: u32, len: u32) -> Vec<u8> {
    (0..len / 32).flat_map(|block| sha256(&[seed.to_be_bytes(), block.to_be_bytes()].concat()).0).collect()
}

/// Compiles and runs a module twice. Returns `None` if it is refused, and otherwise whether it succeeded.
fn run(wasm: &[u8]) -> Option<bool> {
    let program =
        Program::compile(wasm).map_err(|error| assert!(!error.to_string().contains("cannot compile"))).ok()?;
    let limits = Limits { fuel: 200_000, ..Budget::Propose.limits(0) };
    let run = || match program.run(EntryPoint::Event, Input::default(), &mut |_, _| Ok(Some(vec![1; 9])), limits) {
        (Err(RunError::Read(error)), _) => panic!("{error}"),
        (Err(RunError::Failed(cause)), fuel) => (Err(cause), fuel),
        (Ok(output), fuel) => (Ok(output), fuel),
    };
    let first = run();
    assert_ne!(first.0, Err("the engine panicked".into()));
    assert_eq!(first, run());
    Some(first.0.is_ok())
}

#[test]
#[expect(clippy::print_stdout, reason = "the manual quotes the counts")]
fn random_modules_run_or_fail_alike_each_time() {
    let interface = wat::parse_str(INTERFACE).unwrap();
    let config = wasm_smith::Config {
        available_imports: Some(interface.clone()),
        exports: Some(interface),
        allow_floats: false,
        allow_start_export: false,
        max_memories: 1,
        max_memory32_bytes: 1 << 20,
        max_table_elements: 1_000,
        max_instructions: 2_000,
        ..Default::default()
    };
    let config = wasm_smith::Config {
        compact_imports_enabled: false,
        exceptions_enabled: false,
        extended_const_enabled: false,
        gc_enabled: false,
        memory64_enabled: false,
        relaxed_simd_enabled: false,
        simd_enabled: false,
        tail_call_enabled: false,
        threads_enabled: false,
        wide_arithmetic_enabled: false,
        ..config
    };
    let mut outcomes = Vec::new();
    for seed in 0..400 {
        let module = wasm_smith::Module::new(config.clone(), &mut Unstructured::new(&random_bytes(seed, 8_192)));
        outcomes.extend(module.map(|module| run(&module.to_bytes())));
    }
    let [refused, failed, succeeded] =
        [None, Some(false), Some(true)].map(|it| outcomes.iter().filter(|x| **x == it).count());
    println!("{refused} refused, {failed} failed, {succeeded} succeeded");
    assert!(failed > 20 && succeeded > 20, "{refused} {failed} {succeeded}");
}

#[test]
fn damaged_contracts_are_refused_or_run() {
    let mut compiled = 0;
    for seed in 0..300 {
        let (mut wasm, random) = (standard::ALL[0].wasm.to_vec(), random_bytes(seed, 32));
        let position = usize::from(u16::from_be_bytes([random[0], random[1]])) % wasm.len();
        wasm[position] ^= 1 << (random[2] % 8);
        compiled += usize::from(run(&wasm).is_some());
    }
    assert!((20..300).contains(&compiled), "{compiled}");
}
