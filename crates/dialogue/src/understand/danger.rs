//! Danger at any turn: the question whether anybody is in danger, the answers to it, and hazards that the customer denies.

use tandem_understanding::classifier::{POSSIBLE, SURE};
use tandem_understanding::cues::{Cues, mentions};
use tandem_understanding::danger::{Danger, without_denials};

use crate::command::Command;
use crate::state::{Interruption, Pending};
use crate::text::squeezed;
use crate::turn::Turn;

/// What the bot hears instead of the customer's words at the question for a secret.
pub(super) const EMERGENCY: &str = "this is an emergency";
pub(super) const MAYBE_EMERGENCY: &str = "somebody may be in danger";

/// Whole answers that confirm danger or leave it open, besides a yes. The digits are the keys for yes and for a person.
const CONFIRMING: &str = "1|0|iam|weare|me|thereis|maybe|perhaps|possibly|ithinkso|help|有|有的|有啊|有人|我|可能|可能有|也许|好像有";
/// Whole answers that deny it, besides a no.
const DENYING: &str = "2|nobody|noone|none|notreally|nodanger|notanemergency|itsnotanemergency|nobodyis|nobodyishurt|\
    nobodyisindanger|nooneisindanger|nooneishurt|imfine|iamfine|werefine|wearefine|wereallfine|weareallfine|allfine|itsfine|\
    everyoneisfine|imsafe|iamsafe|weresafe|wearesafe|everyoneissafe|没|没人|无|没事|人没事|都没事|我没事|我们都没事|安全|很安全|\
    没危险|没有危险|不危险|没人受伤|没有人受伤|没人有危险|没有人有危险";

/// Whole messages that ask for a person once the bot has failed to understand.
const HELP: &str = "help|helpme|helpplease|pleasehelp|pleasehelpme|helpmeplease|ineedhelp|canyouhelp|canyouhelpme|\
    帮助|帮忙|帮帮我|帮帮忙|求助|请帮帮我|我需要帮助";

impl Turn<'_> {
    pub(super) fn judge_danger(&self) -> Danger {
        match &*self.text {
            EMERGENCY => Danger::Sure,
            MAYBE_EMERGENCY => Danger::Possible,
            text => self.bot.danger.judge(text),
        }
    }

    pub(super) fn is_emergency(&self) -> bool {
        self.danger == Danger::Sure
    }

    pub(crate) fn has_asked_about_danger(&self) -> bool {
        matches!(self.state.pending, Pending::Danger(_))
    }

    /// Puts the message aside until the customer has answered.
    pub(crate) fn ask_about_danger(&mut self) {
        let pending = self.state.pending.clone();
        self.asks = Some(if self.has_asked_about_danger() {
            pending
        } else {
            let text = self.text.clone();
            Pending::Danger(Box::new(Interruption { text, pending, is_repeated: false }))
        });
    }

    /// Words, keys or silence after the question. Only a denial goes on with the request, and the question is repeated only once.
    pub(crate) fn answer_about_danger(&mut self, cues: &Cues, keys: &str) -> Vec<Command> {
        let said = squeezed(&self.text) + keys;
        let is = |list: &str| list.split('|').any(|of| of == said);
        let denies = !self.is_emergency()
            && !cues.unknown
            && (is(DENYING) || cues.no && self.danger == Danger::Absent);
        let confirms = self.danger != Danger::Absent
            || cues.yes
            || cues.unknown
            || cues.person
            || is(CONFIRMING);
        let Pending::Danger(held) = &mut self.state.pending else { return Vec::new() };
        if !denies && !confirms && !std::mem::replace(&mut held.is_repeated, true) {
            self.is_retry = true;
            return vec![Command::AskAboutDanger];
        }
        let Interruption { mut text, pending, .. } = (**held).clone();
        (self.state.pending, self.is_resumed) = (pending, true);
        if denies && text == MAYBE_EMERGENCY && !cues.person {
            return vec![Command::Greeting];
        }
        if self.is_emergency() {
            text = format!("{text} {}", self.text);
        } else if denies && self.task_of(&text).is_none() && self.task_of(&cues.rest).is_some() {
            // "No, I only want my bill."
            text.clone_from(&cues.rest);
        }
        self.hear(&text);
        self.danger = if denies { Danger::Absent } else { Danger::Sure };
        let mut request = Cues::of(&self.text, self.situation.is_voice);
        request.person |= cues.person;
        self.understand_message(request, None)
    }

    /// "Help" opens a dialogue. After a misunderstanding it asks for a person.
    pub(super) fn asks_for_help(&self) -> bool {
        let has_failed = self.state.misses > 0
            || matches!(self.state.pending, Pending::Rephrase | Pending::Which(_));
        has_failed && HELP.split('|').any(|of| of == squeezed(&self.text))
    }

    /// The urgent tasks that only denied words speak for: "I don't smell gas". A task may be about a denial itself: "no gas".
    pub(super) fn find_denied_tasks(&self) -> Vec<String> {
        let Some(rest) = without_denials(&self.text) else { return Vec::new() };
        let is_voice = self.situation.is_voice;
        let best = self.bot.rank((&rest, None), is_voice).into_iter().next();
        let best = best.filter(|of| of.score >= POSSIBLE.midpoint(SURE)).map(|of| of.task);
        let denied = self.bot.tasks().filter(|(id, task)| {
            let mut phrases = task.keywords.iter().chain(&task.examples);
            task.urgent
                && best.as_deref() != Some(*id)
                && !task.keywords.iter().any(|of| mentions(&rest, of, is_voice))
                && !phrases
                    .any(|of| mentions(&self.text, of, is_voice) && without_denials(of).is_some())
        });
        denied.map(|(id, _)| id.to_owned()).collect()
    }
}
