//! Submitting events that members have already signed, and reading committed and pending events.

pub mod queued;

use medproof_basics::{code::Code, error::NodeError, text};
use medproof_core::{encoding::Message, event::Event, header::Height, identity::MemberId, log::LeafIndex};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_pharmacy::{
    domain::{restrictions::blocking, trade::service::returns},
    queries::public::{service::timeline::entry_view, types::proof::StreamedEvent},
    workflows::packs::types::Outbox,
};
use medproof_platform::{
    api::{names::parameter, problem::Problem},
    submit::{
        Submitter,
        call::{event_with_receipt, recorded},
        types::LedgerReceipt,
    },
};
use medproof_rules::{
    Rule,
    body::{Act, EventBody, HANDED_OVER},
};

/// Submits an event that `member` signed. Submitting it again returns the same receipt.
pub async fn submit(node: &Node, member: MemberId, event: Event) -> Result<LedgerReceipt, Problem> {
    if event.head().member != member {
        return Err(Problem::new(Code::AccessMemberOther));
    }
    let (id, kind) = (event.head().id(), event.head().kind);
    // A body that cannot be decoded is not checked here, because the rules will refuse it.
    if let Ok(body) = EventBody::decode(kind, event.body()) {
        text::check_act(&body.act)?;
        // Only the node may say that, because it raises the alert too.
        if matches!(body.act, Act::Dispense(_) | Act::DispensePartly(_)) && body.documents.contains(&HANDED_OVER) {
            return Err(Problem::new(Rule::EventBody));
        }
        let view = node.view();
        let index = LedgerIndex::new(&view);
        if index.event_index(&id)?.is_none() {
            blocking::check_act(node, &index, member, &body.act)?;
            returns::check_act(&index, member, &body.act)?;
        }
    }
    let receipt = match node.submit(event).await {
        Ok(receipt) => receipt,
        Err(fault) => match LedgerIndex::new(&node.view()).event_index(&id)? {
            // The submission failed, but the event is already on the ledger. The request is therefore a retry, so
            // return the original receipt.
            Some(index) => event_with_receipt(node, index)?.1,
            None => return Err(Problem::from(fault).of_kind(kind)),
        },
    };
    Ok(recorded(&receipt))
}

/// Lists a member's events that wait in the outbox for a quorum.
pub fn pending(submitter: Submitter<'_>, member: MemberId) -> Result<Outbox, Problem> {
    let pending = submitter.outbox.of_member(member)?;
    Ok(Outbox { waiting: pending.iter().map(|entry| queued::view(&entry.event, Some(entry.since))).collect() })
}

/// Returns the log index at which a stream starts. If `last_id` is given, the stream starts after the event with that
/// stream id. Otherwise it starts at the end of the log.
pub fn stream_start(node: &Node, last_id: Option<&str>) -> Result<u64, Problem> {
    let Some(id) = last_id else { return Ok(node.view().log_size().0) };
    let numbers =
        id.split_once('.').and_then(|(height, place)| Some((Height(height.parse().ok()?), place.parse::<u64>().ok()?)));
    let (height, place) = numbers.ok_or_else(|| parameter("after"))?;
    let entries = node.view().block_entries(height).map_err(NodeError::from)?.ok_or_else(|| parameter("after"))?;
    Ok(entries.start.saturating_add(place).saturating_add(1))
}

/// Returns the event at `index`, if there is one yet, with its stream id: `<height>.<position in the block>`.
pub fn streamed(node: &Node, index: LeafIndex) -> Result<Option<(String, StreamedEvent)>, NodeError> {
    let Some(placed) = node.view().event(index)? else { return Ok(None) };
    let event = Event::from_bytes(&placed.event).map_err(|_| NodeError::new(Code::NodeStore))?;
    let (entry, member, height) = (entry_view(&event.log_entry()), event.head().member.0, placed.height.0);
    Ok(Some((format!("{height}.{}", placed.place), StreamedEvent { entry, member, height, index: index.0 })))
}
