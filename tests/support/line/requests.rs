//! Requests in a dialog by their method, for flows in which the test decides each response.

use std::time::{Duration, Instant};

use super::{Line, Message};

impl Line {
    /// Calls as a phone does: it is challenged, and sends the INVITE again with its password.
    pub fn calls_as(&mut self, (user, password): (&str, &str), number: &str, sdp: &str) {
        use tandem_sip::{auth, wire};
        self.calls(user, number, sdp);
        let challenge = self.repeats_until(&[401], Duration::from_secs(30));
        self.acks_refusal();
        let challenge =
            wire::Message::parse(challenge.0.as_bytes()).unwrap().into_response().unwrap();
        let credentials = auth::Credentials { username: user.into(), password: password.into() };
        let uri = wire::Uri::parse(self.target.as_bytes()).unwrap();
        let answer =
            auth::respond(&challenge, &credentials, &wire::Method::Invite, &uri, "1").unwrap();
        self.referring = format!("Authorization: {}\r\n", answer[0].1);
        self.tries_again(number, sdp);
        self.referring.clear();
        // Over UDP, an INVITE is repeated until it is answered (RFC 3261 §17.1.1.2).
        // One more copy makes the node repeat its response for the test.
        self.repeats_until(&Vec::from_iter(100..700), Duration::from_secs(30));
        self.socket.send_to(self.last.as_bytes(), self.node).unwrap();
    }

    /// The request that was sent last.
    pub fn last_request(&self) -> &str {
        &self.last
    }

    /// Calls with further headers, each of which ends with CR LF.
    pub fn calls_with(&mut self, (from, number): (&str, &str), headers: &str, sdp: &str) {
        headers.clone_into(&mut self.referring);
        self.calls(from, number, sdp);
        self.referring.clear();
    }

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

    /// Sends a BYE with this Reason (RFC 3326), and waits for its 200.
    pub fn hangs_up_because(&mut self, reason: &str) {
        self.referring = format!("Reason: {reason}\r\n");
        self.hangs_up();
        self.referring.clear();
    }

    /// Answers the INVITE with a 302 whose only Contact is this number at the node, and waits for the ACK.
    pub fn redirects(&mut self, number: &str) {
        let contact = format!("Contact: <sip:{number}@{}>\r\nContent-Length", self.node);
        self.answered = self.invited.answer(302).replace("Content-Length", &contact);
        self.socket.send_to(self.answered.as_bytes(), self.node).unwrap();
        self.is_acked();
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
