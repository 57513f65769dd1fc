//! Applies what a device has verified since a check to the facts of that check.

use super::{
    CheckItem,
    entry::{Entry, change},
    learn,
    lists::SafetyLists,
};
use crate::{
    answer::{Change, Facts, Timestamp},
    plain::Client,
};

/// Adds the recalls, holds and forks that `client` has verified since `facts` were proved. Call it before you assess
/// stored facts: the check of one pack can reveal the recall of another. Only a new check can lift a warning.
pub fn with_later_warnings(client: &Client, mut facts: Facts, now: Timestamp) -> Facts {
    if client.is_forked() && facts.item.is_some() && facts.reading().is_some() {
        facts.failure = Some("trust.fork".into());
    }
    let proved_ms = facts.batch.as_ref().or(facts.item.as_ref()).and_then(|proved| proved.time_ms);
    if proved_ms.is_none_or(|time_ms| time_ms >= client.certified_ms()) {
        return facts;
    }
    let mut entry = Entry::new(CheckItem::default());
    entry.reading = facts.reading();
    entry.facts = facts.clone();
    facts.recalls.extend(
        learn::recalls_for(client, &entry)
            .filter(|recall| entry.facts.recalls.iter().all(|old| old.lot != recall.lot || old.code != recall.code))
            .cloned(),
    );
    facts.listed = SafetyLists::default().facts(client, &facts, false, None);
    if matches!(change(&entry.facts, &facts, now.0), Some(Change::Recalled | Change::Blocked)) {
        facts
    } else {
        entry.facts
    }
}
