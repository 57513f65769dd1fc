//! The questions that an answer can depend on, and the replies that a person can change later.

use super::{recalls, summary};
use crate::{
    answer::{
        ChoiceKind, Decision, Message, Prompt, PromptChoice, QuestionKind, RecallKind, Replies, Tone, date,
        facts::sole_reading,
        message::{detail, title},
        reasons,
        situation::{Outcome, Situation},
    },
    scan::{self, ParseMode, ScanInterpretation},
    verdict::{Purpose, codes},
};
use alloc::{vec, vec::Vec};

/// Returns the answer with the first open question, if there is one.
pub(super) fn ask(situation: &Situation<'_>, outcome: &Outcome) -> Option<Decision> {
    ask_reading(situation)
        .or_else(|| ask_typing(situation, outcome))
        .or_else(|| ask_date(situation, outcome))
        .or_else(|| ask_purpose(situation, outcome))
}

/// Lists the replies that would change the answer, besides those of its question.
pub(in crate::answer) fn alternatives(situation: &Situation<'_>, decision: &Decision) -> Vec<PromptChoice> {
    let mut choices = Vec::new();
    let day = situation.dispensed_day();
    if situation.replies.denied {
        choices.push(date_choice(situation, "answer.reply.got-it", day, false));
    } else if day.is_some_and(|day| situation.is_confirmed(day)) && situation.purpose() == Purpose::Holder {
        choices.push(date_choice(situation, "answer.reply.did-not-get-it", None, true));
    } else if day.is_some_and(|day| is_forgotten(situation, day)) && situation.purpose() == Purpose::Holder {
        choices.push(date_choice(situation, "answer.reply.got-it", day, false));
        choices.push(date_choice(situation, "answer.reply.did-not-get-it", None, true));
    }
    let holder = situation.outcome(Purpose::Holder);
    if Purpose::ALL.iter().any(|purpose| differ(&holder, &situation.outcome(*purpose))) {
        let is_asked = situation.stated_purpose().is_none() && decision.question.is_some();
        for purpose in Purpose::ALL {
            if purpose != situation.purpose() && !(purpose == Purpose::Buyer && is_asked) {
                choices.push(purpose_choice(situation, purpose));
            }
        }
    }
    choices
}

fn ask_reading(situation: &Situation<'_>) -> Option<Decision> {
    if situation.facts.choices.is_empty() || situation.replies.compared {
        return None;
    }
    let mut prompt = prompt(QuestionKind::Reading, "answer.ask.reading");
    for code in &situation.facts.choices {
        let mut choice = compared_choice(situation, ChoiceKind::Reading, "answer.ask.reading");
        choice.label = describe(code);
        choice.scan = Some(code.clone());
        prompt.choices.push(choice);
    }
    prompt.choices.push(compared_choice(situation, ChoiceKind::No, "answer.reply.none"));
    Some(with_question(Decision::new(Tone::CannotTell, codes::AMBIGUOUS), prompt))
}

/// Lists the values that tell the readings of a scan apart.
fn describe(code: &str) -> Vec<Message> {
    let mut parts = Vec::new();
    let Some(reading) = sole_reading(code) else { return parts };
    for (name, value) in [
        ("answer.field.product", reading.products.first().and_then(|product| product.get(2..))),
        ("answer.field.serial", reading.serial.as_deref()),
        ("answer.field.unit", reading.sscc.as_deref()),
        ("answer.field.batch", reading.lot.as_deref()),
    ] {
        parts.extend(value.map(|value| title(name).with_text("value", value)));
    }
    parts.extend(reading.expiry_day.map(|day| title("answer.field.expiry").with_day("day", day)));
    parts
}

/// Asks for a second look if a typing mistake would explain the result. A recall or expiry is red meanwhile.
fn ask_typing(situation: &Situation<'_>, outcome: &Outcome) -> Option<Decision> {
    let item = situation.facts.item.as_ref().filter(|item| item.is_conclusive() && !situation.replies.compared)?;
    let is_mismatch = |code: &str| code.starts_with("agreement.");
    let may_be_typo = if item.is_registered {
        let is_bad_anyway =
            |code: &str| reasons::forbids_use(code) && !is_mismatch(code) && code != codes::EXPIRED_ON_PACK;
        let is_typed = || {
            scan::parse(&situation.facts.scan, ParseMode::Tolerant).plausible().iter().any(ScanInterpretation::is_typed)
        };
        outcome.find(&is_mismatch).is_some()
            && outcome.find(&is_bad_anyway).is_none()
            && (situation.replies.typed || is_typed())
    } else {
        situation.replies.typed || item.has(codes::TYPED)
    };
    if !may_be_typo || situation.replies.saved || situation.replies.hospital.is_some() {
        return None;
    }
    let mut decision = Decision::new(Tone::Warn, "answer.typing");
    decision.add(if item.is_registered { title("answer.typing-mismatch") } else { detail("answer.typing") });
    if let Some(recall) = recalls::own_recall(situation, outcome) {
        if outcome.has(reasons::SERIAL_RECALL) {
            decision.add(summary::stop_headline(situation.purpose(), "answer.cause.recalled"));
            decision.add(detail(reasons::SERIAL_RECALL));
        } else {
            recall.add_conditionally(&mut decision);
        }
        if recall.kind != Some(RecallKind::Reported) {
            decision.tone = Tone::Bad;
        }
    }
    if outcome.has(codes::EXPIRED_ON_PACK) && !item.is_registered {
        decision.tone = Tone::Bad;
        decision.add_title(codes::EXPIRED_ON_PACK);
        decision.add(situation.fill(detail(codes::EXPIRED_ON_PACK)));
    }
    let mut prompt = prompt(QuestionKind::Typing, "answer.ask.typing");
    prompt.choices.push(compared_choice(situation, ChoiceKind::Yes, "answer.reply.exactly"));
    Some(with_question(decision, prompt))
}

/// Asks whether the person got the pack when it was dispensed. A copied code fails only this check.
fn ask_date(situation: &Situation<'_>, outcome: &Outcome) -> Option<Decision> {
    let day = situation.dispensed_day().filter(|_| outcome.tone == Tone::Ok)?;
    if situation.is_confirmed(day) || situation.is_in_hospital_record(day) {
        return None;
    }
    let mut decision = summary::no_recall(Tone::Note, outcome, "answer.no-recall");
    decision.add(title("answer.dispensed").with_day("day", day));
    summary::add_warnings(outcome, &mut decision);
    if is_forgotten(situation, day) {
        decision.add(detail("answer.forgotten"));
        decision.set_next("answer.forgotten");
        return Some(decision);
    }
    let mut prompt = prompt(QuestionKind::Date, "answer.ask.date");
    prompt.text = prompt.text.with_day("day", day);
    prompt.hints.push(title("answer.time-zones"));
    prompt.choices.push(date_choice(situation, "answer.reply.yes", Some(day), false));
    prompt.choices.push(date_choice(situation, "answer.reply.no", None, true));
    if situation.stated_purpose().is_none() {
        prompt.choices.push(purpose_choice(situation, Purpose::Buyer));
    }
    if is_long_ago(situation, day) {
        let forgotten = date_choice(situation, "answer.forgotten", Some(FORGOTTEN_DAY), false);
        prompt.choices.push(PromptChoice { kind: ChoiceKind::Holder, ..forgotten });
    }
    Some(with_question(decision, prompt))
}

/// Returns true if the person cannot tell the day. A recent dispensing of the same code raises the question again.
fn is_forgotten(situation: &Situation<'_>, day: u32) -> bool {
    situation.is_confirmed(FORGOTTEN_DAY) && is_long_ago(situation, day)
}

fn is_long_ago(situation: &Situation<'_>, day: u32) -> bool {
    situation.now_ms / date::DAY_MS >= u64::from(day) + MIN_DAYS_TO_FORGET
}

/// Asks for the purpose if a holder's answer differs from a buyer's, and says what holds for both.
fn ask_purpose(situation: &Situation<'_>, holder: &Outcome) -> Option<Decision> {
    let buyer = situation.outcome(Purpose::Buyer);
    if situation.stated_purpose().is_some() || !differ(holder, &buyer) {
        return None;
    }
    let mut decision = if buyer.has(codes::ACTIVE) && buyer.has_only(&[codes::RECORDED]) {
        let mut decision = summary::no_recall(Tone::Note, &buyer, "answer.no-recall");
        decision.add(detail("answer.unsold"));
        summary::add_warnings(&buyer, &mut decision);
        decision
    } else {
        summary::summarize(situation, &Outcome { tone: holder.tone, reasons: buyer.reasons })
    };
    if let Some(day) = situation.dispensed_day() {
        decision.add(title("answer.dispensed").with_day("day", day));
    }
    let mut prompt = prompt(QuestionKind::Purpose, "answer.ask.purpose");
    prompt.hints.clear();
    prompt.choices.push(purpose_choice(situation, Purpose::Holder));
    prompt.choices.push(purpose_choice(situation, Purpose::Buyer));
    Some(with_question(decision, prompt))
}

/// Compares outcomes. A recorded pack in stock is `warn` for holder and buyer, but for different reasons.
fn differ(holder: &Outcome, other: &Outcome) -> bool {
    let is_recorded = holder.tone == Tone::Warn && holder.has(codes::RECORDED);
    holder.tone != other.tone || (is_recorded && holder.has(codes::NOT_DISPENSED) != other.has(codes::NOT_DISPENSED))
}

fn prompt(kind: QuestionKind, code: &str) -> Prompt {
    Prompt { kind, text: title(code), hints: vec![detail(code)], choices: Vec::new() }
}

fn with_question(mut decision: Decision, prompt: Prompt) -> Decision {
    decision.next.clear();
    decision.question = Some(prompt);
    decision
}

fn choice(kind: ChoiceKind, code: &str, replies: &Replies) -> PromptChoice {
    PromptChoice { kind, label: vec![title(code)], hint: None, replies: replies.clone(), scan: None }
}

fn compared_choice(situation: &Situation<'_>, kind: ChoiceKind, code: &str) -> PromptChoice {
    let mut choice = choice(kind, code, situation.replies);
    choice.replies.compared = true;
    choice
}

fn date_choice(situation: &Situation<'_>, code: &str, confirmed_day: Option<u32>, is_denied: bool) -> PromptChoice {
    let mut choice = choice(if is_denied { ChoiceKind::No } else { ChoiceKind::Yes }, code, situation.replies);
    choice.replies.purpose = Some(Purpose::Holder);
    choice.replies.confirmed_date = confirmed_day.map(date::to_iso);
    choice.replies.denied = is_denied;
    choice
}

fn purpose_choice(situation: &Situation<'_>, purpose: Purpose) -> PromptChoice {
    let (kind, code) = match purpose {
        Purpose::Holder => (ChoiceKind::Holder, "answer.reply.holder"),
        Purpose::Buyer => (ChoiceKind::Buyer, "answer.reply.buyer"),
        Purpose::Dispenser => (ChoiceKind::Dispenser, "answer.reply.dispenser"),
        Purpose::Receiver => (ChoiceKind::Receiver, "answer.reply.receiver"),
    };
    let mut choice = choice(kind, code, situation.replies);
    choice.hint = (purpose <= Purpose::Buyer).then(|| detail(code));
    choice.replies.purpose = Some(purpose);
    // A pack that is on offer is not the saved one, even if it carries the same code.
    choice.replies.saved &= purpose != Purpose::Buyer;
    choice
}

/// The confirmed day of a person who does not remember. Earlier releases take it for a wrong day, and ask again.
const FORGOTTEN_DAY: u32 = 0;

const MIN_DAYS_TO_FORGET: u64 = 7;
