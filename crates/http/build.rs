//! The pages of the desk and of the manual are part of the program. This makes them if nobody has.
//!
//! In release builds only: a build for development reads them from the disk.

use std::path::Path;
use std::process::{Command, Stdio};

fn main() {
    println!("cargo:rerun-if-changed=build.rs");
    if std::env::var("PROFILE").is_ok_and(|profile| profile == "release") {
        for part in ["desk", "manual"] {
            // The folder is always there; what is in it may not be.
            println!("cargo:rerun-if-changed=../../web/{part}/dist");
            let target = format!("web/{part}/dist/pages/index.html.gz");
            if !Path::new("../..").join(&target).exists() {
                make(part, &target);
            }
        }
    }
}

/// `make run` does this before it compiles, but `cargo install` does not.
fn make(part: &str, target: &str) {
    let made = Command::new("make").arg(target).current_dir("../..").stdin(Stdio::null()).output();
    let why = match made {
        Ok(made) if made.status.success() => return,
        Ok(made) => {
            String::from_utf8_lossy(&made.stderr).lines().last().unwrap_or_default().to_owned()
        }
        Err(error) => format!("make: {error}"),
    };
    println!(
        "cargo:warning=this program has no {part} for browsers ({why}); it needs make, Node.js 26 and npm"
    );
}
