//! The history of selling prices. The price of a dispensing follows from its position, whichever route made it.

use super::{
    Mark, Position, Price,
    types::{NewPrice, PriceList, SellingPrice},
};
use crate::domain::{
    medicines::service::{corrections::canonical, links, own},
    money::Money,
    settings,
    stock::late::LATE_MOVEMENTS,
};
use medproof_basics::{
    caller::Caller,
    db::{Json, Readable, Table},
    error::NodeError,
    identifiers::product_text,
};
use medproof_core::{
    header::UnixMillis,
    identity::{MemberId, ProductCode},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, problem::Problem};
use serde::{Deserialize, Serialize};

/// The changes of one product's price, oldest first, after those of its linked codes.
pub(crate) struct PriceHistory(Vec<PriceChange>);

#[derive(Clone, Deserialize, Serialize)]
struct PriceChange {
    price: Option<Price>,
    staff: String,
    mark: Mark,
}

/// Sets the price under each of the medicine's codes that has the same pack size.
pub fn set(node: &Node, caller: &Caller, new: &NewPrice) -> Result<(), Problem> {
    change(node, caller, new, None)
}

/// Replaces the last price from the moment at which it was set. Refuses that if it was before `open_from`.
pub(crate) fn correct(node: &Node, caller: &Caller, new: &NewPrice, open_from: UnixMillis) -> Result<(), Problem> {
    change(node, caller, new, Some(open_from))
}

fn change(node: &Node, caller: &Caller, new: &NewPrice, open_from: Option<UnixMillis>) -> Result<(), Problem> {
    let (view, member) = (node.view(), caller.member);
    let index = LedgerIndex::new(&view);
    let product = canonical(&index, new.product.trim())?;
    let (currency, contents) = (settings::read(&view, member)?.currency, own::contents(&index, member, &product)?);
    let price = new.price.as_deref().map(Money::typed).transpose()?;
    let price = price.map(|price| Price::new(price, &currency, contents.per_pack));
    let codes = same_packs(&index, member, &links::products(&index, member, &product)?)?;
    node.db().write(member, |tx| {
        let last = PRICES.get(tx, &(member, product.clone()))?.unwrap_or_default().pop().map(|last| last.mark);
        let mark = match (open_from, last) {
            (None, _) => Mark::now(node, tx, member)?,
            (Some(open_from), Some(mark)) if mark.time_ms >= open_from.0 => mark,
            (_, Some(_)) => return Err(invalid::parameter("price").because("invalid.price-closed")),
            (_, None) => return Err(invalid::parameter("price").because("invalid.no-price")),
        };
        let change = PriceChange { price, staff: caller.subject.clone(), mark };
        for key in codes.into_iter().map(|code| (member, code)) {
            let mut changes = PRICES.get(tx, &key)?.unwrap_or_default();
            if changes.last().and_then(|last| last.price.as_ref()) != change.price.as_ref() {
                changes.push(change.clone());
                PRICES.insert(tx, &key, &changes)?;
            }
        }
        Ok(())
    })
}

/// Lists the current prices.
pub fn list(node: &Node, member: MemberId) -> Result<PriceList, NodeError> {
    let view = node.view();
    let (currency, mut prices) = (settings::read(&view, member)?.currency, Vec::new());
    for row in PRICES.under(&view, &member) {
        let ((_, product), mut changes) = row?;
        let Some(PriceChange { price: Some(price), staff, mark }) = changes.pop() else { continue };
        if price.currency == currency {
            let contents = own::contents(&LedgerIndex::new(&view), member, &product)?;
            prices.push(SellingPrice {
                product: product_text(&product),
                price: price.price,
                contents,
                since_ms: mark.time_ms,
                staff,
            });
        }
    }
    Ok(PriceList { currency, prices })
}

impl PriceHistory {
    /// Reads the prices of the first of `codes`. Until its own first price, it takes those of a linked code.
    pub(crate) fn read(index: &LedgerIndex<'_>, member: MemberId, codes: &[ProductCode]) -> Result<Self, NodeError> {
        let mut all = Vec::new();
        for code in same_packs(index, member, codes)?.into_iter().rev() {
            let mut changes = PRICES.get(index.view(), &(member, code.clone()))?.unwrap_or_default();
            let size = own::contents(index, member, &code)?.per_pack;
            changes.iter_mut().filter_map(|change| change.price.as_mut()).for_each(|price| price.current_size = size);
            all.append(&mut changes);
        }
        Ok(Self(all))
    }

    /// Returns the price that applied to a movement. A late entry has the price of its real time, if there was one.
    pub(crate) fn at(
        &self,
        rows: &impl Readable,
        member: MemberId,
        position: Position,
    ) -> Result<Option<&Price>, NodeError> {
        let (Position::Log(number) | Position::Journal(number)) = position;
        let late = LATE_MOVEMENTS.get(rows, &(member, matches!(position, Position::Log(_)), number))?;
        let then = late.and_then(|late| self.0.iter().rfind(|change| change.mark.time_ms <= late.time_ms));
        let change = then.or_else(|| self.0.iter().rfind(|change| change.mark.is_before(position)));
        Ok(change.and_then(|it| it.price.as_ref()))
    }
}

/// Lists the codes that have no other pack size than the first.
fn same_packs(index: &LedgerIndex<'_>, member: MemberId, codes: &[ProductCode]) -> Result<Vec<ProductCode>, NodeError> {
    let size = |code| own::contents(index, member, code).map(|contents| contents.per_pack);
    let first = codes.first().map(size).transpose()?.flatten();
    let mut same = Vec::new();
    for code in codes {
        same.extend(size(code)?.zip(first).is_none_or(|(one, other)| one == other).then(|| code.clone()));
    }
    Ok(same)
}

const PRICES: Table<(MemberId, ProductCode), Json<Vec<PriceChange>>> = Table::new("selling-price");
