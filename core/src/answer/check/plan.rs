//! Chooses the lookups of each stage.

use super::{entry::Entry, learn, lists::SafetyLists};
use crate::{
    answer::{CheckMode, reasons::PACK_RECALL},
    plain::{Client, Inquiry, parse_scan, product_scan},
    recalls::{KnownRecall, Measure},
    verdict::codes,
};
use alloc::{string::String, vec::Vec};

/// Maximum number of lots that one request may name.
pub const MAX_NAMED_LOTS: usize = 50;

/// Maximum number of restricted lots that a node adds to the named ones.
pub const MAX_PROVED_LOTS: usize = 100;

/// One lookup.
#[derive(Debug)]
pub(super) struct Job {
    pub(super) task: Task,
    pub(super) inquiry: Inquiry,
    /// The only node to ask, or `None` for any.
    pub(super) node: Option<String>,
}

/// The subject of a lookup. Products are given as `<scheme number>:<code>`.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Task {
    Header,
    Verdict(usize),
    AllVerdicts,
    SafetyList,
    Batches(String),
    Lifting(String, Option<String>, Measure),
    Names(String),
    Order(String, Option<String>),
}

impl Job {
    pub(super) const fn new(task: Task, inquiry: Inquiry) -> Self {
        Self { task, inquiry, node: None }
    }

    pub(super) fn may_ask(&self, node: &str) -> bool {
        self.node.as_ref().is_none_or(|only| only.trim_end_matches('/') == node.trim_end_matches('/'))
    }
}

pub(super) fn verdicts(entries: &[Entry], mode: CheckMode) -> Vec<Job> {
    let mut jobs = Vec::new();
    if mode == CheckMode::Together {
        let scans: Vec<String> = entries.iter().map(|entry| entry.item.scan.clone()).collect();
        jobs.extend(Inquiry::settle_many(&scans, "holder").ok().map(|inquiry| Job::new(Task::AllVerdicts, inquiry)));
        return jobs;
    }
    for (index, entry) in entries.iter().enumerate() {
        let readings = parse_scan(&entry.item.scan, false).readings;
        let lookup = match mode {
            // A product's bundle brings its names along.
            _ if readings.iter().all(|reading| reading.level == "product") => "bundle",
            _ if readings.iter().all(|reading| reading.serial.is_none() && reading.sscc.is_none()) => "exact",
            CheckMode::Anonymous => "bucket-only",
            CheckMode::Exact => "exact",
            _ => "bucket",
        };
        jobs.extend(verdict(index, entry, lookup));
    }
    jobs
}

/// Plans an exact lookup at the node that already knows the pack, if there is one.
pub(super) fn named_verdict(index: usize, entry: &Entry) -> Option<Job> {
    let node = entry.item.known_to.clone()?;
    verdict(index, entry, "exact").map(|job| Job { node: Some(node), ..job })
}

fn verdict(index: usize, entry: &Entry, lookup: &str) -> Option<Job> {
    let inquiry = Inquiry::check(&entry.item.scan, "holder", lookup, entry.item.proof.as_deref()).ok()?;
    Some(Job::new(Task::Verdict(index), inquiry))
}

/// Plans the lookups for items whose verdict does not cover their batch. Every node is asked, so that one honest node
/// is enough. Remembered recalls are named too, because only a lot's own proof shows that its recall was lifted.
pub(super) fn batches(
    entries: &[Entry],
    mode: CheckMode,
    client: &Client,
    lists: Option<&SafetyLists>,
    nodes: &[String],
) -> Vec<Job> {
    let needing: Vec<&Entry> = entries.iter().filter(|entry| entry.needs_batches(client, mode, lists)).collect();
    let mut products = Vec::new();
    needing.iter().flat_map(|entry| entry.products()).for_each(|product| add_new(&mut products, product));
    let mut jobs = Vec::new();
    for product in products {
        let mut lots = Vec::new();
        for entry in needing.iter().filter(|entry| entry.products().iter().any(|own| own == product)) {
            let remembered = learn::recalls_for(client, entry).filter_map(|recall| recall.lot.as_deref());
            entry.lot().into_iter().chain(remembered).for_each(|lot| add_new(&mut lots, lot));
        }
        for named in lots.chunks(MAX_NAMED_LOTS).chain(lots.is_empty().then_some(&[][..])) {
            for node in nodes {
                let inquiry = Inquiry::lots(product, named);
                jobs.push(Job { task: Task::Batches(product.into()), inquiry, node: Some(node.clone()) });
            }
        }
    }
    jobs
}

/// Plans the lookups of the events that ended recalls, locks and quarantines which a recovery may have lost.
pub(super) fn liftings(entries: &[Entry], client: &Client) -> Vec<Job> {
    let mut jobs: Vec<Job> = Vec::new();
    for recall in entries.iter().flat_map(|entry| public_measures(client, entry)) {
        let task = Task::Lifting(recall.product.clone(), recall.lot.clone(), recall.measure());
        if client.recalls().gap_of(recall.key()).is_some() && jobs.iter().all(|job| job.task != task) {
            jobs.push(Job::new(task, Inquiry::lifting(recall.key())));
        }
    }
    jobs
}

/// Plans the lookups of missing names and of recall orders. Neither names a pack.
pub(super) fn details(entries: &[Entry], client: &Client) -> Vec<Job> {
    let mut jobs: Vec<Job> = Vec::new();
    let mut add = |task: Task, inquiry: Inquiry| {
        if jobs.len() < MAX_DETAILS && jobs.iter().all(|job| job.task != task) {
            jobs.push(Job::new(task, inquiry));
        }
    };
    for entry in entries {
        for recall in public_measures(client, entry).filter(|it| it.measure() == Measure::Order).take(MAX_ORDERS) {
            let inquiry = Inquiry::recalled(&recall.product, recall.lot.as_deref());
            add(Task::Order(recall.product.clone(), recall.lot.clone()), inquiry);
        }
    }
    for product in entries.iter().filter_map(Entry::unnamed_product) {
        if let Some(code) = product_scan(product) {
            add(Task::Names(product.clone()), Inquiry::product(&code));
        }
    }
    jobs
}

/// Returns an item's entries without hospitals' notices, whose events are not public.
fn public_measures<'a>(client: &'a Client, entry: &'a Entry) -> impl Iterator<Item = &'a KnownRecall> {
    learn::recalls_for(client, entry).filter(|recall| ![codes::RECALL_REPORTED, PACK_RECALL].contains(&&*recall.code))
}

fn add_new<'a>(list: &mut Vec<&'a str>, value: &'a str) {
    if !list.contains(&value) {
        list.push(value);
    }
}

/// Maximum number of requests for names and orders in one check. They do not change any tone.
const MAX_DETAILS: usize = 100;

/// Maximum number of recall orders to fetch for one item.
const MAX_ORDERS: usize = 5;
