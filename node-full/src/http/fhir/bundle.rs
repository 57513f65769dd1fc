//! Transaction bundles, which are atomic, and batch bundles, whose entries are independent.

use super::{Answer, by, document, find_kind, manner::Manner, search, shown, tag};
use crate::{
    api::{code::Code, problem::Problem},
    http::{
        app_state::{AppState, Shared},
        ask::Asked,
        replay::Passing,
    },
    ledger::clock,
    service::records::{Bundle, Written},
};
use axum::{body::Bytes, extract::State};
use serde::Serialize;
use serde_json::{
    Value, json,
    value::{RawValue, to_raw_value},
};
use tokio::task::block_in_place;

/// One entry of the response.
#[derive(Serialize)]
struct Entry {
    #[serde(skip_serializing_if = "Option::is_none")]
    resource: Option<Box<RawValue>>,
    response: Value,
}

/// Processes a bundle of type `transaction` or `batch`.
pub(in crate::http) async fn perform(State(app): State<Shared>, manner: Manner, asked: Asked, bytes: Bytes) -> Answer {
    let bundle = Bundle::read(&document(&manner, &asked, &bytes)?)?;
    if bundle.is_batch() {
        return each(&app, &manner, &asked, &bundle);
    }
    let by = by(&app, &asked)?;
    let written = block_in_place(|| app.records.transact(by, &asked.call, &bundle))?;
    let entry = written.iter().map(entry).collect::<Result<Vec<Entry>, Problem>>()?;
    shown(&asked, &json!({ "resourceType": "Bundle", "type": "transaction-response", "entry": entry }))
}

/// Processes each entry of a batch. A refused entry does not affect the others.
fn each(app: &AppState, manner: &Manner, asked: &Asked, bundle: &Bundle) -> Answer {
    #[derive(Serialize)]
    #[serde(rename_all = "camelCase")]
    struct Told {
        resource_type: &'static str,
        r#type: &'static str,
        entry: Vec<Entry>,
    }
    let (by, mut len_bytes) = (by(app, asked)?, 0);
    let mut one = |at| match bundle.question(at) {
        Some(_) if len_bytes > MOST_BYTES => Err(Problem::new(Code::RequestTooLarge)),
        Some(question) => {
            let entry = found(app, manner, asked, question)?;
            len_bytes += entry.resource.as_ref().map_or(0, |resource| resource.get().len());
            Ok(entry)
        }
        None => entry(&block_in_place(|| app.records.write_one(by, &asked.call, bundle, at))?),
    };
    let entry = (0..bundle.len()).map(|at| one(at).unwrap_or_else(|problem| refused(&problem, asked))).collect();
    let mut response = shown(asked, &Told { resource_type: "Bundle", r#type: "batch-response", entry })?;
    if (0..bundle.len()).any(|at| bundle.question(at).is_some()) {
        // The idempotency store is unencrypted, so it must not cache this response, which has patient data.
        response.extensions_mut().insert(Passing);
    }
    Ok(response)
}

/// Executes an entry that reads a resource by id or runs a search.
fn found(app: &AppState, manner: &Manner, asked: &Asked, question: &str) -> Result<Entry, Problem> {
    let question = question.trim_start_matches('/');
    let resource = match question.split_once('/') {
        Some((kind, id)) => {
            let (by, kind, id) = (by(app, asked)?, find_kind(kind)?, id.parse()?);
            let kept = block_in_place(|| app.records.read(by, kind, id, None))?;
            to_raw_value(&kept).map_err(|_| Problem::new(Code::RecordDamaged))?
        }
        None => search::within(app, manner, asked, question)?,
    };
    Ok(Entry { resource: Some(resource), response: json!({ "status": "200 OK" }) })
}

fn entry(written: &Written) -> Result<Entry, Problem> {
    let kept = &written.kept;
    let response = json!({
        "status": if written.is_new { "201 Created" } else { "200 OK" },
        "location": format!("{}/{}/_history/{}", kept.resource.kind().name(), kept.id, kept.version),
        "etag": tag(kept)?.to_str().unwrap_or_default(),
        "lastModified": clock::written(kept.time),
    });
    Ok(Entry { resource: None, response })
}

/// Once a response exceeds this size, further reads in the batch are refused.
const MOST_BYTES: usize = 4 << 20;

fn refused(problem: &Problem, asked: &Asked) -> Entry {
    let response = json!({ "status": problem.status().to_string(), "outcome": problem.to_outcome(asked.language) });
    Entry { resource: None, response }
}
