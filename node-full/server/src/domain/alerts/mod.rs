//! The alert inbox.

pub(crate) mod service;
