//! Tests that an event in any common encoding or spelling either has the same hash or is rejected with a precise error.

use encoding_rs::{Encoding, GB18030, WINDOWS_1252};
use medproof_epcis::{
    document::{Document, ParseLimits},
    event_hash::event_hash,
    source,
};
use medproof_tests::report;
use serde_json::{Value, json};

const JSON: fn() -> Value = || {
    json!({
        "@context": ["https://ref.gs1.org/standards/epcis/2.0.0/epcis-context.jsonld", { "own": "https://own.example/" }],
        "type": "EPCISDocument", "schemaVersion": "2.0", "creationDate": "2026-03-02T00:00:00Z",
        "epcisBody": { "eventList": [{
            "type": "ObjectEvent", "eventTime": "2026-03-02T00:00:00Z", "eventTimeZoneOffset": "+08:00", "action": "ADD",
            "bizStep": "commissioning", "epcList": ["https://id.gs1.org/01/09504000059101/21/A1"],
            "quantityList": [{ "epcClass": "https://id.gs1.org/01/09504000059101/10/L1", "quantity": 2.5, "uom": "KGM" }],
            "own:name": "Müller 阿莫西林",
        }] },
    })
};

const XML: &str = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>
<epcis:EPCISDocument xmlns:epcis=\"urn:epcglobal:epcis:xsd:2\" xmlns:own=\"https://own.example/\" schemaVersion=\"2.0\"
    creationDate=\"2026-03-02T00:00:00Z\">
  <EPCISBody><EventList><ObjectEvent>
    <eventTime>2026-03-02T00:00:00Z</eventTime>
    <eventTimeZoneOffset>+08:00</eventTimeZoneOffset>
    <epcList><epc>https://id.gs1.org/01/09504000059101/21/A1</epc></epcList>
    <action>ADD</action>
    <bizStep>https://ref.gs1.org/cbv/BizStep-commissioning</bizStep>
    <quantityList><quantityElement>
      <epcClass>https://id.gs1.org/01/09504000059101/10/L1</epcClass><quantity>2.5</quantity><uom>KGM</uom>
    </quantityElement></quantityList>
    <own:name>Müller 阿莫西林</own:name>
  </ObjectEvent></EventList></EPCISBody>
</epcis:EPCISDocument>
";

/// Returns the hash of a document's event, or its first error as `pointer: expected`.
fn hash_or_error(bytes: &[u8], charset: Option<&str>) -> Result<String, String> {
    let describe =
        |errors: &[medproof_epcis::error::DocumentError]| format!("{}: {}", errors[0].pointer, errors[0].expected);
    let json = source::to_json(bytes, charset, &ParseLimits::default()).map_err(|errors| describe(&errors))?;
    let document = Document::read(&json, &ParseLimits::default()).map_err(|errors| describe(&errors))?;
    document.events[0].event.as_ref().map(event_hash).map_err(|errors| describe(errors))
}

fn encoded(text: &str, encoding: &'static Encoding) -> Vec<u8> {
    encoding.encode(text).0.into_owned()
}

fn utf_16(text: &str, to_bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(to_bytes).collect()
}

#[test]
fn an_event_is_the_same_however_its_file_was_saved() {
    let json = JSON();
    let event = hash_or_error(json.to_string().as_bytes(), None).expect("read");
    let pretty = serde_json::to_string_pretty(&json).expect("JSON");
    let mut count = 0;
    for text in [json.to_string(), pretty, XML.to_owned()] {
        for text in [text.clone(), text.replace('\n', "\r\n"), format!("{text}\n\n"), text.replace("  ", "\t")] {
            let marked = format!("\u{feff}{text}");
            let chinese = text.replace("UTF-8", "GB18030");
            for (saved, bytes, charset) in [
                ("UTF-8", text.clone().into_bytes(), None),
                ("UTF-8, named", text.clone().into_bytes(), Some("UTF-8")),
                ("UTF-8 with a mark", marked.clone().into_bytes(), None),
                ("UTF-16", utf_16(&marked, u16::to_le_bytes), None),
                ("UTF-16, big end first", utf_16(&marked, u16::to_be_bytes), None),
                ("UTF-16 without a mark", utf_16(&text, u16::to_le_bytes), None),
                ("GB18030", encoded(&chinese, GB18030), Some("gb18030")),
            ] {
                assert_eq!(hash_or_error(&bytes, charset).as_deref(), Ok(event.as_str()), "{saved}: {text}");
                count += 1;
            }
            // A legacy encoding cannot be detected reliably, so a document that does not declare it is rejected. Only
            // XML documents can declare their encoding.
            let (plain, is_xml) = (text.replace("阿莫西林", "Ä"), text.starts_with("<?xml"));
            let refused = hash_or_error(&encoded(&plain, WINDOWS_1252), None).expect_err("not UTF-8");
            assert!(refused.contains("UTF-8"), "{refused}");
            if is_xml {
                assert_eq!(hash_or_error(&encoded(&chinese, GB18030), None).as_deref(), Ok(event.as_str()));
            }
            count += 1;
        }
    }
    report::ran("ways to save an EPCIS document", count);
}

/// Test cases: a field, another way to write its value, and the JSON pointer of the expected error. The pointer is
/// `None` if the event hash must stay the same.
const SPELLINGS: [(&str, &str, Option<&str>); 30] = [
    ("eventTime", r#""2026-03-02T08:00:00.000+08:00""#, None),
    ("eventTime", r#""2026-03-01T19:00:00-05:00""#, None),
    ("eventTime", r#""2026-03-02 00:00:00Z""#, Some("/epcisBody/eventList/0/eventTime")),
    ("eventTime", r#""2026-03-02T00:00:00""#, Some("/epcisBody/eventList/0/eventTime")),
    ("eventTime", r#""20260302T000000Z""#, Some("/epcisBody/eventList/0/eventTime")),
    ("eventTime", r#""02.03.2026""#, Some("/epcisBody/eventList/0/eventTime")),
    ("eventTime", r#""03/02/2026 12:00 AM""#, Some("/epcisBody/eventList/0/eventTime")),
    ("eventTime", r#""2026-02-30T00:00:00Z""#, Some("/epcisBody/eventList/0/eventTime")),
    ("eventTime", "1772409600", Some("/epcisBody/eventList/0/eventTime")),
    ("eventTimeZoneOffset", r#""+0800""#, Some("/epcisBody/eventList/0/eventTimeZoneOffset")),
    ("eventTimeZoneOffset", r#""8""#, Some("/epcisBody/eventList/0/eventTimeZoneOffset")),
    ("eventTimeZoneOffset", r#""CST""#, Some("/epcisBody/eventList/0/eventTimeZoneOffset")),
    ("action", r#""add""#, Some("/epcisBody/eventList/0/action")),
    ("action", r#""Add""#, Some("/epcisBody/eventList/0/action")),
    ("type", r#""objectEvent""#, Some("/epcisBody/eventList/0/type")),
    ("bizStep", r#""urn:epcglobal:cbv:bizstep:commissioning""#, None),
    ("bizStep", r#""https://ref.gs1.org/cbv/BizStep-commissioning""#, None),
    ("bizStep", r#""Commissioning""#, Some("/epcisBody/eventList/0/bizStep")),
    ("bizStep", r#""commisioning""#, Some("/epcisBody/eventList/0/bizStep")),
    ("epcList", r#"["urn:epc:id:sgtin:9504000.005910.A1"]"#, None),
    ("epcList", r#"["https://id.gs1.org/01/09504000059101/21/A1?own=1"]"#, None),
    ("epcList", r#""https://id.gs1.org/01/09504000059101/21/A1""#, Some("/epcisBody/eventList/0/epcList")),
    ("epcList", r#"["(01)09504000059101(21)A1"]"#, Some("/epcisBody/eventList/0/epcList/0")),
    ("quantityList/0/quantity", "2.50", None),
    ("quantityList/0/quantity", "25e-1", None),
    ("quantityList/0/quantity", r#""2.5""#, Some("/epcisBody/eventList/0/quantityList/0/quantity")),
    ("quantityList/0/quantity", r#""2,5""#, Some("/epcisBody/eventList/0/quantityList/0/quantity")),
    ("quantityList/0/uom", r#""kg""#, Some("/epcisBody/eventList/0/quantityList/0/uom")),
    ("quantityList/0/uom", r#""kgm""#, Some("/epcisBody/eventList/0/quantityList/0/uom")),
    ("quantityList", r#"{"quantity":2.5}"#, Some("/epcisBody/eventList/0/quantityList")),
];

#[test]
fn an_event_is_the_same_or_refused_however_it_is_spelt() {
    let event = hash_or_error(JSON().to_string().as_bytes(), None).expect("read");
    let mut wrong = Vec::new();
    for (field, value, refused) in SPELLINGS {
        let mut document = JSON();
        // Substitute the value as text, so that numbers keep their exact digits.
        *document.pointer_mut(&format!("/epcisBody/eventList/0/{field}")).expect("there") = json!("HERE");
        let found = hash_or_error(document.to_string().replace("\"HERE\"", value).as_bytes(), None);
        let is_right = match (&found, refused) {
            (Ok(hash), None) => *hash == event,
            (Err(message), Some(start)) => message.starts_with(start) && !message.ends_with(": "),
            _ => false,
        };
        if !is_right {
            wrong.push(format!("{field} {value}: {found:?}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    report::ran("spellings in an EPCIS document", SPELLINGS.len());
}
