//! Asks witnesses to cosign the log's checkpoints (C2SP tlog-witness).
//!
//! A witness cosigns only a log that extends the last one it saw, so it signs at most one side of a fork.

use crate::checkpoint::{Checkpoint, VerifierKey};
use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_basics::{
    code::Code,
    config,
    error::{NodeError, Result},
    http_client,
};
use medproof_core::log::TreeSize;
use medproof_ledger::node::Node;
use medproof_store::StoreView;
use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};
use ureq::Agent;

/// The configured witnesses and their latest responses.
pub struct WitnessClient {
    node: Arc<Node>,
    all: Vec<Witness>,
    last: Mutex<Option<CosignRound>>,
}

struct Witness {
    url: String,
    key: VerifierKey,
    agent: Agent,
}

/// The responses of all witnesses to one checkpoint.
struct CosignRound {
    at: Instant,
    checkpoint: Checkpoint,
    refusals: Vec<CosignFailure>,
}

struct CosignFailure {
    fault: NodeError,
    /// The log size that the witness last saw. Set only if another node has already sent the witness a longer log than
    /// this node's. The error no longer applies once this node's log reaches that size.
    ends_at: Option<TreeSize>,
}

impl WitnessClient {
    /// Creates the client. Fails if a witness has an invalid URL or key.
    pub fn new(node: Arc<Node>) -> Result<Self> {
        let all = node.config().witnesses.iter().map(Witness::new).collect::<Result<_>>()?;
        Ok(Self { node, all, last: Mutex::default() })
    }

    /// Requests cosignatures periodically until the node stops.
    pub async fn run(self: Arc<Self>) {
        if self.all.is_empty() {
            return;
        }
        loop {
            let this = Arc::clone(&self);
            if let Ok(Err(error)) = tokio::task::spawn_blocking(move || this.request_cosignatures()).await {
                tracing::error!(fault = %error, "the node cannot sign a checkpoint");
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Returns the last checkpoint sent to the witnesses, with their signatures. Without witnesses, returns the newest
    /// checkpoint.
    pub fn checkpoint(&self) -> Result<Checkpoint> {
        let last = self.last().as_ref().map(|round| round.checkpoint.clone());
        last.map_or_else(|| Checkpoint::of(&self.node, &self.node.view()), Ok)
    }

    /// Returns the witness errors that still apply at log size `size`.
    pub fn errors(&self, size: TreeSize) -> Vec<NodeError> {
        let last = self.last();
        let refusals = last.iter().flat_map(|round| &round.refusals);
        refusals
            .filter(|refusal| refusal.ends_at.is_none_or(|end| size < end))
            .map(|refusal| refusal.fault.clone())
            .collect()
    }

    fn request_cosignatures(&self) -> Result {
        let view = self.node.view();
        let own = Checkpoint::of(&self.node, &view)?;
        let is_fresh = |round: &CosignRound| {
            round.checkpoint.text == own.text && round.refusals.is_empty() && round.at.elapsed() < RENEWAL_INTERVAL
        };
        if self.last().as_ref().is_some_and(is_fresh) {
            return Ok(());
        }
        let mut round = CosignRound { at: Instant::now(), checkpoint: own.clone(), refusals: Vec::new() };
        for witness in &self.all {
            match witness.cosign(&own, &view) {
                Ok(line) => round.checkpoint.signatures += &line,
                Err(refusal) => round.refusals.push(refusal),
            }
        }
        *self.last() = Some(round);
        Ok(())
    }

    fn last(&self) -> MutexGuard<'_, Option<CosignRound>> {
        self.last.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Witness {
    fn new(config::WitnessConfig { url, key }: &config::WitnessConfig) -> Result<Self> {
        let key = VerifierKey::of_witness(key.trim()).filter(|_| http_client::is_safe(url));
        let key = key.ok_or_else(|| NodeError::new(Code::NodeWitnessConfig).with("address", url))?;
        Ok(Self {
            url: format!("{}/add-checkpoint", url.trim_end_matches('/')),
            key,
            agent: http_client::agent(None, REQUEST_TIMEOUT)?,
        })
    }

    /// Asks the witness to cosign `checkpoint`, and returns its signature line.
    ///
    /// Other nodes also send checkpoints to the witness, so this first finds out which log size it last saw.
    fn cosign(&self, checkpoint: &Checkpoint, view: &StoreView) -> std::result::Result<String, CosignFailure> {
        let mut old = TreeSize(0);
        for _ in 0..MAX_ATTEMPTS {
            let (status, response) = self.send(old, checkpoint, view).map_err(|cause| self.failed(cause))?;
            match (status, response.trim_end().parse().map(TreeSize)) {
                (200, _) => {
                    let line = response.lines().find(|line| self.key.has_cosigned(&checkpoint.text, line));
                    return line
                        .map(|line| format!("{line}\n"))
                        .ok_or_else(|| self.refusal(Code::NodeWitnessSignature));
                }
                (409, Ok(known)) if known > view.log_size() => {
                    return Err(CosignFailure { ends_at: Some(known), ..self.refusal(Code::NodeWitnessAhead) });
                }
                (409, Ok(known)) if known != old => old = known,
                (409 | 422, _) => return Err(self.refusal(Code::NodeWitnessOtherLog)),
                _ => return Err(self.failed(format!("HTTP {status}"))),
            }
        }
        Err(self.failed("HTTP 409"))
    }

    fn send(
        &self,
        old: TreeSize,
        checkpoint: &Checkpoint,
        view: &StoreView,
    ) -> std::result::Result<(u16, String), Box<dyn std::error::Error>> {
        let proof = if old.0 == 0 { None } else { view.consistency(old, view.log_size())? };
        let proof: String =
            proof.iter().flat_map(|proof| proof.hashes()).map(|hash| STANDARD.encode(hash.as_bytes()) + "\n").collect();
        let request = self.agent.post(&self.url).config().http_status_as_error(false).build();
        let mut response = request.send(format!("old {}\n{proof}\n{checkpoint}", old.0))?;
        Ok((response.status().as_u16(), response.body_mut().with_config().limit(MAX_RESPONSE_BYTES).read_to_string()?))
    }

    fn refusal(&self, code: Code) -> CosignFailure {
        CosignFailure { fault: NodeError::new(code).with("name", &self.key.name), ends_at: None }
    }

    fn failed(&self, cause: impl std::fmt::Display) -> CosignFailure {
        CosignFailure { fault: self.refusal(Code::NodeWitnessFailed).fault.with("cause", cause), ends_at: None }
    }
}

const POLL_INTERVAL: Duration = Duration::from_secs(5);

/// The interval at which an unchanged log is cosigned again, to keep the timestamps in its cosignatures recent.
const RENEWAL_INTERVAL: Duration = Duration::from_secs(300);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
const MAX_ATTEMPTS: usize = 4;
const MAX_RESPONSE_BYTES: u64 = 64 << 10;
