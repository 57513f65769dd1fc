//! Recall notices that a hospital enters for its own stock.

use super::{enforcement, enforcement::NoticeRelease, publication, types::Publication};
use crate::domain::{
    medicines::service::links,
    restrictions::types::{NewStockNotice, NoticeLifting, StockNotice, StockNoticeList, StockNoticeResult},
};
use medproof_basics::{
    caller::Caller,
    code::Code,
    db::{Json, Readable, Table, Transaction},
    error,
    error::NodeError,
    identifiers::parse_product,
    keyring::{random, to_hex},
    text::check_name,
};
use medproof_core::identity::{Lot, MemberId, ProductCode};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{
        invalid, names,
        names::{parameter, product_text},
        problem::Problem,
    },
    job::Job,
    submit::Submitter,
};
use medproof_rules::body::{RecallReason, Severity};
use tokio::task::block_in_place;

/// Stores a notice, quarantines the member's packs and publishes it. Entering the same notice again returns the first.
pub async fn enter(
    submitter: Submitter<'_>,
    caller: &Caller,
    new: &NewStockNotice,
) -> Result<StockNoticeResult, Problem> {
    let notice = block_in_place(|| draft(submitter.node, caller, new))?;
    let notice = submitter.node.db().write(caller.member, |tx| store(tx, caller.member, notice))?;
    let is_done = enforcement::attempt(enforcement::enforce_notice(submitter, caller.member, &notice)).await;
    result(submitter.node, caller.member, notice, is_done)
}

/// Lifts a notice and releases the packs that were quarantined for it.
pub async fn lift(
    submitter: Submitter<'_>,
    caller: &Caller,
    id: &str,
    reason: &str,
) -> Result<StockNoticeResult, Problem> {
    let (reason, time_ms) = (text("reason", reason)?, submitter.node.clock().now().0);
    let lifting = NoticeLifting { reason, by: caller.subject.clone(), time_ms };
    let notice = submitter.node.db().write(caller.member, |tx| store_lifting(tx, caller.member, id, lifting))?;
    let is_done = enforcement::attempt(enforcement::release(submitter, caller.member)).await;
    result(submitter.node, caller.member, notice, is_done)
}

/// Returns one page of the member's notices, newest first, including the lifted ones.
pub fn list(node: &Node, member: MemberId, before: Option<&str>) -> error::Result<StockNoticeList> {
    let rows = &node.view();
    let cursor = before.map(|id| (member, id.to_owned()));
    let page = NOTICES.under(rows, &member).descending().after(cursor.as_ref()).limit(PAGE_SIZE + 1).values();
    let mut notices = page.collect::<error::Result<Vec<_>>>()?;
    let has_more = notices.len() > PAGE_SIZE;
    notices.truncate(PAGE_SIZE);
    for notice in &mut notices {
        notice.publication = publication_of(node, member, notice)?;
    }
    let next = notices.last().filter(|_| has_more).map(|notice| notice.id.clone());
    Ok(StockNoticeList { notices, next })
}

/// Returns the member's notices in force.
pub fn in_force(rows: &impl Readable, member: MemberId) -> error::Result<Vec<StockNotice>> {
    IN_FORCE.under(rows, &member).values().map(|id| NOTICES.require(rows, &(member, id?))).collect()
}

/// Returns true if the member has any notice in force.
pub(crate) fn has_any(rows: &impl Readable, member: MemberId) -> error::Result<bool> {
    Ok(IN_FORCE.under(rows, &member).first()?.is_some())
}

/// Returns the notice with this ID.
pub(crate) fn find(node: &Node, member: MemberId, id: &str) -> error::Result<StockNotice> {
    let notice = NOTICES.require(&node.view(), &(member, id.to_owned()))?;
    Ok(StockNotice { publication: publication_of(node, member, &notice)?, ..notice })
}

/// Returns the ID of a notice in force for a lot or for its whole medicine. `product` may be any code of the medicine.
pub(crate) fn covering(
    index: &LedgerIndex<'_>,
    member: MemberId,
    (product, lot): (&ProductCode, Option<&Lot>),
) -> error::Result<Option<String>> {
    let notices = of_products(index, member, &links::products(index, member, product)?)?;
    let covers = |number: &str| number.is_empty() || lot.is_some_and(|lot| lot.as_str().eq_ignore_ascii_case(number));
    Ok(notices.into_iter().find(|(number, _)| covers(number)).map(|(_, id)| id))
}

/// Lists the batch number and the ID of each notice in force for these products. A notice for a whole product has an
/// empty number, and comes last.
pub(super) fn of_products(
    index: &LedgerIndex<'_>,
    member: MemberId,
    products: &[ProductCode],
) -> error::Result<Vec<(String, String)>> {
    let mut found = Vec::new();
    if !has_any(index.view(), member)? {
        return Ok(found);
    }
    for product in products {
        // A notice may name a code that became an alias after the notice was entered.
        for code in index.aliases(product)?.into_iter().chain([product.clone()]) {
            for row in IN_FORCE.under(index.view(), &(member, code)) {
                let ((_, _, number), id) = row?;
                found.push((number, id));
            }
        }
    }
    found.sort_by_key(|(number, _)| number.is_empty());
    Ok(found)
}

/// Returns the products on the ledger that a notice covers under the member's links, each with the covered lots.
pub fn scope(
    index: &LedgerIndex<'_>,
    member: MemberId,
    notice: &StockNotice,
) -> error::Result<Vec<(ProductCode, Vec<Lot>)>> {
    let (product, lot) = target(notice)?;
    let mut scope = Vec::new();
    for product in links::products(index, member, &product)? {
        if index.product(&product)?.is_some() {
            scope.push((product.clone(), matching_lots(index, &product, lot.as_ref())?));
        }
    }
    Ok(scope)
}

/// Returns the state on the ledger of the batches that a notice covers.
fn publication_of(node: &Node, member: MemberId, notice: &StockNotice) -> error::Result<Publication> {
    if notice.lifted.is_some() {
        return Ok(Publication::Unpublished);
    }
    let view = node.view();
    let index = LedgerIndex::new(&view);
    publication::state(node, &index, member, &scope(&index, member, notice)?)
}

/// Returns the lots of a product that equal `lot` apart from case, or all lots for `None`. Lot numbers on paper are
/// often typed in the wrong case.
pub(crate) fn matching_lots(
    index: &LedgerIndex<'_>,
    product: &ProductCode,
    lot: Option<&Lot>,
) -> error::Result<Vec<Lot>> {
    let lots = index.lot_numbers_of(product)?.into_iter();
    Ok(lots.filter(|known| lot.is_none_or(|lot| lot.as_str().eq_ignore_ascii_case(known.as_str()))).collect())
}

/// Validates a request, and spells its product and lot as the ledger does.
fn draft(node: &Node, caller: &Caller, new: &NewStockNotice) -> Result<StockNotice, Problem> {
    let (product, lot) = (names::product(new.product.trim())?, new.lot.as_deref().map(str::trim).map(names::lot));
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let product = index.product(&product)?.map_or(product, |(canonical, _)| canonical);
    let mut lot = lot.transpose()?;
    if lot.is_some()
        && let [known] = matching_lots(&index, &product, lot.as_ref())?.as_slice()
    {
        lot = Some(known.clone());
    }
    Severity::from_number(new.severity).ok_or_else(|| parameter("severity"))?;
    RecallReason::from_number(new.cause).ok_or_else(|| parameter("cause"))?;
    let (time_ms, suffix) = (node.clock().now().0, random()?);
    Ok(StockNotice {
        id: format!("{time_ms:012x}-{}", to_hex(suffix.get(..4).unwrap_or_default())),
        product: product_text(&product),
        lot: lot.map(|lot| lot.as_str().to_owned()),
        severity: new.severity,
        cause: new.cause,
        issuer: text("issuer", &new.issuer)?,
        reference: new.reference.as_deref().map(|reference| text("reference", reference)).transpose()?,
        entered_by: caller.subject.clone(),
        time_ms,
        lifted: None,
        publication: Publication::Unpublished,
    })
}

fn store(tx: &Transaction<'_>, member: MemberId, notice: StockNotice) -> Result<StockNotice, Problem> {
    let (product, lot) = target(&notice)?;
    let target = target_key(member, &product, lot.as_ref());
    if let Some(id) = IN_FORCE.get(tx, &target)? {
        let known = NOTICES.require(tx, &(member, id))?;
        let is_same = (known.severity, known.cause, &known.issuer, &known.reference)
            == (notice.severity, notice.cause, &notice.issuer, &notice.reference);
        return if is_same { Ok(known) } else { Err(Problem::new(Code::NodeNoticeExists).extra("notice", known.id)) };
    }
    if IN_FORCE.under(tx, &member).total()? >= MAX_IN_FORCE {
        return Err(parameter("product").because("invalid.notice-count").with("max", MAX_IN_FORCE));
    }
    IN_FORCE.insert(tx, &target, &notice.id)?;
    NOTICES.insert(tx, &(member, notice.id.clone()), &notice)?;
    Ok(notice)
}

fn store_lifting(
    tx: &Transaction<'_>,
    member: MemberId,
    id: &str,
    lifting: NoticeLifting,
) -> error::Result<StockNotice> {
    let key = (member, id.to_owned());
    let mut notice = NOTICES.get(tx, &key)?.ok_or_else(|| NodeError::new(Code::RequestNotFound))?;
    if notice.lifted.is_none() {
        notice.lifted = Some(lifting);
        let (product, lot) = target(&notice)?;
        NOTICES.insert(tx, &key, &notice)?;
        IN_FORCE.remove(tx, &target_key(member, &product, lot.as_ref()))?;
        NoticeRelease::PENDING.insert(tx, &member, &notice.id)?;
    }
    Ok(notice)
}

fn result(node: &Node, member: MemberId, mut notice: StockNotice, is_done: bool) -> Result<StockNoticeResult, Problem> {
    let is_known = scope(&LedgerIndex::new(&node.view()), member, &notice)?.iter().any(|(_, lots)| !lots.is_empty());
    notice.publication = publication_of(node, member, &notice)?;
    Ok(StockNoticeResult { notice, is_known, is_pending: !is_done })
}

fn text(name: &str, text: &str) -> Result<String, Problem> {
    let text = text.trim();
    check_name(name, text)?;
    match text.chars().count() {
        0 => Err(invalid::missing(name)),
        1..=MAX_TEXT_CHARS => Ok(text.to_owned()),
        _ => Err(parameter(name).because("invalid.notice-text").with("max", MAX_TEXT_CHARS)),
    }
}

fn target(notice: &StockNotice) -> error::Result<(ProductCode, Option<Lot>)> {
    let lot = notice.lot.as_deref().map(Lot::new).transpose().map_err(|_| damaged())?;
    Ok((parse_product(&notice.product).ok_or_else(damaged)?, lot))
}

fn target_key(member: MemberId, product: &ProductCode, lot: Option<&Lot>) -> (MemberId, ProductCode, String) {
    let lot = lot.map(|lot| lot.as_str().to_ascii_uppercase()).unwrap_or_default();
    (member, product.clone(), lot)
}

fn damaged() -> NodeError {
    NOTICES.damaged()
}

/// Notices by member and ID. IDs sort by time.
const NOTICES: Table<(MemberId, String), Json<StockNotice>> = Table::new("notice");

/// The IDs of the notices in force, by product and lot in upper case. The lot is empty for a whole product.
const IN_FORCE: Table<(MemberId, ProductCode, String), String> = Table::new("notice-in-force");

const MAX_IN_FORCE: usize = 2_000;
const MAX_TEXT_CHARS: usize = 200;
const PAGE_SIZE: usize = 200;
