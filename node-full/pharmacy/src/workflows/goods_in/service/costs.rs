//! The costs of a delivery: as typed, or else as ordered.

use super::plan::Plan;
use crate::{
    domain::{
        medicines::service::links,
        money::{Money, UnitValue, format_amount},
        prices::{
            Price,
            costs::{BATCH_COSTS, RECEIPT_COSTS},
            types::DeliveryPrice,
        },
        settings,
        trade::service::orders::receipts::Purchase,
    },
    workflows::goods_in::types::{GoodsReceipt, ReceiptAction},
};
use medproof_basics::db::Transaction;
use medproof_core::identity::ProductCode;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{invalid, names, problem::Problem},
    submit::call::MemberRequest,
};
use std::collections::{BTreeMap, BTreeSet};

/// Stores the cost of each product, and adds the prices and amounts to the receipt.
pub(super) fn save(
    tx: &Transaction<'_>,
    (node, call): (&Node, &MemberRequest<'_>),
    (prices, purchase, plan): (&[DeliveryPrice], Option<&Purchase>, &Plan),
    receipt: &mut GoodsReceipt,
) -> Result<(), Problem> {
    let currency = settings::read(tx, call.caller.member)?.currency;
    let products = receipt.lines.iter().map(|line| names::product(&line.product)).collect::<Result<_, _>>()?;
    let mut costs = typed_costs(&LedgerIndex::new(&node.view()), prices, &products)?;
    for product in &products {
        if let Some(purchase) = purchase.filter(|_| !costs.contains_key(product)) {
            let ordered = purchase.price(plan.ordered_as.get(product).unwrap_or(product), &currency)?;
            costs.extend(ordered.map(|cost| (product.clone(), cost)));
        }
    }
    for line in receipt.lines.iter_mut().filter(|line| line.action != ReceiptAction::InStock) {
        let product = names::product(&line.product)?;
        let price = costs.get(&product).map(|cost| Price::new(*cost, &currency, None));
        let own = BATCH_COSTS.get(tx, &(call.caller.member, (call.id, product.clone(), names::lot(&line.lot)?)))?;
        RECEIPT_COSTS.set(tx, &(call.caller.member, call.id, product), price.as_ref())?;
        line.price = own.or(price).map(|price| price.price);
    }
    add_amounts(receipt, currency);
    Ok(())
}

/// Computes the amounts and the total from the receipt's prices.
pub(crate) fn add_amounts(receipt: &mut GoodsReceipt, currency: String) {
    let mut total = Some(0);
    for line in receipt.lines.iter_mut().filter(|line| line.action != ReceiptAction::InStock) {
        let value = line.price.as_deref().and_then(Money::parse).zip(line.quantity.as_ref());
        let amount = value.map(|(price, it)| UnitValue::of_pack(price, it.contents.size(), &currency).times(it.value));
        line.amount = amount.map(|amount| format_amount(amount, &currency));
        total = total.zip(amount).map(|(total, amount)| amount.saturating_add(total));
    }
    if receipt.lines.iter().any(|line| line.price.is_some()) {
        receipt.total = total.map(|total| format_amount(total, &currency));
        receipt.currency = Some(currency);
    }
}

/// Parses the prices. Each must name one of the delivery's products, once.
fn typed_costs(
    index: &LedgerIndex<'_>,
    prices: &[DeliveryPrice],
    products: &BTreeSet<ProductCode>,
) -> Result<BTreeMap<ProductCode, Money>, Problem> {
    let mut costs = BTreeMap::new();
    for DeliveryPrice { product, price } in prices {
        let code = match product {
            Some(text) => Some(links::canonical(index, &names::product(text.trim())?)?),
            None => products.first().filter(|_| products.len() == 1).cloned(),
        };
        let code = code.filter(|code| products.contains(code) && !costs.contains_key(code));
        costs.insert(
            code.ok_or_else(|| invalid::value("prices", price, "invalid.delivery-price"))?,
            Money::typed(price)?,
        );
    }
    Ok(costs)
}
