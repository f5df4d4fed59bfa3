//! What it costs a node to add one person to many, through the API and without a password.

use std::fs;
use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::path::Path;
use std::time::{Duration, Instant};

use serde_json::Value;

use crate::node::{Node, fresh_directory, program};
use crate::report::{Figure, Report};

const HTTP: &str = "127.0.0.1:8080";
const ADDED: u32 = 20;

/// After each change, so that the background work which it causes is counted, and changes are not batched.
const PAUSE: Duration = Duration::from_millis(500);

pub(crate) fn add_one(report: &mut Report) {
    let builds = [
        ("add one person among 1,000: CPU time", 1_000, Some(program()), Some(50.0)),
        ("the same in the other build", 1_000, crate::builds::other(), None),
        ("add one person among 5,000: CPU time", 5_000, Some(program()), None),
        ("the same among 5,000 in the other build", 5_000, crate::builds::other(), None),
    ];
    for (name, people, program, reach) in builds {
        let Some(program) = program else { continue };
        let value = cost(&program, people);
        report.push(Figure { name, value, unit: "ms", reach, less: true, peer: "" });
    }
}

/// Milliseconds of CPU in all threads, without what the idle node uses in that time.
fn cost(program: &Path, people: u32) -> f64 {
    let people = (0..people)
        .map(|id| format!("[[agent]]\nid = 'p{id}'\nname = 'Person {id}'\nqueues = ['q']\n"));
    let centre = "[[queue]]\nid = 'q'\n[[number]]\nnumber = '100'\nqueue = 'q'\n\
                  [[agent]]\nid = 'admin'\npassword = 'admin'\nrole = 'administrator'\n";
    let config = fresh_directory("people").join("node.toml");
    fs::write(&config, centre.to_owned() + &String::from_iter(people)).unwrap();
    let node = Node::start_program(program, &config, HTTP);
    let login = request("POST login", "", r#"{"user": "admin", "password": "admin"}"#);
    let add = |id: u32| {
        let route = format!("PUT configuration/people/new{id}");
        request(&route, login["token"].as_str().unwrap(), r#"{"queues": ["q"]}"#);
        std::thread::sleep(PAUSE);
    };
    // The first change stores everybody.
    (0..3).for_each(add);
    let spent = |work: &dyn Fn()| {
        let (began, before) = (Instant::now(), node.cpu_seconds());
        work();
        (node.cpu_seconds() - before, began.elapsed().as_secs_f64())
    };
    let (busy, busy_for) = spent(&|| (3..3 + ADDED).for_each(add));
    let (idle, idle_for) = spent(&|| std::thread::sleep(PAUSE * ADDED));
    (busy - idle * busy_for / idle_for) / f64::from(ADDED) * 1_000.0
}

/// `route` is a method and a path.
fn request(route: &str, token: &str, body: &str) -> Value {
    let (method, path) = route.split_once(' ').unwrap();
    let mut stream = TcpStream::connect(HTTP).unwrap();
    let head =
        format!("Host: {HTTP}\r\nAuthorization: Bearer {token}\r\nContent-Type: application/json");
    let text = format!(
        "{method} /api/v1/{path} HTTP/1.0\r\n{head}\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    );
    stream.write_all(text.as_bytes()).unwrap();
    let mut answer = String::new();
    stream.read_to_string(&mut answer).unwrap();
    assert_eq!(answer.split(' ').nth(1), Some("200"), "{answer}");
    serde_json::from_str(answer.split_once("\r\n\r\n").unwrap().1).unwrap()
}
