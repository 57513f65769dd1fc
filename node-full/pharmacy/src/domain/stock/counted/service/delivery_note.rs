//! Keeps a batch from being received twice under one delivery note, under any of its codes and spellings.
//!
//! The key leaves out the supplier, the order and the quantity, because people change those when they enter a note
//! again. Scanned packs may arrive in several parts, because their serials tell them apart.

use crate::domain::medicines::service::links;
use medproof_basics::{
    code::Code,
    db::{Readable, Table, Transaction},
    error::NodeError,
};
use medproof_core::{
    coverage::narrow,
    identity::{Lot, MemberId, ProductCode},
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::problem::Problem;
use medproof_rules::body::SiteId;

/// A batch on a delivery note.
#[derive(Clone, Copy)]
pub(crate) struct NotedBatch<'a> {
    pub(crate) member: MemberId,
    pub(crate) note: &'a str,
    /// The canonical code.
    pub(crate) product: &'a ProductCode,
    pub(crate) lot: &'a Lot,
    pub(crate) is_counted: bool,
    /// The location of counted stock that is being booked. Each location can import its own list.
    pub(crate) site: Option<SiteId>,
}

impl NotedBatch<'_> {
    /// Fails if these packs may have been received under the note already.
    pub(crate) fn require_new(self, rows: &impl Readable, index: &LedgerIndex<'_>) -> Result<(), Problem> {
        let is_import = self.note == IMPORT_NOTE;
        if is_import && self.site.is_none() {
            return Ok(());
        }
        let codes =
            if is_import { vec![self.product.clone()] } else { links::products(index, self.member, self.product)? };
        for product in &codes {
            let same = NotedBatch { product, ..self };
            if NOTED.contains(rows, &same.key(true))?
                || (!is_import && self.is_counted && NOTED.contains(rows, &same.key(false))?)
                || (!is_import && RELEASED_NOTED.contains(rows, &same.released_key())?)
            {
                let problem = Problem::new(Code::RequestReceivedBefore).with("lot", self.lot.as_str());
                let problem = problem.with("value", self.note.trim()).because("invalid.delivery-note-used");
                return Err(problem.advise("advice.delivery-note-used"));
            }
        }
        Ok(())
    }

    /// Stores that the batch was received.
    pub(crate) fn mark(self, tx: &Transaction<'_>) -> Result<(), NodeError> {
        NOTED.insert(tx, &self.key(self.is_counted), &())
    }

    /// Lets the batch be received again, after its receipt was reversed.
    pub(crate) fn unmark(self, tx: &Transaction<'_>) -> Result<(), NodeError> {
        RELEASED_NOTED.remove(tx, &self.released_key())?;
        NOTED.remove(tx, &self.key(self.is_counted))
    }

    fn key(self, is_counted: bool) -> (MemberId, ProductCode, bool, String) {
        // Lists are no deliveries, and two of them may have batches that differ in a hyphen.
        let lot = match self.site {
            Some(site) if self.note == IMPORT_NOTE => format!("{} {}", self.lot.as_str(), site.0),
            _ => fold(self.lot.as_str()),
        };
        (self.member, self.product.clone(), is_counted, format!("{lot} {}", fold(self.note)))
    }

    fn released_key(self) -> (MemberId, ProductCode, Lot, String) {
        let note = self.note.split_whitespace().collect::<String>().to_uppercase();
        (self.member, self.product.clone(), self.lot.clone(), note)
    }
}

/// Removes the differences in width, case, spaces and hyphens.
pub(super) fn fold(text: &str) -> String {
    text.chars().map(narrow).filter(|c| !c.is_whitespace() && *c != '-').collect::<String>().to_uppercase()
}

/// The delivery note of every import. It keeps two simultaneous imports from both receiving a batch.
pub(crate) const IMPORT_NOTE: &str = "IMPORT";

const NOTED: Table<(MemberId, ProductCode, bool, String), ()> = Table::new("delivery-note-batch");
/// The counted batches that earlier releases noted.
const RELEASED_NOTED: Table<(MemberId, ProductCode, Lot, String), ()> = Table::new("stock-delivery-note");
