//! The table that maps EPCIS events to ledger events, from `docs/reference/events.md` section 10.
//!
//! The first matching row applies. An event that matches no row is stored without changing the ledger.

use super::intent::LedgerEventKind;
use crate::event::{
    Event,
    EventAction::{self, Add, Delete, Observe},
    EventType::{self, Aggregation, Object, Transaction},
};
use crate::identifier::IdentifierTarget;

/// One row of the table.
#[derive(Debug)]
pub(crate) struct MappingRow {
    pub(crate) types: &'static [EventType],
    /// The matching actions. An empty list matches any.
    pub(crate) actions: &'static [EventAction],
    /// The matching business steps. An empty list matches any.
    pub(crate) steps: &'static [&'static str],
    pub(crate) disposition: DispositionCondition,
    pub(crate) objects: EventObjectCondition,
    pub(crate) effect: MappedAction,
}

/// A row's condition on the event's dispositions.
#[derive(Debug)]
pub(crate) enum DispositionCondition {
    Any,
    OneOf(&'static [&'static str]),
    OneOfOrNone(&'static [&'static str]),
    AnyBut(&'static [&'static str]),
    /// The event has this disposition or sets it as a persistent one.
    Marked(&'static str),
    /// The event unsets this persistent disposition.
    Unmarked(&'static str),
}

/// A row's condition on the event's objects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EventObjectCondition {
    /// Any objects, or the parent if the event has one.
    Any,
    Lots,
    Serials,
    Children,
    NoChildren,
}

/// The ledger action that a row maps to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MappedAction {
    Register,
    Aggregate(LedgerEventKind),
    Trade,
    Ship,
    Return,
    /// Receive, or put away if the sender already holds the items.
    Receive,
    WardIssue,
    Dispense,
    DispensePartly,
    /// Export, or quarantine if the event names no country.
    Decommission,
    Destroy,
    /// An event kind that needs no data other than its packs and units.
    Items(LedgerEventKind),
    Quarantine,
    Release,
    Lots(LedgerEventKind),
}

impl MappingRow {
    /// Returns true if `event` matches the row.
    pub(crate) fn matches(&self, event: &Event<'_>) -> bool {
        let step = event.biz_step.as_ref().map(|step| step.as_str());
        self.types.contains(&event.kind)
            && (self.actions.is_empty() || event.action.is_some_and(|action| self.actions.contains(&action)))
            && (self.steps.is_empty() || step.is_some_and(|step| self.steps.contains(&step)))
            && self.disposition.matches(event)
            && self.objects.matches(event)
    }

    /// Returns true if the items of `event` must be registered for this row to apply. They must be registered if
    /// `event` is a transaction event and the row does not map it to a trade step.
    pub(crate) fn needs_registered(&self, event: &Event<'_>) -> bool {
        event.kind == Transaction && self.effect != MappedAction::Trade
    }
}

impl DispositionCondition {
    fn matches(&self, event: &Event<'_>) -> bool {
        let disposition = event.disposition.as_ref().map(|word| word.as_str());
        match self {
            Self::Any => true,
            Self::OneOf(words) => disposition.is_some_and(|word| words.contains(&word)),
            Self::OneOfOrNone(words) => disposition.is_none_or(|word| words.contains(&word)),
            Self::AnyBut(words) => disposition.is_none_or(|word| !words.contains(&word)),
            Self::Marked(word) => disposition == Some(word) || event.sets(word),
            Self::Unmarked(word) => event.unsets(word),
        }
    }
}

impl EventObjectCondition {
    fn matches(self, event: &Event<'_>) -> bool {
        let is_lot = |named: &IdentifierTarget| matches!(named, IdentifierTarget::Lot(..));
        let has_children = !event.epcs.is_empty() || !event.quantities.is_empty();
        match self {
            Self::Any => true,
            Self::Lots => {
                event.quantities.iter().any(|quantity| is_lot(&quantity.class.named))
                    || event.epcs.iter().any(|epc| is_lot(&epc.named))
            }
            Self::Serials => !event.epcs.is_empty(),
            Self::Children => has_children,
            Self::NoChildren => !has_children,
        }
    }
}

const fn row(
    types: &'static [EventType],
    actions: &'static [EventAction],
    steps: &'static [&'static str],
    state: DispositionCondition,
    on: EventObjectCondition,
    effect: MappedAction,
) -> MappingRow {
    MappingRow { types, actions, steps, disposition: state, objects: on, effect }
}

const MOVEMENT_EVENT_TYPES: &[EventType] = &[Object, Aggregation, Transaction];

/// The mapping table, in priority order.
pub(crate) static TABLE: &[MappingRow] = &[
    row(
        &[Object],
        &[],
        &[],
        DispositionCondition::Marked("stolen"),
        EventObjectCondition::Serials,
        MappedAction::Items(LedgerEventKind::Stolen),
    ),
    row(
        &[Object],
        &[],
        &[],
        DispositionCondition::Unmarked("recalled"),
        EventObjectCondition::Lots,
        MappedAction::Lots(LedgerEventKind::LotLift),
    ),
    row(
        &[Object],
        &[Add],
        &["commissioning"],
        DispositionCondition::Any,
        EventObjectCondition::Any,
        MappedAction::Register,
    ),
    row(
        MOVEMENT_EVENT_TYPES,
        &[Observe, Add],
        &["shipping"],
        DispositionCondition::OneOf(&["returned", "recalled"]),
        EventObjectCondition::Any,
        MappedAction::Return,
    ),
    row(
        MOVEMENT_EVENT_TYPES,
        &[Observe, Add],
        &["shipping"],
        DispositionCondition::AnyBut(&["returned", "recalled"]),
        EventObjectCondition::Any,
        MappedAction::Ship,
    ),
    row(
        &[Object],
        &[],
        &["void_shipping"],
        DispositionCondition::Any,
        EventObjectCondition::Any,
        MappedAction::Items(LedgerEventKind::ShipCancel),
    ),
    row(
        MOVEMENT_EVENT_TYPES,
        &[Observe, Add],
        &["receiving", "accepting"],
        DispositionCondition::Any,
        EventObjectCondition::Any,
        MappedAction::Receive,
    ),
    row(
        &[Object, Aggregation],
        &[Observe],
        &["storing", "stocking"],
        DispositionCondition::Any,
        EventObjectCondition::Any,
        MappedAction::Items(LedgerEventKind::PutAway),
    ),
    row(
        &[Object],
        &[Observe],
        &["picking"],
        DispositionCondition::Any,
        EventObjectCondition::Any,
        MappedAction::WardIssue,
    ),
    row(
        &[Aggregation],
        &[Add],
        &[],
        DispositionCondition::Any,
        EventObjectCondition::Children,
        MappedAction::Aggregate(LedgerEventKind::Aggregate),
    ),
    row(
        &[Aggregation],
        &[Delete],
        &[],
        DispositionCondition::Any,
        EventObjectCondition::Children,
        MappedAction::Aggregate(LedgerEventKind::Disaggregate),
    ),
    row(
        &[Aggregation],
        &[Delete],
        &[],
        DispositionCondition::Any,
        EventObjectCondition::NoChildren,
        MappedAction::Aggregate(LedgerEventKind::Dissolve),
    ),
    row(
        &[Object],
        &[Observe, Delete],
        &["dispensing"],
        DispositionCondition::OneOfOrNone(&["dispensed"]),
        EventObjectCondition::Any,
        MappedAction::Dispense,
    ),
    row(
        &[Object],
        &[Observe],
        &["dispensing"],
        DispositionCondition::OneOf(&["partially_dispensed"]),
        EventObjectCondition::Any,
        MappedAction::DispensePartly,
    ),
    row(
        &[Object],
        &[Observe, Delete],
        &["retail_selling"],
        DispositionCondition::OneOfOrNone(&["retail_sold"]),
        EventObjectCondition::Any,
        MappedAction::Dispense,
    ),
    row(
        &[Object],
        &[],
        &["sampling"],
        DispositionCondition::Any,
        EventObjectCondition::Any,
        MappedAction::Items(LedgerEventKind::Sample),
    ),
    row(
        &[Object],
        &[Observe, Delete],
        &["decommissioning"],
        DispositionCondition::AnyBut(&["destroyed", "disposed"]),
        EventObjectCondition::Any,
        MappedAction::Decommission,
    ),
    row(
        &[Object],
        &[Observe, Delete],
        &["decommissioning"],
        DispositionCondition::OneOf(&["destroyed", "disposed"]),
        EventObjectCondition::Any,
        MappedAction::Destroy,
    ),
    row(
        &[Object],
        &[Observe, Delete],
        &["destroying"],
        DispositionCondition::OneOfOrNone(&["destroyed", "disposed", "inactive", "expired", "damaged", "recalled"]),
        EventObjectCondition::Any,
        MappedAction::Destroy,
    ),
    row(
        &[Object],
        &[Observe],
        &["holding"],
        DispositionCondition::Marked("recalled"),
        EventObjectCondition::Lots,
        MappedAction::Lots(LedgerEventKind::LotRecall),
    ),
    row(
        &[Object],
        &[Observe],
        &["holding"],
        DispositionCondition::Marked("recalled"),
        EventObjectCondition::Serials,
        MappedAction::Quarantine,
    ),
    row(
        &[Object],
        &[Observe],
        &["holding"],
        DispositionCondition::OneOf(QUARANTINE_DISPOSITIONS),
        EventObjectCondition::Any,
        MappedAction::Quarantine,
    ),
    row(
        &[Object],
        &[Observe],
        &["inspecting"],
        DispositionCondition::OneOf(&["conformant", "sellable_accessible"]),
        EventObjectCondition::Any,
        MappedAction::Release,
    ),
    row(&[Transaction], &[Add], &[], DispositionCondition::Any, EventObjectCondition::Any, MappedAction::Trade),
];

pub(super) const QUARANTINE_DISPOSITIONS: &[&str] = &[
    "non_sellable_other",
    "damaged",
    "non_conformant",
    "unavailable",
    "no_pedigree_match",
    "mismatch_instance",
    "mismatch_class",
    "mismatch_quantity",
];

#[cfg(test)]
mod tests {
    use super::*;

    fn joined(words: impl Iterator<Item = String>) -> String {
        let words: Vec<_> = words.collect();
        if words.is_empty() { "*".into() } else { words.join(", ") }
    }

    /// Formats a row like the first four columns of the table in `docs/reference/events.md`.
    fn format_row(row: &MappingRow) -> String {
        let is_moved = !matches!(row.effect, MappedAction::Aggregate(_));
        let types = joined(row.types.iter().map(|kind| {
            let name = kind.name().trim_end_matches("Event").to_owned();
            if *kind == Aggregation && is_moved { name + " (parent)" } else { name }
        }));
        let actions = joined(row.actions.iter().map(|action| action.name().into()));
        let steps = joined(row.steps.iter().map(|step| (*step).into()));
        let list = |words: &[&str]| words.join(", ");
        let state = match &row.disposition {
            DispositionCondition::Any => "*".into(),
            DispositionCondition::OneOf(words) => list(words),
            DispositionCondition::OneOfOrNone(words) => list(words) + ", none",
            DispositionCondition::AnyBut(words) => "* but ".to_owned() + &list(words),
            DispositionCondition::Marked(word) => format!("{word} (also `persistentDisposition.set`)"),
            DispositionCondition::Unmarked(word) => format!("`persistentDisposition.unset` {word}"),
        };
        let on = match row.objects {
            EventObjectCondition::Any => "",
            EventObjectCondition::Lots => ", on a lot class",
            EventObjectCondition::Serials => ", on serials",
            EventObjectCondition::Children => ", with children",
            EventObjectCondition::NoChildren => ", without children",
        };
        format!("| {types} | {actions} | {steps} | {state}{on} |")
    }

    fn kinds(effect: MappedAction) -> Vec<u16> {
        match effect {
            MappedAction::Register => vec![600, 500],
            MappedAction::Aggregate(kind) | MappedAction::Items(kind) | MappedAction::Lots(kind) => vec![kind.number()],
            MappedAction::Trade => vec![804, 803, 802, 801, 800],
            MappedAction::Ship => vec![900],
            MappedAction::Return => vec![902],
            MappedAction::Receive => vec![903, 904],
            MappedAction::WardIssue => vec![905],
            MappedAction::Dispense => vec![1000],
            MappedAction::DispensePartly => vec![1001],
            MappedAction::Decommission => vec![1003, 1102],
            MappedAction::Destroy => vec![1004],
            MappedAction::Quarantine => vec![1102],
            MappedAction::Release => vec![1103],
        }
    }

    #[test]
    fn table_matches_the_documentation() {
        let page = include_str!("../../../../docs/reference/events.md");
        let section = page.split("\n## 10. ").nth(1).and_then(|rest| rest.split("\n## ").next()).unwrap_or_default();
        let mut lines = section.lines().skip_while(|line| !line.starts_with("|---")).skip(1);
        for row in TABLE {
            let line = lines.next().unwrap_or_default();
            let start = format_row(row);
            assert!(line.starts_with(&start), "\npage: {line}\ncode: {start}");
            let rest = line.get(start.len()..).unwrap_or_default();
            let words = rest.split(|c: char| !c.is_ascii_digit());
            let numbers: Vec<u16> = words.filter(|word| word.len() >= 3).filter_map(|word| word.parse().ok()).collect();
            assert_eq!(numbers, kinds(row.effect), "{line}");
        }
        // Four documented rows are handled outside `TABLE`: sensor data, events that match no row, error declarations
        // and patient identifiers.
        let others: Vec<_> = lines.take_while(|line| line.starts_with('|')).collect();
        assert_eq!(others.len(), 4, "{others:#?}");
        assert!(others.first().is_some_and(|line| line.contains("1200")));
    }
}
