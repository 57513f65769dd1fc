//! Handlers for leaflets.

use super::service::{self, read};
use crate::{
    api::problem::Problem,
    http::{
        app_state::SharedState,
        compression,
        request::{self, RequestContext, parameter},
        response::{self, BINARY, LEAFLET},
    },
};
use axum::{
    body::Bytes,
    extract::State,
    http::{StatusCode, header},
    response::{IntoResponse, Response},
};
use flate2::Compression;
use medproof_basics::keyring::from_hex;
use medproof_core::{client::LeafletQuery, encoding::Message, hash::Digest, header::Height, leaflet::LeafletVersion};
use tokio::task::block_in_place;

/// Returns the proof of a product's leaflets. The request does not identify a batch.
pub(crate) async fn proof(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let [language, market] = ["language", "market"].map(|name| context.text(name).unwrap_or_default().to_owned());
    let query = LeafletQuery { product: request::product(&context.required::<String>("product")?)?, language, market };
    let client_height = context.optional("have")?.map(Height);
    block_in_place(|| {
        let proof = read::proof(&app, &query, client_height)?.to_bytes();
        // The middleware's fast level would leave a long text half as large again.
        let gzip =
            compression::accepts_gzip(&context.headers).then(|| compression::gzip(&proof, Compression::default()));
        let Some(gzip) = gzip.flatten() else { return Ok(response::bytes(proof, LEAFLET)) };
        let mut response = response::bytes(gzip.into(), LEAFLET);
        compression::mark_gzip(response.headers_mut());
        Ok(response)
    })
}

/// Returns a picture by its hash.
pub(crate) async fn picture(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let hash = from_hex(&context.required::<String>("hash")?).ok_or_else(|| parameter("hash"))?;
    let (file, media_type) = block_in_place(|| read::picture(&app, &Digest(hash)))?;
    Ok(download(file, media_type))
}

/// Lists a product's leaflets.
pub(crate) async fn history(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let (product, call): (String, _) = (context.required("product")?, request::member_request(&context)?);
    Ok(response::json(&block_in_place(|| read::history(&app, &call, &product))?))
}

/// Returns a source file or an approved original.
pub(crate) async fn original(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let product: String = context.required("product")?;
    let (version, position) = (LeafletVersion(context.required("version")?), context.optional("index")?);
    Ok(download(block_in_place(|| read::original(&app, &product, version, position))?, BINARY))
}

/// Converts a leaflet without publishing it.
pub(crate) async fn preview(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    block_in_place(|| {
        let (leaflet, call) = (request::json(&context, &bytes)?, request::member_request(&context)?);
        Ok(response::json(&service::preview(&app, &call, &leaflet, context.language)?))
    })
}

/// Publishes a leaflet.
pub(crate) async fn publish(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (leaflet, call) = (block_in_place(|| request::json(&context, &bytes))?, request::member_request(&context)?);
    Ok(response::with_status(StatusCode::CREATED, &service::publish(&app, &call, &leaflet).await?))
}

/// Withdraws a leaflet.
pub(crate) async fn withdraw(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (withdrawal, call) = (request::json(&context, &bytes)?, request::member_request(&context)?);
    Ok(response::with_status(StatusCode::CREATED, &service::withdraw(&app, &call, &withdrawal).await?))
}

/// Sends a file that another member may have written. The headers keep browsers from treating it as a document.
fn download(file: Vec<u8>, media_type: &'static str) -> Response {
    let headers =
        [(header::CONTENT_DISPOSITION, "attachment"), (header::CONTENT_SECURITY_POLICY, response::SANDBOX_POLICY)];
    (headers, response::bytes(file, media_type)).into_response()
}
