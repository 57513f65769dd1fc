//! The code systems of medicines, and the comparison of a record's codes with a searched one.

use crate::FhirResource;

/// One value of a FHIR token parameter: `code`, `system|code` or `system|`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Token<'a> {
    pub(crate) system: Option<&'a str>,
    pub(crate) code: &'a str,
}

impl<'a> Token<'a> {
    /// Parses the comma-separated alternatives of a parameter.
    pub(crate) fn all(text: &'a str) -> impl Iterator<Item = Self> {
        text.split(',').map(|token| match token.rsplit_once('|') {
            Some((system, code)) => Self { system: Some(system.trim()), code: code.trim() },
            None => Self { system: None, code: token.trim() },
        })
    }

    /// Returns true if the token may be the ATC code of a substance, such as `J07BB02`.
    pub(crate) fn is_atc(self) -> bool {
        let letters = self.code.bytes().map(|byte| byte.is_ascii_alphabetic());
        self.system.map_or_else(|| letters.eq([true, false, false, true, true, false, false]), |system| system == ATC)
    }

    fn matches(self, system: &str, code: &str) -> bool {
        let is_system = |own: &str| own == system || [own, system].iter().all(|it| GTIN_SYSTEMS.contains(it));
        self.system.is_none_or(is_system)
            && if self.code.is_empty() { self.system.is_some() } else { is_same_code(self.code, code) }
    }
}

impl FhirResource {
    /// Returns true if the resource's medicine has the `searched` code, or a pack code that is one of `product_codes`.
    pub(crate) fn has_code(&self, searched: &str, product_codes: &[String]) -> bool {
        self.medicine_codings().any(|(system, code)| {
            Token::all(searched).any(|token| token.matches(system, code))
                || is_pack_system(system) && product_codes.iter().any(|known| is_same_code(known, code))
        })
    }

    /// Returns the system and code of each coding that names the medicine. The system may be empty.
    pub(crate) fn medicine_codings(&self) -> impl Iterator<Item = (&str, &str)> {
        self.elements().filter_map(|element| {
            let coding = element.path.strip_suffix(".code")?;
            let (concept, _) = coding.rsplit_once(".coding[")?;
            let is_contained = concept.starts_with("contained[") && concept.ends_with("].code");
            let is_medicine = is_contained || ["vaccineCode", "medicationCodeableConcept", "code"].contains(&concept);
            is_medicine.then(|| (self.value(&format!("{coding}.system")).unwrap_or_default(), element.value.as_str()))
        })
    }
}

/// Returns true for the system of a product code that is printed on packs.
pub(crate) fn is_pack_system(system: &str) -> bool {
    GTIN_SYSTEMS.iter().chain(&["urn:medproof:product:"]).any(|start| system.starts_with(start))
}

/// Returns the product that a coding names, as a GTIN or as `scheme:code`.
pub(crate) fn product_in(system: &str, code: &str) -> Option<String> {
    is_pack_system(system).then(|| match system.strip_prefix("urn:medproof:product:") {
        Some(scheme) => format!("{scheme}:{code}"),
        None => code.to_owned(),
    })
}

/// Compares codes without regard to case and leading zeros, because the same GTIN can have 13 or 14 digits.
pub(crate) fn is_same_code(one: &str, other: &str) -> bool {
    one.trim().trim_start_matches('0').eq_ignore_ascii_case(other.trim().trim_start_matches('0'))
}

/// Returns a token, or its form in each system if it is a GTIN.
pub(crate) fn in_each_system(token: &str) -> Vec<String> {
    match token.split_once('|').filter(|(system, _)| GTIN_SYSTEMS.contains(system)) {
        Some((_, code)) => GTIN_SYSTEMS.iter().map(|system| format!("{system}|{code}")).collect(),
        None => vec![token.to_owned()],
    }
}

/// The two names of the GTIN system: GS1's and HL7's.
const GTIN_SYSTEMS: [&str; 2] = ["https://id.gs1.org/01", HL7_GTIN];
pub(crate) const HL7_GTIN: &str = "https://www.gs1.org/gtin";

/// The system of ATC codes.
pub const ATC: &str = "http://www.whocc.no/atc";
