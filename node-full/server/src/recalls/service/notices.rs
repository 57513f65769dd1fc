//! Recall notices that a hospital enters for its own stock.
//!
//! | table | key | value |
//! |---|---|---|
//! | notice | member u32 ‖ ID | [`StockNotice`] as JSON |
//! | notice-in-force | member u32 ‖ product ‖ lot in upper case, or nothing for the whole product | ID |
//! | notice-lifted | member u32, while the packs of its lifted notices are being released | the newest lifted ID |

use super::enforcement;
use crate::{
    access::Caller,
    api::{
        invalid,
        names::{self, parameter, product_text},
        problem::Problem,
    },
    recalls::types::notice::{NewStockNotice, NoticeLifting, StockNotice, StockNoticeList, StockNoticeResult},
    services::Services,
};
use medproof_basics::{
    code::Code,
    error::{self, NodeError},
    identifiers::parse_product,
    keyring::{random, to_hex},
    rows::{RowChange, RowStore},
    text::check_name,
};
use medproof_core::{
    encoding::WireFormat,
    identity::{Lot, MemberId, ProductCode},
};
use medproof_ledger::index::LedgerIndex;
use medproof_rules::body::{RecallReason, Severity};
use std::sync::{Mutex, MutexGuard, PoisonError};
use tokio::task::block_in_place;

/// Stores a notice and quarantines the member's packs. Entering the same notice again returns the first.
pub(crate) async fn enter(
    services: &Services,
    caller: &Caller,
    new: &NewStockNotice,
) -> Result<StockNoticeResult, Problem> {
    let notice = block_in_place(|| store(services, caller.member, draft(services, caller, new)?))?;
    let is_done = enforcement::attempt(enforcement::quarantine(services, caller.member, &notice)).await;
    result(services, notice, is_done)
}

/// Lifts a notice and releases the packs that were quarantined for it.
pub(crate) async fn lift(
    services: &Services,
    caller: &Caller,
    id: &str,
    reason: &str,
) -> Result<StockNoticeResult, Problem> {
    let (reason, time_ms) = (text("reason", reason)?, services.node.clock().now().0);
    let lifting = NoticeLifting { reason, by: caller.subject.clone(), time_ms };
    let notice = block_in_place(|| store_lifting(&*services.rows, caller.member, id, lifting))?;
    let is_done = enforcement::attempt(enforcement::release(services, caller.member)).await;
    result(services, notice, is_done)
}

/// Returns one page of the member's notices, newest first, including the lifted ones.
pub(crate) fn list(rows: &dyn RowStore, member: MemberId, before: Option<&str>) -> error::Result<StockNoticeList> {
    let end = key(member, before.map_or(&[u8::MAX][..], str::as_bytes));
    let mut page = rows.last(NOTICES, Some(&end), PAGE_SIZE + 1)?;
    page.retain(|(key, _)| key.starts_with(&member.0.to_be_bytes()));
    let notices = page.iter().take(PAGE_SIZE).map(|(_, json)| decode(json)).collect::<error::Result<Vec<_>>>()?;
    let next = notices.last().filter(|_| page.len() > PAGE_SIZE).map(|notice| notice.id.clone());
    Ok(StockNoticeList { notices, next })
}

/// Returns the member's notices in force.
pub(super) fn in_force(rows: &dyn RowStore, member: MemberId) -> error::Result<Vec<StockNotice>> {
    let prefix = key(member, &[]);
    let ids = rows.under(IN_FORCE, &prefix, &prefix, MAX_IN_FORCE)?;
    ids.iter().map(|(_, id)| load(rows, member, id)?.ok_or_else(damaged)).collect()
}

/// Returns true until a notice is lifted.
pub(super) fn is_in_force(rows: &dyn RowStore, member: MemberId, notice: &StockNotice) -> error::Result<bool> {
    Ok(load(rows, member, notice.id.as_bytes())?.is_some_and(|stored| stored.lifted.is_none()))
}

/// Returns true if the member has any notice in force.
pub(crate) fn has_any(rows: &dyn RowStore, member: MemberId) -> error::Result<bool> {
    let prefix = key(member, &[]);
    Ok(!rows.under(IN_FORCE, &prefix, &prefix, 1)?.is_empty())
}

/// Returns the ID of a notice in force for a lot or for its whole product. `product` may be any code of the product.
pub(crate) fn covering(
    index: &LedgerIndex<'_>,
    rows: &dyn RowStore,
    member: MemberId,
    (product, lot): (&ProductCode, Option<&Lot>),
) -> error::Result<Option<String>> {
    let canonical = index.product(product)?.map_or_else(|| product.clone(), |(canonical, _)| canonical);
    // A notice may name a code that became an alias after the notice was entered.
    for code in index.aliases(&canonical)?.iter().chain([&canonical]) {
        for scope in [lot, None] {
            if let Some(id) = rows.get(IN_FORCE, &target_key(member, code, scope))? {
                return Ok(Some(String::from_utf8_lossy(&id).into_owned()));
            }
        }
    }
    Ok(None)
}

/// Returns the product's canonical code and its lots on the ledger that a notice covers.
pub(super) fn scope(index: &LedgerIndex<'_>, notice: &StockNotice) -> error::Result<Option<(ProductCode, Vec<Lot>)>> {
    let (product, lot) = target(notice)?;
    let Some((product, _)) = index.product(&product)? else { return Ok(None) };
    let lots = matching_lots(index, &product, lot.as_ref())?;
    Ok(Some((product, lots)))
}

/// Returns the lots of a product that equal `lot` apart from case, or all lots for `None`. Lot numbers on paper are
/// often typed in the wrong case.
pub(super) fn matching_lots(
    index: &LedgerIndex<'_>,
    product: &ProductCode,
    lot: Option<&Lot>,
) -> error::Result<Vec<Lot>> {
    let lots = index.lots(product)?.into_iter().map(|leaf| leaf.lot);
    Ok(lots.filter(|known| lot.is_none_or(|lot| lot.as_str().eq_ignore_ascii_case(known.as_str()))).collect())
}

/// Returns the ID of the member's newest lifted notice, until its packs have been released.
pub(super) fn unreleased(rows: &dyn RowStore, member: MemberId) -> error::Result<Option<Vec<u8>>> {
    rows.get(LIFTED, &key(member, &[]))
}

/// Notes that the packs have been released, unless another notice was lifted after `id`.
pub(super) fn mark_released(rows: &dyn RowStore, member: MemberId, id: &[u8]) -> error::Result {
    let _lock = lock();
    if unreleased(rows, member)?.as_deref() != Some(id) {
        return Ok(());
    }
    rows.put(vec![RowChange { table: LIFTED, key: key(member, &[]), value: None }])
}

/// Validates a request, and spells its product and lot as the ledger does.
fn draft(services: &Services, caller: &Caller, new: &NewStockNotice) -> Result<StockNotice, Problem> {
    let (product, lot) = (names::product(new.product.trim())?, new.lot.as_deref().map(str::trim).map(names::lot));
    let view = services.node.view();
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
    let (time_ms, suffix) = (services.node.clock().now().0, random()?);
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
    })
}

fn store(services: &Services, member: MemberId, notice: StockNotice) -> Result<StockNotice, Problem> {
    let (rows, (product, lot)) = (&*services.rows, target(&notice)?);
    let (target, prefix) = (target_key(member, &product, lot.as_ref()), key(member, &[]));
    let _lock = lock();
    if let Some(id) = rows.get(IN_FORCE, &target)? {
        let known = load(rows, member, &id)?.ok_or_else(damaged)?;
        let is_same = (known.severity, known.cause, &known.issuer, &known.reference)
            == (notice.severity, notice.cause, &notice.issuer, &notice.reference);
        return if is_same { Ok(known) } else { Err(Problem::new(Code::NodeNoticeExists).extra("notice", known.id)) };
    }
    if rows.under(IN_FORCE, &prefix, &prefix, MAX_IN_FORCE)?.len() == MAX_IN_FORCE {
        return Err(parameter("product").because("invalid.notice-count").with("max", MAX_IN_FORCE));
    }
    let in_force = RowChange { table: IN_FORCE, key: target, value: Some(notice.id.clone().into_bytes()) };
    rows.put(vec![row(member, &notice)?, in_force])?;
    Ok(notice)
}

fn store_lifting(
    rows: &dyn RowStore,
    member: MemberId,
    id: &str,
    lifting: NoticeLifting,
) -> error::Result<StockNotice> {
    let _lock = lock();
    let mut notice = load(rows, member, id.as_bytes())?.ok_or_else(|| NodeError::new(Code::RequestNotFound))?;
    if notice.lifted.is_none() {
        notice.lifted = Some(lifting);
        let (product, lot) = target(&notice)?;
        rows.put(vec![
            row(member, &notice)?,
            RowChange { table: IN_FORCE, key: target_key(member, &product, lot.as_ref()), value: None },
            RowChange { table: LIFTED, key: key(member, &[]), value: Some(id.as_bytes().to_vec()) },
        ])?;
    }
    Ok(notice)
}

fn result(services: &Services, notice: StockNotice, is_done: bool) -> Result<StockNoticeResult, Problem> {
    let is_known = scope(&LedgerIndex::new(&services.node.view()), &notice)?.is_some_and(|(_, lots)| !lots.is_empty());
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

fn load(rows: &dyn RowStore, member: MemberId, id: &[u8]) -> error::Result<Option<StockNotice>> {
    rows.get(NOTICES, &key(member, id))?.as_deref().map(decode).transpose()
}

fn decode(json: &[u8]) -> error::Result<StockNotice> {
    serde_json::from_slice(json).map_err(|cause| damaged().with_source(cause))
}

fn row(member: MemberId, notice: &StockNotice) -> error::Result<RowChange> {
    let value = serde_json::to_vec(notice).map_err(|cause| damaged().with_source(cause))?;
    Ok(RowChange { table: NOTICES, key: key(member, notice.id.as_bytes()), value: Some(value) })
}

fn target_key(member: MemberId, product: &ProductCode, lot: Option<&Lot>) -> Vec<u8> {
    let lot = lot.map(|lot| lot.as_str().to_ascii_uppercase()).unwrap_or_default();
    key(member, &[&product.to_wire(), lot.as_bytes()].concat())
}

fn key(member: MemberId, rest: &[u8]) -> Vec<u8> {
    [&member.0.to_be_bytes()[..], rest].concat()
}

fn lock() -> MutexGuard<'static, ()> {
    static LOCK: Mutex<()> = Mutex::new(());
    LOCK.lock().unwrap_or_else(PoisonError::into_inner)
}

fn damaged() -> NodeError {
    NodeError::new(Code::NodeIndex).with("table", NOTICES)
}

const NOTICES: &str = "notice";
const IN_FORCE: &str = "notice-in-force";
const LIFTED: &str = "notice-lifted";

const MAX_IN_FORCE: usize = 2_000;
const MAX_TEXT_CHARS: usize = 200;
const PAGE_SIZE: usize = 200;
