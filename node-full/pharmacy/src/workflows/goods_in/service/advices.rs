//! Tells the senders of despatch advices that their goods have arrived.

use crate::{
    domain::trade::{
        service as trade,
        service::delivery::check,
        types::{NewTradeStep, TradeStepKind},
    },
    workflows::goods_in::types::NewDelivery,
};
use medproof_core::identity::MemberId;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{names::parameter, problem::Problem},
    submit::{Submitter, call::MemberRequest},
};
use serde_json::json;
use tokio::task::block_in_place;

/// Records a delivery step for each of the delivery's advices. A repeated call records no step twice.
pub(super) async fn acknowledge(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    delivery: &NewDelivery,
) -> Result<(), Problem> {
    for arrival in block_in_place(|| arrivals(submitter.node, call.caller.member, delivery))? {
        let name = json!(["delivery", arrival.follows, arrival.counterparty]).to_string();
        trade::record_step(submitter, &call.step(name.as_bytes()), &arrival).await?;
    }
    Ok(())
}

/// Builds the delivery steps. Fails for an advice under which none of the scanned packs was sent to `member`.
pub(super) fn arrivals(node: &Node, member: MemberId, delivery: &NewDelivery) -> Result<Vec<NewTradeStep>, Problem> {
    if delivery.advices.len() > MAX_ADVICES {
        return Err(parameter("advices"));
    }
    let scans: Vec<_> = delivery.lines.iter().map(|line| &line.code).chain(&delivery.refused).cloned().collect();
    let (view, mut steps) = (node.view(), Vec::new());
    for advice in &delivery.advices {
        let id = trade::id(advice).ok_or_else(|| parameter("advices"))?;
        let found = check(node, &LedgerIndex::new(&view), member, id, &scans)?;
        if found.arrived == 0 {
            return Err(parameter("advices"));
        }
        steps.extend(found.from.iter().map(|sender| NewTradeStep {
            step: TradeStepKind::Delivery,
            counterparty: sender.0,
            follows: Some(advice.to_ascii_lowercase()),
            trade: None,
            document: json!({ "advised": found.advised, "arrived": found.arrived }),
        }));
    }
    Ok(steps)
}

/// Maximum number of despatch advices in one delivery.
const MAX_ADVICES: usize = 100;
