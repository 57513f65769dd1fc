//! The error types of the EPCIS REST API (EPCIS 2.0 section 12), which are sent as RFC 7807 problem details.

#[doc(hidden)]
pub use crate::compat::in_problem::*;
/// An error type of the EPCIS REST API. Each has a URI and an HTTP status.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum ProblemType {
    /// The document does not conform to the standard.
    Validation,
    /// A stored query does not conform to the standard.
    QueryValidation,
    /// A parameter is unknown or has an invalid value.
    QueryParameter,
    /// The subscription settings are invalid.
    SubscriptionControls,
    /// The client is not authenticated.
    Unauthorised,
    /// The client lacks permission.
    Security,
    /// There is no such resource.
    NoSuchResource,
    /// None of the accepted media types is available.
    NotAcceptable,
    /// The resource already exists.
    ResourceAlreadyExists,
    /// The document exceeds the advertised capture limits.
    CaptureLimitExceeded,
    /// The response would be too large.
    QueryTooLarge,
    /// The query is too complex.
    QueryTooComplex,
    /// The URI is too long.
    UriTooLong,
    /// The request body has an unsupported media type.
    UnsupportedMediaType,
    /// The node failed.
    Implementation,
    /// The node does not implement this feature.
    NotImplemented,
}

impl ProblemType {
    /// All problem types.
    pub const ALL: [Self; 16] = [
        Self::Validation,
        Self::QueryValidation,
        Self::QueryParameter,
        Self::SubscriptionControls,
        Self::Unauthorised,
        Self::Security,
        Self::NoSuchResource,
        Self::NotAcceptable,
        Self::ResourceAlreadyExists,
        Self::CaptureLimitExceeded,
        Self::QueryTooLarge,
        Self::QueryTooComplex,
        Self::UriTooLong,
        Self::UnsupportedMediaType,
        Self::Implementation,
        Self::NotImplemented,
    ];

    /// Returns the `type` of the problem document.
    pub const fn uri(self) -> &'static str {
        match self {
            Self::Validation => "epcisException:ValidationException",
            Self::QueryValidation => "epcisException:QueryValidationException",
            Self::QueryParameter => "epcisException:QueryParameterException",
            Self::SubscriptionControls => "epcisException:SubscriptionControlsException",
            Self::Unauthorised | Self::Security => "epcisException:SecurityException",
            Self::NoSuchResource => "epcisException:NoSuchResourceException",
            Self::NotAcceptable => "epcisException:NotAcceptableException",
            Self::ResourceAlreadyExists => "epcisException:ResourceAlreadyExistsException",
            Self::CaptureLimitExceeded => "epcisException:CaptureLimitExceededException",
            Self::QueryTooLarge => "epcisException:QueryTooLargeException",
            Self::QueryTooComplex => "epcisException:QueryTooComplexException",
            Self::UriTooLong => "epcisException:URITooLongException",
            Self::UnsupportedMediaType => "epcisException:UnsupportedMediaTypeException",
            Self::Implementation | Self::NotImplemented => "epcisException:ImplementationException",
        }
    }

    /// Returns the HTTP status.
    pub const fn status(self) -> u16 {
        match self {
            Self::Validation | Self::QueryValidation | Self::QueryParameter | Self::SubscriptionControls => 400,
            Self::Unauthorised => 401,
            Self::Security => 403,
            Self::NoSuchResource => 404,
            Self::NotAcceptable => 406,
            Self::ResourceAlreadyExists => 409,
            Self::CaptureLimitExceeded | Self::QueryTooLarge | Self::QueryTooComplex => 413,
            Self::UriTooLong => 414,
            Self::UnsupportedMediaType => 415,
            Self::Implementation => 500,
            Self::NotImplemented => 501,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn each_problem_is_one_type_and_status() {
        let pairs: BTreeSet<_> = ProblemType::ALL.iter().map(|problem| (problem.uri(), problem.status())).collect();
        assert_eq!(pairs.len(), ProblemType::ALL.len());
        assert!(ProblemType::ALL.iter().all(|problem| problem.uri().starts_with("epcisException:")));
    }
}
