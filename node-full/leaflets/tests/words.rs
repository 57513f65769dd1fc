//! An extraction of words that shares no code with the converter: it splits the source at `<` and `>`.

use medproof_core::leaflet::{Node, NodeKind};
use serde_json::Value;

/// Asserts that both have exactly the same words and signs in the same order.
pub(crate) fn assert_same(source: &str, blocks: &[Node], name: &str) -> usize {
    let expected = words(&serde_json::from_str(source).map_or_else(|_| xml_text(source), |json| json_text(&json)));
    let found = words(&document_text(blocks));
    let same = expected.iter().zip(&found).take_while(|(a, b)| a == b).count();
    let rest = |words: &[String]| Vec::from_iter(words.iter().skip(same.saturating_sub(5)).take(15).cloned());
    assert_eq!(rest(&found), rest(&expected), "{name}");
    same
}

/// Splits at spaces, and at the brackets and marks that footnotes get.
fn words(text: &str) -> Vec<String> {
    let pieces = text.split("[†").enumerate().map(|(index, piece)| match index {
        0 => piece,
        _ => piece.trim_start_matches(|c: char| c.is_ascii_digit() || c == ':'),
    });
    let words = pieces.flat_map(|piece| piece.split(|c: char| c.is_whitespace() || c == '[' || c == ']'));
    words.filter(|word| !word.is_empty()).map(String::from).collect()
}

fn document_text(nodes: &[Node]) -> String {
    use NodeKind::*;
    let text = |node: &Node| match node.kind {
        Text => node.text.clone(),
        Picture => PICTURE.into(),
        Bold | Italic | Underline | Subscript | Superscript => document_text(&node.children),
        // Computed markers end in a full stop. Others are the source's captions.
        _ => format!(" {} {} ", without_number(&node.text), document_text(&node.children)),
    };
    nodes.iter().map(text).collect()
}

fn without_number(marker: &str) -> &str {
    if marker.trim().ends_with('.') { "" } else { marker }
}

fn json_text(json: &Value) -> String {
    match json {
        Value::Object(_) if json["resourceType"] == "Composition" => section_text(json, json["section"].is_array()),
        Value::Object(_) if json["epi"].is_object() => json_text(&json["epi"]),
        Value::Object(fields) => fields.values().map(json_text).collect(),
        Value::Array(items) => items.iter().map(json_text).collect(),
        _ => String::new(),
    }
}

fn section_text(section: &Value, may_summarize: bool) -> String {
    let is_summary = may_summarize && section["text"]["status"] != "additional";
    let xhtml = section["text"]["div"].as_str().filter(|_| !is_summary).unwrap_or("");
    let children = section["section"].as_array().into_iter().flatten().map(|child| section_text(child, false));
    let text = xml_text(&format!("<section><text>{xhtml}</text></section>"));
    format!(" {} {text} {}", section["title"].as_str().unwrap_or(""), String::from_iter(children))
}

pub(crate) fn without_comments(xml: &str) -> String {
    xml.split("<!--").map(|part| part.split_once("-->").map_or(part, |(_, rest)| rest)).collect()
}

fn xml_text(xml: &str) -> String {
    let xml = without_comments(xml);
    let (mut path, mut body, mut foot) = (Vec::new(), String::new(), String::new());
    for (tag, text) in xml.split('<').filter_map(|part| part.split_once('>')) {
        let name = tag.trim_matches('/').split_whitespace().next().unwrap();
        if tag == "/table" {
            body += &std::mem::take(&mut foot);
        }
        let out = if path.contains(&"tfoot") { &mut foot } else { &mut body };
        if name == "title" && matches!(path.last(), Some(&"section" | &"Composition")) {
            *out += tag.split_once("value=\"").map_or("", |(_, rest)| rest.split('"').next().unwrap());
        }
        if tag.starts_with('/') {
            path.pop();
        } else if !tag.ends_with(['/', '?']) {
            path.push(name);
        }
        if !INLINE.split(' ').any(|inline| inline == name) {
            out.push(' ');
        }
        if path.windows(2).any(|pair| matches!(pair, ["document" | "section" | "highlight", "title" | "text"])) {
            if matches!(name, "img" | "renderMultiMedia") && !tag.starts_with('/') {
                *out += PICTURE;
            }
            *out += if path.ends_with(&["item", "caption"]) { without_number(text) } else { text };
        }
    }
    html_escape::decode_html_entities(&body).into()
}

const INLINE: &str = "a b i u em strong span small code sub sup content linkHtml";
const PICTURE: &str = " (picture) ";
