//! An HTTP server on loopback that plays a provider: it answers by a script, and remembers its requests.

use tandem_channel_settings::sms::Gateway;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

use super::*;

/// For a request's target, and how often that was asked for before: the raw answer. An empty one is silence.
type Script = dyn Fn(&str, usize) -> Vec<u8> + Send + Sync;

pub(super) struct Server {
    pub(super) url: String,
    requests: Arc<Mutex<Vec<String>>>,
}

impl Server {
    pub(super) async fn start(
        script: impl Fn(&str, usize) -> Vec<u8> + Send + Sync + 'static,
    ) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let (script, requests): (Arc<Script>, Arc<Mutex<_>>) = (Arc::new(script), Arc::default());
        let kept = requests.clone();
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(talk(BufReader::new(stream), script.clone(), kept.clone()));
            }
        });
        Self { url, requests }
    }

    /// An example of the manual, with this server in the provider's place.
    pub(super) fn plays(&self, example: &str) -> Gateway {
        let mut settings: Gateway = documented(example);
        for url in [&mut settings.url, &mut settings.template_url] {
            if let Some(path) = url.splitn(4, '/').nth(3) {
                *url = format!("{}/{path}", self.url);
            }
        }
        Gateway { media_hosts: Vec::new(), ..settings }
    }

    /// Each with its head and its body.
    pub(super) fn requests(&self) -> Vec<String> {
        self.requests.lock().unwrap().clone()
    }
}

/// `header` is one more line of the head, or empty.
pub(super) fn answer(status: u16, header: &str, body: impl AsRef<[u8]>) -> Vec<u8> {
    let body = body.as_ref();
    let head = format!(
        "HTTP/1.1 {status} X\r\nconnection: close\r\ncontent-length: {}\r\n{header}",
        body.len()
    );
    [head.trim_end().as_bytes(), b"\r\n\r\n", body].concat()
}

async fn talk(
    mut stream: BufReader<TcpStream>,
    script: Arc<Script>,
    requests: Arc<Mutex<Vec<String>>>,
) -> Option<()> {
    let mut request = String::new();
    while stream.read_line(&mut request).await.ok()? > 2 {}
    let length = request.lines().find_map(|line| line.strip_prefix("content-length: "));
    let length = length.map_or(0, |it| it.parse().unwrap());
    (&mut stream).take(length).read_to_string(&mut request).await.ok()?;
    let target = request.split(' ').nth(1)?.to_owned();
    let before = {
        let mut requests = requests.lock().unwrap();
        requests.push(request);
        requests.iter().filter(|it| it.split(' ').nth(1) == Some(&target)).count() - 1
    };
    stream.write_all(&script(&target, before)).await.ok()?;
    stream.read_u8().await.ok().map(drop)
}
