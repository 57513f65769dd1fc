//! The answer about several scans or saved medicines.

use super::{
    Assessment, Catalogue, Facts, Overview, QuestionKind, Replies, Timestamp, Tone,
    assess::{item_id, render},
    message::{Message, render_sentences, title},
    rules,
    situation::Situation,
};
use crate::{plain::Problem, verdict::codes};
use alloc::{collections::BinaryHeap, format, string::String, vec::Vec};

/// Assesses each entry and sums them up. A serial that was scanned twice is a warning, and an empty list is not green.
///
/// Fails with `argument.date` if a date in the replies is malformed.
pub fn assess_many(
    entries: &[(Facts, Replies)],
    now: Timestamp,
    catalogue: &dyn Catalogue,
) -> Result<Overview, Problem> {
    let mut situations = Vec::new();
    let mut serials = BinaryHeap::new();
    for (facts, replies) in entries {
        let situation = Situation::new(facts, replies, now.0)?.in_zone_of(catalogue);
        serials.extend(scanned_serial(&situation).map(|id| (id, 0_u32)));
        situations.push(situation);
    }
    let serials = serials.into_sorted_vec();
    let mut answers = Vec::new();
    let mut order = BinaryHeap::new();
    for (index, situation) in (0_u32..).zip(&situations) {
        let mut decision = rules::apply(situation);
        if let Some(id) = scanned_serial(situation) {
            let second = serials.get(serials.partition_point(|(other, _)| *other < id) + 1);
            if second.is_some_and(|(other, _)| *other == id) {
                rules::mark_duplicate(situation, &mut decision);
            }
        }
        let answer = render(situation, &decision, catalogue);
        order.push((sort_key(&answer), index));
        answers.push(answer);
    }
    let tone = answers.iter().map(|answer| answer.tone).min().unwrap_or(Tone::CannotTell);
    let mut counts = counts(&answers);
    let calm = match tone {
        Tone::Ok => "answer.several.good",
        Tone::Note => "answer.several.checked",
        _ => "answer.several.empty",
    };
    let headline = if counts.is_empty() { title(calm).with_count("count", answers.len()) } else { counts.remove(0) };
    counts.append(&mut lines(&answers));
    Ok(Overview {
        tone,
        headline: headline.render(catalogue),
        lines: render_sentences(&counts, catalogue),
        order: order.into_sorted_vec().iter().map(|(_, index)| *index).collect(),
        answers,
    })
}

/// Returns the ID of a pack or case that was just scanned. A hospital's records list a split pack more than once.
fn scanned_serial(situation: &Situation<'_>) -> Option<String> {
    let is_scanned = !situation.replies.saved && situation.replies.hospital.is_none();
    let is_serialised = situation.is_level("pack") || situation.is_level("unit");
    situation.reading.as_ref().filter(|_| is_scanned && is_serialised).map(item_id)
}

/// Orders by tone and then by expiry date. Recalls come first, and a pack that expires soon follows the warnings.
fn sort_key(answer: &Assessment) -> String {
    let item = answer.item.as_ref();
    let is_soon = item.is_some_and(|item| item.expires_soon);
    let urgency = if is_soon { answer.tone.min(Tone::Warn) } else { answer.tone };
    let rank = if answer.recall.is_some() { 0 } else { 1 + answer.tone as u32 };
    format!("{}{rank}{}", urgency as u32, item.and_then(|item| item.expiry_date.as_deref()).unwrap_or("~"))
}

/// Counts the warnings, the failed checks and the unknown items. The first count is the headline.
fn counts(answers: &[Assessment]) -> Vec<Message> {
    let count = |tone| answers.iter().filter(|answer| answer.tone == tone).count();
    let warnings = count(Tone::Bad) + count(Tone::Warn);
    let counts = [
        (if warnings == 1 { "answer.several.one-problem" } else { "answer.several.problems" }, warnings),
        ("answer.several.unchecked", count(Tone::CannotTell)),
        ("answer.several.unknown", count(Tone::Unknown)),
    ];
    let line = |(code, problems): &(&str, usize)| {
        title(code).with_count("problems", *problems).with_count("count", answers.len())
    };
    counts.iter().filter(|(_, problems)| *problems > 0).map(line).collect()
}

fn lines(answers: &[Assessment]) -> Vec<Message> {
    let asks = |kind| answers.iter().any(|answer| answer.question.as_ref().is_some_and(|open| open.kind == kind));
    let is_recorded =
        |answer: &Assessment| answer.tone.is_calm() && answer.reasons.iter().any(|code| code == codes::RECORDED);
    let lines = [
        (asks(QuestionKind::Purpose), "answer.several.purpose"),
        (asks(QuestionKind::Date), "answer.several.dates"),
        (asks(QuestionKind::Date), "answer.time-zones"),
        (answers.iter().any(is_recorded), "answer.several.recorded"),
    ];
    lines.iter().filter(|(applies, _)| *applies).map(|(_, code)| title(code)).collect()
}
