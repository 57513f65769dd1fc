//! Fuzzes the readers of a recall letter's batches, serials and table, and the matcher.
#![no_main]

use medproof_core::coverage::ItemLabel;
use medproof_lists::{read_batch_text, read_recall_table, read_serial_text};

libfuzzer_sys::fuzz_target!(init: seed(), |data: &[u8]| {
    let _ = read_recall_table(data);
    let text = String::from_utf8_lossy(data);
    read_serial_text(&text);
    for part in read_batch_text(&text).parts {
        for scope in part.single.iter().chain(&part.several).take(4) {
            scope.coverage(&ItemLabel::of_lot(&part.text));
        }
    }
});

fn seed() {
    medproof_fuzz_readers::write_seeds(&[
        "批号：250611、K12-0017~K12-0055及甲01（有效期至2031年5月），共3批",
        "Lot #: 7310401-03, 250611/12, 52*, KPL R004 exp. May 2031",
        "Name,NDC,Lots\nExamplol,12345-678-90,\"A1, A2\"\n,,A3\n",
    ]);
}
