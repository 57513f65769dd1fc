//! Converts counted stock that was booked under a wrong pack size.

use super::restated;
use crate::domain::{
    controlled,
    medicines::{service::own, types::quantity::PackContents},
    stock::counted::{
        service::{Booking, batch::Batch, checked_text, writer},
        types::EntryKind,
    },
};
use medproof_basics::{caller::Caller, code::Code};
use medproof_core::hash::Digest;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, names, problem::Problem};
use schemars::JsonSchema;
use serde::Deserialize;

/// A request to give a counted batch the pack size of its medicine.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PackSizeConversion {
    /// The product's code.
    product: String,
    /// The batch number.
    lot: String,
    /// The reason.
    reason: String,
}

/// Books the batch again under the medicine's pack size, and returns that. Repeating it changes nothing.
pub fn convert(node: &Node, caller: &Caller, request: &PackSizeConversion) -> Result<PackContents, Problem> {
    let member = caller.member;
    let reason = checked_text("reason", Some(&request.reason))?.ok_or_else(|| invalid::missing("reason"))?;
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let batch = Batch::find(&index, &names::product(request.product.trim())?, &names::lot(request.lot.trim())?)?;
    let contents = own::contents(&index, member, &batch.product)?;
    let size = contents.per_pack.ok_or_else(|| Problem::new(Code::RequestPackSizeNeeded))?;
    controlled::require_countersigner(&index, member, [&batch.product])?;
    writer::commit(
        node,
        Booking { member, staff: &caller.subject, request: Digest::ZERO },
        EntryKind::Adjustment,
        |journal| {
            if journal.live_entries(&batch)?.is_empty() {
                return Err(invalid::value("lot", batch.lot.as_str(), "invalid.correction-batch"));
            }
            let booked = own::batch_contents(journal.tx, &index, &batch.key(member))?.size();
            if booked == contents.size() {
                return Ok(());
            }
            let entries = journal.convert(&batch, size, &format!("×{booked} → ×{size} · {reason}"))?;
            restated::relink(journal, &batch, &entries)
        },
    )?;
    Ok(contents)
}
