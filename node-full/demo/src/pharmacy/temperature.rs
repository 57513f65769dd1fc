//! The temperature curves of cooled deliveries.

use crate::region::SeededRng;
use medproof_core::header::UnixMillis;
use medproof_rules::body::TemperatureRangeOverTime;

/// Returns a logger's half-hourly readings for the 24 hours of transport before `end`. If `is_too_warm`, the cooling
/// fails after eight hours: the case passes 8 °C two hours later, and is still warm on arrival.
pub(super) fn transport(order: usize, end: UnixMillis, is_too_warm: bool) -> Vec<TemperatureRangeOverTime> {
    let mut rng = SeededRng::new(&format!("logger {order}"));
    let mut decicelsius = 38 + rng.below(15) as i16;
    let reading = |number: u64| {
        let target = if is_too_warm && number >= READINGS / 3 { 165 } else { 35 + rng.below(35) as i16 };
        let before = decicelsius;
        decicelsius += (target - decicelsius) / 10 + rng.below(5) as i16 - 2;
        let start = end.0 - (READINGS - number) * INTERVAL_MS;
        TemperatureRangeOverTime {
            start: UnixMillis(start),
            end: UnixMillis(start + INTERVAL_MS),
            lowest_decicelsius: before.min(decicelsius),
            highest_decicelsius: before.max(decicelsius),
        }
    };
    (0..READINGS).map(reading).collect()
}

const READINGS: u64 = 48;
const INTERVAL_MS: u64 = 30 * 60_000;
