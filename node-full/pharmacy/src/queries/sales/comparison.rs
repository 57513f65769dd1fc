//! Compares a period's dispensings with the trace codes that the hospital's system has uploaded. The list is not stored.

use super::{
    dispensings::Sales,
    movements::Books,
    types::{FindingKind, SaleKind, SaleLine, TraceCodeComparison, TraceCodeFinding},
};
use crate::domain::{pack_history::HistoryReader, scanned, stock::inventory::service::balance::Period};
use crate::workflows::lists::import::column_reading;
use medproof_basics::{clock::format_day, identifiers::product_text, messages::Language};
use medproof_core::identity::{MemberId, PackId};
use medproof_ledger::{index::LedgerIndex, items::ItemReference, node::Node};
use medproof_lists::{ListReadOptions, UploadField, UploadedCode, UploadedList, printed_code, uploaded_list};
use medproof_platform::api::{invalid, problem::Problem};
use medproof_records::PatientRecordStore;
use serde_json::json;
use std::collections::BTreeMap;

/// One pack in the books and in the list.
#[derive(Default)]
struct Pack<'a> {
    /// The dispensings of the period that were not undone.
    dispensings: usize,
    /// The units that patients still have from them.
    units: i64,
    /// The period's dispensings less its undos and returns.
    net: i64,
    /// The same for whole packs.
    net_whole: i64,
    /// The units of each return, and whether it was of a part.
    returns: Vec<(i64, bool)>,
    last: Option<LastSale>,
    listed: Option<PackId>,
    rows: Vec<&'a UploadedCode>,
}

/// The facts of a pack's newest dispensing that a finding shows.
struct LastSale {
    product: String,
    time_ms: u64,
    is_split: bool,
    is_inpatient: bool,
}

/// Reads the list in `file`, and reports every pack on which it differs from the books.
pub fn compare(
    stores: (&Node, &PatientRecordStore),
    member: MemberId,
    period: Period,
    (file, options): (&[u8], &ListReadOptions),
) -> Result<TraceCodeComparison, Problem> {
    compare_mapped(stores, member, period, (file, options, &[]))
}

/// Like [`compare`], with the user's choices of columns, each `FIELD=COLUMN`.
pub fn compare_mapped(
    (node, records): (&Node, &PatientRecordStore),
    member: MemberId,
    period: Period,
    (file, options, choices): (&[u8], &ListReadOptions, &[&str]),
) -> Result<TraceCodeComparison, Problem> {
    let UploadedList { codes: listed, unread_sheets, columns, .. } =
        uploaded_list(file, options, choices).map_err(|cause| invalid::to_node_error(&cause))?;
    let mut sales = Sales::read(Books::open(node, member, period, None)?, Language::English)?;
    let (mut packs, mut without_code) = (BTreeMap::<String, Pack<'_>>::new(), 0_usize);
    while let part = sales.next_part(records, None)?
        && !part.is_empty()
    {
        for mut line in part.into_iter().map(|sale| sale.line) {
            match line.code.take() {
                Some(code) => packs.entry(code).or_default().add(line),
                None if line.kind == SaleKind::Undo => without_code = without_code.saturating_sub(1),
                None => without_code += usize::from(line.kind == SaleKind::Dispensing),
            }
        }
    }
    let books = sales.books;
    let (mut findings, mut matched) = (add_list(&books.book.index(), &listed, &mut packs)?, 0);
    for (code, pack) in packs {
        match pack.judge(&books)? {
            Some((kind, time_ms)) => findings.push(pack.into_finding(kind, code, time_ms)),
            None => matched += usize::from(pack.listed.is_some()),
        }
    }
    findings.sort_by_key(|finding| (finding.kind, finding.is_split, finding.is_inpatient));
    let mut counts = BTreeMap::new();
    for finding in &findings {
        *counts.entry(json!(finding.kind).as_str().unwrap_or_default().to_owned()).or_default() += 1;
    }
    findings.truncate(MAX_FINDINGS);
    let [from, to] = [period.from, period.to].map(format_day);
    let columns = columns.into_iter().map(|it| column_reading(it, UploadField::name, Language::English)).collect();
    Ok(TraceCodeComparison {
        from,
        to,
        listed: listed.len(),
        matched,
        without_code,
        counts,
        findings,
        unread_sheets,
        columns,
    })
}

/// Adds the list's codes to `packs`, and returns a finding for each cell that names no pack.
fn add_list<'a>(
    index: &LedgerIndex<'_>,
    listed: &'a [UploadedCode],
    packs: &mut BTreeMap<String, Pack<'a>>,
) -> Result<Vec<TraceCodeFinding>, Problem> {
    let mut unreadable = Vec::new();
    for uploaded in listed {
        match scanned::confirmed_subject(index, &uploaded.code) {
            Ok(ItemReference::Pack(id)) => {
                let id = index.canonical_pack(&id)?.unwrap_or(id);
                let pack = packs.entry(printed_code(&id)).or_default();
                pack.rows.push(uploaded);
                pack.listed = Some(id);
            }
            Err(problem) if problem.is_server_error() => return Err(problem),
            _ => {
                let finding = Pack { rows: vec![uploaded], ..Pack::default() }.into_finding(
                    FindingKind::Unreadable,
                    String::new(),
                    None,
                );
                unreadable.push(TraceCodeFinding { code: None, ..finding });
            }
        }
    }
    Ok(unreadable)
}

impl Pack<'_> {
    fn add(&mut self, line: SaleLine) {
        self.units += line.quantity.value;
        if line.kind == SaleKind::Return && line.quantity.value > 0 && self.reduce_return(line.quantity.value) {
            return;
        }
        self.net += line.quantity.value.signum();
        self.net_whole += if line.is_split { 0 } else { line.quantity.value.signum() };
        match line.kind {
            SaleKind::Dispensing => {
                self.dispensings += 1;
                let SaleLine { product, time_ms, is_split, is_inpatient, .. } = line;
                self.last = Some(LastSale { product, time_ms, is_split, is_inpatient });
            }
            SaleKind::Undo => self.dispensings = self.dispensings.saturating_sub(1),
            SaleKind::Return => {
                self.returns.extend((line.quantity.value < 0).then_some((-line.quantity.value, line.is_split)))
            }
        }
    }

    /// Takes corrected units out of the newest return that has them. Returns false if the period has none.
    fn reduce_return(&mut self, units: i64) -> bool {
        let Some((returned, is_split)) = self.returns.iter_mut().rfind(|it| it.0 >= units) else { return false };
        *returned -= units;
        self.net += i64::from(*returned == 0);
        self.net_whole += i64::from(!std::mem::replace(is_split, true));
        self.returns.retain(|it| it.0 > 0);
        true
    }

    /// Returns the finding, and the time of a dispensing outside the period.
    fn judge(&self, books: &Books) -> Result<Option<(FindingKind, Option<u64>)>, Problem> {
        let listed = self.listed_net(|_| true);
        let has_failure = self.rows.iter().any(|row| !row.is_accepted);
        let has_success = self.rows.iter().any(|row| row.is_accepted);
        let kind = match &self.listed {
            None => (self.dispensings > 0 && self.units > 0).then_some(FindingKind::Missing),
            Some(_) if has_failure && (!has_success || listed < self.net) => Some(FindingKind::NotUploaded),
            Some(_) if listed < self.net => Some(FindingKind::Missing),
            Some(_) if listed == self.net => self.judge_parts(),
            Some(_) if !self.returns.is_empty() => Some(FindingKind::Returned),
            Some(_) if self.dispensings > 0 => Some(FindingKind::Doubled),
            Some(id) => return self.judge_by_ledger(books, id).map(Some),
        };
        Ok(kind.map(|kind| (kind, None)))
    }

    fn judge_by_ledger(&self, books: &Books, id: &PackId) -> Result<(FindingKind, Option<u64>), Problem> {
        let index = books.book.index();
        if index.canonical_pack(id)?.is_none() {
            return Ok((FindingKind::Unknown, None));
        }
        let mut dispensings = HistoryReader::new(&index).read(id)?.dispensings;
        dispensings.retain(|dispensing| dispensing.outstanding() > 0);
        let (own, others): (Vec<_>, Vec<_>) = dispensings.iter().partition(|it| it.head.member == books.member);
        let kind = match own.len() {
            0 if !others.is_empty() => FindingKind::DispensedElsewhere,
            0 if books.book.pack(id)?.is_some_and(|booked| booked.is_on_hand()) => FindingKind::InStock,
            0 => FindingKind::NotDispensed,
            count if self.is_doubled(count) => FindingKind::Doubled,
            _ => FindingKind::OtherPeriod,
        };
        Ok((kind, own.last().map(|dispensing| dispensing.head.time.0)))
    }

    /// Compares the list's flags for split packs with the books. A returned part may be reported under either flag.
    fn judge_parts(&self) -> Option<FindingKind> {
        let [whole, split] = [false, true].map(|flag| self.listed_net(|row| row.is_split == Some(flag)));
        let differs = whole > self.net_whole.max(0) || split > (self.net - self.net_whole).max(0);
        if whole > 1 {
            Some(FindingKind::Doubled)
        } else {
            (differs && self.returns.is_empty()).then_some(FindingKind::SplitDiffers)
        }
    }

    fn is_doubled(&self, dispensings: usize) -> bool {
        self.listed_net(|row| row.is_split == Some(false)) > 1
            || usize::try_from(self.listed_net(|_| true)).is_ok_and(|listed| listed > dispensings)
    }

    /// Counts the uploaded sales among the selected rows, less their reversals.
    fn listed_net(&self, is_selected: impl Fn(&UploadedCode) -> bool) -> i64 {
        let rows = self.rows.iter().filter(|row| row.is_accepted && is_selected(row));
        rows.map(|row| if row.is_reversal { -1 } else { 1 }).sum()
    }

    fn into_finding(mut self, kind: FindingKind, code: String, time_ms: Option<u64>) -> TraceCodeFinding {
        self.rows.truncate(MAX_ROWS);
        let last = self.last.filter(|_| self.dispensings > 0);
        TraceCodeFinding {
            kind,
            code: Some(code),
            product: self.listed.map(|id| product_text(&id.product)).or_else(|| Some(last.as_ref()?.product.clone())),
            rows: self.rows.iter().map(|it| it.row).collect(),
            sheets: self.rows.iter().filter_map(|it| it.sheet.clone()).collect(),
            time_ms: last.as_ref().map(|line| line.time_ms).or(time_ms),
            is_split: last.as_ref().is_some_and(|line| line.is_split),
            is_inpatient: last.is_some_and(|line| line.is_inpatient),
        }
    }
}

const MAX_FINDINGS: usize = 10_000;

/// Maximum number of rows that one finding names.
const MAX_ROWS: usize = 20;
