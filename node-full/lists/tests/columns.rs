//! Tests that columns are judged by their values, that unclear ones are questions, and that the user can answer them.

use medproof_lists::{
    ColumnChoice, ColumnMapping, ListReadOptions, MappedList, ParsedList, Result, codes, product_text, read_mapped,
};

const GTIN: &str = "09504000059101";

pub(crate) fn mapping(choices: &[&str]) -> ColumnMapping {
    let mut mapping = ColumnMapping::default();
    mapping.columns = choices.iter().map(|text| ColumnChoice::parse(text).expect("a choice")).collect();
    mapping
}

/// Reads a list in which `@` stands for a GTIN.
fn mapped(text: &str, mapping: &ColumnMapping) -> Result<MappedList> {
    read_mapped(text.replace('@', GTIN).as_bytes(), &ListReadOptions::default(), mapping)
}

fn list(text: &str, choices: &[&str]) -> ParsedList {
    mapped(text, &mapping(choices)).and_then(|read| read.list).unwrap_or_else(|error| panic!("{text}: {error}"))
}

/// Returns each column's field, or the code of its question.
fn fields(text: &str, mapping: &ColumnMapping) -> String {
    let read = mapped(text, mapping).unwrap_or_else(|error| panic!("{text}: {error}"));
    assert!(read.list.is_err() || read.columns.iter().all(|column| column.field.is_ok()), "{text}");
    let fields = read.columns.into_iter().map(|own| own.field.map_or_else(|ask| ask.code().as_str(), |own| own.name()));
    fields.collect::<Vec<_>>().join(" ").replace("list.", "?")
}

fn serials(list: &ParsedList) -> Vec<&str> {
    list.packs.iter().map(|pack| pack.serial.as_str()).collect()
}

fn codes_of(messages: &[medproof_lists::ListError]) -> Vec<&str> {
    messages.iter().map(|message| message.code().as_str()).collect()
}

#[test]
fn values_decide_between_headings_or_raise_a_question() {
    for (text, expected) in [
        ("S/N,GTIN,Lot\n1,@,B1\n2,@,B2\n3,@,B3", "?column-values gtin lot"),
        ("Serial No,GTIN,Lot\n53,@,B1\n51,@,B2", "?column-values gtin lot"),
        ("S/N,GTIN,Serial number\n1,@,K1\n2,@,K2", "ignore gtin serial"),
        ("GTIN,Serial\n@,2035-05-31", "gtin ?column-values"),
        ("S/N,GTIN\n1001,@\n1002,@", "?column-values gtin"),
        ("药品代码,条形码\n81234567890123456789,@", "ignore gtin"),
        ("GTIN,Name,Dose\n@,Examplol,2 tablets", "gtin name ignore"),
        ("GTIN,Name,Dose\n@,Examplol,250 mg", "gtin name strength"),
        ("GTIN,Lot\n@,Amoxicillin", "gtin ?column-values"),
        ("Item,GTIN,Description\n4410027701,@,EXAMPLOL TAB 5MG", "ignore gtin name"),
        ("Item,GTIN\nMED-0012,@", "?column-values gtin"),
        ("GTIN,Name,Description\n@,Examplol,Keep cool", "gtin name ignore"),
        ("GTIN,药品名称,Description\n@,示例片,Keep cool", "gtin name-zh ignore"),
        ("GTIN,Name,Description\n@,N/A,示例片", "gtin ignore name"),
        ("GTIN,Name,Drug name\n@,North Ltd,示例片", "gtin ?heading-twice ?heading-twice"),
        ("GTIN,Nome,Description\n@,Examplol,Keep cool", "gtin ?heading-twice ?heading-twice"),
        ("GTIN,Name,Drug name\n@,North Ltd,Examplol", "gtin ?heading-twice ?heading-twice"),
        ("GTIN,Name (supplier)\n@,North Ltd", "gtin ?column-values"),
        ("GTIN,Lot,Batch\n@,B1,B1", "gtin lot ignore"),
        ("GTIN,Name,Dosage,Strength\n@,Examplol,1 three times daily,250 mg", "gtin name ignore strength"),
        ("GTIN,Name,Dosage\n@,Examplol,1 tablet twice daily", "gtin name ignore"),
        ("GTIN,Name,Max temp\n@,Examplol,46", "gtin name ?column-unit"),
        ("GTIN,Name,Strength (per cup)\n@,Examplol,5", "gtin name ?column-unit"),
        ("药品编码,产品名称\n86999999000118,示例胶囊", "?column-national-code name-zh"),
        ("药品编码,产品名称,条形码\n86999999000118,示例胶囊,@", "ignore name-zh gtin"),
        ("Code,Name,Barcode\nP001,Examplol,@", "ignore name gtin"),
        ("Item code,Name\n96385074,Examplol", "?column-values name"),
        ("Product,GTIN\nExamplol,@", "name gtin"),
        ("Barcode,Lot\n(01)@(21)K1,B1", "code lot"),
        ("条形码,有效期\n@,24个月", "gtin ignore"),
        ("条形码,批次,批号\n@,1,350301", "gtin ignore lot"),
        ("条形码,批次\n@,1", "gtin ?column-values"),
        ("Ref,Name\n@,Examplol", "?column-unused name"),
        ("GTIN,Serial,Remarks\n@,K1,\n@,K2,Destroyed", "gtin serial ?column-unused"),
        ("GTIN,Serial,Remarks\n@,K1,Recalled by the maker", "gtin serial ?column-unused"),
        ("GTIN,Serial,Remarks\n@,K1,DO NOT USE", "gtin serial ?column-unused"),
        ("GTIN,Serial,备注\n@,K1,已过期，勿用", "gtin serial ?column-unused"),
        ("GTIN,Serial,Remarks\n@,K1,Soldered lid undamaged", "gtin serial ignore"),
        ("GTIN,Lot,Qty,Unit\n@,B1,6,box", "gtin lot quantity unit"),
        ("GTIN,Lot,Qty,Unit\n@,B1,6,tablet", "gtin lot quantity unit"),
        ("GTIN,Name,Unit,Location\n@,Examplol,box,A1", "gtin name ignore ignore"),
        ("条形码,批号,数量,货位,科室\n@,B1,6,A-1,急诊科", "gtin lot quantity ignore location"),
        ("条形码,批号,数量,货位,库位\n@,B1,6,A-1,B-2", "gtin lot quantity ignore location"),
        ("GTIN,Lot,Qty,Location\n@,B1,6,Quarantine", "gtin lot quantity ?column-unused"),
        ("GTIN,Lot,Qty (x1000)\n@,B1,6", "gtin lot ignore"),
        ("@,B1,2035-05-31", "gtin ?columns expiry"),
    ] {
        assert_eq!(fields(text, &mapping(&[])), expected, "{text}");
    }
}

#[test]
fn the_user_chooses_columns_by_heading_number_or_letter() {
    let counted = "S/N,GTIN,Lot\n1,@,B1\n2,@,B1";
    assert_eq!(serials(&list(counted, &["serial=s/n"])), ["1", "2"]);
    assert_eq!(list(counted, &["ignore=A"]).packs, []);
    let unknown = "Lista\nSUBSTÂNCIA;EAN 1;PRODUTO\nEXEMPLOL;@;EXEMPLOL 5 MG";
    let question = mapped(unknown, &mapping(&[])).unwrap().list.unwrap_err();
    assert_eq!(question.to_string(), "list.headings-unknown found=`SUBSTÂNCIA, EAN 1, PRODUTO`");
    for choices in [["gtin=EAN 1", "name=PRODUTO"], ["gtin=2", "name=C"]] {
        assert_eq!(list(unknown, &choices).products[0].info.as_ref().unwrap().name_en, "EXEMPLOL 5 MG");
    }
    let question = mapped("Seriale\nK1\nK2", &mapping(&[])).unwrap().list.unwrap_err();
    assert_eq!(question.to_string(), "list.headings-unknown found=`Seriale`");
    let bare = "@,B1,2024-01-01,2035-05-31\n@,B2,2024-01-01,2035-05-31";
    assert_eq!(fields(bare, &mapping(&["lot=2", "expiry=4"])), "gtin lot ignore expiry");
    assert_eq!(list(bare, &["lot=2", "expiry=4"]).lots.len(), 2);
    assert_eq!(fields("GTIN,Lot,Ref\n@,B1,R1", &mapping(&["lot=Ref"])), "gtin ignore lot");
    for choice in ["lot=Ref", "lot=9", "ignore=Z"] {
        assert_eq!(mapped(counted, &mapping(&[choice])).unwrap_err().code().as_str(), "list.column-absent");
    }
    assert!(["lot", "lot=", "batch=2"].iter().all(|text| ColumnChoice::parse(text).is_err()));
    let mut second_row = mapping(&[]);
    second_row.heading_row = Some(2);
    assert_eq!(fields("Lot,Name\nGTIN,Ref\n@,R1", &second_row), "gtin ignore");
}

#[test]
fn a_saved_mapping_follows_headings_and_refuses_another_layout() {
    let saved = mapped("S/N,GTIN,Ref\n1,@,B1", &mapping(&["ignore=1", "lot=3"])).unwrap().mapping;
    assert_eq!(fields("Ref,GTIN\nB1,@", &mapping(&[]).over(saved.clone())), "lot gtin");
    let renamed = "GTIN,Our ref\n@,B1";
    assert_eq!(mapped(renamed, &mapping(&[]).over(saved.clone())).unwrap_err().code().as_str(), "list.column-absent");
    assert_eq!(fields(renamed, &mapping(&["lot=2"]).over(saved)), "gtin lot");
    let saved = mapping(&[]).over(mapped("@,B1", &mapping(&["lot=2"])).unwrap().mapping);
    assert_eq!(fields("@,B2", &saved), "gtin lot");
    assert_eq!(mapped("@,K1,B2", &saved).unwrap_err().code().as_str(), "list.mapping-width");
}

#[test]
fn every_unused_column_is_named() {
    let headings: Vec<String> = (0..30).map(|number| format!("Extra field {number}")).collect();
    let list = list(&format!("GTIN,Price,,Holder,{}\n@,3,x,North{}", headings.join(","), ",y".repeat(30)), &[]);
    let values = list.notes.iter().filter_map(|note| note.value("found").or(note.value("column")));
    let named: Vec<&str> = values.flat_map(|names| names.split(", ")).collect();
    let expected: Vec<&str> =
        ["Price", "C"].into_iter().chain(headings.iter().map(String::as_str)).chain(["Holder"]).collect();
    assert_eq!(named, expected);
}

#[test]
fn units_in_headings_and_cells_are_applied() {
    let info = |headings: &str, cells: &str| {
        list(&format!("GTIN,Name,{headings}\n@,Examplol,{cells}"), &[]).products.remove(0).info.unwrap()
    };
    for (headings, cells) in
        [("Min temp (°F),Max temp (°F)", "36,46"), ("Min temp,Max temp", "36°F,46 F"), ("Min °C,Max °F", "2.2,46")]
    {
        let limits = info(headings, cells).limits.expect("limits");
        assert_eq!((limits.min_decicelsius, limits.max_decicelsius), (22, 78), "{headings}");
    }
    let info = info("Strength (mg/ml),Pack size (ml)", "2.5,10 x 5 ml");
    assert_eq!((&*info.strength, &*info.pack_size), ("2.5 mg/ml", "10 x 5 ml"));
}

#[test]
fn placeholders_and_apostrophes_are_not_data() {
    let list = list("GTIN,Lot,Expiry,Serial\n'@,'0350301,'2035-05-31,N/A\n@,-,无,NULL\n@,’0350301,,'007", &[]);
    assert_eq!((serials(&list), list.lots.len(), list.lots[0].lot.as_str()), (vec!["007"], 1, "0350301"));
    assert_eq!((&*product_text(&list.products[0].code), list.refused_rows), (GTIN, 0));
    assert!(["list.note.placeholder", "list.note.apostrophe"].iter().all(|code| codes_of(&list.notes).contains(code)));
}

#[test]
fn several_serials_in_a_cell_are_split_only_with_evidence() {
    for (quantity, cell, expected) in [
        ("3", "K1,K2,K3", Some(&["K1", "K2", "K3"][..])),
        ("2", "K9 K10", Some(&["K9", "K10"])),
        ("", "K1\nK2", Some(&["K1", "K2"])),
        ("", "K1、K2", Some(&["K1", "K2"])),
        ("", "(01)@(21)K1\n(01)@(21)K2", Some(&["K1", "K2"])),
        ("1", "K1,K2", Some(&["K1,K2"])),
        ("", "AB-12/7", Some(&["AB-12/7"])),
        ("", "K1,K2,K3", None),
        ("2", "K1,K2,K3", None),
        ("", "K1-K3", None),
        ("3", "5001-5003", None),
        ("5", "M01-05", None),
        ("", "K01/K02", None),
        ("", "aB3x/9Qz1", Some(&["aB3x/9Qz1"])),
    ] {
        let list = list(&format!("GTIN,Lot,Qty,Serial\n@,B1,{quantity},\"{cell}\""), &[]);
        assert_eq!(serials(&list), expected.unwrap_or_default(), "{cell}");
        assert_eq!(codes_of(&list.faults), if expected.is_some() { vec![] } else { vec!["list.serials"] }, "{cell}");
        assert_eq!(list.notes, [], "{cell}");
    }
}

#[test]
fn only_usable_stock_is_imported() {
    let text = "GTIN,Lot,Serial,Qty,Status\n@,B1,K1,,Commissioned\n@,B1,K2,,Destroyed\n@,B2,,5,待验\n@,B3,,,Recalled";
    let read = list(text, &[]);
    assert_eq!((serials(&read), read.quantities.len()), (vec!["K1"], 0));
    assert_eq!((codes_of(&read.faults), codes_of(&read.notes)), (vec!["list.status"; 2], vec!["list.note.status"]));
    assert_eq!(serials(&list(text, &["ignore=Status"])), ["K1", "K2"]);
    assert_eq!(codes(text.replace('@', GTIN).as_bytes(), &ListReadOptions::default()).expect("codes").len(), 2);
}

#[test]
fn october_without_its_zero_is_refused() {
    let list = list("GTIN,Lot,Expiry\n@,B0,2035.1\n@,B1,2035.05\n@,B2,2035.11", &[]);
    assert_eq!((codes_of(&list.faults), list.lots.len()), (vec!["list.date-month"], 2));
}

/// Describes each entry of the stock as `row lot quantity unit location`.
fn stock(list: &ParsedList) -> Vec<String> {
    let text = |text: &Option<String>| text.clone().unwrap_or_else(|| "-".to_owned());
    let entries = list.stock.iter();
    entries
        .map(|it| format!("{} {} {} {} {}", it.row, it.lot, it.quantity, text(&it.unit), text(&it.location)))
        .collect()
}

#[test]
fn quantities_keep_their_units_and_locations() {
    let wards = list("GTIN,Lot,Qty,UoM,Ward\n@,B1,100,bag,\n@,B1,20,bag, ICU \n@,B2,3,,ICU\n@,B1,5,bag,ICU", &[]);
    assert_eq!(stock(&wards), ["2 0 100 bag -", "3 0 25 bag ICU", "4 1 3 - ICU"]);
    assert_eq!(wards.quantities, [(0, 125), (1, 3)].into());
    for (text, choices, expected) in [
        ("条形码,批号,数量,单位\n@,B1,48,片", &[][..], "2 0 48 片 -"),
        ("条形码,批号,数量（片）\n@,B1,48", &[], "2 0 48 片 -"),
        ("GTIN,Lot,Qty,Per,Where\n@,B1,48,tablet,ICU", &["unit=Per", "location=E"], "2 0 48 tablet ICU"),
    ] {
        let tablets = list(text, choices);
        assert_eq!(stock(&tablets), [expected], "{text}");
        assert!(tablets.quantities.is_empty(), "tablets are not packs: {text}");
    }
    assert_eq!(stock(&list("GTIN,Lot,Qty (vials)\n@,B1,250", &[])), ["2 0 250 vials -"]);
    let packs = list("GTIN,Lot,Serial,Qty,Location\n@,B1,K1,,\n@,B1,K1,,\n@,B1,K2,,ICU\n@,B1,,7,ICU", &[]);
    assert_eq!((serials(&packs), &packs.pack_locations), (vec!["K1", "K2"], &[(1, "ICU".to_owned())].into()));
    assert!(packs.stock.is_empty() && codes_of(&packs.notes).iter().any(|code| code.contains("quantity")));
}

#[test]
fn a_count_in_the_strength_becomes_the_pack_size() {
    let read = |strength: &str, pack_size: &str| {
        let list = list(&format!("条形码,药品名称,规格,包装规格\n@,示例片,\"{strength}\",{pack_size}"), &[]);
        let info = list.products[0].info.clone().unwrap();
        format!("{}|{}", info.strength, info.pack_size)
    };
    for (text, expected) in [
        ("0.25g*24片/盒", "0.25g|24片/盒"),
        ("10mg×7片×2板", "10mg|7片×2板"),
        ("500 mg x 20 tablets", "500 mg|20 tablets"),
        ("2ml:10mg*10支", "2ml:10mg|10支"),
        ("0.25g*24", "0.25g|24"),
        ("0.25g，24粒/盒", "0.25g|24粒/盒"),
    ] {
        assert_eq!(read(text, ""), expected);
    }
    for whole in
        ["2ml:10mg", "5%", "250mg/5ml", "0,5 g", "5 mg x 2 ml", "12片×2板", "100ml×40瓶/箱", "5mg 10", "1ml×10^6IU"]
    {
        assert_eq!(read(whole, ""), format!("{whole}|"));
    }
    assert_eq!(read("0.25g*24片", "12片"), "0.25g*24片|12片");
}
