//! Enters a move of counted stock from paper.

use crate::{
    domain::stock::{
        counted::{
            service::{Booking, append_move, batch::Batch, location, requests, writer},
            types::{EntryKind, JournalEntry, RequestLine, StockMoveRequest},
        },
        late::LateEntry,
        temperature::late::hold_if_spoiled,
    },
    workflows::readings::service::{retrace, retrace_move},
};
use medproof_ledger::node::Node;
use medproof_platform::api::problem::Problem;

/// Books the move as of its real time, and returns its entries.
pub fn book(
    node: &Node,
    booking: Booking<'_>,
    request: &StockMoveRequest<RequestLine>,
    late: &LateEntry,
) -> Result<Vec<JournalEntry>, Problem> {
    let lines = requests::resolve_leaving(node, booking, request.from.as_deref(), &request.lines)?;
    let to = location(node, booking.member, request.to.as_deref())?;
    let entries = writer::commit(node, booking, EntryKind::Move, |journal| {
        append_move(node, journal, to, &lines, Some(late))?;
        lines.iter().try_for_each(|line| {
            let batch = Batch::find(&journal.index, &line.product, &line.lot)?;
            hold_if_spoiled(node, journal, (&batch, to), true, late)?;
            retrace_move(node, journal, (&batch, to), late.time_ms)
        })
    })?;
    retrace(node)?;
    Ok(entries)
}
