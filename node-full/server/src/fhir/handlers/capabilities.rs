//! The FHIR capability statement.

use medproof_records::{Kind, Parameter};
use serde_json::{Value, json};

/// Builds the capability statement.
pub(super) fn statement() -> Value {
    let mut resources: Vec<Value> = Kind::ALL.into_iter().map(resource).collect();
    resources.push(json!({
        "type": "AuditEvent",
        "interaction": [{ "code": "search-type" }],
        "searchParam": [search_parameter("patient", "reference")],
    }));
    let together = ["transaction", "batch"].map(|code| json!({ "code": code }));
    json!({
        "resourceType": "CapabilityStatement",
        "status": "active",
        "date": "2026-12-21",
        "kind": "instance",
        "software": { "name": "MedProof", "version": env!("CARGO_PKG_VERSION") },
        "implementation": { "description": "Patients and their records; the ledger holds commitments alone" },
        "fhirVersion": "4.0.1",
        "format": ["json"],
        "rest": [{ "mode": "server", "resource": resources, "interaction": together }],
    })
}

fn resource(kind: Kind) -> Value {
    let interactions = ["create", "read", "vread", "update", "search-type"].map(|code| json!({ "code": code }));
    json!({
        "type": kind.name(),
        "interaction": interactions,
        "versioning": "versioned-update",
        "conditionalCreate": !Parameter::of(kind).is_empty(),
        "searchParam": parameters(kind),
    })
}

/// Returns a resource type's search parameters. Records are searched by patient, or by product code and lot number.
fn parameters(kind: Kind) -> Vec<Value> {
    let records = |code, lot| {
        vec![search_parameter("patient", "reference"), search_parameter(code, "token"), search_parameter(lot, "string")]
    };
    match kind {
        Kind::MedicationDispense => records("medication.code", "medication.lot-number"),
        Kind::Immunization => records("vaccine-code", "lot-number"),
        Kind::Communication => vec![search_parameter("patient", "reference")],
        Kind::Patient | Kind::Medication => {
            let known = Parameter::of(kind).iter();
            known.map(|parameter| search_parameter(parameter.name(), kind_of(*parameter))).collect()
        }
    }
}

fn search_parameter(name: &str, kind: &str) -> Value {
    json!({ "name": name, "type": kind })
}

const fn kind_of(parameter: Parameter) -> &'static str {
    match parameter {
        Parameter::Identifier | Parameter::Gender | Parameter::Id | Parameter::Code | Parameter::LotNumber => "token",
        Parameter::Birthdate => "date",
        _ => "string",
    }
}
