//! The names by which copies of an order are recognised, and by which other resources refer to it.
//!
//! A *key* is a prescription's number without case and spaces, or `id ` and a resource's ID on any server.

use super::{PAPER_SYSTEM, limits::items, wording::text};
use crate::FhirResource;
use medproof_basics::keyring::to_hex;
use medproof_core::coverage::narrow;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, BTreeSet};

/// The relations of one `MedicationRequest` to others.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[non_exhaustive]
pub struct OrderIdentity {
    /// The keys of its identifiers, its group identifier and its IDs.
    pub keys: BTreeSet<String>,
    /// The keys of its identifiers, by system.
    pub identifiers: BTreeMap<String, String>,
    /// The keys in `priorPrescription`.
    pub replaces: BTreeSet<String>,
    /// The keys of the prescriptions in `basedOn`.
    pub based_on: BTreeSet<String>,
    /// Whether it has a group identifier beside its own, which then names only this line.
    pub has_group: bool,
    /// The medicine's codes that an update has replaced.
    pub earlier_codes: BTreeSet<String>,
    /// A hash of its date, dosage and limits.
    pub terms: String,
    /// The sender's `meta.lastUpdated`.
    pub updated: Option<String>,
    /// Whether staff typed it from paper.
    pub is_typed: bool,
    /// The history of its updates.
    #[serde(default)]
    pub updates: OrderUpdates,
}

/// The facts that tell a new decision from an old message.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize)]
#[non_exhaustive]
pub struct OrderUpdates {
    /// Whether an earlier version was not active.
    pub was_inactive: bool,
    /// The sender's own `meta.lastUpdated` of this version, in Unix ms.
    pub stated_ms: Option<i64>,
    /// The latest `meta.lastUpdated` of any version, even if it was this node's own.
    pub newest_ms: Option<i64>,
}

impl OrderIdentity {
    /// Returns true if one system gives the two different identifiers.
    pub fn is_other_line(&self, other: &Self) -> bool {
        self.identifiers.iter().any(|(system, key)| other.identifiers.get(system).is_some_and(|other| other != key))
    }

    pub(super) fn new(request: &FhirResource, json: &Value) -> Self {
        let read = |it: &Value| Some((it.get("system").and_then(text).unwrap_or_default(), identifier_key(it)?));
        let identifiers: Vec<_> = json.get("identifier").map_or(&[][..], items).iter().filter_map(read).collect();
        let mut keys: BTreeSet<_> = identifiers.iter().map(|(_, key)| key.clone()).collect();
        let has_group = json.get("groupIdentifier").and_then(identifier_key).is_some_and(|key| keys.insert(key));
        keys.extend(request.own_id().map(id_key));
        let terms = request.elements().filter(|element| TERMS.iter().any(|name| element.path.starts_with(name)));
        let terms: BTreeSet<_> = terms.map(|element| (&element.path, &element.value)).collect();
        Self {
            keys,
            has_group,
            updates: OrderUpdates::default(),
            earlier_codes: BTreeSet::new(),
            identifiers: identifiers.into_iter().collect(),
            replaces: referenced(json, "priorPrescription"),
            based_on: referenced(json, "basedOn"),
            terms: to_hex(Sha256::digest(serde_json::json!(terms).to_string()).get(..8).unwrap_or_default()),
            updated: request.value("meta.lastUpdated").map(Into::into),
            is_typed: request.value("groupIdentifier.system") == Some(PAPER_SYSTEM),
        }
    }
}

/// Returns the keys of the prescriptions that the references in `element` name.
pub(super) fn referenced(resource: &Value, element: &str) -> BTreeSet<String> {
    let mut keys = BTreeSet::new();
    for reference in resource.get(element).map_or(&[][..], items) {
        let is_request = reference.get("type").and_then(text).is_none_or(|kind| kind.ends_with("MedicationRequest"));
        keys.extend(reference.get("identifier").filter(|_| is_request).and_then(identifier_key));
        let url = reference.get("reference").and_then(text).unwrap_or_default();
        keys.extend(url.split_once("MedicationRequest/").and_then(|(_, id)| id.split('/').next()).map(id_key));
        let search = form_urlencoded::parse(url.strip_prefix("MedicationRequest?").unwrap_or_default().as_bytes());
        let tokens = search.filter(|(name, _)| name == "identifier");
        keys.extend(tokens.filter_map(|(_, token)| token.rsplit('|').next().map(number_key)));
    }
    keys
}

pub(super) fn id_key(id: &str) -> String {
    format!("id {id}")
}

fn identifier_key(identifier: &Value) -> Option<String> {
    let value = identifier.get("value")?;
    Some(number_key(&text(value).unwrap_or_else(|| value.to_string())))
}

fn number_key(number: &str) -> String {
    number.chars().map(narrow).filter(|c| !c.is_whitespace()).flat_map(char::to_uppercase).collect()
}

const TERMS: [&str; 4] = ["authoredOn", "dispenseRequest", "dosageInstruction", "substitution"];
