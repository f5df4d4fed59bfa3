//! One binding: a contact of an address-of-record, and what is known of it.

use serde::{Deserialize, Serialize};

use crate::wire::{NameAddr, Peer, Uri};

/// A contact of an address-of-record.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Binding {
    /// The Contact with all its parameters, as it was registered.
    pub contact: NameAddr,
    /// Preference in thousandths: 1000 is the highest, and where nothing is said.
    pub q_thousandths: u16,
    /// When it ends, in Unix milliseconds.
    pub expires_at_ms: u64,
    /// When it was registered last, in Unix milliseconds.
    pub updated_at_ms: u64,
    /// The hop that it came through: behind an address translator the Contact's own address
    /// leads nowhere.
    pub peer: Peer,
    pub(super) call_id: String,
    pub(super) cseq: u32,
    /// The proxies by which it registered, as Route values of a request for it (RFC 3327). Who keeps
    /// a binding keeps them beside it: its form is older than they are.
    #[serde(skip)]
    pub path: Vec<String>,
    /// The node of a cluster that alone reaches it, or 0 if every node does. Kept beside it, like the path.
    #[serde(skip)]
    pub node: u8,
}

impl Binding {
    /// Whether both are of one phone, whatever their Contacts. A phone keeps its Call-ID (RFC 3261 §10.2.4).
    pub fn is_of_same_phone(&self, other: &Self) -> bool {
        self.call_id == other.call_id
            || self.instance().is_some() && self.instance() == other.instance()
    }

    /// The Request-URI of a request for it.
    pub fn uri(&self) -> Uri {
        self.contact.uri()
    }

    /// Which phone it is, if it says so (RFC 5626 §4.1). It says the same when it has restarted, and
    /// by each way that it registers.
    pub fn instance(&self) -> Option<&str> {
        instance(&self.contact)
    }

    /// Which of the phone's own ways here it is (RFC 5626 §4.2).
    pub fn flow(&self) -> Option<&str> {
        self.contact.param("reg-id")
    }

    /// Whether the phone is behind a translator, which forgets it if nothing is sent for a while: it
    /// is not seen where it says that it is, and no proxy of its own stands between.
    pub fn is_translated(&self) -> bool {
        let uri = self.uri();
        let port = uri.port().unwrap_or(self.peer.transport.default_port());
        let is_seen_there = uri.host_ip().is_some_and(|ip| {
            let same_port = self.peer.transport.is_reliable() || port == self.peer.remote.port();
            ip == self.peer.remote.ip() && same_port
        });
        self.path.is_empty() && !is_seen_there
    }

    /// Whether this contact is the same phone by the same way.
    pub(super) fn is_of(&self, contact: &NameAddr) -> bool {
        self.instance().is_some()
            && self.instance() == instance(contact)
            && self.flow() == contact.param("reg-id")
    }
}

fn instance(contact: &NameAddr) -> Option<&str> {
    contact.param("+sip.instance").filter(|instance| !instance.is_empty())
}

/// `q` (RFC 3261 §25.1): up to three digits behind the point, at most 1.
pub(super) fn q_thousandths(q: &str) -> Option<u16> {
    let (whole, rest) = q.split_once('.').unwrap_or((q, ""));
    let is_number = rest.len() <= 3 && rest.bytes().all(|byte| byte.is_ascii_digit());
    let whole = match whole {
        "0" => 0,
        "1" => 1_000,
        _ => return None,
    };
    let rest: u16 = is_number.then(|| format!("{rest:0<3}"))?.parse().ok()?;
    Some(whole + rest).filter(|q| *q <= 1_000)
}

#[cfg(test)]
mod tests {
    use super::q_thousandths;

    #[test]
    fn q_is_zero_to_one() {
        for (q, value) in [
            ("0", 0),
            ("1", 1000),
            ("0.7", 700),
            ("0.05", 50),
            ("0.333", 333),
            ("1.000", 1000),
            ("0.", 0),
        ] {
            assert_eq!(q_thousandths(q), Some(value), "{q}");
        }
        for q in ["", "2", "1.1", "0.1234", "-0.1", "0.x", ".5", "00.5"] {
            assert_eq!(q_thousandths(q), None, "{q}");
        }
    }
}
