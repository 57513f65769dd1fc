//! Conversion between the engine's and the core crate's certificates. The engine lists signers by address. The core
//! crate marks them in a bitmap of the validator set.

use super::context::{BlockHeight, EngineValidatorSet, HeaderHash, LedgerContext, ValidatorAddress, VoteSignature};
use crate::chain::DecidedBlock;
use arc_malachitebft_app::types::core::{
    CommitCertificate, CommitSignature, ExtendedCommitCertificate, ExtendedCommitSignature, Round,
};
use medproof_core::{
    certificate::{Certificate, CertificateError, SignerSet},
    header::Header,
    keys::Signature,
};

/// Converts an engine certificate to the core crate's format, and verifies it as a light client would.
pub(crate) fn core_certificate(
    found: &CommitCertificate<LedgerContext>,
    header: &Header,
    validators: &EngineValidatorSet,
) -> Result<Certificate, CertificateError> {
    let set_len = validators.set().validators().len() as u16;
    let index = |entry: &CommitSignature<LedgerContext>| {
        Some((validators.index_of(&entry.address.0)? as u16, Signature::from(entry.signature)))
    };
    let mut signatures: Vec<_> = found.commit_signatures.iter().filter_map(index).collect();
    signatures.sort_by_key(|(index, _)| *index);
    let duplicate_signer = CertificateError::SetLength { expected: set_len, found: signatures.len() as u16 };
    let signers = SignerSet::new(set_len, &signatures).map_err(|_| duplicate_signer)?;
    let round = found.round.as_u32().unwrap_or(0);
    let certificate = Certificate::new(found.height.into(), round, found.value_id.0, signers);
    certificate.verify(header, validators.set()).map(|()| certificate)
}

/// Converts a decided block's certificate to the engine's format.
pub(crate) fn engine_certificate(decided: &DecidedBlock) -> ExtendedCommitCertificate<LedgerContext> {
    let validators = decided.set.validators();
    let entry = |(index, signature): (u16, &Signature)| {
        let key = validators.get(usize::from(index))?.key;
        Some(ExtendedCommitSignature::new(ValidatorAddress(key), VoteSignature::from(*signature), None))
    };
    ExtendedCommitCertificate {
        height: BlockHeight::from(decided.block.header.height()),
        round: Round::new(decided.certificate.round()),
        value_id: HeaderHash(decided.block.header.hash()),
        commit_signatures: decided.certificate.signers().iter().filter_map(entry).collect(),
    }
}
