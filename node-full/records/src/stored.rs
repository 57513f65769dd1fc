//! A stored resource and its FHIR form: the received document plus the ID and version that the node assigns.

use crate::{element, id::ResourceId, resource::FhirResource};
use medproof_basics::clock;
use medproof_core::header::UnixMillis;
use serde::ser::{Error, Serialize, SerializeMap, Serializer};
use serde_json::{Map, Value, json};

/// One stored version of a resource.
#[derive(Debug)]
#[expect(clippy::exhaustive_structs, reason = "a stored resource has exactly these fields")]
pub struct StoredResource {
    /// The resource ID.
    pub id: ResourceId,
    /// The version number, starting at 1.
    pub version: u32,
    /// The time at which this version was written.
    pub time: UnixMillis,
    /// The content.
    pub resource: FhirResource,
}

impl Serialize for StoredResource {
    fn serialize<S: Serializer>(&self, encoder: S) -> Result<S::Ok, S::Error> {
        let members = element::members(self.resource.text()).map_err(S::Error::custom)?;
        let find = |name: &str| members.iter().find(|(member, _)| member == name).map(|(_, value)| value.get());
        let mut meta: Map<String, Value> =
            find("meta").and_then(|text| serde_json::from_str(text).ok()).unwrap_or_default();
        meta.insert("versionId".into(), self.version.to_string().into());
        meta.insert("lastUpdated".into(), clock::format_time(self.time).into());
        let mut map = encoder.serialize_map(None)?;
        map.serialize_entry("resourceType", self.resource.kind().name())?;
        map.serialize_entry("id", &self.id.to_string())?;
        map.serialize_entry("meta", &json!(meta))?;
        for (name, value) in members.iter().filter(|(name, _)| !SERVER_ELEMENTS.contains(&name.as_str())) {
            map.serialize_entry(name, value)?;
        }
        map.end()
    }
}

/// Elements that the node sets itself.
const SERVER_ELEMENTS: [&str; 3] = ["resourceType", "id", "meta"];
