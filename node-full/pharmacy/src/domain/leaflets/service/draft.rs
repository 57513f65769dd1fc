//! Turns a request into the event that publishes it.

use super::edition;
use crate::domain::leaflets::types::{LeafletUpload, NewLeaflet};
use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_basics::{
    clock,
    code::Code,
    keyring::to_hex,
    text::{check_name, printable_name},
};
use medproof_core::{
    event::MemberRole,
    hash::{Digest, sha256},
    identity::{Lot, ProductCode},
    leaflet::{LeafletEntry, LeafletList, MAX_FILE_BYTES, MAX_LOTS, picture_type},
};
use medproof_leaflets::{Conversion, ConvertError, convert};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{invalid, names, problem::Problem},
    jpeg,
    submit::call::MemberRequest,
};
use medproof_rules::{
    Rule,
    body::{Act, EventBody, LeafletOriginal, LeafletPublish, number},
};
use std::collections::BTreeSet;

/// A converted leaflet that is ready to be published.
pub(super) struct Draft {
    pub(super) act: LeafletPublish,
    /// The new entry.
    pub(super) entry: LeafletEntry,
    /// The product's list after the publication.
    pub(super) list: LeafletList,
    pub(super) conversion: Conversion,
    photo: Option<Vec<u8>>,
    originals: Vec<Vec<u8>>,
}

impl Draft {
    /// Converts and checks the request. `product` is the canonical code.
    pub(super) fn new(
        node: &Node,
        call: &MemberRequest<'_>,
        product: ProductCode,
        request: &NewLeaflet,
    ) -> Result<Self, Problem> {
        let source = decode("source", &request.source, LeafletOriginal::MAX_BYTES)?;
        let original = request.original.as_ref().map(|file| decode("original", file, LeafletOriginal::MAX_BYTES));
        let (original, photo) = (original.transpose()?, request.photo.as_ref().map(decode_photo).transpose()?);
        let conversion = convert(&source, &decode_pictures(&request.pictures)?).map_err(refusal)?;
        let language = request.language.as_ref().or(conversion.language.as_ref());
        let language = language.ok_or_else(|| names::parameter("language").because("invalid.leaflet-no-language"))?;
        let view = node.view();
        let index = LedgerIndex::new(&view);
        let act = LeafletPublish {
            previous: index.leaflets(&product)?.unwrap_or_default(),
            product,
            publisher: index.member(call.caller.member)?.ok_or_else(|| Problem::new(Rule::MemberAbsent))?,
            edition: edition::parse(language, request.market.as_deref().unwrap_or_default())?,
            lots: parse_lots(&request.lots)?,
            is_safety_change: request.safety_change,
            document: conversion.document.clone(),
            photo: photo.as_deref().map(sha256),
            source: LeafletOriginal::new(&request.source.name, &source),
            original: request
                .original
                .as_ref()
                .zip(original.as_ref())
                .map(|(file, bytes)| LeafletOriginal::new(&file.name, bytes)),
        };
        let role = MemberRole(call.role(node, number::LEAFLET_PUBLISH, None)? as u8);
        let list = act.next_list(call.caller.member, role, clock::day_of(node.clock().now())).map_err(Problem::new)?;
        let entry = list.entries.first().cloned().ok_or_else(|| Problem::new(Rule::LeafletAbsent))?;
        let originals = [source].into_iter().chain(original).collect();
        let draft = Self { act, entry, list, conversion, photo, originals };
        draft.refuse_duplicate(&index)?;
        Ok(draft)
    }

    /// Returns a hash of everything that is published, and of the list that it changes.
    pub(super) fn confirmation(&self) -> String {
        to_hex(&sha256(&EventBody::new(Digest::ZERO, Act::LeafletPublish(Box::new(self.act.clone()))).to_bytes()).0)
    }

    /// Returns the text's pictures and the pack's photo.
    pub(super) fn pictures(&self) -> impl Iterator<Item = &[u8]> {
        self.conversion.pictures.iter().chain(&self.photo).map(Vec::as_slice)
    }

    /// Returns the files that the event refers to.
    pub(super) fn files(&self) -> impl Iterator<Item = &[u8]> {
        self.pictures().chain(self.originals.iter().flat_map(|file| file.chunks(MAX_FILE_BYTES)))
    }

    /// Refuses a repeated publication, because patients would be told of a change that is none.
    fn refuse_duplicate(&self, index: &LedgerIndex<'_>) -> Result<(), Problem> {
        let new = &self.entry;
        let same = self.act.replaced().find(|old| {
            (old.document, old.photo, old.publisher) == (new.document, new.photo, new.publisher)
                && BTreeSet::from_iter(&old.lots) == BTreeSet::from_iter(&new.lots)
                && (!self.act.is_safety_change || old.safety_version == old.version)
        });
        let Some(same) = same else { return Ok(()) };
        let kept = index.leaflet(&self.act.product, same.version)?.map(|record| record.originals).unwrap_or_default();
        if self.act.original.as_ref().is_some_and(|new| kept.iter().all(|old| old.parts != new.parts)) {
            return Ok(());
        }
        Err(Problem::new(Code::RequestLeafletSame).with("version", same.version.0))
    }
}

fn decode(field: &str, file: &LeafletUpload, max_bytes: usize) -> Result<Vec<u8>, Problem> {
    check_name(field, &file.name)?;
    if !(1..=LeafletOriginal::MAX_NAME_BYTES).contains(&file.name.len()) || file.name.contains(['/', '\\']) {
        return Err(invalid::value(field, &file.name, "invalid.leaflet-file-name"));
    }
    let content = STANDARD.decode(&file.content).map_err(|_| names::parameter(field).because("invalid.base64"))?;
    match content.len() {
        0 => Err(invalid::value(field, &file.name, "invalid.leaflet-file-empty")),
        len if len > max_bytes => {
            Err(invalid::value(field, &file.name, "invalid.leaflet-file-size").with("most", max_bytes / 1_000_000))
        }
        _ => Ok(content),
    }
}

fn decode_pictures(files: &[LeafletUpload]) -> Result<Vec<(String, Vec<u8>)>, Problem> {
    files.iter().map(|file| Ok((file.name.clone(), decode("pictures", file, MAX_FILE_BYTES)?))).collect()
}

/// Decodes the pack's photo. A camera's JPEG loses its metadata, such as the location, because the ledger cannot erase.
fn decode_photo(file: &LeafletUpload) -> Result<Vec<u8>, Problem> {
    let content = decode("photo", file, MAX_FILE_BYTES)?;
    let photo = match picture_type(&content) {
        Some("image/jpeg") => jpeg::strip_metadata(content.into()),
        other => other.map(|_| content),
    };
    photo.ok_or_else(|| invalid::value("photo", &file.name, "invalid.leaflet-photo").with("most", jpeg::MAX_SIDE))
}

fn parse_lots(texts: &[String]) -> Result<Option<Vec<Lot>>, Problem> {
    let lots = texts.iter().map(|text| names::lot(text.trim())).collect::<Result<BTreeSet<_>, _>>()?;
    if lots.len() > MAX_LOTS {
        return Err(Problem::new(Rule::LeafletTooMany));
    }
    Ok((!lots.is_empty()).then(|| lots.into_iter().collect()))
}

fn refusal(error: ConvertError) -> Problem {
    let problem = Problem::new(Code::RequestLeaflet).because(error.phrase());
    error.values().into_iter().fold(problem, |problem, (name, value)| problem.with(name, printable_name(&value)))
}
