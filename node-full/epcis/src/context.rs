//! A document's JSON-LD context: the edition of the standard context and the declared prefixes.
//!
//! Nothing is fetched over the network. The standard's contexts are built in, and differ in only one entry:
//!
//! | declared URL | `gs1:` is |
//! |---|---|
//! | `…/epcis/2.0.0/epcis-context.jsonld` | `https://gs1.org/voc/` |
//! | `…/epcis/2.0.1/epcis-context.jsonld`, `…/epcis/epcis-context.jsonld`, any other | `https://ref.gs1.org/voc/` |
//!
//! The contents of other remote contexts are unknown, so an extension's prefix must be declared inline.

#[doc(hidden)]
pub use crate::compat::in_context::*;
use crate::{
    error::{DocumentError, Rule},
    json::Json,
    pointer::JsonPath,
    uri::is_uri,
};
use serde_json::{Map, Value};
use std::borrow::Cow;

/// The edition of the standard context that a document declares.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum ContextEdition {
    /// The original edition from 2022.
    V2_0_0,
    /// The corrected edition, which the unversioned URL also refers to.
    #[default]
    V2_0_1,
}

impl ContextEdition {
    /// All editions.
    pub const ALL: [Self; 2] = [Self::V2_0_0, Self::V2_0_1];

    /// Returns the namespace of the `gs1` prefix.
    pub const fn gs1_vocabulary(self) -> &'static str {
        match self {
            Self::V2_0_0 => "https://gs1.org/voc/",
            Self::V2_0_1 => "https://ref.gs1.org/voc/",
        }
    }

    /// Returns the URL of this edition's context.
    pub const fn url(self) -> &'static str {
        match self {
            Self::V2_0_0 => "https://ref.gs1.org/standards/epcis/2.0.0/epcis-context.jsonld",
            Self::V2_0_1 => "https://ref.gs1.org/standards/epcis/epcis-context.jsonld",
        }
    }
}

/// The effective context of an event: the document's context, overridden by the event's own.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct JsonLdContext {
    edition: ContextEdition,
    prefixes: Vec<(String, String)>,
    terms: Vec<String>,
    remote: Vec<String>,
    /// The expanded keys of the event properties that are excluded from the event hash.
    ignored: Vec<String>,
}

impl JsonLdContext {
    /// Parses a `@context` and applies it on top of this one.
    pub(crate) fn with(&self, value: &Json<'_>, path: &JsonPath<'_>) -> Result<Self, DocumentError> {
        let mut context = self.clone();
        match value {
            Json::List(parts) => {
                for (index, part) in parts.iter().enumerate() {
                    context.add(part, &path.index(index))?;
                }
            }
            part => context.add(part, path)?,
        }
        Ok(context)
    }

    /// Excludes the properties named in `fields` from event hashes. `fields` is either a list of keys or an object with
    /// those keys.
    pub(crate) fn ignoring(mut self, fields: &Json<'_>) -> Self {
        let keys =
            fields.elements().iter().filter_map(|key| key.as_text()).chain(fields.members().iter().map(|of| &of.0));
        self.ignored = keys.map(|key| self.full_key(key).into_owned()).collect();
        self
    }

    /// Returns true if the property with this expanded key is excluded from the event hash.
    pub(crate) fn ignores(&self, full_key: &str) -> bool {
        self.ignored.iter().any(|key| key == full_key)
    }

    /// Expands an extension key to `{namespace}name`. Other keys are returned unchanged.
    pub(crate) fn full_key<'k>(&self, key: &'k str) -> Cow<'k, str> {
        match key.split_once(':') {
            Some((prefix, name)) => match self.namespace(prefix) {
                Some(NO_NAMESPACE) => Cow::Borrowed(name),
                Some(namespace) if !name.starts_with("//") => Cow::Owned(["{", namespace, "}", name].concat()),
                _ => Cow::Borrowed(key),
            },
            None => Cow::Borrowed(key),
        }
    }

    /// Returns the number of terms, remote contexts and ignored fields.
    pub(crate) fn entries(&self) -> usize {
        self.terms.len() + self.remote.len() + self.ignored.len()
    }

    /// Returns the total length of all declarations.
    pub(crate) fn len_bytes(&self) -> usize {
        let namespaces = self.prefixes.iter().map(|(_, namespace)| namespace);
        namespaces.chain(&self.terms).chain(&self.remote).chain(&self.ignored).map(String::len).sum()
    }

    /// Returns the edition of the standard context.
    pub const fn edition(&self) -> ContextEdition {
        self.edition
    }

    /// Returns the prefixes declared by the document, excluding the standard ones.
    pub fn prefixes(&self) -> impl Iterator<Item = (&str, &str)> {
        self.prefixes.iter().map(|(prefix, uri)| (prefix.as_str(), uri.as_str()))
    }

    /// Returns the namespace of `prefix`.
    pub fn namespace(&self, prefix: &str) -> Option<&str> {
        let own = self.prefixes.iter().find(|(own, _)| own == prefix).map(|(_, uri)| uri.as_str());
        own.or_else(|| match prefix {
            "gs1" => Some(self.edition.gs1_vocabulary()),
            _ => STANDARD.iter().find(|(standard, _)| *standard == prefix).map(|(_, uri)| *uri),
        })
    }

    /// Expands a compact URI. Returns `None` if `text` is not one.
    pub(crate) fn expanded(&self, text: &str) -> Option<String> {
        let (prefix, rest) = text.split_once(':')?;
        if rest.starts_with("//") {
            return None;
        }
        self.namespace(prefix).map(|namespace| [namespace, rest].concat())
    }

    /// Returns true if `key` is a valid extension key: a declared term, a name with a declared prefix, or a full URI.
    pub(crate) fn declares(&self, key: &str) -> bool {
        match key.split_once(':') {
            None => self.terms.iter().any(|term| term == key),
            Some((prefix, _)) if self.namespace(prefix).is_some() => true,
            Some((scheme, rest)) => rest.starts_with("//") || matches!(scheme, "urn" | "ni"),
        }
    }

    /// Returns true if this context declares everything in `other`, with the same meaning.
    pub(crate) fn covers(&self, other: &Self) -> bool {
        self.edition == other.edition
            && other.prefixes.iter().all(|prefix| self.prefixes.contains(prefix))
            && other.remote.iter().all(|url| self.remote.contains(url))
    }

    /// Adds the declarations from `other` that do not conflict with this context.
    pub(crate) fn joined(mut self, other: &Self) -> Self {
        for (prefix, uri) in &other.prefixes {
            if self.prefixes.iter().all(|(own, _)| own != prefix) {
                self.prefixes.push((prefix.clone(), uri.clone()));
                self.terms.push(prefix.clone());
            }
        }
        for url in &other.remote {
            if !self.remote.contains(url) {
                self.remote.push(url.clone());
            }
        }
        self
    }

    /// Serializes the context as a `@context` value.
    pub fn to_json(&self) -> Value {
        let mut parts = vec![Value::from(self.edition.url())];
        parts.extend(self.remote.iter().map(|url| Value::from(url.as_str())));
        parts.extend(
            self.prefixes
                .iter()
                .map(|(prefix, uri)| Value::Object(Map::from_iter([(prefix.clone(), Value::from(uri.as_str()))]))),
        );
        Value::Array(parts)
    }

    /// Parses the output of [`to_json`](Self::to_json).
    pub fn from_json(text: &str) -> Result<Self, DocumentError> {
        let root = JsonPath::Root("");
        Self::default().with(&Json::read(text, &root, MAX_DEPTH)?, &root)
    }

    fn add(&mut self, part: &Json<'_>, path: &JsonPath<'_>) -> Result<(), DocumentError> {
        match part {
            Json::Text(url) if is_uri(url) => self.declare(url),
            Json::Text(url) => return Err(DocumentError::new(path, Rule::Uri, "the URL of a context", url)),
            Json::Object(terms) => {
                for (term, meaning) in terms {
                    self.define(term, meaning);
                }
            }
            // In JSON-LD, `null` resets the preceding context.
            Json::Null => {}
            other => return Err(DocumentError::new(path, Rule::Type, "a URL or an object", &other.type_name())),
        }
        Ok(())
    }

    fn declare(&mut self, url: &str) {
        let is_standard = url.ends_with("epcis-context.jsonld") && url.contains("gs1");
        if !is_standard {
            self.remote.push(url.into());
        } else if url.contains("/2.0.0/") {
            self.edition = ContextEdition::V2_0_0;
        } else {
            self.edition = ContextEdition::V2_0_1;
        }
    }

    fn define(&mut self, term: &str, meaning: &Json<'_>) {
        let uri = meaning.as_text().or_else(|| meaning.text("@id"));
        match uri {
            Some(uri) if !term.starts_with('@') => {
                self.prefixes.retain(|(prefix, _)| prefix != term);
                self.prefixes.push((term.into(), uri.as_ref().into()));
                self.terms.push(term.into());
            }
            _ => self.terms.push(term.into()),
        }
    }
}

/// The namespace given to XML extension elements that have none, because JSON-LD needs one. The event hash omits it.
pub(crate) const NO_NAMESPACE: &str = "urn:medproof:xml:no-namespace:";

const MAX_DEPTH: usize = 16;

/// The standard prefixes that have the same meaning in every edition of the context.
const STANDARD: [(&str, &str); 7] = [
    ("epcis", "https://ref.gs1.org/epcis/"),
    ("cbv", "https://ref.gs1.org/cbv/"),
    ("cbvmda", "urn:epcglobal:cbv:mda:"),
    ("rdfs", "http://www.w3.org/2000/01/rdf-schema#"),
    ("owl", "http://www.w3.org/2002/07/owl#"),
    ("xsd", "http://www.w3.org/2001/XMLSchema#"),
    ("dcterms", "http://purl.org/dc/terms/"),
];

#[cfg(test)]
mod tests {
    use super::*;

    fn context(text: &str) -> JsonLdContext {
        JsonLdContext::from_json(text).unwrap_or_default()
    }

    #[test]
    fn the_edition_decides_what_gs1_is() {
        let old = context(r#"["https://ref.gs1.org/standards/epcis/2.0.0/epcis-context.jsonld"]"#);
        assert_eq!(old.expanded("gs1:Angle").as_deref(), Some("https://gs1.org/voc/Angle"));
        for new in ["2.0.1/", ""] {
            let new = context(&format!("\"https://ref.gs1.org/standards/epcis/{new}epcis-context.jsonld\""));
            assert_eq!(new.expanded("gs1:Angle").as_deref(), Some("https://ref.gs1.org/voc/Angle"));
        }
    }

    #[test]
    fn own_prefixes_count_and_the_last_one_wins() {
        let context = context(r#"[{"ext":"https://one/"},{"ext":"https://two/"},{"term":{"@id":"https://three/x"}}]"#);
        assert_eq!(context.expanded("ext:a").as_deref(), Some("https://two/a"));
        assert_eq!(context.expanded("https://ext:a"), None);
        assert!(context.declares("ext:a") && context.declares("cbvmda:lotNumber") && context.declares("term"));
        assert!(context.declares("https://example.com/a") && context.declares("urn:x:y"));
        assert!(!context.declares("other:a") && !context.declares("bare"));
    }

    #[test]
    fn context_round_trips_through_json() {
        let first = context(
            r#"["https://ref.gs1.org/standards/epcis/2.0.0/epcis-context.jsonld","https://example.com/c",{"ext":"https://one/"}]"#,
        );
        assert_eq!(context(&first.to_json().to_string()), first);
    }
}
