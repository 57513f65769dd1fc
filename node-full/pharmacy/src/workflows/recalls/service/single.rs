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
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{names, problem::Problem, warning::Warning},
    submit::{Submitter, call::MemberRequest},
};
use tokio::task::block_in_place;

/// Takes a measure. If a recall's batch may be a range or a list, the receipt is that of its first batch.
pub async fn restrict(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    mut request: NewRestriction,
) -> Result<(RecordedRestriction, Vec<Warning>), Problem> {
    let Submitter { node, .. } = submitter;
    let member = call.caller.member;
    let Some(mut letter) = block_in_place(|| draft(node, call, &mut request))? else {
        return Ok((apply(submitter, call, &request).await?, Vec::new()));
    };
    let is_retry = call.sent_before(node)?.is_some();
    let unknown = unseen::record(submitter, call, &request).await?;
    let done = apply(submitter, call, &request).await?;
    // A blank product is on the ledger after its first recall, but still has no name.
    let unknown = match letter.lines.first().filter(|_| request.lot.is_none()) {
        Some(line) if is_nameless(&LedgerIndex::new(&node.view()), member, line)? => Some(Warning::UnknownProduct),
        _ => unknown,
    };
    letter.id = format!("{:012x}-{}", done.recorded.time_ms, done.recorded.event.get(..8).unwrap_or_default());
    let target = (names::product(&request.product)?, request.lot.as_deref().map(names::lot).transpose()?);
    // A retry may have chosen another first batch, for which it has sent nothing.
    orders::adopt(node, member, &letter, Some(&target).filter(|_| !is_retry))?;
    enforcement::enforce_letter(submitter, member, &letter).await;
    Ok((done, unknown.into_iter().chain(block_in_place(|| warnings(node, member, &letter.id))?).collect()))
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
