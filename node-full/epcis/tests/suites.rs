//! Tests against the external suites of valid documents and event hashes.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use medproof_epcis::{
    document::{Document, ParseLimits},
    event_hash::{event_hash, pre_hash_string},
    source,
};
use medproof_tests::{report, suites};
use sha2::{Digest, Sha256};
use std::{
    fs,
    path::{Path, PathBuf},
};

fn files(folder: &Path, ending: &str) -> Vec<PathBuf> {
    let mut files: Vec<_> = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect();
    files.retain(|path| path.extension().is_some_and(|extension| extension == ending));
    files.sort();
    assert!(!files.is_empty(), "{}", folder.display());
    files
}

#[test]
fn parses_every_valid_document_and_preserves_its_bytes() {
    let Some(capture) = suites::find("epcis/capture") else { return };
    let mut count = 0;
    for folder in ["json-documents", "json-events"] {
        for file in files(&capture.join(folder), "json") {
            let bytes = fs::read(&file).unwrap();
            let document = Document::read(&bytes, &ParseLimits::default())
                .unwrap_or_else(|errors| panic!("{}: {errors:?}", file.display()));
            assert!(!document.events.is_empty(), "{}", file.display());
            for received in &document.events {
                if let Err(errors) = &received.event {
                    panic!("{}: {errors:?}", file.display());
                }
                let at = String::from_utf8_lossy(&bytes).find(received.bytes);
                assert!(at.is_some(), "{}", file.display());
                count += 1;
            }
        }
    }
    report::ran("epcis/capture", count);
}

#[test]
fn every_valid_document_in_xml_is_read() {
    let Some(folder) = suites::find("epcis/capture/xml-1.2") else { return };
    let mut count = 0;
    for file in files(&folder, "xml") {
        let bytes = json_of(&file);
        let document = Document::read(&bytes, &ParseLimits::default())
            .unwrap_or_else(|errors| panic!("{}: {errors:?}", file.display()));
        assert!(!document.events.is_empty(), "{}", file.display());
        let errors = document.events.iter().filter_map(|received| received.event.as_ref().err()).flatten();
        let codes: Vec<_> = errors.map(|error| error.rule.code()).collect();
        // One file has plain text where the standard requires a URI, and `ilmd` with the action OBSERVE.
        let is_wrong = file.ends_with("ObjectEvent_all_possible_fields.xml");
        let expected: &[&str] = if is_wrong { &["epcis.uri", "epcis.not-allowed"] } else { &[] };
        assert_eq!(codes, expected, "{}", file.display());
        count += document.events.len();
    }
    report::ran("epcis/capture/xml-1.2", count);
}

#[test]
fn every_event_hash_and_pre_hash_string_is_that_of_the_vectors() {
    compare_hashes("epcis/event-hash", 1);
}

#[test]
fn the_other_vectors_of_the_reference_match_too() {
    compare_hashes("epcis/event-hash-more", 2);
}

/// Compares the hashes of a suite. `expected_stale` of its pre-hash strings do not belong to their hashes.
fn compare_hashes(suite: &str, expected_stale: usize) {
    let Some(folder) = suites::find(suite) else { return };
    let (mut hashes, mut strings, mut stale) = (0, 0, 0);
    for file in [files(&folder, "jsonld"), files(&folder, "xml")].concat() {
        let bytes = json_of(&file);
        let document = Document::read(&bytes, &ParseLimits::default())
            .unwrap_or_else(|errors| panic!("{}: {errors:?}", file.display()));
        let expected = fs::read_to_string(file.with_extension("hashes")).unwrap();
        let expected: Vec<_> = expected.split_whitespace().collect();
        assert_eq!(expected.len(), document.events.len(), "{}", file.display());
        let texts = fs::read_to_string(file.with_extension("prehashes")).unwrap_or_default();
        let mut texts = texts.lines().filter(|line| !line.is_empty());
        for (received, hash) in document.events.iter().zip(expected) {
            let event = received.event.as_ref().unwrap();
            if let Some(text) = texts.next() {
                // The suite gives both the pre-hash string and the expected hash. If they do not match each other, the
                // suite's string is wrong, so do not compare ours with it.
                if hash.contains(&sha256_hex(text)) {
                    assert_eq!(pre_hash_string(event), text, "{}", file.display());
                    strings += 1;
                } else {
                    stale += 1;
                }
            }
            assert_eq!(event_hash(event), hash, "{}: {}", file.display(), pre_hash_string(event));
            hashes += 1;
        }
    }
    assert_eq!(stale, expected_stale);
    report::ran(suite, hashes + strings);
}

/// Reads a file and converts it to JSON.
fn json_of(file: &Path) -> Vec<u8> {
    let bytes = fs::read(file).unwrap();
    let json = source::to_json(&bytes, None, &ParseLimits::default());
    json.unwrap_or_else(|errors| panic!("{}: {errors:?}", file.display())).into_owned()
}

fn sha256_hex(text: &str) -> String {
    Sha256::digest(text.as_bytes()).iter().map(|byte| format!("{byte:02x}")).collect()
}
