//! The verified contents of a bundle: a proof that comes with product details, member details and a timeline.

use crate::{Verdict, record::record};

record! {
    /// The result of verifying a bundle: the verdict, and the parts of the bundle that match its proof.
    Opened {
        /// The verdict, based on the proof alone.
        verdict: Verdict,
        /// The product information, if proved.
        product: Option<ProductInfo>,
        /// The member organisation that released the lot, if proved.
        issuer: Option<MemberInfo>,
        /// The history of events, dated by day. Present only if the history was proved to be complete.
        timeline: Option<Vec<Happening>>,
        /// One error code for each part that does not match the proof: `bundle.product-refused`,
        /// `bundle.issuer-refused` or `bundle.timeline-refused`.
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
        /// The total number of minutes that a pack is allowed to spend outside this temperature range.
        cumulative_minutes: Option<u16>,
    }
}

record! {
    /// The names, GLN and web domains of a member organisation.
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
    /// One event in a timeline. It gives only the signer's role, because only member organisations are allowed to see
    /// who signed.
    Happening {
        /// The event kind, as in `docs/reference/events.md`. Display an unknown kind as "other".
        kind: u16,
        /// The day, counted from 1970-01-01.
        day: u32,
        /// The numeric code of the role in which the member signed the event.
        role: u8,
    }
}
