//! A `jsonwebtoken` crypto provider based on `ring`, which the node already uses for TLS. The built-in providers would
//! add a second crypto library.

use jsonwebtoken::{
    Algorithm, AlgorithmFamily, DecodingKey, DecodingKeyKind,
    crypto::{CryptoProvider, JwtVerifier, KeyUtils},
    errors::{ErrorKind, Result},
    signature::{Error, Verifier},
};
use ring::signature::{self, RsaParameters, RsaPublicKeyComponents, UnparsedPublicKey, VerificationAlgorithm};

/// Installs `ring` as the process-wide crypto provider for `jsonwebtoken`, unless one is already installed.
pub(super) fn install() {
    let _ = PROVIDER.install_default();
}

struct RingVerifier {
    algorithm: Algorithm,
    key: PublicKey,
}

enum PublicKey {
    Rsa(&'static RsaParameters, RsaPublicKeyComponents<Vec<u8>>),
    Curve(UnparsedPublicKey<Vec<u8>>),
}

impl Verifier<Vec<u8>> for RingVerifier {
    fn verify(&self, message: &[u8], signature: &Vec<u8>) -> std::result::Result<(), Error> {
        let verified = match &self.key {
            PublicKey::Rsa(parameters, key) => key.verify(parameters, message, signature),
            PublicKey::Curve(key) => key.verify(message, signature),
        };
        verified.map_err(|_| Error::new())
    }
}

impl JwtVerifier for RingVerifier {
    fn algorithm(&self) -> Algorithm {
        self.algorithm
    }
}

fn verifier(algorithm: &Algorithm, key: &DecodingKey) -> Result<Box<dyn JwtVerifier>> {
    let key = match (algorithm, key.family()) {
        (Algorithm::RS256, AlgorithmFamily::Rsa) => rsa(&signature::RSA_PKCS1_2048_8192_SHA256, key),
        (Algorithm::RS384, AlgorithmFamily::Rsa) => rsa(&signature::RSA_PKCS1_2048_8192_SHA384, key),
        (Algorithm::RS512, AlgorithmFamily::Rsa) => rsa(&signature::RSA_PKCS1_2048_8192_SHA512, key),
        (Algorithm::PS256, AlgorithmFamily::Rsa) => rsa(&signature::RSA_PSS_2048_8192_SHA256, key),
        (Algorithm::PS384, AlgorithmFamily::Rsa) => rsa(&signature::RSA_PSS_2048_8192_SHA384, key),
        (Algorithm::PS512, AlgorithmFamily::Rsa) => rsa(&signature::RSA_PSS_2048_8192_SHA512, key),
        (Algorithm::ES256, AlgorithmFamily::Ec) => curve(&signature::ECDSA_P256_SHA256_FIXED, key),
        (Algorithm::ES384, AlgorithmFamily::Ec) => curve(&signature::ECDSA_P384_SHA384_FIXED, key),
        (Algorithm::EdDSA, AlgorithmFamily::Ed) => curve(&signature::ED25519, key),
        _ => Err(ErrorKind::InvalidAlgorithm.into()),
    }?;
    Ok(Box::new(RingVerifier { algorithm: *algorithm, key }))
}

fn rsa(parameters: &'static RsaParameters, key: &DecodingKey) -> Result<PublicKey> {
    let DecodingKeyKind::RsaModulusExponent { n, e } = key.kind() else {
        return Err(ErrorKind::InvalidKeyFormat.into());
    };
    // Some OpenID providers publish RSA key components with a leading zero byte. Strip it, because `ring` rejects it
    // (RFC 7518, section 6.3.1.1).
    let trim = |number: &[u8]| number.iter().copied().skip_while(|byte| *byte == 0).collect();
    Ok(PublicKey::Rsa(parameters, RsaPublicKeyComponents { n: trim(n), e: trim(e) }))
}

fn curve(algorithm: &'static dyn VerificationAlgorithm, key: &DecodingKey) -> Result<PublicKey> {
    Ok(PublicKey::Curve(UnparsedPublicKey::new(algorithm, key.try_get_as_bytes()?.to_vec())))
}

static PROVIDER: CryptoProvider = CryptoProvider {
    signer_factory: |_, _| Err(ErrorKind::InvalidAlgorithm.into()),
    verifier_factory: verifier,
    key_utils: KeyUtils::new_unimplemented(),
};

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use jsonwebtoken::{crypto::verify, jwk::Jwk};
    use serde::Deserialize;

    /// A signature of `MESSAGE` made by OpenSSL.
    #[derive(Deserialize)]
    struct TestVector {
        alg: Algorithm,
        key: Jwk,
        signature: String,
    }

    const MESSAGE: &[u8] = b"header.claims";

    #[test]
    fn every_algorithm_accepts_its_own_signature_and_no_other() {
        install();
        let vectors: Vec<TestVector> = serde_json::from_str(include_str!("signatures.json")).expect("vectors");
        assert_eq!(vectors.len(), 9);
        for TestVector { alg, key, signature } in &vectors {
            let key = DecodingKey::from_jwk(key).expect("a key");
            let accepts = |message, algorithm| verify(signature, message, &key, algorithm).unwrap_or(false);
            assert!(!accepts(b"header.other", *alg) && !accepts(MESSAGE, Algorithm::HS256), "{alg:?}");
            for other in &vectors {
                assert_eq!(accepts(MESSAGE, other.alg), other.alg == *alg, "{alg:?} as {:?}", other.alg);
            }
        }
    }
}
