//! A running node: everything that its actors share, and how it starts and stops.
//!
//! Owns the handles to the replica, the sockets, the media engine and the voices, and the rules
//! for taking another call. Owns no state of a call.

mod no_place;
mod phones;

use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::{AtomicBool, AtomicU8, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, RwLock};
use std::time::Duration;

use tandem_audio::media_engine::{Clip, Engine, PortKey, ReserveError};
use tandem_audio::recordings::Recordings;
use tandem_audio::speech::PromptStore;
use tandem_center::flow::{HttpRequest, IvrResult, Prompt};
use tandem_center::{
    CallId, Center, Command, Directory, HomeId, Millis, NodeId, Party, Rejected, Reply,
};
use tandem_history::Copier;
use tandem_protocol::instructions::WhatNext;
use tandem_protocol::metrics::Metrics;
use tandem_records::audit::journal::Journal;
use tandem_replica::{Answer, Lease, Proposal, ProposalError, ReplicaHandle};
use tandem_settings::address::AddressBackend;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::Config;
use tandem_settings::config::calendar::zones;
use tandem_settings::stations::{ServiceAddress, Station, Stations};
use tandem_settings::zones::HOLDS_MS_MIN;
use tandem_sip::auth::Authenticator;
use tandem_sip::leg::{Identity, Settings, answer_stray};
use tandem_sip::sdp::Capabilities;
use tandem_sip::wire::{NameAddr, Peer, Request, Transport, Uri};

pub use self::no_place::NoPlace;
use crate::actors::call::LegNames;
use crate::actors::replica::{CenterMachine, Message as ReplicaMessage};
use crate::actors::router::Router;
use crate::actors::sip_sockets::SipSockets;
use crate::actors::sip_transport::{Dispatcher, Lag, Leaseless, Relays};
use crate::actors::supervisor::Actors;
use crate::alarms::Alarms;
use crate::certificate::Shown;
use crate::events::EventLog;
use crate::in_force::{InForce, own_flows};
use crate::ivr_http::IvrHttp;
use crate::own_files::OwnFiles;
use crate::refused_phones::RefusedPhones;
use crate::strangers::{Strangers, StrangersPlace};
use crate::trunks::Prober;
use crate::voicemail_audio::Playlist;

/// The most new calls that may wait for their commit. Further callers are asked to retry later. At 1,000 calls/s this is a
/// quarter of a second, beyond which the caller retransmits the INVITE anyway.
const ARRIVALS_UNCOMMITTED_MAX: usize = 256;

/// Calls that have ended and still repeat their last response, beside those that `calls_max`
/// counts. Each stays for 32 s (Timer H) if its caller never acknowledges: 500 such callers a
/// second. Past it new callers are told to come again later.
const CALLS_ENDED_MAX: usize = 16_384;

/// A node without a lease for that long is cut off, and new callers are sent elsewhere. Less is an
/// election: callers wait for its end, as they do for any commit.
const ELECTION_MAX: Duration = Duration::from_secs(2);

/// What the actors of a node share.
#[derive(Debug)]
pub struct Node {
    /// This node.
    pub id: NodeId,
    /// How it was configured.
    pub config: Config,
    /// The replicated state.
    pub replica: ReplicaHandle<CenterMachine>,
    /// The SIP sockets.
    pub sockets: Arc<SipSockets>,
    /// Which actor serves which call.
    pub router: Router,
    /// The running actors.
    pub actors: Actors,
    /// The media engine.
    pub engine: Engine,
    /// Prompts.
    pub prompts: Arc<PromptStore>,
    /// The speech process.
    pub speech: tandem_audio::speech::Process,
    /// Web services that flows ask.
    pub web: Arc<IvrHttp>,
    /// Encrypts the secret input of flows.
    pub(crate) sealer: tandem_replica::Sealer,
    /// Metrics.
    pub metrics: Arc<Metrics>,
    /// What desks see.
    pub events: Arc<EventLog>,
    /// A journal of the responses to callers, kept separately from the log.
    pub journal: Journal,
    /// Probes whether trunks are reachable.
    pub prober: Prober,
    /// Signs the nonces of challenges.
    pub nonce_key: [u8; 32],
    /// Asks phones that dial outside for their passwords.
    pub dial_out: Mutex<Authenticator>,
    /// The media capabilities that we state in SDP.
    pub capabilities: Capabilities,
    /// How service addresses are moved here; none where they stay.
    pub address: Option<Arc<AddressBackend>>,
    /// Where this node can be reached.
    pub stations: Stations,
    /// The certificate that browsers are shown.
    pub https: Arc<Shown>,
    /// This node's own service address; none where addresses do not move.
    pub home: Option<(HomeId, ServiceAddress)>,
    /// Until when this node may act for the cluster.
    pub lease: Lease,
    /// Look for tones in the audio where no telephone-event was agreed on.
    pub in_band_dtmf: bool,
    /// Recordings, attachments and prompts.
    pub file_store: Arc<tandem_files::Files>,
    /// Where the file store uploads them, if that is configured.
    pub(crate) object_store: Option<Arc<crate::files::ObjectStore>>,
    /// Recordings.
    pub recordings: Arc<Recordings>,
    /// Copies the records to a database, if one is configured and the node may reach it.
    pub history: std::sync::OnceLock<Copier>,
    /// Old calls that have moved to that database.
    pub archive: crate::archive::Archive,
    /// Music on hold, and the tone of a phone that rings far away.
    pub music: Clip,
    /// See `music`.
    pub ringback: Clip,
    /// The active alarms.
    pub alarms: Arc<Alarms>,
    /// The delay of tasks.
    pub lag: Lag,
    /// How long the node has been without a lease.
    pub leaseless: Leaseless,
    /// New calls are refused: the node is about to stop, and nobody takes over from it.
    pub draining: AtomicBool,
    /// Becomes true when this node drains, and false when it resumes: desks are to go elsewhere.
    pub desks_go: tokio::sync::watch::Sender<bool>,
    /// New calls are refused: there is no room on the disk.
    pub disk_full: AtomicBool,
    /// Recordings that must stay take more than `[recording] disk_mb_max`.
    pub(crate) recordings_over_limit: AtomicBool,
    /// Why erased data is still on this node's disk.
    pub(crate) purge_failure: Mutex<Option<String>>,
    pub(crate) settings: Arc<Settings>,
    pub(crate) dispatcher: std::sync::OnceLock<Arc<Dispatcher>>,
    pub(crate) arrivals_uncommitted: AtomicUsize,
    pub(crate) diagnostics: crate::diagnostics::Diagnostics,
    pub(crate) subscriptions: crate::subscriptions::Subscriptions,
    pub(crate) strangers: Arc<Strangers>,
    pub(crate) unknown_callers: crate::admission::UnknownCallers,
    pub(crate) weak_sign_ins: crate::account_advice::WeakSignIns,
    pub(crate) scanners: crate::scanners::Scanners,
    pub(crate) call_counter: AtomicU64,
    /// The version that the cluster has agreed on, as far as this node knows: what it writes.
    pub(crate) writes: AtomicU8,
    /// This process has announced to the cluster that it is up, or is doing so.
    pub(crate) announcing: AtomicBool,
    /// The announcement is applied. It marks the node's sessions as lost, so the node must not serve before it.
    pub(crate) announced: AtomicBool,
    /// All that was committed before this process started is applied. The cache alone may be behind.
    pub(crate) caught_up: AtomicBool,
    pub(crate) relays: Relays,
    pub(crate) local_calls: crate::emergency::LocalCalls,
    /// The calls that the node had before this process started have their actors again.
    pub(crate) calls_restored: AtomicBool,
    /// Its rows.
    pub records: tandem_store::Reader,
    /// Their search index.
    pub search: Arc<tandem_store::search::Search>,
    /// Its features.
    pub features: tandem_host::service::Features,
    /// What the checks of the records have found.
    pub(crate) findings: Mutex<crate::integrity::Findings>,
    /// See [`Self::in_force`].
    pub(crate) in_force: RwLock<Arc<InForce>>,
    /// Held while a publication is put into force.
    pub(crate) loading: Mutex<()>,
    /// The revision that was read last, whether or not this node could use it.
    pub(crate) loaded: tokio::sync::watch::Sender<tandem_center::Index>,
    pub(crate) mode: crate::trial::SharedMode,
    pub(crate) version_hold: crate::version_hold::VersionHold,
    /// See [`Self::is_alone`].
    pub(crate) alone: AtomicBool,
    /// Phones whose registration was refused here.
    pub refused_phones: Arc<RefusedPhones>,
    /// See [`Self::own_files`].
    pub(crate) files: Mutex<OwnFiles>,
}

/// An arrival that waits for its commit.
#[derive(Debug)]
pub struct Arriving {
    node: Arc<Node>,
}

impl Drop for Arriving {
    fn drop(&mut self) {
        self.node.arrivals_uncommitted.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Node {
    /// Whether another call may begin.
    ///
    /// # Errors
    /// Why not.
    pub fn admit(&self) -> Result<(), NoPlace> {
        self.admit_over(Transport::Udp)
    }

    /// The same for a call that comes over this transport.
    ///
    /// # Errors
    /// Why not.
    pub fn admit_over(&self, transport: Transport) -> Result<(), NoPlace> {
        let ended = self.router.calls_ended();
        if self.draining.load(Ordering::Relaxed) || crate::drain::refuses_calls(self) {
            Err(NoPlace::Draining)
        } else if self.replica.disk_hangs() {
            Err(NoPlace::DiskHangs)
        } else if self.is_cut_off() {
            Err(NoPlace::CutOff)
        } else if self.has_no_room() {
            Err(NoPlace::DiskFull)
        } else if self.places_free() == 0 {
            Err(NoPlace::Calls)
        } else if ended >= CALLS_ENDED_MAX {
            Err(NoPlace::Unacknowledged)
        } else if self.arrivals_uncommitted.load(Ordering::Relaxed) >= ARRIVALS_UNCOMMITTED_MAX
            || self.lag.over(transport) > self.config.limits.task_delay_ms_max.duration()
        {
            Err(NoPlace::Overload)
        } else {
            Ok(())
        }
    }

    fn places_free(&self) -> usize {
        let calls = self.router.calls_active().saturating_sub(self.router.calls_ended());
        (self.config.limits.calls_max.get() as usize).saturating_sub(calls)
    }

    /// Reserves a slot for a call from this peer. A call from a trunk needs none.
    ///
    /// # Errors
    /// As for [`Self::admit`], or that address has used up its share.
    pub fn admit_from(&self, peer: &Peer) -> Result<Option<StrangersPlace>, NoPlace> {
        let sender = peer.remote;
        self.admit_over(peer.transport)?;
        if self.in_force().routes.trunk_of(sender).is_some() {
            return Ok(None);
        }
        let place = self.strangers.take(sender.ip(), self.places_free());
        place.ok_or(NoPlace::OneAddress).map(Some)
    }

    /// Whether it has been without a lease for longer than an election takes.
    pub fn is_cut_off(&self) -> bool {
        !self.lease.holds() && self.leaseless.get() > ELECTION_MAX
    }

    /// Whether the disk has too little room for what another call would write.
    pub fn has_no_room(&self) -> bool {
        self.disk_full.load(Ordering::Relaxed) || self.replica.is_disk_low()
    }

    /// Counts an arrival until the value is dropped.
    pub fn begin_arrival(self: &Arc<Self>) -> Arriving {
        self.arrivals_uncommitted.fetch_add(1, Ordering::Relaxed);
        Arriving { node: Arc::clone(self) }
    }

    /// The id of a new call: unique over nodes and restarts, since it names the node and the
    /// millisecond, and at most 65,536 calls begin in one.
    pub fn new_call_id(&self) -> CallId {
        let millis = unix_ms() & ((1 << 40) - 1);
        let counter = self.call_counter.fetch_add(1, Ordering::Relaxed) & 0xffff;
        CallId(self.id.0 << 56 | millis << 16 | counter)
    }

    /// Sends a SIP message.
    pub fn send_sip(&self, peer: &Peer, bytes: Vec<u8>) {
        self.metrics.count_sent(&bytes);
        self.capture_sent(&bytes, peer);
        if peer.transport == Transport::Sealed {
            for datagram in self.seal_sip(bytes) {
                self.sockets.send_datagram(peer.local, peer.remote, &datagram);
            }
        } else if let Some(dispatcher) = self.dispatcher.get() {
            self.sockets.send(peer, bytes, dispatcher);
        }
    }

    /// The handler of incoming SIP messages.
    pub fn dispatcher(self: &Arc<Self>) -> Arc<Dispatcher> {
        Arc::clone(self.dispatcher.get_or_init(|| Arc::new(Dispatcher::new(Arc::clone(self)))))
    }

    /// Tells the far end that nobody here knows the dialog.
    pub fn answer_unknown_dialog(&self, request: &Request, peer: &Peer) {
        if let Some(answer) = answer_stray(request, *peer) {
            self.send_sip(&answer.peer, answer.bytes);
        }
    }

    /// The addresses that the node holds by the replicated state, with their epochs.
    pub fn homes_held(&self) -> Vec<(HomeId, u32)> {
        self.replica.read_local(|machine| {
            let homes = machine.center().homes().filter(|(_, home)| home.holder == self.id);
            homes.map(|(id, home)| (id, home.epoch)).collect()
        })
    }

    /// Whether this node may answer that a dialog is unknown. It may not at an address that could be another node's, nor before
    /// all calls that came with that address have an actor.
    pub fn knows_dialogs_at(&self, local: SocketAddr) -> bool {
        let moves = self.stations.at(local).home.is_some();
        (self.lease.holds() || !moves) && self.served_at(local).is_some()
    }

    /// The address and its epoch, once all its calls have an actor here according to the local state, which may be old.
    /// Until then, an INVITE to that address may belong to one of them. Where addresses do not move, leases count as epochs.
    pub fn served_at(&self, local: SocketAddr) -> Option<(Arc<Station>, u64)> {
        let station = self.stations.still_at(local)?;
        let Some(home) = station.home else {
            // If addresses do move, this one has just been closed.
            return self.address.is_none().then(|| (station, self.replica.lease_number()));
        };
        let epoch = self.stations.served(home)?;
        let is_served = |id, held: &tandem_center::Home| {
            id == home && held.holder == self.id && held.epoch == epoch
        };
        self.replica
            .read_local(|machine| machine.center().homes().any(|(id, held)| is_served(id, held)))
            .then_some((station, epoch.into()))
    }

    /// Our SIP identity on a leg at this address.
    pub fn identity(&self, names: &LegNames, station: &Station) -> Identity {
        Identity {
            tag: names.tag.clone(),
            branch_seed: names.branch_seed.clone(),
            contact: contact(names, station),
            sent_by: station.host.clone(),
            settings: Arc::clone(&self.settings),
        }
    }

    /// The From of a call that we make for this party.
    pub fn from_header(&self, party: &Party, station: &Station) -> String {
        let number = if party.number.is_empty() { "anonymous" } else { &*party.number };
        let uri = Uri::sip(Some(number), &station.host, None)
            .or_else(|_| Uri::sip(Some("anonymous"), &station.host, None));
        let Ok(uri) = uri else { return "<sip:anonymous@anonymous.invalid>".into() };
        let from = NameAddr::new(&uri);
        let from = match &party.name {
            Some(name) => from.with_display(name),
            None => from,
        };
        String::from_utf8_lossy(from.as_bytes()).into_owned()
    }

    /// Opens a leg's port and gives it to the media engine.
    ///
    /// # Errors
    /// All ports are in use.
    pub fn open_port(&self, key: PortKey, ip: IpAddr) -> Result<u16, ReserveError> {
        let reservation = self.engine.reserve(ip)?;
        let port = reservation.rtp_port();
        self.engine.attach(key, reservation);
        Ok(port)
    }

    /// Ensures that a leg has exactly this port. After an actor dies, the leg still has it; on another node or after a restart,
    /// it is bound again. The port may be about to close here if the call briefly belonged to another node.
    pub fn hold_port(&self, key: PortKey, ip: IpAddr, rtp_port: u16) {
        // Bind on this thread, because packets wait while a packet thread binds.
        if let Err(error) = self.bind_port(key, ip, rtp_port) {
            tracing::debug!(%error, rtp_port, "the port is held already");
            self.engine.hold(key, ip, rtp_port);
        }
    }

    fn bind_port(&self, key: PortKey, ip: IpAddr, rtp_port: u16) -> Result<(), ReserveError> {
        let reservation = self.engine.reserve_exact(ip, rtp_port)?;
        self.engine.attach(key, reservation);
        Ok(())
    }

    /// Reports that this call's signalling has finished.
    pub fn cleared(&self, call: CallId) {
        self.actors.tell_replica(ReplicaMessage::Cleared(call));
    }

    /// Fetches prompts; `then` runs on the runtime.
    pub fn fetch_prompts(
        self: &Arc<Self>,
        prompts: Vec<Prompt>,
        then: impl FnOnce(Playlist) + Send + 'static,
    ) {
        let node = Arc::clone(self);
        tokio::spawn(async move {
            then(node.playlist(&prompts, &|_| false).await);
        });
    }

    /// Asks a web service for a flow; `then` runs on the runtime.
    pub fn ask_web_service(
        self: &Arc<Self>,
        call: CallId,
        request: HttpRequest,
        then: impl FnOnce(IvrResult) + Send + 'static,
    ) {
        let node = Arc::clone(self);
        let requests = self.metrics.ivr_http_requests_total.clone();
        tokio::spawn(async move {
            let result = node.run_http_step(&call.to_string(), &request).await;
            let is_ok = matches!(result, IvrResult::Http { ok: true, .. });
            requests.with_label_values(&[if is_ok { "ok" } else { "failed" }]).inc();
            then(result);
        });
    }

    /// Notifies an external service that this call waits for it, if it wants notifications.
    pub fn tell_service(&self, call: CallId) {
        let asked = self.replica.read_local(|machine| WhatNext::of_call(machine.center(), call));
        let Some(asked) = asked else { return };
        let within = Duration::from_millis(asked.until.saturating_sub(unix_ms()));
        self.in_force().services.tell(&asked, within);
    }

    /// On the leader, proposes the directory built from its files or the published configuration, if it differs from the one in
    /// force.
    pub fn configure(&self) {
        if self.is_witness() {
            return; // It has none.
        }
        let (of, held) = self.replica.read_local(|machine| {
            let center = machine.center();
            (center.published().revision, Arc::clone(center.directory()))
        });
        let in_force = self.in_force();
        if in_force.revision != of {
            return; // It is being read, and this is done again when it is.
        }
        let mut directory = match of {
            0 if held.is_unset() || self.agreed_files().is_some() => self.own_files().directory,
            0 => Directory::clone(&held),
            _ => in_force.config.directory(own_flows(&in_force.dial_plan)),
        };
        self.keep_shared_parts(&mut directory, &held);
        if *held != directory {
            if held.is_unset() {
                for flow in directory.do_without_missing_flows() {
                    tracing::error!(
                        flow = &*flow,
                        "the flow cannot be used: its numbers refuse callers"
                    );
                }
            }
            let directory = Box::new(directory);
            let command = match of {
                0 => Command::Configure(directory),
                of => Command::Reconfigure { of, directory },
            };
            self.propose_then(&command, |outcome| match outcome {
                Ok(answer) => {
                    if let Err(rejected) = answer.reply {
                        tracing::error!(%rejected, "the configuration is not taken");
                    }
                }
                // It is proposed again when the version has risen.
                Err(ProposalError::NotYet) => (),
                Err(error) => tracing::warn!(%error, "the configuration is not committed"),
            });
        }
    }

    /// Keeps what this node's configuration does not decide: known changes of clocks, the numbering, and the nodes' sites.
    /// Leaves out what some node could not read.
    pub(crate) fn keep_shared_parts(&self, directory: &mut Directory, held: &Directory) {
        directory.zones = zones(directory.calendars.values().map(|calendar| &*calendar.zone));
        directory.keep_zones(held, Millis(unix_ms()), HOLDS_MS_MIN);
        directory.numbering.clone_from(&held.numbering);
        tandem_settings::config::new_keys::remove_unknown_to(self.version(), directory);
        if !held.is_unset() {
            directory.sites.clone_from(&held.sites); // Each node reports its own.
        }
    }

    /// Announces, once per process, that the node takes calls and that the sockets of its previous process are gone.
    pub fn announce(self: &Arc<Self>) {
        if self.is_witness() || self.announcing.swap(true, Ordering::Relaxed) {
            return;
        }
        let node = Arc::clone(self);
        self.propose_up(true, move |is_applied| {
            if is_applied {
                node.announced.store(true, Ordering::Relaxed);
                node.actors.tell_replica(ReplicaMessage::LookAtPresence);
            } else {
                node.announcing.store(false, Ordering::Relaxed);
                node.actors.tell_replica(ReplicaMessage::LookAtRoleSoon);
            }
        });
    }

    /// Whether the cluster has taken this process in. A witness has nothing to announce.
    pub fn has_joined(&self) -> bool {
        self.lease.has_held() && (self.is_witness() || self.announced.load(Ordering::Relaxed))
    }

    /// Whether the node only votes. A witness is never up in the replicated state, where "up" means that a node takes calls and
    /// may take over those of another.
    pub fn is_witness(&self) -> bool {
        self.config.is_witness()
    }

    /// The version in which this node writes what is replicated. It is below 6 only while a new member catches up.
    pub fn version(&self) -> u8 {
        self.writes.load(Ordering::Relaxed)
    }

    /// Proposes a command, in the version that all nodes read.
    pub fn propose(&self, command: &Command) -> Proposal<Result<Reply, Rejected>> {
        match command.encode(self.version()) {
            Ok(bytes) => self.replica.propose(bytes),
            Err(_) => Proposal::refused(ProposalError::NotYet),
        }
    }

    /// Proposes a command; `then` is called on the Raft thread, and must not block.
    pub fn propose_then(
        &self,
        command: &Command,
        then: impl FnOnce(Result<Answer<Result<Reply, Rejected>>, ProposalError>) + Send + 'static,
    ) {
        match command.encode(self.version()) {
            Ok(bytes) => self.replica.propose_then(bytes, then),
            Err(_) => then(Err(ProposalError::NotYet)),
        }
    }

    /// Tells the cluster that this node is up, which also confirms a new lease. `then` learns whether it was applied.
    ///
    /// The node catches up first: it gets its address back at once, and callers would hear nothing until it had.
    pub(crate) fn propose_up(
        self: &Arc<Self>,
        sockets_are_lost: bool,
        then: impl FnOnce(bool) + Send + 'static,
    ) {
        let (node, lease) = (Arc::clone(self), self.replica.unconfirmed_lease());
        tokio::spawn(async move {
            if node.replica.read_linear(|_| ()).await.is_err() {
                return then(false);
            }
            node.require_served_version();
            if !node.caught_up.swap(true, Ordering::AcqRel) {
                node.actors.tell_replica(ReplicaMessage::LookAtAll);
            }
            Arc::clone(&node).propose_then(&node.is_up(sockets_are_lost), move |outcome| {
                if let (Ok(_), Some(lease)) = (&outcome, lease) {
                    node.replica.confirm_lease(lease);
                    // The node now knows which calls it owns, and each of them describes its ports.
                    node.actors.tell_replica(ReplicaMessage::LookAtAll);
                }
                then(outcome.is_ok());
            });
        });
    }

    /// Whether this node is to be stopped, as the cluster knows.
    pub fn drains(&self) -> bool {
        let me = self.id;
        let drains = |center: &Center| center.node(me).is_some_and(|node| node.draining);
        self.replica.read_local(|machine| drains(machine.center()))
    }

    /// The command that says that this node is up.
    pub fn is_up(&self, sockets_are_lost: bool) -> Command {
        let version = self.version();
        let homes = self.home.iter().map(|(id, address)| (*id, address.encode(version))).collect();
        Command::NodeUp { node: self.id, homes, sockets_are_lost }
    }
}

/// The Contact of a leg.
pub fn contact(names: &LegNames, station: &Station) -> String {
    format!("sip:{}@{}", names.contact_user, station.host)
}
