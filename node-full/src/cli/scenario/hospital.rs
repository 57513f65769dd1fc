//! The hospital scenario: 500 packs are ordered; 498 arrive, plus one meant for another hospital.

use super::{
    super::{check::VerdictAudience, node_client::typed, output::Result},
    contracts,
    goods::{LOT, OTHER_LOT, PACKS, PACKS_PER_CASE, Pack, ScenarioGoods, case_code, case_scans, scans},
    node::ScenarioClientFactory,
    recorder::{ScenarioRecorder, require_all_done, unexpected},
    step::StepReport,
};
use medproof_core::{identity::MemberId, leaf::State};
use medproof_demo::HOSPITAL;
use medproof_rules::{RefusedObjectKind, Rule};
use medproof_server::{
    access::StaffRole,
    trade::types::{DeliveryReport, RecordedTradeStep},
};
use serde_json::{Value, json};
use std::path::Path;

/// The state of the running scenario.
pub(super) struct HospitalScenario {
    recorder: ScenarioRecorder,
    goods: ScenarioGoods,
    /// The id of the latest trade step (such as the order or the sale). The next trade step links to it.
    trade: Option<String>,
    /// The id of the despatch advice for the goods.
    advice: String,
}

/// A function that runs one step.
type StepFn = fn(&mut HospitalScenario) -> Result<()>;

/// The steps, each with its message code.
pub(super) const STEPS: [(&str, StepFn); 14] = [
    ("cli.scenario.order", HospitalScenario::order),
    ("cli.scenario.confirmation", HospitalScenario::confirmation),
    ("cli.scenario.sale", HospitalScenario::sale),
    ("cli.scenario.despatch", HospitalScenario::despatch),
    ("cli.scenario.delivery", HospitalScenario::delivery),
    ("cli.scenario.discrepancy", HospitalScenario::discrepancy),
    ("cli.scenario.loss", HospitalScenario::loss),
    ("cli.scenario.put-away", HospitalScenario::put_away),
    ("cli.scenario.ward-issue", HospitalScenario::ward_issue),
    ("cli.scenario.dispense", HospitalScenario::dispense),
    ("cli.scenario.return", HospitalScenario::return_misprinted),
    ("cli.scenario.recall", HospitalScenario::recall),
    ("cli.scenario.reorder", |scenario| contracts::reorder(&mut scenario.recorder, &scenario.goods)),
    ("cli.scenario.shelf-life", |scenario| contracts::shelf_life(&mut scenario.recorder, &scenario.goods)),
];

impl HospitalScenario {
    /// Creates a scenario that saves proofs under `folder`.
    pub(super) fn new(endpoints: ScenarioClientFactory, folder: &Path) -> Result<Self> {
        Ok(Self {
            recorder: ScenarioRecorder::new(endpoints, folder)?,
            goods: ScenarioGoods::new()?,
            trade: None,
            advice: String::new(),
        })
    }

    /// Runs all steps, calling `progress` after each.
    pub(super) fn run(mut self, progress: impl Fn()) -> Result<Vec<StepReport>> {
        self.set_up_stock()?;
        for (code, run_step) in STEPS {
            self.recorder.begin(code);
            run_step(&mut self)?;
            progress();
        }
        Ok(self.recorder.into_steps())
    }

    /// Sets up the initial state: the wholesaler holds 500 packs in ten cases, and ships one more pack to another
    /// hospital.
    fn set_up_stock(&self) -> Result<()> {
        let (maker, goods) = (self.recorder.client(MAKER, StaffRole::Machine)?, &self.goods);
        maker.post("/v1/medicines", &[], &goods.medicine())?;
        for (lot, packs) in [(LOT, &goods.packs[..]), (OTHER_LOT, std::slice::from_ref(&goods.foreign))] {
            maker.post("/v1/lots", &[], &json!({ "product": goods.gtin, "lot": lot, "expiry": goods.expiry() }))?;
            let serials: Vec<&str> = packs.iter().map(|pack| pack.serial.as_str()).collect();
            let register = json!({ "product": goods.gtin, "lot": lot, "serials": serials });
            maker.post("/v1/packs/register", &[], &register)?;
        }
        for (case, packs) in goods.cases.iter().zip(goods.packs.chunks(PACKS_PER_CASE)) {
            maker.post("/v1/units/pack", &[], &json!({ "sscc": case, "items": scans(packs) }))?;
        }
        let mut sent = case_scans(&goods.cases);
        sent.push(goods.foreign.scan());
        require_all_done(maker.post("/v1/packs/ship", &[("consignee", &number(WHOLESALER))], &json!(sent))?)?;
        let wholesaler = self.recorder.client(WHOLESALER, StaffRole::Machine)?;
        require_all_done(wholesaler.post("/v1/packs/receive", &[], &json!(sent))?)?;
        // Unpack the last case, because its packs are shipped individually.
        wholesaler.post("/v1/units/unpack", &[], &json!({ "sscc": goods.cases.last() }))?;
        let other = number(OTHER_HOSPITAL);
        require_all_done(wholesaler.post(
            "/v1/packs/ship",
            &[("consignee", &other)],
            &json!([goods.foreign.scan()]),
        )?)?;
        Ok(())
    }

    fn order(&mut self) -> Result<()> {
        let document = json!({ "lines": [{ "product": self.goods.gtin, "packs": PACKS }] });
        self.trade("order", (HOSPITAL, StaffRole::Pharmacist), WHOLESALER, document)?;
        self.recorder.prove("product", &format!("(01){}", self.goods.gtin), VerdictAudience::Buyer, "warn")
    }

    fn confirmation(&mut self) -> Result<()> {
        let document = json!({ "lines": [{ "product": self.goods.gtin, "packs": PACKS, "lot": LOT }] });
        self.trade("confirmation", (WHOLESALER, StaffRole::Machine), HOSPITAL, document)?;
        let lot = format!("(01){}(10){LOT}(17){}", self.goods.gtin, self.goods.yymmdd());
        self.recorder.prove("lot", &lot, VerdictAudience::Buyer, "warn")
    }

    fn sale(&mut self) -> Result<()> {
        let document = json!({ "lines": [{ "product": self.goods.gtin, "packs": PACKS, "cents": 129_000 }] });
        self.trade("sale", (WHOLESALER, StaffRole::Machine), HOSPITAL, document)?;
        self.prove_pack("pack", &self.arrived_first(), VerdictAudience::Buyer, "ok")
    }

    fn despatch(&mut self) -> Result<()> {
        let (_, loose) = self.goods.split();
        let document = json!({ "cases": self.goods.sealed_cases(), "packs": loose.len() });
        let mut sent = case_scans(self.goods.sealed_cases());
        sent.extend(scans(loose));
        self.trade("despatch-advice", (WHOLESALER, StaffRole::Machine), HOSPITAL, document)?;
        self.advice = self.trade.clone().unwrap_or_default();
        let query = [("consignee", &*number(HOSPITAL)), ("trade", &self.advice)];
        let response =
            self.recorder.client(WHOLESALER, StaffRole::Machine)?.post("/v1/packs/ship", &query, &json!(sent))?;
        self.recorder.event("ship", &require_all_done(response)?)?;
        let case = self.goods.sealed_cases().first().map(|case| case_code(case)).unwrap_or_default();
        self.recorder.prove("case", &case, VerdictAudience::Receiver, "ok")
    }

    /// Scans the delivered goods. The pack meant for another hospital is refused, and the rest are received.
    fn delivery(&mut self) -> Result<()> {
        let goods_in = self.recorder.client(HOSPITAL, StaffRole::GoodsIn)?;
        let response = goods_in.post("/v1/packs/receive", &[("trade", &self.advice)], &json!(self.delivery_scans()))?;
        self.recorder.event("receive", &response)?;
        self.recorder.expect_refusal(Ok(response), Rule::HolderOther, None)?;
        let document = json!({ "cases": self.goods.sealed_cases().len(), "scans": self.delivery_scans().len() });
        self.trade("delivery", (HOSPITAL, StaffRole::GoodsIn), WHOLESALER, document)?;
        self.prove_pack("pack", &self.arrived_first(), VerdictAudience::Dispenser, "ok")?;
        self.prove_pack("foreign", &self.goods.foreign.clone(), VerdictAudience::Receiver, "ok")
    }

    /// Compares the despatch advice with the scans, and quarantines the misprinted pack.
    fn discrepancy(&mut self) -> Result<()> {
        let goods_in = self.recorder.client(HOSPITAL, StaffRole::GoodsIn)?;
        let report =
            goods_in.post("/v1/deliveries/check", &[("advice", &self.advice)], &json!(self.delivery_scans()))?;
        let counts = count_by_category(&typed(&report)?);
        if counts != json!({ "advised": 500, "arrived": 498, "agreed": 497, "missing": 2, "over": 1, "misaligned": 1 })
        {
            return Err(unexpected("2 missing, 1 over, 1 misaligned", &counts.to_string()));
        }
        self.recorder.set_counts(counts);
        self.trade("discrepancy", (HOSPITAL, StaffRole::GoodsIn), WHOLESALER, report)?;
        let (misprinted, lost) = (self.misprinted(), self.lost_first());
        let response =
            goods_in.post("/v1/packs/quarantine", &[("reason", REASON_DOCUMENTS)], &json!([misprinted.scan()]))?;
        self.recorder.event("quarantine", &require_all_done(response)?)?;
        self.prove_pack("missing", &lost, VerdictAudience::Dispenser, "warn")?;
        self.prove_pack("misaligned", &misprinted, VerdictAudience::Receiver, "do-not-use")
    }

    /// Reports the two missing packs as stolen after the wholesaler fails to find them.
    fn loss(&mut self) -> Result<()> {
        let (_, loose) = self.goods.split();
        let lost = scans(loose.iter().take(LOST));
        let wholesaler = self.recorder.client(WHOLESALER, StaffRole::Machine)?;
        let response = wholesaler.post("/v1/packs/stolen", &[("capacity", "shipper")], &json!(lost))?;
        self.recorder.event("stolen", &require_all_done(response)?)?;
        self.prove_pack("lost", &self.lost_first(), VerdictAudience::Buyer, "do-not-use")
    }

    fn put_away(&mut self) -> Result<()> {
        let goods_in = self.recorder.client(HOSPITAL, StaffRole::GoodsIn)?;
        for case in self.goods.sealed_cases() {
            goods_in.post("/v1/units/unpack", &[], &json!({ "sscc": case }))?;
        }
        let (closed, loose) = self.goods.split();
        let shelf = scans(closed.iter().chain(loose.iter().skip(LOST + 1)));
        let response = require_all_done(goods_in.post("/v1/packs/put-away", &[], &json!(shelf))?)?;
        self.recorder.event("put-away", &response)?;
        self.recorder.set_counts(json!({ "packs": shelf.len() }));
        self.prove_pack("pack", &self.arrived_first(), VerdictAudience::Dispenser, "ok")
    }

    fn ward_issue(&mut self) -> Result<()> {
        let pharmacist = self.recorder.client(HOSPITAL, StaffRole::Pharmacist)?;
        let ward = scans(self.on_ward());
        let response = pharmacist.post("/v1/packs/ward-issue", &[("site", WARD)], &json!(ward))?;
        self.recorder.event("ward-issue", &require_all_done(response)?)?;
        self.prove_pack("ward", &self.dispensed_pack(), VerdictAudience::Dispenser, "ok")
    }

    /// Dispenses a pack, then checks that it cannot be dispensed again. A second scan at the same hospital is refused
    /// as already dispensed, and a copy of the pack's code at another hospital is refused as suspicious.
    fn dispense(&mut self) -> Result<()> {
        let (nurse, given) = (self.recorder.client(HOSPITAL, StaffRole::Nurse)?, self.dispensed_pack());
        let dispense = || nurse.post("/v1/packs/dispense", &[("site", WARD)], &json!([given.scan()]));
        self.recorder.event("dispense", &require_all_done(dispense()?)?)?;
        self.recorder.expect_refusal(dispense(), ALREADY_DISPENSED, Some("A10"))?;
        let elsewhere = self.recorder.client(OTHER_HOSPITAL, StaffRole::Nurse)?;
        let copy = elsewhere.post("/v1/packs/dispense", &[], &json!([given.scan()]));
        self.recorder.expect_refusal(copy, ALREADY_DISPENSED, Some("A7"))?;
        self.prove_pack("patient", &given, VerdictAudience::Holder, "ok")?;
        self.prove_pack("again", &given, VerdictAudience::Dispenser, "do-not-use")
    }

    /// Returns the misprinted pack to the wholesaler, still in quarantine.
    fn return_misprinted(&mut self) -> Result<()> {
        let (goods_in, back) = (self.recorder.client(HOSPITAL, StaffRole::GoodsIn)?, self.misprinted());
        let query = [("consignee", &*number(WHOLESALER)), ("reason", REASON_WRONG_GOODS)];
        let response = goods_in.post("/v1/packs/return", &query, &json!([back.scan()]))?;
        self.recorder.event("return", &require_all_done(response)?)?;
        self.prove_pack("returned", &back, VerdictAudience::Dispenser, "do-not-use")
    }

    /// Recalls the lot, finds all holders with one query, and checks that dispensing a pack of the lot is refused.
    fn recall(&mut self) -> Result<()> {
        let quality = self.recorder.client(MAKER, StaffRole::Qa)?;
        let lot = json!({ "measure": "recall", "product": self.goods.gtin, "lot": LOT, "severity": 1, "depth": 3 });
        self.recorder.event("lot-recall", &quality.post("/v1/recalls", &[], &lot)?)?;
        let impact = quality.get("/v1/recalls/impact", &[("product", &self.goods.gtin), ("lot", LOT)])?;
        self.recorder.set_counts(impact);
        let next = self.on_ward().get(1).cloned().unwrap_or_else(|| self.dispensed_pack());
        let nurse = self.recorder.client(HOSPITAL, StaffRole::Nurse)?;
        let refused = nurse.post("/v1/packs/dispense", &[("site", WARD)], &json!([next.scan()]));
        self.recorder.expect_refusal(refused, Rule::State(State::Recalled, RefusedObjectKind::Lot), None)?;
        self.prove_pack("ward", &next, VerdictAudience::Dispenser, "do-not-use")?;
        self.prove_pack("patient", &self.dispensed_pack(), VerdictAudience::Holder, "do-not-use")?;
        self.prove_pack("other-lot", &self.goods.foreign.clone(), VerdictAudience::Receiver, "ok")
    }

    /// Records the next trade step, linked to the previous one.
    fn trade(&mut self, step: &'static str, by: (MemberId, StaffRole), with: MemberId, document: Value) -> Result<()> {
        let body = json!({ "step": step, "counterparty": with.0, "follows": self.trade, "document": document });
        let response = self.recorder.client(by.0, by.1)?.post("/v1/orders", &[], &body)?;
        self.trade = Some(typed::<RecordedTradeStep>(&response)?.trade);
        self.recorder.event(step, &response)
    }

    fn prove_pack(&mut self, name: &str, pack: &Pack, purpose: VerdictAudience, overall: &str) -> Result<()> {
        self.recorder.prove(name, &pack.code(), purpose, overall)
    }

    /// Returns the delivery's scans: nine sealed cases, 48 packs, and the pack meant for another hospital.
    fn delivery_scans(&self) -> Vec<String> {
        let (_, loose) = self.goods.split();
        let mut scans = case_scans(self.goods.sealed_cases());
        scans.push(self.misprinted().scan());
        scans.extend(loose.iter().skip(LOST + 1).map(Pack::scan));
        scans.push(self.goods.foreign.scan());
        scans
    }

    /// Returns the ordered pack that has the wrong lot printed on it.
    fn misprinted(&self) -> Pack {
        let (_, loose) = self.goods.split();
        loose.get(LOST).unwrap_or(&self.goods.foreign).misprinted(OTHER_LOT)
    }

    fn lost_first(&self) -> Pack {
        let (_, loose) = self.goods.split();
        loose.first().unwrap_or(&self.goods.foreign).clone()
    }

    fn arrived_first(&self) -> Pack {
        let (_, loose) = self.goods.split();
        loose.get(LOST + 1).unwrap_or(&self.goods.foreign).clone()
    }

    /// Returns the packs issued to a ward.
    fn on_ward(&self) -> &[Pack] {
        self.goods.packs.get(..TO_WARD).unwrap_or_default()
    }

    /// Returns the pack dispensed to a patient.
    fn dispensed_pack(&self) -> Pack {
        self.goods.packs.first().unwrap_or(&self.goods.foreign).clone()
    }
}

/// Counts the packs in each category of a delivery report.
fn count_by_category(report: &DeliveryReport) -> Value {
    json!({
        "advised": report.advised, "arrived": report.arrived, "agreed": report.agreed,
        "missing": report.missing.len(), "over": report.over.len(), "misaligned": report.misaligned.len(),
    })
}

pub(super) fn number(member: MemberId) -> String {
    member.0.to_string()
}

/// The rule that refuses a second dispensing.
const ALREADY_DISPENSED: Rule = Rule::State(State::Dispensed, RefusedObjectKind::Pack);

/// The member ID of the manufacturer in the scenario.
pub(super) const MAKER: MemberId = MemberId(2);
pub(super) const WHOLESALER: MemberId = MemberId(7);
const OTHER_HOSPITAL: MemberId = MemberId(14);

/// The hospital's internal site number for a ward.
const WARD: &str = "10000000000042";
/// The number of packs issued to the ward.
const TO_WARD: usize = 20;
/// The number of packs lost in transit.
const LOST: usize = 2;
/// The quarantine reason code for a problem with documents, from `docs/reference/events.md`.
const REASON_DOCUMENTS: &str = "4";
const REASON_WRONG_GOODS: &str = "1";
