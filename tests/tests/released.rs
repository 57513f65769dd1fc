//! Checks that every public item in a past release of `medproof-core` still exists with the same signature.

use std::{
    collections::{BTreeMap, BTreeSet},
    env, fs,
    path::{Path, PathBuf},
};

#[test]
fn public_names_of_core_are_still_there() {
    let today = names();
    if let Some(folder) = env::var_os("MEDPROOF_RECORD") {
        let lines: Vec<&str> = today.iter().map(String::as_str).collect();
        fs::write(Path::new(&folder).join("core-names.txt"), lines.join("\n") + "\n").expect("written");
    }
    let today = with_former_names(&today);
    let mut releases = 0;
    for release in fs::read_dir("released").expect("releases").map(|entry| entry.expect("an entry").path()) {
        let Ok(released) = fs::read_to_string(release.join("core-names.txt")) else { continue };
        releases += 1;
        assert!(released.lines().count() > 1_000, "{}", release.display());
        let gone = gone(&released, &today);
        assert!(gone.is_empty(), "gone since {}, or changed:\n{}", release.display(), gone.join("\n"));
    }
    assert!(releases > 0, "no release is there");
}

#[test]
fn removed_name_is_reported() {
    let today = names();
    let released = today.iter().map(String::as_str).collect::<Vec<_>>().join("\n");
    let known = [
        "anchor::Anchor::chain_id(&self) -> &Digest",
        "certificate::VoteKind::Prevote",
        "identity::PackId.serial: Serial",
        "log::verify_inclusion(",
        "proof::MAX_KEYS: usize",
        "scan::write::",
        "state::Subtree::",
    ];
    for start in known {
        let left: BTreeSet<String> = today.iter().filter(|name| !name.starts_with(start)).cloned().collect();
        let gone = gone(&released, &left);
        assert!(!gone.is_empty() && gone.iter().all(|name| name.starts_with(start)), "{start}: {gone:?}");
    }
}

/// Returns `names` plus their old spellings, from before the types were renamed. The old type names come from the
/// aliases in `core/src/compat.rs`.
fn with_former_names(names: &BTreeSet<String>) -> BTreeSet<String> {
    let compat = fs::read_to_string("../core/src/compat.rs").expect("the aliases");
    let aliases = compat.lines().filter_map(|line| line.strip_suffix(';')?.rsplit_once("::")?.1.split_once(" as "));
    let aliases: BTreeMap<&str, &str> = aliases.collect();
    let is_separator = |c: char| !c.is_alphanumeric() && c != '_';
    let respell = |part: &str| {
        let word = part.trim_end_matches(is_separator);
        aliases.get(word).map_or(part.to_owned(), |former| part.replacen(word, former, 1))
    };
    names.iter().flat_map(|name| [name.clone(), name.split_inclusive(is_separator).map(respell).collect()]).collect()
}

fn gone<'a>(released: &'a str, today: &BTreeSet<String>) -> Vec<&'a str> {
    released.lines().filter(|name| !today.contains(*name)).collect()
}

/// Returns every public name of core with its public module path. Line-based parsing works because the sources are
/// formatted by `rustfmt`.
fn names() -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for source in sources(Path::new("../core/src")) {
        let text = fs::read_to_string(&source).expect("the source can be read");
        if let Some(module) = module(&source) {
            collect(&text, &module, &mut names);
        }
    }
    names
}

/// Returns the public module path of a file, or `None` if the file is test-only.
fn module(source: &Path) -> Option<String> {
    let below = source.strip_prefix("../core/src").expect("a source").with_extension("");
    let mut parent = fs::read_to_string("../core/src/lib.rs").expect("read");
    let mut folder = PathBuf::from("../core/src");
    let mut found = Vec::new();
    for part in below.iter().filter_map(|part| part.to_str()).filter(|part| !["lib", "mod"].contains(part)) {
        if parent.contains(&format!("#[cfg(test)]\nmod {part};")) || part == "sample" {
            return None;
        }
        if !parent.contains(&format!("pub mod {part};")) {
            return if found.is_empty() { reexported_by(part) } else { Some(found.join("::")) };
        }
        found.push(part.to_owned());
        folder.push(part);
        let files = [folder.join("mod.rs"), folder.with_extension("rs")];
        parent = files.iter().find_map(|file| fs::read_to_string(file).ok()).expect("a module");
    }
    Some(found.join("::"))
}

/// Returns the public module that re-exports a private top-level module, or the crate root if there is none.
fn reexported_by(private: &str) -> Option<String> {
    let offer = format!("\npub use crate::{private}::");
    let offers = |source: &PathBuf| fs::read_to_string(source).is_ok_and(|text| text.contains(&offer));
    sources(Path::new("../core/src")).into_iter().find(offers).map_or(Some(String::new()), |source| module(&source))
}

fn collect(text: &str, module: &str, names: &mut BTreeSet<String>) {
    let (mut owner, mut variant) = (EnclosingItem::None, String::new());
    let mut lines = text.lines();
    while let Some(line) = lines.next() {
        let inner = line.trim_start();
        let depth = line.len() - inner.len();
        if depth == 0 && !line.is_empty() {
            owner = EnclosingItem::of(line);
        }
        if inner.starts_with(['#', '/', '}', ')', '{']) || inner.is_empty() {
            continue;
        }
        let name = match (depth, &owner) {
            (0, _) => public_item(line).map(|item| signature(item, &mut lines)),
            (4, EnclosingItem::Struct(name)) => {
                inner.strip_prefix("pub ").map(|field| format!("{name}.{}", last(field)))
            }
            (4, EnclosingItem::Enum(name)) => {
                variant = format!("{name}::{}", last(inner));
                Some(variant.clone())
            }
            (8, EnclosingItem::Enum(_)) => Some(format!("{variant}.{}", last(inner))),
            (4, EnclosingItem::Trait(name)) => Some(format!("{name}::{}", signature(inner, &mut lines))),
            (4, EnclosingItem::Impl(name)) => {
                public_item(inner).map(|item| format!("{name}::{}", signature(item, &mut lines)))
            }
            _ => None,
        };
        names.extend(name.map(|name| format!("{module}::{name}")));
    }
}

fn last(line: &str) -> &str {
    line.trim_end_matches([',', '{', ' '])
}

/// The item that the following indented lines belong to.
enum EnclosingItem {
    None,
    Struct(String),
    Enum(String),
    Trait(String),
    Impl(String),
}

impl EnclosingItem {
    fn of(line: &str) -> Self {
        let name = |rest: &str| {
            let rest = if rest.starts_with('<') { rest.split_once("> ").map_or(rest, |(_, rest)| rest) } else { rest };
            rest.trim().split(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap_or_default().to_owned()
        };
        let after = |start: &str| line.strip_prefix(start).map(name);
        if !line.ends_with('{') || line.contains(" for ") {
            return Self::None;
        }
        after("pub struct ")
            .map(Self::Struct)
            .or_else(|| after("pub enum ").map(Self::Enum))
            .or_else(|| after("pub trait ").map(Self::Trait))
            .or_else(|| after("impl").map(Self::Impl))
            .unwrap_or(Self::None)
    }
}

/// Returns the item that a `pub` line declares, ignoring `pub use` and `pub mod`.
fn public_item(line: &str) -> Option<&str> {
    line.strip_prefix("pub ").filter(|item| !item.starts_with("use ") && !item.starts_with("mod "))
}

/// Returns an item's signature, without its body or value.
fn signature(first: &str, lines: &mut std::str::Lines<'_>) -> String {
    if let Some((name, _)) = first.strip_prefix("const ").and_then(|rest| rest.split_once(" =")) {
        // Omit the length of arrays that list all variants, because it grows when variants are added.
        return name.split_once("[Self; ").map_or(name.to_owned(), |(name, _)| format!("{name}[Self]"));
    }
    if let Some(rest) = first.strip_prefix("struct ") {
        // Return only the struct's name, because public named fields are listed separately. For a tuple struct with a
        // public field, include that field's type.
        let name = rest.split(['(', '{', ';', ' ']).next().unwrap_or_default();
        let only = rest.split_once("(pub ").map(|(_, kind)| kind.trim_end_matches(");"));
        return only.map_or(name.to_owned(), |kind| format!("{name}.0: {kind}"));
    }
    let mut text = first.to_owned();
    while !text.ends_with(['{', ';', '}']) {
        let Some(line) = lines.next() else { break };
        if !text.ends_with('(') {
            text.push(' ');
        }
        text.push_str(line.trim());
    }
    let words = text.trim_end_matches(['{', ';', '}', ' ']);
    let words = KINDS.iter().fold(words, |words, kind| words.strip_prefix(kind).unwrap_or(words));
    without_parameter_names(&words.replace(", )", ")"))
}

/// Removes the parameter names from a signature.
fn without_parameter_names(signature: &str) -> String {
    let Some((name, parameters)) = signature.split_once('(') else { return signature.to_owned() };
    let mut stripped = String::new();
    for part in parameters.split_inclusive([',', '(']) {
        let kind =
            part.split_once(": ").filter(|(name, _)| name.chars().all(|c| c.is_alphanumeric() || " _".contains(c)));
        stripped.push_str(&kind.map_or(part.to_owned(), |(name, kind)| {
            let space = if name.starts_with(' ') { " " } else { "" };
            format!("{space}{}", kind)
        }));
    }
    format!("{name}({stripped}")
}

const KINDS: [&str; 7] = ["const ", "unsafe ", "async ", "fn ", "enum ", "trait ", "type "];

fn sources(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).expect("core's sources").map(|entry| entry.expect("an entry").path());
    entries.flat_map(|path| if path.is_dir() { sources(&path) } else { vec![path] }).collect()
}
