//! Measures the native library that the bindings add to an application, and checks its size limit.

use super::{copy_stripped, library};
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, paths, table};
use std::fs;

/// The maximum size of the stripped host library, in bytes.
const MAX_BYTES: u64 = 1_550_000;

pub(crate) fn stage(_: &mut TestRun) -> Result<StageOutcome> {
    let built = library()?;
    let shipped = copy_stripped(&built, &paths::target().join("mobile/stripped"))?;
    let bytes = fs::metadata(&shipped)?.len();
    let rows = [("as built", fs::metadata(&built)?.len()), ("stripped", bytes)];
    let rows = rows.map(|(form, bytes)| vec![form.to_owned(), bytes.to_string()]);
    table::print("The library for this machine", &["form", "bytes"], &rows);
    if bytes > MAX_BYTES {
        return Err(format!("{bytes} bytes are more than {MAX_BYTES}").into());
    }
    Ok(StageOutcome::Passed)
}
