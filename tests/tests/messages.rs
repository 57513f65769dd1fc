//! Checks that the message catalogue has exactly one entry per language for each reason code, each error code and each
//! axis value. An axis is one aspect of a verdict, such as trust or freshness.

#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic, reason = "tests")]

use medproof_core::{
    leaf::State,
    verdict::{ItemLevel, Overall, Purpose, codes, table::TABLE},
};
use serde_json::Value;
use std::{
    collections::{BTreeMap, BTreeSet},
    env, fs,
    io::Write,
    path::Path,
};

const ENGLISH: [&str; 2] =
    [include_str!("../../core/messages/en.json"), include_str!("../../node-full/messages/en.json")];
const CHINESE: [&str; 2] =
    [include_str!("../../core/messages/zh-Hans.json"), include_str!("../../node-full/messages/zh-Hans.json")];

/// Prefixes of reason codes. String literals in core that start with one are treated as codes.
const REASON_PREFIXES: [&str; 11] = [
    "trust.",
    "freshness.",
    "identifier.",
    "agreement.",
    "state.",
    "expiry.",
    "issuer.",
    "bundle.",
    "seller.",
    "contract.",
    "leaflet.",
];

/// Prefixes of the node's error and message codes.
const NODE_CODE_PREFIXES: [&str; 16] = [
    "account.",
    "prescription.",
    "list.",
    "rules.",
    "node.",
    "token.",
    "access.",
    "request.",
    "approval.",
    "proof.",
    "scan.",
    "audit.",
    "cli.",
    "demo.",
    "record.",
    "report.",
];
/// Literals that look like node codes but are file names or a FHIR element.
const NON_CODE_LITERALS: [&str; 3] = ["demo.json", "node.key", "request.url"];

/// Catalogue keys that are neither codes nor axis values: general UI texts and the names of the verdict axes.
const GENERAL_KEYS: [&str; 47] = [
    "age.second",
    "age.seconds",
    "age.minute",
    "age.minutes",
    "age.hour",
    "age.hours",
    "age.day",
    "age.days",
    "axis.agreement",
    "axis.agreement.expiry",
    "axis.agreement.lot",
    "axis.as-of",
    "axis.expiry",
    "axis.expiry.expired",
    "axis.expiry.in-date",
    "axis.freshness",
    "axis.identifier",
    "axis.issuer",
    "axis.issuer.key-now",
    "axis.issuer.key-then",
    "axis.issuer.member",
    "axis.issuer.member.newer",
    "axis.issuer.role",
    "axis.level",
    "axis.pack.events",
    "axis.pack.quantity-left",
    "axis.pack.since",
    "axis.states",
    "axis.states.effective",
    "axis.states.lot",
    "axis.states.pack",
    "axis.states.product",
    "axis.states.unit",
    "axis.trust",
    "demo",
    "not-proved.contents",
    "not-proved.copy",
    "not-proved.first-load",
    "not-proved.history",
    "overall.product-only",
    "question.got-it-then",
    "report.suspected",
    "role.1",
    "role.2",
    "role.3",
    "role.4",
    "role.5",
];

/// The placeholders that a client can fill, by key prefix. Other keys have none.
const PLACEHOLDERS: &[(&str, &[&str])] = &[
    ("access.limit", &["most", "seconds"]),
    ("access.login-account", &["name"]),
    ("access.login-service", &["cause"]),
    ("access.login-wait", &["seconds"]),
    ("account.key-name", &["most"]),
    ("account.name", &["most"]),
    ("account.password", &["least"]),
    ("age.", &["count"]),
    ("agreement.expiry-mismatch", &["expiry_ledger", "expiry_pack"]),
    ("agreement.lot-mismatch", &["lot_ledger", "lot_pack"]),
    (
        "answer.",
        &[
            "age", "cause", "count", "day", "first", "found", "last", "lot", "lots", "medicine", "pack", "problems",
            "sold", "value", "why",
        ],
    ),
    ("approval.", &["cause", "found", "key", "known", "missing", "path"]),
    ("audit.", &["line"]),
    ("axis.as-of", &["height", "time"]),
    ("axis.expiry.", &["expiry_ledger"]),
    ("axis.freshness.", &["age"]),
    ("axis.pack.", &["count", "day"]),
    (
        "cli.",
        &[
            "address",
            "cause",
            "count",
            "done",
            "fingerprint",
            "found",
            "head",
            "height",
            "key",
            "known",
            "len",
            "missing",
            "path",
            "pid",
            "seconds",
        ],
    ),
    ("cli.anchor.", &["day"]),
    ("node.paper-key.", &["count", "found"]),
    ("node.contract.in-force", &["contract"]),
    ("request.leaflet-same", &["version"]),
    ("rules.contract.", &["cause", "contract", "name", "sentence"]),
    ("cli.capture.fault", &["expected", "found"]),
    ("cli.demo", &["console"]),
    ("cli.dispensings", &["left"]),
    ("cli.registered", &["name"]),
    ("cli.run.everywhere", &["port"]),
    ("cli.testnet.", &["name"]),
    ("cli.import.", &["known", "lots", "packs", "products", "refused"]),
    ("cli.patient.invited", &["code"]),
    ("cli.patient.with-lot", &["lot"]),
    ("demo.", &["cause", "expected", "found", "name"]),
    ("event-kind.", &["day", "name"]),
    ("expiry.expired", &["expiry_ledger"]),
    ("expiry.expired-on-pack", &["expiry_pack"]),
    ("freshness.", &["age"]),
    (
        "list.",
        &["cause", "column", "count", "first", "found", "heading", "lot", "most", "other", "row", "second", "sheets"],
    ),
    ("node.peer.", &["count", "name", "seconds"]),
    ("node.postgres.privilege", &["expected", "name"]),
    ("node.clock.unconfirmed", &["count"]),
    ("node.quorum-lost", &["name"]),
    ("node.rules-newer", &["found", "known"]),
    ("node.server-late", &["name"]),
    ("request.medicines-differ", &["expected", "found"]),
    ("node.stock.shortfall", &["count"]),
    ("node.witness.", &["name"]),
    ("node.anchor.", &["found"]),
    ("node.backup-old", &["count"]),
    ("node.certificate.", &["found"]),
    ("node.chain-ahead", &["found", "known"]),
    ("node.clock.", &["found", "known"]),
    ("node.log-lost", &["count"]),
    ("node.stalled", &["seconds"]),
    ("node.member.lane", &["found"]),
    ("node.", &["address", "cause", "field", "height", "member", "mode", "path"]),
    ("proof.", &["bits", "most"]),
    ("question.got-it-then", &["day"]),
    ("record.", &["column", "day", "line", "most", "name", "newest", "path", "patient"]),
    ("report.", &["most", "name"]),
    ("request.order.", &["number", "buyer", "member", "product", "ordered", "total"]),
    ("request.stocktake-", &["number", "count"]),
    ("request.scan-case", &["sscc"]),
    ("request.", &["cause", "most", "name"]),
    ("request.same-medicine", &["product"]),
    ("request.batch-needed", &["expected"]),
    ("request.stock-short", &["expected", "found", "lot"]),
    ("store.", &["cause", "fault", "found", "height", "index", "key", "known", "level", "name", "path"]),
    ("trust.before-anchor", &["expected", "found"]),
    ("trust.certificate.", &["expected", "found"]),
    ("trust.log.other-start", &["expected", "found"]),
    ("token.", &["most"]),
];

const FORBIDDEN: [&str; 8] = ["authentic", "genuine", "counterfeit", "fake", "正品", "真品", "真药", "假药"];

#[derive(Debug)]
struct CatalogueEntry {
    texts: [String; 3],
    severity: String,
}

type Catalogue = BTreeMap<String, CatalogueEntry>;

/// Merges the verifier's catalogue and the node's.
fn catalogue(parts: [&str; 2]) -> Catalogue {
    parts.into_iter().flat_map(parse).collect()
}

fn parse(json: &str) -> Catalogue {
    let value: Value = serde_json::from_str(json).unwrap();
    let entries = value.as_object().unwrap();
    assert_eq!(entries.len(), json.matches("\"title\":").count(), "a key stands twice");
    let message = |(key, value): (&String, &Value)| {
        let fields: Vec<&str> = value.as_object().unwrap().keys().map(String::as_str).collect();
        assert_eq!(fields.len(), 4, "{key}");
        let text = |name: &str| value[name].as_str().unwrap_or_else(|| panic!("{key} has no {name}")).to_owned();
        (key.clone(), CatalogueEntry { texts: ["title", "detail", "next"].map(text), severity: text("severity") })
    };
    entries.iter().map(message).collect()
}

/// Reads one of core's source files.
fn source(path: &str) -> String {
    fs::read_to_string(Path::new("../core/src").join(path)).unwrap()
}

/// Adds every code that appears as a string literal in a `.rs` file under `folder`.
fn add_literal_codes(folder: &Path, found: &mut BTreeSet<String>) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            add_literal_codes(&path, found);
        } else if path.extension().is_some_and(|ending| ending == "rs") {
            let text = fs::read_to_string(&path).unwrap();
            let literals = text.split('"').filter(|text| REASON_PREFIXES.iter().any(|family| text.starts_with(family)));
            let is_code = |text: &&str| text.chars().all(is_code_char) && !text.ends_with(['.', '-']);
            // A literal may hold several codes separated by spaces, across several lines.
            let codes = literals.flat_map(|text| text.split([' ', '\n', '\\']).filter(|code| !code.is_empty()));
            found.extend(codes.filter(is_code).map(String::from));
        }
    }
}

const fn is_code_char(c: char) -> bool {
    c.is_ascii_lowercase() || c.is_ascii_digit() || matches!(c, '.' | '-')
}

/// Returns the source text after `start`, up to the next closing brace at the start of a line.
fn block(path: &str, start: &str) -> String {
    let text = source(path);
    let (_, rest) = text.split_once(start).unwrap_or_else(|| panic!("{path} has no `{start}`"));
    rest.split_once("\n}").unwrap().0.to_owned()
}

/// Returns the stable name of each value of `type_name`, an axis type in `verdict/axes.rs`.
fn axis_names(type_name: &str) -> Vec<String> {
    let names = block("verdict/axes.rs", &format!("impl {type_name} {{"));
    names.split('"').skip(1).step_by(2).map(String::from).collect()
}

/// Returns the variant names of an enum in kebab case, for enums that have no stable names of their own.
fn variants(path: &str, type_name: &str) -> Vec<String> {
    let block = block(path, &format!("pub enum {type_name} {{"));
    let lines = block.lines().map(str::trim).filter(|line| line.starts_with(|c: char| c.is_ascii_uppercase()));
    lines.map(|line| kebab(line.split(|c: char| !c.is_ascii_alphanumeric()).next().unwrap())).collect()
}

fn kebab(name: &str) -> String {
    let word = |(i, c): (usize, char)| if i > 0 && c.is_ascii_uppercase() { format!("-{c}") } else { c.to_string() };
    name.chars().enumerate().map(word).collect::<String>().to_lowercase()
}

fn reason_codes() -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    add_literal_codes(Path::new("../core/src"), &mut found);
    let levels = [ItemLevel::Pack, ItemLevel::Unit, ItemLevel::Lot, ItemLevel::Product];
    let states = State::ALL.into_iter().flat_map(|state| levels.map(|level| codes::state(state, level)));
    found.extend(states.flatten().map(String::from));
    found
}

/// Returns the codes of `core::answer`, and those that the libraries and leaflet readers add.
fn answer_codes() -> BTreeSet<String> {
    let mut texts = Vec::new();
    add_texts(Path::new("../core/src/answer"), &mut texts);
    let is_code = |text: &&str| (text.starts_with("answer.") || text.starts_with("argument.")) && !text.ends_with('.');
    let clients = [
        "answer.leaflet.other-language",
        "answer.leaflet.publisher-barred",
        "answer.leaflet.publisher-unchecked",
        "argument.anchor",
        "argument.api-keys",
        "argument.choice",
        "argument.nodes",
        "storage.failed",
        "verifier.busy",
    ];
    texts.iter().flat_map(|text| text.split('"').filter(is_code)).chain(clients).map(String::from).collect()
}

/// Returns the `epcis.` error codes of the EPCIS reader and of its event mapping.
fn epcis_codes() -> BTreeSet<String> {
    let sources = Path::new("../node-full/epcis/src");
    let mut found = BTreeSet::new();
    for file in ["error.rs", "mapping/intent.rs"] {
        let text = fs::read_to_string(sources.join(file)).unwrap();
        let codes = text.split('"').filter(|text| text.starts_with("epcis.") && text.chars().all(is_code_char));
        found.extend(codes.map(String::from));
    }
    found
}

/// Returns the codes with which the ledger rules reject events, and the node's own codes.
fn node_codes() -> BTreeSet<String> {
    let sources = Path::new("../node-full");
    let mut texts = vec![fs::read_to_string(sources.join("rules/src/refusal.rs")).unwrap()];
    for folder in [
        ".", "basics", "interop", "leaflets", "ledger", "pharmacy", "platform", "records", "recovery", "server",
        "demo", "lists",
    ] {
        add_texts(&sources.join(folder).join("src"), &mut texts);
    }
    let is_code = |text: &&str| {
        let is_family = NODE_CODE_PREFIXES.iter().any(|family| text.starts_with(family));
        is_family && text.chars().all(is_code_char) && !text.ends_with(['.', '-']) && !NON_CODE_LITERALS.contains(text)
    };
    texts.iter().flat_map(|text| text.split('"').filter(is_code)).map(String::from).collect()
}

/// Returns the store's codes: one for each error, and one for each kind of record that can be damaged.
fn store_codes() -> BTreeSet<String> {
    let sources = Path::new("../node-full/store/src");
    let texts = ["error.rs", "record.rs"].map(|file| fs::read_to_string(sources.join(file)).unwrap());
    let is_code = |text: &&str| text.starts_with("store.") && text.chars().all(is_code_char);
    texts.iter().flat_map(|text| text.split('"').filter(is_code)).map(String::from).collect()
}

fn add_texts(folder: &Path, texts: &mut Vec<String>) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            add_texts(&path, texts);
        } else if path.extension().is_some_and(|ending| ending == "rs") {
            texts.push(fs::read_to_string(&path).unwrap());
        }
    }
}

/// Returns the event kinds that can appear in the timeline of a pack or unit: its registration, and every kind that
/// changes packs or units.
fn event_kinds() -> Vec<String> {
    let kinds = Path::new("../node-full/rules/src/kind.rs");
    let text = fs::read_to_string(kinds).unwrap();
    let lines = text.lines().map(str::trim).filter(|line| {
        ["items(", "packs(", "plain(600,", "plain(602,", "plain(702,"].iter().any(|start| line.starts_with(start))
    });
    let number = |line: &str| line.split(['(', ',']).nth(1).unwrap().to_owned();
    lines.map(number).chain(["other".to_owned()]).collect()
}

fn overall_keys() -> BTreeMap<String, Overall> {
    let all = [Overall::Ok, Overall::Warn, Overall::DoNotUse, Overall::Unknown, Overall::CannotTell];
    let key = |overall: Overall, purpose: Purpose| format!("overall.{}.{}", overall.name(), purpose.name());
    all.into_iter().flat_map(|overall| Purpose::ALL.map(|purpose| (key(overall, purpose), overall))).collect()
}

fn expected_keys() -> BTreeSet<String> {
    let mut keys = reason_codes();
    let mut add = |prefix: &str, names: Vec<String>| {
        keys.extend(names.into_iter().map(|name| format!("{prefix}.{name}")));
    };
    add("repair", variants("scan/reading.rs", "ScanRepair"));
    add("crypto-tail", variants("scan/reading.rs", "CryptoTailStatus"));
    add("axis.trust", axis_names("TrustStatus"));
    add("axis.freshness", axis_names("Freshness"));
    add("axis.identifier", axis_names("IdentifierStatus"));
    add("axis.level", axis_names("ItemLevel"));
    add("axis.agreement.lot", axis_names("MatchOutcome"));
    add("axis.agreement.expiry", axis_names("MatchOutcome"));
    add("axis.issuer.key", axis_names("KeyState"));
    add("axis.issuer.member", variants("leaf/member.rs", "MemberState"));
    add("event-kind", event_kinds());
    add("state-name", State::ALL.map(|state| state.name().to_owned()).into());
    // Events that affect a whole lot or product.
    add("event-kind", [402, 403, 406, 505, 506, 508].map(|kind| kind.to_string()).into());
    add("recall.reason", (1..=8).map(|reason| reason.to_string()).collect());
    add("recall.severity", (1..=3).map(|severity| severity.to_string()).collect());
    keys.extend(["state-name.newer", "role.other"].map(String::from));
    keys.extend(GENERAL_KEYS.map(String::from));
    keys.extend(overall_keys().into_keys());
    keys.extend(answer_codes());
    keys.extend(epcis_codes());
    keys.extend(node_codes());
    keys.extend(store_codes());
    keys
}

fn placeholders(text: &str) -> BTreeSet<&str> {
    text.split('{').skip(1).map(|rest| rest.split_once('}').unwrap().0).collect()
}

#[test]
fn both_languages_have_exactly_the_keys_that_core_needs() {
    let expected = expected_keys();
    for (language, json) in [("en", ENGLISH), ("zh-Hans", CHINESE)] {
        let keys: BTreeSet<String> = catalogue(json).into_keys().collect();
        let missing: Vec<_> = expected.difference(&keys).collect();
        let unused: Vec<_> = keys.difference(&expected).collect();
        assert!(missing.is_empty() && unused.is_empty(), "{language}: missing {missing:?}, unused {unused:?}");
    }
    println!("suite\tmessage catalogue\t{}", expected.len());
    if let Some(file) = env::var_os("MEDPROOF_SUITE_REPORT") {
        let mut file = fs::OpenOptions::new().create(true).append(true).open(file).unwrap();
        writeln!(file, "suite\tmessage catalogue\t{}", expected.len()).unwrap();
    }
}

#[test]
fn texts_are_there_and_agree_between_languages() {
    let (english, chinese) = (catalogue(ENGLISH), catalogue(CHINESE));
    let is_han = |c: char| ('\u{4e00}'..='\u{9fff}').contains(&c);
    for (key, en) in &english {
        let zh = &chinese[key];
        assert_eq!(en.severity, zh.severity, "{key}");
        // An answer's entry has only the texts that it needs, and its title may be a sentence or a button.
        let is_answer = key.starts_with("answer.");
        for (en, zh) in en.texts.iter().zip(&zh.texts) {
            if is_answer {
                assert!(!en.contains(is_han) && en.is_empty() == zh.is_ascii(), "{key}: {en} {zh}");
            } else {
                assert!(en.trim().len() >= 4 && !en.contains(is_han), "{key}: {en}");
                assert!(zh.contains(is_han), "{key}: {zh}");
            }
            assert_eq!(placeholders(en), placeholders(zh), "{key}");
        }
        assert!(is_answer || (!en.texts[0].ends_with('.') && !zh.texts[0].ends_with('。')), "{key}");
    }
}

#[test]
fn placeholders_are_ones_that_a_client_can_fill() {
    for (key, message) in catalogue(ENGLISH).iter().chain(&catalogue(CHINESE)) {
        let allowed: Vec<&str> = PLACEHOLDERS
            .iter()
            .filter(|(start, _)| key.starts_with(start))
            .flat_map(|(_, names)| names.iter().copied())
            .collect();
        for name in message.texts.iter().flat_map(|text| placeholders(text)) {
            assert!(allowed.contains(&name), "{key}: {{{name}}}");
        }
        // If a client cannot fill the placeholders in a detail text, it omits that text. It always shows the title, so
        // most titles must have no placeholders.
        let is_value = key.starts_with("age.") || key.starts_with("axis.") || key.starts_with("answer.");
        assert!(is_value || placeholders(&message.texts[0]).is_empty(), "{key}");
    }
}

#[test]
fn no_text_promises_what_a_code_cannot_show() {
    for (key, message) in catalogue(ENGLISH).iter().chain(&catalogue(CHINESE)) {
        for text in &message.texts {
            let lower = text.to_lowercase();
            assert!(FORBIDDEN.iter().all(|word| !lower.contains(word)), "{key}: {text}");
        }
    }
    let says = |key: &str, json: [&str; 2], text: &str| catalogue(json)[key].texts[1].contains(text);
    for purpose in Purpose::ALL {
        let key = format!("overall.ok.{}", purpose.name());
        assert!(says(&key, ENGLISH, "a copied code passes") && says(&key, CHINESE, "被复制的码也能通过"), "{key}");
    }
}

#[test]
fn bad_unknown_and_could_not_check_are_distinct() {
    let (english, chinese) = (catalogue(ENGLISH), catalogue(CHINESE));
    for (key, overall) in overall_keys() {
        let severity = if overall == Overall::DoNotUse { "bad" } else { overall.name() };
        assert_eq!(english[&key].severity, severity, "{key}");
    }
    for code in reason_codes() {
        let severity = english[&code].severity.as_str();
        let is_refusal = code.starts_with("trust.") && code != "trust.older-header";
        let allowed: &[&str] = match code.as_str() {
            "identifier.unknown-product" | "identifier.not-recorded" => &["unknown"],
            // A code typed by hand may contain a typo, so it is inconclusive until the user checks the pack again.
            "identifier.typed" => &["cannot-tell"],
            _ if is_refusal || code.starts_with("identifier.scan.") => &["cannot-tell"],
            _ if code.starts_with("freshness.") => &["note", "cannot-tell"],
            _ if code.starts_with("contract.") || code.starts_with("leaflet.") => &["cannot-tell"],
            _ if code.starts_with("seller.") => &["warn", "cannot-tell"],
            _ => &["note", "warn", "bad"],
        };
        assert!(allowed.contains(&severity), "{code}: {severity}");
        if is_refusal {
            assert!(english[&code].texts[1].contains("says nothing about the medicine"), "{code}");
            assert!(chinese[&code].texts[1].contains("不说明药品本身有无问题"), "{code}");
            assert!(english[&code].texts[0].starts_with("Could not be checked"), "{code}");
            assert!(chinese[&code].texts[0].starts_with("未能"), "{code}");
        }
    }
}

/// A pack state that means "do not use" for every purpose has the severity "bad". All other states have the severity
/// "note".
#[test]
fn severities_of_states_follow_the_verdict_table() {
    let english = catalogue(ENGLISH);
    for (state, row) in TABLE {
        let severity = if row == [Overall::DoNotUse; 4] { "bad" } else { "note" };
        let levels = [ItemLevel::Pack, ItemLevel::Unit, ItemLevel::Lot, ItemLevel::Product];
        let codes = levels.into_iter().filter_map(|level| codes::state(state, level));
        for key in codes.map(String::from).chain([format!("state-name.{}", state.name())]) {
            assert_eq!(english[&key].severity, severity, "{key}");
        }
    }
    assert_eq!(english["state.active"].severity, "note");
}
