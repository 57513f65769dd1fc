//! Wall time, CPU time, memory and load, as reported by the kernel.

use std::{fs, process, time::Instant};

/// A stopwatch for wall and CPU time.
pub(crate) struct Stopwatch {
    pid: u32,
    start: Instant,
    cpu_s: f64,
}

/// Elapsed wall and CPU time.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Timing {
    pub(crate) wall_s: f64,
    pub(crate) cpu_s: f64,
}

impl Stopwatch {
    /// Starts measuring this process.
    pub(crate) fn for_this_process() -> Self {
        Self::for_process(process::id())
    }

    /// Starts measuring the process `pid`.
    pub(crate) fn for_process(pid: u32) -> Self {
        Self { pid, start: Instant::now(), cpu_s: cpu_seconds(pid) }
    }

    pub(crate) fn elapsed(&self) -> Timing {
        Timing { wall_s: self.start.elapsed().as_secs_f64(), cpu_s: cpu_seconds(self.pid) - self.cpu_s }
    }
}

/// Returns a process's CPU seconds, with a resolution of 10 ms.
fn cpu_seconds(pid: u32) -> f64 {
    stat_seconds(pid, 11)
}

/// Returns the CPU seconds of this process's children that have ended.
pub(crate) fn children_cpu_seconds() -> f64 {
    stat_seconds(process::id(), 13)
}

/// Adds the user and system times that start at the field `index` after the name in `/proc/PID/stat`.
fn stat_seconds(pid: u32, index: usize) -> f64 {
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).unwrap();
    let after = stat.rsplit(')').next().unwrap();
    let ticks: f64 = after.split_whitespace().skip(index).take(2).map(|ticks| ticks.parse::<f64>().unwrap()).sum();
    ticks / 100.0
}

/// Returns a process's current and peak resident memory, in MiB.
pub(crate) fn memory_mib(pid: u32) -> (f64, f64) {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).unwrap();
    let kib = |name: &str| {
        let line = status.lines().find_map(|line| line.strip_prefix(name)).unwrap();
        line.trim().trim_end_matches(" kB").parse::<f64>().unwrap()
    };
    (kib("VmRSS:") / 1024.0, kib("VmHWM:") / 1024.0)
}

/// Returns the number of bytes that a process has passed to `write` calls, including those on sockets. The kernel's
/// `write_bytes` would count a whole folio, up to megabytes, for each page that is written.
pub(crate) fn written_bytes(pid: u32) -> u64 {
    let io = fs::read_to_string(format!("/proc/{pid}/io")).unwrap();
    io.lines().find_map(|line| line.strip_prefix("wchar:")).unwrap().trim().parse().unwrap()
}

/// Returns the one-minute load average.
pub(crate) fn load() -> String {
    let text = fs::read_to_string("/proc/loadavg").unwrap_or_default();
    text.split(' ').next().unwrap_or_default().to_owned()
}

/// Returns the CPU model and core count.
pub(crate) fn machine() -> String {
    let cpuinfo = fs::read_to_string("/proc/cpuinfo").unwrap_or_default();
    let name = cpuinfo.lines().find_map(|line| line.strip_prefix("model name")?.split_once(':'));
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    format!("{}, {cores} cores", name.map_or(std::env::consts::ARCH, |(_, name)| name.trim()))
}
