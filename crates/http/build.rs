//! The pages of the desk, which are part of the program: made here where nobody has made them.
//!
//! In release builds only: a build for development reads them from the disk.

use std::path::Path;
use std::process::{Command, Stdio};

/// What `make` calls the pages.
const DESK: &str = "web/desk/dist/pages/index.html.gz";

fn main() {
    println!("cargo:rerun-if-changed=build.rs");
    if std::env::var("PROFILE").is_ok_and(|profile| profile == "release") {
        // The folder is always there; what is in it may not be.
        println!("cargo:rerun-if-changed=../../web/desk/dist");
        if !Path::new("../..").join(DESK).exists() {
            make_desk();
        }
    }
}

/// As `make run` does it before; `cargo install` comes without.
fn make_desk() {
    let made = Command::new("make").arg(DESK).current_dir("../..").stdin(Stdio::null()).output();
    let why = match made {
        Ok(made) if made.status.success() => return,
        Ok(made) => {
            String::from_utf8_lossy(&made.stderr).lines().last().unwrap_or_default().to_owned()
        }
        Err(error) => format!("make: {error}"),
    };
    println!(
        "cargo:warning=this program has no desk for browsers ({why}); it needs make, Node.js and npm"
    );
}
