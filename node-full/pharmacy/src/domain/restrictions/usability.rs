//! Decides whether a member may use a batch. Every route that receives, moves, hands out or reports stock asks here.
//!
//! A restriction applies under every code of the medicine, and to batch numbers in any case. A number that differs from a
//! restricted one only in hyphens is unusable until a person has decided. So is a batch whose number is recalled under
//! a code that looks like the same medicine.

use super::{lookalikes, notices, stock_holds, types::UnusableReason};
use crate::domain::medicines::service::{links, own};
use medproof_basics::{
    code::Code,
    db::Table,
    error::{NodeError, Result},
    messages::{self, Language},
};
use medproof_core::{
    identity::{Day, Lot, MemberId, ProductCode},
    leaf::{Leaf, MemberState, RecordedProduct, State, StateCode},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::problem::Problem;
use medproof_rules::{RefusedObjectKind, Rule};

/// The checks of one member's stock against one state of the ledger.
#[derive(Clone, Copy)]
pub struct Usability<'a> {
    node: &'a Node,
    index: LedgerIndex<'a>,
    member: MemberId,
}

/// The thing that somebody wants to do with stock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// Taking it into stock. A hold does not prevent that, and covers the new goods too.
    Receive,
    /// Issuing it to a ward, dispensing, shipping or exporting it.
    HandOut,
}

/// A reason why a batch must not be used.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Restriction {
    /// The ledger restricts the batch or its product.
    Ledger {
        /// The state on the ledger.
        state: StateCode,
        /// Whether it is the state of a lot or of a product.
        level: RefusedObjectKind,
        /// False if it was found under a linked code or another spelling, which the rules do not see.
        is_direct: bool,
    },
    /// The member's recall notice with this ID covers it.
    Notice(String),
    /// The batch with this similar number is restricted.
    SimilarLot(String),
    /// The batch is recalled under a code that may be the same medicine.
    SimilarMedicine,
    /// The member has put the whole batch or medicine on hold.
    Hold,
    /// It has expired.
    Expired {
        /// False if only the local day or the member's own date makes it so.
        is_direct: bool,
    },
}

impl<'a> Usability<'a> {
    /// Creates the checks for `member`.
    pub const fn new(node: &'a Node, index: LedgerIndex<'a>, member: MemberId) -> Self {
        Self { node, index, member }
    }

    /// Fails with the first reason that forbids `purpose`. Neither the product nor the lot has to be on the ledger.
    pub fn require(&self, product: &ProductCode, lot: &Lot, purpose: Purpose) -> std::result::Result<(), Problem> {
        if purpose == Purpose::Receive {
            self.require_admitted()?;
        }
        let applies = |restriction: &Restriction| purpose == Purpose::HandOut || restriction.prevents_receipt();
        self.restrictions(product, lot)?.into_iter().find(applies).map_or(Ok(()), |first| Err(first.problem()))
    }

    /// Lists every reason why the batch must not be used.
    pub fn restrictions(&self, product: &ProductCode, lot: &Lot) -> Result<Vec<Restriction>> {
        let mut found = self.under_known_codes(product, lot)?;
        for other in lookalikes::undecided(&self.index, self.member, product)? {
            if self.under_known_codes(&other, lot)?.iter().any(Restriction::is_recall) {
                found.push(Restriction::SimilarMedicine);
                break;
            }
        }
        Ok(found)
    }

    fn under_known_codes(&self, product: &ProductCode, lot: &Lot) -> Result<Vec<Restriction>> {
        let mut found = Vec::new();
        let products = links::products(&self.index, self.member, product)?;
        for (position, product) in products.iter().enumerate() {
            for (number, state) in self.restricted_lots(product, lot)? {
                let is_direct = position == 0 && number == *lot;
                found.extend(match compare(lot, number.as_str()) {
                    Likeness::Same => Some(Restriction::Ledger { state, level: RefusedObjectKind::Lot, is_direct }),
                    Likeness::Similar => self.undecided(&products, lot, number.as_str())?,
                    Likeness::Different => None,
                });
            }
            found.extend(self.product_state(product, position == 0)?);
        }
        for (number, id) in notices::of_products(&self.index, self.member, &products)? {
            found.extend(match compare(lot, &number) {
                _ if number.is_empty() => Some(Restriction::Notice(id)),
                Likeness::Same => Some(Restriction::Notice(id)),
                Likeness::Similar => self.undecided(&products, lot, &number)?,
                Likeness::Different => None,
            });
        }
        if stock_holds::covers_batch(self.index.view(), self.member, &products, lot)? {
            found.push(Restriction::Hold);
        }
        found.extend(self.expired(&products, lot)?);
        Ok(found)
    }

    /// Like [`Self::restrictions`], for a patient's record. Without a batch, only those of the whole medicine apply.
    pub fn restrictions_of_record(&self, product: &ProductCode, lot: Option<&Lot>) -> Result<Vec<Restriction>> {
        if let Some(lot) = lot {
            return self.restrictions(product, lot);
        }
        let mut found = Vec::new();
        for (position, product) in links::products(&self.index, self.member, product)?.iter().enumerate() {
            found.extend(self.product_state(product, position == 0)?);
        }
        found.extend(notices::covering(&self.index, self.member, (product, None))?.map(Restriction::Notice));
        Ok(found)
    }

    /// Returns true if the date has passed, locally or in UTC.
    pub fn has_passed(&self, expiry: Day) -> bool {
        expiry < self.node.earliest_valid_expiry()
    }

    fn product_state(&self, product: &ProductCode, is_direct: bool) -> Result<Option<Restriction>> {
        let state = self.index.product(product)?.map(|(_, leaf)| leaf.state).filter(|state| !is_active(*state));
        Ok(state.map(|state| Restriction::Ledger { state, level: RefusedObjectKind::Product, is_direct }))
    }

    fn require_admitted(&self) -> std::result::Result<(), Problem> {
        match self.index.leaf(&self.index.paths().member(self.member))? {
            Some(Leaf::Member(leaf)) if leaf.known_state() == Some(MemberState::Admitted) => Ok(()),
            Some(Leaf::Member(leaf)) if leaf.known_state() == Some(MemberState::Suspended) => {
                Err(Problem::new(Rule::EventSuspended))
            }
            _ => Err(Problem::new(Rule::EventMember)),
        }
    }

    /// Lists the restricted lots of a product that may match `lot`, without reading its other lots.
    fn restricted_lots(&self, product: &ProductCode, lot: &Lot) -> Result<Vec<(Lot, StateCode)>> {
        let text = lot.as_str();
        let spellings =
            [text.to_ascii_uppercase(), text.to_ascii_lowercase(), text.to_ascii_uppercase().replace('-', "")];
        let mut numbers = vec![lot.clone()];
        let others: Vec<Lot> = match self.index.stored_leaf(&self.index.paths().product(product))? {
            Some(Leaf::RecordedProduct(leaf)) if leaf.restricted.len() >= RecordedProduct::MAX_RESTRICTED => {
                self.index.lot_numbers_of(product)?
            }
            Some(Leaf::RecordedProduct(leaf)) => leaf.restricted.into_iter().map(|(_, number)| number).collect(),
            Some(_) => Vec::new(),
            None => return Ok(Vec::new()),
        };
        for number in others.into_iter().chain(spellings.iter().filter_map(|text| Lot::new(text).ok())) {
            if compare(lot, number.as_str()) != Likeness::Different && !numbers.contains(&number) {
                numbers.push(number);
            }
        }
        let mut restricted = Vec::new();
        for number in numbers {
            let leaf = self.index.lot(product, &number)?;
            restricted.extend(leaf.filter(|leaf| !is_active(leaf.state)).map(|leaf| (leaf.lot, leaf.state)));
        }
        Ok(restricted)
    }

    fn undecided(&self, products: &[ProductCode], lot: &Lot, similar: &str) -> Result<Option<Restriction>> {
        let Some(product) = products.first() else { return Ok(None) };
        let key = (self.member, product.clone(), lot.clone(), similar.to_ascii_uppercase());
        Ok((!DISTINCT_LOTS.contains(self.index.view(), &key)?).then(|| Restriction::SimilarLot(similar.to_owned())))
    }

    fn expired(&self, products: &[ProductCode], lot: &Lot) -> Result<Option<Restriction>> {
        let Some(product) = products.first() else { return Ok(None) };
        let Some(leaf) = self.index.lot(product, lot)? else { return Ok(None) };
        let is_direct = self.node.clock().now().0 >= leaf.expiry.end_ms();
        let is_expired = self.has_passed(own::expiry(&self.index, self.member, product, &leaf)?);
        Ok(is_expired.then_some(Restriction::Expired { is_direct }))
    }
}

/// Reads the batch number in a patient's record. Another system may write it in ways that the ledger never has.
pub fn lot_in_record(text: &str) -> Option<Lot> {
    Lot::new(&medproof_records::normalize_lot(text)).ok()
}

/// Stores that a batch is none of the restricted ones whose numbers are now similar to its own.
pub fn declare_distinct(
    node: &Node,
    member: MemberId,
    product: &ProductCode,
    lot: &Lot,
) -> std::result::Result<(), Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let product = links::canonical(&index, product)?;
    let restrictions = Usability::new(node, index, member).restrictions(&product, lot)?;
    node.db().write(member, |tx| {
        for restriction in restrictions {
            let Restriction::SimilarLot(similar) = restriction else { continue };
            DISTINCT_LOTS.insert(tx, &(member, product.clone(), lot.clone(), similar.to_ascii_uppercase()), &())?;
        }
        Ok(())
    })
}

impl Restriction {
    /// Returns true if the rules themselves refuse a pack of the batch for this reason.
    pub const fn is_direct(&self) -> bool {
        matches!(self, Self::Ledger { is_direct: true, .. } | Self::Expired { is_direct: true })
    }

    /// Returns true if the batch must not even be received. Otherwise the new goods are blocked like the others.
    pub const fn prevents_receipt(&self) -> bool {
        !matches!(self, Self::Hold | Self::SimilarMedicine)
    }

    /// Returns true for a recall or withdrawal, whether on the ledger or by a notice.
    pub fn is_recall(&self) -> bool {
        match self {
            Self::Ledger { state, .. } => matches!(state.known(), Some(State::Recalled | State::Withdrawn)),
            other => matches!(other, Self::Notice(_)),
        }
    }

    /// Returns the error code of a refusal.
    pub fn code(&self) -> Code {
        match self {
            Self::Ledger { state, level, .. } => {
                state.known().map_or(Code::NodeOutdated, |state| Rule::State(state, *level).into())
            }
            Self::Notice(_) => Code::NodeNoticeRecalled,
            Self::SimilarLot(_) => Code::NodeStockSimilarLot,
            Self::SimilarMedicine => Code::NodeStockSimilarMedicine,
            Self::Hold => Code::NodeStockHeld,
            Self::Expired { .. } => Rule::Expired.into(),
        }
    }

    /// Builds the refusal.
    pub fn problem(&self) -> Problem {
        let problem = Problem::from(NodeError::new(self.code()));
        match self {
            Self::Notice(id) => problem.extra("notice", id.as_str()),
            Self::SimilarLot(lot) => problem.extra("similar_lot", lot.as_str()),
            _ => problem,
        }
    }

    /// Describes the reason for a list.
    pub fn describe(&self, language: Language) -> UnusableReason {
        let code = self.code().as_str();
        UnusableReason {
            code: code.to_owned(),
            title: messages::render(code, &std::collections::BTreeMap::new(), language).title,
        }
    }
}

/// The relation of two batch numbers.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Likeness {
    Same,
    Similar,
    Different,
}

/// Returns true if two batch numbers differ in hyphens, and in nothing else but case.
pub(crate) fn is_similar(lot: &Lot, other: &Lot) -> bool {
    compare(lot, other.as_str()) == Likeness::Similar
}

fn compare(lot: &Lot, other: &str) -> Likeness {
    let bare = |text: &str| text.replace('-', "");
    if lot.as_str().eq_ignore_ascii_case(other) {
        Likeness::Same
    } else if bare(lot.as_str()).eq_ignore_ascii_case(&bare(other)) {
        Likeness::Similar
    } else {
        Likeness::Different
    }
}

fn is_active(state: StateCode) -> bool {
    state == State::Active.into()
}

/// The batches that a person has told apart from a restricted one, whose number is the last part, in upper case.
const DISTINCT_LOTS: Table<(MemberId, ProductCode, Lot, String), ()> = Table::new("lot-distinct");
