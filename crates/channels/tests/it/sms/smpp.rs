//! SMPP, and the session that CMPP shares, with the package `smpp` at the other end.

use std::process::Stdio;
use std::time::Instant;

use serde_json::{Value, json};
use tandem_channel_settings::sms::{ReceiptIds, Smpp, SmppAlphabet};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Lines};
use tokio::process::{Child, ChildStdout, Command};

use super::*;
use crate::open::Open as _;

#[tokio::test]
async fn texts_arrive_in_their_alphabet_and_parts() {
    let mut centre = Centre::bound(|_| ()).await;
    let sent = send(&centre.adapter, "@home_ £5 {ü} €");
    let pdu = centre.accepts("00AB").await;
    let names = ["text", "data_coding", "esm_class", "registered_delivery", "source_addr"];
    assert_eq!(json!(names.map(|it| &pdu[it])), json!(["@home_ £5 {ü} €", 0, 0, 1, "4930123456"]));
    assert_eq!(json!([pdu["dest_addr_ton"], pdu["destination_addr"]]), json!([1, "8613800138000"]));
    assert_eq!(sent.await.unwrap(), accepted(&["ab"]));

    for (first, second, coding) in
        [("好".repeat(66), "😀再见了".to_owned(), 8), ("a".repeat(152), "€".repeat(5), 0)]
    {
        let sent = send(&centre.adapter, &format!("{first}{second}"));
        let (one, two) = (centre.accepts("1").await, centre.accepts("2").await);
        let reference = &one["udh"][2];
        let seen = |pdu: &Value| json!([pdu["text"], pdu["udh"], pdu["data_coding"]]);
        assert_eq!(seen(&one), json!([first, [0, 3, reference, 2, 1], coding]));
        assert_eq!(seen(&two), json!([second, [0, 3, reference, 2, 2], coding]));
        assert_eq!(sent.await.unwrap(), accepted(&["1", "2"]));
    }
    let refused = Sent::Refused("the text needs 11 parts, and 10 are the most".into());
    assert_eq!(send(&centre.adapter, &"好".repeat(671)).await.unwrap(), refused);
}

#[tokio::test]
async fn customers_are_read_in_each_alphabet_and_kind_of_parts() {
    let mut centre = Centre::bound(|_| ()).await;
    let sar = |number, text| json!({"sar_msg_ref_num": 300, "sar_total_segments": 2, "sar_segment_seqnum": number, "short_message": text});
    for fields in [
        json!({"data_coding": 0, "short_message": "@ä€"}),
        json!({"data_coding": 3, "short_message": "Ça va très bien"}),
        json!({"data_coding": 8, "short_message": "退订", "source_addr_ton": 0}),
        json!({"data_coding": 8, "message_payload": "长".repeat(400)}),
        json!({"command": "data_sm", "data_coding": 0, "message_payload": "data"}),
        sar(2, "world"),
        sar(2, "world"),
        sar(1, "hello "),
        // Cut through an emoji.
        json!({"esm_class": 64, "data_coding": 8, "short_message": [6, 8, 4, 1, 1, 2, 1, 0xd8, 0x3d]}),
        json!({"esm_class": 64, "data_coding": 8, "short_message": [6, 8, 4, 1, 1, 2, 2, 0xde, 0]}),
    ] {
        assert_eq!(centre.delivers(fields).await, 0);
    }
    let texts = ["@ä€", "Ça va très bien", "退订", &"长".repeat(400), "data", "hello world", "😀"];
    assert_eq!(centre.inbox.texts(), texts);
}

#[tokio::test]
async fn latin1_may_be_the_default_alphabet() {
    let mut centre = Centre::bound(|it| it.alphabet = SmppAlphabet::Latin1).await;
    centre.delivers(json!({"data_coding": 0, "short_message": b"a@b_c"})).await;
    assert_eq!(centre.inbox.texts(), ["a@b_c"]);
    let _sent = send(&centre.adapter, "@");
    // The centre reads the byte 0x40 by the GSM alphabet.
    assert_eq!(centre.accepts("1").await["text"], "¡");
}

#[tokio::test]
async fn receipts_are_read_from_text_and_options() {
    let mut centre = Centre::bound(|it| it.receipt_ids = ReceiptIds::Decimal).await;
    let text = |rest| json!({"esm_class": 4, "short_message": format!("id:0000000171 sub:001 submit date:2612252100 {rest}")});
    for fields in [
        text("stat:ACCEPTD err:000 text:hi"),
        text("Text: stat:DELIVRD"),
        text("stat:DELIVRD err:000 text:hi"),
        text("stat:UNDELIV err:034 text:hi"),
        json!({"esm_class": 4, "receipted_message_id": "0AB", "message_state": 3}),
    ] {
        assert_eq!(centre.delivers(fields).await, 0);
    }
    let receipts = [
        receipt("ab", Delivery::Delivered, "DELIVRD"),
        receipt("ab", Delivery::Failed, "UNDELIV, error 034"),
        receipt("ab", Delivery::Failed, "EXPIRED"),
    ];
    assert_eq!(centre.inbox.heard(), receipts);
}

#[tokio::test]
async fn a_message_that_was_buffered_is_delivered_and_no_receipt_is_taken_for_a_customer() {
    let mut centre = Centre::bound(|_| ()).await;
    for state in ["BUFFERD", "DELIVRD"] {
        let text = format!("id:7 stat:{state} err:000");
        assert_eq!(centre.delivers(json!({"esm_class": 8, "short_message": text})).await, 0);
    }
    assert_eq!(centre.inbox.heard(), [receipt("7", Delivery::Delivered, "DELIVRD")]);
}

#[tokio::test]
async fn a_message_with_a_malformed_option_is_taken() {
    let mut centre = Centre::bound(|_| ()).await;
    let body =
        b"\0\x01\x018613800138000\0\0\0\0\0\0\0\0\0\0\0\0\0\x02hi\x02\x04\0\x01\x07\0\x1e\0\x01a";
    let header = [16 + body.len() as u32, 5, 0, 9].map(u32::to_be_bytes).concat();
    let frame = [&header[..], body].concat();
    centre.says(json!({"raw": frame})).await;
    assert_eq!(centre.next("deliver_sm_resp").await["command_status"], 0);
    assert_eq!(centre.inbox.texts(), ["hi"]);
}

/// <https://github.com/jookies/jasmin/issues/1050> and <https://github.com/jookies/jasmin/issues/447>: receipts
/// without some fields, or with a state of their own, were routed as customers' messages.
#[tokio::test]
async fn receipts_that_jasmin_took_for_messages_are_never_answered() {
    let mut centre = Centre::bound(|it| it.receipt_ids = ReceiptIds::Decimal).await;
    let short = "id:1602718841 submit date:2204152009 done date:2204152009 stat:DELIVRD err:000";
    let failed = "id:16 sub:001 dlvrd:001 submit date:1608051046 done date:0000000000 stat:FAILED err:002 Text:";
    for (class, text) in [(4, short), (4, failed), (0, short)] {
        assert_eq!(centre.delivers(json!({"esm_class": class, "short_message": text})).await, 0);
    }
    let heard = centre.inbox.heard();
    let delivered = receipt("5f878c79", Delivery::Delivered, "DELIVRD");
    assert_eq!(heard[..2], [delivered, receipt("10", Delivery::Failed, "FAILED, error 002")]);
    assert!(matches!(&heard[2..], [Heard::Message(it)] if it.is_automatic && it.text == short));
}

#[tokio::test]
async fn a_check_asks_the_live_session_and_never_binds_again() {
    let mut centre = Centre::bound(|_| ()).await;
    centre.is_asked_nothing().await;
    let said = checked(&centre.adapter);
    let ping = centre.line().await;
    assert_eq!(ping["command"], "enquire_link");
    centre.answers(&ping, json!({})).await;
    assert_eq!(said.await.unwrap(), Ok("the account is logged in, and the service answers".into()));
}

#[tokio::test]
async fn nothing_is_acknowledged_before_its_commit() {
    let mut centre = Centre::bound(|_| ()).await;
    let inbox = centre.inbox.clone();
    let gate = inbox.gate.lock().await;
    centre.brings(part(1, "one ")).await;
    centre.is_asked_nothing().await;
    drop(gate);
    assert_eq!(centre.next("deliver_sm_resp").await["command_status"], 0);
    inbox.fails_once.store(true, SeqCst);
    assert_eq!(centre.delivers(part(2, "two")).await, 0x64);
    assert_eq!(centre.delivers(part(2, "two")).await, 0);
    assert_eq!(inbox.texts(), ["one two"]);
}

#[tokio::test]
async fn another_node_finishes_a_long_message() {
    let mut centre = Centre::bound(|_| ()).await;
    // The second node dies before its acknowledgement arrives, so the third gets the last part again.
    for (number, text) in [(1, "one "), (2, "two"), (2, "two")] {
        assert_eq!(centre.delivers(part(number, text)).await, 0);
        centre.serving.abort();
        centre.adapter = centre.settings.open(&secrets()).unwrap();
        centre.serves_again().await;
    }
    assert_eq!(centre.inbox.texts(), ["one two"]);
    assert!(centre.inbox.cursor().await.unwrap().unwrap().starts_with(r#"{"waiting":[]"#));
}

#[tokio::test]
async fn a_part_whose_rest_never_comes_is_handed_in() {
    let mut centre = Centre::bound(|it| it.parts_wait_seconds = 1).await;
    centre.delivers(part(2, "two")).await;
    centre.inbox.until(|it| it.texts() == ["[…]two"]).await;
}

#[tokio::test]
async fn the_fate_of_a_message_is_told_truthfully() {
    let mut centre = Centre::bound(|_| ()).await;
    let sent = send(&centre.adapter, "hi");
    centre.refuses(0x58).await;
    centre.refuses(0x64).await;
    centre.accepts("1").await;
    assert_eq!(sent.await.unwrap(), accepted(&["1"]));

    let sent = send(&centre.adapter, &"a".repeat(200));
    centre.accepts("4").await;
    centre.refuses(0x14).await;
    assert_eq!(centre.accepts("5").await["udh"][4], 2);
    assert_eq!(sent.await.unwrap(), accepted(&["4", "5"]));

    let why = "the service answered 0x0b (ESME_RINVDSTADR)";
    let sent = send(&centre.adapter, "hi");
    centre.refuses(0x0b).await;
    assert_eq!(sent.await.unwrap(), Sent::Refused(why.into()));

    let sent = send(&centre.adapter, &"a".repeat(200));
    centre.accepts("2").await;
    centre.refuses(0x0b).await;
    assert_eq!(
        sent.await.unwrap(),
        Sent::Unknown(format!("1 of 2 parts were accepted, then {why}"))
    );

    let sent = send(&centre.adapter, "hi");
    centre.next("submit_sm").await;
    centre.says(json!({"command": "hang_up"})).await;
    assert_eq!(sent.await.unwrap(), Sent::Unknown("the connection ended before the answer".into()));
    let later = Sent::Later("there is no connection to the service".into());
    assert_eq!(send(&centre.adapter, "hi").await.unwrap(), later);

    let sent = send(&centre.adapter, "after a moment");
    centre.serves_again().await;
    assert_eq!(centre.accepts("3").await["text"], "after a moment");
    assert_eq!(sent.await.unwrap(), accepted(&["3"]));
}

#[tokio::test]
async fn the_window_and_the_pace_are_kept() {
    let mut centre = Centre::bound(|it| (it.window, it.parts_per_second) = (2, 10)).await;
    let began = Instant::now();
    let sent = ["a", "b", "c"].map(|text| send(&centre.adapter, text));
    let (a, b) = (centre.next("submit_sm").await, centre.next("submit_sm").await);
    assert!(began.elapsed() >= Duration::from_millis(100));
    let [sent_a, sent_b, sent_c] = sent;
    assert!(matches!(sent_c.await.unwrap(), Sent::Later(why) if why.contains("window")));
    centre.is_asked_nothing().await;
    centre.answers(&b, json!({"message_id": b["text"]})).await;
    centre.answers(&b, json!({"message_id": "again"})).await;
    centre.answers(&a, json!({"message_id": a["text"]})).await;
    assert_eq!(
        [sent_a.await.unwrap(), sent_b.await.unwrap()],
        [accepted(&["a"]), accepted(&["b"])]
    );
}

#[tokio::test]
async fn nonsense_is_answered_and_a_farewell_ends_the_session() {
    let mut centre = Centre::bound(|_| ()).await;
    centre.says(json!({"raw": [0, 0, 0, 18, 0, 0, 0, 5, 0, 0, 0, 0, 0, 0, 0, 9, 255, 255]})).await;
    assert_eq!(centre.next("deliver_sm_resp").await["command_status"], 0x65);
    centre.says(json!({"command": "query_sm", "sequence_number": 10})).await;
    assert_eq!(centre.next("generic_nack").await["command_status"], 3);
    centre.says(json!({"command": "unbind", "sequence_number": 11})).await;
    assert_eq!(centre.next("unbind_resp").await["sequence_number"], 11);
    assert_eq!(centre.ended().await, "the service ended the session");

    centre.serves_again().await;
    centre.says(json!({"raw": b"HTTP/1.1 400"})).await;
    assert!(centre.ended().await.contains("another protocol"));
}

#[tokio::test]
async fn a_silent_centre_is_left() {
    let mut centre = Centre::start(&[], |it| it.keep_alive_seconds = 1).await;
    let bind = centre.next("bind_transceiver").await;
    centre.answers(&bind, json!({})).await;
    assert_eq!(centre.line().await["command"], "enquire_link");
    assert_eq!(centre.ended().await, "the service has been silent for 3 s");
}

#[tokio::test]
async fn a_refused_login_says_why() {
    let mut centre = Centre::start(&[], |_| ()).await;
    let bind = centre.next("bind_transceiver").await;
    centre.answers(&bind, json!({"command_status": 14})).await;
    let why = "the login is refused: the service answered 0x0e (ESME_RINVPASWD)";
    assert_eq!(centre.ended().await, why);
    // Between two sessions, a check sees at once when the provider has corrected the account.
    for (status, result) in [(14, Err(why.into())), (0, Ok("the service accepts the login".into()))]
    {
        let said = checked(&centre.adapter);
        let bind = centre.next("bind_transceiver").await;
        centre.answers(&bind, json!({"command_status": status})).await;
        assert_eq!(said.await.unwrap(), result);
    }
}

#[tokio::test]
async fn tls_needs_a_certificate_that_is_trusted() {
    let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    let pem = [made.signing_key.serialize_pem(), made.cert.pem()];
    let mut centre = Centre::start(&pem, |it| it.tls = true).await;
    assert!(centre.ended().await.starts_with("no TLS with 127.0.0.1"));
    centre.settings.trusted_certificates = made.cert.pem();
    centre.adapter = centre.settings.open(&secrets()).unwrap();
    centre.serves_again().await;
    let sent = send(&centre.adapter, "hi");
    centre.accepts("1").await;
    assert_eq!(sent.await.unwrap(), accepted(&["1"]));
}

#[test]
fn mistakes_are_named() {
    let wrong = Smpp { host: "smpp.example.com:2775".into(), window: 0, ..documented("SMPP") };
    let problems = [
        "host must be a name or an IP address, without a port",
        "secret must be the password, 1 to 64 ASCII characters",
        "window must be from 1 to 500",
    ];
    assert_eq!(wrong.problems(&Secrets::default()), problems);
    assert!(wrong.open(&secrets()).is_err());
}

fn part(number: u8, text: &str) -> Value {
    let bytes = [&[5, 0, 3, 9, 2, number], text.as_bytes()].concat();
    json!({"esm_class": 64, "data_coding": 0, "short_message": bytes})
}

fn merged(mut base: Value, more: Value) -> Value {
    base.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    base
}

struct Centre {
    process: Child,
    lines: Lines<BufReader<ChildStdout>>,
    settings: Smpp,
    adapter: Arc<dyn Adapter>,
    inbox: Arc<Memory>,
    serving: JoinHandle<String>,
}

impl Centre {
    async fn start(pem: &[String], change: impl FnOnce(&mut Smpp)) -> Self {
        let mut node = Command::new("node");
        node.arg(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/sms/centre.js")).args(pem);
        let mut process =
            node.stdin(Stdio::piped()).stdout(Stdio::piped()).kill_on_drop(true).spawn().unwrap();
        let mut lines = BufReader::new(process.stdout.take().unwrap()).lines();
        let port = soon(lines.next_line()).await.unwrap();
        let port =
            port.expect("npm --prefix crates/channels/tests/sms ci has run").parse().unwrap();
        let mut settings = Smpp { host: "127.0.0.1".into(), port, ..documented("SMPP") };
        change(&mut settings);
        let (adapter, inbox) = (settings.open(&secrets()).unwrap(), Arc::default());
        Self { process, lines, settings, serving: serve(&adapter, &inbox), adapter, inbox }
    }

    async fn bound(change: impl FnOnce(&mut Smpp)) -> Self {
        let mut centre = Self::start(&[], change).await;
        centre.binds().await;
        centre
    }

    async fn serves_again(&mut self) {
        self.serving = serve(&self.adapter, &self.inbox);
        self.binds().await;
    }

    async fn binds(&mut self) {
        let bind = self.next("bind_transceiver").await;
        let seen = json!([bind["system_id"], bind["password"], bind["interface_version"]]);
        assert_eq!(seen, json!(["tandem", SECRET, 0x34]));
        self.answers(&bind, json!({"system_id": "centre"})).await;
    }

    async fn ended(&mut self) -> String {
        soon(&mut self.serving).await.unwrap()
    }

    async fn line(&mut self) -> Value {
        serde_json::from_str(&soon(self.lines.next_line()).await.unwrap().unwrap()).unwrap()
    }

    async fn next(&mut self, command: &str) -> Value {
        loop {
            let pdu = self.line().await;
            if pdu["command"] != "enquire_link" {
                assert_eq!(pdu["command"], command);
                return pdu;
            }
        }
    }

    async fn says(&mut self, pdu: Value) {
        let input = self.process.stdin.as_mut().unwrap();
        input.write_all(format!("{pdu}\n").as_bytes()).await.unwrap();
    }

    async fn answers(&mut self, pdu: &Value, fields: Value) {
        let command = format!("{}_resp", pdu["command"].as_str().unwrap());
        let header = json!({"command": command, "sequence_number": pdu["sequence_number"]});
        self.says(merged(header, fields)).await;
    }

    async fn accepts(&mut self, id: &str) -> Value {
        let pdu = self.next("submit_sm").await;
        self.answers(&pdu, json!({"message_id": id})).await;
        pdu
    }

    async fn refuses(&mut self, status: u32) {
        let pdu = self.next("submit_sm").await;
        self.answers(&pdu, json!({"command_status": status})).await;
    }

    async fn brings(&mut self, fields: Value) {
        let pdu = json!({"command": "deliver_sm", "sequence_number": 5, "source_addr_ton": 1, "source_addr": "8613800138000"});
        self.says(merged(pdu, fields)).await;
    }

    /// The status of the answer.
    async fn delivers(&mut self, fields: Value) -> Value {
        let answer = format!("{}_resp", fields["command"].as_str().unwrap_or("deliver_sm"));
        self.brings(fields).await;
        self.next(&answer).await["command_status"].take()
    }

    /// Nothing comes before the answers to two questions, one after the other.
    async fn is_asked_nothing(&mut self) {
        for _ in 0..2 {
            self.says(json!({"command": "enquire_link", "sequence_number": 6})).await;
            self.next("enquire_link_resp").await;
        }
    }
}
