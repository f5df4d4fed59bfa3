//! A call-detail record as clients see it.
//!
//! This module defines the JSON form; the content comes from the centre.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center as center;
use tandem_center::record::{SegmentEnd, SegmentKind};
use tandem_protocol::customer::{AgentResult, NamedCustomer};
use tandem_protocol::dial_failure::DialFailure;
use tandem_protocol::view::{Caller, pairs};
use tandem_protocol::words::{CallDirection, Outcome, Party, Reason};
use tandem_records::query::CdrRow;

/// A call-detail record.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CdrView {
    /// The call.
    pub call: String,
    /// The direction of the call.
    pub direction: CallDirection,
    /// The caller.
    pub from: Caller,
    /// The dialled number.
    pub to: String,
    /// The flow that it went through last.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub flow: Option<String>,
    /// The queue that it was in last.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// The agent who talked last or dialled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// When it began.
    pub arrived: u64,
    /// When it was answered.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub answered: Option<u64>,
    /// When it ended.
    pub ended: u64,
    /// Milliseconds in queues.
    pub wait_ms: u64,
    /// Milliseconds of conversation, without hold.
    pub talk_ms: u64,
    /// Milliseconds on hold.
    pub hold_ms: u64,
    /// The outcome.
    pub outcome: Outcome,
    /// The side that ended it.
    pub ended_by: Party,
    /// Why.
    pub cause: Reason,
    /// The SIP status that the caller was refused with; of an outbound call, that the far end sent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<u16>,
    /// Why the dialled number was not reached.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failure: Option<DialFailure>,
    /// The disposition that was saved last, by any of its agents.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disposition: Option<String>,
    /// The note that was saved last.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// The notes of the call's other agents, the oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub other_notes: Vec<AgentNote>,
    /// Each agent's own disposition and note, in the order in which they talked.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub results: Vec<AgentResult>,
    /// Its customer. Only `GET /api/v1/cdrs` has it, for those who may look up customers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub customer: Option<NamedCustomer>,
    /// The variables that the IVR collected.
    pub variables: BTreeMap<String, String>,
    /// The recording.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recording: Option<String>,
    /// Offers that came back.
    pub redirects: u16,
    /// The trunk that it left by last.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trunk: Option<String>,
    /// How many times it was transferred.
    pub transfers: u16,
    /// Parties in its largest conversation; above 2 in a conference.
    pub parties: u16,
    /// The node that handled it at its end.
    pub node: u64,
    /// How many times another node took it over.
    pub takeovers: u32,
    /// Its stretches of time: flows, queues, conversations.
    pub segments: Vec<SegmentView>,
    /// The supervisors who were in it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub supervisors: Vec<String>,
    /// The caller's scores from 0 to 10, by question.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub scores: BTreeMap<String, u8>,
}

/// What one agent has noted about a call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AgentNote {
    /// The agent.
    pub agent: String,
    /// Their latest note.
    pub note: String,
}

/// A stretch of a call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SegmentView {
    /// The kind: `ivr`, `queue`, `ringing`, `talk`, `echo` or `park`.
    pub kind: String,
    /// The flow, queue or agent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub with: Option<String>,
    /// When it began.
    pub began: u64,
    /// When it ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ended: Option<u64>,
    /// Milliseconds of it on hold.
    pub held_ms: u64,
    /// Milliseconds of it in which the call rang at an agent.
    pub rang_ms: u64,
    /// The result: `answered`, `abandoned`, `flowed-out`, `refused` or `ended`.
    pub came_to: String,
}

/// None if it is empty: a call can have an agent's note without a disposition.
pub fn given(disposition: &str) -> Option<String> {
    (!disposition.is_empty()).then(|| disposition.to_owned())
}

impl CdrView {
    /// What is shown of a record.
    #[must_use]
    pub fn of(row: &CdrRow) -> Self {
        let CdrRow { cdr, disposition, other_notes, results, customer, scores, failure } = row;
        let (disposition, note) = match disposition {
            Some((code, note)) => (given(code), note.as_ref().map(ToString::to_string)),
            None => (None, None),
        };
        Self {
            call: cdr.call.to_string(),
            direction: cdr.direction.into(),
            from: Caller::of(&cdr.from),
            to: cdr.to.to_string(),
            flow: cdr.flow.as_ref().map(ToString::to_string),
            queue: cdr.queue.as_ref().map(ToString::to_string),
            agent: cdr.agent.as_ref().map(ToString::to_string),
            arrived: cdr.arrived.0,
            answered: cdr.answered.map(|at| at.0),
            ended: cdr.ended.0,
            wait_ms: cdr.wait_ms,
            talk_ms: cdr.talk_ms,
            hold_ms: cdr.hold_ms,
            outcome: cdr.result.into(),
            ended_by: cdr.ended_by.into(),
            cause: cdr.cause.into(),
            status: cdr.status,
            failure: failure.map(Into::into),
            disposition,
            note,
            other_notes: other_notes
                .iter()
                .cloned()
                .map(|(agent, note)| AgentNote { agent, note })
                .collect(),
            results: results.clone(),
            customer: customer.clone(),
            variables: pairs(cdr.variables.iter().map(|(name, value)| (name, value))),
            recording: cdr.recording.as_ref().map(ToString::to_string),
            redirects: cdr.redirects,
            node: cdr.node.0,
            takeovers: cdr.takeovers,
            supervisors: cdr.supervisors.iter().map(ToString::to_string).collect(),
            scores: scores.clone(),
            trunk: cdr.trunk.as_ref().map(ToString::to_string),
            transfers: cdr.transfers,
            parties: cdr.parties,
            segments: cdr
                .segments
                .iter()
                .zip(cdr.ends())
                .map(|(segment, end)| SegmentView::of(segment, end))
                .collect(),
        }
    }
}

impl SegmentView {
    fn of(segment: &center::record::Segment, end: SegmentEnd) -> Self {
        let (kind, with) = match &segment.kind {
            SegmentKind::Ivr(flow) => ("ivr", Some(flow.to_string())),
            SegmentKind::Queue(queue) => ("queue", Some(queue.to_string())),
            SegmentKind::Ringing => ("ringing", None),
            SegmentKind::Talk(agent) => ("talk", agent.as_ref().map(ToString::to_string)),
            SegmentKind::Echo => ("echo", None),
            SegmentKind::Park => ("park", None),
        };
        Self {
            kind: kind.to_owned(),
            with,
            began: segment.began.0,
            ended: segment.ended.map(|at| at.0),
            held_ms: segment.held_ms,
            rang_ms: segment.rang_ms,
            came_to: end.name().to_owned(),
        }
    }
}
