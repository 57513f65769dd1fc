//! Runs the commands of the recovery manual.

use super::*;

fn commands(language: &str) -> Vec<String> {
    let lines = crate::manual::commands(&crate::manual::read(&format!("docs/{language}/operating/recovery.md")));
    let local = |line: &str| line.replacen("medproof ", "", 1).replace(" /mnt/", " ").replace(" /backups/", " ");
    lines.iter().map(|(_, line)| local(line.split(" #").next().unwrap().trim_end())).collect()
}

#[test]
fn the_manual_leads_from_setup_through_recovery_to_a_promoted_standby() {
    assert_eq!(commands("en"), commands("zh"));
    let [
        setup,
        verify,
        status,
        new_key,
        check_key,
        recover,
        start,
        standby_setup,
        follow,
        promote,
        backup,
        restore,
        fsck,
    ] = commands("en").try_into().unwrap();
    let mut hospital = Hospital::new();
    fs::create_dir(hospital.path("backup")).unwrap();
    hospital.set_up(&setup);
    let code = hospital.path("code");
    let run_typing_code = |node: &NodeHandle, line: &str| {
        let output = node.command(line).stdin(fs::File::open(&code).unwrap()).output().unwrap();
        assert!(output.status.success(), "{line}: {output:?}");
    };
    hospital.node.json(&verify);
    hospital.node.json(&status);
    fs::write(hospital.path("paper"), text(&hospital.node.json(&new_key)["paper_key"])).unwrap();
    let paper = fs::File::open(hospital.path("paper")).unwrap();
    assert!(hospital.node.command(&check_key).stdin(paper).output().unwrap().status.success());
    hospital.stop();
    let (recovered, standby) = (hospital.machine("recovered"), hospital.machine("DIR"));
    run_typing_code(&recovered, &recover);
    let primary = run_with(&recovered, &start);
    hospital.dispense(&recovered, 0);
    recovered.json(&format!("{setup} --synchronous"));
    run_typing_code(&standby, &standby_setup);
    let _process = spawn(&standby, &follow);
    wait_until("the standby follows", || log(&standby).contains("up to date"));
    primary.stop();
    standby.json(&promote);
    assert!(is_dispensed(&standby, 0));
    copy_files(&standby, &hospital.machine("NEW"), &["keys", "genesis.bin", "config.toml"]);
    for line in [backup, restore, fsck] {
        standby.json(&line);
    }
}
