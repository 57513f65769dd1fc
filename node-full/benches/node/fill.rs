//! Fills a data folder through consensus with products, lots, packs and single-pack events.

use crate::{
    meter::Meter,
    results::{Results, Target},
    scale::Scale,
    world::{SITE, World},
};
use medproof_basics::{clock::Clock, config::Config, folder::Folder};
use medproof_ledger::{
    genesis_file::Role,
    index::Index,
    items::{self, Subject},
    node::Node,
};
use medproof_rules::body::{Act, Body, Capacity, Items, ItemsAtSite, Receive, Ship};
use medproof_server::http::limits::Quotas;
use std::{fs, path::Path, sync::Arc};
use tokio::task::JoinSet;

/// Returns true if the folder is already filled. Panics if it was filled at another scale.
pub(crate) fn is_filled(folder: &Path, scale: &Scale) -> bool {
    let Ok(found) = fs::read_to_string(folder.join(FILLED)) else { return false };
    assert_eq!(found, contents(scale), "{} holds something else", folder.display());
    true
}

/// Creates and fills the folder.
pub(crate) fn fill(folder: &Path, world: &Arc<World>, scale: &Scale, results: &mut Results) {
    let folder = world.create_folder(folder);
    let mut config = Config::default();
    config.api.listen.set_port(0);
    config.consensus.listen.set_port(0);
    // Disable the rate limits, since one client sends a whole region's traffic.
    let max = u32::MAX;
    config.api.limits = Quotas { light: max, query: max, change: max, report: max, exact: max };
    config.save(&folder).unwrap();
    let runtime = tokio::runtime::Runtime::new().unwrap();
    runtime.block_on(async {
        let node = Arc::new(Node::open(folder.clone(), config, Clock::wall()).unwrap());
        let consensus = node.start().await.unwrap();
        let filler = Filler { node, world: Arc::clone(world), events_per_pack: scale.events_per_pack };
        filler.packs(&folder, results).await;
        filler.events(&folder, scale.moved_per_product(), results).await;
        drop(filler);
        consensus.stop().await.unwrap();
    });
    fs::write(folder.path().join(FILLED), contents(scale)).unwrap();
}

#[derive(Clone)]
struct Filler {
    node: Arc<Node>,
    world: Arc<World>,
    events_per_pack: u64,
}

impl Filler {
    async fn packs(&self, folder: &Folder, results: &mut Results) {
        for acts in self.world.catalogue() {
            self.submit_all(acts).await;
        }
        let meter = Meter::own();
        let mut registrations = self.world.registrations().peekable();
        while registrations.peek().is_some() {
            self.submit_all(registrations.by_ref().take(CONCURRENT_LOTS).collect()).await;
        }
        let (timing, packs) = (meter.elapsed(), self.world.packs as f64);
        let rate = (packs / timing.wall_s, "packs/s");
        results.add("packs registered through the whole node", rate, Target::None, Some(timing));
        results.add("file, a pack", (file_bytes(folder) / packs, "bytes"), Target::None, None);
    }

    /// Each member puts its first packs away repeatedly, then ships each to the next member, which receives it.
    async fn events(&self, folder: &Folder, packs: u64, results: &mut Results) {
        let before = file_bytes(folder);
        let (meter, mut running) = (Meter::own(), JoinSet::new());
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
            Target::None,
            Some(timing),
        );
        results.add("the same, CPU an event", (timing.cpu_s * 1e6 / count, "µs"), Target::None, None);
        results.add("file, an event of one pack", ((file_bytes(folder) - before) / count, "bytes"), Target::None, None);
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

    fn items(&self, pack: u64) -> Items {
        let view = self.node.view();
        let subject = Subject::Pack(self.world.pack(pack));
        items::resolve(&Index::new(&view), Capacity::Holder, &[subject]).unwrap().items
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
        let body = Body::new(medproof_core::hash::Digest::ZERO, act);
        self.node.act(self.world.keys[sender].member, role, &body).await.expect("accepted");
    }
}

fn contents(scale: &Scale) -> String {
    format!("{} packs, {} events", scale.packs, scale.events)
}

fn file_bytes(folder: &Folder) -> f64 {
    fs::metadata(folder.store()).unwrap().len() as f64
}

/// Number of lots registered concurrently.
const CONCURRENT_LOTS: usize = 20;

/// Number of packs moved concurrently per product. With two products per member, plus incoming shipments, this stays
/// within a lane's window of open event numbers.
const CONCURRENT_PACKS: usize = 50;

const FILLED: &str = "filled";
