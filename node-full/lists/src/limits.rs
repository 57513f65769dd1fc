//! Size limits. Files that exceed them are rejected immediately.

/// Maximum file size, in bytes.
pub const MAX_FILE_BYTES: usize = 32 << 20;

/// Maximum number of non-empty rows.
pub const MAX_ROWS: usize = 200_000;

/// Maximum file size of a catalogue, in bytes.
pub const MAX_CATALOGUE_BYTES: usize = 96 << 20;

/// Maximum number of rows below a catalogue's headings.
pub const MAX_CATALOGUE_ROWS: usize = 300_000;

/// Maximum number of columns.
pub(crate) const MAX_COLUMNS: usize = 256;

/// Maximum size of a cell, in bytes.
pub(crate) const MAX_CELL_BYTES: usize = 4 << 10;

/// Maximum size of the name of a sheet or style, in bytes.
pub(crate) const MAX_NAME_BYTES: usize = 512;

/// Maximum number of lines in a text file or rows in a sheet, including empty ones. A spreadsheet has 1,048,576 rows.
pub(crate) const MAX_LINES: usize = 2_000_000;

/// Maximum number of cells in a row, including empty ones. It is the width of a spreadsheet.
pub(crate) const MAX_SHEET_COLUMNS: usize = 16_384;

/// Maximum number of non-empty rows in all sheets together.
pub(crate) const MAX_WORKBOOK_ROWS: usize = 1_000_000;

/// The limits that depend on the kind of list.
#[derive(Clone, Copy)]
pub(crate) struct TableLimits {
    pub(crate) file_bytes: usize,
    /// Maximum number of non-empty rows, including titles and headings.
    pub(crate) rows: usize,
    /// Maximum total size of a workbook's uncompressed parts.
    pub(crate) unpacked_bytes: u64,
    /// Maximum number of cells in all sheets, including empty cells that come before the last filled cell of a row.
    pub(crate) cells: usize,
    /// Maximum text in all cells. Shared and merged text counts for every cell that shows it.
    pub(crate) text_bytes: usize,
}

impl TableLimits {
    /// The limits of a list of medicines, lots or packs.
    pub(crate) const LIST: Self = Self {
        file_bytes: MAX_FILE_BYTES,
        rows: MAX_ROWS,
        unpacked_bytes: 256 << 20,
        cells: 5_000_000,
        text_bytes: 64 << 20,
    };

    /// The limits of a catalogue, with room for 25 columns and for titles above the headings.
    pub(crate) const CATALOGUE: Self = Self {
        file_bytes: MAX_CATALOGUE_BYTES,
        rows: MAX_CATALOGUE_ROWS + 30,
        unpacked_bytes: 512 << 20,
        cells: 7_600_000,
        text_bytes: 128 << 20,
    };

    /// The limits of a month's uploaded trace codes, with room for 400,000 rows of 19 columns.
    pub(crate) const UPLOADED: Self = Self { rows: MAX_WORKBOOK_ROWS, ..Self::CATALOGUE };
}
