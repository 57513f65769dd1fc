//! Sends one patient in many encodings, layouts and malformed forms. Each must be parsed correctly or rejected with a
//! specific error.

use crate::{patients::WardFixture, test_node::TestResponse};
use encoding_rs::{Encoding, GB18030, UTF_8, WINDOWS_1252};
use medproof_tests::report;
use serde_json::{Value, json};

/// A case name, a media type, an encoder, and whether the node can decode the result.
type EncodingCase = (&'static str, &'static str, fn(&str) -> Vec<u8>, bool);

fn utf_16(text: &str, to_bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(to_bytes).collect()
}

fn encoded(text: &str, encoding: &'static Encoding) -> Vec<u8> {
    encoding.encode(text).0.into_owned()
}

const ENCODINGS: [EncodingCase; 12] = [
    ("UTF-8", "application/fhir+json", |text| text.into(), true),
    ("UTF-8, named", "Application/FHIR+JSON; Charset=\"utf-8\"", |text| text.into(), true),
    ("UTF-8 with a mark", "application/json", |text| format!("\u{feff}{text}").into(), true),
    ("UTF-16", "application/json", |text| utf_16(&format!("\u{feff}{text}"), u16::to_le_bytes), true),
    ("UTF-16, big end first", "application/json", |text| utf_16(&format!("\u{feff}{text}"), u16::to_be_bytes), true),
    ("UTF-16 without a mark", "application/json", |text| utf_16(text, u16::to_le_bytes), true),
    ("GB18030, named", "application/json; charset=gb18030", |text| encoded(text, GB18030), true),
    ("GB18030 by its old name", "application/json;charset=GBK", |text| encoded(text, GB18030), true),
    ("GB18030, not named", "application/json", |text| encoded(text, GB18030), false),
    ("Windows, not named", "application/json", |text| encoded(text, WINDOWS_1252), false),
    ("another encoding than named", "application/json; charset=utf-8", |text| encoded(text, GB18030), false),
    ("an encoding that nobody knows", "application/json; charset=utf-9", |text| encoded(text, UTF_8), false),
];

/// A way to lay out JSON text: its name and its formatting function.
type JsonLayout = (&'static str, fn(&Value) -> String);

const LAYOUTS: [JsonLayout; 5] = [
    ("in one line", Value::to_string),
    ("in lines", |value| serde_json::to_string_pretty(value).expect("JSON") + "\n"),
    ("in lines of Windows", |value| serde_json::to_string_pretty(value).expect("JSON").replace('\n', "\r\n")),
    ("in lines of old", |value| serde_json::to_string_pretty(value).expect("JSON").replace('\n', "\r")),
    ("with escaped letters", escaped),
];

/// Serializes JSON as pure ASCII.
fn escaped(value: &Value) -> String {
    let mut text = String::new();
    for letter in value.to_string().chars() {
        if letter.is_ascii() {
            text.push(letter);
        } else {
            letter.encode_utf16(&mut [0; 2]).iter().for_each(|unit| text += &format!("\\u{unit:04x}"));
        }
    }
    text
}

/// Invalid values: a JSON pointer, the value to put there, and the element that the error must name. The node must
/// reject each one instead of guessing what was meant.
const INVALID_VALUES: [(&str, &str, &str); 18] = [
    ("/birthDate", r#""1950/03/01""#, "birthDate (YYYY-MM-DD"),
    ("/birthDate", r#""1950-3-1""#, "birthDate (YYYY-MM-DD"),
    ("/birthDate", r#""19500301""#, "birthDate (YYYY-MM-DD"),
    ("/birthDate", r#""01.03.1950""#, "birthDate (YYYY-MM-DD"),
    ("/birthDate", r#""1950年3月1日""#, "birthDate (YYYY-MM-DD"),
    ("/birthDate", r#""1950-02-30""#, "birthDate (YYYY-MM-DD"),
    ("/birthDate", r#""1950-03-01T00:00:00Z""#, "birthDate (YYYY-MM-DD"),
    ("/birthDate", "1950", "birthDate"),
    ("/gender", r#""Female""#, "gender (male | female"),
    ("/gender", r#""F""#, "gender (male | female"),
    ("/gender", r#""女""#, "gender (male | female"),
    ("/resourceType", r#""patient""#, "resourceType"),
    ("/identifier/0/value", "7", "identifier[0].value"),
    ("/identifier", r#"{"value":"7"}"#, "identifier"),
    ("/name/0/given", r#""Li""#, "name[0].given"),
    ("/name", r#""Li""#, "name"),
    ("/active", r#""true""#, "active"),
    ("/active", "1", "active"),
];

fn patient_document(family: &str, number: &str) -> Value {
    json!({
        "resourceType": "Patient", "active": true, "gender": "female", "birthDate": "1950-03-01",
        "identifier": [{ "system": "urn:ward", "value": number }], "name": [{ "family": family, "given": ["丽华"] }],
    })
}

async fn send(ward: &WardFixture, media_type: &str, bytes: Vec<u8>) -> TestResponse {
    let headers = [("authorization", ward.nurse.as_str()), ("content-type", media_type)];
    ward.server.call_bytes("POST", "/fhir/Patient", &headers, bytes).await
}

#[tokio::test(flavor = "multi_thread")]
async fn patient_is_parsed_or_rejected_with_the_cause() {
    let ward = WardFixture::new().await;
    let mut count = 0;
    for (encoding_name, media_type, encode, is_decodable) in ENCODINGS {
        for (layout_name, render) in LAYOUTS {
            let number = format!("P{count}");
            // In every second case, write the umlaut as a letter plus a combining accent, as some systems do.
            let family = if is_decodable && count % 2 == 0 { "Mu\u{308}ller 欧阳" } else { "Müller 欧阳" };
            let response = send(&ward, media_type, encode(&render(&patient_document(family, &number)))).await;
            // The layout "with escaped letters" is pure ASCII, so the node can read it even in an encoding that it
            // otherwise cannot decode. A request with an unknown charset is still rejected.
            let is_plain = layout_name == "with escaped letters" && media_type != "application/json; charset=utf-9";
            if is_decodable || is_plain {
                assert_eq!(response.status, 201, "{encoding_name}, {layout_name}: {}", response.text());
                let found =
                    ward.get(&format!("/fhir/Patient?identifier={number}&name=muller&name=ouyang")).await.json();
                let patient = &found["entry"][0]["resource"];
                assert_eq!(
                    (&found["total"], &patient["name"][0]["family"]),
                    (&json!(1), &json!(family)),
                    "{encoding_name}"
                );
            } else {
                assert_eq!(
                    (response.status.as_u16(), response.code().as_str()),
                    (400, "request.body"),
                    "{encoding_name}"
                );
                let named = response.text().to_lowercase();
                assert!(named.contains("utf-8"), "{encoding_name}: {named}");
            }
            count += 1;
        }
    }
    let mut wrong = Vec::new();
    for (pointer, value, named) in INVALID_VALUES {
        let mut document = patient_document("Li", "7");
        let element = document.pointer_mut(pointer).expect("an element");
        *element = serde_json::from_str(value).expect("JSON");
        let response = send(&ward, "application/json", document.to_string().into()).await;
        if response.status != 400 || !response.text().contains(named) {
            wrong.push(format!("{pointer} {value}: {} {}", response.status, response.text()));
        }
        count += 1;
    }
    assert_eq!(wrong, [""; 0], "{}", wrong.join("\n"));
    report::ran("ways to write a patient", count);
}
