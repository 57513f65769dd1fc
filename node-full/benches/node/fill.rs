//! Fills a data folder through consensus with products, lots, packs and single-pack events.

use crate::{
    meter::Stopwatch,
    results::{BenchResults, PerformanceTarget},
    scale::WorkloadSize,
    world::{BenchData, SITE},
};
use medproof_basics::{clock::Clock, config::Config, folder::DataFolder};
use medproof_ledger::{
    genesis_file::Role,
    index::LedgerIndex,
    items::{self, ItemReference},
    node::Node,
};
use medproof_rules::body::{Act, Capacity, EventBody, EventItems, ItemsAtSite, Receive, Ship};
use medproof_server::http::limits::RateLimits;
use std::{fs, path::Path, sync::Arc};
use tokio::task::JoinSet;

/// Returns true if the folder is already filled. Panics if it was filled with a different number of packs or events.
pub(crate) fn is_filled(folder: &Path, scale: &WorkloadSize) -> bool {
    let Ok(found) = fs::read_to_string(folder.join(MARKER_FILE)) else { return false };
    assert_eq!(found, marker_text(scale), "{} holds something else", folder.display());
    true
}

/// Returns the settings of a node under load.
pub(crate) fn config() -> Config {
    let mut config = Config::default();
    config.api.listen.set_port(0);
    config.consensus.listen.set_port(0);
    // Disable the rate limits, since one client sends a whole region's traffic.
    let max = u32::MAX;
    config.api.limits = RateLimits { light: max, query: max, change: max, report: max, exact: max };
    config
}

/// Creates and fills the folder.
pub(crate) fn fill(folder: &Path, world: &Arc<BenchData>, scale: &WorkloadSize, results: &mut BenchResults) {
    let folder = world.create_folder(folder);
    let config = config();
    config.save(&folder).unwrap();
    let runtime = tokio::runtime::Runtime::new().unwrap();
    runtime.block_on(async {
        let node = Arc::new(Node::open(folder.clone(), config, Clock::wall()).unwrap());
        let consensus = node.start().await.unwrap();
        let filler = LedgerFiller { node, world: Arc::clone(world), events_per_pack: scale.events_per_pack };
        filler.packs(&folder, results).await;
        if scale.events > 0 {
            filler.events(&folder, scale.moved_per_product(), results).await;
        }
        drop(filler);
        consensus.stop().await.unwrap();
    });
    fs::write(folder.path().join(MARKER_FILE), marker_text(scale)).unwrap();
}

#[derive(Clone)]
struct LedgerFiller {
    node: Arc<Node>,
    world: Arc<BenchData>,
    events_per_pack: u64,
}

impl LedgerFiller {
    async fn packs(&self, folder: &DataFolder, results: &mut BenchResults) {
        for acts in self.world.catalogue() {
            self.submit_all(acts).await;
        }
        let meter = Stopwatch::for_this_process();
        let mut registrations = self.world.registrations().peekable();
        while registrations.peek().is_some() {
            self.submit_all(registrations.by_ref().take(CONCURRENT_LOTS).collect()).await;
        }
        let (timing, packs) = (meter.elapsed(), self.world.packs as f64);
        let rate = (packs / timing.wall_s, "packs/s");
        results.add("packs registered through the whole node", rate, PerformanceTarget::None, Some(timing));
        results.add("file, a pack", (file_bytes(folder) / packs, "bytes"), PerformanceTarget::None, None);
    }

    /// Generates single-pack events for the first `packs` packs of each product. The manufacturer records several
    /// put-away events for each pack and then ships it to the next member, which receives it.
    async fn events(&self, folder: &DataFolder, packs: u64, results: &mut BenchResults) {
        let before = file_bytes(folder);
        let (meter, mut running) = (Stopwatch::for_this_process(), JoinSet::new());
        for product in 0..self.world.products.len() as u64 {
            for part in 0..CONCURRENT_PACKS {
                let me = self.clone();
                let range = self.world.packs_of(product);
                let mine = (range.start..range.end.min(range.start + packs)).skip(part).step_by(CONCURRENT_PACKS);
                running.spawn(async move {
                    for pack in mine {
                        me.move_pack(pack).await;
                    }
                });
            }
        }
        while let Some(done) = running.join_next().await {
            done.unwrap();
        }
        let (timing, count) =
            (meter.elapsed(), (packs * self.events_per_pack * self.world.products.len() as u64) as f64);
        results.add(
            "events of one pack through the whole node",
            (count / timing.wall_s, "events/s"),
            PerformanceTarget::None,
            Some(timing),
        );
        results.add("the same, CPU an event", (timing.cpu_s * 1e6 / count, "µs"), PerformanceTarget::None, None);
        results.add(
            "file, an event of one pack",
            ((file_bytes(folder) - before) / count, "bytes"),
            PerformanceTarget::None,
            None,
        );
    }

    async fn move_pack(&self, pack: u64) {
        let maker = self.world.maker(self.world.product_of(pack));
        let to = (maker + 1) % self.world.keys.len();
        for _ in 0..self.events_per_pack - 2 {
            let put_away = ItemsAtSite { site: SITE, items: self.items(pack) };
            self.submit(maker, Role::Hospital, Act::PutAway(put_away)).await;
        }
        let consignee = self.world.keys[to].member;
        let ship = Ship { consignee, site: SITE, trade: None, items: self.items(pack) };
        self.submit(maker, Role::Manufacturer, Act::Ship(ship)).await;
        let receive = Receive { site: SITE, trade: None, items: self.items(pack) };
        self.submit(to, Role::Hospital, Act::Receive(receive)).await;
    }

    fn items(&self, pack: u64) -> EventItems {
        let view = self.node.view();
        let subject = ItemReference::Pack(self.world.pack(pack));
        items::resolve(&LedgerIndex::new(&view), Capacity::Holder, &[subject]).unwrap().items
    }

    async fn submit_all(&self, acts: Vec<(usize, Act)>) {
        let mut running = JoinSet::new();
        for (sender, act) in acts {
            let me = self.clone();
            running.spawn(async move { me.submit(sender, Role::Manufacturer, act).await });
        }
        while let Some(done) = running.join_next().await {
            done.unwrap();
        }
    }

    async fn submit(&self, sender: usize, role: Role, act: Act) {
        let body = EventBody::new(medproof_core::hash::Digest::ZERO, act);
        self.node.act(self.world.keys[sender].member, role, &body).await.expect("accepted");
    }
}

fn marker_text(scale: &WorkloadSize) -> String {
    format!("{} packs, {} events", scale.packs, scale.events)
}

fn file_bytes(folder: &DataFolder) -> f64 {
    fs::metadata(folder.store()).unwrap().len() as f64
}

/// Number of lots registered concurrently.
const CONCURRENT_LOTS: usize = 20;

/// Number of packs moved concurrently per product. The ledger accepts a sender's events only within a limited window of
/// sequence numbers. This value keeps each member within that window while it moves two products and also receives
/// shipments.
const CONCURRENT_PACKS: usize = 50;

const MARKER_FILE: &str = "filled";
