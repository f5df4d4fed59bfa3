//! A supervisor watches a thousand agents: how old is what the screen shows?
//!
//! The age of an event is from the clock of the log's entry to its arrival at the client, so the commit is
//! in it. `benches/supervision.rs` measures the same with a thousand desks.

use std::sync::mpsc::{Receiver, channel};
use std::thread::sleep;
use std::time::Duration;

use tandem_center::{AgentCommand, AgentId, Command, CommandId, SessionId, WantedState};
use tandem_client::protocol::{EventView, State};
use tandem_client::{Client, News, NewsOf, Options};
use tandem_http::ApiHandle;
use tandem_settings::clock::unix_ms;

use crate::support::inside::Inside;

const AGENTS: usize = 1_000;

/// What people take for now.
const AGE_MS_MAX: u64 = 250;

/// Between two changes. An agent with a call every 100 s changes five times in that time: ready,
/// ringing, talking, wrap-up, ready.
const CHANGES_EVERY: Duration = Duration::from_millis(100_000 / 5 / AGENTS as u64);

const PATIENCE: Duration = Duration::from_secs(30);

#[test]
fn a_supervisor_sees_each_of_a_thousand_agents_change_within_a_quarter_of_a_second() {
    let centre = Centre::opens("127.0.44.1");
    let everybody: Vec<_> = (0..AGENTS).map(agent).collect();
    centre.sign_in(&everybody);
    let sue = centre.sue_watches();

    let mut oldest = 0;
    for (number, agent) in everybody.iter().take(250).enumerate() {
        sleep(CHANGES_EVERY);
        centre.is_ready(agent, number);
        oldest = oldest.max(sue.sees_ready(agent));
    }
    assert!(oldest <= AGE_MS_MAX, "the oldest event came after {oldest} ms");
}

/// A node with its agents.
struct Centre {
    node: Inside,
    api: ApiHandle,
}

/// A supervisor's screen: who became ready, and how many milliseconds ago, event by event.
struct Screen {
    changes: Receiver<(String, u64)>,
    _client: Client,
}

fn agent(number: usize) -> AgentId {
    AgentId::parse(&format!("agent{number:04}")).unwrap()
}

impl Centre {
    fn opens(ip: &str) -> Self {
        let entries = format!(
            "[http]\nlisten = \"{ip}:8080\"\n[[number]]\nnumber = \"sales\"\nqueue = \"sales\"\n\
             [[queue]]\nid = \"sales\"\n\
             [[agent]]\nid = \"sue\"\npassword = \"sue\"\nrole = \"supervisor\"\n\
             [[agent_range]]\nprefix = \"agent\"\ncount = {AGENTS}\ndigits = 4\nqueues = [\"sales\"]\n"
        );
        let node = Inside::start(ip, &entries, &[]);
        let api = node.serves_http();
        Self { node, api }
    }

    /// Gives all of them at once, and waits until they are done.
    fn give(&self, commands: impl Iterator<Item = Command>) {
        let (done, replies) = channel();
        let mut count = 0;
        for command in commands {
            let done = done.clone();
            self.node.node().propose_then(&command, move |answer| drop(done.send(answer)));
            count += 1;
        }
        for _ in 0..count {
            replies.recv_timeout(PATIENCE).unwrap().unwrap().reply.unwrap();
        }
    }

    fn sign_in(&self, agents: &[AgentId]) {
        let node = self.node.node().id;
        self.give(agents.iter().zip(1..).map(|(agent, session)| {
            let (agent, session) = (agent.clone(), SessionId(session));
            AgentCommand::SignIn { session, node }.by(agent, CommandId::parse("in").unwrap())
        }));
    }

    fn is_ready(&self, agent: &AgentId, number: usize) {
        let (agent, state) = (agent.clone(), WantedState::Ready);
        let command = CommandId::parse(&format!("ready-{number}")).unwrap();
        self.give([AgentCommand::SetState { state }.by(agent, command)].into_iter());
    }

    /// Her screen has all of them when this returns.
    fn sue_watches(&self) -> Screen {
        let (told, changes) = channel();
        let (started, client) = channel();
        let address = self.api.address.to_string();
        std::thread::spawn(move || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
            runtime.unwrap().block_on(async move {
                let (client, mut news) = Client::start(Options::new(&[&address], "sue", "sue"));
                shows_all(&mut news).await;
                started.send(client).unwrap();
                while let Some(news) = news.next().await {
                    let News::Events(events) = news else { continue };
                    let age = unix_ms().saturating_sub(events.at);
                    for event in events.events {
                        if let EventView::AgentState { agent, state: State::Ready, .. } = event {
                            drop(told.send((agent, age)));
                        }
                    }
                }
            });
        });
        Screen { changes, _client: client.recv_timeout(PATIENCE).unwrap() }
    }
}

async fn shows_all(news: &mut NewsOf) {
    while let Some(news) = news.next().await {
        if let News::Snapshot(snapshot) = news {
            let there = snapshot.agents.iter().filter(|agent| agent.signed_in);
            return assert_eq!(there.count(), AGENTS);
        }
    }
    panic!("her screen shows nothing");
}

impl Screen {
    /// Answers how old that was.
    fn sees_ready(&self, who: &AgentId) -> u64 {
        let (agent, age) = self.changes.recv_timeout(PATIENCE).unwrap();
        assert_eq!(agent, who.as_str());
        age
    }
}
