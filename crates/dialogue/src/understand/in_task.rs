//! A sentence while a task is open: a detail, a correction, a side question, or another task.

use tandem_center::flow::{Slot, SlotKind, Task};
use tandem_understanding::cues::{Cues, mentions};
use tandem_understanding::values::{Extracted, Found};

use super::details::{self, tells_story};
use super::request::SHORT;
use crate::command::Command;
use crate::slots;
use crate::state::{Frame, Pending};
use crate::text::{bare, weight};
use crate::turn::Turn;

/// What may accompany a yes. With any other word, as in "okay, I will ask my wife", it is no agreement.
const URGING: &str = "and please hurry up quickly soon as possible asap now right away immediately it it's its is are that that's this those \
    all everything the my a for me i you can want to do go ahead get sort out send someone over submit file book block freeze \
    details looks good fine correct sure confirm just damn bloody fucking hell \
    麻烦请你您们帮给我尽快赶紧马上立即点处理解决办提交安排派人师傅过来上门就是这样个些信息都对的了吧啊确认定要他妈";

/// What else may stand beside a value that replaces another without a "no".
const RESTATING: &str =
    "was were be should make on happened day not instead change from 应该发生在那天不改成换为把";

/// Answers to "When?" that mean today.
const SOON: &str = "as soon as possible|asap|any time|anytime|right away|越快越好|尽快|随时|马上";

/// Words that name no place.
const NOWHERE: &str =
    "at in my our the home house here there please hurry up quickly 就在我们家里这那儿快点啊呀吧";

/// In "no, make it 200", a number that is shorter than the identifier may as well be the amount.
fn may_be_amount(found: &Found, frame: &Frame, task: &Task) -> bool {
    let (slot, value) = (&task.slots[found.field], |slot: &Slot| frame.values.get(&slot.name));
    let lengths = found.value.as_ref().ok().zip(value(slot));
    slot.kind == SlotKind::Number
        && lengths.is_some_and(|(new, old)| new.len() < old.len())
        && task.slots.iter().any(|slot| slot.kind == SlotKind::Amount && value(slot).is_some())
}

impl Turn<'_> {
    pub(super) fn understand_in_task(&mut self, cues: &Cues, digits: Option<&str>) -> Vec<Command> {
        let Some((frame, task)) = self.current() else { return vec![Command::Nothing] };
        let (frame, asked, sure) = (frame.clone(), self.asked_slot(), self.sure_task());
        if let Some(commands) = self.answering(cues, sure.as_deref()) {
            return commands;
        }
        let extracted = self.extract(&self.text, &task.slots, Some(&frame), asked);
        if extracted.found.is_empty()
            && self.verdict(cues, (&frame, task), &extracted) == Command::Yes
        {
            return vec![Command::Yes];
        }
        let gives = |of: &Found| {
            of.value.is_ok()
                && asked.is_none_or(|asked| {
                    *asked == task.slots[of.field] && !slots::is_free(asked)
                        || of.is_named
                        || !cues.question
                })
        };
        let has_value = extracted.found.iter().any(gives);
        let wants_text = asked.is_some_and(|slot| slot.kind == SlotKind::Text);
        let (is_same, corrects) = (sure.as_ref() == Some(&frame.task), cues.correction || cues.no);
        if cues.how_to
            && !has_value
            && let Some(command) = self.side_question(wants_text || sure.is_some() && !is_same)
        {
            return vec![command];
        }
        // A description or a card number may resemble the examples of another task.
        let is_detail = has_value && !self.has_request_besides(&extracted, sure.as_deref())
            || wants_text
                && !(corrects
                    || cues.cancel
                    || cues.question
                    || sure.as_ref().is_some_and(|of| self.has_keyword(of))
                        && weight(&cues.rest) <= SHORT)
            || corrects && !extracted.named.is_empty() && weight(&cues.rest) <= SHORT + 2;
        if let Some(other) = sure.filter(|_| !is_same && !is_detail) {
            let replaces = cues.cancel
                || cues.declines
                || corrects && !["first", "先"].iter().any(|of| mentions(&self.text, of, false));
            return replaces
                .then_some(Command::Cancel)
                .into_iter()
                .chain(self.starting(&other, &self.text))
                .collect();
        }
        let is_story = wants_text && weight(&cues.rest) > 2 * SHORT;
        if (cues.cancel || cues.declines && is_same) && !has_value && !is_story {
            return vec![Command::Cancel];
        }
        if cues.question
            && !has_value
            && let Some(command) = self.side_question(wants_text)
        {
            return vec![command];
        }
        let mut commands = self.proposed_values(task);
        self.why.by_model |= !commands.is_empty();
        commands.extend(self.values(cues, (&frame, task), &extracted));
        let within = self.corrected_numbers(&frame, task);
        commands.retain(|of| within.is_empty() || matches!(of, Command::Set(..)));
        commands.extend(within);
        if commands.is_empty() {
            commands.push(match asked {
                Some(slot) => self.without_value(cues, slot, digits, is_same),
                None => self.verdict(cues, (&frame, task), &extracted),
            });
        }
        commands
    }

    /// Whether the sentence asks for this task even without its values.
    fn has_request_besides(&self, extracted: &Extracted, task: Option<&str>) -> bool {
        let rest = self.rank(&extracted.rest);
        task.is_some_and(|task| {
            self.has_keyword(task)
                || weight(&extracted.rest) > SHORT + 2
                    && super::clear_winner(&rest).as_deref() == Some(task)
        })
    }

    pub(super) fn as_soon_as_possible(&self) -> Option<Command> {
        let slot = self
            .asked_slot()
            .filter(|of| of.future && SOON.split('|').any(|of| mentions(&self.text, of, false)))?;
        let has_no_date = matches!(self.value_of(slot, &self.text), Command::Misfit(_, None));
        has_no_date.then(|| Command::Set(slot.name.clone(), self.situation.today.to_string()))
    }

    /// "Not 501, 502" corrects a number within an address or a description.
    fn corrected_numbers(&self, frame: &Frame, task: &Task) -> Vec<Command> {
        let is_other = |of: char| !of.is_ascii_digit();
        let numbers: Vec<_> = self.text.split(is_other).filter(|of| !of.is_empty()).collect();
        let [first, second] = numbers[..] else { return Vec::new() };
        let is_rejected = |number: &str| {
            ["not ", "不是"].iter().any(|of| {
                self.text
                    .to_lowercase()
                    .split(of)
                    .skip(1)
                    .any(|after| after.split(is_other).next() == Some(number))
            })
        };
        let Some((old, new)) =
            [(first, second), (second, first)].into_iter().find(|of| is_rejected(of.0))
        else {
            return Vec::new();
        };
        let corrected = |slot: &Slot| {
            let value = frame
                .values
                .get(&slot.name)
                .filter(|of| slots::is_free(slot) && of.matches(old).count() == 1)?;
            value
                .split(is_other)
                .any(|of| of == old)
                .then(|| Command::Set(slot.name.clone(), value.replace(old, new)))
        };
        task.slots.iter().filter_map(corrected).collect()
    }

    fn side_question(&mut self, only_if_sure: bool) -> Option<Command> {
        // A few words, such as "is it free?", are about the task, and match other articles by chance.
        let is_specific = weight(&Cues::of(&self.text, false).rest) > 4;
        let command = match self.search().filter(|_| is_specific) {
            Some(article) => Command::Answer(article),
            None if only_if_sure => return None,
            None => {
                self.search_with_task();
                Some(self.suggesting(&[], true)).filter(|of| *of != Command::Nothing)?
            }
        };
        self.keep_question();
        Some(command)
    }

    /// "How much does it cost?" is probably about the open task.
    fn search_with_task(&mut self) {
        let Some((_, task)) = self.current().filter(|_| weight(&self.text) >= 6) else { return };
        let question = format!("{} {}", self.render(&task.title), self.text);
        let found = self
            .situation
            .library
            .search((&question, None), self.language, None)
            .into_iter()
            .next();
        let is_new = |of: &crate::ArticleMatch| {
            self.why.articles.iter().all(|known| known.article != of.article)
        };
        let found = found.filter(is_new);
        self.why.articles.splice(..0, found);
    }

    /// New values and corrections.
    fn values(
        &self,
        cues: &Cues,
        (frame, task): (&Frame, &Task),
        extracted: &Extracted,
    ) -> Vec<Command> {
        let asked = self.asked_slot();
        let known = |field: usize| frame.values.get(&task.slots[field].name);
        let current = |field: usize| known(field).filter(|of| !of.is_empty());
        let touches_earlier = extracted
            .found
            .iter()
            .map(|of| &of.field)
            .chain(&extracted.named)
            .any(|of| known(*of).is_some());
        let corrects = (cues.correction || cues.no) && touches_earlier;
        // A description may mention other dates and places than the ones that were given.
        let story = asked.filter(|slot| {
            slot.kind == SlotKind::Text
                && task.confirm
                && !corrects
                && tells_story(&cues.rest, task)
        });
        // "Let me think about it" has a topic, which is no new description.
        let is_passing_remark = |slot: &Slot| {
            let is_named =
                slots::field(slot, None).names.iter().any(|of| mentions(&self.text, of, false));
            slot.kind == SlotKind::Text && task.confirm && !is_named && !cues.correction
        };
        let replaces = |of: &Found| {
            !of.is_named && current(of.field).is_some() && asked != Some(&task.slots[of.field])
        };
        // "I phoned you on Monday" and "my plate is A12345" correct nothing.
        let is_in_remark = |slot: &Slot| {
            let rest = Cues::of(&extracted.rest, self.situation.is_voice).rest;
            matches!(slot.kind, SlotKind::Number | SlotKind::Date)
                && details::weight_besides(&rest, task, &format!("{URGING} {RESTATING}")) > 0
        };
        let is_unclear = |of: &Found| {
            replaces(of)
                && may_be_amount(of, frame, task)
                && (corrects || !is_in_remark(&task.slots[of.field]))
        };
        if extracted.found.iter().any(is_unclear) {
            return vec![Command::Review];
        }
        let counts = |of: &&Found| match story {
            Some(story) => {
                of.value.is_ok()
                    && (of.is_named || current(of.field).is_none())
                    && task.slots[of.field] != *story
                    && !self.is_others_phone(&self.text, task, &task.slots[of.field])
            }
            None if is_passing_remark(&task.slots[of.field]) => false,
            None if replaces(of) && !corrects && is_in_remark(&task.slots[of.field]) => false,
            None => of.value.is_err() || of.value.as_ref().ok() != current(of.field),
        };
        let mut commands: Vec<_> = extracted
            .found
            .iter()
            .filter(counts)
            .map(|of| details::command(&task.slots[of.field], of))
            .collect();
        if let Some(story) =
            story.filter(|_| commands.is_empty() || tells_story(&extracted.rest, task))
        {
            commands.push(Command::Set(story.name.clone(), bare(&self.text).to_owned()));
        } else if !commands.is_empty() && !corrects {
            commands.extend(self.addition((frame, task), extracted));
        } else if commands.is_empty()
            && (corrects || asked.is_none() && !cues.yes && !cues.question)
        {
            let named = extracted.named.iter().filter(|of| known(**of).is_some());
            commands.extend(named.map(|of| Command::Change(task.slots[*of].name.clone())));
        }
        commands
    }

    /// What a remark at the read-back tells besides a value that was missing: "he smoked too, and the plate is B12345".
    fn addition(&self, (frame, task): (&Frame, &Task), extracted: &Extracted) -> Option<Command> {
        let story = task.slots.iter().find(|slot| slot.kind == SlotKind::Text)?;
        let is_new =
            |of: &Found| frame.values.get(&task.slots[of.field].name).is_some_and(String::is_empty);
        let rest = Cues::of(&extracted.rest, self.situation.is_voice).rest;
        let adds = self.state.pending == Pending::Confirmation
            && !extracted.found.is_empty()
            && extracted.found.iter().all(is_new)
            && details::weight_besides(&rest, task, details::ASKING) > SHORT / 2;
        let before = frame.values.get(&story.name).filter(|_| adds)?;
        Some(Command::Set(story.name.clone(), format!("{before}; {}", bare(&self.text))))
    }

    /// The answer to a slot's question, in which no value was found.
    fn without_value(
        &self,
        cues: &Cues,
        slot: &Slot,
        digits: Option<&str>,
        restates_task: bool,
    ) -> Command {
        let is_text = slot.kind == SlotKind::Text;
        match digits.filter(|_| slots::is_identifier(slot)) {
            _ if cues.unknown || cues.declines => Command::Skip,
            _ if cues.wait => Command::Wait,
            _ if cues.repeat => Command::Repeat,
            Some(digits) => self.value_of(slot, digits),
            None if cues.question => Command::Nothing,
            None if slot.kind == SlotKind::Place
                && (restates_task && self.text.ends_with('了')
                    || self.current().is_some_and(|of| {
                        details::weight_besides(&self.text, of.1, NOWHERE) == 0
                    })) =>
            {
                Command::Misfit(slot.name.clone(), None)
            }
            None if slots::is_free(slot)
                && (is_text || !restates_task || weight(&cues.rest) <= SHORT) =>
            {
                // "No water" begins like a denial.
                let words = if is_text && cues.no { &self.text } else { &cues.rest };
                let place = ["at ", "At ", "in ", "In ", "on ", "On ", "就在", "是在", "在"]
                    .iter()
                    .find_map(|of| words.strip_prefix(of))
                    .filter(|_| !is_text);
                Command::Set(slot.name.clone(), bare(place.unwrap_or(words)).to_owned())
            }
            None if cues.no && slot.optional => Command::Skip,
            None => Command::Misfit(slot.name.clone(), None),
        }
    }

    /// The answer to a confirmation, which changes no detail. Only an unreserved yes agrees.
    fn verdict(
        &self,
        cues: &Cues,
        (frame, task): (&Frame, &Task),
        extracted: &Extracted,
    ) -> Command {
        let more = Cues::of(&extracted.rest, self.situation.is_voice).rest;
        let doubts = cues.hedges
            || cues.question
            || cues.wait
            || cues.unknown
            || cues.repeat
            || cues.cancel
            || details::weight_besides(&more, task, URGING) > 0;
        let story = task.slots.iter().find(|slot| slot.kind == SlotKind::Text);
        let is_confirming = self.state.pending == Pending::Confirmation;
        match story.and_then(|slot| frame.values.get_key_value(&slot.name)) {
            _ if cues.no || cues.correction || cues.declines => {
                if is_confirming {
                    Command::No
                } else {
                    Command::Nothing
                }
            }
            _ if is_confirming && cues.yes && !doubts => Command::Yes,
            _ if cues.wait || cues.hedges => Command::Wait,
            _ if cues.repeat => Command::Repeat,
            Some((name, before))
                if !cues.question && !cues.unknown && weight(&cues.rest) >= SHORT =>
            {
                Command::Set(name.clone(), format!("{before}; {}", bare(&cues.rest)))
            }
            Some(_) | None => Command::Nothing,
        }
    }
}
