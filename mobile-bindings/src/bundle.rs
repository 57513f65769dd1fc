//! Records for the contents of a verified bundle.

use crate::{Verdict, record::record};

record! {
    /// A verdict together with the verified parts of its bundle.
    Opened {
        /// The verdict, based on the proof alone.
        verdict: Verdict,
        /// The product information, if proved.
        product: Option<ProductInfo>,
        /// The member that released the lot, if proved.
        issuer: Option<MemberInfo>,
        /// The history by day, if proved to be complete.
        timeline: Option<Vec<Happening>>,
        /// Codes of the parts that do not match the proof: `bundle.product-refused`, `bundle.issuer-refused`,
        /// `bundle.timeline-refused`.
        refused: Vec<String>,
    }
}

record! {
    /// A product's names, marketing details and storage limits.
    ProductInfo {
        /// Generic name in Chinese.
        name_zh: String,
        /// Generic name in English.
        name_en: String,
        /// The marketing authorisation holder.
        holder: String,
        /// Dosage form.
        form: String,
        /// Strength, with its unit.
        strength: String,
        /// Contents of a pack.
        pack_size: String,
        /// Approval number.
        approval_number: String,
        /// ATC code (WHO).
        atc: String,
        /// Lowest storage temperature, in 0.1 °C.
        min_decicelsius: Option<i16>,
        /// Highest storage temperature, in 0.1 °C.
        max_decicelsius: Option<i16>,
        /// Total minutes a pack may spend outside these limits.
        cumulative_minutes: Option<u16>,
    }
}

record! {
    /// A member's names, GLN and web domains.
    MemberInfo {
        /// Name in Chinese.
        name_zh: String,
        /// Name in English.
        name_en: String,
        /// Global Location Number, 13 digits, or empty.
        gln: String,
        /// The domains of its web shops.
        domains: Vec<String>,
    }
}

record! {
    /// A timeline entry: kind, day and role. Only members can see which member acted.
    Happening {
        /// The event kind, as in `docs/events.md`. Display an unknown kind as "other".
        kind: u16,
        /// The day, counted from 1970-01-01.
        day: u32,
        /// Number of the member role that signed it.
        role: u8,
    }
}
