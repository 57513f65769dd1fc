//! Public endpoints, which need no token and allow any origin.

pub(crate) mod bundle;
pub(crate) mod chain;
pub(crate) mod link;
pub(crate) mod notice;
pub(crate) mod page;
pub(crate) mod product;
pub(crate) mod proof;
pub(crate) mod report;
pub(crate) mod tile;
pub(crate) mod timeline;
pub(crate) mod verification;
