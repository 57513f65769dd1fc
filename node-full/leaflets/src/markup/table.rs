//! Tables. The caption becomes a paragraph above, and row groups are flattened.

use super::{Converter, Style, number};
use crate::{
    error::{Cause, Result},
    xml::Element,
};
use medproof_core::leaflet::{MAX_SPAN, Node, NodeKind};

impl Converter<'_> {
    pub(super) fn table(&mut self, table: &Element, style: &Style) -> Result {
        table.allow_only("caption col colgroup thead tbody tfoot tr")?;
        for columns in table.all("col").chain(table.all("colgroup")) {
            columns.allow_only("col")?;
            columns.elements().try_for_each(|column| column.allow_only(""))?;
        }
        table.all("caption").try_for_each(|caption| self.block(caption, &style.of_child(caption)?))?;
        let outer = self.builder.open();
        for run in row_groups(table).chunk_by(|a, b| a.name == "tr" && b.name == "tr") {
            match run {
                [group] if group.name != "tr" => {
                    group.allow_only("tr")?;
                    self.rows(&Vec::from_iter(group.elements()), group.name == "thead", &style.of_child(group)?)?;
                }
                rows => self.rows(rows, false, style)?,
            }
        }
        self.builder.close_as(outer, NodeKind::Table)
    }

    fn rows(&mut self, rows: &[&Element], is_head: bool, style: &Style) -> Result {
        for (index, row) in rows.iter().enumerate() {
            row.allow_only("td th")?;
            let (outer, style) = (self.builder.open(), style.of_child(row)?);
            for cell in row.elements() {
                self.cell(cell, is_head, rows.len() - index, &style.of_child(cell)?)?;
            }
            self.builder.close_as(outer, NodeKind::Row)?;
        }
        Ok(())
    }

    fn cell(&mut self, cell: &Element, is_head: bool, rows_left: usize, style: &Style) -> Result {
        let children = self.container(&cell.children, style)?;
        // An empty cell with `display: none` takes no column.
        if style.is_hidden && style.is_unlisted {
            return Ok(());
        }
        // A span ends with its row group. A longer one would push the next group's doses into other columns.
        let rows = match number(cell, "rowspan")?.unwrap_or(1) {
            0 => rows_left,
            rows => rows_left.min(rows),
        };
        let (columns, rows) = (span(cell, number(cell, "colspan")?.unwrap_or(1))?, span(cell, rows)?);
        let kind = if is_head || cell.name == "th" { NodeKind::HeaderCell } else { NodeKind::Cell };
        self.builder.push(Node { columns, rows, ..Node::new(kind, children) })
    }
}

/// Returns the groups and ungrouped rows. SPL writes the foot before the body, but it is read last.
fn row_groups(table: &Element) -> Vec<&Element> {
    let is_rows = |child: &&Element| matches!(child.name.as_str(), "thead" | "tbody" | "tfoot" | "tr");
    let mut groups: Vec<_> = table.elements().filter(is_rows).collect();
    if let Some(index) = groups.iter().position(|group| group.name == "tfoot") {
        let foot = groups.remove(index);
        groups.push(foot);
    }
    groups
}

fn span(cell: &Element, count: usize) -> Result<u8> {
    let span = u8::try_from(count.max(1)).ok().filter(|span| *span <= MAX_SPAN);
    span.ok_or_else(|| Cause::Span.limit(MAX_SPAN.into()).with("line", cell.line))
}
