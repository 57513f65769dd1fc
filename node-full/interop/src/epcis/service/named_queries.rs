//! EPCIS 2.0 named queries: a member's saved queries over its events.

use medproof_basics::{
    code::Code,
    db::{self, Json, Readable, Scope, Table, Transaction},
    error::{NodeError, Result},
    rows::RowStore,
};
use medproof_core::identity::MemberId;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// A named query in EPCIS 2.0 format.
#[derive(Clone, Debug, PartialEq, Deserialize, Serialize)]
pub struct NamedQuery {
    /// The query's name, unique for its member.
    pub name: String,
    /// The query parameters and their values.
    pub(crate) query: Map<String, Value>,
}

impl NamedQuery {
    /// Returns the parameters as URL query pairs, or `None` if a value has an unsupported type.
    pub fn pairs(&self) -> Option<Vec<(String, String)>> {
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
pub fn all(source: &(impl Readable + ?Sized), member: MemberId) -> Result<Vec<NamedQuery>> {
    QUERIES.under(source, &member).values().collect()
}

/// Finds a query by name.
pub fn find(source: &(impl Readable + ?Sized), member: MemberId, name: &str) -> Result<Option<NamedQuery>> {
    QUERIES.get(source, &(member, name.to_owned()))
}

/// Saves a query. Saving the same query again changes nothing; a different query with the same name is rejected.
pub fn create(rows: &dyn RowStore, member: MemberId, query: &NamedQuery) -> Result {
    db::write_to(rows, SCOPE, |tx| match find(tx, member, &query.name)? {
        Some(existing) if existing != *query => Err(NodeError::new(Code::RequestQueryTaken)),
        Some(_) => Ok(()),
        None if QUERIES.under(tx, &member).total()? >= MAX_QUERIES => Err(NodeError::new(Code::RequestTooLarge)),
        None => QUERIES.insert(tx, &(member, query.name.clone()), query),
    })
}

/// Deletes a query.
pub(super) fn delete(tx: &Transaction<'_>, member: MemberId, name: &str) -> Result {
    QUERIES.remove(tx, &(member, name.to_owned()))
}

/// The scope of transactions over named queries and their subscriptions.
pub(super) const SCOPE: Scope = Scope::Named("epcis-queries");

/// The queries, by member and name.
pub(super) const QUERIES: Table<(MemberId, String), Json<NamedQuery>> = Table::new("epcis-query");

/// Maximum named queries per member.
const MAX_QUERIES: usize = 1_000;
