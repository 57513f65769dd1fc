//! The stock that neither its details nor staff have told from a letter's medicine. It is too unlikely to block, so
//! goods-in, the counter and the tasks warn about it.
//!
//! Finding it reads every line, which is too slow for each dispensing. So each product's letters are stored.

use super::{
    foreign,
    keys::{is_decided, keys_of},
    medicines::MedicineFinder,
    probable,
    profile::{MedicineProfile, SharedBatch},
    profile_index::known_numbers,
    resemblance::{is_contraction, is_typo, near_hints},
    rule::may_cover,
    store,
    types::{LetterLine, LetterStatus, RecallLetter},
};
use crate::domain::{
    medicines::service::{links, own, synonyms},
    restrictions::{goods::Goods, matching::Matcher},
};
use medproof_basics::{
    db::{Readable, Table, Transaction},
    error::Result,
    search::{
        medicine_keys,
        name_kind::{NameKind, NameKinds},
    },
};
use medproof_core::{
    coverage::LotKey,
    identity::{Lot, MemberId, ProductCode},
    info::ProductInfo,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use std::{collections::BTreeSet, slice};

/// The answer that staff owe about a product.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Question {
    /// The generic name of this name, which is the product's or the line's.
    GenericName(String),
    /// Whether the letter means it, although a detail such as the maker differs.
    Decision,
}

/// One product, prepared for comparing it with many lines.
struct ComparedProduct<'a> {
    index: LedgerIndex<'a>,
    member: MemberId,
    codes: Vec<ProductCode>,
    profile: MedicineProfile,
    /// The kinds of its names together with their synonyms.
    kinds: NameKinds,
    keys: BTreeSet<String>,
}

impl<'a> ComparedProduct<'a> {
    /// Returns `None` if the product has no name. `new_info` describes one that is not on the ledger yet.
    fn read(
        index: LedgerIndex<'a>,
        member: MemberId,
        codes: Vec<ProductCode>,
        new_info: Option<&ProductInfo>,
    ) -> Result<Option<Self>> {
        let Some(code) = codes.first() else { return Ok(None) };
        let info = own::info(&index, member, code)?.or_else(|| new_info.cloned()).unwrap_or_default();
        let Some(profile) = MedicineProfile::of(slice::from_ref(&info), "") else { return Ok(None) };
        let mut kinds = profile.kinds;
        for name in [&info.name_zh, &info.name_en] {
            kinds.confirm(NameKinds::of(&synonyms::generic_name(index.view(), member, name)?), NameKind::Brand);
        }
        let keys = keys_of(code, Some(&synonyms::expand(index.view(), member, &info)?));
        Ok(Some(Self { index, member, codes, profile, kinds, keys }))
    }

    /// Returns the open question about a line that would cover the product's goods.
    fn question(&self, line: &LetterLine, batch: SharedBatch) -> Result<Option<Question>> {
        if !self.resembles(line, batch) || is_decided(&self.index, self.member, (line, ""), &self.codes, None)? {
            return Ok(None);
        }
        let Some(stated) = &line.profile else {
            return Ok(is_nameless(&self.index, self.member, line)?.then_some(Question::Decision));
        };
        let generic = synonyms::generic_name(self.index.view(), self.member, &stated.name)?;
        let names = medicine_keys::counterparts(&medicine_keys::of_name(generic.as_deref().unwrap_or_default()));
        if stated.has_name_of(&self.profile) || line.keys.iter().chain(&names).any(|key| self.keys.contains(key)) {
            return Ok(Some(Question::Decision));
        }
        let (mut stated, mut own) = (stated.clone(), self.profile.clone());
        stated.kinds.confirm(NameKinds::of(&generic), NameKind::Brand);
        own.kinds = self.kinds;
        let is_open = stated.resembles(&own, batch);
        Ok(is_open.then_some(match stated.kinds.beside(own.kinds) {
            (NameKind::Generic, NameKind::Generic) => Question::Decision,
            (NameKind::Brand | NameKind::Unclear, _) if own.kinds.0.contains(&Some(NameKind::Generic)) => {
                Question::GenericName(stated.name)
            }
            _ => Question::GenericName(own.name),
        }))
    }

    /// Returns true if this batch or another of the product has a number that is known of the line's code.
    fn has_number_of(&self, line: &LetterLine, lot: Option<&Lot>) -> Result<bool> {
        let numbers = known_numbers(&self.index, self.member, line)?;
        let others = self.codes.iter().map(|code| self.index.lot_numbers_of(code)).collect::<Result<Vec<_>>>()?;
        Ok(others.iter().flatten().chain(lot).any(|lot| may_cover(&numbers, lot.as_str())))
    }

    fn resembles(&self, line: &LetterLine, batch: SharedBatch) -> bool {
        let may_share_box = || self.codes.iter().all(|code| line.lacks_scheme_of(code));
        line.profile.as_ref().map_or_else(may_share_box, |stated| stated.resembles(&self.profile, batch))
    }
}

impl MedicineFinder<'_> {
    /// Lists the products that neither their details nor staff have told from the line's medicine.
    pub(crate) fn unidentified(&self, line: &LetterLine) -> Result<BTreeSet<ProductCode>> {
        let Self { index, member, .. } = self;
        let mut found = BTreeSet::new();
        if line.profile.is_none() && !is_nameless(index, *member, line)? {
            return Ok(found);
        }
        for (product, batch) in self.profiles()?.resembling(index, *member, line)? {
            let linked = links::products(index, *member, &product)?;
            if let Some(compared) = ComparedProduct::read(*index, *member, linked, None)? {
                found.extend(compared.question(line, batch)?.map(|_| product));
            }
        }
        Ok(found)
    }
}

/// Returns true if a line has only codes, and neither the ledger nor the member has a name for any.
pub(crate) fn is_nameless(index: &LedgerIndex<'_>, member: MemberId, line: &LetterLine) -> Result<bool> {
    let finder = MedicineFinder::new(*index, member);
    Ok(line.profile.is_none() && !line.products.is_empty() && finder.profile(&finder.named(line)?, None, "")?.is_none())
}

/// Compares goods with letters. Returns each open question with its letter's ID.
pub(crate) fn questions(
    index: LedgerIndex<'_>,
    member: MemberId,
    goods: &Goods,
    letters: &[RecallLetter],
) -> Result<Vec<(String, Question)>> {
    let mut found = Vec::new();
    if letters.is_empty() {
        return Ok(found);
    }
    let Some(product) = ComparedProduct::read(index, member, goods.products.clone(), goods.info.as_ref())? else {
        return Ok(found);
    };
    let goods = goods.clone().units(None);
    for letter in letters.iter().filter(|letter| letter.status != LetterStatus::Lifted) {
        for line in &letter.lines {
            if product.resembles(line, SharedBatch::of(&goods.label.lot))
                && Matcher::new(index, member).best(&goods, &line.scopes())?.is_some()
                && (line.profile.is_some() || product.has_number_of(line, goods.lot.as_ref())?)
            {
                let shared =
                    goods.label.lot.as_ref().filter(|own| line.batches().any(|lot| LotKey::from(&lot) == **own));
                let batch = SharedBatch::of(shared);
                found.extend(product.question(line, batch)?.map(|question| (letter.id.clone(), question)));
            }
        }
    }
    Ok(found)
}

/// Returns true if a batch on the ledger has an open question. Reads only the letters that are stored for it.
pub(crate) fn has_question(index: LedgerIndex<'_>, member: MemberId, product: &ProductCode, lot: &Lot) -> Result<bool> {
    for letter in letters_of(index, member, product) {
        let goods = Matcher::new(index, member).goods(product, Some(lot))?;
        if !questions(index, member, &goods, &[letter?])?.is_empty() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Lists the lines whose medicine a record's name may contract or, unless a product has that name, misspell.
pub(crate) fn near_lines(
    rows: &impl Readable,
    member: MemberId,
    (name, keys): (&str, &[String]),
    is_product: bool,
) -> Result<Vec<store::LineInForce>> {
    let is_near = |stated: &MedicineProfile| {
        let is_mistyped = |own: &String| !is_product && keys.iter().any(|key| is_typo(key, own));
        keys.iter().any(|key| is_contraction(key, &stated.name))
            || stated.names.iter().any(|own| is_contraction(own, name) || is_mistyped(own))
    };
    let mut lines = Vec::new();
    for hint in near_hints(keys) {
        lines.extend(
            store::lines_with_hint(rows, member, hint)?
                .into_iter()
                .filter(|it| it.line.profile.as_ref().is_some_and(is_near)),
        );
    }
    Ok(lines)
}

pub(crate) fn has_any(rows: &impl Readable, member: MemberId) -> Result<bool> {
    Ok(LETTERS.under(rows, &member).first()?.is_some())
}

/// Lists the products that have had a question.
pub(crate) fn products(rows: &impl Readable, member: MemberId) -> Result<BTreeSet<ProductCode>> {
    LETTERS.under(rows, &member).keys().map(|key| Ok(key?.1)).collect()
}

/// Iterates over the letters that have had a question about a product.
pub(crate) fn letters_of<'a>(
    index: LedgerIndex<'a>,
    member: MemberId,
    product: &ProductCode,
) -> impl Iterator<Item = Result<RecallLetter>> + use<'a> {
    LETTERS.under(index.view(), &(member, product.clone())).keys().map(move |key| {
        let (_, _, id) = key?;
        foreign::parse_id(&id).map_or_else(
            || store::require(index.view(), member, &id),
            |batch| foreign::letter(&MedicineFinder::new(index, member), &batch),
        )
    })
}

/// Stores that a letter has a question about a product.
pub(crate) fn save(tx: &Transaction<'_>, member: MemberId, product: &ProductCode, letter: &str) -> Result {
    LETTERS.insert(tx, &(member, product.clone(), letter.to_owned()), &())
}

/// Compares letters with the finder's products. Stores the new questions, and removes the settled ones.
pub(crate) fn refresh(node: &Node, finder: &MedicineFinder<'_>, letters: &[RecallLetter]) -> Result {
    replace(node, finder, letters, &LETTERS, |line| finder.unidentified(line))?;
    replace(node, finder, letters, &probable::LETTERS, |line| probable::find(finder, line))
}

fn replace(
    node: &Node,
    finder: &MedicineFinder<'_>,
    letters: &[RecallLetter],
    table: &Table<(MemberId, ProductCode, String), ()>,
    find: impl Fn(&LetterLine) -> Result<BTreeSet<ProductCode>>,
) -> Result {
    let MedicineFinder { index, member, .. } = finder;
    if letters.is_empty() {
        return Ok(());
    }
    let mut open = BTreeSet::new();
    for letter in letters.iter().filter(|letter| letter.status != LetterStatus::Lifted) {
        for line in &letter.lines {
            open.extend(find(line)?.into_iter().map(|product| (*member, product, letter.id.clone())));
        }
    }
    let ids: BTreeSet<_> = letters.iter().map(|letter| &letter.id).collect();
    let mut stored = table.under(index.view(), member).keys().collect::<Result<BTreeSet<_>>>()?;
    stored.retain(|(_, product, id)| ids.contains(id) && finder.searches(product));
    if stored == open {
        return Ok(());
    }
    node.db().write(*member, |tx| {
        stored.symmetric_difference(&open).try_for_each(|key| table.set(tx, key, open.contains(key).then_some(&())))
    })
}

/// Like [`refresh`], for all letters in force.
pub(crate) fn refresh_all(node: &Node, finder: &MedicineFinder<'_>) -> Result {
    refresh(node, finder, &store::in_force(finder.index.view(), finder.member)?)
}

/// A member, a product, and a letter that has had a question about it.
const LETTERS: Table<(MemberId, ProductCode, String), ()> = Table::new("letter-unidentified");
