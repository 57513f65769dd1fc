//! Checks arriving goods for what their batch number alone does not show: the box, the date and the medicine's name.

use super::{
    line::Goods,
    plan::{PlannedLine, Planner},
};
use crate::{
    domain::restrictions::{
        boxes, goods,
        letters::{store, unidentified},
        notices,
        usability::Restriction,
    },
    workflows::goods_in::types::DeliveryLine,
};
use medproof_basics::code::Code;
use medproof_core::{
    identity::{Lot, ProductCode},
    info::ProductInfo,
};
use medproof_platform::api::{problem::Problem, warning::Warning};

impl Planner<'_> {
    /// Refuses a suspect or recalled box, and gives a box the batch that it was scanned with before. A suspect that the
    /// ledger has on its way to the member `is_expected`: it is received, and then quarantined.
    pub(super) fn recognise_box(&mut self, goods: &mut Goods, is_expected: bool) -> Result<(), Problem> {
        let Some(pack) = goods.pack().or_else(|| goods.sample.clone()) else { return Ok(()) };
        if is_expected {
            self.current.is_suspect |= boxes::is_under_suspicion(&self.index, self.member, &pack)?;
        } else if boxes::is_suspect(&self.index, self.member, &pack)? {
            return Err(Problem::new(Code::NodeStockSuspect));
        }
        if !self.recalls.serials.contains_key(&pack.product) {
            let serials = self.usability().recalled_serials(&pack.product)?;
            self.recalls.serials.insert(pack.product.clone(), serials);
        }
        if let Some(found) = self.recalls.serials.get(&pack.product).and_then(|serials| serials.find(&pack.serial)) {
            let problem = found.problem();
            if !self.current.is_returned {
                return Err(problem);
            }
            self.tolerate(problem)?;
        }
        let in_delivery = self.plan.own.boxes.get(&pack).cloned();
        let Some(known) = in_delivery.or(boxes::batch(&self.index, self.member, &pack)?) else { return Ok(()) };
        let stated = goods.lot.get_or_insert_with(|| known.clone());
        if stated.is_same(&known) {
            return Ok(());
        }
        // Staff can correct a typing mistake, but not move a box out of a recalled batch.
        self.require_receivable(&pack.product, &known)?;
        if self.delivery.confirmed {
            Ok(())
        } else {
            Err(boxes::other_batch(&known, stated).extra("is_confirmable", true))
        }
    }

    /// Matches a complete line, and notes its box and its printed number. Asks about a medicine that a letter may mean.
    pub(super) fn compare_with_letters(
        &mut self,
        goods: &Goods,
        line: &DeliveryLine,
        medicine: &ProductInfo,
    ) -> Result<Option<Warning>, Problem> {
        let Some(lot) = &goods.lot else { return Ok(None) };
        let batch = (goods.product.clone(), lot.clone());
        let printed = line.lot.as_deref().map(str::trim).filter(|typed| Lot::new(typed).is_err());
        self.plan.own.printed_lots.extend(printed.map(|printed| (batch.clone(), printed.to_owned())));
        self.plan.own.boxes.extend(goods.sample.clone().map(|pack| (pack, lot.clone())));
        if let Some(known) = self.recalls.warnings.get(&batch) {
            return Ok(*known);
        }
        let usability = self.usability();
        let mut item = usability.matcher().goods(&goods.product, Some(lot))?;
        item.products.extend(self.same_as(&goods.product)?.filter(|other| !item.products.contains(other)));
        item.label.expiry = goods.expiry;
        item.info = Some(medicine.clone());
        let hit = usability.matcher().hits(&item)?.into_iter().next();
        let listed = usability.in_safety_list(&item)?.into_iter().next();
        let warning = match hit.map(Restriction::of_hit).or(listed) {
            None => self.note_unidentified(&goods.product, &item)?,
            Some(found) if found.prevents_receipt() => return self.tolerate(found.problem()).map(|()| None),
            Some(_) if self.delivery.confirmed || self.delivery.ask_later => Some(Warning::PossiblyRecalled),
            Some(found) => return Err(found.problem().advise("advice.receive-blocked").extra("is_confirmable", true)),
        };
        self.recalls.warnings.insert(batch, warning);
        Ok(warning)
    }

    /// Returns true if another member has reported a recall of one of the line's batches, or if that cannot be read.
    pub(super) fn is_reported(&mut self, line: &PlannedLine) -> bool {
        line.contents.iter().any(|(product, lot, _)| {
            let read = || !matches!(notices::foreign_report(&self.index, self.member, product, lot), Ok(None));
            *self.recalls.reported.entry((product.clone(), lot.clone())).or_insert_with(read)
        })
    }

    /// Notes the letters whose medicine cannot be told from the goods.
    fn note_unidentified(&mut self, product: &ProductCode, goods: &goods::Goods) -> Result<Option<Warning>, Problem> {
        let letters =
            self.recalls.letters.take().map_or_else(|| store::in_force(self.index.view(), self.member), Ok)?;
        let questions = unidentified::questions(self.index, self.member, goods, self.recalls.letters.insert(letters))?;
        self.plan.own.unidentified.extend(questions.iter().map(|(letter, _)| (product.clone(), letter.clone())));
        Ok(questions.first().map(|_| Warning::UnidentifiedMedicine))
    }
}
