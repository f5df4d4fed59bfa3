//! What operators write, rightly and wrongly.

use tandem_channel_api::Secrets;
use tandem_channel_settings::mail::{Mail, OauthGrant};

use super::secret;
use crate::open::Open as _;

#[test]
fn the_examples_of_the_manual_have_no_problem() {
    let manual = include_str!("../../../../../docs/administer/mail.md");
    let examples: Vec<_> = manual.split("\n[channel.mail]\n").skip(1).collect();
    assert!(examples.len() >= 3);
    for example in examples {
        let mail: Mail = toml::from_str(example.split("```").next().unwrap()).unwrap();
        let problems = mail.problems(&Secrets { token: "refresh".to_owned(), ..secret("code") });
        // A service account's key is too long for the manual.
        let lacks_key = mail.oauth_grant == Some(OauthGrant::ServiceAccount);
        let keys = problems.iter().map(|problem| problem.split(':').next().unwrap());
        assert_eq!(Vec::from_iter(keys), Vec::from_iter(lacks_key.then_some("secret")));
    }
}

#[test]
fn each_mistake_is_named_by_its_key() {
    let wrong = r#"
        address = "Help <help@example.org>"
        imap_host = "imap.example.org:993"
        imap_port = 995
        smtp_host = "smtp.example.org"
        smtp_port = 587
        smtp_security = "tls"
        name = "Help\nBcc: bo@example.com"
        poll_seconds = 0
        ca_pem = "/etc/ca.pem"
    "#;
    let mail: Mail = toml::from_str(wrong).unwrap();
    let problems = mail.problems(&secret(""));
    let keys: Vec<_> = problems.iter().map(|problem| problem.split(':').next().unwrap()).collect();
    let expected = "address imap_host imap_port smtp_security name secret poll_seconds ca_pem";
    assert_eq!(keys.join(" "), expected);
    assert!(mail.open(&secret("")).is_err());
    assert!(toml::from_str::<Mail>("password = \"x\"").is_err());
}
