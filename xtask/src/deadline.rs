//! The time limit of `cargo xtask test --minutes`.

use crate::Result;
use std::process::Command;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};
use std::{process, thread};

static DEADLINE: OnceLock<Instant> = OnceLock::new();

/// The number of running calls of [`uninterrupted`].
static PROTECTED: AtomicUsize = AtomicUsize::new(0);

/// Sets the time after which no stage or installation starts.
pub(crate) fn set(deadline: Instant) {
    DEADLINE.get_or_init(|| deadline);
}

/// Kills every process that this one has started, directly or not, from the deadline on, if there is one.
///
/// A process group would be simpler, but nextest and Chromium start groups of their own.
pub(crate) fn enforce() {
    let Some(&deadline) = DEADLINE.get() else { return };
    thread::spawn(move || {
        thread::sleep(deadline.saturating_duration_since(Instant::now()));
        while kill_descendants().inspect_err(|cause| eprintln!("cannot stop the running tests: {cause}")).is_ok() {
            thread::sleep(Duration::from_millis(200));
        }
    });
}

/// Returns true if the time is up. The failure of a command then says nothing about its tests.
pub(crate) fn has_passed() -> bool {
    DEADLINE.get().is_some_and(|deadline| Instant::now() >= *deadline)
}

/// Runs `work` to its end, unless the time is up already. Killing a package manager could damage the machine.
pub(crate) fn uninterrupted<T>(work: impl FnOnce() -> Result<T>) -> Result<T> {
    PROTECTED.fetch_add(1, Ordering::SeqCst);
    let result = if has_passed() { Err("the time is up".into()) } else { work() };
    PROTECTED.fetch_sub(1, Ordering::SeqCst);
    result
}

fn kill_descendants() -> Result {
    if PROTECTED.load(Ordering::SeqCst) > 0 {
        return Ok(());
    }
    let table = String::from_utf8(Command::new("ps").args(["-A", "-o", "pid=", "-o", "ppid="]).output()?.stdout)?;
    // Some have exited meanwhile, such as `ps` itself.
    Command::new("kill").arg("-KILL").args(descendants(&table, &process::id().to_string())).output()?;
    Ok(())
}

/// Finds the descendants of `root` in lines of `PID PARENT`, parents first.
fn descendants<'a>(table: &'a str, root: &str) -> Vec<&'a str> {
    let rows = table.lines().filter_map(|line| line.trim().split_once(' '));
    let children = rows.filter(|(_, parent)| parent.trim() == root).map(|(child, _)| child);
    children.flat_map(|child| [vec![child], descendants(table, child)].concat()).collect()
}

#[cfg(test)]
mod tests {
    #[test]
    fn finds_only_descendants() {
        let table = "    1     0\n    5    12\n   10     1\n   11     1\n   12    10\n   13   100\n   14    10\n";
        assert_eq!(super::descendants(table, "10"), ["12", "5", "14"]);
    }
}
