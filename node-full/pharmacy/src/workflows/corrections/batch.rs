//! Gives a receipt's goods the batch number that is printed on them.

use super::{restated, scanned};
use crate::{
    domain::{
        medicines::service::{changes, links, own, plausibility::is_distant},
        restrictions::{
            boxes,
            mixed::has_typed_batch,
            spoiled,
            usability::{Restriction, Usability},
        },
        stock::{
            counted::{
                service::{
                    batch::{Batch, expiry_mismatch},
                    writer::JournalWriter,
                    wrong_batch::WrongBatch,
                },
                types::{EntryKind, JournalEntry},
            },
            notes::RECEIPT_OF_ENTRY,
        },
    },
    workflows::{
        dispensing::service::{batch_correction, counted_correction::require_quality_staff},
        goods_in::{
            service::receipts::{BY_BATCH, BY_SAMPLE},
            types::{ReceiptAction, ReceiptLine},
        },
    },
};
use medproof_basics::{caller::Caller, clock::format_day};
use medproof_core::{
    hash::Digest,
    identity::{Day, Lot, PackId, ProductCode},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, names, problem::Problem};
use medproof_rules::body::SiteId;
use std::collections::BTreeSet;

/// A checked change of one batch number.
pub(super) struct BatchChange {
    pub(super) product: ProductCode,
    pub(super) wrong: Lot,
    pub(super) right: Lot,
    pub(super) expiry: Day,
    pub(super) part: Option<Part>,
}

/// The counted line that changes, if the batch's other lines keep their number.
#[derive(Clone, Copy)]
pub(super) struct Part {
    /// Its index in the receipt.
    pub(super) line: usize,
    pub(super) site: SiteId,
    pub(super) units: i64,
}

impl BatchChange {
    /// Checks a typed number and expiry date. Returns `None` if the line has that number.
    pub(super) fn new(
        node: &Node,
        caller: &Caller,
        line: &ReceiptLine,
        (lot, expiry): (&str, Option<&str>),
    ) -> Result<Option<Self>, Problem> {
        let view = node.view();
        let index = LedgerIndex::new(&view);
        let (product, wrong) = (names::product(&line.product)?, names::lot(&line.lot)?);
        let typed = names::lot(lot.trim())?;
        let stated = expiry.map(|text| names::day(text.trim())).transpose()?;
        let known = batch_correction::known_batch(&index, caller.member, &product, &typed)?;
        let known_expiry = known.as_ref().map(|(_, day)| *day).filter(|day| *day != own::UNKNOWN_EXPIRY);
        if let Some((stated, known)) = stated.zip(known_expiry).filter(|(stated, known)| stated != known) {
            return Err(expiry_mismatch(stated, known));
        }
        if wrong.is_same(&typed) {
            return Ok(None);
        }
        if line.action != ReceiptAction::Count && (line.action != ReceiptAction::Record || !has_typed_batch(&product)) {
            return Err(invalid::value("lot", &line.lot, "invalid.receipt-printed"));
        }
        // An expired batch counts too, or a new number would give its goods a new date.
        if !Usability::new(node, index, caller.member).restrictions(&product, &wrong)?.is_empty() {
            require_quality_staff(caller, &wrong)?;
        }
        if let Some(day) = stated.filter(|day| is_distant(node, *day)) {
            return Err(invalid::value("expiry", &format_day(day), "invalid.distant-expiry"));
        }
        let expiry =
            known_expiry.or(stated).unwrap_or(Batch::find(&index, &product, &wrong)?.expiry(&index, caller.member)?);
        Ok(Some(Self { right: known.map_or(typed, |(lot, _)| lot), product, wrong, expiry, part: None }))
    }

    /// Moves the goods of the receipt with this ID and number. The right batch must be on the ledger.
    pub(super) fn book(
        &self,
        (node, caller): (&Node, &Caller),
        journal: &mut JournalWriter<'_>,
        (id, number): (Digest, u64),
        reason: &str,
    ) -> Result<(), Problem> {
        let JournalWriter { tx, index, .. } = *journal;
        let member = caller.member;
        let wrong = &Batch::find(&index, &self.product, &self.wrong)?;
        let right = &Batch::find(&index, &self.product, &self.right)?;
        let usability = Usability::new(node, index, member);
        let is_restricted = spoiled::copy_units(tx, &wrong.key(member), &right.key(member))?
            || usability.is_restricted(&self.product, &self.wrong)?;
        if is_restricted {
            require_quality_staff(caller, &self.wrong)?;
        }
        own::pin_expiry(tx, &index, &right.key(member), self.expiry)?;
        BY_BATCH.insert(tx, &(member, self.product.clone(), self.right.clone(), number), &())?;
        changes::note(tx, member, &self.product)?;
        if self.part.is_none() {
            let packs = scanned::packs(journal, number, &(self.product.clone(), self.wrong.clone()))?;
            packs.into_iter().try_for_each(|pack| self.move_pack(journal, caller, pack))?;
        }
        let receipt = &entries_of(journal, id, wrong)?.iter().map(|it| it.number).collect::<BTreeSet<_>>();
        if receipt.is_empty() {
            return Ok(());
        }
        require_same_packs(journal, wrong, right)?;
        let reason = &format!("#{number} {} → {} · {reason}", self.wrong.as_str(), self.right.as_str());
        let part = self.part.map(|it| (it.site, it.units));
        let mistake = WrongBatch { wrong, right, receipt, part, is_restricted, reason };
        let moved = mistake.book(journal)?;
        for entry in moved.since.iter().filter(|_| part.is_none()) {
            let Some(pack) = journal.box_of(entry)? else { continue };
            if moved.is_certain || BY_SAMPLE.get(tx, &(member, pack.clone()))? == Some(number) {
                self.move_pack(journal, caller, pack)?;
            }
        }
        restated::relink(journal, wrong, &moved.restated)?;
        let codes = links::products(&index, member, &self.product)?;
        boxes::rename(tx, member, (&codes, &self.wrong), moved.is_certain.then_some(&self.right))?;
        // A hold is about the goods, whatever their number.
        if usability.restrictions(&self.product, &self.wrong)?.contains(&Restriction::Hold) {
            mistake.hold(journal, right)?;
        }
        Ok(())
    }

    fn move_pack(&self, journal: &JournalWriter<'_>, caller: &Caller, pack: PackId) -> Result<(), Problem> {
        if !has_typed_batch(&pack.product) {
            return journal.add_possible_box(pack, &self.right);
        }
        batch_correction::follow_receipt(journal.tx, caller, (pack, &self.wrong), (&self.right, self.expiry))
    }
}

/// Lists a batch's entries from the receipt `id`, with their amendments.
pub(super) fn entries_of(journal: &JournalWriter<'_>, id: Digest, batch: &Batch) -> Result<Vec<JournalEntry>, Problem> {
    let mut found = Vec::new();
    for entry in journal.live_entries(batch)?.into_iter().filter(|it| it.kind == EntryKind::Receipt) {
        let receipt = RECEIPT_OF_ENTRY.get(journal.tx, &(journal.booking.member, entry.number))?;
        found.extend((receipt == Some(id)).then_some(entry));
    }
    Ok(found)
}

/// Refuses a batch with another pack size, or one whose manufacturer has registered its serials.
fn require_same_packs(journal: &JournalWriter<'_>, wrong: &Batch, right: &Batch) -> Result<(), Problem> {
    let JournalWriter { tx, index, booking, .. } = *journal;
    let size = |batch: &Batch| own::batch_contents(tx, &index, &batch.key(booking.member)).map(|it| it.per_pack);
    if right.needs_scans(&index)? {
        return Err(invalid::parameter("lot").because("invalid.scan-serials"));
    }
    match size(wrong)? {
        booked if booked == size(right)? => Ok(()),
        Some(booked) if journal.live_entries(right)?.is_empty() => {
            Ok(own::set_pack_size(tx, &right.key(booking.member), booked)?)
        }
        _ => Err(invalid::value("lot", right.lot.as_str(), "invalid.correction-batch")),
    }
}
