//! Connects the patients' records to the ledger and to logins.

pub(crate) mod commitments;
pub(crate) mod erasure;
pub(crate) mod patient_login;
pub(crate) mod search;
pub(crate) mod warnings;
