//! An S3 server that is not ours (moto), behind a relay that can be cut to play an outage.
//!
//! `make test` installs it into `target/s3`; `TANDEM_MOTO_SERVER` names another copy. It keeps its objects in memory,
//! and does not verify signatures.

use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex};

use super::person::A_MINUTE;
use super::{get, request, wait_until};

/// The only bucket.
pub const BUCKET: &str = "tandem";

/// The connections through the relay, or `None` during an outage.
type Open = Arc<Mutex<Option<Vec<TcpStream>>>>;

pub struct S3 {
    server: Child,
    direct: SocketAddr,
    relay: SocketAddr,
    open: Open,
}

impl S3 {
    /// At this address of the loopback.
    pub fn start(ip: &str) -> Self {
        let installed = Path::new(env!("CARGO_TARGET_TMPDIR")).with_file_name("s3/bin/moto_server");
        let program = std::env::var_os("TANDEM_MOTO_SERVER").unwrap_or(installed.into());
        let server = Command::new(program)
            .args(["-H", ip, "-p", "9000"])
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .expect("`make test` has installed the S3 server");
        let listener = TcpListener::bind((ip, 0)).unwrap();
        let (direct, relay) =
            (format!("{ip}:9000").parse().unwrap(), listener.local_addr().unwrap());
        let s3 = Self { server, direct, relay, open: Arc::new(Mutex::new(Some(Vec::new()))) };
        wait_until("the S3 server makes a bucket", A_MINUTE, || {
            request(direct, "PUT", &format!("/{BUCKET}"), None, "").is_ok_and(|of| of.0 == 200)
        });
        let open = Arc::clone(&s3.open);
        std::thread::spawn(move || {
            listener.incoming().flatten().filter_map(|client| pass(client, direct, &open)).count()
        });
        s3
    }

    /// The section of a configuration that leads here. More keys can be appended.
    pub fn section(&self) -> String {
        let keys = "access_key = 'testing'\nsecret_key = 'testing'";
        format!("\n[object_store]\nendpoint = 'http://{}'\n{keys}\n", self.relay)
    }

    /// Begins or ends an outage.
    pub fn set_reachable(&self, is_reachable: bool) {
        let before =
            std::mem::replace(&mut *self.open.lock().unwrap(), is_reachable.then(Vec::new));
        before.iter().flatten().for_each(|stream| drop(stream.shutdown(Shutdown::Both)));
    }

    /// The keys of the first thousand objects with this prefix.
    pub fn keys(&self, prefix: &str) -> Vec<String> {
        let (_, xml) = get(self.direct, &format!("/{BUCKET}?prefix={prefix}"), None).unwrap();
        let key = |rest: &str| rest.split('<').next().unwrap().to_owned();
        xml.split("<Key>").skip(1).map(key).collect()
    }

    pub fn put(&self, key: &str, content: &str) {
        let path = format!("/{BUCKET}/{key}");
        assert_eq!(request(self.direct, "PUT", &path, Some("testing"), content).unwrap().0, 200);
    }

    pub fn delete(&self, key: &str) {
        let path = format!("/{BUCKET}/{key}");
        assert_eq!(request(self.direct, "DELETE", &path, Some("testing"), "").unwrap().0, 204);
    }
}

impl Drop for S3 {
    fn drop(&mut self) {
        drop(self.server.kill());
        drop(self.server.wait());
    }
}

fn pass(client: TcpStream, to: SocketAddr, open: &Open) -> Option<()> {
    open.lock().unwrap().as_mut()?.push(client.try_clone().ok()?);
    let server = TcpStream::connect(to).ok()?;
    for (mut from, mut to) in
        [(client.try_clone().ok()?, server.try_clone().ok()?), (server, client)]
    {
        std::thread::spawn(move || {
            drop(std::io::copy(&mut from, &mut to));
            drop(to.shutdown(Shutdown::Write));
        });
    }
    Some(())
}
