//! The centre's own certificate authority, for networks without public names.
//!
//! `tandem certificate` keeps it in a folder, and an administrator's setup in a row. It can sign only for the names
//! that it was made for, so other names need a new authority.

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, Write as _};
use std::net::IpAddr;
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

use jiff::civil::Date;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan as _};
use rcgen::{
    BasicConstraints, CertificateParams, CustomExtension, DistinguishedName, DnType,
    ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair, KeyUsagePurpose,
};
use tandem_node::certificate::constraints::{self, Permitted};
use tandem_node::certificate::setup::KeyedCertificate;
use tandem_settings::address::machine;
use tandem_settings::address::names::Advertised;
use tandem_settings::address::network::Reach;
use tandem_settings::config::Config;
use tandem_settings::config::https::is_dns_name;
use thiserror::Error;

/// Browsers accept at most 825 days from a manually installed authority.
const CERTIFICATE_DAYS: i64 = 820;

/// People add an authority once.
const AUTHORITY_YEARS: i64 = 20;

/// The files of the folder.
const AUTHORITY: &str = "authority.pem";
const AUTHORITY_KEY: &str = "authority.key";
const CERTIFICATE: &str = "certificate.pem";
const KEY: &str = "key.pem";

/// Why nothing was made.
#[derive(Debug, Error)]
pub enum AuthorityError {
    /// A file cannot be read or written.
    #[error("{}: {source}", file.display())]
    File {
        /// The file.
        file: PathBuf,
        /// What the system says.
        source: io::Error,
    },
    /// A name is invalid, or the existing authority is damaged.
    #[error("no certificate can be made: {0}")]
    Make(#[from] rcgen::Error),
    /// The folder's authority has no name constraints.
    #[error(
        "the authority in {} can sign for any site. Make a new one in another folder, install it on \
         the computers and phones, and then remove the old one from them",
        .0.display()
    )]
    Unconstrained(PathBuf),
    /// The folder's authority was made for other names.
    #[error(
        "the authority in {} cannot sign for {name}. Make a new one for all names in another folder",
        folder.display()
    )]
    NotPermitted {
        /// The folder.
        folder: PathBuf,
        /// The first name that it does not cover.
        name: String,
    },
    /// The system clock is out of range.
    #[error("the clock of this machine gives no date: {0}")]
    Clock(#[from] jiff::Error),
}

/// What a verifier does that does not know name constraints. All others enforce them either way.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Constraints {
    /// It refuses the root.
    Critical,
    /// It accepts the root. Phones with Mbed TLS need that, and the folder's certificate also serves SIP.
    NonCritical,
}

/// What was made.
#[derive(Debug)]
pub struct Made {
    /// To be trusted by people's machines.
    pub authority: PathBuf,
    /// For `[https] certificate`.
    pub certificate: PathBuf,
    /// For `[https] key`.
    pub key: PathBuf,
    /// The authority was there already.
    pub is_known: bool,
}

/// Makes a certificate for these names and addresses, and the authority if the folder has none.
///
/// # Errors
/// Existing valid files are left unchanged.
pub fn make(folder: &Path, names: &BTreeSet<String>) -> Result<Made, AuthorityError> {
    let of = |name: &str| folder.join(name);
    let failed = |file: &Path| {
        let file = file.to_owned();
        move |source| AuthorityError::File { file, source }
    };
    fs::DirBuilder::new().recursive(true).mode(0o700).create(folder).map_err(failed(folder))?;
    let save = |name: &str, text: &str| write(&of(name), text).map_err(failed(&of(name)));
    let is_known = of(AUTHORITY).exists();
    if !is_known {
        let root = new_root(names, Constraints::NonCritical)?;
        save(AUTHORITY_KEY, &root.key)?;
        save(AUTHORITY, &root.certificate)?;
    }
    let read = |name: &str| fs::read_to_string(of(name)).map_err(failed(&of(name)));
    let root = KeyedCertificate { certificate: read(AUTHORITY)?, key: read(AUTHORITY_KEY)? };
    let permitted = Permitted::by(&root.certificate);
    if permitted == Permitted::Anything {
        return Err(AuthorityError::Unconstrained(folder.to_owned()));
    }
    if let Some(name) = names.iter().find(|name| !permitted.includes(name)) {
        return Err(AuthorityError::NotPermitted { folder: folder.to_owned(), name: name.clone() });
    }
    let issued = issue(&root, names.iter().cloned().collect())?;
    save(KEY, &issued.key)?;
    save(CERTIFICATE, &issued.certificate)?;
    let [authority, certificate, key] = [AUTHORITY, CERTIFICATE, KEY].map(of);
    Ok(Made { authority, certificate, key, is_known })
}

/// A new server certificate for these names and addresses.
pub(super) fn issue(
    root: &KeyedCertificate,
    names: Vec<String>,
) -> Result<KeyedCertificate, AuthorityError> {
    let today = TimeZone::UTC.to_datetime(Timestamp::now()).date();
    let issuer = Issuer::from_ca_cert_pem(&root.certificate, KeyPair::from_pem(&root.key)?)?;
    let mut wanted = CertificateParams::new(names)?;
    (wanted.not_before, wanted.not_after) = (day(yesterday(today)?), day(in_days(today)?));
    wanted.distinguished_name = named("Tandem node");
    wanted.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    wanted.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    wanted.use_authority_key_identifier_extension = true;
    let key = KeyPair::generate()?;
    let certificate = wanted.signed_by(&key, &issuer)?;
    Ok(KeyedCertificate { certificate: certificate.pem(), key: key.serialize_pem() })
}

/// A new authority for these names and addresses only.
pub(super) fn new_root(
    names: &BTreeSet<String>,
    kind: Constraints,
) -> Result<KeyedCertificate, AuthorityError> {
    let today = TimeZone::UTC.to_datetime(Timestamp::now()).date();
    let mut wanted = CertificateParams::new(Vec::<String>::new())?;
    (wanted.not_before, wanted.not_after) =
        (day(yesterday(today)?), day(today.checked_add(AUTHORITY_YEARS.years())?));
    // People see it in the lists of their browsers, maybe beside its predecessor of the same day.
    let number: u16 = rand::random();
    wanted.distinguished_name = named(&format!("Tandem centre {today} {number:04X}"));
    // It makes certificates, and no other authorities.
    wanted.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    wanted.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    // Name constraints say nothing about signing programs.
    wanted.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    let mut limits =
        CustomExtension::from_oid_content(constraints::OID, constraints::encode(names));
    limits.set_criticality(kind == Constraints::Critical);
    wanted.custom_extensions.push(limits);
    let key = KeyPair::generate()?;
    Ok(KeyedCertificate { certificate: wanted.self_signed(&key)?.pem(), key: key.serialize_pem() })
}

fn named(name: &str) -> DistinguishedName {
    let mut named = DistinguishedName::new();
    named.push(DnType::CommonName, name);
    named
}

/// Clocks of people's machines may be behind, and their days begin later.
fn yesterday(today: Date) -> Result<Date, jiff::Error> {
    today.checked_sub(1.day())
}

fn in_days(today: Date) -> Result<Date, jiff::Error> {
    today.checked_add(CERTIFICATE_DAYS.days())
}

fn day(date: Date) -> time::OffsetDateTime {
    let number = |part: i8| u8::try_from(part).unwrap_or(1);
    rcgen::date_time_ymd(date.year().into(), number(date.month()), number(date.day()))
}

/// Writes a file that only its owner can read: a key needs that, and it does the others no harm. A concurrent reader sees the old
/// file or the new one.
fn write(file: &Path, text: &str) -> io::Result<()> {
    let new = file.with_extension("new");
    let _left_over = fs::remove_file(&new);
    let mut to = fs::OpenOptions::new().write(true).create_new(true).mode(0o600).open(&new)?;
    to.write_all(text.as_bytes())?;
    to.sync_all()?;
    fs::rename(new, file)
}

/// The names under which browsers reach the nodes of a configuration.
#[must_use]
pub fn names_of(config: &Config) -> BTreeSet<String> {
    let mut ips: Vec<IpAddr> = vec![config.http.listen.ip()];
    let members = || config.cluster.member.iter().filter_map(|member| member.http.as_ref());
    ips.extend(members().filter_map(|http| Some(http.socket()?.ip())));
    if config.http.listen.ip().is_unspecified() {
        ips.extend(machine::addresses().unwrap_or_default().iter().map(|own| own.ip));
    }
    ips.extend(config.browser_phone.address);
    match &config.sip.advertised {
        None => (),
        Some(Advertised::One(name)) => ips.push(*name),
        Some(Advertised::Each(each)) => ips.extend(each.values()),
    }
    ips.retain(|ip| Reach::of(*ip) > Reach::Nowhere);
    let mut names: BTreeSet<String> = ips.iter().map(ToString::to_string).collect();
    names.extend(
        members().filter(|http| http.socket().is_none()).filter_map(|http| host_of(&http.host())),
    );
    names.insert("localhost".to_owned());
    names.insert("127.0.0.1".to_owned());
    let host = rustix::system::uname();
    names.extend(host.nodename().to_str().ok().and_then(host_of));
    names.extend(config.node.url.as_ref().and_then(|url| host_of(url.as_str())));
    names
}

/// The host of a name, an address or a URL, as a certificate writes it.
pub(super) fn host_of(typed: &str) -> Option<String> {
    let typed = typed.trim();
    let ip =
        |text: &str| text.trim_matches(['[', ']']).parse::<IpAddr>().ok().map(|ip| ip.to_string());
    ip(typed).or_else(|| {
        let rest = typed.split_once("://").map_or(typed, |(_, rest)| rest);
        let url = reqwest::Url::parse(&format!("https://{rest}")).ok()?;
        let host = url.host_str()?.trim_end_matches('.');
        ip(host).or_else(|| is_dns_name(host).then(|| host.to_owned()))
    })
}

#[cfg(test)]
mod tests {
    use tandem_node::certificate::identity::Identity;

    use super::*;

    /// Whether rustls and OpenSSL accept a certificate that the root's key has signed for this name.
    fn accepted(root: &KeyedCertificate, name: &str) -> [bool; 2] {
        use rustls::pki_types::pem::PemObject as _;
        use rustls::pki_types::{CertificateDer, UnixTime};
        let leaf = issue(root, vec![name.to_owned()]).unwrap().certificate;
        let der = |pem: &str| CertificateDer::from_pem_slice(pem.as_bytes()).unwrap();
        let mut roots = rustls::RootCertStore::empty();
        roots.add(der(&root.certificate)).unwrap();
        let by_rustls = rustls::client::verify_server_cert_signed_by_trust_anchor(
            &rustls::server::ParsedCertificate::try_from(&der(&leaf)).unwrap(),
            &roots,
            &[],
            UnixTime::now(),
            tandem_tls::provider().signature_verification_algorithms.all,
        )
        .is_ok();
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("root"), &root.certificate).unwrap();
        fs::write(folder.path().join("leaf"), leaf).unwrap();
        let mut openssl = std::process::Command::new("openssl");
        openssl.args(["verify", "-purpose", "sslserver", "-CAfile", "root", "leaf"]);
        [by_rustls, openssl.current_dir(folder.path()).output().unwrap().status.success()]
    }

    #[test]
    fn verifiers_accept_only_the_names_that_the_authority_was_made_for() {
        let others =
            ["bank.example", "pay.app", "x.desk.lan", "mydesk.lan", "10.0.0.1", "2001:db8::6"];
        let own: [&[&str]; 3] =
            [&["10.0.0.5", "2001:db8::5", "app", "desk.lan"], &["10.0.0.5"], &["desk.lan"]];
        for kind in [Constraints::Critical, Constraints::NonCritical] {
            for own in own {
                let names = BTreeSet::from_iter(own.iter().map(|name| (*name).to_owned()));
                let root = new_root(&names, kind).unwrap();
                assert_eq!(
                    Permitted::by(&root.certificate),
                    Permitted::Only(Vec::from_iter(names))
                );
                for name in own {
                    assert_eq!(accepted(&root, name), [true; 2], "{name} of {own:?}");
                }
                for name in others {
                    assert_eq!(accepted(&root, name), [false; 2], "{name} beside {own:?}");
                }
            }
        }
    }

    #[test]
    fn a_folders_authority_is_not_used_for_other_names_or_without_constraints() {
        let folder = tempfile::tempdir().unwrap();
        let made = |name: &str| make(folder.path(), &[name.to_owned()].into());
        let first = made("desk.lan").unwrap();
        assert!(made("other.lan").unwrap_err().to_string().contains("cannot sign for other.lan"));
        let unconstrained = rcgen::generate_simple_self_signed([]).unwrap().cert.pem();
        fs::write(first.authority, unconstrained).unwrap();
        assert!(made("desk.lan").unwrap_err().to_string().contains("can sign for any site"));
    }

    #[test]
    fn the_second_certificate_is_of_the_same_authority_and_for_its_names() {
        let folder = tempfile::tempdir().unwrap();
        let names: BTreeSet<String> =
            ["10.0.0.5", "desk.lan", "2001:db8::5"].map(str::to_owned).into();
        let first = make(folder.path(), &names).unwrap();
        assert!(!first.is_known);
        let authority = fs::read(&first.authority).unwrap();
        let read = |made: &Made| {
            let [certificate, key] =
                [&made.certificate, &made.key].map(|file| fs::read(file).unwrap());
            Identity::read(&certificate, &key).unwrap()
        };
        let before = read(&first);
        assert!(before.is_for(&names.iter().cloned().collect::<Vec<_>>()), "{before:?}");
        let second = make(folder.path(), &names).unwrap();
        assert!(second.is_known && read(&second) != before);
        assert_eq!(fs::read(&second.authority).unwrap(), authority);
        use std::os::unix::fs::PermissionsExt as _;
        let mode = fs::metadata(folder.path().join(AUTHORITY_KEY)).unwrap().permissions().mode();
        assert_eq!(mode & 0o077, 0, "nobody else reads it");
    }
}
