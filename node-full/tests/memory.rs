//! What a node takes in does not stay in its memory.

use crate::{
    capture::{document, object},
    http_alone::GTIN,
    place::Place,
};
use std::{fs, io::Write};

const DOCUMENTS: usize = 12;
const EVENTS: usize = 1_000;

/// The most memory that a process has had, in KiB.
fn peak_kib(process: u32) -> u64 {
    let status = fs::read_to_string(format!("/proc/{process}/status")).expect("a process");
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).expect("a peak");
    peak.trim().trim_end_matches(" kB").parse().expect("a number")
}

#[test]
#[cfg(target_os = "linux")]
fn documents_below_the_limits_leave_memory_as_it_was() {
    let place = Place::new();
    let mut config = fs::File::options().append(true).open(place.data().join("config.toml")).expect("a file");
    // Little, so that it is full soon.
    config.write_all(b"[store]\ncache_mib = 4\n").expect("written");
    // It has one arena: glibc keeps memory for each thread otherwise, and no two runs are alike.
    let running = place.run();
    let mut peaks = Vec::new();
    for number in 0..DOCUMENTS {
        let epc = |event: usize| format!("https://id.gs1.org/01/{GTIN}/21/N{number:02}{event:04}");
        let events: Vec<_> =
            (0..EVENTS).map(|event| object("OBSERVE", "storing", "in_progress", &[epc(event)])).collect();
        let file = place.file("events.json");
        fs::write(&file, document(&events)).expect("written");
        place.json(&["capture", &file]);
        peaks.push(peak_kib(running.0.id()));
    }
    let (half, whole) = (peaks[DOCUMENTS / 2 - 1], peaks[DOCUMENTS - 1]);
    assert!(whole <= half + half / 20, "{peaks:?}");
}
