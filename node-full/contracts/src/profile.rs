//! The subset of WebAssembly that contracts may use.

use crate::invalid;
use medproof_basics::error::Result;
use medproof_rules::body::MAX_CODE_BYTES;
use std::panic::{AssertUnwindSafe, catch_unwind};
use wasmi::{CompilationMode, Config, EnforcedLimits, Engine, Module, StoreLimits, StoreLimitsBuilder};
use wasmparser::{Parser, Payload};

/// Validates and compiles a module. It gets an engine of its own, because an engine never frees compiled code.
pub fn compile(wasm: &[u8]) -> Result<Module> {
    if wasm.len() > MAX_CODE_BYTES {
        return Err(invalid(format_args!("the module has {} bytes, and the limit is {MAX_CODE_BYTES}", wasm.len())));
    }
    check_locals(wasm)?;
    let compiled = catch_unwind(AssertUnwindSafe(|| Module::new(&Engine::new(&config()), wasm)));
    compiled.map_err(|_| invalid("the engine cannot compile the module"))?.map_err(invalid)
}

/// Returns the limits on one instance's memory and tables.
pub fn store_limits(memory_bytes: usize) -> StoreLimits {
    let limits = StoreLimitsBuilder::new().memory_size(memory_bytes).table_elements(MAX_TABLE_ELEMENTS);
    limits.instances(1).memories(1).tables(MAX_TABLES).trap_on_grow_failure(true).build()
}

fn config() -> Config {
    let mut config = Config::default();
    config
        // Lazy compilation charges the first call more, so a restarted node would count other fuel than a warm one.
        .compilation_mode(CompilationMode::Eager)
        .consume_fuel(true)
        .floats(false)
        .allow_start_fn(false)
        .wasm_multi_memory(false)
        .wasm_tail_call(false)
        .wasm_extended_const(false)
        .ignore_custom_sections(true)
        .enforced_limits(EnforcedLimits::strict())
        .set_max_recursion_depth(MAX_CALL_DEPTH)
        // High enough that the call depth is always reached first: the size of a frame depends on the engine's version.
        .set_max_stack_height(MAX_CALL_DEPTH * MAX_CODE_BYTES * 16);
    config
}

/// Limits the local variables of each function. The engine clears them on every call without charging fuel.
fn check_locals(wasm: &[u8]) -> Result {
    for payload in Parser::new(0).parse_all(wasm) {
        let Payload::CodeSectionEntry(body) = payload.map_err(invalid)? else { continue };
        let mut count = 0_u64;
        for group in body.get_locals_reader().map_err(invalid)? {
            count += u64::from(group.map_err(invalid)?.0);
        }
        if count > MAX_LOCALS {
            return Err(invalid(format_args!("a function has {count} local variables, and the limit is {MAX_LOCALS}")));
        }
    }
    Ok(())
}

const MAX_CALL_DEPTH: usize = 128;
const MAX_LOCALS: u64 = 256;
const MAX_TABLES: usize = 4;
const MAX_TABLE_ELEMENTS: usize = 4_096;
