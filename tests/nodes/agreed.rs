//! What was agreed on is heard: keys in whatever form they come, under any number, and a call that its
//! phone takes back without saying how.

use std::net::{SocketAddr, UdpSocket};
use std::time::{Duration, Instant};

use tandem_media::codec::g711::ulaw_decode;
use tandem_media::dtmf::{Digit, DtmfDetector};
use tandem_media::telephone_event::Event;

use crate::support::inside::Inside;
use crate::support::line::{Line, PATIENCE};
use crate::support::wait_until;

/// The audio of a phone, byte by byte.
struct Audio {
    socket: UdpSocket,
    to: SocketAddr,
    sequence: u16,
}

impl Audio {
    fn at(ip: &str) -> Self {
        let socket = UdpSocket::bind((ip, 0)).unwrap();
        socket.set_read_timeout(Some(Duration::from_millis(20))).unwrap();
        let to = socket.local_addr().unwrap();
        Self { socket, to, sequence: 0 }
    }

    /// A description of it, with these formats and the lines that explain them.
    fn sdp(&self, formats: &str, lines: &str) -> String {
        let here = self.socket.local_addr().unwrap();
        let (ip, port) = (here.ip(), here.port());
        format!(
            "v=0\r\no=- 1 1 IN IP4 {ip}\r\ns=-\r\nc=IN IP4 {ip}\r\nt=0 0\r\n\
             m=audio {port} RTP/AVP {formats}\r\n{lines}"
        )
    }

    fn sends(&mut self, payload_type: u8, timestamp: u32, payload: &[u8]) {
        self.sequence += 1;
        let mut packet = vec![0x80, payload_type];
        packet.extend(self.sequence.to_be_bytes());
        packet.extend(timestamp.to_be_bytes());
        packet.extend(7_u32.to_be_bytes());
        packet.extend(payload);
        self.socket.send_to(&packet, self.to).unwrap();
    }

    /// Presses a key for 60 ms, told by events that all have the timestamp 0.
    fn presses(&mut self, payload_type: u8, key: char) {
        let code = Digit::from_char(key).unwrap().event_code();
        for (duration, end) in [(160, false), (320, false), (480, true), (480, true), (480, true)] {
            self.sends(payload_type, 0, &Event { code, end, duration }.write());
            std::thread::sleep(Duration::from_millis(10));
        }
    }

    /// The packets that come until `is_enough`: payload type and payload; now and then nothing.
    fn hears(&self, mut is_enough: impl FnMut(u8, &[u8]) -> bool) {
        let (begun, mut buffer) = (Instant::now(), [0; 2_048]);
        loop {
            assert!(begun.elapsed() < PATIENCE, "it does not come");
            let length = self.socket.recv(&mut buffer).unwrap_or(12);
            if is_enough(buffer[1] & 0x7F, &buffer[12..length]) {
                return;
            }
        }
    }
}

const EVENTS: &str = "a=rtpmap:0 PCMU/8000\r\na=rtpmap:96 telephone-event/8000\r\n";

/// A caller and a phone outside, which talk.
fn talk(node: &Inside, ip: &str, called_says: (&str, &str)) -> (Line, Audio, Line, Audio) {
    let (mut caller, mut called) = (node.phone(), node.phone_at(5070));
    let (mut voice, mut other) = (Audio::at(ip), Audio::at(ip));
    caller.calls("alice", "bob", &voice.sdp("0 96", EVENTS));
    other.to = called.is_invited().audio();
    called.answers(200, "", &other.sdp(called_says.0, called_says.1));
    voice.to = caller.is_told(200).audio();
    caller.acks("");
    called.is_acked();
    other.sends(0, 0, &[0xFF; 160]);
    is_heard(&mut voice, &other);
    (caller, voice, called, other)
}

/// Says something until the other one hears it.
fn is_heard(voice: &mut Audio, other: &Audio) {
    other.hears(|_, payload| {
        voice.sends(0, 0, &[0x11; 160]);
        payload == [0x11; 160]
    });
}

fn target(ip: &str) -> Inside {
    let entries = format!("[[number]]\nnumber = \"bob\"\ntarget = \"sip:bob@{ip}:5070\"\n");
    Inside::start(ip, &entries, &[])
}

#[test]
fn a_menu_takes_each_key_once_however_a_phone_tells_it() {
    let flow = "start = \"pick_up\"\n[steps.pick_up]\ndo = \"answer\"\nnext = \"code\"\n\
                [steps.code]\ndo = \"collect\"\nprompts = { file = \"silence_100ms.wav\" }\n\
                digits_max = 9\nfirst_digit_ms = 30000\nbetween_digits_ms = 30000\n\
                variable = \"code\"\nnext = \"last\"\n\
                on_failure = \"last\"\n[steps.last]\ndo = \"enqueue\"\nqueue = \"all\"\n";
    let entries = "[[number]]\nnumber = \"code\"\nflow = \"code\"\n[[queue]]\nid = \"all\"\n";
    let node = Inside::start("127.0.85.3", entries, &[("code", flow)]);
    let (mut caller, mut voice) = (node.phone(), Audio::at("127.0.85.3"));
    caller.calls("alice", "code", &voice.sdp("0 96", EVENTS));
    voice.to = caller.is_told(200).audio();
    caller.acks("");
    voice.sends(0, 0, &[0xFF; 160]);
    for key in "4711".chars() {
        voice.presses(96, key);
        caller.presses(key);
    }
    for key in "11347".chars() {
        voice.presses(96, key);
    }
    wait_until("the code is known", PATIENCE, || {
        let code = node.looks_at(|center| {
            let call = center.calls().next()?;
            call.variables.get("code").map(str::to_owned)
        });
        code.is_some_and(|code| {
            assert_eq!(code, "471111347");
            true
        })
    });
}

#[test]
fn keys_reach_the_other_phone_in_the_form_that_it_takes() {
    // Told by events and by INFO, taken as events under another number.
    let node = target("127.0.85.4");
    let lines = "a=rtpmap:0 PCMU/8000\r\na=rtpmap:120 telephone-event/8000\r\n";
    let (mut caller, mut voice, _called, other) = talk(&node, "127.0.85.4", ("0 120", lines));
    for key in "4771".chars() {
        caller.presses(key);
        voice.presses(96, key);
    }
    let (mut keys, mut ended) = (String::new(), true);
    other.hears(|payload_type, payload| {
        if let Some(event) = Event::read(payload).filter(|_| payload_type == 120)
            && std::mem::replace(&mut ended, event.end)
            && !event.end
        {
            keys.extend(event.key());
        }
        keys == "4771" && ended
    });
    // The other one is not told that events are understood: it hears tones.
    let node = target("127.0.85.5");
    let lines = "a=rtpmap:0 PCMU/8000\r\n";
    let (mut caller, mut voice, _called, other) = talk(&node, "127.0.85.5", ("0", lines));
    let (mut detector, mut keys) = (DtmfDetector::new(), String::new());
    let mut hears = |so_far: &str| {
        other.hears(|_, payload| {
            let pcm: Vec<i16> = payload.iter().map(|byte| ulaw_decode(*byte)).collect();
            detector.handle_pcm(&pcm);
            keys.extend(std::iter::from_fn(|| detector.poll_digit()).map(Digit::as_char));
            keys == so_far
        });
    };
    caller.presses('5');
    hears("5");
    voice.presses(96, '8');
    hears("58");
}

#[test]
fn a_trunk_that_takes_keys_in_info_only_is_told_each_once_in_both_directions_of_calling() {
    let ip = "127.0.85.7";
    let entries = format!(
        "[[number]]\nnumber = 'bob'\nflow = 'out'\n[[trunk]]\nname = 'old'\naddress = 'sip:{ip}:5070'\n\
         sources = ['{ip}']\ndtmf = 'info'\n"
    );
    let out = "start = 'out'\n[steps.out]\ndo = 'transfer'\nnumber = '4711'\n";
    let node = Inside::start(ip, &entries, &[("out", out)]);
    let (mut caller, mut voice, mut called, mut other) = talk(&node, ip, ("0 96", EVENTS));
    for key in "477#".chars() {
        voice.presses(96, key);
    }
    assert_eq!([(); 4].map(|()| called.is_told_a_key()), ['4', '7', '7', '#']);
    other.presses(96, '*');
    assert_eq!(caller.is_told_a_key(), '*');
    other.hears(|payload_type, payload| {
        assert_ne!(payload_type, 96, "not as an event besides");
        voice.sends(0, 0, &[0x22; 160]);
        payload == [0x22; 160]
    });
}

#[test]
fn a_re_invite_without_a_description_takes_a_held_call_back() {
    let node = target("127.0.85.6");
    let lines = "a=rtpmap:0 PCMU/8000\r\n";
    let (mut caller, mut voice, _called, other) = talk(&node, "127.0.85.6", ("0", lines));
    let held = |is: bool| {
        wait_until(&format!("held: {is}"), PATIENCE, || {
            node.looks_at(|center| {
                let call = center.calls().next().unwrap();
                call.legs.values().any(|leg| leg.held) == is
            })
        });
    };
    caller.reinvites(&(voice.sdp("0", lines) + "a=sendonly\r\n"));
    caller.is_told(200);
    caller.acks("");
    held(true);
    caller.reinvites("");
    let offer = caller.is_told(200);
    assert!(offer.says("a=sendrecv"), "RFC 3261 §14.1: {offer:?}");
    caller.acks(&voice.sdp("0", lines));
    held(false);
    // Both hear each other again.
    is_heard(&mut voice, &other);
}
