//! Finds the products that a line is about, or may be about.

use super::{
    keys::{compared_info, is_decided, keys_of, licence_keys, name_keys, product_key},
    profile::MedicineProfile,
    profile_index::ProfileIndex,
    resemblance::is_typo,
    store::{self, LineInForce},
    types::{LetterLine, NewLetterLine, RecallLetter},
};
use crate::domain::{
    medicines::service::{links, mass, own, synonyms},
    restrictions::{boxes, matching::Matcher},
};
use medproof_basics::{
    error::Result,
    identifiers::{named_products, product_text},
    search::{medicine_keys, name_kind::NameKinds},
};
use medproof_core::{
    coverage::LotKey,
    identity::{Lot, MemberId, PackId, ProductCode},
    info::ProductInfo,
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::{invalid, names, problem::Problem};
use std::{
    cell::OnceCell,
    collections::{BTreeSet, HashMap},
};

/// The products on the ledger by their keys. They are read once, on first use.
pub(crate) struct MedicineFinder<'a> {
    pub(crate) index: LedgerIndex<'a>,
    pub(crate) member: MemberId,
    /// The only products to search, if not all.
    only: Option<BTreeSet<ProductCode>>,
    products: OnceCell<Result<Vec<(ProductCode, ProductInfo)>>>,
    profiles: OnceCell<ProfileIndex>,
    by_key: OnceCell<Result<HashMap<String, Vec<ProductCode>>>>,
    by_batch: OnceCell<Result<HashMap<LotKey, Vec<ProductCode>>>>,
}

impl<'a> MedicineFinder<'a> {
    pub(crate) const fn new(index: LedgerIndex<'a>, member: MemberId) -> Self {
        Self {
            index,
            member,
            only: None,
            products: OnceCell::new(),
            profiles: OnceCell::new(),
            by_key: OnceCell::new(),
            by_batch: OnceCell::new(),
        }
    }

    /// Creates a finder that searches only these products.
    pub(crate) fn among(index: LedgerIndex<'a>, member: MemberId, products: BTreeSet<ProductCode>) -> Self {
        Self { only: Some(products), ..Self::new(index, member) }
    }

    pub(super) fn searches(&self, product: &ProductCode) -> bool {
        self.only.as_ref().is_none_or(|only| only.contains(product))
    }

    /// Reads the medicine of a new line. The result has no rules yet.
    pub(in crate::domain::restrictions) fn identify(
        &self,
        new: &NewLetterLine,
        issuer: &str,
    ) -> std::result::Result<LetterLine, Problem> {
        let stated = [("medicine", &new.medicine), ("number", &new.number), ("maker", &new.maker)];
        let stated = stated.iter().filter_map(|(name, text)| super::optional_text(name, text).transpose());
        let medicine = stated.collect::<std::result::Result<Vec<_>, _>>()?.join(", ");
        let excluded = self.parse_codes(&new.excluded)?;
        let chosen = self.parse_codes(&new.products)?;
        let mut products = BTreeSet::new();
        let mut keys = BTreeSet::new();
        for text in [&new.medicine, &new.number].into_iter().flat_map(|text| parts(text)) {
            let codes = codes_in(text)?;
            keys.extend(medicine_keys::of_number(text).into_iter().filter(|_| codes.is_empty()));
            products.extend(self.parse_codes(&codes)?);
        }
        let by_number = &self.with_keys(&keys)? - &products;
        products.extend(by_number.iter().cloned());
        let names = BTreeSet::from_iter(medicine_keys::of_name(stated_name(new)));
        // A mistyped number may belong to another medicine, or to none. Then a pharmacist chooses.
        let known = self.name_keys(&products)?;
        let is_other_name = known.is_disjoint(&names);
        let names = medicine_keys::counterparts(&names);
        // A name that is only a part of the product's may be that of another medicine, which the product combines.
        let has_same_start = names.iter().any(|key| key.starts_with(medicine_keys::PART) && known.contains(key));
        if !names.is_empty() && !has_same_start {
            if is_other_name && !self.with_keys(&names)?.is_empty() {
                products = &products - &by_number;
            }
            products.extend(self.by_name(new)?);
            keys.extend(names);
        } else if products.is_empty() && chosen.is_empty() && !keys.is_empty() && !is_ndc(&medicine) {
            // Many products have no approval number on record, and a barcode has none.
            return Err(invalid::value("medicine", &medicine, "invalid.letter-number"));
        }
        if !chosen.is_empty() {
            products = chosen;
        }
        products.retain(|product| !excluded.contains(product));
        // A licence covers every pack size.
        for product in &products {
            let info = compared_info(&self.index, self.member, product)?.unwrap_or_default();
            keys.extend(licence_keys(&info, medicine_keys::counterparts(&name_keys(&info))));
        }
        if products.is_empty() && keys.is_empty() {
            return Err(invalid::parameter("medicine").because("invalid.letter-medicine"));
        }
        let mut profile = self.profile(&products, Some(stated_details(new)), issuer)?;
        let name = stated_name(new).trim().to_owned();
        if let Some(profile) = profile.as_mut().filter(|it| it.name != name && !name.is_empty() && !has_same_start) {
            profile.stated = (!NameKinds::of([&name]).is_only_brand()).then(|| [name, new.maker.trim().into()]);
        }
        // Earlier lines may say which medicine a bare code is, and which other codes it has.
        let is_bare = profile.is_none();
        for product in products.iter().filter(|_| is_bare) {
            for LineInForce { line, .. } in store::lines_with(self.index.view(), self.member, product_text(product))? {
                keys.extend(line.codes().filter(|code| !products.contains(code)).map(|code| product_key(&code)));
                keys.extend(line.keys);
                profile = profile.or(line.profile);
            }
        }
        let [products, excluded] = [products, excluded].map(|codes| codes.iter().map(product_text).collect());
        Ok(LetterLine { medicine, products, excluded, keys: Vec::from_iter(keys), profile, ..LetterLine::default() })
    }

    /// Merges the details of a line's products with those that its letter states.
    pub(crate) fn profile(
        &self,
        products: &BTreeSet<ProductCode>,
        stated: Option<ProductInfo>,
        issuer: &str,
    ) -> Result<Option<MedicineProfile>> {
        let known = products.iter().map(|product| self.info(product)).collect::<Result<Vec<_>>>()?;
        Ok(MedicineProfile::of(&Vec::from_iter(known.into_iter().flatten().chain(stated)), issuer))
    }

    /// Lists the line's products under all of the member's codes.
    pub(crate) fn named(&self, line: &LetterLine) -> Result<BTreeSet<ProductCode>> {
        let linked = line.codes().map(|code| links::products(&self.index, self.member, &code));
        Ok(linked.collect::<Result<Vec<_>>>()?.into_iter().flatten().collect())
    }

    /// Lists the packs on the ledger that a letter names by their serials.
    pub(crate) fn packs(&self, letter: &RecallLetter) -> Result<BTreeSet<PackId>> {
        let mut packs = BTreeSet::new();
        for line in letter.lines.iter().filter(|line| line.serials().next().is_some()) {
            for product in self.named(line)? {
                for serial in line.serials() {
                    packs.extend(self.index.canonical_pack(&PackId { product: product.clone(), serial })?);
                }
            }
        }
        Ok(packs)
    }

    /// Lists the other products that the line may mean, and about which nobody has decided.
    pub(crate) fn possible(&self, line: &LetterLine) -> Result<BTreeSet<ProductCode>> {
        let mut found = BTreeSet::new();
        let other_names = Vec::from_iter(self.under_other_names(line)?.iter().map(product_key));
        for key in line.keys.iter().chain(&other_names) {
            for product in self.with_keys([key])? {
                let linked = links::products(&self.index, self.member, &product)?;
                if !is_decided(&self.index, self.member, (line, key), &linked, None)? {
                    found.extend(linked);
                }
            }
        }
        Ok(found)
    }

    /// Completes a line that has its rules. It keeps the products that it may mean now, because a record without a batch
    /// would not find it by a hint.
    pub(super) fn note_other_names(&self, mut line: LetterLine) -> Result<LetterLine> {
        line.keys.extend(self.under_other_names(&line)?.iter().map(product_key));
        Ok(line)
    }

    /// Lists the products that may be the line's medicine under another name.
    pub(crate) fn under_other_names(&self, line: &LetterLine) -> Result<BTreeSet<ProductCode>> {
        if line.profile.is_none() { Ok(BTreeSet::new()) } else { self.profiles()?.likely(&self.index, line) }
    }

    /// Returns the keys that find the names and NDCs of these products.
    pub(crate) fn name_keys(&self, products: &BTreeSet<ProductCode>) -> Result<BTreeSet<String>> {
        let details = products
            .iter()
            .map(|product| compared_info(&self.index, self.member, product))
            .collect::<Result<Vec<_>>>()?;
        let mut keys = medicine_keys::counterparts(&Vec::from_iter(details.iter().flatten().flat_map(name_keys)));
        keys.extend(products.iter().flat_map(medicine_keys::of_code));
        Ok(keys)
    }

    pub(crate) fn with_keys<'k>(&self, keys: impl IntoIterator<Item = &'k String>) -> Result<BTreeSet<ProductCode>> {
        let mut found = BTreeSet::new();
        for key in keys {
            found.extend(self.by_key()?.get(key).into_iter().flatten().cloned());
        }
        Ok(found)
    }

    /// Lists the products that have one of the line's batches, in case its medicine is misspelt.
    pub(crate) fn with_batches(&self, line: &LetterLine) -> Result<BTreeSet<ProductCode>> {
        let read = || {
            let mut by_batch = HashMap::<_, Vec<_>>::new();
            for (product, lot) in self.index.lot_numbers()? {
                by_batch.entry(LotKey::from(&lot)).or_default().push(product);
            }
            Ok(by_batch)
        };
        let by_batch = self.by_batch.get_or_init(read).as_ref().map_err(Clone::clone)?;
        Ok(line.batches().filter_map(|lot| by_batch.get(&(&lot).into())).flatten().cloned().collect())
    }

    /// Lists the products that a record without a known code may mean by its names.
    pub(crate) fn meant_by(&self, dose_keys: &[String]) -> Result<BTreeSet<ProductCode>> {
        self.with_keys(&medicine_keys::counterparts(dose_keys))
    }

    /// Returns true if one of the products has a batch of exactly this number.
    pub(crate) fn has_batch(&self, products: &BTreeSet<ProductCode>, lot: &Lot) -> Result<bool> {
        for product in products {
            if self.index.lot(product, lot)?.is_some() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Lists the products that have a batch of exactly this number.
    pub(crate) fn with_batch(&self, lot: &Lot) -> Result<BTreeSet<ProductCode>> {
        let mut found = BTreeSet::new();
        for product in BTreeSet::from_iter(self.by_key()?.values().flatten()) {
            found.extend(self.index.lot(product, lot)?.map(|_| product.clone()));
        }
        Ok(found)
    }

    /// Returns the known keys that a line without a product misses by one typing mistake.
    pub(crate) fn near_names(&self, line: &LetterLine) -> Result<BTreeSet<String>> {
        let mut near = BTreeSet::new();
        // The line searches for the start of its own name as a part, too.
        let stems = line.keys.iter().filter_map(|key| key.strip_prefix(medicine_keys::PART));
        // Vitamins differ in one character by design.
        let stems = stems.filter(|stem| stem.is_ascii() || !stem.ends_with(|c: char| c.is_ascii()));
        for stated in stems.filter(|_| line.products.is_empty()).map(|stem| [medicine_keys::NAME, stem].concat()) {
            near.extend(self.by_key()?.keys().filter(|key| is_typo(&stated, key)).cloned());
        }
        Ok(near)
    }

    /// Returns the [near names](Self::near_names) of medicines with goods that the line covers. Many medicines differ in
    /// one character, so the others are only offered.
    pub(super) fn corrected_names(&self, line: &LetterLine) -> Result<BTreeSet<String>> {
        let scopes = line.scopes();
        let mut keys = BTreeSet::new();
        for key in self.near_names(line)? {
            for product in self.with_keys([&key])? {
                let mut has_goods = !Matcher::new(self.index, self.member).covered_lots(&product, &scopes)?.is_empty();
                for serial in line.serials() {
                    has_goods |=
                        boxes::batch(&self.index, self.member, &PackId { product: product.clone(), serial })?.is_some();
                }
                keys.extend(has_goods.then(|| key.clone()));
            }
        }
        Ok(keys)
    }

    pub(crate) fn info(&self, product: &ProductCode) -> Result<Option<ProductInfo>> {
        own::info(&self.index, self.member, product)
    }

    pub(super) fn parse_codes(&self, codes: &[String]) -> std::result::Result<BTreeSet<ProductCode>, Problem> {
        if codes.len() > MAX_PRODUCTS {
            return Err(invalid::parameter("products").because("invalid.stock-lines").with("max", MAX_PRODUCTS));
        }
        codes.iter().map(|code| Ok(links::canonical(&self.index, &names::product(code.trim())?)?)).collect()
    }

    /// Returns the products with exactly the stated name, strength and maker, if they differ only in pack size.
    fn by_name(&self, new: &NewLetterLine) -> Result<Vec<ProductCode>> {
        let stated = links::fold(&new.medicine);
        let mut found = Vec::<(ProductCode, ProductInfo)>::new();
        for product in self.with_keys(&medicine_keys::of_name(&new.medicine))? {
            let Some(info) = self.info(&product)? else { continue };
            let strength = links::fold(&info.strength);
            let is_strength = |rest: &str| {
                ["", &strength].contains(&rest)
                    || mass::parse(rest).is_some_and(|it| mass::parse(&strength) == Some(it))
            };
            let mut names = [&info.name_zh, &info.name_en].into_iter().filter(|name| !name.is_empty());
            if names.any(|name| stated.strip_prefix(&links::fold(name)).is_some_and(is_strength))
                && links::fold(&info.holder).contains(&links::fold(&new.maker))
                && new.number.trim().is_empty()
            {
                found.push((product, info.clone()));
            }
        }
        let is_one =
            found.is_sorted_by(|(_, one), (_, next)| one.holder == next.holder && links::is_same_strength(one, next));
        Ok(found.into_iter().filter(|_| is_one).map(|(product, _)| product).collect())
    }

    /// Lists all products, with the details that the member sees.
    pub(crate) fn products(&self) -> Result<&[(ProductCode, ProductInfo)]> {
        let with_own = |(product, info)| {
            let own =
                if own::has_info(self.index.view(), self.member, &product)? { self.info(&product)? } else { None };
            Ok((product, own.unwrap_or(info)))
        };
        let read = || match &self.only {
            Some(only) => only.iter().map(|it| Ok((it.clone(), self.info(it)?.unwrap_or_default()))).collect(),
            None => self.index.products()?.into_iter().map(with_own).collect(),
        };
        self.products.get_or_init(read).as_deref().map_err(Clone::clone)
    }

    pub(super) fn profiles(&self) -> Result<&ProfileIndex> {
        self.products().map(|products| self.profiles.get_or_init(|| ProfileIndex::new(products)))
    }

    fn by_key(&self) -> Result<&HashMap<String, Vec<ProductCode>>> {
        self.by_key.get_or_init(|| self.read_keys()).as_ref().map_err(Clone::clone)
    }

    fn read_keys(&self) -> Result<HashMap<String, Vec<ProductCode>>> {
        let mut by_key = HashMap::<_, Vec<_>>::new();
        for (product, info) in self.products()? {
            let keys = keys_of(product, Some(&synonyms::expand(self.index.view(), self.member, info)?));
            for key in synonyms::with_brands(self.index.view(), self.member, keys)? {
                by_key.entry(key).or_default().push(product.clone());
            }
        }
        Ok(by_key)
    }
}

/// Returns a line's own description of its medicine. Its name may be in any language.
fn stated_details(new: &NewLetterLine) -> ProductInfo {
    let is_approval = |part: &&str| is_number(part) && !is_ndc(part) && named_products(part).is_empty();
    ProductInfo {
        name_zh: stated_name(new).trim().into(),
        holder: new.maker.clone(),
        approval_number: parts(&new.number).chain(parts(&new.medicine)).filter(is_approval).collect(),
        ..ProductInfo::default()
    }
}

/// Returns the name in a line's `medicine`, which may also have numbers.
fn stated_name(new: &NewLetterLine) -> &str {
    let names: Vec<_> =
        parts(&new.medicine).filter(|part| !is_number(part) && named_products(part).is_empty()).collect();
    let has_number = names.len() < parts(&new.medicine).count();
    if has_number { names.first().copied().unwrap_or_default() } else { &new.medicine }
}

/// Returns true if a text starts like an NDC, which is part of its product's barcode.
fn is_ndc(text: &str) -> bool {
    text.starts_with("NDC") || (text.starts_with(|c: char| c.is_ascii_digit()) && text.contains('-'))
}

fn is_number(text: &str) -> bool {
    !medicine_keys::of_number(text).is_empty() && text.ends_with(|c: char| c.is_numeric() || "号號".contains(c))
}

/// Reads a product code or a scan. Refuses a mistyped GTIN, which would otherwise pass as an unknown approval number.
fn codes_in(text: &str) -> std::result::Result<Vec<String>, Problem> {
    if (12..=14).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_digit()) {
        names::product(text)?;
    }
    let is_ndc = is_ndc(text) && text.len() <= "12345-0678-90".len();
    Ok(named_products(text).iter().filter(|_| !is_ndc).map(product_text).collect())
}

/// Splits a field that has several numbers, or a number and a remark. A scan stays whole.
fn parts(text: &str) -> impl Iterator<Item = &str> {
    let is_scan = text.contains(['(', ']']) && !named_products(text.trim()).is_empty();
    text.split(move |c| !is_scan && ",;()、，；（）及".contains(c)).map(str::trim)
}

const MAX_PRODUCTS: usize = 100;
