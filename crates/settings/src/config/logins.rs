//! Logins, mail addresses and extensions: each leads to one person, and none is that person's identity.

use std::collections::{HashMap, HashSet};

use tandem_center::names::{NAME_CHARACTERS_MAX, tidied};

use super::Config;
use super::check::Checker;
use super::entries::Agent;

tandem_center::diagnostics! {
    login_invalid(max): "a login has 1 to {max} characters, and no space at either end", "登录名须为 1 到 {max} 个字符，首尾不能有空格";
    login_taken(login, owner): "{login} would also be the login of {owner}", "登录名 {login} 与 {owner} 的重复";
    person_email_invalid(): "write one mail address, such as ana@example.com", "请填写一个邮箱地址，如 ana@example.com";
    extension_taken(number): "the number {number} is already in use", "号码 {number} 已被占用";
}

impl Agent {
    /// Whether a person may have this login.
    #[must_use]
    pub fn is_valid_login(text: &str) -> bool {
        !text.is_empty() && tidied(text).trim() == text
    }

    /// The name that they sign in with.
    #[must_use]
    pub fn login(&self) -> &str {
        self.login.as_deref().unwrap_or(self.id.as_str())
    }

    /// The name that pages show.
    #[must_use]
    pub fn display_name(&self) -> &str {
        self.name.as_deref().unwrap_or(self.login())
    }
}

impl Checker<'_> {
    pub(super) fn check_logins(&mut self, config: &Config) {
        let has_own =
            |of: &Agent| of.login.is_some() || of.email.is_some() || of.extension.is_some();
        if !config.agent.iter().any(|of| has_own(of)) {
            return;
        }
        // In released files, ids that serve as logins may differ only in case.
        let by_id = config.agent.iter().filter(|of| of.login.is_none());
        let by_id = by_id.map(|of| (&of.id, of.display_name()));
        let services = config.service.iter().map(|of| (&of.id, of.id.as_str()));
        let mut owners = HashMap::<_, _>::from_iter(
            by_id.chain(services).map(|of| (of.0.as_str().to_lowercase(), of)),
        );
        let faxes = config.fax_lines.iter().map(|line| line.number.as_str());
        let mut numbers =
            HashSet::<_>::from_iter(config.number.iter().map(|of| of.number.as_str()).chain(faxes));
        for (at, person) in config.agent.iter().enumerate() {
            for (key, text) in [("login", &person.login), ("email", &person.email)] {
                let Some(text) = text else { continue };
                let (owner, name) = *owners
                    .entry(text.to_lowercase())
                    .or_insert((&person.id, person.display_name()));
                let problem = if key == "email" && !is_address(text) {
                    person_email_invalid()
                } else if !Agent::is_valid_login(text) {
                    login_invalid(NAME_CHARACTERS_MAX)
                } else if *owner != person.id {
                    login_taken(text, name)
                } else {
                    continue;
                };
                self.note(("agent", Some(at), key), problem);
            }
            if let Some(number) =
                person.extension.as_ref().filter(|of| !numbers.insert(of.as_str()))
            {
                self.note(("agent", Some(at), "extension"), extension_taken(number));
            }
        }
    }
}

fn is_address(text: &str) -> bool {
    let is_part = |part: &str| {
        !part.is_empty() && !part.contains(|of: char| of.is_whitespace() || "@,;<>\"".contains(of))
    };
    text.split_once('@').is_some_and(|(name, domain)| is_part(name) && is_part(domain))
}

#[cfg(test)]
mod tests {
    use super::super::rights::Rights;
    use super::*;

    const PEOPLE: &str = "[[agent]]\nid = 'ana'\nlogin = '安娜'\nemail = 'Ana@example.com'\nextension = '71'\n\
                          [[agent]]\nid = 'ben'\n[[agent]]\nid = 'new'\n";

    #[test]
    fn a_login_leads_to_the_person_who_has_it_now() {
        let rights = Rights::of_text(&format!("{PEOPLE}login = 'ana'"));
        let found =
            ["安娜", "ana@EXAMPLE.com", "ana", "ben", "new"].map(|login| rights.signing_in(login));
        assert_eq!(found, [Some("ana"), Some("ana"), Some("new"), Some("ben"), None]);
    }

    #[test]
    fn two_people_share_no_login_address_or_extension() {
        for (line, code) in [
            ("login = 'BEN'", "login-taken"),
            ("login = 'ana@example.com'", "login-taken"),
            ("login = ' x'", "login-invalid"),
            ("email = 'a@b, c@d'", "person-email-invalid"),
            ("extension = '71'", "extension-taken"),
        ] {
            let problems =
                Config::built_in().with_published(&format!("{PEOPLE}{line}")).unwrap_err();
            let found = Vec::from_iter(
                problems
                    .into_iter()
                    .map(|of| (of.at.unwrap().0, of.reason.unwrap().name.replace('_', "-"))),
            );
            assert_eq!(found, [(10, code.to_owned())]);
        }
    }
}
