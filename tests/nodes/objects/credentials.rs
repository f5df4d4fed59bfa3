//! A credential is stored through the API and used by a chat and a call, across a failover. Its secret and its tokens
//! show nowhere.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::path::PathBuf;

use serde_json::json;

use super::{asks, sets};
use crate::secret_input::{all_answers, cluster, files_with};
use crate::support::cluster::{Cluster, others};
use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::visitor::Visitor;
use crate::support::wait_until;

const SECRET: &str = "client-secret-5082461937";
const TOKEN: &str = "access-token-7391640285";

const FLOW: &str = r#"
start = "pick_up"
[steps]
pick_up = { do = "answer", next = "find" }
find = { do = "http", url = "ORIGIN/find", credential = "crm", timeout_ms = 30000, save = { amount = "/amount" }, save_secret = { session = "/session" }, on_ok = "pay", on_error = "person" }
pay = { do = "http", method = "POST", url = "ORIGIN/pay", headers = { Authorization = "{session}" }, json = { amount = "{amount}" }, json_numbers = ["/amount"], timeout_ms = 30000, on_ok = "bye", on_error = "bye" }
person = { do = "enqueue", queue = "sales" }
bye = { do = "hang_up" }
"#;

#[test]
fn a_stored_credential_works_across_a_failover_and_shows_nowhere() {
    let crm = Crm(TcpListener::bind("127.0.0.1:0").unwrap());
    crm.0.set_nonblocking(true).unwrap();
    let mut cluster = cluster("127.0.54.2", "start = 'bye'\nsteps.bye.do = 'hang_up'", "bank");
    let leader = cluster.leader();
    let ([carrier, _], admin) = (others(leader), Person::at(cluster.http(leader), "admin"));
    publish(&admin, &format!("http://{}", crm.0.local_addr().unwrap()));
    wait_until("each node has the flow", A_MINUTE, || {
        let revision = |node| {
            Person { at: cluster.http(node), token: admin.token.clone() }.gets("configuration")["revision"].clone()
        };
        (1..=3).all(|node| revision(node) == revision(leader))
    });

    let (token, found) =
        (json!({ "access_token": TOKEN }).to_string(), format!("GET /find Bearer {TOKEN}"));
    let token_request = format!(
        "POST /token grant_type=client_credentials&client_id=tandem&client_secret={SECRET}"
    );
    let mut caller = Line::new("127.0.0.201", cluster.sip(carrier));
    let offer = caller.sdp("sendrecv");
    caller.calls("alice", "bank", &offer);
    caller.is_told(200);
    caller.acks("");
    respond(crm.expects(&token_request), 200, &token.replace(TOKEN, "first"));
    let _unanswered = crm.expects("GET /find Bearer first");
    let call = admin.gets("calls")["items"][0]["id"].as_str().unwrap().to_owned();
    cluster.nodes[carrier - 1].kill();
    caller.is_told_another_address();
    let answer = caller.sdp("sendrecv");
    caller.answers(200, "", &answer);
    caller.is_acked();
    respond(crm.expects(&token_request), 200, &token.replace(TOKEN, "revoked"));
    respond(crm.expects("GET /find Bearer revoked"), 401, "");
    respond(crm.expects(&token_request), 200, &token);
    let session = "s".repeat(1_500);
    respond(crm.expects(&found), 200, &format!(r#"{{"amount":12.50,"session":"{session}"}}"#));
    respond(
        crm.expects(&format!(r#"POST /pay {session} {{"amount":12.50}}"#)),
        402,
        "sssss is over its limit",
    );
    admin.sees("cdrs", "/items/0/variables/session", "••••");
    admin.sees("cdrs", "/items/0/variables/amount", "12.50");

    // New settings need a new token, whichever node serves the chat.
    sets(&admin, "credential/crm", &json!({ "client_id": "other" }));
    let survivors = (1..=3).filter(|node| *node != carrier);
    let chat = Visitor::new("bank", survivors.map(|node| cluster.http(node)).collect())
        .writes("My balance");
    respond(
        crm.expects(&token_request.replace("tandem", "other")),
        400,
        &format!("invalid_client {SECRET}"),
    );
    let why = "credential crm: the provider answered 400 Bad Request: invalid_client ••••";
    wait_until("the agent sees why", A_MINUTE, || {
        admin.gets(&format!("conversations/{chat}")).to_string().contains(why)
    });
    wait_until("the alarm says why", A_MINUTE, || {
        let mut survivors = (1..=3).filter(|node| *node != carrier);
        survivors.any(|node| {
            Person { at: cluster.http(node), token: admin.token.clone() }
                .gets("alarms")
                .to_string()
                .contains(why)
        })
    });

    shows_no_secret(&mut cluster, &admin, (&call, chat));
}

fn shows_no_secret(cluster: &mut Cluster, admin: &Person, (call, chat): (&str, i64)) {
    let history = ["", "/versions"]
        .map(|part| admin.gets(&format!("configuration/objects/credential/crm{part}")));
    let answers = all_answers(admin, call, chat) + &json!(history).to_string();
    assert!(
        answers.contains("the service answered 402 Payment Required")
            && answers.contains("token_url")
    );
    for secret in [SECRET, TOKEN, "sssss"] {
        assert!(!answers.contains(secret), "{secret}");
        assert!(cluster.nodes.iter().all(|node| !node.log_text().contains(secret)), "{secret}");
    }
    for node in &mut cluster.nodes {
        if !node.has_ended() {
            node.kill();
        }
        let files = [TOKEN, "ssssssssssssssssssss"].map(|text| files_with(&node.data, text));
        assert_eq!(files.concat(), Vec::<PathBuf>::new());
    }
}

/// Stores the credential and its flow, and tries the changes that are refused.
fn publish(admin: &Person, origin: &str) {
    let flow = json!({ "text": FLOW.replace("ORIGIN", origin) });
    let refusal = |object: &str, value| {
        let body = json!({ "value": value }).to_string();
        admin.tries("PUT", &format!("configuration/objects/{object}"), &body).1["message"]
            .to_string()
    };
    wait_until("the nodes' files are in force", A_MINUTE, || {
        refusal("flow/bank", flow.clone()).contains("there is no credential `crm`")
    });
    let credential = json!({
        "kind": "oauth2", "origins": [origin], "token_url": format!("{origin}/token"),
        "client_id": "tandem", "secret": SECRET, "client_auth": "body",
    });
    sets(admin, "credential/crm", &credential);
    sets(admin, "flow/bank", &flow);
    let elsewhere = "http://127.0.54.9";
    let misdirected = refusal("flow/bank", json!({ "text": FLOW.replace("ORIGIN", elsewhere) }));
    assert!(misdirected.contains("may not be sent to http://127.0.54.9"), "{misdirected}");
    for edit in [
        json!({ "origins": [origin, elsewhere] }),
        json!({ "token_url": elsewhere, "secret": "(unchanged)" }),
    ] {
        assert_eq!(
            asks(admin, "PUT", "credential/crm", &json!({ "value": edit })),
            "credential-secret-required"
        );
    }
    assert_eq!(asks(admin, "DELETE", "credential/crm", &json!({})), "entry-needed");
    assert_eq!(admin.gets("configuration/objects/credential/crm/uses")["items"][0]["key"], "find");
}

/// The web service and its token endpoint.
struct Crm(TcpListener);

impl Crm {
    /// Waits for the next request, which must have this method, path, authorization and body.
    #[track_caller]
    fn expects(&self, request: &str) -> TcpStream {
        let mut accepted = None;
        wait_until(&format!("the CRM gets {request:.40}"), A_MINUTE, || {
            accepted = self.0.accept().ok();
            accepted.is_some()
        });
        let (stream, _) = accepted.unwrap();
        let mut reader = BufReader::new(&stream);
        let head = Vec::from_iter(
            (&mut reader).lines().map(Result::unwrap).take_while(|line| !line.is_empty()),
        );
        let header = |name: &str| head.iter().find_map(|line| line.strip_prefix(name));
        let mut body = String::new();
        let length = header("content-length: ").map_or(0, |length| length.parse().unwrap());
        reader.take(length).read_to_string(&mut body).unwrap();
        let mut parts = vec![
            head[0].trim_end_matches(" HTTP/1.1"),
            header("authorization: ").unwrap_or_default(),
            &body,
        ];
        parts.retain(|part| !part.is_empty());
        assert_eq!(parts.join(" "), request);
        stream
    }
}

fn respond(mut stream: TcpStream, status: u16, body: &str) {
    let length = body.len();
    write!(
        stream,
        "HTTP/1.1 {status} X\r\nContent-Length: {length}\r\nConnection: close\r\n\r\n{body}"
    )
    .unwrap();
}
