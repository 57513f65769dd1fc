//! Makes orders of a patient's `MedicationRequest` resources. All copies of an order share its fills and its stop.

use super::{copies, measure::Coverage, types::LineState, validity::Validity};
use medproof_basics::error::Result;
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_ledger::index::LedgerIndex;
use medproof_records::{DatedFill, OrderIdentity, Prescription, ResourceId};
use std::collections::{BTreeMap, BTreeSet};

/// A patient's orders and prohibitions.
pub(super) struct Orders<'a> {
    pub(super) validity: Validity<'a>,
    pub(super) all: Vec<Order<'a>>,
    /// The positions of the orders that have each key.
    by_key: BTreeMap<&'a str, BTreeSet<usize>>,
}

/// One order, however often it has arrived.
#[derive(Default)]
pub(super) struct Order<'a> {
    pub(super) copies: Vec<Line<'a>>,
    /// Its own fills, and those of the orders that derive from it.
    pub(super) fills: Vec<&'a DatedFill>,
    /// The lines whose stop by staff applies to it.
    pub(super) stopped: Vec<&'a Prescription>,
    /// The positions of the orders that it derives from, at any distance.
    parents: BTreeSet<usize>,
    /// The positions of the orders that it replaces.
    predecessors: BTreeSet<usize>,
    pub(super) is_replaced: bool,
    pub(super) is_doubtful: bool,
}

/// One copy of an order.
#[derive(Clone)]
pub(super) struct Line<'a> {
    pub(super) request: &'a Prescription,
    pub(super) coverage: Coverage<'a>,
    pub(super) is_in_force: bool,
}

impl<'a> Orders<'a> {
    /// Groups `requests`, which are in the order of their last change.
    pub(super) fn new(
        index: &'a LedgerIndex<'a>,
        member: MemberId,
        validity: Validity<'a>,
        requests: &'a [Prescription],
    ) -> Result<Self> {
        let mut orders = Self { validity, all: Vec::new(), by_key: BTreeMap::new() };
        for request in requests {
            orders.add(&Line { request, coverage: Coverage::new(index, member, &request.order)?, is_in_force: false });
        }
        for order in &mut orders.all {
            let found = copies::in_force(&orders.validity, &order.requests().collect::<Vec<_>>());
            order.is_doubtful = found.is_doubtful;
            order.copies.iter_mut().enumerate().for_each(|(at, line)| line.is_in_force = found.copies.contains(&at));
        }
        (0..orders.all.len()).for_each(|position| orders.relate(position));
        Ok(orders)
    }

    /// Returns a line's state, without regard to its quantity.
    pub(super) fn state(&self, order: &Order<'_>, line: &Line<'_>) -> LineState {
        match self.validity.state(&line.request.order, order.received()) {
            LineState::NotOrdered => LineState::NotOrdered,
            _ if !line.is_in_force || order.is_replaced || !order.stopped.is_empty() => LineState::Stopped,
            state => state,
        }
    }

    /// Lists the prohibitions that apply now.
    pub(super) fn prohibitions(&self) -> impl Iterator<Item = &Line<'a>> {
        self.all.iter().flat_map(Order::in_force).filter(|line| self.validity.forbids(&line.request.order))
    }

    /// Lists the lines that limit a derived order.
    pub(super) fn parents(&self, order: &Order<'a>) -> impl Iterator<Item = (&Order<'a>, &Line<'a>)> {
        let parents = order.parents.iter().filter_map(|position| self.all.get(*position));
        parents.flat_map(|parent| parent.in_force().map(move |line| (parent, line)))
    }

    /// Lists the orders that one has replaced, at any distance.
    pub(super) fn predecessors(&self, order: &Order<'_>) -> Vec<&Order<'a>> {
        let earlier =
            |position| self.all.get(position).map_or_else(BTreeSet::new, |it: &Order<'_>| it.predecessors.clone());
        let positions = order.predecessors.iter().flat_map(|position| reachable(*position, earlier));
        positions.filter_map(|position| self.all.get(position)).collect()
    }

    pub(super) fn with_number_of(&self, line: &Line<'_>) -> impl Iterator<Item = &Order<'a>> {
        let positions = self.with_keys(line.request.order.identity.keys.iter(), Order::is_order);
        positions.into_iter().filter_map(|position| self.all.get(position))
    }

    fn add(&mut self, line: &Line<'a>) {
        let new = &line.request.order;
        let keys = || new.identity.keys.iter().chain([&new.identity.terms]);
        let mut fitting = self.with_keys(keys(), |order| order.accepts(line));
        let has_terms = |order: &Order<'_>| order.requests().any(|it| it.order.identity.terms == new.identity.terms);
        let same = fitting.iter().rfind(|position| self.all.get(**position).is_some_and(has_terms));
        // A stop that fits several lines under its number stops them all.
        if same.is_some() || fitting.is_empty() || new.status == "active" {
            fitting = [same.or_else(|| fitting.last()).copied().unwrap_or(self.all.len())].into();
        }
        self.all.extend(fitting.contains(&self.all.len()).then(Order::default));
        self.change(&fitting, |order| order.copies.push(line.clone()));
        keys().for_each(|key| self.by_key.entry(key).or_default().extend(&fitting));
    }

    /// Passes an order's fills to its parents and its stops to its family, and ends the orders that it replaces.
    fn relate(&mut self, position: usize) {
        let Some(order) = self.all.get(position) else { return };
        let fills: Vec<_> = order.requests().flat_map(|it| &it.dated_fills).collect();
        let stopped: Vec<_> = order.requests().filter(|it| it.stop.is_some()).collect();
        let is_issued = order.in_force().any(|line| self.state(order, line) != LineState::NotOrdered);
        let replaced = self.named(position, |it| &it.order.identity.replaces);
        let mut lineage = reachable(position, |child| self.named(child, |it| &it.order.identity.based_on));
        if !stopped.is_empty() {
            self.change(&reachable(position, |one| self.relatives(one)), |order| order.stopped.extend(&stopped));
        }
        self.change(&replaced, |order| order.is_replaced |= is_issued);
        self.change(&lineage, |order| {
            for fill in &fills {
                let is_counted = fill.record.is_some() && order.fills.iter().any(|it| it.record == fill.record);
                order.fills.extend((!is_counted).then_some(*fill));
            }
        });
        lineage.remove(&position);
        self.change(&[position].into(), |order| {
            order.parents.clone_from(&lineage);
            order.predecessors.clone_from(&replaced);
        });
    }

    /// Finds the orders that one refers to. A number may stand for several medicines, of which it means its own.
    fn named(&self, position: usize, keys: fn(&Prescription) -> &BTreeSet<String>) -> BTreeSet<usize> {
        let Some(order) = self.all.get(position) else { return BTreeSet::new() };
        let own: BTreeSet<_> = order.requests().flat_map(keys).collect();
        // Orders with the same references are siblings, even if they also carry the number that they refer to.
        let is_other =
            |other: &Order<'_>| other.is_order() && other.requests().flat_map(keys).collect::<BTreeSet<_>>() != own;
        let alike = self.with_keys(own.iter().copied(), |other| is_other(other) && other.has_medicine_of(order));
        if alike.is_empty() { self.with_keys(own.iter().copied(), is_other) } else { alike }
    }

    /// Lists the orders that a stop also covers: the same number and medicine, parents, children, and renewals.
    fn relatives(&self, position: usize) -> BTreeSet<usize> {
        let Some(order) = self.all.get(position) else { return BTreeSet::new() };
        let is_alike = |other: &Order<'_>| other.is_order() && other.has_medicine_of(order);
        let mut found = self.with_keys(order.requests().flat_map(|it| &it.order.identity.keys), is_alike);
        found.extend(self.named(position, |it| &it.order.identity.based_on));
        for (at, other) in self.all.iter().enumerate() {
            let is_renewal = self.named(at, |it| &it.order.identity.replaces).contains(&position) && is_alike(other);
            let is_child = self.named(at, |it| &it.order.identity.based_on).contains(&position);
            found.extend((is_renewal || is_child).then_some(at));
        }
        found
    }

    fn with_keys<'k>(
        &self,
        keys: impl Iterator<Item = &'k String>,
        fits: impl Fn(&Order<'a>) -> bool,
    ) -> BTreeSet<usize> {
        let mut found: BTreeSet<_> = keys.filter_map(|key| self.by_key.get(key.as_str())).flatten().copied().collect();
        found.retain(|position| self.all.get(*position).is_some_and(&fits));
        found
    }

    fn change(&mut self, positions: &BTreeSet<usize>, change: impl Fn(&mut Order<'a>)) {
        for position in positions {
            self.all.get_mut(*position).into_iter().for_each(&change);
        }
    }
}

impl<'a> Order<'a> {
    pub(super) fn in_force(&self) -> impl Iterator<Item = &Line<'a>> {
        self.copies.iter().filter(|line| line.is_in_force)
    }

    pub(super) fn has(&self, id: ResourceId) -> bool {
        self.requests().any(|it| it.id == id)
    }

    /// Returns the time of its first arrival. Sending an order again does not renew it.
    pub(super) fn received(&self) -> UnixMillis {
        self.requests().map(|it| it.received).min().unwrap_or(UnixMillis(0))
    }

    /// Returns true if any of its versions has another date, dosage or limit than `line`.
    pub(super) fn has_other_terms(&self, line: &Line<'_>) -> bool {
        let mut versions = self.requests().flat_map(|it| it.earlier_terms.iter().chain([&it.order.identity.terms]));
        versions.any(|terms| *terms != line.request.order.identity.terms)
    }

    fn requests(&self) -> impl Iterator<Item = &'a Prescription> {
        self.copies.iter().map(|line| line.request)
    }

    pub(super) fn is_order(&self) -> bool {
        self.requests().all(|it| it.order.is_order && !it.order.do_not_perform)
    }

    fn has_medicine_of(&self, other: &Order<'_>) -> bool {
        self.in_force().any(|own| other.copies.iter().any(|other| own.coverage.has_medicine_of(&other.coverage)))
    }

    fn accepts(&self, line: &Line<'_>) -> bool {
        let is_copy =
            |own: &Line<'_>| has_same_number(own.request, line.request) && own.coverage.has_medicine_of(&line.coverage);
        self.copies.iter().any(is_copy) && !self.requests().any(|own| is_distinct(own, line.request))
    }
}

impl Line<'_> {
    /// Returns true if staff have typed it from paper, with or without a number.
    pub(super) const fn is_typed(&self) -> bool {
        let terms = &self.request.order;
        (terms.identity.is_typed || (terms.has_own_unit && terms.number.is_none())) && !terms.do_not_perform
    }

    pub(super) const fn has_sent_number(&self) -> bool {
        !self.is_typed() && self.request.order.number.is_some()
    }

    /// Returns true for a typed line that a sent or retyped one with its number has replaced.
    pub(super) const fn is_superseded_paper(&self) -> bool {
        self.is_typed() && !self.is_in_force
    }

    /// Returns true if an update has changed its medicine.
    pub(super) fn has_replaced_medicine(&self) -> bool {
        !self.request.order.identity.earlier_codes.is_empty()
    }

    pub(super) fn is_void(&self) -> bool {
        self.is_typed() && self.request.order.status == "entered-in-error"
    }
}

/// Compares the numbers. Messages without any are one order if they say the same, unless the later may be a renewal.
fn has_same_number(earlier: &Prescription, later: &Prescription) -> bool {
    let (one, other) = (&earlier.order, &later.order);
    let is_anonymous = [one, other].iter().all(|it| it.number.is_none() && !it.has_own_unit);
    let may_renew =
        one.authored.is_none() && earlier.stop.is_none() && earlier.received.0.abs_diff(later.received.0) > RESEND_MS;
    !one.identity.keys.is_disjoint(&other.identity.keys)
        || (is_anonymous && one.identity.terms == other.identity.terms && !may_renew)
}

/// Returns true for two orders that may share a number, but are no copies of each other.
fn is_distinct(one: &Prescription, other: &Prescription) -> bool {
    let is_reordered = [one, other].iter().any(|it| it.order.has_ended() && !it.earlier_terms.is_empty());
    let (one, other) = (&one.order, &other.order);
    let refers = |from: &OrderIdentity, to: &OrderIdentity| {
        let lists = [(&from.replaces, &to.replaces), (&from.based_on, &to.based_on)];
        lists.iter().any(|(own, other)| own != other && !own.is_disjoint(&to.keys))
    };
    let has_own_terms = one.dosage != other.dosage || one.authored != other.authored || one.start != other.start;
    (one.is_order, one.do_not_perform) != (other.is_order, other.do_not_perform)
        || (refers(&one.identity, &other.identity) && (other.status == "active" || other.quantity.is_some()))
        || refers(&other.identity, &one.identity)
        || ((has_own_terms || is_reordered || !one.identity.based_on.is_empty())
            && one.identity.is_other_line(&other.identity))
}

/// Returns everything that can be reached from `first`, including itself.
fn reachable(first: usize, next: impl Fn(usize) -> BTreeSet<usize>) -> BTreeSet<usize> {
    let mut found = BTreeSet::from([first]);
    let mut pending = vec![first];
    while let Some(position) = pending.pop() {
        pending.extend(next(position).into_iter().filter(|other| found.insert(*other)));
    }
    found
}

/// The time in which an identical message without number and date counts as sent again.
const RESEND_MS: u64 = 12 * 3_600_000;
