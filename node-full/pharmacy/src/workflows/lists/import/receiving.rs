//! Hands a list's quantities, and its packs of other companies, to goods-in.
//!
//! A list cannot say whether a new quantity corrects an old one or adds to it. So an import books a batch only where
//! it has never been or its import was reversed, and the same list imported again books nothing.

use super::plan::{ImportPlan, MAX_ERRORS, OutcomeCounts, RowOutcome};
use crate::{
    domain::{
        medicines::{
            service::{own, pack_contents},
            types::quantity::{BaseUnit, PackContents},
        },
        stock::counted::{
            service::{
                self as bulk,
                batch::{Amount, Batch, signed},
                delivery_note::IMPORT_NOTE,
                restatement::RESTATEMENTS,
                totals,
            },
            types::EntryKind,
        },
    },
    workflows::{
        goods_in::{
            service::{self as goods_in, Source},
            types::{DeliveryLine, MedicineDetails, NewDelivery, ReceiptAction},
        },
        lists::types::import::{ListedStock, ListedStockRow},
    },
};
use medproof_basics::{clock::format_day, code::Code, identifiers::product_text, messages::Language};
use medproof_core::{
    identity::{MemberId, ProductCode},
    info::ProductInfo,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_lists::{Code as ListCode, ListError, ListedLot, ListedQuantity};
use medproof_platform::{
    api::{invalid, problem::Problem},
    submit::{Submitter, actor::ensure_request_id, call::MemberRequest},
};
use medproof_rules::Rule;
use std::{collections::BTreeMap, num::NonZeroU32};
use tokio::task::block_in_place;

/// The quantity of one batch at one location, and its planned outcome.
#[derive(Debug)]
pub(super) struct PlannedQuantity {
    row: u32,
    /// The index of its lot in the list.
    lot: usize,
    location: Option<String>,
    amount: Amount,
    contents: PackContents,
    outcome: RowOutcome,
}

/// The origin of a delivery line: the index of a pack or of a planned quantity.
#[derive(Clone, Copy)]
enum Entry {
    Pack(usize),
    Quantity(usize),
}

impl ImportPlan {
    /// Plans the receipts, and adds the refused ones to the list's errors.
    pub(super) fn plan_receiving(&mut self, node: &Node, member: MemberId) -> Result<(), Problem> {
        self.plan_quantities(node, member)?;
        for entries in self.deliveries() {
            let outcomes = goods_in::outcomes(node, member, &self.delivery(&entries), self.source())?;
            for (entry, outcome) in entries.into_iter().zip(outcomes) {
                let Err(problem) = outcome else { continue };
                // The import puts the member's own batch on the ledger before it is received.
                let is_own_new = self
                    .lot_of(entry)
                    .is_some_and(|(lot, outcome)| outcome == RowOutcome::New && !self.is_outside(lot.product));
                if !(is_own_new
                    && matches!(
                        problem.known(),
                        Some(Code::Rule(Rule::LotAbsent | Rule::ProductOwned) | Code::AccessMemberRole)
                    ))
                {
                    self.refuse(entry, problem);
                }
            }
        }
        Ok(())
    }

    /// Describes the planned receipts, with at most `max_rows` rows.
    pub fn stock(&self, max_rows: usize) -> ListedStock {
        let row = |planned: &PlannedQuantity| {
            let lot = self.list.lots.get(planned.lot)?;
            Some(ListedStockRow {
                row: planned.row,
                fate: planned.outcome,
                product: product_text(self.codes.get(lot.product)?),
                lot: lot.lot.as_str().to_owned(),
                quantity: planned.packs(),
                units: planned.contents.quantity(planned.units()),
                location: planned.location.clone(),
                cost: self.terms.costs.get(&planned.lot).map(|cost| cost.price.clone()),
                price: self.terms.prices.get(&lot.product).map(|price| price.price.clone()),
            })
        };
        ListedStock {
            batches: OutcomeCounts::of(self.quantities.iter().map(|planned| planned.outcome)),
            packs: self
                .quantities
                .iter()
                .filter(|planned| planned.outcome == RowOutcome::New)
                .map(PlannedQuantity::packs)
                .sum(),
            rows: self.quantities.iter().take(max_rows).filter_map(row).collect(),
            outside_products: self.new_products(true),
            own_products: self.new_products(false),
            is_origin_assumed: self.is_origin_assumed,
            is_opening: self.is_opening,
            prices: self.terms.prices.len(),
            own_codes: self.terms.codes.len(),
        }
    }

    /// Receives the planned goods, once the list's batches are on the ledger. Returns the numbers of packs with and without
    /// serials, and adds the rows that are refused now to `refused`.
    pub(super) async fn receive(
        &self,
        submitter: Submitter<'_>,
        call: &MemberRequest<'_>,
        language: Language,
        refused: &mut Vec<(u32, Problem)>,
    ) -> Result<[u64; 2], Problem> {
        let mut counts = [0; 2];
        for (number, entries) in self.deliveries().into_iter().enumerate() {
            let outcomes = block_in_place(|| {
                goods_in::outcomes(submitter.node, call.caller.member, &self.delivery(&entries), self.source())
            })?;
            let mut ready = Vec::new();
            for (entry, outcome) in entries.into_iter().zip(outcomes) {
                match outcome {
                    Err(problem) if problem.is_server_error() => return Err(problem),
                    Err(problem) => refused.push((self.row(entry), problem)),
                    Ok(action) => ready.extend((action != ReceiptAction::InStock).then_some(entry)),
                }
            }
            let Some(first) = ready.first() else { continue };
            let step = ensure_request_id(call.step(format!("delivery {number}").as_bytes()))?;
            block_in_place(|| self.save_costs(submitter.node, &step))?;
            match goods_in::receive_from(submitter, step, &self.delivery(&ready), self.source(), language).await {
                Err(problem) if problem.is_server_error() => return Err(problem),
                Err(problem) => refused.push((self.row(*first), problem)),
                Ok(_) => ready.iter().for_each(|entry| match entry {
                    Entry::Pack(_) => counts[0] += 1,
                    Entry::Quantity(at) => counts[1] += self.quantities.get(*at).map_or(0, PlannedQuantity::packs),
                }),
            }
        }
        Ok(counts)
    }

    const fn source(&self) -> Source {
        if self.is_opening { Source::Opening } else { Source::List }
    }

    /// Sums the quantities by batch and location, and compares them with earlier receipts.
    fn plan_quantities(&mut self, node: &Node, member: MemberId) -> Result<(), Problem> {
        let view = node.view();
        let index = LedgerIndex::new(&view);
        let mut positions = BTreeMap::new();
        let opened = self.opened_packs(&index, member)?;
        for listed in self.listed_quantities().into_iter().chain(opened) {
            let Some((lot, outcome)) = self.list.lots.get(listed.lot).zip(self.lots.get(listed.lot).copied()) else {
                continue;
            };
            let Some(product) = self.codes.get(lot.product).cloned() else { continue };
            let contents = self.contents(&index, member, &product, lot)?;
            let amount = amount(&listed, contents, self.list.quantities.contains_key(&listed.lot));
            let read =
                amount.and_then(|amount| Ok((amount, bulk::location(node, member, listed.location.as_deref())?)));
            let key = read.as_ref().ok().map(|(_, site)| (product, lot.lot.clone(), site.0));
            let position =
                key.map_or(self.quantities.len(), |key| *positions.entry(key).or_insert(self.quantities.len()));
            if position == self.quantities.len() {
                let ListedQuantity { row, lot, location, .. } = listed;
                let outcome = if outcome == RowOutcome::Refused { outcome } else { RowOutcome::New };
                self.quantities.push(PlannedQuantity {
                    row,
                    lot,
                    location,
                    amount: Amount::default(),
                    contents,
                    outcome,
                });
            }
            match (read, self.quantities.get_mut(position)) {
                (Ok((amount, _)), Some(planned)) => planned.amount = planned.amount.plus(amount),
                (Err(problem), _) => self.refuse(Entry::Quantity(position), problem),
                (Ok(_), None) => {}
            }
        }
        for ((product, lot, site), position) in positions {
            let (Some(planned), Ok(batch)) = (self.quantities.get_mut(position), Batch::find(&index, &product, &lot))
            else {
                continue;
            };
            let code = match earlier_receipt(&index, (member, bulk::location::store(node).0), (&batch, site), planned)?
            {
                _ if planned.outcome == RowOutcome::Refused => continue,
                Ok(outcome) => {
                    planned.outcome = outcome;
                    continue;
                }
                Err(code) => code,
            };
            let error =
                ListError::new(code).with("lot", lot.as_str()).with("found", planned.packs()).in_row(planned.row);
            planned.outcome = RowOutcome::Refused;
            self.list.refused_rows += 1;
            self.list.faults.extend((self.list.faults.len() < MAX_ERRORS).then_some(error));
        }
        Ok(())
    }

    fn contents(
        &self,
        index: &LedgerIndex<'_>,
        member: MemberId,
        product: &ProductCode,
        lot: &ListedLot,
    ) -> Result<PackContents, Problem> {
        Ok(match self.info(product).filter(|_| self.products.get(lot.product) == Some(&RowOutcome::New)) {
            Some(info) => pack_contents(info),
            None => own::batch_contents(index.view(), index, &(member, product.clone(), lot.lot.clone()))?,
        })
    }

    /// Turns the new packs that are not full into loose units, because a pack is recorded full. Refuses those for which
    /// that is impossible, and those with more units than a pack has.
    fn opened_packs(&mut self, index: &LedgerIndex<'_>, member: MemberId) -> Result<Vec<ListedQuantity>, Problem> {
        let mut opened = Vec::new();
        for (at, (quantity, unit)) in self.list.pack_units.clone() {
            let entry = Entry::Pack(at);
            let found = self.lot_position(entry).zip(self.lot_of(entry));
            let Some((position, (lot, _))) = found.filter(|_| self.packs.get(at) == Some(&RowOutcome::New)) else {
                continue;
            };
            let Some(product) = self.codes.get(lot.product) else { continue };
            let (contents, is_outside) = (self.contents(index, member, product, lot)?, self.is_outside(lot.product));
            let location = self.list.pack_locations.get(&at).cloned();
            let listed = ListedQuantity { row: self.row(entry), lot: position, quantity, unit: Some(unit), location };
            match amount(&listed, contents, true).map_or(0, |amount| amount.loose) {
                loose if loose == 0 || loose == contents.size() => {}
                loose if loose < contents.size() && is_outside => {
                    self.packs.get_mut(at).into_iter().for_each(|outcome| *outcome = RowOutcome::Known);
                    opened.push(listed);
                }
                loose => {
                    let problem = invalid::value("quantity", &loose.to_string(), "invalid.units-in-pack");
                    self.refuse(entry, problem.with("expected", contents.size()));
                }
            }
        }
        Ok(opened)
    }

    /// Returns the list's quantities. A program may have filled in only the numbers of packs.
    fn listed_quantities(&self) -> Vec<ListedQuantity> {
        let of_packs = |(lot, quantity): (&usize, &u64)| {
            Some(ListedQuantity {
                row: self.list.lots.get(*lot)?.row,
                lot: *lot,
                quantity: *quantity,
                unit: None,
                location: None,
            })
        };
        if self.list.stock.is_empty() {
            self.list.quantities.iter().filter_map(of_packs).collect()
        } else {
            self.list.stock.clone()
        }
    }

    /// Groups the new outside packs and the new quantities into deliveries.
    fn deliveries(&self) -> Vec<Vec<Entry>> {
        let packs = self.list.packs.iter().zip(&self.packs).enumerate();
        let packs = packs.filter(|(_, (pack, outcome))| **outcome == RowOutcome::New && self.is_outside(pack.product));
        let quantities = self.quantities.iter().enumerate().filter(|(_, planned)| planned.outcome == RowOutcome::New);
        let entries: Vec<_> =
            quantities.map(|(at, _)| Entry::Quantity(at)).chain(packs.map(|(at, _)| Entry::Pack(at))).collect();
        entries.chunks(MAX_LINES).map(<[Entry]>::to_vec).collect()
    }

    fn delivery(&self, entries: &[Entry]) -> NewDelivery {
        NewDelivery {
            delivery_note: Some(IMPORT_NOTE.to_owned()),
            confirmed: true,
            ask_later: true,
            lines: entries.iter().map(|entry| self.line(*entry).unwrap_or_default()).collect(),
            ..NewDelivery::default()
        }
    }

    fn line(&self, entry: Entry) -> Option<DeliveryLine> {
        let (lot, _) = self.lot_of(entry)?;
        let is_new = self.products.get(lot.product) == Some(&RowOutcome::New);
        let info =
            self.list.products.get(lot.product)?.info.as_ref().filter(|_| is_new || self.is_outside(lot.product));
        let line = DeliveryLine {
            code: product_text(self.codes.get(lot.product)?),
            lot: Some(
                self.list
                    .printed_lots
                    .get(&self.lot_position(entry)?)
                    .map_or(lot.lot.as_str(), String::as_str)
                    .to_owned(),
            ),
            expiry: lot.expiry.map(format_day),
            medicine: info.map(details),
            ..DeliveryLine::default()
        };
        let count = |count: u64| u32::try_from(count).ok().and_then(NonZeroU32::new);
        Some(match entry {
            Entry::Pack(at) => DeliveryLine {
                serial: Some(self.list.packs.get(at)?.serial.as_str().to_owned()),
                units_per_pack: self.units.get(lot.product).copied().filter(|_| is_new),
                location: self.list.pack_locations.get(&at).cloned(),
                ..line
            },
            Entry::Quantity(at) => {
                let planned = self.quantities.get(at)?;
                let loose_units = count(planned.units() % planned.contents.size());
                DeliveryLine {
                    quantity: count(planned.packs()),
                    loose_units,
                    location: planned.location.clone(),
                    ..line
                }
            }
        })
    }

    fn lot_position(&self, entry: Entry) -> Option<usize> {
        match entry {
            Entry::Pack(at) => self.list.packs.get(at)?.lot,
            Entry::Quantity(at) => Some(self.quantities.get(at)?.lot),
        }
    }

    fn lot_of(&self, entry: Entry) -> Option<(&ListedLot, RowOutcome)> {
        let position = self.lot_position(entry)?;
        self.list.lots.get(position).zip(self.lots.get(position).copied())
    }

    fn row(&self, entry: Entry) -> u32 {
        match entry {
            Entry::Pack(at) => self.list.packs.get(at).map_or(0, |pack| pack.row),
            Entry::Quantity(at) => self.quantities.get(at).map_or(0, |planned| planned.row),
        }
    }

    fn refuse(&mut self, entry: Entry, problem: Problem) {
        let outcome = match entry {
            Entry::Pack(at) => self.packs.get_mut(at),
            Entry::Quantity(at) => self.quantities.get_mut(at).map(|planned| &mut planned.outcome),
        };
        if outcome.is_some_and(|outcome| std::mem::replace(outcome, RowOutcome::Refused) != RowOutcome::Refused) {
            self.list.refused_rows += 1;
            let row = self.row(entry);
            self.problems.extend((self.problems.len() < MAX_ERRORS).then_some((row, problem)));
        }
    }
}

impl PlannedQuantity {
    fn units(&self) -> u64 {
        self.amount.packs.saturating_mul(self.contents.size()).saturating_add(self.amount.loose)
    }

    fn packs(&self) -> u64 {
        self.units() / self.contents.size()
    }
}

/// Reads a quantity in the unit that its row names. `counts_packs` is true if the list's own words say packs.
pub(super) fn amount(listed: &ListedQuantity, contents: PackContents, counts_packs: bool) -> Result<Amount, Problem> {
    let Some(text) = listed.unit.as_deref() else { return Ok(Amount::packs(listed.quantity)) };
    let unit = BaseUnit::from_word(&text.to_lowercase());
    let word = |unit: BaseUnit| unit.name(1, Language::Chinese);
    let is_container = |unit| matches!(unit, BaseUnit::Bottle | BaseUnit::Vial | BaseUnit::Bag | BaseUnit::Sachet);
    match unit {
        Some(BaseUnit::Pack) => Ok(Amount::packs(listed.quantity)),
        _ if text == contents.pack_word() && text != word(contents.unit) => Ok(Amount::packs(listed.quantity)),
        _ if contents.per_pack.is_none() && !counts_packs => Err(Problem::new(Code::RequestPackSizeNeeded)),
        Some(unit) if contents.size() > 1 && (word(unit) == word(contents.unit) || unit == BaseUnit::Unit) => {
            Ok(Amount { packs: 0, loose: listed.quantity })
        }
        Some(unit) if contents.unit == BaseUnit::Unit && !is_container(unit) => {
            Ok(Amount { packs: 0, loose: listed.quantity })
        }
        // A bottle of 100 tablets is a pack.
        Some(unit)
            if contents.size() == 1
                || (is_container(unit) && !is_container(contents.unit) && contents.unit != BaseUnit::Unit) =>
        {
            Ok(Amount::packs(listed.quantity))
        }
        None if counts_packs => Ok(Amount::packs(listed.quantity)),
        _ => {
            Err(invalid::value("unit", text, "invalid.unit").with("expected", contents.unit.name(1, Language::English)))
        }
    }
}

/// Compares a quantity with what its location has had of the batch.
fn earlier_receipt(
    index: &LedgerIndex<'_>,
    (member, store): (MemberId, u64),
    (batch, site): (&Batch, u64),
    planned: &PlannedQuantity,
) -> Result<Result<RowOutcome, ListCode>, Problem> {
    let wanted = signed(planned.units());
    let mut imported = BTreeMap::<u64, i64>::new();
    let mut was_listed = false;
    let mut has_other_entries = false;
    for entry in totals::of_batch(index.view(), batch.key(member)) {
        let entry = entry?;
        let is_import = entry.kind == EntryKind::Receipt
            && entry.details.supplier.is_none()
            && entry.details.serial.is_none()
            && entry.details.delivery_note.as_deref().is_none_or(|note| note == IMPORT_NOTE);
        let units = entry.units_at(planned.contents.size());
        if is_import {
            *imported.entry(entry.site).or_default() += units;
        }
        was_listed |= entry.site == site && is_import && units == wanted && !entry.corrects_receipt();
        has_other_entries |=
            entry.site == site && (!is_import || RESTATEMENTS.contains(index.view(), &(member, entry.number))?);
    }
    let here = imported.get(&site).copied().unwrap_or(0);
    // The same list may be read with and without its column of locations.
    let may_repeat = imported.iter().any(|(other, units)| *units == wanted && [site, *other].contains(&store));
    Ok(if here == wanted || (here > 0 && was_listed) {
        Ok(RowOutcome::Known)
    } else if here > 0 || has_other_entries || may_repeat {
        Err(ListCode::QuantityReceived)
    } else if batch.has_serials(index)? && own::batch_recorder(index, &batch.product, &batch.lot)?.is_none() {
        Err(ListCode::QuantitySerials)
    } else {
        Ok(RowOutcome::New)
    })
}

/// Converts a list's details. An empty cell states nothing.
fn details(info: &ProductInfo) -> MedicineDetails {
    let text = |text: &String| Some(text.clone()).filter(|text| !text.is_empty());
    MedicineDetails {
        name_zh: text(&info.name_zh),
        name_en: text(&info.name_en),
        holder: text(&info.holder),
        form: text(&info.form),
        strength: text(&info.strength),
        pack_size: text(&info.pack_size),
        approval_number: text(&info.approval_number),
        atc: text(&info.atc),
        limits: info.limits.map(Into::into),
    }
}

/// Maximum number of lines in one delivery.
const MAX_LINES: usize = 10_000;
