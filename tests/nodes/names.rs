//! Names are looked up beside the call: the servers of a domain are tried in their order, and nobody waits
//! for a server that is silent but who needs what only it knows.

use std::net::{Ipv4Addr, SocketAddr, TcpListener, UdpSocket};
use std::str::FromStr as _;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use hickory_resolver::proto::op::{Message, OpCode, ResponseCode};
use hickory_resolver::proto::rr::rdata::{A, NAPTR, SRV};
use hickory_resolver::proto::rr::{Name, RData, Record};

use crate::support::inside::Inside;
use crate::support::line::Line;
use crate::support::person::A_MINUTE;
use crate::support::wait_until;

const OUT: &str = "start = \"out\"\n[steps.out]\ndo = \"transfer\"\nnumber = \"94711\"\n";

/// A flow that asks a web service first.
fn asking(address: SocketAddr) -> String {
    format!(
        "start = \"ask\"\n[steps.ask]\ndo = \"http\"\nurl = \"http://{address}/\"\n\
         timeout_ms = 20000\nnext = \"bye\"\nfailed = \"bye\"\n[steps.bye]\ndo = \"hangup\"\n"
    )
}

#[test]
fn the_servers_of_a_domain_are_tried_in_their_order_and_one_that_failed_last_3263_4_3() {
    let ip = "127.0.84.11";
    let dns = NameServer::start(
        "127.0.84.10",
        &[
            ("provider.test.", naptr("SIP+D2T", "_sip._tcp.provider.test.", 20)),
            ("provider.test.", naptr("SIP+D2U", "_sip._udp.elsewhere.test.", 10)),
            ("_sip._udp.elsewhere.test.", srv(2, 5092, "two.provider.test.")),
            ("_sip._udp.elsewhere.test.", srv(1, 5091, "one.provider.test.")),
            ("one.provider.test.", RData::A(A(ip.parse().unwrap()))),
            ("two.provider.test.", RData::A(A(ip.parse().unwrap()))),
        ],
    );
    let node = node_at(ip, &dns, "sip:provider.test", "");
    let (mut caller, mut one, mut two) = (node.phone(), node.phone_at(5091), node.phone_at(5092));
    let offer = caller.sdp("sendrecv");
    caller.calls("alice", "out", &offer);
    assert_eq!(one.is_invited().target(), "sip:94711@provider.test");
    // It says nothing, and its place is taken.
    assert_eq!(two.is_invited().target(), "sip:94711@provider.test");
    is_busy(&mut two);
    caller.is_told(486);
    caller.acks_refusal();
    one.answers(100, "", "");
    one.is_cancelled();
    one.is_acked();
    let offer = caller.sdp("sendrecv");
    caller.calls("alice", "out", &offer);
    two.is_invited();
    is_busy(&mut two);
    caller.is_told(486);
    assert!(one.unasked().is_empty());
}

#[test]
fn an_answer_is_used_for_as_long_as_nobody_gives_another_and_a_line_in_the_hosts_file_at_once() {
    let ip = "127.0.84.21";
    let dns =
        NameServer::start("127.0.84.20", &[("gateway.test.", RData::A(A(ip.parse().unwrap())))]);
    let local = format!(
        "[[number]]\nnumber = \"local\"\ntarget = \"sip:x@localhost:{}\"\n",
        free_port("127.0.0.1")
    );
    let node = node_at(ip, &dns, "sip:gateway.test:5091", &local);
    let mut trunk = node.phone_at(5091);
    calls_out(&mut node.phone(), &mut trunk);
    dns.is_silent.store(true, Ordering::Relaxed);
    let asked = dns.asked.load(Ordering::Relaxed);
    // Its time to live is a second, and is taken for five.
    wait_until("it is asked again", A_MINUTE, || dns.asked.load(Ordering::Relaxed) > asked);
    let began = Instant::now();
    calls_out(&mut node.phone(), &mut trunk);
    assert!(began.elapsed() < Duration::from_secs(1), "{:?}", began.elapsed());
    let port = local.rsplit(':').next().unwrap().trim_end_matches("\"\n").parse().unwrap();
    let mut at_home = Line::at(SocketAddr::from((Ipv4Addr::LOCALHOST, port)), node.sip());
    let mut caller = node.phone();
    let offer = caller.sdp("sendrecv");
    caller.calls("alice", "local", &offer);
    at_home.is_invited();
    is_busy(&mut at_home);
    caller.is_told(486);
}

#[test]
fn a_trunk_whose_name_nobody_knows_is_followed_by_the_next() {
    let ip = "127.0.84.31";
    let dns = NameServer::start("127.0.84.30", &[]);
    let spare = format!(
        "[[trunk]]\nname = \"spare\"\naddress = \"sip:{ip}:5092\"\nprefix = \"9\"\npriority = 20\n"
    );
    let node = node_at(ip, &dns, "sip:nowhere.test", &spare);
    let (mut caller, mut trunk) = (node.phone(), node.phone_at(5092));
    calls_out(&mut caller, &mut trunk);
    dns.is_silent.store(true, Ordering::Relaxed);
    calls_out(&mut caller, &mut trunk);
}

#[test]
fn new_callers_wait_no_longer_while_dns_a_web_service_and_a_trunk_hang() {
    let ip = "127.0.84.41";
    let dns = NameServer::start("127.0.84.40", &[]);
    dns.is_silent.store(true, Ordering::Relaxed);
    // It takes connections and says nothing.
    let web = TcpListener::bind((ip, 0)).unwrap();
    let silent = UdpSocket::bind((ip, 5099)).unwrap();
    let more = format!(
        "[[number]]\nnumber = \"echo\"\necho = true\n[[number]]\nnumber = \"ask\"\nflow = \"ask\"\n\
         [[number]]\nnumber = \"hung\"\noutside = \"7\"\n\
         [[trunk]]\nname = \"hung\"\naddress = \"sip:{ip}:5099\"\nprefix = \"7\"\n"
    );
    let asking = asking(web.local_addr().unwrap());
    let node = node_with(ip, &dns, "sip:nowhere.test", &more, &[("ask", &asking)]);
    let before = slowest(&node);
    let mut waiting = Vec::new();
    for round in 0..60 {
        let mut caller = node.phone();
        let offer = caller.sdp("sendrecv");
        caller.calls("alice", ["out", "ask", "hung"][round % 3], &offer);
        waiting.push(caller);
    }
    let while_hanging = slowest(&node);
    drop((waiting, silent));
    println!("the slowest of 30 answers: {before:?}, and {while_hanging:?} while all of them hang");
    // The shortest of these waits, the one for DNS, takes two seconds.
    assert!(while_hanging < before + Duration::from_millis(500), "{before:?} {while_hanging:?}");
}

/// The slowest answer but one of 30, in the best of three rounds: what the machine does besides is in one of
/// them, what holds up callers in all.
fn slowest(node: &Inside) -> Duration {
    (0..3).map(|_| worst(answer_times(node, 30))).min().unwrap()
}

/// How long each of some callers waits for an answer.
fn answer_times(node: &Inside, callers: usize) -> Vec<Duration> {
    let answer = |_| {
        let mut caller = node.phone();
        let offer = caller.sdp("sendrecv");
        let began = Instant::now();
        caller.calls("bob", "echo", &offer);
        caller.is_told(200);
        let took = began.elapsed();
        caller.acks("");
        caller.hangs_up();
        took
    };
    (0..callers).map(answer).collect()
}

/// The slowest but one: the first call of all opens what later ones find open.
fn worst(mut times: Vec<Duration>) -> Duration {
    times.sort_unstable();
    times[times.len() - 2]
}

fn calls_out(caller: &mut Line, trunk: &mut Line) {
    let offer = caller.sdp("sendrecv");
    caller.calls("alice", "out", &offer);
    trunk.is_invited();
    is_busy(trunk);
    caller.is_told(486);
    caller.acks_refusal();
}

fn is_busy(called: &mut Line) {
    called.answers(486, "", "");
    called.is_acked();
}

fn node_at(ip: &str, dns: &NameServer, trunk: &str, more: &str) -> Inside {
    node_with(ip, dns, trunk, more, &[])
}

/// A node that asks this server, with a trunk to what begins with 9.
fn node_with(
    ip: &str,
    dns: &NameServer,
    trunk: &str,
    more: &str,
    flows: &[(&str, &str)],
) -> Inside {
    // A debug build would take a burst of calls for overload, and refuse the next ones.
    let entries = format!(
        "[limits]\ntask_delay_ms_max = 10000\n\
         [[number]]\nnumber = \"out\"\nflow = \"out\"\n[[trunk]]\nname = \"main\"\n\
         address = \"{trunk}\"\nprefix = \"9\"\npriority = 1\nresponse_seconds = 1\n{more}"
    );
    let flows = [&[("out", OUT)], flows].concat();
    let sip = format!("name_servers = [\"{}\"]", dns.address);
    Inside::start_with(ip, &sip, &entries, &flows)
}

fn free_port(ip: &str) -> u16 {
    UdpSocket::bind((ip, 0)).unwrap().local_addr().unwrap().port()
}

pub(crate) fn srv(priority: u16, port: u16, host: &str) -> RData {
    RData::SRV(SRV::new(priority, 10, port, Name::from_str(host).unwrap()))
}

fn naptr(service: &str, name: &str, order: u16) -> RData {
    let text = |text: &str| text.as_bytes().into();
    let name = Name::from_str(name).unwrap();
    RData::NAPTR(NAPTR::new(order, 0, text("s"), text(service), text(""), name))
}

/// A server that knows some records, for a second each.
pub(crate) struct NameServer {
    pub(crate) address: SocketAddr,
    is_silent: Arc<AtomicBool>,
    asked: Arc<AtomicUsize>,
    ends: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl NameServer {
    pub(crate) fn start(ip: &str, records: &[(&str, RData)]) -> Self {
        let socket = UdpSocket::bind((ip, 0)).unwrap();
        socket.set_read_timeout(Some(Duration::from_millis(50))).unwrap();
        let address = socket.local_addr().unwrap();
        let named = |(name, data): &(&str, RData)| {
            Record::from_rdata(Name::from_str(name).unwrap(), 1, data.clone())
        };
        let records: Vec<Record> = records.iter().map(named).collect();
        let (is_silent, asked) = (Arc::new(AtomicBool::new(false)), Arc::new(AtomicUsize::new(0)));
        let ends = Arc::new(AtomicBool::new(false));
        let (silent, count, ended) =
            (Arc::clone(&is_silent), Arc::clone(&asked), Arc::clone(&ends));
        let thread = std::thread::spawn(move || {
            let mut buffer = [0; 4_096];
            while !ended.load(Ordering::Relaxed) {
                let Ok((length, from)) = socket.recv_from(&mut buffer) else { continue };
                count.fetch_add(1, Ordering::Relaxed);
                if !silent.load(Ordering::Relaxed) {
                    let answer = answer(&buffer[..length], &records);
                    socket.send_to(&answer, from).unwrap();
                }
            }
        });
        Self { address, is_silent, asked, ends, thread: Some(thread) }
    }
}

impl Drop for NameServer {
    fn drop(&mut self) {
        self.ends.store(true, Ordering::Relaxed);
        drop(self.thread.take().map(JoinHandle::join));
    }
}

fn answer(question: &[u8], records: &[Record]) -> Vec<u8> {
    let question = Message::from_vec(question).unwrap();
    let mut answer = Message::response(question.metadata.id, OpCode::Query);
    let query = question.queries.first().unwrap().clone();
    let is_of_name = |record: &&Record| record.name == *query.name();
    let known = records.iter().any(|record| is_of_name(&record));
    let asked = records.iter().filter(is_of_name);
    let asked = asked.filter(|record| record.data.record_type() == query.query_type());
    answer.add_answers(asked.cloned().collect::<Vec<_>>());
    answer.metadata.response_code =
        if known { ResponseCode::NoError } else { ResponseCode::NXDomain };
    answer.add_query(query);
    answer.to_vec().unwrap()
}
