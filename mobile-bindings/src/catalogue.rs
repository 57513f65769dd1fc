//! The embedded texts of answers and errors.

use medproof_core::answer::Catalogue;
use std::sync::LazyLock;

/// The texts of one language.
pub(crate) struct Texts {
    is_chinese: bool,
    /// Each code with its tab-separated title, detail and next step, sorted by code.
    entries: Vec<(&'static str, &'static str)>,
}

/// Returns a sentence that says what an error code means and what to do. `language` is a BCP 47 tag.
#[uniffi::export]
pub fn error_advice(code: String, language: String) -> String {
    let texts = Texts::of(&language);
    // A malformed proof is a verdict. As an error, a malformed message is the anchor or the stored state.
    let is_malformed = code.starts_with("trust.message.");
    let entry = if is_malformed { "argument.anchor" } else { &code };
    let stop = if texts.is_chinese { "。" } else { ". " };
    let advice = texts.text(entry, "title").zip(texts.text(entry, "next"));
    advice.map_or(code, |(title, next)| format!("{title}{stop}{next}"))
}

impl Texts {
    /// Returns Chinese for any tag of that language, and English otherwise.
    pub(crate) fn of(language: &str) -> &'static Self {
        let is_chinese = language.split(['-', '_']).next().is_some_and(|primary| primary.eq_ignore_ascii_case("zh"));
        if is_chinese { &CHINESE } else { &ENGLISH }
    }

    fn parse(table: &'static str, is_chinese: bool) -> Self {
        Self { is_chinese, entries: CODES.lines().zip(table.lines()).collect() }
    }
}

impl Catalogue for Texts {
    fn is_chinese(&self) -> bool {
        self.is_chinese
    }

    fn text(&self, code: &str, field: &str) -> Option<String> {
        let (_, texts) = self.entries.get(self.entries.binary_search_by_key(&code, |(code, _)| code).ok()?)?;
        let column = ["title", "detail", "next"].iter().position(|name| *name == field)?;
        texts.split('\t').nth(column).map(String::from)
    }
}

/// Texts for a device that is this many seconds east of UTC.
pub(crate) struct LocalTexts(pub(crate) &'static Texts, pub(crate) i32);

impl Catalogue for LocalTexts {
    fn is_chinese(&self) -> bool {
        self.0.is_chinese()
    }

    fn text(&self, code: &str, field: &str) -> Option<String> {
        self.0.text(code, field)
    }

    fn utc_offset_seconds(&self) -> i32 {
        self.1
    }
}

/// The code of each line in the tables of texts.
static CODES: &str = include_str!(concat!(env!("OUT_DIR"), "/codes.txt"));
static ENGLISH: LazyLock<Texts> =
    LazyLock::new(|| Texts::parse(include_str!(concat!(env!("OUT_DIR"), "/en.tsv")), false));
static CHINESE: LazyLock<Texts> =
    LazyLock::new(|| Texts::parse(include_str!(concat!(env!("OUT_DIR"), "/zh-Hans.tsv")), true));
