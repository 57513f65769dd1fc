//! Compares a list's description of a product with the ledger's.

use medproof_core::{info::ProductInfo, leaf::StorageLimits};
use medproof_lists::{Code as ListCode, ListError};

/// Returns a note if the list states something other than the ledger. Details that either one omits do not count.
pub(super) fn note(listed: &ProductInfo, ledger: &ProductInfo) -> Option<ListError> {
    // A name that was given in one language fills both, so the two names need to agree only in one.
    let is_known = |name: &String| is_same(name, &ledger.name_zh) || is_same(name, &ledger.name_en);
    let is_bilingual = |info: &ProductInfo| info.name_zh != info.name_en;
    let names = [(&listed.name_zh, &ledger.name_zh), (&listed.name_en, &ledger.name_en)];
    let is_settled = !is_bilingual(ledger) && names.iter().any(|(name, _)| is_known(name));
    let limits = [listed, ledger].map(|info| info.limits.map(range).unwrap_or_default());
    let [listed_limits, ledger_limits] = &limits;
    let details = [
        (&listed.strength, &ledger.strength),
        (&listed.form, &ledger.form),
        (&listed.pack_size, &ledger.pack_size),
        (&listed.holder, &ledger.holder),
        (&listed.approval_number, &ledger.approval_number),
        (&listed.atc, &ledger.atc),
        (listed_limits, ledger_limits),
    ];
    let names = names.into_iter().filter(|(name, _)| !is_settled && !is_known(name));
    let details =
        details.into_iter().filter(|(own, other)| !own.is_empty() && !other.is_empty() && !is_same(own, other));
    let (mut found, mut other): (Vec<&str>, Vec<&str>) =
        names.chain(details).map(|(own, other)| (own.as_str(), other.as_str())).unzip();
    found.dedup();
    other.dedup();
    let note = ListError::new(ListCode::NoteLedger).with("found", found.join("; ")).with("other", other.join("; "));
    (!found.is_empty()).then_some(note)
}

/// Compares two texts, ignoring case and spaces.
fn is_same(one: &str, other: &str) -> bool {
    let fold = |text: &str| text.split_whitespace().collect::<String>().to_lowercase();
    fold(one) == fold(other)
}

fn range(limits: StorageLimits) -> String {
    format!("{}–{} °C", f32::from(limits.min_decicelsius) / 10.0, f32::from(limits.max_decicelsius) / 10.0)
}
