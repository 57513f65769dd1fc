//! Typed query strings. One struct declares an endpoint's parameters for both parsing and `/openapi.json`.
//!
//! A field's doc comment is the parameter's description. Fields are strings, booleans and unsigned integers; an
//! `Option` or `#[serde(default)]` makes one optional. `#[serde(flatten)]` is not supported: to share parameters, a
//! handler takes several [`Query`] arguments.

use axum::{
    extract::{FromRequestParts, Request, State},
    http::{Uri, request::Parts},
    middleware::Next,
    response::Response,
};
use medproof_basics::code::Code;
use medproof_platform::api::{invalid, problem::Problem};
use schemars::JsonSchema;
use serde::{
    Deserializer,
    de::{self, DeserializeOwned, IntoDeserializer, Visitor, value::MapDeserializer},
    forward_to_deserialize_any,
};
use serde_json::Value;
use std::{borrow::Cow, collections::HashMap, fmt, ops::Deref, str::FromStr, sync::Arc};

/// An extractor that parses the query string as `T`. If a parameter is repeated, its last value counts.
pub(crate) struct Query<T>(pub(crate) T);

impl<S: Sync, T: DeserializeOwned> FromRequestParts<S> for Query<T> {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Problem> {
        let mut deserializer = QueryDeserializer { values: pairs(&parts.uri).collect(), fields: &[] };
        T::deserialize(&mut deserializer).map(Self).map_err(|error| error.0)
    }
}

impl<T> Deref for Query<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

/// A query parameter, as `/openapi.json` describes it.
pub(crate) struct QueryParam {
    pub(crate) name: &'static str,
    pub(crate) is_required: bool,
    pub(crate) description: String,
}

/// Lists the parameters that `T` parses, in the order of its fields.
pub(crate) fn describe<T: DeserializeOwned + JsonSchema>() -> Vec<QueryParam> {
    // The schema sorts its properties, but generated clients pass parameters by position. Serde has the order.
    let mut deserializer = QueryDeserializer::default();
    drop(T::deserialize(&mut deserializer));
    let schema = schemars::schema_for!(T);
    let required = schema.get("required").and_then(Value::as_array);
    let param = |&name: &&'static str| {
        let description = schema.pointer(&format!("/properties/{name}/description")).and_then(Value::as_str);
        QueryParam {
            name,
            is_required: required.is_some_and(|names| names.contains(&name.into())),
            description: description.unwrap_or_default().replace('\n', " "),
        }
    };
    deserializer.fields.iter().map(param).collect()
}

/// Refuses a request that has a parameter outside `accepted`, or one repeated with different values. Ignoring it would
/// be dangerous: `?amount=3` must not dispense a whole pack.
pub(crate) async fn refuse_unknown(
    State(accepted): State<Arc<[&'static str]>>,
    request: Request,
    next: Next,
) -> Result<Response, Problem> {
    let mut seen = HashMap::new();
    for (name, value) in pairs(request.uri()) {
        if !accepted.contains(&&*name) || *seen.entry(name.clone()).or_insert_with(|| value.clone()) != value {
            return Err(Problem::new(Code::RequestUnknownParameter).with("name", name));
        }
    }
    Ok(next.run(request).await)
}

/// Parses `text` as the value of the integer parameter `name`.
pub(crate) fn integer<T: FromStr>(name: &str, text: &str) -> Result<T, Problem> {
    text.parse().map_err(|_| invalid::value(name, text, "invalid.integer"))
}

fn pairs(uri: &Uri) -> form_urlencoded::Parse<'_> {
    form_urlencoded::parse(uri.query().unwrap_or_default().as_bytes())
}

/// A deserializer for a struct of parameters. Unlike `serde_urlencoded`, it reports the parameter and the cause.
#[derive(Default)]
struct QueryDeserializer<'a> {
    values: HashMap<Cow<'a, str>, Cow<'a, str>>,
    /// The field names of the struct that was deserialized.
    fields: &'static [&'static str],
}

impl<'de> Deserializer<'de> for &mut QueryDeserializer<'_> {
    type Error = QueryError;

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, QueryError> {
        self.fields = fields;
        let present = fields.iter().filter_map(|&name| Some((name, ParamValue { name, text: self.values.get(name)? })));
        visitor.visit_map(MapDeserializer::new(present))
    }

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, QueryError> {
        Err(de::Error::custom("not a struct"))
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf option unit unit_struct
        newtype_struct seq tuple tuple_struct map enum identifier ignored_any
    }
}

/// A deserializer for the value of one parameter.
struct ParamValue<'a> {
    name: &'static str,
    text: &'a str,
}

macro_rules! deserialize_integers {
    ($($method:ident => $visit:ident),*) => {$(
        fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, QueryError> {
            visitor.$visit(integer(self.name, self.text).map_err(QueryError)?)
        }
    )*};
}

impl<'de> Deserializer<'de> for ParamValue<'_> {
    type Error = QueryError;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, QueryError> {
        visitor.visit_str(self.text)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, QueryError> {
        visitor.visit_some(self)
    }

    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, QueryError> {
        let invalid = |_| QueryError(invalid::value(self.name, self.text, "invalid.boolean"));
        visitor.visit_bool(self.text.parse().map_err(invalid)?)
    }

    deserialize_integers! {
        deserialize_u8 => visit_u8, deserialize_u16 => visit_u16,
        deserialize_u32 => visit_u32, deserialize_u64 => visit_u64
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, QueryError> {
        visitor.visit_enum(de::IntoDeserializer::<QueryError>::into_deserializer(self.text))
    }

    forward_to_deserialize_any! {
        i8 i16 i32 i64 f32 f64 char str string bytes byte_buf unit unit_struct newtype_struct seq tuple
        tuple_struct map struct identifier ignored_any
    }
}

impl IntoDeserializer<'_, QueryError> for ParamValue<'_> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

#[derive(Debug)]
struct QueryError(Problem);

impl de::Error for QueryError {
    fn custom<T: fmt::Display>(_: T) -> Self {
        Self(invalid::parameter("query"))
    }

    fn missing_field(name: &'static str) -> Self {
        Self(invalid::missing(name))
    }
}

impl fmt::Display for QueryError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.0.code())
    }
}

impl std::error::Error for QueryError {}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use serde::Deserialize;

    #[derive(Debug, PartialEq, Deserialize, JsonSchema)]
    struct Params {
        /// A name.
        name: String,
        /// A count.
        count: Option<u8>,
        /// A flag.
        #[serde(rename = "dry-run", default)]
        is_dry_run: bool,
    }

    async fn parse(query: &str) -> Result<Params, Problem> {
        let (mut parts, ()) = axum::http::Request::get(format!("/?{query}")).body(()).expect("a request").into_parts();
        Query::from_request_parts(&mut parts, &()).await.map(|query| query.0)
    }

    #[tokio::test]
    async fn values_are_decoded_and_the_last_one_counts() {
        let expected = Params { name: "a b&".into(), count: Some(2), is_dry_run: true };
        assert_eq!(parse("count=x&name=a+b%26&other=1&count=2&dry-run=true").await, Ok(expected));
        assert_eq!(parse("name=7").await, Ok(Params { name: "7".into(), count: None, is_dry_run: false }));
    }

    #[tokio::test]
    async fn errors_name_the_parameter_and_the_cause() {
        assert_eq!(parse("count=1").await, Err(invalid::missing("name")));
        assert_eq!(parse("name=a&count=256").await, Err(invalid::value("count", "256", "invalid.integer")));
        assert_eq!(parse("name=a&count=").await, Err(invalid::value("count", "", "invalid.integer")));
        assert_eq!(parse("name=a&dry-run=1").await, Err(invalid::value("dry-run", "1", "invalid.boolean")));
    }

    #[test]
    fn parameters_are_described_in_field_order() {
        let params = describe::<Params>();
        let found: Vec<_> = params.iter().map(|param| (param.name, param.is_required, &*param.description)).collect();
        assert_eq!(found, [("name", true, "A name."), ("count", false, "A count."), ("dry-run", false, "A flag.")]);
    }
}
