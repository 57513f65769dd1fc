//! The generated shell completions and man pages.

use crate::{servers::stdout_of, testnet::NodeHandle};
use std::{fs, process::Command};

#[test]
fn bash_completes_commands_and_man_pages_exist_in_both_languages() {
    let dir = tempfile::tempdir().unwrap();
    let node = NodeHandle::new(dir.path(), 1);
    fs::write(dir.path().join("completions"), node.output("completions bash")).unwrap();
    let script = ". ./completions; COMP_WORDS=(medproof objects fe); COMP_CWORD=2; _medproof medproof fe objects; echo $COMPREPLY";
    assert_eq!(stdout_of(Command::new("bash").args(["-c", script]).current_dir(&dir)), "fetch\n");
    for (language, text) in [("en", "Ignore snapshots"), ("zh", "快照")] {
        node.json(&format!("man {language} --language {language}"));
        let page = fs::read_to_string(dir.path().join(language).join("medproof-objects-fetch.1")).unwrap();
        assert!(page.contains(text), "{page}");
    }
}
