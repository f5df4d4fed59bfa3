//! Turns an input into commands. What works at any turn is decided here; `whole` finds the matters of any other sentence, and
//! `request` and `in_task` read each.

mod choice;
mod danger;
mod details;
mod dismissal;
mod earlier;
mod in_task;
mod request;
mod whole;

use tandem_center::flow::{SlotKind, secret};
use tandem_understanding::classifier::{LEAD, POSSIBLE, SURE};
use tandem_understanding::cues::{Cues, mentions, ordinal};
use tandem_understanding::danger::{Danger, Detector};

pub(crate) use self::details::is_never_asked;
use crate::TaskMatch;
use crate::command::Command;
use crate::state::Pending;
use crate::tasks::runs_at_once;
use crate::text::{squeezed, weight};
use crate::turn::Turn;
use crate::{slots, words};

/// Answers to "Anything else?" that end the dialogue, besides goodbyes.
const PLAIN_NO: &str = "n|no|nono|nope|nah|none|notreally|notyet|不|否|没|没有|没有没有|暂时没有|没有谢谢|不用|不要|不需要";

/// A harmless stand-in for a message that answers the question for a secret, if it is a repair and so no secret.
#[must_use]
pub fn steering_words(text: &str) -> Option<&'static str> {
    let cues = Cues::of(text, false);
    let verdict = Detector::general().judge(text);
    let has_no_digits = !text.contains(char::is_numeric);
    [
        (verdict == Danger::Sure, danger::EMERGENCY),
        (cues.person || text.trim() == "0", "a person"),
        (has_no_digits && verdict == Danger::Possible, danger::MAYBE_EMERGENCY),
        (has_no_digits && (cues.cancel || cues.goodbye), "cancel"),
        (has_no_digits && cues.restart, "start over"),
        (has_no_digits && cues.repeat, "repeat"),
        (has_no_digits && cues.unknown, "I don't know"),
        (has_no_digits && cues.wait, "wait"),
        // The number may be the secret, or a new value for the detail before it.
        (
            ["wrong", "meant", "错", "不对"].iter().any(|of| mentions(text, of, false)),
            "change something",
        ),
    ]
    .into_iter()
    .find_map(|(holds, words)| holds.then_some(words))
}

/// The best task, if it is clearly the one.
fn clear_winner(ranked: &[TaskMatch]) -> Option<String> {
    let (best, second) = (ranked.first()?, ranked.get(1).map_or(0.0, |of| of.score));
    (best.score >= SURE && best.score - second >= LEAD).then(|| best.task.clone())
}

impl Turn<'_> {
    pub(crate) fn understand(
        &mut self,
        phrase: Option<&str>,
        digits: Option<&str>,
    ) -> Vec<Command> {
        self.danger = self.judge_danger();
        let cues = self.cues(phrase);
        if self.has_asked_about_danger() {
            return self.answer_about_danger(&cues, "");
        }
        self.understand_message(cues, digits)
    }

    fn understand_message(&mut self, mut cues: Cues, digits: Option<&str>) -> Vec<Command> {
        let text = self.text.clone();
        (self.is_question, self.offers_person) = (cues.question, cues.hints_at_person);
        cues.person |= self.asks_for_help();
        // Whoever goes to a person anyway is not kept with a question.
        if cues.person && self.danger == Danger::Possible {
            self.danger = Danger::Sure;
        }
        self.denied_tasks = self.find_denied_tasks();
        if !cues.rest.is_empty() || self.is_emergency() {
            self.why.tasks = self.rank(&text);
        }
        if let Some(task) = self.urgent_task(&cues) {
            return self.starting_urgently(&task, &cues);
        }
        // A picture or a voice note is for a person.
        if self.is_emergency()
            || cues.person
            || text.is_empty() && !self.situation.is_voice
            || squeezed(&text) == "0"
        {
            return self.handing_over(&cues);
        }
        let only_agrees = cues.yes && cues.rest.is_empty();
        if self.danger == Danger::Possible && !only_agrees && self.button(&cues).is_none() {
            return vec![Command::AskAboutDanger];
        }
        if let Some(commands) = self.masked_number() {
            return commands;
        }
        if let Some(command) = self.as_soon_as_possible() {
            return vec![command];
        }
        if let Some(command) = self.button(&cues) {
            return self.chosen(command);
        }
        if cues.rest.is_empty() && !self.is_asked_value() {
            return self.chosen(self.small_talk(&cues));
        }
        let commands = self.understand_whole(&cues, digits);
        if self.probably_wants_person(&cues, &commands) { vec![Command::Person] } else { commands }
    }

    /// Whether a sentence that speaks of people has no better reading.
    fn probably_wants_person(&self, cues: &Cues, commands: &[Command]) -> bool {
        let is_aside = !self.state.stack.is_empty() && !cues.how_to;
        let is_personal = ["me", "I", "there", "you", "your", "available", "我", "你", "有", "在"]
            .iter()
            .any(|of| mentions(&self.text, of, false));
        let is_unsure = matches!(commands, [only] if only.is_unsure() || matches!(only, Command::Skip | Command::Wait));
        match commands {
            _ if is_unsure && self.bot.means_person(&self.text, self.embedding_of(&self.text)) => {
                true
            }
            // "Do employees pay less?"
            _ if cues.question && !is_personal && !is_aside => false,
            [Command::Nothing | Command::Skip | Command::Wait | Command::Misfit(_, None)] => {
                cues.hints_at_person
            }
            [Command::Suggest(_)] => {
                is_aside && cues.hints_at_person || cues.names_staff && !cues.question
            }
            [Command::Start(_) | Command::No | Command::Cancel] => is_aside && cues.names_staff,
            _ => false,
        }
    }

    /// The cues of the sentence. A short one that recognition has misspelt is replaced by the phrase that it sounds like.
    fn cues(&mut self, phrase: Option<&str>) -> Cues {
        let mut cues = Cues::of(&self.text, self.situation.is_voice);
        let Some(phrase) = phrase.filter(|of| !squeezed(&self.text).contains(&squeezed(of))) else {
            return cues;
        };
        let sound = Cues::of(phrase, false);
        let is_garbled = !cues.rest.is_empty()
            && !((cues.no || cues.correction) && sound.yes)
            && !self.text.contains(char::is_numeric)
            && self.danger == Danger::Absent
            && !cues.person;
        if self.text.is_empty() || is_garbled && weight(&self.text) <= weight(phrase) + 2 {
            phrase.clone_into(&mut self.text);
            self.danger = self.judge_danger();
            return sound;
        }
        cues.person |= sound.person;
        cues
    }

    pub(crate) fn understand_keys(&mut self, keys: &str) -> Vec<Command> {
        if let Some(button) = self.buttons().into_iter().find(|of| of.key == keys) {
            return self.chosen(button.command);
        }
        vec![match (keys, self.asked_slot()) {
            ("0", _) => Command::Person,
            ("" | "#", Some(slot)) if slot.optional => Command::Skip,
            ("" | "#" | "*", _) => Command::Repeat,
            (_, Some(slot)) if slot.choices.iter().any(|of| of.value == keys) => {
                Command::Set(slot.name.clone(), keys.to_owned())
            }
            (_, Some(slot))
                if slot.kind == SlotKind::Date && keys.len() == 4 && keys.is_ascii() =>
            {
                self.value_of(slot, &format!("{}月{}日", &keys[..2], &keys[2..]))
            }
            (_, Some(slot)) => self.value_of(slot, &keys.replace('*', ".")),
            (_, None) if self.bot.has_tasks() => Command::Nothing,
            (_, None) => Command::Person,
        }]
    }

    /// The nearest tasks, without those that the customer denies.
    fn rank(&self, text: &str) -> Vec<TaskMatch> {
        let mut ranked = self.bot.rank((text, self.embedding_of(text)), self.situation.is_voice);
        ranked.retain(|of| !self.denied_tasks.contains(&of.task));
        ranked
    }

    /// These tasks cannot start in this turn.
    fn deny(&mut self, tasks: Vec<String>) {
        self.why.tasks.retain(|of| !tasks.contains(&of.task));
        self.denied_tasks.extend(tasks);
    }

    fn has_keyword(&self, task: &str) -> bool {
        self.keyword_weight(task).is_some()
    }

    /// That of the task's longest keyword in the sentence.
    fn keyword_weight(&self, task: &str) -> Option<usize> {
        let task = self.bot.task(task).filter(|_| self.denied_tasks.iter().all(|of| of != task))?;
        let said =
            task.keywords.iter().filter(|of| mentions(&self.text, of, self.situation.is_voice));
        said.map(|of| weight(of)).max()
    }

    /// A call for help does not wait for the questions of a task.
    fn starting_urgently(&mut self, task: &str, cues: &Cues) -> Vec<Command> {
        self.keep_question();
        let mut commands = self.starting(task, &self.text);
        commands.retain(|of| !matches!(of, Command::Misfit(..)));
        if self.is_emergency() {
            self.say(words::EMERGENCY);
        }
        if (self.is_emergency() || cues.person) && !self.bot.task(task).is_some_and(runs_at_once) {
            commands.push(Command::Person);
        }
        commands
    }

    fn urgent_task(&self, cues: &Cues) -> Option<String> {
        let is_report = self.is_emergency() || self.state.stack.is_empty() && !cues.question;
        let enough = if is_report { POSSIBLE.midpoint(SURE) } else { 2.0 * SURE };
        let best = self.why.tasks.first().filter(|of| of.score >= enough).map(|of| &*of.task);
        let current = self.state.stack.last().map(|of| &*of.task);
        let mut urgent = self.bot.tasks().filter(|(id, task)| task.urgent && current != Some(id));
        urgent.find(|(id, _)| best == Some(id) || self.has_keyword(id)).map(|(id, _)| id.to_owned())
    }

    /// The task that the sentence asks for beyond doubt.
    fn sure_task(&mut self) -> Option<String> {
        let proposed = self.situation.proposal.and_then(|of| of.task.clone());
        let proposed = proposed.filter(|of| self.bot.allows(of) && !self.denied_tasks.contains(of));
        self.why.by_model |= proposed.is_some();
        let ranked = self.why.tasks.iter().map(|of| &*of.task);
        let all = ranked.chain(self.bot.tasks().map(|of| of.0));
        let named = all.filter_map(|id| Some((id, self.keyword_weight(id)?)));
        let named = named.min_by_key(|of| std::cmp::Reverse(of.1)).map(|of| of.0);
        proposed.or_else(|| clear_winner(&self.why.tasks)).or(named.map(str::to_owned))
    }

    /// The agent also gets a task that is named in the same sentence.
    fn handing_over(&mut self, cues: &Cues) -> Vec<Command> {
        if self.is_emergency()
            || self.state.question.is_none() && cues.rest.contains(char::is_alphabetic)
        {
            self.keep_question();
        }
        let task = self.sure_task().filter(|_| self.state.stack.is_empty());
        let mut commands = task.map(|task| self.starting(&task, &cues.rest)).unwrap_or_default();
        commands.retain(|of| matches!(of, Command::Start(_) | Command::Set(..)));
        commands.push(if self.is_emergency() { Command::Emergency } else { Command::Person });
        commands
    }

    /// A number as long as the secret arrives masked. Unless the secret is named, it may as well be another number of the open or
    /// the last task, so both are asked for again.
    fn masked_number(&mut self) -> Option<Vec<Command>> {
        let is_follow_up = weight(&self.text) <= request::SHORT
            && self.why.tasks.first().is_none_or(|of| of.score < SURE)
            && !self.has_just_submitted();
        let frame = self.state.stack.last().or(self.state.done.last().filter(|_| is_follow_up))?;
        let task = self.bot.task(&frame.task).filter(|_| self.text.contains(secret::MASK))?;
        let mut given = task.slots.iter().filter_map(|of| Some((of, frame.values.get(&of.name)?)));
        let (code, _) = given.clone().find(|of| of.0.kind == SlotKind::Secret)?;
        let is_named =
            slots::field(code, None).names.iter().any(|of| mentions(&self.text, of, false));
        let lengths = usize::from(code.digits.0)..=usize::from(code.digits.1);
        let number = given
            .find(|(slot, value)| {
                !is_named && slot.kind == SlotKind::Number && lengths.contains(&value.len())
            })
            .map(|of| of.0);
        let again = self.state.stack.is_empty().then_some(Command::Again);
        if number.is_some() {
            self.say(words::MASKED);
        }
        let changes = number.into_iter().chain([code]).map(|of| Command::Change(of.name.clone()));
        Some(again.into_iter().chain(changes).collect())
    }

    /// The button that the whole message names, by its label or its number.
    fn button(&self, cues: &Cues) -> Option<Command> {
        let (buttons, said) = (self.buttons(), squeezed(&self.text));
        let key = ordinal(&self.text).map(|of| of.to_string());
        let by_label = buttons.iter().find(|of| squeezed(&of.label) == said);
        let named = by_label.or_else(|| buttons.iter().find(|of| Some(&of.key) == key.as_ref()));
        let is_stray_key =
            said.len() == 1 && key.is_some() && self.state.stack.is_empty() && !cues.more;
        named.map(|of| of.command.clone()).or(is_stray_key.then_some(Command::Greeting))
    }

    /// "Yes" or "cancel" may be the very value that is asked for.
    fn is_asked_value(&self) -> bool {
        self.asked_slot().is_some_and(|slot| {
            matches!(slot.kind, SlotKind::Choice | SlotKind::Date)
                && matches!(self.value_of(slot, &self.text), Command::Set(..))
        })
    }

    /// A suggested task gets the details of the sentence that it was suggested for.
    fn chosen(&self, command: Command) -> Vec<Command> {
        match (&command, &self.state.pending, &self.state.question) {
            (Command::Start(task), Pending::Which(_) | Pending::Start(_), Some(text)) => {
                self.starting(task, text)
            }
            _ => vec![command],
        }
    }

    /// What agreeing to the pending question means.
    fn agreement(&self) -> Command {
        if let Pending::Which(all) = &self.state.pending
            && let [one] = &all[..]
        {
            return one.command();
        }
        if let Pending::Start(task) = &self.state.pending { task.command() } else { Command::Yes }
    }

    /// A message that has nothing but cues. "No thanks" declines an offer, cancels a task, and otherwise says goodbye.
    fn small_talk(&self, cues: &Cues) -> Command {
        let (pending, is_in_task) = (&self.state.pending, !self.state.stack.is_empty());
        let is_offer = matches!(
            pending,
            Pending::Offer(_) | Pending::Start(_) | Pending::Sms(_) | Pending::ReadOn(..)
        );
        let is_optional = self.asked_slot().is_some_and(|slot| slot.optional);
        let agrees =
            cues.yes && !(cues.no || cues.cancel || cues.correction || cues.wait || cues.unknown);
        let is_gone = self.situation.is_voice
            && squeezed(&self.text) == "没有了"
            && matches!(pending, Pending::Request(_));
        // "That did not help" is no goodbye.
        let declines = cues.cancel || PLAIN_NO.split('|').any(|of| of == squeezed(&self.text));
        let objects = (cues.no || cues.correction) && !declines;
        let needs_yes = matches!(pending, Pending::Offer(_)) && !self.offers_more();
        let offers_more = !is_in_task && self.state.article.is_none() && self.offers_more();
        [
            (cues.repeat, Command::Repeat),
            (cues.restart, Command::Restart),
            (is_gone, Command::Nothing),
            (cues.no && (is_offer || is_optional) || is_offer && cues.cancel, Command::No),
            (agrees && *pending == Pending::Confirmation && cues.hedges, Command::Nothing),
            (agrees && *pending == Pending::Confirmation, Command::Yes),
            (cues.cancel && is_in_task, Command::Cancel),
            (cues.no && is_in_task, Command::No),
            (cues.goodbye && *pending == Pending::Confirmation, Command::Nothing),
            (cues.goodbye, Command::Goodbye),
            ((cues.cancel || cues.correction) && self.has_just_submitted(), Command::TooLate),
            (cues.unknown && self.asked_slot().is_some(), Command::Skip),
            (cues.correction && is_in_task, Command::Review),
            (cues.wait, Command::Wait),
            (objects && *pending == Pending::AnythingElse, Command::Nothing),
            (cues.no || cues.correction, Command::No),
            (cues.more && !agrees && needs_yes, Command::No),
            (cues.more && is_offer, self.agreement()),
            (cues.more && offers_more, Command::More),
            (
                cues.thanks
                    && !(agrees
                        && matches!(
                            pending,
                            Pending::Which(_) | Pending::Start(_) | Pending::Sms(_)
                        )),
                Command::Thanks,
            ),
            (agrees, self.agreement()),
        ]
        .into_iter()
        .find_map(|(holds, command)| holds.then_some(command))
        .unwrap_or(Command::Greeting)
    }

    /// Whether the topic is a task that cannot be undone.
    fn has_just_submitted(&self) -> bool {
        let last =
            self.state.done.last().filter(|of| of.is_completed && of.number == self.state.attempts);
        self.state.article.is_none()
            && self.state.stack.is_empty()
            && last.and_then(|of| self.bot.task(&of.task)).is_some_and(|of| of.confirm)
    }
}
