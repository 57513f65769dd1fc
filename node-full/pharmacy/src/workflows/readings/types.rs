//! Requests and responses for temperature readings. Temperatures are in 0.1 °C, and times in Unix ms.

use crate::domain::{
    medicines::types::TemperatureLimits, restrictions::types::BatchReference, scanned::ItemIdentifier,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A temperature logger's file, and the items that it monitored.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReadingsImport {
    /// Scans of up to 1,000 packs, cases, pallets or batches. A batch stands for all of it that the member has,
    /// and can also be written as its product code, a space and its number.
    pub items: Vec<String>,
    /// The bytes of the file, in base64. At most 8 MB and 100,000 rows.
    pub file: String,
    /// The zone of times for which the file states none, such as `Asia/Shanghai` or `+08:00`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub zone: Option<String>,
    /// The order of day, month and year: `dmy`, `mdy` or `ymd`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dates: Option<String>,
    /// The unit of temperatures for which the file states none: `C` or `F`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<String>,
    /// The heading of the temperature column, or its number counted from 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub column: Option<String>,
    /// Ignores earlier rows. A time such as `2030-05-31 08:00`, in `zone` unless it has an offset.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since: Option<String>,
    /// Ignores later rows. Written like `since`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<String>,
}

/// The result of importing a logger's file.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ReadingsImportResult {
    /// Number of measurements that were read.
    pub measurements: usize,
    /// Number of readings that were new for at least one item. A reading spans the time between two measurements.
    pub recorded: usize,
    /// The time and the temperatures that the measurements cover.
    pub range: TemperaturePeriod,
    /// Number of rows that have a time but no valid temperature.
    pub skipped: usize,
    /// The numbers of the first 100 of those rows.
    pub skipped_rows: Vec<u32>,
    /// Number of gaps in the measurements. The temperature during a gap is unknown.
    pub gaps: usize,
    /// The total length of the gaps, in minutes.
    pub gap_minutes: u64,
    /// The items that are now in quarantine because they were outside their limits for too long.
    pub quarantined: Vec<ItemIdentifier>,
    /// The batches whose counted stock is now on hold for the same reason.
    #[serde(default)]
    pub held_batches: Vec<BatchReference>,
}

/// The lowest and highest temperature in a period.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct TemperaturePeriod {
    /// The start, in Unix ms.
    pub start_ms: u64,
    /// The end, in Unix ms.
    pub end_ms: u64,
    /// The lowest temperature, in 0.1 °C.
    pub min_decicelsius: i16,
    /// The highest temperature, in 0.1 °C.
    pub max_decicelsius: i16,
}

/// One reading of a series.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct SeriesReading {
    /// The period and its temperatures.
    #[serde(flatten)]
    pub period: TemperaturePeriod,
    /// Whether the reading is outside the item's limits.
    pub is_excursion: bool,
    /// The SSCC of the enclosing case or pallet, if the reading was recorded for that unit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sscc: Option<String>,
}

/// The readings of an item, including those of its cases and pallets while it was inside them.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ReadingSeries {
    /// The item.
    pub item: ItemIdentifier,
    /// The item's storage limits, if it has any.
    pub limits: Option<TemperatureLimits>,
    /// Number of readings on all pages.
    pub total: usize,
    /// One page of at most 10,000 readings, oldest first.
    pub readings: Vec<SeriesReading>,
    /// The periods outside the limits, from the readings on all pages.
    pub excursions: Vec<TemperaturePeriod>,
    /// The total length of the excursions, in minutes, rounded up.
    pub excursion_minutes: u64,
    /// Whether the item, or a unit around it, is in quarantine because of an excursion.
    pub is_quarantined: bool,
}
