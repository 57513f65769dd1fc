//! Parses the events of a newly submitted document. It applies extra checks that are skipped when stored events are
//! read.

use crate::{
    budget::{ExpansionBudget, check_declarations},
    context::JsonLdContext,
    error::{DocumentError, Rule},
    event::{Event, MAX_DEPTH, own_context},
    json::Json,
    lot_data::LotData,
    pointer::JsonPath,
    text::{code_point, is_unsafe_in_name, is_unsafe_in_text},
};
use std::sync::Arc;

/// A validated event or its errors.
type EventResult<'a> = Result<Event<'a>, Vec<DocumentError>>;

/// The parser state shared by the events of one document.
pub(crate) struct IncomingEventParser {
    budget: ExpansionBudget,
    max_elements: usize,
    /// Number of errors reported so far.
    error_count: usize,
}

impl IncomingEventParser {
    pub(crate) const fn new(budget: ExpansionBudget, max_elements: usize) -> Self {
        Self { budget, max_elements, error_count: 0 }
    }

    /// Parses the next event. An outer `Err` rejects the whole document, and an inner `Err` rejects only this event.
    pub(crate) fn event<'a>(
        &mut self,
        text: &'a str,
        path: &JsonPath<'_>,
        outer: &Arc<JsonLdContext>,
    ) -> Result<EventResult<'a>, DocumentError> {
        let mut event = self.read(text, path, outer)?;
        if let Err(errors) = &mut event {
            errors.truncate(MAX_ERRORS.saturating_sub(self.error_count).max(1));
            errors.shrink_to_fit();
            self.error_count += errors.len();
        }
        Ok(event)
    }

    fn read<'a>(
        &mut self,
        text: &'a str,
        path: &JsonPath<'_>,
        outer: &Arc<JsonLdContext>,
    ) -> Result<EventResult<'a>, DocumentError> {
        let json = match Json::read(text, path, MAX_DEPTH) {
            Ok(json) => json,
            Err(error) => return Ok(Err(vec![error])),
        };
        if let Some(own) = json.get("@context") {
            check_declarations(own, &path.key("@context"))?;
            self.budget.charge_copy(outer, path)?;
        }
        let context = match own_context(&json, path, outer) {
            Ok(context) => context,
            Err(error) => return Ok(Err(vec![error])),
        };
        self.budget.charge_event(&json, &context, path)?;
        Ok(Event::from_json(json, path, context, self.max_elements).and_then(|event| {
            check_characters(&event.json, path).map_err(|error| vec![error])?;
            LotData::check(event, path)
        }))
    }
}

/// Rejects the first key or string in `json` that contains a control or bidirectional character.
pub(crate) fn check_characters(json: &Json<'_>, path: &JsonPath<'_>) -> Result<(), DocumentError> {
    let check = |text: &str, is_unsafe: fn(char) -> bool| match text.chars().find(|c| is_unsafe(*c)) {
        Some(c) => {
            Err(DocumentError::new(path, Rule::Character, "no control or bidirectional character", &code_point(c)))
        }
        None => Ok(()),
    };
    match json {
        Json::Text(text) => check(text, is_unsafe_in_text),
        Json::List(elements) => {
            elements.iter().enumerate().try_for_each(|(index, element)| check_characters(element, &path.index(index)))
        }
        Json::Object(members) => members.iter().try_for_each(|(key, member)| {
            check(key, is_unsafe_in_name)?;
            check_characters(member, &path.key(key))
        }),
        _ => Ok(()),
    }
}

/// The error limit for a document. Once it is reached, each further invalid event reports only its first error.
const MAX_ERRORS: usize = 1_000;
