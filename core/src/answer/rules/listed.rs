//! The lines that only the safety list can add.

use crate::{
    answer::{Argument, Decision, Message, QuestionKind, Tone, date::DAY_MS, message::title, situation::Situation},
    identity::Day,
    leaf::{SafetyEntry, SafetyKey, SafetyMeasure, SafetyScope, SafetySource},
};
use alloc::{format, vec::Vec};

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
            let is_expiry = matches!(entry.key.measure, SafetyMeasure::Expiry(_));
            let code = if is_expiry { "answer.listed.expired" } else { kind_of(&entry.key) };
            warning.add(title(code).with("value", Argument::Message(describe(&entry.key.scope))));
        }
    }
    if warning.lines.len() > count && decision.tone != Tone::Bad {
        let settles = [QuestionKind::Reading, QuestionKind::Typing];
        warning.question = decision.question.take().filter(|question| settles.contains(&question.kind));
        decision.supersede(warning);
        // A count of single batches would understate a range.
        let is_count = |line: &Message| {
            line.code.starts_with("answer.batches.") && line.arguments.iter().any(|it| it.0 == "count")
        };
        decision.lines.retain(|line| !is_count(line) && line.code != "answer.batches.why");
        situation.facts.possible_notices().for_each(|entry| add_why(entry, &mut decision.lines));
    }
}

/// Names the codes whose orders are behind an amber answer.
pub(super) fn add_links(situation: &Situation<'_>, decision: &mut Decision) {
    if decision.tone == Tone::Warn {
        for entry in situation.facts.certain_notices().chain(situation.facts.possible_notices()) {
            add_link(&entry.key, &mut decision.lines);
        }
    }
}

pub(in crate::answer) fn add_link(key: &SafetyKey, lines: &mut Vec<Message>) {
    let SafetySource::Link(product) = &key.source else { return };
    let line = title("answer.listed.linked").with_text("value", product.code());
    if !lines.contains(&line) {
        lines.push(line);
    }
}

/// Adds the date of the device's copy, if that is all that speaks for an item which no node has answered for.
pub(super) fn add_copy_date(situation: &Situation<'_>, decision: &mut Decision) {
    let Some(listed) = situation.facts.listed.as_ref().filter(|it| it.certain.is_empty() && it.possible.is_empty())
    else {
        return;
    };
    if let Some(time_ms) = listed.whole_ms
        && decision.tone == Tone::CannotTell
        && decision.code.starts_with("answer.failed.")
        && situation.recalls.is_empty()
    {
        decision.add(title("answer.listed.none").with_day("day", (time_ms / DAY_MS) as u32));
    }
}

/// Adds an entry's class and cause, unless `lines` has them. The cause of a hold is only a suspicion.
pub(in crate::answer) fn add_why(entry: &SafetyEntry, lines: &mut Vec<Message>) {
    let class = (1..=3).contains(&entry.severity).then(|| format!("recall.severity.{}", entry.severity));
    let cause = entry.causes.checked_ilog2().filter(|it| (1..=8).contains(it)).map(|it| format!("recall.reason.{it}"));
    for line in [class, cause].iter().flatten().map(|code| title(code)) {
        if entry.key.measure <= SafetyMeasure::Withdrawal && !lines.contains(&line) {
            lines.push(line);
        }
    }
}

/// The message codes for the kinds of entries, the most serious first.
pub(in crate::answer) const KINDS: [&str; 4] =
    ["answer.listed.recalled", "answer.listed.withdrawn", "answer.listed.held", "answer.listed.reported"];

pub(in crate::answer) const fn kind_of(key: &SafetyKey) -> &'static str {
    let [recalled, withdrawn, held, reported] = KINDS;
    match key.measure {
        _ if key.is_report() => reported,
        SafetyMeasure::Recall => recalled,
        SafetyMeasure::Withdrawal => withdrawn,
        _ => held,
    }
}

pub(in crate::answer) fn describe(scope: &SafetyScope) -> Message {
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
