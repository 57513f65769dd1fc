//! Reads the events of a new document, with the checks that stored events are exempt from.

use crate::{
    budget::{Budget, check_declarations},
    context::Context,
    event::{Event, MAX_DEPTH, own_context},
    fault::{Fault, Rule},
    json::Json,
    lot_data::LotData,
    pointer::Trail,
    text::{code_point, is_unsafe_in_name, is_unsafe_in_text},
};
use std::sync::Arc;

/// A validated event or its errors.
type Checked<'a> = Result<Event<'a>, Vec<Fault>>;

/// The parser state shared by the events of one document.
pub(crate) struct Intake {
    budget: Budget,
    max_elements: usize,
    /// Number of errors reported so far.
    faults: usize,
}

impl Intake {
    pub(crate) const fn new(budget: Budget, max_elements: usize) -> Self {
        Self { budget, max_elements, faults: 0 }
    }

    /// Parses the next event. The outer error rejects the whole document.
    pub(crate) fn event<'a>(
        &mut self,
        text: &'a str,
        trail: &Trail<'_>,
        outer: &Arc<Context>,
    ) -> Result<Checked<'a>, Fault> {
        let mut event = self.read(text, trail, outer)?;
        if let Err(faults) = &mut event {
            faults.truncate(MAX_FAULTS.saturating_sub(self.faults).max(1));
            faults.shrink_to_fit();
            self.faults += faults.len();
        }
        Ok(event)
    }

    fn read<'a>(&mut self, text: &'a str, trail: &Trail<'_>, outer: &Arc<Context>) -> Result<Checked<'a>, Fault> {
        let json = match Json::read(text, trail, MAX_DEPTH) {
            Ok(json) => json,
            Err(fault) => return Ok(Err(vec![fault])),
        };
        if let Some(own) = json.get("@context") {
            check_declarations(own, &trail.key("@context"))?;
            self.budget.charge_copy(outer, trail)?;
        }
        let context = match own_context(&json, trail, outer) {
            Ok(context) => context,
            Err(fault) => return Ok(Err(vec![fault])),
        };
        self.budget.charge_event(&json, &context, trail)?;
        Ok(Event::from_json(json, trail, context, self.max_elements).and_then(|event| {
            check_characters(&event.json, trail).map_err(|fault| vec![fault])?;
            LotData::check(event, trail)
        }))
    }
}

/// Rejects the first key or string in `json` that contains a control or bidirectional character.
pub(crate) fn check_characters(json: &Json<'_>, trail: &Trail<'_>) -> Result<(), Fault> {
    let check = |text: &str, is_unsafe: fn(char) -> bool| match text.chars().find(|c| is_unsafe(*c)) {
        Some(c) => Err(Fault::new(trail, Rule::Character, "no control or bidirectional character", &code_point(c))),
        None => Ok(()),
    };
    match json {
        Json::Text(text) => check(text, is_unsafe_in_text),
        Json::List(elements) => {
            elements.iter().enumerate().try_for_each(|(index, element)| check_characters(element, &trail.index(index)))
        }
        Json::Object(members) => members.iter().try_for_each(|(key, member)| {
            check(key, is_unsafe_in_name)?;
            check_characters(member, &trail.key(key))
        }),
        _ => Ok(()),
    }
}

/// Number of errors in a document after which each further event reports only its first.
const MAX_FAULTS: usize = 1_000;
