//! Describes another member's recall as a letter, so that it finds stock under other names as the member's own letters do.

use super::{
    medicines::MedicineFinder,
    store,
    types::{LetterLine, LineRule, RecallLetter},
};
use crate::domain::restrictions::restricted::{RestrictedBatch, is_recalled};
use medproof_basics::{
    error::Result,
    identifiers::{parse_product, product_text},
};
use medproof_core::{
    coverage::{Coverage, ItemLabel, RecallScope},
    identity::Lot,
};

/// Builds the letter, which is never stored. It has no line unless the goods are recalled and in none of the member's letters.
pub(crate) fn letter(finder: &MedicineFinder<'_>, (product, lot): &RestrictedBatch) -> Result<RecallLetter> {
    let MedicineFinder { index, member, .. } = finder;
    let number = lot.as_ref().map_or("", Lot::as_str);
    let mut letter = RecallLetter { id: format!("{} {number}", product_text(product)), ..RecallLetter::default() };
    let state = match lot {
        Some(lot) => index.lot(product, lot)?.map(|leaf| leaf.state),
        None => index.product(product)?.map(|(_, leaf)| leaf.state),
    };
    let label = ItemLabel::of_lot(number);
    let own = store::lines_with(index.view(), *member, product_text(product))?;
    let is_own = own.iter().flat_map(|it| it.line.scopes()).any(|scope| scope.coverage(&label) == Coverage::Covered);
    if state.is_some_and(is_recalled) && !is_own {
        let products = [product.clone()].into();
        letter.lines.push(LetterLine {
            products: vec![product_text(product)],
            keys: Vec::from_iter(finder.name_keys(&products)?),
            rules: vec![lot.as_ref().map_or(LineRule::All, |lot| LineRule::from(&RecallScope::Lot(lot.into())))],
            profile: finder.profile(&products, None, "")?,
            ..LetterLine::default()
        });
    }
    Ok(letter)
}

/// Returns the recalled goods, if the ID is that of such a letter.
pub(crate) fn parse_id(id: &str) -> Option<RestrictedBatch> {
    let (product, lot) = id.rsplit_once(' ')?;
    Some((parse_product(product)?, Lot::new(lot).ok()))
}
