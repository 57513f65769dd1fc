//! Medicines and their lots.

pub mod corrections;
pub mod links;
pub mod quantity;
pub mod synonyms;

use medproof_core::{
    encoding::Message,
    identity::ProductCode,
    info::ProductInfo,
    leaf::{self, StorageLimits},
    text::to_fragment,
};
use medproof_platform::{
    api::names::{product_text, state_name},
    submit::types::LedgerReceipt,
};
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize};

/// A request to register or update a medicine.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewMedicine {
    /// Its code: a GTIN-14, or `scheme:code`.
    pub product: String,
    /// The name in Chinese.
    pub name_zh: String,
    /// The name in English.
    pub name_en: String,
    /// The marketing authorisation holder.
    pub holder: String,
    /// The dosage form, such as `capsule`.
    pub form: String,
    /// The strength, such as `500 mg`.
    pub strength: String,
    /// The quantity in one pack.
    pub pack_size: String,
    /// The approval number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub approval_number: Option<String>,
    /// The ATC code.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub atc: Option<String>,
    /// Whether all serial numbers are random and cannot be guessed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub random_serials: Option<bool>,
    /// The storage limits; `null` for none.
    #[serde(default, deserialize_with = "deserialize_present", skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<TemperatureLimits>")]
    pub limits: Option<Option<TemperatureLimits>>,
    /// The member ID of the new issuer, if the update transfers the product to another member.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub issuer: Option<u32>,
}

/// The storage temperature limits of a medicine.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Limits")]
pub struct TemperatureLimits {
    /// The minimum temperature, in tenths of a degree Celsius.
    pub min_decicelsius: i16,
    /// The maximum temperature, in tenths of a degree Celsius.
    pub max_decicelsius: i16,
    /// The total time allowed outside the range, in minutes.
    pub cumulative_minutes: u16,
}

/// An alternative code for a product.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewProductAlias {
    /// The alternative code.
    pub alias: String,
    /// The product's code.
    pub product: String,
}

/// The details that should be printed on a medicine's box.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct MedicineInfo {
    /// The name in Chinese.
    pub name_zh: String,
    /// The name in English.
    pub name_en: String,
    /// The marketing authorisation holder.
    pub holder: String,
    /// The dosage form, such as `capsule`.
    pub form: String,
    /// The strength, such as `500 mg`.
    pub strength: String,
    /// The quantity in one pack.
    pub pack_size: String,
    /// The approval number.
    pub approval_number: String,
    /// The ATC code.
    pub atc: String,
    /// The storage limits, if any.
    pub limits: Option<TemperatureLimits>,
}

/// A registered product.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Product {
    /// Its code, as `scheme:code`.
    pub product: String,
    /// Its other codes.
    pub aliases: Vec<String>,
    /// The name of its state.
    pub state: String,
    /// The member responsible for it.
    pub issuer: u32,
    /// Whether all its serials are random.
    pub random_serials: bool,
    /// The details that should be printed on its box.
    pub info: Option<MedicineInfo>,
    /// The binary encoding of `info`. The ledger holds the hash of this encoding, which clients check before they show
    /// the product's names.
    pub info_message: Option<String>,
}

/// A medicine with its lots.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Medicine {
    /// The product.
    #[serde(flatten)]
    pub product: Product,
    /// Its lots.
    pub lots: Vec<MedicineLot>,
}

/// A lot of a medicine.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct MedicineLot {
    /// The lot number.
    pub lot: String,
    /// The expiry date, `YYYY-MM-DD`.
    pub expiry: String,
    /// The name of its state.
    pub state: String,
}

/// The results of a medicine search.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Medicines")]
pub struct MedicineSearchResults {
    /// The medicines on this page.
    pub medicines: Vec<Medicine>,
    /// The total number of matches.
    pub total: usize,
    /// Whether these are approximate matches, because nothing matched exactly.
    #[serde(default)]
    pub similar: bool,
}

/// The result of registering a medicine.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct RegisteredMedicine {
    /// The event's position on the ledger.
    #[serde(flatten)]
    pub recorded: LedgerReceipt,
    /// The registered details.
    pub info: MedicineInfo,
}

/// The Chinese and English names of a product or member.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Names")]
pub struct BilingualNames {
    /// The name in Chinese.
    pub name_zh: String,
    /// The name in English.
    pub name_en: String,
}

impl NewMedicine {
    /// Converts to the ledger's type, taking omitted fields from `current`.
    pub(crate) fn into_info(self, current: Option<ProductInfo>) -> ProductInfo {
        let (approval_number, atc, limits) =
            current.map(|info| (info.approval_number, info.atc, info.limits)).unwrap_or_default();
        ProductInfo {
            name_zh: self.name_zh,
            name_en: self.name_en,
            holder: self.holder,
            form: self.form,
            strength: self.strength,
            pack_size: self.pack_size,
            approval_number: self.approval_number.unwrap_or(approval_number),
            atc: self.atc.unwrap_or(atc),
            limits: self.limits.map_or(limits, |stated| stated.map(StorageLimits::from)),
        }
    }
}

impl Product {
    /// Builds the API view of `product` from its ledger data.
    pub fn new(
        product: &ProductCode,
        leaf: &leaf::Product,
        aliases: &[ProductCode],
        info: Option<&ProductInfo>,
    ) -> Self {
        Self {
            product: product_text(product),
            aliases: aliases.iter().map(product_text).collect(),
            state: state_name(leaf.state).to_owned(),
            issuer: leaf.issuer.0,
            random_serials: leaf.random_serials,
            info: info.map(MedicineInfo::from),
            info_message: info.map(|info| to_fragment(&info.to_bytes())),
        }
    }
}

impl From<&ProductInfo> for MedicineInfo {
    fn from(info: &ProductInfo) -> Self {
        let info = info.clone();
        Self {
            name_zh: info.name_zh,
            name_en: info.name_en,
            holder: info.holder,
            form: info.form,
            strength: info.strength,
            pack_size: info.pack_size,
            approval_number: info.approval_number,
            atc: info.atc,
            limits: info.limits.map(TemperatureLimits::from),
        }
    }
}

impl From<MedicineInfo> for ProductInfo {
    fn from(info: MedicineInfo) -> Self {
        let MedicineInfo { name_zh, name_en, holder, form, strength, pack_size, approval_number, atc, limits } = info;
        let limits = limits.map(StorageLimits::from);
        Self { name_zh, name_en, holder, form, strength, pack_size, approval_number, atc, limits }
    }
}

impl From<&ProductInfo> for BilingualNames {
    fn from(info: &ProductInfo) -> Self {
        Self { name_zh: info.name_zh.clone(), name_en: info.name_en.clone() }
    }
}

impl From<StorageLimits> for TemperatureLimits {
    fn from(limits: StorageLimits) -> Self {
        Self {
            min_decicelsius: limits.min_decicelsius,
            max_decicelsius: limits.max_decicelsius,
            cumulative_minutes: limits.cumulative_minutes,
        }
    }
}

impl From<TemperatureLimits> for StorageLimits {
    fn from(limits: TemperatureLimits) -> Self {
        Self {
            min_decicelsius: limits.min_decicelsius,
            max_decicelsius: limits.max_decicelsius,
            cumulative_minutes: limits.cumulative_minutes,
        }
    }
}

/// Deserializes a present field as `Some`, even if it is `null`.
fn deserialize_present<'de, T: Deserialize<'de>, D: Deserializer<'de>>(from: D) -> Result<Option<Option<T>>, D::Error> {
    Option::deserialize(from).map(Some)
}
