//! A proof is rejected with the right reason if a required leaf is omitted or replaced, or if an extra leaf is added.

use crate::client_support::{
    ChainFixture, assert_refused, assert_verdict,
    parts::{StateProofParts, TerminalNodeContent},
    policy, prove_paths, shapes, verify_scan,
};
use medproof_core::{
    encoding::Message,
    proof::Proof,
    state::{Path, PathLookupResult},
    verdict::{Purpose, Verdict},
};
use medproof_tests::report::ran;

const INCOMPLETE: &str = "trust.proof.incomplete";
const SUPERFLUOUS: &str = "trust.proof.superfluous";

/// Builds a proof for `paths` and checks that it is rejected, because the required path `left_out` is missing. Returns
/// true if the proof was rejected as incomplete.
///
/// If there is no leaf at `left_out`, the terminal node of another path may still prove its absence. The proof is then
/// either identical to the honest one or rejected as superfluous.
fn check_omitted_path(
    scene: &ChainFixture,
    text: &str,
    paths: &[Path],
    left_out: &Path,
    ask: &mut impl FnMut(&Proof) -> Verdict,
) -> bool {
    let proof = scene.prove_paths(text, paths);
    let is_answered = proof.state().lookup(left_out) != PathLookupResult::Missing;
    assert!(!is_answered || scene.ledger.tree.get(left_out).is_none());
    if proof.state() == scene.prove(text).state() {
        return false;
    }
    assert_refused(&ask(&proof), if is_answered { SUPERFLUOUS } else { INCOMPLETE });
    !is_answered
}

#[test]
fn honest_proofs_say_what_they_should() {
    let scene = shapes::scene();
    for shape in shapes::shapes() {
        let proof = scene.prove(&shape.scan).to_bytes();
        assert_verdict(&scene.verify_scan(&shape.scan, &proof), shape.overall, shape.reasons);
    }
    ran("client: required leaves, honest shapes", shapes::shapes().len());
}

#[test]
fn a_leaf_left_out_is_incomplete() {
    let scene = shapes::scene();
    let (mut refused, mut same) = (0, 0);
    for shape in shapes::shapes() {
        let required = scene.required(&shape.scan);
        for left_out in &required {
            let fewer: Vec<Path> = required.iter().copied().filter(|path| path != left_out).collect();
            if fewer.is_empty() {
                continue;
            }
            let mut ask = |proof: &Proof| scene.verify_scan(&shape.scan, &proof.to_bytes());
            let is_refused = check_omitted_path(&scene, &shape.scan, &fewer, left_out, &mut ask);
            refused += usize::from(is_refused);
            same += usize::from(!is_refused);
        }
    }
    assert_eq!((refused, same), (139, 4), "incomplete, and absences that another end answers as well");
    ran("client: required leaves left out", refused + same);
}

#[test]
fn a_leaf_replaced_by_another_is_incomplete() {
    let scene = shapes::scene();
    let candidates = shapes::present_paths(&scene);
    let warm = scene.warm_client();
    let (mut incomplete, mut answered) = (0, 0);
    for shape in shapes::shapes() {
        let required = scene.required(&shape.scan);
        for (index, left_out) in required.iter().enumerate() {
            for other in candidates.iter().filter(|path| !required.contains(path)).skip(index % 3).step_by(3) {
                let replaced: Vec<Path> =
                    required.iter().map(|path| if path == left_out { *other } else { *path }).collect();
                let mut ask = |proof: &Proof| {
                    verify_scan(
                        &mut warm.clone(),
                        &shape.scan,
                        &proof.to_bytes(),
                        scene.now(),
                        &policy(Purpose::Dispenser),
                    )
                };
                let is_incomplete = check_omitted_path(&scene, &shape.scan, &replaced, left_out, &mut ask);
                incomplete += usize::from(is_incomplete);
                answered += usize::from(!is_incomplete);
            }
        }
    }
    println!("client\treplaced: {incomplete} incomplete, {answered} with an absence answered all the same");
    assert!(incomplete > 20 * answered);
    ran("client: required leaves replaced", incomplete + answered);
}

#[test]
fn a_leaf_too_many_is_superfluous() {
    let scene = shapes::scene();
    let candidates = shapes::present_paths(&scene);
    let warm = scene.warm_client();
    let mut cases = 0;
    for shape in shapes::shapes() {
        let required = scene.required(&shape.scan);
        for extra in candidates.iter().filter(|path| !required.contains(path)) {
            let mut more = required.clone();
            more.push(*extra);
            let proof = scene.prove_paths(&shape.scan, &more).to_bytes();
            let verdict = verify_scan(&mut warm.clone(), &shape.scan, &proof, scene.now(), &policy(Purpose::Dispenser));
            assert_refused(&verdict, SUPERFLUOUS);
            cases += 1;
        }
    }
    ran("client: a leaf too many", cases);
}

/// Replaces the value of each required leaf with another leaf's value, under the same header.
#[test]
fn a_value_exchanged_does_not_fold_to_the_root() {
    let scene = shapes::scene();
    let candidates = shapes::present_paths(&scene);
    let warm = scene.warm_client();
    let mut cases = 0;
    for shape in shapes::shapes() {
        let honest = scene.prove(&shape.scan);
        for path in scene.required(&shape.scan) {
            let Some(own) = scene.ledger.tree.get(&path) else { continue };
            for other in candidates.iter().step_by(7) {
                let value = scene.ledger.tree.get(other).expect("present");
                if value == own {
                    continue;
                }
                let mut parts = StateProofParts::from_proof(honest.state());
                parts.end_mut(&path).expect("the leaf's end").content = TerminalNodeContent::Leaf(value.to_vec());
                let (header, certificate) = (honest.header().clone(), honest.certificate().clone());
                let keys = honest.keys().to_vec();
                let proof = Proof::new(keys, Vec::new(), header, certificate, parts.to_proof()).expect("sorted keys");
                let verdict = verify_scan(
                    &mut warm.clone(),
                    &shape.scan,
                    &proof.to_bytes(),
                    scene.now(),
                    &policy(Purpose::Dispenser),
                );
                assert_refused(&verdict, "trust.state.root");
                cases += 1;
            }
        }
    }
    ran("client: a leaf's value exchanged", cases);
}

/// A proof for one scan is not valid for another, whatever leaves it contains.
#[test]
fn a_proof_for_another_scan_is_refused() {
    let scene = shapes::scene();
    let warm = scene.warm_client();
    let mut cases = 0;
    for scanned in shapes::shapes() {
        for proved in shapes::shapes() {
            if scanned.scan == proved.scan {
                continue;
            }
            let proof = scene.prove(&proved.scan).to_bytes();
            let verdict =
                verify_scan(&mut warm.clone(), &scanned.scan, &proof, scene.now(), &policy(Purpose::Dispenser));
            assert_refused(&verdict, "trust.proof.other-scan");
            let swapped = prove_paths(&scene.ledger.tree, &scene.block, &scanned.scan, &scene.required(&proved.scan));
            let verdict = verify_scan(
                &mut warm.clone(),
                &scanned.scan,
                &swapped.to_bytes(),
                scene.now(),
                &policy(Purpose::Dispenser),
            );
            assert_ne!(verdict.reasons, [] as [&str; 0]);
            assert!(
                [INCOMPLETE, SUPERFLUOUS].contains(&verdict.reasons[0]),
                "{} with the leaves of {}: {:?}",
                scanned.name,
                proved.name,
                verdict.reasons
            );
            cases += 2;
        }
    }
    ran("client: proof of another scan", cases);
}
