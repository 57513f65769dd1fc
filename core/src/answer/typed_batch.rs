//! The answer for a code without a batch, once the person has typed the printed one.

use super::{
    Argument, Assessment, Catalogue, Decision, Facts, Replies, Timestamp, Tone,
    assess::render,
    message::{detail, title},
    rules,
    situation::Situation,
};
use crate::{
    coverage::{self, Coverage, ItemLabel, LotKey, gs1_lot},
    identity::{Day, Serial},
    plain::Problem,
    verdict::codes,
};
use alloc::{string::String, vec::Vec};
use core::mem;

/// Decides like [`assess`](super::assess) for one batch of the scanned product. A batch in the code wins. One in the
/// register wins too, but with a warning if it is another.
///
/// The result keeps the original facts, because the next box with this barcode may be of another batch. Fails with
/// `argument.batch` if the text is no batch number.
pub fn assess_batch(
    facts: &Facts,
    replies: &Replies,
    batch: &str,
    now: Timestamp,
    catalogue: &dyn Catalogue,
) -> Result<Assessment, Problem> {
    let whole = Situation::new(facts, replies, now.0)?.in_zone_of(catalogue);
    let typed = TypedBatch::read(batch)?;
    let lot = &typed.lot;
    let before = rules::apply(&whole);
    let Some(mut reading) = whole.reading.clone().filter(|_| whole.lot().is_none()) else {
        return Ok(render(&whole, &compare_with_register(&whole, &typed, before), catalogue));
    };
    let mut label = ItemLabel::of_lot(lot.as_str());
    label.expiry = reading.expiry_day.map(Day);
    label.serial = reading.serial.as_deref().and_then(|serial| Serial::new(serial).ok());
    reading.lot = Some(lot.as_str().into());
    let narrowed = narrow(facts.clone(), &typed, &label);
    let mut situation = Situation::new(&narrowed, replies, now.0)?.in_zone_of(catalogue);
    situation.reading = Some(reading);
    situation.recalls.clone_from(&narrowed.recalls);
    narrowed.listed.iter().for_each(|listed| listed.add_recalls(Some(lot.as_str()), &mut situation.recalls));
    let mut decision = rules::apply(&situation);
    if decision.tone > Tone::Warn && !situation.recalls.is_empty() {
        decision = before;
    } else if decision.tone > Tone::Warn {
        let is_proved = facts.has_all_notices() && decision.tone != Tone::CannotTell;
        let code = if is_proved { "answer.typed-batch" } else { "answer.typed-batch.unproved" };
        let is_outside = facts.item.as_ref().is_none_or(|it| !it.is_registered || it.has(codes::RECORDED));
        decision = Decision::new(if is_proved { decision.tone.min(Tone::Note) } else { Tone::CannotTell }, code);
        decision.expires_at = is_proved.then(|| rules::expires_at(&situation));
        decision.headline = title(code).with_text("lot", lot.as_str());
        decision.add(detail(code));
        decision.lines.extend((is_proved && is_outside).then(|| detail("answer.no-recall-recorded")));
        decision.set_next(code);
    }
    Ok(Assessment { facts: facts.encode(), ..render(&situation, &decision, catalogue) })
}

/// Warns if the code has no batch, and the register has another one than the person has read on the pack.
fn compare_with_register(situation: &Situation<'_>, typed: &TypedBatch, mut decision: Decision) -> Decision {
    const CODE: &str = "answer.typed-batch.differs";
    let may_be = |lot: &str| typed.coverage(&|typed| LotKey::new(lot).coverage(typed)) != Coverage::NotCovered;
    let is_printed = situation.reading.as_ref().is_some_and(|reading| reading.lot.is_some());
    let other = situation.facts.ledger_lot().filter(|lot| !is_printed && !may_be(lot));
    if let Some(registered) = other.filter(|_| decision.tone != Tone::Bad) {
        let mut warning = Decision::new(Tone::Warn, CODE);
        warning.add(detail(CODE).with_text("lot", typed.lot.as_str()).with_text("value", registered));
        let listed: Vec<_> = situation.facts.other_lots.iter().filter(|lot| may_be(lot)).cloned().collect();
        if !listed.is_empty() {
            warning.add(title("answer.batches.others").with("lots", Argument::List(listed)));
        }
        warning.set_next(CODE);
        decision.supersede(warning);
    }
    decision
}

/// A typed batch number. People copy its caption, a date or a second number too.
pub(super) struct TypedBatch {
    pub(super) lot: LotKey,
    /// The words with a digit, of which any may be the real number.
    words: Vec<LotKey>,
}

impl TypedBatch {
    pub(super) fn read(text: &str) -> Result<Self, Problem> {
        let text: String = text.chars().map(coverage::narrow).collect();
        let number = text.rsplit([':', '号', '】']).next().unwrap_or_default().trim();
        let is_caption = |word: &str| CAPTIONS.iter().any(|it| word.eq_ignore_ascii_case(it));
        let mut rest = number.strip_prefix("(10)").unwrap_or(number);
        while let Some((_, after)) = rest.split_once([' ', '.']).filter(|(word, _)| is_caption(word)) {
            rest = after.trim_start();
        }
        let has_digit = |text: &&str| text.bytes().any(|it| it.is_ascii_digit());
        let caption = text.trim_end().strip_suffix(number).unwrap_or_default();
        let is_one = !has_digit(&caption) && !text.contains([',', '、', ';']);
        let lot = gs1_lot(rest).ok().filter(|_| is_one).and_then(|lot| ItemLabel::of_lot(lot.as_str()).lot);
        let words = rest.split(|it: char| !it.is_ascii_alphanumeric() && it != '-').chain(rest.split(' '));
        let words = words.chain([number]).filter(has_digit).map(LotKey::new);
        lot.map(|lot| Self { lot, words: words.collect() }).ok_or_else(|| Problem::new("argument.batch"))
    }

    /// Matches the number with `test`. A match of only one of its words, or with one misread character, is a possible one.
    pub(super) fn coverage(&self, test: &dyn Fn(&LotKey) -> Coverage) -> Coverage {
        let mut best =
            self.words.iter().map(|word| test(word).min(Coverage::Possibly)).fold(test(&self.lot), Coverage::max);
        let text = self.lot.as_str();
        for (at, byte) in text.bytes().enumerate() {
            let Some(index) = LOOK_ALIKES.iter().position(|it| *it == byte) else { continue };
            let mut misread = String::new();
            for (position, own) in text.bytes().enumerate() {
                misread.push(char::from(*LOOK_ALIKES.get(index ^ 1).filter(|_| position == at).unwrap_or(&own)));
            }
            if test(&LotKey::new(&misread)) == Coverage::Covered {
                best = best.max(Coverage::Possibly);
            }
        }
        best
    }
}

/// Drops the warnings that cannot be about this batch.
fn narrow(mut facts: Facts, typed: &TypedBatch, label: &ItemLabel) -> Facts {
    let may_be = |recalled: &String| typed.coverage(&|lot| LotKey::new(recalled).coverage(lot)) != Coverage::NotCovered;
    facts.recalls.retain(|it| it.lot.as_ref().is_none_or(may_be));
    if let Some(listed) = &mut facts.listed {
        for notice in mem::take(&mut listed.possible) {
            match typed.coverage(&|lot| notice.coverage(&ItemLabel { lot: Some(lot.clone()), ..label.clone() })) {
                Coverage::Covered => listed.certain.push(notice),
                Coverage::Possibly => listed.possible.push(notice),
                Coverage::NotCovered => {}
            }
        }
    }
    facts
}

const CAPTIONS: [&str; 4] = ["lot", "batch", "no", "number"];
/// The pairs of characters that people misread, besides those that every comparison allows for.
const LOOK_ALIKES: &[u8] = b"8B5S";
