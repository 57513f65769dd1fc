//! Reads the terms of a FHIR `MedicationRequest`, and the quantity with which a dispensing fills one.

mod dosage;
mod elements;
mod frequency;
mod identity;
mod index;
mod limits;
mod staff;
mod upgrade;
mod wording;

pub use identity::{OrderIdentity, OrderUpdates};
pub use index::{DatedFill, Prescription, StaffStop, UnorderedFill};
pub use limits::{Course, FillLimits};

use crate::{
    FhirResource, FhirResourceType, ResourceId,
    coding::{ATC, product_in},
    dispensing_notes::PRESCRIPTION_EXTENSION,
    element::{ScalarElement, expected_format, invalid_element},
    reference,
};
use medproof_basics::{error::Result, messages::Language};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeSet;
use wording::Wording;

/// The terms of one line of a prescription. Dates are FHIR `dateTime` values.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(default)]
#[non_exhaustive]
pub struct MedicationOrder {
    /// The FHIR status.
    pub status: String,
    /// False for a proposal, a plan or an option.
    pub is_order: bool,
    /// Whether it forbids the medicine.
    pub do_not_perform: bool,
    /// Whether it has an extension that may change its meaning.
    pub has_modifier: bool,
    /// The codes of the medicine.
    pub codings: Vec<MedicineCoding>,
    /// The ID of the standalone `Medication` that has the codes.
    pub(crate) medication: Option<String>,
    /// The medicine's name, as the prescriber's system wrote it.
    pub name: Option<String>,
    /// The prescription's number.
    pub number: Option<String>,
    /// Its relations to other lines.
    #[serde(rename = "relations")]
    pub identity: OrderIdentity,
    /// The prescriber's name.
    pub prescriber: Option<String>,
    /// The dosage instructions, worded in English.
    pub dosage: Option<String>,
    /// The same in Chinese.
    pub dosage_zh: Option<String>,
    /// The date on which it was written.
    pub authored: Option<String>,
    /// The start of its validity.
    pub start: Option<String>,
    /// The end of its validity.
    pub end: Option<String>,
    /// The quantity for all fills together.
    pub quantity: Option<f64>,
    /// The quantity's unit for people and as a code, as far as they are given.
    pub units: Vec<String>,
    /// Whether the unit is one of this node's.
    pub has_own_unit: bool,
    /// False if the prescriber forbids another product.
    pub allows_substitution: bool,
    /// Whether the rule about substitutes has an unknown meaning.
    pub is_substitution_unclear: bool,
    /// The limits of one fill, if there are several.
    pub fill_limits: Option<FillLimits>,
    /// The time of each dosage.
    pub courses: Vec<Course>,
    /// Whether it is an order for a patient on a ward.
    pub is_inpatient: bool,
    /// Whether it is a second-hand record of a prescription.
    pub is_reported: bool,
    /// An element that may restrict it, and cannot be evaluated.
    pub unread: Option<String>,
    /// The elements that staff should see, each with its English and Chinese text.
    pub remarks: Vec<(String, [String; 2])>,
}

/// One code of a prescribed medicine.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[non_exhaustive]
pub struct MedicineCoding {
    /// The code system, which may be empty.
    pub system: String,
    /// The code.
    pub code: String,
}

/// A quantity that was dispensed under a prescription.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[expect(clippy::exhaustive_structs, reason = "a quantity of a product")]
pub struct Fill {
    /// The product, as a GTIN or as `scheme:code`.
    pub product: Option<String>,
    /// The number.
    pub value: f64,
    /// The unit as the record states it. Empty if the record has no quantity.
    pub unit: String,
    /// The base units in a full pack, if they are known for the batch.
    pub pack_size: Option<u16>,
}

impl MedicineCoding {
    /// Returns the product, as a GTIN or as `scheme:code`, if this is a code that is printed on packs.
    pub fn product(&self) -> Option<String> {
        product_in(&self.system, &self.code)
    }
}

impl MedicationOrder {
    pub(crate) fn new(request: &FhirResource) -> Self {
        let text = |path: &str| request.value(path).map(|value| value.trim().to_owned());
        let repeats: u32 = request.parsed(REPEATS).unwrap_or(0);
        let json: Value = serde_json::from_str(request.text()).unwrap_or_default();
        let directions = |wording: Wording| Some(wording.directions(json.get("dosageInstruction")?));
        let [dosage, dosage_zh] = WORDINGS.map(|wording| directions(wording).filter(|text| !text.is_empty()));
        let fills = limits::fills(&json);
        let courses = limits::courses(&json);
        let unread =
            fills.err().or_else(|| courses.as_ref().err().copied()).or_else(|| json.is_null().then_some("JSON"));
        let fill_limits = fills.unwrap_or_default();
        let total = |each: f64| each.mul_add(repeats.into(), fill_limits.map_or(each, |it| it.first)).max(each);
        let allows_substitution = limits::allows_substitution(&json);
        let mut order = Self {
            status: text("status").unwrap_or_default(),
            is_order: request.value("intent").is_some_and(|intent| intent.ends_with("order")),
            do_not_perform: request.parsed("doNotPerform").unwrap_or(false),
            has_modifier: request.elements().any(|element| element.path.contains("modifierExtension")),
            codings: Vec::new(),
            medication: request.medicine().map(|id| id.to_string()),
            name: text("medicationReference.display"),
            number: text("groupIdentifier.value").or_else(|| text("identifier[0].value")),
            identity: OrderIdentity::new(request, &json),
            prescriber: text("requester.display"),
            dosage,
            dosage_zh,
            authored: text("authoredOn"),
            start: text("dispenseRequest.validityPeriod.start"),
            end: text("dispenseRequest.validityPeriod.end"),
            quantity: request.parsed(QUANTITY).map(total),
            units: ["unit", "code"]
                .iter()
                .filter_map(|name| text(&format!("dispenseRequest.quantity.{name}")))
                .collect(),
            has_own_unit: request.value("dispenseRequest.quantity.system") == Some(UNIT_SYSTEM),
            allows_substitution: allows_substitution.unwrap_or(true),
            is_substitution_unclear: allows_substitution.is_none(),
            fill_limits,
            courses: courses.unwrap_or_default(),
            is_inpatient: request.elements().any(|it| it.path.starts_with("category") && it.value == "inpatient"),
            is_reported: request.parsed("reportedBoolean").unwrap_or_else(|| json.get("reportedReference").is_some()),
            unread: elements::first_unread(request).or_else(|| unread.map(Into::into)),
            remarks: elements::shown().filter_map(|path| remark(&json, path)).collect(),
        };
        order.read_medicine(request, &request.contained_code().unwrap_or_else(|| "medicationCodeableConcept".into()));
        order
    }

    /// Returns true if its sender has ended it for good.
    pub fn has_ended(&self) -> bool {
        matches!(self.status.as_str(), "stopped" | "cancelled" | "completed" | "entered-in-error")
    }

    /// Returns true if both name their medicine by the same code. An ATC code covers many medicines.
    pub fn has_code_of(&self, other: &Self) -> bool {
        self.codings.iter().any(|own| own.system != ATC && other.codings.iter().any(|other| other.code == own.code))
    }

    /// Takes the codes and the name from the `CodeableConcept` at `path`.
    pub(crate) fn read_medicine(&mut self, resource: &FhirResource, path: &str) {
        let list = format!("{path}.coding[");
        for element in resource.elements().filter(|element| element.path.starts_with(&list)) {
            let Some(coding) = element.path.strip_suffix("].code").filter(|it| it.rfind('[') == Some(list.len() - 1))
            else {
                continue;
            };
            let system = resource.value(&format!("{coding}].system")).unwrap_or_default().trim().to_owned();
            self.codings.push(MedicineCoding { system, code: element.value.trim().to_owned() });
        }
        let name = resource.value(&format!("{path}.text")).or_else(|| resource.value(&format!("{list}0].display")));
        self.name = name.map(str::to_owned).or(self.name.take());
        let Some(medication) = path.strip_suffix("code") else { return };
        let restriction = resource.elements().find_map(|element| {
            let name = element.path.strip_prefix(medication)?;
            let restricts = name == "batch.lotNumber"
                || name.contains("modifierExtension")
                || (name == "status" && element.value != "active");
            restricts.then(|| format!("Medication.{name}"))
        });
        self.unread = self.unread.take().or(restriction);
    }
}

impl FhirResource {
    /// Returns the references to the prescriptions that a dispensing or vaccination fills.
    pub(crate) fn prescription_references(&self) -> impl Iterator<Item = &str> {
        let is_listed = |path: &str| path.starts_with("authorizingPrescription") && path.ends_with(".reference");
        let listed = self.elements().filter(move |element| is_listed(&element.path)).map(|element| &*element.value);
        let extensions = self.extensions(PRESCRIPTION_EXTENSION);
        listed.chain(extensions.filter_map(|path| self.value(&format!("{path}.valueReference.reference"))))
    }

    /// Returns the IDs among [`Self::prescription_references`].
    pub(crate) fn prescription_ids(&self) -> BTreeSet<ResourceId> {
        let references = self.prescription_references();
        references.filter_map(|text| reference::parse(text, FhirResourceType::MedicationRequest)).collect()
    }

    /// Returns the quantity that the patient has according to this record.
    pub(crate) fn fill(&self, pack_size: Option<u16>) -> Option<Fill> {
        let element = if self.kind() == FhirResourceType::Immunization { "doseQuantity" } else { "quantity" };
        let value = self.parsed(&format!("{element}.value")).filter(|value| (0.0..=MAX_QUANTITY).contains(value));
        let unit = self.value(&format!("{element}.unit")).or_else(|| self.value(&format!("{element}.code")));
        let is_pending = self.value("status").is_some_and(|status| NOT_HANDED_OVER.contains(&status));
        (self.was_given() && !is_pending).then(|| Fill {
            product: self.medicine_codings().find_map(|(system, code)| product_in(system, code)),
            value: value.unwrap_or(1.0),
            unit: unit.filter(|_| value.is_some()).unwrap_or_default().trim().to_owned(),
            pack_size,
        })
    }

    /// Returns the path of the code of the contained `Medication` that a request refers to. Other contained ones are
    /// its ingredients.
    fn contained_code(&self) -> Option<String> {
        let id = self.value("medicationReference.reference")?.strip_prefix('#')?;
        let ids = self.elements().filter(|element| element.value == id && element.path.starts_with("contained["));
        let path = ids.filter_map(|element| element.path.strip_suffix(".id")).find(|path| !path.contains('.'))?;
        Some(format!("{path}.code"))
    }
}

fn remark(request: &Value, path: String) -> Option<(String, [String; 2])> {
    let value = path.split('.').try_fold(request, |parent, name| parent.get(name)).filter(|it| *it != "routine")?;
    Some((path, WORDINGS.map(|wording| wording.remark(value))))
}

/// Refuses a misspelled or malformed limit of a `MedicationRequest`, which the check would otherwise overlook.
pub(crate) fn check_element(ScalarElement { path, value, is_text }: &ScalarElement) -> Result {
    if path == QUANTITY && !value.parse().is_ok_and(|value: f64| value > 0.0 && value <= MAX_QUANTITY) {
        return Err(expected_format(path, "0 < x ≤ 1000000000"));
    }
    if path == REPEATS && (*is_text || value.parse::<u16>().is_err()) {
        return Err(expected_format(path, "0, 1, 2 …"));
    }
    let is_under =
        |start: &str| path.strip_prefix(start).is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']));
    let Some((parent, children)) = LIMITS.iter().find(|(parent, _)| is_under(parent)) else { return Ok(()) };
    let child = path.get(parent.len()..).and_then(|rest| rest.strip_prefix('.')).unwrap_or_default();
    let is_known = |name: &str| child == name || (name.ends_with(['.', '[']) && child.starts_with(name));
    let is_valid =
        child.starts_with('_') || children.split(' ').chain(["id", "extension[", "modifierExtension["]).any(is_known);
    if is_valid { Ok(()) } else { Err(invalid_element(path)) }
}

/// The code system of this node's units, such as `tablet` and `pack`.
pub const UNIT_SYSTEM: &str = "urn:medproof:unit";

/// The identifier system of the numbers on prescriptions from paper.
pub const PAPER_SYSTEM: &str = "urn:medproof:paper-prescription";

/// Statuses of a dispensing that uses up no prescription. A recall still lists its patient.
const NOT_HANDED_OVER: [&str; 4] = ["preparation", "in-progress", "on-hold", "stopped"];
const WORDINGS: [Wording; 2] = [Wording(Language::English), Wording(Language::Chinese)];

const QUANTITY: &str = "dispenseRequest.quantity.value";
const REPEATS: &str = "dispenseRequest.numberOfRepeatsAllowed";
const MAX_QUANTITY: f64 = 1e9;

/// The elements that limit a prescription, innermost first, with their children. A complex child ends in a full stop.
const LIMITS: [(&str, &str); 5] = [
    ("dispenseRequest.quantity", "value unit system code"),
    ("dispenseRequest.validityPeriod", "start end"),
    ("dispenseRequest", "initialFill. dispenseInterval. numberOfRepeatsAllowed expectedSupplyDuration. performer."),
    ("substitution", "allowedBoolean allowedCodeableConcept. reason."),
    ("medicationCodeableConcept", "coding[ text"),
];
