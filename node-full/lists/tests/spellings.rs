//! Tests that a table saved in any common text format is either parsed identically or rejected.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use encoding_rs::{GB18030, WINDOWS_1252};
use medproof_core::{identity::Day, scan::write::with_check_digit};
use medproof_lists::{CellValue, ListFileFormat, ListReadOptions, ParsedList, product_text, read, write, written_day};
use medproof_tests::rng::Rng;

/// The expected values of a pack, with its medicine's name.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ExpectedPack {
    pub(crate) gtin: String,
    pub(crate) name: String,
    pub(crate) lot: String,
    pub(crate) expiry: Day,
    pub(crate) serial: String,
}

const ENCODINGS: [&str; 8] =
    ["UTF-8", "UTF-8 marked", "UTF-16LE marked", "UTF-16BE marked", "UTF-16LE", "UTF-16BE", "GB18030", "Windows-1252"];

/// The settings used to save a table as text.
#[derive(Clone, Copy, Debug)]
#[allow(dead_code, reason = "printed when a test fails")]
struct TextLayout {
    encoding: &'static str,
    separator: char,
    line_end: &'static str,
    headings: usize,
    date: usize,
    gtin: usize,
    column_rotation: usize,
    is_quoted: bool,
    titles: usize,
    has_gaps: bool,
}

pub(crate) const NAMES: [&str; 6] =
    ["Metformin", "Paracétamol", "Präparat ½", "阿莫西林胶囊", "盐酸二甲双胍片", "=SUM(A1)"];
pub(crate) const HEADINGS: [[&str; 5]; 5] = [
    ["GTIN", "Name", "Lot", "Expiry", "Serial"],
    ["商品条码", "药品名称", "批号", "有效期至", "序列号"],
    ["ean code", "DRUG NAME", "Batch No.", "EXP. DATE", "serial number"],
    ["产品条码 (GTIN)", "通用名称", "生产批号", "失效日期", "产品序列号"],
    ["Barcode", "Description", "BATCH/LOT", "Use by", "S/N"],
];
const TITLES: [&str; 3] = ["Packs of the maker", "Printed on 3 May", ""];

pub(crate) fn pick<T: Copy>(rng: &mut Rng, from: &[T]) -> T {
    from[rng.below(from.len() as u64) as usize]
}

pub(crate) fn table(rng: &mut Rng, names: &[&str]) -> Vec<ExpectedPack> {
    let products: Vec<(String, String)> = (0..3)
        .map(|_| {
            let digits = format!("{:013}", 9_504_000_000_000_u64 / 10 + rng.below(9_999_999));
            (with_check_digit(&digits).expect("13 digits"), pick(rng, names).to_owned())
        })
        .collect();
    (0..1 + rng.below(12))
        .map(|row| {
            let (gtin, name) = products[rng.below(3) as usize].clone();
            let lot = rng.below(4);
            let expiry = Day(22_000 + (lot as u32 * 97 + gtin.as_bytes()[12] as u32 * 31));
            ExpectedPack {
                gtin,
                name,
                lot: format!("L-0{lot}"),
                expiry,
                serial: format!("{}{row:02}", &rng.serial()[..9]),
            }
        })
        .collect()
}

pub(crate) fn date(day: Day, spelling: usize) -> String {
    let iso = written_day(day);
    let (year, month, of_month) = (&iso[..4], &iso[5..7], &iso[8..]);
    let name = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
    let name = name[month.parse::<usize>().expect("a month") - 1];
    let short = |digits: &str| digits.trim_start_matches('0').to_owned();
    match spelling {
        0 => iso.clone(),
        1 => format!("{of_month}.{month}.{year}"),
        2 => format!("{year}年{}月{}日", short(month), short(of_month)),
        3 => format!("{of_month}-{name}-{}", &year[2..]),
        4 => iso.replace('-', ""),
        5 => (day.0 + 25_569).to_string(),
        6 => format!("{year}/{}/{} 0:00", short(month), short(of_month)),
        7 => format!("{iso}T00:00:00.000Z"),
        // These formats can be ambiguous.
        8 => format!("{of_month}/{month}/{year}"),
        _ => format!("{}/{}/{}", short(month), short(of_month), &year[2..]),
    }
}

fn text(packs: &[ExpectedPack], layout: TextLayout) -> String {
    let headings = HEADINGS[layout.headings].map(String::from);
    let rows = packs.iter().map(|pack| {
        let gtin = match layout.gtin {
            0 => pack.gtin.clone(),
            1 => pack.gtin.trim_start_matches('0').to_owned(),
            2 => format!("{}.0", pack.gtin.trim_start_matches('0')),
            _ => format!("=\"{}\"", pack.gtin),
        };
        [gtin, pack.name.clone(), pack.lot.clone(), date(pack.expiry, layout.date), pack.serial.clone()]
    });
    let mut lines: Vec<String> = TITLES[..layout.titles].iter().map(|title| (*title).to_owned()).collect();
    for (mut cells, number) in std::iter::once(headings).chain(rows).zip(0..) {
        cells.rotate_left(layout.column_rotation);
        let quoted = |cell: &String| {
            let needs = layout.is_quoted || cell.contains([layout.separator, '"']);
            if needs { format!("\"{}\"", cell.replace('"', "\"\"")) } else { cell.clone() }
        };
        lines.push(cells.iter().map(quoted).collect::<Vec<_>>().join(&layout.separator.to_string()));
        if layout.has_gaps && number % 3 == 1 {
            lines.push(layout.separator.to_string().repeat(4));
        }
    }
    lines.join(layout.line_end)
}

fn encoded(text: &str, encoding: usize) -> Vec<u8> {
    let utf16 = |bytes: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(bytes).collect::<Vec<u8>>();
    match encoding {
        0 => text.as_bytes().to_vec(),
        1 => [b"\xef\xbb\xbf", text.as_bytes()].concat(),
        2 => [vec![0xff, 0xfe], utf16(u16::to_le_bytes)].concat(),
        3 => [vec![0xfe, 0xff], utf16(u16::to_be_bytes)].concat(),
        4 => utf16(u16::to_le_bytes),
        5 => utf16(u16::to_be_bytes),
        6 => GB18030.encode(text).0.into_owned(),
        _ => WINDOWS_1252.encode(text).0.into_owned(),
    }
}

pub(crate) fn parsed_packs(list: &ParsedList) -> Vec<ExpectedPack> {
    let pack = |pack: &medproof_lists::ListedPack| {
        let (product, lot) = (&list.products[pack.product], &list.lots[pack.lot.expect("a lot")]);
        let info = product.info.as_ref().expect("a name");
        ExpectedPack {
            gtin: product_text(&product.code),
            name: info.name_zh.clone(),
            lot: lot.lot.as_str().into(),
            expiry: lot.expiry.expect("a day"),
            serial: pack.serial.as_str().into(),
        }
    };
    list.packs.iter().map(pack).collect()
}

/// Asserts that a file parses to `packs` or is rejected for an ambiguous date. Returns true if it parsed.
fn check(bytes: &[u8], packs: &[ExpectedPack], layout: &dyn std::fmt::Debug) -> bool {
    // A product takes its name from its first row.
    let name = |gtin: &str| packs.iter().find(|pack| pack.gtin == gtin).expect("a pack").name.clone();
    let packs: Vec<ExpectedPack> =
        packs.iter().map(|pack| ExpectedPack { name: name(&pack.gtin), ..pack.clone() }).collect();
    match read(bytes, &ListReadOptions::default()) {
        Ok(list) => {
            assert_eq!(list.faults, [], "{layout:?}");
            assert_eq!(parsed_packs(&list), packs, "{layout:?}");
            true
        }
        Err(error) => {
            assert_eq!(error.code().as_str(), "list.dates", "{layout:?}: {error}");
            assert!(error.row().is_some() && error.value("first") != error.value("second"), "{error}");
            false
        }
    }
}

#[test]
fn text_is_read_the_same_however_it_was_saved() {
    let mut rng = Rng(16);
    let mut read = 0;
    for _ in 0..1_000 {
        let encoding = rng.below(8) as usize;
        // Windows-1252 cannot encode Chinese.
        let is_western = encoding == 7;
        let (names, headings) =
            if is_western { (&NAMES[..3], [0, 2, 4].as_slice()) } else { (&NAMES[..], [0, 1, 2, 3, 4].as_slice()) };
        let layout = TextLayout {
            encoding: ENCODINGS[encoding],
            separator: pick(&mut rng, &[',', ';', '\t', '|']),
            line_end: pick(&mut rng, &["\r\n", "\n", "\r"]),
            headings: pick(&mut rng, headings),
            date: pick(&mut rng, &[0, 1, 2, 3, 4, 5, 6, 7, 8, 9].as_slice()[if is_western { 3 } else { 0 }..]),
            gtin: rng.below(4) as usize,
            column_rotation: rng.below(5) as usize,
            is_quoted: rng.below(2) == 0,
            titles: rng.below(4) as usize,
            has_gaps: rng.below(2) == 0,
        };
        let packs = table(&mut rng, names);
        read += usize::from(check(&encoded(&text(&packs, layout), encoding), &packs, &layout));
    }
    assert!(read > 750, "{read} of 1,000 were read");
}

#[test]
fn exported_lists_round_trip() {
    let mut rng = Rng(17);
    for round in 0..200 {
        let packs = table(&mut rng, &NAMES);
        let headings = HEADINGS[round % HEADINGS.len()];
        let row = |pack: &ExpectedPack| {
            let text = [&pack.gtin, &pack.name, &pack.lot].map(|text| CellValue::Text(text.clone()));
            text.into_iter().chain([CellValue::Day(pack.expiry), CellValue::Text(pack.serial.clone())]).collect()
        };
        let rows: Vec<Vec<CellValue>> = packs.iter().map(row).collect();
        for format in [ListFileFormat::Csv, ListFileFormat::Xlsx] {
            let bytes = write(format, &headings, &rows).expect("written");
            assert!(check(&bytes, &packs, &format));
            // No cell may start like a formula.
            let text = String::from_utf8_lossy(&bytes);
            assert!(
                format == ListFileFormat::Xlsx
                    || text.lines().flat_map(|line| line.split(',')).all(|cell| !cell.starts_with('='))
            );
        }
    }
}
