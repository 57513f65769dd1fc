//! Metrics in the Prometheus text format, version 0.0.4.
//!
//! `prometheus-client` writes the OpenMetrics format. This module omits that format's `# EOF` marker, and adjusts the
//! lines that have a different meaning in the text format.

use axum::http::Method;
use medproof_basics::{code::Code, log_queue};
use medproof_consensus::PeerConnection;
use medproof_ledger::health::{NetworkHealth, PeerHealth};
pub use medproof_pharmacy::queries::status::types::GaugeSample;
use medproof_pharmacy::queries::status::types::{NodeWarning, WarningSeverity};
use prometheus_client::{
    encoding::text::encode_registry,
    metrics::{
        counter::{ConstCounter, Counter},
        family::Family,
        gauge::{self, ConstGauge},
        histogram::Histogram,
    },
    registry::Registry,
};
use std::{sync::atomic::AtomicU64, time::Duration};

/// Request counts and durations, by method and path pattern.
#[derive(Debug)]
pub struct Metrics {
    requests: Family<Labels, Counter>,
    durations: Family<Labels, Histogram>,
}

type Labels = Vec<(&'static str, String)>;

impl Default for Metrics {
    fn default() -> Self {
        Self {
            requests: Family::default(),
            durations: Family::new_with_constructor(|| Histogram::new(BUCKETS_SECONDS)),
        }
    }
}

impl Metrics {
    /// Records one request to the endpoint with this path pattern.
    pub fn count(&self, method: &Method, path: &str, status: u16, took: Duration) {
        // Group unknown methods as "other" to bound label cardinality.
        let method = if matches!(*method, Method::GET | Method::POST | Method::HEAD | Method::OPTIONS) {
            method.as_str()
        } else {
            "other"
        };
        let mut labels = vec![label("method", method), label("path", path)];
        self.durations.get_or_create(&labels).observe(took.as_secs_f64());
        labels.push(("status", status.to_string()));
        self.requests.get_or_create(&labels).inc();
    }

    /// Encodes `gauges` and the request metrics as text.
    pub fn render(&self, gauges: &[GaugeSample]) -> String {
        let mut registry = Registry::with_prefix("medproof");
        for gauge in gauges {
            // Strip the final full stop from the help text, because the registry adds its own.
            registry.register(gauge.name, gauge.about.trim_end_matches('.'), ConstGauge::new(saturate(gauge.value)));
        }
        registry.register("http_requests", "Number of requests", self.requests.clone());
        registry.register("http_seconds", "Request duration", self.durations.clone());
        encode(&registry)
            // The text format requires the counter's `_total` suffix in the HELP and TYPE lines too.
            .replace(" medproof_http_requests ", " medproof_http_requests_total ")
            // Write whole-number bucket bounds without `.0`. Prometheus 2 compares the bounds as text, so it would
            // treat `1.0` and `1` as different series.
            .replace("le=\"1.0\"", "le=\"1\"")
            .replace("le=\"5.0\"", "le=\"5\"")
    }
}

/// Encodes the metrics of each node in the network as text.
pub(crate) fn render_peers(nodes: &[PeerHealth]) -> String {
    let mut registry = Registry::with_prefix("medproof_peer");
    let mut register = |name: &str, help: &str, value: fn(&PeerHealth) -> Option<u64>| {
        let family = Family::<Labels, gauge::Gauge>::default();
        for (node, value) in nodes.iter().filter_map(|node| Some((node, value(node)?))) {
            family.get_or_create(&peer_labels(node)).set(saturate(value));
        }
        registry.register(name, help, family);
    };
    register("up", "1 if the node reports", |node| Some(node.height.is_some().into()));
    register("votes", "1 if the validator counts towards the quorum", |node| {
        (node.power > 0).then(|| node.votes.into())
    });
    register("height", "The node's newest block", |node| node.height);
    register("lag_blocks", "Number of blocks that the node is behind", |node| node.lag);

    let offsets = Family::<Labels, gauge::Gauge<f64, AtomicU64>>::default();
    let versions = Family::<Labels, gauge::Gauge>::default();
    for node in nodes {
        let mut labels = peer_labels(node);
        if let Some(offset_ms) = node.clock_ms {
            offsets.get_or_create(&labels).set(offset_ms as f64 / 1e3);
        }
        if let Some(version) = &node.version {
            labels.push(label("version", version));
            versions.get_or_create(&labels).set(1);
        }
    }
    registry.register("clock_offset_seconds", "The node's clock minus the validators' median", offsets);
    registry.register("info", "The node's software version", versions);
    encode(&registry)
}

/// Encodes the warnings, and the number of lost log lines, as text.
pub(crate) fn render_warnings(warnings: &[NodeWarning]) -> String {
    let active = Family::<Labels, gauge::Gauge>::default();
    for NodeWarning { check, severity, code, name, .. } in warnings {
        let severity = if *severity == WarningSeverity::Error { "error" } else { "warning" };
        let labels = [("check", check.as_str()), ("code", code), ("severity", severity), ("member", name)];
        active.get_or_create(&labels.map(|(name, value)| label(name, value)).into()).set(1);
    }
    let mut registry = Registry::with_prefix("medproof");
    registry.register("warnings", "Number of active warnings", ConstGauge::new(saturate(warnings.len() as u64)));
    registry.register("warning", "1 for each active warning", active);
    registry.register("dropped_log_lines", "Log lines that were lost", ConstCounter::new(log_queue::dropped_lines()));
    encode(&registry).replace(" medproof_dropped_log_lines ", " medproof_dropped_log_lines_total ")
}

/// Encodes the metrics of the links between nodes as text.
pub(crate) fn render_links(network: &NetworkHealth, connections: &[PeerConnection]) -> String {
    let [up, votes] = [(); 2].map(|()| Family::<Labels, gauge::Gauge>::default());
    for node in network.nodes.iter().filter(|node| !node.own) {
        let link = connections.iter().find(|link| link.name.to_string().starts_with(&node.id));
        up.get_or_create(&peer_labels(node)).set(link.is_some_and(|link| !link.is_unsubscribed).into());
        votes.get_or_create(&peer_labels(node)).set(link.map_or(0, |link| saturate(link.traffic.votes)));
    }
    let behind = network.findings.iter().filter(|found| found.code == Code::NodePeerOneRoute.as_str()).count();
    let behind = ConstGauge::new(saturate(behind as u64));
    let mut registry = Registry::with_prefix("medproof");
    registry.register("peer_link_up", "1 if this node sends its votes directly to that node", up);
    registry.register("peer_link_votes", "Votes received over the current connection to that node", votes);
    registry.register("validators_behind_one_member", "Validators that are reachable only through one member", behind);
    encode(&registry)
}

fn peer_labels(node: &PeerHealth) -> Labels {
    vec![label("node", &node.id), label("member", &node.name)]
}

fn label(name: &'static str, value: &str) -> (&'static str, String) {
    (name, value.into())
}

/// Converts `value` for a gauge, capping it at `i64::MAX`. The encoder would wrap larger numbers, and fail on
/// `u64::MAX`.
fn saturate(value: u64) -> i64 {
    i64::try_from(value).unwrap_or(i64::MAX)
}

fn encode(registry: &Registry) -> String {
    let mut text = String::new();
    // Writing to a string cannot fail.
    let _ = encode_registry(&mut text, registry);
    text
}

/// Upper bounds of the request duration histogram.
const BUCKETS_SECONDS: [f64; 10] = [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.3, 1.0, 5.0];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_are_counted_per_endpoint_with_cumulative_buckets() {
        let metrics = Metrics::default();
        metrics.count(&Method::GET, "/v1/proofs", 200, Duration::from_millis(3));
        metrics.count(&Method::GET, "/v1/proofs", 200, Duration::from_secs(60));
        metrics.count(&Method::GET, "/v1/proofs", 429, Duration::from_micros(10));
        let text = metrics.render(&[GaugeSample { name: "height", about: "The newest height.", value: 7 }]);
        assert!(!text.contains("# EOF"), "peer metrics follow this text");
        for line in [
            "# HELP medproof_height The newest height.",
            "medproof_height 7",
            "# TYPE medproof_http_requests_total counter",
            "medproof_http_seconds_bucket{le=\"1\",method=\"GET\",path=\"/v1/proofs\"} 2",
            "medproof_http_seconds_bucket{le=\"5\",method=\"GET\",path=\"/v1/proofs\"} 2",
            "medproof_http_requests_total{method=\"GET\",path=\"/v1/proofs\",status=\"200\"} 2",
            "medproof_http_seconds_bucket{le=\"0.001\",method=\"GET\",path=\"/v1/proofs\"} 1",
            "medproof_http_seconds_bucket{le=\"0.005\",method=\"GET\",path=\"/v1/proofs\"} 2",
            "medproof_http_seconds_bucket{le=\"+Inf\",method=\"GET\",path=\"/v1/proofs\"} 3",
            "medproof_http_seconds_count{method=\"GET\",path=\"/v1/proofs\"} 3",
        ] {
            assert!(text.lines().any(|found| found == line), "{line}\n{text}");
        }
    }
}
