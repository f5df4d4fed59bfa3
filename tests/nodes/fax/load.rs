//! Measures 30 faxes at once beside 100 calls. All are G.711, where the node runs the whole modem.

use std::net::{SocketAddr, UdpSocket};
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use super::office::{NUMBER, node_at, page};
use super::peers::{Machine, rtp};
use super::{calls, is_complete, refuses_t38};

const FAXES: usize = 30;
const CALLS: usize = 100;

#[test]
#[ignore = "a measurement, which `make bench` runs"]
fn thirty_faxes_arrive_beside_a_hundred_calls() {
    let sip = "127.0.36.10:5060".parse().unwrap();
    let ((_node, office), stop) = (node_at(sip, &[]), AtomicBool::new(false));
    let (phones, pages): (Vec<_>, _) =
        ((0..CALLS).map(|_| phone(sip)).collect(), [page(40), page(40)]);
    let sends = |n: usize| {
        let (machine, began) = (Machine::with(&pages), Instant::now());
        let (mut line, answer) = calls(sip, (&format!("55520{n:02}"), NUMBER), &machine.sdp(1));
        let sending = machine.starts(answer.body());
        refuses_t38(&mut line);
        sending.join().unwrap();
        began.elapsed()
    };
    let alone = sends(FAXES);
    let (slowest, (sent, echoed)) = thread::scope(|scope| {
        let talking = scope.spawn(|| talk(&phones, &stop));
        let faxes: Vec<_> = (0..FAXES).map(|n| scope.spawn(move || sends(n))).collect();
        let slowest = faxes.into_iter().filter_map(|fax| fax.join().ok()).max();
        stop.store(true, Ordering::Relaxed);
        (slowest.unwrap(), talking.join().unwrap())
    });
    (0..FAXES)
        .for_each(|n| is_complete(&office.has_received(&format!("55520{n:02}")), &pages, false));
    println!(
        "{FAXES} faxes are complete. The slowest took {slowest:.1?}, and one alone {alone:.1?}."
    );
    println!("{CALLS} calls got {echoed} of {sent} packets back.");
}

fn phone(sip: SocketAddr) -> UdpSocket {
    let phone = Machine::with(&[]);
    let (_, answer) = calls(sip, ("4711", "echo"), &phone.sdp(1));
    phone.socket.connect(answer.audio()).unwrap();
    phone.socket.set_nonblocking(true).unwrap();
    phone.socket
}

/// Returns how many packets were sent, and how many came back.
fn talk(phones: &[UdpSocket], stop: &AtomicBool) -> (usize, usize) {
    let (began, mut sent, mut echoed, mut buffer) = (Instant::now(), 0, 0, [0; 200]);
    for tick in (1..).take_while(|_| !stop.load(Ordering::Relaxed)) {
        let packet = rtp(tick, &[1_000; 160]);
        sent += phones.iter().filter(|phone| phone.send(&packet).is_ok()).count();
        thread::sleep((Duration::from_millis(20) * tick).saturating_sub(began.elapsed()));
        for phone in phones {
            while let Ok(length) = phone.recv(&mut buffer) {
                echoed += usize::from(buffer[..length].ends_with(&packet[12..]));
            }
        }
    }
    (sent, echoed)
}
