//! Validates and sends the actions of node contracts, with the same checks as requests by staff.

use super::{snapshot::MemberData, store::NodeContract};
use crate::{
    automation::contracts::{service::ledger, types::ProposedAction},
    domain::{
        restrictions::{
            quarantines::{self, Hold},
            types::HoldReason,
        },
        stock::{
            counted::{
                service as counted,
                service::{Booking, batch::Batch},
            },
            inventory::types::quarantine::HoldLine,
        },
        trade::{
            service::orders,
            types::orders::{NewOrder, NewOrderLine, Supplier},
        },
    },
};
use medproof_basics::{caller::Caller, code::Code, identifiers::product_text};
use medproof_contracts::{
    ActionKind,
    sdk::{self, Value},
};
use medproof_core::{
    identity::{Lot, MemberId, ProductCode},
    leaf::ContractId,
};
use medproof_ledger::{
    index::{LedgerIndex, StockEntry, StockStatus},
    node::Node,
};
use medproof_platform::{
    api::{invalid, names, problem::Problem},
    permission,
    permission::CALL_CONTRACT,
    submit::{
        Submitter,
        call::{MemberRequest, RETRY_S},
    },
};
use medproof_rules::{
    Rule,
    body::{SiteId, number},
};
use serde::{Deserialize, Serialize};
use std::num::NonZeroU32;
use tokio::task::block_in_place;

/// An action with everything that is needed to send it.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum PreparedAction {
    Order(NewOrder),
    Call { part: u32, argument: Vec<u8> },
    Quarantine { product: String, lot: String },
}

/// The result of a sent action.
#[derive(Default)]
pub(super) struct SentAction {
    pub(super) event_index: Option<u64>,
    /// The number of the new order.
    pub(super) order: Option<String>,
}

impl PreparedAction {
    /// Validates a contract's action, and adds the prices to an order.
    pub(super) fn new(
        node: &Node,
        contract: &NodeContract,
        data: &MemberData,
        kind: &ActionKind,
    ) -> Result<Self, Problem> {
        Ok(match kind {
            ActionKind::Order(order) => {
                let order = priced(node, contract.member(), data, order)?;
                orders::check(node, contract.member(), &order)?;
                Self::Order(order)
            }
            ActionKind::Call(argument) => {
                let no_part = || invalid::parameter("call").because("invalid.contract-no-part");
                Self::Call { part: contract.ledger_part.ok_or_else(no_part)?, argument: argument.to_bytes() }
            }
            ActionKind::Quarantine { product, lot } => {
                batch_in_stock(&LedgerIndex::new(&node.view()), contract.member(), product, lot)?;
                Self::Quarantine { product: product.clone(), lot: lot.clone() }
            }
        })
    }

    /// Returns true if a contract that asks for `wanted` still wants this action. It may want more packs than proposed.
    pub(super) fn is_covered_by(&self, wanted: &ActionKind) -> bool {
        match (self, wanted) {
            (Self::Order(order), ActionKind::Order(wanted)) => {
                let is_wanted = |line: &NewOrderLine| {
                    let packs = i64::from(line.quantity.get());
                    wanted.lines.iter().any(|wanted| wanted.product == line.product && wanted.packs >= packs)
                };
                order.supplier == supplier(&wanted.supplier) && order.lines.iter().all(is_wanted)
            }
            (Self::Call { argument, .. }, ActionKind::Call(wanted)) => *argument == wanted.to_bytes(),
            (Self::Quarantine { product, lot }, ActionKind::Quarantine { product: wanted, lot: wanted_lot }) => {
                product == wanted && lot == wanted_lot
            }
            _ => false,
        }
    }

    pub(super) const fn kind(&self) -> ProposedAction {
        match self {
            Self::Order(_) => ProposedAction::Order,
            Self::Call { .. } => ProposedAction::Call,
            Self::Quarantine { .. } => ProposedAction::Quarantine,
        }
    }

    pub(super) const fn order(&self) -> Option<&NewOrder> {
        if let Self::Order(order) = self { Some(order) } else { None }
    }

    /// Returns the route with which staff take the same action, for the audit log.
    pub(super) const fn route(&self) -> &'static str {
        match self {
            Self::Order(_) => "POST /v1/purchase-orders",
            Self::Call { .. } => "POST /v1/contracts/{contract}/call",
            Self::Quarantine { .. } => "POST /v1/packs/quarantine",
        }
    }

    /// Fails unless `caller` could take this action by hand.
    pub(super) fn require_permission(&self, node: &Node, caller: &Caller) -> Result<(), Problem> {
        let needed = match self {
            Self::Order(_) => permission::for_event(number::ORDER),
            Self::Call { .. } => Some(CALL_CONTRACT),
            Self::Quarantine { .. } => permission::for_event(number::QUARANTINE),
        };
        let needed = needed.ok_or_else(|| Problem::new(Code::AccessStaffRole))?;
        needed.check(caller, &node.roles(caller.member)?).map_err(Problem::new)
    }

    /// Sends the action. Sending it again with the same request ID has no further effect.
    pub(super) async fn send(&self, submitter: Submitter<'_>, call: &MemberRequest<'_>) -> Result<SentAction, Problem> {
        self.require_permission(submitter.node, call.caller)?;
        let mut sent = SentAction::default();
        match self {
            Self::Order(order) => sent.order = orders::place(submitter, call, order).await?.number,
            Self::Call { part, argument } => {
                let argument = Value::from_bytes(argument).unwrap_or_default();
                ledger::call(submitter, call, ContractId(*part), &argument).await?;
            }
            Self::Quarantine { product, lot } => quarantine(submitter, call, product, lot).await?,
        }
        sent.event_index = call.sent_before(submitter.node)?.map(|(_, receipt)| receipt.index.0);
        Ok(sent)
    }
}

/// Converts an order, and takes each line's price from the last order of its product to the same supplier.
fn priced(node: &Node, buyer: MemberId, data: &MemberData, order: &sdk::NewOrder) -> Result<NewOrder, Problem> {
    let mut new = NewOrder {
        number: None,
        supplier: supplier(&order.supplier),
        currency: None,
        delivery_date: None,
        lines: Vec::new(),
    };
    let view = node.view();
    for line in &order.lines {
        let quantity = u32::try_from(line.packs).ok().and_then(NonZeroU32::new);
        let quantity = quantity.ok_or_else(|| invalid::value("packs", &line.packs.to_string(), "invalid.value"))?;
        let purchases = data.purchases.get(&orders::product_key_text(&LedgerIndex::new(&view), buyer, &line.product)?);
        let last = purchases.into_iter().flatten().find(|last| last.supplier == new.supplier);
        let mut price = None;
        if let Some(last) = last.filter(|last| last.price.is_some() && last.currency.is_some()) {
            // An order has one currency, so a price in another one is left out.
            new.currency = new.currency.take().or_else(|| last.currency.clone());
            price = last.price.clone().filter(|_| last.currency == new.currency);
        }
        let name = last.and_then(|last| last.name.clone());
        new.lines.push(NewOrderLine { product: line.product.clone(), name, quantity, price });
    }
    Ok(new)
}

fn supplier(supplier: &sdk::Supplier) -> Supplier {
    Supplier { member: supplier.member, name: supplier.name.clone() }
}

async fn quarantine(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    product: &str,
    lot: &str,
) -> Result<(), Problem> {
    let member = call.caller.member;
    let packs = block_in_place(|| {
        let view = submitter.node.view();
        let index = LedgerIndex::new(&view);
        let (product, lot) = batch_in_stock(&index, member, product, lot)?;
        let at = |site: SiteId| HoldLine {
            product: Some(product_text(&product)),
            lot: Some(lot.as_str().to_owned()),
            location: Some(site.0.to_string()),
            ..HoldLine::default()
        };
        let lines: Vec<_> = Batch::find(&index, &product, &lot)?.sites(&view, member)?.into_iter().map(at).collect();
        let booking = Booking { member, staff: &call.caller.subject, request: call.id };
        counted::book_holds::place(
            submitter.node,
            booking,
            &lines.iter().enumerate().collect::<Vec<_>>(),
            HoldReason::Contract,
            None,
        )?;
        Ok::<_, Problem>(quarantines::unquarantined(&index, member, &product, &[lot])?)
    })?;
    for batch in packs.chunks(quarantines::BATCH_SIZE) {
        if !quarantines::quarantine(submitter, member, batch, Hold::Contract).await? {
            return Err(Problem::new(Code::NodeQuorum).retry_after_s(RETRY_S));
        }
    }
    Ok(())
}

/// Resolves a batch of which the member has or expects any stock.
fn batch_in_stock(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &str,
    lot_text: &str,
) -> Result<(ProductCode, Lot), Problem> {
    let (product, _) = index.product(&names::product(product)?)?.ok_or_else(|| Problem::new(Rule::ProductAbsent))?;
    let lot = names::lot(lot_text)?;
    let is_own =
        |row: &StockEntry| row.member == member && matches!(row.standing, StockStatus::Held | StockStatus::InTransit);
    let is_counted = !counted::journal::balances_in(index.view(), member, Some(&product), Some(&lot))?.is_empty();
    if !is_counted && !index.stock(Some(&product), Some(&lot))?.iter().any(is_own) {
        return Err(invalid::value("lot", lot_text, "invalid.contract-no-packs"));
    }
    Ok((product, lot))
}
