//! The encoding of a block's events.
//!
//! ```text
//! body = count u32 ‖ count × (length u32 ‖ event message)
//! ```
//!
//! The header commits to every byte: its log root covers each event's head and signature, and the
//! head covers the event's body.

use medproof_core::{
    encoding::{DecodeError, Message, Reader},
    event::{Event, MAX_BODY_BYTES},
};

/// Maximum size of a block's body.
pub const MAX_BLOCK_BYTES: usize = 8 << 20;

/// Maximum size of the events in a block that this node proposes.
pub(crate) const MAX_PROPOSED_BYTES: usize = 6 << 20;

/// Maximum number of events in a block.
pub const MAX_BLOCK_EVENTS: usize = 10_000;

/// Encodes events as a block body.
pub fn join(events: &[Event]) -> Vec<u8> {
    join_bytes(&events.iter().map(Message::to_bytes).collect::<Vec<_>>())
}

/// Joins encoded events into a block body.
pub fn join_bytes(events: &[Vec<u8>]) -> Vec<u8> {
    let mut body = (events.len() as u32).to_be_bytes().to_vec();
    for bytes in events {
        body.extend_from_slice(&(bytes.len() as u32).to_be_bytes());
        body.extend_from_slice(bytes);
    }
    body
}

/// Decodes the events in a block body.
pub fn split(body: &[u8]) -> Result<Vec<Event>, DecodeError> {
    if body.len() > MAX_BLOCK_BYTES {
        return Err(DecodeError::Bounds);
    }
    let mut reader = Reader::new(body);
    let count = reader.u32()? as usize;
    if count > MAX_BLOCK_EVENTS {
        return Err(DecodeError::Bounds);
    }
    if count > body.len() / SMALLEST_EVENT_BYTES {
        return Err(DecodeError::Truncated);
    }
    let mut events = Vec::with_capacity(count);
    for _ in 0..count {
        let len_bytes = reader.u32()? as usize;
        if len_bytes > MAX_EVENT_BYTES {
            return Err(DecodeError::Bounds);
        }
        events.push(Event::from_bytes(reader.take(len_bytes)?)?);
    }
    reader.finish()?;
    Ok(events)
}

/// The size of an event with an empty body: length, prelude, head, body length and signature.
const SMALLEST_EVENT_BYTES: usize = 4 + 7 + 133 + 4 + 64;

/// The size of an event with the largest body.
const MAX_EVENT_BYTES: usize = SMALLEST_EVENT_BYTES + MAX_BODY_BYTES;
