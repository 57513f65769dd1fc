//! Tests packing-line files and tables with packing levels.

use medproof_lists::{ListError, ListReadOptions, ParsedList, printed_code, product_text, read, written_day};
use medproof_tests::rng::Rng;

const PACKS: [&str; 3] = ["89990010000000011234", "89990010000000021234", "89990010000000031234"];
const BUNDLE: &str = "89990020000000011234";
const CASE: &str = "89990030000000011234";

fn code(code: &str, level: u8, parent: &str) -> String {
    format!("<Code curCode=\"{code}\" packLayer=\"{level}\" parentCode=\"{parent}\" flag=\"0\"/>\n")
}

fn batch(lot: &str, codes: &[String]) -> String {
    format!("<Batch batchNo=\"{lot}\" validateDate=\"2035-02-28\" workshop=\"一车间\">\n{}</Batch>", codes.concat())
}

fn document(batches: &str) -> String {
    format!(
        "<?xml version=\"1.0\"?><Document><Events version=\"3.0\"><Event name=\"RelationCreate\">\
         <Relation productCode=\"1000001\" cascade=\"1:1:2\">\n{batches}</Relation></Event></Events></Document>"
    )
}

/// A case with a bundle of two packs, and a loose pack. The parents come after their contents.
fn sample() -> String {
    let packs = [code(PACKS[0], 1, BUNDLE), code(PACKS[1], 1, BUNDLE), code(PACKS[2], 1, "")];
    document(&batch("L1", &[packs.concat(), code(CASE, 3, ""), code(BUNDLE, 2, CASE)]))
}

fn parse(text: impl AsRef<[u8]>) -> Result<ParsedList, ListError> {
    read(text.as_ref(), &ListReadOptions::default())
}

/// Formats each case as its code, followed by its contents.
fn cases(list: &ParsedList) -> Vec<Vec<String>> {
    let codes = list.cases.iter().map(|case| [&case.code].into_iter().chain(&case.packs).chain(&case.cases));
    codes.map(|codes| codes.map(printed_code).collect()).collect()
}

fn notes(list: &ParsedList) -> Vec<&str> {
    list.notes.iter().map(|note| note.code().as_str()).collect()
}

#[test]
fn a_relation_file_gives_lots_packs_and_cases() {
    let text = sample();
    let utf16: Vec<u8> = format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    let other_spelling = text.replace("Event name", "Event Name").replace("02-28", "02-28 00:00:00").replace('"', "'");
    for bytes in [text.as_bytes(), &encoding_rs::GB18030.encode(&text).0, &utf16, other_spelling.as_bytes()] {
        let list = parse(bytes).unwrap();
        assert_eq!(list.products.iter().map(|product| product_text(&product.code)).collect::<Vec<_>>(), ["3:8999001"]);
        assert_eq!((list.lots[0].lot.as_str(), written_day(list.lots[0].expiry.unwrap())), ("L1", "2035-02-28".into()));
        assert_eq!(list.packs.iter().map(|pack| pack.row).collect::<Vec<_>>(), [3, 4, 5]);
        assert_eq!(cases(&list), [vec![BUNDLE, PACKS[0], PACKS[1]], vec![CASE, BUNDLE]]);
        assert_eq!(notes(&list), [""; 0]);
    }
}

#[test]
fn a_case_may_hold_two_lots() {
    let lot = |lot, pack| batch(lot, &[code(CASE, 2, ""), code(pack, 1, CASE)]);
    let list = parse(document(&(lot("L1", PACKS[0]) + &lot("L2", PACKS[1])))).unwrap();
    assert_eq!(list.packs.iter().map(|pack| pack.lot).collect::<Vec<_>>(), [Some(0), Some(1)]);
    assert_eq!(cases(&list), [[CASE, PACKS[0], PACKS[1]]]);
}

#[test]
fn a_faulty_relation_file_is_refused_with_its_cause_and_line() {
    let (text, pack) = (sample(), [code(PACKS[0], 1, "")]);
    let gs1 = [code("(01)09504000059101(10)L2(21)A1", 1, "")];
    let two_dates = batch("L1", &pack) + &batch("L1", &[code(PACKS[1], 1, "")]).replace("02-28", "03-31");
    for (text, expected, line) in [
        (text.replace("RelationCreate", "RelationDelete"), "relation-event", Some(1)),
        (text.replace("</Document>", ""), "relation-xml", Some(8)),
        (text.replace("<Document>", "<!DOCTYPE a><Document>"), "relation-xml", Some(1)),
        (text.replace("flag=", "PackLayer="), "relation-xml", Some(3)),
        (text.replace("batchNo", "batch"), "relation-missing", Some(2)),
        (text.replace(" packLayer=\"3\"", ""), "relation-missing", Some(6)),
        (document(&(batch("L1", &[]) + &pack[0])), "relation-missing", Some(3)),
        (text.replace("02-28", "02-30"), "date", Some(2)),
        (text.replace("packLayer=\"3\"", "packLayer=\"0\""), "pack-level", Some(6)),
        (text.replace(PACKS[1], "8999001000000002123"), "scan", Some(4)),
        (text.replace(&code(BUNDLE, 2, CASE), ""), "case-parent", Some(3)),
        (text.replace(&code(CASE, 3, ""), &code(CASE, 3, BUNDLE)), "case-parent", Some(6)),
        (text.replace(PACKS[2], PACKS[0]), "case-twice", Some(5)),
        (document(&(batch("L1", &pack) + &batch("L2", &pack))), "serial-twice", Some(5)),
        (document(&two_dates), "expiry-differs", Some(5)),
        (document(&batch("L1", &gs1)), "differs", Some(3)),
        (document(&batch("L1", &[code(CASE, 2, "")])), "relation-empty", None),
    ] {
        let error = parse(&text).expect_err(&text);
        assert_eq!((error.code().as_str(), error.row()), (format!("list.{expected}").as_str(), line), "{text}");
    }
}

#[test]
fn a_mutated_relation_file_never_makes_a_case_a_pack() {
    let (sample, mut rng, mut read) = (sample().into_bytes(), Rng(39), 0);
    for _ in 0..5_000 {
        let mut bytes = sample.clone();
        let at = rng.below(bytes.len() as u64) as usize;
        match rng.below(3) {
            0 => bytes[at] = sample[rng.below(sample.len() as u64) as usize],
            1 => drop(bytes.remove(at)),
            _ => bytes.truncate(at),
        }
        let Ok(list) = parse(&bytes) else { continue };
        read += list.packs.len();
        assert!(list.packs.len() <= 3, "{}", String::from_utf8_lossy(&bytes));
    }
    assert!(read > 1_000, "{read}");
}

#[test]
fn a_case_row_in_a_table_is_never_a_medicine_or_pack() {
    for (heading, pack, case) in
        [("包装级别", "1", "2"), ("包装层级", "小盒", "大箱"), ("Packaging level", "Each", "Case")]
    {
        let row = |code: &str, level: &str| format!("示例胶囊,L1,2035-02-28,{code},{level}\n");
        let rows = [row(PACKS[0], pack), row(PACKS[1], pack), row(BUNDLE, case)].concat();
        let list = parse(format!("药品名称,批号,有效期至,追溯码,{heading}\n{rows}")).unwrap();
        assert_eq!((list.products.len(), list.packs.len(), list.cases.len()), (1, 2, 0), "{heading}");
        assert_eq!(notes(&list), ["list.note.cases"]);
    }
    let list = parse("GTIN,Lot,Serial,Pack level\n09504000059101,L1,A1,1\n59504000001518,L1,C1,2\n").unwrap();
    assert_eq!((list.packs.len(), notes(&list)), (1, vec!["list.note.case-rows"]));
    let error = parse(format!("追溯码,批号,包装级别\n{CASE},L1,甲\n")).unwrap_err();
    assert_eq!((error.code().as_str(), error.row()), ("list.pack-level", Some(2)));
}

#[test]
fn a_parent_column_puts_packs_into_cases() {
    let [one, other, _] = PACKS;
    let text =
        format!("上级码,追溯码,批号,包装级别\n{CASE},{BUNDLE},L1,2\n{BUNDLE},{one},L1,1\n{BUNDLE},{other},L1,1\n");
    assert_eq!(cases(&parse(text).unwrap()), [vec![BUNDLE, one, other], vec![CASE, BUNDLE]]);
    let loose = parse(format!("追溯码,批号,箱码\n{one},L1,'{BUNDLE}\n{other},L1,-\n")).unwrap();
    assert_eq!(cases(&loose), [[BUNDLE, one]]);
    let own_numbers = parse(format!("追溯码,批号,箱码\n{one},L1,7\n")).unwrap();
    assert_eq!((own_numbers.packs.len(), own_numbers.cases.len()), (1, 0));
}

#[test]
fn a_code_with_a_remark_in_its_cell_is_not_a_pack() {
    let [one, other, third] = PACKS;
    let list = parse(format!("追溯码,批号\n{one},L1\n{other}（作废）,L1\n{third},L1\n")).unwrap();
    assert_eq!((list.packs.len(), list.faults[0].row()), (2, Some(3)));
}
