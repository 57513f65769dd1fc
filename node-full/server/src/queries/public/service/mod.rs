//! Queries that need no token: proofs, bundles, products, timelines and the chain itself.

pub(crate) mod bundles;
pub(crate) mod chain;
pub(crate) mod checkpoint;
pub(crate) mod demo;
pub(crate) mod products;
pub(crate) mod proofs;
pub(crate) mod tiles;
pub(crate) mod timeline;
pub(crate) mod verification;
