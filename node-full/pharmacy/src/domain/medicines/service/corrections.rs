//! Corrections of batches, takeovers of recorded products, and the history of both.

use super::{
    super::types::links::ChangeResult,
    check_limits,
    goods_events::{self, GoodsEvents},
    own,
};
use crate::domain::medicines::types::{
    MedicineInfo, NewMedicine,
    corrections::{ExpiryCorrection, MedicineChange, MedicineHistory},
};
use medproof_basics::{clock::format_day, code::Code, db::Table, error};
use medproof_core::{
    identity::{Day, MemberId, ProductCode},
    leaf::Leaf,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{names, names::parameter, problem::Problem},
    history::{act_of, event_at},
    permission::CARE_PROVIDERS,
    projection::Projected,
    submit::{
        Submitter,
        call::{MemberRequest, event_with_receipt, recorded},
        role,
        types::LedgerReceipt,
    },
};
use medproof_rules::{
    Rule,
    body::{Act, HoldReason, LotCorrection, ProductRecord},
    kind,
};

/// Corrects a batch's expiry date: on the ledger if the member may, and otherwise for its own stock.
pub async fn correct_expiry(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    request: &ExpiryCorrection,
) -> Result<ChangeResult, Problem> {
    let node = submitter.node;
    if let Some((_, receipt)) = call.sent_before(node)? {
        return Ok(ChangeResult::Ledger(recorded(&receipt)));
    }
    let fields = correction(&LedgerIndex::new(&node.view()), request)?;
    let batch = (call.caller.member, fields.product.clone(), fields.lot.clone());
    if shortened_to(&LedgerIndex::new(&node.view()), &batch)?.is_none() {
        let previous = (fields.reason == HoldReason::Quality).then_some(&fields.previous);
        node.db().write(batch.0, |tx| SHORTENED.set(tx, &batch, previous))?;
    }
    let result = if is_own_correction(node, call, &fields)? {
        node.db().write(batch.0, |tx| own::set_expiry(tx, &LedgerIndex::new(&node.view()), &batch, fields.expiry))?;
        ChangeResult::Own { is_own_only: true }
    } else {
        ChangeResult::Ledger(call.submit(submitter, Act::LotCorrect(fields)).await?)
    };
    node.db().write(batch.0, |tx| super::changes::note(tx, batch.0, &batch.1))?;
    Ok(result)
}

/// Lists the batches whose expiry date the member has shortened for reasons of quality, each with its present date.
pub(crate) fn shortened(index: &LedgerIndex<'_>, member: MemberId) -> error::Result<Vec<(own::BatchKey, Day)>> {
    let mut found = Vec::new();
    for batch in SHORTENED.under(index.view(), &member).keys() {
        let batch = batch?;
        found.extend(shortened_to(index, &batch)?.map(|day| (batch, day)));
    }
    Ok(found)
}

fn shortened_to(index: &LedgerIndex<'_>, batch: &own::BatchKey) -> error::Result<Option<Day>> {
    let (member, product, lot) = batch;
    let Some((previous, leaf)) = SHORTENED.get(index.view(), batch)?.zip(index.lot(product, lot)?) else {
        return Ok(None);
    };
    Ok(Some(own::expiry_under_code(index, *member, product, &leaf)?).filter(|day| *day < previous))
}

/// Returns true if a hospital or pharmacy chooses a date up to the ledger's, and may not put it on the ledger or would
/// block another member's packs by that.
pub(crate) fn is_own_correction(
    node: &Node,
    call: &MemberRequest<'_>,
    fields: &LotCorrection,
) -> Result<bool, Problem> {
    let (member, view) = (call.caller.member, node.view());
    let index = LedgerIndex::new(&view);
    let Some(leaf) = index.lot(&fields.product, &fields.lot)? else { return Ok(false) };
    let is_care_provider = node.roles(member)?.iter().any(|role| CARE_PROVIDERS.contains(role));
    let is_change = fields.expiry != own::expiry_under_code(&index, member, &fields.product, &leaf)?;
    if !is_care_provider || !is_change || fields.expiry > leaf.expiry || role::is_regulator(node, call.caller)? {
        return Ok(false);
    }
    let is_shared = own::batch_recorder(&index, &fields.product, &fields.lot)?.is_some()
        && index.stock(Some(&fields.product), Some(&fields.lot))?.iter().any(|row| row.member != member);
    Ok(is_shared || call.check(node, Act::LotCorrect(fields.clone())).is_err())
}

fn correction(index: &LedgerIndex<'_>, request: &ExpiryCorrection) -> Result<LotCorrection, Problem> {
    let (product, lot) = (canonical(index, &request.product)?, names::lot(&request.lot)?);
    let Some(Leaf::Lot(leaf)) = index.leaf(&index.paths().lot(&product, &lot))? else {
        return Err(Problem::new(Rule::LotAbsent));
    };
    let reason = request.reason.map_or(Some(HoldReason::Mistake), HoldReason::from_number);
    let (expiry, reason) = (names::day(&request.expiry)?, reason.ok_or_else(|| parameter("reason"))?);
    Ok(LotCorrection { product, lot, previous: leaf.expiry, expiry, reason })
}

/// Makes the caller's member the manufacturer of a product that a hospital recorded.
pub async fn take_over(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    medicine: NewMedicine,
) -> Result<LedgerReceipt, Problem> {
    check_limits(&medicine)?;
    if medicine.issuer.is_some() {
        return Err(parameter("issuer"));
    }
    if medicine.random_serials == Some(true) {
        return Err(Problem::new(Rule::ProductRandomSerials));
    }
    let product = names::product(&medicine.product)?;
    let info = medicine.into_info(LedgerIndex::new(&submitter.node.view()).product_info(&product)?);
    let submitted = call.submit(submitter, Act::ProductTakeOver(ProductRecord { product, info })).await;
    submitted.map_err(|problem| match problem.known() {
        Some(Code::Rule(Rule::ProductOwned)) => problem.because("invalid.taken-over").advise("advice.taken-over"),
        _ => problem,
    })
}

/// Lists the events that set a product's details or corrected one of its batches, oldest first.
pub fn history(node: &Node, code: &str) -> Result<MedicineHistory, Problem> {
    let rows = Projected::read(node, &[&GoodsEvents])?;
    let index = rows.index();
    let (product, mut changes) = (canonical(&index, code)?, Vec::new());
    for position in goods_events::with_lots(&rows, &product)? {
        let event = event_at(&index, position)?;
        let act = act_of(&event)?;
        let (info, correction) = match &act {
            Act::ProductRegister(act) => (Some(&act.info), None),
            Act::ProductChange(act) => (Some(&act.info), None),
            Act::ProductRecord(act) | Act::ProductTakeOver(act) => (Some(&act.info), None),
            Act::LotCorrect(act) => (None, Some(act)),
            _ => continue,
        };

        changes.push(MedicineChange {
            kind: kind::find(act.kind()).map_or("", |kind| kind.name).to_owned(),
            member: event.head().member.0,
            recorded: recorded(&event_with_receipt(node, position)?.1),
            info: info.map(MedicineInfo::from),
            lot: correction.map(|act| act.lot.as_str().to_owned()),
            previous_expiry: correction.map(|act| format_day(act.previous)),
            expiry: correction.map(|act| format_day(act.expiry)),
            reason: correction.map(|act| act.reason as u8),
        });
    }
    Ok(MedicineHistory { changes })
}

/// Returns the canonical code of a registered product.
pub(crate) fn canonical(index: &LedgerIndex<'_>, code: &str) -> Result<ProductCode, Problem> {
    Ok(index.product(&names::product(code)?)?.ok_or_else(|| Problem::new(Rule::ProductAbsent))?.0)
}

/// Each batch's date before a correction for reasons of quality. It is stored first, so the correction may have failed.
const SHORTENED: Table<own::BatchKey, Day> = Table::new("expiry-shortened");
