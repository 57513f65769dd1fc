//! Ward names and the stock in each ward.

use super::{Inventory, damaged, decode_u64, member_key, split_member_key};
use crate::{
    api::{
        names::{parameter, product_text},
        problem::Problem,
    },
    inventory::types::{NewWard, Ward, stock::StockRow},
};
use medproof_basics::{config::OWN_SITE, error::Result, rows::RowChange};
use medproof_core::{
    identity::{Day, MemberId, PackId},
    leaf::Leaf,
};
use medproof_ledger::index::{LedgerIndex, StockStatus, project::pack_stock_status};
use medproof_rules::body::SiteId;
use std::collections::BTreeMap;

/// The current location of a pack that was issued to a ward.
enum IssuedPackLocation {
    /// Still in the ward. Holds the lot number.
    InWard(String),
    /// The pack was dispensed or removed, but that action can still be undone.
    MayReturn,
    Gone,
}

impl Inventory {
    /// Lists the wards of `member`, sorted by name.
    pub(crate) fn wards(&self, member: MemberId) -> Result<Vec<Ward>> {
        let mut wards = Vec::new();
        for (key, name) in self.rows.from(WARDS, &member_key(member, &[]), usize::MAX)? {
            let (of, site) = split_member_key(&key)?;
            if of != member {
                break;
            }
            wards.push(Ward {
                site: decode_u64(site)?,
                name: String::from_utf8(name).map_err(|cause| damaged().with_source(cause))?,
            });
        }
        wards.sort_by(|a, b| a.name.cmp(&b.name));
        Ok(wards)
    }

    /// Adds, renames or removes a ward of `member`. The packs of a removed ward stay assigned to its site number.
    pub(crate) fn name_ward(&self, member: MemberId, new: &NewWard) -> std::result::Result<(), Problem> {
        let _held = self.lock();
        let wards = self.wards(member)?;
        let name = new.name.as_deref().map(str::trim);
        if name.is_some_and(|name| !is_valid_name(name)) || (name.is_none() && new.site.is_none()) {
            return Err(parameter("name"));
        }
        let same = wards.iter().find(|ward| Some(ward.name.as_str()) == name).map(|ward| ward.site);
        if new.site.is_some() && same.is_some() && same != new.site {
            return Err(parameter("name"));
        }
        let free = || wards.iter().map(|ward| ward.site + 1).fold(FIRST_SITE, u64::max);
        let site = new.site.or(same).unwrap_or_else(free);
        if site == 0 || site > LAST_SITE {
            return Err(parameter("site"));
        }
        if name.is_some() && wards.len() >= MAX_WARDS && !wards.iter().any(|ward| ward.site == site) {
            return Err(parameter("name"));
        }
        let value = name.map(|name| name.as_bytes().to_vec());
        Ok(self.rows.put(vec![RowChange { table: WARDS, key: member_key(member, &site.to_be_bytes()), value }])?)
    }

    /// Splits the stock of `member` into separate rows for each ward. If a pack's dispensing or removal is undone
    /// within `undo_days`, the pack counts towards its ward again.
    pub(crate) fn by_ward(
        &self,
        index: &LedgerIndex<'_>,
        member: MemberId,
        (today, undo_days): (Day, u8),
        stock: Vec<StockRow>,
    ) -> Result<Vec<StockRow>> {
        let (mut held, mut counts, mut gone) = (self.lock(), BTreeMap::new(), Vec::new());
        let known = self.catch_up(&mut held, index)?;
        for ((of, pack), site) in &known.in_wards {
            if *of != member {
                continue;
            }
            match ward_presence(index, member, pack, (today, undo_days))? {
                IssuedPackLocation::InWard(lot) => {
                    *counts.entry((product_text(&pack.product), lot, *site)).or_default() += 1_u64
                }
                IssuedPackLocation::MayReturn => {}
                IssuedPackLocation::Gone => gone.push(pack.clone()),
            }
        }
        let mut changes = BTreeMap::new();
        for pack in gone {
            known.set_ward(member, pack, None, &mut changes);
        }
        if !changes.is_empty() {
            self.write(changes)?;
        }
        Ok(split_by_ward(stock, counts))
    }
}

fn ward_presence(
    index: &LedgerIndex<'_>,
    member: MemberId,
    pack: &PackId,
    (today, undo_days): (Day, u8),
) -> Result<IssuedPackLocation> {
    let path = index.paths().pack(pack);
    let Some(Leaf::Pack(leaf)) = index.leaf(&path)? else { return Ok(IssuedPackLocation::Gone) };
    if pack_stock_status(&leaf) != StockStatus::Held {
        let may_return = today.0 <= leaf.since.0.saturating_add(undo_days.into());
        return Ok(if may_return { IssuedPackLocation::MayReturn } else { IssuedPackLocation::Gone });
    }
    if index.pack_whereabouts(&path, &leaf)?.member != member {
        return Ok(IssuedPackLocation::Gone);
    }
    let lot = index.item(&path)?.and_then(|row| row.lot);
    Ok(lot.map_or(IssuedPackLocation::Gone, |lot| IssuedPackLocation::InWard(lot.as_str().to_owned())))
}

/// Splits each stock row with status `held` into one row per ward and one row for the remaining packs.
fn split_by_ward(stock: Vec<StockRow>, mut counts: BTreeMap<(String, String, SiteId), u64>) -> Vec<StockRow> {
    let mut rows = Vec::new();
    for mut row in stock {
        if row.standing == StockStatus::Held.name() {
            let (first, last) = ((row.product.clone(), row.lot.clone(), SiteId(0)), SiteId(u64::MAX));
            let end = (row.product.clone(), row.lot.clone(), last);
            let there: Vec<_> = counts.range(first..=end).map(|(key, packs)| (key.clone(), *packs)).collect();
            for (key, packs) in there {
                counts.remove(&key);
                row.packs = row.packs.saturating_sub(packs);
                rows.push(StockRow { ward: Some(key.2.0), packs, ..row.clone() });
            }
        }
        if row.packs > 0 {
            rows.push(row);
        }
    }
    rows
}

fn is_valid_name(name: &str) -> bool {
    !name.is_empty() && name.chars().count() <= MAX_NAME && !name.chars().any(char::is_control)
}

/// The table of ward names. The key is the member ID followed by the site number.
const WARDS: &str = "house-ward";

/// Maximum name length, in characters.
const MAX_NAME: usize = 64;
const MAX_WARDS: usize = 500;

/// The lowest site number for a new ward: one more than the node's default site number.
const FIRST_SITE: u64 = OWN_SITE + 1;
const LAST_SITE: u64 = 99_999_999_999_999;
