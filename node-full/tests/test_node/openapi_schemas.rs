//! The body schemas of `/openapi.json`, each with only the definitions that it references.
//!
//! Every test has its own process, and building the document would cost each a fifth of a second. So the first process
//! of a build saves the schemas in a file, and the others parse only the lines that they need.
//!
//! ```text
//! file = the program's modification time ‖ newline ‖ lines
//! line = path ‖ tab ‖ { "METHOD requestBody" | "METHOD responses/200": schema } ‖ newline
//! ```

#![allow(clippy::indexing_slicing, reason = "a test fails by panicking")]

use medproof_server::http::openapi;
use serde_json::{Map, Value, json};
use std::{collections::BTreeMap, env, fs, path::Path, sync::LazyLock};

pub(super) const REQUEST: &str = "requestBody";
pub(super) const RESPONSE: &str = "responses/200";

static LINES: LazyLock<BTreeMap<String, String>> = LazyLock::new(|| {
    let text = read_or_build();
    text.lines().filter_map(|line| line.split_once('\t')).map(|(path, json)| (path.into(), json.into())).collect()
});

/// Returns the path templates of all routes.
pub(super) fn paths() -> impl Iterator<Item = &'static str> {
    LINES.keys().map(String::as_str)
}

/// Returns the schema of an operation's [`REQUEST`] or [`RESPONSE`], if that is JSON.
pub(super) fn find(method: &str, path: &str, part: &str) -> Option<Value> {
    let mut schemas: Map<String, Value> = serde_json::from_str(&LINES[path]).expect("JSON");
    schemas.remove(&format!("{} {part}", method.to_lowercase()))
}

fn read_or_build() -> String {
    let program = env::current_exe().expect("a program");
    let stamp = format!("{:?}\n", program.metadata().and_then(|file| file.modified()).expect("a time"));
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("openapi-schemas");
    let file = folder.join(program.file_name().expect("a name"));
    fs::read_to_string(&file).ok().filter(|text| text.starts_with(&stamp)).unwrap_or_else(|| {
        let text = format!("{stamp}{}", build());
        // Rename the file into place, because other tests may be reading it.
        fs::create_dir_all(&folder).expect("made");
        let unfinished = tempfile::NamedTempFile::new_in(&folder).expect("a file");
        fs::write(&unfinished, &text).expect("written");
        unfinished.persist(&file).expect("renamed");
        text
    })
}

fn build() -> String {
    let document = openapi::document();
    let mut lines = String::new();
    for (path, operations) in document["paths"].as_object().expect("paths") {
        let mut schemas = json!({});
        for (method, operation) in operations.as_object().expect("operations") {
            for part in [REQUEST, RESPONSE] {
                let Some(schema) = operation.pointer(&format!("/{part}/content/application~1json/schema")) else {
                    continue;
                };
                let mut referenced = Map::new();
                add_referenced(schema, &document["components"]["schemas"], &mut referenced);
                schemas[format!("{method} {part}")] =
                    json!({ "allOf": [schema], "components": { "schemas": referenced } });
            }
        }
        lines += &format!("{path}\t{schemas}\n");
    }
    lines
}

/// Adds the definitions that `schema` references, directly or through others.
fn add_referenced(schema: &Value, definitions: &Value, found: &mut Map<String, Value>) {
    if let Some(name) = schema["$ref"].as_str().and_then(|target| target.strip_prefix("#/components/schemas/"))
        && !found.contains_key(name)
    {
        let definition = definitions.get(name).expect("a definition");
        found.insert(name.to_owned(), definition.clone());
        add_referenced(definition, definitions, found);
    }
    match schema {
        Value::Object(members) => members.values().for_each(|member| add_referenced(member, definitions, found)),
        Value::Array(items) => items.iter().for_each(|item| add_referenced(item, definitions, found)),
        _ => {}
    }
}
