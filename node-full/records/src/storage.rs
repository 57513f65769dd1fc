//! The records' keys and metadata, and the in-memory search index.

use crate::{
    damaged,
    epoch::EpochSecrets,
    id::ResourceId,
    kind::FhirResourceType,
    seal::{RowLocation, RowSecret},
    search_terms::{IndexedTerm, SearchParameter, SearchTerms},
    search_value::SearchValue,
    tables::{EpochSealed, METADATA},
};
use medproof_basics::{
    code::Code,
    db::{Codec, Readable},
    error::{NodeError, Result},
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Bound,
};
use zeroize::Zeroizing;

/// A resource's metadata and encryption key.
#[derive(Clone, Debug)]
pub(crate) struct ResourceMeta {
    /// The key that encrypts the resource's versions. A patient's key also encrypts their access log.
    pub(crate) secret: RowSecret,
    /// The resource type.
    pub(crate) kind: FhirResourceType,
    /// The newest version number.
    pub(crate) version: u32,
    /// The member that owns the resource.
    pub(crate) member: MemberId,
    /// The creation time.
    pub(crate) since: UnixMillis,
    /// A Bloom filter of the lots that the newest version mentions.
    pub(crate) lots: u64,
}

/// An entry of the search index.
type IndexEntry = (MemberId, SearchParameter, IndexedTerm, ResourceId);

/// The in-memory state of the record store: the epoch secrets, and the search index of all patients and medications.
#[derive(Debug)]
pub(crate) struct RecordStoreState {
    epochs: EpochSecrets,
    index: BTreeSet<IndexEntry>,
    /// The Bloom filter of each record that mentions a lot. Bits are only ever added, so a rollback needs no undo.
    lot_filters: BTreeMap<ResourceId, u64>,
    /// The undo log of the current transaction: each index entry that it added (`true`) or removed (`false`).
    journal: Option<Vec<(bool, IndexEntry)>>,
    /// The error from loading, if any. It makes all requests fail, because otherwise an unreadable patient would look
    /// like a missing one.
    load_error: Option<NodeError>,
    /// The last resource that the index of records' identifiers covers.
    pub(crate) indexed_until: Option<ResourceId>,
    /// Whether that index covers all records.
    pub(crate) has_all_records: bool,
}

impl RecordStoreState {
    /// Creates a storage with an empty index. [`Self::add_terms`] fills it.
    pub(crate) const fn new(epochs: EpochSecrets) -> Self {
        Self {
            epochs,
            index: BTreeSet::new(),
            lot_filters: BTreeMap::new(),
            journal: None,
            load_error: None,
            indexed_until: None,
            has_all_records: false,
        }
    }

    /// Sets or clears the error that all requests fail with.
    pub(crate) fn set_load_error(&mut self, error: Option<NodeError>) {
        self.load_error = error;
    }

    /// Clears the search index.
    pub(crate) fn clear_index(&mut self) {
        self.index.clear();
        self.lot_filters.clear();
        self.indexed_until = None;
        self.has_all_records = false;
    }

    /// Loads the epoch secrets from their key files.
    pub(crate) fn read_files(&mut self) -> Result {
        self.epochs.read()
    }

    /// Returns the load error, if there is one.
    pub(crate) fn check(&self) -> Result {
        self.load_error.clone().map_or(Ok(()), Err)
    }

    /// Returns the metadata of a resource, if it exists.
    pub(crate) fn read_metadata(&self, source: &impl Readable, id: ResourceId) -> Result<Option<ResourceMeta>> {
        METADATA.get(source, &id)?.map(|sealed| Ok(self.open((id, sealed))?.1)).transpose()
    }

    /// Decrypts a row of [`METADATA`].
    pub(crate) fn open(&self, (id, sealed): (ResourceId, EpochSealed)) -> Result<(ResourceId, ResourceMeta)> {
        let text = self.unseal(METADATA.name(), &id.encoded(), &sealed)?;
        Ok((id, ResourceMeta::from_bytes(&text).ok_or_else(damaged)?))
    }

    /// Encrypts a row's value with the newest epoch's secret.
    pub(crate) fn seal(&mut self, table: &'static str, key: &[u8], text: &[u8]) -> Result<EpochSealed> {
        let (epoch, secret) = self.epochs.newest()?;
        Ok((epoch, secret.seal(RowLocation { table, key }, text)?))
    }

    /// Decrypts a value from [`Self::seal`].
    pub(crate) fn unseal(
        &self,
        table: &'static str,
        key: &[u8],
        (epoch, sealed): &EpochSealed,
    ) -> Result<Zeroizing<Vec<u8>>> {
        let missing = || NodeError::new(Code::RecordSealed).with("path", self.epochs.file(*epoch).display());
        self.epochs.secret(*epoch).ok_or_else(missing)?.open(RowLocation { table, key }, sealed).ok_or_else(damaged)
    }

    /// Starts the next epoch, with a number above `min`. All further writes use its secret.
    pub(crate) fn begin_epoch(&mut self, min: u32) -> Result {
        self.epochs.begin(min).map(|_| ())
    }

    /// Returns the newest epoch if an erasure is unfinished, that is, if older epochs still exist.
    pub(crate) fn unfinished(&mut self) -> Result<Option<u32>> {
        if self.epochs.count() < 2 { Ok(None) } else { self.epochs.newest().map(|(epoch, _)| Some(epoch)) }
    }

    /// Destroys the secrets of all epochs before `epoch`.
    pub(crate) fn end_before(&mut self, epoch: u32) -> Result {
        self.epochs.end_before(epoch)
    }

    /// Returns true if the key file of `epoch` is missing.
    pub(crate) fn is_lost(&self, epoch: u32) -> bool {
        self.epochs.secret(epoch).is_none()
    }

    /// Finds the member's resources of `kind` that match at least one value in each group.
    pub(crate) fn find(
        &self,
        member: MemberId,
        kind: FhirResourceType,
        search: &[Vec<SearchValue>],
    ) -> BTreeSet<ResourceId> {
        let having = |one: &SearchValue| self.having(member, kind, one);
        let mut sets = search.iter().map(|any| any.iter().flat_map(having).collect::<BTreeSet<ResourceId>>());
        let first = sets.next().unwrap_or_default();
        sets.fold(first, |found, set| found.intersection(&set).copied().collect())
    }

    /// Like [`Self::find`], but returns the kept patient in place of a merged one, unless the search asks for links.
    pub(crate) fn find_kept(
        &self,
        member: MemberId,
        kind: FhirResourceType,
        search: &[Vec<SearchValue>],
    ) -> BTreeSet<ResourceId> {
        let found = self.find(member, kind, search);
        let is_by_link = search.iter().flatten().any(|value| value.parameter() == SearchParameter::Link);
        if is_by_link { found } else { found.into_iter().map(|id| self.kept(member, id)).collect() }
    }

    /// Returns the member's patients whose `parameter` is the ID `other`.
    pub(crate) fn linked(&self, member: MemberId, parameter: SearchParameter, other: ResourceId) -> Vec<ResourceId> {
        self.having(member, FhirResourceType::Patient, &SearchValue::whole(parameter, &other.to_string()))
    }

    fn having(&self, member: MemberId, kind: FhirResourceType, search: &SearchValue) -> Vec<ResourceId> {
        let from = (member, search.parameter(), search.first(), ResourceId::MIN);
        let is_near = |entry: &&IndexEntry| {
            (entry.0, entry.1) == (member, search.parameter()) && (!search.is_contiguous() || search.matches(&entry.2))
        };
        let near = self.index.range(from..).take_while(is_near);
        near.filter(|entry| entry.3.fits(kind) && search.matches(&entry.2)).map(|entry| entry.3).collect()
    }

    /// Adds a resource's search terms to the index.
    pub(crate) fn add_terms(&mut self, member: MemberId, id: ResourceId, terms: SearchTerms) {
        for entry in index_entries(member, id, terms) {
            if self.index.insert(entry.clone()) {
                self.journal.iter_mut().for_each(|journal| journal.push((true, entry.clone())));
            }
        }
    }

    /// Removes a resource's search terms from the index.
    pub(crate) fn remove_terms(&mut self, member: MemberId, id: ResourceId, terms: SearchTerms) {
        for entry in index_entries(member, id, terms) {
            if self.index.remove(&entry) {
                self.journal.iter_mut().for_each(|journal| journal.push((false, entry.clone())));
            }
        }
    }

    /// Adds a resource's lots to the index.
    pub(crate) fn add_lot_filter(&mut self, id: ResourceId, meta: &ResourceMeta) {
        if meta.lots != 0 {
            *self.lot_filters.entry(id).or_default() |= meta.lots;
        }
    }

    /// Removes a resource's lots from the index.
    pub(crate) fn remove_lot_filter(&mut self, id: ResourceId) {
        self.lot_filters.remove(&id);
    }

    /// Returns up to `limit` IDs after `after` whose lot filter satisfies `may_match`. The resources need not exist.
    pub(crate) fn lot_candidates(
        &self,
        after: Option<ResourceId>,
        limit: usize,
        may_match: impl Fn(u64) -> bool,
    ) -> Vec<ResourceId> {
        let rest = self.lot_filters.range((after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded));
        rest.filter(|(_, lots)| may_match(**lots)).map(|(id, _)| *id).take(limit).collect()
    }

    /// Begins a transaction.
    pub(crate) fn begin(&mut self) {
        self.journal = Some(Vec::new());
    }

    /// Ends a transaction, rolling back its index changes unless it succeeded. Returns true if changes remain.
    pub(crate) fn end(&mut self, has_succeeded: bool) -> bool {
        let changes = self.journal.take().unwrap_or_default();
        if has_succeeded {
            return !changes.is_empty();
        }
        for (is_added, entry) in changes.into_iter().rev() {
            if is_added {
                self.index.remove(&entry);
            } else {
                self.index.insert(entry);
            }
        }
        false
    }
}

impl ResourceMeta {
    /// Returns the plaintext of the stored form.
    pub(crate) fn to_bytes(&self) -> Zeroizing<Vec<u8>> {
        let (version, member) = (self.version.to_be_bytes(), self.member.0.to_be_bytes());
        let (since, lots) = (self.since.0.to_be_bytes(), self.lots.to_be_bytes());
        Zeroizing::new([&self.secret.as_bytes()[..], &[self.kind as u8], &version, &member, &since, &lots].concat())
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (secret, rest) = bytes.split_first_chunk()?;
        let (&kind, rest) = rest.split_first()?;
        let (version, rest) = rest.split_first_chunk()?;
        let (member, rest) = rest.split_first_chunk()?;
        let (since, lots) = rest.split_first_chunk()?;
        Some(Self {
            secret: RowSecret::new(*secret),
            kind: FhirResourceType::ALL.into_iter().find(|known| *known as u8 == kind)?,
            version: u32::from_be_bytes(*version),
            member: MemberId(u32::from_be_bytes(*member)),
            since: UnixMillis(u64::from_be_bytes(*since)),
            lots: u64::from_be_bytes(lots.try_into().ok()?),
        })
    }
}

/// Returns the index entries for a resource, including a patient's or medication's ID and a merge's reverse link.
fn index_entries(
    member: MemberId,
    id: ResourceId,
    SearchTerms(terms): SearchTerms,
) -> impl Iterator<Item = IndexEntry> {
    let own = (SearchParameter::Id, IndexedTerm::Normalized(id.to_string()));
    let reverse = terms.iter().find_map(|term| match term {
        (SearchParameter::Link, IndexedTerm::Normalized(kept)) => {
            Some((member, SearchParameter::Replaces, own.1.clone(), kept.parse::<ResourceId>().ok()?))
        }
        _ => None,
    });
    let own = (!id.is_record()).then_some(own);
    terms.into_iter().chain(own).map(move |(parameter, word)| (member, parameter, word, id)).chain(reverse)
}
