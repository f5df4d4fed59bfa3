//! The notes of a timeline in English.

use std::fmt;

use super::{Candidate, Figure, Returned, Rival, What, Why};
use crate::call::Cause;

impl fmt::Display for What {
    #[expect(clippy::too_many_lines, reason = "one arm for each note, each straight")]
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Arrived { node } => write!(f, "arrived at node {node}"),
            Self::Dialled { agent } => write!(f, "{agent} dialled"),
            Self::Screened { status } => write!(f, "refused by screening with {status}"),
            Self::EnteredFlow { flow, version } => {
                write!(f, "entered flow {flow}, version {version}")
            }
            Self::Step { step } => write!(f, "came to step {step}"),
            Self::Warning { text } => write!(f, "warning: {text}"),
            Self::ActionFailed { reason } => write!(f, "the action failed: {reason}"),
            Self::Enqueued { queue, ahead } => write!(f, "entered queue {queue}, {ahead} ahead"),
            Self::QueueFull { queue } => write!(f, "queue {queue} is full"),
            Self::WaitedTooLong { queue } => write!(f, "waited too long in queue {queue}"),
            Self::SentOn { to } => write!(f, "sent on to {to}"),
            Self::Offered { agent, why } => write!(f, "offered to {agent}: {why}"),
            Self::Accepted { agent } => write!(f, "{agent} accepted"),
            Self::OfferReturned { agent, why } => write!(f, "came back from {agent}: {why}"),
            Self::Invited { leg, target } => write!(f, "leg {leg} invites {target}"),
            Self::Rings { leg } => write!(f, "leg {leg} rings"),
            Self::Answered { leg } => write!(f, "leg {leg} answered"),
            Self::LegFailed { leg, status } => write!(f, "leg {leg} failed with {status}"),
            Self::LegEnded { leg, cause } => write!(f, "leg {leg} ended: {cause}"),
            Self::Bridged { a, b } => write!(f, "legs {a} and {b} talk"),
            Self::Held { leg, by_phone: true } => write!(f, "leg {leg} holds at the phone"),
            Self::Held { leg, by_phone: false } => write!(f, "leg {leg} holds at the desk"),
            Self::Retrieved { leg } => write!(f, "leg {leg} retrieves"),
            Self::TakenOver { from, to, epoch } => {
                write!(f, "node {to} takes over from node {from} as epoch {epoch}")
            }
            Self::Ended { by, cause, result } => {
                write!(f, "ended by the {}: {cause}, {}", by.name(), result.name())
            }
            Self::EndAnnounced { .. } => f.write_str("the caller is told why the call ends"),
            Self::Consults { leg, to } => write!(f, "leg {leg} consults {to}"),
            Self::Alternates { leg, aside: true } => {
                write!(f, "leg {leg} talks with the consulted party")
            }
            Self::Alternates { leg, aside: false } => {
                write!(f, "leg {leg} is back in the conversation")
            }
            Self::ConsultationEnded { leg } => write!(f, "leg {leg}: the consultation has ended"),
            Self::Dropped { leg, by } => write!(f, "{by} removes leg {leg} from the conversation"),
            Self::EndedByHand { by } => write!(f, "{by} ends the call"),
            Self::Emergency { by, number } => write!(f, "{by} dials the emergency number {number}"),
            Self::Unreachable { leg, unreachable: true } => write!(f, "leg {leg} does not respond"),
            Self::Unreachable { leg, .. } => write!(f, "leg {leg} responds again"),
            Self::Reconnects { agent } => write!(f, "cut off from {agent}, to be reconnected"),
            Self::Forwarded { agent, to } => write!(f, "{agent} forwards it to {to}"),
            Self::NotForwarded { agent, why } => write!(f, "forwarding stops at {agent}: {why}"),
            Self::PickedUpRinging { by } => write!(f, "{by} picks it up while it rings"),
            Self::LeftMessage { queue } if let Some(person) = queue.person() => {
                write!(f, "the caller left a message for {person}")
            }
            Self::EmergencyCallBack { to } => write!(f, "an emergency service calls {to} back"),
            Self::NetworkSays { leg, reason } => {
                write!(f, "leg {leg} hears from the network: {}", reason.name().replace('-', " "))
            }
            Self::Limited { limited } => limited.fmt(f),
            Self::DialFailed { failure } => write!(f, "the outgoing call failed: {failure}"),
            Self::Redirected { leg, targets } => {
                write!(f, "leg {leg} tries another address, {} more are left", targets.waiting())
            }
            Self::AnsweredBy { answerer } => write!(f, "answered by {}", answerer.name()),
            Self::Joins { leg } => write!(f, "leg {leg} joins the conversation"),
            Self::Leaves { leg, cause } => write!(f, "leg {leg} leaves the conversation: {cause}"),
            Self::Transfers { leg, to: Some(to) } => write!(f, "leg {leg} transfers to {to}"),
            Self::Transfers { leg, to: None } => {
                write!(f, "leg {leg} transfers the call to the consulted party")
            }
            Self::WaitsFor { agent } => write!(f, "waits for {agent}, who talked with them last"),
            Self::Widened { queue, ring } => write!(f, "came to ring {ring} of queue {queue}"),
            Self::NoAgents { queue } => write!(f, "no agent of queue {queue} is there"),
            Self::Classed { class } => write!(f, "the caller is of class {class}"),
            Self::Recalled { agent } => write!(f, "came back to {agent}, who transferred it"),
            Self::Muted { leg, muted: true } => write!(f, "leg {leg} is muted"),
            Self::Muted { leg, muted: false } => write!(f, "leg {leg} is heard again"),
            Self::Pressed { leg, count } => write!(f, "leg {leg} presses {count} keys"),
            Self::RecordingPaused { by, paused: true } => write!(f, "{by} pauses the recording"),
            Self::RecordingPaused { by, paused: false } => write!(f, "{by} resumes the recording"),
            Self::Deflected { agent, to } => write!(f, "{agent} deflects it to {to}"),
            Self::Parked { by, slot } => write!(f, "{by} parks it in slot {slot}"),
            Self::PickedUp { by, slot } => write!(f, "{by} picks it up from slot {slot}"),
            Self::Supervises { by, of, mode } => {
                write!(f, "{by} supervises {of}: {}", mode.name())
            }
            Self::SupervisionEnded { by, cause } => write!(f, "{by} no longer supervises: {cause}"),
            Self::SupervisorTakes { by, of } => write!(f, "{by} takes the call over from {of}"),
            Self::Prioritised { by, priority } => write!(f, "{by} gives it priority {priority}"),
            Self::Moved { by, queue } => write!(f, "{by} moves it to queue {queue}"),
            Self::GoesBy { leg, trunk } => write!(f, "leg {leg} leaves by trunk {trunk}"),
            Self::TrunkFull { trunk } => {
                write!(f, "trunk {trunk} has reached its limit of incoming calls")
            }
            Self::NoTrunkFree { number } => write!(f, "no trunk to {number} takes a call"),
            Self::CameFrom { leg, call } => write!(f, "leg {leg} came from call {call}"),
            Self::WentTo { call } => write!(f, "goes on in call {call}"),
            Self::Planned { number, rule, to } => planned(f, number, *rule, to),
            Self::QueueClosed { queue } => write!(f, "queue {queue} is closed"),
            Self::Rated { question, score } => write!(f, "the caller gives {question} {score}"),
            Self::LeftMessage { queue } => write!(f, "the caller left a message for queue {queue}"),
            Self::ToBeCalledBack { to } => {
                write!(f, "the caller leaves the line, to be called back at {to}")
            }
            Self::TakesPlaceOf { call } => write!(f, "takes the place that call {call} kept"),
            Self::Instructed { service, what } => write!(f, "service {service} says: {what}"),
            Self::NotTakenBack { agent } => {
                write!(f, "did not arrive, and {agent}, who sent it there, cannot take it back now")
            }
        }
    }
}

fn planned(f: &mut fmt::Formatter<'_>, number: &str, rule: Option<u16>, to: &str) -> fmt::Result {
    match rule {
        Some(rule) => write!(f, "rule {rule} of number {number} leads to {to}"),
        None => write!(f, "no rule of number {number} matches, it leads to {to}"),
    }
}

impl fmt::Display for Why {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::LongestIdle { since, ready, next } => {
                write!(f, "ready longest, since {since}, of {ready}")?;
                for (place, Candidate { agent, since }) in next.iter().enumerate() {
                    let before = if place == 0 { "; then" } else { "," };
                    write!(f, "{before} {agent} since {since}")?;
                }
                Ok(())
            }
            Self::FirstWaiting { waiting } => {
                write!(f, "became ready, and the call was first of {waiting} waiting")
            }
            Self::Called => f.write_str("the agent's number was dialled"),
            Self::Consulted => f.write_str("another agent consults"),
            Self::Recalled => f.write_str("a transfer by this agent failed"),
            Self::RoundRobin { after: Some(after), ready } => {
                write!(f, "next in turn after {after}, of {ready} ready")
            }
            Self::RoundRobin { after: None, ready } => write!(f, "first in turn, of {ready} ready"),
            Self::RingAll { agents, ready } => {
                write!(f, "one of {agents} called at once, of {ready} ready")
            }
            Self::WeightedRandom { lot, total, ready } => {
                write!(f, "chosen at random with number {lot} of {total}, of {ready} ready")
            }
            Self::Best { by, penalty, ready, next } => {
                write!(f, "{by}{}, of {ready} ready", Penalty(*penalty))?;
                for (place, Rival { agent, by, penalty }) in next.iter().enumerate() {
                    let before = if place == 0 { "; then" } else { "," };
                    write!(f, "{before} {agent} with {by}{}", Penalty(*penalty))?;
                }
                Ok(())
            }
            Self::SameSite { site, instead_of } => {
                write!(f, "preferred to {instead_of}, who is not at the call's site {site}")
            }
            Self::LastAgent => f.write_str("talked with this caller last"),
        }
    }
}

impl fmt::Display for Figure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::IdleSince(since) => write!(f, "idle since {since}"),
            Self::Calls(calls) => write!(f, "{calls} calls taken"),
            Self::TalkMs(ms) => write!(f, "{} s talked", ms / 1_000),
            Self::Rank(rank) => write!(f, "rank {rank}"),
            Self::Level(level) => write!(f, "level {level}"),
        }
    }
}

/// A penalty in words, unless there is none.
struct Penalty(u16);

impl fmt::Display for Penalty {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0 == 0 { Ok(()) } else { write!(f, " and penalty {}", self.0) }
    }
}

impl fmt::Display for Returned {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoAnswer => f.write_str("no answer"),
            Self::Declined => f.write_str("declined"),
            Self::Refused { status } => write!(f, "refused with {status}"),
            Self::SignedOut => f.write_str("signed out"),
            Self::Reconfigured => f.write_str("not configured any more"),
            Self::NotReached { status } => write!(f, "the customer was not reached: {status}"),
        }
    }
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::HungUp => f.write_str("hung up"),
            Self::Cancelled => f.write_str("cancelled"),
            Self::Refused { status } => write!(f, "refused with {status}"),
            Self::NoAnswer => f.write_str("no answer"),
            Self::Lost => f.write_str("lost"),
            Self::PeerGone => f.write_str("the other party is gone"),
            Self::Withdrawn => f.write_str("withdrawn"),
            Self::FlowEnded => f.write_str("the flow ended"),
            Self::WaitedTooLong => f.write_str("waited too long"),
            Self::Reconfigured => f.write_str("reconfigured"),
            Self::Failed => f.write_str("failed"),
            Self::Transferred => f.write_str("transferred"),
        }
    }
}
