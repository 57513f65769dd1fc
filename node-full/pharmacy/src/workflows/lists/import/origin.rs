//! Decides whether the medicines of a list are the member's own or other companies'. Importing is not manufacturing.

use crate::{
    domain::medicines::service::{links::fold, own},
    workflows::lists::types::import::GoodsOrigin,
};
use medproof_basics::{error::Result, role::Role};
use medproof_core::{
    identity::{MemberId, ProductCode},
    info::ProductInfo,
};
use medproof_ledger::{index::LedgerIndex, node::Node};

/// The facts about a member that decide whose goods it lists.
#[derive(Debug, Default)]
pub(crate) struct Importer {
    chosen: Option<GoodsOrigin>,
    /// Whether it is a hospital, or a pharmacy that cannot register goods.
    is_hospital: bool,
    may_record: bool,
    is_manufacturer: bool,
    names: Vec<String>,
    /// Whether the list is opening stock.
    pub(super) is_opening: bool,
}

impl Importer {
    pub(crate) fn new(node: &Node, member: MemberId, chosen: Option<GoodsOrigin>) -> Result<Self> {
        let roles = node.roles(member)?;
        let info = LedgerIndex::new(&node.view()).member(member)?;
        let names = info.iter().flat_map(|info| [&info.name_zh, &info.name_en]).map(|name| fold(name));
        Ok(Self {
            chosen,
            is_opening: false,
            is_hospital: roles.contains(&Role::Hospital) || roles == [Role::Pharmacy],
            may_record: medproof_platform::submit::role::may_record(node, member)?,
            is_manufacturer: roles.contains(&Role::Manufacturer),
            names: names.filter(|name| !name.is_empty()).collect(),
        })
    }

    /// Returns true if a listed product is another company's. A product on the ledger keeps its kind.
    pub(super) fn is_outside(
        &self,
        index: &LedgerIndex<'_>,
        code: &ProductCode,
        info: Option<&ProductInfo>,
    ) -> Result<bool> {
        if index.product(code)?.is_some() {
            return Ok(self.may_record && own::product_recorder(index, code)?.is_some());
        }
        let holder = info.map_or("", |info| &info.holder);
        Ok(match self.chosen {
            Some(chosen) => chosen == GoodsOrigin::Outside,
            None => {
                self.names_another_maker(holder)
                    || (self.is_hospital && !self.is_manufacturer && holder.trim().is_empty())
            }
        })
    }

    /// Returns true if the member is a hospital, and `holder` is the name of somebody else.
    pub(crate) fn names_another_maker(&self, holder: &str) -> bool {
        let holder = fold(holder);
        self.is_hospital
            && !holder.is_empty()
            && !self.names.iter().any(|name| holder.contains(name) || name.contains(&holder))
    }

    /// Returns true if the member could have either kind of goods, and has not said which.
    pub(super) const fn is_undecided(&self) -> bool {
        self.may_record && self.chosen.is_none()
    }
}
