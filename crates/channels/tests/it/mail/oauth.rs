//! A mailbox that takes only access tokens. Dovecot speaks XOAUTH2, and compares the token as it would a password.

use std::sync::{Arc, Mutex};

use serde_json::{Value, json};
use tandem_channels::mail::{Mail, Security};
use tandem_channels::{Outgoing, Sent};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpListener;

use super::dovecot::Dovecot;
use super::kept::Kept;
use super::secret;

/// Gives these answers one after the other. Answers its address, and the forms that it gets.
async fn issuer(answers: Vec<(u16, Value)>) -> (String, Arc<Mutex<Vec<String>>>) {
    let (listener, forms) = (TcpListener::bind("127.0.0.1:0").await.unwrap(), Arc::default());
    let url = format!("http://{}/token", listener.local_addr().unwrap());
    let kept: Arc<Mutex<Vec<String>>> = Arc::clone(&forms);
    tokio::spawn(async move {
        for (status, answer) in answers {
            let (mut stream, mut request) = (listener.accept().await.unwrap().0, Vec::new());
            while !request.ends_with(b".default") {
                assert_ne!(stream.read_buf(&mut request).await.unwrap(), 0);
            }
            let form = String::from_utf8(request).unwrap().lines().last().unwrap().to_owned();
            kept.lock().unwrap().push(form);
            let answer = format!("HTTP/1.1 {status} So\r\nConnection: close\r\n\r\n{answer}");
            stream.write_all(answer.as_bytes()).await.unwrap();
        }
    });
    (url, forms)
}

#[tokio::test]
async fn a_token_serves_both_servers_and_one_that_is_refused_costs_no_mail() {
    let token = |token: &str| (200, json!({ "access_token": token, "expires_in": 3599 }));
    let refusal = json!({ "error": "invalid_client", "error_description": "s~1&+ has expired" });
    let (oauth_url, forms) =
        issuer(vec![(401, refusal), token("revoked"), token("revoked"), token("good.token")]).await;
    let only_tokens =
        "auth_mechanisms = xoauth2\npassdb {\n driver = static\n args = password=good.token\n}";
    let dovecot = Dovecot::with(only_tokens).await;
    let settings =
        Mail { oauth_url, oauth_client: "app".into(), ..dovecot.settings(Security::Tls) };
    let adapter = settings.open(&secret("s~1&+"), b"key").unwrap();
    let mail =
        Outgoing { to: "ana@example.com".into(), text: "Hello".into(), ..Outgoing::default() };

    for cause in ["no access token: 401 Unauthorized: … has expired", "the login is refused"] {
        let sent = adapter.send(mail.clone()).await;
        assert!(matches!(&sent, Sent::Later(why) if why.contains(cause)), "{sent:?}");
    }
    let inbox = Kept::new();
    let _node = inbox.served_by(adapter.clone());
    dovecot.gets("lamp");
    assert_eq!(inbox.up_to("lamp").await, ["lamp"]);
    let errors = inbox.errors.lock().unwrap().clone();
    assert!(errors.len() == 1 && errors[0].contains("the login is refused"), "{errors:?}");
    assert!(matches!(adapter.send(mail).await, Sent::Accepted(_)));

    let form = "grant_type=client_credentials&client_id=app&client_secret=s%7E1%26%2B\
                &scope=https%3A%2F%2Foutlook.office365.com%2F.default";
    assert_eq!(*forms.lock().unwrap(), [form; 4]);
}

#[test]
fn the_address_of_tokens_and_the_client_go_together() {
    let problems = |oauth_url: &str, oauth_client: &str| {
        let mail = Mail {
            oauth_url: oauth_url.into(),
            oauth_client: oauth_client.into(),
            ..Mail::default()
        };
        mail.problems(&secret("s")).into_iter().filter(|of| of.contains("oauth")).count()
    };
    let url = "https://login.example.com/token";
    let cases = [("", ""), (url, "app"), (url, ""), ("", "app"), ("contoso", "app")];
    assert_eq!(cases.map(|(url, client)| problems(url, client)), [0, 0, 1, 1, 1]);
}
