//! CMPP against a gateway that is played here, by the offsets of the specification's tables.

use std::collections::BTreeMap;

use md5::{Digest, Md5};
use rand::{RngExt, SeedableRng};
use tandem_channel_settings::sms::{Cmpp, CmppEncoding, CmppVersion};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

use super::*;
use crate::open::Open as _;

/// Offsets in the bodies, and lengths without the content.
struct Layout {
    version: CmppVersion,
    result_bytes: usize,
    submit_udhi: usize,
    submit_to: usize,
    submit_length: usize,
    submit_bytes: usize,
    deliver_length: usize,
    deliver_bytes: usize,
}

const TWO: Layout = Layout {
    version: CmppVersion::Two,
    result_bytes: 1,
    submit_udhi: 45,
    submit_to: 117,
    submit_length: 138,
    submit_bytes: 147,
    deliver_length: 64,
    deliver_bytes: 73,
};
const THREE: Layout = Layout {
    version: CmppVersion::Three,
    result_bytes: 4,
    submit_udhi: 57,
    submit_to: 129,
    submit_length: 162,
    submit_bytes: 183,
    deliver_length: 76,
    deliver_bytes: 97,
};
const ANSWER: u32 = 0x8000_0000;

#[tokio::test]
async fn every_field_of_a_submit_is_in_its_place() {
    for layout in [&TWO, &THREE] {
        let mut gateway = Gateway::connected(layout, |_| ()).await;
        let sent = send(&gateway.adapter, "你好");
        let mut body = vec![0; layout.submit_bytes + 4];
        put(&mut body, 8, b"\x01\x01\x01\0HOTLINE\0\0\0\x02");
        put(&mut body, layout.submit_udhi, b"\0\x0890123401000000");
        put(&mut body, layout.submit_to - 22, b"106901234");
        put(&mut body, layout.submit_to - 1, b"\x0113800138000");
        put(&mut body, layout.submit_length, b"\x04\x4f\x60\x59\x7d");
        assert_eq!(gateway.answers(u64::MAX, 0).await, body);
        assert_eq!(sent.await.unwrap(), accepted(&["18446744073709551615"]));
    }
}

#[tokio::test]
async fn texts_go_in_ascii_gbk_or_parts_of_ucs2() {
    let mut gateway = Gateway::connected(&TWO, |it| it.encoding = CmppEncoding::Gbk).await;
    let seen = |body: Vec<u8>| (body[45], body[46], body[139..body.len() - 8].to_vec());
    for (text, format, bytes) in
        [("a@b", 0, &b"a@b"[..]), ("你好", 15, b"\xc4\xe3\xba\xc3"), ("😀", 8, b"\xd8\x3d\xde\0")]
    {
        let _sent = send(&gateway.adapter, text);
        assert_eq!(seen(gateway.answers(1, 0).await), (0, format, bytes.to_vec()));
    }
    let sent = send(&gateway.adapter, &"好".repeat(71));
    let (one, two) = (seen(gateway.answers(1, 0).await), seen(gateway.answers(2, 0).await));
    let part =
        |number, times| [vec![5, 0, 3, one.2[3], 2, number], b"\x59\x7d".repeat(times)].concat();
    assert_eq!([&one, &two], [&(1, 8, part(1, 67)), &(1, 8, part(2, 4))]);
    assert_eq!(sent.await.unwrap(), accepted(&["1", "2"]));
}

#[tokio::test]
async fn messages_and_receipts_are_taken_once() {
    for layout in [&TWO, &THREE] {
        let mut gateway = Gateway::connected(layout, |_| ()).await;
        gateway.delivers(1, [0, 15, 0], b"\xcd\xcb\xb6\xa9").await;
        gateway.delivers(1, [0, 15, 0], b"\xcd\xcb\xb6\xa9").await;
        gateway.delivers(1, [0, 0, 0], b"the same id").await;
        gateway.delivers(3, [1, 8, 0], b"\x05\0\x03\x01\x02\x02\x59\x7d").await;
        gateway.delivers(2, [1, 8, 0], b"\x05\0\x03\x01\x02\x01\x4f\x60").await;
        for state in [b"ACCEPTD", b"DELIVRD", b"MK:0012"] {
            gateway
                .delivers(4, [0, 0, 1], &[&77_u64.to_be_bytes()[..], state, &[0; 45]].concat())
                .await;
        }
        assert_eq!(gateway.inbox.texts(), ["退订", "the same id", "你好"]);
        let receipts = [
            receipt("77", Delivery::Delivered, "DELIVRD"),
            receipt("77", Delivery::Failed, "MK:0012"),
        ];
        assert_eq!(gateway.inbox.heard()[3..], receipts);
    }
}

#[tokio::test]
async fn what_is_not_committed_is_not_answered() {
    let mut gateway = Gateway::connected(&THREE, |_| ()).await;
    gateway.inbox.fails_once.store(true, SeqCst);
    gateway.brings(1, [0, 0, 0], b"hi").await;
    gateway.inbox.until(|it| !it.fails_once.load(SeqCst)).await;
    gateway.says(8, 70, &[]).await;
    assert_eq!(gateway.next(ANSWER | 8).await, (70, vec![0]));
    gateway.delivers(1, [0, 0, 0], b"hi").await;
    assert_eq!(gateway.inbox.texts(), ["hi"]);
    gateway.says(2, 71, &[]).await;
    assert_eq!(gateway.next(ANSWER | 2).await, (71, vec![]));
    assert_eq!(gateway.serving.await.unwrap(), "the service ended the session");
}

#[tokio::test]
async fn too_fast_is_tried_again_with_growing_pauses_and_then_later() {
    let mut gateway = Gateway::connected(&THREE, |_| ()).await;
    let (mut sent, mut tries) = (send(&gateway.adapter, "hi"), 0);
    let sent = loop {
        tokio::select! {
            sent = &mut sent => break sent.unwrap(),
            _ = gateway.answers(0, 8) => tries += 1,
        }
    };
    assert_eq!(sent, Sent::Later("the gateway answered 8: too fast".into()));
    assert!((1..=4).contains(&tries));
}

#[tokio::test]
async fn a_login_that_fails_says_why() {
    for (answer, why) in [
        (&[3; 18][..], "status 3, the account or the secret is wrong"),
        (&[0; 18], "the gateway speaks version 2.0"),
    ] {
        let mut gateway = Gateway::start(&THREE, |_| ()).await;
        gateway.next(1).await;
        gateway.says(ANSWER | 1, 1, answer).await;
        assert_eq!(gateway.serving.await.unwrap(), format!("the login is refused: {why}"));
    }
    let wrong = Cmpp { account: "1234567".into(), from: "+86106".into(), ..documented("CMPP") };
    let problems = ["account must be 1 to 6 ASCII characters", "from must be 1 to 21 digits"];
    assert_eq!(wrong.problems(&secrets()), problems);
}

/// <https://github.com/bigwhite/gocmpp/issues/13> needs the zeros after a short account in the proof, and
/// <https://github.com/bigwhite/gocmpp/issues/17> needs them left out.
#[tokio::test]
async fn a_short_account_logs_in_with_or_without_its_padding() {
    let mut gateway = Gateway::start(&TWO, |it| it.account = "9012".into()).await;
    // The form that worked comes first the next time.
    for logins in [&[("9012\0\0", 3), ("9012", 0)][..], &[("9012", 3), ("9012\0\0", 3)]] {
        for (done, &(proven, status)) in logins.iter().enumerate() {
            if done > 0 {
                gateway.stream = soon(gateway.listener.accept()).await.unwrap().0;
            }
            let (sequence, body) = gateway.next(1).await;
            let time = u32::from_be_bytes(body[23..].try_into().unwrap());
            let proof = Md5::digest(format!("{proven}\0\0\0\0\0\0\0\0\0{SECRET}{time:010}"));
            assert_eq!(body[..22], [&b"9012\0\0"[..], &proof[..]].concat());
            gateway.says(ANSWER | 1, sequence, &[status; 18]).await;
        }
        if logins[1].1 == 0 {
            gateway.delivers(1, [0, 0, 0], b"hi").await;
            gateway.serving.abort();
            gateway.serving = serve(&gateway.adapter, &gateway.inbox);
            gateway.stream = soon(gateway.listener.accept()).await.unwrap().0;
        }
    }
    let why = "the login is refused: status 3, the account or the secret is wrong";
    assert_eq!(gateway.serving.await.unwrap(), why);
}

#[tokio::test]
async fn a_gateway_of_the_other_version_loses_nothing() {
    let mut gateway = Gateway::start(&THREE, |it| it.version = CmppVersion::Two).await;
    gateway.next(1).await;
    gateway.says(ANSWER | 1, 1, &[&[0; 20][..], &[0x30]].concat()).await;
    gateway.delivers(1, [0, 0, 0], b"hi").await;
    assert_eq!(gateway.inbox.texts(), ["hi"]);
    let mut sent = send(&gateway.adapter, "hi");
    let sent = loop {
        tokio::select! {
            sent = &mut sent => break sent.unwrap(),
            _ = gateway.answers(0, 1) => (),
        }
    };
    assert_eq!(sent, Sent::Later("the gateway answered 1: set version to 3.0".into()));
}

#[tokio::test]
async fn a_check_at_another_node_connects_without_logging_in() {
    let gateway = Gateway::connected(&TWO, |_| ()).await;
    let port = gateway.listener.local_addr().unwrap().port();
    let other = Cmpp { host: "127.0.0.1".into(), port, ..documented("CMPP") };
    assert_eq!(checked(&other.open(&secrets()).unwrap()).await.unwrap(), Ok(String::new()));
    let mut stream = soon(gateway.listener.accept()).await.unwrap().0;
    assert_eq!(stream.read_to_end(&mut Vec::new()).await.unwrap(), 0);
}

#[tokio::test]
async fn no_fate_is_a_lie_and_no_part_comes_twice_when_the_gateway_misbehaves() {
    let mut gateway = Gateway::connected(&THREE, |it| it.parts_per_second = 0).await;
    let total = |message: usize| 1 + message % 3;
    let text = |message| char::from_u32(0x4e00 + message as u32).unwrap().to_string();
    let sent: Vec<_> =
        (0..600).map(|it| send(&gateway.adapter, &text(it).repeat(60 * total(it)))).collect();
    let (mut random, mut has) = (rand::rngs::StdRng::seed_from_u64(22), BTreeMap::new());
    let play = async {
        loop {
            let (sequence, body) = gateway.next(4).await;
            let end = body.len() - 20;
            let message = usize::from(u16::from_be_bytes([body[end - 2], body[end - 1]]) - 0x4e00);
            let roll = random.random_range(0..300);
            let result = [8, 13, 13, 13].get(roll).copied().unwrap_or(0);
            if result == 0 {
                assert!(has.insert((message, body[9]), sequence.to_string()).is_none());
            }
            let answer = gateway.result(sequence.into(), result);
            match roll {
                4..8 => gateway.hangs_up().await,
                8..12 => gateway.says(ANSWER | 4, sequence, &answer[..5]).await,
                _ => gateway.says(ANSWER | 4, sequence, &answer).await,
            }
            if (12..40).contains(&roll) {
                gateway.says(ANSWER | 4, sequence, &gateway.result(1, 8)).await;
            }
        }
    };
    let mut fates = Vec::new();
    tokio::select! {
        () = play => (),
        () = async { for one in sent { fates.push(one.await.unwrap()); } } => (),
    }
    for (message, fate) in fates.iter().enumerate() {
        let ids: Vec<_> =
            has.range((message, 0)..(message + 1, 0)).map(|it| it.1.clone()).collect();
        match fate {
            Sent::Accepted(said) => assert_eq!((said, said.len()), (&ids, total(message))),
            Sent::Refused(_) | Sent::Later(_) | Sent::Postponed(..) => assert!(ids.is_empty()),
            Sent::Unknown(_) | Sent::Altered(..) => (),
        }
    }
    assert!(fates.iter().any(|fate| matches!(fate, Sent::Accepted(_))));
}

fn put(body: &mut [u8], at: usize, bytes: &[u8]) {
    body[at..at + bytes.len()].copy_from_slice(bytes);
}

struct Gateway {
    layout: &'static Layout,
    listener: TcpListener,
    stream: TcpStream,
    adapter: Arc<dyn Adapter>,
    inbox: Arc<Memory>,
    serving: JoinHandle<String>,
}

impl Gateway {
    async fn start(layout: &'static Layout, change: impl FnOnce(&mut Cmpp)) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let (host, port) = ("127.0.0.1".into(), listener.local_addr().unwrap().port());
        let mut settings = Cmpp { host, port, version: layout.version, ..documented("CMPP") };
        change(&mut settings);
        let (adapter, inbox) = (settings.open(&secrets()).unwrap(), Arc::default());
        let serving = serve(&adapter, &inbox);
        let stream = soon(listener.accept()).await.unwrap().0;
        Self { layout, listener, stream, adapter, inbox, serving }
    }

    async fn connected(layout: &'static Layout, change: impl FnOnce(&mut Cmpp)) -> Self {
        let mut gateway = Self::start(layout, change).await;
        gateway.lets_in().await;
        gateway
    }

    async fn lets_in(&mut self) {
        self.stream.set_nodelay(true).unwrap();
        let (sequence, body) = self.next(1).await;
        let time = u32::from_be_bytes(body[23..].try_into().unwrap());
        let proof = Md5::digest(format!("901234\0\0\0\0\0\0\0\0\0{SECRET}{time:010}"));
        let version = if self.layout.result_bytes == 1 { 0x20 } else { 0x30 };
        assert_eq!(body[..23], [&b"901234"[..], &proof[..], &[version]].concat());
        let answer = [vec![0; self.layout.result_bytes + 16], vec![version]].concat();
        self.says(ANSWER | 1, sequence, &answer).await;
    }

    async fn hangs_up(&mut self) {
        self.stream.shutdown().await.unwrap();
        assert!(soon(&mut self.serving).await.unwrap().contains("hung up"));
        self.serving = serve(&self.adapter, &self.inbox);
        self.stream = soon(self.listener.accept()).await.unwrap().0;
        self.lets_in().await;
    }

    /// Its sequence number and body.
    async fn next(&mut self, command: u32) -> (u32, Vec<u8>) {
        loop {
            let mut frame = vec![0; soon(self.stream.read_u32()).await.unwrap() as usize - 4];
            self.stream.read_exact(&mut frame).await.unwrap();
            if frame[..4] != [0, 0, 0, 8] {
                assert_eq!(frame[..4], command.to_be_bytes());
                return (u32::from_be_bytes(frame[4..8].try_into().unwrap()), frame.split_off(8));
            }
        }
    }

    async fn says(&mut self, command: u32, sequence: u32, body: &[u8]) {
        let header = [12 + body.len() as u32, command, sequence].map(u32::to_be_bytes).concat();
        self.stream.write_all(&[&header, body].concat()).await.unwrap();
    }

    fn result(&self, id: u64, result: u32) -> Vec<u8> {
        [&id.to_be_bytes(), &result.to_be_bytes()[4 - self.layout.result_bytes..]].concat()
    }

    /// The body of the submit that it answers.
    async fn answers(&mut self, id: u64, result: u32) -> Vec<u8> {
        let (sequence, body) = self.next(4).await;
        self.says(ANSWER | 4, sequence, &self.result(id, result)).await;
        body
    }

    async fn brings(&mut self, id: u64, [udhi, format, is_receipt]: [u8; 3], content: &[u8]) {
        let mut body = vec![0; self.layout.deliver_bytes + content.len()];
        put(&mut body, 0, &id.to_be_bytes());
        put(&mut body, 8, b"106901234");
        put(&mut body, 40, &[udhi, format]);
        put(&mut body, 42, b"8613800138000");
        put(&mut body, self.layout.deliver_length - 1, &[is_receipt, content.len() as u8]);
        put(&mut body, self.layout.deliver_length + 1, content);
        self.says(5, 50, &body).await;
    }

    async fn delivers(&mut self, id: u64, kind: [u8; 3], content: &[u8]) {
        self.brings(id, kind, content).await;
        assert_eq!(self.next(ANSWER | 5).await, (50, self.result(id, 0)));
    }
}
