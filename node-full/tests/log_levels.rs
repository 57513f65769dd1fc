//! Tests of the `MEDPROOF_LOG` filter on a healthy node.

use crate::place::Place;
use std::fs::{self, File};

/// Returns the log of a node without peers after two blocks.
fn log(filter: &str) -> String {
    let place = Place::new();
    let file = File::create(place.file("log")).unwrap();
    let _node = place.run_with(|command| command.env("MEDPROOF_LOG", filter).stderr(file));
    place.add_medicine();
    fs::read_to_string(place.file("log")).unwrap()
}

#[test]
fn a_lower_level_brings_no_false_errors() {
    assert_eq!([log("error"), log("WARN")], ["", ""]);
    let usual = log("info");
    assert!(usual.contains("/v1/lots") && !usual.contains("ERROR"), "{usual}");
}

#[test]
fn the_engine_can_be_asked_for_by_name() {
    assert!(log("arc_malachitebft=info").contains("arc_malachitebft"));
}
