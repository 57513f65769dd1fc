//! Converts the stored rules of a line to and from the matcher's scopes.

use super::types::{LetterLine, LineRule};
use medproof_basics::{clock::format_day, identifiers::parse_product};
use medproof_core::{
    coverage::{Coverage, ItemLabel, LotKey, LotRange, RecallScope},
    identity::{Day, Lot, ProductCode, Serial},
    info::ProductInfo,
    leaf::SafetyScope,
};
use medproof_platform::api::names;
use std::{collections::BTreeSet, fmt};

impl LetterLine {
    pub(crate) fn scopes(&self) -> Vec<RecallScope> {
        self.rules.iter().map(LineRule::scope).collect()
    }

    /// Returns false if the line and `other` plainly mean different batches.
    pub(crate) fn overlaps(&self, other: &LineRule) -> bool {
        self.rules.iter().any(|own| match (own, other) {
            (LineRule::Batch { lot }, rule) | (rule, LineRule::Batch { lot }) => may_cover(&[rule.scope()], lot),
            _ => true,
        })
    }

    /// Lists the batches that the line names one by one.
    pub(crate) fn batches(&self) -> impl Iterator<Item = Lot> {
        self.rules.iter().filter_map(|rule| if let LineRule::Batch { lot } = rule { Lot::new(lot).ok() } else { None })
    }

    /// Lists the scopes that select goods by their batch numbers.
    pub(super) fn numbered_scopes(&self) -> Vec<RecallScope> {
        let is_other =
            |rule: &LineRule| matches!(rule, LineRule::All | LineRule::Expiry { .. } | LineRule::Serial { .. });
        self.rules.iter().filter(|rule| !is_other(rule)).map(LineRule::scope).collect()
    }

    /// Returns true if a box can have this code beside the line's. It has only one of each scheme.
    pub(super) fn lacks_scheme_of(&self, product: &ProductCode) -> bool {
        self.codes().all(|code| code.scheme() != product.scheme())
    }

    pub(crate) fn serials(&self) -> impl Iterator<Item = Serial> {
        self.rules.iter().filter_map(|rule| match rule {
            LineRule::Serial { serial, .. } => Serial::new(serial).ok(),
            _ => None,
        })
    }

    /// Returns the [hints](super::profile) by which goods under another name find the line.
    pub(super) fn hints(&self) -> BTreeSet<String> {
        let ends = self.rules.iter().map(|rule| match rule {
            LineRule::Batch { lot: text } | LineRule::Prefix { text } => Some([text, text]),
            LineRule::Range { first, last } => Some([first, last]),
            _ => None,
        });
        self.profile.as_ref().map(|profile| profile.line_hints(ends)).unwrap_or_default()
    }

    /// Returns the medicine's name and maker, cut to the ledger's limit.
    pub(crate) fn stated_names(&self) -> Option<ProductInfo> {
        let cut = |text: &String| {
            text.char_indices().take_while(|(at, it)| at + it.len_utf8() <= MAX_NAME_BYTES).map(|it| it.1).collect()
        };
        let profile = self.profile.as_ref()?;
        let known = || [profile.name.clone(), profile.makers.first().cloned().unwrap_or_default()];
        let [name, maker] = profile.stated.clone().unwrap_or_else(known);
        let mut info = ProductInfo { holder: cut(&maker), ..ProductInfo::default() };
        *if name.is_ascii() { &mut info.name_en } else { &mut info.name_zh } = cut(&name);
        Some(info)
    }

    pub(crate) fn codes(&self) -> impl Iterator<Item = ProductCode> {
        self.products.iter().filter_map(|code| parse_product(code))
    }
}

impl LineRule {
    /// Returns the scope. A damaged rule covers everything.
    pub(crate) fn scope(&self) -> RecallScope {
        let day =
            |text: &Option<String>, default| text.as_ref().and_then(|day| names::day(day).ok()).unwrap_or(default);
        match self {
            Self::Batch { lot } => RecallScope::Lot(LotKey::new(lot)),
            Self::Range { first, last } => {
                LotRange::new(LotKey::new(first), LotKey::new(last)).map_or(RecallScope::All, RecallScope::Range)
            }
            Self::Prefix { text } => RecallScope::Prefix(LotKey::new(text)),
            Self::Suffix { text } => RecallScope::Suffix(LotKey::new(text)),
            Self::Expiry { from, until } => RecallScope::Expiry(day(from, FIRST_DAY)..=day(until, LAST_DAY)),
            Self::Serial { serial, lot } => Serial::new(serial)
                .map_or(RecallScope::All, |serial| RecallScope::Serial(serial, lot.as_deref().map(LotKey::new))),
            Self::All => RecallScope::All,
        }
    }
}

impl From<&RecallScope> for LineRule {
    fn from(scope: &RecallScope) -> Self {
        let text = |lot: &LotKey| lot.as_str().to_owned();
        let limit = |day: &Day| (![FIRST_DAY, LAST_DAY].contains(day)).then(|| format_day(*day));
        match scope {
            RecallScope::Lot(lot) => Self::Batch { lot: text(lot) },
            RecallScope::Range(range) => {
                let [first, last] = range.ends().map(text);
                Self::Range { first, last }
            }
            RecallScope::Prefix(start) => Self::Prefix { text: text(start) },
            RecallScope::Suffix(end) => Self::Suffix { text: text(end) },
            RecallScope::Expiry(days) => Self::Expiry { from: limit(days.start()), until: limit(days.end()) },
            RecallScope::Serial(serial, lot) => {
                Self::Serial { serial: serial.as_str().into(), lot: lot.as_ref().map(text) }
            }
            _ => Self::All,
        }
    }
}

/// Converts the scope of an entry. A range that cannot be ordered covers everything.
impl From<&SafetyScope> for LineRule {
    fn from(scope: &SafetyScope) -> Self {
        scope.to_recall_scope().as_ref().map_or(Self::All, Self::from)
    }
}

/// Writes a rule without words or spaces. Decisions and calls to patients store this form.
impl fmt::Display for LineRule {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Batch { lot } => write!(out, "{lot}"),
            Self::Range { first, last } => write!(out, "{first}~{last}"),
            Self::Prefix { text } => write!(out, "{text}*"),
            Self::Suffix { text } => write!(out, "*{text}"),
            Self::Expiry { from, until } => {
                write!(out, "EXP:{}~{}", from.as_deref().unwrap_or_default(), until.as_deref().unwrap_or_default())
            }
            Self::Serial { serial, .. } => write!(out, "SN:{serial}"),
            Self::All => write!(out, "*"),
        }
    }
}

/// Returns false if a batch number alone puts goods outside all scopes.
pub(crate) fn may_cover(scopes: &[RecallScope], lot: &str) -> bool {
    let label = ItemLabel::of_lot(lot);
    scopes.iter().any(|scope| scope.coverage(&label) != Coverage::NotCovered)
}

const MAX_NAME_BYTES: usize = 200;
const FIRST_DAY: Day = Day(0);
const LAST_DAY: Day = Day(u32::MAX);
