//! Greyscale images and filters that make barcodes easier to decode.

/// An 8-bit greyscale image in row-major order.
#[derive(Clone, Debug)]
pub(crate) struct GreyImage {
    pub(crate) pixels: Vec<u8>,
    pub(crate) width: usize,
    pub(crate) height: usize,
}

impl GreyImage {
    /// Creates an image. Returns `None` if it is empty or the pixel count does not match the dimensions.
    pub(crate) fn new(pixels: Vec<u8>, width: usize, height: usize) -> Option<Self> {
        let is_valid = width > 0 && height > 0 && width.checked_mul(height) == Some(pixels.len());
        is_valid.then_some(Self { pixels, width, height })
    }

    /// Downscales by an integer factor, averaging pixels, so that no side exceeds `max_side`.
    pub(crate) fn downscaled(&self, max_side: usize) -> Self {
        let factor = self.width.max(self.height).div_ceil(max_side).max(1);
        if factor == 1 {
            return self.clone();
        }
        self.generate((self.width / factor).max(1), (self.height / factor).max(1), |x, y| {
            let rows = self.pixels.chunks_exact(self.width).skip(y * factor).take(factor);
            let sum: usize =
                rows.flat_map(|row| row.iter().skip(x * factor).take(factor)).map(|grey| usize::from(*grey)).sum();
            (sum / (factor * factor)) as u8
        })
    }

    /// Upscales by a factor of two with bilinear interpolation.
    pub(crate) fn doubled(&self) -> Self {
        self.generate(2 * self.width, 2 * self.height, |x, y| {
            let near = |at: usize| {
                (at.div_ceil(2).saturating_sub(1), at / 2 + at % 2, if at.is_multiple_of(2) { 3 } else { 1 })
            };
            let ((left, right, across), (top, bottom, along)) = (near(x), near(y));
            let row = |y| self.at(left, y) * (4 - across) + self.at(right, y) * across;
            ((row(top) * (4 - along) + row(bottom) * along) / 16) as u8
        })
    }

    /// Inverts the brightness.
    pub(crate) fn inverted(&self) -> Self {
        Self { pixels: self.pixels.iter().map(|grey| u8::MAX - grey).collect(), ..*self }
    }

    /// Sharpens the image. Each pixel is compared with the mean of the pixels within `radius`. The difference is
    /// multiplied by `factor` and added to the pixel. A `factor` of -1 blurs the image instead.
    pub(crate) fn contrasted(&self, radius: usize, factor: i32) -> Self {
        let around = blur_and_transpose(&blur_and_transpose(&self.pixels, self.width, radius), self.height, radius);
        let pixels = self.pixels.iter().zip(around).map(|(grey, around)| {
            let grey = i32::from(*grey);
            (grey + factor * (grey - i32::from(around))).clamp(0, 255) as u8
        });
        Self { pixels: pixels.collect(), ..*self }
    }

    /// Stretches the contrast to the full range from black to white.
    pub(crate) fn stretched(&self) -> Self {
        let mut counts = [0_usize; 256];
        for grey in &self.pixels {
            if let Some(count) = counts.get_mut(usize::from(*grey)) {
                *count += 1;
            }
        }
        // Ignore the darkest and lightest 0.5 % of pixels.
        let outliers = self.pixels.len() / 200;
        let mut sum = 0;
        let dark = counts.iter().position(|count| {
            sum += count;
            sum > outliers
        });
        let mut sum = 0;
        let light = counts.iter().rposition(|count| {
            sum += count;
            sum > outliers
        });
        let (dark, light) = (dark.unwrap_or(0) as i32, light.unwrap_or(255) as i32);
        let range = (light - dark).max(1);
        let pixels = self.pixels.iter().map(|grey| ((i32::from(*grey) - dark) * 255 / range).clamp(0, 255) as u8);
        Self { pixels: pixels.collect(), ..*self }
    }

    /// Rotates around the centre by the angle with this sine and cosine, keeping the image size.
    pub(crate) fn rotated(&self, (sin, cos): (f64, f64)) -> Self {
        let middle = (self.width as f64 / 2.0, self.height as f64 / 2.0);
        self.generate(self.width, self.height, |x, y| {
            let (x, y) = (x as f64 - middle.0, y as f64 - middle.1);
            let (x, y) = (x * cos - y * sin + middle.0, x * sin + y * cos + middle.1);
            let is_inside = x >= 0.0 && y >= 0.0 && (x as usize) < self.width && (y as usize) < self.height;
            if !is_inside {
                return 0;
            }
            let ((left, top), (across, along)) = ((x as usize, y as usize), (x.fract(), y.fract()));
            let row = |y| f64::from(self.at(left, y)) * (1.0 - across) + f64::from(self.at(left + 1, y)) * across;
            (row(top) * (1.0 - along) + row(top + 1) * along) as u8
        })
    }

    fn generate(&self, width: usize, height: usize, grey: impl Fn(usize, usize) -> u8) -> Self {
        let positions = (0..height).flat_map(|y| (0..width).map(move |x| (x, y)));
        Self { pixels: positions.map(|(x, y)| grey(x, y)).collect(), width, height }
    }

    /// Returns the pixel at a position, clamped to the image.
    fn at(&self, x: usize, y: usize) -> u32 {
        let index = y.min(self.height - 1) * self.width + x.min(self.width - 1);
        self.pixels.get(index).copied().map_or(0, u32::from)
    }
}

/// Box-blurs each row with radius `radius` and transposes the result, so applying it twice blurs both axes.
fn blur_and_transpose(pixels: &[u8], width: usize, radius: usize) -> Vec<u8> {
    let (height, count) = (pixels.len() / width, 2 * radius + 1);
    let mut result = vec![0; pixels.len()];
    for (y, row) in pixels.chunks_exact(width).enumerate() {
        let at = |x: usize| row.get(x.saturating_sub(radius).min(width - 1)).copied().map_or(0, usize::from);
        let mut sum: usize = (0..count).map(at).sum();
        for x in 0..width {
            if let Some(mean) = result.get_mut(x * height + y) {
                *mean = (sum / count) as u8;
            }
            sum = sum + at(x + count) - at(x);
        }
    }
    result
}

#[cfg(test)]
mod tests {
    use super::GreyImage;

    fn picture(width: usize, pixels: &[u8]) -> GreyImage {
        GreyImage::new(pixels.to_vec(), width, pixels.len() / width).unwrap_or_else(|| unreachable!("whole rows"))
    }

    #[test]
    fn pixel_count_must_match_dimensions() {
        assert!(GreyImage::new(vec![0; 5], 2, 3).is_none() && GreyImage::new(Vec::new(), 0, 0).is_none());
        assert!(GreyImage::new(vec![0; 6], usize::MAX, 3).is_none());
    }

    #[test]
    fn resizing_preserves_brightness() {
        let (small, large) = (picture(2, &[0, 100, 200, 40]), picture(2, &[0, 100, 200, 40]).doubled());
        assert_eq!((large.width, large.height, large.at(0, 0), large.at(3, 3)), (4, 4, 0, 40));
        assert_eq!(small.downscaled(1).pixels, [85]);
        assert_eq!(small.downscaled(2).pixels, small.pixels);
        assert_eq!(small.rotated((0.0, 1.0)).pixels, small.pixels);
    }

    #[test]
    fn filters_adjust_contrast() {
        let line = picture(3, &[90, 120, 90]);
        assert_eq!(line.contrasted(1, -1).pixels, [100, 100, 100]);
        assert_eq!(line.contrasted(1, 2).pixels, [70, 160, 70]);
        assert_eq!(line.stretched().pixels, [0, 255, 0]);
        assert_eq!(line.inverted().pixels, [165, 135, 165]);
    }
}
