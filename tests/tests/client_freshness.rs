//! Freshness limits to the millisecond, and their effect on the verdict.

use crate::client_support;
use crate::client_support::{ChainFixture, after, assert_refused, assert_verdict, verify_scan};
use medproof_core::{
    encoding::Message,
    header::UnixMillis,
    leaf::State,
    verdict::{Freshness, Overall, Policy, ProofOrigin, Purpose},
};
use medproof_tests::{ledger::Ledger, report::ran, stock::pack_scan};

const STATES: [State; 12] = State::ALL;

/// Adds a pack in each state.
fn add_pack_per_state(ledger: &mut Ledger) {
    ledger.add_product(1);
    STATES.iter().for_each(|state| ledger.add_pack_in(1, state.name(), *state));
}

/// Returns the expected verdict for a fresh proof, written out independently of core's table.
fn fresh_verdict(state: State, purpose: Purpose) -> Overall {
    use Purpose::{Buyer, Dispenser, Holder, Receiver};
    match (state, purpose) {
        (State::Active, Holder) => Overall::Warn,
        (State::InTransit, Holder | Buyer | Dispenser) | (State::PartlyDispensed, Dispenser) => Overall::Warn,
        (State::Active, _) | (State::InTransit, Receiver) => Overall::Ok,
        (State::PartlyDispensed | State::Dispensed, Holder) => Overall::Ok,
        _ => Overall::DoNotUse,
    }
}

#[test]
fn ages_at_the_limit_for_every_purpose_mode_and_state() {
    let scene = ChainFixture::new(add_pack_per_state);
    let mut cases = 0;
    for purpose in Purpose::ALL {
        for (mode, limit) in [
            (ProofOrigin::Online, 300_000),
            (ProofOrigin::Carried, if purpose as u8 <= Purpose::Buyer as u8 { 86_400_000 } else { 900_000 }),
        ] {
            let policy = Policy::new(purpose, mode);
            for state in STATES {
                let text = pack_scan(1, state.name());
                let proof = scene.prove(&text).to_bytes();
                for age_ms in [0, limit - 1, limit, limit + 1, limit + 86_400_000] {
                    let now = after(&scene.block.header, age_ms);
                    let verdict = verify_scan(&mut scene.client(), &text, &proof, now, &policy);
                    let is_stale = age_ms > limit;
                    let expected = match (is_stale, mode) {
                        (true, _) => Freshness::Stale { age_ms },
                        (false, ProofOrigin::Online) => Freshness::Fresh { age_ms },
                        (false, ProofOrigin::Carried) => Freshness::Carried { age_ms },
                    };
                    assert_eq!(verdict.freshness, Some(expected));
                    let current = fresh_verdict(state, purpose);
                    let is_good = matches!(current, Overall::Ok | Overall::Warn);
                    let overall = if is_stale && is_good { Overall::CannotTell } else { current };
                    let mut reasons = match (is_stale, mode) {
                        (true, _) => vec!["freshness.stale"],
                        (false, ProofOrigin::Carried) => vec!["freshness.carried"],
                        (false, ProofOrigin::Online) => vec![],
                    };
                    let own = format!("state.{}-pack", state.name());
                    reasons.push(if state == State::Active { "state.active" } else { &own });
                    if state == State::Active && purpose == Purpose::Holder {
                        reasons.push("state.not-dispensed");
                    }
                    assert_verdict(&verdict, overall, &reasons);
                    cases += 1;
                }
            }
        }
    }
    ran("client: ages at the limit", cases);
}

#[test]
fn future_header_has_its_own_verdict() {
    let scene = ChainFixture::new(add_pack_per_state);
    let time = scene.block.header.time().0;
    let mut cases = 0;
    for purpose in Purpose::ALL {
        for mode in [ProofOrigin::Online, ProofOrigin::Carried] {
            for state in STATES {
                let text = pack_scan(1, state.name());
                let proof = scene.prove(&text).to_bytes();
                for ahead_ms in [1, 29_999, 30_000, 30_001, 3_600_000] {
                    let policy = Policy::new(purpose, mode);
                    let verdict = verify_scan(&mut scene.client(), &text, &proof, UnixMillis(time - ahead_ms), &policy);
                    let expected = match (ahead_ms > 30_000, mode) {
                        (true, _) => Freshness::Future { ahead_ms },
                        (false, ProofOrigin::Online) => Freshness::Fresh { age_ms: 0 },
                        (false, ProofOrigin::Carried) => Freshness::Carried { age_ms: 0 },
                    };
                    assert_eq!(verdict.freshness, Some(expected));
                    let current = fresh_verdict(state, purpose);
                    let is_good = matches!(current, Overall::Ok | Overall::Warn);
                    let overall = if ahead_ms > 30_000 && is_good { Overall::CannotTell } else { current };
                    assert_eq!(verdict.overall, overall);
                    let first = match (ahead_ms > 30_000, mode) {
                        (true, _) => Some("freshness.future"),
                        (false, ProofOrigin::Carried) => Some("freshness.carried"),
                        (false, ProofOrigin::Online) => None,
                    };
                    assert_eq!(verdict.reasons.iter().copied().find(|code| code.starts_with("fresh")), first);
                    cases += 1;
                }
            }
        }
    }
    ran("client: times from the future", cases);
}

#[test]
fn custom_policy_limits_are_applied() {
    let scene = ChainFixture::new(add_pack_per_state);
    let text = pack_scan(1, "active");
    let proof = scene.prove(&text).to_bytes();
    let mut policy = Policy::new(Purpose::Buyer, ProofOrigin::Online);
    (policy.max_age_online_ms, policy.max_age_carried_ms, policy.clock_tolerance_ms) = (0, u64::MAX, 0);
    let at = |now: UnixMillis, policy: &Policy| verify_scan(&mut scene.client(), &text, &proof, now, policy);
    let time = scene.block.header.time();
    assert_verdict(&at(time, &policy), Overall::Ok, &["state.active"]);
    let stale = ["freshness.stale", "state.active"];
    assert_verdict(&at(UnixMillis(time.0 + 1), &policy), Overall::CannotTell, &stale);
    let future = ["freshness.future", "state.active"];
    assert_verdict(&at(UnixMillis(time.0 - 1), &policy), Overall::CannotTell, &future);
    assert_verdict(&at(UnixMillis(0), &policy), Overall::CannotTell, &future);
    policy.clock_tolerance_ms = u64::MAX;
    assert_verdict(&at(UnixMillis(0), &policy), Overall::Ok, &["state.active"]);
    policy.mode = ProofOrigin::Carried;
    let carried = ["freshness.carried", "state.active"];
    assert_verdict(&at(UnixMillis(time.0 + 80 * 86_400_000), &policy), Overall::Ok, &carried);
    // A custom limit cannot extend the trusting period.
    assert_refused(&at(UnixMillis(u64::MAX), &policy), "trust.needs-new-anchor");
    ran("client: the caller's limits", 7);
}

/// Once the client has seen a newer state of a pack, an older proof cannot restore the better verdict.
#[test]
fn an_older_header_is_noted_and_a_pack_seen_later_is_superseded() {
    let mut scene = ChainFixture::new(add_pack_per_state);
    let text = pack_scan(1, "active");
    let other = pack_scan(1, "in-transit");
    let (older, older_other) = (scene.prove(&text).to_bytes(), scene.prove(&other).to_bytes());
    scene.ledger.add_pack_in(1, "active", State::Recalled);
    scene.block = scene.ledger.seal(1_000);
    let newer = scene.prove(&text).to_bytes();
    let mut cases = 0;
    for purpose in Purpose::ALL {
        for mode in [ProofOrigin::Online, ProofOrigin::Carried] {
            let policy = Policy::new(purpose, mode);
            let mut client = scene.warm_client();
            // The client knows the newest header but has not seen this pack's new state. It therefore accepts the older
            // proof and only adds the reason `trust.older-header` to the verdict.
            let verdict = verify_scan(&mut client, &text, &older, scene.now(), &policy);
            assert_eq!(verdict.overall, fresh_verdict(State::Active, purpose));
            assert_eq!(verdict.reasons[0], "trust.older-header");
            // The usual age limit also applies to an older header: one millisecond past the limit, the proof is stale.
            let time = scene.block.header.time().0 - 1_000;
            let late = UnixMillis(time + policy.max_age_ms() + 1);
            let verdict = verify_scan(&mut client.clone(), &text, &older, late, &policy);
            assert_eq!(
                (verdict.overall, &verdict.reasons[..2]),
                (Overall::CannotTell, ["trust.older-header", "freshness.stale"].as_slice())
            );
            let verdict = verify_scan(&mut client, &text, &newer, scene.now(), &policy);
            assert_eq!(verdict.overall, Overall::DoNotUse);
            // The client has now seen this pack's new state, so it reports the older proof as superseded. Older proofs
            // of other packs are not affected.
            for now in [scene.now(), UnixMillis(time), late] {
                let verdict = verify_scan(&mut client.clone(), &text, &older, now, &policy);
                let reasons = ["trust.older-header", "freshness.superseded", "state.active"];
                let shown = if purpose == Purpose::Holder { 4 } else { 3 };
                assert_eq!((verdict.overall, &verdict.reasons[..3]), (Overall::CannotTell, reasons.as_slice()));
                assert_eq!(verdict.reasons.len(), shown);
                assert_eq!(verdict.freshness.map(|freshness| freshness.name()), Some("stale"));
            }
            let verdict = verify_scan(&mut client, &other, &older_other, scene.now(), &policy);
            assert_eq!(verdict.overall, fresh_verdict(State::InTransit, purpose));
            assert!(!verdict.reasons.contains(&"freshness.superseded"));
            cases += 7;
        }
    }
    ran("client: older headers and superseded packs", cases);
}

/// Once a newer state of a pack was seen under one code, an older proof is also superseded under the pack's aliases.
#[test]
fn a_pack_is_superseded_under_each_of_its_codes() {
    let mut scene = client_support::shapes::scene();
    let alias = pack_scan(client_support::shapes::ALIAS, "X-OTHER");
    let older = scene.prove(&alias).to_bytes();
    scene.ledger.add_pack_in(1, "OTHER", State::Stolen);
    scene.block = scene.ledger.seal(1_000);
    let mut client = scene.warm_client();
    let own = pack_scan(1, "OTHER");
    let newer = scene.prove(&own).to_bytes();
    let policy = Policy::new(Purpose::Buyer, ProofOrigin::Online);
    assert_verdict(
        &verify_scan(&mut client, &own, &newer, scene.now(), &policy),
        Overall::DoNotUse,
        &["state.stolen-pack"],
    );
    let verdict = verify_scan(&mut client, &alias, &older, scene.now(), &policy);
    let reasons = ["trust.older-header", "freshness.superseded", "state.active"];
    assert_verdict(&verdict, Overall::CannotTell, &reasons);
    ran("client: superseded under another code", 2);
}

/// If the device clock is set back, newer headers appear to be in the future, so the verdict is "cannot tell".
#[test]
fn a_clock_set_back() {
    let mut scene = ChainFixture::new(add_pack_per_state);
    let text = pack_scan(1, "active");
    scene.block = scene.ledger.seal(7_200_000);
    let proof = scene.prove(&text).to_bytes();
    let mut client = scene.warm_client();
    let back = UnixMillis(scene.now().0 - 3_600_000);
    for mode in [ProofOrigin::Online, ProofOrigin::Carried] {
        for purpose in Purpose::ALL {
            let verdict = verify_scan(&mut client, &text, &proof, back, &Policy::new(purpose, mode));
            assert_eq!((verdict.overall, verdict.reasons[0]), (Overall::CannotTell, "freshness.future"));
        }
    }
    // Setting the clock back does not change the client's newest header, so it does not extend the trusting period
    // either.
    assert_eq!(client.newest(), &scene.block.header);
    let update = scene.ledger.update(Vec::new(), &scene.block, None);
    assert!(client.advance(&update, back).is_ok_and(|step| !step.is_newer));
    ran("client: clock set back", 9);
}
