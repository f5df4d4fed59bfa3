//! A web service that notes every event with the time of its arrival.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::atomic::{AtomicU16, Ordering::Relaxed};
use std::sync::{Arc, Mutex};

use serde_json::Value;
use tandem_settings::clock::unix_ms;

pub(crate) struct Receiver {
    pub(crate) url: String,
    /// What it answers.
    pub(super) status: AtomicU16,
    /// The rest of its answer: more headers, and the body.
    pub(super) answer: Mutex<(String, String)>,
    /// The lines of the last request's head.
    pub(super) head: Mutex<Vec<String>>,
    events: Mutex<Vec<(u64, Value)>>,
}

impl Receiver {
    pub(crate) fn start() -> Arc<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}/", listener.local_addr().unwrap());
        let receiver = Arc::new(Self {
            url,
            status: 200.into(),
            answer: Mutex::default(),
            head: Mutex::default(),
            events: Mutex::default(),
        });
        let shared = Arc::clone(&receiver);
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let shared = Arc::clone(&shared);
                std::thread::spawn(move || while shared.serve(&stream).is_some() {});
            }
        });
        receiver
    }

    pub(crate) fn events(&self) -> Vec<(u64, Value)> {
        self.events.lock().unwrap().clone()
    }

    pub(super) fn count(&self) -> usize {
        self.events.lock().unwrap().len()
    }

    fn serve(&self, mut stream: &TcpStream) -> Option<()> {
        let mut reader = BufReader::new(stream);
        let lines = (&mut reader).lines().map_while(Result::ok);
        let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
        let header = |name: &str| head.iter().find_map(|line| line.strip_prefix(name));
        let mut body = vec![0; header("content-length: ")?.parse().ok()?];
        reader.read_exact(&mut body).ok()?;
        let event: Value = serde_json::from_slice(&body).unwrap();
        assert_eq!(event["id"].as_str(), header("webhook-id: "));
        self.events.lock().unwrap().push((unix_ms(), event));
        let status = self.status.load(Relaxed);
        let (headers, body) = self.answer.lock().unwrap().clone();
        *self.head.lock().unwrap() = head;
        let answer = format!(
            "HTTP/1.1 {status} X\r\nLocation: {}\r\n{headers}Content-Length: {}\r\n\r\n{body}",
            self.url,
            body.len()
        );
        stream.write_all(answer.as_bytes()).ok()
    }
}
