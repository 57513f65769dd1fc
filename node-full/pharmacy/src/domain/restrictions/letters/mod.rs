//! Recall letters. Each line is a rule about one medicine, which also meets later deliveries and records.
//!
//! A letter only grows until it is lifted, or a product is released from it. Closing it ends the work, and releases nothing.

pub(crate) mod brands;
pub(crate) mod foreign;
pub(crate) mod keys;
pub(crate) mod medicines;
pub(crate) mod orders;
pub(crate) mod pack_orders;
pub(super) mod probable;
mod profile;
mod profile_index;
pub(crate) mod reading;
pub(super) mod received;
pub(crate) mod resemblance;
pub(crate) mod rule;
pub(crate) mod store;
pub mod types;
pub(crate) mod unidentified;

use super::{
    enforcement::{self, NoticeRelease},
    lookalikes, safety_list,
};
use medicines::MedicineFinder;
use medproof_basics::{
    caller::{Caller, StaffRole},
    code::Code,
    db::Transaction,
    identifiers::product_text,
    keyring::{random, to_hex},
    text::check_name,
};
use medproof_core::{
    hash::Digest,
    identity::{Day, MemberId},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{invalid, names, problem::Problem},
    job::Job,
    permission::{self, CARE_PROVIDERS, ENTER_NOTICE},
    submit::{Submitter, call::MemberRequest, role},
};
use medproof_rules::body::{RecallDepth, RecallReason, Severity, number};
use std::collections::BTreeSet;
use tokio::task::block_in_place;
use types::{
    LetterAmendment, LetterChange, LetterChangeKind, LetterKind, LetterLine, LetterStatus, NewLetterLine,
    NewRecallLetter, RecallLetter,
};

/// Stores a letter, and waits a few seconds for the ledger to follow. A repeated request returns the first letter.
pub async fn enter(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    new: &NewRecallLetter,
) -> Result<RecallLetter, Problem> {
    let Submitter { node, .. } = submitter;
    let member = call.caller.member;
    let mut letter = draft(node, call.caller, new)?;
    require_permission(node, call.caller, &letter)?;
    require_issuer(&letter)?;
    letter.lines = block_in_place(|| settled_lines(node, member, &letter, &new.lines, date_of(node, &letter)?))?;
    if letter.lines.is_empty() {
        return Err(invalid::missing("lines"));
    }
    let letter = node.db().write(member, |tx| {
        if let Some(id) = store::REQUESTS.get(tx, &(member, call.id))? {
            return store::require(tx, member, &id);
        }
        store::REQUESTS.set(tx, &(member, call.id), (call.id != Digest::ZERO).then_some(&letter.id))?;
        store::save(tx, member, &letter).map(|()| letter)
    })?;
    enforcement::enforce_letter(submitter, member, &letter).await;
    Ok(letter)
}

/// Extends a letter, raises its class, or decides about products that it may mean. More work reopens a closed letter.
pub async fn amend(
    submitter: Submitter<'_>,
    caller: &Caller,
    id: &str,
    new: &LetterAmendment,
) -> Result<RecallLetter, Problem> {
    let Submitter { node, .. } = submitter;
    let known = store::require(&node.view(), caller.member, id)?;
    require_permission(node, caller, &known)?;
    if !new.lines.is_empty() || new.severity.is_some() {
        require_own(&known)?;
    }
    let mut lines = block_in_place(|| settled_lines(node, caller.member, &known, &new.lines, node.today()))?;
    let letter = update(node, caller.member, id, |tx, letter| {
        require_in_force(letter)?;
        if !new.released.is_empty() {
            release(node, tx, caller, letter, new)?;
            NoticeRelease::PENDING.insert(tx, &caller.member, &letter.id)?;
        }
        lines.retain(|line| !letter.has_line(line));
        lines.iter_mut().for_each(|line| letter.add_included(line));
        if !lines.is_empty() {
            letter.log(node, &caller.subject, LetterChangeKind::Extended, lines.len().to_string());
            letter.lines.append(&mut lines);
        }
        reading::require_size(letter.lines.len(), letter.lines.iter().map(|line| line.rules.len()).sum())?;
        new.severity.map_or(Ok(()), |severity| letter.raise(node, caller, severity))?;
        decide(node, tx, caller, letter, new)
    })?;
    enforcement::enforce_letter(submitter, caller.member, &letter).await;
    if !new.released.is_empty() {
        enforcement::attempt(enforcement::release(submitter, caller.member)).await;
    }
    Ok(letter)
}

/// Marks the work on a letter as finished. Its goods stay blocked.
pub fn close(node: &Node, caller: &Caller, id: &str, reason: &str) -> Result<RecallLetter, Problem> {
    let reason = required_text("reason", reason)?;
    update(node, caller.member, id, |_, letter| {
        require_permission(node, caller, letter)?;
        if letter.status == LetterStatus::Open {
            letter.log(node, &caller.subject, LetterChangeKind::Closed, reason);
        }
        require_in_force(letter)
    })
}

/// Opens a closed letter again, because it has a new patient to call.
pub(crate) fn reopen(node: &Node, member: MemberId, id: &str) -> Result<(), Problem> {
    if store::is_closed(&node.view(), member, id)? {
        update(node, member, id, |_, letter| {
            if letter.status == LetterStatus::Closed {
                letter.log(node, "", LetterChangeKind::Reopened, String::new());
            }
            Ok(())
        })?;
    }
    Ok(())
}

/// Lifts a letter and releases what only it has blocked. Also returns whether the ledger already shows that.
pub async fn lift(
    submitter: Submitter<'_>,
    caller: &Caller,
    id: &str,
    reason: &str,
) -> Result<(RecallLetter, bool), Problem> {
    let Submitter { node, .. } = submitter;
    let reason = required_text("reason", reason)?;
    let guard = orders::mutex(node, caller.member).lock_owned().await;
    let letter = store::require(&node.view(), caller.member, id)?;
    require_permission(node, caller, &letter)?;
    if received::is_still_ordered(&LedgerIndex::new(&node.view()), &letter)? {
        require_own(&letter)?;
    }
    if (letter.kind == LetterKind::Notice || letter.is_received) && !caller.staff.contains(&StaffRole::Qa) {
        return Err(Problem::new(Code::AccessStaffRole));
    }
    orders::lift(submitter, caller.member, &letter).await?;
    pack_orders::lift(submitter, caller.member, &letter).await?;
    let letter = mark_lifted(node, caller.member, id, (&caller.subject, reason))?;
    drop(guard);
    enforcement::find_unidentified(node, caller.member, &letter)?;
    let is_done = enforcement::attempt(enforcement::release(submitter, caller.member)).await;
    if is_done {
        safety_list::lines::publish_letter(submitter, caller.member, id).await;
    }
    Ok((letter, is_done))
}

/// Validates everything but the lines.
pub(crate) fn draft(node: &Node, caller: &Caller, new: &NewRecallLetter) -> Result<RecallLetter, Problem> {
    let depth = new.depth.unwrap_or(RecallDepth::Patients as u8);
    RecallDepth::from_number(depth).ok_or_else(|| invalid::parameter("depth"))?;
    Severity::from_number(new.severity).ok_or_else(|| invalid::parameter("severity"))?;
    RecallReason::from_number(new.cause).ok_or_else(|| invalid::parameter("cause"))?;
    let has_patients = node.roles(caller.member)?.iter().any(|role| CARE_PROVIDERS.contains(role));
    let kind = new.kind.unwrap_or(if has_patients { LetterKind::Notice } else { LetterKind::Recall });
    let time_ms = node.clock().now().0;
    let read_day = |text| medproof_lists::day(text).map_or_else(|| names::day(text), Ok);
    Ok(RecallLetter {
        id: format!("{time_ms:012x}-{}", to_hex(random()?.get(..4).unwrap_or_default())),
        kind,
        is_by_regulator: kind != LetterKind::Notice && role::is_regulator(node, caller)?,
        issuer: optional_text("issuer", &new.issuer)?.unwrap_or_default(),
        reference: optional_text("reference", new.reference.as_deref().unwrap_or_default())?,
        date: new.date.as_deref().map(read_day).transpose()?.map(medproof_basics::clock::format_day),
        severity: new.severity,
        cause: new.cause,
        depth,
        entered_by: caller.subject.clone(),
        time_ms,
        ..RecallLetter::default()
    })
}

pub(crate) fn date_of(node: &Node, letter: &RecallLetter) -> Result<Day, Problem> {
    letter.date.as_deref().map_or_else(|| Ok(node.today()), names::day)
}

pub(crate) fn require_permission(node: &Node, caller: &Caller, letter: &RecallLetter) -> Result<(), Problem> {
    let needed = match letter.kind {
        LetterKind::Notice => ENTER_NOTICE,
        _ if letter.is_received => ENTER_NOTICE,
        _ if letter.is_by_regulator => permission::REGULATE,
        _ => permission::for_event(number::LOT_RECALL).unwrap_or(permission::REGULATE),
    };
    needed.check(caller, &node.roles(caller.member)?).map_err(Problem::new)
}

pub(super) fn require_issuer(letter: &RecallLetter) -> Result<(), Problem> {
    if letter.kind == LetterKind::Notice && letter.issuer.is_empty() { Err(invalid::missing("issuer")) } else { Ok(()) }
}

impl RecallLetter {
    /// Raises the class, and refuses to lower it.
    pub(super) fn raise(&mut self, node: &Node, caller: &Caller, severity: u8) -> Result<(), Problem> {
        if severity == self.severity {
            return Ok(());
        }
        if severity == 0 || Severity::from_number(severity).is_none() || (1..severity).contains(&self.severity) {
            return Err(invalid::parameter("severity").because("invalid.letter-class"));
        }
        self.severity = severity;
        self.log(node, &caller.subject, LetterChangeKind::Raised, severity.to_string());
        Ok(())
    }

    /// Returns the time from which a call to a patient can have told them of this letter and its class.
    pub(crate) fn news_ms(&self) -> u64 {
        self.changes
            .iter()
            .rfind(|change| change.kind == LetterChangeKind::Raised)
            .map_or(self.time_ms, |it| it.time_ms)
    }

    /// Returns true if a new line repeats one of the letter's, about which staff may have decided since.
    fn has_line(&self, new: &LetterLine) -> bool {
        self.lines.iter().any(|old| {
            (&old.medicine, &old.rules) == (&new.medicine, &new.rules)
                && new.products.iter().all(|code| old.products.contains(code))
        })
    }

    /// Gives a new line the codes that staff have included for its medicine. An exclusion may have been about the batches.
    fn add_included(&self, new: &mut LetterLine) {
        let is_included =
            |code: &&String| self.changes.iter().any(|it| it.kind == LetterChangeKind::Included && it.detail == **code);
        let is_same = |old: &&LetterLine| {
            old.products.iter().any(|code| new.products.contains(code))
                || (new.products.is_empty() && old.medicine == new.medicine)
        };
        let mut codes: BTreeSet<_> = self.lines.iter().filter(is_same).flat_map(|old| &old.products).collect();
        codes.retain(|code| is_included(code) && !new.products.contains(code) && !new.excluded.contains(code));
        new.products.extend(codes.into_iter().cloned());
    }

    fn log(&mut self, node: &Node, by: &str, kind: LetterChangeKind, detail: String) {
        self.changes.push(LetterChange { kind, detail, by: by.into(), time_ms: node.clock().now().0 });
        self.status = match kind {
            LetterChangeKind::Closed => LetterStatus::Closed,
            LetterChangeKind::Lifted => LetterStatus::Lifted,
            LetterChangeKind::Excluded => self.status,
            _ => LetterStatus::Open,
        };
    }
}

fn settled_lines(
    node: &Node,
    member: MemberId,
    letter: &RecallLetter,
    lines: &[NewLetterLine],
    date: Day,
) -> Result<Vec<LetterLine>, Problem> {
    let view = node.view();
    let finder = MedicineFinder::new(LedgerIndex::new(&view), member);
    let settle = |(item, read): (usize, reading::ReadLine)| {
        let line = orders::require_authority(&finder, letter, &read.line).and_then(|()| read.settled());
        line.map_err(|problem| problem.extra("item", item))
    };
    reading::read_lines(&finder, lines, &letter.issuer, (date, node.today()))?
        .into_iter()
        .enumerate()
        .map(settle)
        .collect()
}

/// Adds products to the lines that may mean them, or rules them out.
fn decide(
    node: &Node,
    tx: &Transaction<'_>,
    caller: &Caller,
    letter: &mut RecallLetter,
    new: &LetterAmendment,
) -> Result<(), Problem> {
    let view = node.view();
    let finder = MedicineFinder::new(LedgerIndex::new(&view), caller.member);
    for (codes, kind) in [(&new.included, LetterChangeKind::Included), (&new.excluded, LetterChangeKind::Excluded)] {
        for product in finder.parse_codes(codes)? {
            let code = product_text(&product);
            let mut is_found = false;
            // An unidentified product resembles many lines, and belongs to at most one.
            let may_be_unidentified = kind == LetterChangeKind::Excluded || letter.lines.len() == 1;
            for (at, line) in letter.lines.iter_mut().enumerate() {
                let may_mean = line.excluded.contains(&code)
                    || finder.possible(line)?.contains(&product)
                    || (may_be_unidentified && finder.unidentified(line)?.contains(&product));
                if new.line.map_or(may_mean, |chosen| chosen == at) && !finder.named(line)?.contains(&product) {
                    line.excluded.retain(|other| *other != code);
                    if kind == LetterChangeKind::Included {
                        lookalikes::set_included(tx, caller.member, line, &product, true)?;
                        line.products.push(code.clone());
                    } else {
                        line.excluded.push(code.clone());
                    }
                    is_found = true;
                }
            }
            if is_found {
                letter.log(node, &caller.subject, kind, code);
            } else if !letter.changes.iter().any(|change| change.kind == kind && change.detail == code) {
                return Err(invalid::value("product", &code, "invalid.letter-decided"));
            }
        }
    }
    letter.lines.iter().try_for_each(|line| orders::require_authority(&finder, letter, line))
}

/// Takes products out of a notice. The rest of it stays in force, with its calls to patients.
fn release(
    node: &Node,
    tx: &Transaction<'_>,
    caller: &Caller,
    letter: &mut RecallLetter,
    new: &LetterAmendment,
) -> Result<(), Problem> {
    if letter.kind != LetterKind::Notice {
        return Err(invalid::parameter("released").because("invalid.letter-regulator-lifts"));
    }
    if !caller.staff.contains(&StaffRole::Qa) {
        return Err(Problem::new(Code::AccessStaffRole));
    }
    let products = MedicineFinder::new(LedgerIndex::new(&node.view()), caller.member).parse_codes(&new.released)?;
    for product in &products {
        let code = product_text(product);
        let mut is_found = false;
        for (at, line) in letter.lines.iter_mut().enumerate() {
            if new.line.is_none_or(|chosen| chosen == at) && line.products.contains(&code) {
                lookalikes::set_included(tx, caller.member, line, product, false)?;
                line.products.retain(|other| *other != code);
                line.excluded.push(code.clone());
                is_found = true;
            }
        }
        if !is_found {
            return Err(invalid::value("released", &code, "invalid.letter-not-named"));
        }
        letter.log(node, &caller.subject, LetterChangeKind::Excluded, code);
    }
    Ok(())
}

fn mark_lifted(node: &Node, member: MemberId, id: &str, (by, reason): (&str, String)) -> Result<RecallLetter, Problem> {
    update(node, member, id, |tx, letter| {
        if letter.status != LetterStatus::Lifted {
            letter.log(node, by, LetterChangeKind::Lifted, reason);
            NoticeRelease::PENDING.insert(tx, &member, &letter.id)?;
        }
        Ok(())
    })
}

fn update(
    node: &Node,
    member: MemberId,
    id: &str,
    change: impl FnOnce(&Transaction<'_>, &mut RecallLetter) -> Result<(), Problem>,
) -> Result<RecallLetter, Problem> {
    node.db().write(member, |tx| {
        let mut letter = store::require(tx, member, id)?;
        change(tx, &mut letter)?;
        store::save(tx, member, &letter)?;
        Ok(letter)
    })
}

fn require_own(letter: &RecallLetter) -> Result<(), Problem> {
    if letter.is_received { Err(invalid::parameter("id").because("invalid.letter-received")) } else { Ok(()) }
}

fn require_in_force(letter: &RecallLetter) -> Result<(), Problem> {
    if letter.status == LetterStatus::Lifted {
        Err(invalid::parameter("id").because("invalid.letter-lifted"))
    } else {
        Ok(())
    }
}

fn required_text(name: &str, text: &str) -> Result<String, Problem> {
    optional_text(name, text)?.ok_or_else(|| invalid::missing(name))
}

fn optional_text(name: &str, text: &str) -> Result<Option<String>, Problem> {
    let text = text.trim();
    check_name(name, text)?;
    if text.chars().count() > MAX_TEXT_CHARS {
        return Err(invalid::parameter(name).because("invalid.notice-text").with("max", MAX_TEXT_CHARS));
    }
    Ok((!text.is_empty()).then(|| text.to_owned()))
}

const MAX_TEXT_CHARS: usize = 200;
