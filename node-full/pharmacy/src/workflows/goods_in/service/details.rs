//! Completes a line's medicine and batch from what is known, and compares them with it.

use super::{checks::compare_details, line::Goods, plan::Planner};
use crate::{
    domain::{
        catalogue,
        medicines::{
            service::{check_info, links, own, pack_contents, plausibility::is_distant, units_per_pack},
            types::MedicineInfo,
        },
        stock::counted::service::batch::Amount,
    },
    workflows::goods_in::types::{DeliveryLine, MedicineDetails, ReceiptAction},
};
use medproof_basics::{clock::format_day, code::Code};
use medproof_core::{
    identity::{Day, Lot, ProductCode},
    info::ProductInfo,
};
use medproof_platform::api::{
    invalid,
    names::{self, product_text},
    problem::Problem,
    warning::Warning,
};
use medproof_platform::submit::role::may_record;
use medproof_rules::Rule;
use serde_json::json;
use std::num::NonZeroU16;

impl Planner<'_> {
    /// Returns the medicine's details as the member sees them, or `None` if nobody has given it a name.
    pub(super) fn known_medicine(&self, product: &ProductCode) -> Result<Option<ProductInfo>, Problem> {
        let planned = self.plan.own.details.get(product).or_else(|| self.plan.new_products.get(product));
        if planned.is_some() {
            return Ok(planned.cloned());
        }
        if let Some(known) = own::info(&self.index, self.member, product)?.filter(has_name) {
            return Ok(Some(known));
        }
        let linked =
            self.same_as(product)?.map(|other| own::info(&self.index, self.member, &other)).transpose()?.flatten();
        let base = if linked.is_some() { linked } else { catalogue::service::find(self.node, self.member, product)? };
        let info = self.given.medicines.get(product).cloned().unwrap_or_default().over(base);
        check_info(&info).map_err(|problem| problem.extra("product", product_text(product)))?;
        Ok(Some(info).filter(has_name))
    }

    /// Returns the code of the known medicine that a line or an earlier link names for `product`.
    pub(super) fn same_as(&self, product: &ProductCode) -> Result<Option<ProductCode>, Problem> {
        match self.given.answers.get(product) {
            Some(Some(other)) => Ok(Some(links::canonical(&self.index, &names::product(other.trim())?)?)),
            _ => Ok(links::products(&self.index, self.member, product)?.into_iter().nth(1)),
        }
    }

    /// Compares the line's details with the medicine's. If somebody else recorded those, the line's become the member's
    /// own, and a contradiction becomes a dispute.
    pub(super) fn compare_medicine(
        &mut self,
        goods: &Goods,
        line: &DeliveryLine,
        medicine: &mut Option<ProductInfo>,
    ) -> Result<Option<Warning>, Problem> {
        let (Some(given), Some(known)) = (&line.medicine, medicine.clone()) else { return Ok(None) };
        let product = &goods.product;
        let is_foreign = own::product_recorder(&self.index, product)?.is_some_and(|recorder| recorder != self.member)
            && !own::has_info(self.index.view(), self.member, product)?
            && !self.plan.own.details.contains_key(product);
        let compared = compare_details(given, &known);
        if !is_foreign {
            return compared;
        }
        if let Err(problem) = &compared
            && !self.delivery.confirmed
        {
            return Err(problem.clone().extra("is_confirmable", true));
        }
        let is_disputed = compared.is_err() || has_other_name(given, &known);
        // The other fields of a disputed entry may describe the wrong medicine too.
        let own =
            given.clone().over(if is_disputed && has_name(&given.clone().over(None)) { None } else { Some(known) });
        check_info(&own)?;
        if let Some(lot) = goods.lot.clone().filter(|_| is_disputed) {
            self.plan.own.disputes.entry((product.clone(), lot)).or_default().1 = Some(own.clone());
        }
        self.plan.own.details.insert(product.clone(), own.clone());
        *medicine = Some(own);
        Ok(is_disputed.then_some(Warning::DetailsDisputed))
    }

    /// Fills in the expiry date from the ledger or from another line, and refuses a different one. Returns true if the
    /// user has confirmed a date that differs from the one that another hospital recorded.
    pub(super) fn complete_expiry(
        &mut self,
        goods: &mut Goods,
        same_as: Option<&ProductCode>,
    ) -> Result<bool, Problem> {
        let Some(lot) = &goods.lot else { return Ok(false) };
        let batch = (goods.product.clone(), lot.clone());
        let leaf = self.index.lot(&goods.product, lot)?;
        let linked = same_as.map(|other| self.expected_expiry(other, lot)).transpose()?.flatten();
        let expected = self.plan.own.dates.get(&batch).copied().or(self.expected_expiry(&goods.product, lot)?);
        let Some(known) = expected.or_else(|| self.given.expiries.get(&batch).copied()).or(linked) else {
            return Ok(false);
        };
        let printed = *goods.expiry.get_or_insert(known);
        if printed == known || leaf.is_some_and(|leaf| leaf.expiry == printed) {
            return Ok(false);
        }
        let problem = Problem::new(Rule::ExpiryMismatch)
            .with("expiry_ledger", format_day(known))
            .with("expiry_pack", format_day(printed));
        let recorder = own::batch_recorder(&self.index, &goods.product, lot)?;
        if recorder.is_none_or(|recorder| recorder == self.member) || self.plan.own.dates.contains_key(&batch) {
            return Err(problem);
        }
        if !self.delivery.confirmed {
            return Err(problem.advise("advice.other-hospitals-date").extra("is_confirmable", true));
        }
        self.plan.own.dates.insert(batch.clone(), printed);
        self.plan.own.disputes.entry(batch).or_default().0 = Some(printed);
        Ok(true)
    }

    /// Returns the units in an outside pack, or `None` if nobody has stated them or a pack size.
    pub(super) fn units(
        &self,
        product: &ProductCode,
        line: &DeliveryLine,
        medicine: &ProductInfo,
    ) -> Option<NonZeroU16> {
        let of = |info: &ProductInfo| (!info.pack_size.is_empty()).then(|| units_per_pack(info));
        let given = || line.medicine.iter().chain(self.given.medicines.get(product));
        line.units_per_pack
            .or_else(|| of(medicine))
            .or_else(|| given().find_map(|details| of(&details.clone().over(None))))
    }

    /// Refuses a new batch that looks mistyped, unless the user has confirmed it. Always refuses another spelling of a
    /// restricted batch.
    pub(super) fn require_plausible(&mut self, product: &ProductCode, lot: &Lot, expiry: Day) -> Result<(), Problem> {
        let similar = self.spellings.add(&self.index, product, lot)?;
        similar.iter().try_for_each(|other| self.require_receivable(product, other))?;
        if self.delivery.confirmed || self.index.lot(product, lot)?.is_some() {
            return Ok(());
        }
        let problem = match similar.first() {
            Some(other) => invalid::value("lot", lot.as_str(), "invalid.similar-lot").with("expected", other.as_str()),
            None if is_distant(self.node, expiry) => {
                invalid::value("expiry", &format_day(expiry), "invalid.distant-expiry")
            }
            None => return Ok(()),
        };
        Err(problem.advise("advice.confirm-batch").extra("is_confirmable", true))
    }

    /// Checks a counted quantity, and notes the pack size that the line states.
    pub(super) fn require_amount(
        &mut self,
        (product, lot): (&ProductCode, &Lot),
        medicine: &ProductInfo,
        line: &DeliveryLine,
        amount: Amount,
    ) -> Result<(), Problem> {
        let contents = pack_contents(medicine);
        amount.units(line.units_per_pack.map_or(contents, |size| contents.with_size(size)))?;
        self.plan.own.pack_sizes.extend(line.units_per_pack.map(|size| ((product.clone(), lot.clone()), size)));
        Ok(())
    }

    /// Asks whether a code is a medicine that the member knows by another code, unless the delivery answers that.
    pub(super) fn require_identified(
        &mut self,
        (product, lot): (&ProductCode, &Lot),
        medicine: &ProductInfo,
        same_as: Option<ProductCode>,
    ) -> Result<(), Problem> {
        let answer = self.given.answers.get(product);
        if self.compared.contains(product) || (answer.is_none() && (self.delivery.ask_later || same_as.is_some())) {
            return Ok(());
        }
        if let Some(other) = same_as.filter(|_| matches!(answer, Some(Some(_)))) {
            let is_planned = self.plan.new_products.contains_key(&other);
            if !is_planned && self.delivery.order.is_some() && self.index.product(&other)?.is_none() {
                // The code is only on the order, and a main code must be on the ledger.
                self.plan.own.links.push((product.clone(), other, true));
            } else {
                if !is_planned {
                    links::check_link(&self.index, self.member, &other, Some(medicine))?;
                }
                self.plan.own.links.push((other, product.clone(), true));
            }
        } else if let Some((other, info)) = self.lookalike((product, lot), medicine)? {
            if answer.is_none() {
                let name = if info.name_zh.is_empty() { &info.name_en } else { &info.name_zh };
                let problem =
                    Problem::new(Code::RequestSameMedicine).with("name", name).with("product", product_text(&other));
                return Err(problem
                    .extra("same_as", product_text(&other))
                    .extra("medicine", json!(MedicineInfo::from(&info))));
            }
            self.plan.own.links.push((other, product.clone(), false));
        }
        self.compared.insert(product.clone());
        Ok(())
    }

    /// Notes the events that a line needs, and the member's own facts about an outside batch.
    pub(super) fn add_batch(
        &mut self,
        (product, lot): (&ProductCode, &Lot),
        info: &ProductInfo,
        expiry: Day,
        action: ReceiptAction,
    ) -> Result<(), Problem> {
        let batch = (product.clone(), lot.clone());
        let leaf = self.index.lot(product, lot)?;
        if (leaf.is_none() || action == ReceiptAction::Record) && !may_record(self.node, self.member)? {
            return Err(Problem::new(Code::AccessMemberRole)
                .because("invalid.hospitals-record")
                .advise("advice.count-instead"));
        }
        match self.index.product_info(product)? {
            None => drop(self.plan.new_products.entry(product.clone()).or_insert_with(|| info.clone())),
            Some(recorded) if !has_name(&recorded) => drop(self.plan.own.details.insert(product.clone(), info.clone())),
            Some(_) => {}
        }
        match leaf {
            None if self.usability().has_passed(expiry) && self.node.ledger().rules_version(self.index.view())? < 5 => {
                return Err(Problem::new(Rule::Expired));
            }
            None => drop(self.plan.new_lots.insert(batch.clone(), expiry)),
            Some(_) if own::batch_recorder(&self.index, product, lot)?.is_none() => return Ok(()),
            Some(_) => {}
        }
        self.plan.own.seen_dates.insert(batch, expiry);
        Ok(())
    }

    /// Returns the date that the member expects on the packs of a batch, if anybody has stated one.
    fn expected_expiry(&self, product: &ProductCode, lot: &Lot) -> Result<Option<Day>, Problem> {
        let Some(leaf) = self.index.lot(product, lot)? else { return Ok(None) };
        Ok(Some(own::printed_expiry(&self.index, self.member, product, &leaf)?)
            .filter(|day| *day != own::UNKNOWN_EXPIRY))
    }

    /// Finds a medicine that looks the same: in this delivery, in the member's stock or, for a new code, on the ledger.
    fn lookalike(
        &self,
        (product, lot): (&ProductCode, &Lot),
        medicine: &ProductInfo,
    ) -> Result<Option<(ProductCode, ProductInfo)>, Problem> {
        let is_twin = |(other, info): &(&ProductCode, &ProductInfo)| {
            other.scheme() != product.scheme() && links::looks_same(medicine, info)
        };
        if let Some((other, info)) =
            self.plan.new_products.iter().find(is_twin).filter(|(other, _)| !self.given.answers.contains_key(other))
        {
            return Ok(Some((other.clone(), info.clone())));
        }
        let Some(other) = links::lookalike(&self.index, self.member, (product, medicine), Some(lot))? else {
            return Ok(None);
        };
        let is_relevant = self.index.product(product)?.is_none()
            || crate::domain::stock::has_had(&self.index, self.member, &other, None)?;
        Ok(own::info(&self.index, self.member, &other)?.filter(|_| is_relevant).map(|info| (other, info)))
    }
}

const fn has_name(info: &ProductInfo) -> bool {
    !(info.name_zh.is_empty() && info.name_en.is_empty())
}

/// Returns true if a typed name contradicts the known one. A longer or shorter form of it does not.
fn has_other_name(given: &MedicineDetails, known: &ProductInfo) -> bool {
    [(&given.name_zh, &known.name_zh), (&given.name_en, &known.name_en)].into_iter().any(|(typed, known)| {
        let (typed, known) = (links::fold(typed.as_deref().unwrap_or_default()), links::fold(known));
        !typed.contains(&known) && !known.contains(&typed)
    })
}
