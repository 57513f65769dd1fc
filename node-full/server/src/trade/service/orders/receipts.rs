//! Receipts of goods that no shipment on the ledger covers: outside packs, and stock without serials.
//!
//! Packs that a member shipped are counted from the ledger, and must not be booked here.

use super::{
    Order, OrderRole,
    compare::{Allowance, Direction},
    document::checked_text,
    find,
    store::{self, Booking, RecordedPacks},
    tally::Tally,
};
use crate::{
    api::{names::product_text, problem::Problem},
    inventory::service::changes::LocalChange,
    services::Services,
    trade::types::orders::Supplier,
};
use medproof_basics::{clock, keyring};
use medproof_core::{
    hash::Digest,
    identity::{MemberId, ProductCode},
};
use medproof_ledger::index::LedgerIndex;

/// The result of comparing received goods with an order.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ReceiptCheck {
    /// The order's supplier.
    pub supplier: Supplier,
    /// False if this node lacks the order's lines. Then the absence of problems does not mean a match.
    pub is_compared: bool,
    /// For each line of the receipt, the reason why it does not fit the order: not ordered, too many, or cancelled.
    pub problems: Vec<Option<Problem>>,
}

/// Compares products and quantities with the outstanding part of the order that `member` placed under `number`.
///
/// Ignores a receipt that is already booked under `request`, so that a retry gets the same answer.
pub fn check_receipt(
    services: &Services,
    member: MemberId,
    number: &str,
    request: &Digest,
    lines: &[(ProductCode, u32)],
) -> Result<ReceiptCheck, Problem> {
    let view = services.node.view();
    let index = LedgerIndex::new(&view);
    let order = Order::load(services, find(services, member, number, OrderRole::Buyer)?)?;
    let mut tally = Tally::of(services, &index, &order)?;
    tally.bookings.retain(|(id, _)| id != request);
    let mut allowance = Allowance::new(&index, &order, &tally, Direction::Receiving, &|_| false)?;
    let problems = lines.iter().map(|(product, quantity)| allowance.take(&[(product.clone(), u64::from(*quantity))]));
    let problems = problems.collect::<Result<_, _>>()?;
    Ok(ReceiptCheck { supplier: order.supplier.clone(), is_compared: order.lines().is_some(), problems })
}

/// Books received goods on an order, once per `request`. A zero `request` books every time.
///
/// Call [`check_receipt`] first: this records what arrived, even if it differs from the order. `override_reason` is the
/// user's reason for accepting such goods.
pub fn book_receipt(
    services: &Services,
    member: MemberId,
    number: &str,
    request: &Digest,
    lines: &[(ProductCode, u32)],
    override_reason: Option<&str>,
) -> Result<(), Problem> {
    let override_reason = override_reason.map(|reason| checked_text("override", reason)).transpose()?;
    book(services, (member, number), request, Booking { override_reason, ..booking(services, lines) })
}

/// Books a return of goods that were booked with [`book_receipt`], once per `request`. They are outstanding again.
pub fn book_return(
    services: &Services,
    member: MemberId,
    number: &str,
    request: &Digest,
    lines: &[(ProductCode, u32)],
) -> Result<(), Problem> {
    book(services, (member, number), request, Booking { is_return: true, ..booking(services, lines) })
}

/// Notes the product and the serial of each outside pack that was booked on an order, once per `request`. A pack that
/// is later returned to the supplier or taken back is then outstanding again.
pub(crate) fn link_packs(
    services: &Services,
    member: MemberId,
    number: &str,
    request: &Digest,
    packs: Vec<(String, String)>,
) -> Result<(), Problem> {
    if packs.is_empty() {
        return Ok(());
    }
    let recorded = Some(RecordedPacks { after: services.node.view().log_size().0.saturating_sub(1), packs });
    book(services, (member, number), request, Booking { recorded, ..booking(services, &[]) })
}

fn booking(services: &Services, lines: &[(ProductCode, u32)]) -> Booking {
    Booking {
        day: clock::format_day(clock::day_of(services.node.clock().now())),
        lines: lines.iter().map(|(product, quantity)| (product_text(product), *quantity)).collect(),
        is_return: false,
        override_reason: None,
        recorded: None,
    }
}

fn book(
    services: &Services,
    (member, number): (MemberId, &str),
    request: &Digest,
    booking: Booking,
) -> Result<(), Problem> {
    let order = find(services, member, number, OrderRole::Buyer)?;
    let request = if *request == Digest::ZERO { Digest(keyring::random()?) } else { *request };
    store::save_booking(&*services.rows, order.id, &request, &booking)?;
    services.inventory().changes.note(member, LocalChange::Orders);
    Ok(())
}
