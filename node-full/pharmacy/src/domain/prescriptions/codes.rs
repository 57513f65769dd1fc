//! The mapping from the codes in prescriptions to a member's products. Names and ATC codes never match.

use super::types::{CodeMapping, CodeMappings, MappedProduct};
use crate::domain::{
    medicines::service::{changes, corrections::canonical, links, own},
    trade::service::orders::checked_text,
};
use medproof_basics::{
    code::Code,
    db::{Json, Readable, Table},
    error::NodeError,
    identifiers::{parse_product, product_text},
};
use medproof_core::identity::MemberId;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, problem::Problem};
use medproof_records::ATC;

/// Lists the mappings.
pub fn list(node: &Node, member: MemberId) -> Result<CodeMappings, NodeError> {
    Ok(CodeMappings { mappings: MAPPINGS.under(&node.view(), &member).values().collect::<Result<_, _>>()? })
}

/// Adds, replaces or removes the mapping of one code, and returns it as it is stored.
pub fn set(node: &Node, member: MemberId, new: &CodeMapping) -> Result<CodeMapping, Problem> {
    let system = if new.system.trim().is_empty() { String::new() } else { checked_text("system", &new.system)? };
    if system == ATC {
        return Err(invalid::parameter("system").because("invalid.prescription-atc"));
    }
    let unit = new.unit.as_deref().map(|unit| checked_text("unit", unit)).transpose()?;
    let products = checked_products(&LedgerIndex::new(&node.view()), member, new)?;
    let mapping = CodeMapping { system, code: checked_text("code", &new.code)?, unit, products };
    let key = key(member, &mapping.system, &mapping.code);
    node.db().write(member, |tx| {
        let mut products = mapping.products.iter().filter_map(|mapped| parse_product(&mapped.product));
        products.try_for_each(|product| changes::note(tx, member, &product))?;
        MAPPINGS.set(tx, &key, (!mapping.products.is_empty()).then_some(&mapping))
    })?;
    Ok(mapping)
}

pub(crate) fn find(
    rows: &impl Readable,
    member: MemberId,
    system: &str,
    code: &str,
) -> Result<Option<CodeMapping>, NodeError> {
    let exact = MAPPINGS.get(rows, &key(member, system, code))?;
    if exact.is_some() || PUBLIC_SYSTEMS.split(' ').any(|part| system.contains(part)) {
        return Ok(exact);
    }
    MAPPINGS.get(rows, &key(member, OWN_SYSTEM, code))
}

/// Checks the products. Without a unit of its own, a mapping counts tablets alike, so they must have one strength.
pub(super) fn checked_products(
    index: &LedgerIndex<'_>,
    member: MemberId,
    new: &CodeMapping,
) -> Result<Vec<MappedProduct>, Problem> {
    if new.products.len() > MAX_PRODUCTS {
        return Err(invalid::parameter("products").because("invalid.stock-lines").with("max", MAX_PRODUCTS));
    }
    let (mut products, mut first) = (Vec::<MappedProduct>::new(), None);
    for MappedProduct { product, per_pack } in &new.products {
        let code = canonical(index, product.trim())?;
        let is_valid = per_pack.is_none_or(|quantity| (MIN_PER_PACK..=MAX_PER_PACK).contains(&quantity));
        if !is_valid || per_pack.is_some() != new.unit.is_some() {
            return Err(invalid::parameter("per_pack").because("invalid.prescription-per-pack"));
        }
        if new.unit.is_none() {
            links::check_link(
                index,
                member,
                first.get_or_insert_with(|| code.clone()),
                own::info(index, member, &code)?.as_ref(),
            )
            .map_err(|problem| match problem.known() {
                Some(Code::RequestParameter) => invalid::parameter("products").because("invalid.prescription-strength"),
                _ => problem,
            })?;
        }
        let product = product_text(&code);
        products.retain(|other| other.product != product);
        products.push(MappedProduct { product, per_pack: *per_pack });
    }
    Ok(products)
}

fn key(member: MemberId, system: &str, code: &str) -> (MemberId, String) {
    (member, format!("{system}\n{code}"))
}

/// The system of the hospital's own codes, under whatever name its software sends them.
pub(crate) const OWN_SYSTEM: &str = "*";
/// Parts of the names of code systems that are no hospital's own.
const PUBLIC_SYSTEMS: &str = "hl7.org snomed nlm.nih.gov whocc gs1.org fhir.de nhs.uk nhsa nmpa 2.16.840.1.113883.6.";
const MAPPINGS: Table<(MemberId, String), Json<CodeMapping>> = Table::new("prescription-code");
const MAX_PRODUCTS: usize = 50;
const MIN_PER_PACK: f64 = 0.001;
const MAX_PER_PACK: f64 = 1e9;
