//! A successor chain that a release's paper key has signed.

use super::{
    api::ApiClient,
    data::{ReleaseFixture, RunningNode, text},
    releases,
};
use medproof_core::{
    anchor::Anchor,
    client::{Client, RecoveryUpdate},
    encoding::Message,
};
use std::{fs, path::Path};

const UPDATE_ROUTE: &str = "/v1/updates?from=0&generation=0";

#[test]
fn clients_with_the_first_anchor_still_get_and_follow_the_succession() {
    let recorded: Vec<_> = releases().into_iter().filter(|release| release.join("succession").exists()).collect();
    assert!(!recorded.is_empty());
    for release in recorded {
        let folder = release.join("succession");
        let read = |name| fs::read(folder.join(name)).expect("read");
        let before = RecoveryUpdate::from_bytes(&read("update.bin")).expect("an update");
        let [step] = &before.steps[..] else { panic!("{before:?}") };
        let mut client = Client::new(Anchor::from_bytes(&read("first.mpanchor")).expect("an anchor"));
        client.follow(&before, before.update.header.time()).expect("followed");
        assert!(client.newest().height() >= step.succession.header.height());

        let fixture = ReleaseFixture::unpack(release);
        let _node = fixture.upgrade_and_run();
        let now = RecoveryUpdate::from_bytes(&ApiClient::new(&fixture).get_bytes(UPDATE_ROUTE)).expect("an update");
        assert_eq!(now.steps, before.steps);
        assert_eq!((now.successor_height, now.commitment), (before.successor_height, before.commitment));
        fixture.json(&["paper-key", "check", "--paper-key-file", &folder.join("paper-key.txt").display().to_string()]);
    }
}

/// Loses the signing state, starts a signed successor chain, and returns the restarted node.
pub(super) fn record(fixture: &ReleaseFixture, node: RunningNode, folder: &Path) -> RunningNode {
    fs::create_dir_all(folder).expect("made");
    let key = folder.join("paper-key.txt").display().to_string();
    fs::write(&key, text(&fixture.json(&["paper-key", "new"])["paper_key"])).expect("written");
    fs::copy(fixture.data().join("anchor.mpanchor"), folder.join("first.mpanchor")).expect("copied");
    node.stop();
    fs::remove_dir_all(fixture.data().join("signing")).expect("removed");
    fixture.json(&["successor", "--yes"]);
    let node = fixture.run();
    assert_eq!(fixture.json(&["paper-key", "sign", "--paper-key-file", &key, "--recalls-confirmed"])["signed"], true);
    node
}

/// Saves the update for a client that knows only the first anchor.
pub(super) fn record_update(fixture: &ReleaseFixture, folder: &Path) {
    fs::write(folder.join("update.bin"), ApiClient::new(fixture).get_bytes(UPDATE_ROUTE)).expect("written");
}
