//! The verifier's message catalogues.

use medproof_core::answer::Catalogue;
use serde_json::Value;
use std::sync::LazyLock;

/// A catalogue that panics if an answer refers to a missing or empty text.
#[derive(Debug)]
pub struct Texts {
    entries: Value,
    is_chinese: bool,
}

pub static ENGLISH: LazyLock<Texts> = LazyLock::new(|| parse(include_str!("../../../core/messages/en.json"), false));
pub static CHINESE: LazyLock<Texts> =
    LazyLock::new(|| parse(include_str!("../../../core/messages/zh-Hans.json"), true));

impl Catalogue for Texts {
    fn is_chinese(&self) -> bool {
        self.is_chinese
    }

    fn text(&self, code: &str, field: &str) -> Option<String> {
        let text = self.entries[code][field].as_str().unwrap_or_default();
        assert!(!text.is_empty(), "{code} has no {field}");
        Some(text.into())
    }
}

fn parse(json: &str, is_chinese: bool) -> Texts {
    Texts { entries: serde_json::from_str(json).expect("a catalogue"), is_chinese }
}

pub(super) const NO_RECALL: &str = "Registered. No recall.";
pub(super) const RECALLED: &str = "Recalled. Do not take this pack.";
pub(super) const BATCH_ONLY: &str = "No recall is recorded for batch LOT-7A.";
