//! Native benchmarks of the verifier.

use criterion::{BatchSize, Criterion, criterion_group, criterion_main};
use medproof_core::{
    client::{Client, Update},
    encoding::Message,
    header::UnixMillis,
    scan::{ParseMode as Reading, Scan, parse},
    verdict::{Overall, Policy, ProofOrigin, Purpose},
};
use medproof_tests::{
    crowd::{large_ledger, loose_serials, pallet_serials},
    ledger::{CertifiedHeader, Ledger, TestValidators},
    stock::{pack_scan, unit_scan},
};
use std::{hint::black_box, time::Duration};

/// Scans, their proof and the time of verification.
struct VerificationInput {
    client: Client,
    scans: Vec<Scan>,
    proof: Vec<u8>,
    now: UnixMillis,
}

impl VerificationInput {
    fn new(ledger: &Ledger, client: Client, block: &CertifiedHeader, scans: &[String]) -> Self {
        let texts: Vec<&str> = scans.iter().map(String::as_str).collect();
        let proof = ledger.prove(block, &texts).to_bytes();
        let scans = texts.iter().map(|text| parse(text, Reading::Tolerant)).collect();
        Self { client, scans, proof, now: UnixMillis(block.header.time().0 + 1_000) }
    }

    fn verify(&self, client: &mut Client) -> Overall {
        let policy = Policy::new(Purpose::Receiver, ProofOrigin::Online);
        let many = client.verify_many(&self.scans, &self.proof, self.now, &policy);
        let worst = many.verdicts.iter().find(|verdict| verdict.overall != Overall::Ok);
        assert_eq!(worst, None);
        Overall::Ok
    }
}

/// Measures a new client's first verdict, with 1, 7 and 67 signatures to check. Also measures a later verdict for a
/// header that the client has already verified.
fn verdicts(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("verdict");
    for validators in [1, 10, 100] {
        let mut ledger = large_ledger(1 << 16, TestValidators::new("bench", &vec![1; validators]));
        let client = Client::new(ledger.anchor());
        let block = ledger.seal(1_000);
        let signatures = block.certificate.signers().iter().count();
        let scans: Vec<String> = loose_serials(1).iter().map(|serial| pack_scan(1, serial)).collect();
        let input = VerificationInput::new(&ledger, client, &block, &scans);
        group.bench_function(format!("first, {signatures} signatures"), |bencher| {
            let fresh = || input.client.clone();
            bencher.iter_batched_ref(fresh, |client| input.verify(client), BatchSize::SmallInput);
        });
        if signatures == 7 {
            let mut known = input.client.clone();
            input.verify(&mut known);
            group.bench_function("next under the same header", |bencher| bencher.iter(|| input.verify(&mut known)));
        }
    }
    group.finish();
}

/// Measures one proof for a pallet and its 1,000 packs.
fn pallet(criterion: &mut Criterion) {
    let mut ledger = large_ledger(1 << 16, TestValidators::new("bench", &[1; 10]));
    let client = Client::new(ledger.anchor());
    let block = ledger.seal(1_000);
    let scans = std::iter::once(unit_scan(1)).chain(pallet_serials().into_iter().map(|serial| pack_scan(1, &serial)));
    let input = VerificationInput::new(&ledger, client, &block, &scans.collect::<Vec<_>>());
    println!("1,000 packs of one pallet, with it: {} bytes", input.proof.len());
    let mut group = criterion.benchmark_group("pallet");
    group.sample_size(20);
    group.bench_function("first, 1,000 packs", |bencher| {
        let fresh = || input.client.clone();
        bencher.iter_batched_ref(fresh, |client| input.verify(client), BatchSize::SmallInput);
    });
    group.finish();
}

/// Measures how long a client takes to catch up over 24 validator set changes, with ten validators in each set.
fn hand_overs(criterion: &mut Criterion) {
    let mut ledger = Ledger::new("bench", TestValidators::new("set 0", &[1; 10]));
    let client = Client::new(ledger.anchor());
    let hand_overs =
        (1..=24).map(|n| ledger.hand_over(1_000, TestValidators::new(&format!("set {n}"), &[1; 10]))).collect();
    let block = ledger.seal(1_000);
    let update = ledger.update(hand_overs, &block, None).to_bytes();
    println!("24 hand-overs of 10 validators: {} bytes", update.len());
    let now = UnixMillis(block.header.time().0);
    criterion.bench_function("advance over 24 hand-overs", |bencher| {
        let fresh = || client.clone();
        let advance = |client: &mut Client| {
            let update = Update::from_bytes(&update).expect("an honest update");
            client.advance(&update, now).expect("honest hand-overs").height
        };
        bencher.iter_batched_ref(fresh, advance, BatchSize::SmallInput);
    });
}

/// Measures parsing of well-formed scans and of scans from a misconfigured scanner.
fn scans(criterion: &mut Criterion) {
    let serial = &loose_serials(1)[0];
    let whole = pack_scan(1, serial);
    let cases = [
        ("element string", whole.clone()),
        ("separators lost", whole.replace('\u{1d}', "")),
        ("Digital Link", format!("https://id.example.org/01/{}/10/LOT-7A/21/{serial}?17=280531", &whole[5..19])),
        ("trace code", "81234567890123456789".to_string()),
    ];
    let mut group = criterion.benchmark_group("scan");
    for (name, text) in cases {
        group.bench_function(name, |bencher| bencher.iter(|| parse(black_box(&text), Reading::Tolerant)));
    }
    group.finish();
}

criterion_group! {
    name = all;
    config = Criterion::default().warm_up_time(Duration::from_secs(1)).measurement_time(Duration::from_secs(3));
    targets = verdicts, pallet, hand_overs, scans
}
criterion_main!(all);
