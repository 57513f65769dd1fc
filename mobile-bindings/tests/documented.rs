//! Checks that the code samples in the manuals and the READMEs match compiled sources line by line.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::fs;
use std::path::Path;

const KOTLIN: &[&str] = &[
    "kotlin/samples/src/main/kotlin/org/medproof/samples/FirstCheck.kt",
    "android/example/settings.gradle.kts",
    "android/example/app/build.gradle.kts",
];

/// Pages, the language of their samples, and the files that have them. Swift's tests check its manual.
const PAGES: [(&[&str], &str, &[&str]); 2] = [
    (&["docs/en/library/android.md", "docs/zh/library/android.md"], "kotlin", KOTLIN),
    (&["docs/en/library/python.md", "docs/zh/library/python.md"], "python", &["python/tests/documented.py"]),
];

#[test]
fn doc_samples_match_compiled_code() {
    for (pages, language, files) in PAGES {
        let sources: Vec<_> = files.iter().map(|file| lines(&fs::read_to_string(file).unwrap())).collect();
        for page in pages {
            let blocks = blocks(&fs::read_to_string(Path::new("..").join(page)).unwrap(), language);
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

/// Returns the code blocks for a language.
fn blocks(page: &str, language: &str) -> Vec<Vec<String>> {
    page.split(&format!("```{language}")).skip(1).filter_map(|rest| rest.split("```").next()).map(lines).collect()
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
