//! Reasons to refuse a source.

use std::fmt;

pub(crate) type Result<T = ()> = std::result::Result<T, ConvertError>;

/// The reason why a source was refused.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConvertError {
    cause: Cause,
    values: Vec<(&'static str, String)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cause {
    Attribute,
    Character,
    Depth,
    Doctype,
    Element,
    Elements,
    Empty,
    Encoding,
    FileType,
    Font,
    Format,
    Hidden,
    Label,
    Length,
    Patient,
    PictureBytes,
    PictureCount,
    PictureFormat,
    SourceBytes,
    Span,
    Syntax,
}

impl ConvertError {
    /// Returns the key of the message in the node's `phrases.json`.
    pub fn phrase(&self) -> &'static str {
        self.cause.texts().0
    }

    /// Returns the values of the message's placeholders. They are short and printable.
    pub fn values(&self) -> Vec<(&'static str, String)> {
        self.values.clone()
    }

    pub(crate) fn with(mut self, placeholder: &'static str, value: impl ToString) -> Self {
        self.values.push((placeholder, crate::characters::excerpt(&value.to_string(), MAX_VALUE_CHARS)));
        self
    }
}

impl Cause {
    pub(crate) fn with(self, placeholder: &'static str, value: impl ToString) -> ConvertError {
        ConvertError::from(self).with(placeholder, value)
    }

    pub(crate) fn limit(self, max: usize) -> ConvertError {
        self.with("most", max)
    }

    /// Returns the phrase's key, and a summary for logs.
    const fn texts(self) -> (&'static str, &'static str) {
        match self {
            Self::Attribute => ("invalid.leaflet-attribute", "unsupported attribute value"),
            Self::Character => ("invalid.leaflet-character", "unreadable character"),
            Self::Depth => ("invalid.leaflet-depth", "nested too deeply"),
            Self::Doctype => ("invalid.leaflet-doctype", "document type declaration"),
            Self::Element => ("invalid.leaflet-element", "unsupported element"),
            Self::Elements => ("invalid.leaflet-elements", "too many elements"),
            Self::Empty => ("invalid.leaflet-empty", "no leaflet text"),
            Self::Encoding => ("invalid.leaflet-encoding", "broken character encoding"),
            Self::FileType => ("invalid.leaflet-file-type", "unsupported file type"),
            Self::Font => ("invalid.leaflet-font", "text in a symbol font"),
            Self::Format => ("invalid.leaflet-format", "unknown format"),
            Self::Hidden => ("invalid.leaflet-hidden", "hidden or struck-through content"),
            Self::Label => ("invalid.leaflet-label", "picture description too long"),
            Self::Length => ("invalid.leaflet-length", "text too long"),
            Self::Patient => ("invalid.leaflet-patient", "patient data"),
            Self::PictureBytes => ("invalid.leaflet-picture-bytes", "picture too large"),
            Self::PictureCount => ("invalid.leaflet-picture-count", "too many pictures"),
            Self::PictureFormat => ("invalid.leaflet-picture-format", "unsupported picture"),
            Self::SourceBytes => ("invalid.leaflet-source-bytes", "source too large"),
            Self::Span => ("invalid.leaflet-span", "table cell spans too far"),
            Self::Syntax => ("invalid.leaflet-syntax", "malformed XML or JSON"),
        }
    }
}

impl From<Cause> for ConvertError {
    fn from(cause: Cause) -> Self {
        Self { cause, values: Vec::new() }
    }
}

impl fmt::Display for ConvertError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.cause.texts().1)?;
        self.values.iter().try_for_each(|(name, value)| write!(formatter, ", {name} `{value}`"))
    }
}

impl std::error::Error for ConvertError {}

const MAX_VALUE_CHARS: usize = 60;
