//! Measures what ledger contracts add to a receipt, and what a failing one adds to other members' dispensing.

use crate::{
    contract_chain::{
        HOSPITAL, MAKER, ManualChain, OTHER_HOSPITAL, SITE, endless_contract, packs, role, standard_wasm,
    },
    results::{BenchResults, PerformanceTarget},
    scale::WorkloadSize,
};
use medproof_core::{hash::Digest, identity::MemberId};
use medproof_rules::body::{Act, EventBody, ItemsAtSite};
use serde_json::json;
use std::time::Instant;

pub(crate) fn measure(scale: &WorkloadSize, results: &mut BenchResults) {
    let (count, runtime) = (scale.packs.min(100_000) as u32 / 10, tokio::runtime::Runtime::new().unwrap());
    let mut add = |name: String, ratio, target| results.add(&name, (ratio, "×"), target, None);
    let [without, bystander, follower] = runtime.block_on(receipts(count, false));
    add(
        format!("receiving {count} packs, with against without shelf-life"),
        follower / without,
        PerformanceTarget::AtMost(1.3),
    );
    add("the same, for a member that follows no contract".into(), bystander / without, PerformanceTarget::AtMost(1.05));
    let [without, _, follower] = runtime.block_on(receipts(count, true));
    add(
        format!("receiving one case of {count} packs, with against without"),
        follower / without,
        PerformanceTarget::None,
    );
    let (calm, flooded) = runtime.block_on(dispensing());
    let added_ms = ((flooded - calm) * 1_000.0, "ms");
    results.add(
        "time that a queue of endless contracts adds to a dispensing",
        added_ms,
        PerformanceTarget::AtMost(20.0),
        None,
    );
}

/// Returns the median seconds of a receipt: on a chain without contracts, by a member that follows none, and by one that
/// follows the shelf-life contract. The two chains grow alike, and the three take turns.
async fn receipts(count: u32, is_in_case: bool) -> [f64; 3] {
    let (mut plain, mut with_contract) = (ManualChain::new().await, ManualChain::new().await);
    let parameters = json!({ "min_days": 180, "quarantine": false, "exempt": [] });
    with_contract.switch_on(HOSPITAL, 1, standard_wasm("shelf-life"), parameters).await;
    let mut times = [const { Vec::new() }; 3];
    for round in 0..6 {
        let member = if round % 2 == 0 { OTHER_HOSPITAL } else { HOSPITAL };
        times[0].push(receipt(&mut plain, member, round * count, count, is_in_case).await);
        times[1 + round as usize % 2].push(receipt(&mut with_contract, member, round * count, count, is_in_case).await);
    }
    times.map(median)
}

async fn receipt(chain: &mut ManualChain, member: MemberId, first: u32, count: u32, is_in_case: bool) -> f64 {
    chain.register(first..first + count, 900).await;
    let mut goods = packs(first..first + count);
    if is_in_case {
        goods = chain.pack_case(first.into(), &goods).await;
    }
    chain.commit(MAKER, chain.ship(member, &goods)).await;
    timed(chain, member, chain.receive(&goods)).await
}

/// Returns the median seconds of a dispensing, without and with another member's endless runs in the pool.
async fn dispensing() -> (f64, f64) {
    let mut chain = ManualChain::new().await;
    chain.register(0..101, 900).await;
    chain.switch_on(OTHER_HOSPITAL, 1, &endless_contract(), json!({})).await;
    chain.commit(MAKER, chain.ship(OTHER_HOSPITAL, &packs(100..101))).await;
    chain.commit(MAKER, chain.ship(HOSPITAL, &packs(0..100))).await;
    chain.commit(HOSPITAL, chain.receive(&packs(0..100))).await;
    let mut times = Vec::new();
    for number in 0..20 {
        if number == 10 {
            (0..200).for_each(|_| chain.enqueue(chain.sign(OTHER_HOSPITAL, chain.receive(&packs(100..101)))));
        }
        let dispense = Act::Dispense(ItemsAtSite { site: SITE, items: chain.held(&packs(number..number + 1)) });
        times.push(timed(&mut chain, HOSPITAL, dispense).await);
    }
    let flooded = times.split_off(10);
    (median(times), median(flooded))
}

/// Returns the seconds that a node takes to check, sign, execute and write an action.
async fn timed(chain: &mut ManualChain, member: MemberId, act: Act) -> f64 {
    let (body, start) = (EventBody::new(Digest::ZERO, act), Instant::now());
    chain.node.check(member, role(member), &body).unwrap();
    chain.commit(member, body.act).await;
    start.elapsed().as_secs_f64()
}

fn median(mut times: Vec<f64>) -> f64 {
    times.sort_by(f64::total_cmp);
    times[times.len() / 2]
}
