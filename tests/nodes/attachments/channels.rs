//! Files that a channel receives and sends, with a bridge that is played here.

use std::fs;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpListener;

use hmac::{Hmac, KeyInit as _, Mac as _};
use serde_json::{Value, json};

use super::{CENTRE, attached, count, stored};
use crate::support::person::{A_MINUTE, Person};
use crate::support::visitor::to_channel;
use crate::support::{Node, fresh_directory, wait_until};

const SECRET: &str = "sixteen bytes or more";

/// The body of the next request, if one is waiting. The node also connects without one, to check the channel.
fn receive(bridge: &TcpListener) -> Option<Value> {
    bridge.incoming().map_while(Result::ok).find_map(|stream| {
        let mut stream = BufReader::new(stream);
        let lines = (&mut stream).lines().map_while(Result::ok);
        let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
        let length = head.iter().find_map(|line| line.strip_prefix("content-length: "))?;
        let mut body = vec![0; length.parse().unwrap()];
        stream.read_exact(&mut body).unwrap();
        stream
            .get_mut()
            .write_all(b"HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n")
            .unwrap();
        serde_json::from_slice(&body).ok()
    })
}

#[test]
fn a_received_file_is_stored_and_a_reply_is_never_sent_without_its_file() {
    let (bridge, http) = (TcpListener::bind("127.0.41.4:0").unwrap(), "127.0.41.4:8080");
    bridge.set_nonblocking(true).unwrap();
    let config = fresh_directory("bridge").join("node.toml");
    let text = format!(
        "[http]\nlisten = '{http}'\n[sip]\nudp = ['127.0.41.4:5060']\ntcp = []\n{CENTRE}\
         [[channel]]\nid = 'app'\nqueue = 'written'\nsecret = '{SECRET}'\nhook.url = 'http://{}'\n",
        bridge.local_addr().unwrap()
    );
    fs::write(&config, text).unwrap();
    let node = Node::start(&config, http);
    let files = json!([{ "name": "a.txt", "content": "aGVsbG8=" }]);
    let body = json!({ "what": "message", "id": "1", "from": "u7", "files": files }).to_string();
    let mac = Hmac::<sha2::Sha256>::new_from_slice(SECRET.as_bytes()).unwrap().chain_update(&body);
    let mac: String =
        mac.finalize().into_bytes().iter().map(|byte| format!("{byte:02x}")).collect();
    wait_until("the message is taken", A_MINUTE, || {
        let head = format!("Tandem-Signature: sha256={mac}");
        to_channel(node.http, ("POST", "app/hook"), &head, &body).is_some_and(|of| of.0 < 300)
    });
    let ana = Person::at(node.http, "ana");
    let hash = ana.gets("conversations/1")["messages"][0]["files"][0]["hash"].clone();
    let (hash, data) = (hash.as_str().unwrap(), &node.data);
    assert_eq!(fs::read_to_string(stored(data, hash)).unwrap(), "hello");
    assert_eq!(count(data, "file_part"), 0);

    let reply = json!({ "verb": "say", "seen": 1_000, "files": attached(hash) });
    ana.posts("conversations/1", &reply);
    let mut sent = None;
    wait_until("the bridge gets the reply", A_MINUTE, || {
        sent = receive(&bridge);
        sent.is_some()
    });
    assert_eq!(sent.unwrap()["files"], files);

    fs::remove_file(stored(data, hash)).unwrap();
    ana.posts("conversations/1", &reply);
    let last = || ana.gets("conversations/1")["messages"][2].clone();
    wait_until("the reply fails", A_MINUTE, || last()["fate"] == "failed");
    assert_eq!(last()["detail"], "a.txt: the file is lost: no node has a good copy");
    assert_eq!(receive(&bridge), None);
    assert_eq!(ana.tries("GET", &format!("conversations/1/files/{hash}"), "").0, 404);
}
