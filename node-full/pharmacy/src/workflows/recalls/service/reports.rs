//! The recalls that hospitals have reported. A regulator confirms one by recalling the batch, or dismisses it.

use crate::{
    domain::{
        medicines::{
            service::{corrections::canonical, own},
            types::BilingualNames,
        },
        restrictions::{restricted::is_restricted, types::BatchReference},
    },
    workflows::recalls::types::reports::{ReportedRecall, ReportedRecalls},
};
use medproof_basics::{caller::Caller, code::Code, identifiers::product_text};
use medproof_core::{leaf, log::LeafIndex};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{names, problem::Problem},
    history,
    submit::{Submitter, call::MemberRequest, role, types::LedgerReceipt},
};
use medproof_rules::{
    Rule,
    body::{Act, HoldReason, LotHold, number},
};
use std::collections::BTreeSet;

/// Lists the open reports of batches that are in date and not yet restricted, newest first. Only a regulator sees who
/// reported them.
pub fn open(node: &Node, caller: &Caller) -> Result<ReportedRecalls, Problem> {
    let (view, is_regulator) = (node.view(), role::is_regulator(node, caller)?);
    let index = LedgerIndex::new(&view);
    let (mut seen, mut reports) = (BTreeSet::new(), Vec::new());
    for position in index.of_kinds_since(&[number::LOT_REPORT], LeafIndex(0), usize::MAX)?.into_iter().rev() {
        let Act::LotReport(report) = history::act_at(&index, position)? else { continue };
        let is_listed = |leaf: &leaf::Lot| !is_restricted(leaf.state.known()) && leaf.expiry >= node.today();
        if !seen.insert((report.product.clone(), report.lot.clone()))
            || index.lot(&report.product, &report.lot)?.filter(is_listed).is_none()
        {
            continue;
        }
        let members: Vec<_> =
            index.recall_reports(&report.product, &report.lot)?.open().map(|open| open.member.0).collect();
        if !members.is_empty() {
            reports.push(ReportedRecall {
                product: product_text(&report.product),
                names: own::info(&index, caller.member, &report.product)?.as_ref().map(BilingualNames::from),
                lot: report.lot.as_str().to_owned(),
                severity: report.severity as u8,
                cause: report.reason as u8,
                time_ms: history::block_time(&index, position)?.0,
                is_own: members.contains(&caller.member.0),
                reporters: if is_regulator { members } else { Vec::new() },
            });
        }
    }
    Ok(ReportedRecalls { reports })
}

/// Removes the public warning of a batch. The reporters' notices still apply to their own stock and patients.
pub async fn dismiss(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    batch: &BatchReference,
) -> Result<LedgerReceipt, Problem> {
    let advise = |problem: Problem| match problem.known() {
        Some(Code::Rule(Rule::ProductAbsent | Rule::LotAbsent)) => problem.advise("advice.recall-listed"),
        _ => problem,
    };
    let product = canonical(&LedgerIndex::new(&submitter.node.view()), &batch.product).map_err(advise)?;
    let fields = LotHold { product, lot: names::lot(&batch.lot)?, reason: HoldReason::Cleared };
    call.submit(submitter, Act::LotReportDismiss(fields)).await.map_err(advise)
}
