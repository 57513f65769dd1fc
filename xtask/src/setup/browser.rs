//! Installation of Chromium, Firefox, WebKit, a Chinese font, PHP, Ruby, and other Debian packages.

use super::{InstallOutcome, Prerequisite};
use crate::{Result, command};

pub(crate) const BROWSER: Prerequisite = Prerequisite {
    name: "browser",
    about: "tests in a browser",
    present: || find_chromium().is_ok(),
    install: install_chromium,
};

pub(crate) const CHINESE_FONT: Prerequisite = Prerequisite {
    name: "chinese-font",
    about: "tests of the Chinese pages' layout",
    present: has_chinese_font,
    install: || apt_install(&["fontconfig", "fonts-wqy-microhei"]),
};

pub(crate) const FIREFOX: Prerequisite = Prerequisite {
    name: "firefox",
    about: "tests of the patient page in Firefox",
    present: || is_on_path("firefox-esr") || is_on_path("firefox"),
    install: || apt_install_optional(&["firefox-esr"]),
};

pub(crate) const WEBKIT: Prerequisite = Prerequisite {
    name: "webkit",
    about: "tests of the patient page in WebKit",
    // Neither program has `--version`.
    present: || is_on_path("WebKitWebDriver") && is_on_path("Xvfb"),
    install: || apt_install(&["webkit2gtk-driver", "xvfb", "fonts-wqy-microhei"]),
};

pub(crate) const SHOP_RUNTIMES: Prerequisite = Prerequisite {
    name: "shop-runtimes",
    about: "tests of the WooCommerce plug-in and the Shopify snippet",
    present: || has("php") && command::succeeds(command::program("ruby").args(["-e", "require 'liquid'"])),
    install: || apt_install(&["php-cli", "ruby", "ruby-liquid"]),
};

/// Returns the path of Chromium or Chrome. It asks the tests' own launcher, so that the two cannot disagree.
pub(crate) fn find_chromium() -> Result<String> {
    let script = "import { findChromium } from './tests/packaging/npm/browser.js';
        try { console.log(findChromium()); } catch (error) { console.error(error.message); process.exitCode = 1; }";
    let output = command::program("node")
        .args(["--no-warnings", "--input-type=module", "--eval", script])
        .output()
        .map_err(|cause| format!("cannot start `node`: {cause}"))?;
    if !output.status.success() {
        return Err(String::from_utf8_lossy(&output.stderr).trim().to_owned().into());
    }
    Ok(String::from_utf8(output.stdout)?.trim().to_owned())
}

fn install_chromium() -> Result<InstallOutcome> {
    let is_chosen = std::env::var_os("MEDPROOF_CHROMIUM").is_some_and(|path| !path.is_empty());
    // Ubuntu's package only installs the snap, which the tests cannot use.
    let is_ubuntu = std::fs::read_to_string("/etc/os-release").is_ok_and(|release| release.contains("ubuntu"));
    if is_chosen || is_ubuntu || !has("apt-get") {
        return find_chromium().map(|_| InstallOutcome::Done);
    }
    println!("  to use a Chromium or Chrome that you already have, set MEDPROOF_CHROMIUM to its path");
    let end = apt_install(&["chromium"])?;
    // The headless shell is faster, but not every Debian release has it. The tests fall back to the full browser.
    if matches!(end, InstallOutcome::Done) && apt_install(&["chromium-headless-shell"]).is_err() {
        println!("  without chromium-headless-shell the tests in a browser take longer");
    }
    Ok(end)
}

/// Installs Debian packages if this user is allowed to. Otherwise returns the command to run by hand. Fails on a system
/// without `apt-get`.
pub(super) fn apt_install(packages: &[&str]) -> Result<InstallOutcome> {
    if !has("apt-get") {
        return Err(advice_without_apt(packages).into());
    }
    if !command::is_root() {
        let command = format!("sudo apt-get install --no-install-recommends {}", packages.join(" "));
        return Ok(InstallOutcome::Manual(command));
    }
    let mut install = command::program("apt-get");
    install.env("DEBIAN_FRONTEND", "noninteractive");
    install.args(["install", "--yes", "--quiet", "--no-install-recommends"]).args(packages);
    if command::run(&mut install).is_err() {
        // A new machine may have a missing or outdated package list.
        command::run(command::program("apt-get").args(["update", "--quiet"]))?;
        command::run(&mut install)?;
    }
    Ok(InstallOutcome::Done)
}

/// Like [`apt_install`], for packages whose tests are reported as skipped without them.
pub(super) fn apt_install_optional(packages: &[&str]) -> Result<InstallOutcome> {
    if !has("apt-get") {
        println!("  some tests are skipped until you {}", advice_without_apt(packages));
    } else if let InstallOutcome::Manual(command) = apt_install(packages)? {
        println!("  some tests are skipped until you run: {command}");
    }
    Ok(InstallOutcome::Done)
}

fn advice_without_apt(packages: &[&str]) -> String {
    format!("install your system's equivalent of these Debian packages: {}", packages.join(" "))
}

/// Returns true if a Chinese font is installed. Without one, every character renders as the same small box, so
/// screenshots and line lengths are misleading.
fn has_chinese_font() -> bool {
    let fonts = command::stdout(command::program("fc-list").arg(":lang=zh"));
    // macOS ships Chinese fonts, but not fontconfig.
    cfg!(target_os = "macos") || fonts.is_ok_and(|fonts| !fonts.trim().is_empty())
}

fn is_on_path(name: &str) -> bool {
    let path = std::env::var_os("PATH").unwrap_or_default();
    std::env::split_paths(&path).any(|folder| folder.join(name).is_file())
}

fn has(name: &str) -> bool {
    command::succeeds(command::program(name).arg("--version"))
}
