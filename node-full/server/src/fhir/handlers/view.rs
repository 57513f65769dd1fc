//! The FHIR structures used in responses.

use super::response::set;
use medproof_basics::clock;
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_records::{AccessAction, AccessLogEntry, ResourceId, SearchResults, StoredResource};
use serde::Serialize;
use serde_json::{Value, json};

/// A `searchset` bundle.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct SearchBundle<'a> {
    resource_type: &'static str,
    #[serde(rename = "type")]
    kind: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    total: Option<usize>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    link: Vec<Value>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    entry: Vec<SearchEntry<'a>>,
}

#[derive(Serialize)]
struct SearchEntry<'a> {
    resource: &'a StoredResource,
    search: Value,
}

/// Builds a bundle from search results and links.
pub(super) fn bundle(found: &SearchResults, link: Vec<Value>) -> SearchBundle<'_> {
    let entry =
        found.kept.iter().map(|resource| SearchEntry { resource, search: json!({ "mode": "match" }) }).collect();
    SearchBundle { resource_type: "Bundle", kind: "searchset", total: found.total, link, entry }
}

/// Builds a bundle link.
pub(super) fn link(relation: &str, url: String) -> Value {
    json!({ "relation": relation, "url": url })
}

/// Builds a bundle of R4 `AuditEvent`s from a patient's access log.
pub(super) fn audit_events(
    accesses: &[AccessLogEntry],
    patient: ResourceId,
    observer: MemberId,
    links: Vec<Value>,
) -> Value {
    let entry = accesses.iter().map(|access| json!({ "resource": audit_event(access, patient, observer) }));
    let mut bundle = json!({ "resourceType": "Bundle", "type": "searchset" });
    for (name, list) in [("entry", entry.collect::<Vec<Value>>()), ("link", links)] {
        // FHIR does not allow empty lists.
        if !list.is_empty() {
            set(&mut bundle, name, list);
        }
    }
    bundle
}

fn audit_event(access: &AccessLogEntry, patient: ResourceId, observer: MemberId) -> Value {
    let (action, interaction) = match access.deed {
        AccessAction::Create => ("C", "create"),
        AccessAction::Update => ("U", "update"),
        AccessAction::Disclose => ("E", "operation"),
        AccessAction::Read => ("R", "read"),
    };
    let (resource, system, interaction) = match access.resource.split_once("/$") {
        Some((other_patient, operation)) => (other_patient, LIFECYCLE_EVENTS, operation),
        None => (access.resource.as_str(), INTERACTIONS, interaction),
    };
    let mut event = json!({
        "resourceType": "AuditEvent",
        "type": { "system": "http://terminology.hl7.org/CodeSystem/audit-event-type", "code": "rest" },
        "subtype": [{ "system": system, "code": interaction }],
        "action": action,
        "recorded": clock::format_time(UnixMillis(access.time_ms)),
        "outcome": "0",
        "agent": [{ "who": { "identifier": { "value": access.subject } }, "requestor": true }],
        "source": { "observer": { "display": format!("member {}", observer.0) } },
        "entity": [
            { "what": { "reference": resource } },
            { "what": { "reference": format!("Patient/{patient}") } },
        ],
    });
    if !access.purpose.is_empty() {
        let coding = json!([{ "coding": [{ "system": PURPOSES, "code": access.purpose }] }]);
        set(&mut event, "purposeOfEvent", coding);
    }
    event
}

const INTERACTIONS: &str = "http://hl7.org/fhir/restful-interaction";
const LIFECYCLE_EVENTS: &str = "http://terminology.hl7.org/CodeSystem/iso-21089-lifecycle";
const PURPOSES: &str = "http://terminology.hl7.org/CodeSystem/v3-ActReason";
