//! Documents: an `EPCISDocument`, an `EPCISQueryDocument`, a bare event, or a list of bare events.
//!
//! Each event's bytes are preserved exactly as received, so that commitments to them remain valid. An error at document
//! level rejects the whole document. An error in an event is reported for that event, and the others are still parsed.

use crate::{
    budget::{Budget, check_declarations},
    context::Context,
    event::{Event, EventType},
    fault::{Fault, Rule},
    intake::{Intake, check_characters},
    json::{Json, RawMembers, raw_elements, raw_members},
    pointer::Trail,
    shape::{Checker, HEADER, Shape, is_version},
    time::Moment,
};
use std::{borrow::Cow, sync::Arc};

/// Size limits for parsing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Limits {
    /// Maximum document size, in bytes.
    pub bytes: usize,
    /// Maximum number of events in a document.
    pub events: usize,
    /// Maximum total number of list elements in an event.
    pub elements: usize,
}

/// A document with a valid envelope.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Document<'a> {
    /// The form of the document.
    pub form: DocumentForm,
    /// The context of the document.
    pub context: Arc<Context>,
    /// The document's creation time.
    pub creation_date: Option<Moment>,
    /// All members except the type, context and body: version, date, senders, header and master data.
    pub header: Json<'a>,
    /// The events, in document order.
    pub events: Vec<Received<'a>>,
}

/// The forms of a document.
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
pub struct Received<'a> {
    /// The event's location in the document, as a JSON pointer.
    pub pointer: String,
    /// The event's bytes, as received.
    pub bytes: &'a str,
    /// The parsed event, or all of its errors.
    pub event: Result<Event<'a>, Vec<Fault>>,
}

impl Default for Limits {
    /// Returns limits of 16 MiB, 10,000 events and 50,000 elements per event.
    fn default() -> Self {
        Self { bytes: 16 << 20, events: 10_000, elements: 50_000 }
    }
}

impl<'a> Document<'a> {
    /// Reads a document of any form.
    pub fn read(bytes: &'a [u8], limits: &Limits) -> Result<Self, Vec<Fault>> {
        let root = Trail::Root("");
        let refuse = |rule, expected: String, found: String| vec![Fault::new(&root, rule, expected, &found)];
        if bytes.len() > limits.bytes {
            return Err(refuse(
                Rule::Size,
                format!("at most {} bytes", limits.bytes),
                format!("{} bytes", bytes.len()),
            ));
        }
        let text = std::str::from_utf8(bytes).map_err(|error| {
            refuse(Rule::Syntax, "UTF-8".into(), format!("a fault at byte {}", error.valid_up_to()))
        })?;
        let intake = Intake::new(Budget::new(text).map_err(|fault| vec![fault])?, limits.elements);
        if text.trim_start().starts_with('[') {
            return Self::read_list(text, limits, intake);
        }
        let members = raw_members(text, &root).map_err(|fault| vec![fault])?;
        match frame_type(&members)? {
            Frame::Event => Self::of_event(text, intake),
            Frame::Document => Self::read_document(&members, DocumentForm::Document, limits, intake),
            Frame::QueryDocument => Self::read_document(&members, DocumentForm::QueryDocument, limits, intake),
        }
    }

    /// Reads one stored event under the context that was stored with it.
    pub fn read_event(bytes: &'a str, context: &Arc<Context>, limits: &Limits) -> Result<Event<'a>, Vec<Fault>> {
        Event::read(bytes, &Trail::Root(""), context, limits.elements)
    }

    fn of_event(text: &'a str, mut intake: Intake) -> Result<Self, Vec<Fault>> {
        let event = read_bare(text, String::new(), &mut intake)?;
        let context = event.event.as_ref().map(|event| Arc::clone(&event.context)).unwrap_or_default();
        let events = vec![event];
        Ok(Self { form: DocumentForm::Event, context, creation_date: None, header: Json::Null, events })
    }

    fn read_list(text: &'a str, limits: &Limits, mut intake: Intake) -> Result<Self, Vec<Fault>> {
        let elements = raw_elements(text, &Trail::Root(""), limits.events).map_err(|fault| vec![fault])?;
        let events =
            elements.iter().enumerate().map(|(index, raw)| read_bare(raw.get(), format!("/{index}"), &mut intake));
        let events = events.collect::<Result<_, _>>()?;
        let context = Arc::default();
        Ok(Self { form: DocumentForm::List, context, creation_date: None, header: Json::Null, events })
    }

    fn read_document(
        members: &RawMembers<'a>,
        form: DocumentForm,
        limits: &Limits,
        mut intake: Intake,
    ) -> Result<Self, Vec<Fault>> {
        let frame = read_frame(members)?;
        let context = context_of(&frame)?;
        let mut faults = check_frame(&frame, form, &context);
        let body = members.iter().find(|(key, _)| key == "epcisBody").map(|(_, body)| body.get());
        let found = body.map_or_else(|| Err(missing(&Trail::Root("").key("epcisBody"))), |body| event_list(body, form));
        let (pointer, list) = match found {
            Ok(found) if faults.is_empty() => found,
            Ok(_) => return Err(faults),
            Err(fault) => {
                faults.push(fault);
                return Err(faults);
            }
        };
        let elements = raw_elements(list, &Trail::Root(pointer), limits.events).map_err(|fault| vec![fault])?;
        let events = elements.iter().enumerate().map(|(index, raw)| {
            let pointer = format!("{pointer}/{index}");
            let event = intake.event(raw.get(), &Trail::Root(&pointer), &context).map_err(|fault| vec![fault])?;
            Ok(Received { bytes: raw.get(), event, pointer })
        });
        let events = events.collect::<Result<_, Vec<Fault>>>()?;
        let creation_date = frame.text("creationDate").and_then(|date| Moment::read(date));
        Ok(Self { form, context, creation_date, header: header_of(frame), events })
    }
}

enum Frame {
    Document,
    QueryDocument,
    Event,
}

fn frame_type(members: &RawMembers<'_>) -> Result<Frame, Vec<Fault>> {
    let trail = Trail::Root("").key("type");
    let raw = members.iter().find(|(key, _)| key == "type").map(|(_, raw)| raw.get());
    let raw = raw.ok_or_else(|| vec![missing(&trail)])?;
    let name = Json::read(raw, &trail, 1).map_err(|fault| vec![fault])?;
    match name.as_text().map(Cow::as_ref) {
        Some("EPCISDocument") => Ok(Frame::Document),
        Some("EPCISQueryDocument") => Ok(Frame::QueryDocument),
        Some(name) if EventType::of_name(name).is_some() => Ok(Frame::Event),
        _ => Err(vec![Fault::new(
            &trail,
            Rule::Word,
            "EPCISDocument, EPCISQueryDocument or the type of an event",
            &name.type_name(),
        )]),
    }
}

/// Parses all members of a document except its body.
fn read_frame<'a>(members: &RawMembers<'a>) -> Result<Json<'a>, Vec<Fault>> {
    let root = Trail::Root("");
    let small = members.iter().filter(|(key, _)| key != "epcisBody");
    let read = small.map(|(key, raw)| Ok((key.clone(), Json::read(raw.get(), &root.key(key), MAX_DEPTH)?)));
    read.collect::<Result<_, Fault>>().map(Json::Object).map_err(|fault| vec![fault])
}

fn context_of(frame: &Json<'_>) -> Result<Arc<Context>, Vec<Fault>> {
    let trail = Trail::Root("").key("@context");
    let own = frame.get("@context").ok_or_else(|| vec![missing(&trail)])?;
    check_declarations(own, &trail).map_err(|fault| vec![fault])?;
    let context = Context::default().with(own, &trail).map_err(|fault| vec![fault])?;
    let Some((key, ignored)) = frame.members().iter().find(|(key, _)| key.ends_with(IGNORE_FIELDS)) else {
        return Ok(Arc::new(context));
    };
    check_declarations(ignored, &Trail::Root("").key(key)).map_err(|fault| vec![fault])?;
    Ok(Arc::new(context.ignoring(ignored)))
}

/// Removes the envelope's type and context, which are stored with each event.
fn header_of(frame: Json<'_>) -> Json<'_> {
    let Json::Object(mut members) = frame else { return Json::Null };
    members.retain(|(key, _)| !matches!(key.as_ref(), "@context" | "type"));
    Json::Object(members)
}

/// Validates a document's envelope and returns the errors.
fn check_frame(frame: &Json<'_>, form: DocumentForm, context: &Context) -> Vec<Fault> {
    let root = Trail::Root("");
    let mut faults = Vec::from_iter(check_characters(frame, &root).err());
    let mut checker = Checker { context, faults: &mut faults, elements_left: usize::MAX };
    for (key, value) in frame.members() {
        let trail = root.key(key);
        match key.as_ref() {
            "@context" => {}
            "id" => checker.check(&Shape::Uri, value, &trail),
            "type" | "instanceIdentifier" | "sender" | "receiver" => checker.check(&Shape::Text, value, &trail),
            "schemaVersion" => checker.check(&Shape::Form(is_version, "a version such as 2.0"), value, &trail),
            "creationDate" => checker.check(&Shape::Time, value, &trail),
            // The UN/CEFACT header, which the standard only defines for XML.
            "sbdh" => checker.check(&Shape::Any, value, &trail),
            "epcisHeader" => checker.check(&Shape::Object(&HEADER), value, &trail),
            key if context.declares(key) => checker.check(&Shape::Any, value, &trail),
            key if key.contains(':') => {
                checker.refuse(&trail, Rule::Prefix, "a prefix that `@context` declares", value)
            }
            _ => checker.refuse(&trail, Rule::Unknown, "no such member", value),
        }
    }
    let required: &[&str] = if form == DocumentForm::Document { &["schemaVersion", "creationDate"] } else { &[] };
    faults.extend(required.iter().filter(|key| frame.get(key).is_none()).map(|key| missing(&root.key(key))));
    faults
}

/// Returns the JSON pointer and text of the event list.
fn event_list(body: &str, form: DocumentForm) -> Result<(&'static str, &str), Fault> {
    let (path, pointer): (&[&str], _) = match form {
        DocumentForm::QueryDocument => {
            (&["queryResults", "resultsBody", "eventList"], "/epcisBody/queryResults/resultsBody/eventList")
        }
        _ => (&["eventList"], "/epcisBody/eventList"),
    };
    let mut text = body;
    let mut at = String::from("/epcisBody");
    for key in path {
        let members = raw_members(text, &Trail::Root(&at))?;
        let found = members.into_iter().find(|(name, _)| name == key);
        at.extend(["/", key]);
        text = found.ok_or_else(|| missing(&Trail::Root(&at)))?.1.get();
    }
    Ok((pointer, text))
}

/// Parses a standalone event, which must have its own context.
fn read_bare<'a>(text: &'a str, pointer: String, intake: &mut Intake) -> Result<Received<'a>, Vec<Fault>> {
    let trail = Trail::Root(&pointer);
    let mut event = intake.event(text, &trail, &Arc::default()).map_err(|fault| vec![fault])?;
    if event.as_ref().is_ok_and(|event| event.json.get("@context").is_none()) {
        event = Err(vec![missing(&trail.key("@context"))]);
    }
    Ok(Received { bytes: text, event, pointer })
}

fn missing(trail: &Trail<'_>) -> Fault {
    Fault::new(trail, Rule::Missing, "a value", "nothing")
}

/// Suffix of the member in which a repository lists the fields that it added to events. They are excluded from the
/// hash.
const IGNORE_FIELDS: &str = ":ignoreFields";

const MAX_DEPTH: usize = 32;
