//! Ward names.

use super::book::{Location, StockBook};
use crate::domain::stock::{
    counted::service::journal,
    inventory::types::{NewWard, Ward},
};
use medproof_basics::{
    code::Code,
    config::OWN_SITE,
    db::{Readable, Table, Transaction},
    error::Result,
};
use medproof_core::identity::MemberId;
use medproof_ledger::node::Node;
use medproof_platform::api::{names::parameter, problem::Problem};
use medproof_rules::body::SiteId;

/// Lists the wards of `member`, sorted by name.
pub fn list(rows: &impl Readable, member: MemberId) -> Result<Vec<Ward>> {
    let all = WARDS.under(rows, &member).map(|row| row.map(|((_, site), name)| Ward { site, name }));
    let mut wards = all.collect::<Result<Vec<_>>>()?;
    wards.retain(|ward| !ward.name.is_empty());
    wards.sort_by(|a, b| a.name.cmp(&b.name));
    Ok(wards)
}

/// Adds, renames or removes a ward of `member`. A ward that has stock cannot be removed. A new ward never gets the number of
/// a removed one by default.
pub fn name_ward(node: &Node, member: MemberId, new: &NewWard) -> std::result::Result<(), Problem> {
    let Some(site) = new.site.filter(|_| new.name.is_none()) else {
        return node.db().write(member, |tx| save(tx, member, new));
    };
    let has_packs = !StockBook::open(node, member)?.packs_at(Location::of(Some(site)))?.is_empty();
    node.db().write(member, |tx| {
        if list(tx, member)?.iter().any(|ward| ward.site == site)
            && (has_packs || journal::has_stock_at(tx, member, SiteId(site))?)
        {
            return Err(Problem::new(Code::RequestWardStock));
        }
        save(tx, member, new)
    })
}

fn save(tx: &Transaction<'_>, member: MemberId, new: &NewWard) -> std::result::Result<(), Problem> {
    let wards = list(tx, member)?;
    let name = new.name.as_deref().map(str::trim);
    if name.is_some_and(|name| !is_valid_name(name)) || (name.is_none() && new.site.is_none()) {
        return Err(parameter("name"));
    }
    let same = wards.iter().find(|ward| Some(ward.name.as_str()) == name).map(|ward| ward.site);
    if new.site.is_some() && same.is_some() && same != new.site {
        return Err(parameter("name"));
    }
    let similar = wards.iter().find(|ward| name.is_some_and(|name| name.eq_ignore_ascii_case(&ward.name)));
    if let Some(ward) = similar.filter(|_| same.is_none() && new.site.is_none()) {
        return Err(parameter("name").because("invalid.similar-ward").with("expected", &ward.name));
    }
    let last = WARDS.under(tx, &member).descending().first()?;
    let free = last.map_or(0, |((_, site), _)| site + 1).max(FIRST_SITE);
    let site = new.site.or(same).unwrap_or(free);
    if site == 0 || site > LAST_SITE {
        return Err(parameter("site"));
    }
    if name.is_some() && wards.len() >= MAX_WARDS && !wards.iter().any(|ward| ward.site == site) {
        return Err(parameter("name"));
    }
    if name.is_none() && !wards.iter().any(|ward| ward.site == site) {
        return Ok(());
    }
    Ok(WARDS.insert(tx, &(member, site), &name.unwrap_or_default().to_owned())?)
}

fn is_valid_name(name: &str) -> bool {
    !name.is_empty() && name.chars().count() <= MAX_NAME && !name.chars().any(char::is_control)
}

/// Ward names by site number. A removed ward has an empty name.
const WARDS: Table<(MemberId, u64), String> = Table::new("house-ward");

/// Maximum name length, in characters.
const MAX_NAME: usize = 64;
const MAX_WARDS: usize = 500;

/// The lowest site number for a new ward: one more than the node's default site number.
const FIRST_SITE: u64 = OWN_SITE + 1;
const LAST_SITE: u64 = 99_999_999_999_999;
