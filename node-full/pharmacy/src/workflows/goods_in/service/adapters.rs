//! The other ways into goods-in: the stock call, and a counted box that is scanned at the counter.

use super::{Source, contracts, events, plan::Plan, receive_from};
use crate::{
    domain::stock::{
        counted::{
            service::{Booking, batch::Batch, received_under, requests},
            types::{JournalEntry, RequestLine, StockDeliveryRequest},
        },
        notes::MovementNote,
    },
    workflows::goods_in::types::{DeliveryLine, NewDelivery, ReceiptAction},
};
use medproof_basics::{clock::format_day, identifiers::product_text, messages::Language};
use medproof_core::identity::MemberId;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{invalid, problem::Problem, warning::Warning},
    submit::{Submitter, actor::ensure_request_id, call::MemberRequest},
};
use std::num::NonZeroU32;
use tokio::task::block_in_place;

/// Receives counted stock of batches that are on the ledger, and returns the journal's entries.
pub async fn receive_counted(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    request: &StockDeliveryRequest<RequestLine>,
    language: Language,
) -> Result<Vec<JournalEntry>, Problem> {
    Ok(receive_with_warnings(submitter, call, request, language).await?.0)
}

/// Like [`receive_counted`], with the receipt's warnings.
pub async fn receive_with_warnings(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    request: &StockDeliveryRequest<RequestLine>,
    language: Language,
) -> Result<(Vec<JournalEntry>, Vec<Warning>), Problem> {
    let (node, member) = (submitter.node, call.caller.member);
    let call = ensure_request_id(call)?;
    let earlier = received_under(node, member, &call.id)?;
    if !earlier.is_empty() {
        return Ok((earlier, Vec::new()));
    }
    if request.reason.is_some() {
        return Err(invalid::parameter("reason"));
    }
    let origin = Booking { member, staff: &call.caller.subject, request: call.id };
    let mut lines = Vec::new();
    for (item, line) in block_in_place(|| requests::resolve(node, origin, request.location.as_deref(), &request.lines))?
        .into_iter()
        .enumerate()
    {
        let view = node.view();
        let index = LedgerIndex::new(&view);
        let contents = Batch::find(&index, &line.product, &line.lot)?.stock(&view, &index, member, line.site)?.contents;
        line.amount.units(contents).map_err(|problem| problem.extra("item", item))?;
        let count = |count: u64| u32::try_from(count).ok().and_then(NonZeroU32::new);
        let sample = line.scanned_box.as_ref().filter(|pack| pack.product == line.product);
        lines.push(DeliveryLine {
            code: product_text(&line.product),
            serial: sample.map(|pack| pack.serial.as_str().to_owned()),
            without_serials: sample.is_some(),
            lot: Some(line.lot.as_str().to_owned()),
            expiry: line.expiry.map(format_day),
            quantity: count(line.amount.packs),
            loose_units: count(line.amount.loose),
            ..DeliveryLine::default()
        });
    }
    let StockDeliveryRequest { supplier, delivery_note, order, location, .. } = request.clone();
    let delivery =
        NewDelivery { supplier, delivery_note, order, location, lines, ask_later: true, ..NewDelivery::default() };
    let receipt = receive_from(submitter, call, &delivery, Source::Stock, language).await?;
    Ok((received_under(node, member, &call.id)?, receipt.warnings))
}

/// Returns true if the member can record the packs of `delivery` now, and no contract objects.
pub(crate) fn can_record(node: &Node, member: MemberId, delivery: &NewDelivery) -> Result<bool, Problem> {
    let plan = Plan::new(node, member, delivery, Source::GoodsIn);
    let is_ready = plan.lines.iter().all(|line| matches!(line.outcome, Ok(ReceiptAction::Record)));
    Ok(is_ready && !contracts::objects(node, member, &plan)?)
}

/// Puts packs that the member already has on the ledger, at their location. It writes no receipt.
pub(crate) async fn record(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    delivery: &NewDelivery,
) -> Result<(), Problem> {
    let plan = block_in_place(|| Plan::new(submitter.node, call.caller.member, delivery, Source::GoodsIn));
    events::record_outside_goods(
        submitter,
        call,
        (delivery, Source::GoodsIn),
        Language::English,
        &MovementNote::Identification,
    )
    .await?;
    events::issue_to_wards(submitter, call, &plan, &MovementNote::Identification).await
}
