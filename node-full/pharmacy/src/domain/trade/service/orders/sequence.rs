//! Checks a trade step against the order that it follows.
//!
//! A step need not follow anything on the ledger, because parties may exchange their other papers elsewhere.

use super::{Order, index::Orders, movement::wrong_supplier, short_id};
use crate::domain::trade::types::TradeStepKind;
use medproof_basics::code::Code;
use medproof_core::identity::MemberId;
use medproof_ledger::node::Node;
use medproof_platform::api::problem::Problem;
use medproof_rules::{Rule, body::TradeStep};

/// Checks a step that `member` is about to record.
pub(crate) fn check(node: &Node, member: MemberId, kind: TradeStepKind, step: &TradeStep) -> Result<(), Problem> {
    if step.counterparty == member {
        return Err(Problem::new(Rule::TradeSelf));
    }
    let Some(follows) = step.follows else { return Ok(()) };
    let orders = &Orders::read(node)?;
    let order = orders.of_step(follows)?;
    let Some(head) = order.filter(|_| kind != TradeStepKind::Order) else { return Ok(()) };
    if !head.has_party(member) || !head.has_party(step.counterparty) {
        let stranger = if head.has_party(member) { step.counterparty } else { member };
        return Err(wrong_supplier(short_id(head.id), stranger));
    }
    let order = Order::load(orders, head)?;
    match kind {
        // A despatch advice is still accepted, because it may describe goods that have already left.
        TradeStepKind::Confirmation | TradeStepKind::Sale if order.cancellation.is_some() => {
            Err(order.problem(Code::RequestOrderCancelled))
        }
        _ => Ok(()),
    }
}
