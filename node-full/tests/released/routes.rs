//! Checks that every released route, parameter and field is still in the OpenAPI document, and that requests have no
//! new requirements.

use super::{first_release, interface::InterfaceSummary, read, releases};
use medproof_server::http::openapi;
use serde_json::{Map, Value, json};
use std::{collections::BTreeSet, slice};

const METHODS: [&str; 7] = ["get", "post", "put", "patch", "delete", "head", "options"];

/// Known mistakes in a released OpenAPI document. Correcting them is not a breaking change. The patient token route was
/// documented as taking a list, but it has always taken an object.
const CORRECTED: [&str; 1] = ["POST /v1/my/token takes application/json"];

#[test]
fn routes_and_fields_are_still_there() {
    let today = routes(&openapi::document());
    for release in releases() {
        let released = routes(&parse_document(&read(&release, "openapi.json")));
        assert!(released.len() > 1_000, "{}: {} are too few", release.display(), released.len());
        let mut broken = released.breaking_changes_in(&today);
        broken.retain(|change| !CORRECTED.iter().any(|path| change.contains(path)));
        assert!(broken.is_empty(), "{}:\n{}", release.display(), broken.join("\n"));
    }
}

/// The first release's OpenAPI document did not describe responses. `answer-types.json` holds the response types of
/// that release's routes, taken from a later OpenAPI document.
#[test]
fn response_fields_are_still_there() {
    let released = responses(&parse_document(&read(&first_release(), "answer-types.json")));
    assert!(released.len() > 1_000, "{} are too few", released.len());
    let mut today = openapi::document();
    assert_eq!(released.breaking_changes_in(&responses(&today)), [""; 0]);
    let anchor = today.pointer_mut("/components/schemas/AnchorView/properties").and_then(Value::as_object_mut);
    anchor.expect("fields").remove("demo");
    let broken = released.breaking_changes_in(&responses(&today));
    assert!(broken.contains(&"gone: GET /v1/anchor answers 200 application/json /demo".into()), "{broken:?}");
}

/// Makes one breaking change to the OpenAPI document at a time, and checks that the report names the changed item.
#[test]
fn reports_breaking_route_changes() {
    let document = parse_document(&read(&first_release(), "openapi.json"));
    let released = routes(&document);
    let broken = |change: &dyn Fn(&mut Value)| {
        let mut changed = document.clone();
        change(&mut changed);
        assert_ne!(changed, document);
        released.breaking_changes_in(&routes(&changed))
    };
    fn object<'a>(document: &'a mut Value, path: &str) -> &'a mut Map<String, Value> {
        document.pointer_mut(path).and_then(Value::as_object_mut).expect(path)
    }
    let lots = "/paths/~1v1~1lots/post";
    let schema = format!("{lots}/requestBody/content/application~1json/schema");
    let without_route = broken(&|document| drop(object(document, "/paths").remove("/v1/lots")));
    assert!(without_route.contains(&"gone: POST /v1/lots".into()), "{without_route:?}");
    assert_eq!(
        broken(&|document| drop(object(document, &format!("{schema}/properties")).remove("expiry"))),
        ["gone: POST /v1/lots takes application/json /expiry"]
    );
    assert_eq!(
        broken(&|document| document["paths"]["/v1/medicines"]["get"]["parameters"][0]["required"] = true.into()),
        ["newly demanded: GET /v1/medicines: query q"]
    );
    assert_eq!(
        broken(
            &|document| document["paths"]["/v1/medicines"]["get"]["parameters"][0]["schema"]["type"] = "integer".into()
        ),
        ["gone: GET /v1/medicines query q is string"]
    );
    let without_next =
        broken(&|document| drop(object(document, "/components/schemas/Problem/properties").remove("next")));
    assert!(without_next.contains(&"gone: GET /v1/stock answers default application/problem+json /next".into()));
    assert_eq!(
        broken(&|document| document["paths"]["/v1/lots"]["post"]["x-staff-roles"] = json!(["admin"])),
        ["gone: POST /v1/lots for staff machine", "gone: POST /v1/lots for staff qa"]
    );
    assert_eq!(broken(&|document| drop(object(document, lots).remove("summary"))), [""; 0], "words may change");
}

fn parse_document(text: &str) -> Value {
    serde_json::from_str(text).expect("an OpenAPI document")
}

/// Extracts the interface of an OpenAPI document.
fn routes(document: &Value) -> InterfaceSummary {
    offered(document, InterfaceExtractor::operation)
}

/// Extracts only the responses of an OpenAPI document.
fn responses(document: &Value) -> InterfaceSummary {
    offered(document, InterfaceExtractor::responses)
}

fn offered<'a>(document: &'a Value, note: fn(&mut InterfaceExtractor<'a>, &str, &Value)) -> InterfaceSummary {
    let mut routes = InterfaceExtractor { document, found: InterfaceSummary::default(), enclosing: Vec::new() };
    for (path, item) in properties(&document["paths"]) {
        for (method, operation) in properties(item).filter(|(method, _)| METHODS.contains(&method.as_str())) {
            note(&mut routes, &format!("{} {path}", method.to_uppercase()), operation);
        }
    }
    routes.found
}

struct InterfaceExtractor<'a> {
    document: &'a Value,
    found: InterfaceSummary,
    /// The schemas around the current one. A recursive schema is expanded once.
    enclosing: Vec<Value>,
}

/// Whether a value is part of a request or of a response. Adding a required request field breaks callers, and so does
/// removing a response field.
#[derive(Clone, Copy, PartialEq)]
enum MessageDirection {
    Request,
    Response,
}

impl InterfaceExtractor<'_> {
    fn operation(&mut self, route: &str, operation: &Value) {
        self.found.add_feature(route);
        // Generated clients use the `operationId` as a method name, so it must not change.
        self.found.add_feature(format!("{route} as {}", operation["operationId"]));
        for (name, kind) in [("x-staff-roles", "staff"), ("x-member-roles", "member"), ("x-purposes", "purpose")] {
            for caller in self.callers(operation, name) {
                self.found.add_feature(format!("{route} for {kind} {caller}"));
            }
        }
        if operation["security"].as_array().is_some_and(Vec::is_empty) {
            self.found.add_feature(format!("{route} without a token"));
        }
        for parameter in items(&operation["parameters"]) {
            let name = format!("{} {}", text(&parameter["in"]), text(&parameter["name"]));
            if parameter["required"] == true {
                self.found.add_requirement(route, &name);
            }
            self.found.add_feature(format!("{route} {name}"));
            self.value(&format!("{route} {name}"), &parameter["schema"], MessageDirection::Request);
        }
        if operation["requestBody"]["required"] == true {
            self.found.add_requirement(route, "a body");
        }
        self.bodies(&format!("{route} takes"), &operation["requestBody"], MessageDirection::Request);
        self.responses(route, operation);
    }

    fn responses(&mut self, route: &str, operation: &Value) {
        for (status, response) in properties(&operation["responses"]) {
            self.found.add_feature(format!("{route} answers {status}"));
            self.bodies(&format!("{route} answers {status}"), response, MessageDirection::Response);
        }
    }

    /// Returns the roles or purposes that the operation lists in its property `name`. An empty or missing list permits
    /// everyone, so in that case the values from all operations are returned.
    fn callers(&self, operation: &Value, name: &str) -> BTreeSet<String> {
        let listed = |operation: &Value| items(&operation[name]).map(text).collect::<BTreeSet<_>>();
        let own = listed(operation);
        let all = properties(&self.document["paths"]).flat_map(|(_, item)| properties(item));
        if own.is_empty() { all.flat_map(|(_, operation)| listed(operation)).collect() } else { own }
    }

    fn bodies(&mut self, path: &str, body: &Value, direction: MessageDirection) {
        for (media_type, content) in properties(&self.resolved(body)["content"]) {
            let path = format!("{path} {media_type}");
            self.found.add_feature(&path);
            self.value(&path, &content["schema"], direction);
        }
    }

    fn value(&mut self, path: &str, schema: &Value, direction: MessageDirection) {
        if self.enclosing.contains(schema) {
            return;
        }
        self.enclosing.push(schema.clone());
        let schema = self.resolved(schema);
        for (keyword, value) in properties(&schema) {
            match (keyword.as_str(), direction) {
                ("description" | "title" | "example" | "examples" | "default", _) => {}
                ("type" | "format" | "enum", _) => {
                    let values = value.as_array().map_or(slice::from_ref(value), Vec::as_slice);
                    values.iter().for_each(|value| self.found.add_feature(format!("{path} is {}", text(value))));
                }
                ("properties", _) => properties(value).for_each(|(name, schema)| {
                    self.found.add_feature(format!("{path} /{name}"));
                    self.value(&format!("{path} /{name}"), schema, direction);
                }),
                ("required", MessageDirection::Request) => {
                    items(value).for_each(|name| self.found.add_requirement(path, text(name)))
                }
                ("required", MessageDirection::Response) => {
                    items(value).for_each(|name| self.found.add_feature(format!("{path} /{} always", text(name))));
                }
                ("items", _) => self.value(&format!("{path} /*"), value, direction),
                ("additionalProperties", _) if value.is_object() => self.value(&format!("{path} /*"), value, direction),
                ("anyOf" | "oneOf", _) => {
                    let variants = items(value).map(|one| self.variant(path, one, direction)).collect();
                    self.found.add_any(path, variants);
                }
                (_, MessageDirection::Request) => self.found.add_requirement(path, format!("{keyword} {value}")),
                (_, MessageDirection::Response) => {}
            }
        }
        self.enclosing.pop();
    }

    /// Returns the features and requirements of one variant of an `anyOf` or `oneOf` schema.
    fn variant(&mut self, path: &str, one: &Value, direction: MessageDirection) -> InterfaceSummary {
        let others = std::mem::take(&mut self.found);
        self.value(path, one, direction);
        std::mem::replace(&mut self.found, others)
    }

    fn resolved(&self, value: &Value) -> Value {
        let named = value["$ref"].as_str().and_then(|name| name.strip_prefix('#'));
        named.map_or(value, |path| self.document.pointer(path).expect("a component")).clone()
    }
}

fn properties(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten()
}

fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), String::from)
}
