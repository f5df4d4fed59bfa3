//! One round of a drill: a fresh cluster, calls in every phase, the fault, its end, and the
//! farewells. Gives the orders and keeps the time; judges nothing.

use std::path::Path;
use std::sync::mpsc::Sender;
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail, ensure};
use tandem_api::data::cdr_view::CdrView;
use tandem_api::routing::page::Page;
use tandem_center::version::NEWEST;
use tandem_http::client::{ClientError, Server};
use tandem_protocol::frame::{ClientCommand, Disposition, OfCall, Whom};
use tandem_protocol::happened::EventView;
use tandem_records::messages::MessageView;
use tandem_records::query::CdrQuery;
use tandem_settings::config::types::Secret;
use tandem_store::Reader;
use tokio::time::sleep;

use super::addresses::{Addresses, NODES};
use super::cast::Cast;
use super::cluster::Cluster;
use super::config::{self, ADMINISTRATOR, PASSWORD, SUPERVISOR};
use super::desks::{Desk, Log};
use super::exchange::{Cue, Exchange, Progress, Seen};
use super::fault::{Fault, Place};
use super::hands::Hander;
use super::judge::{DECISION, RECOVERY};
use super::machines::Machines;
use super::means::Means;
use super::moving_desk::MovingDesk;
use super::phases::Phase;
use super::tries::{Trier, Try};
use super::under::{Set, Under};
use super::upgrade::agreed;
use super::web::Web;

/// How long the calls may take until each is where the fault is to find it.
const SETTLE_WITHIN: Duration = Duration::from_secs(40);

/// What is heard before the fault, to compare with.
const BASELINE: Duration = Duration::from_millis(1_500);

/// From the fault to the change: phones are lifted, calls retrieved. Until then each call stays in
/// its phase, so that the longest gap that is allowed lies within.
const CHANGE_AFTER: Duration = Duration::from_millis(3_200);

/// From the change to the end of the fault, by when every call must be in its last phase. It does not
/// count from the fault, because the change waits for the desks' notes, which a busy machine delays.
const UNDO_AFTER: Duration = Duration::from_secs(2);

/// How long the node is watched after it is back: it gets its address back within a second, and
/// the longest gap that is allowed lies within the rest.
const WATCH: Duration = Duration::from_millis(3_500);

/// How long all farewells may take: a BYE is repeated for 32 s.
const FAREWELL_WITHIN: Duration = Duration::from_secs(35);

/// How long a record may take to be on every node. They are written every 100 ms.
const RECORDS_WITHIN: Duration = Duration::from_secs(10);

/// How long the parties may take to hear of an order. Past it their thread is gone, which is noticed
/// when it is joined.
const HEARD_WITHIN: Duration = Duration::from_secs(1);

/// The pause between two questions of this file.
const LOOK: Duration = Duration::from_millis(100);

/// Notes that each desk writes while the fault lasts, and the pause between them.
const NOTES: usize = 12;
const NOTE_PAUSE: Duration = Duration::from_millis(250);

/// Calls under way have begun when the fault comes, and are not answered.
const INVITE_AHEAD: Duration = Duration::from_millis(25);

/// The most records that are read in one go; a drill has fewer calls.
const RECORDS_MAX: usize = 1_000;

/// What a drill is.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Drill {
    pub(crate) name: &'static str,
    pub(crate) fault: Fault,
    pub(crate) place: Place,
    pub(crate) under: Under,
    /// The last node is a witness.
    pub(crate) witness: bool,
    pub(crate) means: Means,
}

impl Drill {
    /// The longest gaps that are allowed, p99 and each; nothing where none is. On a network that
    /// loses much, any commit may wait for TCP to send again, which takes from 200 ms on, and twice
    /// as long each time: nothing is promised there but the longest.
    pub(crate) fn gap_max(self) -> Option<(Duration, Duration)> {
        let (p99, each) = match self.place {
            Place::Carrier | Place::LeadingCarrier => self.fault.gap_max()?,
            Place::BareLeader | Place::Witness => return None,
        };
        if self.means == Means::Sites {
            return Some((RECOVERY, RECOVERY));
        }
        match self.under {
            Under::Loss(_) => Some((each, each)),
            Under::Nothing | Under::Clocks | Under::SmallDisks => Some((p99, each)),
        }
    }

    /// How long a call that comes right after the fault may wait for an agent, p99 and each.
    pub(crate) fn decision_max(self) -> (Duration, Duration) {
        if self.means == Means::Sites { (RECOVERY, RECOVERY) } else { DECISION }
    }

    /// Somebody who tries who takes new calls, where not all do.
    fn tries(self, cluster: &Cluster) -> anyhow::Result<Option<Trier>> {
        let nodes = || (0..NODES).map(|node| cluster.sip(node)).collect();
        match self.fault {
            Fault::FullDisk => Trier::start(cluster.addresses.callers(), nodes()).map(Some),
            Fault::Killed | Fault::Frozen | Fault::CutOff | Fault::Transferred => Ok(None),
        }
    }

    /// The nodes with calls, which are the first ones.
    fn with_calls(self) -> usize {
        if self.witness { NODES - 1 } else { NODES }
    }
}

/// Everything that a round brought to light.
#[derive(Debug)]
pub(crate) struct Evidence {
    pub(crate) seen: Seen,
    pub(crate) observer: Log,
    pub(crate) desks: Vec<Log>,
    /// The records that each node has.
    pub(crate) records: Vec<Vec<CdrView>>,
    pub(crate) messages: Vec<MessageView>,
    pub(crate) times: Moments,
    /// The node with the fault, and calls that were tried at all nodes where that is of interest.
    pub(crate) fault_at: usize,
    pub(crate) tries: Vec<Try>,
    /// When a desk of a lost site connected again, and whether it kept its session.
    pub(crate) desk_moves: Vec<(Instant, bool)>,
    /// Why the node did not come back, if it did not.
    pub(crate) stays_away: Option<String>,
}

/// When what was done.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Moments {
    pub(crate) begin: Instant,
    pub(crate) fault: Instant,
    pub(crate) change: Instant,
    pub(crate) undone: Instant,
    pub(crate) back: Instant,
    pub(crate) release: Instant,
}

/// The thread of the parties.
pub(super) struct Parties {
    orders: Sender<Cue>,
    progress: Arc<Mutex<Progress>>,
    thread: JoinHandle<Seen>,
}

impl Parties {
    pub(super) fn start(cast: Cast, cluster: &Cluster) -> anyhow::Result<Self> {
        let exchange = Exchange::new(cast, (0..NODES).map(|node| cluster.sip(node)).collect());
        let progress = Arc::new(Mutex::new(Progress::default()));
        let (orders, receiver) = std::sync::mpsc::channel();
        let shared = progress.clone();
        let thread = std::thread::Builder::new()
            .name("parties".to_owned())
            .spawn(move || exchange.play(&receiver, &shared))?;
        Ok(Self { orders, progress, thread })
    }

    pub(super) fn tell(&self, order: Cue) {
        // A thread that is gone is noticed when it is joined.
        let _gone = self.orders.send(order);
    }

    pub(super) fn progress(&self) -> Progress {
        self.progress.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub(super) fn stop(self) -> anyhow::Result<Seen> {
        self.tell(Cue::Stop);
        self.thread.join().map_err(|_| anyhow::anyhow!("the parties' thread died"))
    }
}

/// The desks of the agents, by the names of their queues.
struct Desks {
    observer: Desk,
    holding: Vec<Desk>,
    serving: Vec<Desk>,
    handing: Vec<Hander>,
    moving: Option<MovingDesk>,
}

/// Plays one round in `folder`.
pub(crate) async fn play(
    drill: Drill,
    calls: usize,
    addresses: Addresses,
    folder: &Path,
) -> anyhow::Result<Evidence> {
    // Dropped after the cluster, which is to end before its disks go.
    let mut set = drill.under.set(folder, addresses)?;
    let machines = drill.means.has_machines().then(|| Machines::lay(addresses)).transpose()?;
    let web = Web::start(addresses.web()).await?;
    let mut cast = Cast::new(addresses, machines.as_ref().and_then(Machines::home), calls)?;
    cast.encrypt(folder, addresses)?;
    let with_calls = drill.with_calls();
    let configs = config::write(folder, (addresses, with_calls), &cast, web.address)?;
    let groups = machines.is_none() && super::fault::cut_off::is_own_namespace();
    let environments = (0..NODES).map(|node| set.environment(node)).collect();
    let (program, places) = (std::env::current_exe()?, (machines, environments));
    let mut cluster = Cluster::start_in(&program, places, &configs, addresses, groups)?;
    cluster.with_calls = with_calls;
    wait_until_up(&mut cluster).await?;
    let leader = cluster.leader().await?;
    let follower = (leader + 1) % with_calls;
    let (carrier, fault_at) = match drill.place {
        Place::Carrier => (follower, follower),
        Place::LeadingCarrier => (leader, leader),
        Place::BareLeader => (follower, leader),
        Place::Witness => (follower, with_calls),
    };
    cast.place((carrier, fault_at), with_calls);
    let asking = cast.calls.iter().filter(|call| call.phase == Phase::WebRequest).count();
    let accepted = cast.calls.len();
    let mut desks = Desks::open(&cast, &cluster, (fault_at, with_calls)).await?;
    let parties = Parties::start(cast, &cluster)?;
    let begin = Instant::now();
    parties.tell(Cue::Begin);
    settle(&parties, &mut desks, &web, asking).await?;
    let trier = drill.tries(&cluster)?;
    set.before_fault()?;
    sleep(BASELINE).await;

    let (fault, change) =
        strike(drill, (&mut cluster, fault_at), &parties, (&desks, &web, &set)).await?;
    sleep(UNDO_AFTER.saturating_sub(change.elapsed())).await;
    let undone = Instant::now();
    drill.fault.undo(&mut cluster, fault_at)?;
    set.at_fault(true)?;
    let stays_away = cluster.wait_ready(fault_at).await.err().map(|error| error.to_string());
    let back = Instant::now();
    sleep(WATCH).await;
    let release = Instant::now();
    parties.tell(Cue::Release);
    let deadline = release + FAREWELL_WITHIN;
    sleep(LOOK * 10).await;
    while parties.progress().open > 0 && Instant::now() < deadline {
        sleep(LOOK).await;
    }
    let records = records(&cluster, accepted).await?;
    let seen = parties.stop()?;
    Ok(Evidence {
        observer: desks.observer.read(Log::clone),
        desks: desks.logs(),
        records,
        messages: voicemail(&cluster, (fault_at + 1) % with_calls, &seen.cast).await?,
        seen,
        times: Moments { begin, fault, change, undone, back, release },
        fault_at,
        tries: trier.map(Trier::stop).transpose()?.unwrap_or_default(),
        desk_moves: desks.moving.map(MovingDesk::moves).unwrap_or_default(),
        stays_away,
    })
}

/// Waits until each call is where the fault is to find it.
async fn settle(
    parties: &Parties,
    desks: &mut Desks,
    web: &Web,
    asking: usize,
) -> anyhow::Result<()> {
    let deadline = Instant::now() + SETTLE_WITHIN;
    let mut held = vec![false; desks.holding.len()];
    sleep(LOOK).await;
    loop {
        desks.hold(&mut held).await;
        let mut handed = 0;
        for hander in &mut desks.handing {
            handed += usize::from(hander.hand().await);
        }
        let unsettled = parties.progress().unsettled;
        let holding = desks.count(|event| matches!(event, EventView::Held { .. }));
        let handing = desks.handing.len();
        let is_ready = holding >= held.len() && handed == handing;
        if unsettled.is_empty() && is_ready && web.callers() >= asking {
            return Ok(());
        }
        if Instant::now() > deadline {
            bail!(
                "the calls did not come as far as they should before the fault: {unsettled:?}, \
                 {holding} of {} held, {handed} of {handing} handed over, {} of {asking} at the web service",
                held.len(),
                web.callers()
            );
        }
        sleep(LOOK).await;
    }
}

/// The fault, what happens while it lasts, and the change of all calls. When both were.
async fn strike(
    drill: Drill,
    (cluster, node): (&mut Cluster, usize),
    parties: &Parties,
    (desks, web, set): (&Desks, &Web, &Set),
) -> anyhow::Result<(Instant, Instant)> {
    parties.tell(Cue::Invite);
    sleep(INVITE_AHEAD).await;
    let fault = Instant::now();
    drill.fault.strike(cluster, node).await.context(drill.name)?;
    set.at_fault(false)?;
    parties.tell(Cue::Fault(fault));
    // Between sites each note takes a round trip or two, and the change would wait behind them all.
    let every = if drill.means == Means::Sites { 3 } else { 1 };
    for note in (0..NOTES).step_by(every) {
        desks.write(note).await;
        sleep(NOTE_PAUSE * every as u32).await;
    }
    sleep(CHANGE_AFTER.saturating_sub(fault.elapsed())).await;
    let change = Instant::now();
    parties.tell(Cue::Change);
    // A desk's BYE reaches a phone within milliseconds, and a phone that is busy hears the order later.
    while !parties.progress().changes && change.elapsed() < HEARD_WITHIN {
        sleep(HEARD_WITHIN / 100).await;
    }
    web.answer();
    desks.change().await;
    Ok((fault, change))
}

impl Desks {
    async fn open(
        cast: &Cast,
        cluster: &Cluster,
        (fault_at, nodes): (usize, usize),
    ) -> anyhow::Result<Self> {
        let servers = |first: usize| {
            (0..nodes).map(|node| cluster.base((first + node) % nodes)).collect::<Vec<_>>()
        };
        let observer = Desk::open(SUPERVISOR, servers(fault_at + 1)).await?;
        let (mut holding, mut serving, mut handing) = (Vec::new(), Vec::new(), Vec::new());
        for (index, agent) in cast.agents.iter().filter(|agent| agent.desk).enumerate() {
            let desk = Desk::open(&agent.id, servers(fault_at + index)).await?;
            let hands = cast.hands_of(agent);
            if let Some((does, to)) = hands {
                desk.ask(ClientCommand::Ready(Whom::default())).await;
                handing.push(Hander::new(desk, does, to));
            } else if agent.queues == ["desk"] {
                desk.ask(ClientCommand::Ready(Whom::default())).await;
                holding.push(desk);
            } else {
                serving.push(desk);
            }
        }
        let moving = match cluster.addresses.means == Means::Sites {
            true => Some(MovingDesk::open(&cluster.base(fault_at)).await?),
            false => None,
        };
        let desks = Self { observer, holding, serving, handing, moving };
        let deadline = Instant::now() + SETTLE_WITHIN;
        while !desks.all().all(|desk| desk.read(|log| log.welcome)) {
            if Instant::now() > deadline {
                bail!("not every desk could sign in");
            }
            sleep(LOOK).await;
        }
        Ok(desks)
    }

    fn all(&self) -> impl Iterator<Item = &Desk> {
        self.agents().chain([&self.observer])
    }

    fn agents(&self) -> impl Iterator<Item = &Desk> {
        let handing = self.handing.iter().map(|hander| &hander.desk);
        self.holding.iter().chain(&self.serving).chain(handing)
    }

    fn logs(&self) -> Vec<Log> {
        self.agents().map(|desk| desk.read(Log::clone)).collect()
    }

    /// Holds what is talked to and was not held yet.
    async fn hold(&self, held: &mut [bool]) {
        for (desk, held) in self.holding.iter().zip(held) {
            if let Some(call) = desk.read(|log| log.call.clone())
                && !*held
            {
                desk.ask(ClientCommand::Hold(OfCall { call })).await;
                *held = true;
            }
        }
    }

    /// Events that the observer has seen.
    fn count(&self, is_it: impl Fn(&EventView) -> bool) -> usize {
        self.observer.read(|log| log.events.iter().filter(|(_, event)| is_it(event)).count())
    }

    /// Each desk says something about its call that nobody says again.
    async fn write(&self, note: usize) {
        for desk in self.holding.iter().chain(self.handing.iter().map(|hander| &hander.desk)) {
            if let Some(call) = desk.read(|log| log.call.clone()) {
                let disposition = format!("{}-note{note}", desk.read(|log| log.user.clone()));
                desk.ask(ClientCommand::Dispose(Disposition { call, disposition, note: None }))
                    .await;
            }
        }
    }

    /// Retrieves what is held, and serves who waits.
    async fn change(&self) {
        for desk in &self.holding {
            if let Some(call) = desk.read(|log| log.call.clone()) {
                desk.ask(ClientCommand::Retrieve(OfCall { call })).await;
            }
        }
        for desk in &self.serving {
            desk.ask(ClientCommand::Ready(Whom::default())).await;
        }
        for hander in &self.handing {
            hander.change().await;
        }
    }
}

/// The records of every node, when each has as many as there were calls, or after a while.
pub(super) async fn records(
    cluster: &Cluster,
    accepted: usize,
) -> anyhow::Result<Vec<Vec<CdrView>>> {
    let nodes = (0..NODES).map(|node| records_of(cluster, node, accepted));
    futures_util::future::try_join_all(nodes).await
}

/// Waits until all nodes are ready and write the newest format, which a new cluster does a moment later.
pub(super) async fn wait_until_up(cluster: &mut Cluster) -> anyhow::Result<()> {
    for node in 0..NODES {
        cluster.wait_ready(node).await?;
    }
    let deadline = Instant::now() + SETTLE_WITHIN;
    for node in 0..cluster.with_calls {
        while agreed(cluster, node).await? < NEWEST {
            ensure!(Instant::now() < deadline, "node {} does not write version {NEWEST}", node + 1);
            sleep(LOOK).await;
        }
    }
    Ok(())
}

/// The voicemail or callback entries that this query finds at a node.
pub(super) async fn messages(
    cluster: &Cluster,
    node: usize,
    query: &str,
) -> anyhow::Result<Vec<MessageView>> {
    let mut server = Server::new(&cluster.base(node))?;
    server.log_in(ADMINISTRATOR, &Secret::new(PASSWORD)).await?;
    let path = format!("/api/v1/messages?{query}&limit={RECORDS_MAX}");
    Ok(server.get::<Page<MessageView>>(&path).await?.items)
}

/// What is in the mailboxes of the people who were called.
async fn voicemail(
    cluster: &Cluster,
    node: usize,
    cast: &Cast,
) -> anyhow::Result<Vec<MessageView>> {
    let mut all = Vec::new();
    for call in cast.calls.iter().filter(|call| call.phase == Phase::Voicemail) {
        all.extend(messages(cluster, node, &format!("person={}", call.dials)).await?);
    }
    Ok(all)
}

async fn records_of(
    cluster: &Cluster,
    node: usize,
    accepted: usize,
) -> anyhow::Result<Vec<CdrView>> {
    let mut server = Server::new(&cluster.base(node))?;
    let mut read = async || -> anyhow::Result<Vec<CdrView>> {
        // A witness stores records, but shows them to nobody.
        if node >= cluster.with_calls {
            let query = CdrQuery { limit: RECORDS_MAX, ..CdrQuery::default() };
            let file = Reader::of_node(&cluster.data(node)).connect()?;
            return Ok(tandem_records::cdrs(&file, &query)?.iter().map(CdrView::of).collect());
        }
        if server.token().is_none() {
            server.log_in(SUPERVISOR, &Secret::new(PASSWORD)).await?;
        }
        let path = format!("/api/v1/cdrs?limit={RECORDS_MAX}");
        Ok(server.get::<Page<CdrView>>(&path).await?.items)
    };
    let deadline = Instant::now() + RECORDS_WITHIN;
    let mut rows = read().await;
    while !rows.as_ref().is_ok_and(|rows| rows.len() >= accepted) && Instant::now() < deadline {
        sleep(LOOK).await;
        rows = read().await;
    }
    // One more look, for records that are too many.
    sleep(LOOK * 3).await;
    match read().await.or(rows) {
        // A round whose node has not come back is still judged.
        Err(error) if matches!(error.downcast_ref(), Some(ClientError::Unreachable { .. })) => {
            Ok(Vec::new())
        }
        rows => rows.with_context(|| format!("cannot read the call records of node {}", node + 1)),
    }
}
