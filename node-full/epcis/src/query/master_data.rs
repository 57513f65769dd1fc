//! Looks up fields of an event's instance/lot master data (`ilmd`) by name, accepting the spellings of all versions of
//! the standard.

use crate::{context::JsonLdContext, event::Event, json::Json, lot_data::MASTER_DATA};

/// The name of a field in `ilmd`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct MasterDataField {
    namespace: String,
    name: String,
}

impl MasterDataField {
    /// Parses `cbvmda:lotNumber`, `urn:epcglobal:cbv:mda#lotNumber` or any other full URI.
    pub(super) fn read(text: &str) -> Option<Self> {
        let full = JsonLdContext::default().expanded(text).unwrap_or_else(|| text.into());
        let start = full.rfind([':', '/', '#'])? + 1;
        let (namespace, name) = full.split_at_checked(start)?;
        let namespace = namespace.trim_end_matches('#').to_owned();
        (!name.is_empty()).then(|| Self { namespace, name: name.into() })
    }

    /// Returns true if any value of the field passes `test`.
    pub(super) fn any(&self, event: &Event<'_>, test: impl Fn(&str) -> bool) -> bool {
        let own = self.namespace.as_str();
        let namespaces = if MASTER_DATA.contains(&own) { &MASTER_DATA[..] } else { &[own][..] };
        match event.extension_member(namespaces, &self.name) {
            Some((Some(_), _, value)) => passes(value, &test),
            _ => false,
        }
    }
}

fn passes(value: &Json<'_>, test: &impl Fn(&str) -> bool) -> bool {
    match value {
        Json::Text(text) => test(text),
        Json::Number(number) => test(&number.to_string()),
        Json::List(elements) => elements.iter().any(|element| passes(element, test)),
        // An XML element with both text and attributes is converted to an object. Test its text.
        Json::Object(_) => value.text("#text").is_some_and(|text| test(text)),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_needs_its_namespace() {
        let read = |text| MasterDataField::read(text).map(|field| [field.namespace, field.name]);
        let lot = |namespace: &str| Some([namespace.into(), "lotNumber".into()]);
        assert_eq!(read("cbvmda:lotNumber"), lot("urn:epcglobal:cbv:mda:"));
        assert_eq!(read("urn:epcglobal:cbv:mda#lotNumber"), lot("urn:epcglobal:cbv:mda"));
        assert_eq!(read("https://own.example/lotNumber"), lot("https://own.example/"));
        assert_eq!(read("lotNumber"), None);
    }
}
