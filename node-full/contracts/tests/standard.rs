//! The shipped contracts pass their own tests, and their modules are what their sources build.

use medproof_basics::keyring::to_hex;
use medproof_contracts::{Program, project, standard, testing};
use medproof_core::hash::sha256;
use std::{env, fs, process::Command};

fn assert_passes(wasm: &[u8], tests: &str) {
    for result in testing::run(&Program::load(wasm).unwrap(), tests).unwrap() {
        assert_eq!(result.failure, None, "{}", result.name);
    }
}

fn build(source: &standard::Source) -> Vec<u8> {
    let folder = tempfile::tempdir().unwrap();
    project::create(folder.path(), source, None).unwrap();
    project::build(folder.path()).unwrap()
}

#[test]
fn shipped_modules_pass_their_tests_and_are_approved() {
    for contract in &standard::ALL {
        assert_passes(contract.wasm, contract.source.tests);
        assert!(standard::is_approved(&sha256(contract.wasm)), "{}", contract.name);
    }
    assert!(!standard::is_approved(&sha256(b"other code")));
}

#[test]
fn starter_builds_and_passes_its_tests() {
    if !medproof_tests::toolchain::can_build_contracts() {
        return;
    }
    assert_passes(&build(&standard::STARTER), standard::STARTER.tests);
}

/// With `MEDPROOF_WRITE_CONTRACTS`, writes the modules again and adds their hashes.
#[test]
fn sources_reproduce_the_shipped_modules() {
    if !medproof_tests::toolchain::can_build_contracts() {
        return;
    }
    let compiler = String::from_utf8(Command::new("rustc").arg("--version").output().unwrap().stdout).unwrap();
    if env::var_os("MEDPROOF_WRITE_CONTRACTS").is_some() {
        return write_modules(&compiler);
    }
    if compiler != standard::COMPILER {
        return medproof_tests::report::skipped(&format!("the modules were built with {}", standard::COMPILER.trim()));
    }
    for contract in &standard::ALL {
        assert!(build(&contract.source) == contract.wasm, "{} differs", contract.name);
    }
}

fn write_modules(compiler: &str) {
    let mut hashes = fs::read_to_string("standard/hashes.txt").unwrap();
    for contract in &standard::ALL {
        let wasm = build(&contract.source);
        assert_passes(&wasm, contract.source.tests);
        let line = format!("{}  {}\n", to_hex(&sha256(&wasm).0), contract.name);
        if !hashes.contains(&line) {
            hashes.push_str(&line);
        }
        fs::write(format!("standard/{}/contract.wasm", contract.name), wasm).unwrap();
    }
    fs::write("standard/hashes.txt", hashes).unwrap();
    fs::write("standard/rustc.txt", compiler).unwrap();
}
