//! Puts stock of any kind on hold: packs and cases on the ledger, and everything else in the member's own books.

use crate::{
    domain::{
        action::ActionParams,
        restrictions::{spoiled, types::HoldReason},
        scanned,
        stock::{
            counted::service::{Booking, book_holds, checked_text, location},
            inventory::{
                service::holds as pack_holds,
                types::quarantine::{HoldLine, HoldRelease, HoldsPlaced, NewHolds},
            },
        },
    },
    workflows::packs::{
        service as packs,
        service::{ActionRequest, RequestItem},
    },
};
use medproof_basics::{caller::Caller, messages::Language};
use medproof_core::hash::Digest;
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, CanonicalItem, ItemReference},
    node::{Node, SubmitStatus},
};
use medproof_platform::{
    api::{invalid, problem::Problem},
    submit::{Submitter, actor::ensure_request_id, call::MemberRequest},
};
use medproof_rules::{
    Rule,
    body::{Capacity, SiteId, number},
};
use tokio::task::block_in_place;

/// Places the holds. A fault in a line of counted stock refuses the whole request, and a refused pack only its line.
pub async fn place(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    request: &NewHolds,
    language: Language,
) -> Result<HoldsPlaced, Problem> {
    if !(1..=MAX_LINES).contains(&request.lines.len()) {
        return Err(invalid::parameter("lines").because("invalid.stock-lines").with("max", MAX_LINES));
    }
    let (node, call) = (submitter.node, ensure_request_id(call)?);
    let (mut serialised, counted): (Vec<_>, Vec<_>) =
        block_in_place(|| request.lines.iter().enumerate().partition(|(_, line)| is_on_ledger(node, line)));
    let booking = Booking { member: call.caller.member, staff: &call.caller.subject, request: call.id };
    let is_repeat =
        block_in_place(|| book_holds::place(node, booking, &counted, request.reason, request.note.as_deref()))?;
    let mut problems = vec![None; request.lines.len()];
    for (position, _) in serialised.extract_if(.., |(_, line)| block_in_place(|| is_empty_case(node, line))) {
        let problem = invalid::parameter("code").because("invalid.hold-empty-case");
        if let Some(slot) = problems.get_mut(position) {
            *slot = Some(problem.with_status().to_item(language));
        }
    }
    if serialised.is_empty() {
        return Ok(HoldsPlaced { problems, is_pending: false, is_repeat });
    }
    let items =
        serialised.iter().map(|(_, line)| RequestItem { code: line.code.clone().unwrap_or_default(), amount: None });
    let params = QuarantineParams { site: location::store(node), reason: request.reason };
    let done = packs::act(
        submitter,
        ActionRequest { kind: number::QUARANTINE, call, capacity: None, params },
        items.collect(),
    )
    .await?;
    let mut already_held = Vec::new();
    for ((position, line), problem) in serialised.iter().zip(done.left_out) {
        if problem.as_ref().is_some_and(|problem| problem.known() == Some(Rule::HoldAlready.into())) {
            already_held.extend(line.code.as_deref());
        } else if let Some(slot) = problems.get_mut(*position) {
            *slot = problem.map(|problem| problem.with_status().to_item(language));
        }
    }
    block_in_place(|| add_reason(node, call.caller, &already_held, request.reason))?;
    Ok(HoldsPlaced { problems, is_pending: matches!(done.acted, Some(SubmitStatus::Waiting(_))), is_repeat })
}

/// Quarantines the packs among `codes` that an undo has brought back after a temperature log showed them to be spoiled.
/// A failure is only logged, because the undo is done and the node refuses to hand them out anyway.
pub(crate) async fn quarantine_spoiled(submitter: Submitter<'_>, call: MemberRequest<'_>, mut codes: Vec<String>) {
    block_in_place(|| {
        let view = submitter.node.view();
        let index = LedgerIndex::new(&view);
        codes.retain(|code| {
            let Ok(ItemReference::Pack(pack)) = scanned::subject(&index, code) else { return false };
            let Ok(Some(pack)) = index.canonical_pack(&pack) else { return false };
            spoiled::needs_quarantine(&index, call.caller.member, &pack).unwrap_or(true)
        });
    });
    if let Err(problem) = quarantine_for_temperature(submitter, call, &codes).await {
        tracing::error!(code = problem.code(), "spoiled packs were not quarantined after an undo");
    }
}

/// Quarantines packs and cases because of their temperature, and returns for each whether that succeeded.
pub(crate) async fn quarantine_for_temperature(
    submitter: Submitter<'_>,
    call: MemberRequest<'_>,
    codes: &[String],
) -> Result<Vec<bool>, Problem> {
    let mut outcomes = Vec::new();
    for chunk in codes.chunks(MAX_LINES) {
        let lines = chunk.iter().map(|code| HoldLine { code: Some(code.clone()), ..HoldLine::default() }).collect();
        let request = NewHolds { lines, reason: HoldReason::Temperature, note: None };
        let placed = place(submitter, MemberRequest { id: Digest::ZERO, ..call }, &request, Language::English).await?;
        outcomes.extend(placed.problems.iter().map(Option::is_none));
    }
    Ok(outcomes)
}

/// Adds a reason to packs and cases that are already in quarantine, so that the person who releases them sees it.
fn add_reason(node: &Node, caller: &Caller, codes: &[&str], reason: HoldReason) -> Result<(), Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let named = codes.iter().map(|code| scanned::subject(&index, code)).collect::<Result<Vec<_>, _>>()?;
    let found = items::resolve(&index, Capacity::Holder, &named)?.found.into_iter().collect::<Result<_, _>>()?;
    Ok(pack_holds::add_reason(node, caller.member, found, reason.to_ledger())?)
}

/// Ends one hold in the member's books. Other holds on the same stock stay.
pub fn release(node: &Node, caller: &Caller, id: &str, request: &HoldRelease) -> Result<(), Problem> {
    let reason = checked_text("reason", Some(&request.reason))?.ok_or_else(|| invalid::missing("reason"))?;
    match book_holds::release_where(node, caller, Some(&reason), |_, hold| hold.id == id)? {
        0 => Err(Problem::new(Rule::HoldNone)),
        _ => Ok(()),
    }
}

/// Returns true if the line is the scan of a case, or of a pack that is on the ledger.
fn is_on_ledger(node: &Node, line: &HoldLine) -> bool {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    match line.code.as_deref().map(|code| scanned::subject(&index, code)) {
        Some(Ok(ItemReference::Pack(pack))) => index.canonical_pack(&pack).is_ok_and(|found| found.is_some()),
        Some(Ok(ItemReference::Unit(_))) => true,
        _ => false,
    }
}

/// Returns true for a case that has been unpacked. Holding it would leave its former packs usable.
fn is_empty_case(node: &Node, line: &HoldLine) -> bool {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let Some(Ok(case @ ItemReference::Unit(_))) = line.code.as_deref().map(|code| scanned::subject(&index, code))
    else {
        return false;
    };
    let found = items::resolve(&index, Capacity::Holder, &[case]).ok().and_then(|mut it| it.found.pop());
    matches!(found, Some(Ok(CanonicalItem::Unit(unit))) if index.packs_in(unit).is_ok_and(|packs| packs.is_empty()))
}

struct QuarantineParams {
    site: SiteId,
    reason: HoldReason,
}

impl ActionParams for QuarantineParams {
    type Error = Problem;

    fn site(&self) -> Result<SiteId, Problem> {
        Ok(self.site)
    }

    fn reason<T>(&self, decode: fn(u8) -> Option<T>) -> Result<Option<T>, Problem> {
        Ok(decode(self.reason.to_ledger() as u8))
    }
}

const MAX_LINES: usize = 1_000;
