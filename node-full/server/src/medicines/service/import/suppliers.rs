//! Stores the column mapping for each supplier's lists, in the node's own rows.

use super::{layout, to_node_error};
use crate::{
    api::{invalid, problem::Problem},
    medicines::types::columns::{ListMapping, SupplierMapping},
    services::Services,
};
use medproof_basics::{code::Code, error::NodeError, rows::RowChange, text};
use medproof_core::identity::MemberId;
use medproof_lists::{Code as ListCode, DateOrder, ListError};

/// Returns a member's mappings, sorted by supplier.
pub(crate) fn list(services: &Services, member: MemberId) -> Result<Vec<SupplierMapping>, Problem> {
    let prefix = member.0.to_be_bytes();
    let rows = services.rows.under(TABLE, &prefix, &prefix, MAX_SUPPLIERS)?;
    Ok(rows.iter().map(|(_, value)| serde_json::from_slice(value).map_err(damaged)).collect::<Result<_, _>>()?)
}

/// Saves a mapping, and replaces the supplier's earlier one.
pub(crate) fn save(services: &Services, member: MemberId, new: SupplierMapping) -> Result<SupplierMapping, Problem> {
    let new = SupplierMapping { supplier: new.supplier.trim().to_owned(), ..new };
    text::check_name("supplier", &new.supplier)?;
    if !(1..=MAX_NAME_CHARS).contains(&new.supplier.chars().count()) {
        return Err(invalid::value("supplier", &new.supplier, "invalid.supplier-name").with("most", MAX_NAME_CHARS));
    }
    layout::parse(&new.mapping).map_err(|error| to_node_error(&error))?;
    if let Some(dates) = new.mapping.dates.as_deref().filter(|name| DateOrder::from_name(name).is_none()) {
        return Err(invalid::value("dates", dates, "invalid.choice").with("expected", "dmy, mdy, ymd"));
    }
    let (key, value) = (key(member, &new.supplier), serde_json::to_vec(&new).map_err(damaged)?);
    if services.rows.get(TABLE, &key)?.is_none() && list(services, member)?.len() >= MAX_SUPPLIERS {
        return Err(invalid::value("supplier", &new.supplier, "invalid.supplier-count").with("most", MAX_SUPPLIERS));
    }
    services.rows.put(vec![RowChange { table: TABLE, key, value: Some(value) }])?;
    Ok(new)
}

/// Returns the mapping of a supplier.
pub(crate) fn find(services: &Services, member: MemberId, supplier: &str) -> Result<ListMapping, Problem> {
    Ok(of_supplier(list(services, member)?, supplier).map_err(|error| to_node_error(&error))?.mapping)
}

/// Removes the mapping of a supplier, and returns it.
pub(crate) fn remove(services: &Services, member: MemberId, supplier: &str) -> Result<SupplierMapping, Problem> {
    let saved = of_supplier(list(services, member)?, supplier).map_err(|error| to_node_error(&error))?;
    services.rows.put(vec![RowChange { table: TABLE, key: key(member, supplier), value: None }])?;
    Ok(saved)
}

/// Picks a supplier's mapping, ignoring case. The error names the suppliers that have one.
pub fn of_supplier(mappings: Vec<SupplierMapping>, supplier: &str) -> Result<SupplierMapping, ListError> {
    let names: Vec<&str> = mappings.iter().map(|saved| saved.supplier.as_str()).collect();
    let names = if names.is_empty() { "–".to_owned() } else { names.join(", ") };
    let found = mappings.into_iter().find(|saved| fold(&saved.supplier) == fold(supplier));
    found.ok_or_else(|| ListError::new(ListCode::MappingAbsent).with("found", supplier).with("other", names))
}

fn key(member: MemberId, supplier: &str) -> Vec<u8> {
    [&member.0.to_be_bytes()[..], fold(supplier).as_bytes()].concat()
}

fn fold(supplier: &str) -> String {
    supplier.trim().to_lowercase()
}

fn damaged(cause: serde_json::Error) -> NodeError {
    NodeError::new(Code::NodeIndex).with("table", TABLE).caused_by(cause)
}

const TABLE: &str = "list-mapping";
const MAX_SUPPLIERS: usize = 500;
const MAX_NAME_CHARS: usize = 100;
