//! Books the quantities of a list as receipts of stock without serials.
//!
//! A list cannot say whether a new quantity corrects an old one or adds to it. So an import books a batch only if the
//! member has never received it, and the same list imported again books nothing.

use super::plan::{ImportPlan, MAX_ERRORS, OutcomeCounts, RowOutcome};
use crate::{
    domain::stock::counted::{
        service as bulk,
        service::{Booking, Delivery, StockLine, batch::Batch},
    },
    workflows::lists::types::import::{ListedStock, ListedStockRow},
};
use medproof_basics::caller::Caller;
use medproof_core::{encoding::WireFormat, hash::Digest, identity::MemberId};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_lists::{Code as ListCode, ListError};
use medproof_platform::api::{names::product_text, problem::Problem};
use sha2::{Digest as _, Sha256};
use std::collections::HashSet;

/// The total quantity of one batch in a list, and its planned outcome.
#[derive(Debug)]
pub(super) struct PlannedQuantity {
    row: u32,
    line: StockLine,
    outcome: RowOutcome,
}

impl ImportPlan {
    /// Plans the receipts, and adds the refused ones to the list's errors.
    pub(super) fn plan_quantities(&mut self, node: &Node, member: MemberId) -> Result<(), Problem> {
        let (site, mut seen) = (bulk::location(node, member, None)?, HashSet::new());
        for (place, quantity) in &self.list.quantities {
            let Some((lot, of_lot)) = self.list.lots.get(*place).zip(self.lots.get(*place)) else { continue };
            let Some(product) = self.codes.get(lot.product).cloned() else { continue };
            let line = StockLine { product, lot: lot.lot.clone(), site, quantity: *quantity, expiry: lot.expiry };
            let checked = if *of_lot == RowOutcome::Known { check(node, member, &line)? } else { Ok(*of_lot) };
            // A list may name one batch by two codes of its product, but an import receives a batch only once.
            let checked = if seen.insert(request_id(&line)) { checked } else { Err(ListCode::QuantityReceived) };
            if let Err(code) = checked {
                self.list.refused_rows += 1;
                let error = ListError::new(code).with("lot", line.lot.as_str()).with("found", quantity).in_row(lot.row);
                self.list.faults.extend((self.list.faults.len() < MAX_ERRORS).then_some(error));
            }
            self.quantities.push(PlannedQuantity {
                row: lot.row,
                line,
                outcome: checked.unwrap_or(RowOutcome::Refused),
            });
        }
        Ok(())
    }

    /// Describes the planned receipts, with at most `max_rows` rows.
    pub fn stock(&self, max_rows: usize) -> ListedStock {
        let row = |planned: &PlannedQuantity| ListedStockRow {
            row: planned.row,
            fate: planned.outcome,
            product: product_text(&planned.line.product),
            lot: planned.line.lot.as_str().to_owned(),
            quantity: planned.line.quantity,
        };
        ListedStock {
            batches: OutcomeCounts::of(self.quantities.iter().map(|planned| planned.outcome)),
            packs: self.new_quantities().map(|planned| planned.line.quantity).sum(),
            rows: self.quantities.iter().take(max_rows).map(row).collect(),
        }
    }

    /// Books the planned receipts, once the list's batches are on the ledger. Returns the number of packs booked, and
    /// adds the rows that are refused now to `refused`.
    pub(super) fn receive(
        &self,
        node: &Node,
        caller: &Caller,
        refused: &mut Vec<(u32, Problem)>,
    ) -> Result<u64, Problem> {
        let mut packs = 0;
        for PlannedQuantity { row, line, .. } in self.new_quantities() {
            let booking = Booking { member: caller.member, staff: &caller.subject, request: request_id(line) };
            match bulk::receive(node, booking, &Delivery::default(), std::slice::from_ref(line)) {
                Ok(entries) => packs += entries.iter().map(|entry| entry.change.unsigned_abs()).sum::<u64>(),
                Err(problem) if problem.is_server_error() => return Err(problem),
                Err(problem) => refused.push((*row, problem)),
            }
        }
        Ok(packs)
    }

    fn new_quantities(&self) -> impl Iterator<Item = &PlannedQuantity> {
        self.quantities.iter().filter(|planned| planned.outcome == RowOutcome::New)
    }
}

/// Checks the quantity of a batch that is already on the ledger.
fn check(node: &Node, member: MemberId, line: &StockLine) -> Result<Result<RowOutcome, ListCode>, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let batch = Batch::find(&index, &line.product, &line.lot)?;
    let imported = bulk::received_under(node, member, &request_id(line))?;
    Ok(if imported.first().is_some_and(|entry| entry.change.unsigned_abs() == line.quantity) {
        Ok(RowOutcome::Known)
    } else if batch.was_received(&node.view(), member)? {
        Err(ListCode::QuantityReceived)
    } else if batch.has_serials(&index)? {
        Err(ListCode::QuantitySerials)
    } else if batch.require_usable(node, member, line.expiry).is_err() {
        Err(ListCode::QuantityUnusable)
    } else {
        Ok(RowOutcome::New)
    })
}

/// Derives the request ID under which a batch is imported, from whichever list.
fn request_id(line: &StockLine) -> Digest {
    Digest(
        Sha256::digest([&b"medproof stock import 1"[..], &line.product.to_wire(), &line.lot.to_wire()].concat()).into(),
    )
}
