//! Counts the packs that were shipped, received and returned under an order.
//!
//! The counts come from the ledger and from the parties' statements, so both parties get the same figures. A shipment belongs to the order if it names
//! the order or one of its steps, or if the buyer puts its receipt on it. Its receipt, cancellation or return counts whether or not it names the order. A return that the seller sends
//! back again does not count.

use super::{
    Order,
    document::text_field,
    index::{Orders, RETURNS},
    movement_reader::{LoggedEvent, MovementReader},
    opened_returns::{self, OpenedReturn},
    product_key,
    statement::Statement,
    store,
    store::Booking,
    unordered,
};
use crate::domain::trade::types::orders::OrderNote;
use medproof_basics::{clock, db::Readable};
use medproof_core::{
    hash::Digest,
    identity::{Day, Lot, MemberId, PackId, ProductCode, Serial},
    log::LeafIndex,
};
use medproof_ledger::{
    documents,
    index::LedgerIndex,
    items::{CanonicalItem, affected_by},
};
use medproof_platform::{
    api::{names, problem::Problem},
    history,
};
use medproof_rules::body::{Act, TradeId, number};
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet, hash_map::Entry};

/// The goods of one order.
#[derive(Default)]
pub(super) struct Tally {
    /// The packs that are in transit (false) or received (true).
    packs: HashMap<PackId, bool>,
    returned: Vec<PackId>,
    /// The log index of each return of a pack with a serial, to the seller or as a recorded box.
    pub(super) return_events: Vec<(PackId, LeafIndex)>,
    /// The returned packs that the seller has not received.
    pub(super) returning: Vec<PackId>,
    /// The statements of an order between members.
    pub(super) seller: Statement,
    pub(super) buyer: Statement,
    /// The booked outside packs that have since been returned (true) or taken back.
    pub(super) removed: Vec<(PackId, bool)>,
    /// The receipts and returns that are not on the ledger, by request.
    pub(super) bookings: Vec<(Digest, Booking)>,
    /// The overrides of shipments and receipts, by log index.
    overrides: BTreeMap<LeafIndex, OrderNote>,
    /// A day, `YYYY-MM-DD`, after which the counts did not change. Empty if nothing was counted.
    pub(super) last_change: String,
}

/// The counts of one product.
#[derive(Clone, Copy, Default)]
pub(super) struct Progress {
    pub(super) in_transit: u64,
    /// Received and not returned.
    pub(super) received: u64,
    pub(super) returned: u64,
    /// The counted packs in transit. Negative if the buyer has received more than the seller has shipped by count.
    pub(super) counted_in_transit: i64,
    /// The packs that have gone back off the ledger, and that the seller has not taken back.
    pub(super) counted_returning: u64,
    /// The same, without the loose units that only fill up an opened pack. Negative if the seller has taken back more.
    pub(super) counted_not_back: i64,
    /// The counted packs that the seller has taken back without a return, such as those refused at the door.
    pub(super) only_taken_back: u64,
    /// The packs that came on the ledger and went back by count, because patients had returned them.
    returned_by_count: u64,
    /// The opened packs that went back in two parts, on the ledger and by count. `returned` has each once.
    pub(super) rejoined: u64,
}

impl Tally {
    /// Counts the goods as they are now.
    pub(super) fn of(orders: &Orders, order: &Order) -> Result<Self, Problem> {
        Self::until(orders, order, None)
    }

    /// Counts the goods as they were at the end of `last_day`.
    pub(super) fn until(orders: &Orders, order: &Order, last_day: Option<Day>) -> Result<Self, Problem> {
        let mut bookings = store::bookings(&orders.rows, order.head.id)?;
        bookings.retain(|(_, booking)| !booking.is_reserved);
        Self::count((orders, &orders.rows), order, bookings, last_day)
    }

    /// Counts the goods that use up the order's quantities: those of [`Self::of`], and those that goods-in has reserved.
    /// Reads the bookings from `rows`.
    pub(super) fn with_reserved(orders: &Orders, rows: &impl Readable, order: &Order) -> Result<Self, Problem> {
        Self::count((orders, rows), order, store::bookings(rows, order.head.id)?, None)
    }

    /// Returns the packs with serials that count for the order.
    pub(super) fn counted_packs(&self) -> Vec<PackId> {
        self.packs.keys().cloned().chain(self.recorded_packs()).collect()
    }

    /// Iterates over the outside packs that the buyer has recorded under the order.
    pub(super) fn recorded_packs(&self) -> impl Iterator<Item = PackId> {
        let recorded =
            self.bookings.iter().flat_map(|(_, booking)| &booking.recorded).flat_map(|recorded| &recorded.packs);
        let parse = |(product, serial): &(String, String)| {
            Some(PackId {
                product: medproof_basics::identifiers::parse_product(product)?,
                serial: Serial::new(serial).ok()?,
            })
        };
        recorded.filter_map(parse)
    }

    /// Lists the batches whose counted returns include an opened pack.
    pub(super) fn opened_returns(&self) -> Result<Vec<OpenedReturn<'_>>, Problem> {
        opened_returns::compare(&self.seller, &self.buyer, &self.removed)
    }

    /// Lists the packs from which patients have had something, each with its batch.
    pub(super) fn dispensed_packs(&self, index: &LedgerIndex<'_>) -> Result<Vec<(&PackId, Lot)>, Problem> {
        dispensed(index, self.packs.keys().chain(&self.returned))
    }

    /// Counts the packs that are on the books of both parties.
    pub(super) fn counted_twice(&self, index: &LedgerIndex<'_>, buyer: MemberId) -> Result<i64, Problem> {
        Ok(self.progress(index, buyer, &|_| true)?.values().map(|it| -it.counted_in_transit.min(0)).sum())
    }

    /// Returns true if a return or a counted shipment has not arrived, or a return has arrived that was never sent.
    pub(super) fn has_goods_underway(&self, index: &LedgerIndex<'_>, buyer: MemberId) -> Result<bool, Problem> {
        let mut counts = self.progress(index, buyer, &|_| true)?.into_values();
        Ok(!self.returning.is_empty()
            || counts.any(|it| it.counted_in_transit > 0 || it.counted_returning > 0 || it.counted_not_back < 0))
    }

    fn count(
        (orders, rows): (&Orders, &impl Readable),
        order: &Order,
        bookings: Vec<(Digest, Booking)>,
        last_day: Option<Day>,
    ) -> Result<Self, Problem> {
        let head = &order.head;
        let index = &orders.index();
        let mut tally = Self { bookings, ..Self::default() };
        if let Some(seller) = head.seller {
            tally.seller = Statement::of(orders, rows, order, seller)?;
            tally.buyer = Statement::of(orders, rows, order, head.buyer)?;
        }
        if tally.bookings.is_empty() {
            tally.bookings.extend(tally.buyer.bookings.drain(..).map(|it| (Digest::ZERO, it)));
        }
        if let Some(last) = last_day.map(clock::format_day) {
            tally.bookings.retain(|(_, booking)| booking.day <= last);
            // Counted shipments have no days here, so they count from their receipt.
            tally.seller.batches.clear();
        }
        let mut reader = MovementReader::new(index);
        reader.last_day = last_day;
        let assigned = store::assigned(tally.bookings.iter().map(|(_, it)| it));
        // The other party's statement may name anything.
        let receipts =
            BTreeSet::from_iter(assigned.iter().map(|(at, _)| *at).filter(|at| at.0 < orders.rows.position()));
        for position in related_events(orders, order, receipts.clone())? {
            let event = reader.event(position)?;
            let is_by_buyer = event.member == head.buyer;
            match &event.body.act {
                _ if reader.is_too_late(&event) => {}
                Act::Receive(_) if receipts.contains(&position) => {
                    let packs = unordered::assignable(orders, &mut reader, head, &event)?;
                    tally.packs.extend(packs.intersection(&assigned).map(|(_, pack)| (pack.clone(), true)));
                }
                Act::Ship(ship) if head.seller == Some(event.member) && ship.consignee == head.buyer => {
                    tally.add_shipment(orders, &mut reader, order, &event)?;
                }
                Act::Receive(_) if is_by_buyer => {
                    tally.add_override(orders, &event)?;
                    for item in affected_by(&event.body.act) {
                        tally.packs.extend(reader.packs_at(item, position)?.into_iter().map(|pack| (pack, true)));
                    }
                }
                Act::Return(fields) if is_by_buyer && head.seller == Some(fields.consignee) => {
                    tally.add_return((orders, order), &mut reader, &event)?;
                }
                // A member's packs that came through the outside supplier.
                Act::ReturnOutside(_) if is_by_buyer && head.seller.is_none() => {
                    for item in affected_by(&event.body.act) {
                        let packs = reader.packs_at(item, position)?.into_iter();
                        tally.returned.extend(packs.filter(|pack| tally.packs.remove(pack).is_some()));
                    }
                }
                _ => {}
            }
        }
        tally.add_outside_returns(orders, &mut reader, head.buyer)?;
        let last_event = reader.events.values().map(|event| event.day).max().map(clock::format_day);
        let booked = tally.bookings.iter().map(|(_, booking)| booking.day.clone());
        tally.last_change = booked.chain(last_event).max().unwrap_or_default();
        Ok(tally)
    }

    /// Returns the counts by [`product_key`], leaving out the packs for which `is_excluded` is true.
    pub(super) fn progress(
        &self,
        index: &LedgerIndex<'_>,
        buyer: MemberId,
        is_excluded: &dyn Fn(&PackId) -> bool,
    ) -> Result<BTreeMap<ProductCode, Progress>, Problem> {
        // Thousands of packs share a few codes.
        let mut keys = HashMap::<ProductCode, ProductCode>::new();
        let mut key_of = |code: &ProductCode| -> Result<ProductCode, Problem> {
            Ok(match keys.entry(code.clone()) {
                Entry::Occupied(known) => known.get().clone(),
                Entry::Vacant(new) => new.insert(product_key(index, buyer, code)?).clone(),
            })
        };
        let mut counts = self.off_ledger(&mut key_of)?;
        for (pack, is_received) in self.packs.iter().filter(|(pack, _)| !is_excluded(pack)) {
            let progress = counts.entry(key_of(&pack.product)?).or_default();
            progress.received += u64::from(*is_received);
            progress.in_transit += u64::from(!*is_received);
        }
        for pack in &self.returned {
            counts.entry(key_of(&pack.product)?).or_default().returned += 1;
        }
        for batch in &self.buyer.batches {
            let progress = counts.get_mut(&key_of(&self.buyer.as_ordered(&batch.product)?)?);
            if let Some(it) = progress.filter(|it| it.returned_by_count > 0) {
                let twice =
                    opened_returns::packs_counted_twice(index, &self.returned, batch)?.min(it.returned_by_count);
                it.returned = it.returned.saturating_sub(twice);
                it.returned_by_count -= twice;
                it.rejoined += twice;
            }
        }
        counts.values_mut().for_each(|it| it.received = it.received.saturating_sub(it.returned_by_count));
        Ok(counts)
    }

    /// Counts the goods that no shipment on the ledger covers.
    fn off_ledger(
        &self,
        mut key_of: impl FnMut(&ProductCode) -> Result<ProductCode, Problem>,
    ) -> Result<BTreeMap<ProductCode, Progress>, Problem> {
        let mut counts: BTreeMap<ProductCode, Progress> = BTreeMap::new();
        // Bookings are not stored in time order, so add all receipts before subtracting returns.
        for is_return in [false, true] {
            let bookings = self.bookings.iter().filter(|(_, booking)| booking.is_return == is_return);
            for (booking, (product, quantity)) in
                bookings.flat_map(|(_, it)| it.lines.iter().map(move |line| (it, line)))
            {
                let progress = counts.entry(key_of(&self.buyer.as_ordered(product)?)?).or_default();
                let quantity = u64::from(*quantity);
                if is_return {
                    progress.returned_by_count += quantity.saturating_sub(progress.received);
                    progress.received = progress.received.saturating_sub(quantity);
                    progress.returned += if booking.is_correction { 0 } else { quantity };
                } else {
                    progress.received += quantity;
                }
            }
        }
        let cancelled = self.bookings.iter().filter(|(_, it)| it.is_correction && !it.is_return);
        for (code, quantity) in cancelled.flat_map(|(_, it)| &it.lines) {
            let progress = counts.entry(key_of(&self.buyer.as_ordered(code)?)?).or_default();
            progress.returned = progress.returned.saturating_sub((*quantity).into());
        }
        for (pack, is_return) in &self.removed {
            let progress =
                counts.entry(key_of(&self.buyer.as_ordered(&names::product_text(&pack.product))?)?).or_default();
            progress.received = progress.received.saturating_sub(1);
            progress.returned += u64::from(*is_return);
        }
        let mut flows: BTreeMap<_, [u64; 3]> = counts.keys().map(|key| (key.clone(), [0; 3])).collect();
        for batch in self.seller.batches.iter().filter(|it| it.sent > 0 || it.received > 0) {
            let [sent, taken_back, refused] =
                flows.entry(key_of(&self.seller.as_ordered(&batch.product)?)?).or_default();
            *sent += u64::from(batch.sent);
            *taken_back += u64::from(batch.received);
            *refused += u64::from(batch.refused.min(batch.received));
        }
        for (key, [sent, taken_back, refused]) in flows {
            let it = counts.entry(key).or_default();
            let sent = sent + it.returned_by_count;
            // Goods that the buyer has refused at the door come back without a return.
            let refused = refused.min(sent.saturating_sub(it.received + it.returned));
            let [sent, taken_back] = [sent - refused, taken_back - refused];
            it.only_taken_back = refused + taken_back.saturating_sub(it.returned);
            it.counted_in_transit = sent.cast_signed() - (it.received + it.returned.max(taken_back)).cast_signed();
            it.in_transit = it.counted_in_transit.max(0).unsigned_abs();
            it.counted_not_back = it.returned.min(sent).cast_signed() - taken_back.cast_signed();
            it.counted_returning = it.counted_not_back.max(0).unsigned_abs();
        }
        for it in self.opened_returns()? {
            counts.entry(key_of(&it.product)?).or_default().counted_returning += u64::from(it.is_extra);
        }
        Ok(counts)
    }

    /// Returns the overrides, oldest day first.
    pub(super) fn overrides(&self, buyer: MemberId) -> Vec<OrderNote> {
        let booked = self.bookings.iter().filter(|(_, booking)| booking.override_reason.is_some());
        let booked = booked.map(|(_, booking)| OrderNote {
            day: booking.day.clone(),
            member: buyer.0,
            reason: booking.override_reason.clone(),
        });
        let mut notes: Vec<_> = self.overrides.values().cloned().chain(booked).collect();
        notes.sort_by(|first, second| first.day.cmp(&second.day));
        notes
    }

    fn add_shipment(
        &mut self,
        orders: &Orders,
        reader: &mut MovementReader<'_>,
        order: &Order,
        shipment: &LoggedEvent,
    ) -> Result<(), Problem> {
        self.add_override(orders, shipment)?;
        // Many items share one receipt, so look at each receipt once.
        let (mut seen_receipts, mut other_receipts) = (BTreeSet::new(), BTreeSet::new());
        for item in affected_by(&shipment.body.act) {
            let next = reader.next_movement(&item, shipment.position)?;
            let is_received = match next.as_deref().map(|next| (next, &next.body.act)) {
                // A return is subtracted when its own event is processed.
                None | Some((_, Act::Return(_))) => false,
                Some((receipt, Act::Receive(fields))) => {
                    if seen_receipts.insert(receipt.position) {
                        if belongs_to_other_order(orders, fields.trade, order)? {
                            other_receipts.insert(receipt.position);
                        } else {
                            self.add_override(orders, receipt)?;
                        }
                    }
                    if other_receipts.contains(&receipt.position) {
                        continue;
                    }
                    true
                }
                Some(_) => continue,
            };
            self.packs.extend(reader.packs_at(item, shipment.position)?.into_iter().map(|pack| (pack, is_received)));
        }
        Ok(())
    }

    fn add_return(
        &mut self,
        sale: (&Orders, &Order),
        reader: &mut MovementReader<'_>,
        event: &LoggedEvent,
    ) -> Result<(), Problem> {
        for item in affected_by(&event.body.act) {
            let mut packs = reader.packs_at(item.clone(), event.position)?;
            packs.retain(|pack| self.packs.contains_key(pack));
            let sent_back = rejected(sale, reader, (&item, &packs), event)?;
            packs.retain(|pack| !sent_back.contains_key(pack));
            self.packs.extend(sent_back);
            if packs.is_empty() {
                continue;
            }
            let next = reader.next_movement(&item, event.position)?;
            if next.is_none() && !history::arrived_with_return(reader.index, &item, event.position)? {
                self.returning.extend(packs.iter().cloned());
            }
            let is_cancelled = next.is_some_and(|next| matches!(next.body.act, Act::ShipCancel(_)));
            for pack in packs {
                if is_cancelled {
                    self.packs.insert(pack, true);
                } else {
                    self.packs.remove(&pack);
                    self.return_events.push((pack.clone(), event.position));
                    self.returned.push(pack);
                }
            }
        }
        Ok(())
    }

    /// Finds the booked outside packs that the buyer has since returned to the supplier or taken back.
    fn add_outside_returns(
        &mut self,
        orders: &Orders,
        reader: &mut MovementReader<'_>,
        buyer: MemberId,
    ) -> Result<(), Problem> {
        // A pack can be received on one order several times, so each receipt of it matches one later event.
        let mut receipts: HashMap<(String, String), Vec<u64>> = HashMap::new();
        for recorded in self.bookings.iter().filter_map(|(_, booking)| booking.recorded.as_ref()) {
            for pack in &recorded.packs {
                receipts.entry(pack.clone()).or_default().push(recorded.after);
            }
        }
        let Some(first) = receipts.values().flatten().min().copied() else { return Ok(()) };
        for position in orders.returns_after(buyer, LeafIndex(first))? {
            let event = reader.event(position)?;
            let (items, is_return) = match &event.body.act {
                _ if reader.is_too_late(&event) => break,
                Act::ReturnOutside(fields) => (&fields.items, true),
                Act::TakeBack(fields) => (&fields.items, false),
                _ => continue,
            };
            for pack in items.packs.iter().map(|item| &item.pack) {
                let name = (names::product_text(&pack.product), pack.serial.as_str().to_owned());
                let Some(open) = receipts.get_mut(&name) else { continue };
                let Some(receipt) = open.iter().position(|after| *after < position.0) else { continue };
                open.swap_remove(receipt);
                self.removed.push((pack.clone(), is_return));
                self.return_events.extend(is_return.then(|| (pack.clone(), position)));
            }
        }
        Ok(())
    }

    fn add_override(&mut self, orders: &Orders, event: &LoggedEvent) -> Result<(), Problem> {
        for commitment in &event.body.documents {
            let document = documents::read(&orders.rows, commitment)?;
            if let Some(reason) = document.as_ref().and_then(|document| text_field(document, OVERRIDE_FIELD)) {
                let (day, reason) = (clock::format_day(event.day), Some(reason.to_owned()));
                self.overrides.insert(event.position, OrderNote { day, member: event.member.0, reason });
            }
        }
        Ok(())
    }
}

/// Selects the packs from which patients have had something, each with its batch.
pub(super) fn dispensed<'a>(
    index: &LedgerIndex<'_>,
    packs: impl Iterator<Item = &'a PackId>,
) -> Result<Vec<(&'a PackId, Lot)>, Problem> {
    let mut found = Vec::new();
    for pack in packs {
        let steps = index.custody(&index.paths().pack(pack))?;
        if steps.iter().any(|(_, it)| matches!(it.entry().kind, number::DISPENSE | number::DISPENSE_PARTLY)) {
            found.extend(index.lot_of(pack)?.map(|leaf| (pack, leaf.lot)));
        }
    }
    Ok(found)
}

/// Finds those `packs` of a returned item that the seller has sent back to the buyer, each with whether it has arrived.
fn rejected(
    (orders, order): (&Orders, &Order),
    reader: &mut MovementReader<'_>,
    (item, packs): (&CanonicalItem, &[PackId]),
    event: &LoggedEvent,
) -> Result<HashMap<PackId, bool>, Problem> {
    let mut found = HashMap::new();
    let wanted: HashSet<_> = packs.iter().collect();
    // The seller may have taken single packs out of a case.
    let case = Some(item.clone()).filter(|it| matches!(it, CanonicalItem::Unit(_)));
    for item in case.into_iter().chain(packs.iter().cloned().map(CanonicalItem::Pack)) {
        let Some(rejection) = reader.rejection(&item, event)? else { continue };
        let has_arrived = match reader.next_movement(&item, rejection.position)?.as_ref().map(|it| &it.body.act) {
            Some(Act::Receive(fields)) if belongs_to_other_order(orders, fields.trade, order)? => continue,
            Some(_) => true,
            None => history::arrived_with_return(reader.index, &item, rejection.position)?,
        };
        let sent = reader.packs_at(item, rejection.position)?.into_iter();
        found.extend(sent.filter(|it| wanted.contains(it)).map(|pack| (pack, has_arrived)));
    }
    Ok(found)
}

/// Returns a number that grows with each event or booking that can change a delivered or cancelled order.
pub(super) fn revision(orders: &Orders, order: &Order) -> Result<u64, Problem> {
    let head = &order.head;
    let mut returns = 0;
    for party in head.parties() {
        returns += RETURNS.under(&orders.rows, &party).descending().first()?.map_or(0, |((_, at), ())| at.0);
    }
    let arrived = head.steps.len() - orders.missing_steps(head)?;
    Ok(returns
        + (arrived
            + related_events(orders, order, BTreeSet::new())?.len()
            + store::bookings(&orders.rows, head.id)?.len()) as u64)
}

/// Adds the log indexes of the events that name the order or its steps, and of the buyer's later returns.
fn related_events(
    orders: &Orders,
    order: &Order,
    mut positions: BTreeSet<LeafIndex>,
) -> Result<BTreeSet<LeafIndex>, Problem> {
    let mut trades = order.head.steps.clone();
    for shipment in store::shipments(&orders.rows, order.head.id)? {
        if !belongs_to_other_order(orders, Some(shipment), order)? {
            trades.push(shipment);
        }
    }
    for trade in trades {
        positions.extend(orders.index().of_trade(&trade.0)?);
    }
    if let Some(first) = positions.first().copied() {
        positions.extend(orders.returns_after(order.head.buyer, first)?);
    }
    Ok(positions)
}

fn belongs_to_other_order(orders: &Orders, trade: Option<TradeId>, order: &Order) -> Result<bool, Problem> {
    let Some(trade) = trade else { return Ok(false) };
    Ok(orders.id_of(trade)?.is_some_and(|id| id != order.head.id))
}

/// The field of an override's document that holds the reason.
pub(super) const OVERRIDE_FIELD: &str = "order_override";
