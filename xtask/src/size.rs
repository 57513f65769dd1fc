//! Measures the download size of a file.

use crate::{Result, command};
use std::path::Path;

/// Returns the raw, gzip and brotli sizes in bytes.
pub(crate) fn measure(file: &Path) -> Result<[u64; 3]> {
    let sizes = command::stdout(command::program("node").args(["-e", PRINT_SIZES_SCRIPT]).arg(file))?;
    let sizes: Vec<u64> = sizes.lines().filter_map(|line| line.parse().ok()).collect();
    sizes.try_into().map_err(|_| "Node did not print three sizes".into())
}

/// A script that prints the raw, gzip and brotli sizes, one per line.
const PRINT_SIZES_SCRIPT: &str = r"
const { readFileSync } = require('node:fs');
const { gzipSync, brotliCompressSync } = require('node:zlib');
const bytes = readFileSync(process.argv[1]);
for (const form of [bytes, gzipSync(bytes, { level: 9 }), brotliCompressSync(bytes)]) console.log(form.length);
";
