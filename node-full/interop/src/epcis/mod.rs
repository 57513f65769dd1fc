//! EPCIS 2.0: capture, queries and subscriptions.

pub mod service;
