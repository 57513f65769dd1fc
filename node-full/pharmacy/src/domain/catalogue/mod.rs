//! Catalogues: a member's reference lists of medicines, which fill in the form when an unknown code is scanned. They
//! are stored on this node only, never on the ledger.

pub mod service;
pub mod types;
