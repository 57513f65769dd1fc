//! The goods that one recall, one line of a letter or one temperature alert is about.

use super::ordered;
use crate::{
    domain::{
        doses::Dose,
        medicines::service::{links, synonyms},
        restrictions::{
            goods::Goods,
            letters::{
                brands::HintedLine,
                foreign,
                medicines::MedicineFinder,
                rule, store,
                types::{LetterLine, LineRule, RecallLetter},
            },
            lookalikes,
            matching::Matcher,
        },
    },
    workflows::recalls::types::recipients::Doubt,
};
use medproof_basics::{
    identifiers::product_text,
    search::{
        medicine_keys,
        name_kind::{NameKind, NameKinds},
    },
};
use medproof_core::{
    coverage::{Coverage, RecallScope},
    identity::{Lot, PackId, ProductCode},
};
use medproof_ledger::node::Node;
use medproof_platform::api::problem::Problem;
use std::collections::BTreeSet;

/// One medicine, and the scopes that select its goods.
pub(crate) struct Selection<'a> {
    /// The codes of the medicine.
    pub(super) named: BTreeSet<ProductCode>,
    /// The codes that may be the same medicine.
    pub(super) possible: BTreeSet<ProductCode>,
    /// The other codes that nobody has told from it.
    pub(super) unidentified: BTreeSet<ProductCode>,
    /// The keys of its names, for records without a known code.
    pub(super) keys: BTreeSet<String>,
    /// The name to ask staff about, if records cannot be compared with it.
    pub(super) name: String,
    pub(super) kinds: NameKinds,
    pub(super) line: HintedLine,
    pub(super) scopes: Vec<RecallScope>,
    /// A further condition on the pack and the time of a dose.
    pub(crate) filter: Option<DoseFilter<'a>>,
    /// The topic of calls, unless they are about a recall.
    pub(crate) topic: Option<String>,
    /// The time before which calls were about an earlier recall, in Unix ms.
    pub(super) news_ms: u64,
}

type DoseFilter<'a> = Box<dyn Fn(Option<&PackId>, &str) -> Result<bool, Problem> + 'a>;

/// The way in which a selection includes some goods.
pub(super) struct Inclusion {
    pub(super) product: Option<ProductCode>,
    pub(super) doubt: Option<Doubt>,
    /// The batch or rule that a call must be about.
    pub(super) subject: String,
}

impl Selection<'_> {
    pub(super) fn of_line(finder: &MedicineFinder<'_>, line: &LetterLine) -> Result<Self, Problem> {
        let named = finder.named(line)?;
        let mut possible = finder.possible(line)?;
        for (code, other) in lookalikes::questions(&finder.index, finder.member)? {
            if named.contains(&other) {
                possible.extend(links::products(&finder.index, finder.member, &code)?);
            }
        }
        let mut keys = finder.name_keys(&(&named | &possible))?;
        keys.extend(line.keys.iter().cloned());
        let profile = if line.profile.is_some() { line.profile.clone() } else { finder.profile(&named, None, "")? };
        let unnamed = || (line.products.first().unwrap_or(&line.medicine).clone(), NameKinds::default());
        let (name, mut kinds) = profile.map_or_else(unnamed, |profile| (profile.name, profile.kinds));
        if let Some(generic) = synonyms::generic_name(finder.index.view(), finder.member, &name)? {
            keys.extend(medicine_keys::counterparts(&medicine_keys::of_name(&generic)));
            kinds.confirm(NameKinds::of([&generic]), NameKind::Brand);
        }
        Ok(Self {
            name,
            kinds,
            line: HintedLine::new(line),
            unidentified: &finder.unidentified(line)? - &(&possible | &named),
            possible: &possible - &named,
            named,
            keys,
            scopes: line.scopes(),
            filter: None,
            topic: None,
            news_ms: 0,
        })
    }

    /// Selects one batch, or all of a product.
    pub(crate) fn of_batch(
        node: &Node,
        finder: &MedicineFinder<'_>,
        codes: &[ProductCode],
        lot: Option<&Lot>,
    ) -> Result<Self, Problem> {
        let rules = vec![lot.map_or(LineRule::All, |lot| LineRule::Batch { lot: lot.as_str().into() })];
        let line = LetterLine { products: codes.iter().map(product_text).collect(), rules, ..LetterLine::default() };
        let mut selection = Self::of_line(finder, &line)?;
        let matcher = Matcher::new(finder.index, finder.member);
        for code in codes {
            let mut newest = None;
            for hit in matcher.hits(&matcher.goods(code, lot)?)?.iter().filter(|hit| hit.is_certain()) {
                let letter = store::require(finder.index.view(), finder.member, &hit.letter)?;
                newest = newest.max(Some((letter.news_ms(), letter.severity)));
            }
            let (letter_ms, severity) = newest.unzip();
            for linked in links::products(&finder.index, finder.member, code)? {
                let ordered_ms = ordered::news_ms(node, &(linked, lot.cloned()), severity)?;
                selection.news_ms = selection.news_ms.max(ordered_ms).max(letter_ms.unwrap_or(0));
            }
            for recalled in BTreeSet::from([lot.cloned(), None]) {
                for line in foreign::letter(finder, &(code.clone(), recalled))?.lines {
                    selection.unidentified.extend(finder.unidentified(&line)?);
                }
            }
            // A batch's list must not look complete while its letter still asks about another code.
            let goods = matcher.goods(code, lot)?;
            for (entry, is_named) in matcher.lines(&goods)? {
                if is_named && matches!(matcher.best(&goods, &entry.line.scopes())?, Some((Coverage::Covered, _))) {
                    selection.possible.extend(&finder.possible(&entry.line)? - &selection.named);
                    selection.unidentified.extend(finder.unidentified(&entry.line)?);
                }
            }
        }
        selection.keys.extend(finder.name_keys(&selection.possible)?);
        Ok(selection)
    }

    pub(super) fn of_letter(finder: &MedicineFinder<'_>, letter: &RecallLetter) -> Result<Vec<Self>, Problem> {
        letter.lines.iter().map(|line| Ok(Self { news_ms: letter.news_ms(), ..Self::of_line(finder, line)? })).collect()
    }

    pub(super) fn products(&self) -> impl Iterator<Item = &ProductCode> {
        self.named.iter().chain(&self.possible)
    }

    /// Returns false if a record's batch number alone rules it out.
    pub(super) fn may_cover(&self, lot: &str) -> bool {
        self.has_serials() || rule::may_cover(&self.scopes, lot)
    }

    fn has_serials(&self) -> bool {
        self.scopes.iter().any(|scope| matches!(scope, RecallScope::Serial(..)))
    }

    pub(super) fn passes(&self, pack: Option<&PackId>, time: &str) -> Result<bool, Problem> {
        self.filter.as_ref().map_or(Ok(true), |filter| filter(pack, time))
    }

    /// Matches goods of one of [`Self::products`].
    pub(super) fn include(&self, matcher: Matcher<'_>, goods: &Goods) -> Result<Option<Inclusion>, Problem> {
        let Some((coverage, scope)) = matcher.best(goods, &self.scopes)? else { return Ok(None) };
        let product = goods.products.first();
        let doubt = match scope {
            _ if !product.is_some_and(|product| self.named.contains(product)) => Some(Doubt::Medicine),
            _ if coverage == Coverage::Covered => None,
            RecallScope::Serial(..) => Some(Doubt::NoSerial),
            _ if goods.label.lot.is_none() => Some(Doubt::NoBatch),
            RecallScope::Expiry(_) => Some(Doubt::Expiry),
            _ => Some(Doubt::SimilarBatch),
        };
        let own = goods.label.lot.as_ref().filter(|_| coverage == Coverage::Covered && !self.has_serials());
        let subject = own.map_or_else(|| LineRule::from(scope).to_string(), |lot| lot.as_str().into());
        Ok(Some(Inclusion { product: product.cloned(), doubt, subject }))
    }

    /// Matches a dose. One whose code says nothing is possibly affected if its name or its exact batch number fits.
    pub(super) fn include_dose(&self, finder: &MedicineFinder<'_>, dose: &Dose) -> Result<Option<Inclusion>, Problem> {
        let matcher = Matcher::new(finder.index, finder.member);
        let as_goods = |product| dose.as_goods(&finder.index, finder.member, product);
        let doubtful = |found| Inclusion { doubt: Some(Doubt::Medicine), ..found };
        for product in self.products().filter(|product| dose.products.contains(product)) {
            let Some(found) = self.include(matcher, &as_goods(product)?)? else { continue };
            return Ok(Some(if dose.is_mapped && !dose.products.is_subset(&self.named) {
                doubtful(found)
            } else {
                found
            }));
        }
        for product in &dose.products {
            let goods = as_goods(product)?;
            if self.line.may_mean(&finder.index, finder.member, &goods)? {
                return self.include(matcher, &goods);
            }
        }
        if dose.has_known_code || !dose.products.is_disjoint(&self.named) {
            return Ok(None);
        }
        let goods = self.products().next().map_or_else(|| Ok(dose.goods.clone()), as_goods)?;
        let mut is_likely = dose.keys.iter().any(|key| self.keys.contains(key));
        // The name may be a brand. It rules the batch number out only if a medicine of that name has such a batch.
        if let Some(lot) = dose.telling_batch().filter(|_| !is_likely)
            && !finder.has_batch(&finder.meant_by(&dose.keys)?, lot)?
        {
            is_likely = self.scopes.contains(&RecallScope::Lot(lot.into()))
                || finder.has_batch(&self.products().cloned().collect(), lot)?;
        }
        Ok(self.include(matcher, &goods)?.filter(|_| is_likely).map(doubtful))
    }
}
