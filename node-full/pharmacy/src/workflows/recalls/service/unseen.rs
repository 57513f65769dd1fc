//! Lets a regulator recall an outside product or batch before any hospital has received it.

use crate::{
    domain::restrictions::letters::orders::missing_records,
    workflows::recalls::types::{NewRestriction, RestrictionAction},
};
use medproof_basics::code::Code;
use medproof_platform::{
    api::{names, problem::Problem, warning::Warning},
    submit::{Submitter, call::MemberRequest, role},
};
use medproof_rules::{
    Rule,
    body::{Act, number},
};

/// Records the product and the batch of a regulator's recall, if the ledger lacks them. Returns a warning if it did,
/// because the code or the number may be mistyped.
pub async fn record(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    request: &NewRestriction,
) -> Result<Option<Warning>, Problem> {
    let is_recall = matches!(request.measure, RestrictionAction::Recall | RestrictionAction::Withdraw);
    if !is_recall
        || !role::is_regulator(submitter.node, call.caller)?
        || !submitter.node.supports(number::LOT_RECORD)?
    {
        return Ok(None);
    }
    request.act()?;
    let mut warning = None;
    let target = (names::product(&request.product)?, request.lot.as_deref().map(names::lot).transpose()?);
    for act in missing_records(submitter.node, call.caller.member, &target)? {
        let found = if matches!(act, Act::ProductRecord(_)) { Warning::UnknownProduct } else { Warning::UnknownLot };
        let step = MemberRequest { role: Some("regulator"), ..call.step(&act.kind().0.to_be_bytes()) };
        match step.submit(submitter, act).await {
            Err(problem) if matches!(problem.known(), Some(Code::Rule(Rule::ProductPresent | Rule::LotPresent))) => {}
            sent => warning = warning.or(sent.map(|_| Some(found))?),
        }
    }
    Ok(warning)
}
