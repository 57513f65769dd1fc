//! Limits how much memory a small document can expand to while it is processed.
//!
//! Hashing an event expands every prefix to its namespace, repeats a list's key for each element and writes numbers in
//! full. Storing an event adds a copy of its JSON-LD context. The budget estimates these sizes before the work is done.
//! It applies only to new documents, so stored events can always be read.

use crate::{
    context::JsonLdContext,
    error::{DocumentError, Rule},
    json::Json,
    pointer::JsonPath,
    pre_hash,
};

/// The number of bytes by which a document is still allowed to expand.
pub(crate) struct ExpansionBudget {
    left_bytes: usize,
}

impl ExpansionBudget {
    /// Returns the budget for `text`, or an error if its JSON tree alone would use too much memory.
    pub(crate) fn new(text: &str) -> Result<Self, DocumentError> {
        let (mut values, mut containers) = (0_usize, 0_usize);
        let (mut in_string, mut escaped) = (false, false);
        for byte in text.bytes() {
            match byte {
                _ if escaped => escaped = false,
                b'"' => in_string = !in_string,
                b'\\' => escaped = in_string,
                b',' if !in_string => values += 1,
                b'[' | b'{' if !in_string => containers += 1,
                _ => {}
            }
        }
        let root = JsonPath::Root("");
        require(containers, MAX_CONTAINERS, "objects and lists", &root)?;
        require(values + containers, MAX_VALUES, "values", &root)?;
        Ok(Self { left_bytes: MAX_EXPANDED_BYTES })
    }

    /// Deducts the size of a copy of `context`. An event that has its own `@context` needs such a copy.
    pub(crate) fn charge_copy(&mut self, context: &JsonLdContext, path: &JsonPath<'_>) -> Result<(), DocumentError> {
        self.charge(context.len_bytes() + context.entries() * ENTRY_BYTES, path)
    }

    /// Deducts the bytes needed to hash and store `event`.
    pub(crate) fn charge_event(
        &mut self,
        event: &Json<'_>,
        context: &JsonLdContext,
        path: &JsonPath<'_>,
    ) -> Result<(), DocumentError> {
        let len_bytes = expanded_len(event, 0, context);
        // Also charge for computing the legacy event hash. Each integer that is too large for a float adds one pass
        // over the event.
        let passes = pre_hash::long_numbers(event).len().saturating_mul(len_bytes) / PASSES_PER_COPY;
        self.charge(len_bytes.saturating_add(passes).saturating_add(context.len_bytes()), path)
    }

    fn charge(&mut self, len_bytes: usize, path: &JsonPath<'_>) -> Result<(), DocumentError> {
        let exceeded = || {
            let expected = format!("at most {MAX_EXPANDED_BYTES} bytes with all prefixes and contexts written out");
            DocumentError::new(path, Rule::Expansion, expected, "more")
        };
        self.left_bytes = self.left_bytes.checked_sub(len_bytes).ok_or_else(exceeded)?;
        Ok(())
    }
}

/// Rejects a `@context` or list of ignored fields whose entries are too many or too long.
pub(crate) fn check_declarations(declarations: &Json<'_>, path: &JsonPath<'_>) -> Result<(), DocumentError> {
    let parts = if let Json::List(parts) = declarations { parts } else { std::slice::from_ref(declarations) };
    let entries = parts.iter().map(|part| part.members().len().max(1)).sum();
    require(entries, MAX_CONTEXT_ENTRIES, "entries", path)?;
    let terms = parts.iter().flat_map(Json::members);
    let terms = terms.flat_map(|(term, meaning)| [Some(term), meaning.as_text(), meaning.text("@id")]);
    let longest = parts.iter().map(Json::as_text).chain(terms).flatten().map(|text| text.len()).max();
    require(longest.unwrap_or(0), MAX_NAMESPACE_BYTES, "bytes in a term or namespace", path)
}

/// Returns an error if `count` exceeds `max`. `subject` names the things counted.
pub(crate) fn require(count: usize, max: usize, subject: &str, path: &JsonPath<'_>) -> Result<(), DocumentError> {
    if count > max {
        return Err(DocumentError::new(path, Rule::Expansion, format!("at most {max} {subject}"), &count.to_string()));
    }
    Ok(())
}

/// Estimates an upper bound on how many bytes `value` adds to the pre-hash string. `key_bytes` is the length of the
/// value's key.
fn expanded_len(value: &Json<'_>, key_bytes: usize, context: &JsonLdContext) -> usize {
    let full_len = |text: &str| {
        let namespace = text.split_once(':').and_then(|(prefix, _)| context.namespace(prefix));
        text.len() + namespace.map_or(0, str::len)
    };
    let content = match value {
        Json::List(elements) => {
            elements.iter().map(|element| expanded_len(element, key_bytes, context)).fold(0, usize::saturating_add)
        }
        Json::Object(members) => {
            let members = members.iter().map(|(key, member)| expanded_len(member, full_len(key), context));
            members.fold(0, usize::saturating_add)
        }
        Json::Text(text) => full_len(text).max(text.trim().parse().map_or(0, digits)),
        Json::Number(number) => digits(*number),
        _ => 0,
    };
    content.saturating_add(key_bytes)
}

/// Returns the number of digits before the decimal point.
fn digits(number: f64) -> usize {
    if number.is_finite() { number.abs().log10() as usize + 1 } else { 0 }
}

/// Maximum length of a namespace, a term or the URL of a context.
pub(crate) const MAX_NAMESPACE_BYTES: usize = 2_048;

const MAX_EXPANDED_BYTES: usize = 64 << 20;
const MAX_VALUES: usize = 2_000_000;
const MAX_CONTAINERS: usize = 400_000;
const MAX_CONTEXT_ENTRIES: usize = 256;

/// Approximate memory use of a context entry, excluding its text.
const ENTRY_BYTES: usize = 64;

/// The ratio between two costs: copying an event uses as much of the budget as this many passes over it.
const PASSES_PER_COPY: usize = 16;
