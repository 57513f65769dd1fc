//! Moves the simulated clock through the demo year.

use crate::{
    pharmacy::Pharmacy,
    region::demo_error,
    year::{DAY_MS, DemoYearGenerator},
};
use medproof_basics::error::Result;
use medproof_core::header::UnixMillis;

/// The demo year's calendar. It keeps the pharmacy's daily work in step with the events of the regional lots.
pub(crate) struct Calendar<'a> {
    pub(crate) year: &'a DemoYearGenerator,
    pub(crate) pharmacy: Option<Pharmacy<'a>>,
    /// Receives the current day and the number of days.
    pub(crate) progress: &'a (dyn Fn(usize, usize) + Sync),
}

impl<'a> Calendar<'a> {
    /// Moves on to `day` days after the start.
    pub(crate) async fn go_to(&mut self, day: u64) -> Result {
        let begin_ms = self.year.begin_ms;
        for passed in self.year.node.clock().now().0.saturating_sub(begin_ms) / DAY_MS..=day {
            if let Some(pharmacy) = &mut self.pharmacy {
                pharmacy.run_until(UnixMillis(begin_ms + passed * DAY_MS)).await?;
            }
            (self.progress)(passed as usize, DAYS as usize);
        }
        self.year.advance_clock(UnixMillis(begin_ms + day * DAY_MS));
        Ok(())
    }

    /// Moves on to `day`, and returns the pharmacy.
    pub(crate) async fn pharmacy_on(&mut self, day: u64) -> Result<&Pharmacy<'a>> {
        self.go_to(day).await?;
        self.pharmacy.as_ref().ok_or_else(demo_error)
    }

    /// Carries out the pharmacy's remaining work.
    pub(crate) async fn finish(self) -> Result {
        if let Some(pharmacy) = self.pharmacy {
            pharmacy.finish().await?;
        }
        (self.progress)(DAYS as usize, DAYS as usize);
        Ok(())
    }
}

const DAYS: u64 = 365;
