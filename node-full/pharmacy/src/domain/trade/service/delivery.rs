//! Compares a delivery with the shipment on the ledger, and reports missing, surplus and mismatched packs.
//!
//! The shipment is every item that was shipped or returned to the caller's member under the despatch advice (shipping
//! notice). A closed case counts with all its contents, so run the check before unpacking the cases. The check reads
//! only the ledger for this: it needs no document from the sender. Scans that do not fit the order count as surplus.

use super::orders::movement::compare_delivery;
use crate::domain::{
    scanned::{item_view, printed_data_mismatch, read},
    trade::{
        service as trade,
        types::{
            DeliveryReport,
            orders::{CheckedDelivery, OrderComparison},
        },
    },
};
use medproof_basics::{clock, code::Code, messages::Language};
use medproof_core::{
    identity::{MemberId, PackId},
    leaf::Leaf,
    scan::ScanInterpretation,
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{CanonicalItem, ItemReference},
    node::Node,
};
use medproof_platform::api::{
    names::{parameter, state_name},
    problem::Problem,
};
use medproof_rules::{
    Rule,
    body::{Act, EventBody, EventItems, TradeId},
};
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet};

/// The result of comparing a delivery with its shipment.
pub struct DeliveryComparison {
    /// The members that sent the shipment.
    pub(crate) from: BTreeSet<MemberId>,
    /// Number of packs sent. `arrived` counts those that were scanned.
    pub(crate) advised: usize,
    pub(crate) arrived: usize,
    /// Number of arrived packs that match the ledger.
    pub(crate) agreed: usize,
    pub(crate) missing: Vec<Map<String, Value>>,
    pub(crate) over: Vec<ScanDiscrepancy>,
    pub(crate) misaligned: Vec<ScanDiscrepancy>,
    pub(crate) order: Option<OrderComparison>,
}

/// A surplus or mismatched scan.
pub(crate) struct ScanDiscrepancy {
    /// The index of the scan in the request.
    pub(crate) scan_index: usize,
    pub(crate) problem: Problem,
    /// Known details of the pack or unit.
    pub(crate) item: Map<String, Value>,
}

/// The packs sent under one despatch advice. Includes only packs that the caller holds or has yet to receive.
struct Shipment {
    /// The members that sent the shipment.
    from: BTreeSet<MemberId>,
    packs: BTreeSet<PackId>,
}

/// The results collected while the scans are checked one by one.
#[derive(Default)]
struct ScanResults {
    agreed: BTreeSet<PackId>,
    misaligned: Vec<ScanDiscrepancy>,
    over: Vec<ScanDiscrepancy>,
    seen: BTreeSet<PackId>,
    /// The scans that belong to the shipment, by index, each with its item and its packs.
    arrived: BTreeMap<usize, (ItemReference, Vec<PackId>)>,
}

/// Compares `scans` with a despatch advice and its order, and explains each difference in `language`.
pub fn report(
    node: &Node,
    member: MemberId,
    advice: Option<&str>,
    scans: &[String],
    language: Language,
) -> Result<CheckedDelivery, Problem> {
    if scans.len() > MAX_SCANS {
        return Err(Problem::new(Code::ProofKeys).with("most", MAX_SCANS));
    }
    let id = advice.and_then(trade::id).ok_or_else(|| parameter("advice"))?;
    let found = check(node, &LedgerIndex::new(&node.view()), member, id, scans)?;
    let explain =
        |findings: Vec<ScanDiscrepancy>| findings.into_iter().map(|finding| finding_view(finding, language)).collect();
    let report = DeliveryReport {
        advice: advice.map(str::to_owned),
        from: found.from.iter().map(|member| member.0).collect(),
        advised: found.advised,
        arrived: found.arrived,
        agreed: found.agreed,
        missing: found.missing,
        over: explain(found.over),
        misaligned: explain(found.misaligned),
    };
    Ok(CheckedDelivery { report, order: found.order })
}

/// Converts an unexpected or mismatched scan to JSON.
fn finding_view(ScanDiscrepancy { scan_index: place, problem, item }: ScanDiscrepancy, language: Language) -> Value {
    let mut view = problem.to_item(language);
    if let Value::Object(view) = &mut view {
        view.insert("item".to_owned(), place.into());
        view.extend(item);
    }
    view
}

/// Compares `scans` with the shipment to `member` under a despatch advice.
pub fn check(
    node: &Node,
    index: &LedgerIndex<'_>,
    member: MemberId,
    advice: TradeId,
    scans: &[String],
) -> Result<DeliveryComparison, Problem> {
    let shipment = Shipment::find(index, advice, member)?;
    let mut tally = ScanResults::default();
    for (place, scan) in scans.iter().enumerate() {
        tally.add(index, &shipment, (place, scan))?;
    }
    let senders: Vec<_> = shipment.from.iter().copied().collect();
    let arrived = tally.arrived.iter().map(|(place, (_, packs))| (*place, packs.clone())).collect();
    let (order, differences) = compare_delivery(node, (member, advice), &senders, arrived)?.unzip();
    for (place, problem) in differences.into_iter().flatten() {
        tally.add_order_difference(place, problem);
    }
    let missing = shipment.packs.difference(&tally.seen).map(|pack| pack_view(index, pack));
    Ok(DeliveryComparison {
        missing: missing.collect::<Result<_, _>>()?,
        advised: shipment.packs.len(),
        arrived: shipment.packs.intersection(&tally.seen).count(),
        agreed: tally.agreed.len(),
        from: shipment.from,
        over: tally.over,
        misaligned: tally.misaligned,
        order,
    })
}

impl Shipment {
    fn find(index: &LedgerIndex<'_>, advice: TradeId, member: MemberId) -> Result<Self, Problem> {
        let (mut from, mut packs, mut is_known) = (BTreeSet::new(), BTreeSet::new(), false);
        for place in index.of_trade(&advice.0)? {
            is_known = true;
            let event = index.event(place)?.ok_or_else(|| Problem::new(Code::NodeIndex))?;
            let Ok(body) = EventBody::decode(event.head().kind, event.body()) else { continue };
            let items = match body.act {
                Act::Ship(fields) if fields.consignee == member => fields.items,
                Act::Return(fields) if fields.consignee == member => fields.items,
                _ => continue,
            };
            from.insert(event.head().member);
            collect_packs(index, &items, &mut packs)?;
        }
        if !is_known {
            return Err(parameter("advice"));
        }
        // Expect only the packs that the ledger still assigns to this member. The others have since had their shipment
        // cancelled, or have been passed on.
        let mut own = BTreeSet::new();
        for pack in packs {
            if item_holder(index, &CanonicalItem::Pack(pack.clone()))? == Some(member) {
                own.insert(pack);
            }
        }
        Ok(Self { from, packs: own })
    }
}

impl ScanResults {
    fn add(
        &mut self,
        index: &LedgerIndex<'_>,
        shipment: &Shipment,
        (place, scan): (usize, &str),
    ) -> Result<(), Problem> {
        match read(index, scan) {
            Err(problem) => self.over.push(ScanDiscrepancy { scan_index: place, problem, item: Map::new() }),
            Ok((ItemReference::Pack(pack), reading)) => self.add_pack(index, shipment, (place, &pack, &reading))?,
            Ok((ItemReference::Unit(sscc), _)) => {
                let found = index.unit(sscc)?.map(|unit| index.packs_in(unit)).transpose()?;
                match found {
                    Some(packs) if packs.iter().any(|pack| shipment.packs.contains(pack)) => {
                        self.agreed.extend(packs.iter().filter(|pack| shipment.packs.contains(pack)).cloned());
                        self.seen.extend(packs.iter().cloned());
                        self.arrived.insert(place, (ItemReference::Unit(sscc), packs));
                    }
                    known => {
                        let code = if known.is_some() { Code::NodeItemNotSent } else { Rule::UnitAbsent.into() };
                        let item = object_fields(item_view(&ItemReference::Unit(sscc)));
                        self.over.push(ScanDiscrepancy { scan_index: place, problem: Problem::new(code), item });
                    }
                }
            }
        }
        Ok(())
    }

    /// Reports a scan that was sent, but does not fit the order.
    fn add_order_difference(&mut self, scan_index: usize, problem: Problem) {
        let Some((item, packs)) = self.arrived.get(&scan_index) else { return };
        for pack in packs {
            self.agreed.remove(pack);
        }
        self.over.push(ScanDiscrepancy { scan_index, problem, item: object_fields(item_view(item)) });
    }

    fn add_pack(
        &mut self,
        index: &LedgerIndex<'_>,
        shipment: &Shipment,
        (place, scanned, reading): (usize, &PackId, &ScanInterpretation),
    ) -> Result<(), Problem> {
        let Some(pack) = index.canonical_pack(scanned)? else {
            let is_known = index.product(&scanned.product)?.is_some();
            let problem = Problem::new(if is_known { Rule::PackAbsent } else { Rule::ProductAbsent });
            self.over.push(ScanDiscrepancy { scan_index: place, problem, item: id_view(scanned) });
            return Ok(());
        };
        if shipment.packs.contains(&pack) && !self.seen.contains(&pack) {
            self.arrived.insert(place, (ItemReference::Pack(pack.clone()), vec![pack.clone()]));
        }
        if !self.seen.insert(pack.clone()) {
            self.over.push(ScanDiscrepancy {
                scan_index: place,
                problem: Problem::new(Code::NodeItemTwice),
                item: id_view(&pack),
            });
        } else if !shipment.packs.contains(&pack) {
            let problem = Problem::new(Code::NodeItemNotSent);
            self.over.push(ScanDiscrepancy { scan_index: place, problem, item: pack_view(index, &pack)? });
        } else if let Some(code) = printed_data_mismatch(index, reading)? {
            let mut item = pack_view(index, &pack)?;
            item.insert("lot_printed".into(), reading.lot.as_ref().map(|lot| lot.as_str()).into());
            item.insert("expiry_printed".into(), reading.expiry.map(clock::format_day).into());
            self.misaligned.push(ScanDiscrepancy { scan_index: place, problem: Problem::new(code), item });
        } else {
            self.agreed.insert(pack);
        }
        Ok(())
    }
}

/// Collects the packs in `items`, including those inside units.
fn collect_packs(index: &LedgerIndex<'_>, items: &EventItems, packs: &mut BTreeSet<PackId>) -> Result<(), Problem> {
    packs.extend(items.packs.iter().map(|item| item.pack.clone()));
    for item in &items.units {
        packs.extend(index.packs_in(item.unit)?);
    }
    Ok(())
}

/// Returns the member that holds an item, or to which it is in transit.
pub(super) fn item_holder(index: &LedgerIndex<'_>, item: &CanonicalItem) -> Result<Option<MemberId>, Problem> {
    let path = item.path(&index.paths());
    match index.leaf(&path)? {
        Some(Leaf::Pack(leaf)) => Ok(Some(index.pack_whereabouts(&path, &leaf)?.member)),
        Some(Leaf::Unit(leaf)) => Ok(Some(index.unit_whereabouts(&path, &leaf)?.member)),
        _ => Ok(None),
    }
}

fn pack_view(index: &LedgerIndex<'_>, pack: &PackId) -> Result<Map<String, Value>, Problem> {
    let (path, mut view) = (index.paths().pack(pack), id_view(pack));
    if let (Some(Leaf::Pack(leaf)), Some(lot)) = (index.leaf(&path)?, index.item(&path)?.and_then(|row| row.lot)) {
        view.insert("lot".into(), lot.as_str().into());
        view.insert("state".into(), state_name(leaf.state).into());
        if let Some(Leaf::Lot(lot)) = index.leaf(&index.paths().lot(&pack.product, &lot))? {
            view.insert("expiry".into(), clock::format_day(lot.expiry).into());
        }
    }
    Ok(view)
}

fn id_view(pack: &PackId) -> Map<String, Value> {
    object_fields(item_view(&ItemReference::Pack(pack.clone())))
}

fn object_fields(view: Value) -> Map<String, Value> {
    if let Value::Object(members) = view { members } else { Map::new() }
}

/// Maximum number of scans in one request.
const MAX_SCANS: usize = 10_000;
