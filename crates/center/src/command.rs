//! Commands: the only way to change the centre, as they stand in the replicated log.
//!
//! A command carries everything that is random or local: ids, salts, the owner. Its encoding
//! begins with a version; a replica that meets one that it does not read stops instead of
//! guessing. [`forms`] has what is behind it: the enum here is the newest form.

mod agent;
mod forms;
mod seen;

use std::sync::Arc;

use serde::{Deserialize, Serialize};

pub use self::agent::{AgentCommand, WantedState};
pub use self::forms::NotYet;
pub use self::seen::{Arrived, Seen};
use crate::call::Wire;
use crate::directory::Directory;
use crate::entry::{Care, Entry};
use crate::ids::{AgentId, CallId, CommandId, HomeId, Index, Millis, NodeId, SessionId};
use crate::legacy::publication::TextPublication;
use crate::numbering::Numbering;
use crate::record::Period;
use crate::recordings::Use;
use crate::service::Instruct;
use crate::state::Files;
use crate::task::{Roster, Want};
use crate::trunk::Registered;
use crate::trunk_status::TrunkReport;
use crate::version::{self, Foreign, Reads};

/// Calls that one [`Command::Cleared`] may name. A node splits longer lists.
pub const CLEARED_MAX: usize = 4096;

/// What can be done to the centre.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Command {
    /// Somebody at a desk wants something. Under the client's `id` it is done once, however often
    /// it comes.
    Desk { agent: AgentId, id: CommandId, order: AgentCommand },
    /// The node that has a call saw something. With an `epoch` it is refused when the call has
    /// moved since: what a node proposed before it was frozen or cut off may come late, and would
    /// end the call or lay an old dialog over the new one.
    Report { call: CallId, epoch: Option<u32>, seen: Seen },

    // Calls.
    /// An INVITE came in.
    Arrived(Box<Arrived>),
    /// A program outside says what is next for a call that it has.
    Instruct(Box<Instruct>),
    /// Nothing of these ended calls is on the wire any more: forget them. At most
    /// [`CLEARED_MAX`].
    Cleared { calls: Vec<CallId> },
    /// Time has passed: whatever is due by now happens. Proposed by the leader's node when
    /// [`crate::Center::next_deadline`] is reached.
    Tick,

    // Nodes, and what they see of desks, phones and trunks.
    /// The node takes calls, and calls of lost nodes. It brings these service addresses, at most
    /// [`crate::HOMES_OF_NODE_MAX`]. What a live node holds of them stays with it until that yields
    /// it: two nodes that apply one entry at different times would both act for its calls.
    /// `sockets_are_lost`: it was started again, and the desks that sat there are gone.
    NodeUp { node: NodeId, homes: Vec<(HomeId, Wire)>, sockets_are_lost: bool },
    /// The node is gone: its calls get new owners, its sessions wait for their agents. It was
    /// last heard `silent_ms` ago: until then its callers heard their prompts.
    NodeLost { node: NodeId, silent_ms: u32 },
    /// The holder of a service address acts for it no more: the address and its calls go to whom
    /// [`crate::Center::heir`] names. If that is nobody any more the holder keeps it, in a new
    /// epoch. Nothing if `epoch` is not the present one.
    HomeYielded { home: HomeId, epoch: u32 },
    /// The node is to be stopped: its service addresses and the calls on them are to go to others,
    /// and it gets none, until it is started again or told to resume.
    Drain { node: NodeId },
    /// The node is not to be stopped after all.
    Resume { node: NodeId },
    /// The build of a node reads these versions: one that is up, or a witness, which never is. Void
    /// when the node is lost or started again: another build may be next.
    Reads { node: NodeId, reads: Reads, witness: bool },
    /// From here on this version is written. Proposed by the leader's node; `nodes` are all
    /// voters. Nothing if one of them is not up or does not read it, or if it is not newer.
    Agree { version: u8, nodes: Vec<NodeId> },
    /// A desk's socket at this node is gone. Nothing if the session moved elsewhere meanwhile.
    SessionLost { session: SessionId, node: NodeId },
    /// It is back, here.
    SessionBack { session: SessionId, node: NodeId },
    /// The phones that an agent has registered are now these; the last of them expires at
    /// `until`. No bytes: there are none any more.
    Registered { agent: AgentId, contacts: Wire, until: Millis },
    /// A trunk answers the probes of this node, or does not: calls of the node leave by others then,
    /// if any is reached.
    TrunkSeen { node: NodeId, trunk: Arc<str>, reached: bool },
    /// This node is registered with the provider of a trunk, or is not, and why.
    TrunkRegistered { node: NodeId, trunk: Arc<str>, registered: Registered },

    // The directory.
    /// Take this directory in place of the present one, if nothing is published. Calls, agents and queues that it does
    /// not know any more are drained: calls in progress go on, nothing new begins.
    Configure(Box<Directory>),
    /// This directory follows from what was published as `of`, if that still holds: the changes of
    /// clocks that it knows run out, and the nodes that are there may be others.
    Reconfigure { of: Index, directory: Box<Directory> },
    /// Somebody publishes a whole text, as versions 3 to 5 do.
    Publish(Box<TextPublication>),
    /// What the files of a node say of the call centre. Where nothing is published, they hold when those of
    /// all nodes say the same.
    FilesSay { node: NodeId, files: Files },
    /// By this rule numbers are compared from here on.
    Number(Box<Numbering>),

    // The records.
    /// Somebody, or a rule, does something with recordings.
    Recordings(Box<Use>),
    /// Something that is kept in the records alone.
    Entry(Box<Entry>),
    /// The records of this period are kept no longer. Nothing unless it is `due` by the leader's
    /// clock, too: one wrong clock deletes nothing.
    Expire { period: Period, due: Millis },
    /// What the records need of tasks, in their order. At most [`crate::task::WANTS_MAX`].
    Wants(Vec<Want>),
    /// So much do people take from here on.
    Roster(Box<Roster>),

    // Since version 5.
    /// The time of this command is right, even if it is earlier than that of the last one. Confirms or corrects a
    /// [`crate::clock::Jump`].
    SetClock,
    /// A node reports the route or an error of a trunk, or asks for a new registration.
    TrunkReport { trunk: Arc<str>, report: TrunkReport },
    /// A person is erased: the centre forgets these numbers, at most [`crate::erasure::FORGOTTEN_NUMBERS_MAX`].
    ForgetCaller { numbers: Vec<Arc<str>> },
    /// The terms or the calls of a campaign.
    Dialer(crate::dialer::DialerCommand),
    /// Calls a number to send a fax.
    DialFax(Box<crate::fax::DialFax>),
    /// Call limits and bans.
    Fraud(crate::fraud::FraudCommand),
    /// Where a node is, or where agents and trunks are.
    Sites(Box<crate::sites::SitesCommand>),
    /// A change of a person's second factor or sessions.
    Account(Box<crate::account::AccountChange>),
    /// Somebody has signed out: the tokens of that session end.
    Revoke(crate::revocation::Revocation),
    /// Emergency numbers take these routes from now on.
    SetEmergencyRoutes(crate::emergency::Routes),
    /// Somebody changes people or settings.
    ChangeObjects(Box<crate::objects::ChangeSet>),
    /// A session has begun, or has renewed its token.
    NoteSignIn(AgentId, Box<crate::sign_ins::SignIn>),
    /// Begins or ends the trial of a restored centre. Below version 7 only a trial's nodes propose it, and they all read it.
    SetTrial(bool),
    /// A node has connected an emergency call by itself. Since version 7.
    LocalCall(Box<crate::emergency::LocalCallReport>),
}

/// Why bytes are not a command.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DecodeError {
    /// Written by a program that this one does not understand.
    #[error("the command has {0}")]
    Foreign(#[from] Foreign),
    /// Not what `encode` wrote.
    #[error("the command is damaged: {reason}")]
    Corrupt { reason: String },
}

impl Command {
    /// The bytes for the log, in the version that the cluster has agreed on: the version, then
    /// the command.
    ///
    /// # Errors
    /// That version has no such command, or none of that length.
    pub fn encode(&self, version: u8) -> Result<Vec<u8>, NotYet> {
        forms::write(self, version).ok_or(NotYet { version })
    }

    /// Reads what `encode` wrote. Never panics, whatever the bytes.
    ///
    /// # Errors
    /// Another version, or damaged bytes.
    pub fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
        let corrupt = |reason: &str| DecodeError::Corrupt { reason: reason.to_owned() };
        let (&version, rest) = bytes.split_first().ok_or_else(|| corrupt("no bytes"))?;
        version::check(version)?;
        forms::read(version, rest).map_err(|reason| corrupt(&reason))
    }

    /// The same, of the node that has the call since this epoch. Only reports change by it.
    #[must_use]
    pub fn of_epoch(mut self, since: u32) -> Self {
        if let Self::Report { epoch, seen, .. } = &mut self
            && !seen.holds_in_any_epoch()
        {
            epoch.get_or_insert(since);
        }
        self
    }

    /// What it reports, if it is a report.
    #[must_use]
    pub fn seen(&self) -> Option<&Seen> {
        if let Self::Report { seen, .. } = self { Some(seen) } else { None }
    }

    /// The person who gave it, and the client's id under which it is done once.
    #[must_use]
    #[expect(clippy::wildcard_enum_match_arm, reason = "nodes give the others")]
    pub fn given_by(&self) -> Option<(&AgentId, &CommandId)> {
        match self {
            Self::Desk { agent, id, .. } => Some((agent, id)),
            Self::Entry(of) if of.care != Care::Repeatable => Some((of.by.as_ref()?, &of.id)),
            Self::Publish(of) => Some((&of.agent, &of.command)),
            Self::ChangeObjects(of) => Some((&of.by, &of.command)),
            _ => None,
        }
    }
}

impl AgentCommand {
    /// The command by which this agent gives it, under the client's id.
    #[must_use]
    pub fn by(self, agent: AgentId, id: CommandId) -> Command {
        Command::Desk { agent, id, order: self }
    }
}

impl Seen {
    /// The report of it, in whichever epoch.
    #[must_use]
    pub fn of(self, call: CallId) -> Command {
        Command::Report { call, epoch: None, seen: self }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::LegNumber;
    use crate::version::{NEWEST, OLDEST};

    fn answered() -> Command {
        Seen::LegAnswered {
            leg: LegNumber(1),
            wires: vec![(LegNumber(1), Wire::from(&b"dialog"[..]))],
        }
        .of(CallId(7))
    }

    #[test]
    fn a_command_reads_back_in_every_version_that_is_read() {
        for version in OLDEST..=NEWEST {
            let bytes = answered().encode(version).unwrap();
            assert_eq!(bytes[0], version);
            assert_eq!(Command::decode(&bytes), Ok(answered()), "{version}");
        }
    }

    /// Or an upgrade that is rehearsed would show nothing.
    #[cfg(feature = "next-version")]
    #[test]
    fn the_rehearsed_version_has_other_bytes() {
        let body = |version| answered().encode(version).unwrap()[1..].to_vec();
        assert_ne!(body(NEWEST), body(NEWEST - 1));
    }

    #[test]
    fn nobody_writes_a_version_that_this_build_does_not_know() {
        assert!(Command::Tick.encode(NEWEST + 1).is_err());
        assert!(Command::Tick.encode(OLDEST - 1).is_err());
    }

    #[test]
    fn bytes_of_version_3_stay_what_they_are() {
        // As an older build wrote it: what is in logs must be read for ever, or be refused.
        let bytes = [3, 6, 7, 1, 1, 1, 6, b'd', b'i', b'a', b'l', b'o', b'g'];
        assert_eq!(answered().encode(3).unwrap(), bytes);
        assert_eq!(Command::decode(&bytes), Ok(answered()));
    }

    #[test]
    fn a_foreign_command_is_told_from_a_damaged_one() {
        let mut bytes = Command::Tick.encode(OLDEST).unwrap();
        bytes.push(0);
        assert!(matches!(Command::decode(&bytes), Err(DecodeError::Corrupt { .. })));
        bytes[0] = NEWEST + 1;
        let error = Command::decode(&bytes).unwrap_err();
        assert_eq!(error, Foreign::Newer { version: NEWEST + 1 }.into());
        let words = error.to_string();
        let said = format!("version {}, this program reads up to {NEWEST}", NEWEST + 1);
        assert!(words.contains(&said) && words.contains("start a newer one"), "{words}");
        assert!(matches!(Command::decode(&[]), Err(DecodeError::Corrupt { .. })));
        let older = DecodeError::Foreign(Foreign::Older { version: OLDEST - 1 });
        assert_eq!(Command::decode(&[OLDEST - 1, 1]), Err(older));
    }
}
