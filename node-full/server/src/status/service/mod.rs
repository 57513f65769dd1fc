//! Readiness and health of this node.

pub mod network;

use crate::{
    api::problem::Problem, public::types::chain::ReadinessResponse, services::Services, status::types::NodeHealth,
};
use medproof_basics::{code::Code, error::NodeError, messages::Language};
use medproof_core::{
    header::{Header, Height, UnixMillis},
    log::TreeSize,
};
use medproof_ledger::{backup, chain::tip, node::Node};

/// Checks that the newest block is recent and that the node's clock agrees with its peers.
pub(crate) fn readiness(
    services: &Services,
    now: UnixMillis,
    language: Language,
) -> Result<ReadinessResponse, Problem> {
    let header = tip(&services.node.view())?.clone();
    let age_ms = age(now, header.time());
    let network = network::health(&services.node, &services.witnesses, language)?;
    if network.is_own_clock_off() || is_late(&services.node, age_ms)? {
        let code = if network.is_own_clock_off() { Code::NodeClock } else { Code::NodeNotReady };
        return Err(Problem::new(code)
            .extra("age_ms", age_ms)
            .extra("network", serde_json::json!(network))
            .retry_after_s(5));
    }
    Ok(ReadinessResponse { status: "ready".into(), height: header.height().0, age_ms, network })
}

/// Reports on blocks, disk space and backups.
pub(crate) fn node_health(services: &Services, now: UnixMillis, language: Language) -> Result<NodeHealth, Problem> {
    let (view, file) = (services.node.view(), services.node.folder().store());
    let header = tip(&view)?;
    let lost = |cause: &std::io::Error| Problem::from(NodeError::file(&file, cause));
    let size = std::fs::metadata(&file).map_err(|cause| lost(&cause))?.len();
    let disk = rustix::fs::statvfs(&file).map_err(|cause| lost(&cause.into()))?;
    let backup = backup::last(&*services.rows)?;
    let began = || view.header(Height(0)).map(|first| first.map_or(now, |first| first.time()));
    let since = backup.map_or_else(began, Ok).map_err(NodeError::from)?;
    Ok(NodeHealth {
        version: env!("CARGO_PKG_VERSION").into(),
        height: header.height().0,
        time_ms: header.time().0,
        late: is_late(&services.node, age(now, header.time()))?,
        waiting: services.node.ledger().pool().len(),
        ledger_bytes: size,
        free_bytes: disk.f_bavail * disk.f_frsize,
        backup_ms: backup.map(|time| time.0),
        days_without_backup: age(now, since) / DAY_MS,
        network: network::health(&services.node, &services.witnesses, language)?,
    })
}

/// Returns the newest header and the size of the event log, both from one snapshot.
pub(crate) fn chain_head(node: &Node) -> Result<(Header, TreeSize), Problem> {
    let view = node.view();
    Ok((tip(&view)?.clone(), view.log_size()))
}

/// Returns true if the next block is overdue, given that the newest block is `age_ms` old.
pub(crate) fn is_late(node: &Node, age_ms: u64) -> Result<bool, Problem> {
    let parameters = node.ledger().parameters(&node.view())?;
    Ok(age_ms > u64::from(parameters.heartbeat_ms) * MAX_MISSED_HEARTBEATS + SLACK_MS)
}

/// Returns the milliseconds from `time` to `now`, or zero if `time` is in the future.
pub(crate) const fn age(now: UnixMillis, time: UnixMillis) -> u64 {
    now.0.saturating_sub(time.0)
}

/// A block is overdue after this many missed heartbeats.
const MAX_MISSED_HEARTBEATS: u64 = 3;
const SLACK_MS: u64 = 10_000;
const DAY_MS: u64 = 86_400_000;
