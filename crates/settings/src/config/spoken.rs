//! What a SIP URI asks for that this node does not speak.
//!
//! Owns the answer to `sips:` and to transports other than UDP and TCP: they are refused where they are
//! written, and where they are dialled. Sending in clear what was to be secret is worse than not calling.

use std::fmt;

use tandem_sip::wire::{Transport, Uri};
use thiserror::Error;
use toml::Spanned;
use toml::de::DeValue;

use super::sip::Sip;

/// A way that is not spoken.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Unspoken {
    /// TLS all the way, or to the next hop.
    #[error(
        "{0} asks for TLS, which is not spoken, and nothing goes in clear instead: write \
         {instead} where a VPN or a network of your own protects the way, or send calls through a \
         proxy beside the node that speaks TLS",
        instead = Instead(.0)
    )]
    Tls(String),
    /// Another transport.
    #[error(
        "{0} asks for a transport that is not spoken: udp and tcp are. For WebSocket put a proxy \
         before the node; the desk's own phone needs no address"
    )]
    Other(String),
}

/// The same URI in a way that is spoken.
struct Instead<'a>(&'a str);

impl fmt::Display for Instead<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let plain = self.0.strip_prefix("sips:").unwrap_or(self.0.trim_start_matches("sip:"));
        let plain = plain.split(';').next().unwrap_or_default();
        write!(f, "\"sip:{plain};transport=tcp\"")
    }
}

/// The transport that a URI asks for: UDP where it says nothing.
///
/// # Errors
/// It is not spoken.
pub fn transport(uri: &Uri) -> Result<Transport, Unspoken> {
    asked(uri.as_str())
}

/// The same of a text, which may have places for names in it.
fn asked(uri: &str) -> Result<Transport, Unspoken> {
    let begins = |scheme: &str| {
        uri.get(..scheme.len()).is_some_and(|start| start.eq_ignore_ascii_case(scheme))
    };
    if begins("sips:") {
        return Err(Unspoken::Tls(uri.to_owned()));
    }
    let behind_user = uri.rsplit_once('@').map_or(uri, |(_, host)| host);
    let parameters = behind_user.split('?').next().unwrap_or_default().split(';').skip(1);
    let mut named = parameters.filter_map(|parameter| parameter.split_once('='));
    match named.find(|(name, _)| name.eq_ignore_ascii_case("transport")) {
        None => Ok(Transport::Udp),
        Some((_, name)) => match Transport::from_name(name) {
            Some(transport @ (Transport::Udp | Transport::Tcp)) => Ok(transport),
            Some(Transport::Tls) => Err(Unspoken::Tls(uri.to_owned())),
            None => Err(Unspoken::Other(uri.to_owned())),
        },
    }
}

/// Every SIP URI of a file that a node with this `[sip]` cannot call: where it begins, and why not.
/// Whatever section it stands in, somebody would call it.
pub(super) fn refused(value: &Spanned<DeValue<'_>>, sip: &Sip, found: &mut Vec<(usize, String)>) {
    match value.get_ref() {
        DeValue::String(text) if text.starts_with("sip:") || text.starts_with("sips:") => {
            let why = asked(text).err().map(|why| why.to_string()).or_else(|| unreached(text, sip));
            found.extend(why.map(|why| (value.span().start, why)));
        }
        DeValue::Array(items) => items.iter().for_each(|item| refused(item, sip, found)),
        DeValue::Table(table) => table.values().for_each(|inner| refused(inner, sip, found)),
        DeValue::String(_)
        | DeValue::Integer(_)
        | DeValue::Float(_)
        | DeValue::Boolean(_)
        | DeValue::Datetime(_) => (),
    }
}

/// IPv6 cannot be sent to from an IPv4 address, nor the other way round.
fn unreached(uri: &str, sip: &Sip) -> Option<String> {
    let ip = Uri::parse(uri.as_bytes()).ok()?.host_ip()?;
    let (its, ours) = if ip.is_ipv4() { ("IPv4", "0.0.0.0") } else { ("IPv6", "[::]") };
    (!sip.reaches(ip)).then(|| {
        format!(
            "{uri} is an {its} address, and [sip] listens on none: add one to udp, as \
             \"{ours}:5060\""
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn udp_and_tcp_are_spoken_and_nothing_else_is() {
        for (uri, transport) in [
            ("sip:127.0.0.1", Transport::Udp),
            ("sip:a;transport=tls@127.0.0.1:5070", Transport::Udp),
            ("sip:a@host;lr;Transport=TCP?Subject=transport", Transport::Tcp),
            ("sip:{id}@host;transport=udp", Transport::Udp),
        ] {
            assert_eq!(asked(uri), Ok(transport), "{uri}");
        }
        for uri in
            ["sips:a@host", "SIPS:host", "sip:host;transport=tls", "sip:a@h;lr;transport=TLS"]
        {
            assert!(matches!(asked(uri), Err(Unspoken::Tls(_))), "{uri}");
        }
        for uri in ["sip:host;transport=ws", "sip:host;transport=wss", "sip:host;transport=sctp"] {
            assert!(matches!(asked(uri), Err(Unspoken::Other(_))), "{uri}");
        }
    }

    #[test]
    fn the_message_says_what_to_write_instead() {
        let error = asked("sips:carrier.example:5061").unwrap_err().to_string();
        assert!(error.contains("\"sip:carrier.example:5061;transport=tcp\""), "{error}");
    }
}
