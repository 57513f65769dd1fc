//! The rows, by group.

use super::{Access, Endpoint, Purpose, Rate, Staff, Verb};
use crate::ledger::genesis_file::Role;
use Staff::{Admin, Auditor, GoodsIn, Machine, Nurse, Pharmacist, Qa, Regulator};

/// Every endpoint.
pub const TABLE: &[Endpoint] = &[
    // For everybody.
    open("/", Rate::Light, "the patient page"),
    open("/{*page}", Rate::Light, "pages and their files"),
    open("/health/live", Rate::Light, "whether the program runs"),
    open("/health/ready", Rate::Light, "whether it can serve and take part"),
    open("/openapi.json", Rate::Light, "this interface, as OpenAPI 3.1"),
    open("/demo.json", Rate::Light, "what a demonstration chain holds; elsewhere not found"),
    open("/checkpoint", Rate::Light, "the log's head, as a signed note"),
    open("/tile/{*tile}", Rate::Light, "the log in tiles"),
    open("/v1/anchor", Rate::Light, "the anchor, for people who compare fingerprints"),
    open("/v1/updates", Rate::Query, "what a client needs to reach the newest header"),
    open("/v1/headers/{height}", Rate::Light, "a header with its certificate"),
    open("/v1/proofs", Rate::Query, "the proof about one scan"),
    Endpoint { body_limit_bytes: 2 * MIB, ..open_post("/v1/proofs", Rate::Query, "one proof about many scans") },
    open("/v1/buckets/{bits}/{hex}", Rate::Query, "all packs of a product under a prefix"),
    open(
        "/v1/bundles",
        Rate::Query,
        "the proof about one scan with names and timeline, to be kept, or about the seller at a domain",
    ),
    open("/v1/notices", Rate::Query, "who recalled a lot or product, when and why, with the proof"),
    open("/v1/products/{scheme}/{code}", Rate::Query, "a product's information with its proof"),
    open("/v1/timeline", Rate::Query, "what happened to a pack or unit, which day, by which role"),
    open("/checkConnectivity", Rate::Light, "GS1 Lightweight Messaging: whether verification requests are answered"),
    open(
        "/verify/gtin/{gtin}/lot/{lot}/ser/{ser}",
        Rate::Query,
        "GS1 Lightweight Messaging: whether a pack is registered with this batch and expiry",
    ),
    open("/01/{*link}", Rate::Query, "a GS1 Digital Link: page, link set or proof"),
    open("/00/{*link}", Rate::Query, "a GS1 Digital Link of a logistic unit"),
    Endpoint {
        body_limit_bytes: 64 * KIB,
        ..open_post("/v1/reports", Rate::Report, "report a suspected falsification")
    },
    Endpoint { body_limit_bytes: 64 * KIB, ..open_post("/v1/forks", Rate::Report, "hand in evidence of a fork") },
    Endpoint {
        body_limit_bytes: 4 * KIB,
        ..open_post(
            "/v1/login",
            Rate::Query,
            "log in: with a password, a badge, or a code of the member's own login service",
        )
    },
    open("/v1/login/openid", Rate::Light, "whether people log in at the member's own login service"),
    Endpoint {
        body_limit_bytes: 4 * KIB,
        ..open_post("/v1/login/openid", Rate::Query, "begin a login at the member's own login service")
    },
    Endpoint { body_limit_bytes: 4 * KIB, ..open_post("/v1/login/renew", Rate::Query, "renew a session, or end it") },
    Endpoint {
        body_limit_bytes: 4 * KIB,
        ..open_post("/v1/login/password", Rate::Query, "choose another password, which ends the account's sessions")
    },
    // For programs on the same machine.
    Endpoint { access: Access::Loopback, ..open("/metrics", Rate::Light, "figures, as Prometheus reads them") },
    // For everybody with a token.
    get("/v1/me", EVERYBODY, "who the token says that you are"),
    get("/v1/medicines", STAFF, "find products"),
    get("/v1/members", STAFF, "the members"),
    get("/v1/validators", STAFF, "the validators that sign the next block"),
    get("/v1/parameters", STAFF, "heartbeat, days to undo, and how long clients rely on a header"),
    get("/v1/stock", STOCK_READERS, "the member's own packs, by lot"),
    get("/v1/stock/levels", STOCK_READERS, "when medicines have to be ordered again"),
    change(
        "/v1/stock/levels",
        &[Pharmacist, GoodsIn, Machine],
        HANDLERS,
        "say when a medicine has to be ordered again",
    ),
    get("/v1/stock/given", STOCK_READERS, "how many packs were received and given out each month"),
    get("/v1/wards", &[Nurse, Pharmacist, GoodsIn, Qa, Auditor, Admin, Machine], "the member's wards"),
    change("/v1/wards", &[Pharmacist, Admin, Machine], CARERS, "name a ward, or take it off the list"),
    get("/v1/export/{list}", STOCK_READERS, "a list for spreadsheets: medicines, lots or stock"),
    get(
        "/v1/outbox",
        &[Nurse, Pharmacist, Qa, Auditor, Machine],
        "what was given out or set aside and waits for the ledger",
    ),
    get("/v1/recalls", STAFF, "recalls and withdrawals in force"),
    get(
        "/v1/recalls/impact",
        &[Pharmacist, GoodsIn, Qa, Auditor, Regulator, Machine],
        "who has how many packs of a lot",
    ),
    get("/v1/alerts", &[Pharmacist, GoodsIn, Qa, Staff::Records, Auditor, Admin, Regulator], "alerts, newest first"),
    get("/v1/stats", &[Pharmacist, Qa, Auditor, Admin, Regulator, Machine], "figures of the chain and of the member"),
    get(
        "/v1/events/stream",
        &[Pharmacist, GoodsIn, Qa, Auditor, Admin, Regulator, Machine],
        "events as they are agreed on",
    ),
    get("/v1/orders", &[Pharmacist, GoodsIn, Auditor, Machine], "orders with their steps"),
    get("/v1/node", &[Admin], "how the node is: blocks, disk, last backup"),
    get("/v1/audit", &[Auditor, Admin], "the member's entries of the audit log, to be verified offline"),
    // Checking and moving packs.
    get(
        "/v1/packs/opened",
        &[Nurse, Pharmacist, GoodsIn, Qa, Auditor, Machine],
        "packs of which a part was given out, with what is left in them",
    ),
    query("/v1/packs/verify", &[Nurse, Pharmacist, GoodsIn, Qa, Regulator, Machine], "verdicts about scans"),
    change("/v1/packs/receive", &[Pharmacist, GoodsIn, Machine], HANDLERS, "goods in"),
    change("/v1/packs/ship", &[GoodsIn, Machine], HANDLERS, "goods out, to another member"),
    change("/v1/packs/ship-cancel", &[GoodsIn, Machine], HANDLERS, "take a despatch back"),
    change("/v1/packs/return", &[Pharmacist, GoodsIn, Machine], HANDLERS, "send back"),
    change("/v1/packs/put-away", &[Pharmacist, GoodsIn, Machine], HANDLERS, "into the store"),
    change("/v1/packs/ward-issue", &[Nurse, Pharmacist, GoodsIn, Machine], CARERS, "to a ward"),
    Endpoint { purposes: TREATING, ..change("/v1/packs/dispense", &[Nurse, Pharmacist, Machine], CARERS, "given out") },
    Endpoint {
        purposes: TREATING,
        ..change("/v1/packs/dispense-partly", &[Nurse, Pharmacist, Machine], CARERS, "some of a pack given out")
    },
    change("/v1/packs/undo", UNDOERS, ANY, "take the last change back; of several dispensings, the caller's newest"),
    Endpoint {
        purposes: TREATING,
        ..change("/v1/dispensings", &[Nurse, Pharmacist, Machine], CARERS, "dispense to a patient and write the record")
    },
    get("/v1/dispensings", UNDOERS, "the member's dispensings from a pack"),
    change("/v1/dispensings/undo", UNDOERS, CARERS, "reverse one dispensing or a part of it, and update the record"),
    change(
        "/v1/packs/take-back",
        &[Qa, GoodsIn, Machine],
        MAKERS,
        "take back what was registered by mistake; the serials are free again",
    ),
    change("/v1/packs/sample", &[Qa, Regulator, Machine], ANY, "taken as a sample"),
    change("/v1/packs/export", &[GoodsIn, Qa, Machine], &[Role::Manufacturer, Role::Wholesaler], "leaves the market"),
    change("/v1/packs/destroy", &[Pharmacist, Qa, Regulator, Machine], ANY, "destroyed; final"),
    change("/v1/packs/stolen", &[Pharmacist, GoodsIn, Qa, Regulator, Machine], ANY, "stolen; final"),
    change("/v1/packs/lock", &[Pharmacist, Qa, Regulator], ANY, "hold back, by holder, issuer or regulator"),
    change("/v1/packs/unlock", &[Qa, Regulator], ANY, "let go what was locked"),
    change("/v1/packs/quarantine", &[Nurse, Pharmacist, GoodsIn, Qa, Machine], HANDLERS, "set aside"),
    change("/v1/packs/release", &[Qa, Regulator], ANY, "let go what was quarantined"),
    // Making products, lots, packs and units.
    change("/v1/medicines", &[Qa, Admin, Machine], MAKERS, "register a product"),
    change("/v1/medicines/alias", &[Qa, Admin, Machine], MAKERS, "another code of a product"),
    change(
        "/v1/medicines/change",
        &[Qa, Admin, Regulator, Machine],
        MAKERS,
        "change a product's information, by its issuer or the regulator",
    ),
    change("/v1/lots", &[Qa, Machine], MAKERS, "release a lot"),
    Endpoint {
        body_limit_bytes: 4 * MIB,
        ..change("/v1/packs/register", &[Qa, GoodsIn, Machine], MAKERS, "register serials of a lot")
    },
    Endpoint {
        body_limit_bytes: 16 * MIB,
        ..query("/v1/import/preview", &[Qa, Machine], "what registering a list would do: medicines, lots and packs")
    },
    Endpoint {
        body_limit_bytes: 16 * MIB,
        ..change("/v1/import", &[Qa, Machine], MAKERS, "register the medicines, lots and packs of a list")
    },
    change("/v1/packs/alias", &[Qa, GoodsIn, Machine], MAKERS, "other codes on packs, before anything else"),
    change("/v1/units/pack", &[GoodsIn, Machine], HANDLERS, "into a case or onto a pallet"),
    change("/v1/units/unpack", &[Pharmacist, GoodsIn, Machine], HANDLERS, "out of it, one by one or all"),
    // Trade, recalls, alerts.
    change(
        "/v1/orders",
        &[Pharmacist, GoodsIn, Machine],
        &NO_REGULATOR,
        "a step of a trade, from order to discrepancy",
    ),
    query(
        "/v1/deliveries/check",
        &[Pharmacist, GoodsIn, Machine],
        "a delivery against what was sent: missing, over, misaligned",
    ),
    change("/v1/recalls", &[Qa, Regulator], ANY, "recall, withdraw, hold or lift a lot or product"),
    change("/v1/alerts/{id}", &[Pharmacist, Qa, Staff::Records, Regulator], ANY, "say what became of an alert"),
    Endpoint {
        body_limit_bytes: 2 * MIB,
        ..change("/v1/events", &[Machine], ANY, "hand in an event that the member signed itself")
    },
    // Accounts, members, keys and validators.
    get("/v1/accounts", &[Admin], "the member's staff who log in"),
    change("/v1/accounts", &[Admin], ANY, "let somebody log in"),
    change(
        "/v1/accounts/{name}",
        &[Admin],
        ANY,
        "change an account's roles, make a new password or badge, or close it",
    ),
    change("/v1/accounts/{name}/unlink", &[Admin], ANY, "remove an account's link to a person at the login service"),
    get("/v1/api-keys", &[Admin], "the member's API keys, without their secrets"),
    change("/v1/api-keys", &[Admin], ANY, "create an API key for a program"),
    change("/v1/api-keys/{name}/revoke", &[Admin], ANY, "revoke an API key"),
    change("/v1/members", &[Admin, Regulator], ANY, "admit a member"),
    change("/v1/members/{member}", &[Admin, Regulator], ANY, "change a member's information, roles or standing"),
    change("/v1/members/{member}/keys", &[Admin, Regulator], ANY, "register, rotate or revoke a member's keys"),
    change("/v1/validators", &[Admin, Regulator], ANY, "ask the validators to approve that others sign"),
    change(
        "/v1/parameters",
        &[Admin, Regulator],
        ANY,
        "ask the validators to approve other parameters, or newer rules",
    ),
    change("/v1/approvals", &[Admin, Regulator], ANY, "hand in what the validators approved"),
    // EPCIS 2.0.
    Endpoint {
        body_limit_bytes: 16 * MIB,
        ..change("/epcis/capture", &[Qa, Machine], ANY, "capture an EPCIS document")
    },
    get("/epcis/capture/{id}", &[Qa, Machine], "what became of an EPCIS document"),
    Endpoint { body_limit_bytes: MIB, ..change("/epcis/events", &[Qa, Machine], ANY, "capture one EPCIS event") },
    get("/epcis/events", EVENT_READERS, "find the member's own EPCIS events"),
    get("/epcis/events/{id}", EVENT_READERS, "one of the member's own EPCIS events"),
    get("/epcis/events/{id}/proof", EVENT_READERS, "that one of them is anchored, shown to anybody"),
    get("/epcis/epcs/{epc}/events", EVENT_READERS, "the member's own EPCIS events of an object"),
    get("/epcis/eventTypes/{type}/events", EVENT_READERS, "those of a type"),
    get("/epcis/bizSteps/{step}/events", EVENT_READERS, "those of a business step"),
    get("/epcis/dispositions/{disposition}/events", EVENT_READERS, "those with a disposition"),
    get("/epcis/readPoints/{place}/events", EVENT_READERS, "those read at a place"),
    get("/epcis/bizLocations/{place}/events", EVENT_READERS, "those after which something is at a place"),
    get("/epcis/queries", EVENT_READERS, "the member's queries that have a name"),
    Endpoint {
        body_limit_bytes: 64 * KIB,
        ..change("/epcis/queries", &[Qa, Machine], ANY, "keep a query under a name")
    },
    get("/epcis/queries/{name}", EVENT_READERS, "one of them"),
    Endpoint {
        verb: Verb::Delete,
        body_limit_bytes: 0,
        ..change("/epcis/queries/{name}", &[Qa, Machine], ANY, "forget one of them")
    },
    get("/epcis/queries/{name}/events", EVENT_READERS, "the events that answer it; over WebSocket new ones, too"),
    get("/epcis/queries/{name}/subscriptions", EVENT_READERS, "which systems the node sends new events to"),
    Endpoint {
        body_limit_bytes: 64 * KIB,
        ..change("/epcis/queries/{name}/subscriptions", &[Qa, Machine], ANY, "have new ones sent to another system")
    },
    get("/epcis/queries/{name}/subscriptions/{id}", EVENT_READERS, "one of these subscriptions"),
    Endpoint {
        verb: Verb::Delete,
        body_limit_bytes: 0,
        ..change("/epcis/queries/{name}/subscriptions/{id}", &[Qa, Machine], ANY, "end one of them")
    },
    // Patients and their records: FHIR R4.
    open("/fhir/metadata", Rate::Light, "what the interface for patients' records can do"),
    of_patients(change("/fhir", RECORD_KEEPERS, CARERS, "enter patients and records together, or none of them")),
    open_to_patients(get("/fhir/{kind}", RECORD_READERS, "find patients, or the records about one or with a lot")),
    of_patients(query("/fhir/{kind}/_search", RECORD_KEEPERS, "the same, with nothing in the query")),
    of_patients(change("/fhir/{kind}", RECORD_KEEPERS, CARERS, "enter a patient, or a record about one")),
    open_to_patients(get("/fhir/{kind}/{id}", RECORD_READERS, "a patient or a record")),
    of_patients(Endpoint {
        verb: Verb::Put,
        ..change("/fhir/{kind}/{id}", RECORD_KEEPERS, CARERS, "write a patient or a record anew")
    }),
    open_to_patients(get("/fhir/{kind}/{id}/_history/{version}", RECORD_READERS, "an older version")),
    open_to_patients(get("/fhir/{kind}/{id}/$disclose", RECORD_READERS, "fields of a record, for others to check")),
    open_to_patients(get("/fhir/AuditEvent", &[Staff::Records, Auditor, Staff::Patient], "who had a patient's data")),
    of_patients(query("/fhir/Patient/{id}/$invite", RECORD_KEEPERS, "a code that lets the patient in, once")),
    Endpoint {
        body_limit_bytes: KIB,
        ..open_post("/v1/my/token", Rate::Query, "a token for a patient's own records, for such a code")
    },
    of_patients(Endpoint {
        body_limit_bytes: KIB,
        ..change("/fhir/Patient/{id}/$erase", &[Staff::Records], CARERS, "erase a patient with all records")
    }),
    of_patients(Endpoint {
        body_limit_bytes: KIB,
        ..change("/fhir/$give-up-lost", &[Admin], CARERS, "remove records whose key file is lost")
    }),
];

/// What the body limits count in.
const KIB: usize = 1 << 10;
const MIB: usize = 1 << 20;

const ANY: &[Role] = &[];
const NO_REGULATOR: [Role; 4] = [Role::Manufacturer, Role::Wholesaler, Role::Hospital, Role::Pharmacy];
const HANDLERS: &[Role] = &NO_REGULATOR;
const CARERS: &[Role] = &[Role::Hospital, Role::Pharmacy];
const MAKERS: &[Role] = &[Role::Regulator, Role::Manufacturer, Role::Wholesaler, Role::Hospital];
const TREATING: &[Purpose] = &[Purpose::Treat, Purpose::Etreat];
const UNDOERS: &[Staff] = &[Nurse, Pharmacist, Qa, Machine];
const EVENT_READERS: &[Staff] = &[Qa, Auditor, Machine];
const STOCK_READERS: &[Staff] = &[Pharmacist, GoodsIn, Qa, Auditor, Admin, Machine];
const RECORD_KEEPERS: &[Staff] = &[Nurse, Pharmacist, Staff::Records, Machine];
const RECORD_READERS: &[Staff] = &[Nurse, Pharmacist, Staff::Records, Machine, Staff::Patient];
const CARING: &[Purpose] = &[Purpose::Treat, Purpose::Etreat, Purpose::Hoperat];
const EVERYBODY: &[Staff] = &Staff::ALL;
const STAFF: &[Staff] = &[Nurse, Pharmacist, GoodsIn, Qa, Staff::Records, Auditor, Admin, Regulator, Machine];

/// Whoever touches a patient's data says why; the purpose stands beside the name in who had them.
const fn of_patients(row: Endpoint) -> Endpoint {
    Endpoint { purposes: CARING, members: CARERS, ..row }
}

/// The same, and patients read what is their own.
const fn open_to_patients(row: Endpoint) -> Endpoint {
    Endpoint { purposes: &Purpose::ALL, ..of_patients(row) }
}

const fn row(verb: Verb, path: &'static str, access: Access, rate: Rate, about: &'static str) -> Endpoint {
    Endpoint { verb, path, access, purposes: &[], members: ANY, body_limit_bytes: 0, rate, about }
}

const fn open(path: &'static str, rate: Rate, about: &'static str) -> Endpoint {
    row(Verb::Get, path, Access::Open, rate, about)
}

const fn open_post(path: &'static str, rate: Rate, about: &'static str) -> Endpoint {
    row(Verb::Post, path, Access::Open, rate, about)
}

const fn get(path: &'static str, staff: &'static [Staff], about: &'static str) -> Endpoint {
    row(Verb::Get, path, Access::Staff(staff), Rate::Query, about)
}

const fn query(path: &'static str, staff: &'static [Staff], about: &'static str) -> Endpoint {
    Endpoint { body_limit_bytes: MIB, ..row(Verb::Post, path, Access::Staff(staff), Rate::Query, about) }
}

const fn change(
    path: &'static str,
    staff: &'static [Staff],
    members: &'static [Role],
    about: &'static str,
) -> Endpoint {
    Endpoint { body_limit_bytes: MIB, members, ..row(Verb::Post, path, Access::Staff(staff), Rate::Change, about) }
}
