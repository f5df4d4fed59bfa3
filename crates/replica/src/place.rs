//! The declared addresses of a member, and their form in the log.

use std::net::SocketAddr;

use tandem_settings::address::endpoint::Endpoint;

/// The addresses of a member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    /// Where the other nodes reach it.
    pub cluster: Endpoint,
    /// Where clients reach its API.
    pub http: Option<Endpoint>,
}

impl Place {
    /// For the log. Releases before format version 6 read only IP addresses.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        match &self.http {
            Some(http) => format!("{} {http}", self.cluster).into_bytes(),
            None => self.cluster.to_string().into_bytes(),
        }
    }

    /// Reads what [`Self::encode`] wrote.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let mut words = std::str::from_utf8(bytes).ok()?.split(' ').map(str::parse);
        let cluster = words.next()?.ok()?;
        let http = words.next().transpose().ok()?;
        words.next().is_none().then_some(Self { cluster, http })
    }

    pub(super) fn on_this_machine(&self) -> Self {
        let http = self.http.as_ref().map(Endpoint::on_this_machine);
        Self { cluster: self.cluster.on_this_machine(), http }
    }
}

impl From<SocketAddr> for Place {
    fn from(cluster: SocketAddr) -> Self {
        Self { cluster: cluster.into(), http: None }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_place_is_read_back_and_nothing_else() {
        for text in ["[2001:db8::4]:7000", "192.0.2.4:7000 192.0.2.4:8080", "node4:7000 node4:8080"]
        {
            let place = Place::decode(text.as_bytes()).unwrap();
            assert_eq!(place.encode(), text.as_bytes());
        }
        for wrong in ["", "192.0.2.4", "192.0.2.4:1 x", "192.0.2.4:1 192.0.2.4:2 ", "\u{e9}"] {
            assert_eq!(Place::decode(wrong.as_bytes()), None, "{wrong:?}");
        }
    }
}
