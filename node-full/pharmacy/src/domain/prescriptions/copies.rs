//! Decides which of the copies of one order are in force. Messages may be repeated, changed, or arrive out of order.

use super::validity::Validity;
use medproof_records::Prescription;

/// The copies in force, as positions in the order's list.
#[derive(Default)]
pub(super) struct InForce {
    /// Several if the copies contradict each other, so that a person must choose.
    pub(super) copies: Vec<usize>,
    /// Whether an active copy followed a stop or a hold, and may be an old message.
    pub(super) is_doubtful: bool,
}

/// Goes through the copies in the order of their arrival. The prescriber's system outranks what staff have typed.
pub(super) fn in_force(validity: &Validity<'_>, copies: &[&Prescription]) -> InForce {
    let has_sent = copies.iter().any(|it| !it.order.identity.is_typed && !it.order.is_reported);
    let counts = |it: &Prescription| !has_sent || !(it.order.identity.is_typed || it.order.is_reported);
    let mut found = InForce::default();
    let mut seen = Vec::new();
    for (position, next) in copies.iter().enumerate().filter(|(_, it)| counts(it)) {
        let terms = &next.order.identity.terms;
        let current = found.copies.last().and_then(|last| copies.get(*last));
        match current.map_or(Effect::Replace, |current| effect(validity, current, next, seen.contains(&terms))) {
            Effect::None => {}
            Effect::Replace => found = InForce { copies: vec![position], is_doubtful: false },
            Effect::Reopen => found = InForce { copies: vec![position], is_doubtful: true },
            effect => {
                let is_superseded = |it: &&Prescription| {
                    it.order.identity.terms == *terms
                        || (effect == Effect::Amend
                            && it.order.dosage == next.order.dosage
                            && !it.order.identity.is_other_line(&next.order.identity))
                };
                found.copies.retain(|other| !copies.get(*other).is_some_and(is_superseded));
                found.copies.push(position);
            }
        }
        seen.extend(next.earlier_terms.iter().chain([terms]));
    }
    let newest = copies.iter().filter_map(|it| it.order.identity.updates.newest_ms).max();
    let is_current = |at: &usize| {
        copies.get(*at).and_then(|it| it.order.identity.updates.stated_ms).is_none_or(|ms| Some(ms) >= newest)
    };
    if found.copies.iter().any(is_current) {
        found.copies.retain(is_current);
    } else {
        found.is_doubtful = true;
    }
    found
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Effect {
    None,
    Replace,
    Reopen,
    /// New terms replace those with the same dosage. Another dosage or identifier may be a second line.
    Amend,
    /// Earlier terms are back, by a change or by an old message.
    Repeat,
}

fn effect(validity: &Validity<'_>, current: &Prescription, next: &Prescription, is_seen: bool) -> Effect {
    let (old, new) = (&current.order, &next.order);
    let is_later = |one: &Option<String>, other: &Option<String>| {
        one.as_ref().zip(other.as_ref()).and_then(|(one, other)| validity.gap_ms(other, one)).is_some_and(|gap| gap > 0)
    };
    if is_later(&old.identity.updated, &new.identity.updated) {
        return Effect::None;
    }
    let is_explicit = new.identity.is_typed || !next.earlier_terms.is_empty();
    // A duplicate that has always been active may be edited by someone who does not know of the stop.
    let is_unaware = next.received < current.changed && !new.identity.updates.was_inactive && !new.identity.is_typed;
    if is_unaware && new.status == "active" && !new.do_not_perform && (old.has_ended() || old.status == "on-hold") {
        return Effect::Reopen;
    }
    if is_explicit || new.do_not_perform || is_later(&new.identity.updated, &old.identity.updated) {
        return Effect::Replace;
    }
    match (old.status.as_str(), new.status.as_str()) {
        // No order goes back to a draft, or from its end to a hold.
        (_, "draft") => Effect::None,
        (_, "on-hold" | "unknown") if old.has_ended() => Effect::None,
        ("draft", _) => Effect::Replace,
        (_, status) if status != "active" => Effect::Replace,
        _ if is_later(&old.authored, &new.authored) => Effect::None,
        ("active", _) if is_later(&new.authored, &old.authored) => Effect::Replace,
        ("active", _) if is_seen => Effect::Repeat,
        ("active", _) => Effect::Amend,
        _ if old.has_ended() && is_seen => Effect::None,
        _ => Effect::Reopen,
    }
}
