//! Turns client commands into commands of the centre: checks the role, assigns the ids, and submits them.

use std::sync::Arc;

use tandem_api::auth::audit;
use tandem_api::auth::mailbox_access::{heard_by, may_open_mailbox_of};
use tandem_api::auth::principal::Principal;
use tandem_api::backend::{Applied, Freshness, read};
use tandem_api::data::submit::command_id;
use tandem_api::data::versions::require_version_7;
use tandem_api::routing::request_ids::for_center;
use tandem_api::state::Api;
use tandem_center::{
    AgentCommand, AgentId, CallId, Center, Command, Index, LegNumber, QueueId, RecordingId,
    Rejected, Reply, SessionId, WantedState,
};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::frame::{ClientCommand, CommandFrame, Forward, NotReady, ReplyFrame, Whom};
use tandem_protocol::instructions;
use tandem_protocol::view::StateChange;
use tandem_protocol::words::{Role, word};
use tandem_settings::config::permissions::{CALLS, SUPERVISE_CALLS, USE_PHONE};

use super::snapshot::concerns;
use super::subscription::Wanted;
use crate::server::state::ServerApi as _;

/// Does what the frame asks for, on behalf of `who`.
pub(crate) async fn run(
    api: &Api,
    who: &Principal,
    frame: CommandFrame,
) -> Result<ReplyFrame, ErrorBody> {
    let result = try_run(api, who, &frame).await;
    log_supervision(who, &frame.command, &frame.id, result.as_ref().copied());
    record(api, who, &frame.command, &result).await;
    let label = match &result {
        Ok(_) => "done".to_owned(),
        Err(error) => word(&error.code),
    };
    api.metrics.cti_commands_total.with_label_values(&[&label]).inc();
    let (index, reply) = result?;
    Ok(ReplyFrame { id: frame.id, index, result: reply.into() })
}

/// Supervisors' commands and those of API keys are in the audit log, without the numbers and notes that they carry.
async fn record(
    api: &Api,
    who: &Principal,
    command: &ClientCommand,
    result: &Result<(Index, Reply), ErrorBody>,
) {
    let (target, refusal) = (supervised(who, command), result.as_ref().err());
    let is_undecided = |error: &ErrorBody| error.code == ErrorCode::Unavailable;
    // The centre writes a row for a forced state, which the audit log reads.
    let has_row = result.is_ok()
        && matches!(
            command,
            ClientCommand::Ready(_) | ClientCommand::NotReady(_) | ClientCommand::SignOut(_)
        );
    if (target.is_none() || has_row) && who.key.is_none() || refusal.is_some_and(is_undecided) {
        return;
    }
    let command = serde_json::json!(command);
    let about = match result {
        Ok((_, Reply::Dialing { call })) if target.is_none() => call.to_string(),
        _ => target.or(command["call"].as_str()).unwrap_or_default().to_owned(),
    };
    let agent = command["agent"].as_str().and_then(|login| AgentId::parse(login).ok());
    let call = read(&*api.backend, Freshness::Local, move |center| {
        StateChange::of(&center.agent(&agent?)?.state).call
    });
    let call = call.await.unwrap_or_default();
    let about = Vec::from_iter(
        [Some(&*about), command["mode"].as_str(), call.as_deref()].into_iter().flatten(),
    )
    .join(" ");
    let action = command["do"].as_str().unwrap_or_default();
    audit::record(api, audit::event(audit::origin_of(who), action, &about, refusal)).await;
}

async fn try_run(
    api: &Api,
    who: &Principal,
    frame: &CommandFrame,
) -> Result<(Index, Reply), ErrorBody> {
    tandem_api::auth::who::require_writable(who)?;
    let command = match who.role {
        Role::Service => {
            let id = command_id(api, &frame.id, frame.after).await?;
            instructions::command(who.service_id(), &frame.command, id)?
        }
        Role::Handler | Role::Agent | Role::Supervisor | Role::Administrator => {
            who.require(USE_PHONE)?;
            if needs_version_7(&frame.command) {
                require_version_7(api).await?;
            }
            let id = for_center(api, who, (&frame.id, frame.after), &frame.command).await?;
            order(api, who, &frame.command).await?.by(who.agent_id(), id)
        }
    };
    require_not_listed(api, &command).await?;
    let Applied { index, reply } = api.backend.submit(command).await?;
    Ok((index, reply))
}

/// Refuses a command that would call a number which is on the do-not-call list for all calls.
async fn require_not_listed(api: &Api, command: &Command) -> Result<(), ErrorBody> {
    let Some(node) = api.node() else { return Ok(()) };
    let Some(number) = node.number_to_check(command) else { return Ok(()) };
    if node.may_call(&number).await? { Ok(()) } else { Err(dial_do_not_call(&number.dialled)) }
}

/// The centre's command for a client's.
async fn order(
    api: &Api,
    who: &Principal,
    effect: &ClientCommand,
) -> Result<AgentCommand, ErrorBody> {
    use {AgentCommand as Agent, ClientCommand as Client};
    authorize(api, who, effect).await?;
    let (id, text) = (CallId::parse, |text: &str| Arc::<str>::from(text));
    Ok(match effect {
        Client::Ready(_) => set_state(who, effect, WantedState::Ready)?,
        Client::NotReady(why) => {
            set_state(who, effect, WantedState::NotReady { reason: text(&why.reason) })?
        }
        Client::Accept(of) => Agent::AcceptOffer { call: id(&of.call)? },
        Client::Decline(of) => Agent::DeclineOffer { call: id(&of.call)? },
        Client::Hold(of) => Agent::Hold { call: id(&of.call)? },
        Client::Retrieve(of) => Agent::Retrieve { call: id(&of.call)? },
        Client::HangUp(of) => Agent::HangUp { call: id(&of.call)? },
        Client::Dial(number) => {
            require_phone(api, who)?;
            let (call, salt) = api.backend.new_call();
            Agent::Dial { call, salt, to: text(&number.to), owner: api.backend.node() }
        }
        Client::Consult(of) => Agent::Consult { call: id(&of.call)?, to: text(&of.to) },
        Client::Alternate(of) => Agent::Alternate { call: id(&of.call)? },
        Client::Reconnect(of) => Agent::Reconnect { call: id(&of.call)? },
        Client::Conference(of) => Agent::Conference { call: id(&of.call)? },
        Client::DropParty(of) => Agent::DropParty { call: id(&of.call)?, leg: LegNumber(of.leg) },
        Client::Transfer(of) => {
            Agent::Transfer { call: id(&of.call)?, to: of.to.as_deref().map(text) }
        }
        Client::Dispose(said) => Agent::Dispose {
            call: id(&said.call)?,
            disposition: text(&said.disposition),
            note: said.note.as_deref().map(text),
        },
        Client::EndWrapUp(_) => Agent::EndWrapUp,
        Client::ExtendWrapUp(by) => Agent::ExtendWrapUp { seconds: by.seconds },
        Client::UsePhone(of) => {
            Agent::UsePhone { phone: of.phone.as_deref().map(AgentId::parse).transpose()? }
        }
        Client::SignOut(_) => match supervised(who, effect) {
            Some(of) => Agent::ForceLogOut { of: AgentId::parse(of)? },
            None => Agent::SignOut { session: session_of(api, who.agent_id()).await? },
        },
        Client::Mute(of) => Agent::Mute { call: id(&of.call)?, muted: true },
        Client::Unmute(of) => Agent::Mute { call: id(&of.call)?, muted: false },
        Client::SendKeys(of) => Agent::SendKeys { call: id(&of.call)?, keys: text(&of.keys) },
        Client::PauseRecording(of) => Agent::PauseRecording { call: id(&of.call)?, paused: true },
        Client::ResumeRecording(of) => Agent::PauseRecording { call: id(&of.call)?, paused: false },
        Client::Deflect(of) => Agent::Deflect { call: id(&of.call)?, to: text(&of.to) },
        Client::LeaveNote(of) => Agent::LeaveNote { call: id(&of.call)?, note: text(&of.note) },
        Client::Forward(said) => forward(who, said)?,
        Client::Park(of) => Agent::Park { call: id(&of.call)? },
        Client::PickUp(of) => Agent::PickUp { slot: of.slot },
        Client::HandleMessage(of) => {
            Agent::HandleMessage { message: RecordingId(text(&of.message)) }
        }
        Client::Supervise(of) => {
            Agent::Supervise { of: AgentId::parse(&of.agent)?, mode: of.mode.into() }
        }
        Client::TakeOver(of) => Agent::TakeOver { of: AgentId::parse(&of.agent)? },
        Client::EndCall(of) => Agent::EndCall { call: id(&of.call)? },
        Client::Prioritise(of) => Agent::Prioritise { call: id(&of.call)?, priority: of.priority },
        Client::MoveToQueue(of) => {
            Agent::MoveToQueue { call: id(&of.call)?, queue: QueueId::parse(&of.queue)? }
        }
        Client::Play(_)
        | Client::Collect(_)
        | Client::Enqueue(_)
        | Client::Set(_)
        | Client::Continue(_) => return Err(only_for_services(who)),
    })
}

fn forward(who: &Principal, Forward { to, agent }: &Forward) -> Result<AgentCommand, ErrorBody> {
    let of = AgentId::parse(agent.as_ref().unwrap_or(&who.agent))?;
    Ok(AgentCommand::Forward { of, to: to.as_deref().map(Arc::from) })
}

fn needs_version_7(command: &ClientCommand) -> bool {
    if let ClientCommand::Transfer(of) = command {
        return of.to.as_ref().is_some_and(|to| to.starts_with("mailbox:"));
    }
    matches!(command, ClientCommand::Forward(_))
}

fn only_for_services(who: &Principal) -> ErrorBody {
    let error =
        ErrorBody::new(ErrorCode::WrongRole, "only a program of a service gives this instruction");
    error.between(word(&who.role), word(&Role::Service))
}

/// A desk turns its phone on before it dials. A program cannot, and has its own error for that.
fn require_phone(api: &Api, who: &Principal) -> Result<(), ErrorBody> {
    let node = api.node().filter(|_| who.key.is_some());
    let is_off =
        node.is_some_and(|node| tandem_node::registrations::is_missing(&node, &who.agent_id()));
    if is_off { Err(agent_phone_off(&who.agent)) } else { Ok(()) }
}

/// The centre knows only `supervises` and a person's highest preset, so the rest of a scope is checked here. `target` is an
/// agent or a call.
async fn require_in_scope(api: &Api, who: &Principal, target: &str) -> Result<(), ErrorBody> {
    let (who, named) = (who.clone(), target.to_owned());
    let is_within = read(&*api.backend, Freshness::Local, move |center| {
        if is_checked_by_center(&who, center) {
            return true;
        }
        let call = CallId::parse(&named).ok().and_then(|id| center.call(id));
        if who.role < Role::Supervisor {
            return call.is_none_or(|call| concerns(call, &who.agent_id()));
        }
        let Some(reach) = Wanted::within(&who) else { return true };
        AgentId::parse(&named).is_ok_and(|id| reach.has_agent(&id))
            || call.is_some_and(|call| reach.has_call(call))
    });
    if is_within.await? { Ok(()) } else { Err(outside_team(target)) }
}

/// Whether the directory alone keeps this person within their rights. The centre also recognises a repeated command.
fn is_checked_by_center(who: &Principal, center: &Center) -> bool {
    center.directory().agents.get(&who.agent_id()).is_some_and(|person| {
        Role::from(person.role) == who.role
            && (who.role != Role::Supervisor || !person.supervises.is_empty())
    })
}

/// Checks every command that can touch somebody else's work.
async fn authorize(api: &Api, who: &Principal, effect: &ClientCommand) -> Result<(), ErrorBody> {
    if let Some(target) = supervised(who, effect) {
        who.require(SUPERVISE_CALLS)?;
        return require_in_scope(api, who, target).await;
    }
    if let ClientCommand::LeaveNote(of) = effect {
        return require_in_scope(api, who, &of.call).await;
    }
    let ClientCommand::HandleMessage(of) = effect else { return Ok(()) };
    // Voicemail is listed in the area of calls, and handled in that of the phone.
    let who = std::cmp::max_by_key(who.clone(), who.in_area(CALLS), |who| who.role);
    let queues = heard_by(api, &who).await?;
    let message = RecordingId(of.message.as_str().into());
    let refusal = read(&*api.backend, Freshness::Local, move |center| {
        let directory = center.directory();
        let is_closed =
            |id: &&QueueId| queues.as_ref().is_some_and(|own| !own.contains(&id.to_string()));
        let people = directory.agents.keys().filter(|id| !may_open_mailbox_of(&who, id.as_str()));
        let closed = directory.queues.keys().filter(is_closed).cloned();
        let mut closed = closed.chain(people.filter_map(QueueId::mailbox_of));
        let queue = closed.find(|id| center.messages(id).any(|left| left.id == message))?;
        Some(Rejected::NotYourMessage { message, queue, agent: who.agent_id() })
    });
    refusal.await?.map_or(Ok(()), |refusal| Err(refusal.into()))
}

tandem_protocol::errors! {
    agent_phone_off(agent): CannotDial, "{agent} has no phone: they must sign in and turn on their headset or desk phone", "{agent} 没有可用的话机：请先登录，并开启耳麦或桌面话机";
    dial_do_not_call(number): CannotDial,
        "{number} is on the do-not-call list for all calls. If this person wants to be called again, an administrator can remove the entry.",
        "{number} 在禁呼名单中，禁止所有呼叫。如果对方希望再次接到来电，管理员可以删除该条目。";
    outside_team(target): WrongRole, "{target} does not belong to a team that you lead", "{target} 不属于您负责的班组";
}

/// One's own state, or for supervisors another's.
fn set_state(
    who: &Principal,
    effect: &ClientCommand,
    state: WantedState,
) -> Result<AgentCommand, ErrorBody> {
    Ok(match supervised(who, effect) {
        Some(of) => AgentCommand::ForceState { of: AgentId::parse(of)?, state },
        None => AgentCommand::SetState { state },
    })
}

/// The agent or call that a client command targets, if it is for supervisors only. The centre checks whom they supervise.
#[expect(clippy::wildcard_enum_match_arm, reason = "the others are about one's own calls")]
fn supervised<'a>(who: &Principal, effect: &'a ClientCommand) -> Option<&'a str> {
    match effect {
        ClientCommand::Ready(Whom { agent })
        | ClientCommand::SignOut(Whom { agent })
        | ClientCommand::Forward(Forward { agent, .. })
        | ClientCommand::NotReady(NotReady { agent, .. }) => {
            agent.as_deref().filter(|agent| *agent != who.agent)
        }
        ClientCommand::Supervise(of) => Some(&of.agent),
        ClientCommand::TakeOver(of) => Some(&of.agent),
        ClientCommand::Prioritise(of) => Some(&of.call),
        ClientCommand::MoveToQueue(of) => Some(&of.call),
        ClientCommand::EndCall(of) => Some(&of.call),
        _ => None,
    }
}

/// Logs supervisors' actions on others, and unauthorised attempts at them.
fn log_supervision(
    who: &Principal,
    effect: &ClientCommand,
    id: &str,
    result: Result<(Index, Reply), &ErrorBody>,
) {
    let Some(of) = supervised(who, effect) else { return };
    let (by, effect) = (&who.agent, serde_json::to_string(effect).unwrap_or_default());
    match result {
        Ok((index, _)) => {
            tracing::info!(%by, %of, %effect, command = id, index, "a supervisor's command was done");
        }
        Err(error) => {
            let code = word(&error.code);
            tracing::warn!(%by, %of, %effect, command = id, %code, "a supervisor's command was refused");
        }
    }
}

/// The session of an agent. One who has none gets one that does not exist: the centre refuses
/// it, or knows the command already and repeats its first result.
async fn session_of(api: &Api, agent: AgentId) -> Result<SessionId, ErrorBody> {
    let session = read(&*api.backend, Freshness::Local, move |center| {
        center.agent(&agent).and_then(|agent| agent.session)
    });
    Ok(session.await?.unwrap_or(SessionId(0)))
}
