//! Tests that a node limited to 2 GiB of memory rejects small inputs that would expand to a huge size, and keeps
//! running.

#![cfg(target_os = "linux")]

use crate::{
    capture::{TIME, object},
    cli_fixture::{CliFixture, GTIN, RunningNode},
};
use serde_json::{Value, json};
use std::{
    io::{Cursor, Write},
    process::{Command, Stdio},
};
use zip::{ZipArchive, ZipWriter, write::SimpleFileOptions};

const JSON: &str = "application/json";
const XML: &str = "application/xml";
const FILE: &str = "application/octet-stream";
const PREVIEW: &str = "/v1/import/preview";

/// A running node with a capped address space.
struct MemoryLimitedNode {
    running: RunningNode,
    url: String,
    token: String,
    _cli: CliFixture,
}

impl MemoryLimitedNode {
    fn start() -> Self {
        let cli = CliFixture::new();
        let mut capped = Command::new("sh");
        capped.args(["-c", "ulimit -v 2097152 && exec \"$0\" run", env!("CARGO_BIN_EXE_medproof")]);
        capped.env("MEDPROOF_DATA", cli.data()).env("LANG", "C.UTF-8").stdin(Stdio::null()).stderr(Stdio::null());
        // The memory limit applies to address space, which includes idle malloc arenas and thread stacks. Set a fixed
        // number of each, so that the result does not depend on the machine's core count.
        capped.env("MALLOC_ARENA_MAX", "4").env("TOKIO_WORKER_THREADS", "4");
        let running = cli.run_with(|command| {
            *command = capped;
            command
        });
        let run_file = std::fs::read(medproof_basics::folder::DataFolder::new(cli.data()).run_file());
        let run_file: Value = serde_json::from_slice(&run_file.expect("a run file")).expect("JSON");
        let token = cli.json(&["token", "--subject", "tester", "--staff", "machine", "--purpose", "TREAT"]);
        let text = |value: &Value| value.as_str().expect("text").to_owned();
        Self { running, url: text(&run_file["api"]), token: text(&token["token"]), _cli: cli }
    }

    fn post(&self, path: &str, headers: &[(&str, &str)], body: &[u8]) -> (u16, String) {
        let agent: ureq::Agent = ureq::Agent::config_builder().http_status_as_error(false).proxy(None).build().into();
        let request =
            agent.post(format!("{}{path}", self.url)).header("authorization", format!("Bearer {}", self.token));
        let request = headers.iter().fold(request, |request, (name, value)| request.header(*name, *value));
        let mut response = request.send(body).expect("the node answers");
        (response.status().as_u16(), response.body_mut().read_to_string().expect("a body"))
    }

    #[track_caller]
    fn refuses(&self, path: &str, media_type: &str, body: impl AsRef<[u8]>, (status, code): (u16, &str)) {
        let (found, text) = self.post(path, &[("content-type", media_type)], body.as_ref());
        assert!(found == status && text.contains(&format!("\"{code}\"")), "{found} {text:.600}");
    }

    fn assert_alive(mut self) {
        let list = format!("GTIN,Name\n{GTIN},Amoxicillin\n");
        assert_eq!(self.post(PREVIEW, &[("content-type", FILE)], list.as_bytes()).0, 200);
        assert!(self.running.0.try_wait().expect("a process").is_none());
    }
}

/// Builds an event with extra JSON properties, which `members` gives as JSON text.
fn event(members: &str) -> String {
    let event = object("OBSERVE", "storing", "in_progress", &[]).to_string();
    format!("{{{members}{}{}", if members.is_empty() { "" } else { "," }, &event[1..])
}

fn document(context: &Value, events: &[String]) -> String {
    format!(
        r#"{{"@context":{context},"type":"EPCISDocument","schemaVersion":"2.0","creationDate":"{TIME}","epcisBody":{{"eventList":[{}]}}}}"#,
        events.join(",")
    )
}

fn xml_document(namespaces: &str, events: &str) -> String {
    format!(
        r#"<e:EPCISDocument xmlns:e="urn:epcglobal:epcis:xsd:2" {namespaces} schemaVersion="2.0" creationDate="{TIME}"><EPCISBody><EventList>{events}</EventList></EPCISBody></e:EPCISDocument>"#
    )
}

fn list_of(element: &str, count: usize) -> String {
    format!("[{}]", vec![element; count].join(","))
}

#[test]
fn epcis_documents_that_expand_are_refused() {
    let node = MemoryLimitedNode::start();
    let expands = (413, "epcis.limit.expansion");
    let namespace = |len: usize| format!("urn:x:{}", "a".repeat(len));
    let (short, long) = (json!({ "x": "urn:x:" }), json!({ "x": namespace(2_000) }));
    let terms = |count: usize, len: usize| -> Value { (0..count).map(|n| (format!("t{n}"), namespace(len))).collect() };
    let one = |context: &Value, members: String| document(context, &[event(&members)]);
    for (name, text) in [
        ("long namespace", one(&json!({ "x": namespace(500_000) }), r#""x:a":1"#.into())),
        ("the event's own context", one(&short, format!(r#""@context":{{"y":"{}"}}"#, namespace(500_000)))),
        ("many terms", one(&terms(20_000, 1), String::new())),
        ("prefixed key of a list", one(&long, format!(r#""x:a":{}"#, list_of("1", 100_000)))),
        ("prefixed values", one(&long, format!(r#""urn:a":{}"#, list_of("\"x:\"", 100_000)))),
        ("long key of a list", one(&short, format!(r#""x:{}":{}"#, "k".repeat(100_000), list_of("1", 100_000)))),
        ("long numbers", one(&short, format!(r#""x:a":{}"#, list_of("1e308", 50_000)))),
        ("context stored with each event", document(&terms(250, 2_000), &vec![event(""); 5_000])),
        ("many lists", one(&short, format!(r#""x:a":{}"#, list_of("[[[[[[[[0]]]]]]]]", 60_000)))),
        ("many values", one(&short, format!(r#""x:a":{}"#, list_of("0", 2_100_000)))),
    ] {
        println!("{name}");
        node.refuses("/epcis/capture", JSON, text, expands);
    }
    let elements = format!("<ObjectEvent>{}</ObjectEvent>", "<x:a>1</x:a>".repeat(5_000));
    let long_namespace = xml_document(&format!("xmlns:x=\"{}\"", namespace(500_000)), &elements);
    node.refuses("/epcis/capture", XML, &long_namespace, expands);
    node.refuses("/epcis/events", XML, &long_namespace, expands);
    let prefix = "p".repeat(500_000);
    let aliased = format!(r#"xmlns:{prefix}="urn:x" {prefix}:a="1" xmlns:x="urn:x""#);
    node.refuses("/epcis/capture", XML, xml_document(&aliased, &elements), expands);
    let between_events = format!("</EventList>{}<EventList><ObjectEvent/>", "<a/>".repeat(130_000)).repeat(20);
    node.refuses("/epcis/capture", XML, xml_document("", &between_events), (400, "epcis.limit.elements"));
    let entities = format!("<!DOCTYPE a [<!ENTITY a \"aa\"><!ENTITY b \"&a;&a;\">]>{}", xml_document("", "&b;"));
    node.refuses("/epcis/capture", XML, entities, (400, "epcis.json.syntax"));
    node.refuses("/epcis/capture", JSON, document(&short, &vec![event(""); 10_001]), (413, "epcis.limit.events"));
    node.assert_alive();
}

/// Builds an .xlsx workbook with one sheet. Each entry of `parts` replaces or adds a file in its ZIP archive.
fn workbook(rows: &str, after_rows: &str, parts: &[(&str, String)]) -> Vec<u8> {
    let relationship = |kind: &str, target: &str| {
        let kind = format!("http://schemas.openxmlformats.org/officeDocument/2006/relationships/{kind}");
        format!(r#"<Relationships><Relationship Id="r1" Type="{kind}" Target="{target}"/></Relationships>"#)
    };
    let defaults = [
        ("[Content_Types].xml", "<Types/>".to_owned()),
        ("_rels/.rels", relationship("officeDocument", "xl/workbook.xml")),
        ("xl/workbook.xml", r#"<workbook><sheets><sheet name="S" r:id="r1"/></sheets></workbook>"#.to_owned()),
        ("xl/_rels/workbook.xml.rels", relationship("worksheet", "sheet.xml")),
        ("xl/sheet.xml", format!("<worksheet><sheetData>{rows}</sheetData>{after_rows}</worksheet>")),
    ];
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, text) in defaults.iter().filter(|(name, _)| parts.iter().all(|(own, _)| own != name)).chain(parts) {
        archive.start_file(*name, SimpleFileOptions::default()).expect("a part");
        archive.write_all(text.as_bytes()).expect("written");
    }
    archive.finish().expect("an archive").into_inner()
}

/// Builds a workbook whose parts unpack to 260 MiB.
fn zip_bomb() -> Vec<u8> {
    let mut source = ZipArchive::new(Cursor::new(workbook("", "", &[("filler", " ".repeat(1 << 20))]))).expect("read");
    let mut archive = ZipWriter::new_append(Cursor::new(workbook("", "", &[]))).expect("an archive");
    for number in 0..260 {
        archive
            .raw_copy_file_rename(source.by_name("filler").expect("a part"), format!("filler{number}"))
            .expect("copied");
    }
    archive.finish().expect("an archive").into_inner()
}

#[test]
fn lists_that_expand_are_refused() {
    let node = MemoryLimitedNode::start();
    let (large, complex) = ((413, "list.large"), (413, "list.complex"));
    let shared = |len: usize| [("xl/sharedStrings.xml", format!("<sst><si><t>{}</t></si></sst>", "x".repeat(len)))];
    let (text_row, number_row) = (r#"<row><c t="s"><v>0</v></c></row>"#, r#"<row><c r="B{}"><v>1</v></c></row>"#);
    let rows = |row: &str, count: usize| (2..count).map(|n| row.replace("{}", &n.to_string())).collect::<String>();
    let merged = format!("<mergeCells>{}</mergeCells>", r#"<mergeCell ref="A1:A9999"/>"#.repeat(2_000));
    let font = format!(r#"<fonts><font><name val="{}"/></font></fonts>"#, "f".repeat(500_000));
    let styles = format!("<styleSheet>{font}<cellXfs>{}</cellXfs></styleSheet>", r#"<xf fontId="0"/>"#.repeat(10_000));
    let sheets = |id: &str| {
        let sheets = rows(&format!(r#"<sheet name="S{{}}" r:id="{id}"/>"#), 5_000);
        [("xl/workbook.xml", format!("<workbook><sheets>{sheets}</sheets></workbook>"))]
    };
    for (name, file, refusal) in [
        ("shared text", workbook(&text_row.repeat(70_000), "", &shared(32_767)), large),
        ("one long text", workbook(text_row, "", &shared(2 << 20)), large),
        ("merged text", workbook(&format!("{text_row}{}", rows(number_row, 2_000)), &merged, &shared(4_000)), large),
        ("far cells", workbook(&rows(r#"<row><c r="IV{}"><v>1</v></c></row>"#, 20_000), "", &[]), complex),
        ("a font in every style", workbook("", "", &[("xl/styles.xml", styles)]), complex),
        ("many sheets", workbook("", "", &sheets("r{}")), complex),
        ("sheets that share a part", workbook("", "", &sheets("r1")), (400, "list.damaged")),
        ("zip bomb", zip_bomb(), large),
        ("one wide row", format!("sep=,\nx{}", ",".repeat(15 << 20)).into_bytes(), (400, "list.wide")),
        ("many cells", format!("x{}\n", ",".repeat(255)).repeat(60_000).into_bytes(), complex),
    ] {
        println!("{name}");
        node.refuses(PREVIEW, FILE, file, refusal);
    }
    node.assert_alive();
}

#[test]
fn bundles_searches_scans_and_compressed_bodies_past_their_limits_are_refused() {
    let node = MemoryLimitedNode::start();
    let entry = json!({ "request": { "method": "GET", "url": "Patient?name=a" } });
    let bundle = json!({ "resourceType": "Bundle", "type": "batch", "entry": vec![entry; 10_000] });
    node.refuses("/fhir", JSON, bundle.to_string(), (400, "record.fields"));
    let patient = format!(r#"{{"resourceType":"Patient","name":[{{"given":{}}}]}}"#, list_of("\"a\"", 200_000));
    node.refuses("/fhir/Patient", JSON, patient, (400, "record.fields"));
    for form in
        [format!("name:contains={}a", "a,".repeat(20_000)), format!("name=a&_sort={}family", "family,".repeat(100))]
    {
        node.refuses("/fhir/Patient/_search", "application/x-www-form-urlencoded", form, (400, "request.parameter"));
    }
    // None of these scans can be parsed, so an error about their count shows that the count is checked before parsing.
    let scans = vec!["?"; 10_001];
    for (path, body) in [
        ("/v1/proofs", json!({ "codes": scans })),
        ("/v1/packs/verify", json!(scans)),
        ("/v1/units/pack", json!({ "sscc": "095040000000000011", "items": scans })),
    ] {
        node.refuses(path, JSON, body.to_string(), (400, "proof.keys"));
    }
    let (status, text) =
        node.post("/epcis/capture", &[("content-type", JSON), ("content-encoding", "gzip")], b"\x1f\x8b");
    assert!(status == 415 && text.contains("request.compressed"), "{status} {text}");
    node.assert_alive();
}
