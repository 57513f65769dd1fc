//! Tests that shuffled, duplicated and renamed columns, and decoys beside them, never change what is imported.

use crate::{
    columns::mapping,
    spellings::{ExpectedPack, HEADINGS, NAMES, date, pick, table},
};
use medproof_core::scan::write::with_check_digit;
use medproof_lists::{ColumnMapping, ListReadOptions, MappedList, ParsedList, product_text, read_mapped};
use medproof_tests::{report, rng::Rng};

const FIELDS: [&str; 5] = ["gtin", "name", "lot", "expiry", "serial"];

/// Headings that are right for each field, but vague or unknown.
const OTHER_HEADINGS: [[&str; 4]; 5] = [
    ["Code", "Item code", "药品编码", "Referência"],
    ["Product", "Item", "Description", "Nome"],
    ["批次", "Charge", "Partida", "Our ref"],
    ["有效期", "Valid to", "Validade", "Until"],
    ["S/N", "串号", "Série", "Unit ID"],
];

/// Columns that real lists have, under headings that suggest a field: the headings, and the value in a row.
type Decoy = (&'static [&'static str], fn(usize) -> String);
const DECOYS: [Decoy; 11] = [
    (&["S/N", "Serial No", "SN", "序号", "批次"], |row| (row + 1).to_string()),
    (&["Item", "Product", "Code", "Item code", "Article", "Name"], |row| format!("44100277{row:02}")),
    (&["Code", "Product", "药品编码", "Item"], |row| format!("MED-{row:04}")),
    (&["药品编码", "条形码"], |row| with_check_digit(&format!("86999999{row:05}")).unwrap()),
    (&["有效期", "Expiry"], |_| "24个月".into()),
    (&["Mfg date", "Received", "生产日期", "Lot"], |row| format!("2024-03-{:02}", row + 1)),
    (&["Description", "Remarks"], |_| "Keep in a cool place".into()),
    (&["Dosage", "Dose"], |_| "1 three times daily".into()),
    (&["Name (supplier)", "Supplier"], |_| "North Trading".into()),
    (&["Serial", "Lot", "GTIN", "Name"], |_| "N/A".into()),
    (&["Price", "Amount"], |row| format!("{}.50", row + 3)),
];

struct Column {
    heading: &'static str,
    /// The index of the field that the column really holds.
    field: Option<usize>,
    cells: Vec<String>,
}

fn cells(pack: &ExpectedPack) -> [String; 5] {
    [pack.gtin.clone(), pack.name.clone(), pack.lot.clone(), date(pack.expiry, 0), pack.serial.clone()]
}

fn columns(rng: &mut Rng, rows: &[[String; 5]]) -> Vec<Column> {
    let mut fields: Vec<usize> = (0..5).collect();
    fields.extend((0..rng.below(3)).map(|_| rng.below(5) as usize));
    let mut columns = Vec::new();
    for field in fields {
        let heading = if rng.below(4) == 0 { pick(rng, &OTHER_HEADINGS[field]) } else { pick(rng, &HEADINGS)[field] };
        columns.push(Column {
            heading,
            field: Some(field),
            cells: rows.iter().map(|row| row[field].clone()).collect(),
        });
    }
    for _ in 0..rng.below(4) {
        let (headings, value) = pick(rng, &DECOYS);
        columns.push(Column { heading: pick(rng, headings), field: None, cells: (0..rows.len()).map(value).collect() });
    }
    for index in (1..columns.len()).rev() {
        columns.swap(index, rng.below(index as u64 + 1) as usize);
    }
    columns
}

fn text(columns: &[Column], has_headings: bool) -> String {
    let headings = columns.iter().map(|column| column.heading).collect::<Vec<_>>().join(";");
    let row = |row: usize| columns.iter().map(|column| &*column.cells[row]).collect::<Vec<_>>().join(";");
    has_headings
        .then_some(headings)
        .into_iter()
        .chain((0..columns[0].cells.len()).map(row))
        .collect::<Vec<_>>()
        .join("\n")
}

fn read(text: &str, mapping: &ColumnMapping) -> MappedList {
    read_mapped(text.as_bytes(), &ListReadOptions::default(), mapping).unwrap_or_else(|error| panic!("{text}\n{error}"))
}

/// Asserts that every value in `list` is the one in its row. Returns true if none is missing.
fn check(list: &ParsedList, rows: &[[String; 5]], first_row: u32, text: &str) -> bool {
    let row = |number: u32| &rows[(number - first_row) as usize];
    let mut is_whole = list.packs.len() == rows.len();
    for product in &list.products {
        let [gtin, name, ..] = row(product.row);
        assert_eq!(&product_text(&product.code), gtin, "{text}");
        is_whole &= product.info.is_some();
        let is_right = |info: &medproof_core::info::ProductInfo| {
            [&info.name_zh, &info.name_en] == [name; 2] && info.strength.is_empty() && info.holder.is_empty()
        };
        assert!(product.info.iter().all(is_right), "{text}\n{:?}", product.info);
    }
    for lot in &list.lots {
        let [_, _, number, expiry, _] = row(lot.row);
        assert!(lot.lot.as_str() == number && lot.expiry.iter().all(|day| date(*day, 0) == *expiry), "{text}");
        is_whole &= lot.expiry.is_some();
    }
    for pack in &list.packs {
        assert_eq!(pack.serial.as_str(), row(pack.row)[4], "{text}");
        is_whole &= pack.lot.is_some();
    }
    assert!(list.quantities.is_empty(), "{text}");
    is_whole
}

#[test]
fn a_list_is_read_right_or_raises_a_question_and_is_right_once_answered() {
    let (mut rng, [mut right, mut named, mut asked]) = (Rng(39), [0; 3]);
    for _ in 0..2_000 {
        let rows: Vec<[String; 5]> = table(&mut rng, &NAMES[..5]).iter().map(cells).collect();
        let (columns, has_headings) = (columns(&mut rng, &rows), rng.below(10) > 0);
        let (text, first_row) = (text(&columns, has_headings), 1 + u32::from(has_headings));
        match read(&text, &mapping(&[])).list {
            Ok(list) if check(&list, &rows, first_row, &text) => right += 1,
            Ok(list) => {
                // Whatever is missing must be in a column that the notes name.
                let notes: Vec<&str> = list.notes.iter().filter_map(|note| note.value("found")).collect();
                let is_named = |column: &Column| notes.iter().any(|names| names.contains(column.heading));
                assert!(columns.iter().any(|column| column.field.is_some() && is_named(column)), "{text}");
                named += 1;
            }
            Err(_) => asked += 1,
        }
        let choice =
            |(column, number): (&Column, usize)| format!("{}={number}", column.field.map_or("ignore", |at| FIELDS[at]));
        let mut choices: Vec<String> = columns.iter().zip(1..).map(|(_, number)| format!("ignore={number}")).collect();
        choices.extend(columns.iter().zip(1..).map(choice));
        let answered = read(&text, &mapping(&choices.iter().map(String::as_str).collect::<Vec<_>>())).list;
        assert!(check(&answered.unwrap_or_else(|error| panic!("{text}\n{error}")), &rows, first_row, &text), "{text}");
    }
    println!("right {right}, with an unused column named {named}, questions {asked}");
    assert!(right > 700 && named > 0 && asked > 0, "{right} {named} {asked}");
    report::ran("lists with shuffled columns", right + named + asked);
}
