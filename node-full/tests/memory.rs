//! Checks that memory use does not grow with the amount of data ingested.

#![cfg(target_os = "linux")]

use crate::{
    capture::{document, object},
    cli_fixture::CliFixture,
    test_node::GTIN,
};
use std::{fs, io::Write};

/// The first half warms up. That takes a while, because the peak depends on how background flushes overlap with captures.
const DOCUMENTS: usize = 48;
const EVENTS: usize = 1_000;

/// Returns the peak resident memory of a process, in KiB.
fn peak_kib(process: u32) -> u64 {
    let status = fs::read_to_string(format!("/proc/{process}/status")).expect("a process");
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).expect("a peak");
    peak.trim().trim_end_matches(" kB").parse().expect("a number")
}

#[test]
fn capturing_documents_does_not_leak_memory() {
    let fixture = CliFixture::new();
    let mut config = fs::File::options().append(true).open(fixture.data().join("config.toml")).expect("a file");
    // Use a small cache so that it fills up early.
    config.write_all(b"[store]\ncache_mib = 4\n").expect("written");
    let running = fixture.run();
    let mut peaks = Vec::new();
    for number in 0..DOCUMENTS {
        let epc = |event: usize| format!("https://id.gs1.org/01/{GTIN}/21/N{number:02}{event:04}");
        let events: Vec<_> =
            (0..EVENTS).map(|event| object("OBSERVE", "storing", "in_progress", &[epc(event)])).collect();
        let file = fixture.file("events.json");
        fs::write(&file, document(&events)).expect("written");
        fixture.json(&["capture", &file]);
        peaks.push(peak_kib(running.0.id()));
    }
    println!("peak KiB after each document: {peaks:?}");
    // Judge by the median growth per document. A leak raises the peak with every document, whereas overlapping work on
    // a busy machine raises it only occasionally.
    let later = &peaks[DOCUMENTS / 2 - 1..];
    let mut steps: Vec<_> = later.windows(2).map(|pair| pair[1].saturating_sub(pair[0])).collect();
    steps.sort_unstable();
    let typical_growth = steps[(steps.len() - 1) / 2] * steps.len() as u64;
    assert!(typical_growth <= later[0] / 20, "{peaks:?}");
}
