//! Advice on settings that leave people's accounts open to others.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use tandem_center::AgentId;
use tandem_center::diagnostic::Diagnostic;
use tandem_settings::config::Config;
use tandem_settings::password_rule;

use crate::advice::Advice;
use crate::node::Node;

/// Agents who signed in at this node with a weak password, with its hash and its weakness. A hash alone cannot be checked.
#[derive(Debug, Default)]
pub(crate) struct WeakSignIns(Mutex<BTreeMap<AgentId, (Arc<str>, Diagnostic)>>);

impl Node {
    /// Names this person in the configuration's warnings for as long as they keep the weak password that has this hash.
    pub fn note_weak_password(&self, agent: AgentId, hash: Arc<str>, problem: Diagnostic) {
        let mut seen = self.weak_sign_ins.0.lock().unwrap_or_else(PoisonError::into_inner);
        seen.insert(agent, (hash, problem));
    }
}

/// One warning for each of those people, unless the configuration itself shows that their password is weak.
pub(crate) fn of_sign_ins(node: &Node, config: &Config) -> Vec<Advice> {
    if password_rule::is_trial(config) {
        return Vec::new();
    }
    let mut seen = node.weak_sign_ins.0.lock().unwrap_or_else(PoisonError::into_inner).clone();
    for person in &config.agent {
        let (id, password) = (person.id.as_str(), person.password.as_ref());
        if password.is_some_and(|of| password_rule::weakness(of.reveal(), id).is_some()) {
            seen.retain(|agent, _| agent.as_str() != id);
        }
    }
    node.replica.read_local(|machine| {
        let is_kept = |agent: &AgentId, hash: &Arc<str>| {
            machine.center().password_of(agent).is_some_and(|now| now.0 == *hash)
        };
        let kept = seen.iter().filter(|(agent, (hash, _))| is_kept(agent, hash));
        kept.map(|(_, (_, problem))| Advice::new("password", problem.clone())).collect()
    })
}

/// A centre that listens only on loopback is a trial, and gets none.
pub(crate) fn passwords(config: &Config) -> Vec<Advice> {
    if config.agent.is_empty() || password_rule::is_trial(config) {
        return Vec::new();
    }
    let unchecked = (!config.http.strong_passwords)
        .then(|| Advice::new("[http] strong_passwords", advice_passwords_unchecked()));
    let mut weak = password_rule::weak_in(config);
    let weak = weak.next().map(|first| {
        Advice::new("password", advice_weak_passwords(first.owner, first.problem, weak.count() + 1))
    });
    unchecked.into_iter().chain(weak).collect()
}

tandem_center::diagnostics! {
    advice_passwords_unchecked():
        "administrators can set passwords as weak as \"1\". Remove strong_passwords = false on every node; existing passwords keep working",
        "管理员目前可以设置“1”这样的弱密码。请运维人员在每个节点上删除 `[http] strong_passwords = false`，现有密码不受影响";
    advice_weak_passwords(person, problem, count):
        "{problem} (weak passwords in all: {count})",
        "{person} 的密码太容易被猜到，请更换（共 {count} 个弱密码）";
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    fn keys(http: &str, password: &str) -> Vec<&'static str> {
        let text = format!(
            "[http]\nlisten = '0.0.0.0:8080'\n{http}\n[[agent]]\nid = 'ana'\nphone_password = '{password}'"
        );
        let config = Config::parse(&text, Path::new("node.toml")).unwrap();
        passwords(&config).into_iter().map(|advice| advice.key).collect()
    }

    #[test]
    fn open_settings_get_warnings_until_they_are_changed() {
        assert_eq!(keys("strong_passwords = false", "1"), ["[http] strong_passwords", "password"]);
        assert_eq!(keys("", "a long one"), [""; 0]);
    }
}
