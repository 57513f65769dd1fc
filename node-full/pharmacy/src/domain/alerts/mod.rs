//! The alert inbox.

pub mod service;
