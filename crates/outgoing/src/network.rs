//! How this process reaches other servers: through which proxy, and which certificate authorities it trusts.
//!
//! There is one [`Network`] for the process. Until one is installed, it follows the environment.

use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock, OnceLock, PoisonError, RwLock};
use std::{fmt, fs};

use ipnet::IpNet;
use reqwest::Url;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use rustls::{ClientConfig, RootCertStore};

/// The variable that names a PEM file of further certificate authorities.
const AUTHORITIES: &str = "TANDEM_AUTHORITIES";

static CURRENT: RwLock<Option<Arc<Network>>> = RwLock::new(None);

/// The machine's authorities. Without any, plain HTTP and the company's own authorities still work.
static SYSTEM_ROOTS: LazyLock<RootCertStore> = LazyLock::new(|| {
    let found = rustls_native_certs::load_native_certs();
    for error in &found.errors {
        tracing::warn!(%error, "some certificate authorities of this machine cannot be read");
    }
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(found.certs);
    roots
});

/// What the configuration says. The environment decides whatever is `None`.
#[derive(Clone, Copy, Default)]
pub struct Settings<'a> {
    /// The proxy's URL, perhaps with a user and a password. Empty for no proxy.
    pub proxy: Option<&'a str>,
    /// Domains, addresses and networks that are reached directly.
    pub no_proxy: Option<&'a [String]>,
    /// A PEM file of authorities that are trusted beside the system's.
    pub authorities: Option<&'a Path>,
}

/// Checked [`Settings`].
#[derive(Default)]
pub struct Network {
    http_proxy: Option<Url>,
    https_proxy: Option<Url>,
    exceptions: Vec<Exception>,
    authorities_file: Option<PathBuf>,
    authorities: Vec<CertificateDer<'static>>,
    ignored: Vec<String>,
    tls: OnceLock<Arc<ClientConfig>>,
}

/// What is wrong with the [`Settings`].
#[derive(Debug, thiserror::Error)]
#[error("{message}")]
pub struct NetworkError {
    /// The field.
    pub key: &'static str,
    /// Why. It never repeats the proxy's password.
    pub message: String,
}

/// An entry of `no_proxy`.
enum Exception {
    All,
    /// With its subdomains.
    Domain(String),
    Addresses(IpNet),
}

impl Network {
    /// Checks the settings, and completes them from the environment.
    ///
    /// # Errors
    /// A setting is invalid. An invalid variable is only [`Self::ignored`], because it may be meant for other programs.
    pub fn new(settings: Settings<'_>) -> Result<Self, NetworkError> {
        Self::with_variables(settings, |name| std::env::var(name).ok())
    }

    fn with_variables(
        settings: Settings<'_>,
        variable: impl Fn(&str) -> Option<String>,
    ) -> Result<Self, NetworkError> {
        let wrong = |key| move |message| NetworkError { key, message };
        let read = |name: &'static str| {
            let set = |name: &str| variable(name).filter(|value| !value.trim().is_empty());
            Some((name, set(name).or_else(|| set(&name.to_lowercase()))?))
        };
        let mut network = Self::default();
        match settings.proxy {
            Some("") => (),
            Some(text) => {
                network.http_proxy = Some(proxy_url(text).map_err(wrong("proxy"))?);
                network.https_proxy = network.http_proxy.clone();
            }
            None => {
                [network.http_proxy, network.https_proxy] =
                    ["HTTP_PROXY", "HTTPS_PROXY"].map(|name| {
                        let (name, text) = read(name).or_else(|| read("ALL_PROXY"))?;
                        network.or_ignore(name, proxy_url(&text))
                    });
            }
        }
        if let Some(entries) = settings.no_proxy {
            let parsed: Result<_, _> = entries.iter().map(|it| Exception::parse(it)).collect();
            network.exceptions = parsed.map_err(wrong("no_proxy"))?;
        } else if let Some((name, list)) = read("NO_PROXY") {
            for entry in list.split([',', ' ']).filter(|entry| !entry.is_empty()) {
                let parsed = network.or_ignore(name, Exception::parse(entry));
                network.exceptions.extend(parsed);
            }
        }
        if let Some(file) = settings.authorities {
            network.trust(file).map_err(wrong("authorities"))?;
        } else if let Some((name, file)) = read(AUTHORITIES) {
            let trusted = network.trust(Path::new(&file));
            network.or_ignore(name, trusted);
        }
        Ok(network)
    }

    /// Makes it the network of this process. Clients that exist already keep their authorities.
    pub fn install(self) {
        *CURRENT.write().unwrap_or_else(PoisonError::into_inner) = Some(Arc::new(self));
    }

    /// The network of this process.
    #[must_use]
    pub fn current() -> Arc<Self> {
        if let Some(network) = &*CURRENT.read().unwrap_or_else(PoisonError::into_inner) {
            return Arc::clone(network);
        }
        let from_environment = || {
            let network = Self::new(Settings::default()).expect("only settings can be invalid");
            for why in &network.ignored {
                tracing::warn!("{why}");
            }
            Arc::new(network)
        };
        let mut current = CURRENT.write().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(current.get_or_insert_with(from_environment))
    }

    /// A sentence for each variable of the environment that cannot be used.
    #[must_use]
    pub fn ignored(&self) -> &[String] {
        &self.ignored
    }

    /// The variables that give a child process the same network. They hold the proxy's password.
    #[must_use]
    pub fn variables(&self) -> Vec<(String, String)> {
        let url = |proxy: &Option<Url>| proxy.as_ref().map(Url::to_string).unwrap_or_default();
        let exceptions: Vec<_> = self.exceptions.iter().map(Exception::to_string).collect();
        let file = self.authorities_file.as_ref().map(|file| file.display().to_string());
        let proxies = [
            ("HTTP_PROXY", url(&self.http_proxy)),
            ("HTTPS_PROXY", url(&self.https_proxy)),
            ("ALL_PROXY", String::new()),
            ("NO_PROXY", exceptions.join(",")),
        ];
        let in_both_cases = proxies
            .into_iter()
            .flat_map(|(name, value)| [(name.to_lowercase(), value.clone()), (name.into(), value)]);
        in_both_cases.chain([(AUTHORITIES.into(), file.unwrap_or_default())]).collect()
    }

    /// TLS that trusts the system's authorities and the company's.
    #[must_use]
    pub fn tls(&self) -> Arc<ClientConfig> {
        Arc::clone(self.tls.get_or_init(|| Arc::new(trusting(self.roots()))))
    }

    /// The system's authorities and the company's.
    #[must_use]
    pub fn roots(&self) -> RootCertStore {
        let mut roots = SYSTEM_ROOTS.clone();
        roots.add_parsable_certificates(self.authorities.iter().cloned());
        roots
    }

    /// The proxy for a URL, with its credentials.
    pub(crate) fn proxy(&self, url: &Url) -> Option<&Url> {
        let is_secure = matches!(url.scheme(), "https" | "wss");
        let proxy = if is_secure { &self.https_proxy } else { &self.http_proxy }.as_ref()?;
        let host = bare_host(url).trim_end_matches('.');
        let address = host.parse::<IpAddr>().ok().map(|address| address.to_canonical());
        // At a proxy, these would mean the proxy's own machine and link.
        let is_local = match address {
            Some(IpAddr::V4(ip)) => ip.is_loopback() || ip.is_unspecified() || ip.is_link_local(),
            Some(IpAddr::V6(ip)) => {
                ip.is_loopback() || ip.is_unspecified() || ip.is_unicast_link_local()
            }
            None => is_in_domain(host, "localhost"),
        };
        let is_excepted = self.exceptions.iter().any(|exception| match exception {
            Exception::All => true,
            Exception::Domain(domain) => address.is_none() && is_in_domain(host, domain),
            Exception::Addresses(network) => address.is_some_and(|it| network.contains(&it)),
        });
        (!is_local && !is_excepted).then_some(proxy)
    }

    fn trust(&mut self, file: &Path) -> Result<(), String> {
        let pem = fs::read(file).map_err(|error| error.to_string());
        let found = pem.and_then(|pem| certificates(&pem));
        self.authorities = found.map_err(|why| format!("{}: {why}", file.display()))?;
        self.authorities_file = Some(std::path::absolute(file).unwrap_or_else(|_| file.into()));
        Ok(())
    }

    fn or_ignore<T>(&mut self, name: &str, parsed: Result<T, String>) -> Option<T> {
        let note = |why| {
            let sentence = format!("a value of the variable {name} is ignored: {why}");
            if !self.ignored.contains(&sentence) {
                self.ignored.push(sentence);
            }
        };
        parsed.map_err(note).ok()
    }
}

/// The proxy that a request for this URL goes through, as `host:port`.
#[must_use]
pub fn proxy_for(url: &Url) -> Option<String> {
    Network::current().proxy(url).map(host_and_port)
}

/// The certificate authorities in a PEM text.
///
/// # Errors
/// It has none, or one that is damaged.
pub fn certificates(pem: &[u8]) -> Result<Vec<CertificateDer<'static>>, String> {
    let found: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(pem).collect();
    let found = found.map_err(|error| format!("invalid PEM: {error}"))?;
    for (number, certificate) in (1..).zip(&found) {
        let added = RootCertStore::empty().add(certificate.clone());
        added.map_err(|error| format!("certificate {number} is invalid: {error}"))?;
    }
    if found.is_empty() { Err("it holds no PEM certificate".into()) } else { Ok(found) }
}

pub(crate) fn trusting(roots: RootCertStore) -> ClientConfig {
    ClientConfig::builder_with_provider(Arc::new(tandem_tls::provider()))
        .with_safe_default_protocol_versions()
        .expect("ring supports the default versions")
        .with_root_certificates(roots)
        .with_no_client_auth()
}

/// Without the brackets of an IPv6 address.
pub(crate) fn bare_host(url: &Url) -> &str {
    url.host_str().unwrap_or_default().trim_matches(['[', ']'])
}

pub(crate) fn host_and_port(url: &Url) -> String {
    let port = url.port_or_known_default().unwrap_or_default();
    format!("{}:{port}", url.host_str().unwrap_or_default())
}

fn proxy_url(text: &str) -> Result<Url, String> {
    let scheme = if text.contains("://") { "" } else { "http://" };
    let is_bare = |url: &Url| url.path() == "/" && url.query().or(url.fragment()).is_none();
    match Url::parse(&format!("{scheme}{}", text.trim())) {
        Ok(url) if !matches!(url.scheme(), "http" | "https") => {
            Err(format!("a proxy must speak http or https, not {}", url.scheme()))
        }
        Ok(url) if is_bare(&url) => Ok(url),
        _ => Err("a proxy is written as http://user:password@host:port, with the special \
                  characters of the password percent-encoded"
            .into()),
    }
}

fn is_in_domain(host: &str, domain: &str) -> bool {
    host.strip_suffix(domain).is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
}

impl Exception {
    fn parse(entry: &str) -> Result<Self, String> {
        let entry = entry.trim();
        let address = entry.trim_matches(['[', ']']).parse::<IpAddr>().map(IpNet::from);
        if let Some(network) = address.ok().or_else(|| entry.parse().ok()) {
            return Ok(Self::Addresses(network));
        }
        let name = entry.strip_prefix("*.").unwrap_or(entry).trim_matches('.');
        let is_name = name.chars().all(|it| it.is_alphanumeric() || "-_.".contains(it));
        // The parser gives a name the form that it has in a URL: lower case, and Punycode.
        let url = Url::parse(&format!("http://{name}")).ok().filter(|_| is_name);
        match url.as_ref().and_then(Url::domain) {
            Some(domain) => Ok(Self::Domain(domain.to_owned())),
            None if entry == "*" => Ok(Self::All),
            None => Err(format!(
                "{entry:?} is not a domain, an IP address or a network such as 10.0.0.0/8"
            )),
        }
    }
}

impl fmt::Display for Exception {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::All => f.write_str("*"),
            Self::Domain(domain) => f.write_str(domain),
            Self::Addresses(network) => write!(f, "{network}"),
        }
    }
}

impl fmt::Debug for Network {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Network")
            .field("http_proxy", &self.http_proxy.as_ref().map(host_and_port))
            .field("https_proxy", &self.https_proxy.as_ref().map(host_and_port))
            .field("authorities", &self.authorities.len())
            .finish_non_exhaustive()
    }
}

impl fmt::Debug for Settings<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Settings").field("no_proxy", &self.no_proxy).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_proxy_is_used_except_for_this_machine_and_the_exceptions() {
        let no_proxy = ["Corp.Example", "*.lan", "10.0.0.0/8", "fd00::7"].map(String::from);
        let settings = Settings {
            proxy: Some("a:b@proxy:3128"),
            no_proxy: Some(&no_proxy),
            authorities: None,
        };
        let network = network(settings, &[("HTTPS_PROXY", "http://other:1"), ("NO_PROXY", "*")]);
        for url in ["https://example.com", "ws://11.0.0.1", "http://notcorp.example"] {
            assert_eq!(proxy(&network, url).as_deref(), Some("proxy:3128"), "{url}");
        }
        let local = ["localhost", "127.0.3.1", "[::1]", "[::ffff:127.0.0.1]", "169.254.7.7"];
        let excepted = ["corp.example", "crm.corp.example.", "a.lan", "10.2.3.4", "[fd00::7]"];
        for host in local.into_iter().chain(excepted) {
            assert_eq!(proxy(&network, &format!("https://{host}:8443/")), None, "{host}");
        }
    }

    #[test]
    fn the_environment_is_the_default_and_an_empty_proxy_overrides_it() {
        let variables =
            [("https_proxy", "http://secure:1"), ("ALL_PROXY", "all:2"), ("no_proxy", "a, .b")];
        let chosen = |network: &Network| {
            ["wss://x", "http://x", "https://x.b"]
                .map(|url| proxy(network, url).unwrap_or_default())
        };
        let parent = network(Settings::default(), &variables);
        assert_eq!(chosen(&parent), ["secure:1", "all:2", ""]);
        let passed = parent.variables();
        let passed: Vec<_> = passed.iter().map(|(name, value)| (&**name, &**value)).collect();
        assert_eq!(chosen(&network(Settings::default(), &passed)), chosen(&parent));
        let off = Settings { proxy: Some(""), ..Settings::default() };
        assert_eq!(chosen(&network(off, &variables)), ["", "", ""]);
    }

    #[test]
    fn a_bad_setting_is_refused_and_a_bad_variable_is_reported() {
        let refused = |settings| Network::with_variables(settings, |_| None).unwrap_err();
        let error = refused(Settings { proxy: Some("http://a:se/cret@p"), ..Settings::default() });
        assert_eq!((error.key, error.message.contains("cret")), ("proxy", false));
        let entries = ["10.*".to_owned()];
        let error = refused(Settings { no_proxy: Some(&entries), ..Settings::default() });
        assert_eq!(error.key, "no_proxy");
        let file = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/Cargo.toml"));
        let error = refused(Settings { authorities: Some(file), ..Settings::default() });
        assert!(error.message.ends_with("Cargo.toml: it holds no PEM certificate"), "{error}");
        assert_eq!(
            network(Settings::default(), &[("ALL_PROXY", "socks5://a:b@p:1")]).ignored(),
            [
                "a value of the variable ALL_PROXY is ignored: a proxy must speak http or https, not socks5"
            ]
        );
    }

    fn network(settings: Settings<'_>, variables: &[(&str, &str)]) -> Network {
        let variable = |name: &str| Some(variables.iter().find(|it| it.0 == name)?.1.to_owned());
        Network::with_variables(settings, variable).unwrap()
    }

    fn proxy(network: &Network, url: &str) -> Option<String> {
        network.proxy(&url.parse().unwrap()).map(host_and_port)
    }
}
