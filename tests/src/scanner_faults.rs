//! Pack codes and the ways in which scanners and keyboards corrupt them.

use crate::rng::Rng;
use medproof_core::{identity::is_cset82, scan::write::with_check_digit};

const GS: char = '\u{1d}';
const CAPITALS: &str = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ";

/// Strings that scanners send in place of the group separator.
const SEPARATORS: [&str; 16] = [
    "<gs>", "{GS}", "[Gs]", "(GS)", "<FNC1>", "[fnc1]", "%1D", "\\x1d", "&#29;", "029", "_", "|", "^", "~", " ",
    "\u{fffd}",
];

/// The data printed on a pack.
#[derive(Clone, Debug)]
pub struct PackLabel {
    pub serial: String,
    pub lot: String,
    /// The GS1 application identifiers and their values, in the order in which they appear in the barcode.
    elements: Vec<(&'static str, String)>,
}

impl PackLabel {
    /// Creates a label with its elements in one of the common orders. `expiry` is `YYMMDD`.
    pub fn new(gtin: &str, serial: &str, lot: &str, expiry: &str, rng: &mut Rng) -> Self {
        let mut elements = vec![("21", serial.to_owned()), ("17", expiry.to_owned()), ("10", lot.to_owned())];
        elements.rotate_left(rng.below(3) as usize);
        if rng.below(2) == 0 {
            elements.reverse();
        }
        elements.insert(if rng.below(8) == 0 { 3 } else { 0 }, ("01", gtin.to_owned()));
        Self { serial: serial.to_owned(), lot: lot.to_owned(), elements }
    }

    /// Creates a random label.
    pub fn random(rng: &mut Rng) -> Self {
        let all: String = (b'!'..=b'z').filter(|c| is_cset82(*c)).map(char::from).collect();
        let letters = [CAPITALS, CAPITALS, &CAPITALS[..10], &all][rng.below(4) as usize];
        let (serial, lot) = (text(rng, letters, 20), text(rng, CAPITALS, 10));
        let gtin = with_check_digit(&format!("0{:012}", rng.below(10_u64.pow(12)))).expect("13 digits");
        let date = format!("{:02}{:02}{:02}", 20 + rng.below(40), 1 + rng.below(12), rng.below(29));
        Self::new(&gtin, &serial, &lot, &date, rng)
    }

    /// Returns the code as a correctly configured scanner sends it.
    pub fn intact(&self) -> String {
        format!("]d2{}", self.code("\u{1d}"))
    }

    /// Returns the code with `separator` after the lot and the serial.
    fn code(&self, separator: &str) -> String {
        let mut out = String::new();
        for (at, (ai, value)) in self.elements.iter().enumerate() {
            let separator = if matches!(*ai, "10" | "21") && at < 3 { separator } else { "" };
            out += &format!("{ai}{value}{separator}");
        }
        out
    }

    fn printed(&self, open: char, close: char, blank: &str) -> String {
        self.elements.iter().map(|(ai, value)| format!("{open}{ai}{close}{blank}{value}{blank}")).collect()
    }

    /// Returns one corrupted variant of the code for each kind of fault, with the fault's name.
    pub fn with_faults(&self, layouts: &[String], rng: &mut Rng) -> Vec<(&'static str, String)> {
        let symbology = ["", "]d2"][rng.below(2) as usize];
        let [whole, lost] = ["\u{1d}", ""].map(|separator| format!("{symbology}{}", self.code(separator)));
        let separator = SEPARATORS[rng.below(SEPARATORS.len() as u64) as usize];
        let layout = &layouts[rng.below(layouts.len() as u64) as usize];
        let gtin = self.elements.iter().find(|(ai, _)| *ai == "01").map(|(_, gtin)| &gtin[1..]).expect("a GTIN");
        let mut texts = vec![
            ("none", whole.clone()),
            ("lost separators", lost.clone()),
            ("renamed separators", format!("{symbology}{}", self.code(separator))),
            ("keyboard", typed(&whole, layout)),
            ("keyboard and lost separators", typed(&lost, layout)),
            ("brackets", self.printed('(', ')', "")),
            ("brackets with blanks", self.printed('[', ']', " ")),
            ("full-width brackets", self.printed('（', '）', "")),
            ("an EAN behind", format!("{whole}{gtin}")),
            ("an EAN before", format!("{gtin}{whole}")),
            ("twice", format!("{whole}{whole}")),
        ];
        // Add the Caps Lock fault only if the code has an upper-case letter. Otherwise the parser has no way to detect
        // the fault.
        if whole.contains(|c: char| c.is_ascii_uppercase()) {
            let swapped =
                |c: char| if c.is_ascii_uppercase() { c.to_ascii_lowercase() } else { c.to_ascii_uppercase() };
            texts.push(("Caps Lock", whole.chars().map(swapped).collect()));
        }
        texts
    }
}

fn text(rng: &mut Rng, letters: &str, max: u64) -> String {
    let letter = |rng: &mut Rng| char::from(letters.as_bytes()[rng.below(letters.len() as u64) as usize]);
    (0..=rng.below(max)).map(|_| letter(rng)).collect()
}

/// Returns the text that arrives when a scanner types `text` for a US keyboard but the computer uses `layout`.
fn typed(text: &str, layout: &str) -> String {
    text.chars().map(|c| if c == GS { c } else { layout.chars().nth(c as usize - 0x20).expect("a key") }).collect()
}

/// Returns the keyboard layouts listed in `docs/reference/format.md`, one string per layout. The string shows what the
/// layout produces in place of each US character, in ASCII order from space to `~`.
pub fn layouts() -> Vec<String> {
    let page = include_str!("../../docs/reference/format.md");
    let american: String = (' '..='~').collect();
    let mut lines = page.lines().skip_while(|line| !line.ends_with(&american));
    let start = lines.next().map_or(0, |line| line.len() - american.len());
    let row = |line: &str| line.chars().skip(start).collect::<String>();
    let rows: Vec<String> = lines.take_while(|line| !line.contains("```")).map(row).collect();
    assert!(rows.iter().all(|row| row.chars().count() == 95), "{rows:?}");
    rows
}
