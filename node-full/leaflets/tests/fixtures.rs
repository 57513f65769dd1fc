//! Small sources, and a compact notation for the result.

use medproof_core::leaflet::{Node, NodeKind};
use medproof_leaflets::convert;

pub(crate) fn epi(xhtml: &str) -> String {
    format!("<Composition><section><text><div>{xhtml}</div></text></section></Composition>")
}

pub(crate) fn spl(section: &str) -> String {
    let body = format!("<structuredBody><component><section>{section}</section></component></structuredBody>");
    format!("<document><component>{body}</component></document>")
}

pub(crate) fn outline(source: impl AsRef<[u8]>) -> String {
    notation(convert(source.as_ref(), &[]).unwrap().document.blocks())
}

pub(crate) fn notation(nodes: &[Node]) -> String {
    let write = |node: &Node| {
        let name = match node.kind {
            NodeKind::Text => return node.text.clone(),
            NodeKind::Picture => return format!("{}({})", node.file.map_or("missing", |_| "picture"), node.text),
            NodeKind::Paragraph => "p".into(),
            NodeKind::Heading => format!("h{}", node.level),
            kind if (node.columns, node.rows) != (1, 1) => format!("{}{}x{}", kind.name(), node.columns, node.rows),
            kind => kind.name().to_owned() + &node.text,
        };
        format!("<{name} {}>", notation(&node.children))
    };
    nodes.iter().map(write).collect()
}
