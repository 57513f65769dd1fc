//! Parses and runs FHIR R4 searches (<https://hl7.org/fhir/R4/search.html>).

use crate::{
    AccessContext, FhirResourceType, PagingOptions, PatientRecordStore, ResourceId, SearchParameter, SearchResults,
    SearchValue, SortOrder,
    coding::Token,
    record_filter::{RecordCriterion, RecordFilter},
    reference,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    identifiers,
};
use medproof_ledger::index::LedgerIndex;
use std::collections::BTreeSet;

/// A parsed FHIR search request.
#[derive(Debug)]
pub struct FhirSearch {
    /// The resource type, or `None` for the access log.
    kind: Option<FhirResourceType>,
    criteria: Vec<Vec<SearchValue>>,
    record_criteria: Vec<RecordCriterion>,
    patient: Option<ResourceId>,
    /// The code of the medicine or vaccine.
    code: Option<String>,
    lot: Option<String>,
    /// The ID after which a search across patients resumes.
    after: Option<ResourceId>,
    paging: PagingOptions,
    /// Whether only the count is requested.
    is_count: bool,
    /// The parameters that were recognized.
    used: BTreeSet<String>,
}

impl FhirSearch {
    /// Parses a search for resources of `kind`, or of the access log if `kind` is `None`. As FHIR specifies, unknown
    /// parameters are ignored unless `is_strict` is set.
    pub fn read(kind: Option<FhirResourceType>, pairs: &[(String, String)], is_strict: bool) -> Result<Self> {
        let paging = PagingOptions { from: 0, most: max_page_size(kind), order: Vec::new() };
        let (criteria, used) = (Vec::new(), BTreeSet::new());
        let mut search = Self {
            kind,
            criteria,
            record_criteria: Vec::new(),
            patient: None,
            code: None,
            lot: None,
            after: None,
            paging,
            is_count: false,
            used,
        };
        for (name, value) in pairs {
            if search.apply_parameter(name, value)? {
                search.used.insert(name.clone());
            } else if is_strict {
                return Err(invalid_parameter(name));
            }
            // Limit the number of criteria, because each needs its own index lookup.
            if search.criteria.len() + search.record_criteria.len() > MAX_CRITERIA {
                return Err(invalid_parameter("name"));
            }
        }
        Ok(search)
    }

    /// Parses the condition of a conditional create, such as `identifier=SYSTEM|NUMBER`. Parsing is strict, because
    /// ignoring a parameter could match the wrong patient.
    pub fn if_none_exist(kind: FhirResourceType, search: &str) -> Result<Self> {
        // Some clients send the whole search URL. A question mark after the first `=` belongs to a value.
        let (url, query) = search.split_once('?').filter(|(url, _)| !url.contains('=')).unwrap_or(("", search));
        let pairs: Vec<_> = form_urlencoded::parse(query.as_bytes()).into_owned().collect();
        let mut search = Self::read(Some(kind), &pairs, true)?;
        if pairs.is_empty() || !["", kind.name()].contains(&url.rsplit('/').next().unwrap_or_default()) {
            return Err(invalid_parameter("If-None-Exist"));
        }
        if search.lot.is_some() || search.code.is_some() {
            return Err(invalid_parameter(if search.lot.is_some() { "lot-number" } else { "code" }));
        }
        if let Some(name) = search.used.iter().find(|name| RecordCriterion::is_known(kind, split_modifier(name).0)) {
            return Err(invalid_parameter(name));
        }
        if search.used.contains("prescription") {
            return Err(invalid_parameter("prescription"));
        }
        search.criteria.iter_mut().flatten().try_for_each(SearchValue::for_condition)?;
        let is_enough = match kind {
            FhirResourceType::Patient => search.has(is_identifying) || search.has(SearchParameter::is_name),
            _ => !search.criteria.is_empty(),
        };
        if is_enough { Ok(search) } else { Err(invalid_parameter("identifier")) }
    }

    /// Parses the query of a conditional reference. It must name a patient by identifier or ID, because the only
    /// patient with a name may be a namesake of the one who is meant.
    pub(crate) fn conditional_reference(kind: FhirResourceType, query: &str) -> Result<Self> {
        let search = Self::if_none_exist(kind, query)?;
        let is_enough = kind != FhirResourceType::Patient || search.has(is_identifying);
        if is_enough { Ok(search) } else { Err(invalid_parameter("identifier")) }
    }

    /// Returns the search criteria.
    pub(crate) fn criteria(&self) -> &[Vec<SearchValue>] {
        &self.criteria
    }

    /// Returns the patient to whose records the search is limited.
    pub(crate) const fn patient(&self) -> Option<ResourceId> {
        self.patient
    }

    fn has(&self, is_wanted: fn(SearchParameter) -> bool) -> bool {
        self.criteria.iter().flatten().any(|value| is_wanted(value.parameter()))
    }

    /// Applies one parameter. Returns false if it is not recognized.
    fn apply_parameter(&mut self, name: &str, value: &str) -> Result<bool> {
        let is_record = self.kind.is_none_or(FhirResourceType::is_record);
        // Limit the number of comma-separated values. Each search value needs an index lookup, and each sort key takes
        // memory for every result.
        let max_values = if name == "_sort" { MAX_SORT_KEYS } else { MAX_VALUES };
        if value.split(',').count() > max_values {
            return Err(invalid_parameter(&format!("{name} (≤ {max_values})")));
        }
        let number = || value.parse::<usize>().map_err(|_| invalid_parameter(name));
        match name {
            "_count" => {
                let count = number()?;
                (self.is_count, self.paging.most) = (count == 0, count.clamp(1, max_page_size(self.kind)));
            }
            "_summary" if value == "count" => self.is_count = true,
            "_offset" => self.paging.from = number()?,
            "_format" | "_pretty" | "_total" => {}
            "_sort" => {
                let order = self.kind.and_then(|kind| SortOrder::read(kind, value));
                return Ok(order.map(|order| self.paging.order = order).is_some());
            }
            "patient" | "subject" | "patient:Patient" | "subject:Patient" if is_record => {
                self.patient = Some(patient_in(value)?);
            }
            _ if self.kind.is_none() => return Ok(false),
            "prescription" if self.kind == Some(FhirResourceType::MedicationDispense) => {
                let id = value.rsplit('/').next().unwrap_or_default();
                // A prescription's ID starts with its patient's.
                self.patient = self.patient.or(id.parse().ok().map(ResourceId::patient));
                self.record_criteria.push(RecordCriterion::Prescription(id.to_owned()));
            }
            "_after" if is_record => self.after = Some(value.parse().map_err(|_| invalid_parameter(name))?),
            // Ignoring a modifier or an empty value would return records of other medicines.
            _ if is_record
                && MEDICINE_PARAMETERS.contains(&split_modifier(name).0)
                && (name.contains(':') || value.trim().is_empty()) =>
            {
                return Err(invalid_parameter(name));
            }
            "medication.code" | "vaccine-code" | "code" if is_record => self.code = Some(value.to_owned()),
            "medication.lot-number" | "lot-number" if is_record => self.lot = Some(value.to_owned()),
            _ => return self.add_criterion(name, value),
        }
        Ok(true)
    }

    /// Adds a search criterion. Returns false if the resource type has no such parameter.
    fn add_criterion(&mut self, name: &str, value: &str) -> Result<bool> {
        let (name, modifier) = split_modifier(name);
        let Some(kind) = self.kind else { return Ok(false) };
        if RecordCriterion::is_known(kind, name) {
            let criterion = RecordCriterion::read(kind, name, modifier, value);
            self.record_criteria.push(criterion.ok_or_else(|| invalid_parameter(name))?);
            return Ok(true);
        }
        let mut known = SearchParameter::of(kind).iter();
        let Some(parameter) = known.find(|parameter| parameter.name() == name) else { return Ok(false) };
        let mut criteria = SearchValue::read(*parameter, modifier, value)?;
        criteria.iter_mut().flatten().for_each(|value| value.for_kind(kind));
        self.criteria.extend(criteria);
        Ok(true)
    }

    /// Returns the product code as the caller gave it.
    pub fn code(&self) -> Option<&str> {
        self.code.as_deref()
    }

    /// Returns the lot number of a search by lot.
    pub fn lot(&self) -> Option<&str> {
        self.lot.as_deref()
    }

    /// Returns true if the query parameter `name` affected the results. The response lists the parameters that did.
    pub fn is_used(&self, name: &str, found: &SearchResults) -> bool {
        let is_sorted = || found.total.is_some_and(|total| self.paging.is_sorted(total));
        self.used.contains(name) && (name != "_sort" || is_sorted())
    }

    /// Returns the query parameter for the next page, if there is one.
    pub fn next(&self, found: &SearchResults) -> Option<(&'static str, String)> {
        let next = self.paging.from.saturating_add(found.kept.len());
        let is_more = !found.kept.is_empty() && found.total.is_some_and(|total| next < total);
        let cursor = found.behind.map(|id| ("_after", id.to_string()));
        cursor.or_else(|| is_more.then(|| ("_offset", next.to_string())))
    }

    /// Returns the patient and paging of an access log search.
    pub fn accesses(&self) -> Result<(ResourceId, &PagingOptions)> {
        self.patient.map(|patient| (patient, &self.paging)).ok_or_else(|| invalid_parameter("patient"))
    }

    /// Runs the search. For a search by code, `codes` lists all codes of its products.
    pub fn perform(
        &self,
        records: &PatientRecordStore,
        context: AccessContext<'_>,
        codes: &[String],
    ) -> Result<SearchResults> {
        let kind = self.kind.ok_or_else(|| invalid_parameter("patient"))?;
        let filter = RecordFilter {
            criteria: &self.record_criteria,
            code: self.code(),
            product_codes: codes,
            lot: self.lot(),
            zone: records.time_zone.get(),
        };
        let has_medicine = self.lot.is_some() || self.code.is_some();
        let mut found = match self.patient {
            None if has_medicine && self.criteria.is_empty() => self.across_patients(records, context, kind, filter)?,
            _ if self.after.is_some() => return Err(invalid_parameter("lot-number")),
            _ if kind.is_record() && !self.criteria.is_empty() => {
                records.by_identifier(context, kind, self, filter, &self.paging)?
            }
            Some(patient) => records.about_filtered(context, patient, kind, filter, &self.paging)?,
            // Listing all patients is not allowed.
            None if self.criteria.is_empty() => return Err(invalid_parameter(required_parameter(kind))),
            // A patient may read a medication by ID but may not search for medications. A search would reveal other
            // patients' medications.
            None if kind == FhirResourceType::Medication && context.caller.own_patient().is_some() => {
                return Err(NodeError::new(Code::AccessStaffRole));
            }
            None => records.find(context, kind, &self.criteria, &self.paging)?,
        };
        if self.is_count {
            found.kept.clear();
        }
        Ok(found)
    }

    /// Searches the records of all patients by lot, or the vaccinations by code.
    fn across_patients(
        &self,
        records: &PatientRecordStore,
        context: AccessContext<'_>,
        kind: FhirResourceType,
        filter: RecordFilter<'_>,
    ) -> Result<SearchResults> {
        // Reject a count-only request. This search scans the records page by page, so it never knows the total.
        if self.is_count {
            return Err(invalid_parameter("_count"));
        }
        if self.lot.is_none() && kind != FhirResourceType::Immunization {
            return Err(invalid_parameter("lot-number"));
        }
        records.across_patients(context, kind, filter, self.after, self.paging.most)
    }
}

/// Returns the product code `searched` and all other codes of the same product, since a pack may be scanned by any of
/// them. `searched` may also be the scan of a pack, an ATC code, or several of these with commas between them.
pub fn codes(index: &LedgerIndex<'_>, searched: &str) -> Result<Vec<String>> {
    let (mut codes, mut products, mut atc_codes) = (Vec::new(), Vec::new(), Vec::new());
    for token in Token::all(searched) {
        codes.push(token.code.rsplit(':').next().unwrap_or_default().to_owned());
        products.extend(identifiers::named_products(token.code));
        atc_codes.extend(token.is_atc().then_some(token.code));
    }
    // Older records and those of other systems name only the product.
    if !atc_codes.is_empty() {
        let is_searched = |atc: &str| !atc.is_empty() && atc_codes.iter().any(|code| code.eq_ignore_ascii_case(atc));
        products.extend(
            index.products()?.into_iter().filter(|(_, info)| is_searched(info.atc.trim())).map(|(code, _)| code),
        );
    }
    for named in products {
        codes.push(named.code().to_owned());
        if let Some((product, _)) = index.product(&named)? {
            codes.extend(index.aliases(&product)?.iter().chain([&product]).map(|known| known.code().to_owned()));
        }
    }
    Ok(codes)
}

/// Splits `name:modifier`.
fn split_modifier(name: &str) -> (&str, Option<&str>) {
    name.split_once(':').map_or((name, None), |(name, modifier)| (name, Some(modifier)))
}

/// Parses a patient ID from a parameter value, either `Patient/ID` or the bare ID.
fn patient_in(value: &str) -> Result<ResourceId> {
    let id = reference::parse(value, FhirResourceType::Patient).or_else(|| value.parse().ok());
    id.filter(|id| id.is_patient()).ok_or_else(|| invalid_parameter("patient"))
}

const fn is_identifying(parameter: SearchParameter) -> bool {
    matches!(parameter, SearchParameter::Identifier | SearchParameter::Id)
}

/// Returns the parameter to suggest when a search for `kind` has no criteria.
const fn required_parameter(kind: FhirResourceType) -> &'static str {
    match kind {
        FhirResourceType::Patient | FhirResourceType::Medication => "identifier",
        _ => "patient",
    }
}

fn invalid_parameter(name: &str) -> NodeError {
    NodeError::new(Code::RequestParameter).with("name", name)
}

/// Returns the maximum page size for resources or access log entries.
const fn max_page_size(kind: Option<FhirResourceType>) -> usize {
    if kind.is_some() { 50 } else { 1_000 }
}

const MEDICINE_PARAMETERS: [&str; 4] = ["medication.code", "vaccine-code", "medication.lot-number", "lot-number"];

/// Maximum number of criteria per search. Each parameter is one criterion, except that each word of a name counts
/// separately.
pub(crate) const MAX_CRITERIA: usize = 16;

/// Maximum number of comma-separated values in one parameter.
const MAX_VALUES: usize = 200;

const MAX_SORT_KEYS: usize = 8;
