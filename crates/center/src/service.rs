//! Programs outside that control calls: what one says, and whether the operator lets it.
//!
//! A call comes to a program by a step of its flow, and is the program's until it is told to go on.
//! What the program says is a command of the log like any other, so a call survives its node there,
//! too. A program never sees SIP or RTP, and owns nothing: one that falls silent loses its calls.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::directory::Directory;
pub use crate::directory::{Permission, SERVICES_MAX, ServiceConfig};
use crate::flow::{
    Action, DIGITS_MAX, Limit, PROMPTS_MAX, Prompt, VARIABLES_MAX, Variables, is_key,
    is_variable_name,
};
pub use crate::flow::{Control, Ended};
use crate::ids::{CallId, CommandId, Index, QueueId, ServiceId};

/// Instructions of one call whose ids are remembered. A program waits for the reply to one before
/// it gives the next, so more than one repetition is rare. A later one is refused as late.
pub const INSTRUCTIONS_KEPT: usize = 8;

/// Milliseconds that a collection may wait for a key, as in a flow.
const KEY_MS: std::ops::RangeInclusive<u32> = 100..=60_000;

/// The most urgent priority in a queue, as in a flow.
pub(crate) const PRIORITY_MAX: u8 = 9;

/// An instruction of a program.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Instruct {
    /// Who gives it.
    pub service: ServiceId,
    /// For which call.
    pub call: CallId,
    /// What to do.
    pub instruction: Instruction,
    /// The program's id of it.
    pub command: CommandId,
}

/// What a program can say. What takes time ends what is being done.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Instruction {
    /// Play prompts, to the end or to the first key.
    Play { prompts: Vec<Prompt>, barge_in: bool },
    /// Play prompts and gather digits.
    Collect(Box<Question>),
    /// Set variables of the call.
    Set { variables: BTreeMap<String, String> },
    /// Put the call into a queue. `data` is what the agent is shown.
    Enqueue { queue: QueueId, priority: u8, data: BTreeMap<String, String> },
    /// Connect the call to a number.
    Transfer { number: Arc<str> },
    /// Go on behind the step of the flow that gave the call to the program.
    Continue,
    /// End the call.
    HangUp,
}

/// What digits are asked for: see [`Action::Collect`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Question {
    pub prompts: Vec<Prompt>,
    pub digits_max: u16,
    pub terminator: Option<char>,
    pub first_ms: u32,
    pub inter_ms: u32,
    pub barge_in: bool,
}

/// An instruction that was done.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Given {
    /// Who gave it.
    pub service: ServiceId,
    /// The program's id of it.
    pub command: CommandId,
    /// Where it stands in the log.
    pub index: Index,
}

/// Why an instruction cannot be done.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InstructionError {
    /// The operator does not let the program do this.
    #[error("the service may not {what}")]
    MayNot { what: &'static str },
    /// The operator does not let it transfer there.
    #[error("the service may not transfer to {number:?}")]
    MayNotTransfer { number: Arc<str> },
    /// Nothing to play, or too much at once.
    #[error("there are {count} prompts; 1 to {max} are possible")]
    Prompts { count: usize, max: usize },
    /// A number out of its bounds.
    #[error("{what} is {value}; {min} to {max} are possible")]
    Bounds { what: &'static str, value: u32, min: u32, max: u32 },
    /// Not on a telephone.
    #[error("{key:?} is no key")]
    NoKey { key: char },
    /// Not small letters, digits and underscores.
    #[error("{name:?} is no name of a variable: small letters, digits and underscores")]
    Name { name: String },
    /// A value that would be cut, below version 7.
    #[error("variable {name} has {size} bytes, at most {max} are kept")]
    Value { name: String, size: usize, max: usize },
    /// More than a call has.
    #[error("the call would have {count} variables, at most {max} are kept")]
    Variables { count: usize, max: usize },
    /// A value that would be cut. Since version 7.
    #[error("variable {name} has {size} characters, at most {max} are kept")]
    Text { name: String, size: usize, max: usize },
}

impl ServiceConfig {
    /// Whether a program may say this about a call with these variables, and it can be done as it
    /// is said.
    ///
    /// # Errors
    /// What is in the way.
    pub(crate) fn allows(
        &self,
        instruction: &Instruction,
        variables: &Variables,
        directory: &Directory,
        limit: Limit,
    ) -> Result<(), InstructionError> {
        match instruction {
            Instruction::Play { prompts, .. } => {
                self.needs(Permission::Play, "play")?;
                check_prompts(prompts, 1)
            }
            Instruction::Collect(question) => {
                self.needs(Permission::Collect, "collect digits")?;
                question.check()
            }
            Instruction::Set { variables: new } => check_variables(new, variables, limit),
            Instruction::Enqueue { priority, data, .. } => {
                self.needs(Permission::Enqueue, "put calls into queues")?;
                within("priority", (*priority).into(), 0..=PRIORITY_MAX.into())?;
                check_variables(data, &Variables::default(), limit)
            }
            Instruction::Transfer { number } => {
                let asked = directory.number(number);
                if self.transfer_to.iter().any(|pattern| pattern.matches(&asked)) {
                    return Ok(());
                }
                Err(InstructionError::MayNotTransfer { number: number.clone() })
            }
            Instruction::Continue | Instruction::HangUp => Ok(()),
        }
    }

    fn needs(&self, permission: Permission, what: &'static str) -> Result<(), InstructionError> {
        if self.may.contains(&permission) {
            return Ok(());
        }
        Err(InstructionError::MayNot { what })
    }
}

impl Instruction {
    /// The word for the call's timeline.
    #[must_use]
    pub fn name(&self) -> &'static str {
        match self {
            Self::Play { .. } => "play",
            Self::Collect(_) => "collect",
            Self::Set { .. } => "set",
            Self::Enqueue { .. } => "enqueue",
            Self::Transfer { .. } => "transfer",
            Self::Continue => "continue",
            Self::HangUp => "hang up",
        }
    }
}

impl Question {
    fn check(&self) -> Result<(), InstructionError> {
        check_prompts(&self.prompts, 0)?;
        within("digits_max", self.digits_max.into(), 1..=DIGITS_MAX.into())?;
        within("first_digit_ms", self.first_ms, KEY_MS)?;
        within("between_digits_ms", self.inter_ms, KEY_MS)?;
        match self.terminator.filter(|key| !is_key(*key)) {
            Some(key) => Err(InstructionError::NoKey { key }),
            None => Ok(()),
        }
    }

    /// What the node does, with what was pressed before.
    pub(crate) fn ask(self, ahead: String) -> Action {
        let Self { prompts, digits_max, terminator, first_ms, inter_ms, barge_in } = self;
        Action::Collect { prompts, digits_max, terminator, first_ms, inter_ms, barge_in, ahead }
    }
}

fn check_prompts(prompts: &[Prompt], min: usize) -> Result<(), InstructionError> {
    let count = prompts.len();
    if (min..=PROMPTS_MAX).contains(&count) {
        return Ok(());
    }
    Err(InstructionError::Prompts { count, max: PROMPTS_MAX })
}

fn check_variables(
    new: &BTreeMap<String, String>,
    known: &Variables,
    limit: Limit,
) -> Result<(), InstructionError> {
    for (name, value) in new {
        if !is_variable_name(name) {
            return Err(InstructionError::Name { name: name.chars().take(40).collect() });
        }
        if !limit.fits(value) {
            let (name, size) = (name.clone(), limit.length(value));
            return Err(match limit {
                Limit::Bytes(max) => InstructionError::Value { name, size, max },
                Limit::Characters(max) => InstructionError::Text { name, size, max },
            });
        }
    }
    let count = known.len() + new.keys().filter(|name| known.get(name).is_none()).count();
    if count > VARIABLES_MAX {
        return Err(InstructionError::Variables { count, max: VARIABLES_MAX });
    }
    Ok(())
}

fn within(
    what: &'static str,
    value: u32,
    bounds: std::ops::RangeInclusive<u32>,
) -> Result<(), InstructionError> {
    if bounds.contains(&value) {
        return Ok(());
    }
    let (min, max) = bounds.into_inner();
    Err(InstructionError::Bounds { what, value, min, max })
}
