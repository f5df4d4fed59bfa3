//! `[turn]`: TURN servers that relay the audio of browsers which cannot reach the nodes.
//!
//! Nodes never connect to these servers. They only give browsers the URLs, with credentials made from the secret.

use std::net::Ipv6Addr;
use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::types::Secret;

/// A browser allocates a relay at each URL, whether or not it needs one.
const URLS_MAX: usize = 8;

/// The longest name in DNS (RFC 1035 §2.3.4).
const HOST_BYTES_MAX: usize = 253;

const CREDENTIAL_SECONDS_MIN: u32 = 5;
const CREDENTIAL_SECONDS_MAX: u32 = 86_400;

/// TURN servers for browser phones that cannot reach the nodes directly: docs/operate/networks.md. Give every node the
/// same section.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Turn {
    /// Up to 8 servers, such as `turn:turn.example.com:3478` or `turns:turn.example.com:443?transport=tcp`. Without
    /// any, TURN is not used.
    pub urls: Vec<String>,
    /// The secret that all these servers share with the nodes (coturn's `static-auth-secret`), 16 bytes or more. Prefer
    /// `secret_file`.
    #[serde(skip_serializing)]
    pub secret: Option<Secret>,
    /// A file that holds the secret in its first line.
    pub secret_file: Option<PathBuf>,
    /// For how many seconds a browser's credentials can open a relay, from 5 to 86,400. Each connection of a phone gets
    /// new ones. It must exceed the difference between the clocks of the nodes and the TURN servers.
    pub credential_seconds: u32,
}

impl Default for Turn {
    fn default() -> Self {
        Self { urls: Vec::new(), secret: None, secret_file: None, credential_seconds: 600 }
    }
}

impl Turn {
    /// What is wrong with the section: the key, and why. Never quotes a URL, which may have a password by mistake.
    pub(super) fn problems(&self) -> Vec<(&'static str, String)> {
        let wrong = |(index, url): (usize, &String)| {
            url_problem(url).map(|why| ("urls", format!("URL {} {why}", index + 1)))
        };
        let mut problems: Vec<_> = self.urls.iter().enumerate().filter_map(wrong).collect();
        if self.urls.len() > URLS_MAX {
            problems.push(("urls", format!("there are more than {URLS_MAX} URLs")));
        }
        let has_secret = self.secret.is_some() || self.secret_file.is_some();
        if self.urls.is_empty() && has_secret {
            problems.push(("urls", "a secret is given, but no urls".to_owned()));
        } else if !self.urls.is_empty() && !has_secret {
            problems.push(("urls", "secret or secret_file is required".to_owned()));
        }
        let (low, high) = (CREDENTIAL_SECONDS_MIN, CREDENTIAL_SECONDS_MAX);
        if !(low..=high).contains(&self.credential_seconds) {
            let message = format!("{} is outside {low} to {high} seconds", self.credential_seconds);
            problems.push(("credential_seconds", message));
        }
        problems
    }
}

/// Why this is no TURN URL (RFC 7065 §3.1) that browsers take. They refuse the whole list for one such URL.
fn url_problem(url: &str) -> Option<&'static str> {
    let Some((scheme @ ("turn" | "turns"), rest)) = url.split_once(':') else {
        return Some("must begin with turn: or turns:");
    };
    let (address, query) = rest.split_once('?').unwrap_or((rest, "transport=tcp"));
    if query != "transport=tcp" && (scheme, query) != ("turn", "transport=udp") {
        return Some("may only end with ?transport=tcp or, for turn:, ?transport=udp");
    }
    let with_port = address.rsplit_once(':').filter(|_| !address.ends_with(']'));
    let host = with_port.map_or(address, |(host, _)| host);
    let is_name = (1..=HOST_BYTES_MAX).contains(&host.len())
        && host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b".-".contains(&byte));
    let bracketed = host.strip_prefix('[').and_then(|host| host.strip_suffix(']'));
    if !is_name && bracketed.is_none_or(|ip| ip.parse::<Ipv6Addr>().is_err()) {
        return Some("needs a host without slashes or a user, as in turns:turn.example.com:443");
    }
    let is_port = |port: &str| !port.starts_with('+') && port.parse::<u16>().is_ok_and(|it| it > 0);
    with_port.filter(|(_, port)| !is_port(port)).map(|_| "needs a port from 1 to 65535")
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::super::Config;

    const SECRET: &str = "secret = 'hidden-hidden-hidden'";

    fn parse(section: &str) -> Result<Config, String> {
        let parsed = Config::parse(&format!("[turn]\n{section}"), Path::new("node.toml"));
        parsed.map_err(|error| error.to_string())
    }

    #[test]
    fn urls_are_taken_and_the_secret_is_never_shown() {
        let urls = "'turn:h', 'turn:192.0.2.1:3478?transport=udp', 'turn:[2001:db8::1]', \
                    'turns:[2001:db8::1]:443', 'turns:turn.example.com:443?transport=tcp'";
        let turn = parse(&format!("urls = [{urls}]\n{SECRET}")).unwrap().turn;
        assert_eq!((turn.urls.len(), turn.credential_seconds), (5, 600));
        let shown = format!("{turn:?} {}", serde_json::to_string(&turn).unwrap());
        assert!(!shown.contains("hidden"), "{shown}");
    }

    #[test]
    fn mistakes_are_named_without_the_secret() {
        let url = |url: &str| format!("urls = ['turn:h', '{url}']\n{SECRET}");
        for (section, said) in [
            (url("stun:h"), "URL 2 must begin with turn: or turns:"),
            (url("turn://h"), "URL 2 needs a host"),
            (url("turn:me:hidden@h"), "URL 2 needs a port"),
            (url("turn:me:hidden@h:3478"), "URL 2 needs a host"),
            (url("turn:2001:db8::1"), "URL 2 needs a host"),
            (url("turn:h:0"), "URL 2 needs a port"),
            (url("turns:h?transport=udp"), "URL 2 may only end with"),
            (format!("urls = [{}]\n{SECRET}", "'turn:h',".repeat(9)), "more than 8"),
            (SECRET.to_owned(), "no urls"),
            ("urls = ['turn:h']".to_owned(), "secret or secret_file is required"),
            ("urls = ['turn:h']\nsecret = 'hidden'".to_owned(), "shorter than 16 bytes"),
            ("urls = ['turn:h']\nsecret_file = 'none'".to_owned(), "cannot be read"),
            ("credential_seconds = 0".to_owned(), "0 is outside 5 to 86400 seconds"),
        ] {
            let error = parse(&section).unwrap_err();
            assert!(error.contains(said) && !error.contains("hidden"), "{section}: {error}");
        }
    }
}
