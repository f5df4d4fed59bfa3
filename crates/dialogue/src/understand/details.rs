//! Finds a task's slots in a sentence.

use tandem_center::flow::{Slot, SlotKind, Task};
use tandem_speech_text::is_han;
use tandem_understanding::cues::{Cues, mentions};
use tandem_understanding::values::{Context, Extracted, Field, Found, Kind, extract};

use crate::command::Command;
use crate::slots;
use crate::state::{Frame, Pending};
use crate::text::{bare, latin_words, squeezed};
use crate::turn::Turn;

/// Words and characters with which people ask for anything. They do not tell what happened.
pub(super) const ASKING: &str = "i i'd i'm id im we me my our you your a an the to of for about with on in at and is it its it's this that there have has \
    want wanna need would like wish can could will please help how do where get make file lodge submit register raise put log report book \
    request arrange schedule send come really very unhappy happy someone somebody something formal official new problem issue thing calling writing am here \
    number phone call contact complain \
    我你您们的了要想需请帮给麻烦能可以吗呢吧啊呀一下个件事情况问题反映举报提交登记申预约安排派人师傅来上门看有在是怎么如何哪里这那电话手机号联系";

/// What else may stand beside the customer's own phone number.
const OWN_PHONE: &str =
    "mobile cell tel ring reach back text 码方式留打回拨找本零〇幺二三四五六七八九";

/// A slot of at most so many digits wants only the digits of a plate.
const PLATE_DIGITS_MAX: u16 = 9;

/// The weight of what a sentence must say besides the request, to count as the description.
const STORY_WEIGHT: usize = 3;

/// An optional slot with an empty default is filled only if the customer mentions it.
pub(crate) fn is_never_asked(slot: &Slot) -> bool {
    slot.optional && slot.default.as_ref().is_some_and(|of| of.as_fixed() == Some(""))
}

/// A number that is called a plate has letters too, unless the flow limits its digits.
fn field(slot: &Slot, current: Option<&String>) -> Field {
    let mut field = slots::field(slot, current.filter(|of| !of.is_empty()));
    let is_plate =
        |name: &String| name.to_lowercase().ends_with("plate") || name.starts_with("车牌");
    if field.kind == Kind::Number
        && slot.digits.1 > PLATE_DIGITS_MAX
        && field.names.iter().any(is_plate)
    {
        field.kind = Kind::Plate;
    }
    field
}

pub(super) fn command(slot: &Slot, found: &Found) -> Command {
    match &found.value {
        Ok(value) => Command::Set(slot.name.clone(), value.clone()),
        Err(misfit) => Command::Misfit(slot.name.clone(), Some(misfit.clone())),
    }
}

/// Whether a request also says what happened, as "the driver swore at me" does, and "I have a complaint" does not.
pub(super) fn tells_story(text: &str, task: &Task) -> bool {
    // "A complaint about a taxi driver" only names its subject.
    let has_subject = [" about ", " with ", "report a", "投诉", "举报", "反映"]
        .iter()
        .any(|of| text.contains(of));
    // The 车 of 车牌号 belongs to the story in 公交车到站不停.
    let mut task = task.clone();
    task.slots.retain(|slot| !is_never_asked(slot));
    weight_besides(text, &task, ASKING) >= STORY_WEIGHT * (1 + usize::from(has_subject))
}

/// The weight of a text without the task's own words, and without these words and Chinese characters.
pub(super) fn weight_besides(text: &str, task: &Task, ignored: &str) -> usize {
    let labels = task.slots.iter().map(|slot| &slot.label).chain([&task.title]);
    let names: Vec<_> =
        labels.flat_map(slots::all_languages).chain(task.keywords.iter().cloned()).collect();
    let known = format!("{} {ignored}", names.join(" ").to_lowercase());
    let text = text.to_lowercase().replace('’', "'");
    let words = latin_words(&text).filter(|word| latin_words(&known).all(|of| of != *word));
    text.chars().filter(|of| is_han(*of) && !known.contains(*of)).count() + 2 * words.count()
}

impl Turn<'_> {
    pub(super) fn extract(
        &self,
        text: &str,
        all: &[Slot],
        frame: Option<&Frame>,
        asked: Option<&Slot>,
    ) -> Extracted {
        let field = |slot: &Slot| {
            let mut field = field(slot, frame.and_then(|of| of.values.get(&slot.name)));
            // Unless it is named or corrected, such a choice is only a word of the story, which `mentioned` finds.
            let is_meant = |field: &Field| {
                asked == Some(slot)
                    || field.names.iter().any(|of| mentions(text, of, false))
                    || field.current.is_some()
                        && asked.is_none()
                        && Cues::of(text, false).correction
            };
            if field.kind == Kind::Choice && is_never_asked(slot) && !is_meant(&field) {
                field.choices.clear();
            }
            field
        };
        self.extract_fields(text, &all.iter().map(field).collect::<Vec<_>>(), all, asked)
    }

    fn extract_fields(
        &self,
        text: &str,
        fields: &[Field],
        all: &[Slot],
        asked: Option<&Slot>,
    ) -> Extracted {
        let context = Context {
            asked: asked.and_then(|asked| all.iter().position(|of| of.name == asked.name)),
            today: self.situation.today,
            is_spoken: self.situation.is_voice && !self.text.is_empty(),
        };
        extract(text, fields, context)
    }

    /// The values that a text mentions in passing, for those of the wanted slots that the commands do not set.
    fn mentioned(
        &self,
        text: &str,
        task: &Task,
        commands: &[Command],
        is_wanted: impl Fn(&Slot) -> bool,
    ) -> Vec<Command> {
        let is_open = |slot: &Slot| {
            is_wanted(slot) && !commands.iter().any(|of| matches!(of, Command::Set(name, _) | Command::Misfit(name, _) | Command::Change(name) if *name == slot.name))
        };
        if !task.slots.iter().any(is_open) {
            return Vec::new();
        }
        let mut fields: Vec<_> = task.slots.iter().map(|of| field(of, None)).collect();
        fields
            .iter_mut()
            .filter(|of| of.kind == Kind::Choice)
            .for_each(|of| of.kind = Kind::Subject);
        let found = self.extract_fields(text, &fields, &task.slots, None).found;
        let found = found.iter().map(|of| (&task.slots[of.field], of));
        found
            .filter(|(slot, of)| {
                of.value.is_ok() && is_open(slot) && self.is_for_slot(text, task, slot, of)
            })
            .map(|(slot, of)| command(slot, of))
            .collect()
    }

    /// Adds what a sentence in the open task mentions for the slots that are never asked for.
    pub(super) fn with_mentioned(&self, mut commands: Vec<Command>) -> Vec<Command> {
        let Some((frame, task)) = self.current() else { return commands };
        let is_remark = self.state.pending == Pending::Confirmation
            && commands == [Command::Nothing]
            && !self.is_question;
        if is_remark || commands.iter().all(|of| matches!(of, Command::Set(..))) {
            let is_empty = |of: &Slot| {
                is_never_asked(of) && frame.values.get(&of.name).is_some_and(String::is_empty)
            };
            let more = self.mentioned(&self.text, task, &commands, is_empty);
            commands.retain(|_| !is_remark || more.is_empty());
            commands.extend(more);
        }
        commands
    }

    /// "It broke yesterday" is no date for the visit.
    fn is_for_slot(&self, text: &str, task: &Task, slot: &Slot, found: &Found) -> bool {
        let today = self.situation.today.to_string();
        let is_past = slot.future && found.value.as_ref().is_ok_and(|day| *day < today);
        !is_past && !self.is_others_phone(text, task, slot)
    }

    /// What the customer has said since the bot last understood them, the latest first.
    fn unheard(&self) -> impl Iterator<Item = &str> {
        let is_open = self.state.has_open_request && self.state.stack.is_empty();
        let is_suggested = matches!(self.state.pending, Pending::Which(_));
        let count =
            if is_open { self.state.misses as usize + usize::from(is_suggested) } else { 0 };
        self.state.history.iter().rev().take(count).map(|of| &*of.0)
    }

    /// What a text means as the answer for one slot.
    pub(super) fn value_of(&self, slot: &Slot, text: &str) -> Command {
        let found = self.extract(text, std::slice::from_ref(slot), None, Some(slot)).found;
        found
            .first()
            .map_or_else(|| Command::Misfit(slot.name.clone(), None), |of| command(slot, of))
    }

    /// Whether a phone number belongs to the description, as "the driver's number is…" does. Staff must not call that one back.
    pub(super) fn is_others_phone(&self, text: &str, task: &Task, slot: &Slot) -> bool {
        let says_more = |clause: &str| {
            let words = clause.replace(char::is_numeric, " ");
            weight_besides(&words, task, &format!("{ASKING} {OWN_PHONE}")) > 0
        };
        slot.kind == SlotKind::Phone
            && task.slots.iter().any(|of| of.kind == SlotKind::Text)
            && text.split([',', '，', '.', '。', ';', '；', '!', '！', '\n']).any(|clause| {
                says_more(clause) && matches!(self.value_of(slot, clause), Command::Set(..))
            })
    }

    /// Starts a task with all that a sentence says about it.
    pub(super) fn starting(&self, id: &str, text: &str) -> Vec<Command> {
        let Some(task) = self.bot.task(id) else { return vec![Command::Nothing] };
        let cues = Cues::of(text, self.situation.is_voice);
        let extracted = self.extract(text, &task.slots, None, None);
        let mut commands = vec![Command::Start(id.to_owned())];
        commands.extend(self.proposed_values(task));
        // A description is guessed only where it is read back.
        let story = task.slots.iter().find(|slot| slot.kind == SlotKind::Text && task.confirm);
        let found = extracted.found.iter().map(|of| (&task.slots[of.field], of));
        commands.extend(
            found
                .filter(|of| Some(of.0) != story && self.is_for_slot(text, task, of.0, of.1))
                .map(|(slot, of)| command(slot, of)),
        );
        if let Some(story) = story {
            let others: Vec<_> = task.slots.iter().filter(|of| *of != story).cloned().collect();
            if tells_story(&self.extract(&cues.rest, &others, None, None).rest, task) {
                commands.push(Command::Set(story.name.clone(), bare(text).to_owned()));
            }
        }
        commands.extend(self.mentioned(text, task, &commands, is_never_asked));
        for earlier in self.unheard() {
            // A value is guessed only where it is read back. Elsewhere a number needs its name or its exact length, or stands alone.
            let is_plain = |of: &Slot| {
                of.digits.0 == of.digits.1
                    || !earlier.contains(char::is_alphabetic)
                    || field(of, None).names.iter().any(|name| mentions(earlier, name, false))
            };
            let is_safe = |of: &Slot| {
                task.confirm && of.kind != SlotKind::Text
                    || slots::is_identifier(of) && is_plain(of)
            };
            commands.extend(self.mentioned(earlier, task, &commands, is_safe));
        }
        commands
    }

    /// The slots of a model's proposal that stand in the customer's sentence and fit their type.
    pub(super) fn proposed_values(&self, task: &Task) -> Vec<Command> {
        let value = |slot: &Slot| {
            let words = self.situation.proposal?.slots.get(&slot.name)?;
            if slot.kind == SlotKind::Secret || !is_quoted(words, &self.text) {
                return None;
            }
            let command = if slots::is_free(slot) {
                Command::Set(slot.name.clone(), words.clone())
            } else {
                self.value_of(slot, words)
            };
            matches!(command, Command::Set(..)).then_some(command)
        };
        task.slots.iter().filter_map(value).collect()
    }
}

/// Whether the words stand in the text, and not as a part of a longer word or number.
fn is_quoted(words: &str, text: &str) -> bool {
    let (words, text) = (words.trim().to_lowercase(), text.to_lowercase());
    let joins = |left: &str, right: &str| {
        left.ends_with(|of: char| of.is_ascii_alphanumeric())
            && right.starts_with(|of: char| of.is_ascii_alphanumeric())
    };
    !squeezed(&words).is_empty()
        && text
            .match_indices(&words)
            .any(|(at, _)| !joins(&text[..at], &words) && !joins(&words, &text[at + words.len()..]))
}
