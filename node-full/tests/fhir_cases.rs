//! FHIR documents and requests from public bug reports, with their expected outcomes.

use crate::{
    patients::{WardFixture, patient},
    test_node::TestResponse,
};
use medproof_server::access::{PurposeOfUse, StaffRole};
use medproof_tests::{report, suites};
use serde_json::{Value, json};
use std::{fs, path::Path};

/// The test documents. Each entry has a file name prefix, the resource type, the expected status, and text expected in
/// the response.
const DOCUMENTS: [(&str, &str, u16, &str); 22] = [
    ("f01-", "", 200, "transaction-response"),
    ("f02-", "Patient", 201, "Berg779"),
    ("f03-", "Patient", 201, "欧阳"),
    ("f03b-", "Patient", 201, "赵小明"),
    ("f04-", "Patient", 400, "telecom[0].value"),
    ("f05-", "Patient", 400, "birthDate (YYYY-MM-DD"),
    ("f05b-", "Patient", 400, "birthDate (YYYY-MM-DD"),
    ("f05d-", "Patient", 400, "birthDate (YYYY-MM-DD"),
    ("f06-", "Patient", 201, "Einname"),
    ("f07-", "Patient", 400, "gender (male | female"),
    ("f08-", "Patient", 201, "Muster"),
    ("f09-", "Immunization", 400, "expirationDate (YYYY-MM-DD"),
    ("f10b-", "Medication", 201, "L1"),
    ("f10-", "MedicationDispense", 201, "Medication/"),
    ("f11-", "MedicationDispense", 201, "Amoxicillin"),
    ("f13-", "MedicationDispense", 400, "subject.reference (Patient/ID)"),
    ("f14-", "Patient", 415, "request.media-type"),
    ("f15-", "Immunization", 400, "(YYYY-MM-DD"),
    ("q04-", "", 200, "09504000059101"),
    ("q08-", "", 400, "meta.versionId"),
    ("q09-", "", 201, "Lovelace"),
    ("q10-", "", 201, "event"),
];

/// The file name prefixes of search requests, each with the number of results expected among `DOCUMENTS`.
const SEARCHES: [(&str, u64); 3] = [("q06-", 1), ("q07-", 1), ("q12-", 1)];

/// Name searches and the patient that each should find.
const NAME_SEARCHES: [(&str, &str); 6] = [
    ("name=ouyang", "欧阳丽华"),
    ("name=oylh", "欧阳丽华"),
    ("name=%E5%B0%8F%E6%98%8E", "赵小明"),
    ("name=zxm", "赵小明"),
    ("name=zhaoxiaoming", "赵小明"),
    ("given=xiaoming", "赵小明"),
];

#[tokio::test(flavor = "multi_thread")]
async fn bug_report_cases_have_the_expected_outcome() {
    let Some(folder) = suites::find("../cases/documents") else { return };
    let ward = WardFixture::new().await;
    let patient_id = ward.create("Patient", &patient("Known", "1")).await;
    let mut medicine = String::new();
    for (prefix, kind, status, expected_text) in DOCUMENTS {
        let text = read(&folder, prefix);
        let text = text.replace("/PATIENT\"", &format!("/{patient_id}\"")).replace("Medication/med-1", &medicine);
        let response = send(&ward, prefix, kind, &text, &patient_id).await;
        assert_eq!(response.status.as_u16(), status, "{prefix}: {}", response.text());
        assert!(response.text().contains(expected_text), "{prefix}: {}", response.text());
        if prefix == "f10b-" {
            medicine = format!("Medication/{}", response.json()["id"].as_str().expect("a name"));
        }
    }
    for (prefix, total) in SEARCHES {
        let call = read(&folder, prefix);
        let path = call.split_whitespace().nth(1).expect("a path").replace('|', "%7C");
        assert_eq!(ward.total(&path).await, total, "{prefix}");
    }
    for (query, name) in NAME_SEARCHES {
        let found = ward.get(&format!("/fhir/Patient?{query}")).await.json();
        assert_eq!((&found["total"], &found["entry"][0]["resource"]["name"][0]["text"]), (&1.into(), &json!(name)));
    }
    let dispensed = ward.get("/fhir/MedicationDispense?medication.lot-number=L1").await.json();
    assert_eq!(dispensed["entry"].as_array().map(Vec::len), Some(1), "the recall finds the patient");
    report::ran("fhir", DOCUMENTS.len() + SEARCHES.len());
    let others = fs::read_dir(&folder).expect("the folder").filter_map(Result::ok).map(|file| file.file_name());
    let known = |name: &str| {
        let starts = DOCUMENTS.iter().map(|case| case.0).chain(SEARCHES.iter().map(|case| case.0));
        starts.into_iter().any(|prefix| name.starts_with(prefix))
    };
    // Check only the FHIR documents, whose file names start with `f`. Other tests cover the EPCIS documents and the
    // lists.
    let is_fhir = |name: &str| name.starts_with('f');
    let unknown: Vec<_> =
        others.filter_map(|name| name.into_string().ok()).filter(|name| is_fhir(name) && !known(name)).collect();
    assert_eq!(unknown, [""; 0], "each document has its outcome here");
}

async fn send(ward: &WardFixture, prefix: &str, kind: &str, text: &str, patient: &str) -> TestResponse {
    let qa = ward.server.token(&[StaffRole::Qa], PurposeOfUse::Hoperat);
    let document = |family: &str| patient_document(family, patient);
    match prefix {
        "q04-" => {
            let codes = text.split_whitespace().nth(2).expect("codes");
            ward.server.call("POST", "/v1/packs/verify", Some(&ward.nurse), codes).await
        }
        "q08-" => {
            let path = format!("/fhir/Patient/{patient}");
            ward.server.call("PUT", &path, Some(&ward.nurse), &document("Other").to_string()).await
        }
        "q09-" => {
            let headers = [("authorization", ward.nurse.as_str()), ("prefer", "return=representation")];
            ward.server.call_with("POST", "/fhir/Patient", &headers, &document("Lovelace").to_string()).await
        }
        "q10-" => {
            let medicine = json!({
                "product": "9504000059118", "name_zh": "胰岛素", "name_en": "Insulin", "holder": "Maker",
                "form": "injection", "strength": "100 IU/ml", "pack_size": "10 ml",
            });
            assert!(text.contains("9504000059118"));
            ward.server.call("POST", "/v1/medicines", Some(&qa), &medicine.to_string()).await
        }
        _ => {
            let media_type = if prefix == "f14-" { "application/fhir+xml" } else { "application/fhir+json" };
            let headers = [
                ("authorization", ward.nurse.as_str()),
                ("content-type", media_type),
                ("accept", "application/fhir+json"),
                ("host", "127.0.0.1:7520"),
            ];
            let path = format!("/fhir/{kind}");
            ward.server.call_bytes("POST", &path, &headers, text.as_bytes().to_vec()).await
        }
    }
}

fn patient_document(family: &str, id: &str) -> Value {
    json!({ "resourceType": "Patient", "id": id, "name": [{ "family": family }] })
}

fn read(folder: &Path, prefix: &str) -> String {
    let mut files = fs::read_dir(folder).expect("the folder").filter_map(Result::ok);
    let file = files.find(|file| file.file_name().to_string_lossy().starts_with(prefix)).expect(prefix);
    fs::read_to_string(file.path()).expect(prefix)
}
