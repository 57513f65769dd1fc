//! Finds the columns with own codes, prices and storage conditions.

use crate::{assign::Assignment, heading::ColumnKind, stock::assign_clearest};

/// Assigns the columns. A bare "Price" (单价) may be either, so it is left to the user.
pub(crate) fn assign(assignment: &mut Assignment<'_>) {
    for (field, headings) in HEADINGS {
        let groups: Vec<Vec<_>> = headings.split('|').map(|group| group.split_whitespace().collect()).collect();
        assign_clearest(assignment, field, &Vec::from_iter(groups.iter().map(Vec::as_slice)));
    }
}

/// The headings of each field, in groups with the clearest first.
const HEADINGS: [(ColumnKind, &str); 4] = [
    (
        ColumnKind::OwnCode,
        "owncode hospitalcode localcode hiscode 院内编码 院内代码 院内码 院内药品编码 医院编码 药品内码",
    ),
    (
        ColumnKind::Cost,
        "unitcost costprice purchaseprice costperpack 进价 进货价 购进价 采购价 购进单价 采购单价 | cost 成本价",
    ),
    (ColumnKind::Price, "sellingprice retailprice saleprice 零售价 零售单价 | 售价 销售价"),
    (
        ColumnKind::Storage,
        "storagetemperature 储存温度 | storage storageconditions 储存条件 贮藏条件 存储条件 贮存条件 储藏条件 贮藏",
    ),
];
