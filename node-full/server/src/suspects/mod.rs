//! Suspect packs: alerts about them, and reports to the regulator and the issuer.

/// Raises alerts about suspect packs, and carries a suspicion to the regulator and the issuer.
pub mod service {
    pub use crate::compat::adapters::suspects::refused_at_goods_in;
}
pub use medproof_pharmacy::domain::suspects::types;
