//! The node's gauges, sampled at scrape time. A gauge without a value is left out.

use super::{
    age,
    warnings::{CheckInput, anchor_expiry, backup_age_ms, disk_usage},
};
use crate::queries::status::types::GaugeSample;
use medproof_basics::{clock::Clock, error::Result};
use medproof_ledger::{chain::tip, health::NetworkHealth, node::Node};
use medproof_platform::{audit::service::AuditLog, tls::TlsCertificate, witnesses::WitnessClient};

/// Samples the chain, the clocks and the replicas.
pub fn of_chain(
    node: &Node,
    audit: &AuditLog,
    witnesses: &WitnessClient,
    network: &NetworkHealth,
) -> Result<Vec<GaugeSample>> {
    let (node, view) = (node, node.view());
    let (header, now) = (tip(&view)?, node.clock().now());
    let witness_faults = witnesses.errors(view.log_size()).len() as u64;
    let servers_late = node.lags().filter(|lag| lag.is_late()).count() as u64;
    Ok(samples([
        ("quorum", "1 if enough validators vote", Some(network.quorum.into())),
        ("witness_faults", "Witnesses that do not cosign", Some(witness_faults)),
        ("servers_late", "Databases and object stores that are away or behind", Some(servers_late)),
        ("height", "The newest height", Some(header.height().0)),
        ("header_age_seconds", "Age of the newest header", Some(seconds(age(now, header.time())))),
        ("chain_ahead_seconds", "Lead of the newest header over the clock", Some(seconds(age(header.time(), now)))),
        ("log_entries", "Events since the beginning", Some(view.log_size().0)),
        ("pool_events", "Events that wait for a block", Some(node.ledger().pool().len() as u64)),
        ("audit_entries", "Entries of the audit log", Some(audit.head().count)),
        ("clock_seconds", "The node's Unix time", Some(seconds(now.0))),
        ("wall_clock_seconds", "The machine's Unix time", Some(seconds(Clock::wall().now().0))),
        ("postgres_height", "The newest block in PostgreSQL", node.database().map(|server| server.lag.height().0)),
        ("objects_height", "The newest block in object storage", node.archive().map(|server| server.lag.height().0)),
    ]))
}

/// Samples the figures behind the warnings. If one cannot be read, its check reports the error.
pub fn of_upkeep(node: &Node, certificate: Option<&TlsCertificate>) -> Vec<GaugeSample> {
    let input = CheckInput::of(node, certificate);
    let (free_bytes, ledger_bytes) = disk_usage(node.folder()).ok().unzip();
    let certificate_end = certificate.map(|certificate| seconds(certificate.validity().end.0));
    let anchor_end = anchor_expiry(&input).ok().map(|end| seconds(end.0));
    samples([
        ("disk_free_bytes", "Free space on the ledger's disk", free_bytes),
        ("ledger_bytes", "Size of the ledger file", ledger_bytes),
        ("backup_age_seconds", "Age of the last backup, or else of the chain", backup_age_ms(&input).ok().map(seconds)),
        ("certificate_expiry_timestamp_seconds", "End of the TLS certificate in use", certificate_end),
        ("anchor_expiry_timestamp_seconds", "End of the anchor that the pages use", anchor_end),
    ])
}

/// Samples the released gauges in milliseconds, whose names `promtool` objects to.
pub fn deprecated(node: &Node) -> Result<Vec<GaugeSample>> {
    let (newest, now) = (tip(&node.view())?.time(), node.clock().now());
    Ok(samples([
        ("header_age_ms", "Deprecated: use medproof_header_age_seconds", Some(age(now, newest))),
        ("clock_ms", "Deprecated: use medproof_clock_seconds", Some(now.0)),
        ("wall_clock_ms", "Deprecated: use medproof_wall_clock_seconds", Some(Clock::wall().now().0)),
    ]))
}

fn samples<const N: usize>(rows: [(&'static str, &'static str, Option<u64>); N]) -> Vec<GaugeSample> {
    rows.into_iter().filter_map(|(name, about, value)| Some(GaugeSample { name, about, value: value? })).collect()
}

const fn seconds(ms: u64) -> u64 {
    ms / 1_000
}
