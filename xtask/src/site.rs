//! Builds the manual's static site from the Markdown files and the library's types. It needs no node.

use crate::{Result, bindings, build_cache, command, npm, paths, setup, web_tools};
use std::path::{Path, PathBuf};

/// `cargo xtask site`: builds the site, and serves it on this computer until it is interrupted.
pub(crate) fn task(arguments: &[&str]) -> Result {
    let port = match arguments {
        [] | ["--build"] => "7420",
        ["--port", port] => port,
        _ => return Err("usage: cargo xtask site [--port N | --build]".into()),
    };
    setup::provide(web_tools::NEEDS)?;
    let site = build()?;
    println!("  the site is in {}", site.display());
    if arguments == ["--build"] {
        return Ok(());
    }
    let mut server = web_tools::node("vite/bin/vite.js");
    // The root is a folder without a configuration, so that Vite does not load that of the patient page.
    server.args(["preview", "manual", "--host", "127.0.0.1", "--port", port, "--outDir"]).arg(&site);
    command::run(&mut server)
}

/// Builds the site if it is out of date, and returns its directory. Fails on a link to a page that does not exist.
pub(crate) fn build() -> Result<PathBuf> {
    let (package, site) = (npm::build()?, paths::target().join("web/manual"));
    let inputs = [npm::build_inputs(), INPUTS.map(|name| paths::root().join(name)).into()].concat();
    build_cache::build_if_changed(&site, &inputs, || {
        let work = paths::target().join("web/manual-work");
        bindings::recreate_dir(&site)?;
        web_tools::install_package(&package)?;
        write_types(&package, &work.join("api"))?;
        let mut vitepress = web_tools::node("vitepress/bin/vitepress.js");
        command::run(vitepress.args(["build", "manual", "--outDir"]).arg(&site).env("MEDPROOF_MANUAL_WORK", work))
    })?;
    Ok(site)
}

/// Writes a page for each module of the npm package. Fails if one mentions a type that has no documentation.
fn write_types(package: &Path, folder: &Path) -> Result {
    let mut typedoc = web_tools::node("typedoc/bin/typedoc");
    let plugin = paths::demo_web().join("node_modules/typedoc-plugin-markdown/dist/index.js");
    command::run(typedoc.current_dir(package).arg("--plugin").arg(plugin).arg("--out").arg(folder))
}

const INPUTS: [&str; 11] = [
    "CONTRIBUTING.md",
    "SECURITY.md",
    "demo-web/manual",
    "demo-web/package-lock.json",
    "demo-web/public",
    "demo-web/src/manual",
    "demo-web/src/playground",
    "demo-web/src/shared",
    "docs",
    "examples/README.md",
    "xtask/src/site.rs",
];
