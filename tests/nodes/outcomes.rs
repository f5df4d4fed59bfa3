//! Outgoing calls that fail, on the wire and in the API: the status and cause are kept, a phone that rang is not
//! called again, and redirects are followed in order. The rules themselves are tested in `center`.

use serde_json::json;
use tandem_client::protocol::{Do, EventView, FailureReason};
use tandem_client::{Client, News, Options};
use tokio::runtime::Runtime;

use crate::support::inside::Inside;
use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};

/// Ana's phone is at port 5070. The trunks `main` at 5091 and `spare` at 5092 take what begins with 9.
fn node_at(ip: &str, response_seconds: u32) -> Inside {
    let entries = format!(
        "[http]\nlisten = \"{ip}:8080\"\n\
         [[number]]\nnumber = \"out\"\noutside = \"94711\"\n\
         [[agent]]\nid = \"ana\"\npassword = \"ana\"\nrole = \"supervisor\"\ndevice = \"sip:ana@{ip}:5070\"\n\
         [[trunk]]\nname = \"main\"\naddress = \"sip:{ip}:5091\"\nprefix = \"9\"\n\
         strip_prefix = true\npriority = 1\nresponse_seconds = {response_seconds}\n\
         [[trunk]]\nname = \"spare\"\naddress = \"sip:{ip}:5092\"\nprefix = \"9\"\nstrip_prefix = true\n"
    );
    Inside::start(ip, &entries, &[])
}

fn calls_out(node: &Inside) -> Line {
    let mut caller = node.phone();
    let offer = caller.sdp("sendrecv");
    caller.calls("alice", "out", &offer);
    caller
}

/// The response has two Reason headers, of which Q.850 counts: <https://github.com/asterisk/asterisk/pull/161>.
#[test]
fn a_wrong_number_is_shown_at_the_desk_and_kept_in_the_customers_history() {
    let node = node_at("127.0.0.181", 32);
    let api = node.serves_http();
    let (mut phone, mut main) = (node.phone_at(5070), node.phone_at(5091));
    let runtime = Runtime::new().unwrap();
    let _inside = runtime.enter();
    let server = api.address.to_string();
    let options = Options { sign_in: Some(true), ..Options::new(&[&server], "ana", "ana") };
    let (desk, mut news) = Client::start(options);
    runtime.block_on(desk.command(Do::Dial { to: "9 0049 30 555 16 01".into() })).unwrap();
    phone.is_invited();
    let answer = phone.sdp("sendrecv");
    phone.answers(200, "", &answer);
    assert_eq!(main.is_invited().target(), "sip:0049305551601@127.0.0.181:5091");
    main.answers(503, "Reason: SIP;cause=503;text=\"a, b\"\r\nReason: Q.850;cause=1\r\n", "");
    let cleared = tokio::time::timeout(A_MINUTE, async {
        loop {
            let Some(News::Events(events)) = news.next().await else { continue };
            for event in events.events {
                if let EventView::Cleared { failure, .. } = event {
                    return failure.map(|failure| failure.reason);
                }
            }
        }
    });
    assert_eq!(runtime.block_on(cleared), Ok(Some(FailureReason::InvalidNumber)));

    let ana = Person::at(api.address, "ana");
    let failure =
        json!({ "reason": "invalid-number", "sip_status": 503, "q850_cause": 1, "rang": false });
    ana.sees("cdrs", "/items/0/status", 503);
    for (path, place) in [
        ("cdrs?number=%2B49305551601", "/items/0/failure"),
        ("callers/%2B49305551601", "/history/0/failure"),
        ("history?phone=%2B49305551601", "/contacts/0/failure"),
    ] {
        ana.sees(path, place, failure.clone());
    }
}

#[test]
fn a_phone_that_rang_is_not_called_by_the_next_trunk() {
    let node = node_at("127.0.0.182", 32);
    let (mut main, mut spare) = (node.phone_at(5091), node.phone_at(5092));
    let early_media = main.sdp("sendrecv");
    for (progress, sdp) in [(180, ""), (183, &*early_media)] {
        let mut caller = calls_out(&node);
        main.is_invited();
        main.answers(progress, "", sdp);
        caller.is_told(progress);
        main.answers(408, "", "");
        main.is_acked();
        caller.is_told(408);
        assert!(spare.unasked().is_empty());
    }
    // A bare 183 says nothing about the phone.
    let _caller = calls_out(&node);
    main.is_invited();
    main.answers(183, "", "");
    main.answers(503, "", "");
    spare.is_invited();
}

#[test]
fn the_contacts_of_a_redirect_are_tried_by_their_q_8_1_3_4() {
    let ip = "127.0.0.183";
    let node = node_at(ip, 1);
    let [mut main, mut silent, mut busy, mut last] =
        [5091, 5093, 5094, 5095].map(|port| node.phone_at(port));
    let mut caller = calls_out(&node);
    main.is_invited();
    let contacts = format!(
        "Contact: <sip:c@{ip}:5095>;q=0.1, <sip:a@{ip}:5093>;q=0.9\r\nContact: <sip:b@{ip}:5094>;q=0.5\r\n"
    );
    main.answers(302, &contacts, "");
    main.is_acked();
    // Every response of the test trunk also has a Contact without q, which leads back to it, once.
    assert_eq!(main.is_invited().target(), format!("sip:line@{ip}:5091"));
    main.answers(302, &contacts, "");
    silent.is_invited();
    assert!(busy.unasked().is_empty());
    busy.is_invited();
    assert!(last.unasked().is_empty());
    busy.answers(486, "", "");
    last.is_invited();
    let answer = last.sdp("sendrecv");
    last.answers(200, "", &answer);
    caller.is_told(200);
}
