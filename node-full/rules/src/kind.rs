//! The event kinds: numbers, names and permitted senders (`docs/reference/events.md` sections 3 and 11).

use crate::body::Capacity;
#[doc(hidden)]
pub use crate::compat::in_kind::*;
use medproof_core::event::{EventKind, MemberRole};

/// The definition of an event kind: its number, its name and who can send it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct EventKindDefinition {
    /// Its number.
    pub number: EventKind,
    /// Its name, for display in messages and on web pages.
    pub name: &'static str,
    /// Who can send this kind: one string per role, from 1 (regulator) to 5 (pharmacy). Each letter is an allowed
    /// relationship to the items (holder, issuer and so on), as written in `docs/reference/events.md`. An empty string
    /// means that the role cannot send this kind.
    pub senders: [&'static str; 5],
    /// The relationships (holder, issuer and so on) that allow a sender to act on the event's items. Empty if the kind
    /// has no items.
    pub capacities: &'static [Capacity],
    /// Whether its items are packs only.
    pub is_packs_only: bool,
    /// The rules version that introduced it.
    pub rules_version: u32,
}

impl EventKindDefinition {
    /// Returns the entry of `senders` for `role`. It is empty if the role cannot send this kind.
    pub fn senders_of(&self, role: MemberRole) -> &'static str {
        let index = usize::from(role.0).checked_sub(1);
        index.and_then(|index| self.senders.get(index)).copied().unwrap_or("")
    }

    /// Returns the rules version that added `role` to the senders, or 0 if they have always had it.
    pub const fn sender_since(&self, role: MemberRole) -> u32 {
        match (self.number.0, role.0) {
            // Wholesalers and pharmacies record outside goods, and correct what they have recorded.
            (407 | 412 | 509 | 602 | 603, 3 | 5) | (401 | 510 | 1007, 5) => 5,
            // Wholesalers report the recalls of such goods.
            (511 | 512, 3) => 5,
            _ => 0,
        }
    }

    /// Sets the rules version that introduced the kind.
    const fn since(self, rules_version: u32) -> Self {
        Self { rules_version, ..self }
    }

    /// Returns true if `role` may act on items as `capacity` (holder, issuer and so on).
    pub fn allows(&self, role: MemberRole, capacity: Capacity) -> bool {
        self.senders_of(role).contains(capacity.letter())
    }
}

/// Looks up a kind by number.
pub fn find(number: EventKind) -> Option<&'static EventKindDefinition> {
    let index = KINDS.binary_search_by_key(&number, |kind| kind.number).ok()?;
    KINDS.get(index)
}

/// Looks up a kind by name.
pub fn find_by_name(name: &str) -> Option<&'static EventKindDefinition> {
    KINDS.iter().find(|kind| kind.name == name)
}

const REGULATOR_OR_APPROVED: [&str; 5] = ["r", "v", "v", "v", "v"];
const SELF_OR_REGULATOR: [&str; 5] = ["r m", "m", "m", "m", "m"];
const SELF_OR_APPROVED: [&str; 5] = ["m v"; 5];
const APPROVED: [&str; 5] = ["v"; 5];
const ANY_ISSUER_OR_REGULATOR: [&str; 5] = ["r i", "i", "i", "i", ""];
const ISSUER_OR_REGULATOR: [&str; 5] = ["r", "i", "i", "i", ""];
const ISSUER: [&str; 5] = ["", "i", "i", "i", ""];
const REGULATOR: [&str; 5] = ["r", "", "", "", ""];
const HOLDER: [&str; 5] = ["", "h", "h", "h", "h"];
const REGULATOR_OR_HOLDER: [&str; 5] = ["r", "h", "h", "h", "h"];
const DISPENSER: [&str; 5] = ["", "", "", "h", "h"];
const RECORDER: [&str; 5] = ["", "", "•", "•", "•"];
const TRADER: [&str; 5] = ["", "•", "•", "•", "•"];
const ANYONE: [&str; 5] = ["•"; 5];
const NO_CAPACITY: &[Capacity] = &[];
const AS_HOLDER: &[Capacity] = &[Capacity::Holder];
const AS_SHIPPER: &[Capacity] = &[Capacity::Shipper];
const AS_HOLDER_OR_REGULATOR: &[Capacity] = &[Capacity::Holder, Capacity::Regulator];
const AS_ALL_BUT_SHIPPER: &[Capacity] = &[Capacity::Holder, Capacity::Issuer, Capacity::Regulator];
const AS_ALL: &[Capacity] = Capacity::ALL;

const fn plain(number: u16, name: &'static str, senders: [&'static str; 5]) -> EventKindDefinition {
    EventKindDefinition {
        number: EventKind(number),
        name,
        senders,
        capacities: NO_CAPACITY,
        is_packs_only: false,
        rules_version: 0,
    }
}

const fn items(
    number: u16,
    name: &'static str,
    senders: [&'static str; 5],
    capacities: &'static [Capacity],
) -> EventKindDefinition {
    EventKindDefinition { number: EventKind(number), name, senders, capacities, is_packs_only: false, rules_version: 0 }
}

const fn packs(
    number: u16,
    name: &'static str,
    senders: [&'static str; 5],
    capacities: &'static [Capacity],
) -> EventKindDefinition {
    EventKindDefinition { is_packs_only: true, ..items(number, name, senders, capacities) }
}

/// All event kinds, sorted by number.
pub const KINDS: &[EventKindDefinition] = &[
    plain(100, "member-admit", REGULATOR_OR_APPROVED),
    plain(101, "member-change", SELF_OR_REGULATOR),
    plain(102, "member-roles", REGULATOR_OR_APPROVED),
    plain(103, "member-suspend", REGULATOR_OR_APPROVED),
    plain(104, "member-resume", REGULATOR_OR_APPROVED),
    plain(105, "member-exclude", APPROVED),
    plain(200, "key-register", SELF_OR_APPROVED),
    plain(201, "key-rotate", ["m"; 5]),
    plain(202, "key-revoke", SELF_OR_APPROVED),
    plain(203, "key-compromised", SELF_OR_APPROVED),
    plain(300, "validators", APPROVED),
    plain(301, "parameters", APPROVED),
    plain(302, "rules-version", APPROVED),
    plain(400, "product-register", ["•", "•", "•", "•", ""]),
    plain(401, "product-change", ["r i", "i", "i", "i", "i"]),
    plain(402, "product-withdraw", ANY_ISSUER_OR_REGULATOR),
    plain(403, "product-recall", ANY_ISSUER_OR_REGULATOR),
    plain(404, "product-lift", REGULATOR),
    plain(405, "product-alias", ANY_ISSUER_OR_REGULATOR),
    plain(406, "product-recall-reason", ANY_ISSUER_OR_REGULATOR).since(2),
    plain(407, "product-record", ["•", "", "•", "•", "•"]).since(3),
    plain(408, "product-take-over", ["", "•", "", "", ""]).since(3),
    plain(409, "leaflet-file", ANY_ISSUER_OR_REGULATOR).since(3),
    plain(410, "leaflet-publish", ANY_ISSUER_OR_REGULATOR).since(3),
    plain(411, "leaflet-withdraw", ANY_ISSUER_OR_REGULATOR).since(3),
    plain(412, "product-dispute", RECORDER).since(4),
    plain(413, "product-consent", REGULATOR).since(4),
    plain(414, "product-give-up", ["", "", "", "i", ""]).since(4),
    plain(500, "lot-release", ISSUER),
    plain(501, "lot-quarantine", ISSUER),
    plain(502, "lot-release-quarantine", ISSUER_OR_REGULATOR),
    plain(503, "lot-lock", REGULATOR),
    plain(504, "lot-unlock", REGULATOR),
    plain(505, "lot-withdraw", ISSUER_OR_REGULATOR),
    plain(506, "lot-recall", ISSUER_OR_REGULATOR),
    plain(507, "lot-lift", REGULATOR),
    plain(508, "lot-recall-reason", ISSUER_OR_REGULATOR).since(2),
    plain(509, "lot-record", ["•", "i", "•", "•", "•"]).since(3),
    plain(510, "lot-correct", ["r", "i", "i", "i", "i"]).since(3),
    plain(511, "lot-report", RECORDER).since(4),
    plain(512, "lot-report-withdraw", RECORDER).since(4),
    plain(513, "lot-report-dismiss", REGULATOR).since(4),
    plain(514, "recall-close", REGULATOR).since(5),
    plain(600, "pack-register", ISSUER),
    plain(601, "pack-alias", ISSUER),
    plain(602, "pack-record", RECORDER).since(3),
    packs(603, "pack-lot-correct", ["", "", "h", "h", "h"], AS_HOLDER).since(4),
    packs(604, "pack-size-correct", ["", "", "h", "h", "h"], AS_HOLDER).since(5),
    items(700, "aggregate", HOLDER, AS_HOLDER),
    items(701, "disaggregate", HOLDER, AS_HOLDER),
    plain(702, "dissolve", HOLDER),
    plain(800, "order", TRADER),
    plain(801, "confirmation", TRADER),
    plain(802, "sale", TRADER),
    plain(803, "despatch-advice", TRADER),
    plain(804, "delivery", TRADER),
    plain(805, "discrepancy", TRADER),
    items(900, "ship", HOLDER, AS_HOLDER),
    items(901, "ship-cancel", ["", "s", "s", "s", "s"], AS_SHIPPER),
    items(902, "return", HOLDER, AS_HOLDER),
    items(903, "receive", HOLDER, AS_HOLDER),
    items(904, "put-away", HOLDER, AS_HOLDER),
    items(905, "ward-issue", DISPENSER, AS_HOLDER),
    items(906, "ship-outside", HOLDER, AS_HOLDER).since(5),
    packs(1000, "dispense", DISPENSER, AS_HOLDER),
    packs(1001, "dispense-partly", DISPENSER, AS_HOLDER),
    packs(1002, "sample", REGULATOR_OR_HOLDER, AS_HOLDER_OR_REGULATOR),
    items(1003, "export", ["", "h", "h", "", ""], AS_HOLDER),
    items(1004, "destroy", REGULATOR_OR_HOLDER, AS_HOLDER_OR_REGULATOR),
    items(1005, "stolen", ["r", "h i s", "h i s", "h i s", "h s"], AS_ALL),
    items(1006, "undo", ["s"; 5], AS_SHIPPER),
    packs(1007, "take-back", HOLDER, AS_HOLDER).since(1),
    packs(1008, "dispense-return", DISPENSER, AS_HOLDER).since(3),
    packs(1009, "return-outside", HOLDER, AS_HOLDER).since(3),
    packs(1010, "lost", HOLDER, AS_HOLDER).since(4),
    packs(1011, "write-off-partly", HOLDER, AS_HOLDER).since(4),
    items(1100, "lock", ["r", "h i", "h i", "h i", "h"], AS_ALL_BUT_SHIPPER),
    items(1101, "unlock", ["r", "h i", "h i", "h i", "h"], AS_ALL_BUT_SHIPPER),
    items(1102, "quarantine", HOLDER, AS_HOLDER),
    items(1103, "release", REGULATOR_OR_HOLDER, AS_HOLDER_OR_REGULATOR),
    packs(1104, "pack-recall", DISPENSER, AS_HOLDER).since(4),
    packs(1105, "pack-recall-lift", DISPENSER, AS_HOLDER).since(4),
    items(1200, "reading", HOLDER, AS_HOLDER),
    plain(1300, "record-commit", CARE_PROVIDER),
    plain(1301, "document-store", ANYONE),
    plain(1302, "audit-anchor", ANYONE),
    plain(1303, "suspicion", ANYONE),
    plain(1304, "record-commit-many", CARE_PROVIDER).since(5),
    plain(1400, "notice-set", ["r", "i", "•", "•", "•"]).since(5),
    plain(1401, "notice-end", ANYONE).since(5),
    plain(1402, "list-sweep", ANYONE).since(5),
    plain(1403, "list-prune", ANYONE).since(5),
    plain(1404, "list-name", ANYONE).since(5),
    plain(32768, "contract-publish", ANYONE).since(3),
    plain(32769, "contract-create", ANYONE).since(3),
    plain(32770, "contract-follow", ANYONE).since(3),
    plain(32771, "contract-leave", ANYONE).since(3),
    plain(32772, "contract-call", ANYONE).since(3),
    plain(32773, "contract-freeze", REGULATOR_OR_APPROVED).since(3),
];

const CARE_PROVIDER: [&str; 5] = ["", "", "", "•", "•"];
