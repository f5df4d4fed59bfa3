//! A queue closes in the second in which the leader dies: who waits is sent on, once.

use std::time::Duration;

use tandem_settings::clock::unix_ms;

use crate::support::cluster::{Cluster, others};
use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::{SteppedClock, wait_until};

const MINUTE: u64 = 60;

/// The nodes notice a step of their clocks, and a caller waits, well within this time.
const BEGINS_WITHIN: u64 = 10;

/// How long before the queue closes the leader dies: no other one leads by then.
const AHEAD: Duration = Duration::from_millis(100);

#[test]
fn who_waits_when_the_queue_closes_is_sent_on_though_the_leader_dies() {
    let closes = (unix_ms() / 1_000 / MINUTE + 10) * MINUTE;
    let (calendar, clock) = (calendar(closes), SteppedClock::new());
    let mut cluster = Cluster::start_under(&clock.words(), "127.0.1.9", 15, |_, text| {
        let queue = "id = \"support\"\n";
        assert!(text.contains(queue), "the file is as this test knows it");
        let closing = "calendar = \"office\"\noverflow_closed = \"echo\"\nclosing = \"send_on\"\n";
        text.replacen(queue, &format!("{queue}{closing}"), 1) + &calendar
    });
    let leader = cluster.leader();
    let [carrier, other] = others(leader);
    let admin = Person::at(cluster.http(leader), "admin");
    let ahead = closes - BEGINS_WITHIN - unix_ms() / 1_000;
    let now = || Duration::from_millis(unix_ms() + ahead * 1_000);
    clock.set_ahead(ahead.cast_signed());
    wait_until("the cluster's time is shortly before closing", A_MINUTE, || {
        admin.tries("POST", "clock", "{}").1["to"].as_u64() >= Some((closes - MINUTE) * 1_000)
    });
    let mut alice = Line::new("127.0.0.201", cluster.sip(carrier));
    let offer = alice.sdp("sendrecv");
    alice.calls("alice", "support", &offer);
    let ok = alice.is_told(200);
    alice.acks("");
    wait_until("she waits", Duration::from_secs(10), || {
        cluster.metric(other, "tandem_queue_waiting{queue=\"support\"}") == Some(1.0)
    });

    let closes = Duration::from_secs(closes);
    assert!(now() + AHEAD < closes, "the machine was too slow for this test");
    // Whoever waits and is not heard for a minute is let go, so she talks.
    while now() + AHEAD < closes {
        alice.speaks(ok.audio(), 0x20);
        std::thread::sleep(Duration::from_millis(20).min((closes - AHEAD).saturating_sub(now())));
    }
    cluster.nodes[leader - 1].kill();
    alice.hears_itself(ok.audio(), 0x21);
    assert!(now() > closes, "she was sent on before the queue closed");
    alice.hangs_up();
    cluster.records_are(other, 1);
}

/// Open every day until this moment, which is not the first of a day by the clocks of its zone.
fn calendar(closes: u64) -> String {
    let minutes = closes / MINUTE % (24 * 60);
    // Twelve hours behind, by the signs of POSIX.
    let (zone, minutes) = match minutes {
        0..720 => ("Etc/GMT+12", minutes + 720),
        _ => ("UTC", minutes),
    };
    let (hour, minute) = (minutes / 60, minutes % 60);
    format!(
        "\n[[calendar]]\nname = \"office\"\nzone = \"{zone}\"\n\
         hours = {{ mon-sun = [\"00:00-{hour:02}:{minute:02}\"] }}\n"
    )
}
