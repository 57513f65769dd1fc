//! Health checks and metrics for operators.

use crate::{
    api::problem::Problem,
    http::{
        app_state::SharedState,
        metrics::{self, GaugeSample},
        request::RequestContext,
        response,
    },
    public::types::chain::LivenessResponse,
    status::service::{self, age, network},
};
use axum::{extract::State, response::Response};
use medproof_basics::{clock::Clock, messages::Language};

/// Reports that the process is running.
pub(crate) async fn live() -> Response {
    response::json(&LivenessResponse { status: "live".into() })
}

/// Reports whether the node is ready: the store is readable, the newest header is recent, and the clock agrees with the
/// other nodes.
///
/// The node stays ready if it has only lost the validator quorum, because its proofs stay fresh for minutes and it can
/// queue dispensing events.
pub(crate) async fn ready(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&service::readiness(&app, app.auth().clock.now(), context.language)?))
}

/// Reports block, disk and backup status for administrators.
pub(crate) async fn node(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&service::node_health(&app, app.auth().clock.now(), context.language)?))
}

/// Returns the metrics in Prometheus format.
pub(crate) async fn metrics(State(app): State<SharedState>) -> Result<Response, Problem> {
    let ((header, log_size), now) = (service::chain_head(&app.node)?, app.auth().clock.now());
    let network = network::health(&app.node, &app.witnesses, Language::English)?;
    let mut gauges = vec![
        GaugeSample { name: "quorum", about: "1 if enough validators vote.", value: network.quorum.into() },
        GaugeSample {
            name: "witness_faults",
            about: "Witnesses that do not cosign.",
            value: app.witnesses.errors(log_size).len() as u64,
        },
        GaugeSample {
            name: "servers_late",
            about: "Databases and object stores that are away or behind.",
            value: app.node.lags().filter(|lag| lag.is_late()).count() as u64,
        },
        GaugeSample { name: "height", about: "The newest height.", value: header.height().0 },
        GaugeSample { name: "header_age_ms", about: "Age of the newest header.", value: age(now, header.time()) },
        GaugeSample { name: "log_entries", about: "Events since the beginning.", value: log_size.0 },
        GaugeSample {
            name: "pool_events",
            about: "Events that wait for a block.",
            value: app.node.ledger().pool().len() as u64,
        },
        GaugeSample { name: "audit_entries", about: "Entries of the audit log.", value: app.auth().audit.head().count },
        GaugeSample { name: "clock_ms", about: "What the node takes for now.", value: now.0 },
        GaugeSample { name: "wall_clock_ms", about: "What the machine takes for now.", value: Clock::wall().now().0 },
    ];
    if let Some(database) = app.node.database() {
        gauges.push(GaugeSample {
            name: "postgres_height",
            about: "The newest block in PostgreSQL.",
            value: database.lag.height().0,
        });
    }
    if let Some(archive) = app.node.archive() {
        gauges.push(GaugeSample {
            name: "objects_height",
            about: "The newest block in object storage.",
            value: archive.lag.height().0,
        });
    }
    let text = app.auth().metrics.render(&gauges) + &metrics::render_peers(&network.nodes);
    Ok(response::bytes(text.into_bytes(), "text/plain; version=0.0.4; charset=utf-8"))
}
