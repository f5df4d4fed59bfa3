//! The build script refuses a build that could not clear erased data from the disk.

use std::process::Command;

#[test]
fn a_build_without_the_options_of_sqlite_is_refused_with_the_command_that_sets_them() {
    let folder = tempfile::tempdir().unwrap();
    let (source, script) =
        (concat!(env!("CARGO_MANIFEST_DIR"), "/build.rs"), folder.path().join("script"));
    let compiled =
        Command::new("rustc").args(["--edition=2024", source, "-o"]).arg(&script).status();
    assert!(compiled.unwrap().success());
    let errors = |variables: &[(&str, &str)]| {
        let output =
            Command::new(&script).env_clear().envs(variables.iter().copied()).output().unwrap();
        let text = String::from_utf8(output.stdout).unwrap();
        Vec::from_iter(text.lines().filter_map(|line| line.strip_prefix("cargo::error=")))
            .join("\n")
    };
    // `cargo install --git` sets no variable.
    let refusal = errors(&[]);
    assert!(refusal.starts_with("this build would leave erased personal data"), "{refusal}");
    assert_eq!(errors(&[("LIBSQLITE3_FLAGS", "-USQLITE_ENABLE_DBPAGE_VTAB")]), refusal);
    let advised = ("LIBSQLITE3_FLAGS", refusal.split('"').nth(1).unwrap());
    assert_eq!(errors(&[advised]), "");
    assert!(
        errors(&[advised, ("LIBSQLITE3_SYS_USE_PKG_CONFIG", "1")]).contains("the bundled SQLite")
    );
}
