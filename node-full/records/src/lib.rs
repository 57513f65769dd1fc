//! Patients and their records: FHIR resources that a hospital stores encrypted. They never go to the ledger.
//!
//! | table | key | value |
//! |---|---|---|
//! | record-key | [`ResourceId`] | epoch u32 ‖ metadata, sealed by the epoch's secret |
//! | record | [`ResourceId`] ‖ version u32 | content, sealed by the resource's secret |
//! | record-access | patient 16 ‖ time, ms, u64 ‖ random 8 | [`AccessLogEntry`], sealed by the patient's secret |
//! | record-prescription | [`ResourceId`] | a prescription's terms and fills, sealed by the patient's secret |
//! | record-dispensing-notes | [`ResourceId`] | [`DispensingNotes`], sealed by the patient's secret |
//! | record-due | time, ms, u64 ‖ ledger ID 32 | member u32 ‖ commitment 32 |
//! | record-erased | patient 16 | time, ms, u64 |
//! | record-index | page u64 | epoch u32 ‖ a page of the search index, sealed by the epoch's secret |
//! | record-index-cursor | | the last indexed resource, while the index is being built |
//! | record-found | the id that a conditional create would have given 16 | the patient that it found instead 16 |
//!
//! ```text
//! epoch's secret (a file, in no backup) ─► a secret for each resource ─► its versions
//! ```
//!
//! The ledger holds commitments to prescriptions and to dispensing, immunization and communication
//! records, but not to `Patient` or standalone `Medication` resources.

mod access_log;
mod bundle;
mod coding;
mod commitment;
mod compat;
mod condition;
mod contact;
mod datatype;
mod dispensed;
mod dispensing;
mod dispensing_link;
mod dispensing_notes;
mod due;
mod element;
mod epoch;
mod erasure;
mod given;
mod id;
mod index;
mod invitation;
mod kind;
mod link;
mod lot;
mod merge;
mod order;
mod plausibility;
mod prescription;
mod recipient;
mod record_filter;
mod reference;
mod report_store;
mod resource;
mod seal;
mod search;
mod search_terms;
mod search_value;
mod startup;
mod storage;
mod stored;
mod tables;
#[cfg(test)]
mod tests;
mod transaction;
mod vaccine;
mod write;

pub use bundle::{FhirBundle, parse_etag};
pub use coding::ATC;
use commitment::CommitmentKey;
pub use contact::{Call, ContactCounts, recall_topic};
pub use dispensed::{DispensedBatch, DispensedPack, add_codings, product_coding};
pub use dispensing::DispensingKey;
pub use dispensing_link::DispensingLink;
pub use dispensing_notes::{BED_EXTENSION, DispensingNotes, WARD_EXTENSION};
pub use due::PendingCommitment;
pub use epoch::{destroy as destroy_key_file, epoch_in_file_name, is_erasure_running, key_epochs};
pub use given::{GivenBatch, RecordsByPatient, code_key, coding_key};
pub use id::ResourceId;
pub use invitation::Invitation;
use invitation::InvitationStore;
use jiff::tz::TimeZone;
pub use kind::FhirResourceType;
pub use link::PAGE_PARAMETER;
use link::PagingLinkKey;
pub use lot::{LotQuery, POSSIBLE_BATCH, normalize_lot};
use medproof_basics::{
    caller::Caller,
    code::Code,
    config,
    db::Database,
    error::{NodeError, Result},
};
use medproof_core::{disclosure::Disclosure, header::UnixMillis};
pub use order::SortOrder;
pub use prescription::{
    Course, DatedFill, Fill, FillLimits, MedicationOrder, MedicineCoding, OrderIdentity, OrderUpdates, PAPER_SYSTEM,
    Prescription, StaffStop, UNIT_SYSTEM, UnorderedFill,
};
pub use recipient::DispensingRecipient;
use record_filter::RecordFilter;
pub use reference::rewrite_references;
pub use report_store::{ReportId, ReportStore, ReportText};
pub use resource::FhirResource;
pub use search::{FhirSearch, codes};
pub use search_terms::SearchParameter;
pub use search_value::SearchValue;
use serde::{Deserialize, Serialize};
use std::{
    cmp::Reverse,
    sync::{Mutex, OnceLock},
};
use storage::{RecordKeys, ResourceMeta};
pub use stored::StoredResource;
use tables::RecordTransaction;
pub use vaccine::record_for_product;
pub use write::WriteResult;

/// The encrypted store of one node's patients and their records.
pub struct PatientRecordStore {
    db: Database,
    config: config::RecordsConfig,
    keys: RecordKeys,
    /// The running pass of an erasure: the oldest epoch that it keeps, and its next step.
    renewal: Mutex<Option<(u32, erasure::RenewalStep)>>,
    invitations: InvitationStore,
    links: PagingLinkKey,
    time_zone: OnceLock<TimeZone>,
}

/// The caller who is accessing records, and the time of the access.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::exhaustive_structs, reason = "an access context has exactly these fields")]
pub struct AccessContext<'a> {
    /// The caller.
    pub caller: &'a Caller,
    /// The current time.
    pub now: UnixMillis,
}

/// The paging and sort order of a search.
#[derive(Clone, Debug)]
#[expect(clippy::exhaustive_structs, reason = "paging has exactly these fields")]
pub struct PagingOptions {
    /// Number of results to skip.
    pub from: usize,
    /// Maximum number of results.
    pub most: usize,
    /// The sort order. If empty, results are in storage order.
    pub order: Vec<SortOrder>,
}

/// One page of search results.
#[derive(Debug)]
#[expect(clippy::exhaustive_structs, reason = "a result page has exactly these fields")]
pub struct SearchResults {
    /// The total number of matches, if known.
    pub total: Option<usize>,
    /// The requested page, truncated to the response size limit.
    pub kept: Vec<StoredResource>,
    /// The cursor from which the next request continues. Set only by lot searches, which have no total.
    pub behind: Option<ResourceId>,
}

/// An entry in a patient's access log.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[expect(clippy::exhaustive_structs, reason = "an entry has these fields")]
pub struct AccessLogEntry {
    /// The time, in Unix ms.
    pub time_ms: u64,
    /// The user or client application named in the access token.
    pub subject: String,
    /// The HL7 purpose of use from the token.
    pub purpose: String,
    /// The action that was performed on the resource.
    pub deed: AccessAction,
    /// The resource's type and ID. For a merge, the other patient followed by `/$merge` or `/$unmerge`.
    pub resource: String,
}

/// An action on a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum AccessAction {
    /// The resource was created.
    Create,
    /// The resource was read.
    Read,
    /// The resource was updated.
    Update,
    /// Selected fields were disclosed to others.
    Disclose,
}

/// One version of a resource, in the form in which it is encrypted and stored.
#[derive(Debug, Deserialize, Serialize)]
struct ResourceVersion {
    time_ms: u64,
    /// The document as received.
    text: String,
    /// The commitment's ID and secret, for a record about a patient.
    committed: Option<CommitmentKey>,
}

impl PagingOptions {
    /// Returns true if sorting is requested and `total` is within the sort limit. The limit exists because sorting
    /// reads every result.
    pub(crate) const fn is_sorted(&self, total: usize) -> bool {
        !self.order.is_empty() && total <= MAX_SORTED
    }
}

impl AccessContext<'_> {
    /// Returns true if the caller may see `id`. Patients see only their own data and standalone medications. Staff and
    /// other callers see all data of their member organisation.
    fn may_see(&self, storage: &RecordTransaction<'_>, id: ResourceId) -> Result<bool> {
        let Some(own) = self.caller.own_patient().filter(|_| !id.is_medicine()) else { return Ok(true) };
        Ok(own == id.patient().to_string() || own == storage.kept(self.caller.member, id.patient())?.to_string())
    }

    /// Returns the IDs that the caller may see.
    fn visible(
        &self,
        storage: &RecordTransaction<'_>,
        ids: impl IntoIterator<Item = ResourceId>,
    ) -> Result<Vec<ResourceId>> {
        ids.into_iter().filter_map(|id| self.may_see(storage, id).map(|is| is.then_some(id)).transpose()).collect()
    }
}

impl PatientRecordStore {
    /// Sets the time zone of the days in searches, which is otherwise the system's. Only the first call has an effect.
    pub fn set_time_zone(&self, zone: TimeZone) {
        self.time_zone.get_or_init(|| zone);
    }

    /// Reads the newest or a specific version of a resource.
    pub fn read(
        &self,
        context: AccessContext<'_>,
        kind: FhirResourceType,
        id: ResourceId,
        version: Option<u32>,
    ) -> Result<StoredResource> {
        self.transaction(|storage| {
            let meta = storage.visible_metadata(context, kind, id)?;
            if version.is_some_and(|version| !(1..=meta.version).contains(&version)) {
                return Err(NodeError::new(Code::RequestNotFound));
            }
            let stored = match version {
                Some(version) => storage.version(id, &meta, version)?.0,
                None => storage.under_kept_patient(meta.member, storage.version(id, &meta, meta.version)?.0)?,
            };
            storage.log_access(context, &[(id, &meta)], AccessAction::Read)?;
            Ok(stored)
        })
    }

    /// Finds the patients or medications that match at least one value in each group of `criteria`.
    pub fn find(
        &self,
        context: AccessContext<'_>,
        kind: FhirResourceType,
        criteria: &[Vec<SearchValue>],
        paging: &PagingOptions,
    ) -> Result<SearchResults> {
        self.transaction(|storage| {
            let found = context.visible(storage, storage.find_kept(context.caller.member, kind, criteria)?)?;
            let total = found.len();
            let meta = |id: ResourceId| Ok((id, storage.visible_metadata(context, kind, id)?));
            let chosen: Vec<_> = if paging.is_sorted(total) {
                let all = found.into_iter().map(meta).collect::<Result<Vec<_>>>()?;
                storage.sorted(all, &paging.order)?.into_iter().skip(paging.from).take(paging.most).collect()
            } else {
                found.into_iter().skip(paging.from).take(paging.most).map(meta).collect::<Result<_>>()?
            };
            storage.read_all(context, total, &chosen)
        })
    }

    /// Returns the records of `kind` about a patient and the patients merged with them, newest first by default.
    pub fn about(
        &self,
        context: AccessContext<'_>,
        patient: ResourceId,
        kind: FhirResourceType,
        paging: &PagingOptions,
    ) -> Result<SearchResults> {
        self.about_filtered(context, patient, kind, RecordFilter::default(), paging)
    }

    /// Like [`Self::about`], with only the records that pass `filter`.
    fn about_filtered(
        &self,
        context: AccessContext<'_>,
        patient: ResourceId,
        kind: FhirResourceType,
        filter: RecordFilter<'_>,
        paging: &PagingOptions,
    ) -> Result<SearchResults> {
        self.transaction(|storage| {
            let mut found = Vec::new();
            for patient in storage.visible_group(context, patient)? {
                found.extend(storage.all_about(patient)?);
            }
            found.retain(|(_, meta)| meta.kind == kind);
            storage.page_of_records(context, storage.filtered(found, filter)?, paging)
        })
    }

    /// Runs a search for records by identifier.
    fn by_identifier(
        &self,
        context: AccessContext<'_>,
        kind: FhirResourceType,
        search: &FhirSearch,
        filter: RecordFilter<'_>,
        paging: &PagingOptions,
    ) -> Result<SearchResults> {
        self.transaction(|storage| {
            let mut found = Vec::new();
            for id in context.visible(storage, storage.matches(context.caller.member, kind, search)?)? {
                found.push((id, storage.visible_metadata(context, kind, id)?));
            }
            storage.page_of_records(context, storage.filtered(found, filter)?, paging)
        })
    }

    /// Returns selected fields of a record, with proofs against its ledger commitment.
    pub fn disclose(
        &self,
        context: AccessContext<'_>,
        kind: FhirResourceType,
        id: ResourceId,
        names: &[&str],
    ) -> Result<Disclosure> {
        self.transaction(|storage| {
            let meta = storage.visible_metadata(context, kind, id)?;
            let (stored, committed) = storage.version(id, &meta, meta.version)?;
            let committed = committed.ok_or_else(|| NodeError::new(Code::RecordNotCommitted))?;
            let disclosure = committed.disclose(&stored.resource, names)?;
            storage.log_access(context, &[(id, &meta)], AccessAction::Disclose)?;
            Ok(disclosure)
        })
    }
}

impl RecordTransaction<'_> {
    /// Returns the metadata of a resource that the caller may see.
    fn visible_metadata(
        &self,
        context: AccessContext<'_>,
        kind: FhirResourceType,
        id: ResourceId,
    ) -> Result<ResourceMeta> {
        match self.metadata(id)? {
            Some(meta) if (meta.kind, meta.member) == (kind, context.caller.member) && context.may_see(self, id)? => {
                Ok(meta)
            }
            _ => Err(NodeError::new(Code::RequestNotFound)),
        }
    }

    /// Returns `patient` and all patients merged with them, as far as the caller may see them.
    fn visible_group(&self, context: AccessContext<'_>, patient: ResourceId) -> Result<Vec<ResourceId>> {
        self.visible_metadata(context, FhirResourceType::Patient, patient)?;
        context.visible(self, self.merged_group(context.caller.member, patient)?)
    }

    /// Returns one page of the records in `found`, newest first by default.
    fn page_of_records(
        &self,
        context: AccessContext<'_>,
        mut found: Vec<(ResourceId, ResourceMeta)>,
        paging: &PagingOptions,
    ) -> Result<SearchResults> {
        found.sort_by_key(|(_, meta)| Reverse(meta.since));
        let total = found.len();
        if paging.is_sorted(total) {
            found = self.sorted(found, &paging.order)?;
        }
        let chosen: Vec<_> = found.into_iter().skip(paging.from).take(paging.most).collect();
        self.read_all(context, total, &chosen)
    }

    /// Reads the newest versions of as many resources as fit into one response, and logs each access.
    fn read_all(
        &self,
        context: AccessContext<'_>,
        total: usize,
        chosen: &[(ResourceId, ResourceMeta)],
    ) -> Result<SearchResults> {
        let (mut stored, mut len_bytes) = (Vec::new(), 0);
        for (id, meta) in chosen {
            let (one, _) = self.version(*id, meta, meta.version)?;
            len_bytes += one.resource.text().len();
            stored.push(self.under_kept_patient(meta.member, one)?);
            if len_bytes > MAX_RESPONSE_BYTES {
                break;
            }
        }
        // The access log records only the resources that are returned, so an empty page leaves no trace. Report a total
        // of 0 for such a page. Otherwise a caller could learn the number of matches without being logged.
        if stored.is_empty() {
            return Ok(SearchResults { total: Some(0), kept: stored, behind: None });
        }
        let seen: Vec<_> = chosen.iter().take(stored.len()).map(|(id, meta)| (*id, meta)).collect();
        self.log_access(context, &seen, AccessAction::Read)?;
        Ok(SearchResults { total: Some(total), kept: stored, behind: None })
    }

    /// Sorts resources in the requested order.
    fn sorted(
        &self,
        found: Vec<(ResourceId, ResourceMeta)>,
        order: &[SortOrder],
    ) -> Result<Vec<(ResourceId, ResourceMeta)>> {
        let mut keyed = Vec::with_capacity(found.len());
        for (id, meta) in found {
            let (stored, _) = self.version(id, &meta, meta.version)?;
            keyed.push((order.iter().map(|order| order.key(&stored)).collect::<Vec<_>>(), (id, meta)));
        }
        keyed.sort_by(|(left, _), (right, _)| order::compare(order, left, right));
        Ok(keyed.into_iter().map(|(_, found)| found).collect())
    }
}

fn damaged() -> NodeError {
    NodeError::new(Code::RecordDamaged)
}

/// Maximum number of results to sort. Sorting this many takes about 100 ms.
const MAX_SORTED: usize = 1_000;

/// Number of rows read per batch.
const PAGE: usize = 500;

/// The soft limit on response size. The resource that takes a response past this size is the last one included.
const MAX_RESPONSE_BYTES: usize = 4 << 20;
