//! Answers on a chain with a safety list, for a product that nobody has registered.

use medproof_core::{
    answer::{
        Assessment, Catalogue, Change, CheckItem, CheckMode, CheckRun, Facts, RecallSearch, Replies, Timestamp, Tone,
        assess, assess_batch, search_recalls,
    },
    encoding::Message,
    header::UnixMillis,
    identity::{Day, Lot, Serial},
    info::ProductInfo,
    leaf::{Leaf, SafetyDirectory, SafetyEntry, SafetyMeasure, SafetyScope, SafetySlice, SafetySource, SafetyStatus},
    plain::{Client, Reply},
};
use medproof_tests::{
    answers::{CHINESE, ENGLISH},
    rng::Rng,
    safety::{ListedChain, recall},
    stock::{gtin, product_code},
};

/// The way in which the node answers for the list.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Network {
    Honest,
    Offline,
    Refusing,
    Replaying,
    Withholding,
}

/// A chain, and a device that restarts before each check.
struct Scene {
    chain: ListedChain,
    anchor: Vec<u8>,
    memory: Vec<u8>,
    first_list: Vec<u8>,
    directory: SafetyDirectory,
    mode: CheckMode,
    /// The slices in each request of the last check.
    asked: Vec<String>,
}

impl Scene {
    fn new() -> Self {
        let mut chain = ListedChain::new([]);
        let block = chain.seal();
        let anchor = chain.ledger.anchor().to_bytes();
        let first_list = chain.prove(&block, &Vec::from_iter(SafetySlice::all()), 1).to_bytes();
        Self {
            memory: Client::new(&anchor).unwrap().memory(),
            chain,
            anchor,
            first_list,
            directory: SafetyDirectory::new(None),
            mode: CheckMode::Exact,
            asked: Vec::new(),
        }
    }

    fn put(&mut self, entry: &SafetyEntry, status: SafetyStatus) {
        let changed = UnixMillis(self.chain.ledger.newest.time().0 + 1_000);
        let path = self.chain.ledger.paths().safety_entry(&entry.key);
        self.chain.ledger.put(path, &Leaf::SafetyEntry(SafetyEntry { status, changed, ..entry.clone() }));
        self.directory.note_change(SafetySlice::of(&path));
        let path = self.chain.ledger.paths().safety_directory();
        self.chain.ledger.put(path, &Leaf::SafetyDirectory(self.directory.clone()));
    }

    fn check(&mut self, scan: &str, facts: Option<String>, network: Network) -> (Assessment, Option<Change>) {
        let block = self.chain.seal();
        let now_ms = block.header.time().0;
        let respond = |url: &str| match (url.split_once("slices="), network) {
            (_, Network::Offline) | (Some(_), Network::Refusing) => None,
            (Some(_), Network::Replaying) => Some(self.first_list.clone()),
            (Some(_), Network::Withholding) => Some(self.chain.prove(&block, &[], 1).to_bytes()),
            (Some((_, hex)), _) => {
                let numbers = (0..hex.len()).step_by(2).map_while(|at| u8::from_str_radix(&hex[at..at + 2], 16).ok());
                Some(self.chain.prove(&block, &Vec::from_iter(numbers.take(100).map(SafetySlice)), 1).to_bytes())
            }
            _ if url.contains("updates") => Some(self.chain.ledger.update(Vec::new(), &block, None).to_bytes()),
            _ => url.contains("code=").then(|| self.chain.ledger.prove(&block, &[scan]).to_bytes()),
        };
        let mut client = Client::resume(&self.anchor, &self.memory).unwrap();
        let item = CheckItem { scan: scan.into(), facts, ..CheckItem::default() };
        let mut run = CheckRun::new(vec![item], self.mode).unwrap();
        let nodes = vec!["https://node.example".to_owned()];
        let mut questions = run.begin(&mut client, &nodes, nodes.clone(), now_ms);
        self.asked.clear();
        while !questions.is_empty() {
            let slices = questions.iter().filter_map(|it| it.url.split_once("slices=")?.1.split('&').next());
            self.asked.extend(slices.map(String::from));
            let refused = || Reply::Refused { status: 404, code: None, bits: None };
            let replies =
                questions.iter().map(|it| respond(&it.url).map_or_else(refused, |body| Reply::Answered { body }));
            questions = run.next(&mut client, replies.collect(), now_ms);
        }
        self.memory = client.memory();
        let report = run.reports(&client, now_ms).remove(0);
        let facts = Facts::decode(&report.facts).unwrap();
        let [answer, _] =
            [&*ENGLISH, &*CHINESE].map(|it| assess(&facts, &Replies::default(), Timestamp(now_ms), it).unwrap());
        (answer, report.change)
    }

    fn now(&self) -> Timestamp {
        Timestamp(self.chain.ledger.newest.time().0)
    }

    fn search(&self, name: &str, batch: &str) -> RecallSearch {
        let client = Client::resume(&self.anchor, &self.memory).unwrap();
        let [found, _] =
            [&*ENGLISH, &*CHINESE].map(|it| search_recalls(&client, (name, batch), 2, self.now(), it).unwrap());
        found
    }

    fn tone(&mut self, scan: &str, network: Network) -> Tone {
        self.check(scan, None, network).0.tone
    }
}

fn pack(product: u32, lot: &str) -> String {
    format!("]d201{}1728063010{lot}\u{1d}21S1", gtin(product))
}

fn entry(scope: SafetyScope, is_report: bool) -> SafetyEntry {
    let mut entry = recall(1, "A1");
    entry.key.scope = scope;
    entry.key.source = if is_report { SafetySource::Report } else { SafetySource::Order };
    entry
}

fn lot(text: &str) -> Lot {
    Lot::new(text).unwrap()
}

#[test]
fn an_order_is_red_a_report_is_amber_and_a_barcode_names_the_goods() {
    let day = Day::from_date(2028, 6, 30).unwrap();
    for (scope, words) in [
        (SafetyScope::Lot(lot("K15")), "K15"),
        (SafetyScope::Range(lot("K10"), lot("K20")), "Batches K10 to K20"),
        (SafetyScope::Prefix(lot("K1")), "start with K1"),
        (SafetyScope::Suffix(lot("15")), "end with 15"),
        (SafetyScope::Expiry(Day(0), day), "or before June 30, 2028"),
        (SafetyScope::Expiry(day, Day(u32::MAX)), "or after June 30, 2028"),
        (SafetyScope::Expiry(day, day), "to June 30, 2028"),
        (SafetyScope::Serial(Serial::new("S1").unwrap(), None), "S1"),
    ] {
        for (is_report, tone) in [(false, Tone::Bad), (true, Tone::Warn)] {
            let mut scene = Scene::new();
            scene.put(&entry(scope.clone(), is_report), SafetyStatus::Active);
            let (barcode, _) = scene.check(&gtin(1), None, Network::Honest);
            assert!(barcode.tone == Tone::Warn && barcode.lines.concat().contains(words), "{barcode:?}");
            for network in [Network::Offline, Network::Honest] {
                assert_eq!(scene.tone(&pack(1, "k15"), network), tone, "{scope:?} {network:?}");
            }
            assert_eq!(scene.tone(&pack(2, "K15"), Network::Honest), Tone::Unknown);
        }
    }
}

#[test]
fn a_link_names_its_order_and_spares_only_a_lot_that_left_that_order_later() {
    let link = |scope, product, time_ms| {
        let mut link = SafetyEntry { order_changed: UnixMillis(time_ms), ..entry(scope, true) };
        link.key.source = SafetySource::Link(product_code(product));
        link
    };
    for (product, time_ms, tone) in [(2, 9, Tone::Unknown), (2, 1, Tone::Warn), (3, 9, Tone::Warn)] {
        let mut scene = Scene { mode: CheckMode::Anonymous, ..Scene::new() };
        scene.put(&link(SafetyScope::Prefix(lot("K")), 2, 5), SafetyStatus::Active);
        scene.chain.seal();
        scene.put(&link(SafetyScope::Lot(lot("K15")), product, time_ms), SafetyStatus::Exempt);
        assert_eq!(scene.tone(&format!("]d201{}10K15", gtin(1)), Network::Honest), tone);
        for scan in [gtin(1), pack(1, "K16")] {
            let (answer, _) = scene.check(&scan, None, Network::Offline);
            assert!(answer.tone == Tone::Warn && answer.lines.concat().contains(&gtin(2)), "{answer:?}");
        }
        assert!(scene.search("", "K16").medicines[0].lines.concat().contains(&gtin(2)));
    }
}

#[test]
fn a_similar_number_and_an_alias_warn_and_a_neighbour_does_not() {
    let mut scene = Scene::new();
    scene.put(&recall(1, "AB12"), SafetyStatus::Active);
    let path = scene.chain.ledger.paths().safety_alias(&product_code(2));
    scene.chain.ledger.put(path, &Leaf::SafetyAlias(product_code(2), product_code(1)));
    let tones = ["AB12", "AB-12", "AB13"].map(|lot| scene.tone(&pack(2, lot), Network::Honest));
    assert_eq!(tones, [Tone::Bad, Tone::Warn, Tone::Unknown]);
    scene.put(&entry(SafetyScope::Serial(Serial::new("S2").unwrap(), None), false), SafetyStatus::Active);
    assert_eq!([1, 2].map(|code| scene.tone(&pack(code, "AB13"), Network::Honest)), [Tone::Unknown, Tone::Warn]);
}

#[test]
fn many_reports_do_not_displace_a_remembered_order() {
    let mut scene = Scene::new();
    scene.put(&recall(2, "A1"), SafetyStatus::Active);
    for number in 0..1_100 {
        scene.put(&entry(SafetyScope::Lot(lot(&format!("R{number}"))), true), SafetyStatus::Active);
    }
    assert_eq!([2, 1].map(|code| scene.tone(&gtin(code), Network::Honest)), [Tone::Warn; 2]);
    assert_eq!(scene.tone(&pack(2, "A1"), Network::Offline), Tone::Bad);
}

#[test]
fn a_proof_without_a_current_list_stays_grey_until_one_arrives() {
    for network in [Network::Refusing, Network::Replaying, Network::Withholding] {
        let mut scene = Scene::new();
        let mut facts = None;
        for (network, tone) in [
            (Network::Honest, Tone::Unknown),
            (network, Tone::CannotTell),
            (Network::Offline, Tone::CannotTell),
            (Network::Honest, Tone::Unknown),
        ] {
            let (answer, _) = scene.check(&pack(1, "K15"), facts, network);
            assert_eq!(answer.tone, tone, "{network:?}");
            facts = Some(answer.facts);
        }
    }
}

#[test]
fn a_saved_item_is_lifted_exactly_when_it_has_seen_the_lifting() {
    use SafetyStatus::{Active, Dismissed, Lifted};
    let entries = [entry(SafetyScope::Prefix(lot("K")), false), entry(SafetyScope::All, true)];
    let networks = [Network::Honest, Network::Honest, Network::Offline, Network::Refusing, Network::Replaying];
    let mut liftings = 0;
    for seed in 0..10 {
        let mut rng = Rng(seed);
        let mut scene = Scene::new();
        let path = scene.chain.ledger.paths().safety_alias(&product_code(2));
        scene.chain.ledger.put(path, &Leaf::SafetyAlias(product_code(2), product_code(1)));
        let scan = pack(1 + seed as u32 % 2, "K15");
        let mut facts = None;
        let [mut on_chain, mut seen] = [[None; 2]; 2];
        // Whether the item has a proof, and whether it may have missed a report since.
        let [mut is_proved, mut has_missed] = [false; 2];
        for _ in 0..60 {
            // `None` stands for an entry that the chain has lost.
            let at = rng.below(2) as usize;
            on_chain[at] = [None, Some(Active), Some(Lifted), Some(Dismissed)][rng.below(3 + at as u64) as usize];
            match on_chain[at] {
                Some(status) => scene.put(&entries[at], status),
                None => scene.chain.ledger.remove(&scene.chain.ledger.paths().safety_entry(&entries[at].key)),
            }
            if rng.below(10) == 0 {
                scene.anchor = scene.chain.ledger.anchor().to_bytes();
                scene.memory = Client::new(&scene.anchor).unwrap().memory();
            }
            has_missed |= is_proved && at == 1;
            let network = networks[rng.below(5) as usize];
            let was_warned = seen.contains(&Some(Active));
            for (seen, now) in seen.iter_mut().zip(on_chain).filter(|_| network == Network::Honest) {
                *seen =
                    now.filter(|it| *it == Active || seen.is_some() || has_missed).or(*seen).filter(|it| *it != Lifted);
            }
            if network != Network::Offline {
                (is_proved, has_missed) = (true, network != Network::Honest);
            }
            let (answer, change) = scene.check(&scan, facts, network);
            match (seen, network) {
                ([Some(_), _], _) => assert_eq!(answer.tone, Tone::Bad, "{seed}"),
                ([_, Some(_)], _) => assert_eq!(answer.tone, Tone::Warn, "{seed}"),
                (_, Network::Honest) => assert_eq!(answer.tone, Tone::Unknown, "{seed}"),
                (_, Network::Offline) => assert!(answer.tone > Tone::Warn, "{seed}"),
                _ => assert_eq!(answer.tone, Tone::CannotTell, "{seed}"),
            }
            assert_eq!(change == Some(Change::Lifted), was_warned && seen == [None; 2], "{seed}");
            liftings += u32::from(change == Some(Change::Lifted));
            facts = Some(answer.facts);
        }
    }
    assert!(liftings > 5, "{liftings}");
}

#[test]
fn checking_saved_medicines_keeps_the_whole_list_for_packs_never_seen() {
    let mut scene = Scene { mode: CheckMode::Anonymous, ..Scene::new() };
    for product in 2..40 {
        scene.put(&recall(product, "A1"), SafetyStatus::Active);
    }
    let saved = format!("]d201{}10B1", gtin(1));
    assert_eq!(scene.tone(&saved, Network::Honest), Tone::Unknown);
    assert!((2..40).all(|product| scene.tone(&pack(product, "A1"), Network::Offline) == Tone::Bad));
    let (unlisted, _) = scene.check(&pack(2, "A2"), None, Network::Offline);
    assert!(unlisted.tone == Tone::CannotTell && unlisted.lines.concat().contains("had nothing for"), "{unlisted:?}");

    assert_eq!(scene.tone(&saved, Network::Honest), Tone::Unknown);
    assert_eq!(scene.asked, [""]);
    scene.put(&recall(2, "A1"), SafetyStatus::Lifted);
    scene.tone(&saved, Network::Honest);
    assert_eq!(scene.asked, [String::new(), format!("{:02x}", scene.chain.slice(2).0)]);
    assert_eq!(scene.tone(&pack(2, "A1"), Network::Offline), Tone::CannotTell);

    scene.put(&recall(1, "B1"), SafetyStatus::Active);
    for network in [Network::Withholding, Network::Refusing, Network::Replaying] {
        assert_eq!(scene.tone(&saved, network), Tone::CannotTell, "{network:?}");
    }
    assert_eq!(scene.tone(&saved, Network::Honest), Tone::Bad);
}

#[test]
fn a_new_anchor_keeps_the_entries_and_distrusts_their_revisions() {
    let mut scene = Scene { mode: CheckMode::Anonymous, ..Scene::new() };
    scene.put(&recall(2, "A1"), SafetyStatus::Active);
    scene.tone(&gtin(1), Network::Honest);
    // A recovery loses the entry, and another one gives its slice the same revision.
    scene.chain.ledger.remove(&scene.chain.ledger.paths().safety_entry(&recall(2, "A1").key));
    scene.directory = SafetyDirectory::new(None);
    scene.put(&recall(2, "B7"), SafetyStatus::Active);
    scene.anchor = scene.chain.ledger.anchor().to_bytes();
    scene.tone(&gtin(1), Network::Honest);
    assert_eq!(["A1", "B7"].map(|lot| scene.tone(&pack(2, lot), Network::Offline)), [Tone::Bad; 2]);
}

#[test]
fn a_reported_hold_or_earlier_date_warns_without_being_called_a_recall() {
    let later = Day::from_date(2028, 1, 31).unwrap();
    for (measure, code) in [
        (SafetyMeasure::Lock, Some("answer.hold-reported")),
        (SafetyMeasure::Expiry(Day(1)), Some("answer.expiry-reported")),
        (SafetyMeasure::Expiry(later), None),
    ] {
        let mut scene = Scene::new();
        let mut report = SafetyEntry { severity: 0, ..entry(SafetyScope::Lot(lot("K15")), true) };
        report.key.measure = measure;
        let (before, _) = scene.check(&pack(1, "K15"), None, Network::Honest);
        scene.put(&report, SafetyStatus::Active);
        let (answer, change) = scene.check(&pack(1, "K15"), Some(before.facts), Network::Honest);
        let tone = code.map_or(Tone::Unknown, |_| Tone::Warn);
        assert_eq!((answer.tone, answer.code.as_str(), answer.recall), (tone, code.unwrap_or(&before.code), None));
        assert_eq!(change, code.map(|_| Change::Blocked));
        assert_eq!(answer.lines.concat().contains("January 31, 2028"), code.is_none());
        assert_eq!([gtin(1), pack(1, "K16")].map(|scan| scene.tone(&scan, Network::Honest)), [tone, Tone::Unknown]);
        scene.put(&report, SafetyStatus::Lifted);
        assert_eq!(scene.check(&pack(1, "K15"), Some(answer.facts), Network::Honest).1, code.map(|_| Change::Lifted));
    }
}

#[test]
fn an_answer_states_the_class_of_its_entry() {
    let mut scene = Scene::new();
    scene.put(&recall(1, "A1"), SafetyStatus::Active);
    let (answer, _) = scene.check(&pack(1, "A1"), None, Network::Honest);
    assert!(answer.lines.contains(&(ENGLISH.text("recall.severity.2", "title").unwrap() + ".")), "{answer:?}");
}

#[test]
fn a_typed_batch_decides_a_barcode_and_is_not_remembered() {
    let mut scene = Scene::new();
    scene.put(&entry(SafetyScope::Range(lot("K10"), lot("K20")), false), SafetyStatus::Active);
    scene.put(&recall(1, "AB12"), SafetyStatus::Active);
    scene.put(&entry(SafetyScope::Lot(lot("R1")), true), SafetyStatus::Active);
    for (network, unlisted) in
        [(Network::Honest, Tone::Unknown), (Network::Refusing, Tone::CannotTell), (Network::Offline, Tone::CannotTell)]
    {
        let (barcode, _) = scene.check(&gtin(1), None, network);
        let facts = Facts::decode(&barcode.facts).unwrap();
        let typed = |batch| assess_batch(&facts, &Replies::default(), batch, scene.now(), &*ENGLISH);
        for (batches, tone) in [
            ("k15|ＡＢ１２|Lot No. K15|LOT NO.K15|【产品批号】K15|批号：K 15|(10)K15", Tone::Bad),
            ("A812|K1S|AB-12|R1|K-15|K15 EXP 2028|B.No. AB12|(10)AB12(17)280630|X9 K15", Tone::Warn),
            ("K21|K25|A813|AB13", unlisted),
        ] {
            for batch in batches.split('|') {
                let answer = typed(batch).unwrap();
                assert_eq!((answer.tone, &answer.facts), (tone, &barcode.facts), "{batch} {answer:?}");
            }
        }
        for text in ["", "N/A", "К15", "K1234567890123456789012", "K15, K21", "K15 MFD:2025-06"] {
            assert_eq!(typed(text).map_err(|it| it.code), Err("argument.batch"), "{text}");
        }
    }
}

#[test]
fn only_a_regulators_later_lifting_takes_a_batch_out_of_a_range() {
    let mut scene = Scene::new();
    scene.put(&recall(1, "K14"), SafetyStatus::Exempt);
    scene.chain.seal();
    scene.put(&entry(SafetyScope::Prefix(lot("K")), false), SafetyStatus::Active);
    let (saved, _) = scene.check(&pack(1, "K15"), None, Network::Honest);
    scene.put(&recall(1, "K15"), SafetyStatus::Exempt);
    scene.put(&recall(1, "K16"), SafetyStatus::Lifted);
    assert_eq!(
        ["K14", "K15", "K16"].map(|lot| scene.tone(&pack(1, lot), Network::Honest)),
        [Tone::Bad, Tone::Unknown, Tone::Bad]
    );
    assert_eq!(scene.check(&pack(1, "K15"), Some(saved.facts), Network::Honest).1, Some(Change::Lifted));
}

#[test]
fn a_search_finds_candidates_and_never_reassures() {
    let mut scene = Scene { mode: CheckMode::Anonymous, ..Scene::new() };
    assert_eq!(scene.search("Valsartan", "").code, "answer.search.unavailable");
    for (number, name_zh, name_en) in [
        (1, "缬沙坦胶囊", "Valsartan"),
        (2, "阿莫西林颗粒", "Amoxicillin"),
        (3, "布洛芬片", "Ibuprofen"),
        (4, "", "Lifted"),
    ] {
        let info = ProductInfo { name_zh: name_zh.into(), name_en: name_en.into(), ..ProductInfo::default() };
        let path = scene.chain.ledger.paths().safety_name(&product_code(number));
        scene.chain.ledger.put(path, &Leaf::SafetyName(product_code(number), info.into()));
        scene.put(
            &recall(number, &format!("AB{number}")),
            if number < 4 { SafetyStatus::Active } else { SafetyStatus::Lifted },
        );
        scene.chain.seal();
    }
    scene.tone(&gtin(9), Network::Honest);
    for (name, batch, tone, labels) in [
        ("", "", Tone::Warn, "Ibuprofen Amoxicillin"),
        ("ＶＡＬＳ", "", Tone::Warn, "Valsartan"),
        ("缬沙坦片 80mg", "ab-1", Tone::Warn, "Valsartan"),
        ("amoxicilin capsules", "", Tone::Warn, "Amoxicillin"),
        ("Diovan", "AB1", Tone::Warn, "Valsartan"),
        ("布洛芬", "AB1", Tone::Warn, "Valsartan Ibuprofen"),
        ("Valsartan", "AB9", Tone::CannotTell, "Valsartan"),
        ("硝苯地平胶囊", "", Tone::CannotTell, ""),
        ("Lifted", "AB4", Tone::CannotTell, ""),
    ] {
        let found = scene.search(name, batch);
        let listed = Vec::from_iter(found.medicines.iter().map(|it| it.label.as_str())).join(" ");
        assert_eq!((found.tone, listed.as_str()), (tone, labels), "{name} {batch}");
    }
    assert_eq!(scene.search("", "").total, 3);

    let mut report = recall(4, "AB1");
    report.key.source = SafetySource::Report;
    scene.put(&report, SafetyStatus::Active);
    scene.tone(&gtin(9), Network::Honest);
    assert_eq!(
        Vec::from_iter(scene.search("", "AB1").medicines.into_iter().map(|it| it.label)),
        ["Valsartan", "Lifted"]
    );
}

#[test]
fn a_typed_code_names_the_batches_that_a_slip_would_hide_and_a_serials_own_recall() {
    let mut scene = Scene::new();
    scene.put(&entry(SafetyScope::Range(lot("260610"), lot("260615")), false), SafetyStatus::Active);
    let lines = |scene: &mut Scene, compared| {
        let facts = Facts::decode(&scene.check(&pack(1, "26612"), None, Network::Honest).0.facts).unwrap();
        let replies = Replies { typed: true, compared, ..Replies::default() };
        assess(&facts, &replies, scene.now(), &*ENGLISH).unwrap().lines.concat()
    };
    assert!([false, true].iter().all(|compared| lines(&mut scene, *compared).contains("260610~260615")));
    scene.put(&entry(SafetyScope::Serial(Serial::new("S1").unwrap(), None), false), SafetyStatus::Active);
    assert!(lines(&mut scene, false).contains("Do not take this pack.A recall names the serial"));
}

#[test]
fn a_barcode_warns_of_a_batch_that_expired_early_until_its_printed_date() {
    let printed = Day::from_date(2035, 1, 31).unwrap();
    let mut scene = Scene::new();
    let mut shortened = SafetyEntry { released_expiry: Some(printed), ..entry(SafetyScope::Lot(lot("K15")), true) };
    shortened.key.measure = SafetyMeasure::Expiry(Day(1));
    scene.put(&shortened, SafetyStatus::Active);
    let (answer, _) = scene.check(&gtin(1), None, Network::Honest);
    assert!(answer.tone == Tone::Warn && answer.lines.concat().contains("Expired early: Batch"), "{answer:?}");
    scene.put(&SafetyEntry { released_expiry: Some(Day(1)), ..recall(1, "K15") }, SafetyStatus::Active);
    let (answer, _) = scene.check(&gtin(1), None, Network::Honest);
    assert!(answer.tone == Tone::Warn && !answer.lines.concat().contains("since expired"), "{answer:?}");
}

#[test]
fn a_saved_item_warns_of_a_report_that_came_and_went_while_it_was_away() {
    let mut scene = Scene::new();
    let scans = [format!("]d201{}10K15", gtin(1)), pack(1, "K15")];
    let saved = scans.each_ref().map(|scan| scene.check(scan, None, Network::Honest).0.facts);
    scene.put(&entry(SafetyScope::Lot(lot("K15")), true), SafetyStatus::Dismissed);
    for (scan, facts) in scans.iter().zip(saved) {
        let (answer, _) = scene.check(scan, Some(facts), Network::Honest);
        assert_eq!(answer.code, "answer.report-dismissed", "{scan}");
        let (fresh, _) = scene.check(scan, None, Network::Honest);
        assert_eq!(scene.check(scan, Some(fresh.facts), Network::Honest).0.tone, Tone::Unknown, "{scan}");
    }
}

#[test]
fn no_order_of_shortenings_and_recalls_calms_a_barcode_before_the_printed_date() {
    let printed = Day::from_date(2035, 1, 31).unwrap();
    for seed in 0..6 {
        let mut rng = Rng(seed);
        let mut scene = Scene::new();
        // Whether each batch is recalled, and whether its date has been shortened.
        let mut batches = [[false; 2]; 2];
        let (mut facts, mut is_warned) = (None, false);
        for step in 0..20 {
            let at = rng.below(2) as usize;
            let number = ["K15", "K16"][at];
            let [is_recalled, is_shortened] = &mut batches[at];
            let is_recall = rng.below(2) == 0;
            let is_active = if is_recall { &mut *is_recalled } else { &mut *is_shortened };
            *is_active = !*is_active;
            let status = |is_active| if is_active { SafetyStatus::Active } else { SafetyStatus::Lifted };
            if !is_recall {
                let mut shortened = entry(SafetyScope::Lot(lot(number)), true);
                shortened.key.measure = SafetyMeasure::Expiry(Day(1));
                scene.put(&SafetyEntry { released_expiry: Some(printed), ..shortened }, status(*is_shortened));
            }
            if is_recall || *is_recalled {
                let released_expiry = Some(if *is_shortened { Day(1) } else { printed });
                scene.put(&SafetyEntry { released_expiry, ..recall(1, number) }, status(*is_recalled));
            }
            let network = [Network::Honest, Network::Honest, Network::Offline][rng.below(3) as usize];
            if network == Network::Honest {
                is_warned = batches.as_flattened().contains(&true);
            }
            let (answer, _) = scene.check(&gtin(1), facts, network);
            assert_eq!(answer.tone == Tone::Warn, is_warned, "{seed} {step} {answer:?}");
            assert!(!answer.lines.concat().contains("since expired"), "{seed} {step} {answer:?}");
            facts = Some(answer.facts);
        }
    }
}
