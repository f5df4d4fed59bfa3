//! A desk: an agent's client. It lives outside of the nodes, has one socket to one of them, and
//! sees what that node's state says.
//!
//! A command has an id and is repeated, to whichever node, until it is answered. What the agent
//! wants is decided elsewhere: between two conversations in [`work`], in one in [`talk`], and by a
//! supervisor in [`supervisor`].

use tandem_center::{
    Agent, AgentCommand, AgentId, CallId, Center, Command, CommandId, Link, NodeId, Rejected,
    Reply, SessionId,
};

use crate::ends::{Asks, EndId};
use crate::random::Random;
use crate::{Micros, SECOND};

mod supervisor;
mod talk;
mod work;

/// Between two looks at the screen.
pub(crate) const THINKS_EVERY: Micros = SECOND / 5;

/// An unanswered command is repeated after this.
const REPEAT_AFTER: Micros = 3 * SECOND / 2;

/// What the agent does of their own accord.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Habit {
    /// Not there.
    Away,
    /// Whatever comes to mind.
    Busy,
    /// Signs in, is ready, accepts at once, and does nothing else.
    Obliging,
    /// Signs out when no call holds them.
    Leaving,
}

/// A desk.
#[derive(Debug)]
pub(crate) struct Desk {
    pub(crate) agent: AgentId,
    pub(crate) habit: Habit,
    /// The node that the socket leads to, and which start of it.
    pub(crate) socket: Option<(u64, u64)>,
    pub(crate) connect_at: Micros,
    pub(crate) session: Option<SessionId>,
    /// The present socket has said whose session it is.
    greeted: bool,
    outstanding: Option<Outstanding>,
    commands: u64,
    /// When it will have made up its mind about this call.
    decided: Option<(CallId, Micros)>,
    /// Says what its last call came to, once.
    pub(crate) disposed: Option<CallId>,
    /// Did something with the recording of this call, once.
    heard: Option<CallId>,
}

#[derive(Debug)]
struct Outstanding {
    command: Command,
    id: CommandId,
    sent_at: Micros,
}

/// What a desk wants done.
#[derive(Debug)]
pub(crate) enum Wish {
    /// Propose this at its node; the answer comes back by this id.
    Command(CommandId, Command),
    /// The node proposes this of its own accord.
    Tell(Command),
    /// The phone asks for this in its call.
    Ask(EndId, Asks),
    /// The phone calls this number by itself.
    CallFromPhone(&'static str),
    /// The socket closes.
    Disconnect,
}

/// What the desk looks at.
pub(crate) struct View<'a> {
    pub(crate) now: Micros,
    pub(crate) node: NodeId,
    pub(crate) center: &'a Center,
    /// For ids.
    pub(crate) new_call: CallId,
}

impl Desk {
    pub(crate) fn new(agent: AgentId, habit: Habit) -> Self {
        Self {
            agent,
            habit,
            socket: None,
            connect_at: 0,
            session: None,
            greeted: false,
            outstanding: None,
            commands: 0,
            decided: None,
            disposed: None,
            heard: None,
        }
    }

    pub(crate) fn connected(&mut self, node: u64, start: u64) {
        self.socket = Some((node, start));
        self.greeted = false;
        // A sign-in names the node that it was made at; elsewhere it is another one.
        let waits = self.outstanding.as_ref().map(|outstanding| &outstanding.command);
        if matches!(waits, Some(Command::Desk { order: AgentCommand::SignIn { .. }, .. })) {
            self.outstanding = None;
        }
    }

    pub(crate) fn disconnected(&mut self, at: Micros) {
        self.socket = None;
        self.connect_at = at;
    }

    /// The answer to a command.
    pub(crate) fn answered(&mut self, id: &CommandId, reply: &Result<Reply, Rejected>) {
        if self.outstanding.as_ref().is_none_or(|outstanding| outstanding.id != *id) {
            return;
        }
        self.outstanding = None;
        if let Ok(Reply::SignedIn { session }) = reply {
            self.session = Some(*session);
            self.greeted = true;
        }
    }

    /// The command was certainly not taken: it is sent again a little later.
    pub(crate) fn not_taken(&mut self, now: Micros, id: &CommandId) {
        if let Some(outstanding) = self.outstanding.as_mut().filter(|one| one.id == *id) {
            outstanding.sent_at = now + SECOND / 4 - REPEAT_AFTER.min(now);
        }
    }

    /// Looks at the screen and does something, or nothing.
    pub(crate) fn think(&mut self, view: &View<'_>, random: &mut Random) -> Option<Wish> {
        if let Some(outstanding) = &mut self.outstanding {
            if view.now < outstanding.sent_at + REPEAT_AFTER {
                return None;
            }
            outstanding.sent_at = view.now;
            return Some(Wish::Command(outstanding.id.clone(), outstanding.command.clone()));
        }
        let agent = view.center.agent(&self.agent)?.clone();
        if self.habit == Habit::Leaving {
            return self.leave(view, &agent);
        }
        if let Some(wish) = self.greet(view, random) {
            return Some(wish);
        }
        if self.habit == Habit::Busy && random.permille(2) {
            return Some(Wish::Disconnect);
        }
        self.work(view, &agent, random)
    }

    /// Signs out, unless that is done.
    fn leave(&mut self, view: &View<'_>, agent: &Agent) -> Option<Wish> {
        let session = agent.session?;
        let (agent, command) = (self.agent.clone(), self.next_id());
        let out = AgentCommand::SignOut { session }.by(agent, command.clone());
        Some(self.command(view.now, command, out))
    }

    /// Says whose session it is, or signs in.
    fn greet(&mut self, view: &View<'_>, random: &mut Random) -> Option<Wish> {
        let session = self.session.and_then(|session| view.center.session(session));
        match session.filter(|session| session.agent == self.agent) {
            Some(session) if session.node == view.node && session.link == Link::Live => {
                self.greeted = true;
                None
            }
            // The node sees a session of its own marked lost while the socket is there.
            Some(session) => {
                self.greeted = true;
                Some(Wish::Tell(Command::SessionBack { session: session.id, node: view.node }))
            }
            // The session that was signed in is not here yet, or is over.
            None if self.greeted && self.session.is_some() && random.percent(80) => None,
            None => {
                let (agent, node) = (self.agent.clone(), view.node);
                let (session, command) = (SessionId(random.next()), self.next_id());
                let sign_in = AgentCommand::SignIn { session, node }.by(agent, command.clone());
                Some(self.command(view.now, command, sign_in))
            }
        }
    }

    fn peek_id(&self) -> CommandId {
        let id = format!("{}-{}", self.agent, self.commands + 1);
        CommandId::parse(&id).expect("an agent's name and a number make a short id")
    }

    fn next_id(&mut self) -> CommandId {
        let id = self.peek_id();
        self.commands += 1;
        id
    }

    /// Who gives the next command, and its id.
    fn signed(&self) -> (AgentId, CommandId) {
        (self.agent.clone(), self.peek_id())
    }

    /// Gives the command that was signed.
    fn give(&mut self, now: Micros, command: Command) -> Wish {
        let id = self.next_id();
        self.command(now, id, command)
    }

    fn command(&mut self, now: Micros, id: CommandId, command: Command) -> Wish {
        let again = command.clone();
        self.outstanding = Some(Outstanding { command, id: id.clone(), sent_at: now });
        Wish::Command(id, again)
    }

    /// Does this next, whatever the habit.
    pub(crate) fn order(&mut self, now: Micros, make: impl FnOnce(AgentId, CommandId) -> Command) {
        let id = self.next_id();
        let command = make(self.agent.clone(), id.clone());
        let sent_at = now.saturating_sub(REPEAT_AFTER);
        self.outstanding = Some(Outstanding { command, id, sent_at });
    }

    pub(crate) fn is_waiting(&self) -> bool {
        self.outstanding.is_some()
    }
}
