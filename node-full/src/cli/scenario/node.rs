//! The node for a scenario: a new chain of the demo's members, with its API on a free local port.

use super::super::{node_client::NodeClient, output::Result};
use medproof_basics::{
    clock::Clock,
    code::Code,
    config::Config,
    error::{self, NodeError},
    folder::DataFolder,
    messages::Language,
};
use medproof_consensus::ConsensusHandle;
use medproof_core::{anchor::Anchor, identity::MemberId};
use medproof_ledger::node::Node;
use medproof_server::{
    access::{Caller, StaffRole},
    auth::service::token::{TokenIssuer, issuer},
    http::{
        AppState,
        server::{RunningServer, serve},
    },
};
use std::{net::Ipv4Addr, path::Path, sync::Arc};
use tokio::task::JoinHandle;

/// A running scenario node.
pub(super) struct ScenarioNode {
    node: Arc<Node>,
    consensus: ConsensusHandle,
    serving: RunningServer,
    contracts: JoinHandle<()>,
    language: Language,
}

/// A factory for the scenario's API clients. It holds the node's API address and the token issuer.
pub(super) struct ScenarioClientFactory {
    api: String,
    issuer: TokenIssuer,
    language: Language,
    /// The anchor of the chain.
    pub(super) anchor: Anchor,
}

impl ScenarioNode {
    /// Creates the node in a new folder and starts it.
    pub(super) async fn open(folder: &Path, language: Language) -> Result<Self> {
        let data = DataFolder::new(folder.join("node"));
        let mut config = Config::default();
        config.api.listen = (Ipv4Addr::LOCALHOST, 0).into();
        config.consensus.listen = (Ipv4Addr::LOCALHOST, 0).into();
        medproof_demo::create_at(&data, config, jiff::Timestamp::now())?;
        let config = Config::load(&data)?;
        let node = Arc::new(Node::open(data, config, Clock::wall())?);
        let consensus = node.start().await?;
        let app = AppState::new(Arc::clone(&node))?;
        let serving = serve(app.router(), &node.config().api).await?;
        let contracts = tokio::spawn(Arc::clone(&app.services).run_node_contracts());
        Ok(Self { node, consensus, serving, contracts, language })
    }

    /// Returns the connection details.
    pub(super) fn endpoints(&self) -> Result<ScenarioClientFactory> {
        Ok(ScenarioClientFactory {
            api: format!("http://{}", self.serving.address()),
            issuer: issuer(&self.node)?,
            language: self.language,
            anchor: self.node.anchor().clone(),
        })
    }

    /// Waits until consensus stops, and returns the cause.
    pub(super) async fn ended(&mut self) -> NodeError {
        let cause =
            self.consensus.ended().await.err().map_or_else(|| "it stopped".to_owned(), |cause| cause.to_string());
        NodeError::new(Code::NodeConsensus).with("cause", cause)
    }

    /// Stops the node after in-flight requests finish.
    pub(super) async fn stop(self) {
        self.serving.stop().await;
        self.contracts.abort();
        // The scenario is over, so a shutdown error does not affect its result.
        let _ = self.contracts.await;
        let _ = self.consensus.stop().await;
    }
}

impl ScenarioClientFactory {
    /// Builds a client for a staff role of `member`.
    pub(super) fn client(&self, member: MemberId, staff: StaffRole) -> error::Result<NodeClient> {
        let purpose = Some(staff.default_purpose());
        let caller = Caller { subject: staff.name().into(), member, staff: vec![staff], purpose };
        let token = self.issuer.issue(&caller, Clock::wall().now(), TOKEN_HOURS)?;
        Ok(NodeClient::with(self.api.clone(), token, self.language))
    }
}

const TOKEN_HOURS: u8 = 1;
