//! The last steps of the hospital scenario: one contract reorders the recalled medicine, and another refuses the
//! short-dated replacement.

use super::{
    super::{
        check::VerdictAudience,
        node_client::{NodeClient, typed},
        order::order_path,
        output::Result,
    },
    goods::ScenarioGoods,
    hospital::{MAKER, WHOLESALER, number},
    recorder::{ScenarioRecorder, require_all_done, unexpected},
};
use medproof_basics::clock::{Clock, day_of, format_day};
use medproof_core::identity::Day;
use medproof_demo::HOSPITAL;
use medproof_rules::Rule;
use medproof_server::{
    access::StaffRole,
    contracts::types::{ActivityEntry, ContractProposal, ContractProposalList},
    explorer::types::EventPage,
};
use serde_json::json;
use std::time::{Duration, Instant};

/// Switches on the reorder contract after the recall has emptied the shelf, and accepts its proposal.
pub(super) fn reorder(recorder: &mut ScenarioRecorder, goods: &ScenarioGoods) -> Result<()> {
    let pharmacist = recorder.client(HOSPITAL, StaffRole::Pharmacist)?;
    pharmacist.post("/v1/stock/levels", &[], &json!({ "product": goods.gtin, "level": REORDER_LEVEL }))?;
    enable(recorder, "reorder")?;
    let path = format!("/v1/contract-proposals/{}/accept", wait_for_proposal(&pharmacist)?.number);
    let ActivityEntry { order, .. } = typed(&pharmacist.post(&path, &[], &json!({}))?)?;
    let order = order.ok_or_else(|| unexpected("an order", "none"))?;
    let newest = pharmacist.get("/v1/ledger/events", &[("kind", "order"), ("most", "1")])?;
    let newest = typed::<EventPage>(&newest)?.events.pop().ok_or_else(|| unexpected("an order's event", "none"))?;
    recorder.event_at("order", newest.height);
    recorder.set_counts(pharmacist.get(&order_path(&order), &[])?);
    recorder.prove("product", &format!("(01){}", goods.gtin), VerdictAudience::Buyer, "warn")
}

/// Ships a pack that expires soon, and checks that the hospital's shelf-life contract refuses it.
pub(super) fn shelf_life(recorder: &mut ScenarioRecorder, goods: &ScenarioGoods) -> Result<()> {
    enable(recorder, "shelf-life")?;
    let expiry = format_day(Day(day_of(Clock::wall().now()).0 + SHORT_LOT_DAYS));
    let (maker, product) = (recorder.client(MAKER, StaffRole::Machine)?, &goods.gtin);
    maker.post("/v1/lots", &[], &json!({ "product": product, "lot": SHORT_LOT, "expiry": expiry }))?;
    maker.post("/v1/packs/register", &[], &json!({ "product": product, "lot": SHORT_LOT, "serials": [SERIAL] }))?;
    let scan = format!("(01){product}(21){SERIAL}(10){SHORT_LOT}");
    let ship = |sender: &NodeClient, consignee| {
        require_all_done(sender.post("/v1/packs/ship", &[("consignee", &number(consignee))], &[&scan])?)
    };
    ship(&maker, WHOLESALER)?;
    let wholesaler = recorder.client(WHOLESALER, StaffRole::Machine)?;
    require_all_done(wholesaler.post("/v1/packs/receive", &[], &[&scan])?)?;
    recorder.event("ship", &ship(&wholesaler, HOSPITAL)?)?;
    let refused = recorder.client(HOSPITAL, StaffRole::GoodsIn)?.post("/v1/packs/receive", &[], &[&scan]);
    recorder.expect_refusal(refused, Rule::ContractRefused, None)?;
    recorder.prove("refused", &scan, VerdictAudience::Dispenser, "warn")
}

/// Switches a standard contract on for the hospital, with its default parameters.
fn enable(recorder: &ScenarioRecorder, code: &str) -> Result<()> {
    recorder.client(HOSPITAL, StaffRole::Admin)?.post("/v1/contracts", &[], &json!({ "code": code })).map(drop)
}

fn wait_for_proposal(node: &NodeClient) -> Result<ContractProposal> {
    let deadline = Instant::now() + PROPOSAL_TIMEOUT;
    while Instant::now() < deadline {
        if let Some(proposal) =
            typed::<ContractProposalList>(&node.get("/v1/contract-proposals", &[])?)?.proposals.pop()
        {
            return Ok(proposal);
        }
        std::thread::sleep(POLL_INTERVAL);
    }
    Err(unexpected("a proposal", "none"))
}

const REORDER_LEVEL: u64 = 100;
const SHORT_LOT: &str = "N2509";
const SHORT_LOT_DAYS: u32 = 60;
const SERIAL: &str = "R7KD2M9XW4TC8HQA";

const PROPOSAL_TIMEOUT: Duration = Duration::from_secs(120);
const POLL_INTERVAL: Duration = Duration::from_millis(250);
