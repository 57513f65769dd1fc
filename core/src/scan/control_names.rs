//! Control characters that arrive as text, such as `<GS>`.

use super::split::{GS, any_part};
use alloc::vec::Vec;

/// Case-insensitive spellings of each control character. The list for GS ends with the glyphs that screens display for
/// that character.
const NAMES: [(&str, u8); 3] = [
    (
        "{GS}/<GS>/[GS]/(GS)/{FNC1}/<FNC1>/[FNC1]/(FNC1)/%1D/\\x1D/\\u001D/<0x1D>/&#29;/&#x1D;/^]/\u{241d}/\u{fffd}/\u{2194}/\u{25a1}/\u{25af}",
        GS,
    ),
    ("{RS}/<RS>/[RS]/(RS)/%1E/\\x1E/\\u001E/<0x1E>/&#30;/&#x1E;/\u{241e}", 0x1e),
    ("{EOT}/<EOT>/[EOT]/(EOT)/%04/\\x04/\\u0004/<0x04>/&#4;/&#x4;/\u{2404}", 0x04),
];

/// Replaces spelled-out control characters with the real ones. Returns `None` if there are none.
pub(super) fn replace_names(text: &[u8]) -> Option<Vec<u8>> {
    let mut out = Vec::with_capacity(text.len());
    let mut rest = text;
    while let Some((first, tail)) = rest.split_first() {
        let (byte, len) = control_at(rest).unwrap_or((*first, 1));
        out.push(byte);
        rest = if len == 1 { tail } else { rest.get(len..).unwrap_or_default() };
    }
    (out.len() < text.len()).then_some(out)
}

/// Returns the control character spelled out at the start of `text`, and the length of that spelling.
fn control_at(text: &[u8]) -> Option<(u8, usize)> {
    if !matches!(text.first(), Some(b'{' | b'<' | b'[' | b'(' | b'%' | b'\\' | b'&' | b'^' | 0xe2 | 0xef))
        || matches!(text, [b'(', b'0'..=b'9', ..])
    {
        return None;
    }
    NAMES.iter().find_map(|(names, control)| {
        let mut len = 0;
        let begins = any_part(names.as_bytes(), b'/', &mut |name| {
            len = name.len();
            text.get(..len).is_some_and(|front| front.eq_ignore_ascii_case(name))
        });
        begins.then_some((*control, len))
    })
}
