//! What a node tells its operator about the encrypted links to other nodes.

use tandem_protocol::alarm::Kind;
use tandem_settings::config::Config;

use crate::advice::Advice;
use crate::node::Node;

/// A shorter secret was probably chosen by a person. 32 hexadecimal digits are 128 bits.
const STRONG_SECRET_BYTES: usize = 32;

/// The failed handshakes that explain an alarm, to be appended to its detail.
pub(crate) fn causes(node: &Node, kind: Kind, about: Option<u64>) -> String {
    let failures = node.replica.link_failures().into_iter();
    let relevant = failures.filter(|(peer, _)| kind == Kind::NoLeader || about == Some(*peer));
    relevant.map(|(peer, why)| format!("; no link to node {peer}, because {why}")).collect()
}

pub(crate) fn weak_secret(config: &Config) -> Option<Advice> {
    let is_exposed = !config.cluster.listen?.ip().is_loopback();
    let is_weak = config.cluster.node_secrets().iter().any(|it| it.len() < STRONG_SECRET_BYTES);
    (is_exposed && is_weak)
        .then(|| Advice::new("[cluster] secret", advice_cluster_secret(STRONG_SECRET_BYTES)))
}

tandem_center::diagnostics! {
    advice_cluster_secret(min):
        "it is shorter than {min} characters. It can be guessed offline, and lets anybody act as a node. Change it to the output of `openssl rand -hex 32`",
        "集群密钥不足 {min} 个字符，可能被破解并用于冒充节点。请运维人员更换 `[cluster] secret`";
}
