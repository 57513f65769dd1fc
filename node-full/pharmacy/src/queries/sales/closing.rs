//! Stores the reports of closed months.

use super::{
    statement::{Statement, StatementRow},
    types::MonthClose,
};
use crate::domain::stock::inventory::service::balance::Period;
use medproof_basics::{
    db::{Json, Readable, Table, Transaction},
    error::Result,
};
use medproof_core::identity::{Day, MemberId, ProductCode};
use serde::{Deserialize, Serialize};

#[derive(Deserialize, Serialize)]
pub(super) struct ClosedMonth {
    pub(super) close: MonthClose,
    pub(super) currency: String,
    /// The number of ledger events at the close.
    #[serde(default)]
    pub(super) log_size: u64,
}

/// A member and the first day of a month.
type MonthKey = (MemberId, Day);

/// Returns the close, if `period` is exactly one closed month.
pub(super) fn find(rows: &impl Readable, member: MemberId, period: Period) -> Result<Option<ClosedMonth>> {
    Ok(MONTHS.get(rows, &(member, period.from))?.filter(|_| Period::month_of(period.from).to == period.to))
}

/// Lists the first days of the closed months.
pub(super) fn first_days(rows: &impl Readable, member: MemberId) -> Result<Vec<Day>> {
    MONTHS.under(rows, &member).keys().map(|key| Ok(key?.1)).collect()
}

/// Lists the closed months, each with the number of ledger events at its close.
pub(super) fn log_sizes(rows: &impl Readable, member: MemberId) -> Result<Vec<(Period, u64)>> {
    MONTHS.under(rows, &member).map(|row| row.map(|((_, day), it)| (Period::month_of(day), it.log_size))).collect()
}

/// Reads the rows of a closed month.
pub(super) fn statement(rows: &impl Readable, key: MonthKey) -> Result<Statement> {
    let stored =
        ROWS.under(rows, &key).map(|row| row.map(|((_, product, size, lot), row)| ((product, (lot, size)), row)));
    stored.collect::<Result<_>>().map(Statement)
}

/// Stores a month unless it is closed already, and returns the close that counts.
pub(super) fn save(
    tx: &Transaction<'_>,
    key: MonthKey,
    month: ClosedMonth,
    statement: Statement,
) -> Result<MonthClose> {
    if let Some(earlier) = MONTHS.get(tx, &key)? {
        return Ok(earlier.close);
    }
    for ((product, (lot, size)), row) in statement.0 {
        ROWS.insert(tx, &(key, product, size, lot), &row)?;
    }
    MONTHS.insert(tx, &key, &month)?;
    Ok(month.close)
}

const MONTHS: Table<MonthKey, Json<ClosedMonth>> = Table::new("closed-month");
const ROWS: Table<(MonthKey, ProductCode, u64, String), Json<StatementRow>> = Table::new("closed-month-row");
