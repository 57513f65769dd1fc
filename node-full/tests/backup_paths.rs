//! Tests that an invalid backup path is reported as a path error, not as a ledger error.

use crate::cli_fixture::CliFixture;
use std::{fs, path::Path};

fn refusal(place: &CliFixture, arguments: &[&str]) -> String {
    let output = place.call(arguments);
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[test]
fn backup_reports_an_invalid_folder() {
    let place = CliFixture::new();
    fs::write(place.file("file"), "").expect("written");
    for is_running in [false, true] {
        let _node = is_running.then(|| place.run());
        for (parent, cause) in [("missing", "No such file or directory"), ("file", "Not a directory")] {
            let stderr = refusal(&place, &["backup", &place.file(&format!("{parent}/today"))]);
            assert!(stderr.contains(&format!("{}: {cause}", place.file(parent))), "{stderr}");
        }
        let stderr = refusal(&place, &["backup", &place.file("file")]);
        assert!(stderr.contains(&format!("{} already exists", place.file("file"))), "{stderr}");
    }
}

#[test]
fn restore_distinguishes_a_wrong_path_from_an_incomplete_backup() {
    let place = CliFixture::new();
    for lost in medproof_store::BACKUP_FILES {
        let backup = place.file(&format!("without {lost}"));
        let stderr = refusal(&place, &["restore", &backup]);
        assert!(stderr.contains(&backup), "{stderr}");
        place.json(&["backup", &backup]);
        fs::remove_file(Path::new(&backup).join(lost)).expect("removed");
        let stderr = refusal(&place, &["restore", &backup]);
        assert!(stderr.starts_with("This backup is not whole"), "{stderr}");
    }
}
