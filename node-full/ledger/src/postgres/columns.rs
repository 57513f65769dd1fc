//! Maps index rows to the columns of `schema.sql`. Each row has its raw key and value, which nodes read, followed by
//! decoded columns for SQL reports.

use crate::index::{
    ItemRow, LedgerIndex, decoded, project, stock_row,
    tables::{self, CustodyStepRow},
};
use medproof_basics::{
    error::Result,
    identifiers::{product_text, state_name},
    keyring::to_hex,
};
use medproof_core::{
    encoding::{DecodeError, Message, Reader, WireFormat},
    event::{Event, EventKind},
    header::Height,
    identity::{Lot, ProductCode},
    info::{MemberInfo, ProductInfo},
    leaf::Leaf,
    log::LeafIndex,
    state::Path,
};
use medproof_rules::{ItemId, body::EventBody};
use medproof_store::StoreView;
use tokio_postgres::types::{ToSql, Type};

/// The index tables that are replicated. Nothing else is replicated, so patient data never reaches PostgreSQL.
pub(super) const TABLES: [&str; 10] = [
    tables::ITEM,
    tables::STEP,
    tables::INSIDE,
    tables::CONTENTS,
    tables::STOCK,
    tables::PRODUCT,
    tables::LOT,
    tables::MEMBER,
    tables::KIND,
    tables::TRADE,
];

/// One column value. Days and times are stored as numbers, because a member can sign an event with a day that
/// PostgreSQL's `date` type rejects. Such an event would otherwise block replication forever.
pub(super) enum ColumnValue {
    Number(Option<i64>),
    Text(Option<String>),
    Bytes(Option<Vec<u8>>),
}

impl ColumnValue {
    pub(super) fn typed(&self) -> (Type, &(dyn ToSql + Sync)) {
        match self {
            Self::Number(number) => (Type::INT8, number),
            Self::Text(text) => (Type::TEXT, text),
            Self::Bytes(bytes) => (Type::BYTEA, bytes),
        }
    }
}

/// Returns a row's shard number. In tables keyed by item path, this is the last byte of the path, so that all rows of a
/// pack share a shard. In other tables it is 0.
pub(super) fn shard(table: &str, key: &[u8]) -> i64 {
    let is_by_item = matches!(table, tables::ITEM | tables::STEP | tables::INSIDE | tables::CONTENTS);
    key.get(31).filter(|_| is_by_item).map_or(0, |byte| i64::from(*byte))
}

/// Returns the path of the ledger leaf that supplies some of the row's decoded columns, or `None` if the row needs no
/// leaf.
pub(super) fn leaf_path(view: &StoreView, table: &'static str, key: &[u8]) -> Result<Option<Path>> {
    let (paths, mut key) = (LedgerIndex::new(view).paths(), Reader::new(key));
    let mut path = || {
        Ok(match table {
            tables::ITEM => Some(Path::new(key.array()?)),
            tables::PRODUCT => Some(paths.product(&ProductCode::get(&mut key)?)),
            tables::LOT => Some(paths.lot(&ProductCode::get(&mut key)?, &Lot::get(&mut key)?)),
            _ => None,
        })
    };
    decoded(table, path())
}

/// Returns all columns of a row that is valid from block `since` onwards.
pub(super) fn cells(
    view: &StoreView,
    table: &'static str,
    since: Height,
    [key, value, leaf]: [&[u8]; 3],
) -> Result<Vec<ColumnValue>> {
    let mut cells = vec![
        number(shard(table, key)),
        number(since.0),
        ColumnValue::Number(None),
        ColumnValue::Bytes(Some(key.into())),
        ColumnValue::Bytes(Some(value.into())),
    ];
    cells.extend(match table {
        tables::ITEM => item(view, decoded(table, ItemRow::from_wire(value))?, leaf),
        tables::STOCK => {
            let row = stock_row(key, value)?;
            vec![
                text(&product_text(&row.product)),
                text(row.lot.as_str()),
                number(row.member.0),
                text(row.standing.name()),
                number(row.packs),
            ]
        }
        tables::KIND => event(view, key, value)?,
        tables::TRADE => trade(view, key)?,
        _ => decoded(table, decoded_columns(table, &mut Reader::new(key), value, leaf))?,
    });
    Ok(cells)
}

/// Replaces zero bytes, which PostgreSQL's `text` cannot hold.
pub(super) fn storable(text: &str) -> String {
    text.replace('\0', "\u{fffd}")
}

fn decoded_columns(
    table: &str,
    key: &mut Reader<'_>,
    value: &[u8],
    leaf: &[u8],
) -> std::result::Result<Vec<ColumnValue>, DecodeError> {
    Ok(match (table, Leaf::from_value(leaf).map(crate::index::as_ordinary)) {
        (tables::STEP, _) => {
            vec![number(key.take(32).and_then(|_| key.u32())?), number(CustodyStepRow::from_wire(value)?.index.0)]
        }
        (tables::MEMBER, _) => {
            let info = MemberInfo::from_wire(value)?;
            vec![number(key.u32()?), text(&info.name_zh), text(&info.name_en), text(&info.gln)]
        }
        (tables::PRODUCT, Ok(Leaf::Product(leaf))) => {
            let (code, info) = (product_text(&ProductCode::get(key)?), ProductInfo::from_wire(value)?);
            let texts = [code, info.name_zh, info.name_en, info.form, info.strength, info.pack_size, info.atc];
            texts.iter().map(|one| text(one)).chain([text(state_name(leaf.state)), number(leaf.issuer.0)]).collect()
        }
        (tables::LOT, Ok(Leaf::Lot(leaf))) => vec![
            text(&product_text(&ProductCode::get(key)?)),
            text(leaf.lot.as_str()),
            text(state_name(leaf.state)),
            number(leaf.expiry.0),
            number(leaf.released.0),
        ],
        _ => Vec::new(),
    })
}

fn item(view: &StoreView, row: ItemRow, leaf: &[u8]) -> Vec<ColumnValue> {
    let (product, code) = match &row.name {
        ItemId::Pack(pack) => (Some(product_text(&pack.product)), pack.serial.as_str().to_owned()),
        ItemId::Unit(unit) => (None, unit.sscc.digits()),
    };
    let (state, stock_status, parent, left) = match Leaf::from_value(leaf) {
        Ok(Leaf::Pack(pack)) => (
            Some(pack.state),
            Some(project::pack_stock_status(&pack)),
            project::pack_parent(&pack),
            Some(pack.quantity_left),
        ),
        Ok(Leaf::Unit(unit)) => {
            (Some(unit.state), Some(project::unit_stock_status(&unit)), project::unit_parent(&unit), None)
        }
        _ => (None, None, None, None),
    };
    vec![
        ColumnValue::Text(product),
        text(&code),
        ColumnValue::Text(row.lot.map(|lot| lot.as_str().into())),
        ColumnValue::Text(state.map(|state| state_name(state).into())),
        ColumnValue::Bytes(parent.map(|parent| LedgerIndex::new(view).paths().unit(parent).as_bytes().to_vec())),
        ColumnValue::Number(row.held.map(|held| held.member.0.into())),
        ColumnValue::Number(stock_status.map(|standing| standing as i64)),
        ColumnValue::Number(left.map(i64::from)),
    ]
}

fn event(view: &StoreView, key: &[u8], value: &[u8]) -> Result<Vec<ColumnValue>> {
    let mut key = Reader::new(key);
    let mut read = || Ok((EventKind(key.u16()?), key.u64()?, Reader::new(value).u32()?));
    let (kind, log_index, member) = decoded(tables::KIND, read())?;
    let header = view.height_of(LeafIndex(log_index))?.map(|height| view.header(height)).transpose()?.flatten();
    let (height, time) = header.map(|header| (header.height().0.cast_signed(), header.time().0.cast_signed())).unzip();
    let kind = medproof_rules::kind::find(kind).map_or("other", |kind| kind.name);
    Ok(vec![number(log_index), ColumnValue::Number(height), ColumnValue::Number(time), text(kind), number(member)])
}

fn trade(view: &StoreView, key: &[u8]) -> Result<Vec<ColumnValue>> {
    let mut key = Reader::new(key);
    let (trade, log_index) = (decoded(tables::TRADE, key.take(32))?, decoded(tables::TRADE, key.u64())?);
    // The event is not on the local disk if it is a shipment, return or receipt that was offloaded to the archive. It
    // need not be fetched, because the two columns taken from the event are null for those kinds anyway.
    let event = view.own_event(LeafIndex(log_index))?.and_then(|bytes| Event::from_bytes(&bytes).ok());
    let body = event.and_then(|event| EventBody::decode(event.head().kind, event.body()).ok());
    let step = body.as_ref().and_then(|body| project::trade_step(&body.act));
    let follows = step.and_then(|step| step.follows).map(|follows| to_hex(&follows.0));
    Ok(vec![
        text(&to_hex(trade)),
        number(log_index),
        ColumnValue::Text(follows),
        ColumnValue::Number(step.map(|step| step.counterparty.0.into())),
    ])
}

fn number(number: impl TryInto<i64>) -> ColumnValue {
    ColumnValue::Number(number.try_into().ok())
}

fn text(text: &str) -> ColumnValue {
    ColumnValue::Text(Some(storable(text)))
}
