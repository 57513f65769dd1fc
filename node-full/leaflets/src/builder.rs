//! Assembly of a compact document: white space collapses, neighbouring text merges, and empty paragraphs vanish.

use crate::error::{Cause, Result};
use medproof_core::leaflet::{Document, MAX_DEPTH, MAX_FILE_BYTES, MAX_NODES, MAX_TEXT_BYTES, Node, NodeKind};
use std::mem;

/// A document under construction. It enforces the size limits while it grows.
#[derive(Default)]
pub(crate) struct Builder {
    /// The finished children of the innermost open container.
    blocks: Vec<Node>,
    paragraph: Vec<Node>,
    gap: Gap,
    node_count: usize,
    text_bytes: usize,
}

/// A separator that is written only if more content follows in the paragraph. The greatest of several wins.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Gap {
    #[default]
    None,
    NoBreakSpace,
    Space,
    Break,
}

/// The blocks that precede an open container.
#[must_use]
pub(crate) struct Outer(Vec<Node>);

impl Builder {
    /// Appends readable text inside `marks`, which are inline kinds from the outermost to the innermost.
    pub(crate) fn text(&mut self, text: &str, marks: &[NodeKind]) -> Result {
        let mut rest = text;
        while let Some(first) = rest.chars().next() {
            let is_end = |(index, c): &(usize, char)| c.is_whitespace() || index + c.len_utf8() > MAX_TEXT_BYTES;
            let end = rest.char_indices().find(is_end).map_or(rest.len(), |(index, _)| index);
            let (word, tail) = rest.split_at(end.max(first.len_utf8()));
            match first {
                '\u{a0}' | '\u{2007}' | '\u{202f}' => self.gap(Gap::NoBreakSpace),
                _ if first.is_whitespace() => self.gap(Gap::Space),
                _ => self.inline(Node::text(word), marks)?,
            }
            rest = tail;
        }
        Ok(())
    }

    pub(crate) fn gap(&mut self, gap: Gap) {
        self.gap = self.gap.max(gap);
    }

    /// Appends a word or picture, reusing the marks that it shares with its predecessor.
    pub(crate) fn inline(&mut self, leaf: Node, marks: &[NodeKind]) -> Result {
        let gap = match mem::take(&mut self.gap) {
            _ if self.paragraph.is_empty() => None,
            Gap::None => None,
            Gap::NoBreakSpace => Some(Node::text("\u{a0}")),
            Gap::Space => Some(Node::text(" ")),
            Gap::Break => Some(Node::new(NodeKind::Break, Vec::new())),
        };
        self.text_bytes += leaf.text.len();
        self.node_count += append(&mut self.paragraph, gap, leaf, marks);
        self.check_size()
    }

    pub(crate) fn end_paragraph(&mut self) {
        if !self.paragraph.is_empty() {
            self.node_count += 1;
            self.blocks.push(Node::new(NodeKind::Paragraph, mem::take(&mut self.paragraph)));
        }
    }

    /// Starts to collect a container's children.
    pub(crate) fn open(&mut self) -> Outer {
        self.end_paragraph();
        Outer(mem::take(&mut self.blocks))
    }

    /// Returns the nodes added since the matching [`Self::open`].
    pub(crate) fn close(&mut self, outer: Outer) -> Vec<Node> {
        self.end_paragraph();
        mem::replace(&mut self.blocks, outer.0)
    }

    /// Closes a container and appends it, unless it is empty. Empty rows and cells stay, because they align others.
    pub(crate) fn close_as(&mut self, outer: Outer, kind: NodeKind) -> Result {
        let children = self.close(outer);
        if children.is_empty() && !matches!(kind, NodeKind::Row | NodeKind::Cell) {
            return Ok(());
        }
        self.push(Node::new(kind, children))
    }

    /// Closes a container and appends its children, with paragraphs turned into headings.
    pub(crate) fn close_as_heading(&mut self, outer: Outer, level: u8) {
        let mut blocks = self.close(outer);
        for block in blocks.iter_mut().filter(|block| block.kind == NodeKind::Paragraph) {
            (block.kind, block.level) = (NodeKind::Heading, level.clamp(1, 6));
        }
        self.blocks.extend(blocks);
    }

    /// Closes a container and appends its children, with each run of items wrapped in a list.
    pub(crate) fn close_as_list(&mut self, outer: Outer) -> Result {
        let mut items: Vec<Node> = Vec::new();
        for block in self.close(outer) {
            match (block.kind, items.last_mut()) {
                (NodeKind::Item, _) => items.push(block),
                // Editors write a sublist after its item instead of inside it.
                (NodeKind::List, Some(item)) => item.children.push(block),
                _ => {
                    self.push_list(mem::take(&mut items))?;
                    self.blocks.push(block);
                }
            }
        }
        self.push_list(items)
    }

    /// Appends a container whose children came from [`Self::close`].
    pub(crate) fn push(&mut self, container: Node) -> Result {
        self.node_count += 1;
        self.text_bytes += container.text.len();
        self.blocks.push(container);
        self.check_size()
    }

    pub(crate) fn finish(mut self) -> Result<Document> {
        self.end_paragraph();
        self.check_size()?;
        if self.text_bytes == 0 {
            return Err(Cause::Empty.into());
        }
        if depth(&self.blocks) > MAX_DEPTH {
            return Err(Cause::Depth.limit(MAX_DEPTH));
        }
        // The encoded size is the only limit that has not been checked yet.
        Document::new(self.blocks).map_err(|_| Cause::Length.limit(MAX_FILE_BYTES))
    }

    fn push_list(&mut self, items: Vec<Node>) -> Result {
        if items.is_empty() { Ok(()) } else { self.push(Node::new(NodeKind::List, items)) }
    }

    fn check_size(&self) -> Result {
        if self.node_count > MAX_NODES {
            return Err(Cause::Elements.limit(MAX_NODES));
        }
        if self.text_bytes > MAX_FILE_BYTES {
            return Err(Cause::Length.limit(MAX_FILE_BYTES));
        }
        Ok(())
    }
}

/// Appends a gap and a marked leaf. Returns the number of new nodes.
fn append(nodes: &mut Vec<Node>, gap: Option<Node>, leaf: Node, marks: &[NodeKind]) -> usize {
    if let (Some(last), Some((mark, inner))) = (nodes.last_mut(), marks.split_first())
        && last.kind == *mark
    {
        return append(&mut last.children, gap, leaf, inner);
    }
    let len_before = nodes.len();
    let marked = marks.iter().rfold(leaf, |child, mark| Node::new(*mark, vec![child]));
    for node in gap.into_iter().chain([marked]) {
        match nodes.last_mut().filter(|last| last.kind == NodeKind::Text && node.kind == NodeKind::Text) {
            Some(last) if last.text.len() + node.text.len() <= MAX_TEXT_BYTES => last.text.push_str(&node.text),
            _ => nodes.push(node),
        }
    }
    nodes.len() - len_before + marks.len()
}

fn depth(nodes: &[Node]) -> usize {
    nodes.iter().map(|node| 1 + depth(&node.children)).max().unwrap_or(0)
}
