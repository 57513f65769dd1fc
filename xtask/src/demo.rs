//! `cargo xtask demo` runs a node that serves the web pages and one simulated year of a region's data. `cargo xtask
//! story` demonstrates only the light client.

use crate::parallel::with_background;
use crate::steps::ProgressReporter;
use crate::{Result, app, command, expect_no_arguments, paths, programs, setup, web};

/// Builds the node and the pages, then runs a demo node until it is interrupted.
pub(crate) fn task(arguments: &[&str]) -> Result {
    let mut steps = ProgressReporter::new(&["tools", "the node and the pages", "the demonstration"]);
    // Installing tools mostly waits for the network, so build `medproof-glue` at the same time. The web pages need that
    // program, and it cannot be built in the next step, when cargo is busy building the node.
    steps.next(|| with_background(|| programs::build(programs::GLUE), || setup::provide(web::NEEDS)))?;
    // The node's last crates compile on a single core for a minute, so build the pages in parallel.
    let (node, pages) = steps.next(|| with_background(|| programs::build(programs::NODE), web::build))?;
    steps.last("the demonstration: its year is made once, in a quarter of a minute, then the address is shown");
    let mut program = command::program(&node.display().to_string());
    program.arg("--data").arg(paths::target().join("demo")).arg("demo").arg("--web-dir").arg(pages);
    let app = app::apk_path();
    if app.exists() {
        program.arg("--android-app").arg(app);
    }
    // Use a smaller data set than the default, which would keep a newcomer waiting for another minute.
    for (flag, count) in [("--lots", "20"), ("--products", "50")] {
        if !arguments.iter().any(|argument| argument.starts_with(flag)) {
            program.args([flag, count]);
        }
    }
    command::run(program.args(arguments))
}

/// Runs the light client's terminal demo.
pub(crate) fn light_client_demo(arguments: &[&str]) -> Result {
    expect_no_arguments(arguments)?;
    command::run(&mut command::program(&programs::build("story")?.display().to_string()))
}
