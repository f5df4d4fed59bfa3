//! A mailbox that takes only access tokens. Dovecot speaks XOAUTH2, and compares the token as it would a password.

use std::process::Command;
use std::sync::{Arc, Mutex};

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::signature::{RSA_PKCS1_2048_8192_SHA256, RsaKeyPair, UnparsedPublicKey};
use rustls::pki_types::PrivatePkcs8KeyDer;
use rustls::pki_types::pem::PemObject as _;
use serde_json::{Value, json};
use tandem_channel_api::{Outgoing, Secrets, Sent};
use tandem_channel_settings::mail::{Mail, OauthGrant, Security};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpListener;

use super::dovecot::Dovecot;
use super::kept::Kept;
use super::secret;
use crate::open::Open as _;

/// Gives these answers one after the other. Answers its address, and the forms that it gets.
async fn issuer(answers: Vec<(u16, Value)>) -> (String, Arc<Mutex<Vec<String>>>) {
    let (listener, forms) = (TcpListener::bind("127.0.0.1:0").await.unwrap(), Arc::default());
    let url = format!("http://{}/token", listener.local_addr().unwrap());
    let kept: Arc<Mutex<Vec<String>>> = Arc::clone(&forms);
    tokio::spawn(async move {
        for (status, answer) in answers {
            let (mut stream, mut request) = (listener.accept().await.unwrap().0, Vec::new());
            while !is_whole(&String::from_utf8_lossy(&request)) {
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

fn is_whole(request: &str) -> bool {
    let parts = request.split_once("\r\n\r\n");
    parts.is_some_and(|(head, body)| {
        format!("{head}\r").contains(&format!("content-length: {}\r", body.len()))
    })
}

const ONLY_TOKENS: &str =
    "auth_mechanisms = xoauth2\npassdb {\n driver = static\n args = password=good.token\n}";

#[tokio::test]
async fn a_token_serves_both_servers_and_one_that_is_refused_costs_no_mail() {
    let token = |token: &str| (200, json!({ "access_token": token, "expires_in": 3599 }));
    let refusal = json!({ "error": "invalid_client", "error_description": "s~1&+ (s%7E1%26%2B) has expired" });
    let (oauth_url, forms) = issuer(vec![
        (401, refusal),
        token(""),
        token("revoked"),
        token("revoked"),
        token("good.token"),
    ])
    .await;
    let dovecot = Dovecot::with(ONLY_TOKENS).await;
    let settings =
        Mail { oauth_url, oauth_client: "app".into(), ..dovecot.settings(Security::Tls) };
    let adapter = settings.open(&secret("s~1&+")).unwrap();
    let mail =
        Outgoing { to: "ana@example.com".into(), text: "Hello".into(), ..Outgoing::default() };

    for cause in [
        "no access token: 401 Unauthorized: … (…) has expired",
        "no access token: 200 OK",
        "the login is refused",
    ] {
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
    assert_eq!(*forms.lock().unwrap(), [form; 5]);
}

#[tokio::test]
async fn gmail_takes_a_refresh_token_or_a_service_account() {
    let good = (200, json!({ "access_token": "good.token", "expires_in": 3599 }));
    let revoked = json!({ "error": "invalid_grant", "error_description": "1//r was revoked" });
    let (url, forms) = issuer(vec![(400, revoked), good.clone(), good]).await;
    let dovecot = Dovecot::with(ONLY_TOKENS).await;
    let with = |grant| Mail { oauth_grant: Some(grant), ..dovecot.settings(Security::Tls) };
    let mail = super::sending::to("ana@example.com");

    let settings = Mail {
        oauth_url: url.clone(),
        oauth_client: "app".into(),
        ..with(OauthGrant::RefreshToken)
    };
    assert_eq!(settings.problems(&secret("s3")), ["token: the refresh token is missing"]);
    let adapter = settings.open(&Secrets { token: "1//r".into(), ..secret("s3") }).unwrap();
    let sent = adapter.send(mail.clone()).await;
    let cause = "400 Bad Request: … was revoked (the refresh token has expired";
    assert!(matches!(&sent, Sent::Later(why) if why.contains(cause)), "{sent:?}");
    assert!(matches!(adapter.send(mail.clone()).await, Sent::Accepted(_)));

    let pem =
        Command::new("openssl").args(["genpkey", "-algorithm", "RSA"]).output().unwrap().stdout;
    let key = json!({ "client_email": "tandem@project.example", "private_key": str::from_utf8(&pem).unwrap(), "token_uri": url });
    let settings = with(OauthGrant::ServiceAccount);
    assert!(
        settings.problems(&secret("{"))[0]
            .starts_with("secret: it must be the service account's whole")
    );
    let adapter = settings.open(&secret(&key.to_string())).unwrap();
    assert!(matches!(adapter.send(mail).await, Sent::Accepted(_)));

    let forms = forms.lock().unwrap();
    assert_eq!(
        forms[1],
        "grant_type=refresh_token&client_id=app&client_secret=s3&refresh_token=1%2F%2Fr"
    );
    let (grant, assertion) = forms[2].split_once("&assertion=").unwrap();
    assert_eq!(grant, "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer");
    let (text, signature) = assertion.rsplit_once('.').unwrap();
    let decode = |part: &str| URL_SAFE_NO_PAD.decode(part).unwrap();
    let der = PrivatePkcs8KeyDer::from_pem_slice(&pem).unwrap();
    let pair = RsaKeyPair::from_pkcs8(der.secret_pkcs8_der()).unwrap();
    let public = UnparsedPublicKey::new(&RSA_PKCS1_2048_8192_SHA256, pair.public());
    public.verify(text.as_bytes(), &decode(signature)).unwrap();
    let claims: Value = serde_json::from_slice(&decode(text.split_once('.').unwrap().1)).unwrap();
    let user = if settings.user.is_empty() { &settings.address } else { &settings.user };
    let expected = ["tandem@project.example", user, &url, "https://mail.google.com/"];
    assert_eq!(["iss", "sub", "aud", "scope"].map(|name| &claims[name]), expected);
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
