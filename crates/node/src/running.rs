//! Starts a node from its configuration, and stops it.
//!
//! Ensures the order: nothing is opened to callers before the state is loaded, and nothing is closed before calls have had time
//! to end. Desks are served elsewhere.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU8, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, OnceLock, RwLock, Weak};
use std::time::Duration;

use anyhow::{Context as _, bail};
use sha2::{Digest as _, Sha256};
use tandem_audio::media_engine::{Engine, EngineConfig, PortEvent};
use tandem_audio::recordings::Recordings;
use tandem_audio::sounds;
use tandem_audio::speech::{PromptStore, SpeechSynthesizer};
use tandem_center::version::OLDEST;
use tandem_center::{CallId, Directory, HomeId, NodeId};
use tandem_cluster::presence::Timing;
use tandem_history::Copier;
use tandem_host::service::{Features, Later};
use tandem_postgres_address::Target;
use tandem_protocol::metrics::Metrics;
use tandem_records::Sink;
use tandem_records::audit::journal::Journal;
use tandem_replica::directory_lease::DirectoryLease;
use tandem_replica::{Lease, Replica, ReplicaConfig, ReplicaHandle};
use tandem_settings::address::names::Names;
use tandem_settings::address::settings::TakeoverMode;
use tandem_settings::address::{AddressBackend, machine};
use tandem_settings::config::sections::{Failover, Member};
use tandem_settings::config::{Config, Origin};
use tandem_settings::private;
use tandem_settings::stations::{ServiceAddress, Station, Stations};
use tandem_sip::leg::{SessionTimer, Settings};
use tandem_sip::sdp::{Capabilities, PTIME_MS_USUAL};
use tandem_store::Reader;
use tandem_store::search::Search;

use crate::actors::call;
use crate::actors::registrar::authenticator;
use crate::actors::replica::CenterMachine;
use crate::actors::sip_sockets::SipSockets;
use crate::actors::supervisor::Supervisor;
use crate::certificate::Shown;
use crate::events::EventLog;
use crate::flows::{self, FlowFolder};
use crate::in_force::{self, InForce, around};
use crate::ivr_http::IvrHttp;
use crate::node::Node;
use crate::own_files::OwnFiles;
use crate::trunks::Prober;
use crate::{advice, drain, files, voices};

/// Returns when the replica's data has a format version that a node serves.
pub type Migrate = Box<
    dyn FnOnce(Config, ReplicaHandle<CenterMachine>) -> Later<'static, anyhow::Result<()>> + Send,
>;

/// A node that runs.
#[derive(Debug)]
pub struct Running {
    /// What its actors share.
    pub node: Arc<Node>,
    replica: Replica,
}

/// How long a node that ends waits for answers to the last messages of calls that are over.
const ANSWERED_WITHIN: Duration = Duration::from_secs(2);

/// How often the space on the disk is looked at.
const DISK_LOOKED_AT_EVERY: Duration = Duration::from_secs(1);

impl Running {
    /// Starts it, in a data directory that is held for as long as the lease.
    ///
    /// `migrate` runs while only the replica does. It must return only when the data has a version that a node serves, or
    /// when there is no data yet.
    ///
    /// # Errors
    /// What stands in the way, and what to do about it.
    pub fn start(
        config: Config,
        metrics: Arc<Metrics>,
        directory_lease: DirectoryLease,
        voice_and_https: (Arc<dyn SpeechSynthesizer>, Arc<Shown>),
        features: (Features, Migrate),
    ) -> Later<'static, anyhow::Result<Self>> {
        // An async function is compiled in the crate that awaits it, and with this one the Raft thread and the actors would be.
        Box::pin(Self::build(config, metrics, directory_lease, voice_and_https, features))
    }

    #[expect(clippy::too_many_lines, reason = "one line for each field of the node")]
    async fn build(
        config: Config,
        metrics: Arc<Metrics>,
        directory_lease: DirectoryLease,
        (voice, https): (Arc<dyn SpeechSynthesizer>, Arc<Shown>),
        (features, migrate): (Features, Migrate),
    ) -> anyhow::Result<Self> {
        let (data, id) = (data_directory(&config)?, NodeId(config.node.id.get().into()));
        let (outlet, events) = (Arc::new(OnceLock::new()), Arc::new(EventLog::default()));
        let version_hold = crate::version_hold::VersionHold::of(&config);
        let mut raft = replica_config(&config, &metrics, &directory_lease, &features)?;
        // Before any recording starts, so that all files found there are from a previous process.
        let (file_store, recordings, object_store) = files::open(&config, &outlet, raft.keyring())?;
        let machine = CenterMachine::new(id, Arc::clone(&events), Arc::clone(&outlet));
        let (handle, replica) = Replica::start(raft, machine)?;
        migrate(config.clone(), handle.clone()).await?;
        let Place { backend, sockets, home, own } = place(&config, id)?;
        let leases = (handle.lease(), directory_lease.clone());
        let engine = start_engine(&config, leases, Arc::clone(&outlet), Arc::clone(&recordings))?;
        let (prompts, speech) = voices::prompt_store(&config, voice)?;
        let (folder, directory) = directory(&config, &prompts);
        let (nonce_key, records) = (nonce_key(&config), Reader::of_node(&config.node.data));
        let node = Arc::new(Node {
            id,
            lease: handle.lease(),
            stations: Stations::new(own),
            https,
            address: backend.map(Arc::new),
            home,
            replica: handle,
            router: Default::default(),
            actors: Default::default(),
            engine,
            prompts,
            speech,
            web: Arc::new(IvrHttp::new().context("no HTTP client for flows")?),
            loading: Default::default(),
            loaded: Default::default(),
            version_hold,
            mode: Default::default(),
            in_force: RwLock::new(Arc::new(InForce::of_files(&config, &directory, &metrics)?)),
            metrics,
            events,
            journal: journal(directory_lease, &data, id)?,
            prober: Prober::new(in_force::paces(&config)),
            capabilities: capabilities(&config),
            in_band_dtmf: config.media.in_band_dtmf,
            file_store,
            object_store,
            recordings,
            history: OnceLock::new(),
            archive: crate::archive::Archive::new(database(&config)),
            music: sounds::music(&config)?,
            ringback: sounds::ringback(&config)?,
            alarms: Default::default(),
            lag: Default::default(),
            leaseless: Default::default(),
            draining: AtomicBool::new(false),
            desks_go: tokio::sync::watch::Sender::new(false),
            disk_full: AtomicBool::new(false),
            recordings_over_limit: AtomicBool::new(false),
            purge_failure: Mutex::default(),
            settings: Arc::new(settings(&config)),
            dispatcher: OnceLock::new(),
            arrivals_uncommitted: AtomicUsize::new(0),
            diagnostics: Default::default(),
            subscriptions: Default::default(),
            strangers: Arc::default(),
            unknown_callers: Default::default(),
            weak_sign_ins: Default::default(),
            scanners: Default::default(),
            call_counter: Default::default(),
            writes: AtomicU8::new(OLDEST),
            announcing: AtomicBool::new(false),
            announced: AtomicBool::new(false),
            caught_up: AtomicBool::new(false),
            relays: Default::default(),
            local_calls: Default::default(),
            calls_restored: AtomicBool::new(false),
            search: Arc::new(Search::beside(records.file(), features.catalog.clone())),
            records,
            sealer: tandem_replica::Sealer::new(&config.cluster.node_secrets()),
            dial_out: Mutex::new(authenticator(&config.sip, &nonce_key)),
            nonce_key,
            alone: AtomicBool::new(config.cluster.member.len() < 2 && !config.cluster.join),
            refused_phones: Arc::default(),
            findings: Mutex::default(),
            files: Mutex::new(OwnFiles::new(&config, directory, &features)),
            features,
            sockets,
            config,
        });
        let _ = outlet.set(Arc::downgrade(&node));
        start_actors(&node).await.map(|()| follow_flows(&node, folder))?;
        Ok(Self { node, replica })
    }

    /// Hands the address with its calls, and the leadership, to other nodes. Where nobody takes
    /// them, refuses new calls and waits until those in progress have ended, at most as long as is
    /// configured. Then stops, when its desks are gone.
    pub async fn drain(self, desks_gone: impl Future<Output = ()>) {
        match drain::hand_over(&self.node).await {
            Ok(()) => tracing::info!("everything is handed over"),
            Err(error) => tracing::warn!("calls are not handed over: {error}"),
        }
        self.node.draining.store(true, Ordering::Relaxed);
        // Otherwise providers would keep sending calls to this node's registration.
        self.node.prober.sign_off().await;
        let patience = Duration::from_secs(self.node.config.node.drain_seconds.get().into());
        let router = &self.node.router;
        let drained = until(|| router.calls_active() <= router.calls_ended());
        tracing::info!(calls = self.node.router.calls_active(), "draining");
        if tokio::time::timeout(patience, drained).await.is_err() {
            crate::emergency::wait_for_calls(&self.node).await;
            let calls = self.node.router.calls_active();
            tracing::warn!(calls, "stopping with calls in progress");
        }
        // An ended call may still retransmit its last message, and the far end may never answer.
        let answered = until(|| router.calls_active() == 0);
        let _unanswered = tokio::time::timeout(ANSWERED_WITHIN, answered).await;
        // Desks saw their calls end; now they may go.
        desks_gone.await;
        let _unstored =
            tokio::time::timeout(ANSWERED_WITHIN, self.node.store_audio_quality()).await;
        self.node.replica.shutdown();
        let Self { node, replica } = self;
        let stop = move || {
            replica.join();
            node.journal.stop();
        };
        let _ = tokio::task::spawn_blocking(stop).await;
    }
}

async fn start_actors(node: &Arc<Node>) -> anyhow::Result<()> {
    // From here on it follows what is applied.
    node.replica.read_local(|machine| machine.tell_version(node));
    // Otherwise the node would act on its file for a moment, and register with a provider that was removed, for example.
    if !node.is_witness() {
        node.load_published();
    }
    crate::trial::start(node);
    Supervisor::start(node).await?;
    crate::workers::start(node);
    Ok(())
}

async fn until(is_so: impl Fn() -> bool) {
    while !is_so() {
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

/// Where a node is on the network.
struct Place {
    /// How its address moves to another node when it fails, if it does.
    backend: Option<AddressBackend>,
    sockets: Arc<SipSockets>,
    home: Option<(HomeId, ServiceAddress)>,
    own: Station,
}

/// Opens the sockets. An address that moves may be another node's until the cluster knows of this
/// one, so it is not opened yet.
fn place(config: &Config, id: NodeId) -> anyhow::Result<Place> {
    if config.is_witness() {
        return nowhere(config);
    }
    let backend = config.takeover.backend()?.filter(|_| config.moves_addresses());
    let machine = machine::addresses().context("the addresses of this machine are not known")?;
    advice::advice(config, &machine).iter().for_each(|advice| tracing::warn!("{advice}"));
    let mut address = ServiceAddress::of_config(config, &machine);
    let tls_port = config.sip.tls_port.map(u16::from);
    let sockets = SipSockets::new(shares_addresses(config), tls_port, config.sip.dscp);
    if backend.is_none() {
        // Port 0 is any that is free.
        address.sip = sockets
            .open(&address.sip)
            .with_context(|| format!("SIP cannot listen on {:?}", address.sip))?;
    }
    let home = backend.is_some().then(|| HomeId::first_of(id));
    let mut own = Station::new(home, &address).context("[sip] udp or tcp needs an address")?;
    own.tls_port = tls_port;
    Ok(Place { backend, sockets, home: home.map(|home| (home, address)), own })
}

/// A witness cannot be called. Its unused components report its cluster address as their own.
fn nowhere(config: &Config) -> anyhow::Result<Place> {
    let listen = config.cluster.listen.context("members need cluster.listen")?;
    let address = ServiceAddress { sip: vec![listen], media: None, names: Names::default() };
    let own = Station::new(None, &address).context("members need cluster.listen")?;
    Ok(Place {
        backend: None,
        sockets: SipSockets::new(false, None, tandem_settings::dscp::Dscp::CS3),
        home: None,
        own,
    })
}

/// Nodes on one machine can bind each other's addresses, even those of a process that is stopped.
fn shares_addresses(config: &Config) -> bool {
    config.takeover.mode == TakeoverMode::Loopback && config.moves_addresses()
}

fn start_engine(
    config: &Config,
    (lease, directory): (Lease, DirectoryLease),
    outlet: Arc<OnceLock<Weak<Node>>>,
    recordings: Arc<Recordings>,
) -> anyhow::Result<Engine> {
    let media = &config.media;
    let settings = EngineConfig {
        ports: media.rtp_port_min.get()..=media.rtp_port_max.get(),
        threads: media.thread_count(),
        shared: shares_addresses(config),
        lease,
        node: config.node.id.get().into(),
        directory,
        dscp: media.dscp,
    };
    Ok(Engine::start(settings, move |event| {
        recordings.hear(&event);
        let Some(node) = outlet.get().and_then(Weak::upgrade) else { return };
        let key = match &event {
            PortEvent::RecordingBegan { .. } | PortEvent::RecordingEnded { .. } => return,
            PortEvent::Closed { key, quality } => return node.leg_measured(*key, quality),
            PortEvent::Digit { key, .. }
            | PortEvent::Signal { key, .. }
            | PortEvent::Played { key, .. }
            | PortEvent::Quiet { key, .. }
            | PortEvent::Died { key }
            | PortEvent::Srtp { key, .. }
            | PortEvent::Audio { key, .. }
            | PortEvent::Fax { key, .. }
            | PortEvent::Answered { key, .. }
            | PortEvent::RecordingFailed { key, .. } => *key,
        };
        if let Some(call) = node.router.call(CallId(key.call)) {
            drop(call.send_message(call::Message::Media(event)));
        }
    })?)
}

/// Who this node is, where its members are, and the secrets of their links.
///
/// # Errors
/// There are several members and no secret.
pub fn replica_identity(config: &Config) -> anyhow::Result<ReplicaConfig> {
    let cluster = &config.cluster;
    let id = config.node.id.get();
    let mut replica = ReplicaConfig::new(id.into(), data_directory(config)?.join("replica"));
    for Member { id, address, http, .. } in &cluster.member {
        let place = tandem_replica::Place { cluster: address.clone(), http: http.clone() };
        replica.members.insert(id.get().into(), place);
    }
    replica.join = cluster.join;
    replica.recovery = cluster.recovery.as_ref().map(|code| code.as_str().to_owned());
    replica.witnesses = config.witnesses().collect();
    replica.listen = cluster.listen;
    let mut secrets = config.cluster.node_secrets().into_iter().map(<[u8]>::to_vec);
    match secrets.next() {
        // A single node has a secret if others are to join it.
        Some(secret) => (replica.secret, replica.other_secret) = (secret, secrets.next()),
        None if replica.members.len() < 2 => (),
        None => bail!("a cluster needs [cluster] secret or secret_file, the same on every node"),
    }
    Ok(replica)
}

fn replica_config(
    config: &Config,
    metrics: &Arc<Metrics>,
    directory: &DirectoryLease,
    features: &Features,
) -> anyhow::Result<ReplicaConfig> {
    let (cluster, mut replica) = (&config.cluster, replica_identity(config)?);
    replica.metrics = Arc::clone(metrics);
    replica.directory = directory.clone();
    metrics.fast_failover.set((cluster.failover == Failover::Fast).into());
    replica.presence = match cluster.failover {
        Failover::Standard => Timing::STANDARD,
        Failover::Fast => Timing::FAST,
    };
    replica.tick = Duration::from_millis(cluster.tick_ms.get());
    replica.election_ticks = cluster.election_ticks.get() as usize;
    replica.snapshot_entries = cluster.snapshot_entries.get();
    replica.records = Some(Box::new(Sink::new(features.catalog.clone())));
    Ok(replica)
}

/// The database of `[history]`.
fn database(config: &Config) -> Option<Target> {
    let history = &config.history;
    Some(Target {
        address: history.address.as_ref()?.reveal().to_owned(),
        password: history.password.as_ref().map(|password| password.reveal().to_owned()),
        authority: history.authority.as_ref().map(|path| config.input(path)),
    })
}

/// Copies the records, if there is somewhere to.
pub(crate) fn copier(config: &Config, features: &Features) -> Option<Copier> {
    let target = database(config)?;
    let records = Reader::of_node(&config.node.data);
    let declared = Vec::from_iter(features.services.iter().filter_map(|service| service.copied()));
    Some(Copier::start(config.node.id.get().into(), records.file(), target, &declared))
}

fn data_directory(config: &Config) -> anyhow::Result<PathBuf> {
    let data = config.node.data.clone();
    std::fs::create_dir_all(&data)
        .with_context(|| format!("the data directory {} cannot be made", data.display()))?;
    private::close_data(&data);
    Ok(data)
}

fn journal(lease: DirectoryLease, data: &Path, id: NodeId) -> anyhow::Result<Journal> {
    Journal::start_under(lease, &data.join("journal"), id.0)
        .context("the journal of the wire cannot be written")
}

/// The directory with the valid flows. Errors in the others are logged with their position, and their callers hear that the
/// service is unavailable.
fn directory(config: &Config, prompts: &PromptStore) -> (FlowFolder, Directory) {
    let place = config.input(&config.flows.directory);
    let built_in = config.origin == Origin::BuiltIn && !place.is_dir();
    let mut folder = FlowFolder::new(place);
    if config.is_witness() {
        // A witness proposes no directory, and receives none.
        return (folder, config.directory(BTreeMap::new()));
    }
    if built_in {
        let texts = flows::BUILT_IN.map(|(name, text)| (name.into(), text.into()));
        return (folder, config.directory(texts.into_iter().collect()));
    }
    match folder.look(&around(config, prompts)) {
        Ok(look) => look.errors.iter().for_each(|error| tracing::error!("{error}")),
        Err(error) => tracing::error!(%error, "no flows"),
    }
    let directory = config.directory(folder.texts());
    (folder, directory)
}

/// Watches the flows on disk. A change takes effect when all nodes have it.
fn follow_flows(node: &Arc<Node>, folder: FlowFolder) {
    if node.config.is_witness() {
        return;
    }
    let every = Duration::from_secs(node.config.flows.reload_seconds.get().into());
    let (asked, told) = (Arc::clone(node), Arc::clone(node));
    tokio::spawn(flows::watch(
        folder,
        every,
        move || around(&asked.config, &asked.prompts),
        move |folder, _| {
            told.take_files(told.config.directory(folder.texts()));
        },
    ));
}

/// A node of a cluster knows its own nonces after a restart; a single node draws a new key at each
/// start, and phones are challenged once more.
fn nonce_key(config: &Config) -> [u8; 32] {
    match config.cluster_secret() {
        Some(secret) => {
            let mut hash = Sha256::new();
            hash.update(b"tandem sip nonce\0");
            // The counts of used nonces are per node, so a nonce must not hold at another one: a
            // REGISTER that was overheard here would be good there.
            hash.update([config.node.id.get()]);
            hash.update(secret.reveal().as_bytes());
            hash.finalize().into()
        }
        None => rand::random(),
    }
}

fn capabilities(config: &Config) -> Capabilities {
    let codecs = config.media.codecs.iter().map(|codec| (*codec).into()).collect();
    Capabilities { codecs, telephone_event: true, ptime_ms: PTIME_MS_USUAL, srtp: None }
}

fn settings(config: &Config) -> Settings {
    let expires_seconds = config.sip.session_seconds.get();
    Settings {
        product: concat!("Tandem/", env!("CARGO_PKG_VERSION")).into(),
        session_timer: Some(SessionTimer { expires_seconds, ..SessionTimer::default() }),
        ..Settings::default()
    }
}

/// Refuses new calls while there is too little room for what they would write. What is committed
/// already stays committed; calls in progress go on.
pub(crate) async fn watch_disk(node: Weak<Node>) {
    loop {
        tokio::time::sleep(DISK_LOOKED_AT_EVERY).await;
        let Some(data) = node.upgrade().map(|node| node.config.node.data.clone()) else { return };
        // A hung disk blocks only this thread, not the runtime or the node's shutdown.
        let looked = tokio::task::spawn_blocking(move || rustix::fs::statvfs(&data)).await;
        let Ok(Ok(disk)) = looked else { continue };
        let Some(node) = node.upgrade() else { return };
        let free = disk.f_bavail * disk.f_frsize;
        node.metrics.disk_free_bytes.set(i64::try_from(free).unwrap_or(i64::MAX));
        let least = node.config.limits.disk_free_mb_min.get() << 20;
        let is_full = free < least;
        node.file_store.set_full(is_full);
        if node.disk_full.swap(is_full, Ordering::Relaxed) != is_full {
            if is_full {
                tracing::error!(free, least, "the disk is full: new calls are refused");
            } else {
                tracing::info!(free, "there is room on the disk again");
            }
        }
    }
}
