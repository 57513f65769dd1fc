//! Table-driven validation against the EPCIS JSON schema.
//!
//! This follows EPCIS 2.0 section 10 and its JSON schema. Where the official examples violate the schema (EPCIS 1.x
//! spellings of terms, `persistentDisposition` in any event), this module accepts what the examples do.

use crate::{
    context::JsonLdContext,
    error::{DocumentError, Rule},
    identifier::is_patient_data,
    json::Json,
    pointer::JsonPath,
    time::{UnixMicros, is_offset},
    uri::is_uri,
    words::{
        ALERT, BIZ_STEP, COMPONENT, DISPOSITION, ERROR_REASON, MEASUREMENT, PARTY_TYPE, TRANSACTION_TYPE, Vocabulary,
    },
};
use std::{borrow::Cow, collections::HashSet};

/// The schema of a JSON value.
pub(crate) enum ValueSchema {
    /// Any JSON value.
    Any,
    /// A JSON-LD context. It is parsed before validation, so it is not checked here.
    Context,
    Uri,
    Time,
    /// A time that decides nothing, and may therefore lack its zone.
    LenientTime,
    Offset,
    Text,
    Number,
    Bool,
    /// A string accepted by a predicate, with a description for errors.
    Form(fn(&str) -> bool, &'static str),
    Enum(&'static [&'static str]),
    Word(&'static Vocabulary),
    Object(&'static ObjectSchema),
    List(&'static ListSchema),
    /// One value, or a list of them.
    OneOrMany(&'static ListSchema),
}

/// The schema of a list.
pub(crate) struct ListSchema {
    element: ValueSchema,
    min: usize,
    unique: bool,
}

/// The schema of an object.
pub(crate) struct ObjectSchema {
    /// The JSON properties that EPCIS defines for this object, in groups that several schemas can share.
    pub(crate) fields: &'static [&'static [PropertySchema]],
    pub(crate) required: &'static [&'static str],
    /// The object must have at least one of these properties. An empty list imposes no requirement.
    pub(crate) one_of: &'static [&'static str],
    pub(crate) others: AdditionalProperties,
}

/// The name and schema of a JSON property that EPCIS defines.
pub(crate) type PropertySchema = (&'static str, ValueSchema);

/// The properties that an object may have in addition to those that EPCIS defines.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum AdditionalProperties {
    /// No additional properties are allowed.
    None,
    /// Extension properties are allowed if `@context` declares their prefix.
    Extensions,
    /// Any additional property is allowed.
    Any,
}

/// A validator that walks values and collects errors.
pub(crate) struct SchemaChecker<'c> {
    pub(crate) context: &'c JsonLdContext,
    pub(crate) errors: &'c mut Vec<DocumentError>,
    /// Number of list elements still allowed.
    pub(crate) elements_left: usize,
}

impl SchemaChecker<'_> {
    /// Checks `value` against the schema `shape` and records any errors.
    pub(crate) fn check(&mut self, shape: &ValueSchema, value: &Json<'_>, path: &JsonPath<'_>) {
        match shape {
            ValueSchema::Context => {}
            ValueSchema::Any => self.check_other(value, path),
            ValueSchema::Number if value.as_number().is_some() => {}
            ValueSchema::Number => self.reject(path, Rule::Type, "a number", value),
            ValueSchema::Bool if matches!(value, Json::Bool(_)) => {}
            ValueSchema::Bool => self.reject(path, Rule::Type, "true or false", value),
            ValueSchema::Object(object) => self.check_object(object, value, path),
            ValueSchema::List(list) => self.check_list(list, value, path),
            ValueSchema::OneOrMany(list) if matches!(value, Json::List(_)) => self.check_list(list, value, path),
            ValueSchema::OneOrMany(list) => self.check(&list.element, value, path),
            _ => self.check_text(shape, value, path),
        }
    }

    /// Records an error.
    pub(crate) fn reject(&mut self, path: &JsonPath<'_>, rule: Rule, expected: impl Into<String>, value: &Json<'_>) {
        if self.errors.len() < MAX_ERRORS {
            self.errors.push(DocumentError::new(path, rule, expected, &value.type_name()));
        }
    }

    fn check_text(&mut self, shape: &ValueSchema, value: &Json<'_>, path: &JsonPath<'_>) {
        let Some(text) = value.as_text() else { return self.reject(path, Rule::Type, describe(shape), value) };
        let (is_valid, rule) = match shape {
            ValueSchema::Uri => (is_uri(text), Rule::Uri),
            ValueSchema::Time => (UnixMicros::read(text).is_some(), Rule::Time),
            ValueSchema::LenientTime => (UnixMicros::read_assuming_utc(text).is_some(), Rule::Time),
            ValueSchema::Offset => (is_offset(text), Rule::Form),
            ValueSchema::Form(test, _) => (test(text), Rule::Form),
            ValueSchema::Enum(words) => (words.contains(&text.as_ref()), Rule::Word),
            ValueSchema::Word(vocabulary) => (vocabulary.read(text, self.context).is_some(), Rule::Word),
            _ => (true, Rule::Form),
        };
        if !is_valid {
            self.reject(path, rule, describe(shape), value);
        } else if is_patient_data(text) {
            self.reject(path, Rule::PatientData, NO_PATIENT, &Json::Null);
        }
    }

    fn check_list(&mut self, list: &ListSchema, value: &Json<'_>, path: &JsonPath<'_>) {
        let Json::List(elements) = value else { return self.reject(path, Rule::Type, "a list", value) };
        if elements.len() < list.min {
            self.reject(path, Rule::Empty, "at least one element", value);
        }
        let Some(left) = self.elements_left.checked_sub(elements.len()) else {
            return self.reject(path, Rule::Elements, "fewer elements in the event's lists", value);
        };
        self.elements_left = left;
        let mut seen = HashSet::with_capacity(if list.unique { elements.len() } else { 0 });
        for (index, element) in elements.iter().enumerate() {
            let path = path.index(index);
            self.check(&list.element, element, &path);
            if list.unique && element.as_text().is_some_and(|text| !seen.insert(text.as_ref())) {
                self.reject(&path, Rule::Twice, "each element once", element);
            }
        }
    }

    fn check_object(&mut self, object: &ObjectSchema, value: &Json<'_>, path: &JsonPath<'_>) {
        let Json::Object(members) = value else { return self.reject(path, Rule::Type, "an object", value) };
        for required in object.required {
            if value.get(required).is_none() {
                self.reject(&path.key(required), Rule::Missing, "a value", &Json::Null);
            }
        }
        if !object.one_of.is_empty() && object.one_of.iter().all(|key| value.get(key).is_none()) {
            self.reject(path, Rule::Missing, object.one_of.join(" or "), value);
        }
        for (key, member) in members {
            let path = path.key(key);
            match object.shape_of(key) {
                Some(shape) => self.check(shape, member, &path),
                None => self.check_extra(object.others, key, member, &path),
            }
        }
    }

    fn check_extra(&mut self, others: AdditionalProperties, key: &str, member: &Json<'_>, path: &JsonPath<'_>) {
        let is_allowed = match others {
            AdditionalProperties::None => false,
            AdditionalProperties::Any => true,
            AdditionalProperties::Extensions => self.context.declares(key),
        };
        match (is_allowed, others == AdditionalProperties::Extensions && key.contains(':')) {
            (true, _) => self.check_other(member, path),
            (false, true) => self.reject(path, Rule::Prefix, "a prefix that `@context` declares", member),
            (false, false) => self.reject(path, Rule::Unknown, "no such member", member),
        }
    }

    /// Scans free-form content for patient identifiers.
    fn check_other(&mut self, value: &Json<'_>, path: &JsonPath<'_>) {
        match value {
            Json::Text(text) if is_patient_data(text) => {
                self.reject(path, Rule::PatientData, NO_PATIENT, &Json::Null);
            }
            Json::List(elements) => {
                elements.iter().enumerate().for_each(|(index, element)| self.check_other(element, &path.index(index)));
            }
            Json::Object(members) => members.iter().for_each(|(key, member)| self.check_other(member, &path.key(key))),
            _ => {}
        }
    }
}

impl ObjectSchema {
    fn shape_of(&self, key: &str) -> Option<&'static ValueSchema> {
        self.fields.iter().copied().flatten().find(|(name, _)| *name == key).map(|(_, shape)| shape)
    }
}

/// Returns true if `name` is a property of any event type, ignoring case.
pub(crate) fn is_event_field(name: &str) -> bool {
    let groups = [&OBJECT_EVENT, &AGGREGATION_EVENT, &TRANSFORMATION_EVENT].into_iter().flat_map(|event| event.fields);
    groups.copied().flatten().any(|(field, _)| field.eq_ignore_ascii_case(name))
}

/// Describes the expected value for error messages.
fn describe(shape: &ValueSchema) -> Cow<'static, str> {
    Cow::Borrowed(match shape {
        ValueSchema::Uri => "a URI",
        ValueSchema::Time | ValueSchema::LenientTime => {
            "a date and time with offset, such as 2026-01-31T09:30:00+01:00"
        }
        ValueSchema::Offset => "an offset from -14:00 to +14:00",
        ValueSchema::Form(_, name) => name,
        ValueSchema::Word(vocabulary) => vocabulary.name,
        ValueSchema::Enum(words) => return Cow::Owned(format!("one of {}", words.join(", "))),
        _ => "text",
    })
}

fn is_uom(text: &str) -> bool {
    matches!(text.len(), 2 | 3) && text.bytes().all(|c| c.is_ascii_uppercase() || c.is_ascii_digit())
}

fn is_hex(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|c| c.is_ascii_hexdigit())
}

/// Returns true for dot-separated numbers such as `2.0`.
pub(crate) fn is_version(text: &str) -> bool {
    text.split('.').all(|part| !part.is_empty() && part.bytes().all(|c| c.is_ascii_digit()))
}

/// Maximum number of errors reported per event.
const MAX_ERRORS: usize = 50;

const NO_PATIENT: &str = "no identifier of a patient (AI 7250 to 7259, 8018)";

const fn list(of: ValueSchema, min: usize) -> ListSchema {
    ListSchema { element: of, min, unique: false }
}

static URIS: ListSchema = list(ValueSchema::Uri, 0);
static EPCS: ListSchema = ListSchema { element: ValueSchema::Uri, min: 0, unique: true };
static QUANTITIES: ListSchema = list(
    ValueSchema::Object(&ObjectSchema {
        fields: &[&[
            ("epcClass", ValueSchema::Uri),
            ("quantity", ValueSchema::Number),
            ("uom", ValueSchema::Form(is_uom, "two or three capital letters or digits (UN/ECE Recommendation 20)")),
        ]],
        required: &["epcClass"],
        one_of: &[],
        others: AdditionalProperties::None,
    }),
    0,
);
static TRANSACTIONS: ListSchema = list(
    ValueSchema::Object(&ObjectSchema {
        fields: &[&[("type", ValueSchema::Word(&TRANSACTION_TYPE)), ("bizTransaction", ValueSchema::Uri)]],
        required: &["bizTransaction"],
        one_of: &[],
        others: AdditionalProperties::None,
    }),
    0,
);
static SOURCES: ListSchema = list(
    ValueSchema::Object(&ObjectSchema {
        fields: &[&[("type", ValueSchema::Word(&PARTY_TYPE)), ("source", ValueSchema::Uri)]],
        required: &["type", "source"],
        one_of: &[],
        others: AdditionalProperties::None,
    }),
    0,
);
static DESTINATIONS: ListSchema = list(
    ValueSchema::Object(&ObjectSchema {
        fields: &[&[("type", ValueSchema::Word(&PARTY_TYPE)), ("destination", ValueSchema::Uri)]],
        required: &["type", "destination"],
        one_of: &[],
        others: AdditionalProperties::None,
    }),
    0,
);
static DISPOSITIONS: ListSchema = ListSchema { element: ValueSchema::Word(&DISPOSITION), min: 1, unique: true };
static LOCATION: ObjectSchema = ObjectSchema {
    fields: &[&[("id", ValueSchema::Uri)]],
    required: &["id"],
    one_of: &[],
    others: AdditionalProperties::Any,
};
static DEVICE: [PropertySchema; 6] = [
    ("time", ValueSchema::Time),
    ("deviceID", ValueSchema::Uri),
    ("deviceMetadata", ValueSchema::Uri),
    ("rawData", ValueSchema::Uri),
    ("dataProcessingMethod", ValueSchema::Uri),
    ("bizRules", ValueSchema::Uri),
];
static SENSORS: ListSchema = list(
    ValueSchema::Object(&ObjectSchema {
        fields: &[&[
            (
                "sensorMetadata",
                ValueSchema::Object(&ObjectSchema {
                    fields: &[&DEVICE, &[("startTime", ValueSchema::Time), ("endTime", ValueSchema::Time)]],
                    required: &[],
                    one_of: &[],
                    others: AdditionalProperties::Extensions,
                }),
            ),
            ("sensorReport", ValueSchema::List(&REPORTS)),
        ]],
        required: &["sensorReport"],
        one_of: &[],
        others: AdditionalProperties::Extensions,
    }),
    0,
);
static REPORTS: ListSchema = list(
    ValueSchema::Object(&ObjectSchema {
        fields: &[&DEVICE, &MEASUREMENT_FIELDS],
        required: &[],
        one_of: &["type", "exception"],
        others: AdditionalProperties::Extensions,
    }),
    1,
);
static MEASUREMENT_FIELDS: [PropertySchema; 18] = [
    ("type", ValueSchema::Word(&MEASUREMENT)),
    ("exception", ValueSchema::Word(&ALERT)),
    ("microorganism", ValueSchema::Uri),
    ("chemicalSubstance", ValueSchema::Uri),
    ("coordinateReferenceSystem", ValueSchema::Uri),
    ("component", ValueSchema::Word(&COMPONENT)),
    ("value", ValueSchema::Number),
    ("minValue", ValueSchema::Number),
    ("maxValue", ValueSchema::Number),
    ("meanValue", ValueSchema::Number),
    ("sDev", ValueSchema::Number),
    ("percRank", ValueSchema::Number),
    ("percValue", ValueSchema::Number),
    ("uom", ValueSchema::Text),
    ("stringValue", ValueSchema::Text),
    ("booleanValue", ValueSchema::Bool),
    ("hexBinaryValue", ValueSchema::Form(is_hex, "hexadecimal digits")),
    ("uriValue", ValueSchema::Uri),
];

/// The properties common to all event types.
static COMMON: [PropertySchema; 13] = [
    ("@context", ValueSchema::Context),
    ("type", ValueSchema::Text),
    ("eventTime", ValueSchema::Time),
    ("recordTime", ValueSchema::LenientTime),
    ("eventTimeZoneOffset", ValueSchema::Offset),
    ("eventID", ValueSchema::Uri),
    ("certificationInfo", ValueSchema::OneOrMany(&URIS)),
    (
        "errorDeclaration",
        ValueSchema::Object(&ObjectSchema {
            fields: &[&[
                ("declarationTime", ValueSchema::Time),
                ("reason", ValueSchema::Word(&ERROR_REASON)),
                ("correctiveEventIDs", ValueSchema::List(&URIS)),
            ]],
            required: &["declarationTime"],
            one_of: &[],
            others: AdditionalProperties::Extensions,
        }),
    ),
    ("bizStep", ValueSchema::Word(&BIZ_STEP)),
    ("disposition", ValueSchema::Word(&DISPOSITION)),
    (
        "persistentDisposition",
        ValueSchema::Object(&ObjectSchema {
            fields: &[&[("set", ValueSchema::List(&DISPOSITIONS)), ("unset", ValueSchema::List(&DISPOSITIONS))]],
            required: &[],
            one_of: &["set", "unset"],
            others: AdditionalProperties::None,
        }),
    ),
    ("readPoint", ValueSchema::Object(&LOCATION)),
    ("bizLocation", ValueSchema::Object(&LOCATION)),
];
static LISTS: [PropertySchema; 4] = [
    ("bizTransactionList", ValueSchema::List(&TRANSACTIONS)),
    ("sourceList", ValueSchema::List(&SOURCES)),
    ("destinationList", ValueSchema::List(&DESTINATIONS)),
    ("sensorElementList", ValueSchema::List(&SENSORS)),
];
static ACTION: [PropertySchema; 1] = [("action", ValueSchema::Enum(&["ADD", "OBSERVE", "DELETE"]))];
static ILMD: [PropertySchema; 1] = [(
    "ilmd",
    ValueSchema::Object(&ObjectSchema {
        fields: &[],
        required: &[],
        one_of: &[],
        others: AdditionalProperties::Extensions,
    }),
)];
static OBJECTS: [PropertySchema; 2] =
    [("epcList", ValueSchema::List(&EPCS)), ("quantityList", ValueSchema::List(&QUANTITIES))];
static PARENT: [PropertySchema; 1] = [("parentID", ValueSchema::Uri)];
static CHILDREN: [PropertySchema; 2] =
    [("childEPCs", ValueSchema::List(&URIS)), ("childQuantityList", ValueSchema::List(&QUANTITIES))];
static TRANSFORMATION_FIELDS: [PropertySchema; 5] = [
    ("inputEPCList", ValueSchema::List(&EPCS)),
    ("inputQuantityList", ValueSchema::List(&QUANTITIES)),
    ("outputEPCList", ValueSchema::List(&EPCS)),
    ("outputQuantityList", ValueSchema::List(&QUANTITIES)),
    ("transformationID", ValueSchema::Uri),
];

const fn event(fields: &'static [&'static [PropertySchema]], required: &'static [&'static str]) -> ObjectSchema {
    ObjectSchema { fields, required, one_of: &[], others: AdditionalProperties::Extensions }
}

pub(crate) static OBJECT_EVENT: ObjectSchema =
    event(&[&COMMON, &ACTION, &OBJECTS, &LISTS, &ILMD], &["eventTime", "eventTimeZoneOffset", "action"]);
pub(crate) static AGGREGATION_EVENT: ObjectSchema =
    event(&[&COMMON, &ACTION, &PARENT, &CHILDREN, &LISTS], &["eventTime", "eventTimeZoneOffset", "action"]);
pub(crate) static TRANSACTION_EVENT: ObjectSchema = event(
    &[&COMMON, &ACTION, &PARENT, &OBJECTS, &LISTS],
    &["eventTime", "eventTimeZoneOffset", "action", "bizTransactionList"],
);
pub(crate) static TRANSFORMATION_EVENT: ObjectSchema =
    event(&[&COMMON, &TRANSFORMATION_FIELDS, &LISTS, &ILMD], &["eventTime", "eventTimeZoneOffset"]);
pub(crate) static ASSOCIATION_EVENT: ObjectSchema =
    event(&[&COMMON, &ACTION, &PARENT, &CHILDREN, &LISTS], &["eventTime", "eventTimeZoneOffset", "action", "parentID"]);
pub(crate) static HEADER: ObjectSchema = ObjectSchema {
    fields: &[&[("epcisMasterData", ValueSchema::Any)]],
    required: &[],
    one_of: &[],
    others: AdditionalProperties::Extensions,
};
