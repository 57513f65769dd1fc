//! Starting, supervising and stopping the engine.

use crate::{
    actors::EngineActors,
    app::{ConsensusApp, SharedState},
    chain::Chain,
    config::{Config, EngineConfig, NodeName},
    engine::{
        codec::{WireCodec, encode},
        context::{LedgerContext, ValidatorAddress},
        crypto::{GuardedSigner, StrictVerifier},
    },
    error::Error,
    link::{ConsensusLink, RunningEngine},
    pace::ClaimedPeerHeight,
    role::{ChainStatus, VotingRole, choose_role, predict_role, remove_wal, wal_path},
    traffic::TrafficCounter,
};
use arc_malachitebft_app::types::Keypair;
use arc_malachitebft_app_channel::{
    Channels, ConsensusContext, NetworkContext, NetworkIdentity, RequestContext, Signer, SyncContext, WalContext,
    start_engine,
};
use medproof_core::keys::PublicKey;
use std::{
    fs::File,
    net::{SocketAddr, TcpListener},
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{
    sync::{Notify, oneshot, watch},
    task::JoinHandle,
};

/// A handle to running consensus. Dropping it without [`Self::stop`] aborts consensus, as a power cut would.
#[derive(Debug)]
pub struct ConsensusHandle {
    name: NodeName,
    link: ConsensusLink,
    listen: SocketAddr,
    stop: Option<oneshot::Sender<()>>,
    task: JoinHandle<Result<(), Error>>,
    has_ended: bool,
}

/// Starts consensus over `chain`.
pub async fn start<C: Chain>(mut config: Config, chain: Arc<C>) -> Result<ConsensusHandle, Error> {
    crate::create_private_folder(&config.folder).map_err(Error::Disk)?;
    config.listen = probe_listen_address(config.listen).map_err(Error::Listen)?;
    let (engine, app) = launch(&config, chain).await?;
    let (running, link) = watch::channel(engine.running(&config));
    let (stop, stopped) = oneshot::channel();
    let (name, listen) = (config.node_name(), config.listen);
    let task = tokio::spawn(async move {
        let end = supervise(&config, (engine, app), running, stopped).await;
        wait_until_closed(&config, CLOSE_TIMEOUT).await;
        end
    });
    Ok(ConsensusHandle { name, link: ConsensusLink(link), listen, stop: Some(stop), task, has_ended: false })
}

/// Starts the engine in the role determined by the state in its folder.
async fn launch<C: Chain>(config: &Config, chain: Arc<C>) -> Result<(Engine, ConsensusApp<C>), Error> {
    let (role, signer) = choose_role(config, &chain_status(&*chain).await?)?;
    if let Some(signer) = &signer {
        signer.report_to(&chain, config.folder.clone());
    }
    let verifier = StrictVerifier::new(chain.chain_id(), Arc::default());
    let tips = Arc::new(ClaimedPeerHeight::new(CLAIM_DELAY));
    let settings = config.engine(&chain.chain_id())?;
    let codec = WireCodec::new(Arc::clone(&tips));
    let engine = Engine::start(config, settings, (role, signer.clone()), verifier.clone(), codec).await?;
    let shared = SharedState {
        signer,
        verifier,
        tips,
        network: engine.channels.network.clone(),
        events: engine.channels.events.clone(),
    };
    let app = ConsensusApp::new(chain, config, shared).await?;
    Ok((engine, app))
}

/// Runs the engine until it ends. Restarts it if the validator key is allowed to vote again, because the engine accepts
/// a key only at startup. Also restarts it if the write-ahead log refers to a block that is missing from a restored
/// chain.
async fn supervise<C: Chain>(
    config: &Config,
    (mut engine, mut app): (Engine, ConsensusApp<C>),
    running: watch::Sender<RunningEngine>,
    mut stopped: oneshot::Receiver<()>,
) -> Result<(), Error> {
    let chain = Arc::clone(&app.chain);
    let mut log_removed_at = None;
    loop {
        match engine.run(app, config, &mut stopped).await {
            Ok(ExitReason::Restart) if !stopped.is_terminated() => {}
            Ok(_) => return Ok(()),
            Err(Error::MissingBlock) => {
                wait_until_released(config).await?;
                remove_wal(&config.folder).map_err(Error::Disk)?;
                // Deleting the write-ahead log should fix a missing block. If it was already deleted once at this
                // height, the log was not the cause, so give up.
                let height = chain.next().await?.height;
                if log_removed_at.replace(height) == Some(height) || stopped.is_terminated() {
                    return Err(Error::MissingBlock);
                }
                tracing::warn!("the consensus log names a block that is not here: this node fetches it from its peers");
            }
            Err(error) => return Err(error),
        }
        wait_until_released(config).await?;
        let config = Config { peers: running.borrow().peers.borrow().clone(), ..config.clone() };
        (engine, app) = launch(&config, Arc::clone(&chain)).await?;
        running.send_replace(engine.running(&config));
    }
}

pub(crate) async fn chain_status(chain: &impl Chain) -> Result<ChainStatus, Error> {
    let next = chain.next().await?;
    let stored = chain.kept(next.height).await?.iter().map(|stored| stored.block.header.hash()).collect();
    Ok(ChainStatus { chain_id: chain.chain_id(), next, kept: stored })
}

impl ConsensusHandle {
    /// Returns this node's current role.
    pub fn role(&self) -> VotingRole {
        self.link.role()
    }

    /// Returns the node's name, which peers use in their configuration.
    pub const fn name(&self) -> NodeName {
        self.name
    }

    /// Returns a handle for communicating with other nodes.
    pub fn link(&self) -> ConsensusLink {
        self.link.clone()
    }

    /// Returns the listen address, with the actual port if port 0 was configured.
    pub const fn listen(&self) -> SocketAddr {
        self.listen
    }

    /// Returns the number of connected peers, or 0 once consensus has ended.
    pub async fn peers(&self) -> usize {
        self.link.peers().await.len()
    }

    /// Waits until consensus ends. If it ended with an error, only the first call returns that error.
    pub async fn ended(&mut self) -> Result<(), Error> {
        if self.has_ended {
            return Ok(());
        }
        let result = (&mut self.task).await;
        self.has_ended = true;
        result.unwrap_or_else(|error| Err(Error::Engine(error.to_string())))
    }

    /// Stops consensus, and returns when its files and its port are closed.
    pub async fn stop(mut self) -> Result<(), Error> {
        drop(self.stop.take());
        self.ended().await
    }
}

impl Drop for ConsensusHandle {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// The engine's actors and channels. The actors are killed on drop.
struct Engine {
    channels: Channels<LedgerContext>,
    actors: EngineActors,
    traffic: TrafficCounter,
    role: VotingRole,
    restart: Arc<Notify>,
    signer: Option<GuardedSigner>,
}

/// The reason that an engine exited without an error.
enum ExitReason {
    Stopped,
    Restart,
}

impl Engine {
    async fn start(
        config: &Config,
        settings: EngineConfig,
        (role, signer): (VotingRole, Option<GuardedSigner>),
        verifier: StrictVerifier,
        codec: WireCodec,
    ) -> Result<Self, Error> {
        let keys = Keypair::ed25519_from_bytes(config.node_key).map_err(|error| Error::Config(error.to_string()))?;
        let (identity, context) = match &signer {
            Some(signer) => {
                let address = ValidatorAddress(signer.public_key());
                let identity = validator_identity(signer, keys).await?;
                let signer = Box::new(signer.clone());
                (identity, ConsensusContext::new_validator(address, Box::new(verifier), signer))
            }
            // This node has no signer. Give it an address that is in no validator set, so that the engine never
            // proposes or votes.
            None => {
                let address = ValidatorAddress(PublicKey(config.node_name().0));
                let identity = NetworkIdentity::new(config.node_name().to_string(), keys, None);
                (identity, ConsensusContext::new_full_node(address, Box::new(verifier)))
            }
        };
        let started = start_engine(
            LedgerContext,
            settings,
            WalContext::new(wal_path(config, signer.is_some()), codec.clone()),
            NetworkContext::new(identity, codec.clone()),
            context,
            SyncContext::new(codec),
            RequestContext::new(16),
        );
        let (channels, handle) = started.await.map_err(|error| Error::Engine(error.to_string()))?;
        let actors = EngineActors::new(handle)?;
        let traffic = TrafficCounter::attach(&actors.network).await?;
        Ok(Self { channels, actors, traffic, role, restart: Arc::default(), signer })
    }

    fn running(&self, config: &Config) -> RunningEngine {
        RunningEngine {
            role: self.role,
            restart: Arc::clone(&self.restart),
            network: self.channels.network.clone(),
            requests: self.channels.net_requests.clone(),
            traffic: self.traffic.clone(),
            peers: watch::Sender::new(config.peers.clone()),
        }
    }

    /// Serves the engine's requests until it ends or is stopped. A request in progress is completed before stopping.
    async fn run<C: Chain>(
        mut self,
        mut app: ConsensusApp<C>,
        config: &Config,
        stopped: &mut oneshot::Receiver<()>,
    ) -> Result<ExitReason, Error> {
        let restart = Arc::clone(&self.restart);
        let result = tokio::select! {
            result = self.serve_requests(&mut app, config, stopped) => result,
            () = restart.notified() => Ok(ExitReason::Restart),
        };
        self.actors.shut_down(CLOSE_TIMEOUT).await;
        drop(app);
        self.signing_state_closed().await;
        result
    }

    async fn serve_requests<C: Chain>(
        &mut self,
        app: &mut ConsensusApp<C>,
        config: &Config,
        stopped: &mut oneshot::Receiver<()>,
    ) -> Result<ExitReason, Error> {
        let mut timeout = START_TIMEOUT;
        let end = loop {
            let request = tokio::select! {
                _ = &mut *stopped => break ExitReason::Stopped,
                request = tokio::time::timeout(timeout, self.channels.consensus.recv()) => request,
            };
            let before = app.height;
            match request {
                Ok(Some(request)) => app.handle(request).await?,
                Ok(None) => return Err(self.exit_error().await),
                Err(_) => return Err(Error::Engine("it does not begin".to_owned())),
            }
            if app.height != before && may_vote_again(self.role, config, &*app.chain).await? {
                tracing::info!("this validator is past its old votes, and votes again");
                break ExitReason::Restart;
            }
            timeout = Duration::MAX;
        };
        // Give the engine time to send its next request and start waiting for the reply. Stopping it in the middle of
        // an operation would log errors.
        tokio::time::sleep(SETTLE_DELAY).await;
        Ok(end)
    }

    /// Waits, up to a timeout, for the engine to release the signing state, so that the next engine can open it.
    async fn signing_state_closed(&self) {
        let Some(signer) = &self.signer else { return };
        let start = Instant::now();
        while signer.is_shared() && start.elapsed() < CLOSE_TIMEOUT {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    }

    /// Determines why the engine ended. The engine's supervisor actor deliberately keeps running after a write-ahead
    /// log failure, but exits after any other failure.
    async fn exit_error(&mut self) -> Error {
        if let Some(error) = self.signer.as_ref().and_then(GuardedSigner::take_failure) {
            return Error::Signing(error);
        }
        if self.actors.wait_for_exit(Duration::from_secs(1)).await {
            Error::Engine("one of its actors failed".to_owned())
        } else {
            Error::WriteAheadLog
        }
    }
}

/// Returns true if this validator stopped voting because it lost its log or blocks, and would vote again if restarted
/// now.
async fn may_vote_again(role: VotingRole, config: &Config, chain: &impl Chain) -> Result<bool, Error> {
    let (VotingRole::LostLog(voted), Some(validator)) = (role, &config.validator) else { return Ok(false) };
    let status = chain_status(chain).await?;
    Ok(status.next.height >= voted && predict_role(&config.folder, validator, &status)? == VotingRole::Validator)
}

/// Waits until the old engine's resources are free for a new one.
async fn wait_until_released(config: &Config) -> Result<(), Error> {
    wait_until_closed(config, START_TIMEOUT).await;
    probe_listen_address(config.listen).map(|_| ()).map_err(Error::Listen)
}

/// Waits up to `timeout` for the engine to release its port and write-ahead log. This has to poll, because the engine
/// closes the log after it exits, on a thread that cannot be joined.
async fn wait_until_closed(config: &Config, timeout: Duration) {
    let start = Instant::now();
    let is_locked = |is_voting| File::open(wal_path(config, is_voting)).is_ok_and(|log| log.try_lock().is_err());
    while (is_locked(true) || is_locked(false) || probe_listen_address(config.listen).is_err())
        && start.elapsed() < timeout
    {
        tokio::time::sleep(SETTLE_DELAY).await;
    }
}

/// Checks that the address can be bound and replaces port 0 with a free port. The engine itself does not report a
/// failure to listen.
fn probe_listen_address(listen: SocketAddr) -> std::io::Result<SocketAddr> {
    TcpListener::bind(listen)?.local_addr()
}

async fn validator_identity(signer: &GuardedSigner, keys: Keypair) -> Result<NetworkIdentity, Error> {
    let (key, peer_id) = (signer.public_key(), keys.public().to_peer_id());
    let proof = signer.sign_validator_proof(key.0.to_vec(), peer_id.to_bytes()).await;
    let proof = proof.map_err(|error| Error::Engine(error.to_string()))?;
    let address = ValidatorAddress(key).to_string();
    Ok(NetworkIdentity::new_validator(address.clone(), keys, address, encode(&proof)))
}

/// Timeout for the engine's first request.
const START_TIMEOUT: Duration = Duration::from_secs(30);

/// Time that an idle node waits before starting a height, once a peer has claimed to be ahead.
const CLAIM_DELAY: Duration = Duration::from_secs(10);

/// Time allowed for the engine to become idle.
const SETTLE_DELAY: Duration = Duration::from_millis(50);

/// Timeout for a stopped engine to release its resources: the validator key, the write-ahead log and the port.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);
