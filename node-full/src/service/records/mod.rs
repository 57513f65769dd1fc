//! Patients and their records: FHIR resources that a hospital keeps, sealed, and that never leave for the ledger.
//!
//! | table | key | value |
//! |---|---|---|
//! | record-key | [`Id`] | epoch u32 ‖ what is known of it, sealed by the epoch's secret |
//! | record | [`Id`] ‖ version u32 | what it says, sealed by the resource's secret |
//! | record-access | patient 16 ‖ time, ms, u64 ‖ chance 8 | [`Access`], sealed by the patient's secret |
//! | record-due | time, ms, u64 ‖ name on the ledger 32 | member u32 ‖ commitment 32 |
//! | record-erased | patient 16 | time, ms, u64 |
//! | record-found | the id that a conditional create would have given 16 | the patient that it found instead 16 |
//!
//! ```text
//! epoch's secret (a file, in no backup) ─► a secret for each resource ─► its versions
//! ```
//!
//! By what patients and medicines are found is held in memory alone and read anew when the node starts. The ledger holds
//! commitments to the records about patients, not to the patients or to medicines that are about nobody.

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
    /// Whatever changes or reads a record holds this: an answer and the entry that says who had it belong together.
    storage: Mutex<Storage>,
    invitations: Invitations,
    links: Links,
}

/// Who asks for something, and when.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::exhaustive_structs, reason = "a question has these")]
pub struct By<'a> {
    /// Who.
    pub caller: &'a Caller,
    /// When.
    pub now: UnixMillis,
}

/// Which part of what is found.
#[derive(Clone, Debug)]
#[expect(clippy::exhaustive_structs, reason = "a part is these things")]
pub struct Part {
    /// So many are passed over.
    pub from: usize,
    /// At most so many are answered.
    pub most: usize,
    /// In which order they are counted; none for the order in which they are kept.
    pub order: Vec<Order>,
}

/// What was found.
#[derive(Debug)]
#[expect(clippy::exhaustive_structs, reason = "an answer is these things")]
pub struct Found {
    /// How many there are, where that is known.
    pub total: Option<usize>,
    /// The part that was asked for, or as much of it as fits into one answer.
    pub kept: Vec<Kept>,
    /// Behind which resource the next call goes on, where they are not counted.
    pub behind: Option<Id>,
}

/// Who did what with a patient's data.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[expect(clippy::exhaustive_structs, reason = "an entry has these fields")]
pub struct Access {
    /// When, in ms since 1970.
    pub time_ms: u64,
    /// The person or program, as its token names it.
    pub subject: String,
    /// The purpose of use that its token states, by HL7's code.
    pub purpose: String,
    /// What was done.
    pub deed: Deed,
    /// With which resource: its kind and name.
    pub resource: String,
}

/// What was done with a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Deed {
    /// Written for the first time.
    Create,
    /// Read.
    Read,
    /// Written anew.
    Update,
    /// Shown to others in parts.
    Disclose,
}

/// One version of a resource.
#[derive(Debug, Deserialize, Serialize)]
struct Version {
    time_ms: u64,
    /// As it was received.
    text: String,
    /// What the ledger holds of it, where it is a record about a patient.
    committed: Option<Committed>,
}

impl Part {
    /// Whether so many can be sorted: each of them has to be read for it.
    pub(super) const fn is_sorted(&self, total: usize) -> bool {
        !self.order.is_empty() && total <= MOST_SORTED
    }
}

impl By<'_> {
    /// A patient sees what is about that patient, and medicines by their names; others see what their member has.
    fn may_see(&self, id: Id) -> bool {
        id.is_medicine() || self.caller.own_patient().is_none_or(|own| own == id.patient().to_string())
    }
}

impl Records {
    /// A resource, in its newest version or an older one.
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

    /// Patients or medicines with one fact of each of `sought`.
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

    /// The records of `kind` about a patient, the newest first where no other order is asked for.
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

    /// Fields of a record, with what shows that they belong to the one that the ledger has a commitment to.
    pub fn disclose(&self, by: By<'_>, kind: Kind, id: Id, names: &[&str]) -> Result<Disclosure> {
        let storage = self.lock()?;
        let known = self.known(&storage, by, kind, id)?;
        let (kept, committed) = self.version(id, &known, known.version)?;
        let committed = committed.ok_or_else(|| Fault::new(Code::RecordNotCommitted))?;
        let disclosure = committed.disclose(&kept.resource, names)?;
        self.rows.put(self.entries(&storage, by, &[(id, &known)], Deed::Disclose)?)?;
        Ok(disclosure)
    }

    /// Who did what with a patient's data, the newest first.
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

    /// What is known of a resource of the caller's member, or of a patient's own.
    fn known(&self, storage: &Storage, by: By<'_>, kind: Kind, id: Id) -> Result<Known> {
        let known = storage.known(&self.rows, id)?;
        let known = known.filter(|known| (known.kind, known.member) == (kind, by.caller.member) && by.may_see(id));
        known.ok_or_else(|| Fault::new(Code::RequestNotFound))
    }

    /// A patient and all records about them.
    fn all_about(&self, storage: &mut Storage, patient: Id) -> Result<Vec<(Id, Known)>> {
        let mut found = Vec::new();
        storage.each(&self.rows, &patient.to_bytes(), |_, id, known| {
            found.push((id, known));
            Ok(())
        })?;
        Ok(found)
    }

    /// One version of a resource, and its name on the ledger.
    fn version(&self, id: Id, known: &Known, version: u32) -> Result<(Kept, Option<Committed>)> {
        let key = version_key(id, version);
        let sealed = self.rows.get(RECORD, &key)?.ok_or_else(damaged)?;
        let text = known.secret.open(Place { table: RECORD, key: &key }, &sealed).ok_or_else(damaged)?;
        let Version { time_ms, text, committed } = serde_json::from_slice(&text).map_err(|_| damaged())?;
        let resource = Resource::stored(known.kind, &text)?;
        Ok((Kept { id, version, time: UnixMillis(time_ms), resource }, committed))
    }

    /// Resources in their newest versions, as many as fit into one answer, with an entry for each that says who had it.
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
        // What is counted is seen: a part that begins behind the last one shows nobody, and says nothing either.
        if kept.is_empty() {
            return Ok(Found { total: Some(0), kept, behind: None });
        }
        let seen: Vec<_> = chosen.iter().take(kept.len()).map(|(id, known)| (*id, known)).collect();
        self.rows.put(self.entries(storage, by, &seen, Deed::Read)?)?;
        Ok(Found { total: Some(total), kept, behind: None })
    }

    /// Resources in the order that is asked for.
    fn sorted(&self, found: Vec<(Id, Known)>, order: &[Order]) -> Result<Vec<(Id, Known)>> {
        let mut keyed = Vec::with_capacity(found.len());
        for (id, known) in found {
            let (kept, _) = self.version(id, &known, known.version)?;
            keyed.push((order.iter().map(|order| order.key(&kept)).collect::<Vec<_>>(), (id, known)));
        }
        keyed.sort_by(|(left, _), (right, _)| order::compare(order, left, right));
        Ok(keyed.into_iter().map(|(_, found)| found).collect())
    }

    /// The rows that say who did what. What was done in an emergency is looked at afterwards: once an hour for each patient.
    fn entries(&self, storage: &Storage, by: By<'_>, seen: &[(Id, &Known)], deed: Deed) -> Result<Vec<Change>> {
        // A medicine by itself says nothing about anybody.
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

    /// The row that says who did what, sealed by the patient's secret.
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

/// The most resources that are sorted for somebody: a tenth of a second's work.
const MOST_SORTED: usize = 1_000;

/// How many rows are read at a time.
const PAGE: usize = 1_000;

const RECORD: &str = "record";
const ACCESS: &str = "record-access";

/// An answer ends with the resource that brings it to so many bytes.
const MOST_BYTES: usize = 4 << 20;
