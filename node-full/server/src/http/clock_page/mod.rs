//! The server of a node that waits for its clock to be confirmed.
//!
//! Browsers get a form at every path, and programs get an error. Consensus has not started, and the form issues no token,
//! so nothing is signed with the doubtful time.

mod view;

use super::{headers, middleware, observe};
use crate::status::{handlers, service::clock_guard};
use axum::{
    Router,
    body::to_bytes,
    extract::{Request, State},
    http::{Method, StatusCode, header},
    response::Response,
    routing::get,
};
use medproof_basics::{
    caller::StaffRole,
    clock::{BootTime, Clock},
    code::Code,
    error::{NodeError, Result},
    messages::Language,
};
use medproof_ledger::{chain::Ledger, node::Node};
use medproof_platform::{
    api::problem::Problem,
    audit::service::{AuditEntry, AuditLog, AuditOutcome, actor},
    auth::{
        service::{
            accounts::{AccountStore, openid::OpenIdClient},
            login,
        },
        types::account::LoginCredentials,
    },
};
use std::sync::Arc;
use tokio::{sync::watch, task::block_in_place, time::timeout};

/// The page on which an administrator confirms the date and time.
pub struct ClockPage {
    node: Arc<Node>,
    accounts: AccountStore,
    openid: OpenIdClient,
    audit: AuditLog,
    /// The latest result of the clock's check.
    doubt: watch::Receiver<NodeError>,
}

impl ClockPage {
    /// Creates the page for a node that has not started.
    pub fn new(node: Arc<Node>, doubt: watch::Receiver<NodeError>) -> Result<Arc<Self>> {
        let rows = || Arc::<Ledger>::clone(node.ledger());
        Ok(Arc::new(Self {
            accounts: AccountStore::new(rows()).with_failure_quota(node.config().api.limits.report),
            openid: OpenIdClient::new(node.config().login.clone()),
            audit: AuditLog::open(rows())?,
            doubt,
            node,
        }))
    }

    /// Returns the routes to serve in place of the API.
    pub fn router(self: &Arc<Self>) -> Router {
        Router::new().route("/health/live", get(handlers::live)).fallback(respond).with_state(Arc::clone(self))
    }

    /// Writes the refused attempts to the audit log.
    pub fn flush_refusals(&self) -> Result {
        self.audit.flush(Clock::wall().now())
    }

    async fn confirm(&self, request: Request) -> Result {
        let config = self.node.config();
        let address = middleware::origin(&request, config.api.behind_proxy).address_key();
        let body = timeout(config.api.timeouts.body_s.duration(), to_bytes(request.into_body(), MAX_FORM_BYTES)).await;
        let Ok(Ok(form)) = body else { return Err(NodeError::new(Code::AccessLogin)) };
        let [name, password, shown] = ["name", "password", "shown"].map(|name| field(&form, name).unwrap_or_default());
        let credentials = LoginCredentials::Password { name, password };
        let user = login::authenticate(&self.audit, &self.accounts, &self.openid, &credentials, address).await?;
        let caller = user.caller();
        if caller.member != config.member.id() || !caller.staff.contains(&StaffRole::Admin) {
            self.audit.refused(&actor(caller), AUDIT_ACTION, Code::AccessStaffRole.as_str());
            return Err(NodeError::new(Code::AccessStaffRole));
        }
        let entry = AuditEntry {
            time_ms: Clock::wall().now().0,
            actor: actor(caller),
            action: AUDIT_ACTION.into(),
            decision: AuditOutcome::Done,
            code: String::new(),
            count: 1,
            request: String::new(),
        };
        block_in_place(|| {
            clock_guard::confirm_shown(self.node.folder(), BootTime::measured(shown.parse().unwrap_or_default()))?;
            self.audit.record(entry, Vec::new())
        })
    }
}

async fn respond(State(page): State<Arc<ClockPage>>, request: Request) -> Response {
    let query = request.uri().query().unwrap_or_default().as_bytes();
    let is_confirmation = request.method() == Method::POST && field(query, "confirm-clock").is_some();
    let chosen = field(query, "lang");
    let language = chosen.map_or_else(|| observe::language(&request), |tag| Language::of_header(&tag));
    let accept = request.headers().get(header::ACCEPT).and_then(|value| value.to_str().ok());
    let mut response = if !accept.is_some_and(|accept| accept.contains("text/html")) {
        Problem::from(page.doubt.borrow().clone()).to_response(request.uri().path(), "", language)
    } else if is_confirmation {
        match page.confirm(request).await {
            Ok(()) => view::page(StatusCode::OK, &view::confirmed(language), language),
            Err(error) => view::page(StatusCode::FORBIDDEN, &view::form(&page.node, Some(&error), language), language),
        }
    } else {
        view::page(StatusCode::SERVICE_UNAVAILABLE, &view::form(&page.node, None, language), language)
    };
    // No endpoint has the empty path, so the response is private and never cached.
    headers::add("", &mut response);
    response
}

fn field(form: &[u8], name: &str) -> Option<String> {
    form_urlencoded::parse(form).find(|(key, _)| key == name).map(|(_, value)| value.into_owned())
}

const AUDIT_ACTION: &str = "clock confirm";
const MAX_FORM_BYTES: usize = 8 << 10;
