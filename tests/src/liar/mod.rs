//! The scripted lying node. It serves a node's public routes from a synthetic chain, honestly or not.
//!
//! The first path segment selects the behaviour, so each behaviour acts as a separate node. A client configured with
//! `…/honest/` and `…/tampered/` sees two nodes, of which the second lies.

mod behaviour;
mod contracts;
mod http;
mod leaflets;
mod live_world;
mod outcomes;
mod recall;
mod recovery;
mod responses;
mod world;

pub use behaviour::NodeBehaviour;
pub use contracts::{ContractValueCase, contract_value_cases};
pub use http::{now_ms, serve};
pub use leaflets::{LeafletCase, leaflet_cases};
pub use live_world::BlockProducingChains;
pub use outcomes::{
    AMBIGUOUS_SCANS, AmbiguousScan, CACHED_PROOF_CASES, EXPECTED_VERDICTS, OUTCOMES, VerdictCase, describe, settle,
    verify_scan,
};
pub use recall::RecallOrder;
pub use recovery::RecoveryOffer;
pub use responses::{MockResponse, respond};
pub use world::{ChainSnapshot, LyingNodeChains, info};
