//! Tests the files that are written in parts.

use calamine::{Data, Reader, Xlsx};
use medproof_lists::{CellValue, ListFileFormat, ListWriter, write};
use std::io::Cursor;

fn cells(workbook: Vec<u8>) -> Vec<Vec<Data>> {
    let sheet = Xlsx::new(Cursor::new(workbook)).unwrap().worksheet_range_at(0).unwrap().unwrap();
    sheet.rows().map(<[Data]>::to_vec).collect()
}

#[test]
fn a_workbook_keeps_any_text_in_any_column() {
    let texts =
        [" a & <b> ", "]]>\"'", "_x0041_", "_x药_", "tab\tline\r\nend", "\u{1d}\u{0}\u{ffff}", "=1+1", "007", "𠮷"];
    let row = Vec::from_iter(texts.iter().cycle().take(30).map(|it| it.to_string()));
    let headings = Vec::from_iter(row.iter().map(String::as_str));
    let file = write(ListFileFormat::Xlsx, &headings, &[row.iter().cloned().map(CellValue::Text).collect()]).unwrap();
    assert_eq!(cells(file), vec![Vec::from_iter(row.into_iter().map(Data::String)); 2]);
}

#[test]
fn the_parts_of_a_file_arrive_before_its_end_and_make_up_the_whole() {
    let row = |at: u64| {
        vec![CellValue::Text(format!("{:x}", at.wrapping_mul(0x9e37_79b9_7f4a_7c15))), CellValue::Number(0.5)]
    };
    let rows = Vec::from_iter((0..10_000).map(row));
    for format in [ListFileFormat::Csv, ListFileFormat::Xlsx] {
        let mut writer = ListWriter::new(format, &["Code", "Price"], &rows).unwrap();
        let start: Vec<u8> = rows.chunks(777).flat_map(|part| writer.add(part).unwrap()).collect();
        let end = writer.finish().unwrap();
        assert!(end.len() < start.len(), "{format:?}");
        let whole = write(format, &["Code", "Price"], &rows).unwrap();
        if format == ListFileFormat::Csv {
            assert!([start, end].concat() == whole);
        } else {
            let read = cells([start, end].concat());
            assert!(read.len() == 10_001 && read == cells(whole));
        }
    }
}
