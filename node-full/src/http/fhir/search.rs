//! Searches by query string or form, and their pagination links.

use super::{Answer, by, find_kind, manner::Manner, shown, view};
use crate::{
    api::{code::Code, problem::Problem},
    http::{
        app_state::{AppState, Shared},
        ask::{self, Asked},
    },
    service::{
        record_search,
        records::{LINKED, Search},
    },
};
use axum::{
    body::Bytes,
    extract::{Path, RawQuery, State},
};
use serde_json::{
    Value,
    value::{RawValue, to_raw_value},
};
use tokio::task::block_in_place;

/// A raw search: `name=value` pairs joined by `&`.
struct Written {
    /// The request path.
    path: String,
    text: String,
    /// Whether the search terms must not appear in links.
    is_hidden: bool,
}

/// Searches by query string.
pub(in crate::http) async fn search(
    State(app): State<Shared>,
    Path(kind): Path<String>,
    manner: Manner,
    asked: Asked,
    RawQuery(query): RawQuery,
) -> Answer {
    let written = Written::of_query(&app, &asked, query.unwrap_or_default())?;
    perform(&app, &kind, &manner, (&asked, &written), |found| shown(&asked, found))
}

/// Searches with the parameters in a form body.
pub(in crate::http) async fn search_by_form(
    State(app): State<Shared>,
    Path(kind): Path<String>,
    manner: Manner,
    asked: Asked,
    RawQuery(query): RawQuery,
    bytes: Bytes,
) -> Answer {
    ask::form(&asked, &bytes)?;
    let form = String::from_utf8_lossy(&bytes).into_owned();
    let text = [form, query.unwrap_or_default()].join("&");
    let path = asked.path.trim_end_matches("/_search").to_owned();
    let written = Written { path, text, is_hidden: true };
    perform(&app, &kind, &manner, (&asked, &written), |found| shown(&asked, found))
}

/// Runs a search from a bundle entry. As with a form, its parameters stay out of links.
pub(super) fn within(app: &AppState, manner: &Manner, asked: &Asked, question: &str) -> Result<Box<RawValue>, Problem> {
    let (kind, text) = question.split_once('?').unwrap_or((question, ""));
    let written = Written { path: format!("/fhir/{kind}"), text: text.to_owned(), is_hidden: true };
    let raw = |found: &view::Bundle<'_>| to_raw_value(found).map_err(|_| Problem::new(Code::RecordDamaged));
    perform(app, kind, manner, (asked, &written), raw)
}

/// Returns the access log of a patient's data.
pub(in crate::http) async fn accesses(
    State(app): State<Shared>,
    manner: Manner,
    asked: Asked,
    RawQuery(query): RawQuery,
) -> Answer {
    let written = Written { path: asked.path.clone(), text: query.unwrap_or_default(), is_hidden: false };
    let search = Search::read(None, &ask::pairs(&written.text)?, manner.is_strict())?;
    let (by, (patient, part)) = (by(&app, &asked)?, search.accesses()?);
    let accesses = block_in_place(|| app.records.accesses(by, patient, part))?;
    let next = (accesses.len() == part.most).then(|| ("_offset", part.from.saturating_add(part.most).to_string()));
    let links = written.links(&app, &manner, next, |_| true)?;
    shown(&asked, &view::audit_events(&accesses, patient, by.caller.member, links))
}

fn perform<T>(
    app: &AppState,
    kind: &str,
    manner: &Manner,
    (asked, written): (&Asked, &Written),
    told: impl FnOnce(&view::Bundle<'_>) -> Result<T, Problem>,
) -> Result<T, Problem> {
    let search = Search::read(Some(find_kind(kind)?), &ask::pairs(&written.text)?, manner.is_strict())?;
    let by = by(app, asked)?;
    let found = block_in_place(|| record_search::run(app, &search, by))?;
    let links = written.links(app, manner, search.next(&found), |name| search.is_used(name, &found))?;
    told(&view::bundle(&found, links))
}

impl Written {
    /// Reads the search from a query string, unsealing it if it is the next-page link of a form search.
    fn of_query(app: &AppState, asked: &Asked, query: String) -> Result<Self, Problem> {
        let path = asked.path.clone();
        match asked.text(LINKED) {
            Some(sealed) => Ok(Self { text: app.records.open_search(&path, sealed)?, path, is_hidden: true }),
            None => Ok(Self { path, text: query, is_hidden: false }),
        }
    }

    /// Builds the `next` link, starting at `next`, and the `self` link.
    fn links(
        &self,
        app: &AppState,
        manner: &Manner,
        next: Option<(&str, String)>,
        is_used: impl Fn(&str) -> bool,
    ) -> Result<Vec<Value>, Problem> {
        let used: Vec<(String, &str)> = self.pairs().filter(|(name, _)| is_used(name)).collect();
        let link = |relation, search: String| view::link(relation, manner.address(&format!("{}?{search}", self.path)));
        let mut links = Vec::new();
        if let Some((name, value)) = next {
            let rest = used.iter().filter(|(known, _)| known != name).map(|(_, pair)| *pair);
            let search = rest.fold(format!("{name}={value}"), |search, pair| search + "&" + pair);
            links.push(link("next", self.hidden(app, search)?));
        }
        // Older MedProof clients follow the first link whatever its relation, so they get no `self` link.
        if !manner.is_plain() {
            links.push(link("self", used.iter().map(|(_, pair)| *pair).collect::<Vec<_>>().join("&")));
        }
        Ok(links)
    }

    /// Returns each parameter's name with its raw `name=value` text.
    fn pairs(&self) -> impl Iterator<Item = (String, &str)> {
        self.text.split('&').filter_map(|pair| Some((ask::pairs(pair).ok()?.pop()?.0, pair)))
    }

    /// Seals `search` if its terms must not appear in links.
    fn hidden(&self, app: &AppState, search: String) -> Result<String, Problem> {
        if !self.is_hidden {
            return Ok(search);
        }
        Ok(format!("{LINKED}={}", app.records.seal_search(&self.path, &search)?))
    }
}
