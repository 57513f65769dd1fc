//! Replay protection for event numbers. Each can be used once, in any order within a window of 256.

use crate::refusal::{ExecutionError, Rule, refuse};
use medproof_core::leaf::ReplayWindow;

const WINDOW: u64 = 256;

/// Marks `number` as used and returns the updated replay window.
pub(crate) fn mark_used(counter: Option<ReplayWindow>, number: u64) -> Result<ReplayWindow, ExecutionError> {
    let ReplayWindow { highest, used } = counter.unwrap_or(ReplayWindow { highest: 0, used: [0; 32] });
    if number > highest + WINDOW {
        return refuse(Rule::EventNumberAhead);
    }
    if number + WINDOW <= highest {
        return refuse(Rule::EventNumberOld);
    }
    if number > highest {
        return Ok(ReplayWindow { highest: number, used: set(shifted(used, number - highest), 0) });
    }
    let offset = highest - number;
    if is_set(&used, offset) {
        return refuse(Rule::EventNumberUsed);
    }
    Ok(ReplayWindow { highest, used: set(used, offset) })
}

/// Tests a bit, counting from the least significant bit of the last byte.
fn is_set(used: &[u8; 32], offset: u64) -> bool {
    let byte = used.iter().rev().nth((offset / 8) as usize);
    byte.is_some_and(|byte| byte >> (offset % 8) & 1 == 1)
}

fn set(mut used: [u8; 32], offset: u64) -> [u8; 32] {
    if let Some(byte) = used.iter_mut().rev().nth((offset / 8) as usize) {
        *byte |= 1 << (offset % 8);
    }
    used
}

/// Returns the bitmap shifted by `by` positions. This is needed when the highest used number grows by that amount.
fn shifted(used: [u8; 32], by: u64) -> [u8; 32] {
    let (bytes, bits) = (usize::try_from(by / 8).unwrap_or(usize::MAX), by % 8);
    let byte_at = |at: usize| used.get(at.saturating_add(bytes)).copied().unwrap_or(0);
    std::array::from_fn(|at| (u16::from_be_bytes([byte_at(at), byte_at(at + 1)]) << bits >> 8) as u8)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    fn code(result: Result<ReplayWindow, ExecutionError>) -> Option<Rule> {
        match result {
            Err(ExecutionError::Refused(refusal)) => Some(refusal.rule),
            _ => None,
        }
    }

    /// Computes the expected result with a simple set-based model.
    fn model(used: &BTreeSet<u64>, number: u64) -> Option<Rule> {
        let highest = used.last().copied().unwrap_or(0);
        if number > highest + 256 {
            Some(Rule::EventNumberAhead)
        } else if number as i64 <= highest as i64 - 256 {
            Some(Rule::EventNumberOld)
        } else {
            used.contains(&number).then_some(Rule::EventNumberUsed)
        }
    }

    #[test]
    fn each_number_counts_once_within_the_window() {
        let (mut counter, mut used, mut seed) = (None, BTreeSet::new(), 7_u64);
        for _ in 0..20_000 {
            seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            let highest: u64 = used.last().copied().unwrap_or(0);
            let number = (highest + 270).saturating_sub((seed >> 33) % 560).max(1);
            let taken = mark_used(counter.clone(), number);
            assert_eq!(code(taken.as_ref().map(ReplayWindow::clone).map_err(copy)), model(&used, number), "{number}");
            if let Ok(taken) = taken {
                used.insert(number);
                counter = Some(taken);
            }
        }
        assert!(used.len() > 1_000);
    }

    fn copy(error: &ExecutionError) -> ExecutionError {
        match error {
            ExecutionError::Refused(refusal) => ExecutionError::Refused(*refusal),
            ExecutionError::Read(_) => unreachable!("counters are not read here"),
        }
    }

    #[test]
    fn bitmap_matches_the_specification() {
        let counter = mark_used(mark_used(None, 1).ok(), 9).ok();
        let mut used = [0; 32];
        (used[31], used[30]) = (1, 1);
        assert_eq!(counter, Some(ReplayWindow { highest: 9, used }));
    }
}
