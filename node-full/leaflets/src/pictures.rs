//! Resolution of picture references to embedded or supplied files. Each file is decoded and hashed once.

use crate::{
    characters::{Font, excerpt, readable},
    error::{Cause, Result},
};
use base64::{Engine, engine::general_purpose::STANDARD_NO_PAD};
use medproof_core::{
    hash::{Digest, sha256},
    leaflet::{MAX_FILE_BYTES, MAX_PICTURES, MAX_TEXT_BYTES, Node, NodeKind, picture_type},
};
use std::collections::{BTreeSet, HashMap};

#[derive(Default)]
pub(crate) struct Pictures<'a> {
    supplied: &'a [(String, Vec<u8>)],
    /// Indices into `supplied`, by full name and by [`file_key`].
    indices: HashMap<String, usize>,
    /// The first reference to each supplied file, and the file's hash.
    used: HashMap<usize, (String, Digest)>,
    /// The files in the enclosing FHIR resources, outermost first.
    scopes: Vec<HashMap<String, Embedded<'a>>>,
    files: HashMap<Digest, Vec<u8>>,
    missing: BTreeSet<String>,
}

enum Embedded<'a> {
    Base64(&'a str),
    Stored(Digest),
}

impl<'a> Pictures<'a> {
    pub(crate) fn new(supplied: &'a [(String, Vec<u8>)]) -> Self {
        let names = supplied.iter().enumerate().map(|(index, (name, _))| (name.clone(), index));
        let indices = names.clone().map(|(name, index)| (file_key(&name), index)).chain(names).collect();
        Self { supplied, indices, ..Self::default() }
    }

    /// Makes pairs of a reference and base64 data available until [`Self::leave_scope`].
    pub(crate) fn enter_scope(&mut self, files: Vec<(String, &'a str)>) {
        self.scopes.push(files.into_iter().map(|(reference, data)| (reference, Embedded::Base64(data))).collect());
    }

    pub(crate) fn leave_scope(&mut self) {
        self.scopes.pop();
    }

    /// Returns the picture for a reference, or a placeholder that names it.
    pub(crate) fn node(&mut self, reference: &str, description: &str) -> Result<Node> {
        let mut text = readable(description, Font::Ordinary)?.split_whitespace().collect::<Vec<_>>().join(" ");
        let file = self.resolve(reference.trim())?;
        if file.is_none() {
            let name = reference.trim().trim_start_matches('#');
            let name = excerpt(if name.is_empty() { "img" } else { name }, MAX_NAME_CHARS);
            text = if text.is_empty() || text == name { name.clone() } else { format!("{text} ({name})") };
            self.missing.insert(name);
        }
        if text.len() > MAX_TEXT_BYTES {
            return Err(Cause::Label.limit(MAX_TEXT_BYTES).with("value", text));
        }
        Ok(Node { text, file, ..Node::new(NodeKind::Picture, Vec::new()) })
    }

    pub(crate) fn files(&self, hashes: &[Digest]) -> Vec<Vec<u8>> {
        hashes.iter().filter_map(|hash| self.files.get(hash).cloned()).collect()
    }

    pub(crate) fn missing(&self) -> Vec<String> {
        self.missing.iter().cloned().collect()
    }

    pub(crate) fn unused(&self) -> Vec<String> {
        let unused = self.supplied.iter().enumerate().filter(|(index, _)| !self.used.contains_key(index));
        unused.map(|(_, (name, _))| name.clone()).collect()
    }

    fn resolve(&mut self, reference: &str) -> Result<Option<Digest>> {
        if reference.get(..5).is_some_and(|scheme| scheme.eq_ignore_ascii_case("data:")) {
            let data = reference.split_once(',').map_or("", |(_, data)| data);
            return (!data.is_empty()).then(|| store(&mut self.files, reference, &decode(data))).transpose();
        }
        let name = reference.trim_start_matches('#');
        let Some(embedded) = self.scopes.iter_mut().rev().find_map(|scope| scope.get_mut(name)) else {
            return self.resolve_supplied(name.trim_start_matches("./"));
        };
        let hash = match embedded {
            Embedded::Base64(data) => store(&mut self.files, name, &decode(data))?,
            Embedded::Stored(hash) => *hash,
        };
        *embedded = Embedded::Stored(hash);
        Ok(Some(hash))
    }

    fn resolve_supplied(&mut self, reference: &str) -> Result<Option<Digest>> {
        let index = self.indices.get(reference).or_else(|| self.indices.get(&file_key(reference))).copied();
        let Some((index, (name, file))) = index.and_then(|index| Some((index, self.supplied.get(index)?))) else {
            return Ok(None);
        };
        if let Some((first, hash)) = self.used.get(&index) {
            // One file must not stand for both `adult/dose.png` and `child/dose.png`.
            return Ok((first == reference).then_some(*hash));
        }
        let hash = store(&mut self.files, name, file)?;
        self.used.insert(index, (reference.into(), hash));
        Ok(Some(hash))
    }
}

fn store(files: &mut HashMap<Digest, Vec<u8>>, name: &str, file: &[u8]) -> Result<Digest> {
    picture_type(file).ok_or_else(|| Cause::PictureFormat.with("name", name))?;
    if file.len() > MAX_FILE_BYTES {
        return Err(Cause::PictureBytes.limit(MAX_FILE_BYTES).with("name", name));
    }
    let hash = sha256(file);
    files.entry(hash).or_insert_with(|| file.to_vec());
    if files.len() > MAX_PICTURES {
        return Err(Cause::PictureCount.limit(MAX_PICTURES));
    }
    Ok(hash)
}

/// Decodes base64 with optional padding and line breaks. Damaged data gives an empty file, which [`store`] refuses.
fn decode(data: &str) -> Vec<u8> {
    let digits: String = data.split_ascii_whitespace().collect();
    STANDARD_NO_PAD.decode(digits.trim_end_matches('=')).unwrap_or_default()
}

/// Returns the last segment of a path or URL in lower case.
fn file_key(path: &str) -> String {
    path.rsplit(['/', '\\']).next().unwrap_or(path).replace("%20", " ").to_lowercase()
}

const MAX_NAME_CHARS: usize = 200;
