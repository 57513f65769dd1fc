//! Reads the limits of a `MedicationRequest` beside its total: the size of a fill, the course, and substitutes.

use super::wording::{codings, text};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The limits of an order that is dispensed in several fills. Quantities have the order's unit.
#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[non_exhaustive]
pub struct FillLimits {
    /// The quantity of the first fill.
    pub first: f64,
    /// The quantity of each later fill.
    pub later: f64,
    /// The minimum time between two fills, in seconds.
    pub interval_s: Option<f64>,
}

/// The time of one dosage. Dates are FHIR `dateTime` values.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[non_exhaustive]
pub struct Course {
    /// Its start.
    pub start: Option<String>,
    /// Its end.
    pub end: Option<String>,
    /// Its greatest length in seconds, if it has no dates.
    pub length_s: Option<f64>,
}

/// Reads the fills of `dispenseRequest`. The error is the element that cannot be evaluated.
pub(super) fn fills(request: &Value) -> Result<Option<FillLimits>, &'static str> {
    let Some(dispense) = request.get("dispenseRequest") else { return Ok(None) };
    let quantity = dispense.get("quantity");
    let later = quantity.and_then(|it| it.get("value")?.as_f64());
    let read_first = |initial: &Value| {
        let first = initial.get("quantity")?;
        let mut units = ["unit", "code"].into_iter().filter_map(|name| first.get(name).zip(quantity?.get(name)));
        let has_unit = units.next().is_some_and(|(one, other)| one == other) && first.get("comparator").is_none();
        first.get("value")?.as_f64().filter(|value| has_unit && *value > 0.0)
    };
    let first =
        dispense.get("initialFill").map(|it| read_first(it).ok_or("dispenseRequest.initialFill")).transpose()?;
    let read_interval = |it| later.and(seconds(it)).ok_or("dispenseRequest.dispenseInterval");
    let interval_s = dispense.get("dispenseInterval").map(read_interval).transpose()?;
    let has_repeats = dispense.get("numberOfRepeatsAllowed").is_some_and(|count| count != 0);
    let limits = |later| FillLimits { first: first.unwrap_or(later), later, interval_s };
    Ok(later.filter(|_| has_repeats || first.is_some()).map(limits))
}

/// Reads the time of each dosage that has a timing. The error is the element that cannot be evaluated.
pub(super) fn courses(request: &Value) -> Result<Vec<Course>, &'static str> {
    let Some(dosages) = request.get("dosageInstruction") else { return Ok(Vec::new()) };
    let timings = items(dosages).iter().filter_map(|dosage| dosage.get("timing"));
    timings.map(|timing| course(timing).ok_or("dosageInstruction.timing")).collect()
}

fn course(timing: &Value) -> Option<Course> {
    let repeat = timing.as_object()?.get("repeat").map_or(Some(None), |repeat| repeat.as_object().map(Some))?;
    let element = |name| repeat?.get(name);
    if let Some(period) = element("boundsPeriod") {
        let is_known = |name: &String| matches!(name.trim_start_matches('_'), "start" | "end" | "id" | "extension");
        let [start, end] = ["start", "end"].map(|name| period.get(name).and_then(text));
        return period.as_object()?.keys().all(is_known).then_some(Course { start, end, length_s: None });
    }
    let events = timing.get("event").map_or(&[][..], items);
    let days = || events.iter().filter_map(|time| time.as_str()?.split('T').next()).map(str::to_owned);
    let length = element("boundsDuration").or_else(|| element("boundsRange")?.get("high"));
    // Beside a frequency, an event is the first dose.
    let is_repeated = element("period").or(length).or_else(|| timing.get("code")).is_some();
    let length_s = length.map_or(Some(None), |length| seconds(length).map(Some))?;
    Some(Course { start: days().min(), end: days().max().filter(|_| !is_repeated), length_s })
}

/// Returns whether another product is allowed, or `None` if the request says so in an unknown way.
pub(super) fn allows_substitution(request: &Value) -> Option<bool> {
    let Some(substitution) = request.get("substitution") else { return Some(true) };
    let Some(concept) = substitution.get("allowedCodeableConcept") else {
        return substitution.get("allowedBoolean")?.as_bool();
    };
    let code = |coding: &Value| coding.get("code").and_then(text).unwrap_or_default();
    if codings(concept).any(|coding| code(coding) == "N") {
        return Some(false);
    }
    let is_standard = |it: &&Value| it.get("system").and_then(text).is_some_and(|it| it.ends_with("AdminSubstitution"));
    codings(concept).filter(is_standard).any(|coding| SUBSTITUTIONS.contains(&code(coding).as_str())).then_some(true)
}

/// Returns the entries of a list. Some systems leave out the brackets around a single one.
pub(super) fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice)
}

fn seconds(duration: &Value) -> Option<f64> {
    let unit = duration.get("code").or_else(|| duration.get("unit"))?.as_str()?.to_lowercase();
    let (_, length) = TIME_UNITS.iter().find(|(names, _)| names.split(' ').any(|name| name == unit))?;
    Some(duration.get("value")?.as_f64()? * length).filter(|seconds| (0.0..=MAX_SECONDS).contains(seconds))
}

/// The codes of HL7's `ActSubstanceAdminSubstitutionCode` that allow a substitute.
const SUBSTITUTIONS: [&str; 8] = ["E", "EC", "BC", "G", "TE", "TB", "TG", "F"];
const TIME_UNITS: [(&str, f64); 6] = [
    ("min minute minutes 分钟", 60.0),
    ("h hour hours 小时", 3_600.0),
    ("d day days 天 日", 86_400.0),
    ("wk week weeks 周", 7.0 * 86_400.0),
    ("mo month months 月", 30.0 * 86_400.0),
    ("a year years 年", 365.0 * 86_400.0),
];
const MAX_SECONDS: f64 = 100.0 * 365.0 * 86_400.0;
