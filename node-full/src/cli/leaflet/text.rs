//! Renders a leaflet for a terminal.

use super::super::output::Printer;
use medproof_basics::text::printable_name;
use medproof_server::leaflets::types::LeafletElement;

/// Returns the lines of `blocks`. A superscript becomes `^(9)`, so that 10⁹ cannot be read as 109.
pub(super) fn render(output: &Printer, blocks: &[LeafletElement]) -> Vec<String> {
    blocks.iter().flat_map(|block| render_block(output, block)).collect()
}

fn render_block(output: &Printer, block: &LeafletElement) -> Vec<String> {
    let children = &block.children;
    match block.kind.as_str() {
        "heading" => {
            vec![
                String::new(),
                format!("{} {}", "#".repeat(block.level.into()), inline(output, children).replace('\n', " ")),
            ]
        }
        "paragraph" => inline(output, children).lines().map(String::from).collect(),
        "table" => table(output, children),
        "box" => render(output, children).iter().map(|line| format!("> {line}")).collect(),
        "item" => {
            let marker = if block.text.is_empty() { "•".to_owned() } else { printable_name(&block.text) };
            format!("{marker} {}", render(output, children).join("\n  ")).lines().map(String::from).collect()
        }
        _ => render(output, children),
    }
}

/// Renders one line for each row. `←` and `↑` fill the places that a merged cell covers, so that columns still match.
fn table(output: &Printer, rows: &[LeafletElement]) -> Vec<String> {
    // For each column, the first row that is not covered from above.
    let mut free_from: Vec<usize> = Vec::new();
    let mut lines = Vec::new();
    for (number, row) in rows.iter().enumerate() {
        let (mut cells, mut texts) = (row.children.iter(), Vec::new());
        loop {
            let column = texts.len();
            if free_from.get(column).is_some_and(|free| *free > number) {
                texts.push("↑".to_owned());
                continue;
            }
            let Some(cell) = cells.next() else { break };
            texts.push(render(output, &cell.children).join(" / "));
            texts.resize(column + usize::from(cell.columns), "←".to_owned());
            free_from.resize(free_from.len().max(texts.len()), 0);
            free_from
                .iter_mut()
                .take(texts.len())
                .skip(column)
                .for_each(|free| *free = number + usize::from(cell.rows));
        }
        lines.push(format!("| {} |", texts.join(" | ")));
    }
    lines
}

fn inline(output: &Printer, nodes: &[LeafletElement]) -> String {
    let text = |node: &LeafletElement| match node.kind.as_str() {
        "text" => printable_name(&node.text),
        "break" => "\n".to_owned(),
        "superscript" => format!("^({})", inline(output, &node.children)),
        "subscript" => format!("_({})", inline(output, &node.children)),
        "picture" => {
            let key = if node.file.is_some() { "leaflet.picture" } else { "leaflet.picture-missing" };
            output.phrase(key, &[("name", &printable_name(&node.text))])
        }
        _ => inline(output, &node.children),
    };
    nodes.iter().map(text).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use medproof_basics::messages::Language;
    use medproof_core::{
        leaflet::{Node, NodeKind},
        plain::LeafletNode,
    };

    #[test]
    fn merged_cells_and_superscripts_keep_their_meaning() {
        let cell = |inline| Node::new(NodeKind::Cell, vec![Node::new(NodeKind::Paragraph, inline)]);
        let text = |text| cell(vec![Node::text(text)]);
        let power = cell(vec![Node::text("10"), Node::new(NodeKind::Superscript, vec![Node::text("9")])]);
        let rows =
            [vec![Node { rows: 2, ..text("Adults") }, Node { columns: 2, ..text("Dose") }], vec![power, text("2")]];
        let table = Node::new(NodeKind::Table, rows.map(|cells| Node::new(NodeKind::Row, cells)).to_vec());
        let lines = render(&Printer::new(false, Language::English), &[LeafletNode::from(&table).into()]);
        assert_eq!(lines, ["| Adults | Dose | ← |", "| ↑ | 10^(9) | 2 |"]);
    }
}
