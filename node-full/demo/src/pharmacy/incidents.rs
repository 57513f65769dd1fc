//! The hospital's work on the regional lots in the last weeks of the year: a recall in progress, and alerts.

use super::{Pharmacy, hospital_event, staff_client::unexpected};
use crate::{
    outcomes::{OTHER_LOT, scan},
    patients::{dispensed_pack, hospital_packs},
    region::{SeededRng, demo_error},
    year::{DemoLot, PACKS_PER_CASE, event, site},
};
use medproof_basics::{
    caller::StaffRole::{Nurse, Pharmacist, Qa},
    clock::format_time,
    config::OWN_SITE,
    error::Result,
    identifiers::product_text,
};
use medproof_core::identity::PackId;
use medproof_ledger::{genesis_file::Role, items::ItemReference};
use medproof_records::recall_topic;
use medproof_rules::body::{
    Act, Destroy, DestroyReason, ItemsAtSite, PackHoldReason, Quarantine, Return, ReturnReason, SiteId,
};
use serde_json::{Value, json};
use std::ops::Range;

impl Pharmacy<'_> {
    /// Dispenses more packs of the regional lots, and raises two alerts that staff have closed since.
    pub(crate) async fn use_regional_lots(&self) -> Result {
        let mut events = Vec::new();
        for (number, lot) in self.year.batches().iter().enumerate() {
            let Some(packs) = hospital_packs(lot) else { continue };
            let items = self.year.pack_items(part(packs, FIRST_SPARE_PACK..FIRST_SPARE_PACK + 6 + number * 7 % 20)?)?;
            events.push(hospital_event(Act::Dispense(ItemsAtSite { site: SiteId(OWN_SITE), items })));
        }
        self.year.submit_events(events).await?;
        let lot = self.regional_lot(3)?;
        self.refuse(&own_scan(lot, FIRST_SPARE_PACK, lot.lot.as_str())?).await?;
        self.close_newest_alert("procedural").await?;
        self.year.wait_minutes(95);
        self.refuse(&own_scan(lot, LAST_LOOSE_PACK, OTHER_LOT)?).await?;
        self.close_newest_alert("technical").await
    }

    /// Quarantines most of the recalled packs, and calls most of the patients. Some loose packs are not found yet.
    pub(crate) async fn start_recall(&self) -> Result {
        let lot = self.regional_lot(0)?;
        let mut events = Vec::new();
        for (customer, packs, cases) in lot.shares().take(3) {
            let loose = part(packs, PACKS_PER_CASE * 3 / 2..QUARANTINED_END)?.iter().cloned().map(ItemReference::Pack);
            let items =
                self.year.items(loose.chain(cases.iter().skip(3).copied().map(ItemReference::Unit)).collect())?;
            let quarantine = Quarantine { reason: PackHoldReason::Quality, items };
            events.push(event(customer.member, customer.role, Act::Quarantine(quarantine)));
        }
        self.year.submit_events(events).await?;
        let topic = recall_topic(&product_text(&lot.medicine.code), Some(lot.lot.as_str()));
        let affected = self.patients.iter().enumerate().filter(|(number, _)| dispensed_pack(lot, *number).is_some());
        for (call, (_, patient)) in affected.take(6).enumerate() {
            self.year.wait_minutes(11);
            let contact = json!({
                "resourceType": "Communication", "status": if call == 3 { "not-done" } else { "completed" },
                "subject": { "reference": format!("Patient/{patient}") },
                "topic": { "text": topic }, "sent": format_time(self.year.node.clock().now()),
            });
            self.client.post(Pharmacist, "/fhir/Communication", &contact).await?;
        }
        Ok(())
    }

    /// Returns one sealed case of the hospital and two of another customer, and destroys some loose packs.
    pub(crate) async fn return_recalled_packs(&self) -> Result {
        let lot = self.regional_lot(0)?;
        let (mut events, mut returned) = (Vec::new(), Vec::new());
        for ((customer, _, cases), count) in lot.shares().zip([1, 2]) {
            let cases = cases.iter().rev().take(count).copied();
            returned.extend(cases.clone());
            let items = self.year.items(cases.map(ItemReference::Unit).collect())?;
            let (consignee, site) = (lot.wholesaler, site(customer.member));
            let act = Act::Return(Return { reason: ReturnReason::Recall, consignee, site, trade: None, items });
            events.push(event(customer.member, customer.role, act));
        }
        let packs = hospital_packs(lot).ok_or_else(demo_error)?;
        let items = self.year.pack_items(part(packs, QUARANTINED_END - 12..QUARANTINED_END)?)?;
        let destroy = Destroy { reason: DestroyReason::Recalled, site: SiteId(OWN_SITE), items };
        events.push(hospital_event(Act::Destroy(destroy)));
        self.year.submit_events(events).await?;
        self.year.wait_minutes(190);
        let receive = self.year.receive(lot.wholesaler, returned, None)?;
        self.year.submit_events(vec![event(lot.wholesaler, Role::Wholesaler, receive)]).await
    }

    /// Raises the open alerts: a copied serial that is under investigation, an unknown serial, and a patient's report.
    pub(crate) async fn raise_alerts(&self) -> Result {
        let elsewhere = self.regional_lot(2)?;
        let copied = elsewhere.packs.get(1).ok_or_else(demo_error)?;
        self.refuse(&scan(elsewhere, copied, elsewhere.lot.as_str())).await?;
        self.close_newest_alert("under-investigation").await?;
        self.year.wait_minutes(170);
        let lot = self.regional_lot(3)?;
        let invented = PackId { product: lot.medicine.code.clone(), serial: SeededRng::new("bedside").serial()? };
        self.refuse(&scan(lot, &invented, lot.lot.as_str())).await?;
        self.year.wait_minutes(215);
        let report = json!({ "code": own_scan(lot, 1, lot.lot.as_str())?, "signs": ["seal-broken"] });
        self.client.post(Nurse, "/v1/reports", &report).await.map(drop)
    }

    fn regional_lot(&self, number: usize) -> Result<&DemoLot> {
        self.year.batches().get(number).ok_or_else(demo_error)
    }

    /// Tries to dispense a pack that the node must refuse with an alert.
    async fn refuse(&self, scan: &str) -> Result {
        self.client.post_refused(Nurse, "/v1/packs/dispense", &json!([scan])).await
    }

    async fn close_newest_alert(&self, outcome: &str) -> Result {
        let alerts = self.client.get(Qa, "/v1/alerts?most=1").await?;
        let id = alerts.pointer("/alerts/0/id").and_then(Value::as_str).ok_or_else(|| unexpected("alerts", &alerts))?;
        self.year.wait_minutes(40);
        self.client.post(Qa, &format!("/v1/alerts/{id}"), &json!({ "outcome": outcome })).await.map(drop)
    }
}

/// Builds the scan of one of the hospital's packs, with `printed_lot` as its lot.
fn own_scan(lot: &DemoLot, index: usize, printed_lot: &str) -> Result<String> {
    let pack = hospital_packs(lot).and_then(|packs| packs.get(index)).ok_or_else(demo_error)?;
    Ok(scan(lot, pack, printed_lot))
}

fn part(packs: &[PackId], range: Range<usize>) -> Result<&[PackId]> {
    packs.get(range).ok_or_else(demo_error)
}

/// The first of a customer's loose packs after those that the samples use.
const FIRST_SPARE_PACK: usize = 121;
const LAST_LOOSE_PACK: usize = 3 * PACKS_PER_CASE - 1;
/// The end of the loose packs that a customer quarantines. It is before the sample of a recalled pack.
const QUARANTINED_END: usize = 118;
