//! What providers did to users of other help desks, replayed from their public bug reports.

use tandem_channel_settings::mail::{Mail, Security};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::TcpListener;

use super::dovecot::Dovecot;
use super::kept::Kept;
use super::proxy::{self, Step};
use super::reading::through;
use super::{open, until};

/// Answers the FETCH of the first mail with this.
fn serves(line: &str, mail: &str) -> Step {
    let tag = line.split(' ').next().unwrap();
    Step::Answer(
        format!("* 1 FETCH (UID 1 BODY[] {{{}}}\r\n{mail})\r\n{tag} OK\r\n", mail.len()).into(),
    )
}

/// <https://github.com/freescout-help-desk/freescout/issues/3203>
#[tokio::test]
async fn the_mail_follows_the_placeholder_that_exchange_has_served_for_it() {
    let (dovecot, kept) = (Dovecot::start().await, Kept::new());
    dovecot.gets("lamp");
    let subject = "Retrieval using the IMAP4 protocol failed for the following message: 1";
    let placeholder =
        format!("From: Microsoft Exchange Server\r\nSubject: {subject}\r\n\r\nSubject: lamp\r\n");
    let mut answers = vec![placeholder; 2];
    let settings = through(&dovecot, move |line| {
        answers
            .pop_if(|_| line.contains("BODY.PEEK[]"))
            .map_or(Step::Pass, |mail| serves(line, &mail))
    });
    let _node = kept.served_by(open(&Mail { poll_seconds: 1, ..settings.await }));
    assert_eq!(kept.up_to("lamp").await, [subject, "lamp"]);
}

/// <https://github.com/zammad/zammad/issues/4589>: the server says OK and gives no mail. Nor is an empty one the mail.
#[tokio::test]
async fn a_mail_of_which_the_server_gives_nothing_is_an_error_and_comes_later() {
    let (dovecot, kept) = (Dovecot::start().await, Kept::new());
    dovecot.gets("lamp");
    let mut fetches = 0;
    let settings = through(&dovecot, move |line| {
        let is_fetch = line.contains("BODY.PEEK[]");
        fetches += u32::from(is_fetch);
        match fetches {
            1 if is_fetch => Step::Answer(
                format!("* 1 FETCH ()\r\n{} OK\r\n", line.split(' ').next().unwrap()).into(),
            ),
            2 if is_fetch => serves(line, ""),
            _ => Step::Pass,
        }
    });
    let _node = kept.served_by(open(&settings.await));
    until("a message", || !kept.messages().is_empty()).await;
    assert_eq!(kept.messages()[0].subject, "lamp");
    let errors = kept.errors.lock().unwrap().clone();
    assert!(
        errors.len() == 2 && errors.iter().all(|it| it.ends_with("gives nothing of it")),
        "{errors:?}"
    );
}

/// <https://github.com/freescout-help-desk/freescout/issues/4613>
#[tokio::test]
async fn a_password_at_microsoft_365_is_not_taken_for_an_outage() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let adapter = open(&Mail {
        address: "help@example.org".to_owned(),
        imap_host: "127.0.0.1".to_owned(),
        imap_port: listener.local_addr().unwrap().port(),
        imap_security: Security::Plain,
        smtp_host: "127.0.0.1".to_owned(),
        ..Mail::default()
    });
    tokio::spawn(async move {
        let mut stream = BufReader::new(listener.accept().await.unwrap().0);
        stream.write_all(b"* OK The Microsoft Exchange IMAP4 service is ready.\r\n").await.unwrap();
        stream.read_line(&mut String::new()).await.unwrap();
        stream.write_all(b"t1 NO Server Unavailable. 15\r\n").await.unwrap();
    });
    let error = adapter.serve(Kept::new()).await.unwrap_err().to_string();
    assert!(error.ends_with("Microsoft 365 takes no passwords and needs oauth_url)"), "{error}");
}

/// <https://github.com/zammad/zammad/issues/2393>: Domino repeats what it refuses, with the password in Base64.
#[tokio::test]
async fn a_password_that_a_server_repeats_in_base64_is_not_shown() {
    let dovecot = Dovecot::start().await;
    let settings = dovecot.settings(Security::Plain);
    let rule = |line: &str| match line.starts_with("AGhlbHB") {
        true => Step::Answer(format!("502 Command \"{line}\" not implemented\r\n").into()),
        false => Step::Pass,
    };
    let smtp_port = proxy::before(settings.smtp_port, rule).await;
    let error = open(&Mail { smtp_port, ..settings }).check().await.unwrap_err().to_string();
    assert!(error.contains("the login is refused: 502 Command \"…\" not implemented"), "{error}");
}
