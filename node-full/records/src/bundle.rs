//! FHIR bundles, which write patients and records either atomically (`transaction`) or independently (`batch`).
//!
//! Resources in a transaction refer to each other by the caller's `fullUrl` values. They are written in dependency
//! order, and the references are rewritten to this node's IDs.

use crate::{
    AccessContext, FhirResource, FhirResourceType, FhirSearch, PatientRecordStore, ResourceId, WriteResult, element,
    reference::rewrite_references, resource::expected_format, storage::RecordStoreState,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::hash::Digest;
use serde::Deserialize;
use serde_json::value::RawValue;
use sha2::{Digest as _, Sha256};
use std::collections::BTreeMap;

/// A FHIR `Bundle`: several resources in one request.
#[derive(Debug)]
pub struct FhirBundle {
    entries: Vec<FhirBundleEntry>,
    is_batch: bool,
}

/// One resource and the operation to perform on it.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct FhirBundleEntry {
    #[serde(default)]
    full_url: String,
    resource: Option<Box<RawValue>>,
    request: EntryRequest,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct EntryRequest {
    method: String,
    url: String,
    if_match: Option<String>,
    if_none_exist: Option<String>,
}

/// A map from each reference that the caller wrote to the stored resource's reference, such as `Patient/ID`.
type ReferenceMap = BTreeMap<String, String>;

impl FhirBundle {
    /// Reads a FHIR `Bundle` of type `transaction` or `batch`.
    pub fn read(text: &str) -> Result<Self> {
        let members = element::members(text)?;
        let find = |name: &str| members.iter().find(|(member, _)| member == name).map(|(_, value)| value.get());
        let word = |name| find(name).and_then(|value| serde_json::from_str::<String>(value).ok());
        if word("resourceType").as_deref() != Some("Bundle") {
            return Err(expected_format("resourceType", "Bundle"));
        }
        let is_batch = match word("type").as_deref() {
            Some("transaction") => false,
            Some("batch") => true,
            _ => return Err(expected_format("type", "transaction | batch")),
        };
        let entries: Vec<&RawValue> =
            find("entry").map_or(Ok(Vec::new()), serde_json::from_str).map_err(|_| invalid_element("entry"))?;
        if entries.len() > MAX_ENTRIES {
            return Err(NodeError::new(Code::RecordFields).with("most", MAX_ENTRIES));
        }
        let read = |(at, entry): (usize, &&RawValue)| {
            serde_json::from_str(entry.get())
                .map_err(|_| expected_format(&format!("entry[{at}]"), "resource, request.method, request.url"))
        };
        let entries = entries.iter().enumerate().map(read).collect::<Result<_>>()?;
        Ok(Self { entries, is_batch })
    }

    /// Returns true if the entries are processed independently.
    pub const fn is_batch(&self) -> bool {
        self.is_batch
    }

    /// Returns the number of entries.
    pub const fn len(&self) -> usize {
        self.entries.len()
    }

    /// Returns true if there are no entries.
    pub const fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Returns the URL of a GET entry, such as `Patient/ID` or `Patient?name=li`.
    pub fn query_url(&self, at: usize) -> Option<&str> {
        let request = &self.entries.get(at)?.request;
        (request.method == "GET").then_some(request.url.as_str())
    }

    /// Returns the entries with their indexes, in dependency order: an entry comes after any entries that it can
    /// reference.
    fn in_order(&self) -> Vec<(usize, &FhirBundleEntry)> {
        let mut entries: Vec<_> = self.entries.iter().enumerate().collect();
        entries.sort_by_key(|(_, entry)| match entry.kind() {
            Some(FhirResourceType::Patient) => 0,
            Some(FhirResourceType::Medication) => 1,
            _ => 2,
        });
        entries
    }
}

impl PatientRecordStore {
    /// Writes all resources of a transaction atomically, and returns them in the bundle's order.
    pub fn transact(
        &self,
        context: AccessContext<'_>,
        request_id: &Digest,
        bundle: &FhirBundle,
    ) -> Result<Vec<WriteResult>> {
        self.write_atomically(context, request_id, bundle.in_order())
    }

    /// Writes the resource of one entry.
    pub fn write_one(
        &self,
        context: AccessContext<'_>,
        request_id: &Digest,
        bundle: &FhirBundle,
        at: usize,
    ) -> Result<WriteResult> {
        let entry = bundle.entries.get(at).map(|entry| (at, entry));
        let written = self.write_atomically(context, request_id, entry.into_iter().collect())?;
        written.into_iter().next().ok_or_else(|| invalid_element("entry"))
    }

    fn write_atomically(
        &self,
        context: AccessContext<'_>,
        request_id: &Digest,
        entries: Vec<(usize, &FhirBundleEntry)>,
    ) -> Result<Vec<WriteResult>> {
        let mut storage = self.lock()?;
        let staged = self.rows.begin();
        storage.begin();
        let done = self.write_entries(&mut storage, context, request_id, entries);
        let done = done.and_then(|done| staged.commit().map(|()| done));
        storage.end(done.is_ok());
        done
    }

    fn write_entries(
        &self,
        storage: &mut RecordStoreState,
        context: AccessContext<'_>,
        request_id: &Digest,
        entries: Vec<(usize, &FhirBundleEntry)>,
    ) -> Result<Vec<WriteResult>> {
        let (mut names, mut done) = (ReferenceMap::new(), BTreeMap::new());
        for (at, entry) in entries {
            let written = self.write_entry(storage, context, &entry_request_id(request_id, at), entry, &names);
            let written = written.map_err(|error| in_entry(at, &error))?;
            let stored = &written.kept;
            let name = format!("{}/{}", stored.resource.kind().name(), stored.id);
            let own = stored.resource.own_id().map(|own| format!("{}/{own}", stored.resource.kind().name()));
            names.extend(own.into_iter().chain([entry.full_url.clone()]).map(|known| (known, name.clone())));
            done.insert(at, written);
        }
        Ok(done.into_values().collect())
    }

    fn write_entry(
        &self,
        storage: &mut RecordStoreState,
        context: AccessContext<'_>,
        request_id: &Digest,
        entry: &FhirBundleEntry,
        names: &ReferenceMap,
    ) -> Result<WriteResult> {
        let kind = entry.kind().ok_or_else(|| {
            expected_format("request.url", &FhirResourceType::ALL.map(FhirResourceType::name).join(" | "))
        })?;
        let resource = FhirResource::read(kind, &entry.resolve_references(names)?)
            .map_err(|error| with_path_prefix("resource", &error))?;
        match (&*entry.request.method, entry.request.url.split_once('/')) {
            ("POST", None) => {
                let unless = entry
                    .request
                    .if_none_exist
                    .as_deref()
                    .map(|search| FhirSearch::if_none_exist(kind, search))
                    .transpose();
                self.create_unless_in(storage, context, request_id, (unless?.as_ref(), resource))
            }
            ("PUT", Some((_, id))) if resource.own_id() == Some(id) => {
                let seen = entry.request.if_match.as_deref().map_or_else(|| resource.version_seen(), parse_etag);
                let version = seen.ok_or_else(|| expected_format("request.ifMatch", "W/\"1\""))?;
                let stored = self.update_in(storage, context, (id.parse::<ResourceId>()?, version), resource)?;
                Ok(WriteResult { kept: stored, is_new: false })
            }
            ("PUT", Some(_)) => Err(invalid_element("resource.id")),
            _ => Err(expected_format("request", "POST KIND | PUT KIND/ID")),
        }
    }
}

impl FhirBundleEntry {
    fn kind(&self) -> Option<FhirResourceType> {
        FhirResourceType::find(self.request.url.split('/').next()?)
    }

    /// Returns the resource with its references to earlier entries rewritten.
    fn resolve_references(&self, names: &ReferenceMap) -> Result<String> {
        let mut unknown = None;
        let resource = self.resource.as_ref().ok_or_else(|| invalid_element("resource"))?;
        let text = rewrite_references(resource.get(), |reference| {
            let name = names.get(reference).cloned();
            if name.is_none() && reference.starts_with("urn:") {
                unknown = Some(reference.to_owned());
            }
            name
        });
        unknown.map_or(Ok(text), |name| Err(expected_format("resource.reference", element::shortened(&name).as_str())))
    }
}

/// Parses the version from an `ETag`.
pub fn parse_etag(tag: &str) -> Option<u32> {
    tag.trim().trim_start_matches("W/").trim_matches('"').parse().ok()
}

/// Derives the idempotency digest of the entry at index `at` from the digest of the whole request.
fn entry_request_id(request_id: &Digest, at: usize) -> Digest {
    if *request_id == Digest::ZERO {
        return Digest::ZERO;
    }
    Digest(Sha256::new().chain_update(request_id.0).chain_update(at.to_be_bytes()).finalize().into())
}

fn invalid_element(name: &str) -> NodeError {
    NodeError::new(Code::RecordElement).with("name", name)
}

fn in_entry(at: usize, error: &NodeError) -> NodeError {
    with_path_prefix(&format!("entry[{at}]"), error)
}

/// Prefixes the element path in an error with `place`.
fn with_path_prefix(place: &str, error: &NodeError) -> NodeError {
    error.values().iter().fold(NodeError::new(error.code()), |prefixed, (name, value)| match *name {
        "name" if !value.is_empty() => prefixed.with(name, format!("{place}.{value}")),
        _ => prefixed.with(name, value),
    })
}

/// Maximum entries per bundle. All other record access is blocked while a bundle is written.
const MAX_ENTRIES: usize = 500;
