//! A trunk as this node knows it: its address, its account, and how callers are identified to it.
//!
//! Builds the From and identity headers of outbound calls (RFC 3323, RFC 3325), and the headers that say who forwarded them
//! (RFC 5806, RFC 7044). [`tandem_center`] chooses the trunk.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tandem_center::Party;
use tandem_settings::address::source::Source;
use tandem_settings::config::sip::Srtp;
use tandem_settings::config::trunk::{Dtmf, Forwarded, Identity};
use tandem_sip::auth::Credentials;
use tandem_sip::b2bua;
use tandem_sip::sdp::CodecKind;
use tandem_sip::wire::{NameAddr, Transport, Uri};

use crate::sip_tls::TrunkTls;

/// The settings of one trunk.
#[derive(Debug, Clone)]
pub struct Trunk {
    /// Its name in the configuration.
    pub name: Arc<str>,
    /// Its SIP URI, without a user part: the provider's domain.
    pub address: Uri,
    /// The outbound proxy, to which requests go instead.
    pub proxy: Option<Uri>,
    /// Whether its audio is encrypted, if that does not follow from the transport.
    pub srtp: Option<Srtp>,
    /// Its certificates.
    pub tls: TrunkTls,
    /// The credentials for its challenges.
    pub credentials: Option<Credentials>,
    /// The timeout for its first response to an INVITE.
    pub answers_within: Duration,
    /// Where its own calls come from.
    pub sources: Vec<Source>,
    /// The user of From, and of the address that is registered.
    pub from_user: Option<String>,
    /// The domain of From.
    pub from_domain: Option<String>,
    /// Which header carries the caller's number besides From.
    pub identity: Identity,
    /// Which header says who forwarded a call.
    pub forwarded: Forwarded,
    /// How DTMF is sent to it.
    pub dtmf: Dtmf,
    /// Whether URIs with a telephone number carry `user=phone`.
    pub user_phone: bool,
    /// The codecs of its calls; empty means those of the node.
    pub codecs: Vec<CodecKind>,
    /// Extra headers of the INVITE that begins a call.
    pub headers: Vec<(String, String)>,
    /// Headers of its calls, each with the variable that gets it.
    pub headers_in: BTreeMap<String, String>,
    /// Headers of calls to it, each with the variable that fills it.
    pub headers_out: BTreeMap<String, String>,
    /// Whether we accept the identities that it asserts, and send it those of our callers who withhold their number.
    pub trusted: bool,
    /// The registration period to request; none if we do not register with it.
    pub registers: Option<Duration>,
    /// The user of the registered Contact. Calls to that user come from this trunk.
    pub contact: String,
    /// The same derived from the other secret during a rotation, because the provider may still have that one.
    pub other_contact: Option<String>,
}

/// The caller's identity in an INVITE.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CallerIdentity {
    /// From without its tag.
    pub from: String,
    /// Further headers.
    pub headers: Vec<(String, String)>,
}

/// Who forwards a call, and where to.
#[derive(Clone, Copy, Debug)]
pub struct Forwarding<'a> {
    /// The number that its caller dialled.
    pub by: &'a str,
    /// The Request-URI.
    pub to: &'a str,
    /// The forwarding headers of the caller's own INVITE.
    pub before: &'a [(String, String)],
}

impl Trunk {
    /// With this address, and nothing special.
    pub fn new(name: &str, address: Uri, answers_within: Duration) -> Self {
        Self {
            name: name.into(),
            address,
            proxy: None,
            srtp: None,
            tls: TrunkTls::default(),
            credentials: None,
            answers_within,
            sources: Vec::new(),
            from_user: None,
            from_domain: None,
            identity: Identity::From,
            forwarded: Forwarded::Unsaid,
            dtmf: Dtmf::Agreed,
            user_phone: false,
            codecs: Vec::new(),
            headers: Vec::new(),
            headers_in: BTreeMap::new(),
            headers_out: BTreeMap::new(),
            trusted: false,
            registers: None,
            contact: String::new(),
            other_contact: None,
        }
    }

    /// Where its requests go.
    pub fn next_hop(&self) -> &Uri {
        self.proxy.as_ref().unwrap_or(&self.address)
    }

    pub fn uses_tls(&self) -> bool {
        self.next_hop().transport() == Some(Transport::Tls)
    }

    /// Whether this is the user of the Contact that we register with the provider.
    pub fn is_contact(&self, user: &str) -> bool {
        self.contact == user || self.other_contact.as_deref() == Some(user)
    }

    /// Whether a URI names the provider's domain or one of its addresses.
    pub fn is_at(&self, uri: &Uri) -> bool {
        let by_address = |ip| self.sources.iter().any(|of| of.has(ip));
        uri.host().eq_ignore_ascii_case(self.address.host())
            || uri.host_ip().is_some_and(by_address)
    }

    /// The address-of-record at the provider; none without an account.
    pub fn account(&self) -> Option<Uri> {
        let user = self.from_user.as_deref();
        let user = user.or_else(|| Some(self.credentials.as_ref()?.username.as_str()))?;
        Uri::sip(Some(user), self.domain(self.address.host()), None).ok()
    }

    /// The caller's identity for an INVITE from `host`.
    pub fn says(&self, party: &Party, host: &str) -> CallerIdentity {
        let domain = self.domain(if self.registers.is_some() { self.address.host() } else { host });
        let is_hidden = is_hidden(party);
        let number = if is_hidden { None } else { Some(&*party.number) };
        let name = party.name.as_deref().filter(|_| !is_hidden);
        let user = self.from_user.as_deref().or(number);
        let mut headers = self.headers.clone();
        let known =
            number.or(self.from_user.as_deref()).and_then(|of| self.name_addr(of, name, domain));
        if let (Some(header), Some(known)) = (self.identity.header(), known) {
            headers.push((header.to_owned(), known));
            if is_hidden {
                headers.push(("Privacy".to_owned(), "id".to_owned()));
            }
        }
        let name = if is_hidden { Some("Anonymous") } else { name };
        let from = user.and_then(|user| self.name_addr(user, name, domain));
        // RFC 3323 §4.1.1.3.
        let nobody = || "\"Anonymous\" <sip:anonymous@anonymous.invalid>".to_owned();
        CallerIdentity { from: from.unwrap_or_else(nobody), headers }
    }

    /// The headers that tell the trunk who forwarded a call.
    pub fn hears_who_forwards(&self, call: Forwarding<'_>, host: &str) -> Vec<(String, String)> {
        let domain = self.domain(if self.registers.is_some() { self.address.host() } else { host });
        let by = self.uri(call.by, domain, None);
        let Some(by) = by.filter(|_| !call.by.is_empty()) else { return Vec::new() };
        let of = |name: &str| {
            let lines = call.before.iter().filter(move |(its, _)| its.eq_ignore_ascii_case(name));
            lines.map(|(_, value)| value.as_str()).collect::<Vec<_>>()
        };
        match self.forwarded {
            Forwarded::Unsaid => Vec::new(),
            Forwarded::Diversion => b2bua::diversions(&by, &of("Diversion")),
            Forwarded::HistoryInfo => b2bua::history(&by, call.to, &of("History-Info")),
        }
    }

    /// The URI of a user, marked as a telephone number if it is one and the provider wants that
    /// (RFC 3261 §19.1.6).
    pub fn uri(&self, user: &str, host: &str, port: Option<u16>) -> Option<Uri> {
        let uri = Uri::sip(Some(user), host, port).ok()?;
        // Parameters such as `npdi` may follow the number (RFC 4694).
        let number = user.split(';').next().unwrap_or_default();
        let digits = number.strip_prefix('+').unwrap_or(number);
        let is_number = !digits.is_empty()
            && digits.bytes().all(|key| key.is_ascii_digit() || b"*#".contains(&key));
        if self.user_phone && is_number {
            uri.with_param("user", Some("phone")).ok()
        } else {
            Some(uri)
        }
    }

    fn name_addr(&self, user: &str, name: Option<&str>, domain: &str) -> Option<String> {
        let address = NameAddr::new(&self.uri(user, domain, None)?);
        let address = name.map_or_else(|| address.clone(), |name| address.with_display(name));
        Some(String::from_utf8_lossy(address.as_bytes()).into_owned())
    }

    fn domain<'a>(&'a self, usual: &'a str) -> &'a str {
        self.from_domain.as_deref().unwrap_or(usual)
    }
}

/// Whether a party's number is withheld.
pub fn is_hidden(party: &Party) -> bool {
    party.number.is_empty() || party.number.eq_ignore_ascii_case("anonymous")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn trunk(identity: Identity) -> Trunk {
        let address = Uri::parse(b"sip:provider.example").unwrap();
        Trunk { identity, ..Trunk::new("out", address, Duration::from_secs(5)) }
    }

    fn party(number: &str, name: Option<&str>) -> Party {
        Party { number: number.into(), name: name.map(Into::into) }
    }

    fn headers(of: &[(&str, &str)]) -> Vec<(String, String)> {
        of.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect()
    }

    #[test]
    fn a_number_is_shown_in_from_and_where_the_provider_wants_it() {
        let ana = party("+4930123", Some("Ana"));
        let said = trunk(Identity::From).says(&ana, "192.0.2.1:5060");
        assert_eq!(said.from, "\"Ana\" <sip:+4930123@192.0.2.1:5060>");
        assert!(said.headers.is_empty());
        let account = Trunk {
            from_user: Some("acc1".into()),
            from_domain: Some("p.example".into()),
            ..trunk(Identity::Preferred)
        };
        let said = account.says(&ana, "192.0.2.1:5060");
        assert_eq!(said.from, "\"Ana\" <sip:acc1@p.example>");
        let preferred = "\"Ana\" <sip:+4930123@p.example>";
        assert_eq!(said.headers, headers(&[("P-Preferred-Identity", preferred)]));
    }

    #[test]
    fn user_phone_marks_telephone_numbers_and_no_other_users_19_1_6() {
        let ims = Trunk {
            user_phone: true,
            forwarded: Forwarded::Diversion,
            ..trunk(Identity::Preferred)
        };
        let uri = |user| ims.uri(user, "ims.example", None).unwrap().to_string();
        assert_eq!(uri("+4930123"), "sip:+4930123@ims.example;user=phone");
        assert_eq!(uri("*31#0123"), "sip:*31%230123@ims.example;user=phone");
        assert_eq!(uri("4711;npdi"), "sip:4711;npdi@ims.example;user=phone");
        assert_eq!(uri("acc1"), "sip:acc1@ims.example");
        let said = ims.says(&party("+4930123", None), "h");
        assert_eq!(said.from, "<sip:+4930123@h;user=phone>");
        assert_eq!(said.headers, headers(&[("P-Preferred-Identity", &said.from)]));
        let call = Forwarding { by: "4930", to: "sip:5@ims.example", before: &[] };
        let diversion = ("Diversion", "<sip:4930@h;user=phone>;reason=unconditional");
        assert_eq!(ims.hears_who_forwards(call, "h"), headers(&[diversion]));
    }

    #[test]
    fn who_hides_is_hidden_and_the_provider_knows_whose_call_it_is_3323_3325() {
        let nobody = party("anonymous", Some("Li"));
        let said = trunk(Identity::Asserted).says(&nobody, "192.0.2.1");
        assert_eq!(said.from, "\"Anonymous\" <sip:anonymous@anonymous.invalid>");
        assert!(said.headers.is_empty(), "{said:?}");
        let account = Trunk { from_user: Some("acc1".into()), ..trunk(Identity::Asserted) };
        let said = account.says(&nobody, "192.0.2.1");
        assert_eq!(said.from, "\"Anonymous\" <sip:acc1@192.0.2.1>");
        let asserted = [("P-Asserted-Identity", "<sip:acc1@192.0.2.1>"), ("Privacy", "id")];
        assert_eq!(said.headers, headers(&asserted));
    }

    #[test]
    fn who_forwards_is_named_before_those_who_did_it_earlier_5806() {
        let before = headers(&[("Diversion", "<sip:1@a>;reason=no-answer")]);
        let call = Forwarding { by: "4930", to: "sip:5@provider.example", before: &before };
        let of =
            |forwarded| Trunk { forwarded, ..trunk(Identity::From) }.hears_who_forwards(call, "h");
        assert_eq!(of(Forwarded::Unsaid), []);
        let own = "<sip:4930@h>;reason=unconditional";
        let said = headers(&[("Diversion", own), ("Diversion", "<sip:1@a>;reason=no-answer")]);
        assert_eq!(of(Forwarded::Diversion), said);
        let history = [
            ("History-Info", "<sip:4930@h>;index=1"),
            ("History-Info", "<sip:5@provider.example;cause=302>;index=1.1;mp=1"),
        ];
        assert_eq!(of(Forwarded::HistoryInfo), headers(&history));
    }
}
