//! Recall notices of one product and one batch. Each is a [letter](super::letters) of one line.

use super::{
    enforcement,
    letters::{
        self,
        medicines::MedicineFinder,
        reading::{read_stored, read_unattended},
        store,
        types::{LetterChange, LetterChangeKind, LetterKind, LetterStatus, LineRule, NewRecallLetter, RecallLetter},
    },
    matching::{Hit, Matcher},
    publication,
    types::{NewStockNotice, NoticeLifting, Publication, StockNotice, StockNoticeList, StockNoticeResult},
};
use crate::domain::medicines::service::links;
use medproof_basics::{
    caller::Caller,
    code::Code,
    db::{Json, Readable, Table, Transaction},
    error,
};
use medproof_core::identity::{Lot, MemberId, ProductCode};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{api::problem::Problem, submit::Submitter};
use medproof_rules::body::RecallDepth;
use tokio::task::block_in_place;

/// Stores a notice, quarantines the member's packs and publishes it. Entering the same notice again returns the first,
/// and may raise its class.
pub async fn enter(
    submitter: Submitter<'_>,
    caller: &Caller,
    new: &NewStockNotice,
) -> Result<StockNoticeResult, Problem> {
    let Submitter { node, .. } = submitter;
    let letter = block_in_place(|| draft(node, caller, new))?;
    let letter = node.db().write(caller.member, |tx| save_once(tx, node, caller, letter))?;
    let is_done = enforcement::enforce_letter(submitter, caller.member, &letter).await;
    result(node, caller.member, &letter, is_done)
}

/// Lifts a notice and releases the packs that were quarantined for it.
pub async fn lift(
    submitter: Submitter<'_>,
    caller: &Caller,
    id: &str,
    reason: &str,
) -> Result<StockNoticeResult, Problem> {
    // The caller has seen one batch, and must not release the others unawares.
    let letter = store::require(&submitter.node.view(), caller.member, id)?;
    if as_notices(&letter).len() != 1 {
        return Err(medproof_platform::api::invalid::parameter("id").because("invalid.letter-not-notice"));
    }
    let (letter, is_done) = letters::lift(submitter, caller, id, reason).await?;
    result(submitter.node, caller.member, &letter, is_done)
}

/// Returns one page of the member's notices, newest first, including the lifted ones.
pub fn list(node: &Node, member: MemberId, before: Option<&str>) -> error::Result<StockNoticeList> {
    let view = node.view();
    let mut notices = Vec::<StockNotice>::new();
    for letter in store::newest(&view, member, before, false) {
        if notices.len() >= PAGE_SIZE {
            return Ok(StockNoticeList { next: notices.last().map(|notice| notice.id.clone()), notices });
        }
        let letter = letter?;
        let publication = publication::of_notice(node, member, &letter)?;
        notices.extend(as_notices(&letter).into_iter().map(|notice| StockNotice { publication, ..notice }));
    }
    Ok(StockNoticeList { notices, next: None })
}

/// Returns the member's notices in force.
pub fn in_force(rows: &impl Readable, member: MemberId) -> error::Result<Vec<StockNotice>> {
    Ok(store::in_force(rows, member)?.iter().flat_map(as_notices).collect())
}

/// Returns the products on the ledger that a notice covers under the member's links, each with the covered lots.
pub fn scope(
    index: &LedgerIndex<'_>,
    member: MemberId,
    notice: &StockNotice,
) -> error::Result<Vec<(ProductCode, Vec<Lot>)>> {
    publication::covered(index, member, &store::require(index.view(), member, &notice.id)?.lines)
}

/// Copies the notices of earlier releases to letters. Their rows stay as they are.
pub fn migrate(node: &Node) -> error::Result {
    let view = node.view();
    for row in EARLIER_NOTICES.all(&view) {
        let ((member, id), notice) = row?;
        if store::find(&view, member, &id)?.is_some() {
            continue;
        }
        let finder = MedicineFinder::new(LedgerIndex::new(&view), member);
        let line =
            read_stored(&finder, &notice.product, notice.lot.as_deref()).map_err(|_| EARLIER_NOTICES.damaged())?;
        let StockNotice { severity, cause, issuer, reference, entered_by, time_ms, lifted, .. } = notice;
        let change = |NoticeLifting { reason, by, time_ms }| LetterChange {
            kind: LetterChangeKind::Lifted,
            detail: reason,
            by,
            time_ms,
        };
        let letter = RecallLetter {
            id,
            status: if lifted.is_some() { LetterStatus::Lifted } else { LetterStatus::Open },
            issuer,
            reference,
            severity,
            cause,
            depth: RecallDepth::Patients as u8,
            entered_by,
            time_ms,
            lines: vec![line],
            changes: Vec::from_iter(lifted.map(change)),
            ..RecallLetter::default()
        };
        node.db().write(member, |tx| store::save(tx, member, &letter))?;
    }
    Ok(())
}

/// Returns the ID of a letter that covers a lot or its whole medicine. `product` may be any code of the medicine.
pub(crate) fn covering(
    index: &LedgerIndex<'_>,
    member: MemberId,
    (product, lot): (&ProductCode, Option<&Lot>),
) -> error::Result<Option<String>> {
    let matcher = Matcher::new(*index, member);
    Ok(matcher.hits(&matcher.goods(product, lot)?)?.into_iter().find(Hit::is_certain).map(|hit| hit.letter))
}

/// Returns the cause of another member's open report about a batch, under any of the member's codes.
pub(crate) fn foreign_report(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
    lot: &Lot,
) -> error::Result<Option<u8>> {
    for code in links::products(index, member, product)? {
        let reports = index.recall_reports(&code, lot)?;
        if let Some(report) =
            reports.open().find(|it| it.member != member).filter(|_| reports.of_member(member).is_none())
        {
            return Ok(Some(report.reason));
        }
    }
    Ok(None)
}

/// Returns a product's spellings of `lot` on the ledger, or all of its lots for `None`.
pub(crate) fn matching_lots(
    index: &LedgerIndex<'_>,
    product: &ProductCode,
    lot: Option<&Lot>,
) -> error::Result<Vec<Lot>> {
    Ok(index.lot_numbers_of(product)?.into_iter().filter(|known| lot.is_none_or(|lot| lot.is_same(known))).collect())
}

/// Validates a request, and spells its product and lot as the ledger does.
fn draft(node: &Node, caller: &Caller, new: &NewStockNotice) -> Result<RecallLetter, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut line = read_unattended(&MedicineFinder::new(index, caller.member), &new.product, new.lot.as_deref())?;
    let batch = line.codes().next().zip(Lot::new(&line.text).ok());
    if let Some((product, lot)) = batch
        && let [known] = matching_lots(&index, &product, Some(&lot))?.as_slice()
    {
        line.text = known.as_str().into();
    }
    let NewStockNotice { severity, cause, issuer, reference, .. } = new.clone();
    let kind = Some(LetterKind::Notice);
    let head = NewRecallLetter { kind, issuer, reference, severity, cause, ..NewRecallLetter::default() };
    let letter = RecallLetter { lines: vec![line], ..letters::draft(node, caller, &head)? };
    letters::require_issuer(&letter).map(|()| letter)
}

fn save_once(
    tx: &Transaction<'_>,
    node: &Node,
    caller: &Caller,
    mut letter: RecallLetter,
) -> Result<RecallLetter, Problem> {
    let line = letter.lines.first().cloned().unwrap_or_default();
    let in_force = store::lines_with(tx, caller.member, line.products.concat())?;
    if let Some(entry) =
        in_force.iter().find(|entry| entry.kind == LetterKind::Notice && entry.line.rules == line.rules)
        && let mut known = store::require(tx, caller.member, &entry.letter)?
        && as_notices(&known).len() == 1
    {
        let is_same =
            (known.cause, &known.issuer, &known.reference) == (letter.cause, &letter.issuer, &letter.reference);
        if !is_same || known.raise(node, caller, letter.severity).is_err() {
            return Err(Problem::new(Code::NodeNoticeExists).extra("notice", known.id));
        }
        letter = known;
    }
    store::save(tx, caller.member, &letter)?;
    Ok(letter)
}

/// Lists a hospital's letter with one entry for each product and rule. A line from one batch field stays one entry.
fn as_notices(letter: &RecallLetter) -> Vec<StockNotice> {
    let lifting = letter.changes.iter().find(|change| change.kind == LetterChangeKind::Lifted).cloned();
    let lifted = lifting.map(|LetterChange { detail, by, time_ms, .. }| NoticeLifting { reason: detail, by, time_ms });
    let mut notices = Vec::new();
    for line in letter.lines.iter().filter(|_| letter.kind == LetterKind::Notice) {
        let lots: Vec<_> = if line.is_unconfirmed {
            vec![Some(line.text.clone())]
        } else {
            line.rules.iter().map(|rule| (*rule != LineRule::All).then(|| rule.to_string())).collect()
        };
        for (product, lot) in line.products.iter().flat_map(|product| lots.iter().map(move |lot| (product, lot))) {
            notices.push(StockNotice {
                id: letter.id.clone(),
                product: product.clone(),
                lot: lot.clone(),
                severity: letter.severity,
                cause: letter.cause,
                issuer: letter.issuer.clone(),
                reference: letter.reference.clone(),
                entered_by: letter.entered_by.clone(),
                time_ms: letter.time_ms,
                lifted: lifted.clone(),
                publication: Publication::Unpublished,
            });
        }
    }
    notices
}

fn result(node: &Node, member: MemberId, letter: &RecallLetter, is_done: bool) -> Result<StockNoticeResult, Problem> {
    let mut notice = as_notices(letter).pop().ok_or_else(|| Problem::new(Code::RequestNotFound))?;
    let is_known = scope(&LedgerIndex::new(&node.view()), member, &notice)?.iter().any(|(_, lots)| !lots.is_empty());
    notice.publication = publication::of_notice(node, member, letter)?;
    Ok(StockNoticeResult { notice, is_known, is_pending: !is_done })
}

/// The notices that earlier releases stored, by member and ID.
const EARLIER_NOTICES: Table<(MemberId, String), Json<StockNotice>> = Table::new("notice");

const PAGE_SIZE: usize = 200;
