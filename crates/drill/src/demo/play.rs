//! The order of events: a folder, the nodes in it, the people, and the end of all of them.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail};
use jiff::ZonedDateTime;
use tandem_client::protocol::{EventView, State};
use tandem_client::{Client, News, Options};
use tandem_http::routes::demo::staged;
use tandem_records::has_calls;
use tandem_store::Reader;
use tandem_work_orders::order::Reporter;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::{mpsc, watch};
use tokio::task::{JoinSet, spawn_blocking};
use tokio::time::interval;

use super::callers::Callers;
use super::centre::{self, Place};
use super::colleagues::AtWork;
use super::fax::FaxMachine;
use super::nodes::Nodes;
use super::people::Cast;
use super::trunk::Trunk;
use super::{bot_users, campaigns, chats, crm, history, samples, units};
use crate::solutions::{SHOP, Solution};

/// Between two packets of audio.
const FRAME: Duration = Duration::from_millis(20);

/// Who may look: Ana, the supervisor and the administrator.
const PEOPLE: [&str; 3] = ["ana", "sue", "admin"];

/// How long a node that somebody ended stays away.
const RESTS: Duration = Duration::from_secs(20);

/// How long a demonstration that was begun at a desk goes on when nobody looks.
const UNWATCHED_MAX: Duration = Duration::from_secs(600);

/// What is to be played.
#[derive(Clone, Debug)]
pub struct DemoOptions {
    /// The address of the first node, on the loopback.
    pub at: Ipv4Addr,
    /// Three nodes instead of one.
    pub cluster: bool,
    /// It was begun at a desk: it ends with this process's input, and when nobody looks any more.
    pub beside: bool,
    /// In place of the small shop.
    pub solution: Option<Solution>,
    /// The folder of the speech models, if any are installed.
    pub speech_models: Option<PathBuf>,
}

/// Refuses to play where real calls were taken: at the centre with this data directory.
///
/// # Errors
/// There were some, or that cannot be seen.
pub fn check(data: &Path) -> anyhow::Result<()> {
    let records = Reader::of_node(data);
    if records.file().exists() && has_calls(&records.connect()?)? {
        bail!(
            "real calls were taken here ({}), which a demonstration could be mistaken for: begin it in \
             another folder",
            data.display()
        );
    }
    Ok(())
}

/// Plays until this process is told to end. `begun` is told where the desk is once everything is there.
///
/// # Errors
/// What stands in the way of starting.
pub async fn play(order: DemoOptions, begun: impl FnOnce(&[String])) -> anyhow::Result<()> {
    let folder = tempfile::Builder::new().prefix("tandem-demo-").tempdir();
    let folder = folder.context("a demonstration needs a folder for its data")?;
    let order =
        DemoOptions { solution: order.solution.map(Solution::with_shared_samples), ..order };
    let played = in_folder(order, folder.path(), begun).await;
    let path = folder.path().to_owned();
    folder.close().with_context(|| format!("{} cannot be deleted", path.display()))?;
    played
}

async fn in_folder(
    order: DemoOptions,
    folder: &Path,
    begun: impl FnOnce(&[String]),
) -> anyhow::Result<()> {
    let places = centre::places(order.at, if order.cluster { 3 } else { 1 });
    let places = places.with_context(|| format!("{} cannot be used", order.at))?;
    let colleagues = AtWork::all(order.solution, IpAddr::V4(order.at))?;
    let phones: Vec<SocketAddr> = colleagues.iter().map(AtWork::phone).collect::<Result<_, _>>()?;
    let trunk = Trunk::new(Cast::of(order.solution), IpAddr::V4(order.at))?;
    let crm = crm::serve(Cast::of(order.solution))?;
    let configs = centre::write(
        folder,
        &places,
        (&phones, trunk.address()?, &crm),
        order.solution,
        order.speech_models.as_deref(),
    )?;
    let fax = FaxMachine::connect(folder, &configs, places[0])?;
    let mut ended = std::pin::pin!(told_to_end(order.beside));
    let data: Vec<_> = (0..places.len()).map(|node| centre::data(folder, node)).collect();
    let mut past =
        spawn_blocking(move || history::write(&data, order.solution, &ZonedDateTime::now()));
    tokio::select! {
        written = &mut past => written?.context("the demonstration's history cannot be written")?,
        told = &mut ended => {
            // Nothing may be written any more when the folder is deleted.
            let _unwanted = past.await;
            return told.map_err(Into::into);
        }
    }
    let (mut nodes, mut lost) = Nodes::start(&configs)?;
    tokio::select! {
        ready = nodes.wait_ready(&places) => ready?,
        told = &mut ended => return told.map_err(Into::into),
    }
    let mut stage = Stage::new(&places, colleagues, trunk, order.solution);
    let mut fax = JoinSet::from_iter(fax.map(|fax| fax.play(stage.watched.subscribe())));
    tokio::spawn(crm::play(stage.servers[0].clone(), crm, stage.watched.subscribe()));
    begun(&stage.servers);
    let mut frames = interval(FRAME);
    let mut again: Option<Instant> = None;
    loop {
        tokio::select! {
            _ = frames.tick() => stage.step(),
            news = stage.news.next() => stage.hear(news),
            Some(number) = lost.recv() => {
                nodes.lose(number).await;
                again = Some(Instant::now() + RESTS);
            }
            told = &mut ended => {
                told?;
                break;
            }
        }
        if order.beside && stage.unwatched() > UNWATCHED_MAX {
            break;
        }
        if again.is_none() && nodes.are_gone() {
            bail!("the nodes have ended: {}", nodes.last_lines(0));
        }
        if again.take_if(|at| *at <= Instant::now()).is_some() {
            nodes.start_again()?;
        }
    }
    fax.shutdown().await;
    nodes.end().await;
    Ok(())
}

async fn told_to_end(beside: bool) -> std::io::Result<()> {
    let input = async {
        if beside {
            let _ended = staged::input_ended().await;
        } else {
            std::future::pending::<()>().await;
        }
    };
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    tokio::select! {
        _ = terminate.recv() => (),
        _ = interrupt.recv() => (),
        () = input => (),
    }
    Ok(())
}

/// Everybody who is played, and what the centre says of them.
struct Stage {
    servers: Vec<String>,
    callers: Callers,
    trunk: Trunk,
    colleagues: Vec<AtWork>,
    /// Which colleague talks to whom, for who opens their orders.
    talks: mpsc::Sender<(String, Reporter)>,
    /// Of those who may look, who is there.
    looks: BTreeMap<String, bool>,
    /// When somebody looked last.
    looked: Instant,
    /// Whether somebody looks now.
    watched: watch::Sender<bool>,
    news: tandem_client::NewsOf,
    _watches: Client,
}

impl Stage {
    fn new(
        places: &[Place],
        mut colleagues: Vec<AtWork>,
        trunk: Trunk,
        solution: Option<Solution>,
    ) -> Self {
        let servers: Vec<String> =
            places.iter().map(|place| format!("http://{}", place.http)).collect();
        let known: Vec<&str> = servers.iter().map(String::as_str).collect();
        colleagues.iter_mut().for_each(|colleague| colleague.sign_in(&known));
        let options =
            Options { sign_in: Some(false), ..Options::new(&known, PEOPLE[2], PEOPLE[2]) };
        let (watches, news) = Client::start(options);
        let callers = Callers::new(
            Cast::of(solution),
            places.iter().map(|place| place.sip).collect(),
            solution.map(|_| centre::OF_SOLUTIONS),
        );
        let (talks, told) = mpsc::channel(colleagues.len());
        let (played, watched) = (solution.unwrap_or(SHOP), watch::Sender::new(false));
        tokio::spawn(samples::add(played, places[0].http, watched.subscribe()));
        tokio::spawn(campaigns::play(played, servers.clone(), watched.subscribe()));
        tokio::spawn(units::work(played, servers.clone(), told));
        tokio::spawn(bot_users::play(played, servers.clone(), watched.subscribe()));
        tokio::spawn(chats::play(played, servers.clone(), watched.subscribe()));
        let (looks, looked) = (BTreeMap::new(), Instant::now());
        Self {
            servers,
            callers,
            trunk,
            colleagues,
            talks,
            looks,
            looked,
            watched,
            news,
            _watches: watches,
        }
    }

    fn step(&mut self) {
        let is_watched = self.looks.values().any(|is_there| *is_there);
        self.watched.send_replace(is_watched);
        if is_watched {
            self.looked = Instant::now();
        }
        self.colleagues.iter_mut().for_each(AtWork::step);
        self.callers.step(is_watched);
        self.trunk.step(Instant::now());
    }

    /// How long nobody has looked.
    fn unwatched(&self) -> Duration {
        self.looked.elapsed()
    }

    fn hear(&mut self, news: Option<News>) {
        match news {
            Some(News::Snapshot(snapshot)) => {
                for agent in &snapshot.agents {
                    self.is(&agent.id, agent.state, agent.call.as_deref());
                }
            }
            Some(News::Events(events)) => {
                for event in &events.events {
                    self.happened(event);
                }
            }
            _ => (),
        }
    }

    fn happened(&mut self, event: &EventView) {
        if let EventView::AgentState { agent, state, call, .. } = event {
            self.is(agent, *state, call.as_deref());
        } else if let EventView::Established { agent, call, .. } = event {
            self.trunk.agent_joins(&call.called);
            self.trunk.agent_joins(&call.caller.number);
            let is_theirs = |one: &&mut AtWork| one.id() == agent && one.is_outbound();
            if let Some(colleague) = self.colleagues.iter_mut().find(is_theirs) {
                colleague.begin_talk();
            } else if !PEOPLE.contains(&&**agent) {
                let (name, phone) = (call.caller.name.clone(), Some(call.caller.number.clone()));
                let caller =
                    Reporter { name, phone, call: Some(call.id.clone()), ..Reporter::default() };
                let _without_orders = self.talks.try_send((agent.clone(), caller));
            }
            self.callers.answered(&call.caller.number);
        }
    }

    fn is(&mut self, agent: &str, state: State, call: Option<&str>) {
        if let Some(colleague) = self.colleagues.iter_mut().find(|one| one.id() == agent) {
            colleague.is(state, call);
        }
        if PEOPLE.contains(&agent) {
            self.looks.insert(agent.to_owned(), state != State::LoggedOut);
        }
        if agent == PEOPLE[0] {
            self.callers.ana_is(state == State::Ready);
        }
    }
}

#[cfg(test)]
mod tests {
    use tandem_cluster::records::Records;
    use tandem_records::Sink;

    use super::*;

    #[test]
    fn it_is_refused_where_calls_were_taken() {
        let folder = tempfile::tempdir().unwrap();
        check(folder.path()).unwrap();
        let empty = tempfile::tempdir().unwrap();
        let reader = Reader::of_node(empty.path());
        std::fs::create_dir_all(reader.file().parent().unwrap()).unwrap();
        drop(Records::open(reader.file(), Box::new(Sink::default())).unwrap());
        check(empty.path()).unwrap();
        history::write(&[folder.path().to_owned()], None, &ZonedDateTime::now()).unwrap();
        let refused = check(folder.path()).unwrap_err().to_string();
        assert!(refused.contains(&folder.path().display().to_string()), "{refused}");
    }
}
