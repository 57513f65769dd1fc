//! FHIR bundles, which write patients and records either atomically (`transaction`) or independently (`batch`).
//!
//! Resources in a transaction refer to each other by the caller's `fullUrl` values. They are written in dependency
//! order, and the references are rewritten to this node's IDs.

use super::{
    By, Id, Kind, Records, Resource, Search, Written, element, reference::with_references, resource::written_so,
    storage::Storage,
};
use crate::api::{
    code::Code,
    fault::{Fault, Result},
};
use medproof_core::hash::Digest;
use serde::Deserialize;
use serde_json::value::RawValue;
use sha2::{Digest as _, Sha256};
use std::collections::BTreeMap;

/// Several resources in one request.
#[derive(Debug)]
pub struct Bundle {
    entries: Vec<Entry>,
    is_batch: bool,
}

/// One resource and the operation to perform on it.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Entry {
    #[serde(default)]
    full_url: String,
    resource: Option<Box<RawValue>>,
    request: Request,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Request {
    method: String,
    url: String,
    if_match: Option<String>,
    if_none_exist: Option<String>,
}

/// A map from the caller's references to this node's.
type Names = BTreeMap<String, String>;

impl Bundle {
    /// Reads a `Bundle` of type `transaction` or `batch`.
    pub fn read(text: &str) -> Result<Self> {
        let members = element::members(text)?;
        let find = |name: &str| members.iter().find(|(member, _)| member == name).map(|(_, value)| value.get());
        let word = |name| find(name).and_then(|value| serde_json::from_str::<String>(value).ok());
        if word("resourceType").as_deref() != Some("Bundle") {
            return Err(written_so("resourceType", "Bundle"));
        }
        let is_batch = match word("type").as_deref() {
            Some("transaction") => false,
            Some("batch") => true,
            _ => return Err(written_so("type", "transaction | batch")),
        };
        let entries: Vec<&RawValue> =
            find("entry").map_or(Ok(Vec::new()), serde_json::from_str).map_err(|_| wrong("entry"))?;
        if entries.len() > MOST_ENTRIES {
            return Err(Fault::new(Code::RecordFields).with("most", MOST_ENTRIES));
        }
        let read = |(at, entry): (usize, &&RawValue)| {
            serde_json::from_str(entry.get())
                .map_err(|_| written_so(&format!("entry[{at}]"), "resource, request.method, request.url"))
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
    pub fn question(&self, at: usize) -> Option<&str> {
        let request = &self.entries.get(at)?.request;
        (request.method == "GET").then_some(request.url.as_str())
    }

    /// Returns the entries with their indexes, ordered so that each follows those it may reference.
    fn in_order(&self) -> Vec<(usize, &Entry)> {
        let mut entries: Vec<_> = self.entries.iter().enumerate().collect();
        entries.sort_by_key(|(_, entry)| match entry.kind() {
            Some(Kind::Patient) => 0,
            Some(Kind::Medication) => 1,
            _ => 2,
        });
        entries
    }
}

impl Records {
    /// Writes all resources of a transaction atomically, and returns them in the bundle's order.
    pub fn transact(&self, by: By<'_>, call: &Digest, bundle: &Bundle) -> Result<Vec<Written>> {
        self.perform(by, call, bundle.in_order())
    }

    /// Writes the resource of one entry.
    pub fn write_one(&self, by: By<'_>, call: &Digest, bundle: &Bundle, at: usize) -> Result<Written> {
        let entry = bundle.entries.get(at).map(|entry| (at, entry));
        let written = self.perform(by, call, entry.into_iter().collect())?;
        written.into_iter().next().ok_or_else(|| wrong("entry"))
    }

    fn perform(&self, by: By<'_>, call: &Digest, entries: Vec<(usize, &Entry)>) -> Result<Vec<Written>> {
        let mut storage = self.lock()?;
        let staged = self.rows.begin();
        storage.begin();
        let done = self.steps(&mut storage, by, call, entries);
        let done = done.and_then(|done| staged.keep().map(|()| done));
        storage.end(done.is_ok());
        done
    }

    fn steps(
        &self,
        storage: &mut Storage,
        by: By<'_>,
        call: &Digest,
        entries: Vec<(usize, &Entry)>,
    ) -> Result<Vec<Written>> {
        let (mut names, mut done) = (Names::new(), BTreeMap::new());
        for (at, entry) in entries {
            let written = self.step(storage, by, &call_of(call, at), entry, &names);
            let written = written.map_err(|fault| within(at, &fault))?;
            let kept = &written.kept;
            let name = format!("{}/{}", kept.resource.kind().name(), kept.id);
            let own = kept.resource.own_id().map(|own| format!("{}/{own}", kept.resource.kind().name()));
            names.extend(own.into_iter().chain([entry.full_url.clone()]).map(|known| (known, name.clone())));
            done.insert(at, written);
        }
        Ok(done.into_values().collect())
    }

    fn step(&self, storage: &mut Storage, by: By<'_>, call: &Digest, entry: &Entry, names: &Names) -> Result<Written> {
        let kind = entry.kind().ok_or_else(|| written_so("request.url", &Kind::ALL.map(Kind::name).join(" | ")))?;
        let resource = Resource::read(kind, &entry.named(names)?).map_err(|fault| beneath("resource", &fault))?;
        match (&*entry.request.method, entry.request.url.split_once('/')) {
            ("POST", None) => {
                let unless =
                    entry.request.if_none_exist.as_deref().map(|search| Search::unless(kind, search)).transpose();
                self.create_unless_in(storage, by, call, (unless?.as_ref(), resource))
            }
            ("PUT", Some((_, id))) if resource.own_id() == Some(id) => {
                let seen = entry.request.if_match.as_deref().map_or_else(|| resource.version_seen(), version_in);
                let version = seen.ok_or_else(|| written_so("request.ifMatch", "W/\"1\""))?;
                let kept = self.update_in(storage, by, (id.parse::<Id>()?, version), resource)?;
                Ok(Written { kept, is_new: false })
            }
            ("PUT", Some(_)) => Err(wrong("resource.id")),
            _ => Err(written_so("request", "POST KIND | PUT KIND/ID")),
        }
    }
}

impl Entry {
    fn kind(&self) -> Option<Kind> {
        Kind::find(self.request.url.split('/').next()?)
    }

    /// Returns the resource with its references to earlier entries rewritten.
    fn named(&self, names: &Names) -> Result<String> {
        let mut unknown = None;
        let resource = self.resource.as_ref().ok_or_else(|| wrong("resource"))?;
        let text = with_references(resource.get(), |reference| {
            let name = names.get(reference).cloned();
            if name.is_none() && reference.starts_with("urn:") {
                unknown = Some(reference.to_owned());
            }
            name
        });
        unknown.map_or(Ok(text), |name| Err(written_so("resource.reference", element::shortened(&name).as_str())))
    }
}

/// Parses the version from an `ETag`.
pub fn version_in(tag: &str) -> Option<u32> {
    tag.trim().trim_start_matches("W/").trim_matches('"').parse().ok()
}

/// Derives the idempotency value for one entry of a request.
fn call_of(call: &Digest, at: usize) -> Digest {
    if *call == Digest::ZERO {
        return Digest::ZERO;
    }
    Digest(Sha256::new().chain_update(call.0).chain_update(at.to_be_bytes()).finalize().into())
}

fn wrong(name: &str) -> Fault {
    Fault::new(Code::RecordElement).with("name", name)
}

fn within(at: usize, fault: &Fault) -> Fault {
    beneath(&format!("entry[{at}]"), fault)
}

/// Prefixes the element path in an error with `place`.
fn beneath(place: &str, fault: &Fault) -> Fault {
    fault.values().iter().fold(Fault::new(fault.code()), |told, (name, value)| match *name {
        "name" if !value.is_empty() => told.with(name, format!("{place}.{value}")),
        _ => told.with(name, value),
    })
}

/// Maximum entries per bundle. All other record access is blocked while a bundle is written.
const MOST_ENTRIES: usize = 500;
