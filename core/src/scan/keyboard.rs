//! Correction of keyboard-wedge scans made with the wrong keyboard layout.
//!
//! Each layout is stored as a string of 95 characters. Its positions correspond to the ASCII characters from space to
//! `~`, as typed on a US keyboard. Each position holds the character that the same keystroke produces in this layout.

use super::reading::{ScanRepair, ScanRepairSet};
use alloc::vec::Vec;

/// Returns the distinct texts that the scanner may have sent. Each is the result of undoing one keyboard setting (a
/// layout or Caps Lock) on `text`.
///
/// Pass true for `is_readable` if `text` already parses. In that case, Caps Lock is considered only if
/// [`may_be_swapped`] returns true.
pub(super) fn variants(text: &[u8], is_readable: bool) -> Vec<(Vec<u8>, ScanRepairSet)> {
    let mut variants = Vec::new();
    if !is_readable || may_be_swapped(text) {
        let swapped = text.iter().map(|c| if c.is_ascii_alphabetic() { c ^ 0x20 } else { *c }).collect();
        add(&mut variants, text, swapped, ScanRepair::CapsLock);
    }
    let is_digit_first = text.first().is_some_and(u8::is_ascii_digit);
    if is_digit_first && text.iter().all(|c| is_layout_independent(*c)) {
        return variants;
    }
    // A layout that moves the key of an intact notation's marker cannot have typed it: the result would be no code.
    let marker = match text {
        [b'(', b'0'..=b'9', ..] => Some(b'('),
        [b'h', b't', b't', b'p', ..] if is_readable => Some(b'/'),
        _ => None,
    };
    for (at, layout) in LAYOUTS.iter().enumerate() {
        let has_digits = at < UNSHIFTED_DIGIT_LAYOUTS;
        // The remaining layouts need Shift for digits, so they turn a scan's leading digit into another character. They
        // cannot have produced a text that starts with a digit.
        if !has_digits && is_digit_first {
            break;
        }
        if marker.is_some_and(|marker| key_of(marker.into(), layout) != Some(marker)) {
            continue;
        }
        if let Some(typed) = undo_layout(text, layout, has_digits) {
            let repair = match *layout {
                QWERTZ => ScanRepair::KeyboardQwertz,
                AZERTY => ScanRepair::KeyboardAzerty,
                _ => ScanRepair::KeyboardOther,
            };
            let qwerty = (at >= LAYOUTS.len() - QWERTY_VARIANT_LAYOUTS).then(|| typed.iter().map(swap_y_z).collect());
            for typed in [Some(typed), qwerty].into_iter().flatten() {
                add(&mut variants, text, typed, repair);
            }
        }
    }
    variants
}

fn add(variants: &mut Vec<(Vec<u8>, ScanRepairSet)>, text: &[u8], typed: Vec<u8>, repair: ScanRepair) {
    if typed != text && !variants.iter().any(|(known, _)| *known == typed) {
        variants.push((typed, ScanRepairSet::NONE.and(repair)));
    }
}

const fn swap_y_z(c: &u8) -> u8 {
    match *c {
        b'Y' | b'y' => *c + 1,
        b'Z' | b'z' => *c - 1,
        other => other,
    }
}

/// Returns true if Caps Lock may have inverted the case of a text that already parses.
///
/// The text must contain a lowercase letter. Bracketed text must not contain a capital, and a link or URN must not have
/// a lowercase letter before its path.
fn may_be_swapped(text: &[u8]) -> bool {
    let has_lowercase = |text: &[u8]| text.iter().any(u8::is_ascii_lowercase);
    let front = match text.first() {
        Some(b'(') => return has_lowercase(text) && !text.iter().any(u8::is_ascii_uppercase),
        Some(c) if c.is_ascii_alphabetic() => text.split_inclusive(|c| *c == b'/').take(3).map(<[u8]>::len).sum(),
        _ => 0,
    };
    has_lowercase(text) && !text.get(..front).is_some_and(has_lowercase)
}

/// Returns true if `c` is typed with the same key in the US layout and in every layout that has [unshifted
/// digits](UNSHIFTED_DIGIT_LAYOUTS).
const fn is_layout_independent(c: u8) -> bool {
    c < b' ' || c.is_ascii_alphanumeric() && !matches!(c, b'Y' | b'Z' | b'i' | b'y' | b'z')
}

/// Maps `text` back to what the scanner sent. Returns `None` if `layout` cannot produce it.
fn undo_layout(text: &[u8], layout: &str, has_digits: bool) -> Option<Vec<u8>> {
    let mut typed = Vec::with_capacity(text.len());
    for shown in core::str::from_utf8(text).ok()?.chars() {
        let same = u8::try_from(shown).ok().filter(|c| *c < b' ' || has_digits && is_layout_independent(*c));
        typed.push(same.or_else(|| key_of(shown, layout))?);
    }
    Some(typed)
}

/// Finds the key that produces `shown` in `layout`, and returns that key's character on a US keyboard.
fn key_of(shown: char, layout: &str) -> Option<u8> {
    (b' '..).zip(layout.chars()).find(|(_, character)| *character == shown).map(|(key, _)| key)
}

/// The German keyboard.
pub(super) const QWERTZ: &str =
    " !Ä§$%/ä)=(`,ß.-0123456789Öö;´:_\"ABCDEFGHIJKLMNOPQRSTUVWXZYü#+&?^abcdefghijklmnopqrstuvwxzyÜ'*°";

/// The French keyboard.
pub(super) const AZERTY: &str =
    " 1%3457ù908+;):!à&é\"'(-è_çMm.=/§2QBCDEFGHIJKL?NOPARSTUVZXYW^*$6°²qbcdefghijkl,noparstuvzxyw¨µ£~";

/// The number of leading entries in [`LAYOUTS`] that produce digits without Shift.
const UNSHIFTED_DIGIT_LAYOUTS: usize = 14;

/// The number of final entries in [`LAYOUTS`] that also exist as QWERTY variants. The text does not show which variant
/// typed it, so both are tried.
const QWERTY_VARIANT_LAYOUTS: usize = 3;

/// Keyboards with Latin letters.
const LAYOUTS: [&str; 19] = [
    QWERTZ,
    // Swiss German
    " +à*ç%/ä)=(`,'.-0123456789éö;^:_\"ABCDEFGHIJKLMNOPQRSTUVWXZYü$¨&?§abcdefghijklmnopqrstuvwxzyè£!°",
    // Swiss French
    " +ä*ç%/à)=(`,'.-0123456789öé;^:_\"ABCDEFGHIJKLMNOPQRSTUVWXZYè$¨&?§abcdefghijklmnopqrstuvwxzyü£!°",
    // Italian
    " !°£$%/à)=(^,'.-0123456789çò;ì:_\"ABCDEFGHIJKLMNOPQRSTUVWXYZèù+&?\\abcdefghijklmnopqrstuvwxyzé§*|",
    // Spanish
    " !¨·$%/´)=(¿,'.-0123456789Ññ;¡:_\"ABCDEFGHIJKLMNOPQRSTUVWXYZ`ç+&?ºabcdefghijklmnopqrstuvwxyz^Ç*ª",
    // Latin American
    " ![#$%/{)=(¡,'.-0123456789Ññ;¿:_\"ABCDEFGHIJKLMNOPQRSTUVWXYZ´}+&?|abcdefghijklmnopqrstuvwxyz¨]*°",
    // Portuguese
    " !ª#$%/º)=(»,'.-0123456789Çç;«:_\"ABCDEFGHIJKLMNOPQRSTUVWXYZ+~´&?\\abcdefghijklmnopqrstuvwxyz*^`|",
    // Brazilian
    " !^#$%&~()*+,-.;0123456789Çç<=>:@ABCDEFGHIJKLMNOPQRSTUVWXYZ´][¨_'abcdefghijklmnopqrstuvwxyz`}{\"",
    // Swedish
    " !Ä#¤%/ä)=(`,+.-0123456789Öö;´:_\"ABCDEFGHIJKLMNOPQRSTUVWXYZå'¨&?§abcdefghijklmnopqrstuvwxyzÅ*^½",
    // Norwegian
    " !Æ#¤%/æ)=(`,+.-0123456789Øø;\\:_\"ABCDEFGHIJKLMNOPQRSTUVWXYZå'¨&?|abcdefghijklmnopqrstuvwxyzÅ*^§",
    // Danish
    " !Ø#¤%/ø)=(`,+.-0123456789Ææ;´:_\"ABCDEFGHIJKLMNOPQRSTUVWXYZå'¨&?½abcdefghijklmnopqrstuvwxyzÅ*^§",
    // British
    " !@£$%&'()*+,-./0123456789:;<=>?\"ABCDEFGHIJKLMNOPQRSTUVWXYZ[#]^_`abcdefghijklmnopqrstuvwxyz{~}¬",
    // Croatian
    " !Ć#$%/ć)=(*,'.-0123456789Čč;+:_\"ABCDEFGHIJKLMNOPQRSTUVWXZYšžđ&?¸abcdefghijklmnopqrstuvwxzyŠŽĐ¨",
    // Turkish
    " !İ^+%/i)=(_ö*ç.0123456789ŞşÖ-Ç:'ABCDEFGHIJKLMNOPQRSTUVWXYZğ,ü&?\"abcdefghıjklmnopqrstuvwxyzĞ;Üé",
    AZERTY,
    // Belgian
    " 1%3457ù908_;):=à&é\"'(§è!çMm.-/+2QBCDEFGHIJKL?NOPARSTUVZXYW^µ$6°²qbcdefghijkl,noparstuvzxyw¨£*³",
    // Hungarian
    " 'Á+!%=á)Ö(Ó,ü.-ö123456789Éé?ó:_\"ABCDEFGHIJKLMNOPQRSTUVWXZYőűú/Ü0abcdefghijklmnopqrstuvwxzyŐŰÚ§",
    // Czech
    " 1!3457§908ˇ,=.-é+ěščřžýáí\"ů?´:_2ABCDEFGHIJKLMNOPQRSTUVWXZYú¨)6%;abcdefghijklmnopqrstuvwxzy/'(°",
    // Slovak
    " 1!3457§908ˇ,=.-é+ľščťžýáí\"ô?´:_2ABCDEFGHIJKLMNOPQRSTUVWXZYúňä6%;abcdefghijklmnopqrstuvwxzy/)(°",
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_layout_that_moves_the_marker_gives_no_code() {
        use crate::scan::{ParseMode, notation, restore};
        for (text, marker) in
            [("(01)09504000059101(21)AZ-1", b'('), ("https://id.gs1.org/01/09504000059101/21/AZ-1", b'/')]
        {
            let skipped = LAYOUTS.into_iter().filter(|layout| key_of(marker.into(), layout) != Some(marker));
            let typed = Vec::from_iter(skipped.filter_map(|layout| undo_layout(text.as_bytes(), layout, false)));
            assert!(typed.len() > 10);
            for typed in typed {
                assert!(notation::read(&typed, ParseMode::Tolerant).is_err());
                assert!(restore::restored(&typed).is_ok_and(|readings| readings.is_empty()));
            }
        }
    }

    #[test]
    fn common_keys_are_the_same_on_all_keyboards_with_digits() {
        for (at, layout) in LAYOUTS.into_iter().enumerate() {
            assert_eq!(layout.chars().count(), 95, "{layout}");
            let is_same = |c: u8| key_of(char::from(c), layout) == Some(c);
            let common = (b' '..=b'~').filter(|c| is_layout_independent(*c));
            assert_eq!(common.into_iter().all(is_same), at < UNSHIFTED_DIGIT_LAYOUTS, "{layout}");
        }
    }
}
