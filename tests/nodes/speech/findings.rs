//! An inspection rule hears a real caller through the recogniser, during the call. The wait for its finding is printed.

use std::time::Instant;

use serde_json::json;
use tandem_client::protocol::Do;
use tandem_client::{Client, Options};

use super::{Caller, is_listening, node_with, with_models};
use crate::support::line::Line;
use crate::support::person::A_MINUTE;
use crate::support::wait_until;

#[test]
#[ignore = "a measurement"]
fn a_rule_finds_its_phrase_while_the_call_goes_on() {
    let sip = "127.0.33.35:5060".parse().unwrap();
    let mut phone = Line::new("127.0.0.1", sip);
    let more = format!(
        "{}[[queue]]\nid = 'q'\nrecord = true\n[[number]]\nnumber = 'q'\nqueue = 'q'\n\
         [[agent]]\nid = 'q'\npassword = 'q'\nqueues = ['q']\ndevice = 'sip:q@{}'\n",
        with_models(),
        phone.address()
    );
    let (node, admin) = node_with("127.0.33.35", &[], &more);
    is_listening(&node, 1);
    let mut setup = admin.gets("quality/setup");
    setup["rules"] = json!([
        { "name": "Hours", "check": "customer-says", "kinds": ["call"], "phrases": ["open"], "alerts": true }
    ]);
    assert_eq!(admin.tries("PUT", "quality/setup", &setup.to_string()).0, 200);
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let mut options = Options::new(&["127.0.33.35:8080"], "q", "q");
    options.sign_in = Some(true);
    let (desk, _news) = runtime.block_on(async { Client::start(options) });
    runtime.block_on(desk.command(Do::Ready { agent: None })).unwrap();
    let (caller, agent) = std::thread::scope(|threads| {
        let caller = threads.spawn(|| Caller::dials("q", sip, &admin));
        let (invite, answer) = (phone.is_invited(), phone.sdp_of("0"));
        phone.answers(200, "", &answer);
        phone.is_acked();
        (caller.join().unwrap(), phone.voice(invite.audio()))
    });

    let id = caller.call()["id"].clone();
    let transcript = format!("recordings/{}/transcript", id.as_str().unwrap());
    // A busy machine may skip a live line, so each is repeated until it is there.
    for (voice, words, written) in [
        (&agent, "another-city", "\"speaker\":\"agent\""),
        (&caller.voice, "when-do-you-open", " open"),
    ] {
        let mut said: Option<Instant> = None;
        wait_until("the line is there", A_MINUTE * 2, || {
            if said.is_none_or(|at| at.elapsed().as_secs() >= 10) {
                voice.says(words);
                said = Some(Instant::now());
            }
            admin.tries("GET", &transcript, "").1.to_string().contains(written)
        });
    }
    let heard = Instant::now();
    admin.sees("quality/findings", "/items/0/contact", id);
    eprintln!("the finding came {} ms after its line", heard.elapsed().as_millis());
    let finding = &admin.gets("quality/findings")["items"][0];
    assert_eq!([&finding["name"], &finding["evidence"]["detail"]], ["Hours", "open"]);
}
