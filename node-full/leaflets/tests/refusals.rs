//! Every refusal, and its message in both languages.

use crate::fixtures::{epi, spl};
use medproof_leaflets::{MAX_SOURCE_BYTES, convert};
use std::collections::{BTreeMap, BTreeSet};

#[track_caller]
fn refused(source: impl AsRef<[u8]>, cause: &str, detail: &str) {
    refused_with(source, &[], cause, detail);
}

#[track_caller]
fn refused_with(source: impl AsRef<[u8]>, pictures: &[(String, Vec<u8>)], cause: &str, detail: &str) {
    let error = convert(source.as_ref(), pictures).err().unwrap();
    assert_eq!(error.phrase(), format!("invalid.leaflet-{cause}"), "{error}");
    assert!(error.to_string().contains(detail), "{error}");
    let phrases: BTreeMap<String, [String; 2]> =
        serde_json::from_str(include_str!("../../basics/src/phrases.json")).unwrap();
    for text in &phrases[error.phrase()] {
        let placeholders: BTreeSet<_> = text.split(['{', '}']).skip(1).step_by(2).collect();
        assert_eq!(placeholders, error.values().iter().map(|(name, _)| *name).collect());
    }
}

#[test]
fn other_files_are_refused() {
    refused("<Bundle><entry><resource><Patient/></resource></entry></Bundle>", "patient", "line `1`");
    refused("%PDF-1.7", "file-type", "PDF");
    refused("PK\x03\x04", "file-type", "ZIP");
    for source in ["no headings", "<html/>", "{}", "<document/>"] {
        refused(source, "format", "");
    }
    for source in [" ", "<Bundle/>", &epi("<p> </p>")] {
        refused(source, "empty", "");
    }
}

#[test]
fn damaged_files_are_refused() {
    refused(["【A】5 ".as_bytes(), b"\xb5g"].concat(), "encoding", "");
    refused(b"<Bundle>\xb5g</Bundle>", "encoding", "");
    refused(b"\xff\xfe\x10\x30\x00", "encoding", "");
    for source in ["<a>\n<b>", "<a/>\n<a/>", "<a>\n</b>", "<a>\n&own;</a>", "{\n\"a\"}", "{}\n{}", "<Bundle>\n【A】<b>"]
    {
        refused(source, "syntax", "line `2`");
    }
    refused("<!DOCTYPE a [<!ENTITY b 'c'>]><a>&b;</a>", "doctype", "");
    refused(r#"{"resourceType": "Composition", "section": [{"text": "5 mg"}]}"#, "syntax", "5 mg");
    refused(epi("<table>5 mg</table>"), "syntax", "5 mg");
    refused(epi("<ol start='x'/>"), "attribute", "start");
    refused(spl("<text><footnoteRef IDREF='gone'/></text>"), "attribute", "gone");
}

#[test]
fn unsupported_elements_are_named() {
    for name in ["script", "style", "iframe", "object", "svg", "math", "form", "bdo"] {
        let json = format!(r#"{{"resourceType": "Composition",{}"text": {{"div": "<{name}/>"}}}}"#, '\n');
        let tag = format!("\n<{name}/>");
        for source in [json, epi(&tag), spl(&tag), epi(&format!("<table><tr>{tag}</tr></table>"))] {
            refused(source, "element", &format!("`{name}`, line `2`"));
        }
    }
}

#[test]
fn text_that_could_be_misread_is_refused() {
    for css in ["display: NONE", "text-decoration:line-through", "font-size:0pt", "opacity:0", "color:#fff"] {
        refused(epi(&format!("<p style='{css}'><b>50</b></p>")), "hidden", "50");
    }
    for xhtml in ["<del>50</del>", "<img hidden='' src='50'/>", "<content revised='delete'>50</content>"] {
        refused(epi(xhtml), "hidden", "50");
    }
    refused(epi("5 <span style='font-family:Symbol'>m</span>g"), "font", "`m`");
    refused(epi("<p style='unicode-bidi:bidi-override'>15</p>"), "attribute", "unicode-bidi");
    for (text, code) in
        [("\u{f06d}", "F06D"), ("\u{202e}", "202E"), ("\u{fffd}", "FFFD"), ("\x08", "0008"), ("Âµ", "C2")]
    {
        refused(epi(text), "character", code);
        refused(format!("【A】{text}"), "character", code);
    }
}

#[test]
fn each_limit_is_named() {
    refused(vec![b' '; MAX_SOURCE_BYTES + 1], "source-bytes", "8000000");
    refused("<a>".repeat(100_000), "depth", "100");
    refused("{\"a\":[".repeat(100_000), "depth", "100");
    refused(epi(&format!("{}a{}", "<ul><li>".repeat(48), "</li></ul>".repeat(48))), "depth", "32");
    refused(epi(&"<b/>".repeat(400_000)), "elements", "400000");
    refused(format!("{{\"a\":[{}", "null,".repeat(400_000)), "elements", "400000");
    refused("【A】\n".repeat(50_001), "elements", "100000");
    refused(epi(&"药".repeat(333_333)), "length", "1000000");
    refused(epi("<table><tr><td colspan='101'/></tr></table>"), "span", "100");
    refused(epi(&format!("<img alt='{}'/>", "a".repeat(70_000))), "label", "65535");
}

#[test]
fn repeated_references_count_towards_the_limit() {
    let media = format!("<observationMedia ID='m'><text>{}</text></observationMedia>", "a".repeat(60_000));
    let references = "m ".repeat(1_000);
    refused(spl(&format!("<text><renderMultiMedia referencedObject='{references}'/></text>{media}")), "length", "");
}

#[test]
fn unusable_pictures_are_refused() {
    refused(epi("<img src='data:image/svg+xml;base64,PHN2Zy8+'/>"), "picture-format", "svg");
    refused_with(epi("<img src='a'/>"), &[("a".into(), b"GIF8".repeat(250_001))], "picture-bytes", "`a`");
    let files = Vec::from_iter((0..101).map(|n| (n.to_string(), format!("GIF8{n}").into_bytes())));
    let images = String::from_iter((0..101).map(|n| format!("<img src='{n}'/>")));
    refused_with(epi(&images), &files, "picture-count", "100");
}
