//! The converter's integration tests.
