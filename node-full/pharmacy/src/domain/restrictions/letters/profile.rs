//! Recognises a line's medicine in stock that has another name, such as its brand.
//!
//! There are three signs: the same maker, a batch number of the line, and a name that looks like a brand. Any two make
//! the stock a question, unless a detail differs. A *hint* encodes such a pair, so that goods find these lines without
//! reading others.

use super::resemblance::{is_contraction, maker_key, may_be_same_maker};
use crate::domain::medicines::service::mass;
use medproof_basics::search::{
    medicine_keys,
    name_kind::{
        NameKind::{self, Brand, Generic, Unclear},
        NameKinds,
    },
    vocabulary::FORM_GROUPS,
};
use medproof_core::{coverage::LotKey, info::ProductInfo};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The comparable details of a product, or of all products of a line.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
pub(crate) struct MedicineProfile {
    /// The first name, as it is written.
    pub(crate) name: String,
    /// The generic name and the maker in the letter, if its products are on record under another name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) stated: Option<[String; 2]>,
    pub(crate) kinds: NameKinds,
    /// The key of each name's start.
    pub(super) names: BTreeSet<String>,
    pub(super) makers: BTreeSet<String>,
    /// The keys of the makers or, without any, of the letter's issuer.
    maker_keys: BTreeSet<String>,
    strengths_ng: BTreeSet<u64>,
    /// The first word of each group in [`FORM_GROUPS`] that the details have.
    forms: BTreeSet<String>,
    /// The digits of the approval numbers.
    numbers: BTreeSet<String>,
}

/// A hint without its batch number.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Signs {
    /// The script and the kind of the line's name.
    name: (usize, NameKind),
    maker: Option<String>,
    pub(super) has_batch: bool,
}

/// The weight of a batch number that a line shares with a product.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum SharedBatch {
    #[default]
    None,
    /// A date or a short number, which many medicines have.
    Common,
    Rare,
}

impl SharedBatch {
    pub(super) fn of<'a>(lots: impl IntoIterator<Item = &'a LotKey>) -> Self {
        let is_rare = |lot: &str| lot.len() >= MIN_RARE_LEN && lot.contains(|c: char| c.is_ascii_alphabetic());
        lots.into_iter()
            .map(|lot| if is_rare(lot.as_str()) { Self::Rare } else { Self::Common })
            .max()
            .unwrap_or_default()
    }
}

impl MedicineProfile {
    /// Merges descriptions of one medicine. Returns `None` if none has a name.
    pub(crate) fn of(details: &[ProductInfo], issuer: &str) -> Option<Self> {
        let names = || details.iter().flat_map(|info| [&info.name_zh, &info.name_en]).filter(|name| !name.is_empty());
        let name = names().next()?.clone();
        let stated = |field: fn(&ProductInfo) -> String| -> BTreeSet<_> {
            details.iter().map(field).filter(|text| !text.is_empty()).collect()
        };
        let makers = stated(|info| info.holder.trim().into());
        let likely_makers = makers.iter().map(String::as_str).chain(makers.is_empty().then_some(issuer));
        let strengths = names().chain(details.iter().map(|info| &info.strength));
        let text = names().chain(details.iter().map(|info| &info.form)).cloned().collect::<String>().to_lowercase();
        let forms = FORM_GROUPS.into_iter().filter(|words| words.split(' ').any(|word| text.contains(word)));
        Some(Self {
            forms: forms.filter_map(|words| words.split(' ').next()).map(Into::into).collect(),
            name,
            stated: None,
            kinds: NameKinds::of(names()),
            names: names().filter_map(|name| medicine_keys::of_name(name).into_iter().next()).collect(),
            maker_keys: likely_makers.filter_map(maker_key).take(MAX_MAKERS).collect(),
            makers,
            strengths_ng: strengths.flat_map(|text| masses(text)).collect(),
            numbers: stated(|info| info.approval_number.replace(|c: char| !c.is_ascii_digit(), "")),
        })
    }

    /// Returns true if a line with this profile may mean a product whose batch shares `batch_len` characters with it.
    pub(super) fn may_mean(&self, product: &Self, batch_len: usize) -> bool {
        let kinds = self.kinds.beside(product.kinds);
        let has_strength = self.has_strength_of(product);
        let has_maker = self.has_maker_of(product);
        let has_batch = batch_len > 0;
        // The strength of a combination or a salt can be stated in several ways.
        let outweighs_strength = has_maker && has_batch && kinds.0 != kinds.1;
        // A letter may name the licence holder, and the stock list the factory or a former owner.
        let outweighs_maker = has_strength && batch_len >= MIN_BATCH_LEN;
        let lacks_strength = has_maker && kinds.1 == Unclear && product.strengths_ng.is_empty();
        !self.has_name_of(product)
            && self.is_compatible(product)
            && (outweighs_strength || self.may_have_strength_of(product))
            && is_enough(kinds, [has_maker, has_batch, has_strength || lacks_strength])
            && (outweighs_maker || self.may_have_maker_of(product))
    }

    /// Returns true if a product has one sign, the same strength or no maker, and its name does not rule it out.
    pub(super) fn resembles(&self, product: &Self, batch: SharedBatch) -> bool {
        let has_batch = batch != SharedBatch::None;
        let shortens = |one: &Self, other: &Self| one.names.iter().any(|key| is_contraction(key, &other.name));
        // Brands change hands, and their strengths are typed in many ways. Staff identify each one only once.
        if (product.kinds.is_only_brand()
            || batch == SharedBatch::Rare
            || shortens(product, self)
            || shortens(self, product))
            && !self.has_name_of(product)
            && self.is_compatible(product)
        {
            return true;
        }
        if !self.may_have_strength_of(product) {
            return false;
        }
        if self.has_name_of(product) {
            return has_batch && self.is_compatible(product);
        }
        let (stated, own) = self.kinds.beside(product.kinds);
        let is_brand = stated.min(own) == Brand;
        let has_strength = self.has_strength_of(product);
        let is_open = own != Generic && (has_strength || product.makers.is_empty());
        let has_sign = has_batch || is_brand || is_open || self.has_maker_of(product);
        let may_have_maker =
            || (own != Generic && has_batch) || (own == Brand && has_strength) || self.may_have_maker_of(product);
        (is_brand && has_batch)
            || (stated.min(own) != Generic && has_sign && self.is_compatible(product) && may_have_maker())
    }

    pub(super) fn has_name_of(&self, other: &Self) -> bool {
        !self.names.is_disjoint(&other.names)
    }

    fn has_strength_of(&self, other: &Self) -> bool {
        !self.strengths_ng.is_disjoint(&other.strengths_ng)
    }

    fn may_have_strength_of(&self, other: &Self) -> bool {
        may_overlap(&self.strengths_ng, &other.strengths_ng, PartialEq::eq)
    }

    /// Returns true unless the form or the approval number differs.
    fn is_compatible(&self, other: &Self) -> bool {
        may_overlap(&self.forms, &other.forms, PartialEq::eq)
            && may_overlap(&self.numbers, &other.numbers, |one, other| one.len() != other.len() || one == other)
    }

    fn may_have_maker_of(&self, other: &Self) -> bool {
        may_overlap(&self.makers, &other.makers, |one, other| may_be_same_maker(one, other))
    }

    pub(super) fn has_maker_of(&self, other: &Self) -> bool {
        !self.maker_keys.is_disjoint(&other.maker_keys)
    }

    /// Lists the signs of a line with this profile.
    pub(super) fn line_signs(&self) -> impl Iterator<Item = Signs> {
        let name = (0..).zip(self.kinds.0).find_map(|(script, kind)| Some((script, kind?)));
        self.signs(name.unwrap_or((0, Brand)))
    }

    /// Returns the hints of a line, given the first and last batch number of each rule that has them.
    pub(super) fn line_hints<'a>(&self, rules: impl Iterator<Item = Option<[&'a String; 2]>>) -> BTreeSet<String> {
        let starts: BTreeSet<_> = rules.map(|ends| ends.and_then(common_start)).collect();
        let mut hints = BTreeSet::new();
        for signs in self.line_signs() {
            let starts = starts.iter().filter(|start| start.is_some() == signs.has_batch);
            hints.extend(starts.map(|start| signs.hint(start.as_deref().unwrap_or_default())));
        }
        hints
    }

    /// Lists the signs of the lines that may mean a product with this profile.
    pub(super) fn wanted_signs(&self) -> Vec<Signs> {
        let mut wanted = Vec::new();
        for (script, own) in self.kinds.0.into_iter().enumerate() {
            for stated in [Brand, Unclear, Generic] {
                let kinds = (stated, own.unwrap_or(Brand));
                let signs = self.signs((script, stated));
                wanted.extend(signs.filter(|it| is_enough(kinds, [it.maker.is_some(), it.has_batch, true])));
            }
        }
        wanted
    }

    fn signs(&self, name: (usize, NameKind)) -> impl Iterator<Item = Signs> {
        let with_maker = self.maker_keys.iter().flat_map(|key| [(Some(key.clone()), true), (Some(key.clone()), false)]);
        with_maker.chain([(None, true)]).map(move |(maker, has_batch)| Signs { name, maker, has_batch })
    }
}

impl Signs {
    /// Lists the hints under which goods of a batch look for lines, each with the length of its batch number.
    pub(super) fn hints(&self, lot: Option<&LotKey>) -> Vec<(String, usize)> {
        if !self.has_batch {
            return vec![(self.hint(""), 0)];
        }
        let number = lot.map(|lot| bare_number(lot.as_str())).unwrap_or_default();
        START_LENS
            .into_iter()
            .filter_map(|len| number.get(..len))
            .map(|start| (self.hint(start), start.len()))
            .collect()
    }

    fn hint(&self, start: &str) -> String {
        let (script, kind) = self.name;
        format!("{script}{} {} {start}", kind as u8, self.maker.as_deref().unwrap_or_default())
    }
}

/// Weighs the signs, given the kinds of the line's name and of the product's.
fn is_enough(kinds: (NameKind, NameKind), [has_maker, has_batch, has_strength]: [bool; 3]) -> bool {
    match kinds {
        // A substance can have two generic names, or a mistyped one.
        (Generic, Generic) => has_maker && has_batch && has_strength,
        (Brand, _) | (_, Brand) => has_maker || has_batch,
        // An unclear name counts as a brand if the strength fits too.
        (Generic, Unclear) if has_strength => has_maker || has_batch,
        _ => has_maker && has_batch,
    }
}

/// Lists the masses in a strength. That of a combination is also stated as their sum.
fn masses(text: &str) -> Vec<u64> {
    let mut masses = mass::find_all(&text.to_lowercase());
    masses.extend(masses.iter().copied().reduce(u64::saturating_add));
    masses
}

fn may_overlap<T>(own: &BTreeSet<T>, other: &BTreeSet<T>, is_same: fn(&T, &T) -> bool) -> bool {
    own.is_empty() || other.is_empty() || own.iter().any(|own| other.iter().any(|other| is_same(own, other)))
}

/// Returns the start that the batches between two numbers share, unless many medicines would have them by chance.
fn common_start(ends: [&String; 2]) -> Option<String> {
    let [first, last] = ends.map(|text| bare_number(text));
    let mut starts = START_LENS.into_iter().filter_map(|len| first.get(..len));
    starts.rfind(|start| last.starts_with(start) && first.len() >= MIN_BATCH_LEN).map(Into::into)
}

/// Removes what people add to a batch number or leave out: signs, leading zeros and the century.
fn bare_number(lot: &str) -> String {
    let number = lot.replace(|c: char| !c.is_ascii_alphanumeric(), "").replace('O', "0").replace('I', "1");
    number.trim_start_matches('0').trim_start_matches("20").into()
}

/// The lengths at which hints cut a batch number.
const START_LENS: [usize; 4] = [1, 4, 6, 8];
const MIN_BATCH_LEN: usize = 4;
const MIN_RARE_LEN: usize = 6;
const MAX_MAKERS: usize = 4;
