//! Ward names.

use super::{Inventory, damaged, decode_u64, member_key, split_member_key};
use crate::{
    api::{names::parameter, problem::Problem},
    inventory::types::{NewWard, Ward},
};
use medproof_basics::{config::OWN_SITE, error::Result, rows::RowChange};
use medproof_core::identity::MemberId;

impl Inventory {
    /// Lists the wards of `member`, sorted by name.
    pub(crate) fn wards(&self, member: MemberId) -> Result<Vec<Ward>> {
        let mut wards = self.wards_ever(member)?;
        wards.retain(|ward| !ward.name.is_empty());
        wards.sort_by(|a, b| a.name.cmp(&b.name));
        Ok(wards)
    }

    /// Lists the wards of `member`, including the removed ones, which have no name.
    fn wards_ever(&self, member: MemberId) -> Result<Vec<Ward>> {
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
        Ok(wards)
    }

    /// Adds, renames or removes a ward of `member`. The packs of a removed ward stay assigned to its site number, so a
    /// new ward never gets that number by default.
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
        let similar = wards.iter().find(|ward| name.is_some_and(|name| name.eq_ignore_ascii_case(&ward.name)));
        if let Some(ward) = similar.filter(|_| same.is_none() && new.site.is_none()) {
            return Err(parameter("name").because("invalid.similar-ward").with("expected", &ward.name));
        }
        let free = self.wards_ever(member)?.iter().map(|ward| ward.site + 1).fold(FIRST_SITE, u64::max);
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
        let value = Some(name.unwrap_or_default().as_bytes().to_vec());
        Ok(self.rows.put(vec![RowChange { table: WARDS, key: member_key(member, &site.to_be_bytes()), value }])?)
    }
}

fn is_valid_name(name: &str) -> bool {
    !name.is_empty() && name.chars().count() <= MAX_NAME && !name.chars().any(char::is_control)
}

/// The table of ward names. The key is the member ID followed by the site number. A removed ward has an empty name.
const WARDS: &str = "house-ward";

/// Maximum name length, in characters.
const MAX_NAME: usize = 64;
const MAX_WARDS: usize = 500;

/// The lowest site number for a new ward: one more than the node's default site number.
const FIRST_SITE: u64 = OWN_SITE + 1;
const LAST_SITE: u64 = 99_999_999_999_999;
