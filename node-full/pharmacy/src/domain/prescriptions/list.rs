//! Lists a patient's prescriptions with what is left of each.

use super::{
    measure::Coverage,
    types::{LineState, PrescribedCode, PrescriptionLine, PrescriptionList},
    validity::Validity,
};
use crate::domain::settings;
use medproof_basics::{caller::Caller, error::Result, identifiers::product_text};
use medproof_core::{hash::Digest, identity::MemberId};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_records::{AccessContext, PatientRecordStore, Prescription, ResourceId};
use std::cmp::Reverse;

/// Lists all open lines, and up to `max_closed` others. `may_dispense` tells whether a request is still under way.
pub(crate) fn read(
    (node, records): (&Node, &PatientRecordStore),
    (caller, patient): (&Caller, ResourceId),
    max_closed: usize,
    may_dispense: &dyn Fn(&Digest) -> Result<bool>,
) -> Result<PrescriptionList> {
    let (view, now) = (node.view(), node.clock().now());
    let default_days = settings::read(&view, caller.member)?.prescription_days;
    let validity = Validity { zone: node.time_zone(), now, default_days };
    let lines = records.prescriptions(AccessContext { caller, now }, patient, may_dispense, |prescriptions| {
        let describe =
            |line: &Prescription| Ok((line.id, describe(&LedgerIndex::new(&view), caller.member, &validity, line)?));
        let mut lines = prescriptions.iter().map(describe).collect::<Result<Vec<_>>>()?;
        lines.sort_by_key(|(_, line)| (line.state != LineState::Open, Reverse(line.received_ms), line.name.clone()));
        lines.truncate(lines.iter().filter(|(_, line)| line.state == LineState::Open).count() + max_closed);
        Ok(lines)
    })?;
    Ok(PrescriptionList { lines })
}

fn describe(
    index: &LedgerIndex<'_>,
    member: MemberId,
    validity: &Validity<'_>,
    line: &Prescription,
) -> Result<PrescriptionLine> {
    let (order, coverage) = (line.order.clone(), Coverage::new(index, member, &line.order)?);
    let remaining = coverage.remaining(&line.fills)?.map(|remaining| remaining.max(0.0));
    let mut products: Vec<_> = coverage.products.iter().map(|(product, _)| product_text(product)).collect();
    products.sort();
    products.dedup();
    let state = match validity.state(line) {
        LineState::Open | LineState::Expired if remaining.is_some_and(|remaining| remaining <= 0.0) => {
            LineState::Filled
        }
        state => state,
    };
    Ok(PrescriptionLine {
        id: line.id.to_string(),
        state,
        number: order.number,
        name: order.name,
        codes: order
            .codings
            .into_iter()
            .map(|coding| PrescribedCode { system: coding.system, code: coding.code })
            .collect(),
        products,
        quantity: order.quantity,
        unit: order.units.into_iter().next(),
        remaining,
        dosage: order.dosage,
        prescriber: order.prescriber,
        received_ms: line.received.0,
        valid_until: validity.last_day(line),
    })
}
