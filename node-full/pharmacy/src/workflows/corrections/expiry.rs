//! Applies the ledger's rule about later expiry dates to counted stock, whose movements the ledger does not see.

use crate::domain::{
    medicines::{
        service::corrections::{canonical, correct_expiry},
        types::{corrections::ExpiryCorrection, links::ChangeResult},
    },
    stock::counted::{service::totals, types::EntryKind},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{names, problem::Problem},
    submit::{Submitter, call::MemberRequest, role},
};
use medproof_rules::Rule;

/// Corrects a batch's expiry date. Once its goods have moved, a later date needs the regulator.
pub async fn correct(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    request: &ExpiryCorrection,
) -> Result<ChangeResult, Problem> {
    require_unmoved(submitter.node, call, request)?;
    correct_expiry(submitter, call, request).await
}

fn require_unmoved(node: &Node, call: &MemberRequest<'_>, request: &ExpiryCorrection) -> Result<(), Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let (product, lot) = (canonical(&index, &request.product)?, names::lot(&request.lot)?);
    let Some(leaf) = index.lot(&product, &lot)? else { return Ok(()) };
    if names::day(&request.expiry)? <= leaf.expiry || role::is_regulator(node, call.caller)? {
        return Ok(());
    }
    for entry in totals::of_batch(&view, (call.caller.member, product, lot)) {
        if matches!(entry?.kind, EntryKind::Move | EntryKind::Dispense) {
            return Err(Problem::new(Rule::LotMoved));
        }
    }
    Ok(())
}
