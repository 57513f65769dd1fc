//! Finds the write-offs, returns and shipments that a row of the stock card makes or reverses.
//!
//! A shipment under an order, or out of the network, is a sale. Goods that come back reverse the movement with which they left,
//! but only its customer can reverse a sale.
//! A customer's return that is sent back to it is sold again, at the same price.

use super::{
    books::{Books, position},
    origin::OriginReader,
    terms::{Terms, TermsReader},
};
use crate::domain::{
    money::{Money, UnitValue},
    prices::{Position, Price},
    stock::{
        counted::service::{batch::signed, corrections::Correction, journal},
        inventory::{
            service::book::{ARRIVED, contents::PastContents},
            types::balance::StockFlows,
        },
    },
    trade::service::{orders, orders::statement::SALES, returns::OriginCheck},
};
use medproof_core::{
    identity::{MemberId, PackId},
    log::LeafIndex,
};
use medproof_ledger::items::{self, CanonicalItem};
use medproof_platform::{api::problem::Problem, history};
use medproof_rules::body::{Act, OUTSIDE, number};
use std::collections::BTreeMap;

/// Goods that leave other than to a patient, or that come back.
pub(super) struct Removal {
    /// The movement with which they left.
    pub(super) left_at: Position,
    /// The change in stock, in base units.
    pub(super) units: i64,
    pub(super) kind: RemovalKind,
}

/// The report's column for a removal.
#[derive(Clone, Copy)]
pub(super) enum RemovalKind {
    Loss,
    Return,
    /// A sale to a member, with the order's price of one base unit.
    Sale(Option<UnitValue>),
    /// A sale to a company that is not a member, at the selling price of its time.
    OutsideSale,
}

impl OriginReader<'_> {
    /// Takes the row's removals out of `flows`.
    pub(super) fn take_removals(&self, flows: &mut StockFlows) -> Result<Vec<Removal>, Problem> {
        match position(self.row) {
            Position::Journal(number) if flows.written_off + flows.returned != 0 => {
                let left_at = Position::Journal(Correction::root(self.books.book.rows(), self.books.member, number)?);
                let kind = if flows.returned == 0 { RemovalKind::Loss } else { RemovalKind::Return };
                let units = -std::mem::take(&mut flows.written_off) - std::mem::take(&mut flows.returned);
                Ok(vec![self.counted_sale(number, units)?.unwrap_or(Removal { left_at, units, kind })])
            }
            Position::Log(at) if flows.returned > 0 => {
                let mut rest = std::mem::take(&mut flows.returned);
                let mut found = Vec::new();
                for (terms, units) in self.other_terms(LeafIndex(at))? {
                    let units = signed(units).min(rest);
                    rest -= units;
                    found.push(self.shipment(terms, -units)?);
                }
                let own = Terms { left_at: at, sold_at: at, order: None };
                found.extend((rest > 0).then(|| self.shipment(own, -rest)).transpose()?);
                Ok(found)
            }
            Position::Log(at) if flows.returned < 0 || flows.received > 0 => {
                let mut found = Vec::new();
                for ((terms, sender), units) in self.earlier_shipments(LeafIndex(at))? {
                    let units = signed(units).min(flows.received - flows.returned);
                    let cancelled = units.min(-flows.returned);
                    flows.returned += cancelled;
                    flows.received -= units - cancelled;
                    let removal = self.shipment(terms, units)?;
                    let stands = sender.is_some() && sender != self.customer(terms)?;
                    found.push(if stands { Removal { kind: RemovalKind::Return, ..removal } } else { removal });
                }
                Ok(found)
            }
            _ => Ok(Vec::new()),
        }
    }

    /// Reads the entry `number`, if it belongs to a sale. A batch's shipments under one order count as one removal.
    fn counted_sale(&self, number: u64, units: i64) -> Result<Option<Removal>, Problem> {
        let Books { book, member, orders, currency, .. } = self.books;
        let Some(sale) = journal::entry(book.rows(), *member, number)?.sale() else { return Ok(None) };
        let key = (*member, self.row.key.product.clone(), self.row.key.lot.clone(), sale.order);
        let Some(first) = SALES.get(book.rows(), &key)? else { return Ok(None) };
        let kind = self.sale_at(orders::selling_price(orders, sale.order, &key.1, currency)?);
        Ok(Some(Removal { left_at: Position::Journal(first), units, kind }))
    }

    fn sale_at(&self, price: Option<Money>) -> RemovalKind {
        let currency = &self.books.currency;
        RemovalKind::Sale(price.and_then(|it| Price::new(it, currency, None).unit_value(self.contents, currency)))
    }

    fn shipment(&self, Terms { left_at, sold_at, order }: Terms, units: i64) -> Result<Removal, Problem> {
        let books = self.books;
        let act = history::act_at(&books.book.index(), LeafIndex(sold_at))?;
        let mut kind = if matches!(act, Act::ShipOutside(_)) { RemovalKind::OutsideSale } else { RemovalKind::Return };
        if let Act::Ship(fields) = act
            && let Some(step) = order.or(fields.trade).filter(|_| fields.consignee != books.member)
            && books.orders.id_of(step)?.is_some()
        {
            let price =
                orders::agreed_price(&books.orders, (fields.consignee, step), &self.row.key.product, &books.currency)?;
            kind = self.sale_at(price);
        }
        Ok(Removal { left_at: Position::Log(left_at), units, kind })
    }

    fn customer(&self, terms: Terms) -> Result<Option<MemberId>, Problem> {
        Ok(match history::act_at(&self.books.book.index(), LeafIndex(terms.sold_at))? {
            Act::Ship(fields) => Some(fields.consignee),
            Act::ShipOutside(_) => Some(OUTSIDE),
            _ => None,
        })
    }

    /// Counts the row's units that the event `at` brings back, by the terms on which they left and by who has sent them back.
    /// Nobody has if their shipment is cancelled.
    fn earlier_shipments(&self, at: LeafIndex) -> Result<BTreeMap<(Terms, Option<MemberId>), u64>, Problem> {
        let index = self.books.book.index();
        let act = history::act_at(&index, at)?;
        let mut returned = BTreeMap::<_, Vec<_>>::new();
        for item in items::affected_by(&act) {
            let path = item.path(&index.paths());
            let has_arrived = |sent: LeafIndex| -> Result<_, Problem> {
                Ok(ARRIVED.contains(self.books.book.rows(), &(self.books.member, sent.0, path))?
                    || history::arrived_with_return(&index, &item, sent)?)
            };
            let sender = match (&act, history::last_journey(&index, &path, at)?) {
                // A receipt may also name goods that have entered the stock with their return.
                (Act::Receive(_), Some((sent, number::RETURN))) if has_arrived(sent)? => continue,
                (Act::Receive(_), Some((sent, number::RETURN))) => Some(index.sender(number::RETURN, sent)?),
                (Act::Receive(_), _) if history::receipts_from_outside(&index, &path)?.contains(&at) => Some(OUTSIDE),
                (Act::Return(_), _) if has_arrived(at)? => Some(index.sender(number::RETURN, at)?),
                (Act::ShipCancel(_), _) => None,
                _ => continue,
            };
            returned.entry(sender).or_default().push(item);
        }
        let mut terms = TermsReader::new(self.books, &index, &self.row.key.product);
        let mut origin = OriginCheck::new(&index, self.books.member, at);
        let mut counts = BTreeMap::new();
        for (sender, items) in returned {
            for (pack, units) in self.packs_of_row(items, at)? {
                if let Some(left_at) = origin.last_sending(&pack)? {
                    *counts.entry((terms.read(&pack, left_at, at)?, sender)).or_default() += units;
                }
            }
        }
        Ok(counts)
    }

    /// Counts the row's units whose terms may differ from those of the event `at`, with which they leave.
    fn other_terms(&self, at: LeafIndex) -> Result<BTreeMap<Terms, u64>, Problem> {
        let index = self.books.book.index();
        let mut terms = TermsReader::new(self.books, &index, &self.row.key.product);
        let items = match history::act_at(&index, at)? {
            act @ Act::Return(_) => items::affected_by(&act),
            _ => terms.received_on_order(at)?.keys().cloned().map(CanonicalItem::Pack).collect(),
        };
        let mut counts = BTreeMap::new();
        for (pack, units) in self.packs_of_row(items, at)? {
            *counts.entry(terms.read(&pack, at.0, at)?).or_default() += units;
        }
        Ok(counts)
    }

    /// Lists the row's packs among `items`, each with its units at the event `at`.
    fn packs_of_row(&self, items: Vec<CanonicalItem>, at: LeafIndex) -> Result<Vec<(PackId, u64)>, Problem> {
        let index = self.books.book.index();
        let mut past = PastContents::default();
        let mut found = Vec::new();
        for pack in history::packs_at(&index, items, at)?.into_iter().filter(|it| it.product == self.row.key.product) {
            if index.lot_of(&pack)?.is_some_and(|it| it.lot == self.row.key.lot) {
                let (full, left) = past.read(&index, &pack, at)?;
                found.push((pack, self.contents.size() * u64::from(left) / u64::from(full.max(1))));
            }
        }
        Ok(found)
    }
}
