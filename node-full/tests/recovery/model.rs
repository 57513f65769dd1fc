//! Seeded accidents with the backup's disk, followed by the loss of the server.

use super::{Hospital, RECOVER, SETUP, SYNCHRONOUS, copy_files, run, setup::replace_disk};
use crate::rng::{SeededRng, env_or};
use std::fs;

const STEPS: usize = 5;

#[test]
fn whatever_happened_to_the_backup_a_recovery_has_all_that_it_has_confirmed() {
    for seed in 0..env_or("MEDPROOF_BACKUP_SEEDS", 3) {
        let mut rng = SeededRng(seed);
        let mut hospital = Hospital::backed_up(SETUP);
        let mut accidents = Vec::new();
        for step in 0..STEPS {
            hospital.dispense(&hospital.node, step);
            let old = format!("old-{step}");
            accidents.push(rng.below(4));
            match accidents[step] {
                0 => {
                    hospital.process = None;
                    hospital.process = Some(run(&hospital.node));
                }
                1 => {
                    replace_disk(&hospital, &old);
                    hospital.set_up(SETUP);
                }
                // Staff take an unmounted share for a new disk, and then it returns.
                2 => {
                    replace_disk(&hospital, &old);
                    hospital.set_up(SETUP);
                    fs::rename(hospital.path("backup"), hospital.path(&format!("hidden-{step}"))).unwrap();
                    fs::rename(hospital.path(&old), hospital.path("backup")).unwrap();
                }
                _ => {
                    hospital.node.json(&format!("backup once-{step}"));
                    hospital.stop();
                    let restored = hospital.machine(&format!("restored-{step}"));
                    copy_files(&hospital.node, &restored, &["keys", "genesis.bin", "config.toml"]);
                    restored.output(&format!("restore once-{step}"));
                    hospital.process = Some(run(&restored));
                    hospital.node = restored;
                    let verify = hospital.node.call("backup verify --kit safe/kit --code-file code");
                    assert!(!verify.status.success(), "{seed} {accidents:?}");
                    replace_disk(&hospital, &old);
                    hospital.set_up(SETUP);
                }
            }
        }
        let is_synchronous = seed % 2 == 1;
        if is_synchronous {
            hospital.set_up(SYNCHRONOUS);
        }
        hospital.dispense(&hospital.node, STEPS);
        // A notice waits until a recovery would keep it.
        let notice = format!("recall notice add --product {} --lot L1 --issuer Maker", hospital.node.product());
        assert!(!hospital.node.json(&notice).to_string().contains("not-backed-up"), "{seed} {accidents:?}");
        hospital.process = None;
        let new = hospital.machine("new");
        let report = new.json(RECOVER);
        assert_eq!(report["completeness"] == "complete", is_synchronous, "{seed} {accidents:?}");
        let _process = run(&new);
        assert_eq!(hospital.records(&new), STEPS + 1, "{seed} {accidents:?}");
    }
}
