//! Paging of lists by offset.

use super::{invalid, problem::Problem};

/// The part of a list that a request asks for.
#[derive(Clone, Copy, Debug)]
pub struct Page {
    offset: usize,
    len: usize,
}

impl Page {
    /// The page that a request without parameters gets.
    pub const FIRST: Self = Self { offset: 0, len: 1_000 };

    /// The page with every entry, for work inside the node.
    pub const ALL: Self = Self { offset: 0, len: usize::MAX };

    /// Checks the parameters `offset` and `most`.
    pub fn new(offset: Option<usize>, most: Option<usize>) -> Result<Self, Problem> {
        let len = most.unwrap_or(Self::FIRST.len);
        if len > MAX_LEN {
            return Err(invalid::parameter("most").because("invalid.page-size").with("expected", MAX_LEN));
        }
        Ok(Self { offset: offset.unwrap_or(0), len })
    }

    /// Returns the number of entries before this page.
    pub const fn start(self) -> usize {
        self.offset
    }

    /// Returns the number of entries on this page and before it.
    pub const fn end(self) -> usize {
        self.offset.saturating_add(self.len)
    }

    /// Returns this page of `list`.
    pub fn of<T>(self, list: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
        list.into_iter().skip(self.offset).take(self.len)
    }
}

/// Checks the parameter `most` of a list that is paged with `before` and `next`. The default is 20.
pub fn cursor_page_len(most: Option<usize>) -> Result<usize, Problem> {
    match most.unwrap_or(20) {
        0 => Err(invalid::value("most", "0", "invalid.value")),
        len @ 1..=MAX_CURSOR_LEN => Ok(len),
        _ => Err(invalid::parameter("most").because("invalid.page-size").with("expected", MAX_CURSOR_LEN)),
    }
}

const MAX_CURSOR_LEN: usize = 100;

const MAX_LEN: usize = 10_000;
