//! Embeds the web pages in the binary (`cargo xtask install` and `dist`). If `MEDPROOF_WEB` is set, every file in that
//! folder is gzipped and included. Identical files are stored once.

use flate2::{Compression, write::GzEncoder};
use std::{
    collections::BTreeMap,
    env,
    fmt::Write as _,
    fs,
    io::{self, Write as _},
    path::{Path, PathBuf},
};

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-env-changed={FOLDER}");
    let mut files = Vec::new();
    if let Some(folder) = env::var_os(FOLDER) {
        add(&mut files, Path::new(&folder), "")?;
    }
    let out = PathBuf::from(env::var_os("OUT_DIR").ok_or_else(|| io::Error::other("cargo sets OUT_DIR"))?);
    let (mut packed, mut statics, mut list) = (BTreeMap::new(), String::new(), String::new());
    for (name, path) in files {
        let contents = fs::read(path)?;
        let next = packed.len();
        let number = *packed.entry(contents.clone()).or_insert(next);
        if number == next {
            let file = out.join(format!("page-{number}.gz"));
            fs::write(&file, gzip(&contents)?)?;
            writeln!(statics, "static P{number}: &[u8] = include_bytes!({file:?});").map_err(io::Error::other)?;
        }
        writeln!(list, "({name:?}, P{number}),").map_err(io::Error::other)?;
    }
    fs::write(out.join("pages.rs"), format!("{{\n{statics}&[\n{list}]\n}}\n"))
}

/// Collects the non-hidden files under `folder`, sorted by name.
fn add(files: &mut Vec<(String, PathBuf)>, folder: &Path, prefix: &str) -> io::Result<()> {
    println!("cargo::rerun-if-changed={}", folder.display());
    let mut entries = fs::read_dir(folder)?.collect::<io::Result<Vec<_>>>()?;
    entries.sort_by_key(fs::DirEntry::file_name);
    for entry in entries {
        let (path, name) = (entry.path(), format!("{prefix}{}", entry.file_name().to_string_lossy()));
        if entry.file_name().to_string_lossy().starts_with('.') {
            continue;
        }
        if path.is_dir() {
            add(files, &path, &format!("{name}/"))?;
        } else {
            files.push((name, path));
        }
    }
    Ok(())
}

fn gzip(contents: &[u8]) -> io::Result<Vec<u8>> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(contents)?;
    encoder.finish()
}

const FOLDER: &str = "MEDPROOF_WEB";
