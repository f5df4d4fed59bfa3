//! The far end of a fax call: an analogue fax machine, and rtpengine as the T.38 gateway in front of it.
//!
//! The machine is libspandsp's audio modem with RTP written here, so the far end has none of the node's SIP or T.38 code.

use std::net::{SocketAddr, UdpSocket};
use std::process::{Child, Command, Stdio};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use tandem_media::codec::g711::{ulaw_decode, ulaw_encode};
use tandem_modem::Modem;
use tandem_modem_api::{Event, FromModem, Mode, Page, ToModem};

use crate::support::line::Message;
use crate::support::person::A_MINUTE;
use crate::support::wait_until;

pub(super) struct Machine {
    pub(super) socket: UdpSocket,
    pages: Vec<Page>,
    /// It falls silent after so many pages, before it would confirm the last of them.
    pub(super) stops_after: usize,
}

pub(crate) struct Gateway {
    process: Child,
    control: String,
}

impl Machine {
    /// Without pages, it receives.
    pub(super) fn with(pages: &[Page]) -> Self {
        Self {
            socket: UdpSocket::bind("127.0.0.1:0").unwrap(),
            pages: pages.to_vec(),
            stops_after: usize::MAX,
        }
    }

    pub(super) fn sdp(&self, version: u32) -> String {
        let port = self.socket.local_addr().unwrap().port();
        format!(
            "v=0\r\no=fax 1 {version} IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n\
             m=audio {port} RTP/AVP 0\r\na=rtcp:{port}\r\n"
        )
    }

    /// Talks to the audio address of this SDP. The thread returns the pages that it has received.
    pub(super) fn starts(self, sdp: &str) -> JoinHandle<Vec<Page>> {
        let to = Message::read(format!("\r\n\r\n{sdp}").as_bytes()).audio();
        thread::spawn(move || self.run(to))
    }

    fn run(self, to: SocketAddr) -> Vec<Page> {
        let mut modem = Modem::new().unwrap();
        let start = ToModem::Start { station_id: "FAR END".into(), mode: Mode::G711 };
        for message in self.pages.into_iter().map(ToModem::Page).chain([start]) {
            modem.handle_message(message).unwrap();
        }
        self.socket.set_nonblocking(true).unwrap();
        let (began, mut received, mut done, mut buffer) =
            (Instant::now(), Vec::new(), 0, [0; 1_500]);
        for tick in 0_u32..30_000 {
            thread::sleep((Duration::from_millis(20) * tick).saturating_sub(began.elapsed()));
            while let Ok(length) = self.socket.recv(&mut buffer) {
                if let &[0x80, 0 | 0x80, a, b, c, d, e, f, _, _, _, _, ref codes @ ..] =
                    &buffer[..length]
                {
                    let (sequence, timestamp) =
                        (u16::from_be_bytes([a, b]), u32::from_be_bytes([c, d, e, f]));
                    let pcm = codes.iter().copied().map(ulaw_decode).collect();
                    modem.handle_message(ToModem::Audio { sequence, timestamp, pcm }).unwrap();
                }
            }
            modem.handle_message(ToModem::Committed).unwrap();
            modem.handle_tick().unwrap();
            while let Some(output) = modem.poll_output() {
                match output {
                    FromModem::Audio(pcm) => drop(self.socket.send_to(&rtp(tick, &pcm), to)),
                    FromModem::Event(Event::Received { page, .. }) => received.push(page),
                    FromModem::Event(Event::Confirmed) => done += 1,
                    FromModem::Event(Event::Ended(outcome)) => {
                        assert_eq!(outcome.failure, None, "at the far end");
                        return received;
                    }
                    FromModem::Udptl(_) => unreachable!("it was not told to use T.38"),
                }
            }
            if done + received.len() == self.stops_after {
                return received;
            }
        }
        panic!("the fax has not ended in ten minutes");
    }
}

pub(super) fn rtp(tick: u32, pcm: &[i16]) -> Vec<u8> {
    let header =
        [&[0x80, 0][..], &(tick as u16).to_be_bytes(), &(tick * 160).to_be_bytes(), b"FAX!"];
    header.concat().into_iter().chain(pcm.iter().copied().map(ulaw_encode)).collect()
}

impl Gateway {
    pub(crate) fn start(ip: &str) -> Self {
        let control = format!("{ip}:2223");
        let process = Command::new("rtpengine")
            .args([
                "--config-file=none",
                "--table=-1",
                "--foreground",
                "--log-stderr",
                "--num-threads=2",
            ])
            .args([format!("--interface={ip}"), format!("--listen-ng={control}")])
            .stderr(Stdio::null())
            .spawn()
            .unwrap();
        let gateway = Self { process, control };
        wait_until("rtpengine answers", A_MINUTE, || gateway.asks("d7:command4:pinge").is_ok());
        gateway
    }

    /// Turns an offer of T.38 into one of audio, or the other way round.
    pub(super) fn offer(&self, call: &str, sdp: &str) -> String {
        let flag = if sdp.contains("m=image") { "6:decode" } else { "5:force" };
        self.translates(&format!("7:command5:offer4:T.38l{flag}e"), call, sdp)
    }

    /// Turns an offer of RTP into one of SRTP.
    pub(super) fn encrypts(&self, call: &str, sdp: &str) -> String {
        self.translates("7:command5:offer18:transport-protocol8:RTP/SAVP4:DTLS3:off", call, sdp)
    }

    pub(super) fn answer(&self, call: &str, sdp: &str) -> String {
        self.translates("7:command6:answer6:to-tag1:b", call, sdp)
    }

    fn translates(&self, command: &str, call: &str, sdp: &str) -> String {
        let [call, sdp] = [call, sdp].map(|text| format!("{}:{text}", text.len()));
        let rest = "8:from-tag1:a3:ICE6:remove7:replacel18:session-connectione";
        let reply = self.asks(&format!("d{command}7:call-id{call}3:sdp{sdp}{rest}e")).unwrap();
        let (length, sdp) = reply.split_once("3:sdp").expect(&reply).1.split_once(':').unwrap();
        sdp[..length.parse().unwrap()].to_owned()
    }

    /// A request of the ng protocol: a cookie and a bencoded dictionary.
    fn asks(&self, request: &str) -> std::io::Result<String> {
        let (socket, mut reply) = (UdpSocket::bind("127.0.0.1:0")?, [0; 4_096]);
        socket.connect(&self.control)?;
        socket.set_read_timeout(Some(A_MINUTE))?;
        socket.send(format!("{} {request}", rand::random::<u64>()).as_bytes())?;
        let length = socket.recv(&mut reply)?;
        Ok(String::from_utf8_lossy(&reply[..length]).into_owned())
    }
}

impl Drop for Gateway {
    fn drop(&mut self) {
        drop(self.process.kill().and_then(|()| self.process.wait()));
    }
}
