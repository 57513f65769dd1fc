//! Reads the serials of a recall letter as they are printed: `SN:102, 103 and 104`.

use medproof_core::coverage::narrow;

/// Splits a text into serials and codes. Drops their labels, and joins a code that is printed in groups.
pub fn read_serial_text(text: &str) -> Vec<String> {
    let text =
        SERIAL_LABELS.split(' ').fold(String::from_iter(text.chars().map(narrow)), |text, it| text.replace(it, " "));
    let mut found = Vec::new();
    for clause in text.split([',', ';', '、', '。', '及', '和', '\n', '\t']) {
        let is_label = |word: &str| {
            "sn s/n serial serials number numbers no and".split(' ').any(|it| it.eq_ignore_ascii_case(word))
        };
        let words = clause.split_whitespace().map(|word| word.trim_matches([':', '.', '#', '"', '\u{feff}']));
        let words: Vec<_> = words.filter(|word| !is_label(word)).collect();
        let joined = words.concat();
        let is_trace_code = joined.len() == 20 && joined.starts_with('8') && words.iter().all(|word| word.len() < 8);
        if is_trace_code || joined.matches("(01)").count() == 1 {
            found.push(joined);
        } else {
            // Short groups may be one serial.
            let may_be_one = words.len() > 1 && joined.len() <= 20 && words.iter().all(|word| word.len() < 6);
            found.extend(may_be_one.then_some(joined));
            found.extend(words.iter().map(|word| word.trim_start_matches("(21)").to_owned()));
        }
    }
    found.retain(|word| !word.is_empty());
    found
}

const SERIAL_LABELS: &str = "SN: sn: S/N: SN# Serial: serial: 序列号 序列號 序號 追溯码";
