//! The batches and tables of recall letters, as they are printed.

use medproof_core::coverage::{LotKey, RecallScope};
use medproof_lists::{read_batch_text, read_recall_table};

/// Writes each part's meanings, with `?` before those of a question.
fn read(text: &str) -> String {
    let show = |scope: &RecallScope| match scope {
        RecallScope::Lot(lot) => lot.as_str().into(),
        RecallScope::Range(range) => range.ends().map(LotKey::as_str).join("~"),
        RecallScope::Prefix(start) => format!("{}…", start.as_str()),
        other => format!("{other:?}"),
    };
    let parts = read_batch_text(text).parts.into_iter().map(|part| {
        let meanings = Vec::from_iter(part.single.iter().chain(&part.several).map(show)).join("|");
        if part.is_clear() { meanings } else { format!("?{meanings}") }
    });
    Vec::from_iter(parts).join(" ")
}

#[test]
fn clear_texts_need_no_question() {
    for (text, expected) in [
        ("\u{feff}批号：250611、２５０７０２及250703，共3批。", "250611 250702 250703"),
        ("Lot #: A1, Exp. 05/2031; Lots B2 and c3 (exp. date May 2031)", "A1 B2 C3"),
        ("250611（有效期至2031年5月）\r\n250702等2批", "250611 250702"),
        ("250611 250702\t250703", "250611 250702 250703"),
        ("K12-0017～\nK12-0055, A1 through A9, 7310401至03", "K12-0017~K12-0055 A1~A9 7310401~7310403"),
        ("31-407-KM, 250611-2, 2031-45, KPL R004, 0412@7", "31-407-KM 250611-2 2031-45 KPLR004 0412_7"),
        ("250611(2031-06-30), 250612 (06/2031), 250613EXP2031-06", "250611 250612 250613"),
        ("自250611起至250613止; between A1 and A3", "250611~250613 A1~A3"),
        ("A1→A3, B1 -> B3", "A1~A3 B1~B3"),
        ("All lots; 全部批次", "All All"),
    ] {
        assert_eq!(read(text), expected);
    }
    assert_eq!(read_batch_text("A1（共3批）").stated_count, Some(3));
}

#[test]
fn anything_else_is_a_question() {
    for (text, expected) in [
        ("7310401 – 7310403", "?7310401-7310403|7310401~7310403"),
        ("7310401-03", "?7310401-03|7310401~7310403"),
        ("250611/12/13", "?250611/12/13|250611|250612|250613"),
        ("2506 1101", "?25061101|2506|1101"),
        ("250611、12", "250611 ?12|250612"),
        ("250611-\n250613", "?250611-250613|250611~250613"),
        ("250611(250612)", "?250611(250612)|250611|250612"),
        ("BN250613", "?BN250613|250613"),
        ("A1一A9", "?A1%4E00A9|A1~A9"),
        ("52*", "?52*|52…"),
        ("L2410至L2415（L2413除外）", "?L2410~L2412|L2414~L2415"),
        ("L0098~L0101（不含L0099）", "?L0098|L0100~L0101"),
        ("L2410 to L2415 except L2415", "?L2410~L2414"),
    ] {
        assert_eq!(read(text), expected);
    }
    for text in
        ["all lots except A1", "A9~A1", "250611以前", "KPL R004 KPL R005", "<250611", "exp before 2031", "250611等"]
    {
        assert!(read(text).contains('?'), "{text}");
    }
}

#[test]
fn a_table_has_one_entry_for_each_medicine() {
    let table = "召回清单\t\t\t\n序号\t药品名称\t规格\t批号\n1\t示例片\t5mg\t00481\n\t\t\t00482\n2\t\t10mg\tA1、A2\n3\t同上\t同上\tA3\n合计\t\t\t5批\n";
    let rows = read_recall_table(table.as_bytes()).unwrap();
    let rows: Vec<_> = rows.iter().map(|row| [row.name.as_str(), &row.batches]).collect();
    assert_eq!(rows, [["示例片 5mg", "00481\n00482"], ["示例片 10mg", "A1、A2\nA3"]]);
    for wrong in
        ["Name,Quantity\nExamplol,1\n", "Name,Lot,Expiry\nExamplol,A1,A2,2031-05\n", "Name,Lot\nExamplol,2.5E+11\n"]
    {
        assert!(read_recall_table(wrong.as_bytes()).is_err(), "{wrong}");
    }
}

#[test]
fn a_remark_is_a_question() {
    let rows = read_recall_table("药品名称\t批号\t备注\n示例片\tA1\t无\n\tA2\t另含A7\n".as_bytes()).unwrap();
    assert_eq!(read(&rows[0].batches), "A1 A2 ?A7");
    let batches = |table: &str| read(&read_recall_table(table.as_bytes()).unwrap()[0].batches);
    assert!(batches("药品名称,批号,备注\n示例片,A1,及此后生产的全部产品\n").contains('?'));
    assert_eq!(batches("药品名称,批号,至\n示例片,A1,A9\n"), "A1~A9");
}

#[test]
fn two_columns_for_the_ends_of_a_range_are_not_read_as_two_batches() {
    for head in
        ["起始批号,截止批号", "批号(起),批号(止)", "Lot from,Lot to", "Batch (first),Batch (last)", "批号起,批号止"]
    {
        let rows = read_recall_table(format!("Name,{head}\nExamplol,A1,A9\n,B1,\n,C1,C1\n").as_bytes()).unwrap();
        assert_eq!(read(&rows[0].batches), "A1~A9 B1 C1", "{head}");
    }
}
