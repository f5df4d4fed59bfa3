//! What a node does between an agent's answer and the customer's: it asks the rows again, and listens to the network.

use std::f32::consts::TAU;

use serde_json::json;

use super::{CALLER_ID, number, plans, starts};
use crate::support::inside::Inside;
use crate::support::office::agent;
use crate::support::person::{A_MINUTE, Person};

/// Ana's phone is at port 5070, and the trunk at 5090.
fn node_at(ip: &str) -> Inside {
    let entries = format!(
        "[http]\nlisten = '{ip}:8080'\n[[queue]]\nid = 'sales'\n\
         [[agent]]\nid = 'sue'\npassword = 'sue'\nrole = 'administrator'\n{}\
         [[trunk]]\nname = 'carrier'\naddress = 'sip:{ip}:5090'\nshows = '{CALLER_ID}'\n",
        agent("ana", (ip, 5070), "queues = ['sales']")
    );
    Inside::start(ip, &entries, &[])
}

pub(crate) fn tone(hz: f32, ms: u16) -> Vec<i16> {
    let sample = |at: u16| 6_000.0 * (TAU * (hz * f32::from(at) / 8_000.0).fract()).sin();
    (0..ms * 8).map(|at| sample(at) as i16).collect()
}

#[test]
fn an_opt_out_while_the_agent_rings_stops_the_call_and_tones_close_a_dead_number() {
    let node = node_at("127.0.9.21");
    let api = node.serves_http();
    let (mut phone, mut trunk) = (node.phone_at(5070), node.phone_at(5090));
    let sue = Person::at(api.address, "sue");
    let csv = format!("phone,consent\n{},web form\n{},web form\n", number(1), number(2));
    let campaign = plans(&sue, json!({ "name": "Winter", "queue": "sales" }), &csv);
    starts(&sue, &campaign);

    let invite = phone.is_called_within(A_MINUTE);
    phone.answers(180, "", "");
    sue.posts("campaigns/do-not-call", &json!({ "phone": number(1) }));
    phone.goes_on_at(&invite);
    let mut phone = phone.accepts(&invite).line;
    phone.is_hung_up();

    // Somebody else's entry does not stop the next call.
    let invite = phone.is_called_within(A_MINUTE);
    phone.answers(180, "", "");
    sue.posts("campaigns/do-not-call", &json!({ "phone": number(3) }));
    let _ana = phone.accepts(&invite);
    let invite = trunk.is_invited();
    assert!(invite.header("To").contains(&number(2)), "{}", invite.header("To"));
    let early = trunk.sdp("sendrecv");
    trunk.answers(183, "", &early);
    let voice = trunk.voice(invite.audio());
    let tones = [(0.0, 400), (950.0, 330), (1_400.0, 330), (1_800.0, 330)];
    voice.plays(tones.map(|(hz, ms)| tone(hz, ms)).concat().repeat(8));
    trunk.is_cancelled();
    let leads = format!("{campaign}/leads");
    sue.sees(&leads, "/items/0/outcome", "not-dialed");
    sue.sees(&leads, "/items/1/outcome", "invalid-number");
    sue.sees(&leads, "/items/1/lead/state", "exhausted");
}
