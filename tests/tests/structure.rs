//! Architecture rules that the compiler cannot check. Code must match on an error's type, not on its text. Modules and
//! layers must have no dependency cycles.

#![allow(clippy::expect_used, clippy::indexing_slicing, reason = "tests")]

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::{Path, PathBuf},
};

/// The files that define the text of each error code.
const CODE_TABLE_FILES: [&str; 4] =
    ["basics/src/code.rs", "rules/src/refusal.rs", "lists/src/error.rs", "epcis/src/mapping/intent.rs"];

/// String literals that look like error codes but are not: a file name, and the cause given in an error of the `lists`
/// crate.
const EXCEPTIONS: [(&str, &str); 2] =
    [("platform/src/auth/service/token/mod.rs", "token.key"), ("lists/src/scan.rs", "scan.unreadable")];

#[test]
fn code_texts_appear_only_in_their_tables() {
    let node = Path::new("../node-full");
    let mut texts = BTreeSet::new();
    for table in CODE_TABLE_FILES {
        let text = fs::read_to_string(node.join(table)).expect("a table");
        texts.extend(text.lines().filter_map(|row| Some(row.split_once(" = \"")?.1.split_once('"')?.0.to_owned())));
    }
    assert!(texts.len() > 250, "{}", texts.len());
    // Matching on a code's prefix is not allowed either.
    let prefixes: Vec<String> = texts.iter().filter_map(|text| Some(format!("{}.", text.split_once('.')?.0))).collect();
    texts.extend(prefixes);
    let mut found = Vec::new();
    let crates = [
        "",
        "basics",
        "consensus",
        "contracts",
        "demo",
        "epcis",
        "interop",
        "leaflets",
        "ledger",
        "lists",
        "pharmacy",
        "platform",
        "records",
        "recovery",
        "rules",
        "server",
        "store",
    ];
    for folder in crates {
        for file in sources(&node.join(folder).join("src")) {
            let name = file.strip_prefix(node).expect("a source").display().to_string();
            let product = production_code(&file);
            let literals = product.split('"').skip(1).step_by(2).filter(|literal| texts.contains(*literal));
            let wrong = literals.filter(|literal| !EXCEPTIONS.contains(&(&name, literal)));
            found.extend(
                wrong.filter(|_| !CODE_TABLE_FILES.contains(&&*name)).map(|literal| format!("{name}: {literal}")),
            );
        }
    }
    assert!(found.is_empty(), "use the enum in place of its text:\n{}", found.join("\n"));
}

#[test]
fn modules_have_no_dependency_cycles() {
    // One cycle is allowed: `facts` uses the key type from `proof`, and `proof` needs `facts` to work out the required
    // leaves when it expands a QR proof.
    assert_eq!(cycle(dependencies(Path::new("../core/src"), 1)), ["facts", "proof"]);
    for (folder, depth) in [("basics", 1), ("ledger", 1), ("platform", 1), ("pharmacy", 2), ("interop", 1)] {
        let needs = dependencies(&Path::new(NODE).join(folder).join("src"), depth);
        assert!(needs.len() >= 5, "{folder}: {needs:?}");
        assert_eq!(cycle(needs.clone()), [""; 0], "{folder}: {needs:#?}");
    }
}

#[test]
fn a_cycle_is_told_from_the_modules_around_it() {
    let edges = [("orders", "stock"), ("stock", "recalls"), ("recalls", "stock"), ("recalls", "audit")];
    let mut needs = BTreeMap::<String, BTreeSet<String>>::new();
    for (from, to) in edges {
        needs.entry(from.into()).or_default().insert(to.into());
    }
    assert_eq!(cycle(needs), ["recalls", "stock"]);
}

#[test]
fn no_layer_of_the_pharmacy_uses_a_higher_one() {
    let level = |name: &String| ["domain", "workflows", "automation", "queries"].iter().position(|layer| layer == name);
    let needs = dependencies(&Path::new(NODE).join("pharmacy/src"), 1);
    assert!(needs["queries"].contains("domain"), "{needs:?}");
    for (layer, needed) in &needs {
        assert!(needed.iter().all(|other| level(other) < level(layer)), "{layer} uses {needed:?}");
    }
}

#[test]
fn the_pharmacy_knows_no_http() {
    for file in sources(&Path::new(NODE).join("pharmacy/src")) {
        let source = production_code(&file);
        let found = ["axum", "http::", "StatusCode", ".status()"].into_iter().find(|name| source.contains(name));
        assert_eq!(found, None, "{}", file.display());
    }
}

#[test]
fn only_the_table_layer_reads_and_writes_raw_rows() {
    let mut found = Vec::new();
    for folder in ["demo", "interop", "pharmacy", "platform", "records", "server"] {
        for file in sources(&Path::new(NODE).join(folder).join("src")) {
            let names = raw_row_access(&production_code(&file));
            // `Projected` is a source of rows, and passes reads on to the table layer.
            let names =
                names.into_iter().filter(|name| !(file.ends_with("projection.rs") && name.starts_with(".raw_")));
            found.extend(names.map(|name| format!("{}: {name}", file.display())));
        }
    }
    assert!(found.is_empty(), "use a `Table`:\n{}", found.join("\n"));
}

#[test]
fn raw_row_access_is_detected_and_tables_are_not() {
    assert_eq!(raw_row_access("self.rows\n    .under(TABLE, &prefix, &prefix, 1)?"), [".under(TABLE"]);
    assert_eq!(raw_row_access(r#"node.ledger().get("alert", id)"#), [".get(\"alert\""]);
    assert_eq!(raw_row_access("store.put(vec![RowChange { table, key, value }])"), ["RowChange{", ".put(vec!"]);
    assert_eq!(raw_row_access("view.raw_value(name, key)"), [".raw_value("]);
    assert!(raw_row_access(r#"ALERTS.get(tx, &id); rows.get(0); details.get("item"); map.get(KEY)"#).is_empty());
}

/// Checks the layering inside the server crate. Cargo already enforces the layering between crates.
#[test]
fn no_server_layer_uses_a_higher_one() {
    let mut wrong = Vec::new();
    for file in sources(Path::new(SERVER)) {
        let module = module(Path::new(SERVER), &file);
        for path in referenced_paths(&production_code(&file), &module) {
            if layer(&path) > layer(&module) && !module.is_empty() {
                wrong.push(format!("{} uses {}", module.join("::"), path.join("::")));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn http_code_neither_reads_the_store_nor_builds_actions() {
    let mut files = sources(Path::new(SERVER));
    files.retain(|file| layer(&module(Path::new(SERVER), file)) == ServerLayer::Http);
    assert!(files.len() > 40, "{}", files.len());
    let mut found = Vec::new();
    for file in files {
        found.extend(
            ledger_access(&production_code(&file)).into_iter().map(|name| format!("{}: {name}", file.display())),
        );
    }
    assert!(found.is_empty(), "move this into a service:\n{}", found.join("\n"));
}

#[test]
fn ledger_access_is_detected_and_similar_names_are_not() {
    assert_eq!(ledger_access("let view = app.node\n    .view();"), [".view()"]);
    assert_eq!(ledger_access("use medproof_store::StoreView as Snapshot;"), ["medproof_store", "StoreView"]);
    assert_eq!(ledger_access("Index::new(&snapshot)"), ["Index"]);
    assert_eq!(ledger_access("send(Act::LotRelease(lot))"), ["Act"]);
    assert!(ledger_access("HeaderView, LeafIndex(0), IndexField::EventId, Acted::Waiting, view(&plan)").is_empty());
}

#[test]
fn referenced_paths_are_found_in_any_syntax() {
    let source = "use super::{self as chain, super::{http::{gate::{Gate, self}, body as b}, *}};
        pub(in crate::ledger) fn f() { crate::service::token::issue::<u8>(super::pool::f()) }";
    let found = referenced_paths(source, &["ledger", "pool"].map(String::from));
    let found: Vec<String> = found.iter().map(|path| path.join("::")).collect();
    let expected = [
        "ledger",
        "http::gate::Gate",
        "http::gate",
        "http::body",
        "ledger",
        "service::token::issue",
        "ledger::pool::f",
    ];
    assert_eq!(found, expected);
}

const NODE: &str = "../node-full";
const SERVER: &str = "../node-full/server/src";

/// The layers of the server, from the lowest to the highest.
#[derive(PartialEq, PartialOrd)]
enum ServerLayer {
    Types,
    Service,
    Http,
}

fn layer(path: &[String]) -> ServerLayer {
    match path.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        ["http", ..] | [_, "handlers" | "routes", ..] => ServerLayer::Http,
        ["api" | "access", ..] | [_, "types", ..] => ServerLayer::Types,
        _ => ServerLayer::Service,
    }
}

/// Returns the names in `source` that give access to the store, the index or ledger actions.
fn ledger_access(source: &str) -> Vec<&str> {
    let words = source.split(|c: char| !c.is_alphanumeric() && c != '_');
    let types = words.filter(|word| ["medproof_store", "StoreView", "Index", "Act"].contains(word));
    types.chain([".view()", ".store()"].into_iter().filter(|call| source.contains(call))).collect()
}

/// Returns the calls in `source` that read or write rows by a table's name, or that build a raw change.
fn raw_row_access(source: &str) -> Vec<String> {
    let source: String = source.split_whitespace().collect();
    let names = ["RowChange{", "RowWrite{", ".put(vec!", ".put_async(", ".put_rows(", ".raw_value(", ".raw_rows("];
    let mut found: Vec<_> = names.into_iter().filter(|name| source.contains(name)).map(String::from).collect();
    for call in [".get(", ".from(", ".under(", ".last(", ".row(", ".rows(", ".rows_under("] {
        for arguments in source.split(call).skip(1) {
            // A raw read has a constant or a literal as its first argument, and then a key.
            let first = arguments.split_inclusive([',', ')', '(', '[']).next().unwrap_or_default();
            let Some(table) = first.strip_suffix(',') else { continue };
            if (table.starts_with('"') && !table.starts_with("\"/"))
                || table.chars().all(|c| c.is_ascii_uppercase() || c == '_')
            {
                found.push(format!("{call}{table}"));
            }
        }
    }
    found
}

/// Returns the modules that are in a cycle, or between two cycles.
fn cycle(mut needs: BTreeMap<String, BTreeSet<String>>) -> Vec<String> {
    // A module cannot be in a cycle if it has no dependencies left.
    while let Some(free) = needs.iter().find(|(_, needed)| needed.iter().all(|name| !needs.contains_key(name))) {
        let free = free.0.clone();
        needs.remove(&free);
    }
    // A module also cannot be in a cycle if it has no dependents left.
    while let Some(last) = needs.keys().find(|name| !needs.values().any(|needed| needed.contains(*name))).cloned() {
        needs.remove(&last);
    }
    needs.into_keys().collect()
}

/// Returns the modules of a crate that are `depth` levels below its root, each with those that it references.
fn dependencies(root: &Path, depth: usize) -> BTreeMap<String, BTreeSet<String>> {
    let mut needs = BTreeMap::<String, BTreeSet<String>>::new();
    for file in sources(root) {
        let module = module(root, &file);
        let name = |path: &[String]| path[..depth.min(path.len())].join("::");
        let named = referenced_paths(&production_code(&file), &module).into_iter().map(|path| name(&path));
        let module = name(&module);
        needs.entry(module.clone()).or_default().extend(named.filter(|name| *name != module));
    }
    needs
}

/// Returns the module path of a file.
fn module(root: &Path, file: &Path) -> Vec<String> {
    let below = file.strip_prefix(root).expect("a source").with_extension("");
    let names = below.iter().map(|name| name.to_str().expect("a name").to_owned());
    names.filter(|name| !["lib", "main", "mod"].contains(&&**name)).collect()
}

/// Returns the absolute paths that the source of `module` references through `crate` or `super`.
fn referenced_paths(source: &str, module: &[String]) -> Vec<Vec<String>> {
    let (mut found, mut rest) = (Vec::new(), source);
    while let Some(offset) = ["crate::", "super::"].into_iter().filter_map(|first| rest.find(first)).min() {
        let is_whole = !rest[..offset].ends_with(|c: char| c.is_alphanumeric() || c == '_' || c == ':');
        rest = &rest[offset..];
        rest = if is_whole { parse_path(rest, module.to_vec(), &mut found) } else { &rest["crate".len()..] };
    }
    found
}

/// Parses the path at the start of `text` relative to the module `at`, and adds it to `found`. A brace group adds each
/// of its paths. Returns the remaining text.
fn parse_path<'s>(text: &'s str, mut at: Vec<String>, found: &mut Vec<Vec<String>>) -> &'s str {
    let mut rest = text;
    loop {
        if let Some(mut group) = rest.strip_prefix('{') {
            loop {
                group = group.trim_start_matches(|c: char| !c.is_alphanumeric() && !"_{}".contains(c));
                match group.strip_prefix('}') {
                    Some(remainder) => return remainder,
                    None if group.is_empty() => return group,
                    None => group = parse_path(group, at.clone(), found),
                }
            }
        }
        let name = word(rest);
        rest = &rest[name.len()..];
        match &*name {
            "crate" => at.clear(),
            "super" => drop(at.pop()),
            "self" | "" => {}
            _ => at.push(name),
        }
        let Some(remainder) = rest.strip_prefix("::") else { break };
        rest = remainder;
    }
    found.push(at);
    let renamed = rest.strip_prefix(" as ");
    renamed.map_or(rest, |new| &new[word(new).len()..])
}

fn word(text: &str) -> String {
    text.chars().take_while(|c| c.is_alphanumeric() || *c == '_').collect()
}

/// Returns a source file's text without comments and tests.
fn production_code(file: &Path) -> String {
    let text = fs::read_to_string(file).expect("a source");
    let text = text.split("#[cfg(test)]\n#[expect").next().and_then(|text| text.split("#[cfg(test)]\nmod").next());
    let lines = text.unwrap_or_default().lines().filter(|line| !line.trim_start().starts_with("//"));
    lines.collect::<Vec<_>>().join("\n")
}

fn sources(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).expect("sources").map(|entry| entry.expect("an entry").path());
    let files = entries.flat_map(|path| if path.is_dir() { sources(&path) } else { vec![path] });
    // Skip `compat`, whose deprecated aliases refer to every layer.
    let files = files.filter(|path| !path.iter().any(|name| name == "compat" || name == "compat.rs"));
    files.filter(|path| path.extension().is_some_and(|ending| ending == "rs") && !path.ends_with("tests.rs")).collect()
}
