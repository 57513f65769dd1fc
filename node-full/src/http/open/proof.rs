//! Proofs about scans, and buckets.

use crate::{
    api::{
        code::Code,
        fault::Fault,
        problem::Problem,
        proof::{BucketView, ProofRequest, ProofView},
    },
    http::{
        answer::{self, BUCKET, Form, JSON, PROOF, choose},
        app_state::{AppState, Shared},
        ask::{self, Asked, parameter},
    },
    ledger::{index::Index, proofs},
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
    proof::{Key, Proof, QrProof},
    state::{self, Prefix},
    text,
};
use medproof_rules::Rule;

/// The proof about one scan, `code`, or about the commitment to a patient's record, `record`.
pub(in crate::http) async fn one(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let form = choose(&asked.headers, FORMS)?;
    let have = asked.optional("have")?.map(Height);
    if let Some(record) = asked.text("record") {
        let record = crate::ledger::keyring::from_hex(record).ok_or_else(|| parameter("record"))?;
        return serve(&proofs::prove(&app.node.view(), &[vec![Key::Record(record)]], have)?, form);
    }
    let code = asked.text("code").ok_or_else(|| parameter("code"))?;
    serve(&prove(&app, &asked, &[code], have)?, form)
}

/// One proof about many scans.
pub(in crate::http) async fn many(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Result<Response, Problem> {
    let form = choose(&asked.headers, FORMS)?;
    let many: ProofRequest = ask::json(&asked, &bytes)?;
    proofs::check_scan_count(many.codes.len())?;
    // Thousands of leaves take a while: other calls go on meanwhile.
    let work = tokio::task::spawn_blocking(move || {
        let codes: Vec<&str> = many.codes.iter().map(String::as_str).collect();
        serve(&prove(&app, &asked, &codes, many.have.map(Height))?, form)
    });
    work.await.unwrap_or_else(|_| Err(Problem::new(Code::NodeBusy)))
}

/// All packs of the product `product` under a prefix, so that the one asked about stays hidden.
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
    let view = app.node.view();
    let (product, leaf) = Index::new(&view).product(&product)?.ok_or_else(|| Problem::new(Rule::ProductAbsent))?;
    if !leaf.random_serials {
        return Err(Problem::new(Code::ProofBucket));
    }
    let bucket = proofs::bucket(&view, &product, prefix, asked.optional("have")?.map(Height))?;
    if form == Form::Bytes {
        return Ok(answer::message(&bucket, BUCKET));
    }
    let leaves = bucket.state.as_state_proof().leaves().count();
    Ok(answer::json(&BucketView { height: bucket.header.height().0, bits, leaves }))
}

/// The proof about scans; exact keys of products whose serials can be guessed have a quota of their own.
pub(in crate::http) fn prove(
    app: &AppState,
    asked: &Asked,
    codes: &[&str],
    have: Option<Height>,
) -> Result<Proof, Problem> {
    let questions: Result<Vec<_>, Fault> = codes.iter().map(|code| proofs::questions(code)).collect();
    let (questions, view) = (questions?, app.node.view());
    count_guessable(app, asked, &Index::new(&view), questions.iter().flatten())?;
    Ok(proofs::prove(&view, &questions, have)?)
}

/// Counts the packs and units among `keys` whose numbers can be guessed against the caller's quota.
pub(in crate::http) fn count_guessable<'k>(
    app: &AppState,
    asked: &Asked,
    index: &Index<'_>,
    keys: impl Iterator<Item = &'k Key>,
) -> Result<(), Problem> {
    if asked.caller.is_some() {
        return Ok(());
    }
    let mut guessable = 0;
    for key in keys {
        guessable += usize::from(match key {
            // A product that is not here gives nothing away, and is counted like one that does.
            Key::Pack(pack) => !index.product(&pack.product)?.is_some_and(|(_, leaf)| leaf.random_serials),
            // Cases and pallets are numbered in a row.
            Key::Unit(_) => true,
            _ => false,
        });
    }
    app.gate.limits.check_exact(&asked.key, guessable)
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

/// A prefix of so many bits, as so many hexadecimal digits as they need.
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
