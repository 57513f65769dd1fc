//! The rules of an answer, in the order in which they apply.

mod expiry;
mod listed;
mod questions;
mod recalls;
mod shop;
mod summary;

pub(super) use expiry::{expires_at, needs_recheck};
pub(super) use listed::{KINDS, add_link, add_why, describe, kind_of};
pub(super) use questions::alternatives;
pub(super) use recalls::{RecallMessages, own_recall};

use super::{Decision, Tone, message, situation::Situation};
use crate::verdict::{Purpose, codes};

pub(super) fn apply(situation: &Situation<'_>) -> Decision {
    let outcome = situation.outcome(situation.purpose());
    let mut decision = questions::ask(situation, &outcome).unwrap_or_else(|| summary::summarize(situation, &outcome));
    listed::add_class(situation, &mut decision);
    recalls::add_batches(situation, &mut decision);
    listed::add_possible(situation, &mut decision);
    listed::add_links(situation, &mut decision);
    expiry::apply(situation, &outcome, &mut decision);
    recalls::require_list(situation, &outcome, &mut decision);
    listed::add_copy_date(situation, &mut decision);
    add_denial(situation, &mut decision);
    shop::compare(situation, &mut decision);
    advise_holder(situation, &mut decision);
    decision.expires_at = decision.tone.is_calm().then(|| expiry::expires_at(situation));
    decision
}

/// Warns that the same serial was scanned more than once.
pub(super) fn mark_duplicate(situation: &Situation<'_>, decision: &mut Decision) {
    if decision.tone == Tone::Bad {
        decision.add_title("answer.duplicate");
    } else {
        decision.supersede(Decision::whole(Tone::Warn, "answer.duplicate"));
        advise_holder(situation, decision);
    }
}

/// Turns the answer red if the holder did not get the pack on its dispensing day. No check clears that.
fn add_denial(situation: &Situation<'_>, decision: &mut Decision) {
    const COPIED: &str = "answer.cause.copied";
    if situation.replies.denied && decision.tone == Tone::Bad {
        decision.add_title(COPIED);
    } else if situation.replies.denied {
        let mut copied = Decision::whole(Tone::Bad, COPIED);
        copied.headline = summary::stop_headline(situation.purpose(), COPIED);
        decision.supersede(copied);
    }
}

/// Tells a holder with any warning not to stop their treatment.
fn advise_holder(situation: &Situation<'_>, decision: &mut Decision) {
    const ADVICE: &str = "answer.keep-treatment";
    let is_said = decision.next.iter().any(|next| ["answer.pharmacist", codes::RECALL_REPORTED].contains(&&*next.code));
    if situation.purpose() != Purpose::Holder || decision.tone > Tone::Warn || is_said {
        return;
    }
    if decision.next.is_empty() { decision.add_title(ADVICE) } else { decision.next.push(message::title(ADVICE)) }
}
