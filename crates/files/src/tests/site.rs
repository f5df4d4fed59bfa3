//! Several stores in one process, each behind a minimal HTTPS server, with rows in memory.

use std::collections::BTreeMap;
use std::fs::File;
use std::path::PathBuf;
use std::time::SystemTime;

use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::{Accept, TlsAcceptor};

use crate::*;

pub(super) struct Site {
    folder: tempfile::TempDir,
    nodes: BTreeMap<u64, Node>,
    pub(super) timing: Timing,
}

struct Node {
    files: Arc<Files>,
    rows: Arc<Rows>,
    address: SocketAddr,
    is_down: Arc<AtomicBool>,
}

#[derive(Debug, Default)]
pub(super) struct Rows {
    pub(super) needed: Mutex<BTreeMap<Key, Need>>,
    pub(super) are_in_doubt: AtomicBool,
    /// How long reading a page takes.
    pub(super) delay: Mutex<Duration>,
}

impl Site {
    /// Files are never too young to be deleted, and silent members are waited for.
    pub(super) fn empty() -> Self {
        let timing = Timing { absence: Duration::MAX, unused: Duration::ZERO };
        Self { folder: tempfile::tempdir().unwrap(), nodes: BTreeMap::new(), timing }
    }

    pub(super) async fn of(count: u64) -> Self {
        Self::empty().with(count).await
    }

    pub(super) async fn with(mut self, count: u64) -> Self {
        for node in 1..=count {
            self.add(node).await;
        }
        self
    }

    pub(super) async fn add(&mut self, node: u64) {
        let keyring = Arc::new(tandem_keyring::Keyring::new(node, &[b"secret"], None));
        let tls = TlsAcceptor::from(keyring.server());
        let cluster =
            Cluster { members: Vec::new(), key: PeerKey::from_secret(b"secret"), keyring };
        let files = Files::new(node, &self.data(node), Peers::new(node, cluster));
        let files = Arc::new(Files { timing: self.timing, ..files });
        let rows = Arc::new(Rows::default());
        if let Some(other) = self.nodes.values().next() {
            *lock(&rows.needed) = lock(&other.rows.needed).clone();
        }
        files.use_needs(rows.clone());
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let (address, is_down) = (listener.local_addr().unwrap(), Arc::new(AtomicBool::new(false)));
        let (served, down) = (Arc::clone(&files), Arc::clone(&is_down));
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                if !down.load(Ordering::Relaxed) {
                    tokio::spawn(serve(tls.accept(stream), Arc::clone(&served)));
                }
            }
        });
        self.nodes.insert(node, Node { files, rows, address, is_down });
        self.tell_members();
    }

    /// Removes a member and destroys its disk.
    pub(super) fn remove(&mut self, node: u64) {
        self.set_down(node, true);
        self.nodes.remove(&node);
        drop(std::fs::remove_dir_all(self.data(node)));
        self.tell_members();
    }

    fn tell_members(&self) {
        let members: Vec<_> =
            self.nodes.iter().map(|(id, node)| (*id, Some(node.address))).collect();
        self.nodes.values().for_each(|node| node.files.set_members(members.clone()));
    }

    pub(super) fn set_down(&self, node: u64, is_down: bool) {
        self.nodes[&node].is_down.store(is_down, Ordering::Relaxed);
    }

    pub(super) fn data(&self, node: u64) -> PathBuf {
        self.folder.path().join(node.to_string())
    }

    pub(super) fn at(&self, node: u64) -> &Arc<Files> {
        &self.nodes[&node].files
    }

    pub(super) fn rows(&self, node: u64) -> &Rows {
        &self.nodes[&node].rows
    }

    /// Changes a row on all nodes.
    pub(super) fn commit(&self, hash: Hash, need: Need) {
        for node in self.nodes.values() {
            let mut needed = lock(&node.rows.needed);
            match need {
                Need::Unused => needed.remove(&hash.into()),
                Need::Needed | Need::LossAccepted => needed.insert(hash.into(), need),
            };
        }
    }

    /// Puts a file at a node, and commits a row that needs it.
    pub(super) async fn put(&self, node: u64, content: &[u8]) -> Hash {
        let hash = self.at(node).put(content.to_vec()).await.unwrap().hash;
        self.commit(hash, Need::Needed);
        hash
    }

    pub(super) fn holders(&self, hash: Hash) -> Vec<u64> {
        self.nodes.keys().copied().filter(|node| path(&self.data(*node), hash).exists()).collect()
    }

    /// Flips one bit without changing the file's time, as a disk does.
    pub(super) fn damage(&self, node: u64, hash: Hash) {
        let path = path(&self.data(node), hash);
        let modified = path.metadata().unwrap().modified().unwrap();
        let mut content = std::fs::read(&path).unwrap();
        content[0] ^= 1;
        std::fs::write(&path, content).unwrap();
        File::open(&path).unwrap().set_modified(modified).unwrap();
    }

    pub(super) async fn pass(&self, node: u64, leaving: Option<u64>) -> Report {
        Report { at: 0, ..self.at(node).pass(leaving).await.unwrap() }
    }
}

async fn serve(stream: Accept<TcpStream>, files: Arc<Files>) -> io::Result<()> {
    let mut stream = BufReader::new(stream.await?);
    let (mut line, mut headers) = (String::new(), BTreeMap::new());
    while stream.read_line(&mut line).await? > 2 {
        if let Some((name, value)) = line.trim().split_once(": ") {
            headers.insert(name.to_owned(), value.to_owned());
        }
        line.clear();
    }
    let mut body = vec![0; headers["content-length"].parse().unwrap()];
    stream.read_exact(&mut body).await?;
    let asked = Asked { method: "POST", target: ROUTE, body: &body };
    assert!(files.peers().verify(&headers["authorization"], &asked).is_some());
    let (status, body) = files.answer(&body).await.map_or((500, Vec::new()), |body| (200, body));
    let length = body.len();
    let head =
        format!("HTTP/1.1 {status} -\r\nconnection: close\r\ncontent-length: {length}\r\n\r\n");
    stream.write_all(&[head.as_bytes(), &body[..]].concat()).await?;
    stream.shutdown().await
}

impl Needs for Rows {
    fn catch_up(&self) -> Pending<'_, io::Result<()>> {
        let in_doubt = self.are_in_doubt.load(Ordering::Relaxed);
        Box::pin(async move { if in_doubt { Err(io::Error::other("in doubt")) } else { Ok(()) } })
    }

    fn page(&self, after: Option<Key>) -> Pending<'_, io::Result<Vec<Key>>> {
        let needed = lock(&self.needed);
        let later = needed.keys().filter(|key| Some(*key) > after.as_ref());
        let (page, delay) = (later.take(7).cloned().collect(), *lock(&self.delay));
        Box::pin(async move {
            if !delay.is_zero() {
                tokio::time::sleep(delay).await;
            }
            Ok(page)
        })
    }

    fn of(&self, keys: Vec<Key>) -> Pending<'_, io::Result<Vec<Need>>> {
        let needed = lock(&self.needed);
        let found = keys.iter().map(|key| needed.get(key).copied().unwrap_or(Need::Unused));
        Box::pin(std::future::ready(Ok(found.collect())))
    }

    fn unfinished(&self, _: u64) -> Pending<'_, io::Result<u64>> {
        Box::pin(async { Ok(0) })
    }
}

#[derive(Debug, Default)]
pub(super) struct MemoryBucket {
    pub(super) objects: Mutex<BTreeMap<String, Vec<u8>>>,
    pub(super) is_down: AtomicBool,
}

impl MemoryBucket {
    fn with<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut BTreeMap<String, Vec<u8>>) -> io::Result<T>,
    ) -> Pending<'static, io::Result<T>> {
        Box::pin(std::future::ready(match self.is_down.load(Ordering::Relaxed) {
            true => Err(io::Error::other("down")),
            false => work(&mut lock(&self.objects)),
        }))
    }
}

impl Bucket for MemoryBucket {
    fn upload<'a>(&'a self, object: &'a str, from: &'a Path) -> Pending<'a, io::Result<()>> {
        self.with(|all| std::fs::read(from).map(|content| drop(all.insert(object.into(), content))))
    }

    fn download<'a>(&'a self, object: &'a str, to: &'a Path) -> Pending<'a, io::Result<()>> {
        self.with(|all| std::fs::write(to, all.get(object).ok_or(io::ErrorKind::NotFound)?))
    }

    fn read<'a>(
        &'a self,
        object: &'a str,
        range: std::ops::Range<u64>,
    ) -> Pending<'a, io::Result<Vec<u8>>> {
        self.with(|all| {
            let content = all.get(object).ok_or(io::ErrorKind::NotFound)?;
            Ok(content[range.start as usize..content.len().min(range.end as usize)].to_vec())
        })
    }

    fn delete<'a>(&'a self, object: &'a str) -> Pending<'a, io::Result<()>> {
        self.with(|all| {
            all.remove(object);
            Ok(())
        })
    }

    fn list<'a>(
        &'a self,
        folder: &'a str,
        after: &'a str,
    ) -> Pending<'a, io::Result<Vec<(String, SystemTime)>>> {
        self.with(|all| {
            let names = all.keys().filter(|name| name.starts_with(folder) && name.as_str() > after);
            Ok(names.take(3).map(|name| (name.clone(), UNIX_EPOCH)).collect())
        })
    }
}
