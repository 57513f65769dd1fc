//! The verdicts of a holder's inquiry for all purposes.

use super::Inquiry;
use crate::{plain::Verdict, verdict};
use alloc::vec::Vec;

impl Inquiry {
    /// Returns each scan's verdicts in the order of [`verdict::Purpose::ALL`], or nothing if the inquiry has no verdict.
    pub(crate) fn verdicts_by_purpose(&self) -> Vec<Vec<Verdict>> {
        let mut all = Vec::new();
        for holder in self.best.as_ref().map_or(&[][..], |(_, best)| &best.verdicts) {
            let mut verdicts = Vec::new();
            for purpose in verdict::Purpose::ALL {
                verdicts.push(Verdict::from(holder.for_purpose(purpose)));
            }
            all.push(verdicts);
        }
        all
    }
}
