//! What an administrator's test of a mailbox says.

use futures_util::future::join_all;
use tandem_channel_settings::mail::{Mail, Security};

use super::dovecot::Dovecot;
use super::{PASSWORD, open, secret};
use crate::open::Open as _;

#[tokio::test]
async fn a_test_tells_password_host_port_and_certificate_apart_for_both_servers() {
    let dovecot = Dovecot::start().await;
    let (good, plain) = (dovecot.settings(Security::Tls), dovecot.settings(Security::Starttls));
    let Mail { imap_port, smtp_port, .. } = good;
    let works = format!(
        "IMAP at 127.0.0.1:{imap_port}: logged in and opened INBOX. \
         SMTP at 127.0.0.1:{smtp_port}: logged in, and help@example.org is accepted as the sender."
    );
    assert_eq!(open(&good).check().await.unwrap(), Some(works));

    // Bound, so that no other test gets the port, and not listening.
    let closed = tokio::net::TcpSocket::new_v4().unwrap();
    closed.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    let closed = closed.local_addr().unwrap().port();
    let stranger = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap().cert.pem();
    let at = |imap_port, smtp_port, of: &Mail| Mail { imap_port, smtp_port, ..of.clone() };
    let (imap_host, smtp_host) = ("localhost".to_owned(), "localhost".to_owned());
    let cases = [
        (good.clone(), "mistyped", "the user name or password is wrong"),
        (at(closed, closed, &good), PASSWORD, "nothing listens on this port (check KIND_port)"),
        (at(smtp_port, imap_port, &good), PASSWORD, "server greets on this port (check KIND_port)"),
        (
            at(plain.imap_port, plain.smtp_port, &good),
            PASSWORD,
            "it may need KIND_security = \"starttls\"",
        ),
        (at(imap_port, smtp_port, &plain), PASSWORD, "it may need KIND_security = \"tls\""),
        (Mail { ca_pem: stranger, ..good.clone() }, PASSWORD, "the certificate is not trusted"),
        (
            Mail { imap_host, smtp_host, ..good.clone() },
            PASSWORD,
            "for another host name (check KIND_host)",
        ),
    ];
    join_all(cases.map(async |(settings, password, cause)| {
        let adapter = settings.open(&secret(password)).unwrap();
        let error = adapter.check().await.unwrap_err().to_string();
        let (imap, smtp) = error.split_once(". SMTP at ").unwrap();
        for (kind, said) in [("imap", imap), ("smtp", smtp)] {
            assert!(said.contains(&cause.replace("KIND", kind)), "{cause}: {error}");
        }
        assert!(!error.contains("mistyped"), "{error}");
    }))
    .await;
    let half = open(&at(imap_port, closed, &good)).check().await.unwrap_err().to_string();
    assert!(
        half.contains("logged in and opened INBOX") && half.contains("nothing listens"),
        "{half}"
    );
    let from = |address: &str| {
        open(&Mail { address: address.to_owned(), user: good.address.clone(), ..good.clone() })
    };
    let late = format!("{:#}", from("boss@example.org").check().await.unwrap_err());
    assert!(late.contains("the sender is refused") && late.contains("not owned by user"), "{late}");
    assert!(from("gone@example.com").check().await.is_ok(), "a relay need not deliver to it");
    assert_eq!(dovecot.sink.mails(), [""; 0]);
}
