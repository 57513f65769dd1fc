//! Kills a committing process at random times and checks that every acknowledged block survives intact.
//!
//! `MEDPROOF_STORE_KILLS` sets the number of kills (default: ten).

#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::print_stdout, reason = "tests")]

use crate::support::{ReferenceChain, Rng, changes, key};
use medproof_store::{Store, StoreOptions};
use std::{
    env,
    io::{BufRead, BufReader, Write},
    path::Path,
    process::{Command, Stdio},
    thread,
    time::Duration,
};

#[test]
fn acknowledged_blocks_survive_a_kill() {
    if let Some(path) = env::var_os(CHILD) {
        return commit_for_ever(Path::new(&path));
    }
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("store");
    let kills: u64 = env::var("MEDPROOF_STORE_KILLS").map_or(10, |kills| kills.parse().unwrap());
    let (mut rng, mut last) = (Rng(12), 0);
    for _ in 0..kills {
        let acknowledged = run_and_kill(&path, Duration::from_millis(rng.below(300)), last);
        let store = Store::open(&path, &key(), &StoreOptions::default()).unwrap();
        let tip = store.view().mark().unwrap().height.0;
        assert!(tip == acknowledged || tip == acknowledged + 1, "{acknowledged} acknowledged, {tip} there");
        assert_eq!(store.check(&mut |_| {}).damage, []);
        last = tip;
    }
    assert!(last > kills, "too little was committed to show anything");
}

/// Starts a child process, kills it some time after its first block, and returns the last height it reported.
fn run_and_kill(path: &Path, after: Duration, before: u64) -> u64 {
    let mut child = Command::new(env::current_exe().unwrap())
        .args(["--exact", "killed::acknowledged_blocks_survive_a_kill", "--nocapture"])
        .env(CHILD, path)
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines().map(Result::unwrap);
    let mut heights = lines.by_ref().filter_map(|line| line.strip_prefix("height ")?.parse::<u64>().ok());
    let first = heights.next().unwrap();
    assert!(first > before || before == 0);
    thread::sleep(after);
    child.kill().unwrap();
    let last = heights.last().unwrap_or(first);
    child.wait().unwrap();
    last
}

fn commit_for_ever(path: &Path) {
    let create = !path.exists();
    // The small cache makes every few blocks start a flush.
    let (key, options) = (key(), StoreOptions { cache_bytes: 1 << 20, ..StoreOptions::default() });
    let store = if create { Store::create(path, &key, &options) } else { Store::open(path, &key, &options) }.unwrap();
    let mut chain = ReferenceChain::resume(&store.view());
    let (mut rng, mut known) = (Rng(chain.headers.len() as u64), Vec::new());
    let mut out = std::io::stdout();
    loop {
        let view = chain.commit(&store, changes(&mut rng, &mut known, 200, 10), 3);
        writeln!(out, "\nheight {}", view.mark().unwrap().height.0).unwrap();
        out.flush().unwrap();
    }
}

const CHILD: &str = "MEDPROOF_STORE_CHILD";
