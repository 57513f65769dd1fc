//! A recall or withdrawal of one product or batch on the ledger, as a letter of one line.

use super::{apply, letters::warnings, unseen};
use crate::{
    domain::restrictions::{
        enforcement,
        letters::{
            self,
            medicines::MedicineFinder,
            orders,
            reading::read_unattended,
            types::{LetterKind, NewRecallLetter, RecallLetter},
            unidentified::is_nameless,
        },
        restricted::is_recalled,
    },
    workflows::recalls::types::{NewRestriction, RecordedRestriction, RestrictionAction},
};
use medproof_basics::code::Code;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{names, problem::Problem, warning::Warning},
    submit::{Submitter, actor::ensure_request_id, call::MemberRequest},
};
use std::{pin::pin, time::Duration};
use tokio::{task::block_in_place, time::timeout};

/// Takes a measure. If a recall's batch may be a range or a list, the receipt is that of its first batch.
pub async fn restrict(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    mut request: NewRestriction,
) -> Result<(RecordedRestriction, Vec<Warning>), Problem> {
    let Submitter { node, .. } = submitter;
    let member = call.caller.member;
    let call = &ensure_request_id(*call)?;
    let Some(mut letter) = block_in_place(|| draft(node, call, &mut request))? else {
        return Ok((hold_or_release(submitter, call, &request).await?, Vec::new()));
    };
    let is_retry = call.sent_before(node)?.is_some();
    let (unknown, done) = send(submitter, call, &request, &letter).await?;
    // A blank product is on the ledger after its first recall, but still has no name.
    let unknown = match letter.lines.first().filter(|_| request.lot.is_none()) {
        Some(line) if is_nameless(&LedgerIndex::new(&node.view()), member, line)? => Some(Warning::UnknownProduct),
        _ => unknown,
    };
    letter.id = format!("{:012x}-{}", done.recorded.time_ms, done.recorded.event.get(..8).unwrap_or_default());
    let target = (names::product(&request.product)?, request.lot.as_deref().map(names::lot).transpose()?);
    // A retry may have chosen another first batch, for which it has sent nothing.
    let letter = orders::adopt(node, call, &letter, (!is_retry).then_some(&target))?;
    enforcement::enforce_letter(submitter, member, &letter).await;
    Ok((done, unknown.into_iter().chain(block_in_place(|| warnings(node, member, &letter.id))?).collect()))
}

/// Sends a recall. If the ledger is slow, stores its letter, which blocks the member's stock and is sent in the background.
async fn send(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    request: &NewRestriction,
    letter: &RecallLetter,
) -> Result<(Option<Warning>, RecordedRestriction), Problem> {
    let save = || orders::adopt(submitter.node, call, letter, None);
    let mut sending = pin!(async {
        Ok::<_, Problem>((unseen::record(submitter, call, request).await?, apply(submitter, call, request).await?))
    });
    let sent = match timeout(SAVE_AFTER, &mut sending).await {
        Ok(sent) => sent,
        Err(_) => save().map(|_| sending)?.await,
    };
    match sent {
        Err(problem) if is_delay(&problem) => Err(save().map(|_| problem.advise("advice.recall-saved"))?),
        sent => sent,
    }
}

/// Takes any other measure. A hold that the ledger does not take in time waits in the outbox.
async fn hold_or_release(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    request: &NewRestriction,
) -> Result<RecordedRestriction, Problem> {
    let Submitter { node, outbox, .. } = submitter;
    let is_hold = matches!(request.measure, RestrictionAction::Lock | RestrictionAction::Quarantine);
    match apply(submitter, call, request).await {
        Err(problem) if is_hold && is_delay(&problem) => {
            let Some(event) = submitter.sent.waiting(node, &call.id) else { return Err(problem) };
            outbox.adopt(event)?;
            Err(problem.advise("advice.hold-queued"))
        }
        done => done,
    }
}

fn is_delay(problem: &Problem) -> bool {
    matches!(problem.known(), Some(Code::NodeQuorum | Code::NodeSlow))
}

/// Builds the letter of a recall or withdrawal, and narrows the request to a batch that the ledger can take.
fn draft(node: &Node, call: &MemberRequest<'_>, request: &mut NewRestriction) -> Result<Option<RecallLetter>, Problem> {
    let kind = Some(match request.measure {
        RestrictionAction::Recall => LetterKind::Recall,
        RestrictionAction::Withdraw => LetterKind::Withdrawal,
        _ => return Ok(None),
    });
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let line =
        read_unattended(&MedicineFinder::new(index, call.caller.member), &request.product, request.lot.as_deref())?;
    let is_one_batch = line.rules.len() == 1 && request.lot.as_deref().is_none_or(|lot| names::lot(lot).is_ok());
    let NewRestriction { severity, cause, depth, .. } = *request;
    let head = NewRecallLetter { kind, severity, cause, depth: Some(depth), ..NewRecallLetter::default() };
    let letter = RecallLetter { lines: vec![line], ..letters::draft(node, call.caller, &head)? };
    if !is_one_batch {
        let mut open = Vec::new();
        for target in orders::targets(node, call.caller.member, &letter)? {
            let state = orders::state(&index, &target)?;
            open.push((state.is_some_and(is_recalled), state.is_none(), target.1));
        }
        if let Some((.., lot)) = open.into_iter().min() {
            request.lot = lot.map(|lot| lot.as_str().into());
        }
    }
    Ok(Some(letter))
}

const SAVE_AFTER: Duration = Duration::from_secs(3);
