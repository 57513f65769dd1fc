//! Limits the memory used by a parsed table, which can be far larger than the file it is read from.

use crate::{
    error::{Code, ListError, Result},
    limits::{MAX_CELLS, MAX_TEXT_BYTES},
};

/// The number of cells and text bytes that have been read from a file so far.
#[derive(Default)]
pub(crate) struct TableSizeBudget {
    cells: usize,
    text_bytes: usize,
}

impl TableSizeBudget {
    /// Counts more cells and text, and rejects the file once it exceeds a limit.
    pub(crate) fn charge(&mut self, cells: usize, text_bytes: usize) -> Result {
        self.cells += cells;
        self.text_bytes += text_bytes;
        require(self.cells, MAX_CELLS)?;
        if self.text_bytes > MAX_TEXT_BYTES {
            return Err(ListError::new(Code::Large).with("most", MAX_TEXT_BYTES >> 20));
        }
        Ok(())
    }
}

/// Rejects the file if `count` exceeds `max`.
pub(crate) fn require(count: usize, max: usize) -> Result {
    if count > max { Err(ListError::new(Code::Complex).with("most", max)) } else { Ok(()) }
}
