//! Tests conditional creates, conditional references and the case of identifiers.

use crate::{
    fhir::{entry, transaction},
    patient_merge::merge_parameters,
    patients::{WardFixture, dispense, patient},
};
use serde_json::{Value, json};

/// Builds a resource of `kind` with the identifier `urn:his|number`. A record is about `subject`.
pub(crate) fn resource(kind: &str, number: &str, subject: &str) -> Value {
    let subject = json!({ "reference": subject });
    let mut resource = match kind {
        "MedicationDispense" => {
            json!({ "status": "completed", "subject": subject, "medicationCodeableConcept": { "text": "Example" } })
        }
        "Immunization" => json!({
            "status": "completed", "patient": subject, "vaccineCode": { "text": "Example" }, "occurrenceString": "2020",
        }),
        "Communication" => json!({ "status": "completed", "subject": subject }),
        _ => json!({}),
    };
    resource["resourceType"] = kind.into();
    resource["identifier"] = json!([{ "system": "urn:his", "value": number }]);
    resource
}

/// Sends a conditional create. Returns the status, and the resource's ID or the error code.
async fn create_unless(ward: &WardFixture, condition: &str, resource: &Value) -> (u16, String) {
    let path = format!("/fhir/{}", resource["resourceType"].as_str().unwrap());
    let headers = [("authorization", ward.nurse.as_str()), ("if-none-exist", condition)];
    let response = ward.server.call_with("POST", &path, &headers, &resource.to_string()).await;
    let id = response.headers.get("location").and_then(|location| location.to_str().ok()?.split('/').nth(3));
    (response.status.as_u16(), id.map_or_else(|| response.code(), str::to_owned))
}

#[tokio::test(flavor = "multi_thread")]
async fn every_type_is_created_once_per_identifier_in_its_own_case() {
    let mut ward = WardFixture::new().await;
    let subject = format!("Patient/{}", ward.create("Patient", &patient("Example", "1")).await);
    for kind in ["Patient", "Medication", "MedicationDispense", "Immunization", "Communication"] {
        let lower = ward.create(kind, &resource(kind, "ab?12", &subject)).await;
        // The index is rebuilt from the stored resources.
        ward = ward.restarted().await;
        let upper = resource(kind, "AB?12", &subject);
        let (status, id) = create_unless(&ward, "identifier=urn:his|AB?12", &upper).await;
        assert_eq!(status, 201, "{kind}: {id}");
        for (condition, expected) in [
            ("identifier=urn:his|AB?12".to_owned(), &id),
            (format!("http://node/fhir/{kind}?identifier=AB%3F12"), &id),
            ("identifier=urn:his|ab?12".to_owned(), &lower),
        ] {
            assert_eq!(create_unless(&ward, &condition, &upper).await, (200, expected.clone()), "{kind} {condition}");
        }
        for (token, total) in [("AB%3F12", 1), ("Ab%3F12", 0), ("urn:his%7C", 2)] {
            assert_eq!(ward.total(&format!("/fhir/{kind}?identifier={token}")).await, total, "{kind} {token}");
        }
    }
    assert_eq!(ward.total("/fhir/Patient?identifier-ignore-case=Ab%3F12").await, 2);
    let similar = ward.post("/fhir/Patient", &resource("Patient", "Ab?12", "")).await;
    assert_eq!(similar.headers["medproof-warning"], "duplicate-identifier");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_loose_condition_never_matches_another_patient() {
    let ward = WardFixture::new().await;
    let known = ward.create("Patient", &patient("Lindqvist", "ab12")).await;
    let new = patient("Lind", "8");
    for condition in [
        "identifier=urn:ward|",
        "identifier-ignore-case=AB12",
        "family:contains=lind",
        "gender=female",
        "Medication?identifier=ab12",
    ] {
        assert_eq!(create_unless(&ward, condition, &new).await, (400, "request.parameter".into()), "{condition}");
    }
    assert_eq!(create_unless(&ward, "family=Lind&given=Ada", &new).await.0, 201);
    assert_eq!(create_unless(&ward, "family=lindqvist&given=Ada", &new).await, (200, known));
}

#[tokio::test(flavor = "multi_thread")]
async fn record_conditions_follow_corrections_and_merges() {
    let ward = WardFixture::new().await;
    let ada = ward.create("Patient", &patient("Example", "1")).await;
    let eve = ward.create("Patient", &patient("Sample", "2")).await;
    let vaccine = |number, patient| resource("Immunization", number, &format!("Patient/{patient}"));
    let (_, id) = create_unless(&ward, "identifier=V1", &vaccine("V1", &ada)).await;
    assert_eq!(create_unless(&ward, "identifier=V1", &vaccine("V1", &eve)).await, (400, "record.patient".into()));
    for condition in [format!("patient={ada}"), "identifier=V1&lot-number=L1".into(), "identifier=V1&date=2020".into()]
    {
        assert_eq!(create_unless(&ward, &condition, &vaccine("V1", &ada)).await.1, "request.parameter", "{condition}");
    }
    assert_eq!(create_unless(&ward, &format!("identifier=V1&patient={eve}"), &vaccine("V1", &eve)).await.0, 201);
    assert_eq!(create_unless(&ward, "identifier=V1", &vaccine("V1", &ada)).await, (412, "record.several".into()));

    assert_eq!(ward.put(&format!("/fhir/Immunization/{id}"), "W/\"1\"", &vaccine("V2", &ada)).await.status, 200);
    assert_eq!(ward.total(&format!("/fhir/Immunization?identifier=V1&patient={ada}")).await, 0);
    assert_eq!(ward.post("/fhir/Patient/$merge", &merge_parameters(&ada, &eve)).await.status, 200);
    assert_eq!(create_unless(&ward, "identifier=V2", &vaccine("V2", &eve)).await, (200, id));
}

#[tokio::test(flavor = "multi_thread")]
async fn conditional_references_resolve_to_exactly_one_resource() {
    let ward = WardFixture::new().await;
    let ada = format!("Patient/{}", ward.create("Patient", &patient("Example", "7a")).await);
    let eve = format!("Patient/{}", ward.create("Patient", &resource("Patient", "7a", "")).await);
    ward.create("Immunization", &resource("Immunization", "other", &eve)).await;
    let mut note = resource("Communication", "C1", "Patient?identifier=urn:ward|7a");
    let (mut written, mut expected) = (Vec::new(), Vec::new());
    for kind in ["Medication", "MedicationDispense", "Immunization", "Communication"] {
        written.push(json!({ "reference": format!("{kind}?identifier=urn:his%7CX") }));
        expected
            .push(json!({ "reference": format!("{kind}/{}", ward.create(kind, &resource(kind, "X", &ada)).await) }));
    }
    note["about"] = written.into();
    note["sender"] = json!({ "reference": "Practitioner?identifier=9" });
    let ward = ward.restarted().await;
    let mut bundle = transaction(&[entry("", note.clone())]);
    for kind in ["transaction", "batch"] {
        bundle["type"] = kind.into();
        assert_eq!(ward.post("/fhir", &bundle).await.json()["entry"][0]["response"]["status"], "201 Created");
    }
    ward.create("Communication", &note).await;
    let found = ward.get("/fhir/Communication?identifier=C1").await.json();
    for at in 0..3 {
        let stored = &found["entry"][at]["resource"];
        assert_eq!((&stored["subject"]["reference"], &stored["about"]), (&json!(ada), &json!(expected)));
        assert_eq!(stored["sender"], note["sender"]);
    }

    for (reference, status, code) in [
        ("Patient?identifier=urn:ward|7A", 400, "record.reference"),
        ("Patient?identifier=7a", 412, "record.ambiguous"),
        ("Patient?identifier=urn:ward|", 400, "request.parameter"),
        ("Patient?family=Example", 400, "request.parameter"),
    ] {
        let mut record = dispense("x");
        record["subject"]["reference"] = reference.into();
        let refused = ward.post("/fhir", &transaction(&[entry("", record)])).await;
        assert_eq!((refused.status.as_u16(), refused.code().as_str()), (status, code), "{reference}");
        assert!(refused.text().contains("entry[0].resource.subject.reference"), "{}", refused.text());
    }
    note["about"] = json!([{ "reference": "Immunization?identifier=other" }]);
    assert_eq!(ward.post("/fhir/Communication", &note).await.code(), "record.patient");
}
