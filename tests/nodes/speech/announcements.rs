//! A network's announcement before the answer, spoken by espeak-ng.

use std::process::Command;

use serde_json::json;
use tandem_media::frame::Rate;
use tandem_media::wav;

use super::{is_listening, node_with, with_models};
use crate::campaigns::{plans, starts};
use crate::support::line::Line;
use crate::support::person::A_MINUTE;

#[test]
fn an_announcement_ends_a_campaigns_call_with_its_reason() {
    let ip = "127.0.9.22";
    let trunk =
        format!("[[trunk]]\nname = 'carrier'\naddress = 'sip:{ip}:5090'\nshows = '555000'\n");
    let (node, admin) =
        node_with(ip, &[], &format!("{trunk}[numbering]\ncountry_code = '49'\n{}", with_models()));
    let [own, sip] = [5090, 5060].map(|port| format!("{ip}:{port}").parse().unwrap());
    let mut trunk = Line::at(own, sip);
    let text = "The number you are calling does not exist.";
    let spoken =
        Command::new("espeak-ng").args(["--stdout", "-v", "en-us", "-s", "150", text]).output();
    let words = wav::read(&spoken.unwrap().stdout).unwrap().to_mono(Rate::Khz8).unwrap();
    is_listening(&node, 1);
    let settings =
        json!({ "name": "Reminder", "mode": "agentless", "message": "Hello", "ring_seconds": 60 });
    let campaign = plans(&admin, settings, "phone,consent\n+493055510001,web form\n");
    starts(&admin, &campaign);

    let invite = trunk.is_called_within(A_MINUTE);
    let early = trunk.sdp("sendrecv");
    trunk.answers(183, "", &early);
    let voice = trunk.voice(invite.audio());
    voice.plays([&[0; 8_000], &words[..]].concat().repeat(4));
    admin.sees(&format!("{campaign}/leads"), "/items/0/outcome", "invalid-number");
    trunk.is_cancelled();
}
