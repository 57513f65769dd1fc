//! The contracts that ship with the node.
//!
//! Any member may publish the modules in `standard/hashes.txt` without the validators' approval. That list is part of
//! the ledger's rules: never remove a released line, and add one only with a new rules version.

use medproof_basics::keyring::to_hex;
use medproof_core::hash::Digest;

/// The source files of a contract.
#[derive(Clone, Copy, Debug)]
pub struct Source {
    /// `src/lib.rs`.
    pub code: &'static str,
    /// `contract.toml`.
    pub manifest: &'static str,
    /// `tests.toml`.
    pub tests: &'static str,
}

/// A standard contract.
#[derive(Clone, Copy, Debug)]
pub struct Standard {
    /// Its name.
    pub name: &'static str,
    /// Its source.
    pub source: Source,
    /// Its module.
    pub wasm: &'static [u8],
}

macro_rules! source {
    ($($folder:literal),*) => {
        Source {
            code: include_str!(concat!($($folder,)* "/lib.rs")),
            manifest: include_str!(concat!($($folder,)* "/contract.toml")),
            tests: include_str!(concat!($($folder,)* "/tests.toml")),
        }
    };
}

macro_rules! standard {
    ($($name:literal),*) => {[$(Standard {
        name: $name,
        source: source!("../standard/", $name),
        wasm: include_bytes!(concat!("../standard/", $name, "/contract.wasm")),
    }),*]};
}

/// The standard contracts.
pub static ALL: [Standard; 4] = standard!["shelf-life", "controlled-limit", "reorder", "three-way-match"];

/// The source of a new contract.
pub const STARTER: Source = source!("../starter");

/// The output of `rustc --version` for the compiler that built the standard contracts.
pub const COMPILER: &str = include_str!("../standard/rustc.txt");

/// Looks up a standard contract by name.
pub fn find(name: &str) -> Option<&'static Standard> {
    ALL.iter().find(|standard| standard.name == name)
}

/// Returns true if the rules approve this code in advance.
pub fn is_approved(code: &Digest) -> bool {
    let hash = to_hex(&code.0);
    include_str!("../standard/hashes.txt").lines().any(|line| line.starts_with(&hash))
}
