//! Patients and their records: FHIR resources that a hospital stores encrypted. They never go to the ledger.
//!
//! | table | key | value |
//! |---|---|---|
//! | record-key | [`Id`] | epoch u32 ‖ metadata, sealed by the epoch's secret |
//! | record | [`Id`] ‖ version u32 | content, sealed by the resource's secret |
//! | record-access | patient 16 ‖ time, ms, u64 ‖ random 8 | [`Access`], sealed by the patient's secret |
//! | record-due | time, ms, u64 ‖ ledger ID 32 | member u32 ‖ commitment 32 |
//! | record-erased | patient 16 | time, ms, u64 |
//! | record-found | the id that a conditional create would have given 16 | the patient that it found instead 16 |
//!
//! ```text
//! epoch's secret (a file, in no backup) ─► a secret for each resource ─► its versions
//! ```
//!
//! The search index of patients and medications is held in memory only and rebuilt at startup. The ledger holds
//! commitments to records about patients, but not to patients or standalone medications.

mod bundle;
mod commitment;
mod dispensing;
mod due;
mod element;
mod epoch;
mod erasure;
mod fact;
mod form;
mod given;
mod id;
mod invitation;
mod kept;
mod kind;
mod link;
mod lot;
mod opening;
mod order;
mod reference;
mod resource;
mod seal;
mod search;
mod sought;
mod staged;
mod storage;
#[cfg(test)]
mod tests;
mod write;

pub use bundle::{Bundle, version_in};
pub(crate) use dispensing::DispensingKey;
pub use due::Due;
pub use fact::Parameter;
pub use given::Given;
pub use id::Id;
pub use invitation::Invitation;
pub use kept::Kept;
pub use kind::Kind;
pub use link::LINKED;
pub use lot::Batch;
pub use order::Order;
pub use reference::with_references;
pub use resource::Resource;
pub use search::{Search, codes};
pub use sought::Sought;
pub use write::Written;

use crate::{
    api::{
        caller::{Caller, Purpose},
        code::Code,
        fault::{Fault, Result},
    },
    ledger::{
        config, keyring,
        rows::{Change, Rows},
    },
    service::alert::Alert,
};
use commitment::Committed;
use invitation::Invitations;
use link::Links;
use medproof_core::{disclosure::Disclosure, header::UnixMillis};
use seal::Place;
use serde::{Deserialize, Serialize};
use serde_json::json;
use staged::Staging;
use std::{
    cmp::Reverse,
    collections::BTreeSet,
    sync::{Mutex, MutexGuard},
};
use storage::{Known, Storage};

/// The patients and records of one node.
pub struct Records {
    rows: Staging,
    config: config::Records,
    /// Held for every read and write, so that a response and its access log entry stay consistent.
    storage: Mutex<Storage>,
    invitations: Invitations,
    links: Links,
}

/// The caller and time of an access.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::exhaustive_structs, reason = "an access context has exactly these fields")]
pub struct By<'a> {
    /// The caller.
    pub caller: &'a Caller,
    /// The current time.
    pub now: UnixMillis,
}

/// The paging and sort order of a search.
#[derive(Clone, Debug)]
#[expect(clippy::exhaustive_structs, reason = "paging has exactly these fields")]
pub struct Part {
    /// Number of results to skip.
    pub from: usize,
    /// Maximum number of results.
    pub most: usize,
    /// The sort order. If empty, results are in storage order.
    pub order: Vec<Order>,
}

/// One page of search results.
#[derive(Debug)]
#[expect(clippy::exhaustive_structs, reason = "a result page has exactly these fields")]
pub struct Found {
    /// The total number of matches, if known.
    pub total: Option<usize>,
    /// The requested page, truncated to the response size limit.
    pub kept: Vec<Kept>,
    /// The cursor for the next request, in searches that have no total.
    pub behind: Option<Id>,
}

/// An entry in a patient's access log.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[expect(clippy::exhaustive_structs, reason = "an entry has these fields")]
pub struct Access {
    /// The time, in Unix ms.
    pub time_ms: u64,
    /// The person or program named in the token.
    pub subject: String,
    /// The HL7 purpose of use from the token.
    pub purpose: String,
    /// The action.
    pub deed: Deed,
    /// The resource's type and ID.
    pub resource: String,
}

/// An action on a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Deed {
    /// The resource was created.
    Create,
    /// The resource was read.
    Read,
    /// The resource was updated.
    Update,
    /// Selected fields were disclosed to others.
    Disclose,
}

/// One version of a resource.
#[derive(Debug, Deserialize, Serialize)]
struct Version {
    time_ms: u64,
    /// The document as received.
    text: String,
    /// The commitment's ID and secret, for a record about a patient.
    committed: Option<Committed>,
}

impl Part {
    /// Returns true if sorting is requested and `total` is small enough. Sorting must read every result.
    pub(super) const fn is_sorted(&self, total: usize) -> bool {
        !self.order.is_empty() && total <= MOST_SORTED
    }
}

impl By<'_> {
    /// Returns true if the caller may see `id`. Patients see only their own data and standalone medications. Other
    /// callers see all of their member's data.
    fn may_see(&self, id: Id) -> bool {
        id.is_medicine() || self.caller.own_patient().is_none_or(|own| own == id.patient().to_string())
    }
}

impl Records {
    /// Reads the newest or a specific version of a resource.
    pub fn read(&self, by: By<'_>, kind: Kind, id: Id, version: Option<u32>) -> Result<Kept> {
        let storage = self.lock()?;
        let known = self.known(&storage, by, kind, id)?;
        let version = version.unwrap_or(known.version);
        if !(1..=known.version).contains(&version) {
            return Err(Fault::new(Code::RequestNotFound));
        }
        let (kept, _) = self.version(id, &known, version)?;
        self.rows.put(self.entries(&storage, by, &[(id, &known)], Deed::Read)?)?;
        Ok(kept)
    }

    /// Finds the patients or medications that match at least one value in each group of `sought`.
    pub fn find(&self, by: By<'_>, kind: Kind, sought: &[Vec<Sought>], part: &Part) -> Result<Found> {
        let storage = self.lock()?;
        let mut found = storage.find(by.caller.member, kind, sought);
        found.retain(|id| by.may_see(*id));
        let total = found.len();
        let known = |id: Id| Ok((id, self.known(&storage, by, kind, id)?));
        let chosen: Vec<_> = if part.is_sorted(total) {
            let all = found.into_iter().map(known).collect::<Result<Vec<_>>>()?;
            self.sorted(all, &part.order)?.into_iter().skip(part.from).take(part.most).collect()
        } else {
            found.into_iter().skip(part.from).take(part.most).map(known).collect::<Result<_>>()?
        };
        self.read_all(&storage, by, total, &chosen)
    }

    /// Returns the records of `kind` about a patient, newest first by default.
    pub fn about(&self, by: By<'_>, patient: Id, kind: Kind, part: &Part) -> Result<Found> {
        let mut storage = self.lock()?;
        self.known(&storage, by, Kind::Patient, patient)?;
        let mut found = self.all_about(&mut storage, patient)?;
        found.retain(|(_, known)| known.kind == kind);
        found.sort_by_key(|(_, known)| Reverse(known.since));
        let total = found.len();
        if part.is_sorted(total) {
            found = self.sorted(found, &part.order)?;
        }
        let chosen: Vec<_> = found.into_iter().skip(part.from).take(part.most).collect();
        self.read_all(&storage, by, total, &chosen)
    }

    /// Returns selected fields of a record, with proofs against its ledger commitment.
    pub fn disclose(&self, by: By<'_>, kind: Kind, id: Id, names: &[&str]) -> Result<Disclosure> {
        let storage = self.lock()?;
        let known = self.known(&storage, by, kind, id)?;
        let (kept, committed) = self.version(id, &known, known.version)?;
        let committed = committed.ok_or_else(|| Fault::new(Code::RecordNotCommitted))?;
        let disclosure = committed.disclose(&kept.resource, names)?;
        self.rows.put(self.entries(&storage, by, &[(id, &known)], Deed::Disclose)?)?;
        Ok(disclosure)
    }

    /// Returns a patient's access log, newest first.
    pub fn accesses(&self, by: By<'_>, patient: Id, part: &Part) -> Result<Vec<Access>> {
        let storage = self.lock()?;
        let known = self.known(&storage, by, Kind::Patient, patient)?;
        let prefix = patient.to_bytes();
        let (mut end, mut passed, mut found) = ([&prefix[..], &[u8::MAX; 17]].concat(), 0, Vec::new());
        while found.len() < part.most {
            let mut rows = self.rows.last(ACCESS, Some(&end), PAGE)?;
            rows.retain(|(key, _)| key.starts_with(&prefix));
            let Some((first, _)) = rows.last() else { break };
            end.clone_from(first);
            let count = rows.len();
            for (key, value) in rows.into_iter().skip(part.from.saturating_sub(passed)).take(part.most - found.len()) {
                let text = known.secret.open(Place { table: ACCESS, key: &key }, &value);
                found.push(text.and_then(|text| serde_json::from_slice(&text).ok()).ok_or_else(damaged)?);
            }
            passed += count;
        }
        Ok(found)
    }

    /// Returns the metadata of a resource that the caller may see.
    fn known(&self, storage: &Storage, by: By<'_>, kind: Kind, id: Id) -> Result<Known> {
        let known = storage.known(&self.rows, id)?;
        let known = known.filter(|known| (known.kind, known.member) == (kind, by.caller.member) && by.may_see(id));
        known.ok_or_else(|| Fault::new(Code::RequestNotFound))
    }

    /// Returns the metadata of a patient and all their records.
    fn all_about(&self, storage: &mut Storage, patient: Id) -> Result<Vec<(Id, Known)>> {
        let mut found = Vec::new();
        storage.each(&self.rows, &patient.to_bytes(), |_, id, known| {
            found.push((id, known));
            Ok(())
        })?;
        Ok(found)
    }

    /// Reads one version of a resource, with its commitment's ID and secret.
    fn version(&self, id: Id, known: &Known, version: u32) -> Result<(Kept, Option<Committed>)> {
        let key = version_key(id, version);
        let sealed = self.rows.get(RECORD, &key)?.ok_or_else(damaged)?;
        let text = known.secret.open(Place { table: RECORD, key: &key }, &sealed).ok_or_else(damaged)?;
        let Version { time_ms, text, committed } = serde_json::from_slice(&text).map_err(|_| damaged())?;
        let resource = Resource::stored(known.kind, &text)?;
        Ok((Kept { id, version, time: UnixMillis(time_ms), resource }, committed))
    }

    /// Reads the newest versions of as many resources as fit into one response, and logs each access.
    fn read_all(&self, storage: &Storage, by: By<'_>, total: usize, chosen: &[(Id, Known)]) -> Result<Found> {
        let (mut kept, mut len_bytes) = (Vec::new(), 0);
        for (id, known) in chosen {
            let (one, _) = self.version(*id, known, known.version)?;
            len_bytes += one.resource.text().len();
            kept.push(one);
            if len_bytes > MOST_BYTES {
                break;
            }
        }
        // An empty page logs no access, so it must not reveal the total either.
        if kept.is_empty() {
            return Ok(Found { total: Some(0), kept, behind: None });
        }
        let seen: Vec<_> = chosen.iter().take(kept.len()).map(|(id, known)| (*id, known)).collect();
        self.rows.put(self.entries(storage, by, &seen, Deed::Read)?)?;
        Ok(Found { total: Some(total), kept, behind: None })
    }

    /// Sorts resources in the requested order.
    fn sorted(&self, found: Vec<(Id, Known)>, order: &[Order]) -> Result<Vec<(Id, Known)>> {
        let mut keyed = Vec::with_capacity(found.len());
        for (id, known) in found {
            let (kept, _) = self.version(id, &known, known.version)?;
            keyed.push((order.iter().map(|order| order.key(&kept)).collect::<Vec<_>>(), (id, known)));
        }
        keyed.sort_by(|(left, _), (right, _)| order::compare(order, left, right));
        Ok(keyed.into_iter().map(|(_, found)| found).collect())
    }

    /// Builds the access log rows. Emergency access also raises an alert for review, at most once per hour and patient.
    fn entries(&self, storage: &Storage, by: By<'_>, seen: &[(Id, &Known)], deed: Deed) -> Result<Vec<Change>> {
        // A standalone medication contains no patient data.
        let seen: Vec<_> = seen.iter().filter(|(id, _)| !id.is_medicine()).collect();
        let entries = seen.iter().map(|(id, known)| self.entry(storage, by, (*id, known), deed));
        let mut changes = entries.collect::<Result<Vec<_>>>()?;
        if by.caller.purpose == Some(Purpose::Etreat) {
            let patients: BTreeSet<Id> = seen.iter().map(|(id, _)| id.patient()).collect();
            for patient in patients {
                let details = json!({ "subject": by.caller.subject, "patient": patient.to_string() });
                let alert = Alert::new("emergency", "access.emergency", by.now, details)?.of(by.caller.member);
                changes.extend(alert.once(&self.rows)?);
            }
        }
        Ok(changes)
    }

    /// Builds one access log row, encrypted with the patient's secret.
    fn entry(&self, storage: &Storage, by: By<'_>, (id, known): (Id, &Known), deed: Deed) -> Result<Change> {
        let access = Access {
            time_ms: by.now.0,
            subject: by.caller.subject.clone(),
            purpose: by.caller.purpose.map_or("", Purpose::name).to_owned(),
            deed,
            resource: format!("{}/{id}", known.kind.name()),
        };
        let text = serde_json::to_vec(&access).map_err(|_| damaged())?;
        let chance = keyring::random()?;
        let chance = chance.first_chunk::<8>().unwrap_or(&[0; 8]);
        let key = [&id.patient().to_bytes()[..], &by.now.0.to_be_bytes(), chance].concat();
        let patient = if id.is_patient() { None } else { storage.known(&self.rows, id.patient())? };
        let secret = &patient.as_ref().unwrap_or(known).secret;
        let value = secret.seal(Place { table: ACCESS, key: &key }, &text)?;
        Ok(Change { table: ACCESS, key, value: Some(value) })
    }

    fn lock(&self) -> Result<MutexGuard<'_, Storage>> {
        let storage = self.guard();
        storage.check()?;
        Ok(storage)
    }
}

fn version_key(id: Id, version: u32) -> Vec<u8> {
    [&id.to_bytes()[..], &version.to_be_bytes()].concat()
}

fn damaged() -> Fault {
    Fault::new(Code::RecordDamaged)
}

/// Maximum number of results that are sorted, which takes about 100 ms.
const MOST_SORTED: usize = 1_000;

/// Number of rows read per batch.
const PAGE: usize = 1_000;

const RECORD: &str = "record";
const ACCESS: &str = "record-access";

/// A response ends with the resource that takes it past this size.
const MOST_BYTES: usize = 4 << 20;
