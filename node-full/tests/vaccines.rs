//! Tests the `Immunization` that dispensing a vaccine writes.

use crate::ward::{VACCINE, Ward, ok, pack};
use medproof_records::{FhirResource, FhirResourceType};
use medproof_tests::calendar;
use serde_json::json;

#[tokio::test(flavor = "multi_thread")]
async fn a_vaccination_is_one_record_until_it_is_undone() {
    let ward = Ward::new().await;
    let patient = ward.patient("Example").await;
    let recalled = format!("Immunization?vaccine-code={VACCINE}&lot-number=V1");
    for (key, amount) in [("mistake", None), ("returned", Some(1))] {
        let given = ok(&ward.dispense(key, "A", &patient).await);
        assert_eq!(given["record_type"], "Immunization");
        let path = format!("/fhir/Immunization/{}", given["record"].as_str().unwrap());
        let record = ward.get(&path).await;
        FhirResource::read(FhirResourceType::Immunization, &record.to_string()).expect("valid");
        assert_eq!([&record["status"], &record["lotNumber"]], ["completed", "V1"]);
        assert_eq!(record["expirationDate"], calendar::expiry_date());
        assert_eq!(record["manufacturer"]["display"], "Example Biologics");
        assert_eq!(ward.search(&recalled).await, [record]);
        assert!(ward.search("MedicationDispense?medication.lot-number=V1").await.is_empty());
        let undo = json!({ "code": pack("A"), "dispensing": given["id"], "amount": amount });
        ok(&ward.post("/v1/dispensings/undo", undo).await);
        assert_eq!(ward.get(&path).await["status"], "entered-in-error");
        assert!(ward.search(&recalled).await.is_empty());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn vaccinations_are_found_by_code_lot_status_and_date() {
    const GS1: &str = "https://id.gs1.org/01";
    const HL7: &str = "https://www.gs1.org/gtin";
    const OTHER: &str = "09504000059118";
    let ward = Ward::new().await;
    let (ada, eve) = (ward.patient("Ada").await, ward.patient("Eve").await);
    for (name, patient, system, code, lot, status, date) in [
        ("a", &ada, GS1, VACCINE, Some("V1"), "completed", "2020-03-01T07:30:00+08:00"),
        ("b", &ada, HL7, OTHER, Some("V1"), "completed", "2021-05-02"),
        ("c", &ada, HL7, VACCINE, Some("V2"), "not-done", "2022"),
        ("d", &eve, HL7, VACCINE, None, "completed", "2020-03-01"),
        ("e", &eve, "urn:medproof:product:3", "8123456", None, "completed", "2020-03-02"),
        ("f", &eve, "http://www.whocc.no/atc", "J07BB02", None, "completed", "2020-03-03"),
    ] {
        let mut record = json!({
            "resourceType": "Immunization", "identifier": [{ "value": name }], "status": status,
            "vaccineCode": { "coding": [{ "system": system, "code": code }] },
            "patient": { "reference": format!("Patient/{patient}") }, "occurrenceDateTime": date,
        });
        record.as_object_mut().unwrap().extend(lot.map(|lot| ("lotNumber".to_owned(), lot.into())));
        assert_eq!(ward.post("/fhir/Immunization", record).await.status, 201);
    }
    let names = async |query: &str| {
        let (mut names, mut next) = (Vec::new(), Some(format!("/fhir/Immunization?{query}&_count=2")));
        while let Some(path) = next {
            let page = ward.get(&path).await;
            let entries = page["entry"].as_array().into_iter().flatten();
            names.extend(entries.filter_map(|it| Some(it["resource"]["identifier"][0]["value"].as_str()?.to_owned())));
            let link = page["link"].as_array().into_iter().flatten().find(|link| link["relation"] == "next");
            next = link.map(|link| format!("/fhir/{}", link["url"].as_str().unwrap().split_once("/fhir/").unwrap().1));
        }
        names.sort();
        names.concat()
    };
    for (query, expected) in [
        (format!("vaccine-code={VACCINE}"), "acd"),
        (format!("vaccine-code={GS1}%7C{VACCINE}&status=completed"), "ad"),
        (format!("vaccine-code={HL7}%7C{VACCINE}&lot-number=V1"), "a"),
        (format!("vaccine-code={VACCINE}&lot-number=V2"), ""),
        (format!("vaccine-code={VACCINE}&lot-number=V2&status=not-done"), "c"),
        (format!("vaccine-code=8123456,{OTHER}"), "be"),
        ("vaccine-code=http://www.whocc.no/atc%7CJ07BB02".into(), "acdf"),
        ("vaccine-code=J07BB02&lot-number=V1".into(), "a"),
        ("vaccine-code=http://snomed.info/sct%7CJ07BB02".into(), ""),
        (format!("patient={ada}&vaccine-code={VACCINE}"), "ac"),
        (format!("patient={ada}&vaccine-code={VACCINE}&lot-number=v1"), "a"),
        (format!("patient={ada}&lot-number=OTHER"), ""),
        (format!("patient={ada}&status=not-done"), "c"),
        (format!("patient={ada}&status:not=not-done"), "ab"),
        (format!("patient={ada}&date=lt2000"), ""),
        (format!("patient={ada}&date=2020-03-01"), "a"),
        (format!("patient={ada}&date=ge2021&date=lt2022"), "b"),
        (format!("patient={ada}&date=lt2020-03-01T08:00:00%2B08:00"), "a"),
        ("identifier=a&status=not-done".into(), ""),
    ] {
        assert_eq!(names(&query).await, expected, "{query}");
    }
    assert_eq!(ward.get(&format!("/fhir/Immunization?patient={ada}&status=completed&_count=0")).await["total"], 2);
    for query in ["date=soon", "status=", "vaccine-code:text=flu", "lot-number="] {
        let path = format!("/fhir/Immunization?patient={ada}&{query}");
        assert_eq!(ward.0.call("GET", &path, Some(&ward.token()), "").await.code(), "request.parameter", "{query}");
    }
    let medicine = json!({ "resourceType": "Medication", "code": { "coding": [{ "system": GS1, "code": VACCINE }] } });
    assert_eq!(ward.post("/fhir/Medication", medicine).await.status, 201);
    assert_eq!(ward.search(&format!("Medication?code={HL7}%7C{VACCINE}")).await.len(), 1);
}
