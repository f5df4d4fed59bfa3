//! The trunk with its customers, and the agents' phones: one thread that speaks SIP and RTP, and notes what they hear.
//!
//! A customer's audio carries the number of the call, and an agent's audio a fixed byte. So a conversation has begun when the
//! customer gets that byte and an agent gets that number.

use std::collections::{BTreeMap, HashMap};
use std::net::{SocketAddr, UdpSocket};
use std::sync::{Arc, Mutex, Weak};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use tandem_dialer::simulation::{Customer, Response as Reaction};
use tandem_sip::wire::{HeaderName, Message, Request, Response};

/// The address of the trunk and of all phones.
pub(crate) const SIP: &str = "127.0.0.1:5090";

const FRAME: Duration = Duration::from_millis(20);
const AGENT_BYTE: u8 = 0x21;
const CUSTOMER_BYTE: u8 = 0x12;

/// A person hangs up after waiting this long for an agent.
const HANG_UP_AFTER: Duration = Duration::from_secs(3);

/// How the far ends behave, and the customers who have been called since it was set.
#[derive(Debug, Default)]
pub(crate) struct Script {
    /// Each call draws one of them.
    pub(crate) customers: Vec<Customer>,
    /// How long an agent's phone takes to answer by itself.
    pub(crate) phone_delay: Duration,
    /// By the number of the call.
    pub(crate) calls: BTreeMap<u32, Call>,
}

/// What a customer has experienced.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Call {
    pub(crate) customer: Customer,
    pub(crate) invited: Instant,
    pub(crate) answered: Option<Instant>,
    pub(crate) ended: Option<Instant>,
    hears: Option<Instant>,
    is_heard: Option<Instant>,
}

impl Call {
    /// When audio flowed both ways.
    pub(crate) fn connected(&self) -> Option<Instant> {
        Some(self.hears?.max(self.is_heard?))
    }
}

struct Dialog {
    invite: Request,
    node: SocketAddr,
    audio: SocketAddr,
    /// None for an agent's phone.
    call: Option<u32>,
    /// When it answers, or hangs up if it has answered.
    due: Option<Instant>,
    is_answered: bool,
    packets: u32,
}

struct Phones {
    sip: UdpSocket,
    rtp: UdpSocket,
    dialogs: HashMap<String, Dialog>,
    /// The customers' calls by the node's audio port.
    listeners: HashMap<SocketAddr, u32>,
    calls: u32,
}

/// Runs until the script is dropped.
pub(crate) fn start() -> Arc<Mutex<Script>> {
    // The phones of the previous part have the address until their thread has ended.
    static THREAD: Mutex<Option<JoinHandle<()>>> = Mutex::new(None);
    let mut thread = THREAD.lock().unwrap();
    if let Some(previous) = thread.take() {
        previous.join().unwrap();
    }
    let [sip, rtp] = [SIP, "127.0.0.1:0"].map(|address| {
        let socket = UdpSocket::bind(address).unwrap();
        socket.set_nonblocking(true).unwrap();
        rustix::net::sockopt::set_socket_recv_buffer_size(&socket, 1 << 22).unwrap();
        socket
    });
    let phones = Phones { sip, rtp, dialogs: HashMap::new(), listeners: HashMap::new(), calls: 0 };
    let script = Arc::default();
    let shared = Arc::downgrade(&script);
    *thread = Some(std::thread::spawn(move || phones.run(&shared)));
    script
}

impl Phones {
    fn run(mut self, script: &Weak<Mutex<Script>>) {
        let (mut buffer, mut frame) = ([0; 4_096], Instant::now());
        while let Some(script) = script.upgrade() {
            std::thread::sleep(Duration::from_millis(2));
            let script = &mut *script.lock().unwrap();
            while let Ok((length, node)) = self.sip.recv_from(&mut buffer) {
                if let Some(request) = Message::parse(&buffer[..length]).unwrap().into_request() {
                    self.handle(script, request, node);
                }
            }
            while let Ok((length, port)) = self.rtp.recv_from(&mut buffer) {
                self.listen(script, buffer.get(12..length).unwrap_or_default(), port);
            }
            let now = Instant::now();
            let due = |dialog: &Dialog| dialog.due.is_some_and(|due| due <= now);
            let due: Vec<_> = self.dialogs.extract_if(|_, dialog| due(dialog)).collect();
            for (id, dialog) in due {
                let remaining = self.act(script, dialog);
                self.dialogs.extend(remaining.map(|dialog| (id, dialog)));
            }
            if frame <= now {
                frame = now.max(frame + FRAME);
                self.speak();
            }
        }
    }

    fn respond(&self, request: &Request, node: SocketAddr, status: u16) {
        let mut response = Response::to_request(request, status, Some("far"));
        if request.method().as_str() == "INVITE" && status == 200 {
            let port = self.rtp.local_addr().unwrap().port();
            let sdp = format!(
                "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio {port} RTP/AVP 0\r\n"
            );
            response = response
                .header(HeaderName::Contact, format!("<sip:far@{SIP}>"))
                .body("application/sdp", sdp.as_bytes());
        }
        self.sip.send_to(response.build().as_bytes(), node).unwrap();
    }

    fn handle(&mut self, script: &mut Script, request: Request, node: SocketAddr) {
        let (id, now) = (request.call_id().to_owned(), Instant::now());
        match (request.method().as_str(), self.dialogs.get(&id)) {
            ("ACK", _) => {}
            ("INVITE", Some(dialog)) => {
                self.respond(&request, node, if dialog.is_answered { 200 } else { 180 });
            }
            ("INVITE", None) => {
                self.respond(&request, node, 180);
                let audio = audio_address(request.body());
                let (mut call, mut delay) = (None, script.phone_delay);
                if !request.header_str(HeaderName::To).unwrap().contains("sip:agent") {
                    // In prime steps. Chance would give runs of refusals, which pause a campaign.
                    let place = self.calls as usize * 7_919 % script.customers.len();
                    let customer = script.customers[place];
                    self.calls += 1;
                    (call, delay) = (Some(self.calls), Duration::from_millis(customer.ring_ms));
                    let (answered, ended, hears, is_heard) = (None, None, None, None);
                    let new = Call { customer, invited: now, answered, ended, hears, is_heard };
                    script.calls.insert(self.calls, new);
                }
                let (invite, due) = (request, Some(now + delay));
                let dialog =
                    Dialog { invite, node, audio, call, due, is_answered: false, packets: 0 };
                self.dialogs.insert(id, dialog);
            }
            (method, dialog) => {
                self.respond(&request, node, 200);
                let is_ringing = dialog.is_some_and(|dialog| !dialog.is_answered);
                if (method == "BYE" || method == "CANCEL" && is_ringing)
                    && let Some(dialog) = self.dialogs.remove(&id)
                {
                    if is_ringing {
                        self.respond(&dialog.invite, node, 487);
                    }
                    self.forget(script, &dialog);
                }
            }
        }
    }

    /// Answers, refuses or hangs up. Gives the dialog back if it goes on.
    fn act(&mut self, script: &mut Script, mut dialog: Dialog) -> Option<Dialog> {
        let now = Instant::now();
        let call = dialog.call.and_then(|call| script.calls.get_mut(&call));
        match (call, dialog.is_answered) {
            (None, false) => dialog.due = None,
            (
                Some(Call { customer: Customer { response: Reaction::Fails(status), .. }, .. }),
                _,
            ) => {
                self.respond(&dialog.invite, dialog.node, *status);
                self.forget(script, &dialog);
                return None;
            }
            (Some(call), false) => {
                (call.answered, dialog.due) = (Some(now), Some(now + FRAME));
                self.listeners.extend(dialog.call.map(|call| (dialog.audio, call)));
            }
            (call, true) => {
                let hangs_up =
                    call.and_then(|call| match (call.connected(), call.customer.response) {
                        (Some(at), Reaction::Person { talk_ms, .. }) => {
                            Some(at + Duration::from_millis(talk_ms))
                        }
                        _ => Some(call.answered? + HANG_UP_AFTER),
                    });
                if let Some(at) = hangs_up.filter(|at| *at > now) {
                    dialog.due = Some(at.min(now + 5 * FRAME));
                    return Some(dialog);
                }
                self.sip.send_to(bye(&dialog.invite).as_bytes(), dialog.node).unwrap();
                self.forget(script, &dialog);
                return None;
            }
        }
        self.respond(&dialog.invite, dialog.node, 200);
        Some(Dialog { is_answered: true, ..dialog })
    }

    fn forget(&mut self, script: &mut Script, dialog: &Dialog) {
        self.listeners.remove(&dialog.audio);
        if let Some(call) = dialog.call.and_then(|call| script.calls.get_mut(&call)) {
            call.ended = Some(Instant::now());
        }
    }

    fn speak(&mut self) {
        for dialog in self.dialogs.values_mut().filter(|dialog| dialog.is_answered) {
            dialog.packets += 1;
            let mut packet = [dialog.call.map_or(AGENT_BYTE, |_| CUSTOMER_BYTE); 172];
            packet[..4].copy_from_slice(&(0x8000_0000 | dialog.packets & 0xffff).to_be_bytes());
            packet[4..8].copy_from_slice(&(dialog.packets * 160).to_be_bytes());
            packet[168..].copy_from_slice(&dialog.call.unwrap_or(0).to_be_bytes());
            self.rtp.send_to(&packet, dialog.audio).unwrap();
        }
    }

    fn listen(&self, script: &mut Script, audio: &[u8], port: SocketAddr) {
        let Some((samples, number)) = audio.split_last_chunk::<4>() else { return };
        let (number, is_customer) = match self.listeners.get(&port) {
            Some(number) if samples == [AGENT_BYTE; 156] => (*number, true),
            None if samples == [CUSTOMER_BYTE; 156] => (u32::from_be_bytes(*number), false),
            Some(_) | None => return,
        };
        if let Some(call) = script.calls.get_mut(&number) {
            let first = if is_customer { &mut call.hears } else { &mut call.is_heard };
            first.get_or_insert_with(Instant::now);
        }
    }
}

fn audio_address(sdp: &[u8]) -> SocketAddr {
    let sdp = std::str::from_utf8(sdp).unwrap();
    let after = |key| sdp.split_once(key).unwrap().1.split_whitespace().next().unwrap();
    format!("{}:{}", after("c=IN IP4 "), after("m=audio ")).parse().unwrap()
}

fn bye(invite: &Request) -> String {
    let [from, to, contact] = [HeaderName::From, HeaderName::To, HeaderName::Contact]
        .map(|name| invite.header_str(name).unwrap());
    let (target, id) = (contact.split(['<', '>']).nth(1).unwrap(), invite.call_id());
    format!(
        "BYE {target} SIP/2.0\r\nVia: SIP/2.0/UDP {SIP};branch=z9hG4bK{}\r\nFrom: {to};tag=far\r\nTo: {from}\r\n\
         Call-ID: {id}\r\nCSeq: 1 BYE\r\nMax-Forwards: 70\r\nContent-Length: 0\r\n\r\n",
        rand::random::<u64>()
    )
}
