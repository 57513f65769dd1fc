//! The list of trace codes that went to the insurer.

use medproof_lists::{ListReadOptions, uploaded_list};
use rust_xlsxwriter::Workbook;

#[test]
fn every_visible_sheet_is_read_and_the_others_are_named() {
    let mut workbook = Workbook::new();
    workbook.add_worksheet().set_name("说明").unwrap().write(0, 0, "十一月").unwrap();
    for (name, code) in
        [("门诊", "81234560000000000017"), ("住院", "81234560000000000025"), ("旧", "81234560000000000033")]
    {
        workbook
            .add_worksheet()
            .set_name(name)
            .unwrap()
            .set_hidden(name == "旧")
            .write_column(0, 0, ["追溯码", code])
            .unwrap();
    }
    let list = uploaded_list(&workbook.save_to_buffer().unwrap(), &ListReadOptions::default(), &[]).unwrap();
    let found = Vec::from_iter(list.codes.iter().map(|it| (it.sheet.as_deref().unwrap(), &it.code[18..])));
    assert_eq!(found, [("门诊", "17"), ("住院", "25")]);
    assert_eq!(list.unread_sheets, ["说明", "旧"]);
}

#[test]
fn a_chosen_column_counts_and_patients_are_not_echoed() {
    let file = "姓名,追溯码,回执\n示例甲,81234560000000000017,1\n".as_bytes();
    for (choice, is_accepted) in [("uploaded=回执", true), ("error-code=C", false)] {
        let list = uploaded_list(file, &ListReadOptions::default(), &[choice]).unwrap();
        assert_eq!(list.codes[0].is_accepted, is_accepted);
        assert_eq!(Vec::from_iter(list.columns.iter().map(|it| it.examples.concat())), ["", "", "1"]);
    }
    assert!(uploaded_list(file, &ListReadOptions::default(), &["result=结果"]).is_err());
}

#[test]
fn failures_and_returns_count_under_any_heading() {
    let file =
        "追溯码,方向,回执,药品\n81234560000000000017,销售,上传失败,退热贴\n81234560000000000025,退药,成功,退热贴\n";
    let list = uploaded_list(file.as_bytes(), &ListReadOptions::default(), &[]).unwrap();
    assert_eq!(
        Vec::from_iter(list.codes.iter().map(|it| (it.is_reversal, it.is_accepted))),
        [(false, false), (true, true)]
    );
}
