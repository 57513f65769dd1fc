//! The structure, language, encodings and pictures of each format.

use crate::fixtures::{epi, notation, outline, spl};
use medproof_leaflets::convert;
use serde_json::json;

fn language(source: &str) -> Option<String> {
    convert(source.as_bytes(), &[]).unwrap().language
}

#[test]
fn compositions_are_found_in_every_wrapper() {
    let section = json!({"title": "A", "_title": {"id": "x"}, "section": [{"title": "B", "text": {"div": "b"}}]});
    let text = json!({"status": "additional", "div": "<div>t</div>"});
    let bare = json!({"resourceType": "Composition", "title": "T", "text": text, "section": [section]});
    let bundle = json!({"resourceType": "Bundle", "language": "pt-PT", "entry": [{"resource": bare}]});
    let nested = json!({"epi": {"resourceType": "Bundle", "entry": [{"resource": bundle}]}});
    assert_eq!(language(&nested.to_string()).unwrap(), "pt-PT");
    assert_eq!(language(&bare.to_string()), None);
    for source in [bare, bundle, nested] {
        assert_eq!(outline(source.to_string()), "<h1 T><p t><h2 A><h3 B><p b>");
    }
}

#[test]
fn each_composition_has_its_own_contained_pictures() {
    let binary = |id, data| json!({"resourceType": "Binary", "id": id, "data": data});
    let section = json!({"title": "A", "text": {"div": "<img src='#a'/><img src='Binary/b'/>"}});
    let composition =
        |data| json!({"resourceType": "Composition", "contained": [binary("a", data)], "section": [section]});
    let resources = [composition("R0lGODE="), composition("R0lG\nODM"), binary("b", "R0lGODI=")];
    let bundle = json!({"resourceType": "Bundle", "entry": resources.map(|resource| json!({"resource": resource}))});
    assert_eq!(convert(bundle.to_string().as_bytes(), &[]).unwrap().pictures, [b"GIF81", b"GIF82", b"GIF83"]);
}

#[test]
fn pictures_are_supplied_embedded_or_named() {
    let files = [("Dose.gif".into(), b"GIF82".into()), ("other.gif".into(), b"GIF83".into())];
    let source = epi("<img src='data:image/gif;base64,R0lGODE='/><img src='adult/dose.gif' alt='A'/>\
        <img src='child/dose.gif' alt='C'/>");
    let leaflet = convert(source.as_bytes(), &files).unwrap();
    assert_eq!(notation(leaflet.document.blocks()), "<p picture()picture(A)missing(C (child/dose.gif))>");
    assert_eq!(leaflet.pictures, [b"GIF81", b"GIF82"]);
    assert_eq!([leaflet.missing_pictures, leaflet.unused_pictures], [["child/dose.gif"], ["other.gif"]]);
}

#[test]
fn a_boxed_warning_keeps_its_pictures_and_highlights() {
    let source = spl("<code code='34066-1'/><title>W</title>\
        <text><renderMultiMedia referencedObject='m'><caption>C</caption></renderMultiMedia></text>\
        <excerpt><highlight><text><content styleCode='bold italics'>H</content></text></highlight></excerpt>\
        <component><observationMedia ID='m'><text>D</text><value><reference value='m.jpg'/></value>\
        </observationMedia></component>");
    assert_eq!(outline(source), "<box <h2 W><p missing(D (m.jpg))><p <bold C>><p <bold <italic H>>>>");
}

#[test]
fn text_is_read_in_every_encoding() {
    let text = "核准日期\r\n示例片说明书\r【用法用量】口服，详见【注意事项】。参见\n【禁忌】\n\t剂量\n成人\t5μg\n　【禁忌】\n罕见\n【贮藏】：密封";
    let expected = "<p 核准日期><h1 示例片说明书><h2 用法用量><p 口服，详见【注意事项】。参见><p 【禁忌】>\
        <table <row <cell ><cell <p 剂量>>><row <cell <p 成人>><cell <p 5μg>>>><h2 禁忌><p 罕见><h2 贮藏><p 密封>";
    for text in [text.to_owned(), format!("\u{feff}{text}")] {
        assert_eq!(outline(&text), expected);
        assert_eq!(outline(encoding_rs::GB18030.encode(&text).0), expected);
        for order in [u16::to_le_bytes, u16::to_be_bytes] {
            assert_eq!(outline(Vec::from_iter(text.encode_utf16().flat_map(order))), expected);
        }
    }
    let latin = format!("<?xml version='1.0' encoding='ISO-8859-1'?>{}", epi("5 µg"));
    assert_eq!(outline(encoding_rs::WINDOWS_1252.encode(&latin).0), "<p 5 µg>");
}

#[test]
fn markup_in_plain_text_stays_text() {
    assert_eq!(outline("T\n【A】<script>x</script>"), "<h1 T><h2 A><p <script>x</script>>");
    assert_eq!(outline("<script>x</script>\n【A】b"), "<h1 <script>x</script>><h2 A><p b>");
}

#[test]
fn only_simplified_chinese_is_detected() {
    assert_eq!(language("【用法用量】口服，一次 5 mg").unwrap(), "zh-hans");
    for text in ["【Dosage】One tablet", "【用法】1日1回を服用する", "【適應症】緩解發燒"] {
        assert_eq!(language(text), None, "{text}");
    }
}
