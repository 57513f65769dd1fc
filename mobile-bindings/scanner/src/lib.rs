//! Barcode detection in greyscale images, for the Android app.
//!
//! Several preprocessing passes are tried until one finds a code: unchanged, blurred, sharpened, inverted, and rotated
//! for linear barcodes.

#![allow(
    clippy::cast_possible_truncation,
    clippy::cast_possible_wrap,
    clippy::cast_precision_loss,
    clippy::cast_sign_loss,
    reason = "pictures"
)]

mod picture;

use picture::GreyImage;
use rxing::{
    BarcodeFormat, BinaryBitmap, DecodeHints, Luma8LuminanceSource, MultiFormatReader, RXingResultMetadataType,
    RXingResultMetadataValue, Reader,
    common::{GlobalHistogramBinarizer, HybridBinarizer},
};
use std::{
    panic::catch_unwind,
    time::{Duration, Instant},
};

uniffi::setup_scaffolding!();

/// Decodes the barcodes in an 8-bit greyscale image. `longest_ms` is an approximate timeout for the search.
///
/// Each returned text starts with its symbology identifier (`]d2…`). A retail barcode is returned only if there is no
/// other code.
#[uniffi::export]
pub fn codes_in_picture(grey: Vec<u8>, width: u32, height: u32, longest_ms: u32) -> Vec<String> {
    let (begin, timeout) = (Instant::now(), Duration::from_millis(longest_ms.into()));
    let Some(picture) = GreyImage::new(grey, width as usize, height as usize) else { return Vec::new() };
    let mut retail_codes = Vec::new();
    for pass in PASSES {
        let (picture, formats) = pass(&picture);
        if let Some(code) = read(&picture, formats) {
            return vec![code];
        }
        if retail_codes.is_empty() {
            retail_codes.extend(read(&picture, RETAIL_FORMATS));
        }
        if begin.elapsed() > timeout {
            break;
        }
    }
    retail_codes
}

type PreprocessingPass = fn(&GreyImage) -> (GreyImage, &'static [BarcodeFormat]);

/// The preprocessing passes, most cost-effective first.
const PASSES: [PreprocessingPass; 12] = [
    |picture| (picture.downscaled(MAX_SIDE_FAST_PASS), ALL),
    |picture| (picture.downscaled(MAX_SIDE_FAST_PASS).inverted(), MATRIX_FORMATS),
    |picture| (picture.downscaled(MAX_SIDE_SLOW_PASS).contrasted(1, -1).contrasted(1, -1), ALL),
    |picture| (picture.downscaled(MAX_SIDE_SLOW_PASS).contrasted(1, -1).stretched(), ALL),
    |picture| (picture.downscaled(MAX_SIDE_SLOW_PASS).contrasted(6, 5), ALL),
    |picture| (picture.downscaled(MAX_SIDE_SLOW_PASS / 2).doubled().contrasted(6, 5), ALL),
    |picture| (picture.downscaled(MAX_SIDE_SLOW_PASS).rotated(DEG_45), LINEAR_FORMATS),
    |picture| (picture.downscaled(MAX_SIDE_SLOW_PASS).rotated((1.0, 0.0)), LINEAR_FORMATS),
    |picture| (picture.downscaled(MAX_SIDE_SLOW_PASS).rotated((-DEG_45.0, DEG_45.1)), LINEAR_FORMATS),
    |picture| (picture.downscaled(MAX_SIDE_SLOW_PASS).rotated(DEG_22_5), LINEAR_FORMATS),
    |picture| (picture.downscaled(MAX_SIDE_SLOW_PASS).rotated((-DEG_22_5.0, DEG_22_5.1)), LINEAR_FORMATS),
    |picture| (picture.downscaled(MAX_SIDE_SLOW_PASS).contrasted(6, 5).inverted(), MATRIX_FORMATS),
];

/// Decodes a barcode in one of these formats. A panic in the decoder is treated as no result, so it cannot crash the
/// app.
fn read(picture: &GreyImage, formats: &[BarcodeFormat]) -> Option<String> {
    catch_unwind(|| decoded(picture, formats)).ok().flatten()
}

fn decoded(picture: &GreyImage, formats: &[BarcodeFormat]) -> Option<String> {
    let source = || Luma8LuminanceSource::new(picture.pixels.clone(), picture.width as u32, picture.height as u32).ok();
    let hints = DecodeHints {
        TryHarder: Some(true),
        PossibleFormats: Some(formats.iter().copied().collect()),
        ..DecodeHints::default()
    };
    let mut reader = MultiFormatReader::default();
    let near = reader.decode_with_hints(&mut BinaryBitmap::new(HybridBinarizer::new(source()?)), &hints);
    let found = near.or_else(|cause| {
        let Some(source) = source() else { return Err(cause) };
        reader.decode_with_hints(&mut BinaryBitmap::new(GlobalHistogramBinarizer::new(source)), &hints)
    });
    let found = found.ok()?;
    let identifier = match found.getRXingResultMetadata().get(&RXingResultMetadataType::SYMBOLOGY_IDENTIFIER) {
        Some(RXingResultMetadataValue::SymbologyIdentifier(identifier)) => identifier.as_str(),
        _ => "",
    };
    // A leading GS character only marks the data as GS1 and is not a separator, so strip it.
    Some([identifier, found.getText().trim_start_matches('\u{1d}')].concat())
}

/// The sine and cosine of 45°.
const DEG_45: (f64, f64) = (std::f64::consts::FRAC_1_SQRT_2, std::f64::consts::FRAC_1_SQRT_2);
const DEG_22_5: (f64, f64) = (0.382_683, 0.923_880);

const MATRIX_FORMATS: &[BarcodeFormat] = &[BarcodeFormat::DATA_MATRIX, BarcodeFormat::QR_CODE];
const LINEAR_FORMATS: &[BarcodeFormat] = &[BarcodeFormat::CODE_128];
const ALL: &[BarcodeFormat] = &[BarcodeFormat::DATA_MATRIX, BarcodeFormat::QR_CODE, BarcodeFormat::CODE_128];
/// Retail barcodes, which are the same on all packs of a product.
const RETAIL_FORMATS: &[BarcodeFormat] = &[BarcodeFormat::EAN_13, BarcodeFormat::EAN_8, BarcodeFormat::UPC_A];

/// Maximum side length in pixels for fast passes. A lower limit would lose a small code in a 16-megapixel photo.
const MAX_SIDE_FAST_PASS: usize = 5_400;
/// Maximum side length in pixels for slower passes.
const MAX_SIDE_SLOW_PASS: usize = 2_400;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn very_thin_images_have_no_code() {
        for (width, height) in [(5_000, 1), (1, 5_000), (1, 1)] {
            assert!(codes_in_picture(vec![128; (width * height) as usize], width, height, u32::MAX).is_empty());
        }
    }
}
