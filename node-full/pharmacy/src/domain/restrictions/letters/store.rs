//! Stores letters, and indexes the lines in force by medicine, so that checking goods reads no other lines.

use super::{
    resemblance::near_hints,
    types::{LetterKind, LetterLine, LetterStatus, RecallLetter},
};
use medproof_basics::{
    code::Code,
    db::{Json, Readable, Table, Terminated, Transaction},
    error::{NodeError, Result},
};
use medproof_core::{
    coverage::LotKey,
    hash::Digest,
    identity::{MemberId, ProductCode},
};
use serde::{Deserialize, Serialize};

/// A line of a letter that is in force.
#[derive(Deserialize, Serialize)]
pub(crate) struct LineInForce {
    pub(crate) letter: String,
    pub(crate) kind: LetterKind,
    pub(crate) line: LetterLine,
}

/// Adds or replaces a letter.
pub(in crate::domain::restrictions) fn save(tx: &Transaction<'_>, member: MemberId, letter: &RecallLetter) -> Result {
    let key = (member, letter.id.clone());
    let is_in_force = letter.status != LetterStatus::Lifted;
    // A product only leaves a line by being excluded, so this replaces or removes every earlier entry.
    for (number, line) in (0..).zip(&letter.lines) {
        let entry = LineInForce {
            letter: letter.id.clone(),
            kind: letter.kind,
            line: LetterLine { text: String::new(), ..line.clone() },
        };
        for code in &line.excluded {
            LINES.remove(tx, &(member, Terminated(code.clone()), Terminated(letter.id.clone()), number))?;
        }
        for name in line.products.iter().chain(&line.keys) {
            let key = (member, Terminated(name.clone()), Terminated(letter.id.clone()), number);
            LINES.set(tx, &key, is_in_force.then_some(&entry))?;
        }
        for hint in line.hints().into_iter().chain(near_hints(line.profile.iter().flat_map(|it| &it.names))) {
            let key = (member, Terminated(hint), Terminated(letter.id.clone()), number);
            HINTS.set(tx, &key, line.products.iter().chain(&line.keys).next().filter(|_| is_in_force))?;
        }
        for lot in line.batches() {
            let key = (member, Terminated(LotKey::from(&lot).as_str().into()), letter.id.clone());
            BATCHES.set(tx, &key, is_in_force.then_some(&()))?;
        }
    }
    IN_FORCE.set(tx, &key, is_in_force.then_some(&(letter.status == LetterStatus::Open)))?;
    LETTERS.insert(tx, &key, letter)
}

pub(crate) fn find(rows: &impl Readable, member: MemberId, id: &str) -> Result<Option<RecallLetter>> {
    LETTERS.get(rows, &(member, id.to_owned()))
}

pub(crate) fn require(rows: &impl Readable, member: MemberId, id: &str) -> Result<RecallLetter> {
    find(rows, member, id)?.ok_or_else(|| NodeError::new(Code::RequestNotFound))
}

/// Iterates over the letters older than `before`, newest first.
pub(crate) fn newest<'a>(
    rows: &'a impl Readable,
    member: MemberId,
    before: Option<&str>,
    only_open: bool,
) -> Box<dyn Iterator<Item = Result<RecallLetter>> + 'a> {
    let cursor = before.map(|id| (member, id.to_owned()));
    if !only_open {
        return Box::new(LETTERS.under(rows, &member).descending().after(cursor.as_ref()).values());
    }
    let in_force = IN_FORCE.under(rows, &member).descending().after(cursor.as_ref());
    Box::new(in_force.filter(|row| !matches!(row, Ok((_, false)))).map(|row| LETTERS.require(rows, &row?.0)))
}

/// Lists the open and the closed letters.
pub(crate) fn in_force(rows: &impl Readable, member: MemberId) -> Result<Vec<RecallLetter>> {
    IN_FORCE.under(rows, &member).keys().map(|key| LETTERS.require(rows, &key?)).collect()
}

pub(crate) fn is_closed(rows: &impl Readable, member: MemberId, id: &str) -> Result<bool> {
    Ok(IN_FORCE.get(rows, &(member, id.to_owned()))? == Some(false))
}

pub(crate) fn has_any(rows: &impl Readable, member: MemberId) -> Result<bool> {
    Ok(IN_FORCE.under(rows, &member).first()?.is_some())
}

/// Lists the lines in force that have a product code or a medicine key.
pub(crate) fn lines_with(rows: &impl Readable, member: MemberId, name: String) -> Result<Vec<LineInForce>> {
    LINES.under(rows, &(member, Terminated(name))).values().collect()
}

/// Lists the lines in force that have a [hint](super::profile).
pub(super) fn lines_with_hint(rows: &impl Readable, member: MemberId, hint: String) -> Result<Vec<LineInForce>> {
    let mut lines = Vec::new();
    for row in HINTS.under(rows, &(member, Terminated(hint))) {
        let ((_, _, letter, number), name) = row?;
        lines.push(LINES.require(rows, &(member, Terminated(name), letter, number))?);
    }
    Ok(lines)
}

/// Lists the letters in force that name a batch of this number, of any medicine.
pub(crate) fn naming_batch(rows: &impl Readable, member: MemberId, lot: &LotKey) -> Result<Vec<String>> {
    BATCHES.under(rows, &(member, Terminated(lot.as_str().into()))).keys().map(|key| Ok(key?.2)).collect()
}

/// Returns the key in [`ORDERED`] of a batch, or of a whole product.
pub(crate) fn order_key(member: MemberId, letter: &str, product: &ProductCode, lot: Option<&LotKey>) -> OrderKey {
    (member, Terminated(letter.into()), product.clone(), lot.map_or("", LotKey::as_str).into())
}

pub(crate) type OrderKey = (MemberId, Terminated, ProductCode, String);

/// The batches that an issuer's or regulator's letter has put on the ledger. From then on the ledger decides about them,
/// so a lifted recall is not ordered again.
pub(crate) const ORDERED: Table<OrderKey, ()> = Table::new("letter-ordered");
/// The batches that a letter keeps recalled after an overlapping one was lifted, with the time of the earlier letter.
pub(super) const INHERITED: Table<OrderKey, u64> = Table::new("letter-inherited");
/// The letter that each request has entered.
pub(super) const REQUESTS: Table<(MemberId, Digest), String> = Table::new("letter-request");

const LETTERS: Table<(MemberId, String), Json<RecallLetter>> = Table::new("letter");
/// Whether each letter in force is open.
const IN_FORCE: Table<(MemberId, String), bool> = Table::new("letter-in-force");
/// The lines in force by product code or medicine key, letter and position.
const LINES: Table<(MemberId, Terminated, Terminated, u32), Json<LineInForce>> = Table::new("letter-line");
/// The lines in force by hint, letter and position, each with one of its names in [`LINES`].
const HINTS: Table<(MemberId, Terminated, Terminated, u32), String> = Table::new("letter-hint");
/// The letters in force by the batches that they name.
const BATCHES: Table<(MemberId, Terminated, String), ()> = Table::new("letter-batch");
