//! Turns the lines of a request into rules.

use super::{
    medicines::MedicineFinder,
    types::{LetterLine, LineRule, LineScope, NewLetterLine, TextQuestion, TextReading},
};
use crate::domain::{medicines::service::own, scanned};
use medproof_basics::clock::format_day;
use medproof_core::{
    coverage::{LotKey, RecallScope, narrow, serial_key},
    identity::{Day, Lot, PackId, ProductCode, Serial},
    scan::ScanTarget,
    text::is_unprintable,
};
use medproof_lists::{BatchPart, read_batch_text, read_serial_text};
use medproof_platform::api::{invalid, names, problem::Problem};
use std::collections::{BTreeMap, BTreeSet};

/// A line as the node understands it so far.
#[derive(Default)]
pub(crate) struct ReadLine {
    pub(crate) line: LetterLine,
    pub(crate) questions: Vec<TextQuestion>,
    pub(crate) remarks: Vec<String>,
    pub(crate) stated_count: Option<usize>,
}

/// Reads the lines of a letter of `date`. A problem names its line as `item`.
pub(crate) fn read_lines(
    finder: &MedicineFinder<'_>,
    lines: &[NewLetterLine],
    issuer: &str,
    (date, today): (Day, Day),
) -> Result<Vec<ReadLine>, Problem> {
    require_size(lines.len(), 0)?;
    let mut size = 0;
    let mut read = |new: &NewLetterLine| {
        // Counting words refuses a huge text before it is read.
        require_size(0, word_count(&new.text) / MAX_WORDS_PER_RULE)?;
        let read = read_line(finder, new, issuer, (date, today))?;
        size += read.line.rules.len() + read.questions.iter().filter(|question| question.answer.is_none()).count();
        require_size(0, size).map(|()| read)
    };
    lines.iter().enumerate().map(|(item, new)| read(new).map_err(|problem| problem.extra("item", item))).collect()
}

/// Reads the one batch field of a call that cannot ask. Unless the text is a known batch, the line has all its meanings.
pub(crate) fn read_unattended(
    finder: &MedicineFinder<'_>,
    product: &str,
    text: Option<&str>,
) -> Result<LetterLine, Problem> {
    let line = read_stored(finder, product, text)?;
    refuse_pack_codes(finder, &line.text, &known_batches(finder, &line)?)?;
    Ok(line)
}

/// Reads the batch field of a notice that an earlier release has accepted.
pub(crate) fn read_stored(
    finder: &MedicineFinder<'_>,
    product: &str,
    text: Option<&str>,
) -> Result<LetterLine, Problem> {
    let line = finder.identify(&NewLetterLine { products: vec![product.into()], ..NewLetterLine::default() }, "")?;
    let Some(text) = text.map(str::trim) else {
        return Ok(finder.note_other_names(LetterLine { rules: vec![LineRule::All], ..line })?);
    };
    let whole = names::lot(text).map(|lot| LotKey::from(&lot));
    let known = known_batches(finder, &line)?;
    let mut scopes = Vec::from_iter(whole.clone().map(RecallScope::Lot));
    if !whole.as_ref().is_ok_and(|lot| known.contains_key(lot)) {
        scopes.retain(|_| text.is_ascii());
        require_printable(text)?;
        require_size(0, word_count(text))?;
        for part in read_batch_text(text).parts {
            let is_unclear = part.has_prose || (part.single.is_none() && part.several.is_empty());
            if is_unclear && Lot::new(text).is_err() {
                return Err(whole
                    .err()
                    .filter(|_| !part.has_prose)
                    .unwrap_or_else(|| invalid::value("lot", &part.text, "invalid.letter-unclear")));
            }
            scopes.extend(part.single.into_iter().chain(part.several));
        }
    }
    if scopes.is_empty() {
        scopes.push(RecallScope::Lot(whole?));
    }
    Ok(finder.note_other_names(LetterLine {
        text: text.into(),
        is_unconfirmed: true,
        rules: distinct(scopes.iter().map(LineRule::from).collect()),
        ..line
    })?)
}

impl ReadLine {
    /// Returns the line, unless a question is open or it covers nothing.
    pub(super) fn settled(self) -> Result<LetterLine, Problem> {
        match self.questions.iter().find(|question| question.answer.is_none()) {
            Some(open) => Err(invalid::value("text", &open.text, "invalid.letter-unclear")),
            None if self.line.rules.is_empty() => Err(invalid::parameter("text").because("invalid.letter-no-batch")),
            None => Ok(self.line),
        }
    }

    fn read_batches(&mut self, new: &NewLetterLine, known: &BTreeMap<LotKey, Day>) -> Vec<LineRule> {
        let text = read_batch_text(&new.text);
        let mut scopes = Vec::new();
        for part in text.parts {
            let several: Vec<_> = part.several.iter().map(LineRule::from).collect();
            let is_known = matches!(&part.single, Some(RecallScope::Lot(lot)) if known.contains_key(lot));
            let answer = new.answers.get(&part.text).copied().or(is_known.then_some(TextReading::One));
            let chosen = match answer {
                _ if part.is_clear() => {
                    scopes.extend(part.single.into_iter().chain(part.several));
                    continue;
                }
                Some(TextReading::One) => Vec::from_iter(part.single.clone()),
                Some(TextReading::Several) => part.several,
                Some(TextReading::Ignore) | None => Vec::new(),
            };
            let answer = answer.filter(|answer| *answer == TextReading::Ignore || !chosen.is_empty());
            self.questions.push(TextQuestion { text: part.text, may_be_one: part.single.is_some(), several, answer });
            scopes.extend(chosen);
        }
        self.remarks = text.remarks;
        self.stated_count = text.stated_count;
        scopes.iter().map(LineRule::from).collect()
    }
}

pub(crate) fn require_size(lines: usize, rules: usize) -> Result<(), Problem> {
    if lines <= MAX_LINES && rules <= MAX_RULES {
        return Ok(());
    }
    Err(invalid::parameter("lines").because("invalid.letter-size").with("max", MAX_LINES).with("most", MAX_RULES))
}

fn read_line(
    finder: &MedicineFinder<'_>,
    new: &NewLetterLine,
    issuer: &str,
    (date, today): (Day, Day),
) -> Result<ReadLine, Problem> {
    require_fitting_fields(new)?;
    require_printable(&new.text)?;
    let mut read = ReadLine { line: finder.identify(new, issuer)?, ..ReadLine::default() };
    let affixes = || {
        let affix = |part: BatchPart| match LotKey::new(part.text.trim_matches('*')) {
            key if part.has_prose
                || key.as_str().is_empty()
                || !(part.is_clear() || part.text.contains('*'))
                || part.single.is_none() =>
            {
                Err(invalid::value("text", &part.text, "invalid.letter-unclear"))
            }
            key => Ok(key.as_str().to_owned()),
        };
        read_batch_text(&new.text).parts.into_iter().map(affix).collect::<Result<Vec<_>, _>>()
    };
    let rules = match new.scope {
        LineScope::Batches => {
            let known = known_batches(finder, &read.line)?;
            refuse_pack_codes(finder, &new.text, &known)?;
            read.read_batches(new, &known)
        }
        LineScope::Prefix => affixes()?.into_iter().map(|text| LineRule::Prefix { text }).collect(),
        LineScope::Suffix => affixes()?.into_iter().map(|text| LineRule::Suffix { text }).collect(),
        LineScope::Expiry => vec![expiry_rule(new)?],
        LineScope::MadeSoFar => {
            let limit = shelf_life_end(date, new.shelf_life_months)?;
            // A batch that already exists has been made, even if the stated shelf life is too short for it.
            let later = known_batches(finder, &read.line)?.into_iter().filter(|(_, day)| date >= today && *day > limit);
            let later = later.map(|(lot, _)| LineRule::Batch { lot: lot.as_str().into() });
            [LineRule::Expiry { from: None, until: Some(format_day(limit)) }].into_iter().chain(later).collect()
        }
        LineScope::All => vec![LineRule::All],
        LineScope::Serials => serial_rules(finder, &read.line, new)?,
    };
    read.line.rules = distinct(rules);
    read.line.keys.extend(finder.corrected_names(&read.line)?);
    read.line.text = new.text.trim().into();
    Ok(ReadLine { line: finder.note_other_names(read.line)?, ..read })
}

/// Refuses a field that the scope would ignore.
fn require_fitting_fields(new: &NewLetterLine) -> Result<(), Problem> {
    let has_text = !matches!(new.scope, LineScope::Expiry | LineScope::MadeSoFar | LineScope::All);
    let fields = [
        ("text", !new.text.trim().is_empty() && !has_text),
        ("lot", new.lot.is_some() && new.scope != LineScope::Serials),
        ("expiry_from", new.expiry_from.is_some() && new.scope != LineScope::Expiry),
        ("expiry_until", new.expiry_until.is_some() && new.scope != LineScope::Expiry),
        ("shelf_life_months", new.shelf_life_months.is_some() && new.scope != LineScope::MadeSoFar),
    ];
    let unused = fields.into_iter().find(|(_, is_unused)| *is_unused);
    unused.map_or(Ok(()), |(name, _)| Err(invalid::parameter(name).because("invalid.letter-field")))
}

/// Refuses the trace code of a known medicine. It fits into a batch number, and would recall nothing.
fn refuse_pack_codes(finder: &MedicineFinder<'_>, text: &str, known: &BTreeMap<LotKey, Day>) -> Result<(), Problem> {
    const TRACE_CODE_LEN: usize = 20;
    let is_batch = |text: &str| known.contains_key(&LotKey::new(text));
    let text: String = text.chars().map(narrow).collect();
    for digits in text.split(|c: char| !c.is_ascii_digit()).filter(|it| it.len() == TRACE_CODE_LEN && !is_batch(it)) {
        if let Ok(ScanTarget::Pack(packs)) = scanned::read_new(&finder.index, digits).map(|reading| reading.target)
            && finder.info(&scanned::known_pack(&finder.index, &packs)?.product)?.is_some()
        {
            return Err(invalid::value("text", digits, "invalid.letter-pack-as-batch"));
        }
    }
    Ok(())
}

fn require_printable(text: &str) -> Result<(), Problem> {
    let hidden = text.chars().find(|c| is_unprintable(*c) && !"\n\r\t\u{1d}\u{200e}\u{200f}".contains(*c));
    hidden.map_or(Ok(()), |character| Ok(medproof_basics::text::check_name("text", &character.to_string())?))
}

fn expiry_rule(new: &NewLetterLine) -> Result<LineRule, Problem> {
    let first_day = |text: &str| {
        let day = names::day(text).or_else(|_| names::day(&format!("{text}-01")));
        day.map_err(|_| invalid::value("expiry", text, "invalid.letter-month"))
    };
    let last_day = |text: &str| names::day(text).or_else(|_| shelf_life_end(first_day(text)?, Some(0)));
    let from = new.expiry_from.as_deref().map(str::trim).map(first_day).transpose()?;
    let until = new.expiry_until.as_deref().map(str::trim).map(last_day).transpose()?;
    match (from, until) {
        (None, None) => Err(invalid::missing("expiry_until")),
        (Some(from), Some(until)) if from > until => {
            Err(invalid::parameter("expiry_from").because("invalid.letter-dates"))
        }
        _ => Ok(LineRule::Expiry { from: from.map(format_day), until: until.map(format_day) }),
    }
}

/// Returns the last day of the month in which goods made on `date` expire.
fn shelf_life_end(date: Day, months: Option<u8>) -> Result<Day, Problem> {
    let [year, month, _] = date.to_date();
    let months = month - 1 + u32::from(months.ok_or_else(|| invalid::missing("shelf_life_months"))?);
    Day::last_of_month(year + months / 12, months % 12 + 1).ok_or_else(|| invalid::parameter("shelf_life_months"))
}

/// Reads serials and whole pack codes. A number that may be either counts as both.
fn serial_rules(finder: &MedicineFinder<'_>, line: &LetterLine, new: &NewLetterLine) -> Result<Vec<LineRule>, Problem> {
    let stated_lot = new.lot.as_deref().map(names::lot).transpose()?;
    let named = finder.named(line)?;
    let mut scopes = Vec::new();
    for word in read_serial_text(&new.text) {
        if word.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_punctuation()) {
            return Err(invalid::value("text", &word, "invalid.letter-unclear"));
        }
        let mut add = |serial, lot: Option<&Lot>| scopes.push(RecallScope::Serial(serial, lot.map(LotKey::from)));
        let bare = Serial::new(&word).map_err(|error| invalid::opaque_text("serial", &word, error));
        match scanned::read_new(&finder.index, &word).map(|reading| (reading.target, reading.lot)) {
            Ok((ScanTarget::Pack(packs), lot)) => {
                let pack = scanned::known_pack(&finder.index, &packs)?;
                if !named.contains(&pack.product) {
                    let is_known = finder.info(&pack.product)?.is_some();
                    let other = || invalid::value("text", &word, "invalid.letter-other-pack");
                    add(bare.ok().filter(|_| !is_known).ok_or_else(other)?, stated_lot.as_ref());
                }
                add(pack.serial, lot.as_ref().or(stated_lot.as_ref()));
            }
            _ if read_batch_text(&word)
                .parts
                .iter()
                .flat_map(|part| &part.several)
                .any(|it| matches!(it, RecallScope::Range(_))) =>
            {
                return Err(invalid::value("text", &word, "invalid.letter-serial-range"));
            }
            _ => add(as_recorded(finder, &named, bare?)?, stated_lot.as_ref()),
        }
    }
    Ok(scopes.iter().map(LineRule::from).collect())
}

/// Returns a typed serial as the ledger spells it, if they differ in case or in one kind of look-alike.
fn as_recorded(
    finder: &MedicineFinder<'_>,
    products: &BTreeSet<ProductCode>,
    typed: Serial,
) -> Result<Serial, Problem> {
    let upper = typed.as_str().to_ascii_uppercase();
    let spellings = [typed.as_str(), &upper, &serial_key(&typed), &upper.replace('0', "O"), &upper.replace('1', "I")]
        .map(Serial::new);
    for serial in spellings.into_iter().flatten() {
        for product in products {
            if finder.index.canonical_pack(&PackId { product: product.clone(), serial: serial.clone() })?.is_some() {
                return Ok(serial);
            }
        }
    }
    Ok(typed)
}

/// Returns the expiry dates of the batches that somebody has released or received.
fn known_batches(finder: &MedicineFinder<'_>, line: &LetterLine) -> Result<BTreeMap<LotKey, Day>, Problem> {
    let mut known = BTreeMap::new();
    for product in finder.named(line)? {
        let lots = finder.index.lots(&product)?.into_iter().filter(|leaf| leaf.expiry != own::UNKNOWN_EXPIRY);
        known.extend(lots.map(|leaf| (LotKey::from(&leaf.lot), leaf.expiry)));
    }
    Ok(known)
}

fn word_count(text: &str) -> usize {
    text.split(|c: char| c.is_whitespace() || ",;、，；".contains(c)).filter(|word| !word.is_empty()).count()
}

fn distinct(mut rules: Vec<LineRule>) -> Vec<LineRule> {
    let mut seen = BTreeSet::new();
    rules.retain(|rule| seen.insert(rule.clone()));
    rules
}

const MAX_LINES: usize = 1_000;
const MAX_RULES: usize = 10_000;
/// The words that one batch may take, with its label and expiry date.
const MAX_WORDS_PER_RULE: usize = 6;
