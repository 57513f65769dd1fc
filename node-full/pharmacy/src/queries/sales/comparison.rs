//! Compares a period's dispensings with the trace codes that the hospital's system has uploaded. The list is not stored.

use super::{
    books::Books,
    dispensings::Sales,
    types::{FindingKind, Progress, SaleKind, SaleLine, TraceCodeComparison, TraceCodeFinding},
};
use crate::domain::{pack_history::HistoryReader, scanned, stock::inventory::service::balance::Period};
use crate::workflows::lists::import::column_reading;
use medproof_basics::{clock::format_day, identifiers::product_text, messages::Language};
use medproof_core::identity::{MemberId, PackId};
use medproof_ledger::{items::ItemReference, node::Node};
use medproof_lists::{ListReadOptions, UploadField, UploadedCode, UploadedList, printed_code, uploaded_list};
use medproof_platform::api::{invalid, problem::Problem};
use medproof_records::PatientRecordStore;
use serde_json::json;
use std::{collections::BTreeMap, vec};

/// A comparison that runs in steps, so that its caller can report the progress.
pub struct Comparison {
    sales: Sales,
    /// The list's codes that are not in `packs` yet.
    codes: vec::IntoIter<UploadedCode>,
    /// The packs that are not judged yet, by their printed code.
    packs: BTreeMap<String, Pack>,
    result: TraceCodeComparison,
    /// The number of findings of each kind. `result` has only the first ones.
    counts: BTreeMap<FindingKind, usize>,
    judged: usize,
}

/// One pack in the books and in the list.
#[derive(Default)]
struct Pack {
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
    rows: Vec<UploadedCode>,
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
    list: (&[u8], &ListReadOptions, &[&str]),
) -> Result<TraceCodeComparison, Problem> {
    let mut comparison = Comparison::start(node, member, period, list)?;
    while comparison.step(records)?.is_some() {}
    Ok(comparison.finish())
}

impl Comparison {
    /// Reads the list, and finds the period's sales. See [`compare_mapped`].
    pub fn start(
        node: &Node,
        member: MemberId,
        period: Period,
        (file, options, choices): (&[u8], &ListReadOptions, &[&str]),
    ) -> Result<Self, Problem> {
        let UploadedList { codes, unread_sheets, columns, .. } =
            uploaded_list(file, options, choices).map_err(|cause| invalid::to_node_error(&cause))?;
        let result = TraceCodeComparison {
            from: format_day(period.from),
            to: format_day(period.to),
            listed: codes.len(),
            matched: 0,
            without_code: 0,
            counts: BTreeMap::new(),
            findings: Vec::new(),
            unread_sheets,
            columns: columns.into_iter().map(|it| column_reading(it, UploadField::name, Language::English)).collect(),
        };
        let sales = Sales::read(node, member, period, Language::English)?;
        Ok(Self { sales, codes: codes.into_iter(), packs: BTreeMap::new(), result, counts: BTreeMap::new(), judged: 0 })
    }

    /// Does a few hundred rows' work. Returns the progress, or `None` if no work was left.
    pub fn step(&mut self, records: &PatientRecordStore) -> Result<Option<Progress>, Problem> {
        let (done, total) = self.sales.progress();
        if done < total {
            self.add_sales(records)?;
        } else if self.codes.len() > 0 {
            self.add_codes()?;
        } else if self.packs.is_empty() {
            return Ok(None);
        } else {
            self.judge_packs()?;
        }
        // There are at most as many packs as rows, but their number is known only when all rows are read.
        let rows = total + self.result.listed;
        let read = self.sales.progress().0 + self.result.listed - self.codes.len();
        let judged = (rows * self.judged).checked_div(self.judged + self.packs.len()).unwrap_or(0);
        Ok(Some(Progress { percent: ((90 * read + 10 * judged) / rows.max(1)) as u8 }))
    }

    /// Returns the result. Call it once [`Self::step`] has returned `None`.
    pub fn finish(mut self) -> TraceCodeComparison {
        self.keep_first_findings();
        let name = |kind: FindingKind| json!(kind).as_str().unwrap_or_default().to_owned();
        let counts = self.counts.into_iter().map(|(kind, count)| (name(kind), count)).collect();
        TraceCodeComparison { counts, ..self.result }
    }

    fn add_sales(&mut self, records: &PatientRecordStore) -> Result<(), Problem> {
        let without_code = &mut self.result.without_code;
        for mut line in self.sales.next_part(records, None)?.into_iter().map(|sale| sale.line) {
            match line.code.take() {
                Some(code) => self.packs.entry(code).or_default().add(line),
                None if line.kind == SaleKind::Undo => *without_code = without_code.saturating_sub(1),
                None => *without_code += usize::from(line.kind == SaleKind::Dispensing),
            }
        }
        Ok(())
    }

    /// Adds the list's next codes to their packs, and a finding for each cell that names none.
    fn add_codes(&mut self) -> Result<(), Problem> {
        for uploaded in Vec::from_iter(self.codes.by_ref().take(STEP_LEN)) {
            let index = self.sales.books.book.index();
            match scanned::confirmed_subject(&index, &uploaded.code) {
                Ok(ItemReference::Pack(id)) => {
                    let id = index.canonical_pack(&id)?.unwrap_or(id);
                    let pack = self.packs.entry(printed_code(&id)).or_default();
                    pack.rows.reserve_exact(usize::from(pack.rows.is_empty()));
                    pack.rows.push(uploaded);
                    pack.listed = Some(id);
                }
                Err(problem) if problem.is_server_error() => return Err(problem),
                _ => {
                    let pack = Pack { rows: vec![uploaded], ..Pack::default() };
                    self.add_finding(pack.into_finding(FindingKind::Unreadable, None, None));
                }
            }
        }
        Ok(())
    }

    fn judge_packs(&mut self) -> Result<(), Problem> {
        for _ in 0..STEP_LEN {
            let Some((code, pack)) = self.packs.pop_first() else { break };
            self.judged += 1;
            match pack.judge(&self.sales.books)? {
                Some((kind, time_ms)) => self.add_finding(pack.into_finding(kind, Some(code), time_ms)),
                None => self.result.matched += usize::from(pack.listed.is_some()),
            }
        }
        Ok(())
    }

    fn add_finding(&mut self, finding: TraceCodeFinding) {
        *self.counts.entry(finding.kind).or_default() += 1;
        self.result.findings.push(finding);
        if self.result.findings.len() >= 2 * MAX_FINDINGS {
            self.keep_first_findings();
        }
    }

    fn keep_first_findings(&mut self) {
        self.result.findings.sort_by_key(|finding| (finding.kind, finding.is_split, finding.is_inpatient));
        self.result.findings.truncate(MAX_FINDINGS);
    }
}

impl Pack {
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

    fn into_finding(mut self, kind: FindingKind, code: Option<String>, time_ms: Option<u64>) -> TraceCodeFinding {
        self.rows.truncate(MAX_ROWS);
        let last = self.last.filter(|_| self.dispensings > 0);
        TraceCodeFinding {
            kind,
            code,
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
const STEP_LEN: usize = 500;

/// Maximum number of rows that one finding names.
const MAX_ROWS: usize = 20;
