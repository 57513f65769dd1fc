//! `cargo xtask mobile`: builds the static libraries for Android and iOS and prints their sizes.
//!
//! Static libraries need no platform linker, so they build anywhere.

use crate::{Result, command, paths, setup, table};
use std::fs;
use std::path::PathBuf;

/// The targets built when no arguments are given.
const DEFAULT_TARGETS: &[&str] = &["aarch64-linux-android", "aarch64-apple-ios", "aarch64-apple-ios-sim"];

pub(crate) fn task(targets: &[&str]) -> Result {
    let targets = if targets.is_empty() { DEFAULT_TARGETS } else { targets };
    let rows: Vec<_> = targets.iter().map(|target| build(target)).collect::<Result<_>>()?;
    table::print("Static libraries for phones", &["target", "bytes", "members", "path"], &rows);
    println!("  an application links what it uses of them; for what it gains see `cargo xtask test mobile-size`");
    Ok(())
}

/// Builds the static library for a Rust target and returns its path.
pub(super) fn static_library(target: &str) -> Result<PathBuf> {
    setup::add_target(target)?;
    let mut cargo = setup::cargo_for(target, "rustc");
    cargo.args(["--package", "medproof-mobile", "--lib", "--crate-type", "staticlib", "--profile", "mobile"]);
    command::run(&mut cargo)?;
    Ok(paths::target().join(target).join("mobile/libmedproof_mobile.a"))
}

fn build(target: &str) -> Result<Vec<String>> {
    let library = static_library(target)?;
    let bytes = fs::read(&library)?;
    if !bytes.starts_with(b"!<arch>\n") {
        return Err(format!("{} is no archive", library.display()).into());
    }
    let shown = library.strip_prefix(paths::target()).unwrap_or(&library).display().to_string();
    Ok(vec![target.to_owned(), bytes.len().to_string(), count_archive_files(&bytes).to_string(), shown])
}

/// Counts the files in an `ar` archive. Each file has a 60-byte header with its length in bytes 48 to 57.
fn count_archive_files(archive: &[u8]) -> usize {
    const HEADER_LEN_BYTES: usize = 60;
    let (mut rest, mut count) = (archive.get(8..).unwrap_or_default(), 0);
    while let Some((header, after)) = rest.split_at_checked(HEADER_LEN_BYTES) {
        let length = header.get(48..58).and_then(|digits| std::str::from_utf8(digits).ok());
        let Some(length) = length.and_then(|digits| digits.trim().parse::<usize>().ok()) else { break };
        count += 1;
        rest = after.get(length.next_multiple_of(2)..).unwrap_or_default();
    }
    count
}

#[cfg(test)]
mod tests {
    use super::count_archive_files;

    #[test]
    fn counts_members_of_odd_and_even_length() {
        let header = |length: usize| format!("{:<16}{:<32}{length:<10}`\n", "a.o/", "0");
        let archive = format!("!<arch>\n{}abc\n{}abcd", header(3), header(4));
        assert_eq!(count_archive_files(archive.as_bytes()), 2);
        assert_eq!(count_archive_files(b"!<arch>\n"), 0);
    }
}
