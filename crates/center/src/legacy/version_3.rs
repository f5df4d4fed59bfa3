//! Commands as version 3 writes them: a number and fields, with no envelope.
//!
//! That version is released, so the table here never changes. A command that is not in it did not
//! exist, and one that gets another field stops compiling until its old form is written out.

use std::sync::Arc;

use serde::Serialize;

use super::{entries_3, whole};
use crate::command::{AgentCommand, Arrived, Command, Seen, WantedState};
use crate::directory::Role;
use crate::flow::IvrResult;
use crate::legacy::publication::TextPublication;
use crate::recordings::Use;
use crate::service::Instruct;
use crate::version::Reads;
use crate::{
    AgentId, CallId, Cause, CommandId, Directory, HomeId, Index, LegNumber, Millis, NodeId,
    QueueId, RecordingId, SessionId, SupervisionMode, Wire,
};

/// The number before an epoch, behind which a report follows.
const OF_EPOCH: u8 = 39;

/// Its bytes, if version 3 has such a command.
pub(super) fn write(command: &Command) -> Option<Vec<u8>> {
    let plain = write_plain(command).filter(|_| is_understood(command))?;
    let Command::Report { epoch: Some(epoch), .. } = command else { return Some(plain) };
    Some([numbered(OF_EPOCH, epoch)?, plain].concat())
}

/// Reads what [`write`] has written.
pub(super) fn read(bytes: &[u8]) -> Result<Command, String> {
    let [OF_EPOCH, rest @ ..] = bytes else { return read_plain(bytes) };
    let (epoch, rest) = postcard::take_from_bytes(rest).map_err(|error| error.to_string())?;
    let Command::Report { call, seen, .. } = read_plain(rest)? else {
        return Err("only a report has an epoch".to_owned());
    };
    Ok(Command::Report { call, epoch: Some(epoch), seen })
}

/// Whether the directory that it brings, if any, has only roles and steps of flows that version 3 knows.
fn is_understood(command: &Command) -> bool {
    super::version_4::directory(command).is_none_or(|directory| {
        directory.agents.values().all(|person| person.role != Role::Handler)
            && !super::version_4::flows(directory).any(|flow| flow.feature_steps().next().is_some())
    })
}

fn numbered(number: u8, fields: impl Serialize) -> Option<Vec<u8>> {
    postcard::serialize_with_flavor(&fields, vec![number]).ok()
}

/// Both directions from one table. An order stands between its agent and its id, and what was seen
/// behind its call.
macro_rules! table {
    (
        orders { $($o:literal $order:ident { $($of:ident: $ot:ty),* })* }
        reports { $($s:literal $seen:ident { $($sf:ident: $st:ty),* })* }
        with_fields { $($p:literal $plain:ident { $($pf:ident: $pt:ty),* })* }
        with_a_value { $($v:literal $valued:ident($vt:ty))* }
    ) => {
        fn write_plain(command: &Command) -> Option<Vec<u8>> {
            match command {
                $(Command::Desk { agent, id, order: AgentCommand::$order { $($of),* } } => {
                    numbered($o, (agent, $($of,)* id))
                })*
                $(Command::Report { call, seen: Seen::$seen { $($sf),* }, .. } => {
                    numbered($s, (call, $($sf),*))
                })*
                $(Command::$plain { $($pf),* } => numbered($p, ($($pf,)*)),)*
                $(Command::$valued(value) => numbered($v, value),)*
                Command::Entry(entry) => entries_3::write(entry),
                _ => None,
            }
        }

        fn read_plain(bytes: &[u8]) -> Result<Command, String> {
            let (number, fields) = bytes.split_first().ok_or("no command")?;
            match number {
                $($o => whole::<(AgentId, $($ot,)* CommandId)>(fields)
                    .map(|(agent, $($of,)* id)| AgentCommand::$order { $($of),* }.by(agent, id)),)*
                $($s => whole::<(CallId, $($st),*)>(fields)
                    .map(|(call, $($sf),*)| Seen::$seen { $($sf),* }.of(call)),)*
                $($p => whole::<($($pt,)*)>(fields).map(|($($pf,)*)| Command::$plain { $($pf),* }),)*
                $($v => whole::<$vt>(fields).map(Command::$valued),)*
                &entries_3::CUSTOMERS => entries_3::of_customers(fields).map(Command::Entry),
                &entries_3::PROMPTS => entries_3::of_prompts(fields).map(Command::Entry),
                _ => Err(format!("version 3 has no command {number}")),
            }
        }
    };
}

table! {
    orders {
        14 SignIn { session: SessionId, node: NodeId }
        15 SignOut { session: SessionId }
        18 SetState { state: WantedState }
        19 AcceptOffer { call: CallId }
        20 DeclineOffer { call: CallId }
        21 Hold { call: CallId }
        22 Retrieve { call: CallId }
        23 HangUp { call: CallId }
        24 Dial { call: CallId, salt: u64, to: Arc<str>, owner: NodeId }
        25 Dispose { call: CallId, disposition: Arc<str>, note: Option<Arc<str>> }
        26 EndWrapUp {}
        34 Consult { call: CallId, to: Arc<str> }
        35 Alternate { call: CallId }
        36 Reconnect { call: CallId }
        37 Conference { call: CallId }
        38 Transfer { call: CallId, to: Option<Arc<str>> }
        40 Supervise { of: AgentId, mode: SupervisionMode }
        41 TakeOver { of: AgentId }
        42 ForceState { of: AgentId, state: WantedState }
        43 ForceLogOut { of: AgentId }
        44 Prioritise { call: CallId, priority: Option<u8> }
        45 MoveToQueue { call: CallId, queue: QueueId }
        46 Mute { call: CallId, muted: bool }
        47 SendKeys { call: CallId, keys: Arc<str> }
        48 PauseRecording { call: CallId, paused: bool }
        49 Deflect { call: CallId, to: Arc<str> }
        50 Park { call: CallId }
        51 PickUp { slot: u16 }
        56 ExtendWrapUp { seconds: u32 }
        57 UsePhone { phone: Option<AgentId> }
        59 HandleMessage { message: RecordingId }
        67 DropParty { call: CallId, leg: LegNumber }
    }
    reports {
        5 LegRinging { leg: LegNumber }
        6 LegAnswered { leg: LegNumber, wires: Vec<(LegNumber, Wire)> }
        7 LegFailed { leg: LegNumber, status: u16 }
        8 LegEnded { leg: LegNumber, cause: Cause }
        9 LegHeld { leg: LegNumber, held: bool }
        10 WireChanged { leg: LegNumber, wire: Wire }
        11 Ivr { seq: u32, result: IvrResult }
        12 IvrProgress { seq: u32, offset_ms: u32 }
        29 LegEndedBefore { leg: LegNumber, cause: Cause, ago_ms: u32 }
        52 Referred { leg: LegNumber, to: Arc<str> }
        53 TrunkFailed { leg: LegNumber, status: u16, relayed: u16, retry_after_seconds: Option<u32> }
        54 ReferredWith { leg: LegNumber, other: CallId }
        58 Spoken { seq: u32 }
        63 Typed { seq: u32, digits: Arc<str> }
    }
    with_fields {
        1 Tick {}
        2 NodeUp { node: NodeId, homes: Vec<(HomeId, Wire)>, sockets_are_lost: bool }
        3 NodeLost { node: NodeId, silent_ms: u32 }
        13 Cleared { calls: Vec<CallId> }
        16 SessionLost { session: SessionId, node: NodeId }
        17 SessionBack { session: SessionId, node: NodeId }
        27 Registered { agent: AgentId, contacts: Wire, until: Millis }
        28 HomeYielded { home: HomeId, epoch: u32 }
        30 Drain { node: NodeId }
        31 Resume { node: NodeId }
        32 Reads { node: NodeId, reads: Reads, witness: bool }
        33 Agree { version: u8, nodes: Vec<NodeId> }
        55 TrunkSeen { node: NodeId, trunk: Arc<str>, reached: bool }
        66 Reconfigure { of: Index, directory: Box<Directory> }
    }
    with_a_value {
        0 Configure(Box<Directory>)
        4 Arrived(Box<Arrived>)
        60 Recordings(Box<Use>)
        61 Instruct(Box<Instruct>)
        64 Publish(Box<TextPublication>)
    }
}
