//! IMAP: nothing is lost, doubled or held up.

use std::fs;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use tandem_channel_settings::mail::{Mail, Security};

use super::dovecot::{Dovecot, mail};
use super::kept::Kept;
use super::proxy::{self, Step};
use super::{PASSWORD, open, secret, until};
use crate::open::Open as _;

pub(crate) async fn through(
    dovecot: &Dovecot,
    rule: impl FnMut(&str) -> Step + Send + 'static,
) -> Mail {
    let settings = dovecot.settings(Security::Plain);
    Mail { imap_port: proxy::before(settings.imap_port, rule).await, ..settings }
}

#[tokio::test]
async fn old_mail_stays_new_mail_rings_and_another_node_goes_on() {
    let (dovecot, kept) = (Dovecot::start().await, Kept::new());
    dovecot.got(&mail("old"), 1);
    let settings = Mail { first_days: 0, ..dovecot.settings(Security::Tls) };
    let node = kept.served_by(open(&settings));
    until("a cursor", || kept.cursor.lock().unwrap().is_some()).await;
    dovecot.gets("first");
    assert_eq!(kept.up_to("first").await, ["first"]);
    drop(node);
    dovecot.got(&mail("moved-in"), 400);
    dovecot.gets("last");
    let _node = kept.served_by(open(&dovecot.settings(Security::Starttls)));
    assert_eq!(kept.up_to("last").await, ["first", "moved-in", "last"]);
    assert_eq!(*kept.errors.lock().unwrap(), [""; 0]);
}

#[tokio::test]
async fn new_numbers_lose_nothing_and_bring_no_old_mail() {
    let (dovecot, kept) = (Dovecot::start().await, Kept::new());
    dovecot.got(&mail("old"), 3650);
    dovecot.got(&mail("recent"), 2);
    let settings = Mail { first_days: 3, ..dovecot.settings(Security::Tls) };
    let node = kept.served_by(open(&settings));
    assert_eq!(kept.up_to("recent").await, ["recent"]);
    drop(node);

    let moved = Dovecot::start().await;
    fs::write(moved.maildir().join("dovecot-uidlist"), "3 V77 N1\n").unwrap();
    moved.gets("missed");
    moved.got(&mail("recent"), 2);
    moved.got(&mail("old"), 3650);
    let received = "Received: from a by b; Mon, 2 Mar 2015 10:00:00 +0800\r\n";
    moved.got(&format!("{received}{}", mail("old-with-a-new-date")), 0);
    moved.gets("last");
    let _node = kept.served_by(open(&moved.settings(Security::Tls)));
    assert_eq!(kept.up_to("last").await, ["recent", "missed", "recent", "last"]);
    assert_eq!(kept.messages()[0], kept.messages()[2], "the inbox knows it again");
    assert!(kept.cursor.lock().unwrap().as_ref().unwrap().contains("\"validity\":77,"));
}

#[tokio::test]
async fn a_server_like_163_wants_an_id_and_is_polled() {
    let (dovecot, kept) = (Dovecot::with("imap_capability = IMAP4rev1").await, Kept::new());
    let mut is_named = false;
    let settings = through(&dovecot, move |line| {
        assert!(!line.contains("IDLE"));
        is_named |= line.contains(" ID (\"name\" \"Tandem\"");
        if line.contains("SELECT") && !is_named { proxy::no(line, b"Unsafe") } else { Step::Pass }
    });
    let _node = kept.served_by(open(&Mail { poll_seconds: 1, ..settings.await }));
    for subject in ["first", "second"] {
        dovecot.gets(subject);
        kept.up_to(subject).await;
    }
    assert_eq!(*kept.errors.lock().unwrap(), [""; 0]);
}

#[tokio::test]
async fn idle_is_renewed() {
    let (dovecot, kept) = (Dovecot::start().await, Kept::new());
    let idles = Arc::new(AtomicU32::new(0));
    let counted = idles.clone();
    let settings = through(&dovecot, move |line| {
        counted.fetch_add(line.ends_with(" IDLE").into(), Ordering::SeqCst);
        Step::Pass
    });
    let _node = kept.served_by(open(&Mail { poll_seconds: 1, ..settings.await }));
    until("a second IDLE", || idles.load(Ordering::SeqCst) >= 2).await;
    assert_eq!(*kept.errors.lock().unwrap(), [""; 0]);
}

#[tokio::test]
async fn what_an_outage_has_left_comes_in_few_commits() {
    let (dovecot, kept) = (Dovecot::start().await, Kept::new());
    let subjects: Vec<_> = (0..120).map(|number| format!("m{number}")).collect();
    subjects.iter().for_each(|subject| dovecot.gets(subject));
    let _node = kept.served_by(open(&dovecot.settings(Security::Tls)));
    assert_eq!(kept.up_to("m119").await, subjects);
    assert_eq!(*kept.commits.lock().unwrap(), [0, 50, 50, 20]);
}

#[tokio::test]
async fn hang_ups_lose_and_double_nothing() {
    let (dovecot, kept) = (Dovecot::start().await, Kept::new());
    let subjects: Vec<_> = (0..60).map(|number| format!("m{number}")).collect();
    subjects.iter().for_each(|subject| dovecot.gets(subject));
    let mut random = StdRng::seed_from_u64(3);
    let settings = through(&dovecot, move |_| match random.random_range(0..20) {
        0 => Step::HangUp,
        1 => Step::BreakAfter(random.random_range(0..120)),
        _ => Step::Pass,
    });
    let _node = kept.served_by(open(&settings.await));
    assert_eq!(kept.up_to("m59").await, subjects);
    assert!(kept.messages().iter().all(|message| message.text == "Words"));
    assert!(kept.errors.lock().unwrap().len() >= 5);
}

#[tokio::test]
async fn a_mail_that_cannot_be_had_becomes_a_notice_and_holds_up_none() {
    let (dovecot, kept) = (Dovecot::start().await, Kept::new());
    dovecot.gets("refused");
    dovecot.gets("deadly");
    dovecot.got(&mail("unwanted").replace("Words", "poison"), 0);
    dovecot.got("", 0);
    dovecot.gets("last");
    let settings = through(&dovecot, |line| match line {
        _ if line.ends_with("FETCH 1 (UID BODY.PEEK[])") => proxy::no(line, b"damaged"),
        _ if line.contains("UID FETCH 2 (") => Step::HangUp,
        _ => Step::Pass,
    });
    let _node = kept.served_by(open(&settings.await));
    assert_eq!(kept.up_to("last").await, ["refused", "", "unwanted", "", "last"]);
    let notices = kept.messages();
    assert!(notices[..3].iter().all(|notice| notice.text.contains("could not be read")));
    assert_eq!(notices[0].from, "ana@example.com");
    assert_ne!(notices[0].id.as_deref(), Some("refused@example.com"));
}

#[tokio::test]
async fn temporary_errors_never_make_a_notice_of_a_mail() {
    let (dovecot, kept) = (Dovecot::start().await, Kept::new());
    dovecot.gets("lamp");
    let mut errors = [
        "BAD Request is throttled. Suggested Backoff Time: 1 milliseconds",
        "NO Server Unavailable. 15",
        "NO [UNAVAILABLE] Later",
    ]
    .repeat(6);
    let settings =
        through(&dovecot, move |line| match errors.pop_if(|_| line.contains("BODY.PEEK[]")) {
            Some(error) => {
                Step::Answer(format!("{} {error}\r\n", line.split(' ').next().unwrap()).into())
            }
            None => Step::Pass,
        });
    let _node = kept.served_by(open(&settings.await));
    assert_eq!(kept.up_to("lamp").await, ["lamp"]);
    assert_eq!(kept.messages()[0].text, "Words");
    assert!(kept.errors.lock().unwrap().len() >= 18);
}

#[tokio::test]
async fn a_server_that_asks_for_a_pause_is_left_alone_and_its_reason_stays_visible() {
    let (dovecot, logins) = (Dovecot::start().await, Arc::new(AtomicU32::new(0)));
    dovecot.gets("lamp");
    let (counted, why) =
        (logins.clone(), "Request is throttled. Suggested Backoff Time: 299910 milliseconds");
    let settings = through(&dovecot, move |line| {
        counted.fetch_add(line.contains(" LOGIN ").into(), Ordering::SeqCst);
        if line.contains("BODY.PEEK[]") { proxy::no(line, why.as_bytes()) } else { Step::Pass }
    });
    let (adapter, kept) = (open(&settings.await), Kept::new());
    for _ in 0..10 {
        let error = adapter.serve(kept.clone()).await.unwrap_err().to_string();
        assert!(error.ends_with(&format!("mail 1 cannot be fetched: NO {why}")), "{error}");
    }
    assert_eq!((logins.load(Ordering::SeqCst), kept.messages()), (1, vec![]));
}

#[tokio::test]
async fn another_node_brings_the_mail_that_a_notice_stood_in_for() {
    let (dovecot, kept) = (Dovecot::start().await, Kept::new());
    dovecot.gets("lamp");
    dovecot.gets("last");
    let works = Arc::new(AtomicU32::new(0));
    let asked = works.clone();
    let settings = through(&dovecot, move |line| {
        let fails =
            line.ends_with("FETCH 1 (UID BODY.PEEK[])") && asked.load(Ordering::SeqCst) == 0;
        if fails { proxy::no(line, b"in words that nobody knows") } else { Step::Pass }
    });
    let settings = Mail { poll_seconds: 1, ..settings.await };
    let node = kept.served_by(open(&settings));
    assert_eq!(kept.up_to("last").await, ["lamp", "last"]);
    drop(node);
    works.store(1, Ordering::SeqCst);
    let _node = kept.served_by(open(&settings));
    until("the mail itself", || kept.messages().len() == 3).await;
    let mail = kept.messages().remove(2);
    assert_eq!((mail.id.as_deref(), &*mail.text), (Some("lamp@example.com"), "Words"));
    assert!(!kept.cursor.lock().unwrap().as_ref().unwrap().contains("retries"));
}

#[tokio::test]
async fn of_a_huge_mail_the_words_come() {
    let (dovecot, kept) = (Dovecot::start().await, Kept::new());
    let film = format!("{}\r\n", "A".repeat(76)).repeat(900_000);
    let head = "From: ana@example.com\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n";
    let part = "Content-Type: video/mp4\r\nContent-Transfer-Encoding: base64\r\n\r\n";
    dovecot.got(&format!("{head}--b\r\n\r\nMy film\r\n--b\r\n{part}{film}--b--\r\n"), 0);
    dovecot.gets("last");
    let _node = kept.served_by(open(&dovecot.settings(Security::Tls)));
    kept.up_to("last").await;
    let huge = kept.messages().remove(0);
    assert_eq!(huge.text, "My film\n\n[This mail is too large: the rest is only in the mailbox.]");
    assert_eq!(huge.files, []);
}

#[tokio::test]
async fn mail_is_marked_as_read_only_when_asked_for() {
    let (dovecot, kept) = (Dovecot::start().await, Kept::new());
    let seen = || {
        let files = fs::read_dir(dovecot.maildir().join("cur")).unwrap();
        files.filter(|file| file.as_ref().unwrap().path().to_str().unwrap().ends_with('S')).count()
    };
    for (subject, mark_read) in [("unmarked", false), ("marked", true)] {
        dovecot.gets(subject);
        let _node = kept.served_by(open(&Mail { mark_read, ..dovecot.settings(Security::Tls) }));
        kept.up_to(subject).await;
        until("the mark", || seen() == usize::from(mark_read)).await;
    }
}

#[tokio::test]
async fn a_folder_and_a_password_may_be_chinese() {
    let folder = "namespace inbox {\ninbox = yes\nmailbox \"客服 R&D\" {\nauto = create\n}\n}";
    let (dovecot, kept) = (Dovecot::with(folder).await, Kept::new());
    let (user, folder) = ("zh".to_owned(), "客服 R&D".to_owned());
    let settings = Mail { user, folder, ..dovecot.settings(Security::Tls) };
    let _node = kept.served_by(settings.open(&secret("密码")).unwrap());
    until("the folder is open", || kept.cursor.lock().unwrap().is_some()).await;
    assert_eq!(*kept.errors.lock().unwrap(), [""; 0]);
}

#[tokio::test]
async fn errors_name_their_cause_and_never_the_password() {
    let dovecot = Dovecot::start().await;
    let good = dovecot.settings(Security::Tls);
    let stranger = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap().cert.pem();
    let in_gbk =
        through(&dovecot, |line| proxy::no(line, b"\xc7\xeb\xd3\xc3\xca\xda\xc8\xa8\xc2\xeb"));
    let echo = through(&dovecot, |line| proxy::no(line, line.as_bytes())).await;
    for (settings, password, cause) in [
        (good.clone(), "wrong-word", "the login is refused"),
        (Mail { folder: "Help".to_owned(), ..good.clone() }, PASSWORD, "\"Help\" cannot be opened"),
        (Mail { ca_pem: stranger, ..good }, PASSWORD, "invalid peer certificate"),
        (in_gbk.await, PASSWORD, "请用授权码"),
        (echo.clone(), PASSWORD, "the login is refused"),
        (Mail { imap_security: Security::Starttls, ..echo }, PASSWORD, "STARTTLS failed"),
    ] {
        let adapter = settings.open(&secret(password)).unwrap();
        let error = format!("{:#}", adapter.serve(Kept::new()).await.unwrap_err());
        assert!(
            error.contains(cause) && !error.replace("password", "").contains("word"),
            "{error}"
        );
    }
}
