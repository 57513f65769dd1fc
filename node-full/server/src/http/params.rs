//! The query parameters that several features share.

use medproof_core::{
    header::Height,
    identity::{Lot, ProductCode},
};
use medproof_ledger::node::Node;
use medproof_lists::ListFileFormat;
use medproof_pharmacy::domain::stock::inventory::service::balance::Period;
use medproof_platform::api::{names, page::Page, problem::Problem};
use schemars::JsonSchema;
use serde::Deserialize;

/// A page of a list, by offset.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct PageParams {
    /// The number of results to skip.
    offset: Option<usize>,
    /// The maximum number of results.
    most: Option<usize>,
}

impl PageParams {
    /// Checks the page's size.
    pub(crate) fn checked(&self) -> Result<Page, Problem> {
        Page::new(self.offset, self.most)
    }
}

/// A page of a list, by cursor.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct CursorParams {
    /// The `next` value of the previous page.
    pub(crate) before: Option<u64>,
    /// The maximum number of results.
    pub(crate) most: Option<usize>,
}

/// The state of a client that asks for a proof.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct HaveParams {
    /// The client's newest height.
    have: Option<u64>,
}

impl HaveParams {
    /// Returns the client's newest height.
    pub(crate) fn height(&self) -> Option<Height> {
        self.have.map(Height)
    }
}

/// A product.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ProductParams {
    /// GTIN-14, or scheme:code.
    pub(crate) product: String,
}

/// A product, or one of its lots.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct TargetParams {
    /// GTIN-14, or scheme:code.
    #[schemars(required)]
    product: Option<String>,
    /// The lot; omit it for the whole product.
    lot: Option<String>,
}

impl TargetParams {
    /// Parses the product and the lot.
    pub(crate) fn parse(&self) -> Result<(ProductCode, Option<Lot>), Problem> {
        let product = names::product(self.product.as_deref().ok_or_else(|| names::parameter("product"))?)?;
        Ok((product, self.lot.as_deref().map(names::lot).transpose()?))
    }
}

/// The role of a member that sends an event.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct RoleParams {
    /// The member role in which to act.
    #[serde(rename = "as")]
    pub(crate) role: Option<String>,
}

/// The format of an export.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct FormatParams {
    /// `csv` or `xlsx`.
    format: Option<String>,
}

impl FormatParams {
    /// Parses the format. The default is a workbook.
    pub(crate) fn checked(&self) -> Result<ListFileFormat, Problem> {
        ListFileFormat::of_name(self.format.as_deref().unwrap_or("xlsx")).ok_or_else(|| names::parameter("format"))
    }
}

/// The days of a report.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct PeriodParams {
    /// The first day, YYYY-MM-DD in the node's time zone; defaults to the first day of the last day's month.
    from: Option<String>,
    /// The last day; defaults to today.
    to: Option<String>,
}

impl PeriodParams {
    /// Parses the days.
    pub(crate) fn checked(&self, node: &Node) -> Result<Period, Problem> {
        let day = |text: &Option<String>| text.as_deref().map(names::day).transpose();
        Period::new(node, day(&self.from)?, day(&self.to)?)
    }
}
