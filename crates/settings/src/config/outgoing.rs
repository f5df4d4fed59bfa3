//! `[outgoing]`: how this node reaches web services.
//!
//! Connects to nothing.

use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_outgoing::{Network, Settings};

use super::Config;
use super::check::Checker;
use super::types::Secret;

/// The proxy and the certificate authorities for outgoing HTTP and WebSockets: docs/operate/outgoing.md.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Outgoing {
    /// The HTTP proxy, such as `http://proxy.example.com:3128` or `http://user:password@proxy.example.com:3128`. Without
    /// it, the variables `HTTPS_PROXY`, `HTTP_PROXY` and `ALL_PROXY` apply. An empty text means no proxy.
    #[serde(skip_serializing)]
    pub proxy: Option<Secret>,
    /// What is reached without the proxy: domains with their subdomains, IP addresses, and networks such as `10.0.0.0/8`.
    /// Without it, the variable `NO_PROXY` applies. Loopback, link-local addresses and other nodes are always reached directly.
    pub no_proxy: Option<Vec<String>>,
    /// A PEM file of certificate authorities that are trusted in addition to the system's. Without it, the variable
    /// `TANDEM_AUTHORITIES` names the file.
    pub authorities: Option<PathBuf>,
}

impl Outgoing {
    fn settings(&self) -> Settings<'_> {
        let proxy = self.proxy.as_ref().map(Secret::reveal);
        Settings { proxy, no_proxy: self.no_proxy.as_deref(), authorities: None }
    }
}

impl Checker<'_> {
    /// The file of authorities is read only when the section is applied.
    pub(super) fn check_outgoing(&mut self, config: &Config) {
        if let Err(problem) = Network::new(config.outgoing.settings()) {
            self.note(("outgoing", None, problem.key), problem.message);
        }
    }
}

impl Config {
    /// Makes `[outgoing]` apply to this process.
    ///
    /// # Errors
    /// The file of authorities cannot be used.
    pub fn apply_outgoing(&self) -> Result<(), String> {
        let file = self.outgoing.authorities.as_ref().map(|file| self.input(file));
        let network =
            Network::new(Settings { authorities: file.as_deref(), ..self.outgoing.settings() });
        network.map(Network::install).map_err(|error| format!("[outgoing] {}: {error}", error.key))
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    #[test]
    fn mistakes_are_named_without_the_password() {
        let parse = |line| Config::parse(&format!("[outgoing]\n{line}"), Path::new("/none/a.toml"));
        let error = parse("proxy = 'socks5://ana:hunter2@proxy'").unwrap_err().to_string();
        assert!(error.contains("not socks5") && !error.contains("hunter2"), "{error}");
        let error = parse("no_proxy = ['crm:8080']").unwrap_err().to_string();
        assert!(error.contains("\"crm:8080\" is not a domain"), "{error}");
        let error = parse("authorities = 'ca.pem'").unwrap().apply_outgoing().unwrap_err();
        assert!(error.starts_with("[outgoing] authorities: /none/ca.pem: No such"), "{error}");
    }
}
