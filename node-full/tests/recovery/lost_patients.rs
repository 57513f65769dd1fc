//! Dispensings that another node returns after a recovery, without their patients.

use super::*;
use crate::servers::free_port;
use medproof_basics::folder::DataFolder;
use medproof_ledger::node::peer_name;

#[test]
fn a_recall_counts_only_the_dispensings_that_lost_their_patient() {
    let mut hospital = Hospital::new();
    hospital.stop();
    let node = hospital.machine("branch");
    node.json("init --genesis node-1/genesis.toml");
    copy(&hospital.node.data.join("keys/member-1-1.key"), &node.data.join("keys"));
    let machines = [(&hospital.node, free_port()), (&node, free_port())];
    let peers =
        machines.map(|(one, port)| format!("{}@127.0.0.1:{port}", peer_name(&DataFolder::new(&one.data)).unwrap()));
    for (lane, (one, port)) in machines.iter().enumerate() {
        let consensus = format!("[consensus]\nlisten = '127.0.0.1:{port}'\npeers = {peers:?}");
        fs::write(
            one.data.join("config.toml"),
            format!("member.lane = {lane}\napi.listen = '127.0.0.1:0'\n{consensus}"),
        )
        .unwrap();
    }
    let _validator = run(&hospital.node);
    let start = || {
        let height = hospital.node.height();
        let process = run(&node);
        wait_until("the node catches up", || node.height() >= height);
        process
    };
    let process = start();
    let patient = node.json("patient add --family Wang")["id"].clone();
    let dispense = |pack| {
        node.record("/v1/dispensings", &serial(pack), &json!({ "code": node.scan(&serial(pack)), "patient": patient }));
    };
    dispense(0);
    node.json("backup once");
    hospital.dispense(&hospital.node, 1);
    dispense(2);
    process.stop();
    for name in ["ledger.redb", "newest.header"] {
        fs::remove_file(node.data.join(name)).unwrap();
    }
    node.json("restore once");
    let _process = start();
    node.record("/v1/packs/dispense", "no-patient", &json!([node.scan(&serial(3))]));
    node.wait_for_output("alert list", "Dispensed, patient unknown");

    let progress = format!("recall progress --product {} --lot L1", node.product());
    let own = node.json(&progress)["holders"][0].clone();
    // This node also knows no patient for the other node's dispensing.
    assert_eq!(own["patients"], json!({ "affected": 1, "reached": 0, "unknown": 1, "without_patient": 2 }));
    assert_eq!(own["lost_dispensings"][0]["serial"], serial(2));
    assert!(node.output(&progress).contains(&serial(2)));
    let search = |lot| node.json(&format!("patient with-lot {} {lot}", node.product()))["warnings"].clone();
    assert_eq!([search("L1"), search("L2")], [json!(["patient-unknown"]), json!(["unknown-lot"])]);

    // A hospital system repeats its request.
    dispense(2);
    assert_eq!(
        node.json(&progress)["holders"][0]["patients"],
        json!({ "affected": 1, "reached": 0, "without_patient": 2 })
    );
    assert_eq!(
        node.json(&format!("patient with-lot {} L1", node.product()))["patients"][0]["records"]
            .as_array()
            .unwrap()
            .len(),
        2
    );
}
