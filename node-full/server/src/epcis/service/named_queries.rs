//! EPCIS 2.0 named queries: a member's saved queries over its events.

use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    rows::{RowChange, RowStore},
};
use medproof_core::identity::MemberId;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// A named query in EPCIS 2.0 format.
#[derive(Clone, Debug, PartialEq, Deserialize, Serialize)]
pub(crate) struct NamedQuery {
    pub(crate) name: String,
    /// The query parameters and their values.
    pub(crate) query: Map<String, Value>,
}

impl NamedQuery {
    /// Returns the parameters as URL query pairs, or `None` if a value has an unsupported type.
    pub(crate) fn pairs(&self) -> Option<Vec<(String, String)>> {
        self.query.iter().map(|(name, value)| Some((name.clone(), format_value(value)?))).collect()
    }
}

/// Formats a value for a URL query. Array elements are joined with `|`.
fn format_value(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()),
        Value::Number(number) => Some(number.to_string()),
        Value::Bool(is) => Some(is.to_string()),
        Value::Array(values) => {
            let values: Option<Vec<_>> = values.iter().filter(|value| !value.is_array()).map(format_value).collect();
            values.filter(|values| !values.is_empty()).map(|values| values.join("|"))
        }
        _ => None,
    }
}

/// Lists the named queries of `member`, sorted by name.
pub(crate) fn all(rows: &dyn RowStore, member: MemberId) -> Result<Vec<NamedQuery>> {
    let prefix = member.0.to_be_bytes();
    let own = rows.from(TABLE, &prefix, MAX_QUERIES)?.into_iter().take_while(|(key, _)| key.starts_with(&prefix));
    own.map(|(_, value)| read(&value)).collect()
}

/// Finds a query by name.
pub(crate) fn find(rows: &dyn RowStore, member: MemberId, name: &str) -> Result<Option<NamedQuery>> {
    rows.get(TABLE, &key(member, name))?.as_deref().map(read).transpose()
}

/// Saves a query. Saving the same query again changes nothing; a different query with the same name is rejected.
pub(crate) fn create(rows: &dyn RowStore, member: MemberId, query: &NamedQuery) -> Result {
    match find(rows, member, &query.name)? {
        Some(existing) if existing != *query => Err(NodeError::new(Code::RequestQueryTaken)),
        Some(_) => Ok(()),
        None => save(rows, member, query),
    }
}

/// Saves a query.
pub(crate) fn save(rows: &dyn RowStore, member: MemberId, query: &NamedQuery) -> Result {
    if all(rows, member)?.len() >= MAX_QUERIES {
        return Err(NodeError::new(Code::RequestTooLarge));
    }
    let value = serde_json::to_vec(query).map_err(|cause| damaged().with_source(cause))?;
    rows.put(vec![RowChange { table: TABLE, key: key(member, &query.name), value: Some(value) }])
}

/// Deletes a query.
pub(crate) fn delete(rows: &dyn RowStore, member: MemberId, name: &str) -> Result {
    rows.put(vec![RowChange { table: TABLE, key: key(member, name), value: None }])
}

fn key(member: MemberId, name: &str) -> Vec<u8> {
    [&member.0.to_be_bytes()[..], name.as_bytes()].concat()
}

fn read(value: &[u8]) -> Result<NamedQuery> {
    serde_json::from_slice(value).map_err(|cause| damaged().with_source(cause))
}

fn damaged() -> NodeError {
    NodeError::new(Code::NodeStore).with("cause", "a named query is damaged")
}

const TABLE: &str = "epcis-query";

/// Maximum named queries per member.
const MAX_QUERIES: usize = 1_000;
