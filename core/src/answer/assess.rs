//! Decides an answer and puts it into a language.

use super::{
    Argument, Assessment, Catalogue, Choice, Decision, Facts, ItemKind, Medicine, NextStep, OpenQuestion, PromptChoice,
    Recall, Replies, ScannedItem, Timestamp,
    date::{DAY_MS, to_iso},
    facts::Names,
    message::{printable, render_all, render_sentences, title},
    rules::{self, RecallMessages},
    situation::Situation,
};
use crate::plain::{Problem, Reading};
use alloc::{format, string::String, vec::Vec};

/// Decides the answer at `now`, with UTC days. Fails with `argument.date` if a date in `replies` is malformed.
pub fn decide(facts: &Facts, replies: &Replies, now: Timestamp) -> Result<Decision, Problem> {
    Ok(rules::apply(&Situation::new(facts, replies, now.0)?))
}

/// Decides the answer like [`decide`], in the language and time zone of `catalogue`.
pub fn assess(
    facts: &Facts,
    replies: &Replies,
    now: Timestamp,
    catalogue: &dyn Catalogue,
) -> Result<Assessment, Problem> {
    let situation = Situation::new(facts, replies, now.0)?.in_zone_of(catalogue);
    Ok(render(&situation, &rules::apply(&situation), catalogue))
}

pub(super) fn render(situation: &Situation<'_>, decision: &Decision, catalogue: &dyn Catalogue) -> Assessment {
    let facts = situation.facts;
    let outcome = situation.outcome(situation.purpose());
    let other_batches = situation.recalls.iter().filter(|recall| !situation.is_covered_by(recall));
    Assessment {
        tone: decision.tone,
        code: decision.code.clone(),
        headline: decision.headline.render(catalogue),
        lines: render_sentences(&decision.lines, catalogue),
        next: (!decision.next.is_empty()).then(|| NextStep {
            title: decision.next_title.render(catalogue),
            text: render_all(&decision.next, catalogue).join(if catalogue.is_chinese() { "" } else { " " }),
        }),
        question: decision.question.as_ref().map(|prompt| OpenQuestion {
            kind: prompt.kind,
            text: prompt.text.render(catalogue),
            hints: render_all(&prompt.hints, catalogue),
            choices: choices(&prompt.choices, catalogue),
        }),
        alternatives: choices(&rules::alternatives(situation, decision), catalogue),
        medicine: facts.names.as_ref().and_then(|names| medicine(names, catalogue)),
        item: situation.reading.as_ref().map(|reading| item(situation, reading)),
        recall: rules::own_recall(situation, &outcome).and_then(|own| recall(&own, catalogue)),
        recalled_batches: other_batches.filter_map(|other| recall(&other.into(), catalogue)).collect(),
        purpose: situation.purpose(),
        reasons: outcome.reasons,
        source: situation.source(),
        checked_at: situation.newest_proof().map(|proved| Timestamp(proved.checked_ms)),
        expires_at: decision.expires_at,
        needs_recheck: rules::needs_recheck(situation, decision),
        scan: facts.scan.clone(),
        replies: situation.replies.clone(),
        facts: facts.encode(),
    }
}

pub(super) fn item_id(reading: &Reading) -> String {
    let owner = reading.sscc.as_ref().or(reading.products.first());
    let lot = reading.lot.as_ref().filter(|_| reading.serial.is_none());
    let [owner, serial, lot] = [owner, reading.serial.as_ref(), lot].map(|part| part.map_or("", String::as_str));
    format!("{owner} {serial} {lot}")
}

fn choices(choices: &[PromptChoice], catalogue: &dyn Catalogue) -> Vec<Choice> {
    let choice = |choice: &PromptChoice| Choice {
        kind: choice.kind,
        label: render_all(&choice.label, catalogue).join(" · "),
        hint: choice.hint.as_ref().map(|hint| hint.render(catalogue)),
        replies: choice.replies.clone(),
        scan: choice.scan.clone(),
    };
    choices.iter().map(choice).collect()
}

pub(super) fn medicine(names: &Names, catalogue: &dyn Catalogue) -> Option<Medicine> {
    let name = Argument::Name(names.name_en.clone(), names.name_zh.clone()).render(catalogue);
    let strength = printable(&names.strength);
    let pack_size = printable(&names.pack_size);
    let mut label = if strength.is_empty() { name.clone() } else { format!("{name} {strength}") };
    if !pack_size.is_empty() {
        let code = match pack_size.as_bytes() {
            size if size.iter().all(u8::is_ascii_digit) => "answer.medicine.count",
            size if size.contains(&b'/') => "answer.medicine.container",
            _ => "answer.medicine.contents",
        };
        label = title(code).with_text("medicine", &label).with_text("pack", &pack_size).render(catalogue);
    }
    let form = dosage_form(&names.form, catalogue);
    let manufacturer = printable(&names.holder);
    (!name.is_empty()).then_some(Medicine { name, strength, form, pack_size, manufacturer, label })
}

/// Translates a common form. The ledger has the form in one language only.
fn dosage_form(form: &str, catalogue: &dyn Catalogue) -> String {
    let code = String::from("answer.form.") + &form.to_ascii_lowercase();
    let known = FORMS.iter().find(|known| known.trim_end_matches('s') == code.trim_end_matches('s'));
    let translated = known.filter(|_| catalogue.is_chinese()).and_then(|code| catalogue.text(code, "title"));
    translated.unwrap_or_else(|| printable(form))
}

fn item(situation: &Situation<'_>, reading: &Reading) -> ScannedItem {
    let expiry_day = situation.reported_expiry_day().or(situation.expiry_day());
    ScannedItem {
        id: item_id(reading),
        kind: match reading.level {
            "pack" => ItemKind::Pack,
            "lot" => ItemKind::Batch,
            "unit" => ItemKind::Unit,
            _ => ItemKind::Product,
        },
        product: reading.products.first().cloned(),
        serial: reading.serial.clone(),
        sscc: reading.sscc.clone(),
        batch: reading.lot.as_deref().or(situation.lot()).map(String::from),
        expiry_date: expiry_day.map(to_iso),
        expires_soon: expiry_day.is_some_and(|day| u64::from(day) <= situation.now_ms / DAY_MS + SOON_DAYS),
        dispensed_date: situation.dispensed_day().map(to_iso),
    }
}

fn recall(recall: &RecallMessages<'_>, catalogue: &dyn Catalogue) -> Option<Recall> {
    Some(Recall {
        kind: recall.kind?,
        batch: recall.lot.map(String::from),
        cause: recall.cause().map(|cause| cause.render(catalogue)),
        risk: recall.risk().map(|risk| risk.render(catalogue)),
        ordered_by: recall.ordered_by().map(|name| name.render(catalogue)),
        date: recall.order.map(|order| to_iso(order.day)),
    })
}

const FORMS: [&str; 12] = [
    "answer.form.tablet",
    "answer.form.capsule",
    "answer.form.injection",
    "answer.form.infusion",
    "answer.form.inhaler",
    "answer.form.powder",
    "answer.form.solution",
    "answer.form.vaccine",
    "answer.form.syrup",
    "answer.form.cream",
    "answer.form.ointment",
    "answer.form.granules",
];

const SOON_DAYS: u64 = 30;
