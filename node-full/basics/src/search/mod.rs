//! Search terms for names, shared by the medicine search and the patient search.

pub mod initials;
pub mod medicine_keys;
pub mod name_kind;
pub mod spelling;
pub mod vocabulary;
