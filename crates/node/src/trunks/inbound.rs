//! Reads an incoming INVITE: its trunk, the called number and the caller.
//!
//! An asserted identity is accepted only from a trusted trunk (RFC 3325 §5). Makes no decision about the call.

use std::net::SocketAddr;
use std::sync::Arc;

use tandem_center::Party;
use tandem_center::names::tidied;
use tandem_sip::b2bua::{called_of, caller_of};
use tandem_sip::wire::Request;

use super::Trunk;
use crate::in_force::InForce;
use crate::routes::Routes;

/// The trunk, called number and caller of an incoming INVITE.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Brought {
    /// The trunk that it comes by, if it does.
    pub trunk: Option<Arc<str>>,
    /// The number that was dialled.
    pub called: String,
    /// Who calls.
    pub caller: Party,
}

impl Brought {
    /// Reads an INVITE that came from there.
    pub fn by(in_force: &InForce, invite: &Request, sender: SocketAddr) -> Self {
        Self::read(&in_force.routes, invite, sender)
    }

    fn read(routes: &Routes, invite: &Request, sender: SocketAddr) -> Self {
        let uri = invite.uri();
        // Only the provider knows our registered Contact, so any call to it comes from the provider, even from a server that is
        // not configured.
        let registered = uri.user().and_then(|user| {
            routes.trunks().find(|trunk| trunk.registers.is_some() && trunk.is_contact(user))
        });
        let trunk = registered.or_else(|| routes.trunk(&routes.trunk_of(sender)?));
        let trusted = trunk.is_some_and(|trunk| trunk.trusted);
        let dialled = called_of(invite, trusted || registered.is_some());
        let called = match registered {
            Some(trunk) if trunk.is_contact(&dialled) => behind_contact(trunk, invite),
            Some(_) | None => dialled,
        };
        let found = caller_of(invite, trusted);
        // A caller who asks for privacy is known to the network, but must not be shown to the called party.
        let caller = if trusted && found.private {
            Party { number: "anonymous".into(), name: None }
        } else {
            let name = Some(tidied(&found.name)).filter(|name| !name.is_empty());
            Party { number: found.number.into(), name: name.map(Into::into) }
        };
        Self { trunk: trunk.map(|trunk| trunk.name.clone()), called, caller }
    }
}

/// The called number when the Request-URI is the registered Contact (RFC 3261 §16.5). It is taken from To, or is the account if
/// To also names only that.
fn behind_contact(trunk: &Trunk, invite: &Request) -> String {
    let to = String::from_utf8_lossy(&invite.to().uri().user_unescaped().unwrap_or_default())
        .split(';')
        .next()
        .unwrap_or_default()
        .to_owned();
    if !to.is_empty() && !trunk.is_contact(&to) {
        return to;
    }
    let account = trunk.account();
    account.and_then(|uri| uri.user().map(str::to_owned)).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tandem_settings::address::source::Source;
    use tandem_sip::wire::{Message, Uri};

    use super::*;
    use tandem_dns::{Dns, Names};

    fn brought(uri: &str, headers: &str, sender: &str) -> (Option<String>, String, String) {
        let address = Uri::parse(b"sip:provider.example").unwrap();
        let new = |name: &str| Trunk::new(name, address.clone(), Duration::from_secs(5));
        let registered = Trunk {
            registers: Some(Duration::from_secs(600)),
            contact: "t0ken".into(),
            from_user: Some("acc1".into()),
            ..new("home")
        };
        let sources = vec![Source::parse("10.0.0.0/8").unwrap()];
        let trusted = Trunk { trusted: true, sources, ..new("carrier") };
        let names = Names::new(Dns::new(&[], "/dev/null"));
        let routes = Routes::new(
            vec![registered, trusted],
            names,
            &tandem_settings::config::sip::Sip::default(),
        );
        let text = format!(
            "INVITE {uri} SIP/2.0\r\nVia: SIP/2.0/UDP 192.0.2.1;branch=z9hG4bK1\r\n{headers}\
             From: \"Ana\" <sip:+49301@p.example>;tag=a\r\nCall-ID: c\r\nCSeq: 1 INVITE\r\n\
             Content-Length: 0\r\n\r\n"
        );
        let invite = Message::parse(text.as_bytes()).unwrap().into_request().unwrap();
        let read = Brought::read(&routes, &invite, sender.parse().unwrap());
        (read.trunk.map(|name| name.to_string()), read.called, read.caller.number.to_string())
    }

    #[test]
    fn a_call_to_the_registered_contact_is_the_trunks_and_for_the_number_in_to() {
        let by =
            |to: &str| brought("sip:t0ken@192.0.2.9", &format!("To: <{to}>\r\n"), "198.51.100.7:5");
        let home = || Some("home".to_owned());
        let called = by("sip:+4930999;npdi@p.example");
        assert_eq!(called, (home(), "+4930999".into(), "+49301".into()));
        assert_eq!(by("sip:t0ken@192.0.2.9"), (home(), "acc1".into(), "+49301".into()));
        let other = brought("sip:100@192.0.2.9", "To: <sip:x@p.example>\r\n", "198.51.100.7:5");
        assert_eq!(other, (None, "100".into(), "+49301".into()));
    }

    #[test]
    fn a_trusted_trunk_says_who_calls_and_hides_who_wants_it_3325_7() {
        let asserted = "To: <sip:100@x>\r\nP-Asserted-Identity: <tel:+8610123>\r\n";
        let carrier = || Some("carrier".to_owned());
        let shown = brought("sip:100@x", asserted, "10.1.1.1:5060");
        assert_eq!(shown, (carrier(), "100".into(), "+8610123".into()));
        let hidden = brought("sip:100@x", &format!("{asserted}Privacy: id\r\n"), "10.1.1.1:5060");
        assert_eq!(hidden, (carrier(), "100".into(), "anonymous".into()));
        let stranger = brought("sip:100@x", asserted, "192.0.2.1:5060");
        assert_eq!(stranger, (None, "100".into(), "+49301".into()));
    }
}
