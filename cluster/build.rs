//! Refuses a build whose SQLite lacks `sqlite_dbpage`, without which erased data would stay on the disk (`records/purge.rs`).
//!
//! Only the environment can pass that option to the bundled SQLite. `.cargo/config.toml` sets it, but `cargo install --git`
//! does not read that file.

use std::env;

const PROJECT_CONFIG: &str = include_str!("../.cargo/config.toml");

fn main() {
    println!("cargo::rerun-if-env-changed=LIBSQLITE3_FLAGS");
    println!("cargo::rerun-if-env-changed=LIBSQLITE3_SYS_USE_PKG_CONFIG");
    let why = "this build would leave erased personal data on the disk";
    if env::var_os("LIBSQLITE3_SYS_USE_PKG_CONFIG").is_some_and(|value| value != "0") {
        println!(
            "cargo::error={why}: it needs the bundled SQLite, so unset LIBSQLITE3_SYS_USE_PKG_CONFIG"
        );
    }
    let flags = env::var("LIBSQLITE3_FLAGS").unwrap_or_default();
    let is_option =
        |flag: &str| flag.trim_start_matches("-D").starts_with("SQLITE_ENABLE_DBPAGE_VTAB");
    if !flags.split_whitespace().any(is_option) {
        let flags =
            PROJECT_CONFIG.lines().find_map(|line| line.strip_prefix("LIBSQLITE3_FLAGS = "));
        println!(
            "cargo::error={why}: SQLite lacks its options. Run `cargo install --locked --path .` in a clone, or first run \
             `export LIBSQLITE3_FLAGS={}`",
            flags.unwrap_or("-DSQLITE_ENABLE_DBPAGE_VTAB")
        );
    }
}
