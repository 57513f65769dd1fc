//! The lines that only the safety list can add.

use crate::{
    answer::{Decision, Message, QuestionKind, Tone, message::title, situation::Situation},
    identity::Day,
    leaf::SafetyScope,
};
use alloc::format;

/// Adds the most serious class of the item's entries, unless a recall's order has stated one.
pub(super) fn add_class(situation: &Situation<'_>, decision: &mut Decision) {
    const CLASS: &str = "recall.severity.";
    let classes = situation.facts.certain_notices().map(|entry| entry.severity);
    if let Some(class) = classes.filter(|class| (1..=3).contains(class)).min()
        && !decision.lines.iter().any(|line| line.code.starts_with(CLASS))
    {
        decision.add_title(&format!("{CLASS}{class}"));
    }
}

/// Names the goods of each entry that may cover the item, unless the answer already warns about its batch.
pub(super) fn add_possible(situation: &Situation<'_>, decision: &mut Decision) {
    let mut warning = Decision::whole(Tone::Warn, "answer.listed");
    let count = warning.lines.len();
    for entry in situation.facts.possible_notices().filter(|entry| situation.is_due(entry)) {
        let last_day = match &entry.key.scope {
            SafetyScope::Lot(_) if entry.is_precaution() => entry.released_expiry.map(|day| day.0),
            SafetyScope::Lot(_) if decision.tone <= Tone::Warn => continue,
            SafetyScope::Lot(lot) => {
                situation.recalls.iter().find(|it| it.lot.as_deref() == Some(lot.as_str())).and_then(|it| it.expiry_day)
            }
            SafetyScope::Expiry(_, last) => Some(last.0),
            _ => None,
        };
        // Expired packs must not be used anyway.
        if last_day.is_none_or(|day| situation.now_ms < Day(day).end_ms()) {
            warning.add(describe(&entry.key.scope));
        }
    }
    if warning.lines.len() > count && decision.tone != Tone::Bad {
        let settles = [QuestionKind::Reading, QuestionKind::Typing];
        warning.question = decision.question.take().filter(|question| settles.contains(&question.kind));
        decision.supersede(warning);
    }
}

fn describe(scope: &SafetyScope) -> Message {
    match scope {
        SafetyScope::All => title("answer.listed.all"),
        SafetyScope::Lot(lot) => title("answer.field.batch").with_text("value", lot.as_str()),
        SafetyScope::Range(first, last) => {
            title("answer.listed.range").with_text("first", first.as_str()).with_text("last", last.as_str())
        }
        SafetyScope::Prefix(start) => title("answer.listed.prefix").with_text("value", start.as_str()),
        SafetyScope::Suffix(end) => title("answer.listed.suffix").with_text("value", end.as_str()),
        SafetyScope::Expiry(Day(0), last) => title("answer.listed.until").with_day("last", last.0),
        SafetyScope::Expiry(first, Day(u32::MAX)) => title("answer.listed.from").with_day("first", first.0),
        SafetyScope::Expiry(first, last) => {
            title("answer.listed.between").with_day("first", first.0).with_day("last", last.0)
        }
        SafetyScope::Serial(serial, _) => title("answer.field.serial").with_text("value", serial.as_str()),
    }
}
