//! The node's integration tests, built as one binary so that they link once and run in parallel.

#![allow(
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::print_stdout,
    clippy::unwrap_used,
    reason = "a test fails by panicking"
)]

mod accounts;
mod anchors;
mod anonymous_access;
mod api_keys;
mod approvals;
mod audit_members;
mod backup_paths;
mod capture;
mod capture_crashes;
mod cli;
mod cli_fixture;
mod cli_messages;
mod cold_chain;
mod demo;
mod dispensing;
mod dispensing_kills;
mod epcis;
mod epcis_cases;
mod epcis_documents;
mod epcis_endpoints;
mod expansion;
mod extremes;
mod fhir;
mod fhir_cases;
mod fhir_encodings;
mod flipped;
mod founding;
mod goods;
mod hidden_characters;
mod http;
mod idempotency;
mod killed;
mod lists;
mod lists_cli;
mod log_levels;
mod login_quota;
mod manual;
mod memory;
mod network_faults;
mod notices;
mod one_node;
mod openid;
mod operate_page;
mod outbox;
mod patients;
mod proposals;
mod released;
mod restored;
mod rng;
mod scale;
mod scanner_errors;
mod scenario;
mod server;
mod servers;
mod sessions;
mod statuses;
mod stock;
mod subscriptions;
mod test_node;
mod testnet;
mod timeouts;
mod trades;
mod validators;
mod verification;
mod witnesses;
