//! Tests that exported lists display correctly in LibreOffice.

use medproof_core::identity::Day;
use medproof_lists::{CellValue, ListFileFormat, write};
use medproof_tests::report;
use std::{fs, path::Path, process::Command};

const HEADINGS: [&str; 4] = ["GTIN", "名称", "Lot", "Expiry"];

/// Test values: codes with leading zeros, Chinese text and formula-like text.
const TEXTS: [[&str; 3]; 3] = [
    ["09504000059101", "阿莫西林胶囊", "0007"],
    ["09504000059102", "=SUM(1;2) Amoxicillin", "+7"],
    ["09504000059103", "@Maker, \"North\"", "-0-"],
];

/// Returns the lines that LibreOffice displays for an exported list, or `None` if LibreOffice is not installed.
fn displayed_lines(format: ListFileFormat, name: &str) -> Option<Vec<String>> {
    let folder = tempfile::tempdir().expect("a folder");
    let day = CellValue::Day(Day::from_date(2030, 5, 31).expect("a day"));
    let rows = TEXTS
        .map(|texts| texts.map(|text| CellValue::Text(text.to_owned())).into_iter().chain([day.clone()]).collect());
    fs::write(folder.path().join(name), write(format, &HEADINGS, &rows).expect("a list")).expect("written");
    convert(folder.path(), name)?;
    let text = fs::read_to_string(folder.path().join("out/list.csv")).expect("what LibreOffice shows");
    Some(text.lines().map(str::to_owned).collect())
}

/// Converts a list to UTF-8 CSV, with each cell as displayed.
fn convert(folder: &Path, name: &str) -> Option<()> {
    let mut office = Command::new("soffice");
    office.arg(format!("-env:UserInstallation=file://{}", folder.join("profile").display())).arg("--headless");
    if name.ends_with("csv") {
        // LibreOffice's import dialog detects the comma separator and UTF-8. In headless mode, both must be specified.
        office.arg("--infilter=CSV:44,34,76,1");
    }
    office.args(["--convert-to", "csv:Text - txt - csv (StarCalc):44,34,76,1,,0,false,true,false"]);
    let Ok(output) = office.args(["--outdir", "out", name]).current_dir(folder).output() else {
        report::absent("LibreOffice");
        return None;
    };
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    Some(())
}

#[test]
fn a_workbook_is_the_same_in_libre_office() {
    let Some(lines) = displayed_lines(ListFileFormat::Xlsx, "list.xlsx") else { return };
    let expected = [
        "GTIN,名称,Lot,Expiry",
        "09504000059101,阿莫西林胶囊,0007,2030-05-31",
        "09504000059102,=SUM(1;2) Amoxicillin,+7,2030-05-31",
        "09504000059103,\"@Maker, \"\"North\"\"\",-0-,2030-05-31",
    ];
    assert_eq!(lines, expected);
    report::ran("workbook opened in LibreOffice", 1);
}

#[test]
fn text_in_a_csv_file_is_no_formula_in_libre_office() {
    let Some(lines) = displayed_lines(ListFileFormat::Csv, "list.csv") else { return };
    // As documented, codes lose their leading zeros, and formula-like text is escaped with an apostrophe.
    let expected = [
        "GTIN,名称,Lot,Expiry",
        "9504000059101,阿莫西林胶囊,7,2030-05-31",
        "9504000059102,'=SUM(1;2) Amoxicillin,'+7,2030-05-31",
        "9504000059103,\"'@Maker, \"\"North\"\"\",'-0-,2030-05-31",
    ];
    assert_eq!(lines, expected);
    report::ran("lists opened in LibreOffice", 1);
}
