//! Searches, by a query or by a form, and the links from one part of an answer to the next.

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

/// A search as it was written: `name=value` pairs with `&` between them.
struct Written {
    /// Where it is asked.
    path: String,
    text: String,
    /// Whether it may stand in no link.
    is_hidden: bool,
}

/// Resources that have what the query says.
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

/// The same, with the parameters in a form.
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

/// What a search within a bundle finds: its parameters were in no address either.
pub(super) fn within(app: &AppState, manner: &Manner, asked: &Asked, question: &str) -> Result<Box<RawValue>, Problem> {
    let (kind, text) = question.split_once('?').unwrap_or((question, ""));
    let written = Written { path: format!("/fhir/{kind}"), text: text.to_owned(), is_hidden: true };
    let raw = |found: &view::Bundle<'_>| to_raw_value(found).map_err(|_| Problem::new(Code::RecordDamaged));
    perform(app, kind, manner, (asked, &written), raw)
}

/// Who did what with a patient's data.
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
    /// What a query says, or the form whose next part it leads to.
    fn of_query(app: &AppState, asked: &Asked, query: String) -> Result<Self, Problem> {
        let path = asked.path.clone();
        match asked.text(LINKED) {
            Some(sealed) => Ok(Self { text: app.records.open_search(&path, sealed)?, path, is_hidden: true }),
            None => Ok(Self { path, text: query, is_hidden: false }),
        }
    }

    /// The link to the part that begins at `next`, and the one that says what was searched for.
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
        // Our own programs from before follow the first link, whatever it leads to.
        if !manner.is_plain() {
            links.push(link("self", used.iter().map(|(_, pair)| *pair).collect::<Vec<_>>().join("&")));
        }
        Ok(links)
    }

    /// Each parameter's name, and the whole of it as it was written.
    fn pairs(&self) -> impl Iterator<Item = (String, &str)> {
        self.text.split('&').filter_map(|pair| Some((ask::pairs(pair).ok()?.pop()?.0, pair)))
    }

    /// The same search, sealed where it may stand in no link.
    fn hidden(&self, app: &AppState, search: String) -> Result<String, Problem> {
        if !self.is_hidden {
            return Ok(search);
        }
        Ok(format!("{LINKED}={}", app.records.seal_search(&self.path, &search)?))
    }
}
