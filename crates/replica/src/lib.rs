//! The replica of a node: Raft on its own thread, links to the other members, and the state.
//!
//! Owns the threads, the sockets and the clock around [`tandem_cluster`]. The state is an opaque [`Machine`]. Read:
//! `machine` (what is replicated), `handle` (the interface), `start` (recovery from disk), `thread` (the loop),
//! `background_writer` (writes that lag behind the log), `records` (their comparison and repair), `links` and `beats` (the
//! sockets), `addresses` (where the members are), `founding` (starting with an empty disk), `identity` (who is admitted),
//! `disk_watch` (a disk that hangs).

mod addresses;
mod background_writer;
mod beats;
mod catching_up;
mod clock;
mod config;
pub mod directory_lease;
mod disk_watch;
mod failover;
mod fatal;
pub mod founding;
mod handle;
mod identity;
mod inputs;
mod links;
mod logger;
mod machine;
mod peers;
mod pending;
mod place;
mod presence;
mod purge;
mod records;
mod recovery;
mod refusal;
mod start;
mod state;
mod thread;
mod write_behind;

pub use addresses::MemberAddress;
pub use config::{ReplicaConfig, StartError};
pub use fatal::Fatal;
pub use handle::{
    Answer, ChangeFailed, PROPOSALS_WAITING_MAX, Proposal, ProposalError, ReadError, ReplicaHandle,
};
pub use links::handshake::LinkFailure;
pub use machine::{Applied, Machine, RestoreError};
pub use place::Place;
pub use presence::Lease;
pub use records::{Compared, Fault, RecordsHandle};
pub use recovery::{RecoverError, Recovery};
pub use tandem_keyring::{Keyring, Sealer};

use addresses::Addresses;
use background_writer::BackgroundWriter;
use fatal::run_or_fail;
use handle::{Input, Shared};
use links::Links;
use links::common::{Common, Inbox};
use pending::Pending;
use presence::Present;
use records::{Checks, RecordsRequest, Writer};
use start::{Recovered, recover};
use state::State;
use std::net::{SocketAddr, TcpListener};
use std::sync::{Arc, Mutex, PoisonError, RwLock};
use tandem_cluster::Log;
use tandem_cluster::presence::Presence;
use tandem_cluster::records::{Records, Source};
use thread::RaftThread;
use tokio::sync::watch;

/// The replica's thread.
#[derive(Debug)]
pub struct Replica {
    thread: std::thread::JoinHandle<()>,
    present: Arc<Present>,
    beats: Option<std::thread::JoinHandle<()>>,
}

fn listener(address: SocketAddr) -> Result<TcpListener, StartError> {
    TcpListener::bind(address).map_err(|error| StartError::Listen { address, error })
}

fn spawn<M: Machine>(raft: RaftThread<M>) -> Result<std::thread::JoinHandle<()>, StartError> {
    let fatal = Arc::clone(&raft.config.fatal);
    let run = move || run_or_fail("Raft", &fatal, || raft.run());
    std::thread::Builder::new().name("raft".to_owned()).spawn(run).map_err(StartError::Thread)
}

fn push_to<T: Send + 'static>(list: &Arc<Mutex<Vec<T>>>) -> Box<impl Fn(T) + Send + use<T>> {
    let list = Arc::clone(list);
    Box::new(move |item| list.lock().unwrap_or_else(PoisonError::into_inner).push(item))
}

impl Replica {
    /// Opens the data directory, restores `machine` to its last state, and starts.
    pub fn start<M: Machine>(
        mut config: ReplicaConfig,
        machine: M,
    ) -> Result<(ReplicaHandle<M>, Self), StartError> {
        let listener = config.listen.map(listener).transpose()?;
        let Recovered { store, driver, machine, files, cache, records, kept, admission } =
            recover(&mut config, machine)?;
        let incarnation = (config.clock)();
        let presence = Presence::new(config.node, incarnation, config.presence);
        let present = Arc::new(Present::new(presence, Arc::clone(&config.clock)));
        present.disk.start().map_err(StartError::Thread)?;
        present
            .disk
            .start_probe(&config.data, config.directory.clone())
            .map_err(StartError::Thread)?;
        let (sender, inputs) = inputs::channel();
        let (recorded, written) = watch::channel(records.as_ref().map_or(0, Records::applied));
        let source = records.as_ref().map(|_| Arc::new(Source::new(&store.records())));
        let orders = Arc::clone(&sender);
        let orders =
            Box::new(move |order: RecordsRequest| drop(orders.try_send(Input::Records(order))));
        let checks = Checks::new(&config, &store, records.as_ref().zip(source.as_ref()), orders);
        let shared = Arc::new(Shared {
            inputs: sender,
            machine: RwLock::new(machine),
            status: RwLock::new(driver.status()),
            addresses: RwLock::default(),
            waiting: 0.into(),
            metrics: Arc::clone(&config.metrics),
            disk_low: false.into(),
            clock_ahead_ms: 0.into(),
            present: Arc::clone(&present),
            recorded: written,
        });
        let inbox: Arc<dyn Inbox> = Arc::<Shared<M>>::clone(&shared);
        let keys = (config.keyring(), config.take_secret(), admission);
        let gaps = config.metrics.beat_gap_seconds.clone();
        let own = Arc::clone(&present);
        let common = Arc::new(Common::new(config.node, keys, files.clone(), inbox, own));
        let handle = RecordsHandle::new(&common, &checks, records.is_some());
        let handle = ReplicaHandle { shared: Arc::clone(&shared), records: handle };
        let beats =
            beats::start(Arc::clone(&common), config.listen, gaps).map_err(StartError::Thread)?;
        let links = Links::start(common, listener).map_err(StartError::Thread)?;
        let snapshot = driver.log().snapshot().map_or(0, |s| s.get_metadata().index);
        let background = BackgroundWriter {
            cache,
            records: records.map(|its| Writer::new(its, (snapshot, kept), checks, recorded)),
            files: files.clone(),
            purger: driver.log().purger(),
            fatal: Arc::clone(&config.fatal),
            directory: config.directory.clone(),
        };
        let snapshotted: Arc<Mutex<Vec<_>>> = Arc::default();
        let background = background.start(push_to(&snapshotted)).map_err(StartError::Thread)?;
        let mut raft = RaftThread {
            addresses: Addresses::new(config.node, config.listen),
            pending: Pending::new(config.node, incarnation, config.proposal_timeout),
            state: State::new(kept, snapshot),
            config,
            store,
            driver,
            shared,
            inputs,
            links,
            files,
            background,
            records: source,
            snapshotted,
        };
        raft.set_peers(&raft.driver.status().members);
        Ok((handle, Self { thread: spawn(raft)?, present, beats }))
    }

    /// Waits for the end of the thread after [`ReplicaHandle::shutdown`]: state and records are
    /// on disk then, and another replica can have its address.
    pub fn join(self) {
        drop(self.thread.join());
        self.present.stop();
        if let Some(beats) = self.beats {
            drop(beats.join());
        }
    }
}
