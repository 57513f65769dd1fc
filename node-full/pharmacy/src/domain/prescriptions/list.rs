//! Lists a patient's prescriptions with what is left of each.

use super::{
    objections::Prohibition,
    orders::{Line, Order, Orders},
    types::{Cause, LineRemark, LineState, PrescribedCode, PrescriptionLine, PrescriptionList},
    validity::Validity,
};
use crate::domain::settings;
use medproof_basics::{caller::Caller, error::Result, identifiers::product_text, messages::Language, phrases::phrase};
use medproof_core::hash::Digest;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_records::{AccessContext, PatientRecordStore, ResourceId};
use std::{cmp::Reverse, collections::BTreeMap};

/// The lines to list.
#[derive(Clone, Copy)]
pub(crate) enum Selection {
    /// The prohibitions, the open lines, and at most this number of others.
    Newest(usize),
    One(ResourceId),
}

/// Lists the selected lines. `may_dispense` tells whether a request is still under way.
pub(crate) fn read(
    (node, records): (&Node, &PatientRecordStore),
    (caller, patient): (&Caller, ResourceId),
    selection: Selection,
    may_dispense: &dyn Fn(&Digest) -> Result<bool>,
) -> Result<PrescriptionList> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let validity = Validity::new(node, &settings::read(&view, caller.member)?);
    let context = AccessContext { caller, now: node.clock().now() };
    let lines = records.prescriptions(context, patient, may_dispense, |requests| {
        let orders = Orders::new(&index, caller.member, validity, &requests)?;
        let all = orders.all.iter().flat_map(|order| order.copies.iter().map(move |line| (order, line)));
        let all = all.map(|(order, line)| Ok((line.request.id, describe(&orders, order, line)?)));
        let mut lines = Vec::from_iter(all.collect::<Result<BTreeMap<_, _>>>()?);
        let is_closed = |line: &PrescriptionLine| !line.is_prohibition && line.state != LineState::Open;
        lines.sort_by_key(|(_, it)| (is_closed(it), !it.is_prohibition, Reverse(it.received_ms), it.name.clone()));
        match selection {
            Selection::Newest(max) => lines.truncate(lines.partition_point(|(_, line)| !is_closed(line)) + max),
            Selection::One(wanted) => lines.retain(|(id, _)| *id == wanted),
        }
        Ok(lines)
    })?;
    Ok(PrescriptionList { lines })
}

fn describe(orders: &Orders<'_>, order: &Order<'_>, line: &Line<'_>) -> Result<PrescriptionLine> {
    let terms = line.request.order.clone();
    let mut remainder = orders.remainder(order, line)?;
    let mut state = orders.state(order, line);
    for (parent, limit) in orders.parents(order) {
        state = if state == LineState::Open { orders.state(parent, limit) } else { state };
        let outer = orders.remainder(parent, limit)?.filter(|_| limit.request.order.units == terms.units);
        if let Some((own, outer)) = remainder.as_mut().zip(outer) {
            own.total = own.total.min(outer.total);
            own.available = own.available.min(outer.available);
        }
    }
    if matches!(state, LineState::Open | LineState::Expired) && remainder.is_some_and(|it| it.total <= 0.0) {
        state = LineState::Filled;
    }
    let mut products: Vec<_> = line.coverage.products.iter().map(|(product, _)| product_text(product)).collect();
    products.sort();
    products.dedup();
    let is_prohibition = line.is_in_force && orders.validity.forbids(&terms);
    let warning = match state {
        _ if is_prohibition => Some(("invalid.prescription-forbidden", String::new())),
        LineState::Open => objection(orders, order, line)?,
        LineState::Stopped => orders.closure(order, line),
        _ => None,
    };
    let warning = warning.map(|(key, value)| remark(key, [&value, &value], true));
    let (key, beyond) = match state {
        LineState::Open => ("label.prescription-advance", orders.advance(order, line)?.map(|(total, _)| total)),
        _ => ("label.prescription-excess", remainder.filter(|_| state == LineState::Filled).map(|it| it.excess)),
    };
    let beyond =
        beyond.map(super::remainder::rounded).filter(|it| *it > 0.0).map(|it| remark(key, [&it.to_string(); 2], false));
    let others =
        terms.remarks.iter().map(|(path, [en, zh])| remark(&format!("prescription-remark.{path}"), [en, zh], false));
    Ok(PrescriptionLine {
        id: line.request.id.to_string(),
        state,
        is_prohibition,
        is_stopped_by_staff: !order.stopped.is_empty(),
        is_typed: line.is_typed(),
        remarks: warning.into_iter().chain(beyond).chain(others).collect(),
        valid_until: orders.validity.last_day(&terms, order.received()),
        number: terms.number,
        name: terms.name,
        codes: terms.codings.into_iter().map(|it| PrescribedCode { system: it.system, code: it.code }).collect(),
        products,
        quantity: terms.quantity,
        unit: terms.units.into_iter().next(),
        remaining: remainder.map(|it| it.total),
        available: remainder.map(|it| it.available),
        dosage: terms.dosage,
        dosage_zh: terms.dosage_zh,
        prescriber: terms.prescriber,
        received_ms: line.request.received.0,
    })
}

/// Returns the reason why scanning a medicine of an open line would not match.
fn objection(orders: &Orders<'_>, order: &Order<'_>, line: &Line<'_>) -> Result<Option<Cause>> {
    let mut found = orders.doubt(order, line)?;
    for medicine in line.coverage.medicines()? {
        if let Some((Prohibition::Certain, _)) = orders.prohibition(&medicine)? {
            return Ok(Some(("invalid.prescription-forbidden", String::new())));
        }
        found = found.or(line.coverage.doubt(&medicine)?);
    }
    Ok(found.or_else(|| order.in_force().nth(1).map(|_| ("invalid.prescription-versions", String::new()))))
}

fn remark(key: &str, [english, chinese]: [&String; 2], is_warning: bool) -> LineRemark {
    let text_en = phrase(key, &[("value", english)], Language::English);
    LineRemark { text_en, text_zh: phrase(key, &[("value", chinese)], Language::Chinese), is_warning }
}
