//! The checks and seed inputs of each fuzz target.
//!
//! The targets in `core/fuzz` only call [`run`]. The same checks can therefore run on stable Rust over all seed inputs,
//! including those saved from earlier fuzzing.

use crate::{
    answers,
    honest::HonestChainFixture,
    rng::Rng,
    safety, seeded,
    stock::{gtin, pack_scan, unit_scan},
};
use medproof_core::{
    bundle::Bundle,
    client::scan_keys,
    encoding::{Message, WireFormat},
    plain,
    proof::{LookupKey, QrProof},
    scan::{MAX_READINGS, ParseMode, Scan, ScanError, ScanInterpretation, parse},
    text::{from_fragment, from_qr_text, to_fragment, to_qr_text},
};
use std::sync::LazyLock;

/// The kind of check that a target performs.
#[derive(Clone, Copy, Debug)]
pub enum FuzzTargetKind {
    /// Decodes the input and, if that succeeds, checks that it encodes to the same bytes.
    Decode,
    /// A custom check that panics on a bug, and a function that returns its seeds.
    Custom(fn(&[u8]), fn() -> Vec<Vec<u8>>),
}

/// All fuzz targets. Decoding targets are named after their wire type.
pub const TARGETS: &[(&str, FuzzTargetKind)] = &[
    ("genesis", FuzzTargetKind::Decode),
    ("header", FuzzTargetKind::Decode),
    ("anchor", FuzzTargetKind::Decode),
    ("update", FuzzTargetKind::Decode),
    ("recovery-update", FuzzTargetKind::Decode),
    ("rivals", FuzzTargetKind::Decode),
    ("proof", FuzzTargetKind::Decode),
    ("qr-proof", FuzzTargetKind::Decode),
    ("fork", FuzzTargetKind::Decode),
    ("disclosure", FuzzTargetKind::Decode),
    ("event", FuzzTargetKind::Decode),
    ("product-info", FuzzTargetKind::Decode),
    ("memory", FuzzTargetKind::Decode),
    ("bucket", FuzzTargetKind::Decode),
    ("bundle", FuzzTargetKind::Decode),
    ("notice", FuzzTargetKind::Decode),
    ("leaflet-document", FuzzTargetKind::Decode),
    ("leaflet-list", FuzzTargetKind::Decode),
    ("leaflet-proof", FuzzTargetKind::Decode),
    ("member-info", FuzzTargetKind::Decode),
    ("state-proof", FuzzTargetKind::Decode),
    ("bucket-proof", FuzzTargetKind::Decode),
    ("log-proof", FuzzTargetKind::Decode),
    ("custody-chain", FuzzTargetKind::Decode),
    ("key", FuzzTargetKind::Decode),
    ("leaf", FuzzTargetKind::Custom(|value| _ = seeded::LEAVES[0].accepts(value), leaf_seeds)),
    ("text", FuzzTargetKind::Custom(check_text, text_seeds)),
    ("scan", FuzzTargetKind::Custom(check_scan, scan_seeds)),
    ("advance", FuzzTargetKind::Custom(|update| HONEST.check_update(update), || vec![HONEST.update.to_bytes()])),
    ("verify", FuzzTargetKind::Custom(check_verify, proof_seeds)),
    ("plain", FuzzTargetKind::Custom(check_plain, plain_seeds)),
    ("safety", FuzzTargetKind::Custom(safety::check_parts, safety::seed_parts)),
    ("answer", FuzzTargetKind::Custom(answers::fuzz::check, answers::fuzz::seeds)),
];

/// The maximum length of a seed.
const MAX_SEED_BYTES: usize = 2_500;

static HONEST: LazyLock<HonestChainFixture> = LazyLock::new(HonestChainFixture::default);

/// Runs `target` on `input`.
pub fn run(target: &str, input: &[u8]) {
    match target_kind(target) {
        FuzzTargetKind::Decode => _ = seeded::named(target).accepts(input),
        FuzzTargetKind::Custom(check, _) => check(input),
    }
}

/// Returns the target's seed inputs, which are deterministic.
pub fn seeds(target: &str) -> Vec<Vec<u8>> {
    match target_kind(target) {
        FuzzTargetKind::Decode => {
            let wire_type = seeded::named(target);
            let seeds = (0..40).map(|seed| (wire_type.seeded)(&mut Rng(seed)));
            seeds.filter(|seed| seed.len() <= MAX_SEED_BYTES).take(5).collect()
        }
        FuzzTargetKind::Custom(_, seeds) => seeds(),
    }
}

fn target_kind(target: &str) -> FuzzTargetKind {
    let known = TARGETS.iter().find(|(name, _)| *name == target);
    known.unwrap_or_else(|| panic!("there is no fuzz target `{target}`")).1
}

fn leaf_seeds() -> Vec<Vec<u8>> {
    let seeds = |wire_type: seeded::WireFormatCase| (0..2).map(move |seed| (wire_type.seeded)(&mut Rng(seed)));
    seeded::LEAVES.into_iter().flat_map(seeds).collect()
}

/// Checks that the two text encodings (QR text and URL fragment) round-trip, and that each has exactly one text per
/// message.
fn check_text(data: &[u8]) {
    assert_eq!(from_qr_text(&to_qr_text(data)).as_deref(), Some(data));
    assert_eq!(from_fragment(&to_fragment(data)).as_deref(), Some(data));
    let Ok(text) = str::from_utf8(data) else { return };
    if let Some(message) = from_qr_text(text) {
        assert_eq!(to_qr_text(&message), text);
    }
    if let Some(message) = from_fragment(text) {
        assert_eq!(to_fragment(&message), text);
    }
}

fn text_seeds() -> Vec<Vec<u8>> {
    let texts = ["MP1:", "MP1:%69 VD92EX0", "mp1=", "mp1=Zm9vYg", "mp1=-_8"];
    let encoded = [to_qr_text(b"MPRF\x06\x00\x01"), to_fragment(b"MPRF\x06\x00\x01")];
    texts.into_iter().map(String::from).chain(encoded).map(String::into_bytes).collect()
}

fn check_scan(data: &[u8]) {
    let text = String::from_utf8_lossy(data);
    let (strict, tolerant) = (parse(&text, ParseMode::Strict), parse(&text, ParseMode::Tolerant));
    for scan in [&strict, &tolerant] {
        match scan {
            Scan::Read(reading) => check_reading(reading),
            Scan::Ambiguous(readings) => {
                assert!((2..=MAX_READINGS).contains(&readings.len()), "{} readings", readings.len());
                readings.iter().for_each(check_reading);
            }
            _ => {}
        }
    }
    if let (Scan::Read(strict), Scan::Read(tolerant)) = (&strict, &tolerant) {
        assert_eq!(strict, tolerant, "what is readable as it stands was changed");
    }
    // Tolerant mode must parse every scan that strict mode parses, with one exception. Tolerant mode also recognises
    // separators written out as text, and it rejects the scan if a patient identifier follows one.
    let is_refused = matches!(tolerant, Scan::Unreadable(error) if error != ScanError::PatientData);
    assert!(!(is_refused && matches!(strict, Scan::Read(_))), "tolerant reads less than strict");
}

/// Checks that a parsed scan has a bounded number of elements and ledger keys, and that each key survives encoding and
/// decoding.
fn check_reading(reading: &ScanInterpretation) {
    assert!(reading.elements.len() <= 64);
    let keys = scan_keys(reading);
    assert!((1..=5).contains(&keys.len()), "{} keys", keys.len());
    for key in keys {
        assert_eq!(LookupKey::from_wire(&key.to_wire()), Ok(key));
    }
}

fn scan_seeds() -> Vec<Vec<u8>> {
    let gtin = gtin(1);
    let scans = [
        pack_scan(1, "S1"),
        unit_scan(1),
        gtin.clone(),
        format!("01{gtin}21ABC123\u{1d}10LOT-7A\u{1d}17280500"),
        format!("(01){gtin}(21)ABC123(10)LOT-7A(17)280531"),
        format!("https://id.gs1.org/01/{gtin}/21/ABC%2F123?17=280531&10=LOT"),
        "urn:epc:id:sgtin:0950400.000001.ABC123".to_string(),
        "[)>\u{1e}06\u{1d}9N110375286414\u{1d}1TABC\u{1d}D281231\u{1d}S1234567890\u{1e}\u{4}".to_string(),
        "81234567890123456789".to_string(),
        format!("]d201{gtin}21ABC123\u{1d}91ABCD\u{1d}92{}", "x".repeat(44)),
        format!("01{gtin}21ABC12310LOT17280531"),
        "à&à(\"àà\"".to_string(),
    ];
    scans.into_iter().map(String::into_bytes).collect()
}

/// Checks `message` as a bucket proof if its type byte marks it as one, and as an ordinary proof otherwise.
fn check_verify(message: &[u8]) {
    match message.get(4) {
        Some(7) => HONEST.check_bucket(message),
        _ => HONEST.check_proof(message),
    }
}

fn proof_seeds() -> Vec<Vec<u8>> {
    let full = HONEST.proofs.iter().map(|(_, _, proof)| proof.to_bytes());
    let short = HONEST.proofs.iter().filter_map(|(_, _, proof)| Some(QrProof::from_proof(proof)?.to_bytes()));
    let buckets = HONEST.buckets.iter().map(|(_, _, bucket)| bucket.to_bytes());
    full.chain(short).chain(buckets).collect()
}

/// Exercises the API that the bindings call. The first byte selects the function, and the rest is its argument.
fn check_plain(data: &[u8]) {
    let Some((selector, data)) = data.split_first() else { return };
    let anchor = HONEST.anchor.to_bytes();
    let mut client = plain::Client::new(&anchor).expect("the honest anchor");
    let now = HONEST.now.0;
    let (_, scan, proof) = &HONEST.proofs[0];
    match selector % 14 {
        0 => drop(plain::Client::new(data).map(|client| (client.anchor(), client.memory()))),
        1 => drop(
            plain::Client::resume(&anchor, data).map(|client| (client.height(), client.history_size(), client.fork())),
        ),
        2 => drop(client.advance(data, now)),
        3 => drop(client.verify(scan, data, now, &plain_policy(*selector))),
        4 => drop(client.verify(&String::from_utf8_lossy(data), &proof.to_bytes(), now, &plain_policy(*selector))),
        5 => drop(plain::check_fork(data)),
        6 => drop(plain::parse_scan(&String::from_utf8_lossy(data), selector % 20 == 6)),
        7 => drop(client.verify_bucket(scan, data, now, &plain_policy(*selector))),
        8 => drop(client.verify_bundle(scan, data, now, &plain_policy(*selector))),
        9 => drop(client.verify_record(data, &proof.to_bytes(), now)),
        10 => drop(plain::message_from_text(&String::from_utf8_lossy(data))),
        11 => drop(client.verify_seller("shop.example", data, now, &plain_policy(*selector))),
        12 => drop(client.verify_notice("1:09504000059101", Some("L1"), data, now)),
        _ => drop(client.verify_contract_value(1, "overrides", data, now, &plain_policy(*selector))),
    }
}

fn plain_policy(selector: u8) -> plain::Policy {
    plain::Policy {
        purpose: ["holder", "buyer", "dispenser", "receiver"][usize::from(selector / 8 % 4)].to_string(),
        mode: ["online", "carried"][usize::from(selector / 32 % 2)].to_string(),
        max_age_online_ms: (selector & 64 != 0).then_some(0),
        max_age_carried_ms: None,
        clock_tolerance_ms: None,
    }
}

fn plain_seeds() -> Vec<Vec<u8>> {
    let honest = [HONEST.anchor.to_bytes(), HONEST.client().to_bytes(), HONEST.update.to_bytes()];
    let proof = proof_seeds().remove(0);
    let fork = seeds("fork").remove(0);
    let [scan, text] = [pack_scan(1, "S2"), to_qr_text(b"MPRF")].map(String::into_bytes);
    let (bucket, disclosure) = (HONEST.buckets[1].2.to_bytes(), seeds("disclosure").remove(0));
    let bundle = Bundle { proof: proof.clone(), product: None, issuer: None, chains: Vec::new() }.to_bytes();
    let notice = seeds("notice").remove(0);
    let arguments = honest.into_iter().chain([
        proof.clone(),
        scan.clone(),
        fork,
        scan,
        bucket,
        bundle.clone(),
        disclosure,
        text,
        bundle,
        notice,
        proof,
    ]);
    (0..).zip(arguments).map(|(selector, argument)| [&[selector][..], &argument].concat()).collect()
}
