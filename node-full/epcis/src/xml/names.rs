//! Names of XML as keys of JSON-LD: the standard's own are bare, all others have a prefix that the context declares.
//!
//! XML leaves values alone, but JSON-LD reads `example:x` as shortened where `example` is declared. So that a value stays
//! what it is, and with it the event hash, no prefix is what a value begins with.

use crate::{budget::MAX_NAMESPACE_BYTES, context::Edition, json::Json};
use quick_xml::name::{Namespace, QName, ResolveResult};
use std::{borrow::Cow, collections::HashSet};

/// The namespaces of a document.
pub(super) struct Names<'x> {
    /// What stands before a colon where a value begins.
    schemes: HashSet<&'x str>,
    /// Prefix and URI.
    spaces: Vec<(String, String)>,
    edition: Option<Edition>,
}

/// Why a name cannot be written in JSON.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum NameError {
    /// Nothing declares its prefix.
    Undeclared(String),
    /// The document has too many namespaces.
    TooMany,
    /// Its prefix or namespace, which is repeated for every use, exceeds this many bytes.
    TooLong(usize),
}

impl<'x> Names<'x> {
    pub(super) fn new(text: &'x str) -> Self {
        Self { schemes: schemes(text), spaces: Vec::new(), edition: None }
    }

    /// The key of an element or attribute, found in the namespace `space`; none for what only XML itself needs.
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

    /// Takes note of a declaration: what `gs1:` means in values differs between editions of the standard.
    pub(super) fn declare(&mut self, uri: &str) {
        let of_uri = Edition::ALL.into_iter().find(|edition| edition.gs1_vocabulary() == uri);
        self.edition = self.edition.or(of_uri);
    }

    /// The `@context` that declares all of them.
    pub(super) fn context(&self) -> Json<'static> {
        // XML of the first edition and before knows one meaning only.
        let edition = self.edition.unwrap_or(Edition::V2_0_0);
        let prefixes = self
            .spaces
            .iter()
            .map(|(prefix, uri)| Json::Object(vec![(Cow::Owned(prefix.clone()), Json::Text(Cow::Owned(uri.clone())))]));
        Json::List(std::iter::once(Json::Text(Cow::Borrowed(edition.url()))).chain(prefixes).collect())
    }

    fn prefix(&mut self, uri: &str, wanted: &str) -> Result<&str, NameError> {
        let place = match self.spaces.iter().position(|(_, known)| known == uri) {
            Some(place) => place,
            None if self.spaces.len() == MOST_SPACES => return Err(NameError::TooMany),
            None => {
                self.spaces.push((self.free_prefix(wanted), uri.into()));
                self.spaces.len() - 1
            }
        };
        self.spaces.get(place).map(|(prefix, _)| prefix.as_str()).ok_or(NameError::TooMany)
    }

    fn free_prefix(&self, wanted: &str) -> String {
        let is_free = |prefix: &String| {
            !self.schemes.contains(prefix.as_str()) && self.spaces.iter().all(|(taken, _)| taken != prefix)
        };
        let numbered = (1_u64..).map(|number| format!("{wanted}{number}"));
        std::iter::once(wanted.to_owned()).chain(numbered).find(is_free).unwrap_or_default()
    }
}

/// The namespaces of EPCIS itself, of all its versions.
fn is_standard(uri: &str) -> bool {
    uri.starts_with("urn:epcglobal:") && uri.contains("xsd:")
}

/// What stands before a colon where an attribute's value or an element's text begins.
fn schemes(text: &str) -> HashSet<&str> {
    let starts = text.match_indices(['"', '\'', '>']).filter_map(|(at, mark)| {
        let value = text.get(at + 1..)?;
        let value = if mark == ">" { value.trim_start() } else { value };
        let end = value.find(|c: char| !(c.is_alphanumeric() || matches!(c, '-' | '_' | '.')))?;
        value.get(end..)?.starts_with(':').then(|| value.get(..end))?
    });
    starts.collect()
}

/// Namespaces of one document besides the standard's.
const MOST_SPACES: usize = 100;

const MAX_PREFIX_BYTES: usize = 128;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_tell_which_prefixes_are_taken() {
        let found = schemes("<a:b xmlns:a='urn:x' c:d=\"e:f\" g:h='i'>\n j:k <l:m/></a:b>");
        assert_eq!(found, HashSet::from(["urn", "e", "j"]));
    }

    #[test]
    fn a_prefix_that_a_value_begins_with_is_not_declared() {
        let mut names = Names::new("<x a='ext:1' b='ext1:2'/>");
        let key = |names: &mut Names<'_>, name, uri| names.key(QName(name), ResolveResult::Bound(Namespace(uri)));
        assert_eq!(key(&mut names, "ext:a", "https://one/"), Ok(Some("ext2:a".into())));
        assert_eq!(key(&mut names, "other:a", "https://one/"), Ok(Some("ext2:a".into())));
        assert_eq!(key(&mut names, "a", "https://two/"), Ok(Some("ns:a".into())));
        assert_eq!(key(&mut names, "epcis:a", "urn:epcglobal:epcis:xsd:1"), Ok(Some("a".into())));
        assert_eq!(key(&mut names, "xsi:type", "http://www.w3.org/2001/XMLSchema-instance"), Ok(None));
        let context = names.context().to_string();
        assert!(context.ends_with(r#"{"ext2":"https://one/"},{"ns":"https://two/"}]"#), "{context}");
    }
}
