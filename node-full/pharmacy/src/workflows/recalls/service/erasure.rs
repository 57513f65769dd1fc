//! Keeps a patient from being erased before an open recall has reached them. The recall would then look complete.

use super::{
    in_force, ordered::OrderedRecall, patients, recipients::RecipientSearch, responses::COMPLETIONS,
    selection::Selection,
};
use crate::domain::restrictions::letters::{medicines::MedicineFinder, store};
use medproof_basics::{code::Code, identifiers::parse_product};
use medproof_core::identity::Lot;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::problem::Problem;
use medproof_records::{AccessContext, PatientRecordStore, ResourceId};
use std::slice;

/// Fails if an open recall lists the patient as not reached.
pub fn require_reached(
    node: &Node,
    records: &PatientRecordStore,
    context: AccessContext<'_>,
    patient: ResourceId,
) -> Result<(), Problem> {
    let view = node.view();
    let finder = &MedicineFinder::new(LedgerIndex::new(&view), context.caller.member);
    let mut recalled = Vec::new();
    for (record, given) in records.erasable_doses(context, patient)? {
        recalled.extend(patients::warns(&patients::of_dose(node, finder, &given)?).then_some(record));
    }
    if recalled.is_empty() {
        return Ok(());
    }
    for selection in open_recalls(node, finder)? {
        let selections = slice::from_ref(&selection);
        if (RecipientSearch { node, records, finder, selections }).has_unreached(&recalled)? {
            return Err(Problem::new(Code::RecordRecallOpen));
        }
    }
    Ok(())
}

/// Selects the goods of open letters, and of the ledger's recalls that are neither closed nor declared complete.
fn open_recalls<'a>(node: &Node, finder: &MedicineFinder<'_>) -> Result<Vec<Selection<'a>>, Problem> {
    let (rows, member) = (finder.index.view(), finder.member);
    let mut selections = Vec::new();
    for letter in store::newest(rows, member, None, true) {
        selections.extend(Selection::of_letter(finder, &letter?)?);
    }
    let restricted = in_force(node, member)?;
    let lots = restricted.lots.into_iter().map(|it| (it.product, Lot::new(&it.lot).ok()));
    for (product, lot) in lots.chain(restricted.products.into_iter().map(|it| (it.product, None))) {
        if let Some(product) = parse_product(&product)
            && let Some(recall) = OrderedRecall::find(node, &(product.clone(), lot.clone()))?
            && recall.closed_ms.is_none()
            && !COMPLETIONS.contains(rows, &(member, recall.position))?
        {
            selections.push(Selection::of_batch(node, finder, &[product], lot.as_ref())?);
        }
    }
    Ok(selections)
}
