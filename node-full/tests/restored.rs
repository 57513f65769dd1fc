//! Tests of restoring a chain's only validator from a backup. The validator never double-signs, and its errors say what
//! to do next.

#![allow(clippy::expect_used, clippy::panic, reason = "tests")]

use medproof_basics::{clock::Clock, config::Config, error::NodeError, folder::DataFolder};
use medproof_consensus::{ConsensusHandle, SigningState, VotingRole as VoteRole};
use medproof_core::{
    hash::Digest,
    header::Height,
    identity::{MemberId, ProductCode},
    info::ProductInfo,
};
use medproof_ledger::{
    genesis_file::Role,
    node::{self, Node, store_key},
};
use medproof_rules::body::{Act, ProductRegister};
use medproof_store::{Store, write_newest};
use std::{
    fs,
    path::{Path, PathBuf},
};

const ME: MemberId = MemberId(1);

/// A validator that was backed up and then produced more blocks.
struct BackedUpValidator {
    temp_dir: tempfile::TempDir,
    /// `signing/` as it was when the backup was made.
    old_signing: PathBuf,
    backup: PathBuf,
    backed_up: Height,
    newest: Height,
}

impl BackedUpValidator {
    async fn new() -> Self {
        let temp_dir = tempfile::tempdir().expect("a folder");
        let at = |name: &str| temp_dir.path().join(name);
        let (data, backup, old_signing) = (DataFolder::new(at("data")), at("backup"), at("old-signing"));
        node::init(&data, "Hospital", jiff::Timestamp::now()).expect("made");
        let (node, consensus) = run(&data).await.expect("runs");
        assert_eq!(consensus.role(), VoteRole::Validator);
        let mut backed_up = Height(0);
        for number in 0..6 {
            if number == 3 {
                // Back up while the node is running, as operators do.
                node.ledger().store().backup_to(&backup, &key(&data), &mut |_| {}).expect("copied");
                copy(&data.signing(), &old_signing);
                backed_up = height(&node);
            }
            register(&node, number).await;
        }
        let newest = height(&node);
        stop(node, consensus).await;
        assert!(backed_up < newest);
        Self { temp_dir, old_signing, backup, backed_up, newest }
    }

    fn data(&self) -> DataFolder {
        DataFolder::new(self.temp_dir.path().join("data"))
    }

    /// Creates a new directory with the backup and the keys but no signing state, as on another machine.
    fn restored(&self, name: &str) -> DataFolder {
        let (from, to) = (self.data(), DataFolder::new(self.temp_dir.path().join(name)));
        to.create().expect("made");
        for file in ["genesis.bin", "config.toml"] {
            fs::copy(from.path().join(file), to.path().join(file)).expect("copied");
        }
        copy(&from.keys(), &to.keys());
        Store::restore(&self.backup, &to.store(), &key(&to)).expect("restored");
        to
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn refuses_to_start_without_signing_state() {
    let fixture = BackedUpValidator::new().await;
    let restored = fixture.restored("restored");
    assert_refuses(&restored, "node.signing.lost").await;
    // The file `validator.used` marks the key as used, but it can be lost with the disk. The node must still refuse to
    // start, because the chain shows that the key has already signed.
    fs::remove_file(restored.keys().join("validator.used")).expect("removed");
    assert_refuses(&restored, "node.signing.lost").await;
    assert!(!restored.signing().join("signing.state").exists());
}

#[tokio::test(flavor = "multi_thread")]
async fn refuses_to_start_with_copied_signing_state() {
    let fixture = BackedUpValidator::new().await;
    let restored = fixture.restored("restored");
    fs::remove_dir_all(restored.signing()).expect("removed");
    copy(&fixture.old_signing, &restored.signing());
    let state = fs::read(restored.signing().join("signing.state")).expect("a state");
    assert_refuses(&restored, "node.signing.copied").await;
    assert_eq!(fs::read(restored.signing().join("signing.state")).expect("a state"), state, "it signed");
}

#[tokio::test(flavor = "multi_thread")]
async fn refuses_older_ledger_by_newest_header_and_by_signing_state() {
    let fixture = BackedUpValidator::new().await;
    let data = fixture.data();
    write_newest(&data.newest(), &newest_header(&data)).expect("written");
    fs::remove_file(data.store()).expect("removed");
    Store::restore(&fixture.backup, &data.store(), &key(&data)).expect("restored");
    // The restored ledger is older than the header saved in the newest-header file, so the node refuses to start.
    // Without that file it still refuses, because its signing state is also ahead of the ledger.
    assert_refuses(&data, "store.rolled-back").await;
    fs::remove_file(data.newest()).expect("removed");
    let signed = votes(&data);
    assert_refuses(&data, "node.signing.behind").await;
    assert_eq!(votes(&data), signed, "it signed");
    assert_eq!(signed.0, fixture.newest);
}

#[tokio::test(flavor = "multi_thread")]
async fn up_to_date_backup_resumes_the_chain() {
    let fixture = BackedUpValidator::new().await;
    let data = fixture.data();
    let (backup, (height_before, votes_before)) = (fixture.temp_dir.path().join("newest"), votes(&data));
    let store = Store::open(&data.store(), &key(&data), &Default::default()).expect("opened");
    store.backup_to(&backup, &key(&data), &mut |_| {}).expect("copied");
    drop(store);
    fs::remove_file(data.store()).expect("removed");
    Store::restore(&backup, &data.store(), &key(&data)).expect("restored");
    let (node, consensus) = run(&data).await.expect("runs");
    assert_eq!(consensus.role(), VoteRole::Validator);
    register(&node, 9).await;
    assert!(height(&node) > fixture.newest && fixture.backed_up < fixture.newest);
    let hash = node.view().header(height_before).expect("read").expect("a header").hash();
    assert!(votes_before.iter().all(|(_, voted)| *voted == hash), "another block stands where it had voted");
    stop(node, consensus).await;
}

/// Asserts that the node refuses to start with `code`, and that the error has advice in both languages.
async fn assert_refuses(data: &DataFolder, code: &str) {
    let error = run(data).await.map(|_| ()).expect_err("refused");
    assert_eq!(error.code().as_str(), code, "{error:?}");
    for language in [medproof_basics::messages::Language::English, medproof_basics::messages::Language::Chinese] {
        let message = medproof_basics::messages::find(code, language).expect("a message");
        assert!(!message.next.is_empty());
    }
}

async fn run(data: &DataFolder) -> Result<(Node, ConsensusHandle), NodeError> {
    let mut config = Config::load(data).expect("read");
    config.consensus.listen.set_port(0);
    let node = Node::open(data.clone(), config, Clock::wall())?;
    let consensus = node.start().await?;
    Ok((node, consensus))
}

/// Stops the node and waits until the ledger is closed.
async fn stop(node: Node, consensus: ConsensusHandle) {
    consensus.stop().await.expect("stopped");
    let data = node.folder().clone();
    drop(node);
    for _ in 0..4_800 {
        match Store::open(&data.store(), &key(&data), &Default::default()) {
            Err(medproof_store::StoreError::InUse) => tokio::time::sleep(std::time::Duration::from_millis(25)).await,
            opened => return drop(opened.expect("opened")),
        }
    }
    panic!("the ledger stays open");
}

/// Returns the last signed height, and the round and header hash of each vote at that height.
fn votes(data: &DataFolder) -> (Height, Vec<(u32, Digest)>) {
    let genesis = medproof_basics::folder::read(&data.genesis()).expect("a file");
    let genesis: medproof_core::genesis::Genesis =
        medproof_core::encoding::Message::from_bytes(&genesis).expect("a genesis");
    let [validator] = genesis.set.validators() else { panic!("one validator") };
    let path = data.signing().join("signing.state");
    let state = SigningState::open(&path, &genesis.chain_id(), &validator.key).expect("read").expect("a state");
    (state.height(), state.votes().iter().map(|vote| (vote.round, vote.header_hash)).collect())
}

fn newest_header(data: &DataFolder) -> medproof_store::HeaderRef {
    let store = Store::open(&data.store(), &key(data), &Default::default()).expect("opened");
    store.view().mark().expect("blocks")
}

fn height(node: &Node) -> Height {
    node.view().mark().expect("blocks").height
}

fn key(data: &DataFolder) -> medproof_store::StoreKey {
    store_key(data).expect("a key")
}

async fn register(node: &Node, number: u32) {
    let info = ProductInfo {
        name_zh: String::new(),
        name_en: format!("Medicine {number}"),
        holder: String::new(),
        form: String::new(),
        strength: String::new(),
        pack_size: String::new(),
        approval_number: String::new(),
        atc: String::new(),
        limits: None,
    };
    let mut digits = format!("0950400{number:06}");
    let sum: u32 =
        digits.bytes().zip([3, 1].into_iter().cycle()).map(|(digit, weight)| u32::from(digit - b'0') * weight).sum();
    digits.push_str(&((10 - sum % 10) % 10).to_string());
    let product = ProductCode::from_gtin14(&digits).expect("a GTIN");
    let register = ProductRegister { product, info, random_serials: false };
    node.submit_act(ME, Role::Manufacturer, Act::ProductRegister(register)).await.expect("accepted");
}

fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).expect("made");
    for entry in fs::read_dir(from).expect("a folder") {
        let entry = entry.expect("read");
        fs::copy(entry.path(), to.join(entry.file_name())).expect("copied");
    }
}
