//! Packs the cases of a list, once its packs are registered.
//!
//! An import packs only what has not been touched since it was registered or packed. So importing an old file again
//! never undoes an unpacking, and a case of mixed lots can be completed by a second file.

use super::{
    plan::{ImportPlan, MAX_ERRORS, OutcomeCounts, RowOutcome},
    register::{self, ImportResult},
    step::ImportStep,
};
use medproof_basics::error::Result;
use medproof_core::{
    custody::CustodyStep,
    identity::{PackId, Serial, Sscc},
    state::Path,
};
use medproof_epcis::case_number::case_number;
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, ItemReference},
    node::Node,
};
use medproof_lists::{
    Code as ListCode, ListError, ListedCase, MAX_CASE_CONTENTS, printed_code, product_code, product_text,
};
use medproof_platform::{
    api::problem::Problem,
    submit::{Submitter, call::MemberRequest},
};
use medproof_rules::body::{Act, AggregationBody, Capacity, number};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use tokio::task::block_in_place;

/// A case and its direct contents. Each code is a pair of a product code and a serial.
#[derive(Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ListedCase")]
pub(super) struct CaseEntry {
    row: u32,
    code: [String; 2],
    /// The packing level, from 2. Lower levels are packed first.
    level: u8,
    #[serde(default)]
    packs: Vec<[String; 2]>,
    #[serde(default)]
    cases: Vec<[String; 2]>,
}

impl CaseEntry {
    /// Splits a list's cases into groups that each fit one request.
    pub(super) fn groups(cases: &[ListedCase]) -> Vec<Vec<Self>> {
        let pair = |id: &PackId| [product_text(&id.product), id.serial.as_str().to_owned()];
        let (mut groups, mut contents) = (Vec::<Vec<Self>>::new(), 0);
        for ListedCase { row, code, level, packs, cases } in cases {
            contents += packs.len() + cases.len();
            if contents > MAX_CASE_CONTENTS || groups.last().is_none_or(|group| group.len() >= MAX_CASES_PER_PART) {
                contents = packs.len() + cases.len();
                groups.push(Vec::new());
            }
            let [packs, cases] = [packs, cases].map(|ids| ids.iter().map(pair).collect());
            if let Some(group) = groups.last_mut() {
                group.push(Self { row: *row, code: pair(code), level: *level, packs, cases });
            }
        }
        groups
    }

    pub(super) fn into_case(self) -> medproof_lists::Result<ListedCase> {
        let Self { row, code, level, packs, cases } = self;
        let id = |[product, serial]: &[String; 2]| -> medproof_lists::Result<PackId> {
            let invalid =
                |_| ListError::new(ListCode::Serial).with("column", "cases").with("found", serial).in_row(row);
            let product = product_code(product).map_err(|error| error.with("column", "cases").in_row(row))?;
            Ok(PackId { product, serial: Serial::new(serial).map_err(invalid)? })
        };
        let ids = |pairs: &[[String; 2]]| pairs.iter().map(id).collect::<medproof_lists::Result<Vec<_>>>();
        let case = ListedCase { row, code: id(&code)?, level, packs: ids(&packs)?, cases: ids(&cases)? };
        if packs.len() + cases.len() > MAX_CASE_CONTENTS {
            return Err(refusal(ListCode::CaseLarge, &case, &case.code).with("most", MAX_CASE_CONTENTS));
        }
        Ok(case)
    }
}

impl ImportPlan {
    /// Plans the cases, and adds the refused ones to the list's errors.
    pub(super) fn plan_cases(&mut self, index: &LedgerIndex<'_>) -> Result {
        for case in &self.list.cases {
            self.cases.push(match unpacked_contents(index, case)? {
                Ok(work) if work.loose.is_empty() && work.absent.is_none() => RowOutcome::Known,
                Ok(_) => RowOutcome::New,
                Err(error) => {
                    self.list.refused_rows += 1;
                    self.list.faults.extend((self.list.faults.len() < MAX_ERRORS).then_some(error));
                    RowOutcome::Refused
                }
            });
        }
        Ok(())
    }

    /// Counts the cases by outcome.
    pub fn case_counts(&self) -> OutcomeCounts {
        OutcomeCounts::of(self.cases.iter().copied())
    }

    /// Packs the new cases level by level, and returns their number. Adds those that are refused now to `result`.
    pub(super) async fn pack_cases(
        &self,
        submitter: Submitter<'_>,
        request: &MemberRequest<'_>,
        result: &mut ImportResult,
    ) -> std::result::Result<usize, Problem> {
        let new = self.list.cases.iter().zip(&self.cases).filter(|(_, outcome)| **outcome == RowOutcome::New);
        let new: Vec<&ListedCase> = new.map(|(case, _)| case).collect();
        let mut packed = 0;
        for level in new.iter().map(|case| case.level).collect::<BTreeSet<_>>() {
            let cases = new.iter().copied().filter(|case| case.level == level);
            let steps = block_in_place(|| steps(submitter.node, cases, &mut result.refused))?;
            packed += register::send_all(submitter, request, steps, result).await?;
        }
        Ok(packed)
    }
}

/// The contents that a case still lacks.
struct CaseWork<'a> {
    sscc: Sscc,
    /// The registered contents that are not in the case yet.
    loose: Vec<ItemReference>,
    /// The first of the contents that is not on the ledger. In a preview, the list may still register it.
    absent: Option<&'a PackId>,
}

/// Builds the events for cases that do not depend on each other. A case is packed completely or not at all.
fn steps<'a>(
    node: &Node,
    cases: impl Iterator<Item = &'a ListedCase>,
    refused: &mut Vec<(u32, Problem)>,
) -> Result<Vec<ImportStep>> {
    let view = node.view();
    let (index, mut steps) = (LedgerIndex::new(&view), Vec::new());
    for case in cases {
        let work = unpacked_contents(&index, case)?.and_then(|work| match work.absent {
            Some(absent) => Err(refusal(ListCode::CaseIncomplete, case, absent)),
            None => Ok(work),
        });
        match work {
            Ok(CaseWork { loose, .. }) if loose.is_empty() => {}
            Ok(CaseWork { sscc, loose, .. }) => {
                let (unit, unit_salt) = items::unit_to_pack(&index, sscc)?;
                let resolved = items::resolve(&index, Capacity::Holder, &loose)?;
                let act = Act::Aggregate(AggregationBody { unit, unit_salt, items: resolved.items });
                match resolved.found.into_iter().find_map(Result::err) {
                    Some(error) => refused.push((case.row, error.into())),
                    None => steps.push(ImportStep { row: case.row, count: 1, act }),
                }
            }
            Err(error) => refused.push((case.row, super::to_node_error(&error).into())),
        }
    }
    Ok(steps)
}

/// Compares a case with the ledger.
fn unpacked_contents<'a>(
    index: &LedgerIndex<'_>,
    case: &'a ListedCase,
) -> Result<medproof_lists::Result<CaseWork<'a>>> {
    // A scan of such a code would find the medicine, and never the case.
    let is_medicine =
        index.product(&case.code.product)?.is_some() || case.packs.iter().any(|pack| pack.product == case.code.product);
    let Some(sscc) = case_number(&case.code).filter(|_| !is_medicine) else {
        return Ok(Err(refusal(ListCode::CaseMedicine, case, &case.code)));
    };
    let unit = index.unit(sscc)?;
    if let Some(unit) = unit
        && items::unit_to_pack(index, sscc)?.0 != unit
    {
        return Ok(Err(refusal(ListCode::CaseDiffers, case, &case.code)));
    }
    let own_path = unit.map(|unit| index.paths().unit(unit));
    let mut work = CaseWork { sscc, loose: Vec::new(), absent: None };
    let contents = case.packs.iter().map(|code| (code, false)).chain(case.cases.iter().map(|code| (code, true)));
    for (code, is_case) in contents {
        let Some((item, path)) = find_item(index, code, is_case)? else {
            work.absent.get_or_insert(code);
            continue;
        };
        match index.packed_in(&path)? {
            Some(parent) if Some(parent) == own_path => {}
            None if is_untouched(index, &path, is_case)? => work.loose.push(item),
            _ => return Ok(Err(refusal(ListCode::CaseDiffers, case, code))),
        }
    }
    Ok(Ok(work))
}

fn find_item(index: &LedgerIndex<'_>, code: &PackId, is_case: bool) -> Result<Option<(ItemReference, Path)>> {
    if is_case {
        let unit = case_number(code).map(|sscc| index.unit(sscc)).transpose()?.flatten();
        return Ok(unit.map(|unit| (ItemReference::Unit(unit.sscc), index.paths().unit(unit))));
    }
    Ok(index.canonical_pack(code)?.map(|pack| (ItemReference::Pack(pack.clone()), index.paths().pack(&pack))))
}

/// Returns true if the last event of a pack is its registration, or that of a case is its packing.
fn is_untouched(index: &LedgerIndex<'_>, path: &Path, is_case: bool) -> Result<bool> {
    let first_events: &[_] = if is_case { &[number::AGGREGATE] } else { &[number::PACK_REGISTER, number::PACK_RECORD] };
    Ok(matches!(index.custody(path)?.last(), Some((_, CustodyStep::Own(entry))) if first_events.contains(&entry.kind)))
}

fn refusal(code: ListCode, case: &ListedCase, item: &PackId) -> ListError {
    ListError::new(code).with("other", printed_code(&case.code)).with("found", printed_code(item)).in_row(case.row)
}

/// Maximum cases per request. Each needs its own event.
const MAX_CASES_PER_PART: usize = 500;
