//! `cargo xtask demo`: a node with a region's year, and the pages; `cargo xtask story`: the light client alone.

use crate::side_by_side::in_spare_time;
use crate::steps::Steps;
use crate::{Result, app, command, place, programs, refuse, setup, web};

/// Builds node and pages, then runs a demonstration node until it is interrupted.
pub(crate) fn task(arguments: &[&str]) -> Result {
    let mut steps = Steps::new(&["tools", "the node and the pages", "the demonstration"]);
    // One waits for the network, the other for the processor. The glue comes first: cargo builds one thing at a time.
    steps.next(|| in_spare_time(|| programs::build(programs::GLUE), || setup::provide(web::NEEDS)))?;
    // The node's last crates keep one core busy for a minute; the pages take the other one then.
    let (node, pages) = steps.next(|| in_spare_time(|| programs::build(programs::NODE), web::build))?;
    steps.last("the demonstration: its year is made once, in a quarter of a minute, then the address is shown");
    let mut program = command::program(&node.display().to_string());
    program.arg("--data").arg(place::target().join("demo")).arg("demo").arg("--web-dir").arg(pages);
    let app = app::made();
    if app.exists() {
        program.arg("--android-app").arg(app);
    }
    // Enough to look at: all that the program makes by itself would keep a newcomer waiting for a minute more.
    for (flag, count) in [("--lots", "20"), ("--products", "50")] {
        if !arguments.iter().any(|argument| argument.starts_with(flag)) {
            program.args([flag, count]);
        }
    }
    command::run(program.args(arguments))
}

/// Tells the light client's story in the terminal.
pub(crate) fn story(arguments: &[&str]) -> Result {
    refuse(arguments)?;
    command::run(&mut command::program(&programs::build("story")?.display().to_string()))
}
