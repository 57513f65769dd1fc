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
mod api_keys;
mod approvals;
mod audit_members;
mod backup_places;
mod capture;
mod capture_crashes;
mod chance;
mod cli;
mod cli_messages;
mod cold_chain;
mod demo;
mod dispensing;
mod dispensing_kills;
mod documents;
mod epcis;
mod epcis_calls;
mod epcis_cases;
mod expansion;
mod extremes;
mod fhir;
mod fhir_cases;
mod fhir_written;
mod flipped;
mod founding;
mod good_packs;
mod goods;
mod hidden_characters;
mod http;
mod http_alone;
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
mod place;
mod proposals;
mod released;
mod restored;
mod scale;
mod scenario;
mod server;
mod servers;
mod sessions;
mod statuses;
mod stock;
mod strangers;
mod subscriptions;
mod testnet;
mod three_times;
mod timeouts;
mod trades;
mod validators;
mod verification;
mod witnesses;
