//! The optional details of a medicine, shared by the commands that record, correct and take over medicines.

use super::medicine::decicelsius;
use clap::Args;
use medproof_server::{goods_in::types::MedicineDetails, medicines::types::TemperatureLimits};

/// Details of a medicine; each may be left out.
#[derive(Debug, Default, PartialEq, Args)]
pub(crate) struct MedicineDetailArgs {
    /// The name in Chinese.
    #[arg(long)]
    name_zh: Option<String>,
    /// The name in English.
    #[arg(long)]
    name_en: Option<String>,
    /// The marketing authorisation holder.
    #[arg(long)]
    holder: Option<String>,
    /// The form, such as `capsule`.
    #[arg(long)]
    form: Option<String>,
    /// The strength, such as `500 mg`.
    #[arg(long)]
    strength: Option<String>,
    /// The quantity in one pack.
    #[arg(long)]
    pack_size: Option<String>,
    /// The approval number.
    #[arg(long)]
    approval_number: Option<String>,
    /// The ATC code.
    #[arg(long)]
    atc: Option<String>,
    /// The lowest storage temperature, in °C.
    #[arg(long, requires = "max_celsius", allow_negative_numbers = true)]
    min_celsius: Option<f32>,
    /// The highest storage temperature, in °C.
    #[arg(long, requires = "min_celsius", allow_negative_numbers = true)]
    max_celsius: Option<f32>,
    /// The total time allowed outside these temperatures, in minutes.
    #[arg(long, requires = "min_celsius")]
    cumulative_minutes: Option<u16>,
}

impl MedicineDetailArgs {
    /// Returns the details, or `None` if no option was given.
    pub(crate) fn given(self) -> Option<MedicineDetails> {
        if self == Self::default() {
            return None;
        }
        let limits = self.min_celsius.zip(self.max_celsius).map(|(min, max)| TemperatureLimits {
            min_decicelsius: decicelsius(min),
            max_decicelsius: decicelsius(max),
            cumulative_minutes: self.cumulative_minutes.unwrap_or(0),
        });
        let Self { name_zh, name_en, holder, form, strength, pack_size, approval_number, atc, .. } = self;
        Some(MedicineDetails { name_zh, name_en, holder, form, strength, pack_size, approval_number, atc, limits })
    }
}
