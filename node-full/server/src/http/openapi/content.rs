//! Builds the OpenAPI objects for the request bodies and responses of routes.

use crate::{
    fhir::handlers::FHIR_JSON,
    http::{
        response::{JSON, set},
        route::{FORM, Route, XML},
    },
};
use schemars::{
    Schema, SchemaGenerator,
    generate::SchemaSettings,
    transform::{RecursiveTransform, Transform},
};
use serde_json::{Map, Value, json};

/// The schema generators, which collect the definitions for `components.schemas`.
pub(super) struct SchemaGenerators {
    requests: SchemaGenerator,
    responses: SchemaGenerator,
}

impl SchemaGenerators {
    pub(super) fn new() -> Self {
        let settings = || SchemaSettings::draft2020_12().with(|it| it.definitions_path = "/components/schemas".into());
        Self {
            requests: settings().for_deserialize().into_generator(),
            responses: settings().for_serialize().into_generator(),
        }
    }

    /// Builds the `content` object of a route's request body.
    pub(super) fn request_content(&mut self, route: &Route) -> Value {
        let mut content = json!({});
        for &media_type in route.accepts {
            let schema = match (media_type, route.request_schema) {
                (JSON, Some(schema)) => without_bounds(schema(&mut self.requests)),
                (JSON | FHIR_JSON | FORM, _) => json!({ "type": "object" }),
                (XML, _) => json!({ "type": "string" }),
                _ => binary_schema(),
            };
            set(&mut content, media_type, json!({ "schema": schema }));
        }
        content
    }

    /// Builds the `responses` object of a route.
    pub(super) fn responses(&mut self, route: &Route) -> Value {
        let mut content: Map<_, _> = route.produces.iter().map(|&media_type| (media_type.into(), json!({}))).collect();
        if let Some(schema) = route.response_schema {
            content.insert(JSON.into(), json!({ "schema": without_bounds(schema(&mut self.responses)) }));
        }
        if let Some(media_type) = route.binary_response {
            content.insert(media_type.into(), json!({ "schema": binary_schema() }));
        }
        let mut success = json!({ "description": "Success." });
        if !content.is_empty() {
            set(&mut success, "content", content);
        }
        let error = if route.endpoint.path.starts_with("/fhir") { "OperationOutcome" } else { "Problem" };
        let error = json!({ "$ref": format!("#/components/responses/{error}") });
        // 2XX covers 201 (created), 202 (queued) and 207 (partly done).
        let mut responses = json!({ "200": success, "2XX": success, "default": error });
        if let Some(status) = route.empty_status {
            set(&mut responses, status.as_str(), json!({ "description": "Success. The response has no body." }));
        }
        responses
    }

    /// Returns the schema definitions of all types used by the routes, keyed by type name.
    pub(super) fn into_definitions(mut self) -> Map<String, Value> {
        let mut definitions = self.requests.take_definitions(true);
        definitions.extend(self.responses.take_definitions(true));
        let simplify = |(name, schema)| Some((name, without_bounds(Schema::try_from(schema).ok()?)));
        definitions.into_iter().filter_map(simplify).collect()
    }
}

fn binary_schema() -> Value {
    json!({ "type": "string", "format": "binary" })
}

/// Removes `minimum` and `maximum`, because a number's `format` already implies its range.
fn without_bounds(mut schema: Schema) -> Value {
    let mut remove_bounds = RecursiveTransform(|schema: &mut Schema| {
        schema.remove("minimum");
        schema.remove("maximum");
    });
    remove_bounds.transform(&mut schema);
    schema.to_value()
}
