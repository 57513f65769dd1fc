//! Message keys with typed arguments, and their conversion to text.

use crate::{identity::Day, text::is_unprintable};
use alloc::{
    string::{String, ToString},
    vec::Vec,
};

/// A reference to one text of the catalogue in `core/messages`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Message {
    /// The code of the catalogue's entry.
    pub code: String,
    /// The entry's field: `title`, `detail` or `next`.
    pub field: &'static str,
    /// The values of the placeholders.
    pub arguments: Vec<(&'static str, Argument)>,
}

/// The value of a placeholder.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Argument {
    /// Text from a code or from the ledger.
    Text(String),
    /// A name in English and in Chinese. One of them may be empty.
    Name(String, String),
    /// Several texts, such as batch numbers.
    List(Vec<String>),
    /// A number.
    Count(u64),
    /// A date.
    Date(Day),
    /// Another message.
    Message(Message),
}

/// The texts, date format and time zone of one reader.
pub trait Catalogue {
    /// Returns true if Chinese names and punctuation are preferred.
    fn is_chinese(&self) -> bool;

    /// Returns a text with its placeholders, or `None` if the catalogue has no such entry.
    fn text(&self, code: &str, field: &str) -> Option<String>;

    /// Returns how far the reader's time zone is east of UTC. Medicine expires at the earlier of the two midnights.
    fn utc_offset_seconds(&self) -> i32 {
        0
    }

    /// Formats a date. The default is `June 15, 2028` or `2028年6月15日`.
    fn date(&self, day: Day) -> String {
        let [year, month, day] = day.to_date();
        if self.is_chinese() {
            return alloc::format!("{year}年{month}月{day}日");
        }
        let name = MONTHS.split(' ').nth(month as usize - 1).unwrap_or_default();
        alloc::format!("{name} {day}, {year}")
    }
}

pub(super) fn title(code: &str) -> Message {
    Message::new(code, "title")
}

pub(super) fn detail(code: &str) -> Message {
    Message::new(code, "detail")
}

pub(super) fn next(code: &str) -> Message {
    Message::new(code, "next")
}

impl Message {
    fn new(code: &str, field: &'static str) -> Self {
        Self { code: code.into(), field, arguments: Vec::new() }
    }

    pub(super) fn with(mut self, name: &'static str, argument: Argument) -> Self {
        self.arguments.push((name, argument));
        self
    }

    pub(super) fn with_text(self, name: &'static str, text: &str) -> Self {
        self.with(name, Argument::Text(text.into()))
    }

    pub(super) fn with_count(self, name: &'static str, count: usize) -> Self {
        self.with(name, Argument::Count(count as u64))
    }

    pub(super) fn with_day(self, name: &'static str, day: u32) -> Self {
        self.with(name, Argument::Date(Day(day)))
    }

    /// Returns the text. An entry that the catalogue lacks appears as its code, and a missing value as a dash.
    pub fn render(&self, catalogue: &dyn Catalogue) -> String {
        let template = catalogue.text(&self.code, self.field).unwrap_or_else(|| self.code.clone());
        let mut text = String::new();
        for (index, part) in template.split(['{', '}']).enumerate() {
            match self.arguments.iter().find(|(name, _)| *name == part) {
                _ if index % 2 == 0 => text.push_str(part),
                Some((_, argument)) => text.push_str(&argument.render(catalogue)),
                None => text.push('–'),
            }
        }
        text
    }
}

impl Argument {
    pub(super) fn render(&self, catalogue: &dyn Catalogue) -> String {
        match self {
            Self::Text(text) => printable(text),
            Self::Name(english, chinese) => {
                let is_chinese = english.is_empty() || (catalogue.is_chinese() && !chinese.is_empty());
                printable(if is_chinese { chinese } else { english })
            }
            Self::List(texts) => printable(&texts.join(if catalogue.is_chinese() { "、" } else { ", " })),
            Self::Count(count) => count.to_string(),
            Self::Date(day) => catalogue.date(*day),
            Self::Message(message) => message.render(catalogue),
        }
    }
}

pub(super) fn render_all(messages: &[Message], catalogue: &dyn Catalogue) -> Vec<String> {
    messages.iter().map(|message| message.render(catalogue)).collect()
}

/// Renders each message with a full stop, which the catalogue's titles lack.
pub(super) fn render_sentences(messages: &[Message], catalogue: &dyn Catalogue) -> Vec<String> {
    let mut lines = render_all(messages, catalogue);
    for line in &mut lines {
        if ![".", "?", ":", "。", "？", "："].iter().any(|end| line.ends_with(end)) {
            line.push_str(if catalogue.is_chinese() { "。" } else { "." });
        }
    }
    lines
}

/// Replaces control and bidirectional characters, with which "1 mg" could be made to read as "500 mg".
pub(super) fn printable(text: &str) -> String {
    text.chars().map(|c| if is_unprintable(c) { '\u{fffd}' } else { c }).collect()
}

const MONTHS: &str = "January February March April May June July August September October November December";
