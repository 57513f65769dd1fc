//! FFI records that match core's records field by field, using types available in every language.

/// Conversion of a core value to its FFI type.
pub(crate) trait IntoFfi<Image> {
    fn into_ffi(self) -> Image;
}

/// Declares the FFI counterpart of core's record with the same name. The core record is destructured exhaustively, so
/// adding or renaming a field there is a compile error until it is done here too.
macro_rules! record {
    ($(#[$doc:meta])* $name:ident { $($(#[$field_doc:meta])* $field:ident: $type:ty,)* }) => {
        $(#[$doc])*
        #[derive(Clone, Debug, PartialEq, Eq, uniffi::Record)]
        #[expect(clippy::exhaustive_structs, reason = "matches a record in core")]
        pub struct $name {
            $($(#[$field_doc])* pub $field: $type,)*
        }

        impl From<medproof_core::plain::$name> for $name {
            fn from(record: medproof_core::plain::$name) -> Self {
                let medproof_core::plain::$name { $($field),* } = record;
                Self { $($field: $crate::record::IntoFfi::into_ffi($field)),* }
            }
        }

        impl $crate::record::IntoFfi<$name> for medproof_core::plain::$name {
            fn into_ffi(self) -> $name {
                self.into()
            }
        }
    };
}
pub(crate) use record;

record! {
    /// An error with a stable code and, where numeric, the expected and actual values.
    Problem {
        /// The stable dotted code.
        code: String,
        /// The expected value.
        expected: Option<u64>,
        /// The actual value.
        found: Option<u64>,
    }
}

record! {
    /// Verdicts about several scans.
    Many {
        /// One for each scan, in their order.
        verdicts: Vec<crate::Verdict>,
        /// For each scanned SSCC, how much of its contents the scans cover.
        contents: Vec<Contents>,
    }
}

record! {
    /// The scan coverage of a unit's contents.
    Contents {
        /// The unit's 18 digits.
        sscc: String,
        /// The generation, which distinguishes reuses of the SSCC.
        generation: u32,
        /// Direct children on the ledger.
        children: u32,
        /// Number of distinct direct children that were scanned, either directly or by scanning all of their contents.
        seen: u32,
        /// Whether the scans cover the whole unit.
        complete: bool,
    }
}

record! {
    /// The result of applying an update.
    Advanced {
        /// The newest trusted height.
        height: u64,
        /// Whether the new log was proved to extend the old one.
        history_shown: bool,
        /// Whether the newest trusted header changed.
        newer: bool,
    }
}

record! {
    /// Details of the client's trust anchor, for display.
    AnchorInfo {
        /// The chain's name.
        name: String,
        /// Whether it is a demonstration chain.
        demo: bool,
        /// The anchor's fingerprint.
        fingerprint: String,
        /// The anchor's height.
        height: u64,
        /// The time of the anchor's header, in ms since 1970 UTC.
        time_ms: u64,
    }
}

record! {
    /// The result of parsing a scan.
    ScanInfo {
        /// `read`, `ambiguous` or `unreadable`.
        result: String,
        /// The reason, if unreadable.
        code: Option<String>,
        /// The only reading, or all possible readings. If there are several, let the user choose.
        readings: Vec<Reading>,
    }
}

record! {
    /// One reading of a scan.
    Reading {
        /// `pack`, `lot`, `product` or `unit`.
        level: String,
        /// Product codes, as scheme number, colon, code.
        products: Vec<String>,
        /// The serial of a pack.
        serial: Option<String>,
        /// The 18 digits of a unit.
        sscc: Option<String>,
        /// The lot on the pack.
        lot: Option<String>,
        /// The expiry on the pack, in days from 1970-01-01.
        expiry_day: Option<u32>,
        /// The repairs applied to the input.
        repairs: Vec<String>,
        /// `absent`, `present` or `wrong-length`. The tail is never reported as valid.
        crypto_tail: String,
        /// The host of a link: untrusted, never contacted.
        host: Option<String>,
    }
}

record! {
    /// The verdict for a scan and the reading it is based on.
    Settled {
        /// The verdict for the chosen reading.
        verdict: crate::Verdict,
        /// The chosen reading, if any.
        reading: Option<Reading>,
        /// A code that parses to only this reading. Look it up to confirm a typed code.
        code: Option<String>,
    }
}

record! {
    /// The results for several scans.
    ManySettled {
        /// One for each scan, in their order.
        settled: Vec<Settled>,
        /// For each scanned SSCC, how much of its contents the scans cover.
        contents: Vec<Contents>,
    }
}

/// Implements the identity conversion for types that are already FFI-compatible.
macro_rules! same {
    ($($type:ty)*) => {
        $(impl IntoFfi<Self> for $type {
            fn into_ffi(self) -> Self {
                self
            }
        })*
    };
}
same!(bool i16 u8 u16 u32 u64 String);

impl IntoFfi<String> for &'static str {
    fn into_ffi(self) -> String {
        self.to_owned()
    }
}

impl<Value: IntoFfi<Image>, Image> IntoFfi<Option<Image>> for Option<Value> {
    fn into_ffi(self) -> Option<Image> {
        self.map(IntoFfi::into_ffi)
    }
}

impl<Value: IntoFfi<Image>, Image> IntoFfi<Vec<Image>> for Vec<Value> {
    fn into_ffi(self) -> Vec<Image> {
        self.into_iter().map(IntoFfi::into_ffi).collect()
    }
}
