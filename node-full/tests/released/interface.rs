//! Describes a command-line or HTTP interface as sets of strings, so that two versions can be compared. The strings
//! name the features that callers rely on and the requirements that callers must meet.

use std::collections::{BTreeMap, BTreeSet};

/// The features that an interface offers, and the requirements that each one places on its caller.
#[derive(Clone, Debug, Default)]
pub(super) struct InterfaceSummary {
    features: BTreeSet<String>,
    requirements: BTreeMap<String, BTreeSet<String>>,
}

impl InterfaceSummary {
    pub(super) fn add_feature(&mut self, offer: impl Into<String>) {
        self.features.insert(offer.into());
    }

    pub(super) fn add_requirement(&mut self, offer: &str, demand: impl Into<String>) {
        self.requirements.entry(offer.to_owned()).or_default().insert(demand.into());
    }

    /// Adds the value at `path`, which can be any one of `variants`. A feature is added if any variant has it. A
    /// requirement is added only if it applies in every variant that has the feature.
    pub(super) fn add_any(&mut self, path: &str, variants: Vec<Self>) {
        let demanded: BTreeSet<&String> = variants.iter().flat_map(|variant| variant.requirements.keys()).collect();
        for offer in demanded {
            let having = variants.iter().filter(|variant| offer == path || variant.features.contains(offer));
            let demands = having.map(|variant| variant.requirements.get(offer).cloned().unwrap_or_default());
            let by_all = demands.reduce(|all, other| &all & &other).unwrap_or_default();
            self.requirements.entry(offer.clone()).or_default().extend(by_all);
        }
        self.features.extend(variants.iter().flat_map(|variant| variant.features.iter().cloned()));
    }

    pub(super) fn len(&self) -> usize {
        self.features.len()
    }

    /// Lists the breaking changes in `newer`: removed features, and new requirements on existing features.
    pub(super) fn breaking_changes_in(&self, newer: &Self) -> Vec<String> {
        let gone = self.features.difference(&newer.features).map(|offer| format!("gone: {offer}"));
        let known = newer.requirements.iter().filter(|(offer, _)| self.features.contains(*offer));
        let demanded = known.flat_map(|(offer, demands)| {
            let before = self.requirements.get(offer);
            let new = demands.iter().filter(move |demand| before.is_none_or(|before| !before.contains(*demand)));
            new.map(move |demand| format!("newly demanded: {offer}: {demand}"))
        });
        gone.chain(demanded).collect()
    }
}
