//! What the program says of itself: its commit, in release builds only, since one for development is not to be made
//! anew for each.

use std::process::Command;

/// `git archive` writes the commit into it.
const COMMIT: &str = "packaging/commit";

fn main() {
    println!("cargo:rerun-if-changed={COMMIT}");
    let is_release = std::env::var("PROFILE").is_ok_and(|profile| profile == "release");
    let version = env!("CARGO_PKG_VERSION");
    let commit = if is_release { commit() } else { Some("development".to_owned()) };
    let version = commit.map_or(version.to_owned(), |commit| format!("{version} ({commit})"));
    println!("cargo:rustc-env=TANDEM_VERSION={version}");
}

fn commit() -> Option<String> {
    let archived = std::fs::read_to_string(COMMIT).unwrap_or_default();
    if !archived.contains("Format") && !archived.trim().is_empty() {
        return Some(archived.trim().to_owned());
    }
    if let Some(log) = git(&["rev-parse", "--git-path", "logs/HEAD"]) {
        println!("cargo:rerun-if-changed={log}");
    }
    git(&["rev-parse", "--short", "HEAD"])
}

fn git(words: &[&str]) -> Option<String> {
    let output = Command::new("git").args(words).output().ok()?;
    let said = String::from_utf8(output.stdout).ok()?;
    output.status.success().then(|| said.trim().to_owned())
}
