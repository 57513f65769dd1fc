//! Measures the downloads of a synthetic safety list of 25,000 entries, and the time to verify them.

use flate2::{Compression, write::GzEncoder};
use medproof_core::{
    encoding::Message,
    header::UnixMillis,
    identity::Day,
    info::ProductInfo,
    leaf::{Leaf, SafetyEntry, SafetySlice},
};
use medproof_tests::{
    ledger::GENESIS_MS,
    rng::Rng,
    safety::{ListedChain, NOW, recall},
};
use std::{collections::BTreeSet, io::Write, time::Instant};

fn main() {
    let mut rng = Rng(1);
    let entries: Vec<_> = std::iter::repeat_with(|| letter(&mut rng)).flatten().take(25_000).collect();
    let mut chain = ListedChain::new(entries.clone());
    for product in BTreeSet::from_iter(entries.into_iter().map(|entry| entry.key.product)) {
        chain
            .ledger
            .put(chain.ledger.paths().safety_name(&product), &Leaf::SafetyName(product, names(&mut rng).into()));
    }
    let block = chain.seal();
    let measure = |slices: &[SafetySlice]| {
        let bytes = chain.prove(&block, slices, usize::MAX).to_bytes();
        // The node compresses at this level.
        let mut gzip = GzEncoder::new(Vec::new(), Compression::new(2));
        gzip.write_all(&bytes).expect("memory");
        let start = Instant::now();
        chain.client.clone().verify_safety_list(&bytes, NOW).expect("honest");
        let elapsed = start.elapsed();
        (gzip.finish().expect("memory").len(), elapsed)
    };
    let mut slices: Vec<_> = SafetySlice::all().map(|slice| measure(&[slice])).collect();
    slices.sort_unstable();
    println!("download\tbytes after gzip\tverifying\ttimes the median slice");
    for (name, (len_bytes, elapsed)) in [
        ("median slice", slices[128]),
        ("largest slice", slices[255]),
        ("four slices", measure(&[10, 80, 150, 220].map(SafetySlice))),
        ("whole list", measure(&Vec::from_iter(SafetySlice::all()))),
    ] {
        println!("{name}\t{len_bytes}\t{elapsed:.1?}\t{:.1}", elapsed.div_duration_f64(slices[128].1));
    }
}

/// Returns random names, which compress worse than real ones.
fn names(rng: &mut Rng) -> ProductInfo {
    let mut chinese =
        |count| (0..count).filter_map(|_| char::from_u32(0x4e00 + 37 * rng.below(400) as u32)).collect::<String>();
    ProductInfo {
        name_zh: chinese(7),
        holder: chinese(4) + "制药有限公司",
        name_en: (0..12).map(|_| char::from(b'a' + rng.below(26) as u8)).chain(" tablets".chars()).collect(),
        strength: format!("{} mg", 5 * rng.below(100)),
        ..ProductInfo::default()
    }
}

/// Returns one product's entries: two lots at the median, about twenty at the 95th percentile, and at most 600.
fn letter(rng: &mut Rng) -> Vec<SafetyEntry> {
    let product = rng.below(100_000) as u32;
    let time = GENESIS_MS - rng.below(4 * 365 * 86_400_000);
    let series = rng.below(1_000);
    let count = (10_000 / (1 + rng.below(10_000))).min(600);
    let entry = |number| SafetyEntry {
        changed: UnixMillis(time + number * 250 + rng.below(250)),
        keep_until: Day(21_000 + 30 * rng.below(36) as u32),
        ..recall(product, &format!("A{series:03}{:04}", number * 16 + rng.below(16)))
    };
    (0..count).map(entry).collect()
}
