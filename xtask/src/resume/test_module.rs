//! The modules of a stage whose tests run, and are cached, one module at a time.

use std::collections::BTreeSet;

/// A browser test file, a module of the node's tests, or code that supports them.
#[derive(Default)]
pub(crate) struct TestModule {
    pub(crate) name: String,
    /// The paths of its source files, relative to the checkout.
    pub(crate) files: Vec<String>,
    /// The text of those files.
    pub(crate) source: String,
    pub(crate) has_tests: bool,
    /// True if other modules can use it without naming it.
    pub(crate) is_global: bool,
    /// The names of the modules with tests whose code it may use.
    pub(crate) imports: BTreeSet<String>,
}

impl TestModule {
    /// Returns this module and those of `all` that it may use, directly or not. That includes all without tests.
    pub(super) fn with_dependencies<'a>(&'a self, all: &'a [Self]) -> Vec<&'a Self> {
        let mut found: Vec<&Self> = Vec::new();
        let mut pending: Vec<_> =
            all.iter().filter(|other| other.is_global || !other.has_tests).chain([self]).collect();
        while let Some(module) = pending.pop() {
            if !found.iter().any(|known| known.name == module.name) {
                found.push(module);
                pending.extend(all.iter().filter(|other| module.imports.contains(&other.name)));
            }
        }
        found
    }

    /// Returns the path prefixes of the documents that its code names. A placeholder for the language gives both,
    /// and any other computed path the whole folder.
    pub(super) fn documents(&self) -> Vec<String> {
        let code = self.source.lines().filter(|line| !line.trim_start().starts_with("//"));
        let starts = code.flat_map(|line| {
            line.match_indices("docs").chain(line.match_indices("README")).filter_map(|(at, _)| line.get(at..))
        });
        let in_both_languages = |rest: &str| {
            let filled = |language| LANGUAGE.iter().fold(rest.to_owned(), |path, it| path.replace(it, language));
            ["/en/", "/zh/"].map(filled)
        };
        let prefix = |rest: String| rest.chars().take_while(|c| c.is_alphanumeric() || "/_-".contains(*c)).collect();
        starts.flat_map(in_both_languages).map(prefix).collect()
    }
}

/// The ways in which tests write the language's folder.
const LANGUAGE: [&str; 3] = ["/${language}/", "/{language}/", "/*/"];
