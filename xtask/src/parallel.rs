//! Parallel execution.

use crate::{Result, command};
use std::sync::Mutex;
use std::thread;

/// Runs `work` on each item in order on several threads, and returns the items with their results. The first error is
/// returned after all work has finished.
pub(crate) fn map_parallel<'a, T: Send>(
    items: &[&'a str],
    threads: usize,
    work: impl Fn(&'a str) -> Result<T> + Sync,
) -> Result<Vec<(&'a str, T)>> {
    let waiting = Mutex::new(items.iter().enumerate());
    let next = || waiting.lock().ok()?.next();
    let worker = || {
        let mut done = Vec::new();
        while let Some((number, item)) = next() {
            // The boxed error is not `Send`, so pass its text instead.
            done.push((number, *item, work(item).map_err(|cause| cause.to_string())));
        }
        done
    };
    let mut done = thread::scope(|scope| {
        let workers: Vec<_> = (0..threads).map(|_| scope.spawn(worker)).collect();
        workers.into_iter().filter_map(|worker| worker.join().ok()).flatten().collect::<Vec<_>>()
    });
    done.sort_by_key(|(number, ..)| *number);
    if done.len() < items.len() {
        return Err("a worker panicked".into());
    }
    done.into_iter().map(|(_, item, result)| Ok((item, result?))).collect()
}

/// Returns the number of cores that this process may use.
pub(crate) fn cores() -> usize {
    thread::available_parallelism().map_or(1, usize::from)
}

/// Runs `first` on this thread while `second` runs on a low-priority thread. Waits for both to finish, even if one
/// fails.
pub(crate) fn with_background<A, B: Send>(
    first: impl FnOnce() -> Result<A>,
    second: impl FnOnce() -> Result<B> + Send,
) -> Result<(A, B)> {
    thread::scope(|scope| {
        let second = scope.spawn(|| {
            lower_priority();
            second().map_err(|cause| cause.to_string())
        });
        let first = first();
        let second = second.join().map_err(|_| "a worker panicked")?;
        Ok((first?, second?))
    })
}

/// Lowers the priority of this thread and of the programs that it starts. Linux has per-thread priorities; on other
/// systems this does nothing.
fn lower_priority() {
    let link = std::fs::read_link("/proc/thread-self").unwrap_or_default();
    if let Some(thread) = link.file_name() {
        command::succeeds(command::program("renice").args(["-n", "15", "-p"]).arg(thread));
    }
}

#[cfg(test)]
mod tests {
    use super::{map_parallel, with_background};
    use crate::command;

    #[test]
    #[cfg(target_os = "linux")]
    fn only_the_background_job_has_low_priority() {
        let niceness = || Ok(command::stdout(&mut command::program("nice"))?.trim().parse::<i32>()?);
        let before = niceness().ok();
        let both = with_background(niceness, niceness).ok();
        assert_eq!(both.map(|(first, _)| first), before);
        assert!(both.is_some_and(|(first, second)| second >= first.max(15)), "{both:?}");
        assert!(with_background(niceness, || Err::<(), _>("no".into())).is_err());
    }

    #[test]
    fn results_are_ordered_and_a_failure_stops_no_other_job() {
        let names = ["one", "two", "three"];
        let lengths = map_parallel(&names, 2, |name| Ok(name.len()));
        assert_eq!(lengths.ok(), Some(vec![("one", 3), ("two", 3), ("three", 5)]));
        let done = std::sync::atomic::AtomicUsize::new(0);
        let result = map_parallel(&names, 2, |name| {
            done.fetch_add(1, std::sync::atomic::Ordering::Relaxed);
            if name == "one" { Err("no".into()) } else { Ok(()) }
        });
        assert_eq!((result.map_err(|cause| cause.to_string()), done.into_inner()), (Err("no".into()), 3));
    }
}
