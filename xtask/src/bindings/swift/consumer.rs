//! Follows the iOS manual: a new package outside the checkout, made of the manual's code blocks, gets a verdict.

use super::sources;
use crate::bindings::recreate_dir;
use crate::demonstration::DemoNode;
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, command, paths, setup};
use std::path::Path;
use std::{env, fs, process};

pub(crate) fn stage(_: &mut TestRun) -> Result<StageOutcome> {
    let folder = env::temp_dir().join(format!("medproof-swift-{}", process::id()));
    recreate_dir(&folder)?;
    let output = follow_manual(&folder);
    fs::remove_dir_all(folder)?;
    match output?.lines().last() {
        Some("ok Registered. No recall.") => Ok(StageOutcome::Passed),
        other => Err(format!("the manual's program printed {other:?}").into()),
    }
}

fn follow_manual(folder: &Path) -> Result<String> {
    let manual = fs::read_to_string(paths::root().join("docs/en/library/ios.md"))?;
    let [.., manifest, program] = swift_blocks(&manual)[..] else { return Err("the manual shows no package".into()) };
    sources::assemble_in(&folder.join("medproof/mobile-bindings"))?;
    let node = DemoNode::start()?;
    let package = folder.join("hello");
    fs::create_dir_all(package.join("Sources"))?;
    fs::write(package.join("Package.swift"), manifest)?;
    fs::write(package.join("Sources/main.swift"), program)?;
    fs::copy(node.data().join("anchor.mpanchor"), package.join("anchor.mpanchor"))?;
    command::stdout(setup::swift(&[folder.to_owned()], &["run", "hello", &node.url]).current_dir(package))
}

fn swift_blocks(manual: &str) -> Vec<&str> {
    manual.split("```swift\n").skip(1).filter_map(|rest| rest.split("```").next()).collect()
}
