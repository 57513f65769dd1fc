//! Size limits. Files that exceed them are rejected immediately.

/// Maximum file size, in bytes.
pub const MAX_FILE_BYTES: usize = 32 << 20;

/// Maximum number of non-empty rows.
pub const MAX_ROWS: usize = 200_000;

/// Maximum total size of a workbook's uncompressed parts, in bytes.
pub(crate) const MAX_UNPACKED_BYTES: u64 = 256 << 20;

/// Maximum number of columns.
pub(crate) const MAX_COLUMNS: usize = 256;

/// Maximum size of a cell, in bytes.
pub(crate) const MAX_CELL_BYTES: usize = 4 << 10;

/// Maximum number of cells in all sheets, including empty cells that come before the last filled cell of a row.
pub(crate) const MAX_CELLS: usize = 5_000_000;

/// Maximum bytes of text in all cells. Shared and merged text counts for every cell that shows it.
pub(crate) const MAX_TEXT_BYTES: usize = 64 << 20;
