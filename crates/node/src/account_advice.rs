//! Advice on settings that leave people's accounts open to others.

use tandem_settings::config::Config;
use tandem_settings::password_rule;

use crate::advice::Advice;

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
