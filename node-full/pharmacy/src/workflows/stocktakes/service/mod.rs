//! The life of a stocktake.
//!
//! ```text
//! open ─┬─► booking ─► approved ─(write-off)─► booking ─► approved
//!       └─► cancelled
//! ```
//!
//! Work goes on during a count. So a scan stores the log size and a count stores the books' quantity, and whatever is
//! booked after that is no difference.

pub mod booking;
pub mod counting;
pub mod differences;
pub mod migration;
mod storage;

use self::storage::SCOPE;
use crate::{
    domain::{
        controlled,
        medicines::service::{corrections, links},
        stock::{
            counted as bulk,
            counted::service::{Balance, batch::Batch},
            inventory::service::{
                book::{Location, StockBook},
                wards,
            },
        },
    },
    workflows::stocktakes::types::{
        ApprovalRequest, Difference, DifferenceKind, NewStocktake, Outcome, SignOff, Stocktake, StocktakeList,
        StocktakeStatus,
    },
};
use medproof_basics::{caller::Caller, code::Code, db::Transaction, identifiers::product_text, text::check_name};
use medproof_core::identity::{MemberId, ProductCode};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{invalid, names, page::Page, problem::Problem},
    countersigner,
    submit::{Submitter, actor::ensure_request_id, call::MemberRequest},
};
use medproof_rules::body::SiteId;
use std::collections::BTreeSet;
pub use storage::StocktakeId;
use storage::{BATCHES, Count, LINES, Line, Record};

/// Starts a stocktake of a ward or of the store.
pub fn start(node: &Node, call: &MemberRequest<'_>, request: &NewStocktake) -> Result<Stocktake, Problem> {
    let member = call.caller.member;
    let book = StockBook::open(node, member)?;
    let place = find_location(node, &book, member, request.location.as_deref())?;
    if request.products.len() > MAX_PRODUCTS {
        return Err(invalid::parameter("products"));
    }
    let mut products = BTreeSet::new();
    for code in &request.products {
        let product = corrections::canonical(&book.index(), code.trim())?;
        products.extend(links::products(&book.index(), member, &product)?.iter().map(product_text));
    }
    node.db().write(SCOPE, |tx| create(node, tx, call, (place, Vec::from_iter(products)), book.position()))
}

impl Stocktake {
    /// Returns true if the stocktake expects the product's stock to be counted.
    fn covers(&self, product: &ProductCode) -> bool {
        self.products.is_empty() || self.products.binary_search(&product_text(product)).is_ok()
    }
}

fn create(
    node: &Node,
    tx: &Transaction<'_>,
    call: &MemberRequest<'_>,
    ((location, ward_name), products): ((Location, Option<String>), Vec<String>),
    started_at: u64,
) -> Result<Stocktake, Problem> {
    let member = call.caller.member;
    if let Some(unfinished) = storage::unfinished(tx, member, location)? {
        let record = unfinished.load(tx)?;
        let problem = Problem::new(Code::RequestStocktakeOpen).with("number", unfinished.number);
        let is_retry = record.request == call.id.0;
        return if is_retry { Ok(record.stocktake) } else { Err(problem.extra("stocktake", unfinished.number)) };
    }
    let id = StocktakeId { member, number: storage::newest(tx, member)? + 1 };
    let stocktake = Stocktake {
        number: id.number,
        ward: location.ward(),
        ward_name,
        products,
        status: StocktakeStatus::Open,
        started: sign_off(node, call.caller, None)?,
        counted_by: Vec::new(),
        packs_scanned: 0,
        batches_counted: 0,
        approved: None,
        cancelled: None,
        written_off: None,
    };
    let record = Record { stocktake, request: ensure_request_id(*call)?.id.0, started_at, approved_at: 0 };
    id.save(tx, &record)?;
    let view = node.view();
    let index = LedgerIndex::new(&view);
    for Balance { product, lot, site, .. } in counted_stock(node, member, location.ward())? {
        if record.stocktake.covers(&product) {
            let booked = Batch::find(&index, &product, &lot)?.stock(&view, &index, member, site)?.units;
            BATCHES.insert(tx, &(id, product, lot), &Count { booked, is_in_units: true, ..Count::default() })?;
        }
    }
    Ok(record.stocktake)
}

/// Lists a member's stocktakes, newest first.
pub fn list(node: &Node, member: MemberId, page: Page) -> Result<StocktakeList, Problem> {
    let total = storage::newest(&node.view(), member)?;
    let load = |number| StocktakeId { member, number }.load(&node.view()).map(|record| record.stocktake);
    Ok(StocktakeList { total, stocktakes: page.of((1..=total).rev()).map(load).collect::<Result<_, _>>()? })
}

/// Returns true while a location is being counted.
pub(crate) fn is_running(
    rows: &impl medproof_basics::db::Readable,
    member: MemberId,
    location: Location,
) -> Result<bool, Problem> {
    Ok(storage::unfinished(rows, member, location)?.is_some())
}

/// Cancels an open stocktake.
pub fn cancel(node: &Node, id: StocktakeId, caller: &Caller, reason: &str) -> Result<Stocktake, Problem> {
    let cancelled = sign_off(node, caller, Some(reason))?;
    node.db().write(SCOPE, |tx| {
        let mut record = id.load(tx)?;
        if !is_repeat(record.stocktake.cancelled.as_ref(), &cancelled) {
            require_open(&record)?;
            (record.stocktake.status, record.stocktake.cancelled) = (StocktakeStatus::Cancelled, Some(cancelled));
            id.save(tx, &record)?;
        }
        Ok(record.stocktake)
    })
}

/// Stores the approval together with the differences that it covers. [`booking`] then books them.
pub fn approve(
    submitter: Submitter<'_>,
    id: StocktakeId,
    caller: &Caller,
    request: &ApprovalRequest,
) -> Result<(), Problem> {
    let approved = sign_off(submitter.node, caller, Some(&request.reason))?;
    let book = StockBook::open(submitter.node, id.member)?;
    submitter.node.db().write(SCOPE, |tx| {
        let mut record = id.load(tx)?;
        if is_repeat(record.stocktake.approved.as_ref(), &approved) {
            return Ok(());
        }
        require_open(&record)?;
        let found = differences::find(submitter, tx, &book, id, &record)?;
        let uncounted = found.iter().filter(|difference| difference.kind == DifferenceKind::NotCounted).count();
        if uncounted > 0 {
            return Err(Problem::new(Code::RequestStocktakeUncounted).with("count", uncounted));
        }
        if request.differences.is_some_and(|seen| seen != found.len()) {
            return Err(Problem::new(Code::RequestStocktakeChanged).with("count", found.len()));
        }
        require_countersigner(&book.index(), id.member, &found)?;
        (record.stocktake.status, record.stocktake.approved) = (StocktakeStatus::Booking, Some(approved));
        differences::note_counts(submitter.node, tx, (&book, id), &record.stocktake)?;
        record.approved_at = book.position();
        id.save(tx, &record)?;
        for (number, mut difference) in (0_u64..).zip(found) {
            let is_bookable = matches!(
                difference.kind,
                DifferenceKind::Quantity
                    | DifferenceKind::Misplaced
                    | DifferenceKind::Missing
                    | DifferenceKind::Contents
            );
            difference.outcome = Some(if is_bookable { Outcome::Pending } else { Outcome::FollowUp });
            LINES.insert(tx, &(id, number), &Line { difference, problem: None })?;
        }
        Ok(())
    })
}

/// Stores the decision to write off the packs that the stocktake quarantined as missing. [`booking`] then writes off
/// those that have not turned up.
pub fn write_off(node: &Node, id: StocktakeId, caller: &Caller, reason: &str) -> Result<(), Problem> {
    let written_off = sign_off(node, caller, Some(reason))?;
    node.db().write(SCOPE, |tx| {
        let mut record = id.load(tx)?;
        if is_repeat(record.stocktake.written_off.as_ref(), &written_off) {
            return Ok(());
        }
        let mut missing = LINES.under(tx, &id).collect::<Result<Vec<_>, _>>()?;
        missing.retain(|(_, line)| line.difference.outcome == Some(Outcome::Quarantined));
        if record.stocktake.status != StocktakeStatus::Approved || missing.is_empty() {
            return Err(Problem::new(Code::RequestStocktakeNoneMissing).with("number", id.number));
        }
        require_countersigner(
            &LedgerIndex::new(&node.view()),
            id.member,
            missing.iter().map(|(_, line)| &line.difference),
        )?;
        (record.stocktake.status, record.stocktake.written_off) = (StocktakeStatus::Booking, Some(written_off));
        for (key, mut line) in missing {
            line.difference.outcome = Some(Outcome::Pending);
            LINES.insert(tx, &key, &line)?;
        }
        Ok(id.save(tx, &record)?)
    })
}

/// Refuses to book a loss or a surplus of a controlled medicine without the second person.
fn require_countersigner<'a>(
    index: &LedgerIndex<'_>,
    member: MemberId,
    differences: impl IntoIterator<Item = &'a Difference>,
) -> Result<(), Problem> {
    let mut goods = Vec::new();
    for difference in differences {
        if matches!(difference.kind, DifferenceKind::Quantity | DifferenceKind::Contents | DifferenceKind::Missing) {
            let quantities = difference.found_quantity.as_ref().zip(difference.booked_quantity.as_ref());
            let change = quantities.map(|(found, booked)| found.contents.quantity(found.value - booked.value));
            goods.push((
                names::product(&difference.product)?,
                difference.lot.as_deref().map(names::lot).transpose()?,
                change,
            ));
        }
    }
    let goods = goods.iter().map(|(product, lot, change)| (product, lot.as_ref(), change.clone()));
    controlled::require_countersigner_for(index, member, goods)
}

/// Resolves a ward's name or number. A number without a name is accepted only if stock is booked there.
fn find_location(
    node: &Node,
    book: &StockBook,
    member: MemberId,
    ward: Option<&str>,
) -> Result<(Location, Option<String>), Problem> {
    let Some(text) = ward else { return Ok((Location::STORE, None)) };
    let SiteId(site) = bulk::service::location(node, member, ward)?;
    let named = wards::list(&node.view(), member)?.into_iter().find(|ward| ward.site == site);
    if named.is_none() && text.trim().parse::<u64>().is_err() {
        // The only name that belongs to no ward is the store's.
        return Ok((Location::STORE, None));
    }
    let location = Location::of(Some(site));
    if named.is_none() && !book.totals()?.iter().any(|(key, _)| key.location == location) {
        return Err(invalid::value("location", text, "invalid.location"));
    }
    Ok((location, named.map(|ward| ward.name)))
}

/// Returns the site under which the journal has the counted stock of a location. Packs that were issued without naming
/// a ward form a location with the store's number, which has no counted stock.
fn journal_site(node: &Node, ward: Option<u64>) -> Option<SiteId> {
    let store = node.config().member.site;
    (ward != Some(store)).then(|| SiteId(ward.unwrap_or(store)))
}

/// Lists the stock without serials at a location.
fn counted_stock(node: &Node, member: MemberId, ward: Option<u64>) -> Result<Vec<Balance>, Problem> {
    let site = journal_site(node, ward);
    let mut balances = bulk::service::balances(node, member, None, None)?;
    balances.retain(|balance| Some(balance.site) == site);
    Ok(balances)
}

fn require_open(record: &Record) -> Result<(), Problem> {
    if record.stocktake.status == StocktakeStatus::Open {
        return Ok(());
    }
    Err(Problem::new(Code::RequestStocktakeClosed).with("number", record.stocktake.number))
}

fn sign_off(node: &Node, caller: &Caller, reason: Option<&str>) -> Result<SignOff, Problem> {
    let reason = reason.map(str::trim);
    if let Some(reason) = reason {
        check_name("reason", reason)?;
        if reason.is_empty() {
            return Err(invalid::missing("reason"));
        }
        if reason.chars().count() > MAX_REASON_CHARS {
            return Err(invalid::parameter("reason").because("invalid.stock-text").with("max", MAX_REASON_CHARS));
        }
    }
    Ok(SignOff {
        by: caller.subject.clone(),
        countersigner: countersigner::current(),
        time_ms: node.clock().now().0,
        reason: reason.map(str::to_owned),
    })
}

/// Returns true if the same person has already taken this step for the same reason.
fn is_repeat(earlier: Option<&SignOff>, new: &SignOff) -> bool {
    earlier.is_some_and(|earlier| earlier.by == new.by && earlier.reason == new.reason)
}

/// Maximum length of a reason. The journal allows 200 characters, and its entries also name the stocktake.
const MAX_REASON_CHARS: usize = 150;
const MAX_PRODUCTS: usize = 1_000;
