//! Accounts for the records whose code means nothing here. A list of patients is complete only if their names do.

use super::selection::Selection;
use crate::{
    domain::{
        doses::Dose,
        prescriptions::types::CodeMapping,
        restrictions::letters::{
            medicines::MedicineFinder,
            resemblance::{is_contraction, is_typo},
        },
    },
    workflows::recalls::types::recipients::UnidentifiedMedicine,
};
use medproof_basics::search::{
    medicine_keys,
    name_kind::{NameKind, NameKinds},
};
use medproof_core::identity::MemberId;
use medproof_platform::api::problem::Problem;
use medproof_records::{PatientRecordStore, ResourceId, code_key, coding_key};
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// A member's records without a known code.
pub(super) struct UncodedRecords<'a> {
    records: &'a PatientRecordStore,
    member: MemberId,
    groups: Vec<UncodedGroup>,
}

/// The records that state their medicine alike.
struct UncodedGroup {
    /// The key that finds the records.
    key: String,
    /// The keys of their names and synonym.
    name_keys: Vec<String>,
    name: String,
    kinds: NameKinds,
    has_synonym: bool,
    /// True if they have the name of a known product.
    is_product: bool,
}

impl<'a> UncodedRecords<'a> {
    /// Reads one record of each group.
    pub(super) fn read(
        records: &'a PatientRecordStore,
        finder: &MedicineFinder<'_>,
        mappings: &[CodeMapping],
    ) -> Result<Self, Problem> {
        let MedicineFinder { index, member, .. } = finder;
        let mapped = mappings.iter().flat_map(|it| [code_key(&it.code), coding_key(&it.system, &it.code)]);
        let known = finder.products()?.iter().map(|(product, _)| code_key(product.code())).chain(mapped);
        let mut groups = Vec::new();
        for (key, given) in records.stated_medicines(*member, &known.collect())? {
            let dose = Dose::read(index, *member, &given)?;
            if !dose.has_known_code {
                let meant = finder.profile(&finder.meant_by(&dose.keys)?, None, "")?;
                let is_product = meant.is_some();
                let mut kinds = NameKinds::of(&given.names);
                kinds.confirm(NameKinds::of(&dose.synonym), NameKind::Brand);
                kinds.confirm(meant.map(|profile| profile.kinds).unwrap_or_default(), NameKind::Unclear);
                groups.push(UncodedGroup {
                    key,
                    name: given.stated_name().into(),
                    kinds,
                    has_synonym: dose.synonym.is_some(),
                    is_product,
                    name_keys: dose.keys,
                });
            }
        }
        Ok(Self { records, member: *member, groups })
    }

    /// Returns the search keys of the records that have one of these names, themselves or by a synonym.
    pub(super) fn keys_for(&self, names: &BTreeSet<String>) -> impl Iterator<Item = String> {
        self.groups.iter().filter(|group| group.has_name_in(names)).map(|group| group.key.clone())
    }

    /// Counts the records outside `listed` that may be of the selected goods for all that the node knows, by name.
    /// `open` has those of unidentified products.
    pub(super) fn unidentified(
        &self,
        selections: &[Selection<'_>],
        mut open: BTreeMap<ResourceId, String>,
        listed: &HashSet<ResourceId>,
    ) -> Result<Vec<UnidentifiedMedicine>, Problem> {
        for group in &self.groups {
            let (names, selections): (Vec<_>, Vec<_>) =
                selections.iter().filter_map(|selection| Some((group.open_name(selection)?, selection))).unzip();
            let Some(&name) = names.first() else { continue };
            for record in self.in_scope(&[group.key.clone()].into(), &selections)? {
                open.entry(record).or_insert_with(|| name.into());
            }
        }
        let mut names: Vec<_> = open.into_iter().filter(|it| !listed.contains(&it.0)).map(|it| it.1).collect();
        // The shortest spelling stands for those with amounts.
        names.sort_by_key(String::len);
        let mut by_name = BTreeMap::new();
        for name in names {
            by_name.entry(medicine_keys::label(&name)).or_insert(UnidentifiedMedicine { name, records: 0 }).records +=
                1;
        }
        Ok(by_name.into_values().collect())
    }

    /// Lists the records with one of the search keys whose batch and time do not rule them out.
    pub(super) fn in_scope(
        &self,
        keys: &BTreeSet<String>,
        selections: &[&Selection<'_>],
    ) -> Result<Vec<ResourceId>, Problem> {
        let is_wanted = |lot: &str| selections.iter().any(|selection| selection.may_cover(lot));
        let mut found = Vec::new();
        for record in
            self.records.find_given(self.member, (keys, &BTreeSet::new()), &is_wanted)?.into_values().flatten()
        {
            found.extend(self.is_given_in_time(record, selections)?.then_some(record));
        }
        Ok(found)
    }

    fn is_given_in_time(&self, record: ResourceId, selections: &[&Selection<'_>]) -> Result<bool, Problem> {
        if selections.iter().any(|selection| selection.filter.is_none()) {
            return Ok(true);
        }
        let Some((given, _)) = self.records.given_in(self.member, record)? else { return Ok(false) };
        selections.iter().try_fold(false, |is_any, selection| Ok(is_any || selection.passes(None, &given.time)?))
    }
}

impl UncodedGroup {
    fn has_name_in(&self, names: &BTreeSet<String>) -> bool {
        self.name_keys.iter().any(|key| names.contains(key))
    }

    /// Returns the name that staff must identify before the records can be compared with a selection: theirs or its own.
    fn open_name<'a>(&'a self, selection: &'a Selection<'_>) -> Option<&'a str> {
        let (own, selected) = self.kinds.beside(selection.kinds);
        let NameKinds([selected_chinese, _]) = selection.kinds;
        if self.has_name_in(&selection.keys) {
            None
        } else if own == NameKind::Generic && selected != NameKind::Brand {
            let is_near = |name: &String| {
                is_contraction(name, &selection.name)
                    || selection
                        .keys
                        .iter()
                        .any(|key| is_contraction(key, &self.name) || (!self.is_product && is_typo(name, key)))
            };
            let mut names = self.name_keys.iter().filter(|key| key.starts_with(medicine_keys::NAME));
            (!self.has_synonym && names.any(is_near)).then_some(&self.name)
        } else if self.kinds.0.contains(&Some(NameKind::Generic)) && selected_chinese <= Some(NameKind::Brand) {
            // One answer about a brand or an import settles all generic names.
            Some(if selection.name.is_empty() { &self.name } else { &selection.name })
        } else {
            Some(&self.name)
        }
    }
}
