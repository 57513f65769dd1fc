//! The running node's output. A thread writes it, so that a closed pipe, a full disk or a stalled reader costs log
//! lines and never a request.
//!
//! `tracing-appender` does not count failed writes, and prints to standard output if its reader has stalled.

use std::{
    io::{self, Write},
    sync::{
        LazyLock, Mutex, PoisonError,
        atomic::{AtomicU64, AtomicUsize, Ordering},
        mpsc::{SyncSender, sync_channel},
    },
    thread,
    time::{Duration, Instant},
};

/// A writer for standard error that neither blocks nor fails. Each write must be a whole line.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct LogWriter;

impl Write for LogWriter {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        enqueue(Line::Stderr(line.to_vec()));
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Queues a line for standard output, which often shares its pipe or file with the log.
pub fn print(text: &str) {
    enqueue(Line::Stdout(format!("{text}\n").into_bytes()));
}

/// Waits until the queue is empty. Returns false if the reader has stalled.
pub fn flush() -> bool {
    let started = Instant::now();
    while PENDING.load(Ordering::Acquire) > 0 {
        if started.elapsed() > FLUSH_TIMEOUT {
            return false;
        }
        thread::sleep(Duration::from_millis(2));
    }
    true
}

/// Returns the number of lines that this process has lost.
pub fn dropped_lines() -> u64 {
    DROPPED.load(Ordering::Relaxed)
}

/// Returns the time since a line was last lost.
pub fn since_last_drop() -> Option<Duration> {
    LAST_DROP.lock().unwrap_or_else(PoisonError::into_inner).map(|at| at.elapsed())
}

enum Line {
    Stdout(Vec<u8>),
    Stderr(Vec<u8>),
}

fn enqueue(line: Line) {
    PENDING.fetch_add(1, Ordering::AcqRel);
    if QUEUE.try_send(line).is_err() {
        count_drop();
        PENDING.fetch_sub(1, Ordering::AcqRel);
    }
}

fn write_line(line: Line) {
    let written = match line {
        Line::Stdout(bytes) => io::stdout().write_all(&bytes),
        Line::Stderr(bytes) => io::stderr().write_all(&bytes),
    };
    if written.is_err() {
        count_drop();
    }
    PENDING.fetch_sub(1, Ordering::AcqRel);
}

fn count_drop() {
    DROPPED.fetch_add(1, Ordering::Relaxed);
    *LAST_DROP.lock().unwrap_or_else(PoisonError::into_inner) = Some(Instant::now());
}

static QUEUE: LazyLock<SyncSender<Line>> = LazyLock::new(|| {
    let (sender, lines) = sync_channel(MAX_QUEUED_LINES);
    // Without the thread the channel is closed, and every line counts as lost.
    let _ = thread::Builder::new().name("log".into()).spawn(move || lines.into_iter().for_each(write_line));
    sender
});
static PENDING: AtomicUsize = AtomicUsize::new(0);
static DROPPED: AtomicU64 = AtomicU64::new(0);
static LAST_DROP: Mutex<Option<Instant>> = Mutex::new(None);

const MAX_QUEUED_LINES: usize = 4_096;
const FLUSH_TIMEOUT: Duration = Duration::from_secs(5);
