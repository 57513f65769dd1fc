//! Maps XML names to JSON-LD keys. EPCIS names get no prefix, and all others get a prefix declared in `@context`.
//!
//! XML does not interpret values, but JSON-LD expands the value `example:x` if the prefix `example` is declared. That
//! would change the event hash. So if any value in the document starts with a prefix, we never declare that prefix.

use crate::{
    budget::MAX_NAMESPACE_BYTES,
    context::{ContextEdition, NO_NAMESPACE},
    json::Json,
};
use quick_xml::name::{Namespace, QName, ResolveResult};
use std::{borrow::Cow, collections::HashSet};

/// The namespaces of a document.
pub(super) struct NamespaceTable<'x> {
    /// The prefixes that the document's values start with, such as `urn`. A prefix is the text before the first colon.
    /// None of these can be declared as a JSON-LD prefix.
    schemes: HashSet<&'x str>,
    /// The prefix and URI of each namespace to declare in `@context`.
    declared: Vec<(String, String)>,
    edition: Option<ContextEdition>,
}

/// An error converting an XML name to a JSON key.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum NameError {
    /// The prefix is not declared.
    Undeclared(String),
    /// The document has too many namespaces.
    TooMany,
    /// A prefix or namespace URI is longer than the given number of bytes. Their length is limited because they are
    /// repeated at every use.
    TooLong(usize),
}

impl<'x> NamespaceTable<'x> {
    pub(super) fn new(text: &'x str) -> Self {
        Self { schemes: schemes(text), declared: Vec::new(), edition: None }
    }

    /// Returns the JSON key of an element or attribute in the namespace `space`, or `None` for W3C names such as
    /// `xsi:type`.
    pub(super) fn key(&mut self, name: QName<'_>, space: ResolveResult<'_>) -> Result<Option<String>, NameError> {
        let local = name.local_name().into_inner();
        match space {
            ResolveResult::Unbound => Ok(Some(local.into())),
            ResolveResult::Unknown(prefix) => Err(NameError::Undeclared(prefix)),
            ResolveResult::Bound(Namespace(uri)) if uri.len() > MAX_NAMESPACE_BYTES => {
                Err(NameError::TooLong(MAX_NAMESPACE_BYTES))
            }
            ResolveResult::Bound(Namespace(uri)) if is_standard(uri) => Ok(Some(local.into())),
            ResolveResult::Bound(Namespace(uri)) if uri.starts_with("http://www.w3.org/") => Ok(None),
            ResolveResult::Bound(Namespace(uri)) => {
                let wanted = name.prefix().map_or("ns", |prefix| prefix.into_inner());
                if wanted.len() > MAX_PREFIX_BYTES {
                    return Err(NameError::TooLong(MAX_PREFIX_BYTES));
                }
                Ok(Some([self.prefix(uri, wanted)?, ":", local].concat()))
            }
        }
    }

    /// Returns the JSON key of a vendor's element or attribute that has no namespace.
    pub(super) fn vendor_key(&mut self, name: &str) -> Result<String, NameError> {
        Ok([self.prefix(NO_NAMESPACE, "vendor")?, ":", name].concat())
    }

    /// Detects the EPCIS edition from a declared namespace URI. The edition determines what `gs1:` means in values.
    pub(super) fn declare(&mut self, uri: &str) {
        let of_uri = ContextEdition::ALL.into_iter().find(|edition| edition.gs1_vocabulary() == uri);
        self.edition = self.edition.or(of_uri);
    }

    /// Builds the `@context` that declares all namespaces used.
    pub(super) fn context(&self) -> Json<'static> {
        // If no namespace identified the edition, assume EPCIS 2.0.0. The edition affects only `gs1:`, and that prefix
        // has the same meaning in all XML versions up to 2.0.0.
        let edition = self.edition.unwrap_or(ContextEdition::V2_0_0);
        let prefixes = self
            .declared
            .iter()
            .map(|(prefix, uri)| Json::Object(vec![(Cow::Owned(prefix.clone()), Json::Text(Cow::Owned(uri.clone())))]));
        Json::List(std::iter::once(Json::Text(Cow::Borrowed(edition.url()))).chain(prefixes).collect())
    }

    fn prefix(&mut self, uri: &str, wanted: &str) -> Result<&str, NameError> {
        let index = match self.declared.iter().position(|(_, known)| known == uri) {
            Some(index) => index,
            None if self.declared.len() == MAX_NAMESPACES => return Err(NameError::TooMany),
            None => {
                self.declared.push((self.free_prefix(wanted), uri.into()));
                self.declared.len() - 1
            }
        };
        self.declared.get(index).map(|(prefix, _)| prefix.as_str()).ok_or(NameError::TooMany)
    }

    fn free_prefix(&self, wanted: &str) -> String {
        let is_free = |prefix: &String| {
            !self.schemes.contains(prefix.as_str()) && self.declared.iter().all(|(taken, _)| taken != prefix)
        };
        let numbered = (1_u64..).map(|number| format!("{wanted}{number}"));
        std::iter::once(wanted.to_owned()).chain(numbered).find(is_free).unwrap_or_default()
    }
}

/// Returns true for the namespaces of any EPCIS version.
fn is_standard(uri: &str) -> bool {
    uri.starts_with("urn:epcglobal:") && uri.contains("xsd:")
}

/// Collects the prefixes, such as `urn` in `urn:epc:…`, that attribute values and element text start with.
fn schemes(text: &str) -> HashSet<&str> {
    let starts = text.match_indices(['"', '\'', '>']).filter_map(|(at, mark)| {
        let value = text.get(at + 1..)?;
        let value = if mark == ">" { value.trim_start() } else { value };
        let end = value.find(|c: char| !(c.is_alphanumeric() || matches!(c, '-' | '_' | '.')))?;
        value.get(end..)?.starts_with(':').then(|| value.get(..end))?
    });
    starts.collect()
}

/// Maximum number of non-standard namespaces in a document.
const MAX_NAMESPACES: usize = 100;

const MAX_PREFIX_BYTES: usize = 128;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_prefixes_used_by_values() {
        let found = schemes("<a:b xmlns:a='urn:x' c:d=\"e:f\" g:h='i'>\n j:k <l:m/></a:b>");
        assert_eq!(found, HashSet::from(["urn", "e", "j"]));
    }

    #[test]
    fn a_prefix_that_a_value_begins_with_is_not_declared() {
        let mut names = NamespaceTable::new("<x a='ext:1' b='ext1:2'/>");
        let key =
            |names: &mut NamespaceTable<'_>, name, uri| names.key(QName(name), ResolveResult::Bound(Namespace(uri)));
        assert_eq!(key(&mut names, "ext:a", "https://one/"), Ok(Some("ext2:a".into())));
        assert_eq!(key(&mut names, "other:a", "https://one/"), Ok(Some("ext2:a".into())));
        assert_eq!(key(&mut names, "a", "https://two/"), Ok(Some("ns:a".into())));
        assert_eq!(key(&mut names, "epcis:a", "urn:epcglobal:epcis:xsd:1"), Ok(Some("a".into())));
        assert_eq!(key(&mut names, "xsi:type", "http://www.w3.org/2001/XMLSchema-instance"), Ok(None));
        let context = names.context().to_string();
        assert!(context.ends_with(r#"{"ext2":"https://one/"},{"ns":"https://two/"}]"#), "{context}");
    }
}
