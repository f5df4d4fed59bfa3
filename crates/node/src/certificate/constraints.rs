//! The name constraints of the centre's own authority (RFC 5280 §4.2.1.10): writing them, and reading them back.
//!
//! Computers trust a root for every site, unless it says otherwise. The encoding is done here because rcgen can only write
//! the extension as critical, which some phones cannot read.

use std::collections::BTreeSet;
use std::net::IpAddr;

use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::{FromDer as _, X509Certificate};

/// The extension's object identifier.
pub const OID: &[u64] = &[2, 5, 29, 30];

/// A kind of name without any entry is not restricted, so unused kinds get this one, which nobody can have (RFC 6761 §6.4).
const NOBODY: &str = "invalid";

const SEQUENCE: u8 = 0x30;
const PERMITTED: u8 = 0xa0;
const EXCLUDED: u8 = 0xa1;
const EMAIL: u8 = 0x81;
const DNS_NAME: u8 = 0x82;
const IP_ADDRESS: u8 = 0x87;

/// The value of an extension that permits these host names and addresses, and no others.
#[must_use]
pub fn encode(names: &BTreeSet<String>) -> Vec<u8> {
    let subtree = |kind: u8, name: &[u8]| der(SEQUENCE, &der(kind, name));
    let (mut permitted, mut excluded) = (subtree(EMAIL, NOBODY.as_bytes()), Vec::new());
    let (mut has_address, mut has_host) = (false, false);
    for name in names {
        if let Ok(ip) = name.parse::<IpAddr>() {
            let address = match ip {
                IpAddr::V4(ip) => ip.octets().to_vec(),
                IpAddr::V6(ip) => ip.octets().to_vec(),
            };
            let mask = vec![0xff; address.len()];
            permitted.extend(subtree(IP_ADDRESS, &[address, mask].concat()));
            has_address = true;
            continue;
        }
        let host = normalised(name);
        permitted.extend(subtree(DNS_NAME, host.as_bytes()));
        has_host = true;
        // A name also permits everything below it: a machine called `app` would open that top-level domain.
        let below = format!(".{host}");
        if !names.iter().any(|other| other.to_ascii_lowercase().ends_with(&below)) {
            excluded.extend(subtree(DNS_NAME, below.as_bytes()));
        }
    }
    if !has_host {
        permitted.extend(subtree(DNS_NAME, NOBODY.as_bytes()));
    }
    if !has_address {
        excluded.extend([subtree(IP_ADDRESS, &[0; 8]), subtree(IP_ADDRESS, &[0; 32])].concat());
    }
    let excluded = if excluded.is_empty() { excluded } else { der(EXCLUDED, &excluded) };
    der(SEQUENCE, &[der(PERMITTED, &permitted), excluded].concat())
}

/// The form in which a constraint has a name. It cannot have a wildcard.
fn normalised(name: &str) -> String {
    let host = || name.trim_start_matches("*.").to_ascii_lowercase();
    name.parse::<IpAddr>().map_or_else(|_| host(), |ip| ip.to_string())
}

/// One value with its tag and length (X.690 §8.1).
fn der(tag: u8, content: &[u8]) -> Vec<u8> {
    let length = content.len().to_be_bytes();
    let length = Vec::from_iter(length.into_iter().skip_while(|byte| *byte == 0));
    let head = match length[..] {
        [] => vec![tag, 0],
        [short] if short < 0x80 => vec![tag, short],
        _ => [&[tag, 0x80 | length.len() as u8][..], &length].concat(),
    };
    [&head[..], content].concat()
}

/// What an authority may sign for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Permitted {
    /// Any site. Release 1.0.0 made such authorities.
    Anything,
    /// These names and addresses.
    Only(Vec<String>),
}

impl Permitted {
    /// Reads a root certificate in PEM. One that is damaged permits nothing.
    #[must_use]
    pub fn by(root: &str) -> Self {
        Self::read(root).unwrap_or(Self::Only(Vec::new()))
    }

    fn read(root: &str) -> Option<Self> {
        let der = CertificateDer::from_pem_slice(root.as_bytes()).ok()?;
        let (_, root) = X509Certificate::from_der(&der).ok()?;
        let Some(constraints) = root.name_constraints().ok()? else { return Some(Self::Anything) };
        let subtrees = constraints.value.permitted_subtrees.as_ref()?;
        Some(Self::Only(subtrees.iter().filter_map(|subtree| name_of(&subtree.base)).collect()))
    }

    /// Whether a certificate may have this name or address.
    #[must_use]
    pub fn includes(&self, name: &str) -> bool {
        match self {
            Self::Anything => true,
            Self::Only(names) => names.contains(&normalised(name)),
        }
    }
}

fn name_of(base: &GeneralName<'_>) -> Option<String> {
    if let GeneralName::DNSName(name) = base {
        return (*name != NOBODY).then(|| (*name).to_owned());
    }
    let GeneralName::IPAddress(with_mask) = base else { return None };
    let address = &with_mask[..with_mask.len() / 2];
    let v4 = <[u8; 4]>::try_from(address).map(IpAddr::from);
    let ip = v4.or_else(|_| <[u8; 16]>::try_from(address).map(IpAddr::from));
    ip.ok().map(|ip| ip.to_string())
}
