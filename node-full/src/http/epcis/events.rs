//! `/epcis/events` and `/epcis/epcs/{epc}/events`: the caller's own events, found again.

use super::{
    super::{
        answer::{self, JSON},
        app_state::{AppState, Shared, absent},
        ask::{Asked, parameter},
    },
    announced,
};
use crate::{
    api::{code::Code, problem::Problem},
    ledger::{clock, keyring::to_hex},
    service::capture::{Anchored, Kept, broken, kept, places},
};
use axum::{
    extract::{Path, Query as Parameters, State},
    http::{HeaderValue, header},
    response::Response,
};
use medproof_core::identity::MemberId;
use medproof_epcis::{
    answer::{EpcFormat, StoredEvent, query_document},
    context::Context,
    query::{IndexField, OrderBy, Query, QueryError},
    time::Moment,
};
use std::sync::Arc;

pub(super) type Pairs = Parameters<Vec<(String, String)>>;

/// An event with its context and its place in the order of the answer.
struct Found {
    token: String,
    kept: Kept,
    context: Arc<Context>,
}

/// The caller's events that fit the parameters.
pub(in crate::http) async fn find(
    State(app): State<Shared>,
    asked: Asked,
    Parameters(pairs): Pairs,
) -> Result<Response, Problem> {
    answer(&app, &asked, query(&pairs)?, (SIMPLE, &pairs))
}

/// Those with one value of the parameter `name`: the interface's resources, such as objects and places.
pub(in crate::http) async fn of(
    name: &'static str,
    State(app): State<Shared>,
    asked: Asked,
    Path(value): Path<String>,
    Parameters(pairs): Pairs,
) -> Result<Response, Problem> {
    let query = query(&pairs)?.and(name, &value).map_err(|error| wrong(&error))?;
    answer(&app, &asked, query, (SIMPLE, &pairs))
}

/// One event by its identifier, with those that declare it wrong: they have the same one.
pub(in crate::http) async fn one(
    State(app): State<Shared>,
    asked: Asked,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let events = named(&app, &asked, &id)?.into_iter().map(|kept| Ok((kept.context()?, kept)));
    let events = events.collect::<Result<Vec<_>, Problem>>()?;
    document(&app, &asked, SIMPLE, events.iter().map(|(context, kept)| (kept, &**context)))
}

/// What shows to anybody that the event is anchored.
pub(in crate::http) async fn proof(
    State(app): State<Shared>,
    asked: Asked,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let kept = named(&app, &asked, &id)?;
    let first = kept.first().ok_or_else(absent)?;
    let shown = Anchored::draw(&app.node.view(), &app.node.anchors().in_use(), first)?
        .ok_or_else(|| Problem::new(Code::ProofNoBlock))?;
    Ok(announced(answer::json(&serde_json::json!(shown))))
}

/// The caller's events of an identifier, in the order in which they came.
fn named(app: &AppState, asked: &Asked, id: &str) -> Result<Vec<Kept>, Problem> {
    let member = asked.caller()?.member;
    let mut found = Vec::new();
    for (_, key) in places(&*app.events, member, Some((IndexField::EventId, id)), 0, MOST_DECLARED)? {
        if found.iter().map(|kept: &Kept| kept.bytes.len()).sum::<usize>() > MAX_NAMED_BYTES {
            return Err(Problem::new(Code::RequestTooLarge));
        }
        found.extend(kept(&*app.events, member, &key)?);
    }
    if found.is_empty() {
        return Err(absent().into());
    }
    found.sort_by_key(|kept| kept.record_ms);
    Ok(found)
}

/// The events that fit a query, as an answer to the query `name` that was asked with `pairs`.
pub(super) fn answer(
    app: &AppState,
    asked: &Asked,
    query: Query,
    (name, pairs): (&str, &[(String, String)]),
) -> Result<Response, Problem> {
    let most = query.per_page.min(Query::MAX_PER_PAGE);
    let (found, is_more) = matching(app, asked.caller()?.member, &query, most)?;
    let mut response = document(app, asked, name, found.iter().map(|event| (&event.kept, &*event.context)))?;
    if let (true, Some(last)) = (is_more, found.last()) {
        let link = next_page(&asked.path, pairs, &last.token);
        if let Ok(value) = HeaderValue::from_str(&link) {
            response.headers_mut().insert(header::LINK, value);
        }
    }
    Ok(response)
}

/// An answer to the query `name` with these events, in the form that the caller wants.
fn document<'a>(
    app: &AppState,
    asked: &Asked,
    name: &str,
    events: impl Iterator<Item = (&'a Kept, &'a Context)>,
) -> Result<Response, Problem> {
    let format = format(asked)?;
    let events: Vec<_> = events.map(|(kept, context)| (kept.recorded(), kept, context)).collect();
    let events: Vec<_> = events
        .iter()
        .map(|(record_time, kept, context)| StoredEvent { bytes: &kept.bytes, context, record_time })
        .collect();
    let now = clock::written(app.node.clock().now());
    let text = query_document(&events, name, &now, format).map_err(|_| Problem::from(broken()))?;
    Ok(announced(answer::bytes(text.into_bytes(), JSON)))
}

/// Returns the page of events after the page token, in the order of the query, and whether more follow.
fn matching(app: &AppState, member: MemberId, query: &Query, most: usize) -> Result<(Vec<Found>, bool), Problem> {
    let mut candidates = candidates(app, member, query)?;
    if query.is_descending {
        candidates.reverse();
    }
    let is_behind = |token: &str, kept_token: &str| {
        if query.is_descending { kept_token < token } else { kept_token > token }
    };
    let (mut found, mut seen) = (Vec::new(), 0_usize);
    let (mut len_bytes, mut is_more) = (0, false);
    let total = query.event_count_limit.unwrap_or(usize::MAX);
    for (time, key) in candidates {
        let token = format!("{time:016x}{}", to_hex(&key));
        let Some(kept) = kept(&*app.events, member, &key)? else { continue };
        let context = kept.context()?;
        if !kept.fits(&context, query)? {
            continue;
        }
        seen += 1;
        if query.max_event_count.is_some_and(|max| seen > max) {
            return Err(Problem::new(Code::RequestTooLarge));
        }
        let is_on_page = query.next_page_token.as_deref().is_none_or(|from| is_behind(from, &token));
        if is_on_page && seen <= total {
            is_more = found.len() >= most || len_bytes > MAX_PAGE_BYTES;
            if !is_more {
                len_bytes += kept.bytes.len() + kept.context.len();
                found.push(Found { token, kept, context });
            }
        }
        if seen >= total || (is_more && query.max_event_count.is_none()) {
            break;
        }
    }
    Ok((found, is_more))
}

/// Time and key of the events among which the answer is, ascending by the time that orders it.
fn candidates(app: &AppState, member: MemberId, query: &Query) -> Result<Vec<(u64, Vec<u8>)>, Problem> {
    // Who asks for what is new looks through that alone, however much there is from before. Rows lie by event time.
    let from = match query.order_by {
        OrderBy::EventTime => query.time_range().0,
        _ => None,
    };
    let from_ms = from.map_or(0, Moment::unix_millis);
    let mut all = Vec::new();
    match query.lookup() {
        None => all = places(&*app.events, member, None, from_ms, MOST_SCANNED + 1)?,
        Some(lookup) => {
            for key in &lookup.keys {
                all.extend(places(&*app.events, member, Some((lookup.field, key)), from_ms, MOST_SCANNED + 1)?);
                if all.len() > MOST_SCANNED {
                    break;
                }
            }
        }
    }
    if all.len() > MOST_SCANNED {
        return Err(Problem::new(Code::RequestTooLarge));
    }
    if query.order_by == OrderBy::RecordTime {
        for (time, key) in &mut all {
            *time = kept(&*app.events, member, key)?.map_or(*time, |kept| kept.record_ms);
        }
    }
    all.sort();
    all.dedup();
    Ok(all)
}

/// A query from its parameters.
pub(super) fn query(pairs: &[(String, String)]) -> Result<Query, Problem> {
    Query::parse(pairs.iter().map(|(name, value)| (name.as_str(), value.as_str()))).map_err(|error| wrong(&error))
}

fn wrong(error: &QueryError) -> Problem {
    parameter(&error.parameter).extra("expected", error.expected.clone())
}

/// In which form the caller wants identifiers.
pub(super) fn format(asked: &Asked) -> Result<EpcFormat, Problem> {
    let Some(value) = asked.headers.get(EPC_FORMAT) else { return Ok(EpcFormat::default()) };
    let format = value.to_str().ok().and_then(EpcFormat::of_header);
    format.ok_or_else(|| Problem::new(Code::RequestNotAcceptable))
}

fn next_page(path: &str, pairs: &[(String, String)], token: &str) -> String {
    let mut link = format!("<{path}?");
    for (name, value) in pairs.iter().filter(|(name, _)| name != "nextPageToken") {
        link.extend([super::capture::encoded(name).as_str(), "=", &super::capture::encoded(value), "&"]);
    }
    link + "nextPageToken=" + token + ">; rel=\"next\""
}

/// The header that says how identifiers are written.
pub(super) const EPC_FORMAT: &str = "gs1-epc-format";

/// What the standard calls a query without a name.
const SIMPLE: &str = "SimpleEventQuery";

/// An event and what declares it wrong.
const MOST_DECLARED: usize = 100;

/// Size after which a page ends early, with a link to the next.
const MAX_PAGE_BYTES: usize = 16 << 20;

/// Maximum size of the events under one identifier, which are not paged.
const MAX_NAMED_BYTES: usize = 64 << 20;

/// Events that one question looks through.
const MOST_SCANNED: usize = 100_000;
