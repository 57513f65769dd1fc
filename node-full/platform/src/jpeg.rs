//! Removes everything from a JPEG file except the picture. The node never decodes the pixels.

use bytes::Bytes;
use img_parts::jpeg::{
    Jpeg,
    markers::{DHT, DQT, DRI, EOI, P, RST0, RST7, SOF0, SOF1, SOF2, SOI, SOS},
};

/// The maximum width and height of a photo, in pixels.
pub const MAX_SIDE: u16 = 2_048;

/// Returns the file with only the segments that a decoder needs. This drops EXIF, XMP, comments, thumbnails and any
/// data after the picture, such as the video of a motion photo.
///
/// Returns `None` unless the file is a complete baseline or progressive JPEG with one frame within [`MAX_SIDE`].
pub fn strip_metadata(file: Bytes) -> Option<Vec<u8>> {
    let mut jpeg = Jpeg::from_bytes(file).ok()?;
    jpeg.dimensions().filter(|(width, height)| *width.max(height) <= MAX_SIDE)?;
    let (mut stripped, mut frames) = (vec![P, SOI], 0);
    // The parser stops at the first scan, but metadata may also follow it. So parse again after each scan.
    for scans in 0..MAX_SCANS {
        let mut rest = None;
        for segment in jpeg.segments() {
            match segment.marker() {
                SOF0 | SOF1 | SOF2 => frames += 1,
                DHT | DQT | DRI | SOS => {}
                // Other frame types, which browsers cannot show.
                0xC3..=0xCF => return None,
                _ => continue,
            }
            let mut encoded = segment.clone().encoder().bytes();
            if segment.marker() == SOS {
                let scan_bytes = scan_len(encoded.get(segment.len()..)?)?;
                rest = Some(encoded.split_off(segment.len() + scan_bytes));
            }
            stripped.extend_from_slice(&encoded);
        }
        let Some(rest) = rest else {
            stripped.extend([P, EOI]);
            return (frames == 1 && scans > 0).then_some(stripped);
        };
        jpeg = Jpeg::from_bytes([&[P, SOI], &*rest].concat().into()).ok()?;
    }
    None
}

/// Returns the length of the compressed data at the start of `bytes`. It ends at the first marker that is neither a
/// stuffed zero nor a restart (ITU-T T.81 section B.1.1.5).
fn scan_len(bytes: &[u8]) -> Option<usize> {
    bytes.windows(2).position(|pair| matches!(pair, [P, next] if !matches!(*next, 0 | P | RST0..=RST7)))
}

/// Maximum number of scans. Progressive encoders write about ten.
const MAX_SCANS: usize = 32;

#[cfg(test)]
mod tests {
    use super::*;

    /// A frame of 8 × 8 pixels with two scans, and a comment before each.
    const FILE: &[u8] = b"\xff\xd8\xff\xc2\x00\x0b\x08\x00\x08\x00\x08\x01\x01\x11\x00\
        \xff\xfe\x00\x05GPS\xff\xda\x00\x08\x01\x01\x00\x00\x00\x00a\xff\x00b\
        \xff\xfe\x00\x05GPS\xff\xda\x00\x08\x01\x01\x00\x00\x00\x00c\xff\xd0d\xff\xd9";

    #[test]
    fn any_changed_byte_gives_a_refusal_or_a_file_with_nothing_left_to_strip() {
        assert_eq!(strip_metadata(FILE.into()).map(|stripped| stripped.len()), Some(FILE.len() - 14));
        for (index, value) in (0..FILE.len()).flat_map(|index| (0..=u8::MAX).map(move |value| (index, value))) {
            let changed = FILE.iter().enumerate().map(|(at, byte)| if at == index { value } else { *byte });
            let Some(stripped) = strip_metadata(changed.collect()) else { continue };
            assert_eq!(strip_metadata(stripped.clone().into()), Some(stripped), "byte {index} = {value}");
        }
    }
}
