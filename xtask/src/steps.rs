//! Progress output for long tasks. Each step prints one line when it starts. When it ends, it prints its duration and
//! the remaining steps.

use crate::Result;
use std::time::Instant;

/// A progress reporter for the ordered steps of a task.
pub(crate) struct ProgressReporter<'a> {
    remaining: &'a [&'a str],
    total: usize,
}

impl<'a> ProgressReporter<'a> {
    pub(crate) fn new(names: &'a [&'a str]) -> Self {
        Self { remaining: names, total: names.len() }
    }

    /// Announces the last step, which runs until the user stops it.
    pub(crate) fn last(self, name: &str) {
        println!("\n[{0}/{0}] {name}", self.total);
    }

    /// Runs the next step.
    pub(crate) fn next<T>(&mut self, work: impl FnOnce() -> Result<T>) -> Result<T> {
        let Some((name, left)) = self.remaining.split_first() else { return work() };
        let number = self.total - left.len();
        println!("\n[{number}/{}] {name} …", self.total);
        let begin = Instant::now();
        let done = work()?;
        self.remaining = left;
        println!("[{number}/{}] {name}: {} s{}", self.total, begin.elapsed().as_secs(), rest(left));
        Ok(done)
    }
}

fn rest(left: &[&str]) -> String {
    if left.is_empty() { String::new() } else { format!("; left: {}", left.join(", ")) }
}

#[cfg(test)]
mod tests {
    use super::{ProgressReporter, rest};

    #[test]
    fn a_step_that_fails_ends_the_task() {
        let mut steps = ProgressReporter::new(&["one", "two"]);
        assert_eq!(steps.next(|| Ok(7)).ok(), Some(7));
        assert!(steps.next(|| Err::<(), _>("no".into())).is_err());
        assert_eq!((rest(steps.remaining), rest(&[])), ("; left: two".into(), String::new()));
    }
}
