//! A node with its data folder, chain and keys.

pub use crate::key_files::{
    mark_validator_key_used, new_validator_key, replace_validator_key, store_key, validator_key,
};
use crate::{
    anchors::AnchorTracker,
    archive::ArchiveClient,
    author::{EventSigner, EventSigningParams, LIFETIME_MS},
    backup_health::BackupHealth,
    block,
    chain::{self, Ledger},
    consensus_errors, contracts,
    genesis_file::{self, GenesisFile, GenesisValidatorEntry, MemberEntry, Role, first_anchor},
    index::{LedgerIndex, tables},
    key_files::{self, STORE_KEY, VALIDATOR_KEY},
    lag::ReplicationLag,
    local_changes::LocalChanges,
    peer_list,
    pool::{BundleOutcome, EventBundle, EventReceipt},
    postgres::PostgresDatabase,
    reindex,
};
use jiff::tz::TimeZone;
use medproof_basics::{
    clock,
    clock::{Clock, require_not_ahead},
    code::Code,
    config::{Config, ServerRole},
    db::Database,
    error::{NodeError, Result},
    folder::{self, DataFolder},
    keyring::{self, MemberKey},
};
use medproof_consensus::{ConsensusHandle, ConsensusLink, NodeName, PeerAddress};
use medproof_core::{
    anchor::Anchor,
    encoding::{Message, WireFormat},
    event::{Event, EventKind},
    genesis::Genesis,
    hash::Digest,
    header::{Height, UnixMillis},
    identity::{Day, MemberId},
    info::MemberInfo,
    keys::{KeyNumber, PublicKey},
    leaf::Leaf,
};
use medproof_rules::{
    Rule,
    body::{Act, EventBody},
};
use medproof_store::{HeaderRef, RemoteSources, RowWrite, Store, StoreKey, StoreOptions, StoreView, read_newest};
use std::{
    fs,
    path::Path,
    sync::{Arc, Mutex, PoisonError},
    time::{Duration, Instant},
};
use tokio::{task::block_in_place, time::timeout};

/// An open node, whose chain can be queried. [`Self::start`] joins consensus.
pub struct Node {
    folder: DataFolder,
    config: Config,
    genesis: Genesis,
    anchor: Anchor,
    anchors: AnchorTracker,
    clock: Clock,
    ledger: Arc<Ledger>,
    tables: Database,
    local_changes: LocalChanges,
    time_zone: TimeZone,

    author: EventSigner,
    /// None until the node has had a peer.
    peers: Mutex<Option<Vec<PeerAddress>>>,
    database: Option<Arc<PostgresDatabase>>,
    archive: Option<Arc<ArchiveClient>>,
    backup_health: BackupHealth,
    /// None until the node is started.
    link: Mutex<Option<ConsensusLink>>,
}

/// Creates the data folder of a new chain with one member, and this node as its only validator.
pub fn init(folder: &DataFolder, name: &str, time: jiff::Timestamp) -> Result {
    require_new(folder)?;
    let (key, _) = founding_keys(folder, MemberId(1))?;
    let mut file = GenesisFile::new(name, time);
    file.members.push(MemberEntry::new(&key, &Role::ALL, name));
    init_with(folder, file)
}

/// Returns the first key of `member` and the node's public validator key in hexadecimal, generating them if needed.
pub fn founding_keys(folder: &DataFolder, member: MemberId) -> Result<(MemberKey, String)> {
    require_new(folder)?;
    folder.create()?;
    let name = keyring::member_file(Path::new(""), member, KeyNumber(1)).display().to_string();
    let key = MemberKey::new(member, KeyNumber(1), &keyring::secret_or_new(folder, &name)?);
    let validator = ed25519_dalek::SigningKey::from_bytes(&keyring::secret_or_new(folder, VALIDATOR_KEY)?);
    Ok((key, keyring::to_hex(&keyring::public_key(&validator).0)))
}

fn require_new(folder: &DataFolder) -> Result {
    if folder.genesis().exists() {
        return Err(NodeError::new(Code::NodeInitExists).with("path", folder.path().display()));
    }
    Ok(())
}

/// Creates the data folder for the genesis in `file`. If the file lists no validators, this node becomes the only one.
pub fn init_with(folder: &DataFolder, mut file: GenesisFile) -> Result {
    require_new(folder)?;
    folder.create()?;
    let validator = ed25519_dalek::SigningKey::from_bytes(&keyring::secret_or_new(folder, VALIDATOR_KEY)?);
    keyring::secret_or_new(folder, STORE_KEY)?;
    keyring::secret_or_new(folder, NODE_KEY)?;
    if file.validators.is_empty() {
        let key = keyring::to_hex(&keyring::public_key(&validator).0);
        file.validators.push(GenesisValidatorEntry { key, power: 1 });
    }
    let genesis = file.genesis()?;
    key_files::detect_copied_key(folder, &genesis.chain_id())?;
    let members = file.members.iter().map(|entry| (MemberId(entry.number), entry.info()));
    let rows = members.map(|(member, info)| member_row(member, &info)).collect();
    let key = store_key(folder)?;
    remove_unfinished(folder, &key)?;
    chain::begin(&Store::create(&folder.store(), &key, &StoreOptions::default())?, &genesis, rows)?;
    folder::write_public(&folder.path().join("genesis.toml"), file.to_toml()?.as_bytes())?;
    folder::write_public(&folder.anchor(), &first_anchor(&genesis)?.to_bytes())?;
    if !folder.config().exists() {
        let mut config = Config::default();
        // Sign for the founding member whose key is in this folder.
        let is_founder = |key: &&MemberKey| file.members.iter().any(|entry| entry.number == key.member.0);
        if let Some(key) = keyring::member_keys(&folder.keys())?.iter().find(is_founder) {
            config.member.number = key.member.0;
        }
        config.save(folder)?;
    }
    // Write the genesis last, because it marks the folder as complete.
    folder::write_public(&folder.genesis(), &genesis.to_bytes())?;
    key_files::record_chain(folder, &genesis.chain_id())
}

/// Removes the ledger left by an interrupted `init`, so that it can be rerun. A ledger with any blocks after genesis is
/// left alone.
fn remove_unfinished(folder: &DataFolder, key: &StoreKey) -> Result {
    if !folder.store().exists() {
        return Ok(());
    }
    let begun = Store::open(&folder.store(), key, &StoreOptions::default())?.view().mark().map(|mark| mark.height);
    if begun.is_some_and(|height| height > Height(0)) {
        return Ok(());
    }
    fs::remove_file(folder.store()).map_err(|cause| NodeError::file(&folder.store(), &cause))
}

/// The status of a submitted event at the moment when the caller stopped waiting.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_enums, reason = "an event is either committed or pending")]
pub enum SubmitStatus {
    /// The event is in a block on disk.
    Accepted(EventReceipt),
    /// The event is still pending.
    Waiting(Event),
}

impl Node {
    /// Opens the node in `folder`.
    pub fn open(folder: DataFolder, config: Config, clock: Clock) -> Result<Self> {
        let newest = read_newest(&folder.newest())?;
        Self::open_at(folder, config, clock, newest)
    }

    /// Opens the node, and fails unless its ledger contains the header `newest`. Pass `None` to skip this check only
    /// when the caller will then bring the ledger up to date.
    pub fn open_at(folder: DataFolder, config: Config, clock: Clock, newest: Option<HeaderRef>) -> Result<Self> {
        let genesis = genesis_file::stored(&folder)?;
        let options = StoreOptions { cache_bytes: (config.store.cache_mib as usize) << 20, newest };
        let store = Store::open(&folder.store(), &store_key(&folder)?, &options)?;
        let (role, chain_id) = (config.postgres_role(), genesis.chain_id());
        let database = config
            .postgres
            .as_ref()
            .map(|settings| PostgresDatabase::new(settings, chain_id))
            .transpose()?
            .map(Arc::new);
        let archive = config
            .objects
            .as_ref()
            .map(|settings| ArchiveClient::new(settings, &folder, chain_id))
            .transpose()?
            .map(Arc::new);
        let store = store.with_remote(RemoteSources {
            rows: database.clone().filter(|_| role == Some(ServerRole::Read)).map(|rows| rows as _),
            events: archive.clone().map(|events| events as _),
        })?;
        reindex::adapt_to_role(&store, role, &folder, &genesis)?;
        let mut keys = keyring::member_keys(&folder.keys())?;
        if genesis.demo && folder.demo_keys().exists() {
            keys.extend(keyring::member_keys(&folder.demo_keys())?);
        }
        let anchor = first_anchor(&genesis)?;
        let author = EventSigner::new(genesis.chain_id(), config.member.lane, clock.clone(), keys);
        let ledger = Arc::new(Ledger::new(store, clock.clone(), role)?.with_successors(&folder)?);
        chain::require_known_rules(chain::tip(&ledger.view())?.fields().map_or(0, |fields| fields.rules_version))?;
        let peers = peers(&folder, &config)?;
        ledger.peers().set_listed(&peers);
        Ok(Self {
            time_zone: clock::time_zone(config.time_zone.as_deref())?,
            anchors: AnchorTracker::open(&folder, &anchor, &ledger.view()),
            folder,
            config,
            genesis,
            anchor,
            clock,
            tables: Database::new(Arc::<Ledger>::clone(&ledger)),
            local_changes: LocalChanges::default(),
            ledger,
            author,
            peers: Mutex::new(Some(peers).filter(|peers| !peers.is_empty())),
            database,
            archive,
            backup_health: BackupHealth::default(),
            link: Mutex::default(),
        })
    }

    /// Runs consensus until the returned handle is stopped or dropped. A validator that is not allowed to sign runs as
    /// a follower, or fails to start if it is the only validator.
    pub async fn start(&self) -> Result<ConsensusHandle> {
        let validator = validator_key(&self.folder)?;
        let public = keyring::public_key(&validator.key);
        let node_key = keyring::secret_or_new(&self.folder, NODE_KEY)?;
        let mut config = medproof_consensus::Config::alone(validator, node_key, self.folder.signing());
        config.listen = self.config.consensus.listen;
        config.peers = self.peers();
        let handle =
            medproof_consensus::start(config, Arc::clone(&self.ledger)).await.map_err(consensus_errors::from_error)?;
        *self.link.lock().unwrap_or_else(PoisonError::into_inner) = Some(handle.link());
        let Some(silent) = consensus_errors::from_role(&handle.role()) else { return Ok(handle) };
        let set = chain::signing_set(&self.view())?;
        if set.validators().iter().all(|validator| validator.key == public) {
            // This node is the only validator and cannot sign, so no blocks would be produced. Fail instead of running
            // a node that looks healthy but does nothing.
            handle.stop().await.map_err(consensus_errors::from_error)?;
            return Err(silent);
        }
        tracing::warn!(%silent, "this node follows and does not vote");
        Ok(handle)
    }

    /// Returns the data folder.
    pub const fn folder(&self) -> &DataFolder {
        &self.folder
    }

    /// Returns the configuration.
    pub const fn config(&self) -> &Config {
        &self.config
    }

    /// Returns the chain's genesis.
    pub const fn genesis(&self) -> &Genesis {
        &self.genesis
    }

    /// Returns the chain's first anchor, which identifies the chain. It may have expired, so give clients one from
    /// [`Self::anchors`] instead.
    pub const fn anchor(&self) -> &Anchor {
        &self.anchor
    }

    /// Returns the anchors that a new client can currently start from.
    pub const fn anchors(&self) -> &AnchorTracker {
        &self.anchors
    }

    /// Returns the node's clock.
    pub const fn clock(&self) -> &Clock {
        &self.clock
    }

    /// Returns the time zone of reports and expiry dates. Consensus never reads it.
    pub const fn time_zone(&self) -> &TimeZone {
        &self.time_zone
    }

    /// Returns the day of a timestamp in the node's time zone.
    pub fn local_day(&self, time: UnixMillis) -> Day {
        clock::day_in(&self.time_zone, time)
    }

    /// Returns the current day in the node's time zone.
    pub fn today(&self) -> Day {
        self.local_day(self.clock.now())
    }

    /// Returns the earliest expiry date that has not passed, locally or by the ledger's UTC rule.
    pub fn earliest_valid_expiry(&self) -> Day {
        self.today().max(clock::day_of(self.clock.now()))
    }

    /// Returns true if the chain's rules version has this kind of event.
    pub fn supports(&self, kind: EventKind) -> Result<bool> {
        let version = self.ledger.rules_version(&self.view())?;
        Ok(medproof_rules::kind::find(kind).is_some_and(|kind| kind.rules_version <= version))
    }

    /// Returns the ledger.
    pub const fn ledger(&self) -> &Arc<Ledger> {
        &self.ledger
    }

    /// Returns the node's own tables, which are not part of any block.
    pub const fn db(&self) -> &Database {
        &self.tables
    }

    /// Returns the notifications of changes to the node's own tables.
    pub const fn local_changes(&self) -> &LocalChanges {
        &self.local_changes
    }

    /// Returns the PostgreSQL database, if configured.
    pub const fn database(&self) -> Option<&Arc<PostgresDatabase>> {
        self.database.as_ref()
    }

    /// Returns the object storage, if configured.
    pub const fn archive(&self) -> Option<&Arc<ArchiveClient>> {
        self.archive.as_ref()
    }

    /// Returns the replication lag of the database and the object storage.
    pub fn lags(&self) -> impl Iterator<Item = &ReplicationLag> {
        self.database.iter().map(|database| &database.lag).chain(self.archive.iter().map(|archive| &archive.lag))
    }

    /// Returns the health of the continuous backup.
    pub const fn backup_health(&self) -> &BackupHealth {
        &self.backup_health
    }

    /// Returns the signer of this node's events.
    pub const fn author(&self) -> &EventSigner {
        &self.author
    }

    /// Returns true if the node has had no peers since it was opened, so that no other node can hold its pending events.
    pub fn is_alone(&self) -> bool {
        self.peers.lock().unwrap_or_else(PoisonError::into_inner).is_none()
    }

    /// Returns the nodes that this node connects to.
    pub fn peers(&self) -> Vec<PeerAddress> {
        self.peers.lock().unwrap_or_else(PoisonError::into_inner).clone().unwrap_or_default()
    }

    /// Reads the peers from the data folder again. Keeps the current ones if a file is invalid.
    pub fn reload_peers(&self) -> Result {
        let peers = peers(&self.folder, &Config::load(&self.folder)?)?;
        if peers != self.peers() {
            self.ledger.peers().set_listed(&peers);
            *self.peers.lock().unwrap_or_else(PoisonError::into_inner) = Some(peers);
        }
        Ok(())
    }

    /// Returns the link to the consensus engine, once the node has started.
    pub fn link(&self) -> Option<ConsensusLink> {
        self.link.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Returns a view of the committed state.
    pub fn view(&self) -> StoreView {
        self.ledger.view()
    }

    /// Submits an event and waits until it is in a block on disk.
    pub async fn submit(&self, event: Event) -> Result<EventReceipt> {
        self.submit_single(EventBundle::new(vec![event])).await
    }

    async fn submit_single(&self, bundle: EventBundle) -> Result<EventReceipt> {
        match self.submit_bundle(bundle).await? {
            BundleOutcome::Accepted(receipts) => {
                receipts.into_iter().next().ok_or_else(|| NodeError::new(Code::NodeStopped))
            }
            BundleOutcome::Refused(_, error) => Err(error),
        }
    }

    /// Dry-runs an event with `body` against the newest state. Nothing is sent, and a later block may change the
    /// result.
    pub fn check(&self, member: MemberId, role: Role, body: &EventBody) -> Result {
        let intent = EventSigningParams { member, role, kind: body.kind() };
        self.dry_run(intent, self.encode(intent, body)?)?.map_or(Ok(()), Err)
    }

    /// Returns the reason why the rules would refuse an event with this encoded body, if they would.
    fn dry_run(&self, intent: EventSigningParams, body: Vec<u8>) -> Result<Option<NodeError>> {
        let mut tries = 0;
        loop {
            let view = self.view();
            let leaf = |path: &_| LedgerIndex::new(&view).leaf(path);
            let (event, key) = self.author.unsigned_next(intent, body.clone(), &leaf)?;
            match self.ledger.refusal(&EventBundle::of_own_event(event, key))? {
                // An event of a document was committed after the view was taken, and has used the counter.
                Some((_, error)) if is_counter_error(&error) && tries < MAX_RETRIES => tries += 1,
                refusal => return Ok(refusal.map(|(_, error)| error)),
            }
        }
    }

    /// Returns the reason why the rules refuse an event in the newest state, if they do.
    pub fn refusal(&self, event: &Event) -> Result<Option<NodeError>> {
        let refusal = self.ledger.refusal(&EventBundle::new(vec![event.clone()]))?;
        Ok(refusal.map(|(_, error)| error))
    }

    /// Submits a bundle to the pool and the other validators, and waits for the outcome: either all of its events are
    /// in a block on disk, or none is.
    pub async fn submit_bundle(&self, bundle: EventBundle) -> Result<BundleOutcome> {
        let mut outcome = self.ledger.pool().add(bundle.clone())?;
        let stopped = |_| NodeError::new(Code::NodeStopped);
        let Some(link) = self.link().filter(|_| !self.is_alone()) else { return outcome.await.map_err(stopped) };
        let message = bytes::Bytes::from(block::join(bundle.events()));
        // Keep rebroadcasting, because messages can be lost and a node that does not propose blocks has no other way to
        // submit events.
        let (mut interval, height) = (INITIAL_REBROADCAST_INTERVAL, chain::tip(&self.view())?.height());
        loop {
            link.broadcast(message.clone()).await;
            if let Ok(outcome) = timeout(interval, &mut outcome).await {
                return outcome.map_err(stopped);
            }
            // A proposer does not tell other nodes when it refuses a bundle. If new blocks keep omitting this one,
            // check it locally against the newest state.
            if interval > RECHECK_THRESHOLD && chain::tip(&self.view())?.height() > height {
                block_in_place(|| self.ledger.reconsider(&bundle))?;
            }
            interval = MAX_REBROADCAST_INTERVAL.min(2 * interval);
        }
    }

    /// Signs and submits an event for `member` in `role`, and waits until it is committed.
    pub async fn act(&self, member: MemberId, role: Role, body: &EventBody) -> Result<EventReceipt> {
        match self.act_within(member, role, body, Duration::MAX, &|_| Ok(())).await? {
            SubmitStatus::Accepted(receipt) => Ok(receipt),
            SubmitStatus::Waiting(_) => Err(NodeError::new(Code::NodeStopped)),
        }
    }

    /// Like [`Self::act`], but waits at most `max_wait` and then returns the event as pending. The event is also
    /// returned as pending if the pool is full. An event that the newest state refuses fails immediately.
    ///
    /// If the event's counter was already used before a restart, the event is signed again with a new counter. If the
    /// counter is too far ahead of the committed ones, the same event is resubmitted until the earlier events are
    /// committed, because signing it again could make it take effect twice. `on_signed` is called with each signed
    /// event before it is submitted.
    pub async fn act_within(
        &self,
        member: MemberId,
        role: Role,
        body: &EventBody,
        max_wait: Duration,
        on_signed: &(dyn Fn(&Event) -> Result + Sync),
    ) -> Result<SubmitStatus> {
        if max_wait < Duration::MAX {
            let check = || self.check(member, role, body);
            // Checking one pack costs less than handing the runtime's worker to another thread.
            if dispenses_one_pack(&body.act) { check() } else { block_in_place(check) }?;
        }
        let started = Instant::now();
        let (mut event, mut key) = self.sign_returning_key(member, role, body)?;
        on_signed(&event)?;
        let mut tries = 0;
        loop {
            let submitted = self.submit_single(EventBundle::of_own_event(event.clone(), key));
            match timeout(max_wait.saturating_sub(started.elapsed()), submitted).await {
                Err(_) => return Ok(SubmitStatus::Waiting(event)),
                Ok(Ok(receipt)) => return Ok(SubmitStatus::Accepted(receipt)),
                Ok(Err(error)) if error.code() == Code::NodeBusy && max_wait < Duration::MAX => {
                    return Ok(SubmitStatus::Waiting(event));
                }
                Ok(Err(error)) if is_counter_error(&error) && tries < MAX_RETRIES => {
                    tries += 1;
                    if is_counter_ahead(&error) {
                        tokio::time::sleep(AHEAD_RETRY_DELAY).await;
                    }
                    // In the meantime, other validators may have committed this event, or an equivalent one that this
                    // node sent before it crashed.
                    if let Some(receipt) = self.receipt_of_equivalent(&event)? {
                        return Ok(SubmitStatus::Accepted(receipt));
                    }
                    if !is_counter_ahead(&error) {
                        (event, key) = self.sign_returning_key(member, role, body)?;
                        on_signed(&event)?;
                    }
                }
                Ok(Err(error)) => {
                    self.author.release_counter(event.head());
                    let is_repeat = error.code() == Code::RequestKeyReused;
                    let existing_receipt = if is_repeat { self.receipt_of_equivalent(&event)? } else { None };
                    return existing_receipt.map(SubmitStatus::Accepted).ok_or(error);
                }
            }
        }
    }

    /// Returns the receipt of `event` or of an equivalent event, if the ledger has either. An equivalent event has the
    /// same request digest, kind and body.
    fn receipt_of_equivalent(&self, event: &Event) -> Result<Option<EventReceipt>> {
        if let Some(receipt) = self.receipt_of(event)? {
            return Ok(Some(receipt));
        }
        let (view, head) = (self.view(), event.head());
        let index = LedgerIndex::new(&view);
        let Ok(body) = EventBody::decode(head.kind, event.body()) else { return Ok(None) };
        let Some(leaf_index) = index.find_by_request(head.member, &body.idempotency)? else { return Ok(None) };
        let duplicate = index
            .event(leaf_index)?
            .filter(|duplicate| duplicate.head().kind == head.kind && duplicate.body() == event.body());
        duplicate.map_or(Ok(None), |duplicate| self.receipt_of(&duplicate))
    }

    /// Returns the event's receipt if the ledger has it.
    pub fn receipt_of(&self, event: &Event) -> Result<Option<EventReceipt>> {
        let (view, id) = (self.view(), event.head().id());
        let Some(index) = LedgerIndex::new(&view).event_index(&id)? else { return Ok(None) };
        let broken = || NodeError::new(Code::NodeIndex).with("table", "events");
        let height = view.height_of(index)?.ok_or_else(broken)?;
        let time = view.header(height)?.ok_or_else(broken)?.time();
        Ok(Some(EventReceipt { id, height, time, index }))
    }

    /// Dry-runs each body separately against the newest state. Nothing is sent.
    pub fn check_each(&self, member: MemberId, role: Role, bodies: &[EventBody]) -> Result<Vec<Result>> {
        let check = |body| match self.check(member, role, body) {
            Err(error) if !error.is_rule_refusal() => Err(error),
            checked => Ok(checked),
        };
        bodies.iter().map(check).collect()
    }

    /// Calls [`Self::act`] with a body that has only the action, and no request digest or documents.
    pub async fn submit_act(&self, member: MemberId, role: Role, act: Act) -> Result<EventReceipt> {
        self.act(member, role, &EventBody::new(Digest::ZERO, act)).await
    }

    /// Signs an event for `member` in `role`.
    pub fn sign(&self, member: MemberId, role: Role, body: &EventBody) -> Result<Event> {
        self.sign_returning_key(member, role, body).map(|(event, _)| event)
    }

    fn sign_returning_key(&self, member: MemberId, role: Role, body: &EventBody) -> Result<(Event, PublicKey)> {
        let view = self.view();
        let intent = EventSigningParams { member, role, kind: body.kind() };
        self.author.sign_returning_key(intent, self.encode(intent, body)?, &|path| LedgerIndex::new(&view).leaf(path))
    }

    /// Encodes a body with the attachment that the sender's contracts need. An overridden contract still runs, unless a
    /// dry run shows that it fails.
    fn encode(&self, intent: EventSigningParams, body: &EventBody) -> Result<Vec<u8>> {
        let view = self.view();
        // The rules would refuse the event as expired, which hides the cause.
        require_not_ahead(chain::tip(&view)?.time(), self.clock.now(), LIFETIME_MS)?;
        let index = LedgerIndex::new(&view);
        let mut attachment = contracts::attachment_for(index, intent.member, body)?;
        loop {
            let mut bytes = body.to_bytes();
            attachment.append_to(&mut bytes);
            if attachment.overrides.iter().all(|entry| entry.is_skipped) {
                return Ok(bytes);
            }
            let failed = self.dry_run(intent, bytes.clone())?.as_ref().and_then(contracts::refusing_contract);
            match attachment.overrides.iter_mut().find(|entry| Some(entry.contract) == failed && !entry.is_skipped) {
                Some(entry) => entry.is_skipped = true,
                None => return Ok(bytes),
            }
        }
    }

    /// Returns the key number of the current signing key of `member`, together with the key that will replace it.
    ///
    /// The new key is generated, unless an earlier call already generated it. It is stored in the node's folder and is
    /// used as soon as it is registered on the ledger.
    pub fn next_key(&self, member: MemberId) -> Result<(KeyNumber, MemberKey)> {
        let view = self.view();
        let index = LedgerIndex::new(&view);
        let old = self.author.key(member, &|path| index.leaf(path))?.number;
        let Some(Leaf::Member(leaf)) = index.leaf(&index.paths().member(member))? else {
            return Err(NodeError::new(Rule::MemberAbsent));
        };
        let number = leaf.newest_key.0.checked_add(1).map(KeyNumber).ok_or_else(|| NodeError::new(Rule::KeyFull))?;
        let name = keyring::member_file(Path::new(""), member, number);
        let secret = keyring::secret_or_new(&self.folder, &name.display().to_string())?;
        let new = MemberKey::new(member, number, &secret);
        self.author.add(new.clone());
        Ok((old, new))
    }

    /// Returns a member's roles on the ledger.
    pub fn roles(&self, member: MemberId) -> Result<Vec<Role>> {
        let view = self.view();
        let index = LedgerIndex::new(&view);
        match index.leaf(&index.paths().member(member))? {
            Some(Leaf::Member(leaf)) => Ok(Role::of_bits(leaf.roles)),
            _ => Err(NodeError::new(Rule::MemberAbsent)),
        }
    }
}

/// Returns the peer name of the node in `folder`, generating its node key if needed.
pub fn peer_name(folder: &DataFolder) -> Result<NodeName> {
    let key = ed25519_dalek::SigningKey::from_bytes(&keyring::secret_or_new(folder, NODE_KEY)?);
    Ok(NodeName(key.verifying_key().to_bytes()))
}

/// Returns the peers of the node in `folder`: all listed nodes except itself.
pub fn peers(folder: &DataFolder, config: &Config) -> Result<Vec<PeerAddress>> {
    let mut peers = peer_list::listed(folder, config)?;
    if !peers.is_empty() {
        let own = peer_name(folder)?;
        peers.retain(|peer| peer.name() != Some(own));
    }
    Ok(peers)
}

fn dispenses_one_pack(act: &Act) -> bool {
    matches!(act, Act::Dispense(fields) if fields.items.units.is_empty() && fields.items.packs.len() == 1)
        || matches!(act, Act::DispensePartly(fields) if fields.portions.len() == 1)
}

fn member_row(member: MemberId, info: &MemberInfo) -> RowWrite {
    RowWrite { table: tables::MEMBER, key: member.0.to_be_bytes().to_vec(), value: Some(info.to_wire()) }
}

/// Returns true if an event was refused only because of its counter.
pub fn is_counter_error(error: &NodeError) -> bool {
    is_counter_ahead(error) || [Rule::EventNumberUsed, Rule::EventNumberOld].map(Code::Rule).contains(&error.code())
}

/// Returns true if an event was refused because events with lower counters are not committed yet.
pub fn is_counter_ahead(error: &NodeError) -> bool {
    error.code() == Code::Rule(Rule::EventNumberAhead)
}

/// The delay before resubmitting an event whose counter was too far ahead.
const AHEAD_RETRY_DELAY: Duration = Duration::from_millis(200);

/// The initial interval between broadcasts of a pending event; it doubles each time.
const INITIAL_REBROADCAST_INTERVAL: Duration = Duration::from_secs(2);
/// The threshold for rechecking a pending event. Once its rebroadcast interval exceeds this, the event is also checked
/// against the newest state.
const RECHECK_THRESHOLD: Duration = Duration::from_secs(3);
const MAX_REBROADCAST_INTERVAL: Duration = Duration::from_secs(60);

/// Maximum number of retries after counter errors.
const MAX_RETRIES: u32 = 300;

const NODE_KEY: &str = "node.key";
