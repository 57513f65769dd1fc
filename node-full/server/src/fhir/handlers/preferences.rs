//! The client's response preferences, and the host name that it uses for this node.

use crate::http::{app_state::SharedState, handler::ReadsQuery, response::JSON};
use axum::{
    extract::FromRequestParts,
    http::{HeaderMap, HeaderName, header, request::Parts},
};
use medproof_platform::api::problem::Problem;
use medproof_records::rewrite_references;

/// The values of the `Accept`, `Prefer` and `Host` headers.
#[derive(Clone, Debug)]
pub(crate) struct ClientPreferences {
    accept: String,
    prefer: String,
    /// The host and port as sent by the client.
    host: Option<String>,
    is_encrypted: bool,
}

impl ReadsQuery for ClientPreferences {}

impl FromRequestParts<SharedState> for ClientPreferences {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, app: &SharedState) -> Result<Self, Problem> {
        let host = Some(join_header_values(&parts.headers, &header::HOST)).filter(|host| !host.is_empty());
        let api = &app.node.config().api;
        Ok(Self {
            accept: join_header_values(&parts.headers, &header::ACCEPT),
            prefer: join_header_values(&parts.headers, &PREFER),
            // HTTP/2 carries the host in the URI.
            host: host.or_else(|| parts.uri.authority().map(ToString::to_string)),
            is_encrypted: api.tls_certificate.is_some() || api.behind_proxy,
        })
    }
}

impl ClientPreferences {
    /// Returns true if unknown parameters must be rejected.
    pub(super) fn is_strict(&self) -> bool {
        self.prefers("handling=strict")
    }

    /// Returns true if the client wants the written resource in the response. This is the default for FHIR clients.
    pub(super) fn wants_resource(&self) -> bool {
        self.prefers("return=representation") || (self.accept.contains("fhir") && !self.prefer.contains("return="))
    }

    /// Returns true if the client does not want to wait for long work.
    pub(super) fn is_async(&self) -> bool {
        self.prefers("respond-async")
    }

    /// Returns true if the client asks for plain JSON, as MedProof's own clients do.
    pub(super) fn is_plain(&self) -> bool {
        self.accept == JSON
    }

    /// Returns the absolute URL of `path` on the host that the client used. Returns `path` unchanged if the host is
    /// unknown or the client asks for plain JSON.
    pub(super) fn url_for(&self, path: &str) -> String {
        let scheme = if self.is_encrypted { "https" } else { "http" };
        match &self.host {
            Some(host) if !self.is_plain() => format!("{scheme}://{host}{path}"),
            _ => path.to_owned(),
        }
    }

    /// Rewrites absolute references to this node as relative ones: `Patient/ID`.
    pub(super) fn with_relative_references(&self, document: &str) -> String {
        let Some(host) = &self.host else { return document.to_owned() };
        rewrite_references(document, |reference| {
            let (scheme, rest) = reference.split_once("://")?;
            let path = rest.strip_prefix(host.as_str())?.strip_prefix("/fhir/")?;
            ["http", "https"].contains(&scheme).then(|| path.to_owned())
        })
    }

    fn prefers(&self, preference: &str) -> bool {
        self.prefer.split([',', ';']).any(|value| value.trim().eq_ignore_ascii_case(preference))
    }
}

/// Joins all values of a header with commas.
fn join_header_values(headers: &HeaderMap, name: &HeaderName) -> String {
    let values = headers.get_all(name).iter().filter_map(|value| value.to_str().ok());
    values.collect::<Vec<_>>().join(",")
}

/// The `Prefer` request header (RFC 7240).
const PREFER: HeaderName = HeaderName::from_static("prefer");

#[cfg(test)]
mod tests {
    use super::*;

    fn preferences(accept: &str, prefer: &str) -> ClientPreferences {
        ClientPreferences {
            accept: accept.into(),
            prefer: prefer.into(),
            host: Some("node:7410".into()),
            is_encrypted: false,
        }
    }

    #[test]
    fn fhir_clients_get_the_written_resource_by_default() {
        let wants = |accept, prefer| preferences(accept, prefer).wants_resource();
        assert!(wants("*/*", "handling=strict; return=representation") && wants("application/fhir+json", ""));
        assert!(!wants("application/fhir+json", "return=minimal") && !wants("application/json", ""));
        assert!(
            preferences("", "return=minimal,handling=strict").is_strict()
                && !preferences("", "handling=lenient").is_strict()
        );
    }

    #[test]
    fn references_to_this_node_become_relative() {
        let written = |reference: &str| format!(r#"{{"subject":{{"reference":"{reference}"}}}}"#);
        for (from, to) in [
            ("http://node:7410/fhir/Patient/1", "Patient/1"),
            ("https://node:7410/fhir/Patient/1", "Patient/1"),
            ("http://other/fhir/Patient/1", "http://other/fhir/Patient/1"),
            ("urn:uuid:1", "urn:uuid:1"),
        ] {
            assert_eq!(preferences("", "").with_relative_references(&written(from)), written(to));
        }
        assert_eq!(preferences("*/*", "").url_for("/fhir/Patient"), "http://node:7410/fhir/Patient");
        assert_eq!(preferences(JSON, "").url_for("/fhir/Patient"), "/fhir/Patient");
    }
}
