//! The node's error type: an error code, and values for the placeholders in its message. The message texts are in the
//! message catalogue.

use crate::code::Code;
use medproof_rules::{ReadError, Refusal};
use medproof_store::StoreError;
use std::{
    error::Error,
    fmt, io,
    panic::{RefUnwindSafe, UnwindSafe},
    path::Path,
    sync::Arc,
};

/// A user-facing error: a message catalogue code and its placeholder values.
#[derive(Clone, Debug)]
pub struct NodeError {
    code: Code,
    values: Vec<(&'static str, String)>,
    source: Option<Arc<dyn Error + Send + Sync>>,
}

/// The result type of node operations.
pub type Result<T = ()> = std::result::Result<T, NodeError>;

impl NodeError {
    /// Creates an error without placeholder values.
    pub fn new(code: impl Into<Code>) -> Self {
        Self { code: code.into(), values: Vec::new(), source: None }
    }

    /// Adds a value for the placeholder `name`.
    #[must_use]
    pub fn with(mut self, name: &'static str, value: impl fmt::Display) -> Self {
        self.values.push((name, value.to_string()));
        self
    }

    /// Attaches the underlying error for [`Error::source`], without showing it to the user.
    #[must_use]
    pub fn with_source(mut self, source: impl Into<Box<dyn Error + Send + Sync>>) -> Self {
        self.source = Some(source.into().into());
        self
    }

    /// Attaches the underlying error, and fills the message's `cause` placeholder with its text.
    #[must_use]
    pub fn caused_by(self, cause: impl Into<Box<dyn Error + Send + Sync>>) -> Self {
        let cause = cause.into();
        self.with("cause", &cause).with_source(cause)
    }

    /// Creates the error for a file that could not be read or written.
    pub fn file(path: &Path, cause: &io::Error) -> Self {
        // The error must own its cause, but `io::Error` is not `Clone`, so build an equivalent one.
        let copy = cause
            .raw_os_error()
            .map_or_else(|| io::Error::new(cause.kind(), cause.to_string()), io::Error::from_raw_os_error);
        Self::new(Code::NodeFile).with("path", path.display()).caused_by(copy)
    }

    /// Creates the error for a file with invalid contents.
    pub fn contents(path: &Path, cause: impl fmt::Display) -> Self {
        Self::new(Code::NodeFileContents).with("path", path.display()).with("cause", cause)
    }

    /// Creates the error for a file that could not be parsed or serialised, and keeps the cause as its source.
    pub fn invalid_file(path: &Path, cause: impl Into<Box<dyn Error + Send + Sync>>) -> Self {
        Self::new(Code::NodeFileContents).with("path", path.display()).caused_by(cause)
    }

    /// Returns the code.
    pub const fn code(&self) -> Code {
        self.code
    }

    /// Returns true if the error is a refusal by the ledger's rules, not by this node.
    pub const fn is_rule_refusal(&self) -> bool {
        matches!(self.code, Code::Rule(_))
    }

    /// Returns the placeholder values for the message.
    pub fn values(&self) -> &[(&'static str, String)] {
        &self.values
    }

    /// Converts a PostgreSQL error, keeping its two innermost causes: what failed, and why.
    pub fn postgres(error: impl Error + Send + Sync + 'static) -> Self {
        let causes = std::iter::successors(Some(&error as &dyn Error), |error| (*error).source());
        let causes: Vec<String> = causes.map(ToString::to_string).collect();
        Self::new(Code::NodePostgres)
            .with("cause", causes.rchunks(2).next().unwrap_or_default().join(": "))
            .with_source(error)
    }
}

impl fmt::Display for NodeError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.code.as_str())?;
        self.values.iter().try_for_each(|(name, value)| write!(formatter, " {name}=`{value}`"))
    }
}

impl Error for NodeError {
    fn source(&self) -> Option<&(dyn Error + 'static)> {
        self.source.as_deref().map(|source| source as _)
    }
}

/// Compares the code and the values, but not the source.
impl PartialEq for NodeError {
    fn eq(&self, other: &Self) -> bool {
        self.code == other.code && self.values == other.values
    }
}

impl Eq for NodeError {}

// The `source` field is never modified, so a panic cannot leave it in an inconsistent state.
impl UnwindSafe for NodeError {}
impl RefUnwindSafe for NodeError {}

impl From<tokio_postgres::Error> for NodeError {
    fn from(error: tokio_postgres::Error) -> Self {
        Self::postgres(error)
    }
}

impl From<StoreError> for NodeError {
    fn from(cause: StoreError) -> Self {
        cause
            .values()
            .into_iter()
            .fold(Self::new(&cause), |error, (name, value)| error.with(name, value))
            .with_source(cause)
    }
}

/// Keeps the store's or the node's own error, if there is one.
impl From<ReadError> for NodeError {
    fn from(error: ReadError) -> Self {
        let own = error.source().and_then(|cause| {
            cause.downcast_ref::<Self>().cloned().or_else(|| Some(cause.downcast_ref::<StoreError>()?.clone().into()))
        });
        own.unwrap_or_else(|| Self::new(Code::NodeStore).caused_by(error))
    }
}

impl From<Refusal> for NodeError {
    fn from(refusal: Refusal) -> Self {
        refusal
            .item
            .into_iter()
            .fold(Self::new(refusal.rule), |error, item| error.with("item", item))
            .with_source(refusal)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn source<T: Error + 'static>(error: &NodeError) -> Option<&T> {
        error.source()?.downcast_ref()
    }

    #[test]
    fn file_error_keeps_the_io_error() {
        for cause in [io::Error::from_raw_os_error(2), io::Error::new(io::ErrorKind::NotFound, "gone")] {
            let error = NodeError::file(Path::new("config.toml"), &cause);
            assert_eq!(source::<io::Error>(&error).map(io::Error::kind), Some(io::ErrorKind::NotFound));
            assert_eq!(error.to_string(), format!("node.file path=`config.toml` cause=`{cause}`"));
        }
    }

    #[test]
    fn store_error_survives_conversion_and_cloning() {
        let error = NodeError::from(StoreError::WrongKey);
        assert_eq!(source(&error.clone()), Some(&StoreError::WrongKey));
    }

    #[test]
    fn source_is_neither_shown_nor_compared() {
        let plain = NodeError::new(Code::NodeStore);
        let with_source = plain.clone().with_source(fmt::Error);
        assert!(source::<fmt::Error>(&with_source).is_some() && plain.source().is_none());
        assert_eq!((with_source.to_string(), &with_source), (plain.to_string(), &plain));
    }
}
