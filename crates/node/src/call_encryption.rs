//! Which signalling and audio must be encrypted, and how a failure reaches the operator.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicU64, Ordering};

use tandem_media::srtp::Keys;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::Config;
use tandem_settings::config::sip::Srtp;
use tandem_sip::sdp::{Sdes, SrtpKeys};
use tandem_sip::wire::{Peer, Request, Response, Transport};

use crate::actors::sip_transport::{reply_to, tag_of};
use crate::advice::Advice;
use crate::node::Node;
use crate::sip_tls::{TrunkTls, certificate_problems};
use crate::trunks::Trunk;

/// Anybody can cause a failure, so each kind is logged at most once a second. These are the last such seconds.
static LOGGED: [AtomicU64; 3] = [const { AtomicU64::new(0) }; 3];

/// What has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Failure {
    Tls,
    Srtp,
    /// A request came in clear.
    Plain,
}

impl Node {
    /// How a leg offers and accepts SRTP. `last` is the last SDP that we sent on it.
    pub(crate) fn sdes(
        &self,
        trunk: Option<&Trunk>,
        transport: Transport,
        last: &[u8],
    ) -> Option<Sdes> {
        let usual = match transport {
            // The keys would be sent in clear.
            Transport::Udp | Transport::Tcp => Srtp::Off,
            Transport::Tls if trunk.is_none() => self.config.sip.srtp,
            Transport::Tls | Transport::Sealed => Srtp::Required,
        };
        let mode = trunk.and_then(|trunk| trunk.srtp).unwrap_or(usual);
        (mode != Srtp::Off).then(|| Sdes::new(mode == Srtp::Required, rand::random(), last))
    }

    /// Whether this peer may not be used, because it is not encrypted. A trunk follows its own address.
    pub(crate) fn lacks_tls(&self, peer: &Peer, trunk: Option<&Trunk>) -> bool {
        // The browser phones of a single node never leave its machine.
        let for_phones = || self.config.sip.require_tls && peer.remote.ip() != self.machine_ip();
        !peer.transport.is_encrypted() && trunk.map_or_else(for_phones, Trunk::uses_tls)
    }

    /// Refuses a request that came in clear, before it is asked for a password.
    pub(crate) fn refuse_plain(&self, request: &Request, peer: &Peer, trunk: Option<&Trunk>) {
        let reason = format!(
            "{} over {} was refused, because TLS is required",
            request.method(),
            peer.transport.via_name()
        );
        self.encryption_failed(Failure::Plain, (peer.remote, trunk), &reason);
        let refusal =
            Response::to_request(request, 403, Some(&tag_of(request))).reason("TLS Required");
        self.send_sip(&reply_to(request, peer), refusal.build().to_bytes());
    }

    /// Counts and logs a failure, and makes it the trunk's last error.
    pub(crate) fn encryption_failed(
        &self,
        failure: Failure,
        (remote, trunk): (SocketAddr, Option<&Trunk>),
        reason: &str,
    ) {
        let (label, message) = match failure {
            Failure::Tls => ("tls", format!("TLS with {remote} failed: {reason}")),
            Failure::Srtp => ("srtp", format!("SRTP with {remote} failed: {reason}")),
            Failure::Plain => ("plain", format!("{remote}: {reason}")),
        };
        self.metrics.call_encryption_failures_total.with_label_values(&[label]).inc();
        let second = unix_ms() / 1_000;
        if LOGGED[failure as usize].swap(second, Ordering::Relaxed) != second {
            tracing::warn!(trunk = trunk.map(|trunk| &*trunk.name), "{message}");
        }
        if let Some(trunk) = trunk {
            self.note_cause(trunk, message);
        }
    }
}

/// Converts the keys of an SDP into the media engine's form.
pub fn engine_keys(keys: SrtpKeys) -> Keys {
    let mki_bytes = keys.mki_bytes.map_or(0, usize::from);
    Keys { send: keys.ours.0, receive: keys.theirs.0, tag_bytes: keys.tag_bytes, mki_bytes }
}

/// Settings of trunks that protect less than they seem to, or will not work.
pub(crate) fn advice(config: &Config) -> Vec<Advice> {
    let of_file = |message| Advice::new("[[trunk]]", advice_trunk_certificate(message));
    let mut found: Vec<_> = certificate_problems(config).into_iter().map(of_file).collect();
    for (index, trunk) in config.trunk.iter().enumerate() {
        let mut note = |key, problem| found.push(Advice::new(key, problem));
        let tls = TrunkTls::new(config, trunk);
        if !trunk.uses_tls() && trunk.srtp.is_some_and(|srtp| srtp != Srtp::Off) {
            note("[[trunk]] srtp", advice_srtp_keys_in_clear(&trunk.name));
        }
        if trunk.uses_tls() && trunk.register_seconds.is_none() && config.sip.tls_port.is_none() {
            note("[sip] tls_port", advice_no_tls_port(&trunk.name));
        }
        let mut earlier = config.trunk[..index]
            .iter()
            .filter(|other| (&other.address, &other.proxy) == (&trunk.address, &trunk.proxy));
        if let Some(other) = earlier.find(|other| TrunkTls::new(config, other) != tls) {
            note("[[trunk]] address", advice_tls_differs(&trunk.name, &other.name));
        }
    }
    found
}

tandem_center::diagnostics! {
    advice_trunk_certificate(problem):
        "{problem}",
        "有中继的 TLS 证书无法读取、即将到期或已经过期。请检查各加密中继的证书";
    advice_srtp_keys_in_clear(trunk):
        "trunk {trunk} sends its SRTP keys in clear: add ;transport=tls to its address",
        "中继 {trunk} 以明文传送 SRTP 密钥。请在其地址后加上 `;transport=tls`";
    advice_no_tls_port(trunk):
        "trunk {trunk} uses TLS, but its provider cannot connect to this node: set tls_port = 5061",
        "中继 {trunk} 使用 TLS，但运营商无法连入本节点。请运维人员将 `[sip] tls_port` 设为 5061";
    advice_tls_differs(trunk, other_trunk):
        "trunk {trunk} shares its connection with trunk {other_trunk}: give both the same TLS settings",
        "中继 {trunk} 与 {other_trunk} 共用连接，请使用相同的 TLS 设置";
}
