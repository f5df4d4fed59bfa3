//! What an input can mean. Understanding yields these, and nothing else changes a dialogue.

use tandem_understanding::values::Misfit;

use crate::state::Suggestion;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Command {
    Start(String),
    /// So many tasks, which were just started, wait until the open one is done.
    Postpone(usize),
    /// The last task once more, with the details that it had.
    Again,
    /// A slot and its value.
    Set(String, String),
    /// What was said for a slot does not fit, for this reason or because it is of another type.
    Misfit(String, Option<Misfit>),
    /// A slot is wrong.
    Change(String),
    /// Some detail is wrong.
    Review,
    /// What the last task offered, such as more news.
    More,
    /// A correction of what is done already.
    TooLate,
    /// The customer does not know what is asked for.
    Skip,
    Answer(i64),
    /// No article answers a question that came with a request.
    NoAnswer,
    Suggest(Vec<Suggestion>),
    OfferTask(Suggestion),
    /// An article that was suggested, and its title.
    Choose(i64, String),
    Yes,
    No,
    Repeat,
    Cancel,
    Wait,
    Greeting,
    Thanks,
    Goodbye,
    Restart,
    Person,
    Emergency,
    /// The message may report an emergency.
    AskAboutDanger,
    Silence,
    Nothing,
}

impl Command {
    /// Its name in an explanation.
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Self::Start(_) | Self::Postpone(_) | Self::Again => "start",
            Self::Set(..) => "set",
            Self::Misfit(..) => "misfit",
            Self::Change(_) | Self::Review | Self::TooLate => "change",
            Self::Skip => "skip",
            Self::Answer(_) => "answer",
            Self::Suggest(_) | Self::OfferTask(_) => "suggest",
            Self::Choose(..) => "choose",
            Self::Yes | Self::More => "yes",
            Self::No => "no",
            Self::Repeat => "repeat",
            Self::Cancel => "cancel",
            Self::Wait => "wait",
            Self::Greeting => "greeting",
            Self::Thanks => "thanks",
            Self::Goodbye => "goodbye",
            Self::Restart => "restart",
            Self::Person => "person",
            Self::Emergency => "emergency",
            Self::AskAboutDanger => "danger",
            Self::Silence => "silence",
            Self::Nothing | Self::NoAnswer => "nothing",
        }
    }

    pub(crate) fn is_unsure(&self) -> bool {
        matches!(self, Self::Nothing | Self::Suggest(_) | Self::Misfit(_, None))
    }
}
