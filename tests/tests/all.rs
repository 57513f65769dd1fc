//! Integration tests of `medproof-core`, built as one binary so that they link once and run in parallel.

mod answer;
mod answer_batches;
mod answer_listed;
mod api;
mod benchmark_chart;
mod client_absence;
mod client_basic;
mod client_bucket;
mod client_certificate;
mod client_fork;
mod client_freshness;
mod client_handover;
mod client_history;
mod client_malformed;
mod client_many;
mod client_memory;
mod client_required;
mod client_required_qr;
mod client_safety;
mod client_single_reading;
mod client_support;
mod client_upgrade;
mod decoders;
mod format_page;
mod fuzz_seeds;
mod inquiry;
mod liar;
mod log_reference;
mod messages;
mod pages;
mod plain;
mod released;
mod scan_faults;
mod scan_kinds;
mod scan_properties;
mod scan_suite;
mod scan_text;
mod seeded_encodings;
mod state_alloc;
mod state_encoding;
mod state_examples;
mod state_forged;
mod state_large;
mod state_nomt;
mod state_simulate;
mod story;
mod structure;
mod suite_ed25519;
mod suite_gs1;
mod suite_merkle;

use medproof_tests::allocation::CountingAllocator;

/// The global allocator. It counts allocations per thread, so that parallel tests do not affect each other.
#[global_allocator]
static ALLOCATOR: CountingAllocator = CountingAllocator;
