//! The reasons why a line cannot be filled or compared, whatever the quantity. The check and the list both use them.

use super::{
    likeness::Medicine,
    orders::{Line, Order, Orders},
    types::{Cause, LineState},
};
use medproof_basics::error::Result;
use medproof_records::ATC;

/// The way in which a prohibition bears on a medicine.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Prohibition {
    Certain,
    Possible,
}

impl<'a> Orders<'a> {
    /// Returns the reason why a line is not open.
    pub(super) fn closure(&self, order: &Order<'_>, line: &Line<'_>) -> Option<Cause> {
        if let Some(stop) = order.stopped.iter().find_map(|it| it.stop.as_ref()) {
            return Some(("invalid.prescription-staff-stop", stop.reason.clone()));
        }
        let key = match self.state(order, line) {
            LineState::Open => return None,
            LineState::Expired => "invalid.prescription-expired",
            LineState::NotStarted => "invalid.prescription-not-started",
            _ if order.is_replaced => "invalid.prescription-replaced",
            _ if !line.is_in_force => "invalid.prescription-copy",
            _ => "invalid.prescription-stopped",
        };
        Some((key, String::new()))
    }

    /// Returns the reason why an open line cannot be trusted to allow a dispensing.
    pub(super) fn doubt(&self, order: &Order<'a>, line: &Line<'_>) -> Result<Option<Cause>> {
        if let Some(reason) = self.related_stop(order, line)? {
            return Ok(Some(("invalid.prescription-related-stop", reason)));
        }
        let terms = &line.request.order;
        let doubts = [
            (terms.has_modifier, "invalid.prescription-modifier"),
            (terms.unread.is_some(), "invalid.prescription-unread"),
            (terms.is_reported, "invalid.prescription-reported"),
            (self.may_replace_void(order, line)?, "invalid.prescription-void"),
            (self.has_possible_copy(line)?, "invalid.prescription-unnumbered"),
            (self.has_rival(order, line)?, "invalid.prescription-rival"),
            (self.is_outdated(order, line), "invalid.prescription-parent"),
            (order.is_doubtful, "invalid.prescription-reopened"),
            (self.validity.may_be_over(terms, order.received()), "invalid.prescription-course"),
        ];
        Ok(doubts
            .into_iter()
            .find(|(applies, _)| *applies)
            .map(|(_, key)| (key, terms.unread.clone().unwrap_or_default())))
    }

    /// Returns true if a derived order's parent has another medicine, or another dosage that may be the newer one.
    fn is_outdated(&self, order: &Order<'a>, line: &Line<'_>) -> bool {
        self.parents(order).any(|(parent, limit)| {
            let terms = &limit.request.order;
            let written = line.request.order.authored.as_ref().zip(terms.authored.as_ref());
            let gap_ms = written.and_then(|(own, parent)| self.validity.gap_ms(own, parent));
            let is_changed = parent.has_other_terms(limit) || gap_ms.is_some_and(|gap| gap > 0);
            !limit.coverage.has_medicine_of(&line.coverage) || (is_changed && terms.dosage != line.request.order.dosage)
        })
    }

    /// Finds the strongest prohibition of a medicine.
    pub(super) fn prohibition(&self, medicine: &Medicine) -> Result<Option<(Prohibition, &Line<'a>)>> {
        let mut found = Vec::new();
        for line in self.prohibitions() {
            found.extend(self.bearing(line, medicine)?.map(|bearing| (bearing, line)));
        }
        Ok(found.into_iter().min_by_key(|(bearing, _)| *bearing))
    }

    fn bearing(&self, line: &Line<'_>, medicine: &Medicine) -> Result<Option<Prohibition>> {
        let atc = medicine.info.atc.to_uppercase();
        let classes: Vec<_> = line.request.order.codings.iter().filter(|it| it.system == ATC).collect();
        if line.coverage.covers(&medicine.code) || classes.iter().any(|it| atc.starts_with(&it.code.to_uppercase())) {
            return Ok(Some(Prohibition::Certain));
        }
        let forbidden = line.coverage.medicines()?;
        let is_other_class = !classes.is_empty() && atc.len() == ATC_LEN;
        // An allergy also rules out other makers and strengths, and whatever may replace the medicine.
        let is_related = |other: &Medicine| {
            let mut orders = self.all.iter().flat_map(Order::in_force);
            (medicine.has_substance_of(&other.name()) != Some(false) && !is_other_class)
                || (atc.len() == ATC_LEN && other.info.atc.eq_ignore_ascii_case(&atc))
                || orders.any(|it| it.coverage.covers(&medicine.code) && it.coverage.covers(&other.code))
        };
        let is_unknown = forbidden.is_empty() && !is_other_class;
        Ok((is_unknown || forbidden.iter().any(is_related)).then_some(Prohibition::Possible))
    }
}

/// The length of the ATC code of one substance.
const ATC_LEN: usize = 7;
