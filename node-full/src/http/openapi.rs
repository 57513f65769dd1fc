//! The interface as OpenAPI 3.1, from the access table: what is in the one is in the other.

mod responses;
mod shapes;

use super::answer::{self, set};
use crate::service::access::{Access, Endpoint, Purpose, Staff, TABLE, page_role};
use axum::response::Response;
use serde_json::{Map, Value, json};
use shapes::Shapes;

/// The document.
pub(super) async fn answer() -> Response {
    answer::kept_for(300, answer::json(&document()))
}

/// The interface, as OpenAPI 3.1.
pub fn document() -> Value {
    let (mut paths, mut shapes) = (Map::new(), Shapes::new());
    for row in TABLE {
        let path = row.path.replace("{*", "{");
        let item = paths.entry(path).or_insert_with(|| json!({}));
        set(item, &row.verb.name().to_lowercase(), operation(row, &mut shapes));
    }
    let mut schemas = shapes.schemas();
    schemas.insert("Problem".into(), problem_schema());
    json!({
        "openapi": "3.1.0",
        "info": {
            "title": "MedProof node",
            "version": env!("CARGO_PKG_VERSION"),
            "description": "Proofs are verified by whoever asks; JSON is a view that nobody verifies from.",
            "license": { "name": "Apache-2.0 OR MIT", "identifier": "Apache-2.0 OR MIT" },
        },
        "servers": [{ "url": "/" }],
        "paths": paths,
        "components": {
            "securitySchemes": { "token": { "type": "http", "scheme": "bearer", "bearerFormat": "JWT" } },
            "schemas": schemas,
            "responses": { "Problem": {
                "description": "Why not, and what to do: RFC 9457. `type` is a stable code.",
                "content": { "application/problem+json": { "schema": { "$ref": "#/components/schemas/Problem" } } },
            }, "OperationOutcome": {
                "description": "The refusal as a FHIR R4 `OperationOutcome`. Its `details.coding` has the stable code.",
                "content": {
                    super::fhir::FHIR_JSON: { "schema": { "type": "object" } },
                    // Clients that were generated from an earlier description have a type for it.
                    "application/problem+json": { "schema": { "$ref": "#/components/schemas/Problem" } },
                },
            } },
        },
    })
}

fn operation(row: &Endpoint, shapes: &mut Shapes) -> Value {
    let mut operation = json!({
        "summary": row.about,
        "operationId": operation_id(row),
        "tags": [tag(row.path)],
        "parameters": parameters(row),
        "responses": responses::describe(row, shapes),
    });
    if row.body_limit_bytes > 0 {
        set(
            &mut operation,
            "requestBody",
            json!({
                "required": true,
                "description": format!("At most {} bytes.", row.body_limit_bytes),
                "content": content(row, shapes),
            }),
        );
    }
    if let Access::Staff(staff) = row.access {
        set(&mut operation, "security", json!([{ "token": [] }]));
        set(&mut operation, "x-staff-roles", staff.iter().copied().map(Staff::name).collect::<Vec<_>>());
        set(&mut operation, "x-member-roles", row.members.iter().copied().map(page_role).collect::<Vec<_>>());
        set(&mut operation, "x-purposes", row.purposes.iter().copied().map(Purpose::name).collect::<Vec<_>>());
    } else {
        set(&mut operation, "security", json!([]));
    }
    operation
}

fn parameters(row: &Endpoint) -> Vec<Value> {
    let in_path = row.path.split('{').skip(1).filter_map(|rest| rest.split('}').next());
    let mut parameters: Vec<Value> =
        in_path.map(|name| parameter("path", name.trim_start_matches('*'), true, "")).collect();
    parameters.extend(query_of(row).map(|(_, name, is_required, about)| parameter("query", name, *is_required, about)));
    if row.is_change() {
        parameters.push(parameter(
            "header",
            "Idempotency-Key",
            false,
            "The same key and body have the same answer for 30 days.",
        ));
    }
    parameters
}

/// Returns true if the endpoint reads a query parameter of this name.
pub(super) fn takes(row: &Endpoint, name: &str) -> bool {
    // Every change accepts the member role in which to act.
    name == "as" || query_of(row).any(|(_, known, ..)| *known == name)
}

fn query_of(row: &Endpoint) -> impl Iterator<Item = &'static (&'static str, &'static str, bool, &'static str)> {
    QUERY.iter().filter(|(path, name, ..)| {
        let is_named = *path == row.path || (path.ends_with('*') && row.path.starts_with(path.trim_end_matches('*')));
        let is_for_bodies = *name != "code" && !["/v1/proofs", "/fhir/"].iter().any(|start| path.starts_with(start));
        is_named && (row.verb == crate::service::access::Verb::Get || is_for_bodies)
    })
}

fn parameter(place: &str, name: &str, is_required: bool, about: &str) -> Value {
    json!({ "in": place, "name": name, "required": is_required, "description": about, "schema": { "type": "string" } })
}

fn operation_id(row: &Endpoint) -> String {
    let words = row.path.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty() && *word != "v1");
    words.fold(row.verb.name().to_lowercase(), |id, word| format!("{id}_{word}"))
}

fn tag(path: &str) -> &str {
    path.strip_prefix("/v1/")
        .unwrap_or(path)
        .trim_start_matches('/')
        .split('/')
        .next()
        .filter(|tag| !tag.is_empty() && !tag.starts_with('{'))
        .unwrap_or("pages")
}

fn media_type(path: &str) -> &'static str {
    match path {
        "/v1/forks" => answer::FORK,
        "/fhir/{kind}/_search" => "application/x-www-form-urlencoded",
        _ if path.starts_with("/fhir") => super::fhir::FHIR_JSON,
        "/v1/events" => answer::EVENT,
        _ => answer::JSON,
    }
}

/// The media types of a body, each with what it is.
fn content(row: &Endpoint, shapes: &mut Shapes) -> Value {
    let (path, own) = (row.path, shapes.taken(row.verb, row.path));
    let is_binary = ["/v1/forks", "/v1/events"].contains(&path);
    let other =
        || if is_binary { json!({ "type": "string", "format": "binary" }) } else { json!({ "type": "object" }) };
    let mut content = json!({ media_type(path): { "schema": own.unwrap_or_else(other) } });
    if path.starts_with("/v1/import") {
        let file = json!({ "schema": { "type": "string", "format": "binary" } });
        set(&mut content, "application/octet-stream", file);
    }
    if ["/epcis/capture", "/epcis/events"].contains(&path) {
        set(&mut content, "application/xml", json!({ "schema": { "type": "string" } }));
    }
    content
}

fn problem_schema() -> Value {
    json!({
        "type": "object",
        "required": ["type", "title", "status"],
        "properties": {
            "type": { "type": "string", "description": "the stable code" },
            "title": { "type": "string" },
            "detail": { "type": "string" },
            "next": { "type": "string", "description": "what to do" },
            "status": { "type": "integer" },
            "instance": { "type": "string", "description": "the call's id" },
            "item": { "type": "integer", "description": "which item caused it" },
            "emvs_alert": { "type": "string" },
            "nmvs_code": { "type": "string" },
        },
    })
}

/// Path (a star for all that begin so), name, whether it has to be there, what it is.
const QUERY: &[(&str, &str, bool, &str)] = &[
    ("/v1/anchor", "newest", false, "`true` for the anchor to ship, not the one that the node's pages use"),
    ("/v1/updates", "from", false, "the newest height that the client has"),
    ("/v1/updates", "size", false, "the client's log size, where it is not that of its header"),
    ("/v1/proofs", "code", false, "the text of a scan; this or `record`"),
    ("/v1/proofs", "record", false, "a record's name on the ledger, as disclosed fields have it; this or `code`"),
    ("/v1/proofs", "have", false, "the newest height that the client has"),
    ("/v1/buckets/{bits}/{hex}", "product", true, "GTIN-14, or scheme:code"),
    ("/v1/buckets/{bits}/{hex}", "have", false, "the newest height that the client has"),
    ("/v1/bundles", "code", false, "the text of a scan; this or `seller`"),
    ("/v1/bundles", "seller", false, "the domain of a seller, in lower case; this or `code`"),
    ("/v1/bundles", "have", false, "the newest height that the client has"),
    ("/v1/notices", "product", true, "GTIN-14, or scheme:code"),
    ("/v1/notices", "lot", false, "the lot; without it, the whole product"),
    ("/v1/notices", "have", false, "the newest height that the client has"),
    ("/v1/timeline", "code", true, "the text of a scan"),
    ("/checkConnectivity", "gtin", true, "the product that will be asked about"),
    ("/checkConnectivity", "reqGLN", true, "the GLN of whoever asks"),
    ("/verify/gtin/{gtin}/lot/{lot}/ser/{ser}", "exp", true, "the expiry date, YYMMDD"),
    ("/verify/gtin/{gtin}/lot/{lot}/ser/{ser}", "reqGLN", true, "the GLN of whoever asks"),
    ("/verify/gtin/{gtin}/lot/{lot}/ser/{ser}", "corrUUID", true, "a random UUID; the answer has it, too"),
    ("/v1/members*", "approval", false, "`request`: answer a request for the validators' approval, and change nothing"),
    ("/v1/medicines", "q", false, "words of names, initials, codes, holder"),
    (
        "/v1/medicines",
        "codes",
        false,
        "up to 200 product codes with commas between them: those alone, without their lots",
    ),
    ("/v1/medicines", "lot", false, "only products with this lot"),
    ("/v1/medicines", "from", false, "leave out so many"),
    ("/v1/medicines", "most", false, "at most so many"),
    ("/v1/deliveries/check", "advice", true, "the trade id of the despatch advice"),
    ("/v1/recalls/impact", "product", true, "GTIN-14, or scheme:code"),
    ("/v1/recalls/impact", "lot", false, "the lot"),
    ("/v1/stock", "product", false, "GTIN-14, or scheme:code"),
    ("/v1/stock", "wards", false, "`true`: a row of its own for what is in each ward"),
    ("/v1/alerts", "before", false, "the id of an alert: those before it"),
    ("/v1/alerts", "cause", false, "report, refusal, fork, outbox or emergency"),
    ("/v1/alerts", "open", false, "`true`: those alone that nobody looked at"),
    ("/v1/alerts", "most", false, "at most so many"),
    ("/v1/orders", "awaited", false, "`true`: only despatches to the caller's member that nobody said arrived"),
    ("/v1/orders", "unsent", false, "`true`: only orders to the caller's member for which it sent nothing yet"),
    ("/v1/orders", "before", false, "the `next` of an answer: the steps before that"),
    ("/v1/orders", "most", false, "at most so many"),
    ("/v1/audit", "from", false, "the first entry"),
    ("/v1/events/stream", "after", false, "the id of the last event that was seen"),
    ("/v1/packs/verify", "purpose", false, "holder, buyer, dispenser, receiver"),
    ("/v1/export/{list}", "format", false, "csv, or xlsx"),
    ("/v1/import*", "product", false, "the product of rows that name none: GTIN-14, or scheme:code"),
    ("/v1/import*", "lot", false, "the lot of rows that name none"),
    ("/v1/import*", "expiry", false, "the expiry of lots without one, YYYY-MM-DD"),
    ("/v1/import*", "dates", false, "the order of day, month and year where rows leave it open: dmy, mdy or ymd"),
    ("/v1/import*", "sheet", false, "the sheet of a workbook"),
    ("/v1/import/preview", "most", false, "at most so many rows"),
    ("/v1/import/preview", "parts", false, "`true`: the list too, in parts that are bodies of /v1/import"),
    ("/v1/import", "proceed", false, "`true`: leave out the rows that cannot be registered"),
    ("/v1/packs/*", "as", false, "the member role in which to act"),
    ("/v1/packs/*", "capacity", false, "holder, issuer, regulator, shipper"),
    ("/v1/packs/*", "site", false, "a GLN as a number; the node's own without it"),
    ("/v1/packs/*", "reason", false, "a reason, as the page of events numbers it"),
    ("/v1/packs/ship", "consignee", true, "the member that is to receive it"),
    ("/v1/packs/return", "consignee", true, "the member that is to receive it"),
    ("/v1/packs/ship", "trade", false, "the step of a trade that it belongs to"),
    ("/v1/packs/return", "trade", false, "the step of a trade that it belongs to"),
    ("/v1/packs/receive", "trade", false, "the step of a trade that it belongs to"),
    ("/v1/packs/export", "country", true, "ISO 3166-1, two letters"),
    (
        "/v1/packs/undo",
        "kind",
        false,
        "the kind that is undone; without it 1000, or 1001 if one pack was partly dispensed",
    ),
    ("/v1/dispensings", "code", true, "the scan of the pack"),
    ("/v1/dispensings*", "site", false, "a GLN as a number; the node's own without it"),
    ("/fhir/{kind}", "name", false, "patients: the beginning of names, or initials or pinyin of a Chinese one"),
    ("/fhir/{kind}", "identifier", false, "patients, medicines: `value`, `system|value` or `system|`"),
    ("/fhir/{kind}", "birthdate", false, "patients: the day of birth, its month or year, or from when on: `ge1950`"),
    ("/fhir/{kind}", "patient", false, "records: whose"),
    ("/fhir/{kind}", "_sort", false, "in which order: `family`, `-birthdate`, `-_lastUpdated`"),
    ("/fhir/{kind}", "_count", false, "at most so many; 0 for their number alone"),
    ("/fhir/{kind}/{id}/$disclose", "fields", true, "elements, with commas between them"),
    ("/fhir/AuditEvent", "patient", true, "whose data"),
    ("/v1/packs/release", "allowance_minutes", false, "minutes out of range that are accepted"),
];

#[cfg(test)]
#[expect(clippy::indexing_slicing, reason = "tests")]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn every_row_of_the_table_is_described_once() {
        let document = document();
        let mut ids = BTreeSet::new();
        for row in TABLE {
            let operation = &document["paths"][row.path.replace("{*", "{")][row.verb.name().to_lowercase()];
            assert_eq!(operation["summary"], row.about, "{}", row.path);
            assert!(ids.insert(operation["operationId"].as_str().map(String::from)), "{}", row.path);
            assert_eq!(operation.get("requestBody").is_some(), row.body_limit_bytes > 0, "{}", row.path);
        }
    }

    #[test]
    fn every_parameter_belongs_to_a_row() {
        for (path, name, _, _) in QUERY {
            let start = path.trim_end_matches('*');
            assert!(
                TABLE.iter().any(|row| row.path == *path || (path.ends_with('*') && row.path.starts_with(start))),
                "{path} {name}"
            );
        }
    }
}
