//! Recalls and other restrictions on lots and products.

pub mod alerts;
mod collection;
pub mod entries;
pub mod erasure;
mod figures;
pub mod identification;
pub(crate) mod journeys;
pub mod letters;
mod ordered;
pub mod patients;
pub mod progress;
pub mod recipients;
pub mod reports;
pub mod responses;
pub mod review;
mod scope;
pub(crate) mod selection;
mod shelf;
pub mod single;
mod surplus;
mod unidentified;
mod unlinked;
pub mod unseen;
mod without_serials;

use crate::{
    domain::{
        medicines::{service::links, types::BilingualNames},
        restrictions::{
            letters::{
                orders::with_cause,
                store,
                types::{LetterKind, LineRule},
            },
            notices, publication,
            restricted::{self, is_restricted},
            safety_list::leaves,
        },
        stock::{counted::service::balances, inventory::service::stock},
    },
    workflows::recalls::types::{
        NewRestriction, RecallImpact, RecordedRestriction, RestrictedLot, RestrictedProduct, RestrictionAction,
        RestrictionList,
    },
};
use medproof_basics::{caller::Caller, clock, code::Code, db::Codec, error};
use medproof_core::{
    identity::{Lot, MemberId, ProductCode},
    leaf::{Leaf, State, StateCode},
};
use medproof_ledger::{
    index::{LedgerIndex, StockEntry, StockStatus},
    node::Node,
};
use medproof_platform::{
    api::{
        names,
        names::{parameter, product_text, state_name},
        problem::Problem,
    },
    permission::RECORDERS,
    projection::Projected,
    submit::{Submitter, call::MemberRequest, role},
};
use medproof_rules::{
    Rule,
    body::{
        Act, HoldReason, LotHold, LotRestriction, ProductLift, ProductRestriction, RecallDepth, RecallReason, Severity,
    },
};
use std::collections::HashSet;

/// Imposes or lifts a recall or another restriction by recording it on the ledger.
pub async fn apply(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    request: &NewRestriction,
) -> Result<RecordedRestriction, Problem> {
    let (act, cause_recorded) = act(submitter.node, request)?;
    match call.submit(submitter, act).await {
        Ok(recorded) => Ok(RecordedRestriction { recorded, cause_recorded }),
        Err(problem) if needs_notice(submitter.node, call.caller, request, &problem)? => {
            Err(problem.because("invalid.recall-use-notice"))
        }
        Err(problem) => Err(match problem.known() {
            Some(Code::Rule(Rule::State(State::Recalled | State::Withdrawn, _))) => {
                problem.advise("advice.recalled-before")
            }
            _ => problem,
        }),
    }
}

/// Returns true if a member that may enter a notice tried to recall goods that it did not issue.
fn needs_notice(node: &Node, caller: &Caller, request: &NewRestriction, problem: &Problem) -> error::Result<bool> {
    let is_recall = matches!(request.measure, RestrictionAction::Recall | RestrictionAction::Withdraw);
    let is_foreign = matches!(
        problem.known(),
        Some(Code::Rule(Rule::IssuerOther | Rule::EventSender | Rule::ProductAbsent | Rule::LotAbsent))
    );
    Ok(is_recall && is_foreign && node.roles(caller.member)?.iter().any(|role| RECORDERS.contains(role)))
}

/// Lists the products and lots that are recalled, withdrawn, quarantined or locked. Those that are on the ledger
/// and under a recall notice of `member` count as recalled.
pub fn in_force(node: &Node, member: MemberId) -> Result<RestrictionList, Problem> {
    let rows = Projected::read(node, &[&restricted::RestrictedLots])?;
    let index = rows.index();
    let noticed = noticed(node, &index, member)?;
    let state_of = |product: &ProductCode, lot: Option<&Lot>, state: StateCode| {
        if noticed.contains(&(product.clone(), lot.cloned())) { State::Recalled.into() } else { state }
    };
    let (mut products, mut lots) = (Vec::new(), Vec::new());
    for (product, info) in index.products()? {
        let stated = leaves::stand_in_names(&index, member, &product)?;
        let names = BilingualNames::from(&stated.unwrap_or(info));
        if let Some((_, leaf)) = index.product(&product)?
            && let state = state_of(&product, None, leaf.state)
            && is_restricted(state.known())
        {
            products.push(RestrictedProduct {
                product: product_text(&product),
                names: names.clone(),
                state: state_name(state).to_owned(),
            });
        }
        let mut listed = restricted::of_product(&rows, &product)?;
        listed.extend(noticed.iter().filter(|(of, _)| *of == product).filter_map(|(_, lot)| lot.clone()));
        listed.sort_by_cached_key(Codec::encoded);
        listed.dedup();
        for lot in listed {
            let Some(Leaf::Lot(lot)) = index.leaf(&index.paths().lot(&product, &lot))? else { continue };
            let state = state_of(&product, Some(&lot.lot), lot.state);
            lots.push(RestrictedLot {
                product: product_text(&product),
                names: names.clone(),
                lot: lot.lot.as_str().to_owned(),
                expiry: clock::format_day(lot.expiry),
                state: state_name(state).to_owned(),
            });
        }
    }
    Ok(RestrictionList { products, lots })
}

/// Lists who holds packs of a product or lot. The regulator and the issuer see all stock, others only their own.
/// Stock without serials is known only for the caller.
pub fn impact(node: &Node, caller: &Caller, product: &ProductCode, lot: Option<&Lot>) -> Result<RecallImpact, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let (product, leaf) = index.product(product)?.ok_or_else(|| Problem::new(Rule::ProductAbsent))?;
    let sees_all = role::is_regulator(node, caller)? || leaf.issuer == caller.member;
    let mut stock = Vec::<StockEntry>::new();
    for code in links::products(&index, caller.member, &product)? {
        let is_visible = |row: &StockEntry| row.member == caller.member || (sees_all && code == product);
        for lot in notices::matching_lots(&index, &code, lot)? {
            let mut rows: Vec<_> = index.stock(Some(&code), Some(&lot))?.into_iter().filter(is_visible).collect();
            let packs = balances(node, caller.member, Some(&code), Some(&lot))?.iter().map(|it| it.quantity).sum();
            let standing = StockStatus::Held;
            match rows.iter_mut().find(|row| (row.member, row.standing) == (caller.member, standing)) {
                Some(row) => row.packs += packs,
                None if packs > 0 => {
                    rows.push(StockEntry { product: code.clone(), lot, member: caller.member, standing, packs })
                }
                None => {}
            }
            stock.extend(rows);
        }
    }
    let stock = stock.iter().map(stock::to_stock_row).collect();
    Ok(RecallImpact { product: product_text(&product), sees_all, stock })
}

/// Returns the lots under the member's notices. A notice for a whole product has no lot.
fn noticed(
    node: &Node,
    index: &LedgerIndex<'_>,
    member: MemberId,
) -> error::Result<HashSet<(ProductCode, Option<Lot>)>> {
    let mut noticed = HashSet::new();
    let letters = store::in_force(&node.view(), member)?;
    for line in letters.iter().filter(|letter| letter.kind == LetterKind::Notice).flat_map(|letter| &letter.lines) {
        for (product, lots) in publication::covered(index, member, std::slice::from_ref(line))? {
            let lots =
                if line.rules.contains(&LineRule::All) { vec![None] } else { lots.into_iter().map(Some).collect() };
            noticed.extend(lots.into_iter().map(|lot| (product.clone(), lot)));
        }
    }
    Ok(noticed)
}

/// Builds the action for a request. If the request states a cause, also returns whether the ledger will record it.
fn act(node: &Node, request: &NewRestriction) -> Result<(Act, Option<bool>), Problem> {
    let (act, cause) = (request.act()?, request.cause()?);
    let (act, is_recorded) = with_cause(node, act, cause)?;
    Ok((act, (cause != RecallReason::NotStated).then_some(is_recorded)))
}

impl NewRestriction {
    /// Builds the action, without a recall's cause.
    pub fn act(&self) -> Result<Act, Problem> {
        let product = names::product(&self.product)?;
        match self.lot.as_deref().map(names::lot).transpose()? {
            Some(lot) => self.of_lot(product, lot),
            None => self.of_product(product),
        }
    }

    fn of_lot(&self, product: ProductCode, lot: Lot) -> Result<Act, Problem> {
        if matches!(self.measure, RestrictionAction::Recall | RestrictionAction::Withdraw) {
            let fields = LotRestriction { product, lot, severity: self.severity()?, depth: self.depth()? };
            return Ok(if matches!(self.measure, RestrictionAction::Recall) {
                Act::LotRecall(fields)
            } else {
                Act::LotWithdraw(fields)
            });
        }
        let fields = LotHold { product, lot, reason: self.reason()? };
        Ok(match self.measure {
            RestrictionAction::Quarantine => Act::LotQuarantine(fields),
            RestrictionAction::ReleaseQuarantine => Act::LotReleaseQuarantine(fields),
            RestrictionAction::Lock => Act::LotLock(fields),
            RestrictionAction::Unlock => Act::LotUnlock(fields),
            _ => Act::LotLift(fields),
        })
    }

    fn of_product(&self, product: ProductCode) -> Result<Act, Problem> {
        let measure = |product| Ok(ProductRestriction { product, severity: self.severity()?, depth: self.depth()? });
        match self.measure {
            RestrictionAction::Recall => measure(product).map(Act::ProductRecall),
            RestrictionAction::Withdraw => measure(product).map(Act::ProductWithdraw),
            RestrictionAction::Lift => Ok(Act::ProductLift(ProductLift { product, reason: self.reason()? })),
            _ => Err(parameter("lot")),
        }
    }

    fn severity(&self) -> Result<Severity, Problem> {
        Severity::from_number(self.severity).ok_or_else(|| parameter("severity"))
    }

    fn depth(&self) -> Result<RecallDepth, Problem> {
        RecallDepth::from_number(self.depth).ok_or_else(|| parameter("depth"))
    }

    fn cause(&self) -> Result<RecallReason, Problem> {
        let cause = RecallReason::from_number(self.cause).ok_or_else(|| parameter("cause"))?;
        let is_allowed = cause == RecallReason::NotStated || matches!(self.measure, RestrictionAction::Recall);
        if is_allowed { Ok(cause) } else { Err(parameter("cause")) }
    }

    fn reason(&self) -> Result<HoldReason, Problem> {
        HoldReason::from_number(self.reason).ok_or_else(|| parameter("reason"))
    }
}
