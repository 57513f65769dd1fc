//! The lot number and expiry date in a commissioning event.
//!
//! | `itemExpirationDate` | expiry date |
//! |---|---|
//! | `2030-05-31`, `2030-05-31Z`, `2030-05-31+08:00` | the date as written |
//! | `2030-05-31T00:00:00Z`, `2030-05-31T23:59:59Z`, with or without offset | the date as written |
//! | `2030-05-30T16:00:00.000Z` in an event at `+08:00` | 31 May, the local date at the event's location |
//!
//! Both values can be in the CBV's master data namespace or in that of GS1 US Healthcare (`gs1ushc`). If an event has
//! both, they must agree.
//!
//! An event whose lot number or expiry date cannot be parsed is rejected when it is submitted. If it were accepted, no
//! lot would be created, and nobody would notice until the packs were dispensed.

use crate::{
    error::{DocumentError, Rule},
    event::{Event, EventAction, EventType},
    identifier::IdentifierTarget,
    json::Json,
    pointer::JsonPath,
    time::{UnixMicros, offset_seconds},
};
use medproof_core::identity::{Day, Lot};

/// The lot number and expiry date that an event gives for its packs.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct LotData {
    pub(crate) lot: Option<Lot>,
    pub(crate) expiry: Option<Day>,
}

impl LotData {
    /// Extracts the lot data from `event`, which is located at `path`.
    pub(crate) fn read(event: &Event<'_>, path: &JsonPath<'_>) -> Result<Self, Vec<DocumentError>> {
        let lot = value(event, path, "lotNumber", LOT, |text| Lot::new(text).ok());
        let expiry = value(event, path, "itemExpirationDate", EXPIRY, |text| parse_day(text, &event.offset));
        match (lot, expiry) {
            (Ok(lot), Ok(expiry)) => Ok(Self { lot, expiry }),
            (lot, expiry) => Err(lot.err().into_iter().chain(expiry.err()).collect()),
        }
    }

    /// Rejects an event that registers packs with invalid lot data.
    pub(crate) fn check<'a>(event: Event<'a>, path: &JsonPath<'_>) -> Result<Event<'a>, Vec<DocumentError>> {
        if registers_packs(&event) {
            Self::read(&event, path)?;
        }
        Ok(event)
    }
}

pub(crate) fn registers_packs(event: &Event<'_>) -> bool {
    event.kind == EventType::Object
        && event.action == Some(EventAction::Add)
        && event.biz_step.as_ref().is_some_and(|step| step.as_str() == "commissioning")
        && event.error.is_none()
        && event.epcs.iter().any(|epc| matches!(epc.named, IdentifierTarget::Pack(_)))
}

fn value<T: PartialEq>(
    event: &Event<'_>,
    path: &JsonPath<'_>,
    name: &str,
    expected: &str,
    read: impl Fn(&str) -> Option<T>,
) -> Result<Option<T>, DocumentError> {
    let mut found = None;
    for namespaces in [MASTER_DATA.as_slice(), US_HEALTHCARE.as_slice()] {
        let Some((parent, key, value)) = event.extension_member(namespaces, name) else { continue };
        let ilmd = path.key("ilmd");
        let field_path = if parent == Some("ilmd") { ilmd.key(key) } else { path.key(key) };
        let reject = |rule, expected: &str| DocumentError::new(&field_path, rule, expected, &value.type_name());
        let Json::Text(text) = value else { return Err(reject(Rule::Type, expected)) };
        let parsed = read(text.trim()).ok_or_else(|| reject(Rule::Form, expected))?;
        if found.as_ref().is_some_and(|first| *first != parsed) {
            return Err(reject(Rule::NotAllowed, &format!("the same value as in cbvmda:{name}")));
        }
        found = Some(parsed);
    }
    Ok(found)
}

/// Parses a date or timestamp as a day, for an event in the time zone `offset`.
fn parse_day(text: &str, offset: &str) -> Option<Day> {
    let (date, time) = text.split_at_checked("2030-05-31".len())?;
    let midnight = UnixMicros::read(&[date, "T00:00:00Z"].concat())?.unix_micros();
    if time.is_empty() || offset_seconds(time).is_some() {
        return day_from_micros(midnight);
    }
    let written = UnixMicros::read(text);
    let moment = UnixMicros::read_assuming_utc(text)?;
    if DAY_ENDS.iter().any(|end| time.starts_with(end)) {
        return day_from_micros(midnight);
    }
    let shift = if written.is_some() { offset_seconds(offset)? * 1_000_000 } else { 0 };
    day_from_micros(moment.unix_micros() + shift)
}

fn day_from_micros(local: i64) -> Option<Day> {
    u32::try_from(local.div_euclid(86_400_000_000)).ok().map(Day)
}

/// Times of day that some senders add to a plain date. With these, the date is used as written.
const DAY_ENDS: [&str; 2] = ["T00:00:00", "T23:59:59"];

const LOT: &str = "text of 1 to 20 characters, such as \"L1\"";

const EXPIRY: &str = "a date such as 2030-05-31";

/// Master data namespaces: the CBV's, including its EPCIS 1.x form, and the GS1 Web Vocabulary's.
pub(crate) const MASTER_DATA: [&str; 4] =
    ["urn:epcglobal:cbv:mda:", "urn:epcglobal:cbv:mda", "https://ref.gs1.org/voc/", "https://gs1.org/voc/"];

/// The namespace of GS1 US Healthcare, which partners under the US supply chain law use.
const US_HEALTHCARE: [&str; 2] = ["http://epcis.gs1us.org/hc/ns", "http://epcis.gs1us.org/hc/ns/"];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_the_intended_expiry_date() {
        let last_of_may = Day::from_date(2030, 5, 31);
        for (text, offset) in [
            ("2030-05-31", "+08:00"),
            ("2030-05-31Z", "-05:00"),
            ("2030-05-31+14:00", "-05:00"),
            ("2030-05-30T16:00:00.000Z", "+08:00"),
            ("2030-05-31T15:59:59.999Z", "+08:00"),
            ("2030-05-31T00:00:00+08:00", "+08:00"),
            ("2030-05-31T00:00:00.000Z", "-05:00"),
            ("2030-05-31T05:00:00Z", "-05:00"),
            ("2030-05-31T23:59:59Z", "+08:00"),
            ("2030-05-31T00:00:00", "-05:00"),
            ("2030-05-31T12:00:00", "-05:00"),
        ] {
            assert_eq!(parse_day(text, offset), last_of_may, "{text} {offset}");
        }
        for text in
            ["300531", "31.05.2030", "2030-05", "2030-02-30", "2030-05-31T25:00:00Z", "2030-05-31 ", "05/31/2030"]
        {
            assert_eq!(parse_day(text, "+08:00"), None, "{text}");
        }
    }
}
