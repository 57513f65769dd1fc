//! The text of a leaflet, as a tree that cannot hold scripts, links or styles.
//!
//! ```text
//! document = prelude(16) ‖ nodes
//! nodes    = node … ‖ 0
//! node     = kind u8 ‖ the kind's fields ‖ nodes, if the kind has children
//! ```

use super::MAX_FILE_BYTES;
use crate::{
    encoding::{DecodeError, DecodeField, Message, MessageType, Reader, WireFormat, is_text, put_bytes16},
    hash::Digest,
};
use alloc::{string::String, vec::Vec};

/// A well-formed leaflet text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Document {
    blocks: Vec<Node>,
    pictures: Vec<Digest>,
}

/// An element of a document. Fields that its kind does not use keep the values of [`Node::new`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new format version")]
pub struct Node {
    /// The kind, which determines the allowed fields and children.
    pub kind: NodeKind,
    /// The text, a picture's description, or a list item's marker. It has no control characters.
    pub text: String,
    /// A heading's level, from 1 to 6.
    pub level: u8,
    /// The number of columns that a cell spans.
    pub columns: u8,
    /// The number of rows that a cell spans.
    pub rows: u8,
    /// The SHA-256 hash of a picture's file, or `None` if the source lacked the file.
    pub file: Option<Digest>,
    /// The children, in reading order.
    pub children: Vec<Node>,
}

/// The kind of a [`Node`]. The first five are *blocks*, and those from `Text` on are *inline*.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
#[expect(clippy::exhaustive_enums, reason = "a renderer must handle every kind")]
pub enum NodeKind {
    /// A heading with a level and inline children.
    Heading = 1,
    /// A paragraph with inline children.
    Paragraph,
    /// A list of items.
    List,
    /// A table of rows.
    Table,
    /// Blocks in a frame, such as a boxed warning.
    Box,
    /// A list item with blocks. Its text is its marker, such as `2.`; an empty marker is a bullet.
    Item,
    /// A table row of cells.
    Row,
    /// A table cell with blocks.
    Cell,
    /// A table's header cell with blocks.
    HeaderCell,
    /// Text.
    Text,
    /// A line break.
    Break,
    /// A picture with a description.
    Picture,
    /// Inline children in bold.
    Bold,
    /// Inline children in italics.
    Italic,
    /// Underlined inline children.
    Underline,
    /// Inline children as a subscript.
    Subscript,
    /// Inline children as a superscript.
    Superscript,
}

/// Maximum nesting of nodes. A top-level block has depth 1.
pub const MAX_DEPTH: usize = 32;
/// Maximum number of nodes in a document.
pub const MAX_NODES: usize = 100_000;
/// Maximum number of different picture files in a document.
pub const MAX_PICTURES: usize = 100;
/// Maximum number of columns or rows that a cell spans.
pub const MAX_SPAN: u8 = 100;
/// Maximum length of one node's text.
pub const MAX_TEXT_BYTES: usize = 65_535;

impl Document {
    /// Creates a document. Fails if it is empty, exceeds a limit, or has a node that its encoding cannot hold.
    pub fn new(blocks: Vec<Node>) -> Result<Self, DecodeError> {
        let unchecked = Self { blocks, pictures: Vec::new() };
        let bytes = unchecked.to_bytes();
        if bytes.len() > MAX_FILE_BYTES {
            return Err(DecodeError::Bounds);
        }
        let decoded = Self::from_bytes(&bytes)?;
        if decoded.blocks == unchecked.blocks { Ok(decoded) } else { Err(DecodeError::Value) }
    }

    /// Returns the top-level blocks.
    pub fn blocks(&self) -> &[Node] {
        &self.blocks
    }

    /// Returns the hashes of the picture files, each once, in reading order.
    pub fn pictures(&self) -> &[Digest] {
        &self.pictures
    }
}

impl Node {
    /// Creates a node with children.
    pub const fn new(kind: NodeKind, children: Vec<Self>) -> Self {
        Self { kind, text: String::new(), level: 0, columns: 1, rows: 1, file: None, children }
    }

    /// Creates a text node.
    pub fn text(text: &str) -> Self {
        Self { text: text.into(), ..Self::new(NodeKind::Text, Vec::new()) }
    }
}

impl NodeKind {
    /// Returns the name that the bindings use.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Heading => "heading",
            Self::Paragraph => "paragraph",
            Self::List => "list",
            Self::Table => "table",
            Self::Box => "box",
            Self::Item => "item",
            Self::Row => "row",
            Self::Cell => "cell",
            Self::HeaderCell => "header-cell",
            Self::Text => "text",
            Self::Break => "break",
            Self::Picture => "picture",
            Self::Bold => "bold",
            Self::Italic => "italic",
            Self::Underline => "underline",
            Self::Subscript => "subscript",
            Self::Superscript => "superscript",
        }
    }

    /// Returns the kinds that a child may have.
    pub const fn child_kinds(self) -> &'static [Self] {
        use NodeKind::*;
        match self {
            Box | Item | Cell | HeaderCell => &[Heading, Paragraph, List, Table, Box],
            List => &[Item],
            Table => &[Row],
            Row => &[Cell, HeaderCell],
            Text | Break | Picture => &[],
            Heading | Paragraph | Bold | Italic | Underline | Subscript | Superscript => {
                &[Text, Break, Picture, Bold, Italic, Underline, Subscript, Superscript]
            }
        }
    }
}

impl WireFormat for Document {
    fn put(&self, out: &mut Vec<u8>) {
        put_nodes(&self.blocks, out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let mut decoder = Decoder { reader, node_count: 0, pictures: Vec::new() };
        let (blocks, pictures) = (decoder.children(NodeKind::Box, 1), decoder.pictures);
        reader.require(!blocks.is_empty(), DecodeError::Bounds);
        reader.check(Self { blocks, pictures })
    }
}

impl Message for Document {
    const TYPE: MessageType = MessageType::LeafletDocument;
}

fn put_nodes(nodes: &[Node], out: &mut Vec<u8>) {
    for node in nodes {
        out.push(node.kind as u8);
        match node.kind {
            NodeKind::Heading => out.push(node.level),
            NodeKind::Cell | NodeKind::HeaderCell => out.extend([node.columns, node.rows]),
            NodeKind::Text | NodeKind::Item => put_bytes16(out, node.text.as_bytes()),
            NodeKind::Picture => {
                put_bytes16(out, node.text.as_bytes());
                put_file(node.file.as_ref(), out);
            }
            _ => {}
        }
        if !node.kind.child_kinds().is_empty() {
            put_nodes(&node.children, out);
        }
    }
    out.push(0);
}

/// Appends a flag, followed by the file's hash if there is one.
pub(super) fn put_file(file: Option<&Digest>, out: &mut Vec<u8>) {
    out.push(u8::from(file.is_some()));
    if let Some(file) = file {
        file.put(out);
    }
}

pub(super) fn read_file(reader: &mut Reader<'_>) -> Option<Digest> {
    reader.bit().then(|| Digest::read(reader))
}

struct Decoder<'r, 'a> {
    reader: &'r mut Reader<'a>,
    node_count: usize,
    pictures: Vec<Digest>,
}

impl Decoder<'_, '_> {
    /// Reads nodes up to the closing 0. After an error the reader returns only zeros, which ends the recursion.
    fn children(&mut self, parent: NodeKind, depth: usize) -> Vec<Node> {
        let mut nodes = Vec::new();
        while let number @ 1.. = self.reader.number(1) as u8 {
            self.node_count += 1;
            self.reader.require(depth <= MAX_DEPTH && self.node_count <= MAX_NODES, DecodeError::Bounds);
            match parent.child_kinds().iter().find(|kind| **kind as u8 == number) {
                Some(kind) => nodes.push(self.node(*kind, depth)),
                None => self.reader.fail(DecodeError::Value),
            }
        }
        nodes
    }

    fn node(&mut self, kind: NodeKind, depth: usize) -> Node {
        let mut node = Node::new(kind, Vec::new());
        match kind {
            NodeKind::Heading => node.level = self.positive(6),
            NodeKind::Cell | NodeKind::HeaderCell => {
                (node.columns, node.rows) = (self.positive(MAX_SPAN), self.positive(MAX_SPAN));
            }
            NodeKind::Text | NodeKind::Item | NodeKind::Picture => node.text = self.text(),
            _ => {}
        }
        if kind == NodeKind::Picture {
            node.file = self.picture_file();
        }
        if !kind.child_kinds().is_empty() {
            node.children = self.children(kind, depth + 1);
        }
        node
    }

    fn positive(&mut self, max: u8) -> u8 {
        self.reader.count(1, 1, max.into(), 0) as u8
    }

    fn text(&mut self) -> String {
        let text = core::str::from_utf8(self.reader.vector(2, 0, MAX_TEXT_BYTES)).ok().filter(|text| is_text(text));
        self.reader.require(text.is_some(), DecodeError::Text);
        text.unwrap_or_default().into()
    }

    fn picture_file(&mut self) -> Option<Digest> {
        let file = read_file(self.reader)?;
        if !self.pictures.contains(&file) {
            self.pictures.push(file);
        }
        self.reader.require(self.pictures.len() <= MAX_PICTURES, DecodeError::Bounds);
        Some(file)
    }
}
