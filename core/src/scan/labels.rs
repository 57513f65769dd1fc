//! Labelled values, as printed beside a barcode or stored in Indian QR codes: `PC: … SN: … Lot: … EXP: …`.

use super::{
    ai::format_of,
    error::ScanError,
    gtin::gtin14,
    printed_date,
    reading::ScanNotation,
    split::{any_part, digit_groups},
    target::InterpretationBuilder,
};
use alloc::{vec, vec::Vec};

/// The values behind the known labels of a text. A value is empty if it is missing, has no clear end, or appears twice
/// with different contents.
#[derive(Default)]
pub(super) struct LabelledValues<'a> {
    pub(super) trace_code: Option<&'a [u8]>,
    pub(super) product: Option<&'a [u8]>,
    pub(super) serial: Option<&'a [u8]>,
    lot: Option<&'a [u8]>,
    expiry: Option<&'a [u8]>,
    /// Whether the text starts with the label of one of these values.
    pub(super) starts_with_label: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Field {
    /// A label that only ends the value before it.
    Other,
    TraceCode,
    Product,
    Serial,
    Lot,
    Expiry,
}

impl<'a> LabelledValues<'a> {
    /// Collects the labelled values of `text`.
    pub(super) fn of(text: &'a [u8]) -> Self {
        let (mut values, mut field, mut start, mut at) = (Self::default(), Field::Other, 0, 0);
        while at < text.len() {
            let Some((next, rest)) = label_at(text, at) else {
                at += 1;
                continue;
            };
            values.starts_with_label |= at == 0 && next != Field::Other;
            values.set(field, text.get(start..at).unwrap_or_default());
            at = text.len() - rest.len();
            (field, start) = (next, at);
        }
        values.set(field, text.get(start..).unwrap_or_default());
        values
    }

    /// Builds one interpretation for each day that the expiry date can mean.
    pub(super) fn read_gs1(&self, product: &[u8], draft: &mut InterpretationBuilder) -> Result<(), ScanError> {
        // Twelve digits may be a German PPN, which passes the GTIN's check one time in ten.
        let gtin =
            gtin14(&digit_groups(product).filter(|gtin| matches!(gtin.len(), 13 | 14)).ok_or(ScanError::Labels)?)?;
        let days = self.expiry.map_or_else(|| vec![Vec::new()], printed_date::days);
        if days.is_empty() {
            return Err(ScanError::Labels);
        }
        for day in days {
            draft.begin(ScanNotation::ElementString);
            draft.elements.add(b"01", &gtin)?;
            for (ai, value) in [(b"21", self.serial), (b"10", self.lot)] {
                let Some(value) = value else { continue };
                let value = without_blanks(value).ok_or(ScanError::Labels)?;
                format_of(ai).ok_or(ScanError::UnknownAi)?.check(&value)?;
                draft.elements.add(ai, &value)?;
            }
            if !day.is_empty() {
                draft.elements.add(b"17", &day)?;
            }
            draft.finish()?;
        }
        Ok(())
    }

    fn set(&mut self, field: Field, text: &'a [u8]) {
        let slot = match field {
            Field::Other => return,
            Field::TraceCode => &mut self.trace_code,
            Field::Product => &mut self.product,
            Field::Serial => &mut self.serial,
            Field::Lot => &mut self.lot,
            Field::Expiry => &mut self.expiry,
        };
        let value = value(text);
        *slot = Some(if slot.is_some_and(|known| known != value) { &[] } else { value });
    }
}

/// Returns the field whose label starts at `at`, and the text from its value on.
fn label_at(text: &[u8], at: usize) -> Option<(Field, &[u8])> {
    let (before, rest) = text.split_at_checked(at)?;
    let rest = match rest {
        [b'(', 0x80..=0xff, ..] => rest.get(1..)?,
        [0x80..=0xff, ..] => rest,
        _ if before.last().is_none_or(|c| c.is_ascii_whitespace() || matches!(c, b';' | b',' | b'|' | 0x80..)) => rest,
        _ => return None,
    };
    let (field, mut rest) = LABELS.iter().find_map(|(field, names)| Some((*field, after_word(rest, names)?)))?;
    loop {
        rest = match rest {
            [b' ' | b'\t' | b'.' | b'#' | b')', tail @ ..] => tail,
            [b':' | b'=', tail @ ..] => return Some((field, tail.trim_ascii_start())),
            _ => match after_word(rest, LABEL_ENDINGS) {
                Some(tail) => tail,
                None => return Some((field, rest.trim_ascii_start())),
            },
        };
    }
}

/// Strips the first of the comma-separated `words` that `text` starts with, in any letter case. A word that ends in a
/// Latin letter must be followed by a blank or by a label's punctuation.
fn after_word<'a>(text: &'a [u8], words: &str) -> Option<&'a [u8]> {
    let mut after = None;
    any_part(words.as_bytes(), b',', &mut |word| {
        let Some((front, rest)) = text.split_at_checked(word.len()) else { return false };
        let is_whole = !word.last().is_some_and(u8::is_ascii_alphabetic)
            || rest.first().is_none_or(|c| c.is_ascii_whitespace() || matches!(c, b':' | b'=' | b'.' | b'#'));
        after = (is_whole && front.eq_ignore_ascii_case(word)).then_some(rest);
        after.is_some()
    });
    after
}

/// Returns the value at the start of `text`, which reaches to the next known label.
fn value(text: &[u8]) -> &[u8] {
    let is_end = |at: &usize| match text.get(*at..).unwrap_or_default() {
        rest if rest.starts_with("年".as_bytes()) || rest.starts_with("月".as_bytes()) => false,
        // From 0xE3 on, a byte starts a Chinese character or punctuation mark.
        rest => matches!(
            rest,
            [b'\n' | b'\r' | b'\t' | b'|' | 0xe3..=0xff, ..] | [b';', b' ', ..] | [b'(', 0xe3..=0xff, ..]
        ),
    };
    let mut value = text.get(..(0..text.len()).find(is_end).unwrap_or(text.len())).unwrap_or_default();
    // A colon belongs to an unknown label, which starts after the last comma or semicolon.
    if let Some(colon) = value.iter().position(|c| *c == b':') {
        let end = value.iter().take(colon).rposition(|c| matches!(c, b',' | b';'));
        value = value.get(..end.unwrap_or(0)).unwrap_or_default();
    }
    match value.trim_ascii_end() {
        [value @ .., b',' | b';'] => value.trim_ascii_end(),
        value => value,
    }
}

/// Joins a number that was typed in groups. Returns `None` for an empty value, and for other text with blanks, because
/// its later words may not belong to the value.
fn without_blanks(value: &[u8]) -> Option<Vec<u8>> {
    let joined: Vec<u8> = value.iter().copied().filter(|c| *c != b' ').collect();
    (!joined.is_empty() && (joined == value || joined.iter().all(u8::is_ascii_digit))).then_some(joined)
}

/// The labels of each field. The first match counts.
const LABELS: [(Field, &str); 6] = [
    (Field::Other, "batch size,date of,mfg,mfd,mrp,nn"),
    (Field::TraceCode, "trace code,traceability code,追溯码,监管码,溯源码,药品标识码"),
    (Field::Product, "pc,gtin,ntin,ean,upic,product code,product identification code,商品条码,产品代码"),
    (Field::Serial, "sn,s/n,serial,序列号"),
    (Field::Lot, "lot/batch,batch/lot,lot,batch,b.no,b. no,ch.-b,批号"),
    (Field::Expiry, "exp,expiry,expiration,use by,verw. bis,verwendbar bis,有效期至,有效期,失效日期"),
];

/// Words that may follow a label, as in `Batch no.` or `GTIN (01)`.
const LABEL_ENDINGS: &str = "no,nr,number,code,date,(01),(21),(10),(17)";
