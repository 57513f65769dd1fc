//! Tests that an invalid backup path is reported as a path error, not as a ledger error.

use crate::place::Place;
use std::{fs, path::Path};

fn refusal(place: &Place, arguments: &[&str]) -> String {
    let output = place.call(arguments);
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[test]
fn backup_names_what_is_wrong_with_its_folder() {
    let place = Place::new();
    fs::write(place.file("file"), "").expect("written");
    for is_running in [false, true] {
        let _node = is_running.then(|| place.run());
        for (above, cause) in [("missing", "No such file or directory"), ("file", "Not a directory")] {
            let said = refusal(&place, &["backup", &place.file(&format!("{above}/today"))]);
            assert!(said.contains(&format!("{}: {cause}", place.file(above))), "{said}");
        }
        let said = refusal(&place, &["backup", &place.file("file")]);
        assert!(said.contains(&format!("{} already exists", place.file("file"))), "{said}");
    }
}

#[test]
fn restore_tells_a_mistyped_folder_from_half_a_backup() {
    let place = Place::new();
    for lost in medproof_store::BACKUP_FILES {
        let backup = place.file(&format!("without {lost}"));
        let said = refusal(&place, &["restore", &backup]);
        assert!(said.contains(&backup), "{said}");
        place.json(&["backup", &backup]);
        fs::remove_file(Path::new(&backup).join(lost)).expect("removed");
        let said = refusal(&place, &["restore", &backup]);
        assert!(said.starts_with("This backup is not whole"), "{said}");
    }
}
