//! The private parts of public reports: note, place and photo.

pub mod forwarding;
pub mod service;
pub mod submission_types;
pub mod submissions;
pub mod types;
