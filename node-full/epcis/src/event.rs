//! Parsing and validation of EPCIS events (EPCIS 2.0 section 7.4).

#[doc(hidden)]
pub use crate::compat::in_event::*;
use crate::{
    context::JsonLdContext,
    error::{DocumentError, Rule},
    identifier::Identifier,
    json::Json,
    pointer::JsonPath,
    sensor::SensorElement,
    shape::{
        AGGREGATION_EVENT, ASSOCIATION_EVENT, OBJECT_EVENT, ObjectSchema, SchemaChecker, TRANSACTION_EVENT,
        TRANSFORMATION_EVENT, ValueSchema,
    },
    time::UnixMicros,
    words::{BIZ_STEP, DISPOSITION, ERROR_REASON, PARTY_TYPE, TRANSACTION_TYPE, Vocabulary, VocabularyTerm},
};
use std::{borrow::Cow, sync::Arc};

/// A validated event. It can only be constructed from input that follows the standard.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Event<'a> {
    /// The event type.
    pub kind: EventType,
    /// The event's action; `None` for a transformation.
    pub action: Option<EventAction>,
    /// The time at which the event happened.
    pub event_time: UnixMicros,
    /// The time at which a previous EPCIS repository recorded the event. This node replaces it with its own record
    /// time.
    pub record_time: Option<UnixMicros>,
    /// The time zone offset at the event's location, as written.
    pub offset: Cow<'a, str>,
    /// The event ID supplied by the sender.
    pub event_id: Option<Cow<'a, str>>,
    /// The declaration that an earlier event was wrong.
    pub error: Option<ErrorDeclaration<'a>>,
    /// The logistic unit or assembly that contains the objects (`parentID`).
    pub parent: Option<Identifier<'a>>,
    /// The individually identified objects: `epcList` or `childEPCs`.
    pub epcs: Vec<Identifier<'a>>,
    /// The objects given by class and quantity: `quantityList` or `childQuantityList`.
    pub quantities: Vec<QuantityElement<'a>>,
    /// The inputs of a transformation.
    pub inputs: Vec<Identifier<'a>>,
    /// The inputs of a transformation that are given by class and quantity.
    pub input_quantities: Vec<QuantityElement<'a>>,
    /// The outputs of a transformation.
    pub outputs: Vec<Identifier<'a>>,
    /// The outputs of a transformation that are given by class and quantity.
    pub output_quantities: Vec<QuantityElement<'a>>,
    /// The ID that links the events of one transformation.
    pub transformation_id: Option<Cow<'a, str>>,
    /// The business step.
    pub biz_step: Option<VocabularyTerm<'a>>,
    /// The business state of the objects after the event.
    pub disposition: Option<VocabularyTerm<'a>>,
    /// Persistent dispositions that the event sets.
    pub persistent_set: Vec<VocabularyTerm<'a>>,
    /// Persistent dispositions that the event unsets.
    pub persistent_unset: Vec<VocabularyTerm<'a>>,
    /// The location at which the event was captured.
    pub read_point: Option<Cow<'a, str>>,
    /// The location of the objects after the event.
    pub biz_location: Option<Cow<'a, str>>,
    /// The related business transactions, each with its type.
    pub transactions: Vec<TypedId<'a>>,
    /// The source parties or locations, each with its type.
    pub sources: Vec<TypedId<'a>>,
    /// The destination parties or locations, each with its type.
    pub destinations: Vec<TypedId<'a>>,
    /// The sensor data.
    pub sensors: Vec<SensorElement<'a>>,
    /// The complete event as JSON.
    pub json: Json<'a>,
    /// The JSON-LD context that applies to the event.
    pub context: Arc<JsonLdContext>,
}

/// The five kinds of event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum EventType {
    /// Something happened to one or more objects.
    Object,
    /// Objects were added to or removed from a containing unit.
    Aggregation,
    /// Objects belong to a business transaction.
    Transaction,
    /// Input objects were consumed to produce outputs.
    Transformation,
    /// An object was attached to another.
    Association,
}

/// The effect of an event on the lifecycle of the entity that it describes (EPCIS 2.0 section 7.3.2).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum EventAction {
    /// The entity was created or added to.
    Add,
    /// The entity is unchanged.
    Observe,
    /// The entity was removed, or had objects removed from it.
    Delete,
}

/// A quantity of one class of objects, such as a product or lot.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct QuantityElement<'a> {
    /// The class.
    pub class: Identifier<'a>,
    /// The amount.
    pub quantity: Option<f64>,
    /// The unit of measure (UN/ECE Recommendation 20); `None` means a count of items.
    pub uom: Option<Cow<'a, str>>,
}

/// An identifier of a business transaction, source or destination, with its type.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct TypedId<'a> {
    /// The type.
    pub kind: Option<VocabularyTerm<'a>>,
    /// The identifier, as written.
    pub id: Cow<'a, str>,
}

/// The declaration that an earlier event was wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ErrorDeclaration<'a> {
    /// The time of the declaration.
    pub time: Option<UnixMicros>,
    /// The reason for the declaration.
    pub reason: Option<VocabularyTerm<'a>>,
    /// The IDs of the corrective events.
    pub corrective_event_ids: Vec<Cow<'a, str>>,
}

impl EventType {
    /// All kinds.
    pub const ALL: [Self; 5] =
        [Self::Object, Self::Aggregation, Self::Transaction, Self::Transformation, Self::Association];

    /// Returns the name used in documents and queries.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Object => "ObjectEvent",
            Self::Aggregation => "AggregationEvent",
            Self::Transaction => "TransactionEvent",
            Self::Transformation => "TransformationEvent",
            Self::Association => "AssociationEvent",
        }
    }

    /// Looks up an event type by name.
    pub fn of_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.name() == name)
    }

    const fn shape(self) -> &'static ObjectSchema {
        match self {
            Self::Object => &OBJECT_EVENT,
            Self::Aggregation => &AGGREGATION_EVENT,
            Self::Transaction => &TRANSACTION_EVENT,
            Self::Transformation => &TRANSFORMATION_EVENT,
            Self::Association => &ASSOCIATION_EVENT,
        }
    }
}

impl EventAction {
    /// All actions.
    pub const ALL: [Self; 3] = [Self::Add, Self::Observe, Self::Delete];

    /// Returns the name used in documents and queries.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Add => "ADD",
            Self::Observe => "OBSERVE",
            Self::Delete => "DELETE",
        }
    }

    /// Looks up an action by name.
    pub fn of_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|action| action.name() == name)
    }
}

impl<'a> Event<'a> {
    /// Parses one event. `path` is its position in the document, and `context` is the document's JSON-LD context.
    pub(crate) fn read(
        text: &'a str,
        path: &JsonPath<'_>,
        context: &Arc<JsonLdContext>,
        max_elements: usize,
    ) -> Result<Self, Vec<DocumentError>> {
        let json = Json::read(text, path, MAX_DEPTH).map_err(|error| vec![error])?;
        let context = own_context(&json, path, context).map_err(|error| vec![error])?;
        Self::from_json(json, path, context, max_elements)
    }

    /// Validates an event's JSON and converts it. `context` must already include the event's own `@context`.
    pub(crate) fn from_json(
        json: Json<'a>,
        path: &JsonPath<'_>,
        context: Arc<JsonLdContext>,
        max_elements: usize,
    ) -> Result<Self, Vec<DocumentError>> {
        let kind = kind_of(&json, path).map_err(|error| vec![error])?;
        let mut errors = Vec::new();
        let mut checker = SchemaChecker { context: &context, errors: &mut errors, elements_left: max_elements };
        checker.check(&ValueSchema::Object(kind.shape()), &json, path);
        check_cross_field_rules(&mut checker, kind, &json, path);
        if !errors.is_empty() {
            return Err(errors);
        }
        let mut reader = EventReader { json: &json, context: &context, path, errors: &mut errors };
        let event = reader.event(kind);
        match event {
            Some(event) if errors.is_empty() => Ok(Self { json, context, ..event }),
            _ if errors.is_empty() => Err(vec![DocumentError::new(path, Rule::Type, "an event", "")]),
            _ => Err(errors),
        }
    }

    /// Returns true if the event sets this persistent disposition.
    pub fn sets(&self, word: &str) -> bool {
        self.persistent_set.iter().any(|set| set.as_str() == word)
    }

    /// Returns true if the event unsets this persistent disposition.
    pub fn unsets(&self, word: &str) -> bool {
        self.persistent_unset.iter().any(|unset| unset.as_str() == word)
    }

    /// Returns the extension or master data field `name` in any of `namespaces`, from `ilmd` or the top level.
    pub fn extension(&self, namespaces: &[&str], name: &str) -> Option<&Json<'a>> {
        self.extension_member(namespaces, name).map(|(_, _, value)| value)
    }

    /// Like [`Self::extension`], but also returns the name of the enclosing property (`ilmd`, or `None` at the top
    /// level) and the field's key.
    pub(crate) fn extension_member(
        &self,
        namespaces: &[&str],
        name: &str,
    ) -> Option<(Option<&'static str>, &str, &Json<'a>)> {
        let is_match = |key: &str| {
            let full = self.context.expanded(key);
            let full = full.as_deref().unwrap_or(key);
            namespaces.iter().any(|namespace| full.strip_prefix(namespace) == Some(name))
        };
        let ilmd = self.json.get("ilmd").map(Json::members).unwrap_or_default();
        let members = ilmd.iter().map(|member| (Some("ilmd"), member));
        let mut members = members.chain(self.json.members().iter().map(|member| (None, member)));
        members.find(|(_, (key, _))| is_match(key)).map(|(parent, (key, value))| (parent, key.as_ref(), value))
    }
}

/// Returns the context `outer`, extended by the event's own `@context` if `json` has one.
pub(crate) fn own_context(
    json: &Json<'_>,
    path: &JsonPath<'_>,
    outer: &Arc<JsonLdContext>,
) -> Result<Arc<JsonLdContext>, DocumentError> {
    match json.get("@context") {
        Some(own) => outer.with(own, &path.key("@context")).map(Arc::new),
        None => Ok(Arc::clone(outer)),
    }
}

fn kind_of(json: &Json<'_>, path: &JsonPath<'_>) -> Result<EventType, DocumentError> {
    if !matches!(json, Json::Object(_)) {
        return Err(DocumentError::new(path, Rule::Type, "an object", &json.type_name()));
    }
    let name = json.text("type");
    name.and_then(|name| EventType::of_name(name)).ok_or_else(|| {
        let rule = if json.get("type").is_some() { Rule::Word } else { Rule::Missing };
        let names = EventType::ALL.map(EventType::name).join(", ");
        let found = json.get("type").map(Json::type_name).unwrap_or_default();
        DocumentError::new(&path.key("type"), rule, format!("one of {names}"), &found)
    })
}

/// Checks the rules that involve several properties of an event.
fn check_cross_field_rules(checker: &mut SchemaChecker<'_>, kind: EventType, json: &Json<'_>, path: &JsonPath<'_>) {
    let has = |key: &str| json.get(key).is_some_and(|value| !value.elements().is_empty());
    let action = json.text("action").map(Cow::as_ref);
    let has_objects = match kind {
        EventType::Object => {
            json.get("epcList").is_some()
                || has("quantityList")
                || (has("sensorElementList") && json.get("readPoint").is_some())
        }
        EventType::Aggregation | EventType::Association => {
            has("childEPCs") || has("childQuantityList") || action == Some("DELETE")
        }
        EventType::Transaction => json.get("epcList").is_some() || has("quantityList") || action == Some("DELETE"),
        EventType::Transformation => is_transformation(json, has),
    };
    if !has_objects {
        checker.reject(path, Rule::NoObject, objects_of(kind), &Json::Null);
    }
    if kind == EventType::Object && matches!(action, Some("OBSERVE" | "DELETE")) && json.get("ilmd").is_some() {
        checker.reject(&path.key("ilmd"), Rule::NotAllowed, "action ADD beside ilmd", &Json::Null);
    }
    if kind == EventType::Transaction && json.get("bizTransactionList").is_some() && !has("bizTransactionList") {
        checker.reject(&path.key("bizTransactionList"), Rule::Empty, "at least one element", &Json::List(vec![]));
    }
}

fn is_transformation(json: &Json<'_>, has: impl Fn(&str) -> bool) -> bool {
    let input = has("inputEPCList") || has("inputQuantityList");
    let output = has("outputEPCList") || has("outputQuantityList");
    if json.get("transformationID").is_some() { input || output } else { input && output }
}

const fn objects_of(kind: EventType) -> &'static str {
    match kind {
        EventType::Object => "epcList, quantityList, or sensorElementList with readPoint",
        EventType::Aggregation | EventType::Association => "childEPCs or childQuantityList, unless DELETE",
        EventType::Transaction => "epcList or quantityList, unless DELETE",
        EventType::Transformation => "inputs and outputs, or one of them with transformationID",
    }
}

/// A builder that extracts a typed event from validated JSON.
struct EventReader<'r, 'a> {
    json: &'r Json<'a>,
    context: &'r Arc<JsonLdContext>,
    path: &'r JsonPath<'r>,
    errors: &'r mut Vec<DocumentError>,
}

impl<'a> EventReader<'_, 'a> {
    fn event(&mut self, kind: EventType) -> Option<Event<'a>> {
        let children = matches!(kind, EventType::Aggregation | EventType::Association);
        let (epcs, quantities) =
            if children { ("childEPCs", "childQuantityList") } else { ("epcList", "quantityList") };
        let place = |key| self.json.get(key).and_then(|place| place.text("id")).cloned();
        let persistent = self.json.get("persistentDisposition");
        let persistent = |key| persistent.and_then(|value| value.get(key)).map_or(Vec::new(), |list| self.words(list));
        Some(Event {
            kind,
            action: self.json.text("action").and_then(|action| EventAction::of_name(action)),
            event_time: UnixMicros::read(self.json.text("eventTime")?)?,
            record_time: self.json.text("recordTime").and_then(|time| UnixMicros::read(time)),
            offset: self.json.text("eventTimeZoneOffset")?.clone(),
            event_id: self.json.text("eventID").cloned(),
            error: self.json.get("errorDeclaration").map(|error| self.error(error)),
            biz_step: self.word("bizStep", &BIZ_STEP),
            disposition: self.word("disposition", &DISPOSITION),
            persistent_set: persistent("set"),
            persistent_unset: persistent("unset"),
            read_point: place("readPoint"),
            biz_location: place("bizLocation"),
            transactions: self.typed("bizTransactionList", "bizTransaction", &TRANSACTION_TYPE),
            sources: self.typed("sourceList", "source", &PARTY_TYPE),
            destinations: self.typed("destinationList", "destination", &PARTY_TYPE),
            sensors: SensorElement::read_all(self.json.get("sensorElementList"), self.context),
            transformation_id: self.json.text("transformationID").cloned(),
            parent: self.json.text("parentID").and_then(|text| self.identifier(text, &self.path.key("parentID"))),
            epcs: self.identifiers(epcs),
            quantities: self.quantities(quantities),
            inputs: self.identifiers("inputEPCList"),
            input_quantities: self.quantities("inputQuantityList"),
            outputs: self.identifiers("outputEPCList"),
            output_quantities: self.quantities("outputQuantityList"),
            json: Json::Null,
            context: Arc::clone(self.context),
        })
    }

    fn identifier(&mut self, text: &Cow<'a, str>, path: &JsonPath<'_>) -> Option<Identifier<'a>> {
        let read = Identifier::read(text).ok();
        if read.is_none() {
            self.errors.push(DocumentError::new(path, Rule::PatientData, "no identifier of a patient", ""));
        }
        read
    }

    fn identifiers(&mut self, key: &str) -> Vec<Identifier<'a>> {
        let list = self.path.key(key);
        let elements = self.json.get(key).map(Json::elements).unwrap_or_default();
        let texts = elements.iter().enumerate().filter_map(|(index, element)| Some((index, element.as_text()?)));
        texts.filter_map(|(index, text)| self.identifier(text, &list.index(index))).collect()
    }

    fn quantities(&mut self, key: &str) -> Vec<QuantityElement<'a>> {
        let list = self.path.key(key);
        let elements = self.json.get(key).map(Json::elements).unwrap_or_default().iter().enumerate();
        elements
            .filter_map(|(index, element)| {
                let class = self.identifier(element.text("epcClass")?, &list.index(index).key("epcClass"))?;
                let quantity = element.get("quantity").and_then(Json::as_number);
                Some(QuantityElement { class, quantity, uom: element.text("uom").cloned() })
            })
            .collect()
    }

    fn word(&self, key: &str, vocabulary: &Vocabulary) -> Option<VocabularyTerm<'a>> {
        self.json.text(key).and_then(|text| vocabulary.read(text, self.context))
    }

    fn words(&self, list: &Json<'a>) -> Vec<VocabularyTerm<'a>> {
        let texts = list.elements().iter().filter_map(Json::as_text);
        texts.filter_map(|text| DISPOSITION.read(text, self.context)).collect()
    }

    fn typed(&self, list: &str, key: &str, vocabulary: &Vocabulary) -> Vec<TypedId<'a>> {
        let elements = self.json.get(list).map(Json::elements).unwrap_or_default();
        let typed = elements.iter().filter_map(|element| {
            let kind = element.text("type").and_then(|kind| vocabulary.read(kind, self.context));
            Some(TypedId { kind, id: element.text(key)?.clone() })
        });
        typed.collect()
    }

    fn error(&self, error: &Json<'a>) -> ErrorDeclaration<'a> {
        let ids = error.get("correctiveEventIDs").map(Json::elements).unwrap_or_default();
        ErrorDeclaration {
            time: error.text("declarationTime").and_then(|time| UnixMicros::read(time)),
            reason: error.text("reason").and_then(|reason| ERROR_REASON.read(reason, self.context)),
            corrective_event_ids: ids.iter().filter_map(|id| id.as_text().cloned()).collect(),
        }
    }
}

/// Maximum nesting depth of objects and lists in an event.
pub(crate) const MAX_DEPTH: usize = 32;
