//! Parses EPCIS documents: an `EPCISDocument`, an `EPCISQueryDocument`, a standalone event, or a list of standalone
//! events.
//!
//! Each event's bytes are preserved exactly as received, so that commitments to them remain valid. An error at document
//! level rejects the whole document. An error in an event is reported for that event, and the others are still parsed.

#[doc(hidden)]
pub use crate::compat::in_document::*;
use crate::{
    budget::{ExpansionBudget, check_declarations},
    context::JsonLdContext,
    error::{DocumentError, Rule},
    event::{Event, EventType},
    intake::{IncomingEventParser, check_characters},
    json::{Json, RawMembers, raw_elements, raw_members},
    pointer::JsonPath,
    shape::{HEADER, SchemaChecker, ValueSchema, is_version},
    time::UnixMicros,
};
use std::{borrow::Cow, sync::Arc};

/// Size limits for parsing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ParseLimits {
    /// Maximum document size, in bytes.
    pub bytes: usize,
    /// Maximum number of events in a document.
    pub events: usize,
    /// Maximum total number of list elements in an event.
    pub elements: usize,
}

/// A parsed document. Its envelope (everything around the events) is valid, but individual events can have errors.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Document<'a> {
    /// The document's top-level structure.
    pub form: DocumentForm,
    /// The document's JSON-LD context.
    pub context: Arc<JsonLdContext>,
    /// The document's creation time, if it is given with a time zone.
    pub creation_date: Option<UnixMicros>,
    /// All top-level properties except the type, context and body. These are the version, date, sender, receiver,
    /// header and master data.
    pub header: Json<'a>,
    /// The events, in document order.
    pub events: Vec<ReceivedEvent<'a>>,
}

/// The top-level structures that a document can have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum DocumentForm {
    /// `EPCISDocument`.
    Document,
    /// `EPCISQueryDocument`.
    QueryDocument,
    /// One event with its own context.
    Event,
    /// A list of events, each with its own context.
    List,
}

/// One event of a document, with its raw bytes and parse result.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ReceivedEvent<'a> {
    /// The event's location in the document, as a JSON pointer.
    pub pointer: String,
    /// The event's bytes, as received.
    pub bytes: &'a str,
    /// The parsed event, or all of its errors.
    pub event: Result<Event<'a>, Vec<DocumentError>>,
}

impl Default for ParseLimits {
    /// Returns limits of 16 MiB, 10,000 events and 50,000 elements per event.
    fn default() -> Self {
        Self { bytes: 16 << 20, events: 10_000, elements: 50_000 }
    }
}

impl<'a> Document<'a> {
    /// Reads a document of any form.
    pub fn read(bytes: &'a [u8], limits: &ParseLimits) -> Result<Self, Vec<DocumentError>> {
        let root = JsonPath::Root("");
        let reject = |rule, expected: String, found: String| vec![DocumentError::new(&root, rule, expected, &found)];
        if bytes.len() > limits.bytes {
            return Err(reject(
                Rule::Size,
                format!("at most {} bytes", limits.bytes),
                format!("{} bytes", bytes.len()),
            ));
        }
        let text = std::str::from_utf8(bytes).map_err(|error| {
            reject(Rule::Syntax, "UTF-8".into(), format!("a fault at byte {}", error.valid_up_to()))
        })?;
        let intake =
            IncomingEventParser::new(ExpansionBudget::new(text).map_err(|error| vec![error])?, limits.elements);
        if text.trim_start().starts_with('[') {
            return Self::read_list(text, limits, intake);
        }
        let members = raw_members(text, &root).map_err(|error| vec![error])?;
        match root_type(&members)? {
            RootType::Event => Self::of_event(text, intake),
            RootType::Document => Self::read_document(&members, DocumentForm::Document, limits, intake),
            RootType::QueryDocument => Self::read_document(&members, DocumentForm::QueryDocument, limits, intake),
        }
    }

    /// Parses one stored event, using the JSON-LD context that was stored with it.
    pub fn read_event(
        bytes: &'a str,
        context: &Arc<JsonLdContext>,
        limits: &ParseLimits,
    ) -> Result<Event<'a>, Vec<DocumentError>> {
        Event::read(bytes, &JsonPath::Root(""), context, limits.elements)
    }

    fn of_event(text: &'a str, mut intake: IncomingEventParser) -> Result<Self, Vec<DocumentError>> {
        let event = read_bare(text, String::new(), &mut intake)?;
        let context = event.event.as_ref().map(|event| Arc::clone(&event.context)).unwrap_or_default();
        let events = vec![event];
        Ok(Self { form: DocumentForm::Event, context, creation_date: None, header: Json::Null, events })
    }

    fn read_list(
        text: &'a str,
        limits: &ParseLimits,
        mut intake: IncomingEventParser,
    ) -> Result<Self, Vec<DocumentError>> {
        let elements = raw_elements(text, &JsonPath::Root(""), limits.events).map_err(|error| vec![error])?;
        let events =
            elements.iter().enumerate().map(|(index, raw)| read_bare(raw.get(), format!("/{index}"), &mut intake));
        let events = events.collect::<Result<_, _>>()?;
        let context = Arc::default();
        Ok(Self { form: DocumentForm::List, context, creation_date: None, header: Json::Null, events })
    }

    fn read_document(
        members: &RawMembers<'a>,
        form: DocumentForm,
        limits: &ParseLimits,
        mut intake: IncomingEventParser,
    ) -> Result<Self, Vec<DocumentError>> {
        let envelope = read_envelope(members)?;
        let body = members.iter().find(|(key, _)| key == "epcisBody").map(|(_, body)| body.get());
        let context = context_of(&envelope, body.filter(|_| form == DocumentForm::QueryDocument))?;
        let mut errors = check_envelope(&envelope, form, &context);
        let found =
            body.map_or_else(|| Err(missing(&JsonPath::Root("").key("epcisBody"))), |body| event_list(body, form));
        let (pointer, list) = match found {
            Ok(found) if errors.is_empty() => found,
            Ok(_) => return Err(errors),
            Err(error) => {
                errors.push(error);
                return Err(errors);
            }
        };
        let elements = raw_elements(list, &JsonPath::Root(pointer), limits.events).map_err(|error| vec![error])?;
        let events = elements.iter().enumerate().map(|(index, raw)| {
            let pointer = format!("{pointer}/{index}");
            let event = intake.event(raw.get(), &JsonPath::Root(&pointer), &context).map_err(|error| vec![error])?;
            Ok(ReceivedEvent { bytes: raw.get(), event, pointer })
        });
        let events = events.collect::<Result<_, Vec<DocumentError>>>()?;
        let creation_date = envelope.text("creationDate").and_then(|date| UnixMicros::read(date));
        Ok(Self { form, context, creation_date, header: header_of(envelope), events })
    }
}

enum RootType {
    Document,
    QueryDocument,
    Event,
}

fn root_type(members: &RawMembers<'_>) -> Result<RootType, Vec<DocumentError>> {
    let path = JsonPath::Root("").key("type");
    let raw = members.iter().find(|(key, _)| key == "type").map(|(_, raw)| raw.get());
    let raw = raw.ok_or_else(|| vec![missing(&path)])?;
    let name = Json::read(raw, &path, 1).map_err(|error| vec![error])?;
    match name.as_text().map(Cow::as_ref) {
        Some("EPCISDocument") => Ok(RootType::Document),
        Some("EPCISQueryDocument") => Ok(RootType::QueryDocument),
        Some(name) if EventType::of_name(name).is_some() => Ok(RootType::Event),
        _ => Err(vec![DocumentError::new(
            &path,
            Rule::Word,
            "EPCISDocument, EPCISQueryDocument or the type of an event",
            &name.type_name(),
        )]),
    }
}

/// Parses all top-level properties of a document except its body.
fn read_envelope<'a>(members: &RawMembers<'a>) -> Result<Json<'a>, Vec<DocumentError>> {
    let root = JsonPath::Root("");
    let small = members.iter().filter(|(key, _)| key != "epcisBody");
    let read = small.map(|(key, raw)| Ok((key.clone(), Json::read(raw.get(), &root.key(key), MAX_DEPTH)?)));
    read.collect::<Result<_, DocumentError>>().map(Json::Object).map_err(|error| vec![error])
}

/// Builds the document's context. `query_body` is the body of a query document, which can also list ignored fields.
fn context_of(envelope: &Json<'_>, query_body: Option<&str>) -> Result<Arc<JsonLdContext>, Vec<DocumentError>> {
    let path = JsonPath::Root("").key("@context");
    let own = envelope.get("@context").ok_or_else(|| vec![missing(&path)])?;
    check_declarations(own, &path).map_err(|error| vec![error])?;
    let context = JsonLdContext::default().with(own, &path).map_err(|error| vec![error])?;
    let of_results = query_body.and_then(ignored_in_results);
    let of_envelope = envelope.members().iter().find(|(key, _)| key.ends_with(IGNORE_FIELDS));
    let Some((key, ignored)) = of_envelope.or(of_results.as_ref()) else { return Ok(Arc::new(context)) };
    check_declarations(ignored, &JsonPath::Root("").key(key)).map_err(|error| vec![error])?;
    Ok(Arc::new(context.ignoring(ignored)))
}

/// Returns the property of `queryResults` that lists the ignored fields.
fn ignored_in_results(body: &str) -> Option<(Cow<'_, str>, Json<'_>)> {
    let path = JsonPath::Root("/epcisBody");
    let (_, results) = raw_members(body, &path).ok()?.into_iter().find(|(key, _)| key == "queryResults")?;
    let (key, fields) =
        raw_members(results.get(), &path).ok()?.into_iter().find(|(key, _)| key.ends_with(IGNORE_FIELDS))?;
    Some((key, Json::read(fields.get(), &path, MAX_DEPTH).ok()?))
}

/// Removes the envelope's type and context, which are stored with each event.
fn header_of(envelope: Json<'_>) -> Json<'_> {
    let Json::Object(mut members) = envelope else { return Json::Null };
    members.retain(|(key, _)| !matches!(key.as_ref(), "@context" | "type"));
    Json::Object(members)
}

/// Validates a document's envelope and returns the errors.
fn check_envelope(envelope: &Json<'_>, form: DocumentForm, context: &JsonLdContext) -> Vec<DocumentError> {
    let root = JsonPath::Root("");
    let mut errors = Vec::from_iter(check_characters(envelope, &root).err());
    let mut checker = SchemaChecker { context, errors: &mut errors, elements_left: usize::MAX };
    for (key, value) in envelope.members() {
        let path = root.key(key);
        match key.as_ref() {
            "@context" => {}
            "id" => checker.check(&ValueSchema::Uri, value, &path),
            "type" | "instanceIdentifier" | "sender" | "receiver" => checker.check(&ValueSchema::Text, value, &path),
            "schemaVersion" => checker.check(&ValueSchema::Form(is_version, "a version such as 2.0"), value, &path),
            "creationDate" => checker.check(&ValueSchema::LenientTime, value, &path),
            // The UN/CEFACT Standard Business Document Header. EPCIS defines its structure only for XML, so accept any
            // value.
            "sbdh" => checker.check(&ValueSchema::Any, value, &path),
            "epcisHeader" => checker.check(&ValueSchema::Object(&HEADER), value, &path),
            key if context.declares(key) => checker.check(&ValueSchema::Any, value, &path),
            key if key.contains(':') => checker.reject(&path, Rule::Prefix, "a prefix that `@context` declares", value),
            _ => checker.reject(&path, Rule::Unknown, "no such member", value),
        }
    }
    let required: &[&str] = if form == DocumentForm::Document { &["schemaVersion", "creationDate"] } else { &[] };
    errors.extend(required.iter().filter(|key| envelope.get(key).is_none()).map(|key| missing(&root.key(key))));
    errors
}

/// Returns the JSON pointer and text of the event list.
fn event_list(body: &str, form: DocumentForm) -> Result<(&'static str, &str), DocumentError> {
    let (path, pointer): (&[&str], _) = match form {
        DocumentForm::QueryDocument => {
            (&["queryResults", "resultsBody", "eventList"], "/epcisBody/queryResults/resultsBody/eventList")
        }
        _ => (&["eventList"], "/epcisBody/eventList"),
    };
    let mut text = body;
    let mut at = String::from("/epcisBody");
    for key in path {
        let members = raw_members(text, &JsonPath::Root(&at))?;
        let found = members.into_iter().find(|(name, _)| name == key);
        at.extend(["/", key]);
        text = found.ok_or_else(|| missing(&JsonPath::Root(&at)))?.1.get();
    }
    Ok((pointer, text))
}

/// Parses a standalone event, which must have its own context.
fn read_bare<'a>(
    text: &'a str,
    pointer: String,
    intake: &mut IncomingEventParser,
) -> Result<ReceivedEvent<'a>, Vec<DocumentError>> {
    let path = JsonPath::Root(&pointer);
    let mut event = intake.event(text, &path, &Arc::default()).map_err(|error| vec![error])?;
    if event.as_ref().is_ok_and(|event| event.json.get("@context").is_none()) {
        event = Err(vec![missing(&path.key("@context"))]);
    }
    Ok(ReceivedEvent { bytes: text, event, pointer })
}

fn missing(path: &JsonPath<'_>) -> DocumentError {
    DocumentError::new(path, Rule::Missing, "a value", "nothing")
}

/// The suffix of a property name. An EPCIS repository uses that property to list the fields that it added to events.
/// Those fields are excluded from the event hash.
const IGNORE_FIELDS: &str = ":ignoreFields";

const MAX_DEPTH: usize = 32;
