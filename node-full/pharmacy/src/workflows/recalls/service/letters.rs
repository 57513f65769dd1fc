//! Shows what a letter covers: its medicines, the member's stock and the numbers of patients.

use super::{collection, recipients::RecipientSearch, selection::Selection};
use crate::{
    domain::{
        medicines::{
            service::own,
            types::{BilingualNames, MedicineInfo},
        },
        restrictions::{
            boxes,
            letters::{
                self,
                keys::product_key,
                medicines::MedicineFinder,
                orders, pack_orders, reading, store,
                types::{LetterKind, LetterLine, LetterStatus, NewRecallLetter, RecallLetter},
                unidentified::is_nameless,
            },
            matching::Matcher,
            publication,
            restricted::is_recalled,
            safety_list::lines,
            types::Publication,
        },
        stock::{
            has_had,
            inventory::service::book::{BookedPack, StockBook},
        },
    },
    workflows::recalls::types::{
        letters::{
            LetterDetails, LetterLinePreview, LetterList, LetterPreview, LetterPublication, LetterSummary, LetterTable,
            LineMatches, MatchedBatch, MatchedMedicine, MedicineRelation, TableLine,
        },
        recipients::RecipientTotals,
    },
};
use medproof_basics::{
    caller::Caller,
    clock::format_day,
    identifiers::{parse_product, product_text},
};
use medproof_core::{
    coverage::LotKey,
    identity::{Lot, MemberId, PackId, ProductCode},
    leaf,
};
use medproof_ledger::{
    index::{LedgerIndex, StockStatus},
    node::Node,
};
use medproof_lists::{RecallRow, read_recall_table};
use medproof_platform::{
    api::{invalid, problem::Problem, warning::Warning},
    permission::CARE_PROVIDERS,
};
use medproof_records::PatientRecordStore;
use std::collections::{BTreeMap, BTreeSet};

/// Reads a letter and matches it, and records nothing.
pub fn preview(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    new: &NewRecallLetter,
) -> Result<LetterPreview, Problem> {
    let mut letter = letters::draft(node, caller, new)?;
    letters::require_permission(node, caller, &letter)?;
    let book = StockBook::open(node, caller.member)?;
    let finder = MedicineFinder::new(book.index(), caller.member);
    let read =
        reading::read_lines(&finder, &new.lines, &letter.issuer, (letters::date_of(node, &letter)?, node.today()))?;
    letter.lines = read.iter().map(|read| read.line.clone()).collect();
    let survey = Survey { node, book: &book, finder, letter: &letter };
    let mut lines = Vec::new();
    for (item, reading::ReadLine { line, questions, remarks, stated_count }) in read.into_iter().enumerate() {
        orders::require_authority(&survey.finder, &letter, &line).map_err(|problem| problem.extra("item", item))?;
        let matches = survey.matches(&line)?;
        lines.push(LetterLinePreview { matches, line, questions, remarks, stated_count });
    }
    let is_settled =
        |it: &LetterLinePreview| !it.line.rules.is_empty() && it.questions.iter().all(|it| it.answer.is_some());
    Ok(LetterPreview {
        is_ready: !lines.is_empty() && lines.iter().all(is_settled),
        lines,
        patients: survey.patients(records)?,
    })
}

/// Returns a letter with its current matches.
pub fn details(
    node: &Node,
    records: &PatientRecordStore,
    member: MemberId,
    id: &str,
) -> Result<LetterDetails, Problem> {
    let book = StockBook::open(node, member)?;
    let letter = store::require(book.rows(), member, id)?;
    let survey = Survey { node, book: &book, finder: MedicineFinder::new(book.index(), member), letter: &letter };
    let matches = letter.lines.iter().map(|line| survey.matches(line)).collect::<Result<Vec<_>, _>>()?;
    Ok(LetterDetails {
        publication: survey.publication(&matches)?,
        patients: survey.patients(records)?,
        matches,
        letter,
    })
}

/// Returns the warnings for a call that has entered a letter without a preview.
pub fn warnings(node: &Node, member: MemberId, id: &str) -> Result<Vec<Warning>, Problem> {
    let book = StockBook::open(node, member)?;
    let letter = store::require(book.rows(), member, id)?;
    let survey = Survey { node, book: &book, finder: MedicineFinder::new(book.index(), member), letter: &letter };
    let mut warnings = Vec::new();
    for line in &letter.lines {
        warnings.extend((line.rules.len() > 1).then_some(Warning::SeveralBatches));
        let matches = survey.matches(line)?;
        let is_open = matches.batches.iter().any(|batch| batch.doubt.is_some() && batch.on_hand.value > 0);
        let is_unidentified = matches.medicines.iter().any(|medicine| medicine.is_unidentified);
        warnings.extend(is_unidentified.then_some(Warning::UnidentifiedMedicine));
        warnings.extend(is_open.then_some(Warning::PossiblyRecalled));
    }
    Ok(warnings)
}

/// Returns one page of the member's letters.
pub fn list(node: &Node, member: MemberId, before: Option<&str>, only_open: bool) -> Result<LetterList, Problem> {
    let view = node.view();
    let names = |line: &LetterLine| -> Result<_, Problem> {
        let info = line
            .codes()
            .find(|code| !line.keys.contains(&product_key(code)))
            .map(|code| own::info(&LedgerIndex::new(&view), member, &code))
            .transpose()?;
        let stated = if line.medicine.is_empty() { line.products.join(", ") } else { line.medicine.clone() };
        let info = info.flatten().filter(|info| !(info.name_zh.is_empty() && info.name_en.is_empty()));
        Ok(info.as_ref().map_or_else(|| BilingualNames { name_zh: stated.clone(), name_en: stated }, Into::into))
    };
    let mut letters = Vec::<LetterSummary>::new();
    for letter in store::newest(&view, member, before, only_open) {
        if letters.len() == PAGE_SIZE {
            return Ok(LetterList { next: letters.last().map(|last| last.id.clone()), letters });
        }
        let RecallLetter { id, kind, status, issuer, reference, severity, time_ms, lines, .. } = letter?;
        let medicines = lines.iter().take(3).map(names).collect::<Result<_, _>>()?;
        letters.push(LetterSummary {
            id,
            kind,
            status,
            issuer,
            reference,
            severity,
            time_ms,
            medicines,
            lines: lines.len(),
        });
    }
    Ok(LetterList { letters, next: None })
}

/// Reads the lines in a workbook or a text table.
pub fn read_table(file: &[u8]) -> Result<LetterTable, Problem> {
    let line = |RecallRow { code, name, approval_number, maker, batches, .. }| {
        // A letter's "product code" is often an item number, which says less than the approval number.
        let is_code = medproof_basics::identifiers::parse_typed_product(&code).is_some() || approval_number.is_empty();
        let number = if is_code { code } else { approval_number };
        TableLine { medicine: name, number, maker, text: batches }
    };
    let rows = read_recall_table(file).map_err(|cause| invalid::to_node_error(&cause))?;
    reading::require_size(rows.len(), 0)?;
    Ok(LetterTable { lines: rows.into_iter().map(line).collect() })
}

/// The comparison of one letter with one state of the books.
struct Survey<'a> {
    node: &'a Node,
    book: &'a StockBook,
    finder: MedicineFinder<'a>,
    letter: &'a RecallLetter,
}

impl Survey<'_> {
    fn patients(&self, records: &PatientRecordStore) -> Result<Option<RecipientTotals>, Problem> {
        let Self { node, finder, letter, .. } = self;
        let selections = &Selection::of_letter(finder, letter)?;
        let has_patients = node.roles(finder.member)?.iter().any(|role| CARE_PROVIDERS.contains(role));
        has_patients.then(|| RecipientSearch { node, records, finder, selections }.totals()).transpose()
    }

    fn matches(&self, line: &LetterLine) -> Result<LineMatches, Problem> {
        let MedicineFinder { index, member, .. } = self.finder;
        let matcher = Matcher::new(index, member);
        let selection = Selection::of_line(&self.finder, line)?;
        let mut matches = LineMatches {
            medicines: self.medicines(line, &selection)?,
            is_nameless: is_nameless(&index, member, line)?,
            ..LineMatches::default()
        };
        let mut known = BTreeSet::new();
        for product in selection.products() {
            let amounts = self.book.amounts(Some(product))?;
            let mut serials = BTreeMap::<Lot, (Vec<String>, u64)>::new();
            for serial in line.serials() {
                let pack = PackId { product: product.clone(), serial: serial.clone() };
                matches.uncollected_serials += u64::from(collection::is_on_shelf(self.book, member, &pack)?);
                let Some(lot) = boxes::batch(&index, member, &pack)? else { continue };
                let (numbers, units) = serials.entry(lot).or_default();
                numbers.push(serial.as_str().into());
                *units += self.book.pack(&pack)?.filter(BookedPack::is_on_hand).map_or(0, |it| u64::from(it.units));
            }
            for leaf in index.lots(product)? {
                known.extend((leaf.expiry != own::UNKNOWN_EXPIRY).then(|| LotKey::from(&leaf.lot)));
                let own = || amounts.iter().filter(|(key, ..)| key.lot == leaf.lot);
                let goods = matcher.goods(product, Some(&leaf.lot))?;
                let goods = if own().any(|(key, ..)| !key.is_serialised) { goods.units(None) } else { goods };
                let found = selection.include(matcher, &goods)?;
                let (serials, listed_units) = serials.remove(&leaf.lot).unwrap_or_default();
                if found.is_some() || !serials.is_empty() {
                    let units = if found.is_some() { own().map(|(.., units)| units).sum() } else { listed_units };
                    let batch = self.batch(product, &leaf, units)?;
                    matches.batches.push(MatchedBatch { doubt: found.and_then(|found| found.doubt), serials, ..batch });
                }
            }
        }
        matches.unknown_batches =
            line.batches().filter(|lot| !known.contains(&lot.into())).map(|lot| lot.as_str().into()).collect();
        let found: BTreeSet<_> = matches.batches.iter().flat_map(|batch| &batch.serials).map(String::as_str).collect();
        let unknown = line.serials().filter(|serial| !found.contains(serial.as_str()));
        matches.unknown_batches.extend(unknown.map(|serial| format!("SN:{}", serial.as_str())));
        // Without a medicine, the node cannot tell what has been received.
        matches.unknown_batches.retain(|_| selection.products().next().is_some());
        Ok(matches)
    }

    fn medicines(&self, line: &LetterLine, selection: &Selection<'_>) -> Result<Vec<MatchedMedicine>, Problem> {
        let mut offered = self.finder.with_keys(&selection.keys)?;
        if offered.is_empty() {
            offered = &self.finder.with_batches(line)? | &self.finder.with_keys(&self.finder.near_names(line)?)?;
            offered.extend(selection.unidentified.iter().cloned());
        }
        let mut unidentified = BTreeSet::new();
        for product in selection.unidentified.iter().cloned() {
            unidentified.extend(has_had(&self.finder.index, self.finder.member, &product, None)?.then_some(product));
        }
        let offered = unidentified.iter().cloned().chain(offered);
        let groups = [
            (MedicineRelation::Named, selection.named.clone()),
            (MedicineRelation::Possible, selection.possible.clone()),
            (MedicineRelation::Excluded, line.excluded.iter().filter_map(|code| parse_product(code)).collect()),
            (MedicineRelation::Offered, offered.take(MAX_OFFERED).collect()),
        ];
        let mut seen = BTreeSet::new();
        let mut medicines = Vec::new();
        for (relation, products) in groups {
            for product in products.into_iter().filter(|product| seen.insert(product.clone())) {
                let info = self.finder.info(&product)?.as_ref().map(MedicineInfo::from);
                let is_unidentified = relation == MedicineRelation::Offered && unidentified.contains(&product);
                medicines.push(MatchedMedicine { product: product_text(&product), info, relation, is_unidentified });
            }
        }
        Ok(medicines)
    }

    fn batch(&self, product: &ProductCode, leaf: &leaf::Lot, units: u64) -> Result<MatchedBatch, Problem> {
        let MedicineFinder { index, member, .. } = &self.finder;
        let key = (*member, product.clone(), leaf.lot.clone());
        let of_product = index.product(product)?.map(|(_, leaf)| leaf);
        let is_issuer = self.letter.kind != LetterKind::Notice && leaf.issuer == *member;
        let stock = index.stock(Some(product), Some(&leaf.lot))?.into_iter();
        let elsewhere = stock.filter(|row| row.member != *member && row.standing <= StockStatus::InTransit);
        let is_reported =
            index.recall_reports(product, &leaf.lot)?.of_member(*member).is_some_and(|own| !own.is_dismissed);
        Ok(MatchedBatch {
            product: product_text(product),
            lot: leaf.lot.as_str().into(),
            printed_lot: own::printed_lot(index.view(), &key)?,
            expiry: Some(own::expiry(index, *member, product, leaf)?)
                .filter(|day| *day != own::UNKNOWN_EXPIRY)
                .map(format_day),
            doubt: None,
            serials: Vec::new(),
            on_hand: own::batch_contents(index.view(), index, &key)?.quantity(units),
            packs_elsewhere: (self.letter.is_by_regulator || is_issuer).then(|| elsewhere.map(|row| row.packs).sum()),
            is_published: is_reported
                || is_recalled(leaf.state)
                || of_product.is_some_and(|leaf| is_recalled(leaf.state)),
        })
    }

    fn publication(&self, matches: &[LineMatches]) -> Result<LetterPublication, Problem> {
        let Self { node, letter, finder: MedicineFinder { index, member, .. }, .. } = self;
        let mut is_any = matches.iter().flat_map(|line| &line.batches).any(|it| it.is_published && it.doubt.is_none());
        if letter.is_received {
            let is_lifted = letter.status == LetterStatus::Lifted;
            return Ok(if is_lifted { LetterPublication::Unpublished } else { LetterPublication::Published });
        }
        let listed = lines::publication(node, *member, letter)?;
        is_any |= listed.iter().flatten().any(|state| *state == Publication::Published);
        let mut is_all = listed.iter().flatten().all(|state| *state == Publication::Published);
        if letter.kind == LetterKind::Notice {
            let state = publication::of_notice(node, *member, letter)?;
            if state == Publication::Dismissed {
                return Ok(LetterPublication::Dismissed);
            }
            is_all &= listed.is_some() || state == Publication::Published;
        } else {
            let targets = orders::targets(node, *member, letter)?;
            is_any |= pack_orders::has_lock(&self.finder, letter)?;
            is_all &= listed.is_some() || orders::is_listed_whole(letter, &targets);
            for target in &targets {
                let is_ordered = orders::state(index, target)?.is_some_and(is_recalled);
                is_any |= is_ordered;
                is_all &= is_ordered;
            }
        }
        Ok(match (is_any && letter.status != LetterStatus::Lifted, is_all) {
            (false, _) => LetterPublication::Unpublished,
            (true, false) => LetterPublication::PartlyPublished,
            (true, true) => LetterPublication::Published,
        })
    }
}

const PAGE_SIZE: usize = 100;
const MAX_OFFERED: usize = 50;
