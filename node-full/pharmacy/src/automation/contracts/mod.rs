//! Contracts: their code, switching them on and off, their state and what they did.

pub mod service;
pub mod types;
