//! Checks that the code samples in `docs/mobile.{en,zh}.md` and the READMEs match compiled sources line by line.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::fs;
use std::path::Path;

/// The source files for each language.
const SOURCES: [(&str, &[&str]); 3] = [
    (
        "kotlin",
        &[
            "kotlin/samples/src/main/kotlin/org/medproof/samples/FirstCheck.kt",
            "kotlin/samples/src/main/kotlin/org/medproof/samples/ScanViewModel.kt",
        ],
    ),
    ("swift", &["swift/Tests/MedProofTests/DocumentedTests.swift"]),
    ("python", &["python/tests/documented.py"]),
];

#[test]
fn doc_samples_match_compiled_code() {
    for page in ["mobile.en.md", "mobile.zh.md"] {
        let page_text = fs::read_to_string(Path::new("../docs").join(page)).unwrap();
        for (language, files) in SOURCES {
            let sources = files.iter().map(|file| lines(&fs::read_to_string(file).unwrap()));
            let sources: Vec<Vec<String>> = sources.collect();
            let blocks = blocks(&page_text, language);
            assert!(!blocks.is_empty(), "{page} shows no {language}");
            for block in blocks {
                assert!(
                    sources.iter().any(|source| contains_block(source, &block)),
                    "{page} shows other {language}: {block:#?}"
                );
            }
        }
    }
}

#[test]
fn readme_sample_matches_compiled_code() {
    let source = lines(include_str!("../kotlin/samples/src/main/kotlin/org/medproof/samples/FirstCheck.kt"));
    for page in ["../README.md", "../README.zh.md"] {
        let blocks = blocks(&fs::read_to_string(page).unwrap(), "kotlin");
        assert!(!blocks.is_empty(), "{page} shows no kotlin");
        for block in blocks {
            assert!(contains_block(&source, &block), "{page} shows other kotlin: {block:#?}");
        }
    }
}

/// Returns the code blocks for a language, except Gradle snippets.
fn blocks(page: &str, language: &str) -> Vec<Vec<String>> {
    let fence = format!("```{language}");
    let after = page.split(&fence).skip(1).filter_map(|rest| rest.split("```").next());
    after.map(lines).filter(|block| block.first().is_some_and(|line| !line.starts_with("dependencies"))).collect()
}

/// Normalizes code by dropping indentation, comments, blank lines and imports, and by setting the locale to English.
fn lines(code: &str) -> Vec<String> {
    let trimmed = code.lines().map(|line| line.split("   //").next().unwrap().trim());
    let trimmed = trimmed.filter(|line| !line.is_empty() && !line.starts_with("import ") && !line.starts_with("from "));
    trimmed.map(|line| line.replace("\"zh-Hans\"", "\"en\"")).collect()
}

/// Returns true if `block` appears in `source` as consecutive lines. A source line matches if it ends with the
/// corresponding line of `block`.
fn contains_block(source: &[String], block: &[String]) -> bool {
    source.windows(block.len()).any(|part| part.iter().zip(block).all(|(line, shown)| line.ends_with(shown.as_str())))
}
