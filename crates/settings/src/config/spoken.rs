//! The transport that a SIP URI asks for. One that is not supported is refused where it is written and where it is dialled.

use tandem_sip::wire::{Transport, Uri};
use thiserror::Error;
use toml::Spanned;
use toml::de::DeValue;

use super::sip::Sip;

/// The transport of this URI is not supported.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error(
    "{0} asks for a transport other than udp, tcp and tls. For WebSocket, put a proxy in front of \
     the node. The desk's own phone needs no address"
)]
pub struct Unspoken(String);

pub(super) fn asks_for_tls(uri: &str) -> bool {
    asked(uri) == Ok(Transport::Tls)
}

/// The transport that a URI asks for: UDP where it says nothing.
///
/// # Errors
/// The transport is not supported.
pub fn transport(uri: &Uri) -> Result<Transport, Unspoken> {
    asked(uri.as_str())
}

/// The same for a text, which may contain placeholders.
fn asked(uri: &str) -> Result<Transport, Unspoken> {
    let begins = |scheme: &str| {
        uri.get(..scheme.len()).is_some_and(|start| start.eq_ignore_ascii_case(scheme))
    };
    if begins("sips:") {
        return Ok(Transport::Tls);
    }
    let behind_user = uri.rsplit_once('@').map_or(uri, |(_, host)| host);
    let parameters = behind_user.split('?').next().unwrap_or_default().split(';').skip(1);
    let mut named = parameters.filter_map(|parameter| parameter.split_once('='));
    match named.find(|(name, _)| name.eq_ignore_ascii_case("transport")) {
        None => Ok(Transport::Udp),
        Some((_, name)) => Transport::from_name(name).ok_or_else(|| Unspoken(uri.to_owned())),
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
    fn only_udp_tcp_and_tls_are_supported() {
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
            assert!(asks_for_tls(uri), "{uri}");
        }
        for uri in ["sip:host;transport=ws", "sip:host;transport=wss", "sip:host;transport=sctp"] {
            assert!(asked(uri).is_err(), "{uri}");
        }
    }
}
