//! Merged quantities and dates with a time, in each workbook format.

use crate::formats::{ods, record, xls};
use medproof_lists::{ParsedList, read, written_day};
use rust_xlsxwriter::{Format, Workbook};

/// The last second of 31 December 2031, as Excel stores it.
const EXPIRY: f64 = 48_213.0 + 86_399.0 / 86_400.0;

/// The cells of a sheet. The first column is merged over the second and third row, and `DATE` stands for [`EXPIRY`].
type Rows<'a> = [[&'a str; 5]; 4];

fn cells(rows: Rows<'_>) -> impl Iterator<Item = (u8, u8, &str)> {
    rows.into_iter().zip(0..).flat_map(|(cells, row)| cells.into_iter().zip(0..).map(move |(text, at)| (row, at, text)))
}

fn as_xlsx(rows: Rows<'_>) -> Vec<u8> {
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet().merge_range(1, 0, 2, 0, "", &Format::new()).unwrap();
    for (row, column, text) in cells(rows) {
        match text {
            "DATE" => {
                sheet.write_with_format(row.into(), column.into(), EXPIRY, &Format::new().set_num_format_index(22))
            }
            text => sheet.write(row.into(), column.into(), text),
        }
        .unwrap();
    }
    workbook.save_to_buffer().unwrap()
}

fn as_xls(rows: Rows<'_>) -> Vec<u8> {
    let records = cells(rows).flat_map(|(row, column, text)| match text {
        "DATE" => record(0x203, &[&[row, 0, column, 0, 0, 0], &EXPIRY.to_le_bytes()]),
        text => record(0x204, &[&[row, 0, column, 0, 0, 0, text.len() as u8, 0, 0], text.as_bytes()]),
    });
    let merged = record(0xe5, &[&[1, 0, 1, 0, 2, 0, 0, 0, 0, 0]]);
    xls(&record(0xe0, &[&[0, 0, 22, 0]]), &Vec::from_iter(records.chain(merged)))
}

fn as_ods(rows: Rows<'_>) -> Vec<u8> {
    let cell = |text| match text {
        "DATE" => "<table-cell office:date-value='2031-12-31T23:59:59'/>".to_owned(),
        "100" => "<table-cell table:number-rows-spanned='2'><p>100</p></table-cell>".to_owned(),
        text => format!("<table-cell><p>{text}</p></table-cell>"),
    };
    let rows = rows.map(|row| format!("<table-row>{}</table-row>", row.map(cell).concat()));
    ods(format!("<table>{}</table>", rows.concat()).as_bytes())
}

/// Reads a sheet in which 100 packs are merged over a row of lot B1 in the store and a row with these values.
fn lists(lot: &str, location: &str) -> [ParsedList; 3] {
    let row = |quantity, lot, location| [quantity, "09504000059101", lot, "DATE", location];
    let headings = ["Quantity", "GTIN", "Batch", "Expiry", "Location"];
    let rows = [headings, row("100", "B1", "Store"), row("", lot, location), row("7", "B1", "Store")];
    [as_xlsx(rows), as_xls(rows), as_ods(rows)].map(|file| read(&file, &Default::default()).unwrap())
}

#[test]
fn a_merged_quantity_counts_once_and_a_time_is_ignored() {
    for list in lists("B1", "Store") {
        assert_eq!(list.faults, []);
        assert_eq!([list.stock[0].quantity, list.quantities[&0]], [107; 2]);
        assert_eq!(written_day(list.lots[0].expiry.unwrap()), "2031-12-31");
    }
}

#[test]
fn a_quantity_merged_over_different_stock_is_refused() {
    for list in [lists("B2", "Store"), lists("B1", "Ward 3")].concat() {
        let faults = Vec::from_iter(list.faults.iter().map(|fault| (fault.row().unwrap(), fault.code().as_str())));
        assert_eq!(faults, [(2, "list.quantity-merged"), (3, "list.quantity-merged")]);
        assert_eq!(list.quantities[&0], 7);
    }
}

#[test]
fn a_scan_time_without_a_heading_is_not_an_expiry_date() {
    let list = read(b"(01)09504000059101(10)L1(21)A1;2031-03-04 10:15:00\n", &Default::default());
    assert!(!list.is_ok_and(|list| list.lots[0].expiry.is_some()));
}

#[test]
fn tablets_in_a_number_format_are_not_packs() {
    for (format, lines) in [("0\"盒\"", 1), ("0\"粒\"", 0), ("0 \"tablets\"", 0)] {
        let mut workbook = Workbook::new();
        let sheet = workbook.add_worksheet().write_row(0, 0, ["GTIN", "Batch", "Expiry", "Quantity"]).unwrap();
        sheet.write_row(1, 0, ["09504000059101", "B1", "2031-12-31"]).unwrap();
        sheet.write_with_format(1, 3, 48, &Format::new().set_num_format(format)).unwrap();
        let list = read(&workbook.save_to_buffer().unwrap(), &Default::default()).unwrap();
        assert_eq!((list.stock.len(), list.refused_rows), (lines, 1 - lines), "{format}");
    }
}

#[test]
fn hidden_and_struck_through_rows_are_refused() {
    let rows = ["GTIN", "09504000059101", "09504000059118", "09504000059149"];
    let mut workbook = Workbook::new();
    let sheet = workbook.add_worksheet().write_column(0, 0, rows).unwrap().set_row_hidden(1).unwrap();
    sheet.set_cell_format(2, 0, &Format::new().set_font_strikethrough()).unwrap();
    let styles = [0, 1].map(|it| [record(0x31, &[&[0, 0, 8 * it, 0]]), record(0xe0, &[&[it, 0, 0, 0]])].concat());
    let labels = (0..).zip(rows).flat_map(|(row, text)| {
        record(0x204, &[&[row, 0, 0, 0, u8::from(row == 2), 0, text.len() as u8, 0, 0], text.as_bytes()])
    });
    let old = xls(&styles.concat(), &Vec::from_iter(labels.chain(record(0x208, &[&[1], &[0; 11], &[0x20, 0, 0, 0]]))));
    let marks = [("visible", ""), ("filter", ""), ("visible", "s"), ("visible", "")];
    let open = rows.iter().zip(marks).map(|(text, (visibility, style))| {
        let cell =
            format!("<table-cell table:style-name='{style}' office:value-type='string'><p>{text}</p></table-cell>");
        format!("<table-row table:visibility='{visibility}'>{cell}</table-row>")
    });
    let style = "<style style:name='s'><text-properties style:text-line-through-style='solid'/></style>";
    for file in [
        workbook.save_to_buffer().unwrap(),
        old,
        ods(format!("{style}<table>{}</table>", String::from_iter(open)).as_bytes()),
    ] {
        let list = read(&file, &Default::default()).unwrap();
        assert_eq!(
            Vec::from_iter(list.faults.iter().map(|it| (it.code().as_str(), it.row().unwrap()))),
            [2, 3].map(|row| ("list.hidden-row", row))
        );
    }
}

#[test]
fn two_batches_an_unclear_unit_and_an_unclear_price_are_not_guessed() {
    let list = |heading, lot, cell| {
        read(format!("GTIN\tLot\tQty\t{heading}\n09504000059101\t{lot}\t9\t{cell}\n").as_bytes(), &Default::default())
    };
    for (lot, refused) in [("240101/240102", 1), ("A2401,B24015", 1), ("2401/3", 0), ("AB12/2024", 0)] {
        assert_eq!(list("Cost", lot, "1").unwrap().refused_rows, refused, "{lot}");
    }
    assert_eq!(list("最小单位", "A1", "袋").unwrap_err().value("column"), Some("最小单位"));
    for (text, amount) in [
        ("¥1,200.50", Some(12_005_000)),
        ("１２。５", Some(125_000)),
        ("1,5", Some(15_000)),
        ("1,200", None),
        ("-3", None),
    ] {
        let list = list("进价", "A1", text).unwrap();
        assert_eq!(list.terms.costs.get(&0).map(|it| it[0].amount), amount, "{text}");
        assert_eq!(list.notes.iter().any(|it| it.code().as_str() == "list.note.price"), amount.is_none());
    }
}
