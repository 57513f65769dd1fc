//! Receipts of goods that no shipment on the ledger covers: outside packs, and stock without serials.
//!
//! Packs that a member shipped are counted from the ledger, and must not be booked here.

use super::{
    Order, OrderRole,
    compare::{Allowance, Direction},
    document::checked_text,
    expected::has_name,
    find,
    flows::held_twice,
    index::{Orders, mark_open},
    product_key, statement,
    store::{self, BOOKINGS, Booking, RecordedPacks},
    tally::{Tally, dispensed},
};
use crate::domain::{
    medicines::service::{own, pack_contents},
    money::Money,
    pack_history::{HistoryReader, has_loose_returns},
    trade::types::orders::Supplier,
};
use medproof_basics::{
    clock,
    db::{Readable, Transaction},
    keyring,
};
use medproof_core::{
    hash::Digest,
    identity::{Lot, MemberId, PackId, ProductCode},
    info::ProductInfo,
};
use medproof_ledger::{local_changes::LocalChange, node::Node};
use medproof_platform::api::{invalid, names, names::product_text, problem::Problem};
use std::collections::BTreeMap;

/// The result of comparing received goods with an order.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ReceiptCheck {
    /// The order's supplier.
    pub supplier: Supplier,
    /// False if this node lacks the order's lines. Then the absence of problems does not mean a match.
    pub is_compared: bool,
    /// For each line of the receipt, the reason why it does not fit the order: not ordered, too many, or cancelled.
    pub problems: Vec<Option<Problem>>,
}

/// Compares products and quantities with the outstanding part of the order that `member` placed under `number`.
///
/// Ignores a receipt that is already booked under `request`, so that a retry gets the same answer.
pub fn check_receipt(
    node: &Node,
    member: MemberId,
    number: &str,
    request: &Digest,
    lines: &[(ProductCode, u32)],
) -> Result<ReceiptCheck, Problem> {
    Purchase::find(node, member, number)?.check(&node.view(), request, lines)
}

/// Books received goods on an order, once per `request`. A zero `request` books every time.
///
/// Call [`check_receipt`] first: this records what arrived, even if it differs from the order. `override_reason` is the
/// user's reason for accepting such goods.
pub fn book_receipt(
    node: &Node,
    member: MemberId,
    number: &str,
    request: &Digest,
    lines: &[(ProductCode, u32)],
    override_reason: Option<&str>,
) -> Result<(), Problem> {
    let purchase = Purchase::find(node, member, number)?;
    commit(node, member, |tx| purchase.book_receipt(tx, request, lines, override_reason))
}

/// Books a return of goods that were booked with [`book_receipt`], once per `request`. They are outstanding again.
///
/// Fails if the order has not received that many.
pub fn book_return(
    node: &Node,
    member: MemberId,
    number: &str,
    request: &Digest,
    lines: &[(ProductCode, u32)],
) -> Result<(), Problem> {
    let purchase = Purchase::find(node, member, number)?;
    commit(node, member, |tx| {
        if BOOKINGS.contains(tx, &(purchase.order.head.id, *request))? {
            return Ok(());
        }
        purchase.check_return(tx, lines)?;
        purchase.book_return(tx, request, lines)
    })
}

/// An order that a member placed, read before a transaction that checks and books goods on it. That transaction must
/// have the buyer's scope.
pub(crate) struct Purchase {
    pub(super) orders: Orders,
    pub(super) order: Order,
}

/// Products with their quantities.
type Goods<'a> = &'a [(ProductCode, u32)];

impl Purchase {
    /// Finds the order that `member` placed under `number`.
    pub(crate) fn find(node: &Node, member: MemberId, number: &str) -> Result<Self, Problem> {
        let orders = Orders::read(node)?;
        let order = Order::load(&orders, find(&orders, member, number, OrderRole::Buyer)?)?;
        Ok(Self { orders, order })
    }

    /// Names the member's recent orders from which returned units of a batch can be, newest first. That is only the order
    /// of their box, if `origin` names it. Else it is those whose packs patients have returned units from, or else have had.
    pub(crate) fn with_dispensed(
        node: &Node,
        member: MemberId,
        (product, lot): (&ProductCode, &Lot),
        origin: Option<&PackId>,
    ) -> Result<Vec<String>, Problem> {
        let orders = &Orders::read(node)?;
        let index = &orders.index();
        let code = product_text(product);
        let mut histories = HistoryReader::new(index);
        let (mut with_returns, mut others) = (Vec::new(), Vec::new());
        for head in orders.newest(member, None).take(MAX_SEARCHED_ORDERS) {
            let order = Order::load(orders, head?)?;
            if order.head.buyer != member || order.lines().unwrap_or_default().iter().all(|it| it.product != code) {
                continue;
            }
            let tally = Tally::of(orders, &order)?;
            let mut packs = tally.dispensed_packs(index)?;
            packs.retain(|(pack, its)| pack.product == *product && its.is_same(lot));
            let name = order.number().unwrap_or_else(|| order.id_text());
            if packs.iter().any(|(pack, _)| origin == Some(pack)) {
                return Ok(vec![name]);
            } else if origin.is_some() {
                continue;
            }
            let mut has_returns = false;
            for (pack, _) in &packs {
                has_returns |= has_loose_returns(index.view(), pack)?
                    && histories.read(pack)?.dispensings.iter().any(|it| it.head.member == member);
            }
            (if has_returns { &mut with_returns } else { &mut others }).extend((!packs.is_empty()).then_some(name));
        }
        Ok(if with_returns.is_empty() { others } else { with_returns })
    }

    /// Returns true if `number` is this order's number or ID.
    pub(crate) fn is_named(&self, number: &str) -> bool {
        find(&self.orders, self.order.head.buyer, number, OrderRole::Buyer).is_ok_and(|it| it.id == self.order.head.id)
    }

    /// Returns the order's number, or its ID if this node cannot read that.
    pub(crate) fn name(&self) -> String {
        self.order.number().unwrap_or_else(|| self.order.id_text())
    }

    /// Returns the day on which the order was placed.
    pub(crate) const fn day(&self) -> medproof_core::identity::Day {
        self.order.head.day
    }

    /// Returns the supplier, if it is a member.
    pub(crate) const fn seller(&self) -> Option<MemberId> {
        self.order.head.seller
    }

    /// Returns true if the supplier is a member that takes goods back by count and, if `name` is given, has that name. It has
    /// shipped by count, or patients may have returned its packs.
    pub(crate) fn takes_counted_returns(&self, name: Option<&str>) -> Result<bool, Problem> {
        let Self { orders, order } = self;
        let Some(seller) = self.seller() else { return Ok(false) };
        let shipped = statement::Statement::of(orders, &orders.rows, order, seller)?;
        Ok((shipped.is_outdated || !shipped.batches.is_empty() || !self.dispensed_batches()?.is_empty())
            && name.map_or(Ok(true), |name| has_name(&orders.index(), &order.supplier, name))?)
    }

    /// Returns the counted packs of a batch that have gone back under the order, if its supplier is a member. An opened
    /// pack counts as one.
    pub(crate) fn sent_packs(
        &self,
        rows: &impl Readable,
        product: &ProductCode,
        lot: &Lot,
    ) -> Result<Option<i64>, Problem> {
        let head = &self.order.head;
        let flow = statement::FLOWS.get(rows, &(head.id, head.buyer, product.clone(), lot.clone()))?;
        Ok(head.seller.map(|_| flow.map_or(0, |(sent, _)| sent)))
    }

    /// Counts the packs that are in the counted stock of both parties under the same batch number.
    pub(crate) fn held_twice(&self, rows: &impl Readable) -> Result<u64, Problem> {
        held_twice(&self.orders, rows, &self.order)
    }

    /// Returns the counted packs of a batch that came under the order, and have not gone back.
    pub(crate) fn kept_packs(&self, rows: &impl Readable, product: &ProductCode, lot: &Lot) -> Result<u32, Problem> {
        let head = &self.order.head;
        let (sent, received) =
            statement::FLOWS.get(rows, &(head.id, head.buyer, product.clone(), lot.clone()))?.unwrap_or_default();
        let of_product = self.returnable(rows)?.get(&self.key(product)?).copied().unwrap_or(0);
        Ok(u32::try_from(of_product.min(received - sent) + self.dispensed_of(product, lot)?).unwrap_or(0))
    }

    /// Returns the units that would fill up the opened pack among a batch's returns.
    pub(crate) fn kept_units(&self, rows: &impl Readable, product: &ProductCode, lot: &Lot) -> Result<u64, Problem> {
        let key = (self.order.head.id, self.order.head.buyer, product.clone(), lot.clone());
        Ok(statement::LOOSE_RETURNED.get(rows, &key)?.map_or(0, |(loose, size)| size.saturating_sub(loose).into()))
    }

    /// Compares goods with what the order still allows after the bookings in `rows`, except that of `request`.
    pub(crate) fn check(
        &self,
        rows: &impl Readable,
        request: &Digest,
        goods: Goods<'_>,
    ) -> Result<ReceiptCheck, Problem> {
        let index = self.orders.index();
        let mut tally = Tally::with_reserved(&self.orders, rows, &self.order)?;
        tally.bookings.retain(|(id, _)| id != request || *id == Digest::ZERO);
        let mut allowance = Allowance::new(&index, &self.order, &tally, Direction::Receiving, &|_| false)?;
        let problems =
            goods.iter().map(|(product, quantity)| allowance.take(&[(product.clone(), u64::from(*quantity))]));
        let problems = problems.collect::<Result<_, _>>()?;
        Ok(ReceiptCheck { supplier: self.order.supplier.clone(), is_compared: self.order.lines().is_some(), problems })
    }

    /// Returns the product of each order line, by the code under which goods are compared with it.
    pub(crate) fn products(&self) -> Result<BTreeMap<ProductCode, ProductCode>, Problem> {
        let codes = self.order.lines().into_iter().flatten().map(|line| names::product(&line.product));
        codes.map(|code| code.and_then(|code| Ok((self.key(&code)?, code)))).collect()
    }

    /// Returns the ordered price of one pack in `currency`.
    pub(crate) fn price(&self, product: &ProductCode, currency: &str) -> Result<Option<Money>, Problem> {
        self.order.price(&self.orders.index(), product, currency)
    }

    /// Returns the code under which goods with `code` are compared with the order.
    pub(crate) fn key(&self, code: &ProductCode) -> Result<ProductCode, Problem> {
        product_key(&self.orders.index(), self.order.head.buyer, code)
    }

    /// Returns true unless the buyer knows `code` with another pack size than `medicine` has.
    pub(crate) fn has_pack_size_of(&self, code: &ProductCode, medicine: &ProductInfo) -> Result<bool, Problem> {
        let known = own::contents(&self.orders.index(), self.order.head.buyer, code)?.per_pack;
        Ok(known.zip(pack_contents(medicine).per_pack).is_none_or(|(known, other)| known == other))
    }

    /// Fails if the order has received fewer of these goods without serials, so that they cannot be returned under it.
    /// Packs with serials are returned on the ledger, and would otherwise count twice, unless a patient has brought them back.
    pub(crate) fn check_return(&self, rows: &impl Readable, goods: Goods<'_>) -> Result<(), Problem> {
        let mut returnable = self.returnable(rows)?;
        for (product, _) in self.dispensed_batches()? {
            *returnable.entry(self.key(&product)?).or_default() += 1;
        }
        self.require_within(&returnable, goods)
    }

    /// Lists the batch of each pack with a serial from which patients have had something. What they return is counted stock.
    pub(crate) fn dispensed_batches(&self) -> Result<Vec<(ProductCode, Lot)>, Problem> {
        let tally = Tally::of(&self.orders, &self.order)?;
        let index = &self.orders.index();
        let mut packs = tally.dispensed_packs(index)?;
        // A member's boxes are in its counted shipments.
        let recorded = Vec::from_iter(tally.recorded_packs().filter(|_| self.seller().is_none()));
        packs.extend(dispensed(index, recorded.iter())?);
        Ok(packs.into_iter().map(|(pack, lot)| (pack.product.clone(), lot)).collect())
    }

    /// Returns true if a pack came under the order, by its serial.
    pub(crate) fn has_pack(&self, pack: &PackId) -> Result<bool, Problem> {
        let tally = Tally::of(&self.orders, &self.order)?;
        let dispensed = tally.dispensed_packs(&self.orders.index())?;
        Ok(dispensed.iter().any(|it| it.0 == pack) || tally.recorded_packs().any(|it| it == *pack))
    }

    /// Counts the dispensed packs of one batch.
    pub(crate) fn dispensed_of(&self, product: &ProductCode, lot: &Lot) -> Result<i64, Problem> {
        Ok(self.dispensed_batches()?.iter().map(|it| i64::from(it.0 == *product && it.1.is_same(lot))).sum())
    }

    fn require_within(&self, returnable: &BTreeMap<ProductCode, i64>, goods: Goods<'_>) -> Result<(), Problem> {
        let mut returned = BTreeMap::<ProductCode, i64>::new();
        for (item, (code, quantity)) in goods.iter().enumerate() {
            let product = self.key(code)?;
            let received = returnable.get(&product).copied().unwrap_or(0).max(0);
            let total = returned.entry(product).or_default();
            *total += i64::from(*quantity);
            if *total > received {
                let problem =
                    invalid::parameter("order").because("invalid.order-return").with("number", self.order.label());
                return Err(problem.with("product", code.code()).with("found", received).extra("item", item));
            }
        }
        Ok(())
    }

    /// Returns the packs without serials that were received and not returned, by product.
    fn returnable(&self, rows: &impl Readable) -> Result<BTreeMap<ProductCode, i64>, Problem> {
        let bookings = store::bookings(rows, self.order.head.id)?;
        let mut by_code = BTreeMap::<&str, i64>::new();
        for (_, booking) in bookings.iter().filter(|(_, booking)| !booking.is_reserved) {
            let sign = if booking.is_return { -1 } else { 1 };
            for (code, quantity) in &booking.lines {
                *by_code.entry(code).or_default() += sign * i64::from(*quantity);
            }
            // A receipt's lines include the packs that it recorded with serials.
            for (code, _) in booking.recorded.iter().flat_map(|recorded| &recorded.packs) {
                *by_code.entry(code).or_default() -= 1;
            }
        }
        let mut returnable = BTreeMap::new();
        for (code, packs) in by_code {
            let product = self.key(&names::product(code)?)?;
            *returnable.entry(product).or_default() += packs;
        }
        Ok(returnable)
    }

    /// Keeps other receipts from using up these quantities, until `request` books or releases them.
    pub(crate) fn reserve(&self, tx: &Transaction<'_>, request: &Digest, goods: Goods<'_>) -> Result<(), Problem> {
        self.book(tx, request, &Booking { is_reserved: true, ..self.booking(goods) }).map(drop)
    }

    /// Removes the reservation of `request`, if it has one.
    pub(crate) fn release(&self, tx: &Transaction<'_>, request: &Digest) -> Result<(), Problem> {
        let key = (self.order.head.id, *request);
        let booked = BOOKINGS.get(tx, &key)?.filter(|booking| !booking.is_reserved);
        Ok(BOOKINGS.set(tx, &key, booked.as_ref())?)
    }

    /// Books received goods, once per `request`.
    pub(crate) fn book_receipt(
        &self,
        tx: &Transaction<'_>,
        request: &Digest,
        goods: Goods<'_>,
        override_reason: Option<&str>,
    ) -> Result<(), Problem> {
        let override_reason = override_reason.map(|reason| checked_text("override", reason)).transpose()?;
        self.book(tx, request, &Booking { override_reason, ..self.booking(goods) }).map(drop)
    }

    /// Books returned goods, once per `request`.
    pub(crate) fn book_return(&self, tx: &Transaction<'_>, request: &Digest, goods: Goods<'_>) -> Result<(), Problem> {
        let request = self.book(tx, request, &Booking { is_return: true, ..self.booking(goods) })?;
        Ok(mark_open(tx, &self.order.head, request)?)
    }

    /// Books back goods whose return never happened.
    pub(crate) fn cancel_return(&self, tx: &Transaction<'_>, goods: Goods<'_>) -> Result<(), Problem> {
        self.book(tx, &Digest::ZERO, &Booking { is_correction: true, ..self.booking(goods) }).map(drop)
    }

    /// Books a change in the packs of an earlier receipt. Refuses more than the order has.
    pub(crate) fn book_correction(
        &self,
        tx: &Transaction<'_>,
        (product, change): (ProductCode, i64),
    ) -> Result<(), Problem> {
        let goods = [(product, u32::try_from(change.abs()).map_err(|_| invalid::parameter("quantity"))?)];
        if change > 0 {
            if self.check(tx, &Digest::ZERO, &goods)?.problems.iter().any(Option::is_some) {
                return Err(invalid::parameter("quantity").because("invalid.receipt-order"));
            }
            return self.book_receipt(tx, &Digest::ZERO, &goods, None);
        }
        self.require_within(&self.returnable(tx)?, &goods)?;
        let booking = Booking { is_return: true, is_correction: true, ..self.booking(&goods) };
        Ok(mark_open(tx, &self.order.head, self.book(tx, &Digest::ZERO, &booking)?)?)
    }

    /// Like [`Self::book_correction`], for counted goods that no new journal entry tells the seller about.
    pub(crate) fn book_batch_correction(
        &self,
        tx: &Transaction<'_>,
        (product, lot): (ProductCode, Lot),
        change: i64,
    ) -> Result<(), Problem> {
        self.book_correction(tx, (product.clone(), change))?;
        let batch = (self.order.head.buyer, product, lot);
        Ok(statement::note_entry(tx, batch, (&self.name(), 0), (change, 1), true)?)
    }

    /// Notes the product and the serial of each outside pack that was booked, once per `request`. A pack that is later
    /// returned to the supplier or taken back is then outstanding again.
    pub(crate) fn link_packs(
        &self,
        tx: &Transaction<'_>,
        request: &Digest,
        packs: Vec<(String, String)>,
    ) -> Result<(), Problem> {
        if packs.is_empty() {
            return Ok(());
        }
        let recorded = Some(RecordedPacks { after: self.orders.rows.position().saturating_sub(1), packs });
        self.book(tx, request, &Booking { recorded, ..self.booking(&[]) }).map(drop)
    }

    /// Reverses [`Self::link_packs`], and returns the number of packs of each product.
    pub(crate) fn unlink_packs(
        &self,
        tx: &Transaction<'_>,
        request: &Digest,
    ) -> Result<BTreeMap<ProductCode, i64>, Problem> {
        let key = (self.order.head.id, *request);
        let mut packs = BTreeMap::new();
        for (code, _) in BOOKINGS.get(tx, &key)?.and_then(|it| it.recorded).iter().flat_map(|it| &it.packs) {
            *packs.entry(names::product(code)?).or_default() += 1;
        }
        BOOKINGS.remove(tx, &key)?;
        Ok(packs)
    }

    pub(super) fn booking(&self, goods: Goods<'_>) -> Booking {
        Booking {
            day: clock::format_day(self.orders.today),
            lines: goods.iter().map(|(product, quantity)| (product_text(product), *quantity)).collect(),
            is_return: false,
            is_correction: false,
            override_reason: None,
            is_reserved: false,
            recorded: None,
            assigned: Vec::new(),
        }
    }

    /// Stores a booking unless `request` already has a final one. Returns the ID under which it is stored.
    pub(super) fn book(&self, tx: &Transaction<'_>, request: &Digest, booking: &Booking) -> Result<Digest, Problem> {
        let request = if *request == Digest::ZERO { Digest(keyring::random()?) } else { *request };
        let key = (self.order.head.id, request);
        if BOOKINGS.get(tx, &key)?.is_none_or(|stored| stored.is_reserved) {
            BOOKINGS.insert(tx, &key, booking)?;
            if !booking.is_reserved {
                statement::queue(tx, &self.order.head, self.order.head.buyer)?;
            }
        }
        Ok(request)
    }
}

fn commit(
    node: &Node,
    member: MemberId,
    work: impl FnOnce(&Transaction<'_>) -> Result<(), Problem>,
) -> Result<(), Problem> {
    node.db().write(member, work)?;
    node.local_changes().note(member, LocalChange::Orders);
    Ok(())
}

/// Maximum number of orders among which a return without an order looks for its own.
pub(super) const MAX_SEARCHED_ORDERS: usize = 10_000;
