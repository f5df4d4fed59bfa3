//! What a command costs where calls and chats share the queues: `cargo bench -p tandem-center --bench mixed`.
//!
//! 10,000 agents serve ten of 1,000 queues each. Calls and chats come and go until about half of the agents are busy, and
//! then until contacts wait everywhere. Each figure is the whole of `Center::apply`, in microseconds.
#![expect(clippy::print_stdout, reason = "a bench reports to whoever runs it")]
#![expect(clippy::disallowed_methods, reason = "a bench reads the clock")]

use std::collections::VecDeque;
use std::time::Instant;

use tandem_center::directory::{AgentConfig, AnswersOn, PasswordHash, QueueConfig, Role};
use tandem_center::task::{Ask, Medium, TaskId, Want, Whom};
use tandem_center::{
    AgentCommand, AgentId, Arrived, CallId, Cause, Center, Command, CommandId, Directory,
    LegNumber, Millis, NodeId, Party, QueueId, Route, Seen, SessionId, WantedState, Wire,
};

const AGENTS: u64 = 10_000;
const QUEUES: u64 = 1_000;
const NOW: Millis = Millis(1_764_000_000_000);

fn queue(number: u64) -> QueueId {
    QueueId::parse(&format!("q{}", number % QUEUES)).expect("a good name")
}

fn agent(number: u64) -> AgentId {
    AgentId::parse(&format!("a{number:05}")).expect("a good name")
}

fn apply(center: &mut Center, command: Command) -> u128 {
    let (index, begun) = (center.index() + 1, Instant::now());
    let outcome = center.apply(index, NOW.plus_ms(index), command);
    let took = begun.elapsed().as_micros();
    outcome.expect("the bench gives good commands");
    took
}

fn staffed() -> Center {
    let (mut center, mut directory, node) = (Center::new(), Directory::default(), NodeId(1));
    for number in 0..QUEUES {
        directory.numbers.insert(queue(number).as_str().into(), Route::Queue(queue(number)));
        directory.queues.insert(queue(number), QueueConfig::default());
    }
    for number in 0..AGENTS {
        let config = AgentConfig {
            name: "Agent".into(),
            role: Role::Agent,
            password: PasswordHash::default(),
            device: "sip:agent@127.0.0.1:5080".into(),
            answers_on: AnswersOn::Desk,
            always_ready: false,
            queues: (0..10).map(|of| queue(number + of * 97)).collect(),
            shows: None,
            skills: Default::default(),
            supervises: Vec::new(),
            forwarding: None,
        };
        directory.agents.insert(agent(number), config);
    }
    apply(&mut center, Command::NodeUp { node, homes: Vec::new(), sockets_are_lost: true });
    apply(&mut center, Command::Configure(Box::new(directory)));
    for number in 0..AGENTS {
        let orders = [
            AgentCommand::SignIn { session: SessionId(number + 1), node },
            AgentCommand::SetState { state: WantedState::Ready },
        ];
        for (id, order) in ["in", "ready"].into_iter().zip(orders) {
            apply(&mut center, order.by(agent(number), CommandId::parse(id).expect("a good name")));
        }
    }
    center
}

/// Every third is a call.
fn contact(center: &Center, number: u64, comes: bool) -> Command {
    let (call, queue) = (CallId(number), queue(number * 31));
    if !number.is_multiple_of(3) {
        let (needs, since, ticket) = (Default::default(), center.at(), center.index());
        let ask = comes.then_some(Ask {
            queue,
            medium: Medium::Chat,
            priority: 0,
            needs,
            since,
            ticket,
            whom: Whom::Anybody,
        });
        Command::Wants(vec![Want {
            serial: center.wants_through() + 1,
            task: TaskId::Conversation(number as i64),
            ask,
        }])
    } else if comes {
        let (caller, called, wire) =
            (Party::default(), queue.as_str().into(), Wire::from(vec![7; 1_200]));
        let (owner, home, trunk, phone) = (NodeId(1), None, None, None);
        Command::Arrived(Box::new(Arrived {
            call,
            salt: number,
            owner,
            home,
            trunk,
            phone,
            caller,
            called,
            wire,
            answer_ready: true,
            variables: Default::default(),
            is_stranger: false,
        }))
    } else {
        Seen::LegEnded { leg: LegNumber::FIRST, cause: Cause::HungUp }.of(call)
    }
}

fn main() {
    let (mut center, mut present, mut numbers) = (staffed(), VecDeque::new(), 1..);
    for (load, contacts) in [("agents are free", 6_000), ("contacts wait", 40_000)] {
        let mut times: [Vec<u128>; 4] = Default::default();
        while times[2].len() < 10_000 {
            let comes = present.len() < contacts;
            let Some(number) = (if comes { numbers.next() } else { present.pop_front() }) else {
                return;
            };
            present.extend(comes.then_some(number));
            let command = contact(&center, number, comes);
            let took = apply(&mut center, command);
            if present.len() + 1 >= contacts {
                times[usize::from(!comes) * 2 + usize::from(number.is_multiple_of(3))].push(took);
            }
        }
        for (what, mut times) in
            ["a chat comes", "a call comes", "a chat ends", "a call ends"].into_iter().zip(times)
        {
            times.sort_unstable();
            println!(
                "{load}, {what}: p50 {}, p99 {}",
                times[times.len() / 2],
                times[times.len() * 99 / 100]
            );
        }
    }
}
