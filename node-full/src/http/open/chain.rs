//! The chain itself: anchor, headers, updates.

use crate::{
    api::{
        chain::{AnchorView, HeaderView, UpdateView},
        code::Code,
        problem::Problem,
    },
    http::{
        answer::{self, ANCHOR, Form, JSON, UPDATE, choose},
        app_state::{Shared, absent},
        ask::{Asked, parameter},
    },
    ledger::{anchors, chain::tip, keyring::to_hex, proofs},
    service::checkpoint::VerifierKey,
};
use axum::{
    extract::{Path, State},
    response::Response,
};
use medproof_core::{
    client::Update,
    header::{Header, Height},
    log::TreeSize,
};
use medproof_store::View;

/// The anchor in use, or the newest one.
pub(in crate::http) async fn anchor(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let anchors = app.node.anchors();
    let anchor = if asked.optional("newest")?.unwrap_or(false) { anchors.newest() } else { anchors.in_use() };
    if choose(&asked.headers, &[(Form::Bytes, ANCHOR), (Form::Json, JSON)])? == Form::Bytes {
        return Ok(answer::message(&anchor, ANCHOR));
    }
    let genesis = app.node.genesis();
    Ok(answer::json(&AnchorView {
        chain_id: to_hex(&anchor.chain_id().0),
        name: anchor.name().to_owned(),
        fingerprint: anchor.fingerprint(),
        height: anchor.header().height().0,
        until_ms: anchors::end(&anchor).0,
        demo: genesis.demo,
        checkpoint_key: VerifierKey::of(&app.node)?.to_string(),
        now_ms: app.gate.clock.now().0,
    }))
}

/// What a client at `from` needs to reach the newest header; `size` is its log's, where it is not the header's.
pub(in crate::http) async fn update(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let form = choose(&asked.headers, &[(Form::Bytes, UPDATE), (Form::Json, JSON)])?;
    let from = Height(asked.optional("from")?.unwrap_or(0));
    let size = asked.optional("size")?.map(TreeSize);
    let update = proofs::update(&app.node.view(), from, size)?;
    if form == Form::Bytes {
        return Ok(answer::message(&update, UPDATE));
    }
    Ok(answer::json(&UpdateView {
        header: header_view(&update.header),
        hand_overs: update.hand_overs.len(),
        history_shown: update.consistency.is_some(),
    }))
}

/// A header with its certificate, as an update that leads nowhere else.
pub(in crate::http) async fn header(
    State(app): State<Shared>,
    Path(height): Path<String>,
    asked: Asked,
) -> Result<Response, Problem> {
    let form = choose(&asked.headers, &[(Form::Bytes, UPDATE), (Form::Json, JSON)])?;
    let view = app.node.view();
    let newest = tip(&view)?.height();
    let (height, is_newest) = match height.as_str() {
        "latest" => (newest, true),
        text => (Height(text.parse().map_err(|_| parameter("height"))?), false),
    };
    let header = view.header(height).map_err(crate::api::fault::Fault::from)?.ok_or_else(absent)?;
    let response = match form {
        Form::Bytes => answer::message(&bare(&view, header)?, UPDATE),
        _ => answer::json(&header_view(&header)),
    };
    Ok(if is_newest { response } else { answer::kept_for(A_DAY_S, response) })
}

fn bare(view: &View, header: Header) -> Result<Update, Problem> {
    let certificate = view.certificate(header.height()).map_err(crate::api::fault::Fault::from)?;
    // The genesis header has no certificate, and never will.
    let code = if header.height() < tip(view)?.height() { Code::RequestNotFound } else { Code::ProofNoBlock };
    let certificate = certificate.ok_or_else(|| Problem::new(code))?;
    Ok(Update { hand_overs: Vec::new(), header, certificate, consistency: None })
}

fn header_view(header: &Header) -> HeaderView {
    HeaderView {
        height: header.height().0,
        time_ms: header.time().0,
        hash: to_hex(&header.hash().0),
        chain_id: to_hex(&header.chain_id().0),
        log_size: header.log().map(|(size, _)| size.0),
    }
}

const A_DAY_S: u32 = 86_400;
