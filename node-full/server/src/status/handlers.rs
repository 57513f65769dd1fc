//! Health checks and metrics for operators.

use crate::http::{app_state::SharedState, metrics, query::Query, request::RequestContext, response};
use axum::{Extension, extract::State, response::Response};
use medproof_basics::messages::Language;
use medproof_pharmacy::queries::{
    public::types::chain::LivenessResponse,
    status::{
        service,
        service::{gauges, network, warnings},
        types::{NodeHealthResponse, NodeWarnings},
    },
};
use medproof_platform::{api::problem::Problem, tls::TlsCertificate};
use schemars::JsonSchema;
use serde::Deserialize;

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
    Ok(response::json(&service::readiness(&app.node, &app.witnesses, app.auth().clock.now(), context.language)?))
}

/// Reports block, disk and backup status, and the warnings, for administrators.
pub(crate) async fn node(
    State(app): State<SharedState>,
    certificate: Certificate,
    context: RequestContext,
) -> Result<Response, Problem> {
    let health = service::node_health(&app.node, &app.witnesses, context.language)?;
    let warnings = warnings::of_running_node(&app.node, &app.witnesses, certificate.as_deref(), context.language);
    Ok(response::json(&NodeHealthResponse { health, warnings }))
}

/// Lists the warnings for commands and monitors on this machine.
pub(crate) async fn warnings(
    State(app): State<SharedState>,
    certificate: Certificate,
    context: RequestContext,
) -> Response {
    let warnings = warnings::of_running_node(&app.node, &app.witnesses, certificate.as_deref(), context.language);
    response::json(&NodeWarnings { warnings })
}

/// The choice of metrics.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct MetricsParams {
    /// `false` leaves out the gauges in milliseconds.
    deprecated: Option<bool>,
}

/// Returns the metrics in Prometheus format.
pub(crate) async fn metrics(
    State(app): State<SharedState>,
    certificate: Certificate,
    query: Query<MetricsParams>,
) -> Result<Response, Problem> {
    let network = network::health(&app.node, &app.witnesses, Language::English)?;
    let warnings = warnings::of_running_node(&app.node, &app.witnesses, certificate.as_deref(), Language::English);
    let mut gauges = gauges::of_chain(&app.node, &app.audit, &app.witnesses, &network)?;
    gauges.extend(gauges::of_upkeep(&app.node, certificate.as_deref()));
    if query.deprecated.unwrap_or(true) {
        gauges.extend(gauges::deprecated(&app.node)?);
    }
    let text = app.auth().metrics.render(&gauges) + &metrics::render_peers(&network.nodes);
    let text = text + &metrics::render_warnings(&warnings);
    let text = text + &metrics::render_links(&network, &network::connections(&app.node).await);
    Ok(response::bytes(text.into_bytes(), "text/plain; version=0.0.4; charset=utf-8"))
}

/// The API's certificate, if it has TLS.
type Certificate = Option<Extension<TlsCertificate>>;
