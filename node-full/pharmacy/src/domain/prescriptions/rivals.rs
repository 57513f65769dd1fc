//! Finds an order that a line with another medicine may have changed or stopped. Some systems give all lines of a
//! prescription one identifier, so a shared one alone says nothing.

use super::orders::{Line, Order, Orders};
use medproof_basics::error::Result;
use medproof_records::MedicationOrder;

impl Orders<'_> {
    /// Returns true if another order under the line's number may be a later version of it, or an earlier one
    /// that has supplied its substance.
    pub(super) fn has_rival(&self, order: &Order<'_>, line: &Line<'_>) -> Result<bool> {
        for other in self.with_number_of(line) {
            for rival in other.in_force().filter(|rival| !rival.coverage.has_medicine_of(&line.coverage)) {
                let is_supplied = !other.fills.is_empty() && !other.is_replaced && has_same_substance(line, rival)?;
                let is_retyped = rival.is_void() || (!other.stopped.is_empty() && other.received() < order.received());
                let is_former = (rival.is_typed() && line.has_replaced_medicine())
                    || was(&line.request.order, &rival.request.order);
                if self.is_rival((order, line), (other, rival))?
                    || (is_former && !other.fills.is_empty())
                    || (is_supplied && (is_retyped || self.is_rival((other, rival), (order, line))?))
                {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// Returns the reason for a stop by staff that may be about the line's substance, under another strength or code.
    pub(super) fn related_stop(&self, order: &Order<'_>, line: &Line<'_>) -> Result<Option<String>> {
        let new = &line.request.order;
        let is_version = |it: &Line<'_>| !it.request.order.identity.is_other_line(&new.identity);
        let versions = self.with_number_of(line).filter(|other| other.in_force().any(is_version));
        for other in versions.chain(self.predecessors(order)) {
            let Some(stop) = other.stopped.iter().find_map(|it| it.stop.as_ref()) else {
                continue;
            };
            for stopped in other.in_force() {
                if compare_substances(line, stopped)? != Some(false) {
                    return Ok(Some(stop.reason.clone()));
                }
            }
        }
        // Only the numbers of the prescriber's system prove that a line is not a stopped one again.
        let mut alike = with_substance(self.all.iter().filter(|it| !it.stopped.is_empty()), line)?;
        let earlier = self.predecessors(order);
        let lineage =
            || earlier.iter().flat_map(|it| &it.copies).chain(&order.copies).filter(|it| !it.is_superseded_paper());
        alike.retain(|(it, other)| {
            (!(line.has_sent_number() && other.has_sent_number()) && self.is_current(it, other))
                || lineage().any(|own| self.may_be_copies(own, other))
        });
        Ok(alike.iter().flat_map(|(it, _)| &it.stopped).find_map(|it| Some(it.stop.as_ref()?.reason.clone())))
    }

    /// Returns true if a voided line has supplied the substance, and no earlier order has taken that line's place.
    pub(super) fn may_replace_void(&self, order: &Order<'_>, line: &Line<'_>) -> Result<bool> {
        let supplied = self.all.iter().filter(|it| !it.fills.is_empty() && it.in_force().any(Line::is_void));
        for (void, mistyped) in with_substance(supplied, line)? {
            // A retyped line may correct the date too.
            if !line.is_typed() && !self.is_current(void, mistyped) {
                continue;
            }
            let between = self.all.iter().filter(|it| (void.received()..order.received()).contains(&it.received()));
            let replaces = |it: &Line<'_>| {
                it.request.order.status == "active"
                    && !it.coverage.products.is_empty()
                    && (it.is_typed() || !line.is_typed())
            };
            if !with_substance(between, line)?.iter().any(|(_, it)| replaces(it)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn is_current(&self, order: &Order<'_>, line: &Line<'_>) -> bool {
        !self.validity.has_expired(&line.request.order, order.received())
    }

    fn is_rival(
        &self,
        (order, line): (&Order<'_>, &Line<'_>),
        (other, rival): (&Order<'_>, &Line<'_>),
    ) -> Result<bool> {
        let (old, new) = (&line.request.order, &rival.request.order);
        let is_related = other.is_replaced || old.identity.based_on != new.identity.based_on;
        // The system that sent this number has no such line, or no longer.
        let is_known = !rival.coverage.products.is_empty() || rival.has_replaced_medicine();
        if line.is_typed() && !rival.is_typed() && !new.is_reported && is_known {
            return Ok(true);
        }
        if new.identity.is_typed || is_related || old.identity.is_other_line(&new.identity) || was(old, new) {
            return Ok(false);
        }
        if was(new, old) || (rival.coverage.products.is_empty() && (new.has_ended() || new.status == "on-hold")) {
            return Ok(true);
        }
        let has_substance = has_same_substance(line, rival)?;
        if old.identity.is_typed || old.identity.identifiers.is_empty() {
            return Ok(old.identity.is_typed && has_substance);
        }
        let first = other.copies.first().map_or(new, |copy| &copy.request.order);
        let stated = [(&old.identity.updated, &first.identity.updated), (&old.authored, &first.authored)];
        let stated = stated.into_iter().find_map(|(old, new)| self.validity.gap_ms(old.as_deref()?, new.as_deref()?));
        let gap_ms = stated.unwrap_or_else(|| other.received().0.cast_signed() - order.received().0.cast_signed());
        let updates = old.identity.updates.stated_ms.zip(first.identity.updates.stated_ms);
        let gap_ms =
            updates.filter(|_| first.identity.updated.is_some()).map_or(gap_ms, |(old, new)| gap_ms.max(new - old));
        Ok(gap_ms >= MIN_GAP_MS || (gap_ms > 0 && (has_substance || old.identity.has_group)))
    }
}

/// Selects the lines in force that have the substance of `line`, or are unmapped and may have it.
pub(super) fn with_substance<'o, 'a>(
    orders: impl Iterator<Item = &'o Order<'a>>,
    line: &Line<'_>,
) -> Result<Vec<(&'o Order<'a>, &'o Line<'a>)>> {
    let mut found = Vec::new();
    for order in orders.filter(|it| it.is_order()) {
        for other in order.in_force() {
            let is_alike = other.coverage.has_medicine_of(&line.coverage)
                || compare_substances(line, other)?.unwrap_or(other.coverage.products.is_empty());
            found.extend(is_alike.then_some((order, other)));
        }
    }
    Ok(found)
}

/// Returns true if `one` had the medicine of `other` before an update.
fn was(one: &MedicationOrder, other: &MedicationOrder) -> bool {
    other.codings.iter().any(|it| one.identity.earlier_codes.contains(&it.code))
}

pub(super) fn has_same_substance(line: &Line<'_>, rival: &Line<'_>) -> Result<bool> {
    Ok(compare_substances(line, rival)? == Some(true))
}

/// Tells whether two lines have one substance, or returns `None` if their names cannot be compared.
fn compare_substances(line: &Line<'_>, rival: &Line<'_>) -> Result<Option<bool>> {
    let names: Vec<_> =
        rival.coverage.medicines()?.iter().map(|it| it.name()).chain(rival.request.order.name.clone()).collect();
    Ok(line
        .coverage
        .medicines()?
        .iter()
        .flat_map(|own| names.iter().filter_map(|name| own.has_substance_of(name)))
        .max())
}

/// The time after which a line is no longer part of the same prescription's first message.
pub(super) const MIN_GAP_MS: i64 = 60_000;
