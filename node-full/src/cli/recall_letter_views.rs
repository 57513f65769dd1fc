//! Prints recall letters and their previews.

use super::{
    node_client::typed,
    output::{CommandOutput, Printer, Result},
    recall_patients::{totals, word},
    stock_views,
    table::{local_time_ms, table},
};
use medproof_pharmacy::{
    domain::{
        medicines::types::BilingualNames,
        restrictions::letters::types::{LetterKind, LetterLine, LetterStatus, LineRule, TextQuestion},
    },
    workflows::recalls::types::letters::{
        LetterDetails, LetterList, LetterPreview, LetterSummary, LineMatches, MatchedBatch, MatchedMedicine,
        MedicineRelation,
    },
};
use serde_json::Value;

pub(super) fn preview(output: &Printer, preview: &LetterPreview) -> Vec<String> {
    let mut lines = Vec::new();
    for (number, read) in (1..).zip(&preview.lines) {
        lines.extend(line(output, number, &read.line, &read.matches));
        if !read.remarks.is_empty() {
            lines.push(output.phrase("letter.remarks", &[("text", &output.list(&read.remarks))]));
        }
        let other_count = read.stated_count.filter(|count| *count != read.line.rules.len());
        lines.extend(other_count.map(|count| output.phrase("letter.stated-count", &[("count", &count)])));
        lines
            .extend(read.questions.iter().filter(|open| open.answer.is_none()).flat_map(|open| question(output, open)));
        lines.push(String::new());
    }
    lines.extend(preview.patients.into_iter().flat_map(|patients| totals(output, patients)));
    lines
}

pub(super) fn details(output: &Printer, found: Value) -> Result<CommandOutput> {
    let LetterDetails { letter, publication, matches, patients, .. } = typed(&found)?;
    let head = [[
        letter.id.clone(),
        word(output, letter.status),
        class(letter.severity),
        letter.issuer,
        letter.reference.unwrap_or_default(),
    ]];
    let mut lines = table(output, "columns.letter", head);
    if letter.status == LetterStatus::Lifted {
        lines.extend((letter.kind != LetterKind::Notice).then(|| output.phrase("letter.order-lifted", &[])));
        return Ok(CommandOutput::lines(lines, found));
    }
    let origin =
        if letter.is_received { output.phrase("invalid.letter-received", &[]) } else { word(output, publication) };
    lines.extend([origin, String::new()]);
    for (number, (stated, matches)) in (1..).zip(letter.lines.iter().zip(&matches)) {
        lines.extend(line(output, number, stated, matches).into_iter().chain([String::new()]));
    }
    if matches.iter().flat_map(|line| &line.batches).any(|batch| batch.doubt.is_some()) {
        lines.push(output.phrase("letter.decide", &[("id", &letter.id)]));
    }
    lines.extend(patients.into_iter().flat_map(|patients| totals(output, patients)));
    let is_unfinished = patients.is_some_and(|it| it.reached < it.patients || it.without_patient + it.unidentified > 0);
    lines.extend(
        (letter.status == LetterStatus::Closed && is_unfinished).then(|| output.phrase("letter.closed-early", &[])),
    );
    lines.extend(
        patients
            .filter(|it| it.patients + it.unidentified > 0)
            .map(|_| output.phrase("letter.list-patients", &[("id", &letter.id)])),
    );
    Ok(CommandOutput::lines(lines, found))
}

pub(super) fn list(output: &Printer, found: Value) -> Result<CommandOutput> {
    let LetterList { letters, next, .. } = typed(&found)?;
    let cells = |letter: LetterSummary| {
        let mut names: Vec<_> =
            letter.medicines.into_iter().map(|names| stock_views::name(output, Some(names))).collect();
        names.extend((letter.lines > names.len()).then(|| "…".into()));
        let LetterSummary { id, time_ms, status, severity, issuer, reference, .. } = letter;
        [
            id,
            local_time_ms(time_ms),
            word(output, status),
            class(severity),
            issuer,
            reference.unwrap_or_default(),
            output.list(&names),
        ]
    };
    let mut lines = table(output, "columns.letters", letters.into_iter().map(cells));
    lines.extend(next.map(|id| output.phrase("note.older-entries", &[("id", &id)])));
    Ok(CommandOutput::lines(lines, found))
}

fn line(output: &Printer, number: usize, line: &LetterLine, matches: &LineMatches) -> Vec<String> {
    let medicine = |found: &MatchedMedicine| {
        let info = found.info.clone().map(|info| {
            let name = stock_views::name(output, Some(BilingualNames { name_zh: info.name_zh, name_en: info.name_en }));
            [name, info.strength, info.pack_size, info.holder].join(" ")
        });
        [
            found.product.clone(),
            info.unwrap_or_else(|| output.phrase("letter.unknown-code", &[])),
            word(output, found.relation),
        ]
    };
    let batch = |found: &MatchedBatch| {
        let certainty = found.doubt.map_or_else(|| word(output, MedicineRelation::Named), |doubt| word(output, doubt));
        let lot = found.printed_lot.as_ref().unwrap_or(&found.lot).clone();
        let lot = [lot].into_iter().chain(found.serials.iter().map(|serial| format!("SN:{serial}")));
        [
            found.product.clone(),
            Vec::from_iter(lot).join(" "),
            found.expiry.clone().unwrap_or_default(),
            found.on_hand.text(output.language()).into(),
            certainty,
        ]
    };
    let read = rules(output, &line.rules);
    let mut lines = vec![output.phrase(
        "letter.line",
        &[("number", &number), ("name", &line.medicine), ("count", &line.rules.len()), ("text", &read)],
    )];
    let has_question = matches.medicines.iter().any(|found| found.relation == MedicineRelation::Possible);
    lines.extend((line.products.is_empty() && !has_question).then(|| output.phrase("letter.no-code", &[])));
    lines.extend(matches.is_nameless.then(|| output.phrase("letter.no-name", &[])));
    if !matches.medicines.is_empty() {
        lines.extend(table(output, "columns.letter-medicines", matches.medicines.iter().map(medicine)));
    }
    let unidentified = matches.medicines.iter().filter(|found| found.is_unidentified);
    let codes: Vec<_> = unidentified.map(|found| found.product.clone()).collect();
    if !codes.is_empty() {
        lines.push(output.phrase("letter.check-stock", &[("text", &output.list(&codes)), ("number", &number)]));
    }
    if !matches.batches.is_empty() {
        lines.extend(table(output, "columns.letter-batches", matches.batches.iter().map(batch)));
    }
    if !matches.unknown_batches.is_empty() {
        lines.push(output.phrase("letter.unknown-batches", &[("text", &output.list(&matches.unknown_batches))]));
    }
    lines
}

fn question(output: &Printer, open: &TextQuestion) -> Vec<String> {
    let answer = |key| output.phrase(key, &[("text", &open.text), ("rules", &rules(output, &open.several))]);
    let keys = [
        ("letter.question", true),
        ("letter.answer-one", open.may_be_one),
        ("letter.answer-several", !open.several.is_empty()),
        ("letter.answer-ignore", true),
        ("letter.answer-rewrite", true),
    ];
    keys.into_iter().filter(|(_, applies)| *applies).map(|(key, _)| answer(key)).collect()
}

fn rules(output: &Printer, rules: &[LineRule]) -> String {
    let text = |rule: &LineRule| match rule {
        LineRule::All => output.phrase("letter.all", &[]),
        LineRule::Expiry { from: None, until: Some(day) } => output.phrase("letter.expiry-until", &[("day", day)]),
        _ => rule.to_string(),
    };
    output.list(&rules.iter().map(text).collect::<Vec<_>>())
}

fn class(severity: u8) -> String {
    if severity == 0 { String::new() } else { severity.to_string() }
}
