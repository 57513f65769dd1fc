//! The FHIR capability statement.

use medproof_records::{FhirResourceType, SearchParameter};
use serde_json::{Value, json};

/// Builds the capability statement.
pub(super) fn statement() -> Value {
    let mut resources: Vec<Value> = FhirResourceType::ALL.into_iter().map(resource).collect();
    resources.push(json!({
        "type": "AuditEvent",
        "interaction": [{ "code": "search-type" }],
        "searchParam": [search_parameter("patient", "reference")],
    }));
    let system_interactions = ["transaction", "batch"].map(|code| json!({ "code": code }));
    json!({
        "resourceType": "CapabilityStatement",
        "status": "active",
        "date": "2026-12-29",
        "kind": "instance",
        "software": { "name": "MedProof", "version": env!("CARGO_PKG_VERSION") },
        "implementation": { "description": "Patients and their records; the ledger holds commitments alone" },
        "fhirVersion": "4.0.1",
        "format": ["json"],
        "rest": [{ "mode": "server", "resource": resources, "interaction": system_interactions }],
    })
}

fn resource(kind: FhirResourceType) -> Value {
    let interactions = ["create", "read", "vread", "update", "search-type"].map(|code| json!({ "code": code }));
    json!({
        "type": kind.name(),
        "interaction": interactions,
        "versioning": "versioned-update",
        "conditionalCreate": true,
        "searchParam": parameters(kind),
    })
}

/// Returns a resource type's search parameters. Records are also searched by patient, status, date, code and lot number.
fn parameters(kind: FhirResourceType) -> Vec<Value> {
    const PATIENT: (&str, &str) = ("patient", "reference");
    const STATUS: (&str, &str) = ("status", "token");
    let unindexed: &[(&str, &str)] = match kind {
        FhirResourceType::MedicationDispense => &[
            PATIENT,
            ("medication.code", "token"),
            ("medication.lot-number", "string"),
            STATUS,
            ("whenhandedover", "date"),
            ("prescription", "reference"),
        ],
        FhirResourceType::Immunization => {
            &[PATIENT, ("vaccine-code", "token"), ("lot-number", "string"), STATUS, ("date", "date")]
        }
        FhirResourceType::Communication => &[PATIENT, STATUS, ("sent", "date")],
        FhirResourceType::MedicationRequest => &[PATIENT, ("code", "token"), STATUS, ("authoredon", "date")],
        FhirResourceType::Patient | FhirResourceType::Medication => &[],
    };
    let indexed = SearchParameter::of(kind).iter().map(|parameter| (parameter.name(), parameter_type(*parameter)));
    unindexed.iter().copied().chain(indexed).map(|(name, kind)| search_parameter(name, kind)).collect()
}

fn search_parameter(name: &str, kind: &str) -> Value {
    json!({ "name": name, "type": kind })
}

const fn parameter_type(parameter: SearchParameter) -> &'static str {
    match parameter {
        SearchParameter::Identifier
        | SearchParameter::IdentifierIgnoreCase
        | SearchParameter::Gender
        | SearchParameter::Phone
        | SearchParameter::Id
        | SearchParameter::Code
        | SearchParameter::LotNumber => "token",
        SearchParameter::Birthdate => "date",
        SearchParameter::Link => "reference",
        _ => "string",
    }
}
