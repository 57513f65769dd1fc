//! Lists and counts the patients who got the selected goods. Every list and every count of patients comes from here.

use super::{
    selection::{Inclusion, Selection},
    unidentified::UncodedRecords,
    unlinked,
};
use crate::{
    domain::{
        doses::Dose,
        medicines::{service::links, types::BilingualNames},
        prescriptions::codes,
        restrictions::{
            letters::{medicines::MedicineFinder, store},
            matching::Matcher,
        },
    },
    workflows::recalls::types::recipients::{
        Doubt, Recipient, RecipientCall, RecipientDose, RecipientList, RecipientTotals, UnidentifiedMedicine,
    },
};
use medproof_basics::{
    caller::Caller,
    identifiers::{named_products, parse_product, product_text},
};
use medproof_core::{
    coverage::RecallScope,
    header::UnixMillis,
    identity::{Lot, PackId, ProductCode, ProductCodeScheme},
    scan::write::with_check_digit,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{names, problem::Problem};
use medproof_records::{AccessContext, Call, GivenBatch, PatientRecordStore, ResourceId, code_key, recall_topic};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

/// The last patient of the previous page, and the size of this one.
pub type RecipientPage = (Option<ResourceId>, usize);

/// A search in one member's records.
pub(crate) struct RecipientSearch<'a> {
    pub(crate) node: &'a Node,
    pub(crate) records: &'a PatientRecordStore,
    pub(crate) finder: &'a MedicineFinder<'a>,
    pub(crate) selections: &'a [Selection<'a>],
}

/// A dose that a selection includes.
struct FoundDose {
    record: ResourceId,
    given: GivenBatch,
    dose: Dose,
    inclusion: Inclusion,
    topic: String,
    last_call: Option<Call>,
}

/// The result of searching the index.
struct Candidates<'a> {
    /// Each patient's records to examine, with the positions of the selections that may include them.
    by_patient: BTreeMap<ResourceId, BTreeMap<ResourceId, Vec<usize>>>,
    uncoded: UncodedRecords<'a>,
    /// The records of unidentified products, with their names.
    unidentified: BTreeMap<ResourceId, String>,
}

/// Lists the patients of a letter. Each read is in the patient's access log.
pub fn of_letter(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    id: &str,
    page: RecipientPage,
) -> Result<RecipientList, Problem> {
    let view = node.view();
    let finder = &MedicineFinder::new(LedgerIndex::new(&view), caller.member);
    let selections = &Selection::of_letter(finder, &store::require(&view, caller.member, id)?)?;
    RecipientSearch { node, records, finder, selections }.list(caller, page)
}

/// Like [`of_letter`], for a batch or a whole product. Neither has to be recalled, or on the ledger.
pub fn of_batch(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    (code, lot): (&str, Option<&Lot>),
    page: RecipientPage,
) -> Result<RecipientList, Problem> {
    let view = node.view();
    let finder = &MedicineFinder::new(LedgerIndex::new(&view), caller.member);
    let mut products = named_products(code);
    if products.is_empty() {
        let mapped = codes::list(node, caller.member)?.mappings.into_iter().filter(|mapping| mapping.code == code);
        let mapped = mapped.flat_map(|mapping| mapping.products).map(|mapped| mapped.product);
        products
            .extend(mapped.chain(medproof_records::codes(&finder.index, code)?).flat_map(|code| named_products(&code)));
    }
    if products.is_empty() && lot.is_none() {
        names::product(code)?;
    }
    RecipientSearch { node, records, finder, selections: &[Selection::of_batch(node, finder, &products, lot)?] }
        .list(caller, page)
}

impl RecipientSearch<'_> {
    /// Counts the patients. The result names none, so it leaves no entry in their access logs.
    pub(crate) fn totals(&self) -> Result<RecipientTotals, Problem> {
        self.count(&self.candidates()?).map(|(totals, _)| totals)
    }

    fn count(&self, candidates: &Candidates<'_>) -> Result<(RecipientTotals, Vec<UnidentifiedMedicine>), Problem> {
        let mut totals = RecipientTotals::default();
        let mut listed = HashSet::new();
        let mut recorded = HashMap::<PackId, u64>::new();
        for (patient, records) in &candidates.by_patient {
            let doses = self.doses(*patient, records)?;
            listed.extend(doses.iter().map(|found| found.record));
            if !doses.is_empty() {
                totals.patients += 1;
                totals.possible += u64::from(is_possible(&doses));
                totals.reached += u64::from(deciding_call(&doses).is_some_and(|call| call.is_reached));
            }
            doses
                .into_iter()
                .filter_map(|found| found.dose.pack)
                .for_each(|pack| *recorded.entry(pack).or_default() += 1);
        }
        let unidentified =
            candidates.uncoded.unidentified(self.selections, candidates.unidentified.clone(), &listed)?;
        totals.unidentified = unidentified.iter().map(|medicine| medicine.records).sum();
        totals.without_patient = unlinked::count(self.records, self.finder, self.selections, &recorded)?;
        Ok((totals, unidentified))
    }

    /// Returns true if nobody has tried to call one of the patients.
    pub(super) fn has_uncalled(&self) -> Result<bool, Problem> {
        for (patient, records) in self.candidates()?.by_patient {
            if self.doses(patient, &records)?.iter().any(|found| found.last_call.is_none()) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns true if the patient of one of these records has not been reached.
    pub(super) fn has_unreached(&self, of_records: &[ResourceId]) -> Result<bool, Problem> {
        for (patient, records) in self.candidates()?.by_patient {
            if of_records.iter().any(|it| records.contains_key(it)) {
                let doses = self.doses(patient, &records)?;
                return Ok(!doses.is_empty() && deciding_call(&doses).is_none_or(|call| !call.is_reached));
            }
        }
        Ok(false)
    }

    pub(crate) fn list(&self, caller: &Caller, (after, limit): RecipientPage) -> Result<RecipientList, Problem> {
        let mut page = Vec::<(ResourceId, Vec<FoundDose>)>::new();
        let mut next = None;
        let candidates = self.candidates()?;
        for (&patient, records) in candidates.by_patient.iter().filter(|(patient, _)| Some(**patient) > after) {
            let doses = self.doses(patient, records)?;
            if !doses.is_empty() && page.len() >= limit {
                next = page.last().map(|(last, _)| last.to_string());
                break;
            }
            page.extend((!doses.is_empty()).then_some((patient, doses)));
        }
        let ids = page.iter().flat_map(|(patient, doses)| doses.iter().map(|found| found.record).chain([*patient]));
        let stored =
            self.records.read_all(AccessContext { caller, now: self.node.clock().now() }, &Vec::from_iter(ids))?;
        let mut stored: BTreeMap<_, _> = stored.into_iter().map(|resource| (resource.id, json!(resource))).collect();
        let mut recipients = Vec::new();
        for (patient, doses) in page {
            let Some(patient) = stored.remove(&patient) else { continue };
            recipients.push(Recipient {
                patient,
                is_possible: is_possible(&doses),
                call: deciding_call(&doses)
                    .map(|call| RecipientCall { is_reached: call.is_reached, sent: call.sent.clone() }),
                topics: Vec::from_iter(doses.iter().map(|found| found.topic.clone()).collect::<BTreeSet<_>>()),
                doses: doses.into_iter().map(|found| self.describe(found, &mut stored)).collect::<Result<_, _>>()?,
            });
        }
        let (totals, unidentified) = after.is_none().then(|| self.count(&candidates)).transpose()?.unzip();
        Ok(RecipientList { recipients, totals, unidentified: unidentified.unwrap_or_default(), next })
    }

    fn candidates(&self) -> Result<Candidates<'_>, Problem> {
        let MedicineFinder { index, member, .. } = self.finder;
        let mut mapped = HashMap::<ProductCode, Vec<String>>::new();
        let mappings = codes::list(self.node, *member)?.mappings;
        for mapping in &mappings {
            for product in mapping.products.iter().filter_map(|it| parse_product(&it.product)) {
                mapped.entry(product).or_default().push(code_key(&mapping.code));
            }
        }
        let code_keys = |product| -> Result<_, Problem> {
            let mut keys = BTreeSet::new();
            for code in index.aliases(product)?.iter().chain([product]) {
                keys.extend(printed_codes(code).map(|text| code_key(&text)));
                keys.extend(mapped.get(code).into_iter().flatten().cloned());
            }
            Ok(keys)
        };
        let mut candidates = Candidates {
            by_patient: BTreeMap::new(),
            unidentified: BTreeMap::new(),
            uncoded: UncodedRecords::read(self.records, self.finder, &mappings)?,
        };
        for (position, selection) in self.selections.iter().enumerate() {
            for product in &selection.unidentified {
                let Some(profile) = self.finder.profile(&[product.clone()].into(), None, "")? else { continue };
                let mut keys = code_keys(product)?;
                keys.extend(candidates.uncoded.keys_for(&self.finder.name_keys(&[product.clone()].into())?));
                let found = candidates.uncoded.in_scope(&keys, &[selection])?;
                candidates.unidentified.extend(found.into_iter().map(|record| (record, profile.name.clone())));
            }
            let mut keys = selection.keys.clone();
            keys.extend(candidates.uncoded.keys_for(&selection.keys));
            let named =
                |scope: &RecallScope| if let RecallScope::Lot(lot) = scope { Some(lot.as_str().into()) } else { None };
            let mut lots: BTreeSet<String> = selection.scopes.iter().filter_map(named).collect();
            let is_wide = lots.len() < selection.scopes.len();
            for product in selection.products() {
                keys.extend(code_keys(product)?);
                if is_wide {
                    let covered = Matcher::new(*index, *member).covered_lots(product, &selection.scopes)?;
                    lots.extend(covered.iter().map(|lot| lot.as_str().into()));
                }
            }
            let found = self.records.find_given(*member, (&keys, &lots), &|lot| selection.may_cover(lot))?;
            for (patient, record) in
                found.iter().flat_map(|(patient, records)| records.iter().map(|it| (*patient, *it)))
            {
                candidates.by_patient.entry(patient).or_default().entry(record).or_default().push(position);
            }
        }
        Ok(candidates)
    }

    /// Returns a patient's included doses, each with the last call about it since it was recorded.
    fn doses(
        &self,
        patient: ResourceId,
        records: &BTreeMap<ResourceId, Vec<usize>>,
    ) -> Result<Vec<FoundDose>, Problem> {
        let MedicineFinder { index, member, .. } = self.finder;
        let calls = self.records.calls(*member, patient)?;
        let mut doses = Vec::new();
        for (&record, positions) in records {
            let Some((given, stored)) = self.records.given_in(*member, record)? else { continue };
            let dose = Dose::read(index, *member, &given)?;
            let mut found = Vec::new();
            for selection in positions.iter().filter_map(|at| self.selections.get(*at)) {
                if selection.passes(dose.pack.as_ref(), &given.time)? {
                    found.extend(selection.include_dose(self.finder, &dose)?.map(|inclusion| (selection, inclusion)));
                    for other in given.alternatives() {
                        let possible = selection.include_dose(self.finder, &Dose::read(index, *member, &other)?)?;
                        found.extend(
                            possible.map(|it| (selection, Inclusion { doubt: Some(Doubt::CorrectedBatch), ..it })),
                        );
                    }
                }
            }
            let Some((selection, inclusion)) = found.into_iter().min_by_key(|(_, it)| it.doubt.is_some()) else {
                continue;
            };
            let (topic, last_call) = self.last_call((selection, &inclusion), &calls, stored)?;
            doses.push(FoundDose { record, given, dose, inclusion, topic, last_call });
        }
        doses.sort_by(|one, other| one.given.time.cmp(&other.given.time));
        Ok(doses)
    }

    /// Returns the topic of a call about a dose, and the last such call.
    fn last_call(
        &self,
        (selection, inclusion): (&Selection<'_>, &Inclusion),
        calls: &[Call],
        since: UnixMillis,
    ) -> Result<(String, Option<Call>), Problem> {
        let by_name = || selection.keys.first().map(|key| key.replace(' ', ":")).unwrap_or_default();
        let medicine = inclusion.product.as_ref().map_or_else(by_name, product_text);
        let topic = selection.topic.clone().unwrap_or_else(|| recall_topic(&medicine, Some(&inclusion.subject)));
        let since = if selection.topic.is_some() { since } else { since.max(UnixMillis(selection.news_ms)) };
        let mut codes = Vec::new();
        for product in selection.named.first().into_iter().chain(&inclusion.product) {
            if selection.topic.is_none() && !calls.is_empty() {
                codes.extend(links::record_codes(&self.finder.index, self.finder.member, &product_text(product))?);
            }
        }
        let is_about =
            |call: &&Call| call.stored >= since && (call.topic == topic || call.is_about(&codes, &inclusion.subject));
        let last = calls.iter().rfind(is_about).cloned();
        Ok((topic, last))
    }

    fn describe(&self, found: FoundDose, stored: &mut BTreeMap<ResourceId, Value>) -> Result<RecipientDose, Problem> {
        let FoundDose { record, given, dose, inclusion: Inclusion { product, doubt, .. }, .. } = found;
        let stated = given.names.first().or_else(|| Some(&given.other_codes.first()?.1)).cloned().unwrap_or_default();
        let info = product.as_ref().map(|product| self.finder.info(product)).transpose()?.flatten();
        let info = info.filter(|_| doubt != Some(Doubt::Medicine) || stated.is_empty());
        Ok(RecipientDose {
            record: stored.remove(&record).unwrap_or_default(),
            product: product.as_ref().map(product_text),
            names: info
                .as_ref()
                .map_or_else(|| BilingualNames { name_zh: stated.clone(), name_en: stated }, Into::into),
            lot: dose.goods.lot.filter(|_| given.lot.is_empty()).map_or(given.lot, |lot| lot.as_str().into()),
            serial: dose.pack.map(|pack| pack.serial.as_str().into()),
            time: given.time,
            doubt,
        })
    }
}

fn is_possible(doses: &[FoundDose]) -> bool {
    doses.iter().all(|found| found.inclusion.doubt.is_some())
}

fn deciding_call(doses: &[FoundDose]) -> Option<&Call> {
    doses.iter().map(|found| found.last_call.as_ref()).min_by_key(|call| call.map(|call| call.is_reached)).flatten()
}

/// Returns a product's code and, for a German one, the GTIN that contains it.
fn printed_codes(product: &ProductCode) -> impl Iterator<Item = String> {
    let gtin =
        (product.scheme() == ProductCodeScheme::Pzn).then(|| with_check_digit(&format!("04150{}", product.code())));
    gtin.into_iter().flatten().chain([product.code().into()])
}
