//! Finds lines that may be one prescription, although a number is missing or mistyped.

use super::{
    orders::{Line, Order, Orders},
    rivals::{MIN_GAP_MS, has_same_substance, with_substance},
};
use medproof_basics::error::Result;
use medproof_core::coverage::narrow;
use medproof_records::MedicationOrder;

impl Orders<'_> {
    /// Returns true if the line may be a copy of another order that is supplied, changed or ended, or that outranks it.
    pub(super) fn has_possible_copy(&self, line: &Line<'_>) -> Result<bool> {
        let is_candidate = |it: &&Order<'_>| {
            it.is_order() && !it.has(line.request.id) && it.copies.iter().any(|other| self.may_be_copies(line, other))
        };
        let others = || self.all.iter().filter(is_candidate);
        // The medicine that an update has replaced may have been the other line's.
        if self.may_be_replaced(line)
            || others().any(|it| {
                it.in_force().any(Line::has_replaced_medicine) || (line.has_replaced_medicine() && !it.fills.is_empty())
            })
        {
            return Ok(true);
        }
        for (order, other) in with_substance(others(), line)? {
            let terms = &other.request.order;
            let (arrival_ms, gap_ms) = self.gaps_ms(line, other);
            let is_second_line =
                terms.dosage != line.request.order.dosage || !line.coverage.has_medicine_of(&other.coverage);
            let is_one_message =
                is_second_line && terms.number == line.request.order.number && arrival_ms.max(gap_ms) < MIN_GAP_MS;
            let is_amendment =
                order.received() > line.request.received && order.has_other_terms(line) && !is_one_message;
            let is_known = !other.coverage.products.is_empty() || has_same_substance(line, other)?;
            let outranks = (line.is_typed() || is_amendment) && is_known;
            let is_changed = terms.status != "active" || order.is_replaced || order.has_other_terms(other);
            if !order.fills.is_empty() || (!other.is_typed() && (outranks || is_changed)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns true if an order replaces one that never arrived, and the typed line may be that one.
    fn may_be_replaced(&self, line: &Line<'_>) -> bool {
        let own = line.request.order.number.as_deref().map(number_core);
        let orders = self.all.iter().filter(|it| line.is_typed() && it.is_order() && self.predecessors(it).is_empty());
        orders.flat_map(Order::in_force).any(|other| {
            let is_meant = |key: &String| match &own {
                Some(own) => may_be_mistyped(own, &number_core(key)),
                None => self.may_be_copies(line, other),
            };
            other.request.order.identity.replaces.iter().any(is_meant)
        })
    }

    /// Returns how much later `other` arrived, and how much later it was written.
    fn gaps_ms(&self, line: &Line<'_>, other: &Line<'_>) -> (i64, i64) {
        let arrival_ms = other.request.received.0.cast_signed() - line.request.received.0.cast_signed();
        let written = line.request.order.authored.as_deref().zip(other.request.order.authored.as_deref());
        (arrival_ms, written.map_or(arrival_ms, |(own, its)| self.validity.gap_ms(own, its).unwrap_or(0)))
    }

    /// Returns true if two lines without a common number may be one prescription, given that they share a substance.
    pub(super) fn may_be_copies(&self, line: &Line<'_>, other: &Line<'_>) -> bool {
        let (own, its) = (&line.request.order, &other.request.order);
        if other.is_void() || other.is_superseded_paper() || !own.identity.keys.is_disjoint(&its.identity.keys) {
            return false;
        }
        let (arrival_ms, gap_ms) = self.gaps_ms(line, other);
        let is_same_day = gap_ms.abs() < DAY_MS;
        let is_near = gap_ms.abs() < MAX_DATE_GAP_MS;
        let numbers = own.number.as_deref().map(number_core).zip(its.number.as_deref().map(number_core));
        let is_alike = numbers.as_ref().is_none_or(|(own, its)| may_be_mistyped(own, its));
        let is_stop = (its.has_ended() && its.status != "completed") || its.status == "on-hold";
        let is_known = !other.coverage.products.is_empty();
        let is_current = || !self.validity.has_expired(its, other.request.received);
        match (line.is_typed(), other.is_typed()) {
            (true, true) if numbers.as_ref().is_some_and(|(own, its)| own != its) => is_alike && is_near,
            (true, true) => is_near && arrival_ms != 0,
            (false, false) if numbers.is_some() || [own, its].into_iter().any(refers_to_order) => false,
            (false, false) => {
                let is_later_stop = is_stop && arrival_ms > 0 && other.request.earlier_terms.is_empty();
                (is_later_stop && (gap_ms >= 0 || is_same_day)) || ((is_near || (is_stop && is_known)) && is_current())
            }
            _ if is_alike => {
                let (sent, delay_ms) = if line.is_typed() { (other, gap_ms) } else { (line, -gap_ms) };
                let may_be_redated =
                    !sent.request.earlier_terms.is_empty() && delay_ms > 0 && arrival_ms.abs() < MAX_DATE_GAP_MS;
                let is_just_changed = !sent.request.earlier_terms.is_empty()
                    && sent.request.order.status == "active"
                    && line.request.changed.0.abs_diff(other.request.changed.0) < MAX_DATE_GAP_MS.unsigned_abs();
                let is_replaced = || self.all.iter().any(|it| it.is_replaced && it.has(other.request.id));
                let lasts = numbers.is_some() || is_just_changed || (is_known && (is_stop || is_replaced()));
                is_near || may_be_redated || (lasts && is_current())
            }
            _ => (is_stop && is_near && is_known) || (is_same_day && line.coverage.has_medicine_of(&other.coverage)),
        }
    }
}

/// Returns a number without the separators, look-alikes and leading zeros that people type in their own ways.
fn number_core(number: &str) -> String {
    let typed = number.chars().map(narrow).filter(|c| c.is_alphanumeric()).take(MAX_NUMBER_CHARS);
    let mut core = String::new();
    for c in String::from_iter(typed).to_uppercase().replace('O', "0").replace('I', "1").chars() {
        let is_leading_zero = c == '0' && !core.ends_with(|it: char| it.is_ascii_digit());
        core.extend((!is_leading_zero).then_some(c));
    }
    core
}

/// Returns true for one wrong, missing or swapped character, and for only the end of a number.
fn may_be_mistyped(one: &str, other: &str) -> bool {
    let is_close = strsim::osa_distance(one, other) <= 1 || one.ends_with(other) || other.ends_with(one);
    one == other || (is_close && one.len().max(other.len()) >= MIN_LONG_NUMBER)
}

fn refers_to_order(order: &MedicationOrder) -> bool {
    !order.identity.replaces.is_empty() || !order.identity.based_on.is_empty()
}

const DAY_MS: i64 = 86_400_000;
/// The gap below which two dates may be one prescription's. People often enter the day on which they type.
const MAX_DATE_GAP_MS: i64 = 4 * DAY_MS;
/// The length from which numbers do not resemble each other by chance.
const MIN_LONG_NUMBER: usize = 5;
const MAX_NUMBER_CHARS: usize = 64;
