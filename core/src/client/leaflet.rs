//! Verification of a product's current leaflet, or of its absence.

use super::{Client, TrustError};
use crate::{
    encoding::{DecodeError, Message, WireFormat},
    facts::ProofCoverageError,
    hash::{Digest, sha256},
    header::UnixMillis,
    identity::{Lot, ProductCode},
    leaflet::{Document, LeafletEntry, LeafletList, LeafletProof},
    proof::LookupKey,
    verdict::{BlockHeightAndTime, Freshness, Policy, ProofOrigin, Purpose, VerifiedLedgerData, freshness},
};
use alloc::{string::String, vec, vec::Vec};

/// A request for a product's leaflets. It is all that a node learns.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "callers construct it")]
pub struct LeafletQuery {
    /// The product's code, which may be an alias.
    pub product: ProductCode,
    /// The reader's language, as a BCP 47 tag.
    pub language: String,
    /// The reader's country, or an empty string.
    pub market: String,
}

/// A product's proved list of leaflets, with the texts of one edition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProvedLeaflets {
    /// Whether the product is on the ledger.
    pub is_registered: bool,
    /// The header at which these leaflets were current.
    pub as_of: BlockHeightAndTime,
    list: LeafletList,
    edition: u8,
    documents: Vec<Document>,
}

/// The reason why neither a leaflet nor its absence is proved.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum LeafletError {
    /// No node sent a proof.
    NoAnswer,
    /// The proof failed verification, or needs a newer client.
    Trust(TrustError),
    /// The list, the edition, a text or a picture is not the one that the ledger names.
    Mismatch,
    /// The header is too old, or this client already trusts a newer one.
    Stale,
    /// The header's time is ahead of the device's clock.
    Future,
}

impl Client {
    /// Verifies a [`LeafletProof`].
    ///
    /// A proof from a node must be fresh, use the newest trusted header, and have the edition that suits `query`. A
    /// saved ([`ProofOrigin::Carried`]) one may have any age and edition, and shows only what was current at its header.
    pub fn verify_leaflets(
        &mut self,
        query: &LeafletQuery,
        message: &[u8],
        now: UnixMillis,
        origin: ProofOrigin,
    ) -> Result<ProvedLeaflets, LeafletError> {
        self.check_period(now).map_err(|error| *error)?;
        let LeafletProof { proof, list, edition, documents } = LeafletProof::from_bytes(message)?;
        let checked = self.check(&[vec![LookupKey::Leaflets(query.product.clone())]], &proof, now);
        let checked = checked.map_err(|error| *error)?;
        let checked = checked.first().ok_or(TrustError::OtherScan)?;
        if checked.facts.newer {
            return Err(TrustError::from(ProofCoverageError::Newer).into());
        }
        let list = open_list(&list, checked.facts.leaflets)?;
        if origin == ProofOrigin::Online {
            require_current(checked, now)?;
            require_match(edition == list.choose_edition(&query.language, &query.market).unwrap_or(0))?;
        }
        let documents = open_documents(&list, edition, &documents)?;
        let is_registered = !checked.facts.products.is_empty();
        Ok(ProvedLeaflets { is_registered, as_of: checked.as_of, list, edition, documents })
    }
}

impl ProvedLeaflets {
    /// Returns all of the product's current leaflets.
    pub const fn list(&self) -> &LeafletList {
        &self.list
    }

    /// Returns the leaflets of the edition that was sent, for all its lots.
    pub fn edition(&self) -> impl Iterator<Item = (&LeafletEntry, &Document)> {
        self.list.edition_entries(self.edition).zip(&self.documents)
    }

    /// Returns the leaflet that names `lot`, or else the one for all lots.
    ///
    /// A lot with its own leaflet in any edition never gets a general one, because its formulation may differ.
    pub fn for_lot(&self, lot: Option<&Lot>) -> Option<(&LeafletEntry, &Document)> {
        let names_lot = |entry: &LeafletEntry| lot.is_some_and(|lot| entry.lots.contains(lot));
        let has_own = self.list.entries.iter().any(names_lot);
        self.edition().find(|(entry, _)| if has_own { names_lot(entry) } else { entry.lots.is_empty() })
    }
}

impl LeafletError {
    /// Returns the stable reason code.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::NoAnswer => "leaflet.no-answer",
            Self::Trust(error) => error.code(),
            Self::Mismatch => "leaflet.mismatch",
            Self::Stale => "leaflet.stale",
            Self::Future => "leaflet.future",
        }
    }
}

impl core::fmt::Display for LeafletError {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str(self.code())
    }
}

impl core::error::Error for LeafletError {}

impl From<TrustError> for LeafletError {
    fn from(error: TrustError) -> Self {
        Self::Trust(error)
    }
}

impl From<DecodeError> for LeafletError {
    fn from(error: DecodeError) -> Self {
        Self::Trust(error.into())
    }
}

/// Any block can replace a leaflet, so a proof is stale as soon as this client trusts a newer header.
fn require_current(checked: &VerifiedLedgerData, now: UnixMillis) -> Result<(), LeafletError> {
    match freshness(checked, now, &Policy::new(Purpose::Holder, ProofOrigin::Online)) {
        Freshness::Fresh { .. } if !checked.is_older => Ok(()),
        Freshness::Future { .. } => Err(LeafletError::Future),
        _ => Err(LeafletError::Stale),
    }
}

fn open_list(list: &[u8], proved_hash: Option<Digest>) -> Result<LeafletList, LeafletError> {
    require_match(proved_hash == (!list.is_empty()).then(|| sha256(list)))?;
    Ok(if list.is_empty() { LeafletList::default() } else { LeafletList::from_wire(list)? })
}

/// Checks every document of the edition. Otherwise a node could damage one and learn the batch from a retry.
fn open_documents(list: &LeafletList, edition: u8, documents: &[Vec<u8>]) -> Result<Vec<Document>, LeafletError> {
    let mut opened = Vec::new();
    for entry in list.edition_entries(edition) {
        let document = documents.get(opened.len()).filter(|document| sha256(document) == entry.document);
        opened.push(Document::from_bytes(document.ok_or(LeafletError::Mismatch)?)?);
    }
    require_match(opened.len() == documents.len() && opened.is_empty() == list.entries.is_empty())?;
    Ok(opened)
}

const fn require_match(is_match: bool) -> Result<(), LeafletError> {
    if is_match { Ok(()) } else { Err(LeafletError::Mismatch) }
}
