//! Tests the conversion of XML to JSON, and its errors.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use crate::mutation::mutations;
use medproof_epcis::{
    document::{Document, ParseLimits},
    error::DocumentError,
    event::Event,
    event_hash::{earlier_event_hashes, event_hash, pre_hash_string},
    source,
};
use serde_json::{Value, json};

const EVENT: &str = "<ObjectEvent>
  <eventTime>2026-03-02T00:00:00Z</eventTime><eventTimeZoneOffset>-05:00</eventTimeZoneOffset>
  <epcList><epc>urn:epc:id:sgtin:9504000.005910.A&amp;B</epc></epcList><action>ADD</action>
  <bizStep>urn:epcglobal:cbv:bizstep:commissioning</bizStep>
  <bizTransactionList><bizTransaction type='urn:epcglobal:cbv:btt:po'> urn:x:1
  </bizTransaction></bizTransactionList>
  <extension><quantityList><quantityElement><epcClass>urn:epc:class:lgtin:4054739.099914.1</epcClass>
    <quantity>+2.50</quantity></quantityElement></quantityList>
    <ilmd><cbvmda:lotNumber>007</cbvmda:lotNumber><own:text kind='a'>note</own:text></ilmd></extension>
  <own:part>1</own:part><own:part><own:name>two</own:name></own:part>
</ObjectEvent>";

fn document(events: &str) -> String {
    format!(
        "<?xml version='1.0'?><!-- a comment --><epcis:EPCISDocument xmlns:epcis='urn:epcglobal:epcis:xsd:1' \
         xmlns:cbvmda='urn:epcglobal:cbv:mda' xmlns:own='https://own.example/' schemaVersion='1.2' \
         creationDate='2026-03-02T00:00:00Z'><EPCISBody><EventList>{events}</EventList></EPCISBody>\
         </epcis:EPCISDocument>"
    )
}

/// Returns a document whose event has one more field.
fn with_field(field: &str) -> String {
    document(&EVENT.replace("</ObjectEvent>", &format!("{field}</ObjectEvent>")))
}

fn us_lot(lot: &str) -> String {
    format!("<us:lotNumber xmlns:us='http://epcis.gs1us.org/hc/ns'>{lot}</us:lotNumber>")
}

/// Applies `read` to the first event of a valid document.
fn of_event<T>(text: &str, read: fn(&Event<'_>) -> T) -> T {
    let json = source::to_json(text.as_bytes(), None, &ParseLimits::default()).unwrap();
    let document = Document::read(&json, &ParseLimits::default()).unwrap();
    read(document.events[0].event.as_ref().unwrap())
}

fn json_of(text: &str) -> Value {
    let json =
        source::to_json(text.as_bytes(), None, &ParseLimits::default()).unwrap_or_else(|errors| panic!("{errors:?}"));
    serde_json::from_slice(&json).unwrap()
}

/// Returns the first error in a document.
fn first_error(text: &str, limits: &ParseLimits) -> DocumentError {
    let json = match source::to_json(text.as_bytes(), None, limits) {
        Ok(json) => json,
        Err(errors) => return errors[0].clone(),
    };
    match Document::read(&json, limits) {
        Err(errors) => errors[0].clone(),
        Ok(document) => document.events[0].event.as_ref().expect_err("a fault")[0].clone(),
    }
}

#[test]
fn an_event_is_written_as_the_standards_json() {
    let json = json_of(&document(EVENT));
    assert_eq!((&json["type"], &json["schemaVersion"]), (&json!("EPCISDocument"), &json!("1.2")));
    let expected = json!({
        "type": "ObjectEvent",
        "eventTime": "2026-03-02T00:00:00Z",
        "eventTimeZoneOffset": "-05:00",
        "epcList": ["urn:epc:id:sgtin:9504000.005910.A&B"],
        "action": "ADD",
        "bizStep": "urn:epcglobal:cbv:bizstep:commissioning",
        "bizTransactionList": [{"type": "urn:epcglobal:cbv:btt:po", "bizTransaction": "urn:x:1"}],
        "quantityList": [{"epcClass": "urn:epc:class:lgtin:4054739.099914.1", "quantity": 2.5}],
        "ilmd": {"cbvmda:lotNumber": "007", "own:text": {"kind": "a", "#text": "note"}},
        "own:part": ["1", {"own:name": "two"}],
    });
    assert_eq!(json["epcisBody"]["eventList"], json!([expected]));
}

#[test]
fn one_event_has_one_hash_in_both_forms() {
    let text = document(&EVENT.replace("A&amp;B", "AB"));
    let of_xml = source::to_json(text.as_bytes(), None, &ParseLimits::default()).unwrap();
    let sent = json!({
        "@context": ["https://ref.gs1.org/standards/epcis/epcis-context.jsonld",
            {"cbvmda": "urn:epcglobal:cbv:mda"}, {"mine": "https://own.example/"}],
        "type": "ObjectEvent",
        "eventTime": "2026-03-01T19:00:00.000-05:00",
        "eventTimeZoneOffset": "-05:00",
        "epcList": ["https://id.gs1.org/01/09504000059101/21/AB"],
        "action": "ADD",
        "bizStep": "commissioning",
        "bizTransactionList": [{"type": "po", "bizTransaction": "urn:x:1"}],
        "quantityList": [{"epcClass": "https://id.gs1.org/01/04054739999148/10/1", "quantity": 2.5}],
        "ilmd": {"cbvmda:lotNumber": "007", "mine:text": {"kind": "a", "#text": "note"}},
        "mine:part": ["1", {"mine:name": "two"}],
    });
    let sent = sent.to_string();
    let hashes = [of_xml.as_ref(), sent.as_bytes()].map(|bytes| {
        let document = Document::read(bytes, &ParseLimits::default()).unwrap();
        event_hash(document.events[0].event.as_ref().unwrap())
    });
    assert_eq!(hashes[0], hashes[1]);
}

#[test]
fn harmless_deviations_leave_the_event_unchanged() {
    let plain = document(EVENT);
    for text in [
        plain.replace("00:00:00Z'>", "00:00:00.123456'>"),
        plain.replace("<EPCISBody>", "<EPCISHeader><Routing><To>A</To></Routing></EPCISHeader><EPCISBody>"),
        with_field("<recordTime>2026-03-02T00:00:01</recordTime>"),
        plain.replace("schemaVersion=", "createdAt='today' schemaVersion="),
        with_field("<disposition/>"),
    ] {
        assert_ne!(text, plain);
        assert_eq!(of_event(&text, event_hash), of_event(&plain, event_hash), "{text}");
    }
}

#[test]
fn extensions_are_hashed_under_their_own_names() {
    for (field, expected) in [
        ("<SAPExtension><Lot>B4</Lot><GroupList/></SAPExtension>", "SAPExtensionGroupListLot=B4"),
        ("<extension><line>A</line></extension>", "line=A"),
        ("<own:checkList>A</own:checkList>", "{}checkList=A"),
        ("<own:aList><own:bList><own:c>A</own:c></own:bList></own:aList>", "{}aList{}bList{}c=A"),
        (&us_lot("007"), "{http://epcis.gs1us.org/hc/ns}lotNumber=7"),
    ] {
        let text = of_event(&with_field(field), pre_hash_string).replace("https://own.example/", "");
        assert!(text.contains(expected) && !text.contains("medproof"), "{text}");
    }
}

#[test]
fn an_extension_named_like_a_list_keeps_its_earlier_hash() {
    // Earlier versions inserted an element that is named like the list without its ending.
    let hashed_as = with_field("<own:checkList><own:check>A</own:check></own:checkList>");
    let earlier = of_event(&with_field("<own:checkList>A</own:checkList>"), earlier_event_hashes);
    assert_eq!(earlier, [of_event(&hashed_as, event_hash)]);
    assert!(of_event(&document(EVENT), earlier_event_hashes).is_empty());
}

#[test]
fn preserves_the_header() {
    let header = "<EPCISHeader><s:StandardBusinessDocumentHeader xmlns:s='http://www.unece.org/x'><s:Sender>S</s:Sender>\
        </s:StandardBusinessDocumentHeader><extension><EPCISMasterData><VocabularyList>\
        <Vocabulary type='urn:epcglobal:epcis:vtype:EPCClass'><VocabularyElementList><VocabularyElement id='urn:x:1'>\
        <attribute id='urn:epcglobal:cbv:mda#name'>N</attribute></VocabularyElement></VocabularyElementList></Vocabulary>\
        </VocabularyList></EPCISMasterData></extension></EPCISHeader>";
    let text = document(EVENT).replacen("<EPCISBody>", &format!("{header}<EPCISBody>"), 1);
    let json = source::to_json(text.as_bytes(), None, &ParseLimits::default()).unwrap();
    let document = Document::read(&json, &ParseLimits::default()).unwrap();
    let header_json: Value = serde_json::from_str(&document.header.to_string()).unwrap();
    let element = json!({"id": "urn:x:1", "attributes": [{"id": "urn:epcglobal:cbv:mda#name", "attribute": "N"}]});
    assert_eq!(
        header_json["epcisHeader"],
        json!({
            "s:StandardBusinessDocumentHeader": {"s:Sender": "S"},
            "epcisMasterData": {"vocabularyList": [
                {"type": "urn:epcglobal:epcis:vtype:EPCClass", "vocabularyElementList": [element]}
            ]},
        })
    );
}

#[test]
fn rejects_invalid_xml_with_its_location() {
    let entity = "<!DOCTYPE a [<!ENTITY x 'y'>]>";
    let standard = ParseLimits::default();
    for (text, rule, pointer, found) in [
        (document(EVENT).replacen("<!-- a comment -->", entity, 1), "epcis.json.syntax", "", "<!DOCTYPE"),
        (document("<a>&x;</a>"), "epcis.json.syntax", "/EPCISDocument/EPCISBody/EventList/a", "x in line 1"),
        (document("<a>"), "epcis.json.syntax", "/EPCISDocument/EPCISBody/EventList/a", ""),
        (document("<x:a/>"), "epcis.prefix", "/EPCISDocument/EPCISBody/EventList", "x in line 1"),
        ("<a/><b/>".into(), "epcis.json.syntax", "", "b"),
        ("<a><b></b>".into(), "epcis.json.syntax", "/a", "the end"),
        ("<Invoice/>".into(), "epcis.word", "/type", "`Invoice`"),
        (document("<Event/>"), "epcis.word", "/epcisBody/eventList/0/type", "`Event`"),
        (document(&EVENT.replace("ADD", "ADDED")), "epcis.word", "/epcisBody/eventList/0/action", "`ADDED`"),
        (
            document(&EVENT.replace("+2.50", "two")),
            "epcis.type",
            "/epcisBody/eventList/0/quantityList/0/quantity",
            "`two`",
        ),
        (with_field("<part>1</part>"), "epcis.unknown", "/epcisBody/eventList/0/part", "`1`"),
        (with_field("<ILMD><own:a>1</own:a></ILMD>"), "epcis.unknown", "/epcisBody/eventList/0/ILMD", ""),
        (with_field("<epcs><epc>urn:x:1</epc></epcs>"), "epcis.unknown", "/epcisBody/eventList/0/epcs", ""),
        (
            with_field(&us_lot("008")).replace("A&amp;B", "AB"),
            "epcis.not-allowed",
            "/epcisBody/eventList/0/us:lotNumber",
            "`008`",
        ),
        (
            document(EVENT).replace("00Z</eventTime>", "00</eventTime>"),
            "epcis.time",
            "/epcisBody/eventList/0/eventTime",
            "",
        ),
    ] {
        let error = first_error(&text, &standard);
        assert_eq!((error.rule.code(), error.pointer.as_str()), (rule, pointer), "{error}\n{text}");
        assert!(error.found.contains(found), "{error}");
    }
}

#[test]
fn enforces_limits() {
    let standard = ParseLimits::default();
    let deep = document(&("<a>".repeat(100_000) + &"</a>".repeat(100_000)));
    assert_eq!(first_error(&deep, &standard).rule.code(), "epcis.json.depth");
    let mut few = ParseLimits::default();
    (few.events, few.elements) = (2, 10);
    assert_eq!(first_error(&document(&EVENT.repeat(3)), &few).rule.code(), "epcis.limit.events");
    let long = format!("<ObjectEvent><epcList>{}</epcList></ObjectEvent>", "<epc>urn:x:1</epc>".repeat(60));
    assert_eq!(first_error(&document(&long), &few).rule.code(), "epcis.limit.elements");
    few.bytes = 10;
    assert_eq!(first_error(&document(EVENT), &few).rule.code(), "epcis.limit.bytes");
}

#[test]
fn corrupted_input_never_panics() {
    let valid = document(EVENT).into_bytes();
    let mut refused = 0;
    for bytes in mutations(valid, b"<>/&;'\"=:! \xff-x\0") {
        let limits = ParseLimits::default();
        let is_read = source::to_json(&bytes, None, &limits).is_ok_and(|json| Document::read(&json, &limits).is_ok());
        refused += usize::from(!is_read);
    }
    assert!(refused > 2500, "{refused}");
}
