//! Checks run when a store is opened: the newest block is intact and the store was not rolled back.

use crate::{
    error::{DamageKind, HeaderRef, StoreError},
    record::RecordId,
    view::StoreView,
};
use medproof_core::header::{Header, Height};

/// Verifies the newest block, which a node must do before it serves or signs anything.
pub(crate) fn check_tip(view: &StoreView) -> Result<(), StoreError> {
    let Some(tip) = view.tip() else { return Ok(()) };
    let height = tip.height();
    let contradicts = |record| StoreError::damaged(record, DamageKind::Contradicts);
    let absent = |record| StoreError::damaged(record, DamageKind::Absent);
    check_certificate(view, tip)?;
    let (size, root) = tip.log().ok_or(contradicts(RecordId::Header(height)))?;
    let tail = view.log_tail()?;
    if (tail.size(), tail.root()) != (size, root) {
        return Err(contradicts(RecordId::Tile { level: 0, index: size.0 / 256 }));
    }
    if tip.state_root() != Some(view.state_root()) || !view.root_is_valid()? {
        return Err(contradicts(view.root_record()));
    }
    view.set(tip.next_set_hash())?.ok_or(absent(RecordId::Set(*tip.next_set_hash())))?;
    Ok(())
}

/// Checks the certificate of a header that the store holds.
pub(crate) fn check_certificate(view: &StoreView, header: &Header) -> Result<(), StoreError> {
    let height = header.height();
    let set = view
        .set(header.set_hash())?
        .ok_or(StoreError::damaged(RecordId::Set(*header.set_hash()), DamageKind::Absent))?;
    match view.certificate(height)? {
        None if height == Height(0) => Ok(()),
        None => Err(StoreError::damaged(RecordId::Certificate(height), DamageKind::Absent)),
        Some(certificate) if certificate.verify(header, &set).is_ok() => Ok(()),
        Some(_) => Err(StoreError::damaged(RecordId::Certificate(height), DamageKind::Contradicts)),
    }
}

/// Detects a rollback: checks that the store contains `newest`, the newest header recorded outside the store.
pub(crate) fn check_newest(view: &StoreView, newest: Option<HeaderRef>) -> Result<(), StoreError> {
    let Some(newest) = newest else { return Ok(()) };
    let found = match view.header(newest.height)? {
        Some(header) => Some(HeaderRef { height: header.height(), hash: header.hash() }),
        None => view.mark(),
    };
    if found == Some(newest) { Ok(()) } else { Err(StoreError::RolledBack { newest, found }) }
}
