//! Compares the details of medicines that a link or a mapping treats as one, and stores pharmacists' confirmations.
//!
//! A confirmation covers the details that the pharmacist saw, so it lapses when one of them is corrected.

use crate::domain::medicines::service::{links, mass, own};
use medproof_basics::{
    db::{Table, Transaction},
    error::Result,
    identifiers::product_text,
    search::{
        medicine_keys::{NAME, counterparts, is_same_substance, label, of_name},
        vocabulary::FORM_GROUPS,
    },
};
use medproof_core::{
    hash::{Digest, sha256},
    identity::{MemberId, ProductCode},
    info::ProductInfo,
};
use medproof_ledger::index::LedgerIndex;
use serde_json::json;

/// A product with the member's details of it.
pub(super) struct Medicine {
    pub(super) code: ProductCode,
    pub(super) info: ProductInfo,
}

/// Two descriptions that need a confirmation.
pub(super) struct Difference {
    id: Digest,
    pub(super) names: [String; 2],
}

impl Medicine {
    pub(super) fn read(index: &LedgerIndex<'_>, member: MemberId, code: &ProductCode) -> Result<Self> {
        let code = links::canonical(index, code)?;
        Ok(Self { info: own::info(index, member, &code)?.unwrap_or_default(), code })
    }

    /// Compares the names, strengths and forms of two products.
    pub(super) fn difference(&self, other: &Self) -> Option<Difference> {
        let (one, two) = (&self.info, &other.info);
        let both = |field: fn(&ProductInfo) -> &String| {
            Some([one, two].map(field)).filter(|it| it.iter().all(|it| !it.is_empty()))
        };
        let names: Vec<_> = [both(|it| &it.name_zh), both(|it| &it.name_en)].into_iter().flatten().collect();
        let has_number = both(|it| &it.approval_number).is_some_and(|[one, two]| links::fold(one) == links::fold(two));
        let is_unlike = names.iter().any(|[one, two]| links::fold(one) != links::fold(two))
            || (names.is_empty() && self.has_name() && other.has_name() && !has_number)
            || (both(|it| &it.strength).is_some() && !links::is_same_strength(one, two))
            || both(|it| &it.form).is_some_and(|[one, two]| links::fold(one) != links::fold(two));
        let mut sides = [self.fingerprint(), other.fingerprint()];
        sides.sort();
        is_unlike.then(|| Difference { id: sha256(sides.concat().as_bytes()), names: [self.name(), other.name()] })
    }

    /// Returns the difference to the name on a prescription with the mapped `code`.
    pub(super) fn difference_to_code(&self, code: (&str, &str), name: &str) -> Difference {
        let id = sha256(json!([code, self.fingerprint()]).to_string().as_bytes());
        Difference { id, names: [name.to_owned(), self.name()] }
    }

    /// Returns true if a prescriber's text names another substance, form or strength. A missing detail is no conflict.
    pub(super) fn conflicts_with(&self, text: &str, compares_strength: bool) -> bool {
        let [own, text] = [self.name(), text.to_owned()].map(|it| it.to_lowercase());
        let has = |text: &str, words: &str| words.split(' ').any(|word| text.contains(word));
        let forms = |text: &str| FORM_GROUPS.iter().filter(|words| has(text, words)).collect::<Vec<_>>();
        let is_slow = |text: &str| has(text, SLOW_RELEASE);
        let has_form = |text: &str| !forms(text).is_empty();
        self.has_substance_of(&text) == Some(false)
            || are_disjoint(&forms(&own), &forms(&text))
            || (has_form(&own) && has_form(&text) && is_slow(&own) != is_slow(&text))
            || (compares_strength && are_disjoint(&mass::find_all(&own), &mass::find_all(&text)))
    }

    /// Returns whether a name has this substance, or `None` if it is in another script than the product's names.
    pub(super) fn has_substance_of(&self, name: &str) -> Option<bool> {
        if !self.info.name_zh.is_ascii() && !label(name).is_ascii() {
            return Some(is_same_substance(&self.info.name_zh, name) || label(&self.info.name_zh) == label(name));
        }
        let keys = |name: &str| of_name(name).into_iter().filter(|key| key.is_ascii()).collect::<Vec<_>>();
        let (own, other) = (keys(&self.info.name_en), keys(name));
        let is_named = |keys: &[String]| keys.iter().any(|key| key.starts_with(NAME));
        (is_named(&own) && is_named(&other)).then(|| other.iter().any(|key| counterparts(&own).contains(key)))
    }

    fn has_name(&self) -> bool {
        !(self.info.name_zh.is_empty() && self.info.name_en.is_empty())
    }

    pub(super) fn name(&self) -> String {
        let parts = [&self.info.name_zh, &self.info.name_en, &self.info.strength, &self.info.form];
        parts.into_iter().filter(|part| !part.is_empty()).cloned().collect::<Vec<_>>().join(" ")
    }

    fn fingerprint(&self) -> String {
        json!([product_text(&self.code), self.name()]).to_string()
    }
}

impl Difference {
    pub(super) fn confirm(&self, tx: &Transaction<'_>, member: MemberId, staff: &str) -> Result {
        CONFIRMED.insert(tx, &(member, self.id), &staff.to_owned())
    }
}

/// Returns the first difference that no pharmacist has confirmed.
pub(super) fn unconfirmed(
    index: &LedgerIndex<'_>,
    member: MemberId,
    differences: impl IntoIterator<Item = Difference>,
) -> Result<Option<Difference>> {
    for difference in differences {
        if !CONFIRMED.contains(index.view(), &(member, difference.id))? {
            return Ok(Some(difference));
        }
    }
    Ok(None)
}

/// Lists the differences between any two of the medicines.
pub(super) fn among(medicines: &[Medicine]) -> impl Iterator<Item = Difference> {
    let pairs =
        medicines.iter().enumerate().flat_map(|(at, one)| medicines.iter().take(at).map(move |other| (other, one)));
    pairs.filter_map(|(one, other)| one.difference(other))
}

fn are_disjoint<T: PartialEq>(one: &[T], other: &[T]) -> bool {
    !one.is_empty() && !other.is_empty() && !one.iter().any(|it| other.contains(it))
}

const SLOW_RELEASE: &str = "缓释 控释 extended prolonged sustained modified retard";
/// The pharmacist who confirmed each difference.
const CONFIRMED: Table<(MemberId, Digest), String> = Table::new("medicine-difference");
