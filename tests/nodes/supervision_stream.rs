//! A supervisor watches a thousand agents. `benches/supervision.rs` measures how old the events are when they arrive.

use std::sync::mpsc::{Receiver, channel};

use tandem_center::{AgentCommand, AgentId, Command, CommandId, SessionId, WantedState};
use tandem_client::protocol::{EventView, State};
use tandem_client::{Client, News, NewsOf, Options};
use tandem_http::ApiHandle;

use crate::support::inside::Inside;
use crate::support::person::A_MINUTE;

const AGENTS: usize = 1_000;

/// How many agents change together.
const AT_ONCE: usize = 100;

#[test]
fn each_change_of_a_thousand_agents_is_pushed_to_a_supervisor_once_and_in_order() {
    let centre = Centre::opens("127.0.44.1");
    let everybody: Vec<_> = (0..AGENTS).map(agent).collect();
    centre.sign_in(&everybody);
    let sue = centre.sue_watches();

    // Nobody changes until she has seen what came before, so no event can wait for a later one.
    let (together, alone) = everybody.split_at(AGENTS - AT_ONCE);
    for agents in together.chunks(AT_ONCE).chain(alone.chunks(1)) {
        centre.make_ready(agents);
        sue.sees_ready(agents);
    }
}

/// A node with its agents.
struct Centre {
    node: Inside,
    api: ApiHandle,
}

/// A supervisor's screen: who became ready, event by event.
struct Screen {
    changes: Receiver<String>,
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
            replies.recv_timeout(A_MINUTE).unwrap().unwrap().reply.unwrap();
        }
    }

    fn sign_in(&self, agents: &[AgentId]) {
        let (node, mut sessions) = (self.node.node().id, 1..);
        for agents in agents.chunks(AT_ONCE) {
            self.give(agents.iter().zip(&mut sessions).map(|(agent, session)| {
                let (agent, session) = (agent.clone(), SessionId(session));
                AgentCommand::SignIn { session, node }.by(agent, CommandId::parse("in").unwrap())
            }));
        }
    }

    fn make_ready(&self, agents: &[AgentId]) {
        self.give(agents.iter().map(|agent| {
            let (agent, state) = (agent.clone(), WantedState::Ready);
            AgentCommand::SetState { state }.by(agent, CommandId::parse("ready").unwrap())
        }));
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
                    for event in events.events {
                        if let EventView::AgentState { agent, state: State::Ready, .. } = event {
                            drop(told.send(agent));
                        }
                    }
                }
            });
        });
        Screen { changes, _client: client.recv_timeout(A_MINUTE).unwrap() }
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
    /// The next changes are those of these agents, in this order.
    fn sees_ready(&self, agents: &[AgentId]) {
        for agent in agents {
            assert_eq!(self.changes.recv_timeout(A_MINUTE).unwrap(), agent.as_str());
        }
    }
}
