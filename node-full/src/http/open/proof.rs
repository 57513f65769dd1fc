//! Proofs for scans, and buckets.

use crate::{
    api::{
        code::Code,
        problem::Problem,
        proof::{BucketView, ProofRequest, ProofView},
    },
    http::{
        answer::{self, BUCKET, Form, JSON, PROOF, choose},
        app_state::{AppState, Shared},
        ask::{self, Asked, parameter},
    },
    service::public::proofs::{self, BucketSource, GuessQuota},
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    response::Response,
};
use medproof_core::{
    bucket::{MAX_BITS, MIN_BITS},
    encoding::Message,
    header::Height,
    proof::{Proof, QrProof},
    state::{self, Prefix},
    text,
};

/// Returns the proof for the scan `code`, or for the commitment to the patient record `record`.
pub(in crate::http) async fn one(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let form = choose(&asked.headers, FORMS)?;
    let have = asked.optional("have")?.map(Height);
    if let Some(record) = asked.text("record") {
        let record = crate::ledger::keyring::from_hex(record).ok_or_else(|| parameter("record"))?;
        return serve(&proofs::prove_record(&app.node, record, have)?, form);
    }
    let code = asked.text("code").ok_or_else(|| parameter("code"))?;
    serve(&proofs::prove(&app.node, &[code], have, guess_quota(&app, &asked))?, form)
}

/// Returns one proof for many scans.
pub(in crate::http) async fn many(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Result<Response, Problem> {
    let form = choose(&asked.headers, FORMS)?;
    let many: ProofRequest = ask::json(&asked, &bytes)?;
    // Proving thousands of leaves is slow, so keep it off the async workers.
    let work = tokio::task::spawn_blocking(move || {
        let codes: Vec<&str> = many.codes.iter().map(String::as_str).collect();
        let proof = proofs::prove(&app.node, &codes, many.have.map(Height), guess_quota(&app, &asked))?;
        serve(&proof, form)
    });
    work.await.unwrap_or_else(|_| Err(Problem::new(Code::NodeBusy)))
}

/// Returns all packs of `product` under a prefix, which hides the pack that the client is interested in.
pub(in crate::http) async fn bucket(
    State(app): State<Shared>,
    Path((bits, hex)): Path<(String, String)>,
    asked: Asked,
) -> Result<Response, Problem> {
    let form = choose(&asked.headers, &[(Form::Bytes, BUCKET), (Form::Json, JSON)])?;
    let product = ask::product(asked.text("product").ok_or_else(|| parameter("product"))?)?;
    let bits =
        bits.parse().ok().filter(|bits| (MIN_BITS..=MAX_BITS).contains(bits)).ok_or_else(|| parameter("bits"))?;
    let prefix = prefix(bits, &hex).ok_or_else(|| parameter("prefix"))?;
    let source = BucketSource::find(&app.node, &product)?;
    let bucket = source.bucket(prefix, asked.optional("have")?.map(Height))?;
    if form == Form::Bytes {
        return Ok(answer::message(&bucket, BUCKET));
    }
    let leaves = bucket.state.as_state_proof().leaves().count();
    Ok(answer::json(&BucketView { height: bucket.header.height().0, bits, leaves }))
}

/// Returns the rate limit on guessable keys. Authenticated callers are exempt.
pub(super) fn guess_quota<'a>(app: &'a AppState, asked: &'a Asked) -> GuessQuota<'a> {
    if asked.caller.is_some() {
        return None;
    }
    Some(Box::new(|count| app.gate.limits.check_exact(&asked.key, count)))
}

fn serve(proof: &Proof, form: Form) -> Result<Response, Problem> {
    Ok(match form {
        Form::Bytes => answer::message(proof, PROOF),
        Form::Text => {
            let qr = QrProof::from_proof(proof).ok_or_else(|| Problem::new(Code::ProofSize))?;
            answer::bytes(text::to_qr_text(&qr.to_bytes()).into_bytes(), "text/plain; charset=utf-8")
        }
        _ => answer::json(&ProofView {
            height: proof.header().height().0,
            time_ms: proof.header().time().0,
            keys: proof.keys().len(),
            hand_overs: proof.hand_overs().len(),
            len_bytes: proof.to_bytes().len(),
            fragment: text::to_fragment(&proof.to_bytes()),
        }),
    })
}

/// Parses a prefix of `bits` bits from the minimum number of hexadecimal digits.
fn prefix(bits: u8, hex: &str) -> Option<Prefix> {
    let digits = usize::from(bits).div_ceil(4);
    if hex.len() != digits {
        return None;
    }
    let whole = crate::ledger::keyring::from_hex::<32>(&format!("{hex:0<64}"))?;
    let (path, prefix) = (state::Path::new(whole), Prefix::new(&state::Path::new(whole), bits));
    (prefix.first() == &path).then_some(prefix)
}

const FORMS: &[(Form, &str)] = &[(Form::Bytes, PROOF), (Form::Json, JSON), (Form::Text, "text/plain")];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_has_its_digits_and_no_bits_beyond() {
        assert_eq!(prefix(36, "123456789").map(|prefix| prefix.len_bits()), Some(36));
        assert!(prefix(33, "123456788").is_some());
        assert!(prefix(33, "123456789").is_none());
        assert!(prefix(36, "12345678").is_none());
        assert!(prefix(32, "1234567g").is_none());
    }
}
