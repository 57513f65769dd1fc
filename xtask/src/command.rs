//! Child processes. They run in the checkout's root, with the installed tools first on `PATH`.

use crate::{Result, deadline, paths};
use std::cell::Cell;
use std::env;
use std::ffi::OsString;
use std::io::{BufRead, BufReader, Read, Write};
use std::process::{Command, Stdio};

/// Creates a command for a program on `PATH`. Standard input is closed, so that nothing can wait for a prompt.
pub(crate) fn program(name: &str) -> Command {
    let mut command = Command::new(name);
    command.current_dir(paths::root()).stdin(Stdio::null()).env("PATH", path());
    command
}

/// Creates a command for the cargo that runs this task.
pub(crate) fn cargo() -> Command {
    let mut cargo = program(&env::var("CARGO").unwrap_or_else(|_| "cargo".into()));
    // Remove the variables that cargo set for xtask's own package. Some build scripts rerun when these change, so
    // alternating between xtask and plain cargo would rebuild hundreds of crates each time.
    for (name, _) in env::vars_os() {
        if ["CARGO_PKG_", "CARGO_MANIFEST_"].iter().any(|start| name.to_string_lossy().starts_with(start)) {
            cargo.env_remove(name);
        }
    }
    cargo
}

/// Creates a command for nightly cargo, which Miri needs.
pub(crate) fn nightly_cargo() -> Command {
    let mut command = program("rustup");
    command.args(["run", "nightly", "cargo"]).env_remove("CARGO").env_remove("RUSTC");
    // xtask runs under stable cargo, which points `LD_LIBRARY_PATH` at the stable compiler's libraries. Remove the
    // variable, so that the nightly compiler does not load them.
    command.env_remove("LD_LIBRARY_PATH");
    command
}

/// Prints and runs the command with its output visible. Fails if the command fails.
pub(crate) fn run(command: &mut Command) -> Result {
    if IS_QUIET.get() {
        command.stdout(Stdio::null()).stderr(Stdio::null());
    } else {
        show(command);
    }
    let status = command.status().map_err(|cause| not_started(command, &cause))?;
    check(command, status)
}

/// Silences [`run`] on the current thread.
pub(crate) fn silence() {
    IS_QUIET.set(true);
}

thread_local! {
    static IS_QUIET: Cell<bool> = const { Cell::new(false) };
}

/// Works like [`run`], and also passes each line of standard output and standard error to `on_line`.
pub(crate) fn run_reading(command: &mut Command, mut on_line: impl FnMut(&str)) -> Result {
    show(command);
    read_lines(command, |line| {
        println!("{line}");
        on_line(line);
    })
}

/// Works like [`run_reading`], but prints nothing.
pub(crate) fn read_lines(command: &mut Command, on_line: impl FnMut(&str)) -> Result {
    let (reader, writer) = std::io::pipe()?;
    let spawned = command.stdout(writer.try_clone()?).stderr(writer).spawn();
    // The command holds the pipe's writing ends, which must close before the reader sees the end.
    command.stdout(Stdio::inherit()).stderr(Stdio::inherit());
    let mut child = spawned.map_err(|cause| not_started(command, &cause))?;
    forward_lines(reader, on_line)?;
    let status = child.wait()?;
    check(command, status)
}

fn forward_lines(pipe: impl Read, mut on_line: impl FnMut(&str)) -> Result {
    // After the deadline, a runner would report its killed tests as failed.
    for line in BufReader::new(pipe).split(b'\n').filter(|_| !deadline::has_passed()) {
        on_line(&String::from_utf8_lossy(&line?));
    }
    Ok(())
}

/// Runs the command and returns its standard output. Fails if the command fails.
pub(crate) fn stdout(command: &mut Command) -> Result<String> {
    let output = command.output().map_err(|cause| not_started(command, &cause))?;
    if !output.status.success() {
        std::io::stderr().write_all(&output.stderr)?;
    }
    check(command, output.status)?;
    Ok(String::from_utf8(output.stdout)?)
}

/// Runs the command silently and returns true if it succeeds.
pub(crate) fn succeeds(command: &mut Command) -> bool {
    let quiet = command.stdout(Stdio::null()).stderr(Stdio::null());
    quiet.status().is_ok_and(|status| status.success())
}

/// Returns true if this process runs as root and can install Debian packages.
pub(crate) fn is_root() -> bool {
    stdout(program("id").arg("-u")).is_ok_and(|id| id.trim() == "0")
}

fn path() -> OsString {
    let old = env::var_os("PATH").unwrap_or_default();
    let tools_bin = paths::tools().join("bin");
    env::join_paths(std::iter::once(tools_bin).chain(env::split_paths(&old))).unwrap_or(old)
}

fn show(command: &Command) {
    println!("$ {}", line(command));
}

fn check(command: &Command, status: std::process::ExitStatus) -> Result {
    if status.success() {
        return Ok(());
    }
    Err(format!("`{}` failed: {status}", line(command)).into())
}

fn not_started(command: &Command, cause: &std::io::Error) -> String {
    format!("cannot start `{}`: {cause}", line(command))
}

fn line(command: &Command) -> String {
    let name = std::path::Path::new(command.get_program()).file_name().unwrap_or(command.get_program());
    let words = std::iter::once(name).chain(command.get_args());
    words.map(|word| word.to_string_lossy()).collect::<Vec<_>>().join(" ")
}
