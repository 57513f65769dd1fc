//! Credit notes (红字发票), which take packs off the invoices of an order.
//!
//! A credit note is a `sale` step whose document has its number in `credit_note`. It has no `number`, so that an earlier
//! release does not read it as another invoice.

use super::{
    Order, OrderRole,
    document::OrderDocument,
    find,
    index::Orders,
    invoices::{self, CREDIT_NOTE, Invoice},
    product_key_text, view,
};
use crate::domain::trade::types::orders::{CreditNoteList, NewInvoice, NewOrderLine, OrderInvoice};
use medproof_basics::code::Code;
use medproof_core::identity::MemberId;
use medproof_ledger::node::Node;
use medproof_platform::{
    api::{invalid, problem::Problem},
    submit::{Submitter, call::MemberRequest},
};
use serde_json::{Value, json};

/// Issues a credit note as the seller of the order with this number or ID.
pub async fn create(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    name: &str,
    new: &NewInvoice,
) -> Result<OrderInvoice, Problem> {
    invoices::issue(submitter, call, (name, CREDIT_NOTE), |orders, order| document(orders, order, new)).await
}

/// Lists the credit notes of the member's purchase or sale with this number or ID.
pub fn list(node: &Node, member: MemberId, name: &str) -> Result<CreditNoteList, Problem> {
    let orders = &Orders::read(node)?;
    let head = find(orders, member, name, OrderRole::Either)?;
    let describe = |all: Vec<Invoice>| all.into_iter().filter_map(invoices::describe).collect();
    let notes = invoices::read(orders, &head, CREDIT_NOTE)?;
    Ok(CreditNoteList {
        missing: notes.iter().filter(|it| it.lines.is_none()).count(),
        credit_notes: describe(notes),
        net_invoices: describe(invoices::net(orders, &head)?),
    })
}

/// Validates a new credit note, and gives its lines the prices at which they were billed.
fn document(orders: &Orders, order: &Order, new: &NewInvoice) -> Result<Value, Problem> {
    let mut open = invoices::net(orders, &order.head)?;
    let progress = view::describe(orders, order)?;
    let lines = new.lines.clone().unwrap_or_else(|| invoices::differences(&progress.lines, &open, -1));
    invoices::require_documents(order, &open)?;
    if lines.is_empty() && new.lines.is_none() {
        return Err(order.problem(Code::RequestOrderStep).because("invalid.credit-nothing"));
    }
    let OrderDocument { number, currency, lines, .. } =
        invoices::checked(orders, order, (&new.number, progress.currency), lines)?;
    let mut credited = Vec::new();
    for line in lines {
        let line =
            NewOrderLine { product: product_key_text(&orders.index(), order.head.buyer, &line.product)?, ..line };
        let count = open.len();
        let taken = invoices::take(&mut open, count, &line);
        let packs: u32 = taken.iter().map(|it| it.quantity.get()).sum();
        if packs < line.quantity.get() {
            return Err(invalid::value("lines", &line.product, "invalid.credit-excess").with("expected", packs));
        }
        credited.extend(taken);
    }
    Ok(json!({ CREDIT_NOTE: number, "currency": currency, "lines": credited }))
}
