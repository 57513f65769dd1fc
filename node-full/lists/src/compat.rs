//! Deprecated names from earlier releases. New code must not use them.

pub use crate::CellValue as Value;
pub use crate::ListError as Fault;
pub use crate::ListFileFormat as Format;
pub use crate::ListReadOptions as Options;
pub use crate::ParsedList as List;
