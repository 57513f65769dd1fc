//! One item of a request: its parsed scan and, if it is skipped, the reason.

use crate::{
    api::{names::parameter, problem::Problem},
    packs::service::scanned::read,
};
use medproof_basics::code::Code;
use medproof_core::{event::EventKind, scan::Reading};
use medproof_ledger::{index::Index, items::Subject};
use medproof_rules::{body::number, kind};
use std::num::NonZeroU16;

/// A scan of a pack or unit, with an amount for partial dispensing.
#[derive(Clone, Debug)]
pub(crate) struct Item {
    pub(crate) code: String,
    pub(crate) amount: Option<NonZeroU16>,
}

/// An item that is being processed.
pub(super) struct Entry {
    /// The parsed scan.
    pub(super) read: Result<(Subject, Reading), Problem>,
    pub(super) amount: Option<NonZeroU16>,
    pub(super) problem: Option<Problem>,
}

impl Entry {
    pub(super) fn new(index: &Index<'_>, Item { code, amount }: Item, kind: EventKind) -> Self {
        let is_packs_only = kind::find(kind).is_some_and(|kind| kind.is_packs_only);
        let read = read(index, &code);
        let problem = match &read {
            Ok((Subject::Unit(_), _)) if is_packs_only => Some(Problem::new(Code::RequestPacksOnly)),
            Ok(_) if kind == number::DISPENSE_PARTLY && amount.is_none() => Some(parameter("amount")),
            _ => None,
        };
        Self { read, amount, problem }
    }

    /// Returns the index and subject, unless the item has already been rejected.
    pub(super) fn pending_subject(&self, place: usize) -> Option<(usize, Subject)> {
        let subject = self.read.as_ref().ok().filter(|_| self.problem.is_none()).map(|(subject, _)| subject.clone());
        subject.map(|subject| (place, subject))
    }

    /// Returns the reason why the item was skipped, if any.
    pub(super) fn into_problem(self) -> Option<Problem> {
        self.problem.or_else(|| self.read.err())
    }
}
