//! Generates random serials.

use super::check_count;
use crate::workflows::{
    labels::types::{GenerateSerials, GeneratedSerials},
    packs::{service::goods::register_packs, types::goods::PackRegistration},
};
use medproof_basics::{code::Code, keyring};
use medproof_core::{hash::sha256, log::LeafIndex};
use medproof_platform::{
    api::problem::Problem,
    submit::{
        Submitter,
        call::{MemberRequest, event_with_receipt},
    },
};
use medproof_rules::body::{Act, EventBody};

/// Derives `count` serials of 16 letters and digits (80 bits each), which cannot be guessed without `seed`.
pub fn random(seed: &[u8; 32], count: usize) -> Vec<String> {
    let bytes = |number: u64| sha256(&[&seed[..], &number.to_be_bytes()].concat()).0;
    (0..).take(count).map(|number| bytes(number).iter().take(LETTERS_PER_SERIAL).map(letter).collect()).collect()
}

/// Generates serials and registers them in one event.
pub async fn generate(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    request: GenerateSerials,
) -> Result<GeneratedSerials, Problem> {
    let GenerateSerials { product, lot, count, quantity } = request;
    check_count("count", count)?;
    let serials = random(&keyring::random()?, count);
    let recorded = register_packs(submitter, call, PackRegistration { product, lot, quantity, serials }).await?;
    // Read the serials from the event: after a retry it is the first attempt's event, with that attempt's serials.
    let (event, _) = event_with_receipt(submitter.node, LeafIndex(recorded.index))?;
    let Ok(Act::PackRegister(packs)) = EventBody::decode(event.head().kind, event.body()).map(|body| body.act) else {
        return Err(Problem::new(Code::NodeIndex));
    };
    Ok(GeneratedSerials { recorded, serials: packs.serials.iter().map(|serial| serial.as_str().to_owned()).collect() })
}

/// Maps five bits of a byte to one of 32 characters that are not easily confused.
fn letter(byte: &u8) -> char {
    LETTERS.chars().nth(usize::from(byte % 32)).unwrap_or('0')
}

const LETTERS: &str = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
const LETTERS_PER_SERIAL: usize = 16;
