//! Flows: what a caller hears and may press, written by an administrator as a TOML file.
//!
//! [`Flow::parse`] reads and checks a file and reports every error with its line and column.
//! [`start`] and [`resume`] interpret a flow: they run to the next step that waits for
//! something outside (a prompt played, digits, a web service) and say what to do as a
//! [`Next`]. The place of a call in its flow is a [`Position`], a value like any other in
//! the replicated state.
//!
//! Nothing here plays, listens or asks a web service: that is the node's work. Read in this
//! order: `names` and `model` (what a flow is), `action` (what the interpreter answers),
//! `interpret`, then `parse` and `check`. The format is described for administrators in
//! `docs/administer/flows.md`.

mod action;
mod bot;
mod branch;
mod context;
pub mod declared;
mod fax;
mod feature;
pub mod hearing;
mod interpret;
mod limit;
mod model;
mod names;
mod parse;
mod query;
mod render;
mod scale;
pub mod secret;
mod speech;
mod stream;
mod suspected;
mod template;
#[cfg(test)]
mod tests;
mod variables;

pub use action::{
    Action, Again, BEEP_MS, Control, DIGITS_MAX, Ended, HangUpCause, HttpMethod, HttpRequest,
    IvrResult, Next, PROMPTS_MAX, Position, Prompt, Rated, SCORE_MAX,
};
pub use bot::{
    BOT_EVENTS, BOT_LANGUAGE, BOT_STATE_BYTES_MAX, BotEvent, BotInput, BotStage, BotStep, BotTurn,
    Expected, ReplyStep, SavedDialogue, SavedTurn, Slot, SlotChoice, SlotKind, Task, TaskAttempt,
    TaskStatus, Then, Wording,
};
pub use context::{Context, Warnings};
pub use declared::{Operation, StepKind, StepVerb};
pub use fax::FaxStep;
pub use feature::{FEATURE_TIMEOUT_MS, FeatureRequest, FeatureStep, VERSION_4_URL};
pub use interpret::{STEPS_PER_TRANSITION_MAX, action_at, go_to, resume, start, start_after};
pub(crate) use interpret::{is_key, resume_in_version};
pub use limit::{
    CHARACTERS_VERSION, LONG_VALUE_CHARS_MAX, Limit, VALUE_BYTES_MAX, VALUE_CHARS_MAX,
};
pub use model::{
    Case, Collect, Comparison, Digits, Flow, HttpStep, Json, Listen, Menu, MessageStep, Rate, Say,
    Step, Test, When,
};
pub use names::{FlowName, FlowVersion, StepName};
pub use parse::{FLOW_BYTES_MAX, FlowError, STEPS_MAX, Surroundings};
pub use query::{QUERY_MS, query_problem};
pub use render::matches_pattern;
pub use scale::Scale;
pub use speech::{DIALOGUE, Expect, Speech, Spoken, SpokenTurn, Stage, Utterance};
pub use stream::{StreamRequest, StreamStep};
pub use suspected::is_suggested_by as suggests_secret;
pub use template::{Template, TemplateError};
pub use variables::{
    AGENT, CALLED_NUMBER, CALLER_NAME, CALLER_NUMBER, CALLER_VERSTAT, FETCHED_SECRET_BYTES_MAX,
    FROM_HEADERS, OF_CONVERSATIONS, QUEUE, QUEUE_POSITION, QUEUE_WAIT_MINUTES, SKILLS,
    VARIABLES_MAX, Variables, is_built_in, is_variable_name, skills_asked,
};
