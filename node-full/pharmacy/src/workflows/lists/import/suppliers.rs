//! Stores the column mapping for each supplier's lists, in the node's own rows.

use super::layout;
use crate::workflows::lists::types::columns::{ListMapping, SupplierMapping};
use medproof_basics::{
    db::{Json, Table},
    text,
};
use medproof_core::identity::MemberId;
use medproof_ledger::node::Node;
use medproof_lists::{Code as ListCode, DateOrder, ListError};
use medproof_platform::api::{invalid, invalid::to_node_error, problem::Problem};

/// Returns a member's mappings, sorted by supplier.
pub fn list(node: &Node, member: MemberId) -> Result<Vec<SupplierMapping>, Problem> {
    Ok(MAPPINGS.under(&node.view(), &member).values().collect::<Result<_, _>>()?)
}

/// Saves a mapping, and replaces the supplier's earlier one.
pub fn save(node: &Node, member: MemberId, new: SupplierMapping) -> Result<SupplierMapping, Problem> {
    let new = SupplierMapping { supplier: new.supplier.trim().to_owned(), ..new };
    text::check_name("supplier", &new.supplier)?;
    if !(1..=MAX_NAME_CHARS).contains(&new.supplier.chars().count()) {
        return Err(invalid::value("supplier", &new.supplier, "invalid.supplier-name").with("most", MAX_NAME_CHARS));
    }
    layout::parse(&new.mapping).map_err(|error| to_node_error(&error))?;
    if let Some(dates) = new.mapping.dates.as_deref().filter(|name| DateOrder::from_name(name).is_none()) {
        return Err(invalid::value("dates", dates, "invalid.choice").with("expected", "dmy, mdy, ymd"));
    }
    let key = (member, fold(&new.supplier));
    node.db().write(member, |tx| {
        if !MAPPINGS.contains(tx, &key)? && MAPPINGS.under(tx, &member).total()? >= MAX_SUPPLIERS {
            return Err(invalid::value("supplier", &new.supplier, "invalid.supplier-count").with("most", MAX_SUPPLIERS));
        }
        MAPPINGS.insert(tx, &key, &new)?;
        Ok(new)
    })
}

/// Returns the mapping of a supplier.
pub fn find(node: &Node, member: MemberId, supplier: &str) -> Result<ListMapping, Problem> {
    Ok(of_supplier(list(node, member)?, supplier).map_err(|error| to_node_error(&error))?.mapping)
}

/// Removes the mapping of a supplier, and returns it.
pub fn remove(node: &Node, member: MemberId, supplier: &str) -> Result<SupplierMapping, Problem> {
    let saved = of_supplier(list(node, member)?, supplier).map_err(|error| to_node_error(&error))?;
    node.db().write(member, |tx| MAPPINGS.remove(tx, &(member, fold(supplier))))?;
    Ok(saved)
}

/// Picks a supplier's mapping, ignoring case. The error names the suppliers that have one.
pub fn of_supplier(mappings: Vec<SupplierMapping>, supplier: &str) -> Result<SupplierMapping, ListError> {
    let names: Vec<&str> = mappings.iter().map(|saved| saved.supplier.as_str()).collect();
    let names = if names.is_empty() { "–".to_owned() } else { names.join(", ") };
    let found = mappings.into_iter().find(|saved| fold(&saved.supplier) == fold(supplier));
    found.ok_or_else(|| ListError::new(ListCode::MappingAbsent).with("found", supplier).with("other", names))
}

fn fold(supplier: &str) -> String {
    supplier.trim().to_lowercase()
}

/// Mappings by member and the supplier's name in lower case.
const MAPPINGS: Table<(MemberId, String), Json<SupplierMapping>> = Table::new("list-mapping");
const MAX_SUPPLIERS: usize = 500;
const MAX_NAME_CHARS: usize = 100;
