//! The verdicts that the first start prints while the node compiles.

use std::process::Command;

#[test]
fn the_short_story_has_three_verdicts() {
    let output = Command::new(env!("CARGO_BIN_EXE_story")).arg("--short").env("LANG", "C").output().unwrap();
    let text = String::from_utf8(output.stdout).unwrap();
    let verdicts: Vec<_> =
        text.split("── ").skip(1).filter_map(|pack| pack.lines().nth(1)?.split_whitespace().next()).collect();
    assert_eq!(verdicts, ["ok", "do-not-use", "ok"], "{text}");
}
