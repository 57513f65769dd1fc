//! Tests for query parameters, matching and index keys.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use medproof_epcis::{
    document::{Document, ParseLimits},
    query::{EventQuery, IndexField, RecordedEvent, index_keys},
    time::UnixMicros,
};

const EVENT: &str = r#"{
    "@context": "https://ref.gs1.org/standards/epcis/epcis-context.jsonld",
    "type": "AggregationEvent",
    "eventTime": "2026-01-02T00:00:00+01:00",
    "eventTimeZoneOffset": "+01:00",
    "eventID": "urn:uuid:1",
    "action": "ADD",
    "bizStep": "urn:epcglobal:cbv:bizstep:packing",
    "disposition": "in_progress",
    "persistentDisposition": {"set": ["completeness_verified"]},
    "parentID": "urn:epc:id:sscc:4012345.0000000333",
    "childEPCs": ["urn:epc:id:sgtin:0614141.107346.2017"],
    "childQuantityList": [{"epcClass": "urn:epc:class:lgtin:4054739.099914.1", "quantity": 12.5}],
    "readPoint": {"id": "urn:epc:id:sgln:0614141.07346.1234"},
    "bizLocation": {"id": "https://x.org/414/0614141073467"},
    "bizTransactionList": [{"type": "po", "bizTransaction": "urn:x:1"}],
    "sourceList": [{"type": "owning_party", "source": "urn:epc:id:pgln:4012345.00000"}],
    "errorDeclaration": {"declarationTime": "2026-01-03T00:00:00Z", "reason": "incorrect_data", "correctiveEventIDs": ["urn:uuid:2"]},
    "sensorElementList": [{"sensorReport": [{"type": "Temperature", "deviceID": "urn:epc:id:giai:4000001.111"}]}]
}"#;

fn event_matches(name: &str, value: &str) -> bool {
    let query = EventQuery::parse([(name, value)]).unwrap_or_else(|error| panic!("{error}"));
    let document = Document::read(EVENT.as_bytes(), &ParseLimits::default()).unwrap();
    let event = document.events[0].event.as_ref().unwrap_or_else(|errors| panic!("{errors:?}"));
    let recorded =
        RecordedEvent { event, event_id: "urn:uuid:1", record_time: UnixMicros::read("2026-01-05T00:00:00Z").unwrap() };
    let keys = index_keys(event, "urn:uuid:1");
    let matches = query.matches(&recorded);
    if let (true, Some(lookup)) = (matches, query.lookup()) {
        // A matching event must be indexed under one of the lookup keys.
        assert!(
            lookup.keys.iter().any(|key| keys.contains(&(lookup.field, key.clone()))),
            "{name}={value}: {lookup:?}"
        );
    }
    matches
}

#[test]
fn each_parameter_finds_the_event_and_not_another() {
    for (name, yes, no) in [
        ("eventType", "ObjectEvent|AggregationEvent", "ObjectEvent"),
        ("EQ_action", "ADD", "OBSERVE|DELETE"),
        ("GE_eventTime", "2026-01-01T23:00:00Z", "2026-01-01T23:00:00.001Z"),
        ("LT_eventTime", "2026-01-01T23:00:00.001Z", "2026-01-01T23:00:00Z"),
        ("GE_recordTime", "2026-01-05T00:00:00Z", "2026-01-06T00:00:00Z"),
        ("LT_recordTime", "2026-01-06T00:00:00Z", "2026-01-05T00:00:00Z"),
        ("EQ_bizStep", "packing", "unpacking"),
        ("EQ_bizStep", "https://ref.gs1.org/cbv/BizStep-packing", "https://example.com/packing"),
        ("EQ_disposition", "active|in_progress", "active"),
        ("EQ_persistentDisposition_set", "completeness_verified", "recalled"),
        ("EQ_readPoint", "https://id.gs1.org/414/0614141073467/254/1234", "https://id.gs1.org/414/0614141073467"),
        ("WD_readPoint", "urn:epc:id:sgln:0614141.07346.0", "urn:epc:id:sgln:0614141.07347.0"),
        ("EQ_bizLocation", "urn:epc:id:sgln:0614141.07346.0", "urn:epc:id:sgln:0614141.07346.1234"),
        ("MATCH_epc", "https://x.org/01/10614141073464/21/2017", "urn:epc:id:sscc:4012345.0000000333"),
        ("MATCH_epc", "urn:epc:idpat:sgtin:0614141.107346.*", "urn:epc:idpat:sgtin:0614141.107347.*"),
        ("MATCH_anyEPC", "https://id.gs1.org/00/040123450000003338", "urn:epc:class:lgtin:4054739.099914.1"),
        ("MATCH_parentID", "urn:epc:id:sscc:4012345.0000000333", "urn:epc:id:sgtin:0614141.107346.2017"),
        ("MATCH_inputEPC", "urn:epc:id:sgtin:0614141.107346.2017|urn:epc:id:sgtin:0614141.107346.1", ""),
        ("MATCH_epcClass", "https://id.gs1.org/01/04054739999148/10/1", "urn:epc:class:lgtin:4054739.099914.2"),
        ("EQ_quantity", "12.5", "12"),
        ("GT_quantity", "12", "12.5"),
        ("EQ_bizTransaction_po", "urn:x:1", "urn:x:2"),
        ("EQ_bizTransaction_desadv", "", "urn:x:1"),
        ("EQ_source_owning_party", "https://id.gs1.org/417/4012345000009", "urn:x:1"),
        ("EQ_destination_owning_party", "", "https://id.gs1.org/417/4012345000009"),
        ("EQ_eventID", "urn:uuid:1", "urn:uuid:2"),
        ("EXISTS_errorDeclaration", "true", ""),
        ("EXISTS_errorDeclaration", "false", ""),
        ("GE_errorDeclarationTime", "2026-01-03T00:00:00Z", "2026-01-04T00:00:00Z"),
        ("EQ_errorReason", "incorrect_data", "did_not_occur"),
        ("EQ_correctiveEventID", "urn:uuid:2", "urn:uuid:1"),
        ("EQ_type", "Temperature", "Speed"),
        ("EQ_deviceID", "https://id.gs1.org/8004/4000001111", "urn:x:1"),
    ] {
        // `MATCH_inputEPC` never matches, because this event has no transformation inputs.
        let is_found = !yes.is_empty() && name != "MATCH_inputEPC";
        assert_eq!(!yes.is_empty() && event_matches(name, yes), is_found, "{name}={yes}");
        assert!(no.is_empty() || !event_matches(name, no), "{name}={no}");
    }
}

#[test]
fn invalid_parameters_are_named_in_the_error() {
    for (name, value) in [
        ("EQ_colour", "red"),
        ("eventType", "Event"),
        ("EQ_action", "ADD|"),
        ("GE_eventTime", "yesterday"),
        ("EQ_bizStep", "packin"),
        ("EQ_readPoint", "here"),
        ("MATCH_epc", "a b"),
        ("EQ_bizTransaction_order", "urn:x:1"),
        ("EQ_quantity", "many"),
        ("EXISTS_errorDeclaration", "yes"),
        ("orderBy", "bizStep"),
        ("orderDirection", "UP"),
        ("perPage", "0"),
        ("eventCountLimit", "-1"),
        ("GE_startTime", "2026-01-01T00:00:00Z"),
        ("EQ_ILMD_lotNumber", "L1"),
    ] {
        let error = EventQuery::parse([(name, value)]).expect_err(name);
        assert_eq!((error.parameter.as_str(), error.problem.status()), (name, 400));
        assert_eq!(error.problem.uri(), "epcisException:QueryParameterException");
    }
    assert!(EventQuery::parse([("eventCountLimit", "1"), ("maxEventCount", "1")]).is_err());
}

#[test]
fn parses_ordering_and_pagination() {
    let query = EventQuery::parse([
        ("orderBy", "recordTime"),
        ("orderDirection", "ASC"),
        ("perPage", "5000"),
        ("nextPageToken", "abc"),
        ("eventCountLimit", "7"),
        ("GE_recordTime", "2026-01-01T00:00:00Z"),
        ("GE_recordTime", "2026-01-02T00:00:00Z"),
    ])
    .unwrap();
    assert!(!query.is_descending);
    assert_eq!((query.per_page, query.event_count_limit), (EventQuery::MAX_PER_PAGE, Some(7)));
    assert_eq!(query.next_page_token.as_deref(), Some("abc"));
    assert_eq!(query.time_range(), (UnixMicros::read("2026-01-02T00:00:00Z"), None));
    assert_eq!(EventQuery::default().per_page, 30);
}

#[test]
fn a_narrower_key_is_looked_up_first() {
    let query = EventQuery::parse([("EQ_bizStep", "packing"), ("MATCH_epc", "urn:epc:id:sgtin:0614141.107346.2017")]);
    let lookup = query.unwrap().lookup().unwrap();
    assert_eq!(lookup.field, IndexField::Epc);
    assert_eq!(lookup.keys, ["https://id.gs1.org/01/10614141073464/21/2017"]);
    assert_eq!(EventQuery::parse([("GE_quantity", "1")]).unwrap().lookup(), None);
}

#[test]
fn events_are_found_by_the_lot_of_their_master_data() {
    for (key, declared) in [("cbvmda:lotNumber", "urn:epcglobal:cbv:mda"), ("m:lotNumber", "urn:epcglobal:cbv:mda:")] {
        let prefix = key.split(':').next().unwrap();
        let event = format!(
            r#"{{"@context": ["https://ref.gs1.org/standards/epcis/epcis-context.jsonld", {{"{prefix}": "{declared}"}}],
            "type": "ObjectEvent", "eventTime": "2026-01-02T00:00:00Z", "eventTimeZoneOffset": "+01:00", "action": "ADD",
            "epcList": ["urn:x:1"], "ilmd": {{"{key}": "E05A"}}}}"#
        );
        let document = Document::read(event.as_bytes(), &ParseLimits::default()).unwrap();
        let event = document.events[0].event.as_ref().unwrap_or_else(|errors| panic!("{errors:?}"));
        let record_time = UnixMicros::read("2026-01-05T00:00:00Z").unwrap();
        let recorded = RecordedEvent { event, event_id: "urn:x:1", record_time };
        let is_match = |name, value| EventQuery::parse([(name, value)]).unwrap().matches(&recorded);
        assert!(
            is_match("EQ_ILMD_cbvmda:lotNumber", "L1|E05A")
                && is_match("EQ_ILMD_urn:epcglobal:cbv:mda#lotNumber", "E05A")
        );
        assert!(!is_match("EQ_ILMD_cbvmda:lotNumber", "E05") && !is_match("EQ_ILMD_cbvmda:itemExpirationDate", "E05A"));
        // URL decoding turns an unescaped plus sign in the time offset into a space, which must still be accepted.
        assert!(is_match("GE_eventTime", "2026-01-02T01:00:00 01:00"));
    }
}
