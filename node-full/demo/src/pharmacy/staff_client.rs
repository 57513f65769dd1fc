//! Calls the node's API in process, as the hospital's staff. The node then writes the same records, alerts and audit
//! entries as for real staff.

use crate::roles::staff;
use axum::{
    Router,
    body::{Body, to_bytes},
    http::{Request, header},
};
use medproof_basics::{
    caller::{Caller, StaffRole},
    clock::Clock,
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::identity::MemberId;
use medproof_ledger::node::Node;
use medproof_server::{
    auth::service::token::{TokenIssuer, issuer},
    http::{AppState, SharedState},
};
use serde_json::Value;
use std::{fmt::Display, sync::Arc};
use tower::ServiceExt;

/// A client for the API of the demo's node.
pub(super) struct StaffClient {
    state: SharedState,
    router: Router,
    issuer: TokenIssuer,
}

impl StaffClient {
    pub(super) fn new(node: &Arc<Node>) -> Result<Self> {
        let state = AppState::new(Arc::clone(node))?;
        Ok(Self { router: state.router(), state, issuer: issuer(node)? })
    }

    /// Sends a request that must succeed, and returns the response.
    pub(super) async fn post(&self, role: StaffRole, path: &str, body: &Value) -> Result<Value> {
        self.send((staff(role), None), ("POST", path), body.to_string(), true).await
    }

    /// Like [`Self::post`], for another member's staff. `overrides` is the header that overrides contracts.
    pub(super) async fn post_as(
        &self,
        (member, role): (MemberId, StaffRole),
        path: &str,
        body: &Value,
        overrides: Option<&str>,
    ) -> Result<Value> {
        self.send((Caller { member, ..staff(role) }, overrides), ("POST", path), body.to_string(), true).await
    }

    /// Sends a request that the node must refuse.
    pub(super) async fn post_refused(&self, role: StaffRole, path: &str, body: &Value) -> Result {
        self.send((staff(role), None), ("POST", path), body.to_string(), false).await.map(drop)
    }

    pub(super) async fn get(&self, role: StaffRole, path: &str) -> Result<Value> {
        self.send((staff(role), None), ("GET", path), String::new(), true).await
    }

    pub(super) async fn run_node_contracts(&self) -> Result {
        self.state.run_node_contracts_once().await.map_err(|problem| unexpected("contracts", problem.code()))
    }

    /// Writes the audit entries that are still in memory.
    pub(super) fn finish(self) -> Result {
        self.state.audit.flush(self.state.node.clock().now())
    }

    async fn send(
        &self,
        (caller, overrides): (Caller, Option<&str>),
        (method, path): (&str, &str),
        body: String,
        succeeds: bool,
    ) -> Result<Value> {
        let token = self.issuer.issue(&caller, Clock::wall().now(), 1)?;
        let request = overrides
            .into_iter()
            .fold(Request::builder(), |request, value| request.header("medproof-override", value))
            .method(method)
            .uri(path)
            .header(header::AUTHORIZATION, format!("Bearer {token}"))
            .header(header::CONTENT_TYPE, "application/json")
            .body(Body::from(body))
            .map_err(|cause| unexpected(path, cause))?;
        let Ok(response) = self.router.clone().oneshot(request).await;
        let status = response.status();
        let bytes = to_bytes(response.into_body(), usize::MAX).await.map_err(|cause| unexpected(path, cause))?;
        let is_expected = if succeeds { status.is_success() } else { status.is_client_error() };
        if !is_expected {
            return Err(unexpected(path, format_args!("{status} {}", String::from_utf8_lossy(&bytes))));
        }
        if bytes.is_empty() {
            return Ok(Value::Null);
        }
        serde_json::from_slice(&bytes).map_err(|cause| unexpected(path, cause))
    }
}

/// Builds the error for an unexpected response.
pub(super) fn unexpected(path: &str, cause: impl Display) -> NodeError {
    NodeError::new(Code::NodeDemoOutcome).with("field", path).with("cause", cause)
}
