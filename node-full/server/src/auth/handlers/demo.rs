//! The login without a password, which only `medproof demo` offers.

use crate::http::{app_state::SharedState, request, request::RequestContext, response};
use axum::{
    Extension,
    body::Bytes,
    extract::State,
    http::{HeaderMap, header, uri::Authority},
    response::Response,
};
use medproof_basics::code::Code;
use medproof_platform::{
    api::problem::Problem,
    auth::{
        service::demo::DemoLogins,
        types::demo::{DemoLoginRequest, DemoToken},
    },
};

/// Issues a token to the demonstration's own page. The middleware has already checked that the peer is this machine.
pub(crate) async fn log_in(
    State(app): State<SharedState>,
    logins: Option<Extension<DemoLogins>>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let Extension(logins) = logins.ok_or_else(|| Problem::new(Code::RequestPath))?;
    // Behind a proxy, every client looks like a local one.
    if app.auth().is_behind_proxy || !is_own_local_page(&context.headers) {
        return Err(Problem::new(Code::AccessLoopback));
    }
    let DemoLoginRequest { role } = request::json(&context, &bytes)?;
    Ok(response::json(&DemoToken { token: logins.log_in(&app.node, &app.audit, &role)? }))
}

/// Returns true if the request comes from a page that this node served under a loopback name.
///
/// A local browser also runs other sites' pages. `Origin` exposes those, and `Host` exposes a site whose name resolves
/// to this machine (DNS rebinding).
fn is_own_local_page(headers: &HeaderMap) -> bool {
    let text = |name: header::HeaderName| headers.get(name).and_then(|value| value.to_str().ok());
    let (Some(host), Some(origin)) = (text(header::HOST), text(header::ORIGIN)) else { return false };
    let is_same_origin = ["http://", "https://"].iter().any(|scheme| origin.strip_prefix(scheme) == Some(host));
    is_same_origin && host.parse::<Authority>().is_ok_and(|authority| LOOPBACK_NAMES.contains(&authority.host()))
}

const LOOPBACK_NAMES: [&str; 3] = ["localhost", "127.0.0.1", "[::1]"];
