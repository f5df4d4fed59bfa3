//! An administrator's choice of a certificate, and its checks.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_node::certificate::setup::{KeyedCertificate, Order};
use tandem_node::certificate::upload;
use tandem_protocol::error::ErrorBody;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::https::is_host;
use tandem_settings::config::types::HttpUrl;

use super::authority::host_of;

const NAMES_MAX: usize = 20;
/// RFC 5321 §4.5.3.1.3.
const EMAIL_BYTES_MAX: usize = 254;
/// How much of a wrong name an error repeats.
const QUOTED_CHARACTERS_MAX: usize = 40;

tandem_protocol::errors! {
    https_names_count(limit): BadRequest, "enter 1 to {limit} names", "请输入 1 至 {limit} 个名称";
    https_name_invalid(name): BadRequest, "{name} is not a host name or an IP address", "{name} 不是有效的主机名或 IP 地址";
    https_name_not_domain(name): BadRequest, "ACME needs a domain name such as calls.example.com, not {name}", "ACME 需要域名（如 calls.example.com），不能使用 {name}";
    https_directory_invalid(): BadRequest, "the ACME directory must be an address that begins with https://", "ACME 目录必须是以 https:// 开头的地址";
    https_email_invalid(): BadRequest, "the email address is not valid", "电子邮箱地址无效";
    https_acme_root_invalid(): BadRequest, "the ACME server's root must be one PEM certificate", "ACME 服务器的根证书必须是一张 PEM 证书";
}

/// Where the certificate comes from.
#[derive(Deserialize, JsonSchema)]
#[serde(tag = "method", rename_all = "kebab-case", deny_unknown_fields)]
pub(super) enum HttpsChoice {
    /// The centre's own authority.
    Authority {
        /// Up to 20 host names or addresses; by default the host of this request. The nodes' present addresses are added.
        /// A name that the present authority cannot sign for gets a new authority, whose root everybody has to install.
        #[serde(default)]
        names: Vec<String>,
    },
    /// An existing certificate.
    Upload {
        /// The certificate, its chain and its private key, in any order.
        pem: String,
    },
    /// An ACME authority, whose terms you accept by this. The present certificate stays until the order succeeds.
    Acme {
        /// What to order.
        order: AcmeOrder,
    },
}

/// An order at an ACME authority.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct AcmeOrder {
    /// Up to 20 domain names. Port 80 of each must lead to a node.
    names: Vec<String>,
    /// The URL of the authority's directory.
    directory: String,
    /// Where the authority may write to.
    email: Option<String>,
    /// The root certificate of the directory's server as PEM, if the nodes do not trust it already.
    root: Option<String>,
}

impl From<Order> for AcmeOrder {
    fn from(Order { names, directory, email, root }: Order) -> Self {
        Self { names, directory, email, root }
    }
}

/// A choice that has passed its checks.
pub(super) enum Checked {
    Authority(Vec<String>),
    Upload(KeyedCertificate),
    Order(Order),
}

impl HttpsChoice {
    /// `host` is where the request was sent.
    pub(super) fn checked(self, host: String) -> Result<Checked, ErrorBody> {
        match self {
            Self::Authority { names } => {
                hosts(&if names.is_empty() { vec![host] } else { names }).map(Checked::Authority)
            }
            Self::Upload { pem } => upload::read(&pem, unix_ms()).map(Checked::Upload),
            Self::Acme { order } => order.checked().map(Checked::Order),
        }
    }
}

impl AcmeOrder {
    fn checked(self) -> Result<Order, ErrorBody> {
        let names = hosts(&self.names)?;
        if let Some(name) = names.iter().find(|name| !is_host(name)) {
            return Err(https_name_not_domain(name));
        }
        let directory = self.directory.trim().to_owned();
        if !directory.starts_with("https://") || directory.parse::<HttpUrl>().is_err() {
            return Err(https_directory_invalid());
        }
        let filled = |text: String| Some(text.trim().to_owned()).filter(|text| !text.is_empty());
        let email = self.email.and_then(filled);
        if email.as_ref().is_some_and(|email| email.len() > EMAIL_BYTES_MAX || !email.contains('@'))
        {
            return Err(https_email_invalid());
        }
        let roots = self.root.and_then(filled).map(|text| upload::blocks(&text, "CERTIFICATE"));
        if roots.as_ref().is_some_and(|roots| roots.len() != 1) {
            return Err(https_acme_root_invalid());
        }
        Ok(Order { names, directory, email, root: roots.map(|roots| roots.concat()) })
    }
}

fn hosts(typed: &[String]) -> Result<Vec<String>, ErrorBody> {
    if !(1..=NAMES_MAX).contains(&typed.len()) {
        return Err(https_names_count(NAMES_MAX));
    }
    let mut hosts = Vec::new();
    for name in typed {
        let quoted = name.chars().take(QUOTED_CHARACTERS_MAX);
        let host = host_of(name).ok_or_else(|| https_name_invalid(String::from_iter(quoted)))?;
        if !hosts.contains(&host) {
            hosts.push(host);
        }
    }
    Ok(hosts)
}
