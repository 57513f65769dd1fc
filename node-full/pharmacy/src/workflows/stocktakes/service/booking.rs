//! Books the pending differences of an approved stocktake, each exactly once, even after a crash.
//!
//! A quantity is adjusted under a request ID of its own, which the journal remembers. A pack's booking is decided from
//! the ledger: the node sends an event only for packs that still need it, and stores an outcome only once the ledger
//! shows it. So an interrupted run can simply be repeated.

use super::{
    StocktakeId, journal_site,
    storage::{self, LINES, Line, Record, SCOPE},
};
use crate::{
    domain::{
        medicines::types::quantity::Quantity,
        restrictions::quarantines::keep_in_quarantine,
        stock::{
            counted as bulk,
            counted::service::{Adjustment, Booking, batch::signed, surplus_boxes},
            inventory::service::{
                book::{BookedPack, Flow, Location, StockBook, mark_as_adjustment},
                held_packs::{self, EffectiveState, MissingMark},
            },
            notes::MovementNote,
        },
    },
    workflows::stocktakes::types::{Difference, DifferenceKind, Outcome, SignOff, StocktakeStatus},
};
use medproof_basics::{
    caller::{Caller, StaffRole},
    code::Code,
    db::{Scope, Table, Transaction},
    error::NodeError,
};
use medproof_core::{
    hash::{Digest, sha256},
    identity::{MemberId, PackId, Serial},
    leaf::Leaf,
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, ItemReference},
    node::Node,
};
use medproof_platform::{
    api::{names, problem::Problem},
    countersigner, job,
    job::Job,
    submit::{
        Submitter,
        call::{MemberRequest, commit_timeout},
    },
};
use medproof_rules::body::{
    Act, Capacity, DestroyReason, DispensedPortion, EventBody, EventItems, ItemsAtSite, PackHoldReason,
    PartialDispenseBody, PartialWriteOff, Quarantine, SiteId, number,
};
use std::{collections::BTreeMap, num::NonZeroU16};
use tokio::{task::block_in_place, time::timeout};

/// One run over the pending differences of a stocktake.
struct BookingRun<'a> {
    submitter: Submitter<'a>,
    id: StocktakeId,
    record: Record,
    /// The approver, in whose name the events are sent.
    caller: Caller,
    reason: String,
}

/// A difference with its number.
type KeyedLine = (u64, Line);

/// The next step for the difference of one pack.
enum Step {
    Finish(Outcome),
    /// An event must name this pack, or the case around it.
    Send(ItemReference),
}

/// Books as much as a request may wait for. The node's maintenance task books the rest.
pub async fn run_within_timeout(submitter: Submitter<'_>, id: StocktakeId) {
    match timeout(commit_timeout(submitter.node), job::run(submitter.node.db(), &StocktakeBooking(submitter), &id))
        .await
    {
        Ok(Ok(_)) => {}
        Ok(Err(problem)) => tracing::warn!(
            stocktake = id.number,
            code = problem.code(),
            "booking a stocktake failed and will be retried"
        ),
        Err(_) => tracing::info!(stocktake = id.number, "a stocktake is still being booked"),
    }
}

/// The job that books a stocktake.
pub struct StocktakeBooking<'a>(pub Submitter<'a>);

impl Job for StocktakeBooking<'_> {
    type Key = StocktakeId;
    type Intent = ();
    type Output = ();

    const PENDING: Table<StocktakeId, ()> = storage::BEING_BOOKED;

    fn scope(_: &StocktakeId) -> Scope {
        SCOPE
    }

    async fn advance(&self, id: &StocktakeId, (): &()) -> Result<Option<()>, Problem> {
        let stocktake = id.load(&self.0.node.view())?.stocktake;
        let second = stocktake.written_off.or(stocktake.approved).and_then(|decision| decision.countersigner);
        countersigner::scope(second, book_pending(self.0, *id)).await.map(Some)
    }

    fn finish(&self, tx: &Transaction<'_>, id: &StocktakeId, (): ()) -> Result<(), Problem> {
        let mut record = id.load(tx)?;
        record.stocktake.status = StocktakeStatus::Approved;
        Ok(id.save(tx, &record)?)
    }

    fn after_commit(&self, id: &StocktakeId) {
        follow_surpluses(self.0.node, id.member);
    }
}

/// Lets the surpluses that counts have found in packs follow their boxes. A failure is logged, and the next call retries.
pub fn follow_surpluses(node: &Node, member: MemberId) {
    let follow = || {
        // A stocktake that has moved a box may be about to replace its surplus.
        if !surplus_boxes::has_any(&node.view(), member)? || storage::BEING_BOOKED.all(&node.view()).first()?.is_some()
        {
            return Ok(());
        }
        block_in_place(|| surplus_boxes::follow(node, member))
    };
    if let Err(problem) = follow() {
        tracing::error!(code = problem.code(), "a surplus has not followed its box");
    }
}

async fn book_pending(submitter: Submitter<'_>, id: StocktakeId) -> Result<(), Problem> {
    let record = id.load(&submitter.node.view())?;
    let decision = record.stocktake.written_off.as_ref().or(record.stocktake.approved.as_ref());
    let SignOff { by, reason, .. } = decision.cloned().ok_or_else(|| LINES.damaged())?;
    let caller = Caller { subject: by, member: id.member, staff: vec![StaffRole::Pharmacist], purpose: None };
    let run = BookingRun { submitter, id, record, caller, reason: reason.unwrap_or_default() };
    let mut pending = BTreeMap::<DifferenceKind, Vec<KeyedLine>>::new();
    for ((_, key), line) in block_in_place(|| LINES.under(&submitter.node.view(), &id).collect::<Result<Vec<_>, _>>())?
    {
        if line.difference.outcome == Some(Outcome::Pending) {
            pending.entry(line.difference.kind).or_default().push((key, line));
        }
    }
    for (kind, mut lines) in pending {
        if kind == DifferenceKind::Quantity {
            // The last chunk is booked first.
            lines.sort_by_key(|line| !is_loss(line));
        }
        while !lines.is_empty() {
            let chunk = lines.split_off(lines.len().saturating_sub(CHUNK_LEN));
            match kind {
                DifferenceKind::Quantity => block_in_place(|| run.adjust(chunk))?,
                DifferenceKind::Contents => run.correct_contents(chunk).await?,
                _ => run.book_packs(kind, chunk).await?,
            }
        }
    }
    Ok(())
}

/// Returns true for a loss. Surpluses are booked before losses, so that they can take over the holds of the lost units.
fn is_loss((_, line): &KeyedLine) -> bool {
    let units = |quantity: &Option<Quantity>| quantity.as_ref().map(|it| it.value);
    units(&line.difference.found_quantity) < units(&line.difference.booked_quantity)
}

impl BookingRun<'_> {
    fn adjust(&self, mut lines: Vec<KeyedLine>) -> Result<(), Problem> {
        lines.sort_by_key(is_loss);
        let site = journal_site(self.submitter.node, self.record.stocktake.ward).ok_or_else(|| LINES.damaged())?;
        let reason = self.document();
        let mut finished = Vec::new();
        for (key, line) in lines {
            let Difference { product, lot, booked, found, booked_quantity, found_quantity, .. } = &line.difference;
            let (product, lot) = (names::product(product)?, names::lot(lot.as_deref().unwrap_or_default())?);
            // An approval of an earlier release counts packs.
            let units =
                found_quantity.as_ref().zip(booked_quantity.as_ref()).map(|(found, booked)| found.value - booked.value);
            let change = units.unwrap_or_else(|| signed(*found) - signed(*booked));
            let adjust = if units.is_some() { bulk::service::adjust_units } else { bulk::service::adjust };
            let booking = Booking {
                member: self.id.member,
                staff: &self.caller.subject,
                request: self.request(&key.to_be_bytes()),
            };
            let adjustment = Adjustment { product, lot, site, change };
            let result = match adjust(self.submitter.node, booking, &reason, &[adjustment]) {
                Err(problem) if problem.is_server_error() => return Err(problem),
                result => result.map(|_| Outcome::Adjusted),
            };
            finished.push(((key, line), result));
        }
        self.save_outcomes(finished, &[])
    }

    /// Books the differences in opened packs. The stock card shows them as adjustments.
    async fn correct_contents(&self, lines: Vec<KeyedLine>) -> Result<(), Problem> {
        for line in lines {
            let call = MemberRequest { caller: &self.caller, role: None, id: self.request(&line.0.to_be_bytes()) };
            let difference = &line.1.difference;
            let result = if difference.found > difference.booked {
                block_in_place(|| self.add_surplus(call.id, difference))
            } else {
                self.take_lacking(call, difference).await
            };
            let result = match result {
                Err(problem) if problem.is_server_error() => return Err(problem),
                result => result.map(|()| Outcome::Adjusted),
            };
            self.save_outcomes(vec![(line, result)], &[])?;
        }
        Ok(())
    }

    fn add_surplus(&self, request: Digest, difference: &Difference) -> Result<(), Problem> {
        let node = self.submitter.node;
        let site = SiteId(self.record.stocktake.ward.unwrap_or(node.config().member.site));
        let booking = Booking { member: self.id.member, staff: &self.caller.subject, request };
        let entries = bulk::service::writer::commit(node, booking, bulk::types::EntryKind::Adjustment, |journal| {
            journal.add_surplus(&pack_of(difference)?, site, difference.found - difference.booked, self.document())
        });
        entries.map(drop)
    }

    async fn take_lacking(&self, call: MemberRequest<'_>, difference: &Difference) -> Result<(), Problem> {
        let (node, pack) = (self.submitter.node, pack_of(difference)?);
        let (items, left) = {
            let view = node.view();
            let index = LedgerIndex::new(&view);
            (
                items::resolve(&index, Capacity::Holder, &[ItemReference::Pack(pack.clone())])?.items,
                index.quantity_left(&pack)?,
            )
        };
        let site = SiteId(node.config().member.site);
        let lacking = u16::try_from(difference.booked - difference.found).ok().filter(|lacking| Some(*lacking) < left);
        let act = match lacking.and_then(NonZeroU16::new).zip(items.packs.first().and_then(|item| item.salt)) {
            Some((amount, _)) if node.supports(number::WRITE_OFF_PARTLY)? => {
                Act::WriteOffPartly(PartialWriteOff { reason: DestroyReason::NotStated, amount, items })
            }
            // Older rules can take units from a pack only by dispensing them.
            Some((amount, salt)) => Act::DispensePartly(PartialDispenseBody {
                site,
                portions: vec![DispensedPortion { pack, salt, amount }],
            }),
            None => self.loss(ItemsAtSite { site, items }),
        };
        mark_as_adjustment(node, self.id.member, call.id)?;
        self.send(call, act).await
    }

    async fn send(&self, call: MemberRequest<'_>, act: Act) -> Result<(), Problem> {
        MovementNote::Document(vec![self.document()]).save(self.submitter.node.db(), &call).await?;
        call.send(self.submitter, EventBody::new(call.id, act), Some(Capacity::Holder)).await.map(drop)
    }

    /// Returns the stocktake's number and reason, for the stock card.
    fn document(&self) -> String {
        format!("#{} {}", self.id.number, self.reason)
    }

    /// Writes packs off as lost. Nobody saw them destroyed, and older rules have only theft for that.
    fn loss(&self, fields: ItemsAtSite) -> Act {
        if self.submitter.node.supports(number::LOST).unwrap_or(false) {
            Act::Lost(fields)
        } else {
            Act::Stolen(fields)
        }
    }

    /// Sends one event for the packs that need it, and then stores the outcomes that the ledger shows.
    async fn book_packs(&self, kind: DifferenceKind, mut lines: Vec<KeyedLine>) -> Result<(), Problem> {
        loop {
            let items;
            let book = block_in_place(|| StockBook::open(self.submitter.node, self.id.member))?;
            (lines, items) = block_in_place(|| self.settle(&book, kind, lines))?;
            if lines.is_empty() {
                return Ok(());
            }
            let act = self.act(kind, items);
            let keys: Vec<u8> = lines.iter().flat_map(|(key, _)| key.to_be_bytes()).collect();
            // The same lines get the same ID, so that an event that is still on its way is not sent again.
            let id = self.request(&[&act.kind().0.to_be_bytes()[..], &keys].concat());
            let call = MemberRequest { caller: &self.caller, role: None, id };
            match call.sent_before(self.submitter.node)? {
                None => self.send(call, act).await?,
                // An attempt from before a restart arrived after the book was read.
                Some((_, receipt)) if receipt.index.0 >= book.position() => {}
                // The event took effect, and somebody has reversed it since.
                Some(_) => {
                    return self
                        .save_outcomes(lines.into_iter().map(|line| (line, Ok(Outcome::Superseded))).collect(), &[]);
                }
            }
        }
    }

    /// Stores the outcome of each line that needs no event or whose event would be refused. Returns the other lines,
    /// and the items of their event.
    fn settle(
        &self,
        book: &StockBook,
        kind: DifferenceKind,
        lines: Vec<KeyedLine>,
    ) -> Result<(Vec<KeyedLine>, EventItems), Problem> {
        let mut finished = Vec::new();
        let mut missing = Vec::new();
        let mut waiting = BTreeMap::<ItemReference, Vec<KeyedLine>>::new();
        for line in lines {
            let pack = pack_of(&line.1.difference)?;
            let booked = book.pack(&pack)?.ok_or_else(|| LINES.damaged())?;
            match self.next_step(book, &pack, &booked, &line.1.difference)? {
                Step::Send(item) => waiting.entry(item).or_default().push(line),
                Step::Finish(outcome) => {
                    if outcome == Outcome::Quarantined {
                        missing.push((
                            pack,
                            MissingMark { stocktake: self.id.number, position: book.position(), is_found: false },
                        ));
                    }
                    finished.push((line, Ok(outcome)));
                }
            }
        }
        let (mut lines, mut items) = (Vec::new(), EventItems::new(Capacity::Holder));
        let checked = self.check_each(book, kind, waiting.keys())?;
        for (of_item, checked) in waiting.into_values().zip(checked) {
            match checked {
                Ok(item) => {
                    items.units.extend(item.units);
                    items.packs.extend(item.packs);
                    lines.extend(of_item);
                }
                Err(problem) if problem.is_server_error() => return Err(problem),
                Err(problem) => finished.extend(of_item.into_iter().map(|line| (line, Err(problem.clone())))),
            }
        }
        keep_in_quarantine(self.submitter.node, self.id.member, missing.iter().map(|(pack, _)| pack.clone()))?;
        self.save_outcomes(finished, &missing)?;
        Ok((lines, items))
    }

    fn next_step(
        &self,
        book: &StockBook,
        pack: &PackId,
        booked: &BookedPack,
        difference: &Difference,
    ) -> Result<Step, Problem> {
        let is_untouched = booked.is_on_hand() && booked.changed < self.record.approved_at;
        let itself = || Step::Send(ItemReference::Pack(pack.clone()));
        Ok(if difference.kind == DifferenceKind::Misplaced {
            match &difference.sscc {
                _ if booked.is_on_hand() && booked.location == self.location() => Step::Finish(Outcome::Moved),
                _ if !is_untouched => Step::Finish(Outcome::Superseded),
                Some(sscc) if is_in_unopened_unit(&book.index(), pack)? => {
                    Step::Send(ItemReference::Unit(names::sscc(sscc)?))
                }
                _ => itself(),
            }
        } else if self.record.stocktake.written_off.is_some() {
            match held_packs::missing_mark(book.rows(), self.id.member, pack)? {
                _ if matches!(booked.left_by, Some(Flow::WrittenOff | Flow::Adjusted)) => {
                    Step::Finish(Outcome::WrittenOff)
                }
                Some(mark) if is_untouched && !mark.is_found => itself(),
                // A late entry or its undo has changed the pack, but nobody has seen it.
                Some(mark)
                    if mark.stocktake == self.id.number
                        && booked.is_on_hand()
                        && !mark.is_seen(&book.index(), pack)? =>
                {
                    itself()
                }
                _ => Step::Finish(Outcome::Superseded),
            }
        } else {
            match EffectiveState::of(&book.index(), pack)? {
                _ if !is_untouched => Step::Finish(Outcome::Superseded),
                Some(state) if state.is_quarantined() => Step::Finish(Outcome::Quarantined),
                _ => itself(),
            }
        })
    }

    /// Asks the rules about each item by itself, and returns it in the form that an event needs.
    fn check_each<'i>(
        &self,
        book: &StockBook,
        kind: DifferenceKind,
        subjects: impl Iterator<Item = &'i ItemReference>,
    ) -> Result<Vec<Result<EventItems, Problem>>, Problem> {
        let (mut items, mut bodies) = (Vec::new(), Vec::new());
        for subject in subjects {
            let item = items::resolve(&book.index(), Capacity::Holder, std::slice::from_ref(subject))?.items;
            bodies.push(EventBody::new(Digest::ZERO, self.act(kind, item.clone())));
            items.push(item);
        }
        let Some(first) = bodies.first() else { return Ok(Vec::new()) };
        let call = MemberRequest { caller: &self.caller, role: None, id: Digest::ZERO };
        let role = call.role(self.submitter.node, first.kind(), Some(Capacity::Holder))?;
        let checked = self.submitter.node.check_each(self.id.member, role, &bodies)?.into_iter().zip(items);
        let (view, mut results) = (self.submitter.node.view(), Vec::new());
        for ((checked, item), body) in checked.zip(&bodies) {
            // The rules saw a newer state. An earlier attempt that arrived just now may be the cause of a refusal.
            for path in items::affected_by(&body.act).iter().map(|item| item.path(&book.index().paths())) {
                if checked.is_err() && LedgerIndex::new(&view).leaf(&path)? != book.index().leaf(&path)? {
                    return Err(Problem::new(Code::NodeBusy));
                }
            }
            results.push(checked.map(|()| item).map_err(Problem::from));
        }
        Ok(results)
    }

    fn act(&self, kind: DifferenceKind, items: EventItems) -> Act {
        let ward = self.location().ward();
        let site = SiteId(ward.unwrap_or(self.submitter.node.config().member.site));
        match kind {
            DifferenceKind::Misplaced if ward.is_some() => Act::WardIssue(ItemsAtSite { site, items }),
            DifferenceKind::Misplaced => Act::PutAway(ItemsAtSite { site, items }),

            _ if self.record.stocktake.written_off.is_some() => self.loss(ItemsAtSite { site, items }),
            _ => Act::Quarantine(Quarantine { reason: PackHoldReason::Inspection, items }),
        }
    }

    /// Stores the outcomes of lines, and marks the packs that were quarantined as missing.
    fn save_outcomes(
        &self,
        finished: Vec<(KeyedLine, Result<Outcome, Problem>)>,
        missing: &[(PackId, MissingMark)],
    ) -> Result<(), Problem> {
        self.submitter.node.db().write(SCOPE, |tx| {
            for ((number, mut line), result) in finished {
                line.difference.outcome = Some(*result.as_ref().unwrap_or(&Outcome::Refused));
                line.problem = result.err();
                LINES.insert(tx, &(self.id, number), &line)?;
            }
            Ok(missing.iter().try_for_each(|(pack, mark)| mark.save(tx, self.id.member, pack))?)
        })
    }

    /// Derives the request ID of one booking.
    fn request(&self, booking: &[u8]) -> Digest {
        sha256(&[&b"medproof stocktake"[..], &self.record.request, &self.id.number.to_be_bytes(), booking].concat())
    }

    fn location(&self) -> Location {
        Location::of(self.record.stocktake.ward)
    }
}

fn is_in_unopened_unit(index: &LedgerIndex<'_>, pack: &PackId) -> Result<bool, NodeError> {
    let path = index.paths().pack(pack);
    let Some(Leaf::Pack(leaf)) = index.leaf(&path)? else { return Ok(false) };
    Ok(index.pack_whereabouts(&path, &leaf)?.inside.is_some())
}

fn pack_of(difference: &Difference) -> Result<PackId, Problem> {
    let serial =
        difference.serial.as_deref().and_then(|serial| Serial::new(serial).ok()).ok_or_else(|| LINES.damaged())?;
    Ok(PackId { product: names::product(&difference.product)?, serial })
}

/// Maximum number of differences that are booked together.
const CHUNK_LEN: usize = 1_000;
