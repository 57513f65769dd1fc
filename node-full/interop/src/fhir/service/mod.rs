//! Connects the patients' records to the ledger and to logins.

pub mod commitments;
pub mod erasure;
pub mod patient_login;
pub mod search;
pub mod warnings;
