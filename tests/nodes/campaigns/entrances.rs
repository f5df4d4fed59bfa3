//! Every way to dial a number, against a number that is listed for all calls and one that is listed for marketing.

use std::fs;
use std::path::Path;

use serde_json::json;
use tandem_client::protocol::Do;
use tandem_client::{Client, Options};

use crate::support::cluster::Cluster;
use crate::support::inside::Inside;
use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::side::picks_up;
use crate::support::visitor::Visitor;
use crate::support::{fresh_directory, wait_until};

const OFFICE: &str = "127.0.219.20";

/// The number that is listed for all calls, as people write it.
const LISTED: [&str; 5] =
    ["+493055510001", "030 5551-0001", "903055510001", "900493055510001", "903055510001#"];
const NO_MARKETING: &str = "903055510002";

/// The works fire brigade, which somebody has put on the list.
const EMERGENCY: &str = "03055510112";

const MORE: &str = "
[numbering]
country_code = '49'
national_prefix = '0'
[[channel]]
id = 'chat'
queue = 'sales'
flow = 'opt_out'
chat = {}
[[channel]]
id = 'fax'
queue = 'sales'
fax = { number = '5550100' }
";

const FLOW: &str = r#"
start = "ask"
steps.ask = { do = "ask", text = "Which number?", variable = "do_not_call_number", next = "set", on_failure = "end" }
steps.set = { do = "set", variables = { do_not_call = "yes" }, next = "promise" }
steps.promise = { do = "play", prompts = ["We will not call you again."], next = "end" }
steps.end = { do = "hang_up" }
"#;

fn cluster() -> Cluster {
    let (shipped, flows) =
        (Path::new(env!("CARGO_MANIFEST_DIR")).join("config/flows"), fresh_directory("flows"));
    for file in fs::read_dir(&shipped).unwrap().map(Result::unwrap) {
        if file.path().is_file() {
            fs::copy(file.path(), flows.join(file.file_name())).unwrap();
        }
    }
    fs::write(flows.join("opt_out.toml"), FLOW).unwrap();
    Cluster::start_with("127.0.219.1", 15, |_, text| {
        text.replace(&format!("{shipped:?}"), &format!("{flows:?}"))
            .replace("127.0.0.1:5090", &format!("{OFFICE}:5090"))
            .replace("[\"112\", \"911\"]", &format!("[\"{EMERGENCY}\"]"))
            .replace("answers_on = \"desk\"", "always_ready = true")
            .replace("[sip]\n", "[sip]\nrequire_authentication = true\n")
            + MORE
    })
}

#[test]
fn no_entrance_calls_a_number_that_is_listed_for_all_calls() {
    let cluster = cluster();
    let sue = Person::at(cluster.http(1), "sue");
    a_chat_lists_the_number_or_promises_nothing(&cluster, &sue);
    sue.posts(
        "campaigns/do-not-call",
        &json!({ "phone": "+493055510002", "purpose": "marketing" }),
    );
    sue.posts("campaigns/do-not-call", &json!({ "phone": EMERGENCY }));
    commands_are_refused(&cluster);
    a_phone_is_refused(&cluster);

    let fax = sue.posts("faxes", &json!({ "channel": "fax", "to": LISTED[0], "text": "Hello" }));
    let path = format!("conversations/{}", fax["number"]);
    wait_until("the fax has failed", A_MINUTE, || {
        sue.gets(&path).to_string().contains("the number is on the do-not-call list")
    });
}

fn a_chat_lists_the_number_or_promises_nothing(cluster: &Cluster, sue: &Person) {
    wait_until("the chat is set up", A_MINUTE, || {
        sue.tries("POST", "notices", r#"{"channel":"chat","to":"nobody","text":"Hi"}"#).1["reason"]
            ["code"]
            == "recipient-unknown-on-channel"
    });
    for (number, answer) in
        [("I forgot", "we need your phone number"), (LISTED[1], "not call you again")]
    {
        let mut visitor = Visitor::new("chat", vec![cluster.http(1)]);
        visitor.writes("No more calls");
        visitor.is_told("Which number?");
        visitor.writes(number);
        let told = visitor.is_told(answer).to_string();
        assert_eq!(told.contains("not call you again"), number == LISTED[1], "{told}");
    }
    let entries = &sue.gets("campaigns/do-not-call")["items"];
    assert_eq!(
        json!([entries[0]["phone"], entries[0]["source"], entries[0]["purpose"], entries[1]]),
        json!([LISTED[0], "conversation 2", null, null])
    );
}

/// The list is asked before the agent's state, so these commands need no call.
fn commands_are_refused(cluster: &Cluster) {
    let ana = Person::at(cluster.http(2), "ana");
    for action in ["consult", "transfer", "deflect", "dial"] {
        for to in LISTED.into_iter().chain([NO_MARKETING]) {
            let mut command = json!({ "do": action, "to": to });
            if action != "dial" {
                command["call"] = json!("0000000000000001");
            }
            let body = json!({ "id": format!("{:x}", rand::random::<u64>()), "command": command });
            let (_, answer) = ana.tries("POST", "commands", &body.to_string());
            let is_refused = answer["reason"]["code"] == "dial-do-not-call";
            assert_eq!(is_refused, to != NO_MARKETING, "{command}: {answer}");
        }
    }
    tokio::runtime::Runtime::new().unwrap().block_on(async {
        let server = cluster.http(3).to_string();
        let (desk, _news) = Client::start(Options::new(&[server.as_str()], "ana", "ana"));
        let error = desk.command(Do::Dial { to: LISTED[0].into() }).await.unwrap_err();
        assert!(error.to_string().contains("is on the do-not-call list"), "{error}");
    });
}

fn a_phone_is_refused(cluster: &Cluster) {
    let mut trunk = Line::at(format!("{OFFICE}:5090").parse().unwrap(), cluster.sip(1));
    let dials = |number: &str| {
        let mut phone = Line::new("127.0.219.21", cluster.sip(1));
        let offer = phone.sdp("sendrecv");
        phone.calls_as(("ben", "ben"), number, &offer);
        phone
    };
    let mut talks = |number: &str, sent: &str| {
        let mut phone = dials(number);
        phone.repeats_until(&[100], A_MINUTE);
        assert_eq!(trunk.is_called_within(A_MINUTE).target(), format!("sip:{sent}@{OFFICE}:5090"));
        let answer = trunk.sdp("sendrecv");
        trunk.answers(200, "", &answer);
        phone.is_told(200);
        phone.acks("");
        phone
    };
    for number in [LISTED[0], LISTED[2], LISTED[3]] {
        dials(number).repeats_until(&[403], A_MINUTE);
    }
    talks(EMERGENCY, EMERGENCY).hangs_up();
    let mut phone = talks(NO_MARKETING, &NO_MARKETING[1..]);
    phone.refers(&format!("sip:{}@tandem", LISTED[2]), "");
    assert_eq!(phone.is_refused().status(), 403);
    phone.refers("sip:903055510003@tandem", "");
    assert_eq!(phone.is_answered().status(), 202);
}

#[test]
fn a_waiting_caller_is_called_back_at_a_listed_number_only_if_they_called_from_it() {
    let (ip, listed) = ("127.0.219.30", LISTED[0]);
    let entries = format!(
        "[[number]]\nnumber = 'sales'\nqueue = 'sales'\n\
         [[queue]]\nid = 'sales'\nwrap_up_seconds = 0\nwaiting_flow = 'hold'\n\
         [[agent]]\nid = 'ana'\nalways_ready = true\nqueues = ['sales']\ndevice = 'sip:ana@{ip}:5070'\n\
         [[agent]]\nid = 'admin'\npassword = 'admin'\nrole = 'administrator'\n\
         [[trunk]]\nname = 'main'\naddress = 'sip:{ip}:5091'\nshows = '555'\n\
         [numbering]\ncountry_code = '49'\nnational_prefix = '0'\n[http]\nlisten = '{ip}:8080'\n"
    );
    let flow = format!(
        "start = 'keys'\n\
         steps.keys = {{ do = 'menu', prompts = 'Press 1.', choices = {{ 1 = 'back' }}, on_failure = 'music' }}\n\
         steps.music = {{ do = 'music', seconds = 1, next = 'keys' }}\n\
         steps.back = {{ do = 'call_back', number = '{listed}', on_failure = 'music' }}"
    );
    let node = Inside::start(ip, &entries, &[("hold", &flow)]);
    let _api = node.serves_http();
    let admin = Person::at(format!("{ip}:8080").parse().unwrap(), "admin");
    admin.posts("campaigns/do-not-call", &json!({ "phone": listed }));
    let (mut ana, mut trunk) = (node.phone_at(5070), node.phone_at(5091));
    let calls = |from: &str| {
        let mut line = node.phone();
        let offer = line.sdp("sendrecv");
        line.calls(from, "sales", &offer);
        line.is_told(200);
        line.acks("");
        line
    };
    let mut first = calls("200");
    picks_up(&mut ana);
    for from in ["+493055510009", listed] {
        let mut caller = calls(from);
        caller.presses('1');
        caller.is_hung_up();
    }
    first.hangs_up();
    ana.is_hung_up();
    picks_up(&mut ana);
    ana.is_hung_up();
    assert!(trunk.unasked().is_empty(), "the first caller has named somebody else's number");
    picks_up(&mut ana);
    assert_eq!(trunk.is_invited().target(), format!("sip:{listed}@{ip}:5091"));
}

#[test]
fn neither_a_flow_nor_a_number_nor_a_forwarding_leads_to_a_listed_number() {
    let (ip, listed, free) = ("127.0.219.40", LISTED[0], "+493055510009");
    let entries = format!(
        "[[number]]\nnumber = 'menu'\nflow = 'onward'\n\
         [[number]]\nnumber = 'night'\noutside = '{listed}'\n\
         [[number]]\nnumber = 'bare'\noutside = '3055510001'\n\
         [[number]]\nnumber = 'free'\noutside = '{free}'\n\
         [[agent]]\nid = 'dan'\nextension = '204'\nforward_signed_out = '{listed}'\n\
         [[agent]]\nid = 'admin'\npassword = 'admin'\nrole = 'administrator'\n\
         [[trunk]]\nname = 'main'\naddress = 'sip:{ip}:5091'\nshows = '555'\n\
         [numbering]\ncountry_code = '49'\nnational_prefix = '0'\n[http]\nlisten = '{ip}:8080'\n"
    );
    let flow = format!("start = 'on'\nsteps.on = {{ do = 'transfer', number = '{listed}' }}");
    let node = Inside::start(ip, &entries, &[("onward", &flow)]);
    let _api = node.serves_http();
    let admin = Person::at(format!("{ip}:8080").parse().unwrap(), "admin");
    admin.posts("campaigns/do-not-call", &json!({ "phone": listed }));
    let mut trunk = node.phone_at(5091);
    let calls = |number: &str| {
        let mut line = node.phone();
        let offer = line.sdp("sendrecv");
        line.calls("alice", number, &offer);
        line
    };
    for number in ["menu", "night", "bare", "204"] {
        let mut caller = calls(number);
        caller.repeats_until(&[480, 486, 603], A_MINUTE);
        caller.acks_refusal();
        admin.sees("cdrs", "/items/0/to", number);
        let id = admin.gets("cdrs")["items"][0]["call"].as_str().unwrap().to_owned();
        let timeline = admin.gets(&format!("calls/{id}/story")).to_string();
        assert!(timeline.contains("is on the do-not-call list"), "{timeline}");
    }
    // The first INVITE at the provider shows that none of the calls above has left.
    let _caller = calls("free");
    assert_eq!(trunk.is_called_within(A_MINUTE).target(), format!("sip:{free}@{ip}:5091"));
}
