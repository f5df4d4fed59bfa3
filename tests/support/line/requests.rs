//! Requests in a dialog by their method, for flows in which the test decides each response.

use std::time::{Duration, Instant};

use super::{Line, Message};

impl Line {
    /// Waits for a new call, and ignores what is left of the previous one.
    pub fn is_called_within(&mut self, time: Duration) -> Message {
        let (deadline, mut buffer) = (Instant::now() + time, [0; 65_536]);
        while Instant::now() < deadline {
            let Ok((length, _)) = self.socket.recv_from(&mut buffer) else { continue };
            let message = Message::read(&buffer[..length]);
            if message.0.starts_with("INVITE ") && message.header("Call-ID") != self.call_id {
                return self.takes(message);
            }
        }
        panic!("no call came within {time:?}");
    }

    /// Sends an UPDATE with this offer, and waits for the response with this status.
    pub fn updates(&mut self, sdp: &str, status: u16) -> Message {
        self.request("UPDATE", sdp);
        self.is_told(status)
    }

    /// Waits for a request with this method and a CSeq above `after`.
    pub fn is_asked(&mut self, method: &str, after: u32) -> Message {
        self.waits_for(method, |message| {
            message.is_request() && message.method() == method && message.cseq() > after
        })
    }

    /// Responds to a request, without a body.
    pub fn replies(&self, request: &Message, status: u16, headers: &str) {
        self.respond(request, status, headers, "");
    }

    /// Answers the INVITE from here on as another fork, with a tag of its own.
    pub fn forks(&mut self) {
        self.us.push_str("-fork");
    }
}
