//! Measures patient records: creation, search, startup, and one erasure, which re-encrypts all secrets.

use crate::{
    meter::{Stopwatch, Timing},
    results::{BenchResults, PerformanceTarget, quantile},
    scale::WorkloadSize,
};
use medproof_basics::{
    clock::Clock,
    config::{Config, RecordsConfig},
    folder::DataFolder,
    rows::RowStore,
};
use medproof_core::{hash::Digest, header::UnixMillis, identity::MemberId};
use medproof_ledger::node::{self, Node};
use medproof_records::{AccessContext, FhirResource, FhirResourceType, FhirSearch, PatientRecordStore};
use medproof_server::access::{Caller, PurposeOfUse, StaffRole};
use std::{sync::Arc, time::Instant};

pub(crate) fn measure(scale: &WorkloadSize, results: &mut BenchResults) {
    let dir = tempfile::tempdir().unwrap();
    let folder = DataFolder::new(dir.path().join("data"));
    node::init(&folder, "Hospital", jiff::Timestamp::now()).unwrap();
    let node = Node::open(folder.clone(), Config::default(), Clock::wall()).unwrap();
    let rows: Arc<dyn RowStore> = Arc::<medproof_ledger::chain::Ledger>::clone(node.ledger());
    let open =
        || PatientRecordStore::open(&folder, Arc::clone(&rows), RecordsConfig { window_minutes: 0, keep_days: 0 });
    let caller = Caller {
        subject: "bench".into(),
        member: MemberId(1),
        staff: vec![StaffRole::Records],
        purpose: Some(PurposeOfUse::Treat),
    };
    let context = AccessContext { caller: &caller, now: UnixMillis(1_800_000_000_000) };

    let (records, meter) = (open(), Stopwatch::for_this_process());
    let mut last = None;
    for number in 0..scale.patients {
        let resource = FhirResource::read(FhirResourceType::Patient, &patient(number)).unwrap();
        last = Some(records.create(context, &Digest::ZERO, resource).unwrap().id);
    }
    let timing = meter.elapsed();
    let count = scale.patients as f64;
    results.add("patients entered, each on disk", (count / timing.wall_s, "/s"), PerformanceTarget::None, Some(timing));

    let meter = Stopwatch::for_this_process();
    let records = open();
    let timing = meter.elapsed();
    results.add(
        &format!("start with {count} patients"),
        (timing.wall_s * 1_000.0, "ms"),
        PerformanceTarget::None,
        Some(timing),
    );

    let mut find = |name: &str, parameter: &dyn Fn(u64) -> (&'static str, String)| {
        let mut times: Vec<f64> = (0..200)
            .map(|round| {
                let (name, value) = parameter(round * 7_919 % scale.patients);
                let pairs = [(name.to_owned(), value), ("_count".to_owned(), "10".to_owned())];
                let start = Instant::now();
                let search = FhirSearch::read(Some(FhirResourceType::Patient), &pairs, true).unwrap();
                let found = search.perform(&records, context, &[]).unwrap();
                assert!(found.total > Some(0));
                start.elapsed().as_secs_f64() * 1_000.0
            })
            .collect();
        times.sort_by(f64::total_cmp);
        results.add(name, (quantile(&times, 0.95), "ms"), PerformanceTarget::None, None::<Timing>);
    };
    find("patient found by number, p95", &|number| ("identifier", format!("urn:bench|{number}")));
    find("patients found by family name, p95", &|number| ("name", FAMILIES[number as usize % 8].into()));

    let meter = Stopwatch::for_this_process();
    records.erase(context, last.unwrap()).unwrap();
    let timing = meter.elapsed();
    results.add("one patient erased", (timing.wall_s * 1_000.0, "ms"), PerformanceTarget::None, Some(timing));
}

fn patient(number: u64) -> String {
    let family = FAMILIES[number as usize % 8];
    format!(
        r#"{{"resourceType":"Patient","identifier":[{{"system":"urn:bench","value":"{number}"}}],
        "name":[{{"family":"{family}","given":["{number:x}"]}}],"birthDate":"19{:02}-01-31","gender":"unknown"}}"#,
        number % 100
    )
}

const FAMILIES: [&str; 8] = ["王", "李", "张", "刘", "陈", "smith", "jones", "taylor"];
