//! Real leaflets from the FDA and from the Gravitate-Health project.

use crate::{fixtures::notation, words};
use medproof_core::hash::sha256;
use medproof_leaflets::convert;
use medproof_tests::{report, suites};
use std::fs;

#[test]
fn spl_labels_keep_every_word() {
    check_folder("spl");
}

#[test]
fn epi_bundles_keep_every_word() {
    check_folder("fhir-epi");
}

fn check_folder(format: &str) {
    let suite = format!("leaflets/{format}");
    let Some(folder) = suites::find(&suite) else { return };
    let paths: Vec<_> = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect();
    assert!(!paths.is_empty());
    for path in &paths {
        let (source, name) = (fs::read_to_string(path).unwrap(), path.display().to_string());
        let leaflet = convert(source.as_bytes(), &[]).unwrap_or_else(|error| panic!("{name}: {error}"));
        assert!(words::assert_same(&source, leaflet.document.blocks(), &name) > 100, "{name}");
        assert_eq!((leaflet.format.name(), leaflet.language.is_some()), (format, true), "{name}");
        assert_eq!(Vec::from_iter(leaflet.pictures.iter().map(|file| sha256(file))), leaflet.document.pictures());
        let outline = notation(leaflet.document.blocks());
        assert_eq!(
            outline.matches("<row ").count(),
            words::without_comments(&source).matches("</tr>").count(),
            "{name}"
        );
        for script in ["sup", "sub"] {
            let prefix = format!("<{script}");
            let mut converted = outline.split(&prefix).skip(1).map(|rest| rest.split('>').next().unwrap());
            for rest in source.split(&format!("<{script}>")).skip(1) {
                let text = html_escape::decode_html_entities(rest.split('<').next().unwrap());
                assert!(
                    text.trim().is_empty() || converted.any(|found| found.ends_with(text.trim())),
                    "{name}: {text}"
                );
            }
        }
    }
    report::ran(&suite, paths.len());
}
