//! One item of a request: its parsed scan and, if it is skipped, the reason.

use crate::{domain::scanned::read, workflows::packs::types::ScannedItemInput};
use medproof_basics::code::Code;
use medproof_core::{event::EventKind, scan::ScanInterpretation};
use medproof_ledger::{index::LedgerIndex, items::ItemReference};
use medproof_platform::api::{names::parameter, problem::Problem};
use medproof_rules::{body::number, kind};
use std::num::NonZeroU16;

/// A scan of a pack or unit, with an amount for partial dispensing.
#[derive(Clone, Debug)]
pub struct RequestItem {
    pub(crate) code: String,
    pub(crate) amount: Option<NonZeroU16>,
}

impl RequestItem {
    /// Returns the scan.
    pub fn code(&self) -> &str {
        &self.code
    }
}

/// A request item with its parsed scan and, once it is rejected, the reason.
pub(super) struct ParsedItem {
    /// The parsed scan.
    pub(super) read: Result<(ItemReference, ScanInterpretation), Problem>,
    pub(super) amount: Option<NonZeroU16>,
    pub(super) problem: Option<Problem>,
}

impl ParsedItem {
    pub(super) fn new(index: &LedgerIndex<'_>, RequestItem { code, amount }: RequestItem, kind: EventKind) -> Self {
        let is_packs_only = kind::find(kind).is_some_and(|kind| kind.is_packs_only);
        let read = read(index, &code);
        let problem = match &read {
            Ok((ItemReference::Unit(_), _)) if is_packs_only => Some(Problem::new(Code::RequestPacksOnly)),
            Err(problem) if problem.known() == Some(Code::RequestBody) => {
                Some(problem.clone().advise("advice.batch-scan"))
            }
            Ok(_) if kind == number::DISPENSE_PARTLY && amount.is_none() => Some(parameter("amount")),
            _ => None,
        };
        Self { read, amount, problem }
    }

    /// Returns `position` together with the scanned pack or unit, unless the item has already been rejected.
    pub(super) fn pending_subject(&self, position: usize) -> Option<(usize, ItemReference)> {
        let subject = self.read.as_ref().ok().filter(|_| self.problem.is_none()).map(|(subject, _)| subject.clone());
        subject.map(|subject| (position, subject))
    }

    /// Returns the reason why the item was skipped, if any.
    pub(super) fn into_problem(self) -> Option<Problem> {
        self.problem.or_else(|| self.read.err())
    }
}

impl From<ScannedItemInput> for RequestItem {
    fn from(item: ScannedItemInput) -> Self {
        match item {
            ScannedItemInput::Code(code) => Self { code, amount: None },
            ScannedItemInput::Portion { code, amount } => Self { code, amount },
        }
    }
}
