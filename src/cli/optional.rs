//! The part of `tandem check` that looks for the optional packages of documents and fax.

use std::process::Command;

use tandem_settings::config::Config;

/// One line for each package that is missing, with what does not work without it.
pub(super) fn missing(config: &Config) -> Vec<String> {
    if config.is_witness() {
        return Vec::new();
    }
    let mut lines = tandem_documents::lacks();
    let libraries = Command::new("/sbin/ldconfig").arg("-p").output();
    if libraries
        .is_ok_and(|list| !String::from_utf8_lossy(&list.stdout).contains("libspandsp.so.2"))
    {
        lines.push(
            "the package libspandsp2 is not installed: faxes cannot be sent or received".into(),
        );
    }
    lines
}
