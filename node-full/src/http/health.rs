//! Whether the node is well, for those who run it.

use super::{
    answer,
    app_state::{AppState, Shared},
    ask::Asked,
    metrics::{self, Gauge},
};
use crate::{
    api::{
        chain::{Live, Ready},
        code::Code,
        fault::Fault,
        health::NodeHealth,
        messages::Language,
        problem::Problem,
    },
    ledger::{chain::tip, clock::Clock, copies},
    service::network,
};
use axum::{extract::State, response::Response};
use medproof_core::header::{Height, UnixMillis};

/// The program runs.
pub(super) async fn live() -> Response {
    answer::json(&Live { status: "live".into() })
}

/// The node can be read, and its newest header is not old: heartbeats come. Its clock agrees with the others.
///
/// A lost quorum alone leaves it ready: its proofs stay fresh for minutes, and it keeps what is dispensed.
pub(super) async fn ready(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let header = tip(&app.node.view())?.clone();
    let age_ms = age(app.gate.clock.now(), header.time());
    let network = network::health(&app.node, &app.witnesses, asked.language)?;
    if network.is_own_clock_off() || is_late(&app, age_ms)? {
        let code = if network.is_own_clock_off() { Code::NodeClock } else { Code::NodeNotReady };
        return Err(Problem::new(code)
            .extra("age_ms", age_ms)
            .extra("network", serde_json::json!(network))
            .retry_after_s(5));
    }
    Ok(answer::json(&Ready { status: "ready".into(), height: header.height().0, age_ms, network }))
}

/// What an administrator looks at: blocks, disk and backup.
pub(super) async fn node(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let (view, now, file) = (app.node.view(), app.gate.clock.now(), app.node.folder().store());
    let header = tip(&view)?;
    let lost = |cause: &std::io::Error| Problem::from(Fault::file(&file, cause));
    let size = std::fs::metadata(&file).map_err(|cause| lost(&cause))?.len();
    let disk = rustix::fs::statvfs(&file).map_err(|cause| lost(&cause.into()))?;
    let backup = copies::last(&*app.rows)?;
    let began = || view.header(Height(0)).map(|first| first.map_or(now, |first| first.time()));
    let since = backup.map_or_else(began, Ok).map_err(Fault::from)?;
    Ok(answer::json(&NodeHealth {
        version: env!("CARGO_PKG_VERSION").into(),
        height: header.height().0,
        time_ms: header.time().0,
        late: is_late(&app, age(now, header.time()))?,
        waiting: app.node.ledger().pool().len(),
        ledger_bytes: size,
        free_bytes: disk.f_bavail * disk.f_frsize,
        backup_ms: backup.map(|time| time.0),
        days_without_backup: age(now, since) / DAY_MS,
        network: network::health(&app.node, &app.witnesses, asked.language)?,
    }))
}

/// Returns true if the next block is overdue when the newest one has this age.
pub(super) fn is_late(app: &AppState, age_ms: u64) -> Result<bool, Problem> {
    let parameters = app.node.ledger().parameters(&app.node.view())?;
    Ok(age_ms > u64::from(parameters.heartbeat_ms) * HEARTBEATS + SLACK_MS)
}

/// Figures.
pub(super) async fn metrics(State(app): State<Shared>) -> Result<Response, Problem> {
    let view = app.node.view();
    let (header, now) = (tip(&view)?.clone(), app.gate.clock.now());
    let network = network::health(&app.node, &app.witnesses, Language::English)?;
    let mut gauges = vec![
        Gauge { name: "quorum", about: "1 if enough validators vote.", value: network.quorum.into() },
        Gauge {
            name: "witness_faults",
            about: "Witnesses that do not cosign.",
            value: app.witnesses.faults(view.log_size()).len() as u64,
        },
        Gauge {
            name: "servers_late",
            about: "Databases and object stores that are away or behind.",
            value: app.node.lags().filter(|lag| lag.is_late()).count() as u64,
        },
        Gauge { name: "height", about: "The newest height.", value: header.height().0 },
        Gauge { name: "header_age_ms", about: "Age of the newest header.", value: age(now, header.time()) },
        Gauge { name: "log_entries", about: "Events since the beginning.", value: view.log_size().0 },
        Gauge {
            name: "pool_events",
            about: "Events that wait for a block.",
            value: app.node.ledger().pool().len() as u64,
        },
        Gauge { name: "audit_entries", about: "Entries of the audit log.", value: app.gate.audit.head().count },
        Gauge { name: "clock_ms", about: "What the node takes for now.", value: now.0 },
        Gauge { name: "wall_clock_ms", about: "What the machine takes for now.", value: Clock::wall().now().0 },
    ];
    if let Some(database) = app.node.database() {
        gauges.push(Gauge {
            name: "postgres_height",
            about: "The newest block in PostgreSQL.",
            value: database.lag.height().0,
        });
    }
    if let Some(archive) = app.node.archive() {
        gauges.push(Gauge {
            name: "objects_height",
            about: "The newest block in object storage.",
            value: archive.lag.height().0,
        });
    }
    let text = app.gate.metrics.render(&gauges) + &metrics::peers(&network.nodes);
    Ok(answer::bytes(text.into_bytes(), "text/plain; version=0.0.4; charset=utf-8"))
}

const fn age(now: UnixMillis, time: UnixMillis) -> u64 {
    now.0.saturating_sub(time.0)
}

/// After so many heartbeats without a header something is wrong.
const HEARTBEATS: u64 = 3;
const SLACK_MS: u64 = 10_000;
const DAY_MS: u64 = 86_400_000;
