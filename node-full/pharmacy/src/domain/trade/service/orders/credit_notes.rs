//! Credit notes (红字发票), which take packs off the invoices of an order.
//!
//! A credit note is a `sale` step whose document has its number in `credit_note`. It has no `number`, so that an earlier
//! release does not read it as another invoice.
//!
//! An opened pack that comes back is taken off whole, as on the order. A deduction keeps the price of its missing units.

use super::{
    Order, OrderRole,
    credited_returns::{self, PacksByProduct},
    deduction::{self, Deduction},
    find,
    index::Orders,
    invoices::{self, CANCELS, CREDIT_NOTE, Invoice},
    product_key_text,
    tally::Tally,
    unreturned::{self, Unreturned},
    view,
};
use crate::domain::trade::types::orders::{
    CreditNote, CreditNoteList, DueCredit, NewInvoice, NewOrderLine, OrderLine, UnbilledUnits,
};
use medproof_basics::{code::Code, keyring::to_hex};
use medproof_core::identity::MemberId;
use medproof_ledger::node::Node;
use medproof_platform::{
    api::{invalid, problem::Problem},
    submit::{Submitter, call::MemberRequest},
};
use medproof_rules::body::TradeId;
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    num::NonZeroU32,
};

/// Issues a credit note as the seller of the order with this number or ID.
pub async fn create(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    name: &str,
    new: &NewInvoice,
) -> Result<CreditNote, Problem> {
    let note = invoices::issue(submitter, call, (name, CREDIT_NOTE), |orders, order| document(orders, order, new));
    describe(note.await?).ok_or_else(|| Problem::new(Code::NodeIndex))
}

/// Lists the credit notes of the member's purchase or sale with this number or ID.
pub fn list(node: &Node, member: MemberId, name: &str) -> Result<CreditNoteList, Problem> {
    let orders = &Orders::read(node)?;
    let order = Order::load(orders, find(orders, member, name, OrderRole::Either)?)?;
    let notes = invoices::read(orders, &order.head, CREDIT_NOTE)?;
    let net = invoices::net(orders, &order.head)?;
    let is_known = !order.head.sales.is_empty() && invoices::require_documents(&order, &net).is_ok();
    let credit = is_known.then(|| Credit::new(orders, &order)).transpose()?;
    let due = credit.filter(|it| !it.lacks_returns).map(Credit::for_returns).transpose()?;
    Ok(CreditNoteList {
        missing: notes.iter().filter(|it| it.lines.is_none()).count(),
        credit_notes: notes.into_iter().filter_map(describe).collect(),
        net_invoices: net.into_iter().filter_map(invoices::describe).collect(),
        unbilled: due.as_ref().map(|it| it.unbilled.clone()).unwrap_or_default(),
        due: due.filter(|it| !it.is_empty()).map(|it| DueCredit {
            total: deduction::total(&it.lines, &it.deductions, order.currency()),
            loose_units: it.deductions.iter().map(|it| it.describe(order.currency())).collect(),
            lines: it.lines,
        }),
    })
}

fn describe(mut note: Invoice) -> Option<CreditNote> {
    let deductions = note.deductions.take();
    let mut document = invoices::describe(note)?;
    let currency = document.currency.as_deref();
    document.total = deductions.as_ref().and_then(|it| deduction::total(&document.lines, it, currency));
    let loose_units = deductions.iter().flatten().map(|it| it.describe(currency)).collect();
    Some(CreditNote { document, loose_units })
}

/// Validates a new credit note, and gives its lines the prices at which they were billed.
fn document(orders: &Orders, order: &Order, new: &NewInvoice) -> Result<Value, Problem> {
    let credit = Credit::new(orders, order)?;
    let number = invoices::checked_number(orders, order, &new.number)?;
    let credit = match new.lines.clone() {
        Some(lines) => credit.for_lines(invoices::checked_lines(orders, order, lines)?)?,
        None if credit.lacks_returns => {
            return Err(order.problem(Code::RequestOrderStep).because("invalid.credit-outdated"));
        }
        None => credit.for_returns()?,
    };
    if credit.is_empty() {
        return Err(order.problem(Code::RequestOrderStep).because("invalid.credit-nothing"));
    }
    let Credit { lines, deductions, cancels, credited, never_billed, .. } = credit;
    let cancels = cancels.map(|id| to_hex(&id.0));
    Ok(json!({
        CREDIT_NOTE: number, "currency": order.currency(), "lines": lines, deduction::FIELD: deductions, CANCELS: cancels,
        credited_returns::CREDITED: credited, credited_returns::UNBILLED: never_billed,
    }))
}

/// A credit note that is being drawn up.
struct Credit<'a> {
    orders: &'a Orders,
    order: &'a Order,
    /// The invoices without the credited packs, including those of this note.
    open: Vec<Invoice>,
    /// The deductions of earlier notes that are still in force, by product.
    earlier: BTreeMap<String, Deduction>,
    /// The order's lines, in which a return counts as received until it has arrived.
    progress: Vec<OrderLine>,
    returns: BTreeMap<String, Unreturned>,
    /// Whether the seller has taken goods back by count, and one party's newest figures have not arrived.
    lacks_returns: bool,
    /// The returned packs that are credited, including those of this note.
    credited: PacksByProduct,
    /// The returned packs that no invoice has billed.
    never_billed: PacksByProduct,
    lines: Vec<NewOrderLine>,
    deductions: Vec<Deduction>,
    /// The units that did not come back with their packs, and that no deduction covers.
    unbilled: Vec<UnbilledUnits>,
    cancels: Option<TradeId>,
}

impl<'a> Credit<'a> {
    fn new(orders: &'a Orders, order: &'a Order) -> Result<Self, Problem> {
        let open = invoices::net(orders, &order.head)?;
        invoices::require_documents(order, &open)?;
        let tally = Tally::of(orders, order)?;
        let returns = unreturned::of_order(&orders.index(), &tally, order.head.buyer)?;
        let mut progress = view::lines(&orders.index(), order, &tally)?;
        for line in &mut progress {
            line.received += returns.get(&line.product).map_or(0, |it| it.packs);
        }
        Ok(Self {
            orders,
            order,
            open,
            earlier: deduction::in_force(orders, order)?,
            progress,
            lacks_returns: (tally.buyer.is_outdated || tally.seller.is_outdated)
                && tally.seller.batches.iter().any(|it| it.received > 0),
            credited: credited_returns::current(orders, order, &returns)?,
            never_billed: credited_returns::stated(orders, order, credited_returns::UNBILLED)?,
            returns,
            lines: Vec::new(),
            deductions: Vec::new(),
            unbilled: Vec::new(),
            cancels: None,
        })
    }

    const fn is_empty(&self) -> bool {
        self.lines.is_empty() && self.deductions.is_empty()
    }

    /// Lists the packs that have come back, and are still billed. Other packs that are billed may be yet to be shipped.
    fn due_packs(&self) -> Vec<NewOrderLine> {
        let limited = |line: NewOrderLine| {
            let settled = [&self.credited, &self.never_billed].into_iter().filter_map(|it| it.get(&line.product));
            let packs = settled.copied().fold(self.returns.get(&line.product)?.arrived, u64::saturating_sub);
            let quantity = NonZeroU32::new(u32::try_from(packs).unwrap_or(u32::MAX))?.min(line.quantity);
            Some(NewOrderLine { quantity, ..line })
        };
        invoices::differences(&self.progress, &self.open, -1).into_iter().filter_map(limited).collect()
    }

    /// Credits the invoiced goods that the seller has got back, down to single units.
    fn for_returns(mut self) -> Result<Self, Problem> {
        for line in self.due_packs() {
            self.take(&line)?;
            *self.credited.entry(line.product).or_default() += u64::from(line.quantity.get());
        }
        let mut unreturned = std::mem::take(&mut self.returns);
        // Like returned packs, returned units wait until the packs that the buyer has are billed.
        for line in invoices::differences(&self.progress, &self.open, 1) {
            unreturned.remove(&line.product);
        }
        for (product, goods) in unreturned {
            let change = self.deduct(&product, goods);
            let (units, _) = goods.unbilled(change.as_ref().or(self.earlier.get(&product)));
            self.unbilled.extend((units > 0).then_some(UnbilledUnits { product, units }));
            self.deductions.extend(change);
        }
        Ok(self)
    }

    /// Brings a product's deduction up to date. It grows only by what this note's packs are worth.
    fn deduct(&self, product: &str, goods: Unreturned) -> Option<Deduction> {
        let taken = || self.lines.iter().filter(|it| it.product == product);
        let last = self.earlier.get(product).cloned().or_else(|| {
            let price = taken().min_by_key(|it| invoices::price_of(it))?.price.clone();
            Some(Deduction { product: product.into(), pack_size: goods.size, price, before: 0, after: 0 })
        })?;
        let packs: u64 = taken().map(|it| u64::from(it.quantity.get())).sum();
        let limit = u64::from(last.after) + packs * u64::from(last.pack_size.get());
        last.changed_to(goods.units_in(last.pack_size).min(limit))
    }

    /// Credits whole packs. A line that cancels everything billed at its price also ends the deduction at that price,
    /// and the credits for returns, because the next invoice starts afresh.
    fn for_lines(mut self, mut lines: Vec<NewOrderLine>) -> Result<Self, Problem> {
        for line in &mut lines {
            line.product = product_key_text(&self.orders.index(), self.order.head.buyer, &line.product)?;
        }
        let notes = invoices::read(self.orders, &self.order.head, CREDIT_NOTE)?;
        let mut returned = Vec::new();
        // More packs than are due correct an invoice, and leave the returns to another note.
        for due in self.due_packs() {
            let packs =
                lines.iter().filter(|it| it.product == due.product).map(|it| u64::from(it.quantity.get())).sum();
            if (1..=u64::from(due.quantity.get())).contains(&packs) {
                *self.credited.entry(due.product.clone()).or_default() += packs;
                returned.push(due.product);
            }
        }
        self.find_cancelled(&lines);
        for line in lines {
            self.take(&line)?;
            let price = invoices::price_of(&line);
            let is_cancelled = packs_at(&self.open, &line.product, price) == 0;
            let earlier = self.earlier.get(&line.product).filter(|it| price.is_some() && it.exact_price() == price);
            self.deductions.extend(earlier.filter(|_| is_cancelled).and_then(|it| it.changed_to(0)));
        }
        let corrected = self.lines.iter().filter(|it| !returned.contains(&it.product));
        for (product, price) in BTreeSet::from_iter(corrected.map(|it| (&it.product, invoices::price_of(it)))) {
            if let Some(credited) = self.credited.get_mut(product).filter(|_| packs_at(&self.open, product, price) == 0)
            {
                *credited = credited.saturating_sub(packs_at(&notes, product, price));
            }
        }
        let surplus = invoices::differences(&self.progress, &self.open, -1);
        self.never_billed.retain(|product, packs| {
            returned.contains(product)
                || surplus.iter().any(|it| it.product == *product && u64::from(it.quantity.get()) > *packs)
        });
        Ok(self)
    }

    /// Makes the lines come off the invoice that they repeat, if any. Otherwise they come off the newest ones.
    fn find_cancelled(&mut self, lines: &[NewOrderLine]) {
        if let Some(at) = self.open.iter().rposition(|it| it.has_only(lines)) {
            let invoice = self.open.remove(at);
            self.cancels = Some(invoice.id);
            self.open.push(invoice);
        }
    }

    fn take(&mut self, line: &NewOrderLine) -> Result<(), Problem> {
        let count = self.open.len();
        let taken = invoices::take(&mut self.open, count, line);
        let packs: u32 = taken.iter().map(|it| it.quantity.get()).sum();
        if packs < line.quantity.get() {
            return Err(invalid::value("lines", &line.product, "invalid.credit-excess").with("expected", packs));
        }
        self.lines.extend(taken);
        Ok(())
    }
}

/// Counts the packs of a product that the documents have at this price.
fn packs_at(documents: &[Invoice], product: &str, price: Option<i64>) -> u64 {
    let lines = documents.iter().flat_map(|it| it.lines.iter().flatten());
    lines
        .filter(|it| it.product == product && invoices::price_of(it) == price)
        .map(|it| u64::from(it.quantity.get()))
        .sum()
}
