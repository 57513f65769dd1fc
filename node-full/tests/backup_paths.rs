//! Tests that an invalid backup path is reported as a path error, not as a ledger error.

use crate::cli_fixture::CliFixture;
use std::{fs, path::Path};

fn refusal(cli: &CliFixture, arguments: &[&str]) -> String {
    let output = cli.call(arguments);
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[test]
fn backup_reports_an_invalid_folder() {
    let cli = CliFixture::new();
    fs::write(cli.file("file"), "").expect("written");
    for is_running in [false, true] {
        let _node = is_running.then(|| cli.run());
        for (parent, cause) in [("missing", "No such file or directory"), ("file", "Not a directory")] {
            let stderr = refusal(&cli, &["backup", &cli.file(&format!("{parent}/today"))]);
            assert!(stderr.contains(&format!("{}: {cause}", cli.file(parent))), "{stderr}");
        }
        let stderr = refusal(&cli, &["backup", &cli.file("file")]);
        assert!(stderr.contains(&format!("{} already exists", cli.file("file"))), "{stderr}");
    }
}

#[test]
fn restore_distinguishes_a_wrong_path_from_an_incomplete_backup() {
    let cli = CliFixture::new();
    for lost in medproof_store::BACKUP_FILES {
        let backup = cli.file(&format!("without {lost}"));
        let stderr = refusal(&cli, &["restore", &backup]);
        assert!(stderr.contains(&backup), "{stderr}");
        cli.json(&["backup", &backup]);
        fs::remove_file(Path::new(&backup).join(lost)).expect("removed");
        let stderr = refusal(&cli, &["restore", &backup]);
        assert!(stderr.starts_with("This backup is not whole"), "{stderr}");
    }
}
