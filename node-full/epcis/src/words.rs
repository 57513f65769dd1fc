//! Terms of the Core Business Vocabulary (CBV) and the GS1 Web Vocabulary, in all their spellings.
//!
//! ```text
//! shipping                                       bare, in JSON
//! https://ref.gs1.org/cbv/BizStep-shipping       web
//! cbv:BizStep-shipping                           web, shortened by the context
//! urn:epcglobal:cbv:bizstep:shipping             of EPCIS 1.x
//! ```
//!
//! Bare CBV terms are a closed list. The GS1 Web Vocabulary evolves independently of EPCIS, so any well-formed name is
//! accepted for it. A URI outside these vocabularies is a custom term and is left unchanged.

#[doc(hidden)]
pub use crate::compat::in_words::*;
use crate::{
    context::{ContextEdition, JsonLdContext},
    uri::is_uri,
};
use std::borrow::Cow;

/// A standard vocabulary term or a custom one.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum VocabularyTerm<'a> {
    /// A standard term without its URI prefix, such as `shipping`.
    Known(&'static str),
    /// A URI outside the vocabulary.
    Other(Cow<'a, str>),
}

impl VocabularyTerm<'_> {
    /// Returns the bare term or the URI.
    pub fn as_str(&self) -> &str {
        match self {
            Self::Known(word) => word,
            Self::Other(uri) => uri,
        }
    }
}

/// A vocabulary's terms and their URI prefixes.
#[derive(Debug)]
#[non_exhaustive]
pub struct Vocabulary {
    /// The description used in error messages.
    pub name: &'static str,
    /// The term prefix that follows `https://ref.gs1.org/cbv/`; empty for the GS1 Web Vocabulary.
    web: &'static str,
    /// The term prefix that follows `urn:epcglobal:cbv:`; empty if EPCIS 1.x had none.
    urn: &'static str,
    words: &'static [&'static str],
}

impl Vocabulary {
    /// Parses a term in any spelling.
    pub fn read<'a>(&self, text: &Cow<'a, str>, context: &JsonLdContext) -> Option<VocabularyTerm<'a>> {
        if !text.contains(':') {
            let newer = || (self.web.is_empty() && is_name(text)).then(|| VocabularyTerm::Other(text.clone()));
            return self.find_term(text).map(VocabularyTerm::Known).or_else(newer);
        }
        let full = context.expanded(text);
        let text = full.map_or_else(|| text.clone(), Cow::Owned);
        if let Some(word) = self.strip_uri_prefix(&text) {
            return match self.find_term(word) {
                Some(word) => Some(VocabularyTerm::Known(word)),
                // Accept unknown terms of the GS1 Web Vocabulary, which evolves independently of EPCIS.
                None if self.web.is_empty() => Some(VocabularyTerm::Other(text)),
                None => None,
            };
        }
        (is_uri(&text) && !text.starts_with(CBV_URN) && !is_draft(&text)).then_some(VocabularyTerm::Other(text))
    }

    /// Returns the term's full URI, as used in the event hash.
    pub fn full<'w>(&self, word: &'w VocabularyTerm<'_>, edition: ContextEdition) -> Cow<'w, str> {
        match word {
            VocabularyTerm::Known(word) if self.web.is_empty() => Cow::Owned([edition.gs1_vocabulary(), word].concat()),
            VocabularyTerm::Known(word) => Cow::Owned([CBV_WEB, self.web, word].concat()),
            VocabularyTerm::Other(uri) => Cow::Borrowed(uri),
        }
    }

    /// Returns all terms of the vocabulary.
    pub const fn words(&self) -> &'static [&'static str] {
        self.words
    }

    fn find_term(&self, word: &str) -> Option<&'static str> {
        self.words.iter().find(|known| **known == word).copied()
    }

    /// Strips this vocabulary's prefix from a URI.
    fn strip_uri_prefix<'t>(&self, uri: &'t str) -> Option<&'t str> {
        if self.web.is_empty() {
            return ContextEdition::ALL.iter().find_map(|edition| uri.strip_prefix(edition.gs1_vocabulary()));
        }
        let old = || uri.strip_prefix(CBV_URN)?.strip_prefix(self.urn).filter(|_| !self.urn.is_empty());
        uri.strip_prefix(CBV_WEB).and_then(|rest| rest.strip_prefix(self.web)).or_else(old)
    }
}

/// Returns the bare term for a URI from any standard vocabulary.
pub(crate) fn bare(uri: &str) -> Option<&'static str> {
    VOCABULARIES.iter().find_map(|vocabulary| vocabulary.find_term(vocabulary.strip_uri_prefix(uri)?))
}

/// Returns true if `text` has the form of a GS1 Web Vocabulary name, whether or not the name is a known term.
fn is_name(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_uppercase()) && text.bytes().all(|c| c.is_ascii_alphanumeric() || c == b'_')
}

fn is_draft(uri: &str) -> bool {
    uri.starts_with("http://ns.gs1.org/cbv/") || uri.starts_with("https://ns.gs1.org/cbv/")
}

/// Prefix of the CBV's web URIs.
pub(crate) const CBV_WEB: &str = "https://ref.gs1.org/cbv/";

/// Prefix of the CBV's EPCIS 1.x URNs.
pub(crate) const CBV_URN: &str = "urn:epcglobal:cbv:";

/// Pairs of an EPCIS 1.x URN prefix and the equivalent web URI prefix. They are used to convert a value when its
/// vocabulary is unknown.
pub(crate) const RENAMED: [(&str, &str); 5] =
    [("bizstep:", "BizStep-"), ("disp:", "Disp-"), ("btt:", "BTT-"), ("sdt:", "SDT-"), ("er:", "ER-")];

/// Business steps (CBV 2.0 section 7.1).
pub static BIZ_STEP: Vocabulary =
    Vocabulary { name: "a business step of the CBV or a URI", web: "BizStep-", urn: "bizstep:", words: BIZ_STEPS };

/// Dispositions (CBV 2.0 section 7.2).
pub static DISPOSITION: Vocabulary =
    Vocabulary { name: "a disposition of the CBV or a URI", web: "Disp-", urn: "disp:", words: DISPOSITIONS };

/// Types of business transaction (CBV 2.0 section 7.3).
pub static TRANSACTION_TYPE: Vocabulary =
    Vocabulary { name: "a transaction type of the CBV or a URI", web: "BTT-", urn: "btt:", words: TRANSACTION_TYPES };

/// Types of source and destination (CBV 2.0 section 7.4).
pub static PARTY_TYPE: Vocabulary = Vocabulary {
    name: "a source or destination type of the CBV or a URI",
    web: "SDT-",
    urn: "sdt:",
    words: PARTY_TYPES,
};

/// Reasons for an error declaration (CBV 2.0 section 7.5).
pub static ERROR_REASON: Vocabulary =
    Vocabulary { name: "an error reason of the CBV or a URI", web: "ER-", urn: "er:", words: ERROR_REASONS };

/// Components of a measurement (CBV 2.0 section 7.6).
pub static COMPONENT: Vocabulary =
    Vocabulary { name: "a component of the CBV or a URI", web: "Comp-", urn: "", words: COMPONENTS };

/// Sensor measurement types (GS1 Web Vocabulary).
pub static MEASUREMENT: Vocabulary =
    Vocabulary { name: "a measurement type of the GS1 Web Vocabulary or a URI", web: "", urn: "", words: MEASUREMENTS };

/// Sensor alert types (GS1 Web Vocabulary).
pub static ALERT: Vocabulary =
    Vocabulary { name: "ALARM_CONDITION, ERROR_CONDITION or a URI", web: "", urn: "", words: ALERTS };

static VOCABULARIES: [&Vocabulary; 8] =
    [&BIZ_STEP, &DISPOSITION, &TRANSACTION_TYPE, &PARTY_TYPE, &ERROR_REASON, &COMPONENT, &MEASUREMENT, &ALERT];

const BIZ_STEPS: &[&str] = &[
    "accepting",
    "arriving",
    "assembling",
    "collecting",
    "commissioning",
    "consigning",
    "creating_class_instance",
    "cycle_counting",
    "decommissioning",
    "departing",
    "destroying",
    "disassembling",
    "dispensing",
    "encoding",
    "entering_exiting",
    "holding",
    "inspecting",
    "installing",
    "killing",
    "loading",
    "other",
    "packing",
    "picking",
    "receiving",
    "removing",
    "repackaging",
    "repairing",
    "replacing",
    "reserving",
    "retail_selling",
    "sampling",
    "sensor_reporting",
    "shipping",
    "staging_outbound",
    "stock_taking",
    "stocking",
    "storing",
    "transporting",
    "unloading",
    "unpacking",
    "void_shipping",
];

const DISPOSITIONS: &[&str] = &[
    "active",
    "available",
    "completeness_inferred",
    "completeness_verified",
    "conformant",
    "container_closed",
    "container_open",
    "damaged",
    "destroyed",
    "dispensed",
    "disposed",
    "encoded",
    "expired",
    "in_progress",
    "in_transit",
    "inactive",
    "mismatch_class",
    "mismatch_instance",
    "mismatch_quantity",
    "needs_replacement",
    "no_pedigree_match",
    "non_conformant",
    "non_sellable_other",
    "partially_dispensed",
    "recalled",
    "reserved",
    "retail_sold",
    "returned",
    "sellable_accessible",
    "sellable_not_accessible",
    "stolen",
    "unavailable",
    "unknown",
];

const TRANSACTION_TYPES: &[&str] = &[
    "bol",
    "cert",
    "desadv",
    "inv",
    "pedigree",
    "po",
    "poc",
    "prodorder",
    "recadv",
    "rma",
    "testprd",
    "testres",
    "upevt",
];

const PARTY_TYPES: &[&str] = &["location", "owning_party", "possessing_party"];

const ERROR_REASONS: &[&str] = &["did_not_occur", "incorrect_data"];

const MEASUREMENTS: &[&str] = &[
    "AbsoluteHumidity",
    "AbsorbedDose",
    "AbsorbedDoseRate",
    "Acceleration",
    "Altitude",
    "AmountOfSubstance",
    "AmountOfSubstancePerUnitVolume",
    "Angle",
    "AngularAcceleration",
    "AngularMomentum",
    "AngularVelocity",
    "Area",
    "Capacitance",
    "Conductance",
    "Conductivity",
    "Count",
    "Density",
    "Dimensionless",
    "DoseEquivalent",
    "DoseEquivalentRate",
    "DynamicViscosity",
    "ElectricCharge",
    "ElectricCurrent",
    "ElectricCurrentDensity",
    "ElectricFieldStrength",
    "Energy",
    "Exposure",
    "Force",
    "Frequency",
    "Illuminance",
    "Inductance",
    "Irradiance",
    "KinematicViscosity",
    "Length",
    "LinearMomentum",
    "Luminance",
    "LuminousFlux",
    "LuminousIntensity",
    "MagneticFlux",
    "MagneticFluxDensity",
    "MagneticVectorPotential",
    "Mass",
    "MassConcentration",
    "MassFlowRate",
    "MassPerAreaTime",
    "MemoryCapacity",
    "MolalityOfSolute",
    "MolarEnergy",
    "MolarMass",
    "MolarVolume",
    "Power",
    "Pressure",
    "RadiantFlux",
    "RadiantIntensity",
    "Radioactivity",
    "RelativeHumidity",
    "Resistance",
    "Resistivity",
    "SolidAngle",
    "SpecificVolume",
    "Speed",
    "SurfaceDensity",
    "SurfaceTension",
    "Temperature",
    "Time",
    "Torque",
    "Voltage",
    "Volume",
    "VolumeFlowRate",
    "VolumeFraction",
    "VolumetricFlux",
    "Wavenumber",
];

const ALERTS: &[&str] = &["ALARM_CONDITION", "ERROR_CONDITION"];

const COMPONENTS: &[&str] = &[
    "altitude",
    "axial_distance",
    "azimuth",
    "easting",
    "elevation_angle",
    "height",
    "latitude",
    "longitude",
    "northing",
    "polar_angle",
    "spherical_radius",
    "x",
    "y",
    "z",
];

#[cfg(test)]
mod tests {
    use super::*;

    fn read(vocabulary: &Vocabulary, text: &str) -> Option<String> {
        vocabulary.read(&Cow::Borrowed(text), &JsonLdContext::default()).map(|word| match word {
            VocabularyTerm::Known(word) => format!("known {word}"),
            VocabularyTerm::Other(uri) => format!("other {uri}"),
        })
    }

    #[test]
    fn all_spellings_parse_to_the_same_term() {
        for spelling in [
            "shipping",
            "https://ref.gs1.org/cbv/BizStep-shipping",
            "cbv:BizStep-shipping",
            "urn:epcglobal:cbv:bizstep:shipping",
        ] {
            assert_eq!(read(&BIZ_STEP, spelling).as_deref(), Some("known shipping"), "{spelling}");
        }
        for spelling in ["Temperature", "gs1:Temperature", "https://gs1.org/voc/Temperature"] {
            assert_eq!(read(&MEASUREMENT, spelling).as_deref(), Some("known Temperature"), "{spelling}");
        }
    }

    #[test]
    fn rejects_unknown_standard_terms_but_accepts_custom_ones() {
        for bad in [
            "shiping",
            "Shipping",
            "https://ref.gs1.org/cbv/BizStep-shiping",
            "urn:epcglobal:cbv:disp:active",
            "https://ns.gs1.org/cbv/x",
            "a b:c",
        ] {
            assert_eq!(read(&BIZ_STEP, bad), None, "{bad}");
        }
        assert_eq!(read(&BIZ_STEP, "https://example.com/x").as_deref(), Some("other https://example.com/x"));
        assert_eq!(read(&MEASUREMENT, "gs1:New").as_deref(), Some("other https://ref.gs1.org/voc/New"));
        assert_eq!(read(&MEASUREMENT, "Molar_concentration").as_deref(), Some("other Molar_concentration"));
        assert_eq!(read(&MEASUREMENT, "temperature"), None);
        assert_eq!(read(&COMPONENT, "urn:epcglobal:cbv:x"), None);
    }

    #[test]
    fn vocabularies_have_no_duplicates() {
        for vocabulary in [&BIZ_STEP, &DISPOSITION, &TRANSACTION_TYPE, &MEASUREMENT, &COMPONENT] {
            let mut words = vocabulary.words().to_vec();
            words.sort_unstable();
            words.dedup();
            assert_eq!(words.len(), vocabulary.words().len(), "{}", vocabulary.name);
        }
    }
}
