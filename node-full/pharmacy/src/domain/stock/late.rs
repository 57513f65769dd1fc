//! Late entries: movements that staff enter from paper after they have happened.

use super::{counted::service::checked_text, notes::MovementNote};
use jiff::{Timestamp, civil::DateTime};
use medproof_basics::{
    alert::Alert,
    caller::{Caller, StaffRole},
    code::Code,
    db::{Json, Readable, Table, Transaction},
    error::Result as NodeResult,
    identifiers::product_text,
};
use medproof_core::{
    coverage::narrow,
    hash::Digest,
    header::UnixMillis,
    identity::{Lot, MemberId, ProductCode},
};
use medproof_ledger::node::Node;
use medproof_platform::api::{invalid, problem::Problem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

/// The parameters that make a request a late entry.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
pub struct LateParams {
    /// The real time of a late entry: `YYYY-MM-DD HH:MM` in the node's time zone, or RFC 3339. It needs a pharmacist.
    happened_at: Option<String>,
    /// The reason for the late entry. It must not name a patient.
    late_reason: Option<String>,
}

/// The real time of something that was entered later.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct LateEntry {
    /// The time, in Unix ms.
    pub time_ms: u64,
    /// The same in the node's time zone, `YYYY-MM-DD HH:MM`.
    pub time: String,
    /// The reason for the delay.
    pub reason: String,
}

impl LateParams {
    /// Checks the parameters. Returns `None` for an ordinary request.
    pub fn checked(&self, node: &Node, caller: &Caller) -> Result<Option<LateEntry>, Problem> {
        let reason = checked_text("late_reason", self.late_reason.as_deref())?;
        let Some(text) = &self.happened_at else {
            return reason.map_or(Ok(None), |_| Err(invalid::missing("happened_at")));
        };
        if !caller.staff.contains(&StaffRole::Pharmacist) {
            return Err(Problem::new(Code::AccessStaffRole).because("invalid.late-role"));
        }
        let refusal = || invalid::value("happened_at", text, "invalid.late-time").with("max", MAX_AGE_DAYS);
        let time = parse_time(node, text).ok_or_else(refusal)?;
        let time_ms = u64::try_from(time.as_millisecond()).map_err(|_| refusal())?;
        node.clock()
            .now()
            .0
            .checked_sub(time_ms)
            .filter(|age| *age <= MAX_AGE_DAYS * 86_400_000)
            .ok_or_else(refusal)?;
        Ok(Some(LateEntry {
            time_ms,
            time: node.time_zone().to_datetime(time).strftime("%Y-%m-%d %H:%M").to_string(),
            reason: reason.ok_or_else(|| invalid::missing("late_reason"))?,
        }))
    }
}

impl LateEntry {
    /// Returns the bilingual remark for the stock card.
    pub fn remark(&self) -> String {
        format!("补录 / late entry {} · {}", self.time, self.reason)
    }

    /// Raises the alert that the entry has failed the check `refusal`.
    pub(crate) fn alert(
        &self,
        tx: &Transaction<'_>,
        (member, staff, now): (MemberId, &str, UnixMillis),
        (product, lot): (&ProductCode, Option<&Lot>),
        refusal: &str,
    ) -> NodeResult {
        let item = json!({ "product": product_text(product), "lot": lot.map(Lot::as_str) });
        let details = json!({ "item": item, "refusal": refusal, "subject": staff, "reason": self.remark() });
        Alert::new("stock", Code::NodeStockLateEntry.as_str(), now, details)?.for_member(member).save(tx).map(drop)
    }
}

/// Returns the real time of a request that was booked at `booked`.
pub(crate) fn real_time(
    rows: &impl Readable,
    request: (MemberId, Digest),
    booked: UnixMillis,
) -> NodeResult<UnixMillis> {
    Ok(LATE_REQUESTS.get(rows, &request)?.map_or(booked, |late| UnixMillis(late.time_ms)))
}

/// Returns the real time of an event that was booked at `booked`, which differs if it is a part of a late receipt.
pub(crate) fn arrival_time(
    rows: &impl Readable,
    (member, request): (MemberId, Digest),
    booked: UnixMillis,
) -> NodeResult<UnixMillis> {
    match MovementNote::find(rows, member, &request)? {
        Some(MovementNote::Receipt(_, id)) => real_time(rows, (member, Digest(id)), booked),
        _ => Ok(booked),
    }
}

/// Parses a time. A date alone would not tell whether that day's stocktake came first.
fn parse_time(node: &Node, text: &str) -> Option<Timestamp> {
    let text: String = text.trim().chars().map(narrow).collect();
    let local = text.replace('/', "-").replace('T', " ");
    let typed = ["%Y-%m-%d %H:%M", "%Y-%m-%d %H:%M:%S"].iter().find_map(|form| DateTime::strptime(form, &local).ok());
    typed.map_or_else(|| text.parse().ok(), |time| node.time_zone().to_timestamp(time).ok())
}

/// Late entries by the ID of their dispensing or receipt.
pub(crate) const LATE_REQUESTS: Table<(MemberId, Digest), Json<LateEntry>> = Table::new("late-request");
/// The same by position: `true` with a log index, or `false` with the number of a journal entry.
pub(crate) const LATE_MOVEMENTS: Table<(MemberId, bool, u64), Json<LateEntry>> = Table::new("late-movement");
const MAX_AGE_DAYS: u64 = 90;
