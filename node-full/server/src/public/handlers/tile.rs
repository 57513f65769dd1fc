//! The event log as tiles (C2SP tlog-tiles), with its head as a signed note (C2SP tlog-checkpoint).
//!
//! Tiles hold log entries and their hashes. An entry reveals the event kind, the day and the role.

use crate::http::{app_state::SharedState, response};
use axum::{
    extract::{Path, State},
    response::Response,
};
use medproof_basics::code::Code;
use medproof_pharmacy::queries::public::service::tiles;
use medproof_platform::api::problem::Problem;

/// Returns the log's checkpoint with the witnesses' signatures.
pub(crate) async fn checkpoint(State(app): State<SharedState>) -> Result<Response, Problem> {
    Ok(response::bytes(app.witnesses.checkpoint()?.to_string().into_bytes(), TEXT))
}

/// Returns a hash tile (`<level>/<index>`) or an entry tile (`entries/<index>`). Partial tiles end in `.p/<width>`.
pub(crate) async fn tile(State(app): State<SharedState>, Path(path): Path<String>) -> Result<Response, Problem> {
    let absent = || Problem::new(Code::RequestNotFound);
    let (level, rest) = path.split_once('/').ok_or_else(absent)?;
    let (index, width) = parse_index(rest).ok_or_else(absent)?;
    let bytes = match level {
        "entries" => tiles::entries(&app.node, index, width)?,
        level => tiles::hashes(&app.node, level.parse().map_err(|_| absent())?, index, width)?,
    };
    // Tiles are immutable.
    Ok(response::cacheable_for(ONE_YEAR_S, response::bytes(bytes, "application/octet-stream")))
}

/// Parses a tile's index and width: groups of three digits, all but the last prefixed with `x`, then `.p/<width>` for a
/// partial tile.
fn parse_index(text: &str) -> Option<(u64, u16)> {
    let (index, width) = match text.split_once(".p/") {
        Some((index, width)) => (index, width.parse().ok().filter(|width| (1..256).contains(width))?),
        None => (text, 256),
    };
    let groups: Vec<&str> = index.split('/').collect();
    let (last, before) = groups.split_last()?;
    let digits = |group: &str| {
        (group.len() == 3 && group.bytes().all(|digit| digit.is_ascii_digit()))
            .then(|| group.parse::<u64>().ok())
            .flatten()
    };
    let mut number = 0_u64;
    for group in before {
        number = number.checked_mul(1_000)?.checked_add(digits(group.strip_prefix('x')?)?)?;
    }
    Some((number.checked_mul(1_000)?.checked_add(digits(last)?)?, width))
}

const TEXT: &str = "text/plain; charset=utf-8";
const ONE_YEAR_S: u32 = 31_536_000;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_tile_indexes_per_the_specification() {
        assert_eq!(parse_index("000"), Some((0, 256)));
        assert_eq!(parse_index("x001/x234/067"), Some((1_234_067, 256)));
        assert_eq!(parse_index("x001/234.p/7"), Some((1_234, 7)));
        for wrong in ["", "1", "1234", "001/234", "x001", "000.p/0", "000.p/256", "000.p/x", "+01", "x001/x"] {
            assert_eq!(parse_index(wrong), None, "{wrong}");
        }
    }
}
