//! Queries that need no token: proofs, bundles, products, timelines and the chain itself.

pub mod bundles;
pub mod chain;
pub mod demo;
pub mod products;
pub mod proofs;
pub mod tiles;
pub mod timeline;
pub mod verification;
