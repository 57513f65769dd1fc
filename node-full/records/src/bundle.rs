//! Parses FHIR bundles, which write patients and records either atomically (`transaction`) or independently (`batch`).

use crate::{
    FhirResource, FhirResourceType, FhirSearch, ResourceId,
    element::{self, expected_format, invalid_element},
    reference,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use serde::Deserialize;
use serde_json::value::RawValue;
use std::collections::{BTreeMap, BTreeSet};

/// A FHIR `Bundle`: several resources in one request.
#[derive(Debug)]
pub struct FhirBundle {
    entries: Vec<FhirBundleEntry>,
    is_batch: bool,
    /// The type of each entry that this node does not store, by index.
    unsupported: BTreeMap<usize, String>,
    /// The `fullUrl` values of those entries.
    unsupported_urls: BTreeSet<String>,
    /// The reason for each skipped prescription, by index.
    refusals: BTreeMap<usize, NodeError>,
}

/// One resource and the operation to perform on it.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct FhirBundleEntry {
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

/// The write that an entry asks for.
pub(crate) enum Operation {
    /// Replace this version of a resource.
    Update(ResourceId, u32),
    /// Create the resource, unless the search finds it.
    Create(Option<Box<FhirSearch>>),
}

impl FhirBundle {
    /// Reads a FHIR `Bundle` of type `transaction` or `batch`. Refuses a transaction with resource types that this node
    /// does not store, and names them. In a batch, only those entries fail.
    pub fn read(text: &str) -> Result<Self> {
        let bundle = Self::parse(text)?;
        if !bundle.is_batch && !bundle.unsupported.is_empty() {
            return Err(unsupported_error(bundle.unsupported.values()));
        }
        bundle.within_limit()
    }

    /// Like [`Self::read`], but accepts resource types that this node does not store. Their entries are never written;
    /// [`Self::unsupported_type`] identifies them.
    pub fn read_skipping_unsupported(text: &str) -> Result<Self> {
        let mut bundle = Self::parse(text)?;
        let excess: Vec<_> =
            (0..bundle.len()).filter(|at| bundle.is_new_prescription(*at)).skip(MAX_SUPPORTED_ENTRIES).collect();
        for at in excess {
            bundle.skip(at, NodeError::new(Code::RecordFields).with("most", MAX_SUPPORTED_ENTRIES));
        }
        bundle.within_limit()
    }

    /// Returns true if the entry writes a prescription that this node does not have. Releases that stored no
    /// prescriptions skipped such entries on request, whatever they contained.
    pub(crate) fn is_new_prescription(&self, at: usize) -> bool {
        self.entries.get(at).is_some_and(|entry| {
            let kind = FhirResourceType::MedicationRequest;
            entry.request.method != "GET"
                && entry.url_type() == kind.name()
                && reference::parse(&entry.request.url, kind).is_none()
        })
    }

    /// Returns the reason why the prescription at index `at` was skipped.
    pub fn refusal(&self, at: usize) -> Option<&NodeError> {
        self.refusals.get(&at)
    }

    pub(crate) fn skip(&mut self, at: usize, refusal: NodeError) {
        self.unsupported.insert(at, FhirResourceType::MedicationRequest.name().into());
        self.unsupported_urls.extend(self.entries.get(at).map(|entry| entry.full_url.clone()));
        self.refusals.insert(at, refusal);
    }

    fn parse(text: &str) -> Result<Self> {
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
        let mut bundle = Self {
            entries: Vec::new(),
            is_batch,
            unsupported: BTreeMap::new(),
            unsupported_urls: BTreeSet::new(),
            refusals: BTreeMap::new(),
        };
        for (at, entry) in entries.iter().enumerate() {
            let entry: FhirBundleEntry = serde_json::from_str(entry.get())
                .map_err(|_| expected_format(&format!("entry[{at}]"), "resource, request.method, request.url"))?;
            if let Some(name) = entry.unsupported_type() {
                bundle.unsupported.insert(at, name);
                bundle.unsupported_urls.insert(entry.full_url.clone());
            }
            bundle.entries.push(entry);
        }
        Ok(bundle)
    }

    fn within_limit(self) -> Result<Self> {
        let (prescriptions, others): (Vec<_>, Vec<_>) = self
            .supported_entries()
            .partition(|(_, entry)| entry.url_type() == FhirResourceType::MedicationRequest.name());
        if prescriptions.len().max(others.len()) > MAX_SUPPORTED_ENTRIES {
            return Err(NodeError::new(Code::RecordFields).with("most", MAX_SUPPORTED_ENTRIES));
        }
        Ok(self)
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

    /// Returns the resource type of the entry at index `at`, if this node does not store that type.
    pub fn unsupported_type(&self, at: usize) -> Option<&str> {
        self.unsupported.get(&at).map(String::as_str)
    }

    /// Returns true if `url` is the `fullUrl` of an entry that this node does not store.
    pub(crate) fn is_unsupported_url(&self, url: &str) -> bool {
        self.unsupported_urls.contains(url)
    }

    /// Returns the entries with their indexes, except those that this node does not store.
    pub(crate) fn supported_entries(&self) -> impl Iterator<Item = (usize, &FhirBundleEntry)> {
        self.entries.iter().enumerate().filter(|(at, _)| !self.unsupported.contains_key(at))
    }

    /// Returns the entry at index `at`. Fails if this node does not store its type.
    pub(crate) fn supported_entry(&self, at: usize) -> Result<&FhirBundleEntry> {
        match self.unsupported.get(&at) {
            Some(name) => Err(unsupported_error([name])),
            None => self.entries.get(at).ok_or_else(|| invalid_element("entry")),
        }
    }
}

impl FhirBundleEntry {
    /// Parses the resource. It cannot be validated until its references are resolved.
    pub(crate) fn draft(&self) -> Result<FhirResource> {
        let kind = FhirResourceType::find(self.url_type()).ok_or_else(|| {
            expected_format("request.url", &FhirResourceType::ALL.map(FhirResourceType::name).join(" | "))
        })?;
        let resource = self.resource.as_ref().ok_or_else(|| invalid_element("resource"))?;
        FhirResource::stored(kind, resource.get()).map_err(|error| with_path_prefix("resource", &error))
    }

    /// Parses the request for the entry's resource `draft`.
    pub(crate) fn operation(&self, draft: &FhirResource) -> Result<Operation> {
        let request = &self.request;
        match (&*request.method, request.url.split_once('/')) {
            ("POST", None) if !request.url.contains('?') => {
                let parse = |search| FhirSearch::if_none_exist(draft.kind(), search).map(Box::new);
                request.if_none_exist.as_deref().map(parse).transpose().map(Operation::Create)
            }
            ("PUT", Some((_, id))) if draft.own_id() == Some(id) => {
                let seen = request.if_match.as_deref().map_or_else(|| draft.version_seen(), parse_etag);
                let version = seen.ok_or_else(|| expected_format("request.ifMatch", "W/\"1\""))?;
                Ok(Operation::Update(id.parse()?, version))
            }
            ("PUT", Some(_)) if !request.url.contains('?') => Err(invalid_element("resource.id")),
            _ => Err(expected_format("request", "POST KIND | PUT KIND/ID")),
        }
    }

    /// Returns the references by which other entries can name this one: its `fullUrl`, and `TYPE/ID` with the sender's
    /// own ID.
    pub(crate) fn aliases(&self, draft: &FhirResource) -> impl Iterator<Item = String> {
        let kind = draft.kind().name();
        let in_url = self.full_url.rsplit_once(&format!("/{kind}/")).map(|(_, id)| id);
        let relative = draft.own_id().or(in_url).map(|id| format!("{kind}/{id}"));
        relative.into_iter().chain(Some(self.full_url.clone()).filter(|url| !url.is_empty()))
    }

    /// Returns a key that orders entries by their content.
    pub(crate) fn sort_key(&self) -> (Option<&str>, Option<&str>, &str) {
        (self.resource.as_deref().map(RawValue::get), self.request.if_none_exist.as_deref(), &self.full_url)
    }

    fn url_type(&self) -> &str {
        self.request.url.split(['/', '?']).next().unwrap_or_default()
    }

    /// Returns the type that the entry writes, if this node does not store it. An entry that names a stored type in
    /// either its URL or its resource does not count, so a mistyped entry is refused and never skipped.
    fn unsupported_type(&self) -> Option<String> {
        #[derive(Deserialize)]
        #[serde(rename_all = "camelCase")]
        struct Typed {
            resource_type: String,
        }
        if self.request.method == "GET" || FhirResourceType::find(self.url_type()).is_some() {
            return None;
        }
        let name = match &self.resource {
            Some(resource) => serde_json::from_str::<Typed>(resource.get()).ok()?.resource_type,
            None => self.url_type().to_owned(),
        };
        let is_name = (1..=MAX_TYPE_BYTES).contains(&name.len()) && name.bytes().all(|byte| byte.is_ascii_alphabetic());
        let is_stored = FhirResourceType::ALL.iter().any(|kind| kind.name().eq_ignore_ascii_case(&name));
        (is_name && !is_stored).then_some(name)
    }
}

/// Parses the version from an `ETag`.
pub fn parse_etag(tag: &str) -> Option<u32> {
    tag.trim().trim_start_matches("W/").trim_matches('"').parse().ok()
}

/// Builds the error that lists each of the resource types in `names` with its count.
fn unsupported_error<'a>(names: impl IntoIterator<Item = &'a String>) -> NodeError {
    let mut counts = BTreeMap::<&str, usize>::new();
    for name in names {
        *counts.entry(name.as_str()).or_default() += 1;
    }
    let list: Vec<_> = counts.iter().map(|(name, count)| format!("{name} ({count})")).collect();
    NodeError::new(Code::RecordUnsupported).with("name", list.join(", "))
}

/// Prefixes the element path in an error with `place`.
pub(crate) fn with_path_prefix(place: &str, error: &NodeError) -> NodeError {
    error.values().iter().fold(NodeError::new(error.code()), |prefixed, (name, value)| match *name {
        "name" if !value.is_empty() => prefixed.with(name, format!("{place}.{value}")),
        _ => prefixed.with(name, value),
    })
}

/// Maximum entries per bundle, not counting unsupported types. Prescriptions are counted apart. All other record access
/// is blocked while a bundle is written.
const MAX_SUPPORTED_ENTRIES: usize = 500;

/// Maximum entries per bundle, of any type.
const MAX_ENTRIES: usize = 5_000;

/// Maximum length of a resource type's name.
const MAX_TYPE_BYTES: usize = 64;
