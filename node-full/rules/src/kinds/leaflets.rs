//! Events that publish and withdraw leaflets.
//!
//! The state holds only the hash of a product's list, so each event brings the list that it changes. Of two concurrent
//! changes, the second is therefore refused.

use crate::{
    body::{
        Blob,
        field::{BodyField, ListEntry, fields},
    },
    context::ExecutionContext,
    effect::LeafEffect,
    kinds::products::require_issuer_or_regulator,
    refusal::{ExecutionError, Rule, refuse, require},
};
use medproof_core::{
    encoding::{DecodeError, Message, Reader, WireFormat, put_bytes8, put_count16},
    event::MemberRole,
    hash::{Digest, sha256},
    identity::{Day, Lot, MemberId, ProductCode},
    info::MemberInfo,
    leaf::Leaf,
    leaflet::{
        Document, Edition, LeafletEntry, LeafletList, LeafletVersion, MAX_EDITION_ENTRIES, MAX_ENTRIES, MAX_FILE_BYTES,
        MAX_LIST_BYTES, MAX_LOTS, picture_type,
    },
};

fields! {
    /// A picture, or a part of an original, for a leaflet that is about to be published.
    LeafletFile {
        /// The product's canonical code.
        product: ProductCode,
        /// The bytes.
        content: Blob<MAX_FILE_BYTES>,
    }
}

fields! {
    /// The publication of a leaflet.
    LeafletPublish {
        /// The product's canonical code.
        product: ProductCode,
        /// The product's list before this event.
        previous: LeafletList,
        /// The sender's information, which supplies the publisher's names.
        publisher: MemberInfo,
        /// The language and market.
        edition: Edition,
        /// The lots that it applies to, or `None` for every lot without a leaflet of its own.
        lots: Option<Vec<Lot>>,
        /// Whether the safety information changed.
        is_safety_change: bool,
        /// The text.
        document: Document,
        /// The hash of a photo of the pack.
        photo: Option<Digest>,
        /// The file that the text was converted from.
        source: LeafletOriginal,
        /// The approved original, if that is another file.
        original: Option<LeafletOriginal>,
    }
}

fields! {
    /// The withdrawal of a current leaflet.
    LeafletWithdraw {
        /// The product's canonical code.
        product: ProductCode,
        /// The product's list before this event.
        previous: LeafletList,
        /// The leaflet.
        version: LeafletVersion,
    }
}

/// A file that is kept beside a leaflet. Encoded as name (u8 length) ‖ count u16 (1..=8) ‖ hashes.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new rules version")]
pub struct LeafletOriginal {
    /// The file's name.
    pub name: String,
    /// The hashes of its parts, in order.
    pub parts: Vec<Digest>,
}

impl LeafletOriginal {
    /// Maximum size of the file.
    pub const MAX_BYTES: usize = MAX_PARTS * MAX_FILE_BYTES;
    /// Maximum length of its name.
    pub const MAX_NAME_BYTES: usize = 255;

    /// Describes a file whose parts are `content.chunks(MAX_FILE_BYTES)`.
    pub fn new(name: &str, content: &[u8]) -> Self {
        Self { name: name.into(), parts: content.chunks(MAX_FILE_BYTES).map(sha256).collect() }
    }
}

impl LeafletPublish {
    /// Returns the source, and then the original if there is one.
    pub fn originals(&self) -> impl Iterator<Item = &LeafletOriginal> {
        [&self.source].into_iter().chain(&self.original)
    }

    /// Returns the current leaflets that some or all of their lots lose to this one.
    pub fn replaced(&self) -> impl Iterator<Item = &LeafletEntry> {
        let edition = self.previous.entries.iter().filter(|entry| entry.edition == self.edition);
        let has_own = |lot: &Lot| edition.clone().any(|entry| entry.lots.contains(lot));
        let replaces_general = self.lots.as_ref().is_none_or(|lots| !lots.iter().all(has_own));
        edition.filter(move |entry| match entry.lots.as_slice() {
            [] => replaces_general,
            lots => lots.iter().any(|lot| self.names(lot)),
        })
    }

    /// Returns the list after the publication, with the new leaflet first. Fails if it would exceed a limit.
    pub fn next_list(&self, publisher: MemberId, role: MemberRole, day: Day) -> Result<LeafletList, Rule> {
        let version = LeafletVersion(self.previous.version.0.checked_add(1).ok_or(Rule::LeafletTooMany)?);
        let mut entries = vec![LeafletEntry {
            edition: self.edition.clone(),
            lots: self.lots.clone().unwrap_or_default(),
            version,
            safety_version: if self.is_safety_change { version } else { self.inherited_safety_version() },
            day,
            publisher,
            role,
            publisher_zh: self.publisher.name_zh.clone(),
            publisher_en: self.publisher.name_en.clone(),
            document: sha256(&self.document.to_bytes()),
            photo: self.photo,
        }];
        entries.extend(self.previous.entries.iter().filter_map(|entry| self.remainder_of(entry)));
        let list = LeafletList { version, entries, ..self.previous };
        let fits = list.entries.len() <= MAX_ENTRIES
            && list.edition_entries(0).count() <= MAX_EDITION_ENTRIES
            && list.to_wire().len() <= MAX_LIST_BYTES;
        if fits { Ok(list) } else { Err(Rule::LeafletTooMany) }
    }

    /// Carries earlier safety changes forward, for readers who missed those versions.
    fn inherited_safety_version(&self) -> LeafletVersion {
        self.replaced().map(|entry| entry.safety_version).fold(self.previous.withdrawn_safety_version, Ord::max)
    }

    /// Returns `entry` without the lots that this leaflet takes over, or `None` if it is replaced entirely.
    fn remainder_of(&self, entry: &LeafletEntry) -> Option<LeafletEntry> {
        if entry.edition != self.edition {
            return Some(entry.clone());
        }
        let lots: Vec<Lot> = entry.lots.iter().filter(|lot| !self.names(lot)).cloned().collect();
        let stays = if entry.lots.is_empty() { self.lots.is_some() } else { !lots.is_empty() };
        stays.then(|| LeafletEntry { lots, ..entry.clone() })
    }

    fn names(&self, lot: &Lot) -> bool {
        self.lots.as_ref().is_some_and(|lots| lots.contains(lot))
    }
}

pub(crate) fn add_file(context: &mut ExecutionContext<'_, '_>, fields: &LeafletFile) -> Result<(), ExecutionError> {
    require_issuer_or_regulator(context, &fields.product)?;
    let Blob(content) = &fields.content;
    context.put(context.paths.leaflet_file(&sha256(content)), Leaf::LeafletFile(picture_type(content).is_some()));
    Ok(())
}

pub(crate) fn publish(context: &mut ExecutionContext<'_, '_>, fields: &LeafletPublish) -> Result<(), ExecutionError> {
    require_current_list(context, &fields.product, &fields.previous)?;
    require(context.admitted_member(context.sender())?.info_hash == fields.publisher.hash(), Rule::LeafletOutdated)?;
    for picture in fields.document.pictures().iter().chain(&fields.photo) {
        require(context.leaflet_file_at(&context.paths.leaflet_file(picture))? == Some(true), Rule::LeafletFile)?;
    }
    for part in fields.originals().flat_map(|original| &original.parts) {
        require(context.leaflet_file_at(&context.paths.leaflet_file(part))?.is_some(), Rule::LeafletFile)?;
    }
    let list = fields.next_list(context.sender(), context.head.role, context.today).or_else(refuse)?;
    put_list(context, &fields.product, list);
    Ok(())
}

pub(crate) fn withdraw(context: &mut ExecutionContext<'_, '_>, fields: &LeafletWithdraw) -> Result<(), ExecutionError> {
    require_current_list(context, &fields.product, &fields.previous)?;
    let mut list = fields.previous.clone();
    let Some(index) = list.entries.iter().position(|entry| entry.version == fields.version) else {
        return refuse(Rule::LeafletAbsent);
    };
    list.withdrawn_safety_version = list.entries.remove(index).safety_version.max(list.withdrawn_safety_version);
    put_list(context, &fields.product, list);
    Ok(())
}

/// Checks that the sender may change the product's leaflets, and that `list` is the one in force.
fn require_current_list(
    context: &mut ExecutionContext<'_, '_>,
    product: &ProductCode,
    list: &LeafletList,
) -> Result<(), ExecutionError> {
    require_issuer_or_regulator(context, product)?;
    let is_current = match context.leaflets_at(&context.paths.leaflets(product))? {
        Some(hash) => hash == sha256(&list.to_wire()),
        None => *list == LeafletList::default(),
    };
    require(is_current, Rule::LeafletOutdated)
}

fn put_list(context: &mut ExecutionContext<'_, '_>, product: &ProductCode, after: LeafletList) {
    context.put(context.paths.leaflets(product), Leaf::Leaflets(sha256(&after.to_wire())));
    context.effects.push(LeafEffect::Leaflets { product: product.clone(), after });
}

impl WireFormat for LeafletOriginal {
    fn put(&self, out: &mut Vec<u8>) {
        put_bytes8(out, self.name.as_bytes());
        put_count16(out, self.parts.len());
        out.extend(self.parts.iter().flat_map(|part| part.0));
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let (name, count) = (reader.text8(1..=Self::MAX_NAME_BYTES)?, reader.count16(1..=MAX_PARTS, 32)?);
        Ok(Self { name, parts: reader.list(count)? })
    }
}

impl BodyField for Document {
    fn put(&self, out: &mut Vec<u8>) {
        Blob::<MAX_FILE_BYTES>(self.to_bytes()).put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Self::from_bytes(&Blob::<MAX_FILE_BYTES>::get(reader)?.0)
    }
}

impl ListEntry for Lot {
    const MIN_LEN_BYTES: usize = 2;
    const MAX_COUNT: usize = MAX_LOTS;

    fn before(&self, other: &Self) -> bool {
        self.to_wire() < other.to_wire()
    }
}

const MAX_PARTS: usize = 8;
