//! Finds the names of skipped Kotlin tests in JUnit's XML reports, because Maven and Gradle print no reasons.

use crate::Result;
use std::fs;
use std::path::Path;
use std::time::SystemTime;

/// The name of the folders into which Maven writes its reports.
pub(crate) const REPORTS: &str = "surefire-reports";

/// Returns the name and reason of each skipped test. Reads only the reports under `target` that were written after
/// `since`.
pub(crate) fn skipped(target: &Path, since: SystemTime) -> Result<Vec<(String, String)>> {
    let (mut found, mut folders) = (Vec::new(), vec![(target.to_owned(), 0)]);
    while let Some((folder, depth)) = folders.pop() {
        // A build in the background may remove a folder at any time.
        for entry in fs::read_dir(&folder).into_iter().flatten().flatten() {
            let path = entry.path();
            let is_report = entry.file_name().to_string_lossy().starts_with("TEST-")
                && path.extension().is_some_and(|ending| ending == "xml");
            if entry.file_type()?.is_dir() && depth < MAX_DEPTH {
                folders.push((path, depth + 1));
            } else if is_report && entry.metadata()?.modified()? >= since {
                found.extend(skipped_in(&fs::read_to_string(path)?));
            }
        }
    }
    Ok(found)
}

fn skipped_in(report: &str) -> Vec<(String, String)> {
    let skip = |case: &str| {
        let (head, skipped) = case.split_once("<skipped")?;
        let (tag, body) = skipped.split_once('>')?;
        // JUnit 4 gives the reason as an attribute, JUnit 5 as the first line of a stack trace.
        let reason = attribute(tag, "message").or_else(|| body.strip_prefix("<![CDATA[")?.lines().next());
        let reason = reason.unwrap_or_default().split("]]>").next()?.rsplit("Assumption failed: ").next()?;
        Some((format!("{}.{}", attribute(head, "classname")?, attribute(head, "name")?), reason.to_owned()))
    };
    report.split("<testcase").skip(1).filter_map(skip).collect()
}

fn attribute<'a>(tag: &'a str, name: &str) -> Option<&'a str> {
    tag.split_once(&format!(" {name}=\""))?.1.split('"').next()
}

/// The maximum directory depth to search, which is the depth of `kotlin/build/MODULE/surefire-reports`.
const MAX_DEPTH: usize = 4;

#[cfg(test)]
mod tests {
    use super::skipped_in;

    #[test]
    fn reads_the_skips_of_junit_4_and_5() {
        let report = r#"<testsuite name="A" skipped="2">
  <testcase name="runs" classname="A" time="0.1"/>
  <testcase name="photos" classname="A" time="0.0">
    <skipped message="no photographs were made"/>
  </testcase>
  <testcase name="forks" classname="B" time="0.0">
    <skipped type="org.opentest4j.TestAbortedException"><![CDATA[org.opentest4j.TestAbortedException: Assumption failed: no liar
	at B.forks(B.kt:36)
]]></skipped>
  </testcase>
</testsuite>"#;
        let expected = [("A.photos", "no photographs were made"), ("B.forks", "no liar")];
        assert_eq!(skipped_in(report), expected.map(|(name, reason)| (name.to_owned(), reason.to_owned())));
    }
}
