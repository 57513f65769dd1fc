//! Event kind 1200: temperature readings (`docs/reference/events.md` section 7).

use crate::{
    body::{
        EventItems,
        field::{BodyField, ListEntry, fields},
    },
    check::ItemRequirements,
    context::ExecutionContext,
    exposure, hold,
    item::{ItemLeaf, ItemWorkingCopy},
    refusal::{ExecutionError, Rule, refuse, require},
    table::ItemColumn,
};
use medproof_core::{
    encoding::{DecodeError, Reader},
    header::UnixMillis,
    leaf::{ExcursionInterval, HoldFlags, StorageLimits},
};

fields! {
    /// Temperature readings for outermost units and loose packs.
    Reading {
        /// The monitored items.
        items: EventItems,
        /// The measured temperatures, 1 to 1,000.
        temperatures: Vec<TemperatureRangeOverTime>,
    }
}

/// The lowest and highest temperature in a span of time. Encoded as start u64 ‖ end u64 ‖ lowest i16 ‖ highest i16.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::exhaustive_structs, reason = "a span has two ends and two temperatures")]
pub struct TemperatureRangeOverTime {
    /// The inclusive start of the span.
    pub start: UnixMillis,
    /// The exclusive end, which must be after the start.
    pub end: UnixMillis,
    /// Lowest temperature, in 0.1 °C.
    pub lowest_decicelsius: i16,
    /// Highest temperature, in 0.1 °C; not below the lowest.
    pub highest_decicelsius: i16,
}

impl TemperatureRangeOverTime {
    /// Returns true if either temperature is outside the limits.
    pub const fn is_out_of_range(&self, limits: &StorageLimits) -> bool {
        self.lowest_decicelsius < limits.min_decicelsius || self.highest_decicelsius > limits.max_decicelsius
    }
}

impl BodyField for TemperatureRangeOverTime {
    fn put(&self, out: &mut Vec<u8>) {
        self.start.put(out);
        self.end.put(out);
        out.extend_from_slice(&self.lowest_decicelsius.to_be_bytes());
        out.extend_from_slice(&self.highest_decicelsius.to_be_bytes());
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let (start, end) = (BodyField::get(reader)?, BodyField::get(reader)?);
        let (lowest_decicelsius, highest_decicelsius) = (reader.i16()?, reader.i16()?);
        let fits = start < end && lowest_decicelsius <= highest_decicelsius;
        if fits { Ok(Self { start, end, lowest_decicelsius, highest_decicelsius }) } else { Err(DecodeError::Value) }
    }
}

impl ListEntry for TemperatureRangeOverTime {
    const MIN_LEN_BYTES: usize = 20;
    const MAX_COUNT: usize = 1_000;

    fn before(&self, other: &Self) -> bool {
        self < other
    }
}

pub(crate) fn apply_reading(context: &mut ExecutionContext<'_, '_>, fields: &Reading) -> Result<(), ExecutionError> {
    let is_past = fields.temperatures.iter().all(|reading| reading.end <= context.now);
    require(is_past, Rule::ReadingFuture)?;
    let check = ItemRequirements::new(ItemColumn::Reading, fields.items.capacity);
    let mut excursions = ExcursionCache { readings: &fields.temperatures, cached: None };
    context.for_each_checked(&fields.items, check, |context, item| update_exposure(context, item, &mut excursions))
}

/// A cache of the out-of-range intervals, computed for the most recently used storage limits. The items in one event
/// usually have the same limits.
struct ExcursionCache<'r> {
    readings: &'r [TemperatureRangeOverTime],
    cached: Option<(StorageLimits, Vec<ExcursionInterval>)>,
}

impl ExcursionCache<'_> {
    fn intervals(&mut self, limits: StorageLimits) -> &[ExcursionInterval] {
        let readings = self.readings;
        if self.cached.as_ref().is_some_and(|(known, _)| *known != limits) {
            self.cached = None;
        }
        let (_, intervals) = self.cached.get_or_insert_with(|| {
            let excursions = readings.iter().filter(|reading| reading.is_out_of_range(&limits));
            (limits, excursions.map(|reading| ExcursionInterval { start: reading.start, end: reading.end }).collect())
        });
        intervals
    }
}

/// Merges the readings into the item's exposure. If the exposure is unchanged, the event is not appended to the item's
/// custody chain.
fn update_exposure(
    context: &mut ExecutionContext<'_, '_>,
    mut item: ItemWorkingCopy,
    excursions: &mut ExcursionCache<'_>,
) -> Result<(), ExecutionError> {
    let Some(limits) = limits(context, &item)? else { return refuse(Rule::ReadingNoLimits) };
    let before = context.exposure_with_inherited(&item)?;
    let after = exposure::with_readings(before.as_ref(), excursions.intervals(limits));
    let Some(after) = after.filter(|after| Some(after) != before.as_ref()) else { return Ok(()) };
    context.leave_dissolved_unit(&mut item)?;
    if exposure::exceeds_limits(&after, &limits) {
        item.set_holds(hold::bits(item.prior) | HoldFlags::EXCURSION, context.today);
    }
    let path = context.exposure_path(&item.leaf);
    context.put_exposure(item.leaf.name(), path, after);
    context.write_item(item);
    Ok(())
}

/// Returns the storage limits of a unit, or of a pack's product.
fn limits(
    context: &mut ExecutionContext<'_, '_>,
    item: &ItemWorkingCopy,
) -> Result<Option<StorageLimits>, ExecutionError> {
    match &item.leaf {
        ItemLeaf::Unit { leaf, .. } => Ok(leaf.limits),
        ItemLeaf::Pack { pack, .. } => Ok(context.product(&pack.product)?.limits),
    }
}
