//! Measures how updates and queries slow down as the number of packs grows. The setup has a writer node, a reader node,
//! PostgreSQL and S3.

use crate::{
    client::{HttpClient, escaped},
    producer::BlockProducer,
    results::{BenchResults, PerformanceTarget, quantile},
    running::tokens,
    scale::WorkloadSize,
    servers::{PASSWORD, postgres::PostgresServer, s3::S3Server},
    world::{BenchData, SeededRng},
};
use medproof_basics::{
    clock::Clock,
    config::{Config, ObjectStoreConfig, RateLimits, ServerRole},
};
use medproof_ledger::{node::Node, postgres::PostgresWriter};
use medproof_rules::body::Act;
use medproof_server::http::{AppState, server::serve};
use std::{net::SocketAddr, os::unix::fs::MetadataExt, sync::Arc, time::Instant};
use tokio_postgres::{Client, NoTls};

struct GrowthBench {
    world: BenchData,
    producer: BlockProducer,
    reader: Arc<Node>,
    database_writer: PostgresWriter,
    reports: Client,
    /// Number of registered packs.
    packs: u64,
}

#[tokio::main]
pub(crate) async fn measure(scale: &WorkloadSize, results: &mut BenchResults) {
    let (Some(postgres), Some(s3)) =
        (PostgresServer::start(&["--shared_buffers=2GB", "--max_wal_size=8GB"]), S3Server::start())
    else {
        return;
    };
    let (lot, dir) = (scale.packs_per_event, tempfile::tempdir().unwrap());
    // Choose the number of products so that each has two lots.
    let world = || BenchData::new(&WorkloadSize { products: scale.packs.div_ceil(2 * lot), ..scale.clone() }, 1);
    let config = |role| {
        let objects = Some(ObjectStoreConfig { keep_days: Some(0), ..s3.settings(role) });
        let mut config = Config { postgres: Some(postgres.settings(role)), objects, ..Config::default() };
        config.api.listen.set_port(0);
        (config.store.cache_mib, config.api.limits) = (512, RateLimits { query: u32::MAX, ..RateLimits::default() });
        config
    };
    let (producer, reading) =
        (BlockProducer::new(&world(), &dir.path().join("writer"), config(ServerRole::Write)), config(ServerRole::Read));
    let reader = Arc::new(
        Node::open(producer.copy_folder(&dir.path().join("reader"), &reading), reading, Clock::wall()).unwrap(),
    );
    let serving = serve(AppState::new(Arc::clone(&reader)).unwrap().router(), &reader.config().api).await.unwrap();
    let (reports, connection) =
        postgres.url().parse::<tokio_postgres::Config>().unwrap().password(PASSWORD).connect(NoTls).await.unwrap();
    tokio::spawn(connection);
    let database_writer = producer.node.database().unwrap().writer().await.unwrap();
    let (mut bench, world) =
        (GrowthBench { world: world(), producer, reader, database_writer, reports, packs: 0 }, world());
    let ([products, lots], mut registrations) = (world.catalogue(), world.registrations());
    let mut sizes = Vec::from([100, 10, 1].map(|part| products.len().div_ceil(part)));
    sizes.dedup();
    for (number, (product, lots)) in products.into_iter().zip(lots.chunks(2)).enumerate() {
        let acts = [product].into_iter().chain(lots.iter().cloned()).chain(registrations.by_ref().take(2));
        bench.fill(acts.map(|(_, act)| act)).await;
        bench.packs = world.packs_of(number as u64).end;
        if sizes.contains(&(number + 1)) {
            for _ in 0..scale.events / lot / sizes.len() as u64 {
                let act = bench.producer.update(&world, lot, bench.packs);
                bench.fill([act]).await;
            }
            bench.updates(lot, results).await;
            bench.queries(serving.address(), scale.submissions, results).await;
            bench.disks(results).await;
        }
    }
    serving.stop().await;
}

impl GrowthBench {
    /// Makes a block and applies it concurrently to the reading node and to PostgreSQL.
    async fn fill(&mut self, acts: impl IntoIterator<Item = Act>) {
        let ((block, certificate), reader) = (self.producer.block(acts).await, Arc::clone(&self.reader));
        let applying = tokio::task::spawn_blocking(move || reader.ledger().apply(&block, certificate).unwrap());
        self.database_writer.catch_up(self.producer.node.ledger().store()).await.unwrap();
        applying.await.unwrap();
        for node in [&self.producer.node, &self.reader] {
            node.archive().unwrap().catch_up(node.ledger().store()).unwrap();
        }
        self.reader.archive().unwrap().move_out(self.reader.ledger().store(), Clock::wall().now()).unwrap();
    }

    /// Measures the median time per pack update on the writer node, the reader node and the database, one after the
    /// other.
    async fn updates(&mut self, lot: u64, results: &mut BenchResults) {
        // In production, PostgreSQL would have had time to vacuum and analyze automatically. Do it by hand before
        // measuring.
        self.reports.batch_execute("VACUUM ANALYZE").await.unwrap();
        for (count, blocks) in [(1, 51), (lot, 5)] {
            let mut times = [(); 3].map(|()| Vec::new());
            for _ in 0..blocks {
                let (act, mut start) = (self.producer.update(&self.world, count, self.packs), Instant::now());
                let mut lap = |who: usize| {
                    times[who].push(
                        std::mem::replace(&mut start, Instant::now()).elapsed().as_secs_f64() * 1e6 / count as f64,
                    )
                };
                let (block, certificate) = self.producer.block([act]).await;
                lap(0);
                self.reader.ledger().apply(&block, certificate).unwrap();
                lap(1);
                self.database_writer.catch_up(self.producer.node.ledger().store()).await.unwrap();
                lap(2);
            }
            for (who, mut times) in ["writer", "reader", "PostgreSQL"].into_iter().zip(times) {
                times.sort_by(f64::total_cmp);
                self.add(
                    results,
                    &format!("update, {count} a block, {who}"),
                    (quantile(&times, 0.5), "µs"),
                    PerformanceTarget::None,
                );
            }
        }
    }

    async fn queries(&self, address: SocketAddr, count: u64, results: &mut BenchResults) {
        let (world, token, mut rng) = (&self.world, tokens(self.reader.folder(), &self.world).remove(0), SeededRng(2));
        for (name, target_ms, query, expected) in QUERIES {
            let (mut client, mut times) = (HttpClient::new(address), Vec::new());
            for _ in 0..if target_ms < 1_000.0 { count } else { count.min(20) } {
                let pack = rng.below(self.packs);
                let query = query
                    .replace("SCAN", &escaped(&world.scan(pack)))
                    .replace("SERIAL", world.pack(pack).serial.as_str());
                let (query, start) = (query.replace("GTIN", &world.gtin(world.product_of(pack))), Instant::now());
                let response: String = if query.starts_with('/') {
                    String::from_utf8_lossy(client.get(&query, &token).expect(200)).into()
                } else {
                    self.reports.query_one(&query, &[]).await.unwrap().get("standing")
                };
                times.push(start.elapsed().as_secs_f64() * 1e3);
                assert!(response.contains(expected), "{query}: {response}");
            }
            times.sort_by(f64::total_cmp);
            self.add(
                results,
                &format!("{name}, p95"),
                (quantile(&times, 0.95), "ms"),
                PerformanceTarget::AtMost(target_ms),
            );
        }
    }

    /// Measures disk usage per pack. Counts allocated disk blocks rather than file length, because the ledger file is
    /// sparse.
    async fn disks(&self, results: &mut BenchResults) {
        let [reader, writer] =
            [&self.reader, &self.producer.node].map(|node| 512 * node.folder().store().metadata().unwrap().blocks());
        let database: i64 = self.reports.query_one("SELECT pg_database_size('medproof')", &[]).await.unwrap().get(0);
        for (who, bytes) in [("reader", reader), ("writer", writer), ("PostgreSQL", database as u64)] {
            let target = if who == "reader" && self.packs >= 10_000_000 {
                PerformanceTarget::AtMost(300.0)
            } else {
                PerformanceTarget::None
            };
            self.add(results, &format!("disk a pack, {who}"), (bytes as f64 / self.packs as f64, "bytes"), target);
        }
    }

    fn add(&self, results: &mut BenchResults, name: &str, value: (f64, &'static str), target: PerformanceTarget) {
        results.add(&format!("{} packs: {name}", self.packs), value, target, None);
    }
}

/// The queries to measure. Each has a name, a target latency in ms, a URL path or SQL query, and text expected in the
/// response.
const QUERIES: [(&str, f64, &str, &str); 6] = [
    ("proof", 20.0, "/v1/proofs?code=SCAN", "L00"),
    ("a pack's timeline", 50.0, "/v1/timeline?code=SCAN", "pack-register"),
    ("search for a medicine", 50.0, "/v1/medicines?q=GTIN", "L001"),
    ("search by serial alone, SQL", 50.0, "SELECT * FROM medproof.packs WHERE serial = 'SERIAL'", "held"),
    ("recall impact", 1_000.0, "/v1/recalls/impact?product=GTIN", "held"),
    (
        "holder of each pack of a lot, SQL",
        1_000.0,
        "SELECT member, standing, count(*) FROM medproof.packs WHERE product = '1:GTIN' AND lot = 'L001' GROUP BY 1, 2",
        "held",
    ),
];
