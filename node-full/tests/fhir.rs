//! Tests how third-party FHIR clients search, write and reference resources.

use crate::patients::{WardFixture, dispense, link, patient};
use axum::http::StatusCode;
use serde_json::{Value, json};

fn patient_named(family: &str, given: &str, born: &str) -> Value {
    json!({ "resourceType": "Patient", "name": [{ "family": family, "given": [given] }], "birthDate": born })
}

/// Returns the family names that a search finds, in order.
async fn families(ward: &WardFixture, query: &str) -> Vec<String> {
    let bundle = ward.get(&format!("/fhir/Patient?{query}")).await.json();
    let entries = bundle["entry"].as_array().cloned().unwrap_or_default();
    entries.iter().map(|entry| entry["resource"]["name"][0]["family"].as_str().unwrap_or("-").to_owned()).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn search_finds_a_telephone_number_in_any_notation() {
    let ward = WardFixture::new().await;
    for (family, system, value) in [
        ("Li", "phone", "+86 138-0013-8000"),
        ("Wu", "phone", "(010) 5550 0199"),
        ("Xu", "email", "13800138000@example.org"),
    ] {
        let mut patient = patient_named(family, "Ada", "1950");
        patient["telecom"] = json!([{ "system": system, "value": value }]);
        ward.create("Patient", &patient).await;
    }
    for (number, expected) in [
        ("13800138000", &["Li"][..]),
        ("%2B86%20138%200013%208000", &["Li"]),
        ("8000", &["Li"]),
        ("010-55500199", &["Wu"]),
        ("138", &[]),
        ("13800138001", &[]),
    ] {
        assert_eq!(families(&ward, &format!("phone={number}")).await, expected, "{number}");
    }
    assert_eq!(ward.get("/fhir/Patient?phone=none").await.status, StatusCode::BAD_REQUEST);
}

#[tokio::test(flavor = "multi_thread")]
async fn search_matches_name_spellings_and_sorts() {
    let ward = WardFixture::new().await;
    for (family, given, born) in [
        ("Müller", "Zoë", "1950-03-01"),
        ("Muller", "Ada", "1961"),
        ("欧阳", "丽华", "1972-05"),
        ("赵", "小明", "1950"),
    ] {
        ward.create("Patient", &patient_named(family, given, born)).await;
    }
    for (query, expected) in [
        ("name=muller&_sort=given", &["Muller", "Müller"][..]),
        ("name=M%C3%BCLL&_sort=-given", &["Müller", "Muller"]),
        ("name=mueller", &["Müller"]),
        ("family:exact=Muller", &["Muller"]),
        ("family:exact=muller", &[]),
        ("family:contains=ULL&_sort=birthdate", &["Müller", "Muller"]),
        ("name=ouyang", &["欧阳"]),
        ("family=ouyang", &["欧阳"]),
        ("name=lihua%20ouyang", &["欧阳"]),
        ("name=%E5%B0%8F%E6%98%8E", &["赵"]),
        ("given=xiaoming", &["赵"]),
        ("birthdate=ge1960&birthdate=lt1972-05&_sort=_lastUpdated", &["Muller"]),
        ("birthdate=1950&_sort=family", &["Müller", "赵"]),
    ] {
        assert_eq!(families(&ward, query).await, expected, "{query}");
    }
    assert_eq!(families(&ward, "name=muller,ouyang&_sort=-_lastUpdated&_count=1").await, ["欧阳"]);
    let counted = ward.get("/fhir/Patient?name=muller&_count=0").await.json();
    assert_eq!((&counted["total"], &counted["entry"]), (&2.into(), &Value::Null));
}

#[tokio::test(flavor = "multi_thread")]
async fn padding_in_names_is_ignored() {
    let ward = WardFixture::new().await;
    for (name, queries) in [
        (
            json!({ "text": "示 例" }),
            &["name=示例", "name=示 例", "name=例 示", "name=sl", "name=shili", "given=例"][..],
        ),
        (json!({ "text": " 王\u{3000}小  明 " }), &["name=王小明", "name=小明", "name=wxm", "name:contains=小明"]),
        (json!({ "text": "赵大伟" }), &["name=赵 大 伟", "name=赵\u{3000}大伟", "given=大 伟"]),
        (json!({ "family": "欧 阳 ", "given": [" 丽 华"] }), &["name=欧阳丽华", "family=欧阳", "name=oylh"]),
        (json!({ "family": " van  der Berg " }), &["family=van der b", "family:exact=van der Berg", "name=berg"]),
    ] {
        let id = ward.create("Patient", &json!({ "resourceType": "Patient", "name": [name] })).await;
        for query in queries {
            let form = form_urlencoded::Serializer::new(String::new()).extend_pairs(query.split_once('=')).finish();
            let found = ward.search(&form).await.json();
            assert_eq!((&found["total"], &found["entry"][0]["resource"]["id"]), (&json!(1), &json!(id)), "{query}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn unknown_parameters_are_ignored_unless_strict() {
    let ward = WardFixture::new().await;
    ward.create("Patient", &patient("Lovelace", "7")).await;
    let path = "/fhir/Patient?_include=x&name=love&_sort=soundex&identifier=urn:ward%7C";
    let found = ward.get(path).await.json();
    assert_eq!(found["total"], 1);
    assert_eq!(link(&found, "self").as_deref(), Some("/fhir/Patient?name=love&identifier=urn:ward%7C"));
    let headers = [("authorization", ward.nurse.as_str()), ("prefer", "handling=strict")];
    let refused = ward.server.call_with("GET", path, &headers, "").await;
    assert_eq!((refused.status.as_u16(), refused.code().as_str()), (400, "request.parameter"));
    assert!(refused.text().contains("_include"), "{}", refused.text());
}

#[tokio::test(flavor = "multi_thread")]
async fn form_search_pages_without_names_in_links() {
    let ward = WardFixture::new().await;
    for number in 0..5 {
        ward.create("Patient", &patient("Lovelace", &number.to_string())).await;
    }
    let mut bundle = ward.search("name=lovelace&_count=2").await.json();
    assert_eq!(link(&bundle, "self").as_deref(), Some("/fhir/Patient?name=lovelace&_count=2"));
    let mut count = bundle["entry"].as_array().map_or(0, Vec::len);
    while let Some(next) = link(&bundle, "next") {
        assert!(!next.contains("love") && count < 5, "{next}");
        bundle = ward.get(&next).await.json();
        count += bundle["entry"].as_array().map_or(0, Vec::len);
    }
    assert_eq!(count, 5);
    assert_eq!(ward.get("/fhir/Patient?_page=AAAA").await.code(), "request.parameter");
    // Older FHIR clients request plain JSON and assume that the first link leads to the next page. The node therefore
    // omits all links from the last page when a client requests plain JSON.
    let headers = [("authorization", ward.nurse.as_str()), ("accept", "application/json")];
    let last = ward.server.call_with("GET", "/fhir/Patient?name=love", &headers, "").await.json();
    assert_eq!(last["link"], Value::Null);
}

#[tokio::test(flavor = "multi_thread")]
async fn clients_read_back_and_update_what_they_wrote() {
    let ward = WardFixture::new().await;
    let fhir = [
        ("authorization", ward.nurse.as_str()),
        ("accept", "application/fhir+json"),
        ("host", "node:7410"),
        ("idempotency-key", "k-1"),
    ];
    let body = format!("\u{feff}{}", patient("Lovelace", "7"));
    let first = ward.server.call_with("POST", "/fhir/Patient", &fhir, &body).await;
    let again = ward.server.call_with("POST", "/fhir/Patient", &fhir, &body).await;
    assert_eq!((first.status, first.text()), (again.status, again.text()));
    let mut written = first.json();
    assert_eq!((first.status, &written["meta"]["versionId"]), (StatusCode::CREATED, &"1".into()));
    // The resource's `meta.versionId` tells the node which version the update is based on.
    written["name"][0]["family"] = "King".into();
    let path = format!("/fhir/Patient/{}", written["id"].as_str().expect("a name"));
    let changed = ward.server.call_with("PUT", &path, &fhir[..3], &written.to_string()).await;
    assert_eq!((changed.status, &changed.json()["meta"]["versionId"]), (StatusCode::OK, &"2".into()));
    let late = ward.server.call_with("PUT", &path, &fhir[..3], &with_family(&written, "Byron").to_string()).await;
    assert_eq!(late.code(), "record.version");
    // An absolute reference to this node is treated as a local one.
    let mut record = dispense("x");
    record["subject"]["reference"] = format!("http://node:7410{path}").into();
    let entered = ward.server.call_with("POST", "/fhir/MedicationDispense", &fhir[..3], &record.to_string()).await;
    assert_eq!(entered.json()["subject"]["reference"], json!(path.trim_start_matches("/fhir/")));
    let found = ward.server.call_with("GET", "/fhir/Patient?name=king", &fhir[..3], "").await.json();
    assert_eq!(link(&found, "self").as_deref(), Some("http://node:7410/fhir/Patient?name=king"));
}

fn with_family(read: &Value, family: &str) -> Value {
    let mut changed = read.clone();
    changed["name"][0]["family"] = family.into();
    changed
}

pub(crate) fn entry(full_url: &str, resource: Value) -> Value {
    let request = json!({ "method": "POST", "url": resource["resourceType"] });
    json!({ "fullUrl": full_url, "resource": resource, "request": request })
}

pub(crate) fn transaction(entries: &[Value]) -> Value {
    json!({ "resourceType": "Bundle", "type": "transaction", "entry": entries })
}

#[tokio::test(flavor = "multi_thread")]
async fn transaction_is_atomic() {
    let ward = WardFixture::new().await;
    let mut record = dispense("x");
    record["subject"]["reference"] = "urn:uuid:1".into();
    record.as_object_mut().expect("an object").remove("medicationCodeableConcept");
    record["medicationReference"] = json!({ "reference": "urn:uuid:2" });
    let medicine = json!({ "resourceType": "Medication", "batch": { "lotNumber": "L1" } });
    let person = entry("urn:uuid:1", patient("Lovelace", "7"));
    let medicine = entry("urn:uuid:2", medicine);
    let record = entry("urn:uuid:3", record);
    for (wrong, location) in [
        (transaction(&[record.clone(), person.clone()]), "entry[0].resource.reference (urn:uuid:2)"),
        (
            transaction(&[person.clone(), entry("", patient_named("A", "B", "1.3.1950"))]),
            "entry[1].resource.birthDate (YYYY",
        ),
        (
            transaction(&[person.clone(), json!({ "request": { "method": "GET", "url": "Encounter" } })]),
            "entry[1].request.url (Pat",
        ),
        (json!({ "resourceType": "Bundle", "type": "collection" }), "type (transaction | batch)"),
    ] {
        let refused = ward.post("/fhir", &wrong).await;
        assert_eq!((refused.status.as_u16(), refused.code().as_str()), (400, "record.element"));
        assert!(refused.text().contains(location), "{location}: {}", refused.text());
    }
    let twice = transaction(&[person.clone(), entry("", patient("Byron", "7"))]);
    assert_eq!(ward.post("/fhir", &twice).await.code(), "record.identifier");
    assert_eq!(ward.total("/fhir/Patient?identifier=urn:ward%7C").await, 0, "nothing is left of these");

    let done = ward.post("/fhir/", &transaction(&[record, person, medicine])).await;
    assert_eq!(done.status, StatusCode::OK, "{}", done.text());
    let locations: Vec<String> = (0..3)
        .map(|at| done.json()["entry"][at]["response"]["location"].as_str().expect("a place").to_owned())
        .collect();
    let kinds: Vec<_> = locations.iter().map(|location| location.split('/').next().expect("a kind")).collect();
    assert_eq!(kinds, ["MedicationDispense", "Patient", "Medication"]);
    let found = ward.get("/fhir/MedicationDispense?medication.lot-number=L1").await.json();
    let subject = found["entry"][0]["resource"]["subject"]["reference"].as_str().expect("a patient");
    assert!(locations[1].starts_with(subject), "{subject} {locations:?}");
    let ward = ward.restarted().await;
    assert_eq!(ward.total("/fhir/Patient?name=love").await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn batch_entries_are_independent() {
    let ward = WardFixture::new().await;
    let ada = ward.create("Patient", &patient("Lovelace", "7")).await;
    let get_entry = |url: &str| json!({ "request": { "method": "GET", "url": url } });
    let entries = [
        entry("", patient("Hopper", "8")),
        entry("", patient("Byron", "7")),
        get_entry(&format!("Patient/{ada}")),
        get_entry("Patient?identifier=urn:ward|8"),
        get_entry("Patient/0123456789abcdef0123456789abcdef"),
        get_entry("Encounter?patient=1"),
        json!({ "request": { "method": "DELETE", "url": format!("Patient/{ada}") } }),
    ];
    let response = ward.post("/fhir", &json!({ "resourceType": "Bundle", "type": "batch", "entry": entries })).await;
    let body = response.json();
    assert_eq!((response.status, &body["type"]), (StatusCode::OK, &json!("batch-response")));
    let entry = |at: usize| &body["entry"][at];
    let status: Vec<&str> =
        (0..7).map(|at| &entry(at)["response"]["status"].as_str().expect("a status")[..3]).collect();
    assert_eq!(status, ["201", "409", "200", "200", "404", "404", "400"], "{body}");
    assert_eq!(entry(1)["response"]["outcome"]["issue"][0]["details"]["coding"][0]["code"], "record.identifier");
    assert_eq!(entry(2)["resource"]["name"][0]["family"], "Lovelace");
    assert_eq!(entry(3)["resource"]["entry"][0]["resource"]["name"][0]["family"], "Hopper");
}

#[tokio::test(flavor = "multi_thread")]
async fn if_none_exist_prevents_duplicate_patients() {
    let ward = WardFixture::new().await;
    let enter = async |search: &str, body: &Value| {
        let headers = [("authorization", ward.nurse.as_str()), ("if-none-exist", search)];
        let response = ward.server.call_with("POST", "/fhir/Patient", &headers, &body.to_string()).await;
        let location = response.headers.get("location").map(|location| location.to_str().expect("text").to_owned());
        (response.status.as_u16(), location, response.code())
    };
    let (ada, search) = (patient("Lovelace", "7"), "identifier=urn:ward|7");
    let (status, location, _) = enter(search, &ada).await;
    assert_eq!(status, 201);
    assert_eq!(enter(search, &ada).await, (200, location.clone(), String::new()));
    ward.create("Patient", &patient("Lovelace", "8")).await;
    for (search, refused) in [
        ("family=lovelace", (412, "record.several")),
        ("", (400, "request.parameter")),
        ("identifer=7", (400, "request.parameter")),
    ] {
        let (status, _, code) = enter(search, &ada).await;
        assert_eq!((status, code.as_str()), refused, "{search}");
    }
    // Conditional create also works in a transaction, where other entries can reference the matched patient.
    let mut known = entry("urn:uuid:1", ada);
    known["request"]["ifNoneExist"] = json!(search);
    let mut record = dispense("x");
    record["subject"]["reference"] = "urn:uuid:1".into();
    let done = ward.post("/fhir", &transaction(&[known, entry("", record)])).await.json();
    assert_eq!(done["entry"][0]["response"]["status"], "200 OK", "{done}");
    assert_eq!(ward.total("/fhir/Patient?identifier=urn:ward%7C7").await, 1);
    let id = location.as_deref().and_then(|location| location.split('/').nth(3)).expect("a name");
    assert_eq!(ward.total(&format!("/fhir/MedicationDispense?patient={id}")).await, 1);
}
