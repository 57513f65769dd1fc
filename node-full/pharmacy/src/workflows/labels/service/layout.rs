//! Places the symbol and the text on a label. Lengths are in half millimetres, from the top left corner, so that each
//! is a whole number of dots on printers with 8, 12 or 24 dots per millimetre.

use datamatrix::{DataMatrixBuilder, SymbolList, data::EncodationType};
use medproof_basics::code::Code;
use medproof_platform::api::problem::Problem;

/// The dimensions of one kind of label.
pub(super) struct LabelSize {
    pub(super) width: u16,
    pub(super) height: u16,
    /// The side of one module of the symbol.
    pub(super) module: u16,
    /// The font size.
    pub(super) font: u16,
    /// The blank space at the edges and around the symbol. GS1 requires one module.
    margin: u16,
}

/// A pack's label: 60 × 30 mm, with modules of 0.5 mm. The longest lot and serial need 32 × 32 modules.
pub(super) const PACK: LabelSize = LabelSize { width: 120, height: 60, module: 1, font: 5, margin: 4 };

/// The label of a case or pallet: 100 × 50 mm, with modules of 1 mm.
pub(super) const UNIT: LabelSize = LabelSize { width: 200, height: 100, module: 2, font: 8, margin: 8 };

/// A label that is ready to be drawn.
pub(super) struct Label {
    pub(super) size: &'static LabelSize,
    /// The symbol's top left corner.
    pub(super) origin: (u16, u16),
    /// The symbol's rows from the top; true is dark.
    pub(super) modules: Vec<Vec<bool>>,
    pub(super) lines: Vec<TextLine>,
}

/// A line of printable Latin-1 text.
pub(super) struct TextLine {
    pub(super) left: u16,
    pub(super) top: u16,
    pub(super) text: String,
}

impl Label {
    /// Lays out a label: the title at the top, the symbol below it, and beside the symbol its `elements` (pairs of
    /// application identifier and value) and the `details`.
    pub(super) fn new(
        size: &'static LabelSize,
        title: &str,
        elements: &[(&str, &str)],
        details: Vec<String>,
    ) -> Result<Self, Problem> {
        let modules = symbol(elements).ok_or_else(|| Problem::new(Code::RequestLabelCode))?;
        let leading = size.font + size.font / 4;
        let origin = (size.margin, 2 * size.margin + TITLE_LINES * leading);
        let beside = 2 * size.margin + size.module * u16::try_from(modules.len()).unwrap_or_default();
        let place = |left: u16, top: u16, texts: Vec<String>| {
            texts.into_iter().zip(0_u16..).map(move |(text, row)| TextLine { left, top: top + row * leading, text })
        };
        // A character of the monospaced font is 0.6 times as wide as the font size.
        let columns = usize::from((size.width - 2 * size.margin) * 10 / (size.font * 6));
        let readable = elements.iter().map(|(identifier, value)| format!("({identifier}) {value}")).chain(details);
        let title = place(size.margin, size.margin, wrap(title, columns));
        let lines = title.chain(place(beside, origin.1, readable.collect())).collect();
        Ok(Self { size, origin, modules, lines })
    }
}

/// Encodes a square GS1 DataMatrix, which starts with FNC1. The lot is the only variable-length element that is not the
/// last, so it ends with the separator GS, which the GS1 General Specifications allow in place of another FNC1.
fn symbol(elements: &[(&str, &str)]) -> Option<Vec<Vec<bool>>> {
    let end = |identifier: &str| if identifier == "10" { "\u{1d}" } else { "" };
    let data: String = elements.iter().flat_map(|&(identifier, value)| [identifier, value, end(identifier)]).collect();
    // ASCII encodation is the fastest to compute, and gives packs of one lot symbols of nearly the same size.
    let builder = DataMatrixBuilder::new().with_fnc1_start(true).with_encodation_types(EncodationType::Ascii);
    let bitmap =
        builder.with_symbol_list(SymbolList::default().enforce_square()).encode(data.as_bytes()).ok()?.bitmap();
    let mut rows = vec![vec![false; bitmap.width()]; bitmap.height()];
    for (x, y) in bitmap.pixels() {
        *rows.get_mut(y)?.get_mut(x)? = true;
    }
    Some(rows)
}

/// Breaks a title into lines. Returns none if it is too long or has characters that the printers' fonts lack, because
/// part of a name or strength could be taken for another medicine.
fn wrap(title: &str, columns: usize) -> Vec<String> {
    let title = title.replace('\u{3bc}', "\u{b5}");
    let mut lines: Vec<String> = Vec::new();
    for word in title.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.chars().count() + 1 + word.chars().count() <= columns => line.extend([" ", word]),
            _ => lines.push(word.to_owned()),
        }
    }
    let is_printable = |c: char| matches!(c, ' '..='~' | '\u{a1}'..='\u{ff}');
    let fits = |line: &String| line.chars().count() <= columns && line.chars().all(is_printable);
    if lines.len() <= usize::from(TITLE_LINES) && lines.iter().all(fits) { lines } else { Vec::new() }
}

const TITLE_LINES: u16 = 2;
