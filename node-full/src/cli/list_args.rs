//! The period and the page that commands take for a report or a list.

use super::{
    node_client::NodeClient,
    output::{Printer, Result},
};
use clap::Args;

/// The days of a report.
#[derive(Debug, Args)]
pub(crate) struct PeriodArgs {
    /// The first day, YYYY-MM-DD; defaults to the start of the month.
    #[arg(long, value_name = "DAY")]
    from: Option<String>,
    /// The last day, YYYY-MM-DD; defaults to today.
    #[arg(long, value_name = "DAY")]
    to: Option<String>,
}

/// The part of a long list to show.
#[derive(Debug, Args)]
pub(crate) struct PageArgs {
    /// Skip this many rows.
    #[arg(long, default_value = "0", value_name = "ROWS")]
    offset: usize,
    /// Show at most this many rows, up to 10,000.
    #[arg(long, default_value = "1000", value_name = "ROWS")]
    most: usize,
}

impl PeriodArgs {
    /// Returns the query parameters.
    pub(super) fn query(&self) -> Vec<(&str, &str)> {
        present([("from", &self.from), ("to", &self.to)])
    }
}

impl PageArgs {
    /// Requests this page of the list at `path`.
    pub(super) fn get(&self, node: &NodeClient, path: &str, query: &[(&str, &str)]) -> Result<serde_json::Value> {
        let (offset, most) = (self.offset.to_string(), self.most.to_string());
        node.get(path, &[query, &[("offset", offset.as_str()), ("most", most.as_str())]].concat())
    }

    /// Returns a line that says how to see the rest, if this page does not reach the end of the list.
    pub(super) fn rest(&self, output: &Printer, total: usize) -> Option<String> {
        let next = self.offset.saturating_add(self.most);
        (next < total).then(|| output.phrase("stock-report.more", &[("count", &total), ("offset", &next)]))
    }

    /// Returns a line that says how to see the next page of a list of unknown length.
    pub(super) fn more(&self, output: &Printer) -> String {
        output.phrase("note.next-page", &[("offset", &self.offset.saturating_add(self.most))])
    }
}

/// Returns the query parameters that have a value.
pub(super) fn present<'a, const N: usize>(parameters: [(&'a str, &'a Option<String>); N]) -> Vec<(&'a str, &'a str)> {
    parameters.into_iter().filter_map(|(name, value)| Some((name, value.as_deref()?))).collect()
}
