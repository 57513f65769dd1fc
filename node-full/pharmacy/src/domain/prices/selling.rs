//! The history of selling prices. The price of a dispensing follows from its position, whichever route made it.

use super::{
    Mark, Position, Price,
    types::{NewPrice, PriceList, SellingPrice},
};
use crate::domain::{
    medicines::service::{corrections::canonical, links, own},
    money::Money,
    settings,
};
use medproof_basics::{
    caller::Caller,
    db::{Json, Table},
    error::NodeError,
    identifiers::product_text,
};
use medproof_core::identity::{MemberId, ProductCode};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::problem::Problem;
use serde::{Deserialize, Serialize};

/// The changes of one product's price, oldest first.
pub(crate) struct PriceHistory(Vec<PriceChange>);

#[derive(Clone, Deserialize, Serialize)]
struct PriceChange {
    price: Option<Price>,
    staff: String,
    mark: Mark,
}

/// Sets the price under each of the medicine's codes that has the same pack size.
pub fn set(node: &Node, caller: &Caller, new: &NewPrice) -> Result<(), Problem> {
    let (view, member) = (node.view(), caller.member);
    let index = LedgerIndex::new(&view);
    let product = canonical(&index, new.product.trim())?;
    let (currency, contents) = (settings::read(&view, member)?.currency, own::contents(&index, member, &product)?);
    let price = new.price.as_deref().map(Money::typed).transpose()?;
    let price = price.map(|price| Price::new(price, &currency, contents.per_pack));
    let codes = same_packs(&index, member, &product)?;
    node.db().write(member, |tx| {
        let change = PriceChange { price, staff: caller.subject.clone(), mark: Mark::now(node, tx, member)? };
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
    /// Reads the prices of a product. One that never had a price takes those of a code that was linked to it later.
    pub(crate) fn read(index: &LedgerIndex<'_>, member: MemberId, product: &ProductCode) -> Result<Self, NodeError> {
        for code in same_packs(index, member, product)? {
            if let Some(mut changes) = PRICES.get(index.view(), &(member, code.clone()))? {
                let size = own::contents(index, member, &code)?.per_pack;
                changes
                    .iter_mut()
                    .filter_map(|change| change.price.as_mut())
                    .for_each(|price| price.current_size = size);
                return Ok(Self(changes));
            }
        }
        Ok(Self(Vec::new()))
    }

    /// Returns the price that applied to a movement.
    pub(crate) fn at(&self, position: Position) -> Option<&Price> {
        self.0.iter().rfind(|change| change.mark.is_before(position))?.price.as_ref()
    }
}

/// Lists `product`, and then its linked codes that have no other pack size.
fn same_packs(index: &LedgerIndex<'_>, member: MemberId, product: &ProductCode) -> Result<Vec<ProductCode>, NodeError> {
    let mut codes = vec![product.clone()];
    for code in links::products(index, member, product)?.into_iter().skip(1) {
        let sizes = own::contents(index, member, &code)?.per_pack.zip(own::contents(index, member, product)?.per_pack);
        codes.extend(sizes.is_none_or(|(one, other)| one == other).then_some(code));
    }
    Ok(codes)
}

const PRICES: Table<(MemberId, ProductCode), Json<Vec<PriceChange>>> = Table::new("selling-price");
