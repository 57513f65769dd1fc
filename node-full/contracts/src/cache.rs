//! The process's cache of compiled contracts.

use crate::Program;
use medproof_basics::error::Result;
use medproof_core::hash::Digest;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// Returns the program with this hash, if it is cached.
pub fn get(hash: &Digest) -> Option<Arc<Program>> {
    let mut programs = lock();
    let position = programs.iter().position(|program| program.hash() == *hash)?;
    let program = programs.remove(position);
    programs.push(Arc::clone(&program));
    Some(program)
}

/// Compiles and caches a module. If the cache is full, evicts the least recently used program.
pub fn insert(wasm: &[u8]) -> Result<Arc<Program>> {
    let program = Arc::new(Program::compile(wasm)?);
    let mut programs = lock();
    if programs.len() >= MAX_PROGRAMS {
        programs.remove(0);
    }
    programs.push(Arc::clone(&program));
    Ok(program)
}

/// Empties the cache, as a restart does.
pub fn clear() {
    lock().clear();
}

fn lock() -> MutexGuard<'static, Vec<Arc<Program>>> {
    static PROGRAMS: Mutex<Vec<Arc<Program>>> = Mutex::new(Vec::new());
    PROGRAMS.lock().unwrap_or_else(PoisonError::into_inner)
}

const MAX_PROGRAMS: usize = 128;
