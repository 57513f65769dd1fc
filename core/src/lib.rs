#![doc = include_str!("../README.md")]
#![no_std]
#![forbid(unsafe_code)]
#![warn(missing_docs, clippy::exhaustive_enums, clippy::exhaustive_structs)]

extern crate alloc;
#[cfg(any(feature = "std", test))]
extern crate std;

pub mod anchor;
pub mod answer;
pub mod bucket;
pub mod bundle;
pub mod certificate;
pub mod client;
mod compat;
pub mod coverage;
pub mod custody;
pub mod disclosure;
pub mod encoding;
pub mod event;
pub mod facts;
pub mod fork;
pub mod genesis;
pub mod handover;
pub mod hash;
pub mod header;
pub mod identity;
pub mod info;
pub mod keys;
pub mod leaf;
pub mod leaflet;
pub mod log;
pub mod notice;
pub mod plain;
pub mod proof;
#[cfg(feature = "prove")]
pub mod prove;
mod recalls;
pub mod safety;
#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod sample;
pub mod scan;
pub mod state;
mod storage_limits;
mod stored;
pub mod succession;
pub mod text;
mod timeline;
mod trust_error;
pub mod validators;
pub mod verdict;
