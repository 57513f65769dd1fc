//! `cargo xtask demo` runs a node that serves the web pages and one simulated year of a region's data. `cargo xtask
//! story` demonstrates only the light client.

use crate::parallel::with_background;
use crate::steps::ProgressReporter;
use crate::{Result, app, command, expect_no_arguments, paths, programs, setup, web, web_tools};
use std::{env, ffi::OsString, fs, path::Path};

/// Builds the node and the pages, then runs a demo node until it is interrupted.
pub(crate) fn task(arguments: &[&str]) -> Result {
    let mut steps = ProgressReporter::new(&["tools and the verifier", "the node and the pages", "the demonstration"]);
    // Installing tools mostly waits for the network, so compile at the same time. The pages need `medproof-glue`, which
    // cannot be built in the next step, when cargo is busy with the node.
    let compile = || programs::build(programs::GLUE).and_then(|_| programs::build(STORY));
    steps.next(|| with_background(compile, || setup::provide(web_tools::NEEDS)))?;
    println!("\nThe verifier is ready. It checks three sample packs against their proofs:\n");
    story(&["--short"])?;
    let (node, pages) = steps.next(|| {
        // The node's last crates leave a core idle, so build the pages in parallel.
        let (node, _) = with_background(
            || programs::build_with_progress(programs::NODE),
            || {
                command::silence();
                Ok(web::build().is_ok())
            },
        )?;
        // If the silent build has failed, this one shows why.
        Ok((node, web::build()?))
    })?;
    steps.last("the demonstration: its year is made once, in about a minute, then the address is shown");
    let data = paths::target().join("demo");
    if fs::read_to_string(data.join("demo.json")).is_ok_and(|samples| !samples.contains(r#""trace_code": ""#)) {
        println!("  {} holds a smaller or older demonstration; delete it to get the whole one", data.display());
    }
    let mut program = command::program(&node.display().to_string());
    // A line for each request would push the address off the screen.
    program.env("MEDPROOF_LOG", env::var("MEDPROOF_LOG").unwrap_or_else(|_| "warn".into()));
    command::run(program.arg("--data").arg(data).args(node_arguments(&pages)).args(arguments))
}

/// Returns the node's arguments, without its data folder. `demo_task.test.js` starts a node with the same ones.
pub(crate) fn node_arguments(pages: &Path) -> Vec<OsString> {
    let mut arguments = vec!["demo".into(), "--web-dir".into(), pages.into()];
    let app = app::apk_path();
    if app.exists() {
        arguments.extend(["--android-app".into(), app.into()]);
    }
    arguments
}

/// Runs the light client's terminal demo.
pub(crate) fn light_client_demo(arguments: &[&str]) -> Result {
    expect_no_arguments(arguments)?;
    story(&[])
}

fn story(arguments: &[&str]) -> Result {
    command::run(command::program(&programs::build(STORY)?.display().to_string()).args(arguments))
}

const STORY: &str = "story";
