//! Asks the other members whether a node with an empty disk founds a cluster or joins one: see [`tandem_cluster::founding`].

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use tandem_cluster::NodeId;
use tandem_cluster::founding::{Decision, Standing, decide};
use tandem_cluster::store::{Store, StoreError, write_durably};
use tandem_keyring::Keyring;
use tandem_settings::address::endpoint::Endpoint;

use super::config::{ReplicaConfig, StartError};
use super::links::common::HANDSHAKE_TIMEOUT;
use super::links::handshake::{self, EMPTY, FOUNDING, LinkFailure};
use super::links::introduction::{self, Reply};

/// In the replica's folder.
const FILE: &str = "founding";

/// How long a node that lists only itself waits for a cluster to call it. Members dial every 200 ms.
const LISTEN_ALONE: Duration = Duration::from_millis(600);

/// How long the list of voters from a connecting node stays valid.
const CALL_COUNTS: Duration = Duration::from_secs(2);

/// How often the listener looks for a connection.
const ACCEPT_EVERY: Duration = Duration::from_millis(10);

/// Connections that are served at a time. Further ones are closed.
const CONNECTIONS_MAX: usize = 64;

/// The tokens of the disks that founded the cluster, if this folder was one of them.
pub(super) fn founders(data: &Path) -> BTreeSet<u64> {
    match read(&data.join(FILE)) {
        Ok(Some(Decision::Found { tokens })) => tokens,
        Ok(Some(Decision::Open { .. } | Decision::Join) | None) | Err(_) => BTreeSet::new(),
    }
}

/// The outcome of one round of questions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// Start as configured.
    Start,
    /// A cluster exists: start with `join`.
    Join,
    /// Ask again. The text says why, and what an operator can do.
    Wait(String),
}

/// A node that has not decided yet. It holds the folder and the cluster's port until it is dropped.
#[derive(Debug)]
pub struct Founding {
    node: NodeId,
    token: u64,
    members: BTreeMap<NodeId, Endpoint>,
    listen: SocketAddr,
    file: PathBuf,
    since: Instant,
    door: Arc<Door>,
    listening: Option<std::thread::JoinHandle<()>>,
    _store: Store,
}

/// What the threads that answer share.
#[derive(Debug)]
struct Door {
    keyring: Arc<Keyring>,
    standing: Standing,
    /// The nodes that have dialled this one as a member. `None` stops accepting them.
    callers: Mutex<Option<BTreeMap<NodeId, Caller>>>,
}

#[derive(Clone, Debug)]
struct Caller {
    /// A guess: the source of its call, and this node's port.
    address: SocketAddr,
    at: Instant,
    /// Release 1.0 does not name them.
    voters: Option<Vec<NodeId>>,
}

impl Founding {
    /// Begins to answer other nodes, or says at once how to start if there is nothing to find out.
    pub fn begin(config: &mut ReplicaConfig) -> Result<Result<Self, Step>, StartError> {
        let keyring = config.keyring();
        let asks = !config.join && config.members.contains_key(&config.node);
        let Some(listen) = config.listen.filter(|_| asks) else { return Ok(Err(Step::Start)) };
        let file = config.data.join(FILE);
        let disk = |error| StoreError::Disk { path: file.clone(), error };
        let store = match Store::open(&config.data, config.node) {
            // It has only waited under a wrong number, so nothing is lost.
            Err(StoreError::OtherNode { found, .. })
                if matches!(read(&file), Ok(Some(Decision::Open { .. } | Decision::Join)))
                    && !has_state(&Store::open(&config.data, found)?).map_err(disk)? =>
            {
                std::fs::remove_dir_all(&config.data).map_err(disk)?;
                Store::open(&config.data, config.node)?
            }
            opened => opened?,
        };
        let token = match read(&file).map_err(disk)? {
            Some(Decision::Join) => return Ok(Err(Step::Join)),
            Some(Decision::Found { .. }) => return Ok(Err(Step::Start)),
            _ if has_state(&store).map_err(disk)? => return Ok(Err(Step::Start)),
            Some(Decision::Open { token }) => token,
            None => rand::random(),
        };
        write(&file, &Decision::Open { token })?;
        let standing = Standing::Empty { token, members: config.members.keys().copied().collect() };
        let door = Arc::new(Door { keyring, standing, callers: Mutex::new(Some(BTreeMap::new())) });
        let (listener, answers) = (super::listener(listen)?, Arc::clone(&door));
        listener.set_nonblocking(true).map_err(StartError::Thread)?;
        let thread = std::thread::Builder::new().name("founding".to_owned());
        let listening = thread.spawn(move || answers.serve(&listener, listen.port()));
        Ok(Ok(Self {
            node: config.node,
            token,
            members: config.members.iter().map(|(id, at)| (*id, at.cluster.clone())).collect(),
            listen,
            file,
            since: Instant::now(),
            door,
            listening: Some(listening.map_err(StartError::Thread)?),
            _store: store,
        }))
    }

    /// Asks the other members, and the nodes that have called. A decision is on disk when this returns.
    pub fn ask(&self) -> Result<Step, StartError> {
        if self.members.len() == 1 {
            std::thread::sleep(LISTEN_ALONE.saturating_sub(self.since.elapsed()));
        }
        let (mut others, mut answers) = (self.members.clone(), BTreeMap::new());
        let callers = self.door.callers().clone().into_iter().flatten();
        for (node, caller) in callers.filter(|(node, _)| !self.members.contains_key(node)) {
            if let Some(voters) = caller.voters.filter(|_| caller.at.elapsed() < CALL_COUNTS) {
                answers.insert(node, Ok(Standing::Running { founders: BTreeSet::new(), voters }));
            } else {
                others.insert(node, caller.address.into());
            }
        }
        others.remove(&self.node);
        std::thread::scope(|scope| {
            let ask = |(node, at)| (node, scope.spawn(move || self.ask_one(node, &at)));
            let asked: Vec<_> = others.into_iter().map(ask).collect();
            let asked = asked.into_iter();
            answers.extend(asked.filter_map(|(node, thread)| Some((node, thread.join().ok()?))));
        });
        let members = self.members.keys().copied().collect();
        match decide((self.node, self.token), &members, &answers) {
            Ok(decision @ Decision::Join) => write(&self.file, &decision).map(|()| Step::Join),
            Ok(decision) => write(&self.file, &decision).map(|()| Step::Start),
            Err(why) => Ok(Step::Wait(why)),
        }
    }

    fn ask_one(&self, node: NodeId, endpoint: &Endpoint) -> Result<Standing, String> {
        let ask = |address: SocketAddr| {
            let socket = TcpStream::connect_timeout(&address, HANDSHAKE_TIMEOUT / 4)?;
            limit(&socket)?;
            let mut stream = handshake::connect(self.door.keyring.client(), socket, node)?;
            stream.write_all(&handshake::hello(FOUNDING, self.node))?;
            introduction::read(&mut stream)
        };
        let answer = endpoint.look_up(self.listen.ip()).and_then(|addresses| {
            let none = Err(io::ErrorKind::NotFound.into());
            addresses.into_iter().fold(none, |answer, at| answer.or_else(|_| ask(at)))
        });
        answer.map_err(|error| match LinkFailure::of(&error) {
            Some(failure) => format!("{endpoint}: {failure}"),
            None => format!("{endpoint}: {error}"),
        })
    }
}

impl Drop for Founding {
    fn drop(&mut self) {
        *self.door.callers() = None;
        if let Some(thread) = self.listening.take() {
            drop(thread.join());
        }
    }
}

impl Door {
    fn callers(&self) -> std::sync::MutexGuard<'_, Option<BTreeMap<NodeId, Caller>>> {
        self.callers.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn serve(self: Arc<Self>, listener: &TcpListener, port: u16) {
        while self.callers().is_some() {
            let Ok((socket, from)) = listener.accept() else {
                std::thread::sleep(ACCEPT_EVERY);
                continue;
            };
            if Arc::strong_count(&self) <= CONNECTIONS_MAX {
                // A caller that the file does not list most likely has the same port.
                let (door, at) = (Arc::clone(&self), SocketAddr::new(from.ip(), port));
                drop(std::thread::Builder::new().spawn(move || door.answer(socket, at)));
            }
        }
    }

    fn answer(&self, socket: TcpStream, from: SocketAddr) -> io::Result<()> {
        limit(&socket)?;
        let mut stream = handshake::greet(&self.keyring, socket)?;
        let note = |node, voters| {
            if let Some(callers) = &mut *self.callers() {
                callers.insert(node, Caller { address: from, at: Instant::now(), voters });
            }
        };
        if let Some(card) = introduction::read_card(&mut stream)? {
            note(card.node, Some(card.view.voters));
            return introduction::write(&mut stream, &Reply::Empty);
        }
        let (node, purpose) = handshake::read_hello(&mut stream)?;
        if purpose == FOUNDING {
            return introduction::write(&mut stream, &self.standing);
        }
        note(node, None);
        stream.write_all(&[EMPTY])
    }
}

/// Every log begins with a snapshot.
fn has_state(store: &Store) -> io::Result<bool> {
    Ok(store.snapshots().read_dir()?.next().is_some())
}

fn limit(socket: &TcpStream) -> io::Result<()> {
    socket.set_nodelay(true)?;
    socket.set_read_timeout(Some(HANDSHAKE_TIMEOUT))?;
    socket.set_write_timeout(Some(HANDSHAKE_TIMEOUT))
}

fn read(file: &Path) -> io::Result<Option<Decision>> {
    match std::fs::read(file) {
        Ok(bytes) => Ok(Some(serde_json::from_slice(&bytes)?)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

fn write(file: &Path, decision: &Decision) -> Result<(), StartError> {
    let bytes = serde_json::to_vec(decision).expect("it has only numbers");
    write_durably(file, &[&bytes])
        .map_err(|error| StoreError::Disk { path: file.to_owned(), error }.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_number_can_be_corrected_only_while_the_disk_is_empty() {
        let data = tempfile::tempdir().unwrap();
        let begin = |node| {
            let mut config = ReplicaConfig::new(node, data.path().join("replica"));
            let any = SocketAddr::from(([127, 0, 0, 1], 0));
            config.members = [1, 3].map(|node| (node, any.into())).into();
            (config.listen, config.secret) = (Some(any), b"secret".to_vec());
            Founding::begin(&mut config).map(|founding| founding.is_ok())
        };
        assert!(begin(1).unwrap() && begin(3).unwrap());
        std::fs::write(data.path().join("replica/snapshots/1"), "state").unwrap();
        assert!(matches!(begin(1), Err(StartError::Store(StoreError::OtherNode { found: 3, .. }))));
    }
}
