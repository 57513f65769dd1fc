//! The pages of a new node whose configuration names none.

use crate::cli_fixture::{CliFixture, RunningNode};
use std::{
    fs,
    io::{BufRead, BufReader},
    path::Path,
    process::{Command, Stdio},
};

#[test]
fn a_program_serves_the_pages_of_its_checkout_or_says_how_to_get_them() {
    let target = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap();
    let write = |name: &str, text: &str| {
        let path = target.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    };
    let built = Path::new(env!("CARGO_BIN_EXE_medproof"));
    assert!(built.with_file_name(".cargo-lock").exists(), "cargo no longer marks its folders this way");
    write("debug/.cargo-lock", "");
    let program = target.path().join("debug/medproof");
    fs::hard_link(built, &program).unwrap();

    let hints = pages(&program);
    assert_eq!((hints[0].0, hints[1].0), (200, 404));
    assert!(
        hints.iter().all(|(_, page)| page.contains("cargo xtask install") && page.contains("未找到网页")),
        "{hints:?}"
    );

    write("web/site/index.html", "patient");
    write("web/site/console/index.html", "console");
    assert_eq!(pages(&program), [(200, "patient".into()), (200, "console".into())]);

    fs::remove_file(program.with_file_name(".cargo-lock")).unwrap();
    assert_eq!(pages(&program), hints, "a program outside a checkout serves no folder near it");
}

/// Starts a new node with `program`, and returns the status and body of `/` and `/console/`.
fn pages(program: &Path) -> [(u16, String); 2] {
    let cli = CliFixture::new();
    let mut command = Command::new(program);
    command.arg("--data").arg(cli.data()).arg("run").env("MEDPROOF_LOG", "info");
    command.stdout(Stdio::piped()).stderr(fs::File::create(cli.file("log")).unwrap());
    let mut node = RunningNode(command.spawn().unwrap());
    BufReader::new(node.0.stdout.as_mut().unwrap()).read_line(&mut String::new()).unwrap();
    let run: serde_json::Value = serde_json::from_slice(&fs::read(cli.data().join("run.json")).unwrap()).unwrap();
    let agent: ureq::Agent = ureq::Agent::config_builder().http_status_as_error(false).proxy(None).build().into();
    let pages = ["/", "/console/"].map(|path| {
        let mut response = agent.get(format!("{}{path}", run["api"].as_str().unwrap())).call().unwrap();
        (response.status().as_u16(), response.body_mut().read_to_string().unwrap())
    });
    node.stop();
    let log = fs::read_to_string(cli.file("log")).unwrap();
    assert_eq!(log.contains("cargo xtask install"), pages[1].0 == 404, "{log}");
    pages
}
