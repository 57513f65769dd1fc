//! Documentation checks: both languages have the same sections, and links and paths resolve.

use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};

/// The outline of one section of a page: its heading level, and how many table rows and code blocks it has.
#[derive(Debug, Default, PartialEq, Eq)]
struct SectionOutline {
    level: usize,
    rows: usize,
    blocks: usize,
}

/// Returns the repository's Markdown pages.
fn pages() -> Vec<PathBuf> {
    let mut pages = Vec::new();
    let mut folders = Vec::from(["..", "../docs", "../examples", "../tests", "../wasm/npm"].map(PathBuf::from));
    while let Some(folder) = folders.pop() {
        for path in fs::read_dir(&folder).expect("a folder").map(|file| file.expect("a file").path()) {
            if path.extension().is_some_and(|ending| ending == "md") {
                pages.push(path);
            } else if path.is_dir() && folder.starts_with("../docs") {
                folders.push(path);
            }
        }
    }
    pages.sort();
    assert!(pages.len() > 20, "{pages:?}");
    pages
}

fn read(page: &Path) -> String {
    fs::read_to_string(page).unwrap_or_else(|cause| panic!("{}: {cause}", page.display()))
}

/// Returns the lines of a page, each with a flag that is true inside a code block.
fn lines(text: &str) -> impl Iterator<Item = (&str, bool)> {
    let mut is_code = false;
    text.lines().map(move |line| {
        let is_fence = line.trim_start().starts_with("```");
        is_code ^= is_fence;
        (line, is_code || is_fence)
    })
}

/// Parses a heading into its level and text.
fn heading(line: &str) -> Option<(usize, &str)> {
    let text = line.trim_start_matches('#');
    let level = line.len() - text.len();
    (level > 0).then(|| text.strip_prefix(' ')).flatten().map(|text| (level, text))
}

fn sections(text: &str) -> Vec<SectionOutline> {
    let (mut found, mut fences) = (vec![SectionOutline::default()], 0);
    for (line, is_code) in lines(text) {
        let last = found.last_mut().expect("a section");
        if is_code {
            fences += usize::from(line.trim_start().starts_with("```"));
            last.blocks += usize::from(line.trim_start().starts_with("```") && fences % 2 == 1);
        } else if let Some((level, _)) = heading(line) {
            found.push(SectionOutline { level, ..SectionOutline::default() });
        } else {
            last.rows += usize::from(line.trim_start().starts_with('|'));
        }
    }
    found
}

/// Returns the English version of a Chinese page: `README.md` for `README.zh.md`, or the same path under `docs/en`.
fn english_version(chinese: &Path) -> Option<PathBuf> {
    let twin = match chinese.strip_prefix("../docs/zh") {
        Ok(rest) => Path::new("../docs/en").join(rest),
        Err(_) => PathBuf::from(format!("{}.md", chinese.to_str()?.strip_suffix(".zh.md")?)),
    };
    assert!(twin.exists(), "{} is in Chinese alone", chinese.display());
    Some(twin)
}

#[test]
fn both_languages_have_the_same_sections() {
    let pages = pages();
    let twins: Vec<_> = pages.iter().filter_map(|page| Some((english_version(page)?, page))).collect();
    let is_english = |page: &&PathBuf| page.starts_with("../docs/en");
    let with_twin: BTreeSet<_> = twins.iter().map(|(english, _)| english).collect();
    let untranslated: Vec<_> = pages.iter().filter(is_english).filter(|page| !with_twin.contains(page)).collect();
    assert!(untranslated.is_empty(), "in English alone: {untranslated:?}");
    assert!(twins.len() >= 8, "{twins:?}");
    for (english, chinese) in twins {
        let [ours, theirs] = [read(&english), read(chinese)].map(|text| sections(&text));
        let differs = ours.iter().zip(&theirs).position(|(one, other)| one != other);
        let at = differs.or_else(|| (ours.len() != theirs.len()).then(|| ours.len().min(theirs.len())));
        let Some(at) = at else { continue };
        let (one, other) = (ours.get(at), theirs.get(at));
        panic!("{} and {}, heading {at}: {one:?} and {other:?}", english.display(), chinese.display());
    }
}

/// Returns the URL fragment that links to a heading.
fn anchor(heading: &str) -> String {
    let slug = heading.to_lowercase().replace(' ', "-");
    slug.chars().filter(|letter| letter.is_alphanumeric() || matches!(letter, '-' | '_')).collect()
}

fn anchors(page: &Path) -> BTreeSet<String> {
    let text = read(page);
    let headings = lines(&text).filter(|(_, is_code)| !is_code).filter_map(|(line, _)| heading(line));
    headings.map(|(_, text)| anchor(text)).collect()
}

/// Returns the targets of a page's links.
fn links(text: &str) -> Vec<&str> {
    let prose = lines(text).filter(|(_, is_code)| !is_code).map(|(line, _)| line);
    prose.flat_map(|line| line.split("](").skip(1)).filter_map(|rest| rest.split(')').next()).collect()
}

#[test]
fn links_resolve() {
    let mut count = 0;
    for page in pages() {
        let text = read(&page);
        for link in links(&text).into_iter().filter(|link| !link.contains("://")) {
            let (file, fragment) = link.split_once('#').unwrap_or((link, ""));
            let target = if file.is_empty() { page.clone() } else { page.with_file_name(file) };
            assert!(target.exists(), "{}: {link}", page.display());
            assert!(fragment.is_empty() || anchors(&target).contains(fragment), "{}: {link}", page.display());
            count += 1;
        }
    }
    assert!(count > 50, "{count}");
}

/// Returns the file and directory paths that a text mentions in backticks.
fn paths(text: &str) -> Vec<&str> {
    let prose = lines(text).filter(|(_, is_code)| !is_code).map(|(line, _)| line);
    let words = prose.flat_map(|line| line.split('`').skip(1).step_by(2));
    let is_plain = |word: &&str| word.chars().all(|letter| letter.is_alphanumeric() || "/._-".contains(letter));
    words.filter_map(|word| word.split("::").next()).filter(|word| word.contains('/')).filter(is_plain).collect()
}

#[test]
fn mentioned_files_exist() {
    let tops = ["core/", "demo-web/", "docs/", "mobile-bindings/", "node-full/", "wasm/", "xtask/"];
    let mut count = 0;
    for page in pages() {
        let text = read(&page);
        for path in paths(&text).into_iter().filter(|path| tops.iter().any(|top| path.starts_with(top))) {
            assert!(Path::new("..").join(path).exists(), "{}: {path}", page.display());
            count += 1;
        }
    }
    assert!(count > 50, "{count}");
}
