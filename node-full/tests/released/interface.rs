//! An interface as comparable sets of strings: the features that callers can rely on, and the requirements on callers.

use std::collections::{BTreeMap, BTreeSet};

/// The features that an interface offers, and the requirements that each one places on its caller.
#[derive(Clone, Debug, Default)]
pub(super) struct Interface {
    offers: BTreeSet<String>,
    demands: BTreeMap<String, BTreeSet<String>>,
}

impl Interface {
    pub(super) fn offer(&mut self, offer: impl Into<String>) {
        self.offers.insert(offer.into());
    }

    pub(super) fn demand(&mut self, offer: &str, demand: impl Into<String>) {
        self.demands.entry(offer.to_owned()).or_default().insert(demand.into());
    }

    /// Merges the alternative `variants` of the value at `path`. A feature is offered if any variant offers it. A
    /// requirement applies only if all variants with that feature have it.
    pub(super) fn add_any(&mut self, path: &str, variants: Vec<Self>) {
        let demanded: BTreeSet<&String> = variants.iter().flat_map(|variant| variant.demands.keys()).collect();
        for offer in demanded {
            let having = variants.iter().filter(|variant| offer == path || variant.offers.contains(offer));
            let demands = having.map(|variant| variant.demands.get(offer).cloned().unwrap_or_default());
            let by_all = demands.reduce(|all, other| &all & &other).unwrap_or_default();
            self.demands.entry(offer.clone()).or_default().extend(by_all);
        }
        self.offers.extend(variants.iter().flat_map(|variant| variant.offers.iter().cloned()));
    }

    pub(super) fn len(&self) -> usize {
        self.offers.len()
    }

    /// Lists the breaking changes in `newer`: removed features, and new requirements on existing features.
    pub(super) fn breaking_changes_in(&self, newer: &Self) -> Vec<String> {
        let gone = self.offers.difference(&newer.offers).map(|offer| format!("gone: {offer}"));
        let known = newer.demands.iter().filter(|(offer, _)| self.offers.contains(*offer));
        let demanded = known.flat_map(|(offer, demands)| {
            let before = self.demands.get(offer);
            let new = demands.iter().filter(move |demand| before.is_none_or(|before| !before.contains(*demand)));
            new.map(move |demand| format!("newly demanded: {offer}: {demand}"))
        });
        gone.chain(demanded).collect()
    }
}
