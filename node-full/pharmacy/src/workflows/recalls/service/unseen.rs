//! Lets a regulator recall an outside product or batch before any hospital has received it.

use crate::{
    domain::{
        catalogue,
        medicines::service::{links, own},
    },
    workflows::{
        goods_in::types::MedicineDetails,
        recalls::types::{NewRestriction, RestrictionAction},
    },
};
use medproof_basics::code::Code;
use medproof_core::identity::MemberId;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{names, problem::Problem, warning::Warning},
    submit::{Submitter, call::MemberRequest, role},
};
use medproof_rules::{
    Rule,
    body::{Act, LotRelease, ProductRecord, number},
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
    for (act, found) in missing(submitter.node, call.caller.member, request)? {
        let step = MemberRequest { role: Some("regulator"), ..call.step(&act.kind().0.to_be_bytes()) };
        match step.submit(submitter, act).await {
            Err(problem) if matches!(problem.known(), Some(Code::Rule(Rule::ProductPresent | Rule::LotPresent))) => {}
            sent => warning = warning.or(sent.map(|_| Some(found))?),
        }
    }
    Ok(warning)
}

fn missing(node: &Node, member: MemberId, request: &NewRestriction) -> Result<Vec<(Act, Warning)>, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let product = links::canonical(&index, &names::product(&request.product)?)?;
    let mut acts = Vec::new();
    if index.product(&product)?.is_none() {
        let info = MedicineDetails::default().over(catalogue::service::find(node, member, &product)?);
        acts.push((Act::ProductRecord(ProductRecord { product: product.clone(), info }), Warning::UnknownProduct));
    } else if !index.is_recorded(&index.paths().product(&product))? {
        return Ok(acts);
    }
    if let Some(lot) = request.lot.as_deref().map(names::lot).transpose()?
        && index.lot(&product, &lot)?.is_none()
    {
        acts.push((Act::LotRecord(LotRelease { product, lot, expiry: own::UNKNOWN_EXPIRY }), Warning::UnknownLot));
    }
    Ok(acts)
}
