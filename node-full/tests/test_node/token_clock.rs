//! A clock for token checks that a test can advance.

use super::TestNode;
use medproof_basics::{caller::Caller, error::Result};
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_ledger::genesis_file::Role;
use medproof_server::{auth::service::token::TokenVerifier, http::middleware::MemberDirectory};
use std::sync::{
    Arc,
    atomic::{AtomicU64, Ordering},
};

/// The node's own directory, which checks tokens at a later time than the wall clock's.
pub(crate) struct TokenClock {
    directory: Arc<dyn MemberDirectory>,
    ahead_ms: AtomicU64,
}

impl TokenClock {
    pub(crate) fn advance(&self, seconds: u64) {
        self.ahead_ms.fetch_add(seconds * 1_000, Ordering::SeqCst);
    }
}

impl MemberDirectory for TokenClock {
    fn roles(&self, member: MemberId) -> Result<Vec<Role>> {
        self.directory.roles(member)
    }

    fn authenticate(&self, tokens: &TokenVerifier, bearer: &str, now: UnixMillis) -> Result<Caller> {
        self.directory.authenticate(tokens, bearer, UnixMillis(now.0 + self.ahead_ms.load(Ordering::SeqCst)))
    }
}

impl TestNode {
    /// Makes the node check tokens by the returned clock. Call it before the first request.
    #[expect(deprecated, reason = "`auth()` gives no mutable access")]
    pub(crate) fn inject_token_clock(&mut self) -> Arc<TokenClock> {
        // The router shares the state.
        self.router = axum::Router::new();
        let auth = Arc::get_mut(&mut self.app).and_then(|app| Arc::get_mut(&mut app.gate)).expect("no request yet");
        let clock = Arc::new(TokenClock { directory: Arc::clone(&auth.directory), ahead_ms: AtomicU64::new(0) });
        auth.directory = Arc::<TokenClock>::clone(&clock);
        self.router = self.app.router();
        clock
    }
}
