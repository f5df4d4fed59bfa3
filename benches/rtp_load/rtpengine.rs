//! rtpengine in user space, as the measure of a relayed packet. It is controlled by its "ng" protocol.

use std::net::UdpSocket;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use crate::Relay;

const CONTROL: &str = "127.0.0.1:2225";

pub(crate) struct Rtpengine {
    child: Child,
    control: UdpSocket,
}

impl Rtpengine {
    /// With one packet thread, as our engine has here.
    pub(crate) fn start() -> Self {
        let child = Command::new("rtpengine")
            .args([
                "--config-file=none",
                "--table=-1",
                "--foreground",
                "--log-stderr",
                "--log-level=3",
            ])
            .args([
                "--num-threads=1",
                "--interface=127.0.0.1",
                "--port-min=20000",
                "--port-max=29999",
            ])
            .arg(format!("--listen-ng={CONTROL}"))
            .stderr(Stdio::null())
            .spawn()
            .expect("rtpengine is installed by make bench");
        let control = UdpSocket::bind("127.0.0.1:0").unwrap();
        control.set_read_timeout(Some(Duration::from_millis(500))).unwrap();
        Self { child, control }
    }

    /// Passes a phone's description through, and gives the port at which the other phone reaches it.
    fn describe(&self, command: &str, call: usize, port: u16) -> u16 {
        let sdp = format!(
            "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio {port} RTP/AVP 8\r\n"
        );
        let (id, cookie) = (call.to_string(), format!("{command}{call} "));
        let mut words =
            vec!["command", command, "call-id", &id, "from-tag", "a", "ICE", "remove", "sdp", &sdp];
        if command == "answer" {
            words.extend(["to-tag", "b"]);
        }
        let encoded = String::from_iter(words.iter().map(|word| format!("{}:{word}", word.len())));
        let ask = |_| {
            self.control.send_to(format!("{cookie}d{encoded}e").as_bytes(), CONTROL).unwrap();
            let mut buffer = [0; 2_048];
            let length = self.control.recv(&mut buffer).ok()?;
            let reply = std::str::from_utf8(&buffer[..length]).ok()?.strip_prefix(&cookie)?;
            reply.split_once("m=audio ")?.1.split(' ').next()?.parse().ok()
        };
        (0..60).find_map(ask).expect("rtpengine gives no port")
    }
}

impl Relay for Rtpengine {
    fn process(&self) -> u32 {
        self.child.id()
    }

    fn connect(&mut self, call: usize, [caller, callee]: [u16; 2]) -> [u16; 2] {
        let of_callee = self.describe("offer", call, caller);
        [self.describe("answer", call, callee), of_callee]
    }
}

impl Drop for Rtpengine {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
