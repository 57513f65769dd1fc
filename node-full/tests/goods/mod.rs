//! The sample medicine used in the node's tests.

use medproof_core::info::ProductInfo;

/// Returns product information without storage limits.
pub(crate) fn amoxicillin() -> ProductInfo {
    ProductInfo {
        name_zh: "阿莫西林".into(),
        name_en: "Amoxicillin".into(),
        holder: "Maker".into(),
        form: "capsule".into(),
        strength: "500 mg".into(),
        pack_size: "24".into(),
        approval_number: String::new(),
        atc: "J01CA04".into(),
        limits: None,
    }
}
