//! Assertions that PostgreSQL and the S3 bucket hold the same data as a ledger.

use crate::{servers::postgres::PostgresServer, stock_balance, test_node::TestNode};
use medproof_basics::{clock::format_day, keyring::to_hex};
use medproof_core::{
    identity::{MemberId, ProductCode},
    leaf::{Leaf, StateCode},
    log::LeafIndex,
    state::Path,
};
use medproof_ledger::index::LedgerIndex;
use medproof_rules::{ItemId, kind};
use medproof_store::StoreView;
use std::fs;

/// Asserts that PostgreSQL holds each row of the ledger's index exactly once, and that the SQL views match the ledger.
/// Returns the row count.
pub(super) fn rows(postgres: &PostgresServer, view: &StoreView) -> usize {
    let mut count = 0;
    for table in ["item", "step", "inside", "contents", "stock", "product", "lot", "member", "kind", "trade"] {
        let rows = view.rows_under(table, &[]).unwrap();
        count += rows.len();
        let sql = format!("encode(key, 'hex'), encode(value, 'hex') FROM medproof_rows.{table}_now");
        assert_rows(postgres, &sql, rows.iter().map(|(key, value)| format!("{}|{}", to_hex(key), to_hex(value))));
    }
    packs(postgres, view);
    catalogue(postgres, &LedgerIndex::new(view));
    let event = |position| {
        let (event, height) = (
            LedgerIndex::new(view).event(LeafIndex(position)).unwrap().unwrap(),
            view.height_of(LeafIndex(position)).unwrap().unwrap(),
        );
        let (head, time) = (event.head(), view.header(height).unwrap().unwrap().time());
        format!("{position}|{}|{}|{}|{}", height.0, time.0, kind::find(head.kind).unwrap().name, head.member.0)
    };
    assert_rows(
        postgres,
        "event, height, round(extract(epoch FROM time) * 1000), kind, member FROM medproof.events",
        (0..view.log_size().0).map(event),
    );
    count
}

/// Asserts that the stock balance of `member` ends with the packs that PostgreSQL's views have on hand.
pub(super) async fn stock_balance(postgres: &PostgresServer, node: &TestNode, member: MemberId) {
    let rows = stock_balance::checked_rows(node, member, "from=2000-01-01").await;
    let packs = stock_balance::on_hand(&rows, true).into_iter();
    let sql = "product, lot, count(*) FROM medproof.packs WHERE standing = 'held' AND member =";
    let expected: Vec<_> = packs.map(|((product, lot), packs)| format!("{product}|{lot}|{packs}")).collect();
    assert!(!expected.is_empty());
    assert_rows(postgres, &format!("{sql} {} GROUP BY 1, 2", member.0), expected);
}

fn packs(postgres: &PostgresServer, view: &StoreView) {
    let (index, mut packs, mut steps) = (LedgerIndex::new(view), Vec::new(), Vec::new());
    for (path, value) in view.leaves_from(&Path::new([0; 32]), usize::MAX).unwrap() {
        let Ok(Leaf::Pack(leaf)) = Leaf::from_value(&value) else { continue };
        let (row, holder) = (index.item(&path).unwrap().unwrap(), index.pack_whereabouts(&path, &leaf).unwrap().member);
        let ItemId::Pack(pack) = row.name else { panic!() };
        let name = format!("{}|{}", code(&pack.product), pack.serial.as_str());
        packs.push(format!(
            "{name}|{}|{}|{}|{}",
            row.lot.unwrap().as_str(),
            state(leaf.state),
            leaf.quantity_left,
            holder.0
        ));
        steps.extend(
            index
                .custody(&path)
                .unwrap()
                .iter()
                .enumerate()
                .map(|(step, (event, _))| format!("{name}|{step}|{}", event.0)),
        );
    }
    assert_rows(postgres, "product, serial, lot, state, quantity_left, member FROM medproof.packs", packs);
    assert_rows(postgres, "* FROM medproof.steps WHERE product IS NOT NULL", steps);
    let stock = index.stock(None, None).unwrap().into_iter();
    let stock = stock.map(|row| {
        format!("{}|{}|{}|{}|{}", code(&row.product), row.lot.as_str(), row.member.0, row.standing.name(), row.packs)
    });
    assert_rows(postgres, "* FROM medproof.stock", stock.clone());
    assert_rows(postgres, "product, lot, member, standing, count(*) FROM medproof.packs GROUP BY 1, 2, 3, 4", stock);
}

fn catalogue(postgres: &PostgresServer, index: &LedgerIndex<'_>) {
    let (mut products, mut lots) = (Vec::new(), Vec::new());
    for (product, info) in index.products().unwrap() {
        let (leaf, name) = (index.product(&product).unwrap().unwrap().1, code(&product));
        products.push(format!("{name}|{}|{}|{}|{}", info.name_zh, info.name_en, state(leaf.state), leaf.issuer.0));
        for lot in index.lots(&product).unwrap() {
            lots.push(format!(
                "{name}|{}|{}|{}|{}",
                lot.lot.as_str(),
                state(lot.state),
                format_day(lot.expiry),
                format_day(lot.released)
            ));
        }
    }
    assert_rows(postgres, "product, name_zh, name_en, state, issuer FROM medproof.products", products);
    assert_rows(postgres, "* FROM medproof.lots", lots);
}

/// Asserts that the log tiles published in `archive` match the log in `view`. The log must have fewer than 65,536
/// entries.
pub(super) fn tiles(archive: &std::path::Path, view: &StoreView) {
    let (size, file) = (view.log_size().0, |name: String| fs::read(archive.join("log").join(&name)).expect(&name));
    assert_eq!(String::from_utf8(file("checkpoint".into())).unwrap().lines().nth(1), Some(&*size.to_string()));
    for (level, hashes) in [(0, size), (1, size / 256)] {
        for index in 0..hashes.div_ceil(256) {
            let width = (hashes - 256 * index).min(256) as u16;
            let position = if width == 256 { format!("{index:03}") } else { format!("{index:03}.p/{width}") };
            assert_eq!(Some(file(format!("tile/{level}/{position}"))), view.tile(level, index, width).unwrap());
            assert!(
                level > 0 || Some(file(format!("tile/entries/{position}"))) == view.entry_bundle(index, width).unwrap()
            );
        }
    }
}

fn assert_rows(postgres: &PostgresServer, sql: &str, expected: impl IntoIterator<Item = String>) {
    let (mut found, mut expected) = (postgres.rows(&format!("SELECT {sql}")), Vec::from_iter(expected));
    found.sort();
    expected.sort();
    let first = found.iter().zip(&expected).find(|(found, expected)| found != expected);
    assert_eq!((first, found.len()), (None, expected.len()), "{sql}");
}

fn code(product: &ProductCode) -> String {
    format!("{}:{}", product.scheme() as u8, product.code())
}

fn state(code: StateCode) -> &'static str {
    code.known().unwrap().name()
}
