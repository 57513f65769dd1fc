//! The ways in which a recorded response changes only because time has passed.

use super::{answers::without, read};
use medproof_basics::clock::{Clock, day_of, format_day};
use medproof_core::identity::Day;
use serde_json::{Value, json};
use std::path::Path;

/// An order without a delivery date is overdue after this many days.
const DELIVERY_DAYS: u32 = 14;

/// Returns the request that selects today what `path` selected on the day of the recording.
pub(super) fn request(release: &Path, path: &str, before: &Value) -> String {
    let has_lapsed = |lines: &Vec<Value>| lines.iter().any(|line| is_reached(&line["valid_until"], 0));
    if path == "/v1/stock/transfers" && release.ends_with("released-pharmacy/ebfe16b") {
        // The default period is the current month.
        format!("{path}?from=2026-12-01&to=2026-12-31")
    } else if before["lines"].as_array().is_some_and(has_lapsed) && !path.contains("all=true") {
        // By default, only open prescriptions are listed.
        format!("{path}&all=true")
    } else {
        path.to_owned()
    }
}

/// Changes a recorded response to the one that is expected today.
pub(super) fn expected_today(release: &Path, path: &str, mut json: Value) -> Value {
    match path.split('?').next().unwrap_or(path) {
        "/v1/stock/counted" => remove_if_expired(&mut json["balances"], &["is_usable", "state"]),
        "/v1/stock/lines" => remove_if_expired(&mut json["lines"], &["usable", "unusable"]),
        "/v1/prescriptions" => {
            for line in rows(&mut json["lines"]) {
                if line["state"] == "open" && is_reached(&line["valid_until"], 1) {
                    line["state"] = json!("expired");
                }
            }
        }
        "/v1/purchase-orders" => {
            for order in rows(&mut json["orders"]) {
                let is_due = is_reached(&order["delivery_date"], 0) || is_reached(&order["day"], DELIVERY_DAYS);
                let is_outstanding = rows(&mut order["lines"]).iter().any(|line| line["outstanding"] != 0);
                if is_due && is_outstanding {
                    *order = without(order.take(), &["is_overdue"]);
                }
            }
        }
        "/v1/recalls/reports" => {
            // A report is listed until its batch expires.
            let mut stock: Value = serde_json::from_str(&read(release, "answers/v1-stock-lines.json")).expect("JSON");
            for line in rows(&mut stock["lines"]).iter().filter(|line| is_reached(&line["expiry"], 1)) {
                rows(&mut json["reports"]).retain(|it| it["product"] != line["product"] || it["lot"] != line["lot"]);
            }
        }
        _ => {}
    }
    json
}

fn remove_if_expired(list: &mut Value, fields: &[&str]) {
    for row in rows(list).iter_mut().filter(|row| is_reached(&row["expiry"], 1)) {
        *row = without(row.take(), fields);
    }
}

/// Returns true if `date` was at least `days` ago.
fn is_reached(date: &Value, days: u32) -> bool {
    let limit = format_day(Day(day_of(Clock::wall().now()).0 - days));
    date.as_str().is_some_and(|date| date <= limit.as_str())
}

fn rows(list: &mut Value) -> &mut Vec<Value> {
    list.as_array_mut().expect("a list")
}
