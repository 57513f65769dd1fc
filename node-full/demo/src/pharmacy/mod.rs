//! The year of the demo hospital's pharmacy: seasonal use, deliveries, wards, vaccines, a recall and alerts.
//!
//! ```text
//! formulary ─► simulation ─► plan ─► ledger events and API calls
//! ```

mod contracts;
mod counter;
mod formulary;
mod incidents;
mod infusions;
mod plan;
mod simulation;
mod staff_client;
mod supply;
mod temperature;
mod trace_codes;

pub use formulary::{FormularyEntry, Scenario};
pub(crate) use plan::end_of_month;
pub use plan::{ClosingStock, PharmacyPlan};
pub use trace_codes::sample_trace_code;

use crate::{
    HOSPITAL,
    outcomes::label,
    region::demo_error,
    year::{DemoYearGenerator, MemberEvent, event, maker},
};
use futures_util::future::{try_join, try_join_all};
use medproof_basics::{caller::StaffRole::Pharmacist, clock::day_of, config::OWN_SITE, error::Result};
use medproof_core::header::UnixMillis;
use medproof_ledger::{genesis_file::Role, index::LedgerIndex};
use medproof_rules::body::{Act, Destroy, DestroyReason, ItemsAtSite, ProductRecord, ProductRegister, SiteId};
use plan::{Movement, PackRef, Step};
use serde_json::json;
use staff_client::StaffClient;
use std::mem;

/// Carries out the pharmacy's plan on the demo's node.
pub(crate) struct Pharmacy<'a> {
    year: &'a DemoYearGenerator,
    plan: PharmacyPlan,
    client: StaffClient,
    /// The IDs of the named patients.
    patients: &'a [String],
}

impl<'a> Pharmacy<'a> {
    /// Plans the year, registers the medicines that the ledger lacks, and sets up wards, prices and reorder levels.
    pub(crate) async fn open(year: &'a DemoYearGenerator, patients: &'a [String]) -> Result<Self> {
        let plan = PharmacyPlan::new(day_of(year.node.clock().now()))?;
        let pharmacy = Self { year, plan, client: StaffClient::new(&year.node)?, patients };
        year.submit_events(pharmacy.missing_products()?).await?;
        for (_, site, name) in formulary::wards() {
            pharmacy.client.post(Pharmacist, "/v1/wards", &json!({ "site": site.0, "name": name })).await?;
        }
        for entry in &pharmacy.plan.formulary {
            pharmacy.set_price(&entry.medicine.gtin, entry.price).await?;
            let Some(level) = entry.reorder_level() else { continue };
            let level = json!({ "product": entry.medicine.gtin, "level": level });
            pharmacy.client.post(Pharmacist, "/v1/stock/levels", &level).await?;
        }
        Ok(pharmacy)
    }

    /// Carries out the remaining steps before `end`.
    pub(crate) async fn run_until(&mut self, end: UnixMillis) -> Result {
        let later = self.plan.steps.split_off(&end);
        for (time, steps) in mem::replace(&mut self.plan.steps, later) {
            self.year.advance_clock(time);
            self.run(&steps).await?;
        }
        Ok(())
    }

    /// Carries out the rest of the plan, and switches the contracts on.
    pub(crate) async fn finish(mut self) -> Result {
        self.run_until(UnixMillis(u64::MAX)).await?;
        self.enter_missing_costs().await?;
        self.use_contracts().await?;
        self.client.finish()
    }

    async fn run(&self, steps: &[Step]) -> Result {
        let (mut events, mut prescriptions) = (Vec::new(), Vec::new());
        for step in steps {
            match step {
                Step::Batch(step, batch) => events.extend(self.batch_events(*step, *batch)?),
                Step::Order(step, order) => events.extend(self.order_events(*step, *order)?),
                Step::Move(movement, packs) => events.push(self.movement_event(*movement, packs)?),
                Step::Prescription { patient, pack, amount } => {
                    prescriptions.push(self.dispense_to(*patient, *pack, *amount));
                }
            }
        }
        try_join(self.year.submit_events(events), try_join_all(prescriptions)).await.map(drop)
    }

    fn missing_products(&self) -> Result<Vec<MemberEvent>> {
        let (view, mut events) = (self.year.node.view(), Vec::new());
        for entry in &self.plan.formulary {
            let (product, info) = (entry.medicine.code.clone(), entry.medicine.info.clone());
            if entry.scenario == Scenario::Outside {
                events.push(hospital_event(Act::ProductRecord(ProductRecord { product, info })));
            } else if LedgerIndex::new(&view).product(&product)?.is_none() {
                let act = Act::ProductRegister(ProductRegister { product, info, random_serials: true });
                events.push(event(maker(entry.number), Role::Manufacturer, act));
            }
        }
        Ok(events)
    }

    fn movement_event(&self, movement: Movement, packs: &[PackRef]) -> Result<MemberEvent> {
        let packs = packs.iter().map(|pack| self.plan.pack(*pack)).collect::<Result<Vec<_>>>()?;
        let items = self.year.pack_items(&packs)?;
        Ok(hospital_event(match movement {
            Movement::Dispense(site) => Act::Dispense(ItemsAtSite { site, items }),
            Movement::Issue(site) => Act::WardIssue(ItemsAtSite { site, items }),
            Movement::DestroyExpired => {
                Act::Destroy(Destroy { reason: DestroyReason::Expired, site: SiteId(OWN_SITE), items })
            }
        }))
    }

    async fn dispense_to(&self, patient: usize, pack: PackRef, amount: Option<u16>) -> Result {
        let (_, batch, _) = self.plan.case(pack.case)?;
        let code = label(&self.plan.pack(pack)?, batch.lot.as_str(), batch.expiry);
        let patient = self.patients.get(patient).ok_or_else(demo_error)?;
        let request = json!({ "code": code, "patient": patient, "amount": amount });
        self.client.post(Pharmacist, "/v1/dispensings", &request).await.map(drop)
    }
}

fn hospital_event(act: Act) -> MemberEvent {
    event(HOSPITAL, Role::Hospital, act)
}
