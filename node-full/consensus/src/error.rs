//! Errors that stop consensus.

use crate::{chain::ChainError, signing::SigningError};
use medproof_core::certificate::CertificateError;

/// An error that stopped consensus or prevented it from starting. The process cannot make progress and should report
/// the error and exit. Restarting is up to the operator.
#[derive(Debug)]
#[non_exhaustive]
pub enum Error {
    /// The configuration is invalid, for the given reason.
    Config(String),
    /// Signing with the validator key failed.
    Signing(SigningError),
    /// The chain failed to store or load data.
    Chain(ChainError),
    /// The validators decided on a header, but light clients would reject its certificate.
    Certificate(CertificateError),
    /// Validators decided on a block that this node does not have. This can happen if the stored chain is older than
    /// the write-ahead log. The engine is first restarted without the log, to fetch the block from peers, and this
    /// error is returned only if that does not help.
    MissingBlock,
    /// The write-ahead log failed or cannot be replayed. Restarting does not help and might be unsafe, so check the
    /// disk first.
    WriteAheadLog,
    /// The engine stopped. Its log output gives the reason.
    Engine(String),
    /// A disk operation failed during startup.
    Disk(std::io::Error),
    /// The listen address is in use or does not belong to this machine.
    Listen(std::io::Error),
}

impl Error {
    /// Returns the stable error code.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Config(_) => "consensus.config",
            Self::Signing(error) => error.code(),
            Self::Chain(_) => "consensus.chain",
            Self::Certificate(_) => "consensus.certificate",
            Self::MissingBlock => "consensus.missing-block",
            Self::WriteAheadLog => "consensus.write-ahead-log",
            Self::Engine(_) => "consensus.engine",
            Self::Disk(_) => "consensus.disk",
            Self::Listen(_) => "consensus.listen",
        }
    }
}

impl std::fmt::Display for Error {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Config(why) | Self::Engine(why) => write!(f, "{} ({why})", self.code()),
            Self::Signing(error) => error.fmt(f),
            Self::Chain(error) => write!(f, "{} ({error})", self.code()),
            Self::Certificate(error) => write!(f, "{} ({})", self.code(), error.code()),
            Self::Disk(error) | Self::Listen(error) => write!(f, "{} ({error})", self.code()),
            Self::MissingBlock | Self::WriteAheadLog => f.write_str(self.code()),
        }
    }
}

impl std::error::Error for Error {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Self::Signing(error) => Some(error),
            Self::Chain(error) => Some(error.as_ref()),
            Self::Certificate(error) => Some(error),
            Self::Disk(error) | Self::Listen(error) => Some(error),
            Self::Config(_) | Self::Engine(_) | Self::MissingBlock | Self::WriteAheadLog => None,
        }
    }
}

impl From<ChainError> for Error {
    fn from(error: ChainError) -> Self {
        Self::Chain(error)
    }
}

impl From<SigningError> for Error {
    fn from(error: SigningError) -> Self {
        Self::Signing(error)
    }
}
