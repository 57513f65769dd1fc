//! What is read; more is refused at once.

/// The longest file, in bytes.
pub const MAX_FILE_BYTES: usize = 32 << 20;

/// The most rows with something in them.
pub const MAX_ROWS: usize = 200_000;

/// What the parts of a workbook may take when they are unpacked, in bytes.
pub(crate) const MAX_UNPACKED_BYTES: u64 = 256 << 20;

/// The most columns.
pub(crate) const MAX_COLUMNS: usize = 256;

/// The longest cell, in bytes.
pub(crate) const MAX_CELL_BYTES: usize = 4 << 10;

/// Maximum number of cells in all sheets, with the empty ones before the last cell of a row.
pub(crate) const MAX_CELLS: usize = 5_000_000;

/// Maximum bytes of text in all cells. Shared and merged text counts for every cell that shows it.
pub(crate) const MAX_TEXT_BYTES: usize = 64 << 20;
