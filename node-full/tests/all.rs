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
mod audit_entries;
mod audit_members;
mod backup_paths;
mod bulk;
mod bulk_cli;
mod capture;
mod capture_crashes;
mod cases;
mod catalogue;
mod cli;
mod cli_fixture;
mod cli_messages;
mod cold_chain;
mod contract_blocks;
mod contract_chain;
mod contract_cli;
mod contract_manual;
mod contract_proofs;
mod contracts;
mod demo;
mod demo_pharmacy;
mod dispensing;
mod dispensing_kills;
mod epcis;
mod epcis_cases;
mod epcis_documents;
mod epcis_endpoints;
mod epcis_partners;
mod epcis_suite;
mod expansion;
mod explorer;
mod extremes;
mod fhir;
mod fhir_bundles;
mod fhir_cases;
mod fhir_conditions;
mod fhir_encodings;
mod flipped;
mod founding;
mod goods;
mod goods_in;
mod hidden_characters;
mod http;
mod idempotency;
mod item_details;
mod killed;
mod labels;
mod lists;
mod lists_cli;
mod log_levels;
mod logger_files;
mod login_quota;
mod manual;
mod memory;
mod mistakes;
mod network_faults;
mod node_contracts;
mod notices;
mod one_node;
mod openid;
mod operate_page;
mod operations;
mod orders;
mod outbox;
mod pack_sizes;
mod packing_line;
mod patient_merge;
mod patients;
mod proposals;
mod readings;
mod recall_notices;
mod recall_progress;
mod released;
mod reports;
mod restored;
mod rng;
mod scale;
mod scanner_errors;
mod scenario;
mod search;
mod server;
mod servers;
mod sessions;
mod setup;
mod shell_help;
mod statuses;
mod stock;
mod stock_balance;
mod stock_model;
mod stocktakes;
mod subscriptions;
mod supply_chain;
mod suspects;
mod test_node;
mod testnet;
mod timeouts;
mod trades;
mod vaccines;
mod validators;
mod verification;
mod ward;
mod witnesses;
