//! Somebody in a web chat, who goes on at any node as the script does.

use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};

use serde_json::{Value, json};

use super::person::A_MINUTE;
use super::wait_until;

pub struct Visitor {
    pub nodes: Vec<SocketAddr>,
    channel: &'static str,
    secret: String,
    written: usize,
}

/// The status and the body of a request to a channel, whose head has this in it.
pub fn to_channel(
    at: SocketAddr,
    (method, path): (&str, &str),
    head: &str,
    body: &str,
) -> Option<(u16, String)> {
    let (mut stream, mut answer) = (TcpStream::connect(at).ok()?, String::new());
    stream.set_read_timeout(Some(A_MINUTE)).ok()?;
    let head =
        format!("Host: {at}\r\nConnection: close\r\nContent-Length: {}\r\n{head}", body.len());
    write!(stream, "{method} /api/v1/channels/{path} HTTP/1.1\r\n{head}\r\n\r\n{body}").ok()?;
    stream.read_to_string(&mut answer).ok()?;
    Some((answer.get(9..12)?.parse().ok()?, answer.split_once("\r\n\r\n")?.1.to_owned()))
}

impl Visitor {
    pub fn new(channel: &'static str, nodes: Vec<SocketAddr>) -> Self {
        Self { nodes, channel, secret: format!("{:032x}", rand::random::<u128>()), written: 0 }
    }

    pub fn asks(&mut self, method: &str, query: &str, body: &str) -> Value {
        let (path, head, mut answer) = (
            format!("{}/chat{query}", self.channel),
            format!("Authorization: Visitor {}", self.secret),
            None,
        );
        wait_until("a node answers the visitor", A_MINUTE, || {
            self.nodes.rotate_left(1);
            answer = to_channel(self.nodes[0], (method, &path), &head, body)
                .filter(|(status, _)| *status < 500);
            answer.is_some()
        });
        let (status, answer) = answer.unwrap();
        assert_eq!(status, 200, "{answer}");
        serde_json::from_str(&answer).unwrap()
    }

    /// Twice, at two nodes. Answers the number of the conversation.
    pub fn writes(&mut self, text: &str) -> i64 {
        self.written += 1;
        let message = json!({ "id": self.written.to_string(), "text": text }).to_string();
        let first = self.asks("POST", "", &message);
        assert_eq!(first, self.asks("POST", "", &message));
        first["number"].as_i64().unwrap()
    }

    /// Waits for news until the last message is one of ours with these words, and answers it.
    pub fn is_told(&mut self, words: &str) -> Value {
        self.messages_until(words).pop().unwrap()
    }

    /// The same, with all messages. Another request would go to another node, which may not have them yet.
    pub fn messages_until(&mut self, words: &str) -> Vec<Value> {
        let mut view = self.asks("GET", "", "");
        let last =
            |view: &Value| view["messages"].as_array().unwrap().last().cloned().unwrap_or_default();
        wait_until(&format!("the visitor is told {words}"), A_MINUTE, || {
            let is_told = last(&view)["by"] != "customer"
                && last(&view)["text"].as_str().is_some_and(|text| text.contains(words));
            if !is_told {
                view = self.asks(
                    "GET",
                    &format!("?conversation={}&version={}", view["conversation"], view["version"]),
                    "",
                );
            }
            is_told
        });
        view["messages"].as_array().unwrap().clone()
    }
}
