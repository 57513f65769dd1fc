//! Prices, the month-end report, and the trace codes of dispensings.

pub(crate) mod handlers;
pub(crate) mod routes;
