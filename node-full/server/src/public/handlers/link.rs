//! Resolves GS1 Digital Link URLs that point at this node. The response is the patient page, a link set or a proof.

use super::{page, proof::guess_quota};
use crate::http::{
    app_state::SharedState,
    params::HaveParams,
    query::Query,
    request::RequestContext,
    response,
    response::{PROOF, ResponseFormat, negotiate},
};
use axum::{
    extract::{Request, State},
    http::{HeaderValue, header},
    response::Response,
};
use medproof_pharmacy::queries::public::service::proofs;
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::json;

/// The resolver's parameter. The rest of the query belongs to the link.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct LinkParams {
    /// `linkset` or `all` returns the link set, whatever `Accept` says.
    #[serde(rename = "linkType")]
    link_type: Option<String>,
}

/// Resolves a link according to `Accept`: the page with the code filled in, a link set (RFC 9264) or the proof.
pub(crate) async fn link(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<LinkParams>,
    have: Query<HaveParams>,
    request: Request,
) -> Result<Response, Problem> {
    let wanted = query.link_type.as_deref();
    let form = match wanted {
        Some("linkset" | "all") => ResponseFormat::Links,
        _ => negotiate(&context.headers, FORMATS)?,
    };
    let uri = format!(
        "https://id.example{}",
        request.uri().path_and_query().map_or(request.uri().path(), |uri| uri.as_str())
    );
    let mut response = match form {
        ResponseFormat::Html => return Ok(page::patient(&app, &context.headers)),
        ResponseFormat::Links => link_set(&context.path),
        _ => {
            let client_height = have.height();
            let proof = proofs::prove(&app.node, &[&uri], client_height, guess_quota(&app, &context))?;
            response::message(&proof, PROOF)
        }
    };
    let links = format!("<{}?linkType=linkset>; rel=\"linkset\"; type=\"application/linkset+json\"", context.path);
    if let Ok(value) = HeaderValue::from_str(&links) {
        response.headers_mut().insert(header::LINK, value);
    }
    Ok(response)
}

/// Builds the set of related links for `path` (GS1 Digital Link, resolver section 7).
fn link_set(path: &str) -> Response {
    let target =
        |href: String, title: &str, media_type: &str| json!({ "href": href, "title": title, "type": media_type });
    let code = encoded(path);
    let set = json!({ "linkset": [{
        "anchor": path,
        "https://ref.gs1.org/voc/defaultLink": [target(path.into(), "Check this pack", "text/html")],
        "https://ref.gs1.org/voc/verificationService": [target(path.into(), "Proof", PROOF)],
        "https://ref.gs1.org/voc/traceability": [target(format!("/v1/timeline?code={code}"), "Timeline", response::JSON)],
    }]});
    let mut response = response::json(&set);
    response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static("application/linkset+json"));
    response
}

/// Turns `path` into a URL on a placeholder host, and percent-encodes it for use as a query value.
fn encoded(path: &str) -> String {
    let link = format!("https://id.example{path}");
    link.bytes()
        .map(|byte| {
            if byte.is_ascii_alphanumeric() || b"-._~".contains(&byte) {
                char::from(byte).to_string()
            } else {
                format!("%{byte:02X}")
            }
        })
        .collect()
}

const FORMATS: &[(ResponseFormat, &str)] = &[
    (ResponseFormat::Html, "text/html"),
    (ResponseFormat::Links, "application/linkset+json"),
    (ResponseFormat::Links, "application/json"),
    (ResponseFormat::Bytes, PROOF),
];
