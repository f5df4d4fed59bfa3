//! The kinds of steps, each read from its table.

use std::{cell::RefCell, ops::RangeInclusive, sync::LazyLock};

use toml::de::{DeTable, DeValue};

use super::messages;
use super::reader::{Fields, Notes, Value};
use super::{bot, feature, http, query, secret, speech};
use crate::flow::{
    BotStep, Case, Collect, DIGITS_MAX, Digits, FaxStep, HangUpCause, Listen, Menu, MessageStep,
    Rate, SCORE_MAX, Say, Scale, Spoken, Step, StepKind, StepName, Template, Test, When,
    interpret::is_key,
};
use crate::ids::ServiceId;

/// Milliseconds that a step may wait for a key.
const KEY_MS: RangeInclusive<u32> = 100..=60_000;

/// Milliseconds to the first key: time to think after a menu of five choices.
const FIRST_DIGIT_MS_DEFAULT: u32 = 5_000;

/// Milliseconds between keys: time to look at the next digit of a long number.
const BETWEEN_DIGITS_MS_DEFAULT: u32 = 3_000;

/// How often a caller may be asked again.
const RETRIES: RangeInclusive<u32> = 0..=10;

/// Asked three times in all.
const RETRIES_DEFAULT: u32 = 2;

/// A choice of a menu has at most this many keys.
const CHOICE_KEYS_MAX: usize = 4;

/// Seconds of music in one step. Longer music is a loop; this is well within what the end of an
/// action is waited for.
const MUSIC_SECONDS: RangeInclusive<u32> = 1..=600;

/// Priorities of a queue: 0 is the usual one, 9 the most urgent.
const PRIORITY: RangeInclusive<u32> = 0..=9;

/// Seconds that a message may last. Past ten minutes somebody forgot to hang up.
const MESSAGE_SECONDS: RangeInclusive<u32> = 1..=600;

/// Seconds of a message: who needs more is better called back.
const MESSAGE_SECONDS_DEFAULT: u32 = 180;

/// Seconds without a word after which a message may end.
const SILENCE_SECONDS: RangeInclusive<u32> = 1..=60;

/// Longer than a pause for thought; shorter than most networks' busy tone after a lost call.
const SILENCE_SECONDS_DEFAULT: u32 = 5;

/// Bytes of a step's name.
const STEP_NAME_BYTES_MAX: usize = 64;

const KINDS: [(&str, Kind); 21] = [
    ("answer", Kind::Answer),
    ("play", Kind::Play),
    ("menu", Kind::Menu),
    ("collect", Kind::Collect),
    ("set", Kind::Set),
    ("branch", Kind::Branch),
    ("http", Kind::Http),
    ("enqueue", Kind::Enqueue),
    ("transfer", Kind::Transfer),
    ("hang_up", Kind::HangUp),
    ("rate", Kind::Rate),
    ("record", Kind::Record),
    ("music", Kind::Music),
    ("call_back", Kind::CallBack),
    ("service", Kind::Service),
    ("ask", Kind::Ask),
    ("bot", Kind::Bot),
    ("stream", Kind::Stream),
    ("fax", Kind::Fax),
    ("database", Kind::Database),
    ("reply", Kind::Reply),
];

/// The declared ones are sorted, so that the hint for a misspelled kind does not depend on the linker.
static ALL_KINDS: LazyLock<Vec<(&str, Kind)>> = LazyLock::new(|| {
    let mut declared =
        Vec::from_iter(StepKind::all().map(|kind| (kind.name, Kind::Declared(kind))));
    declared.sort_by_key(|(name, _)| *name);
    [KINDS.as_slice(), &declared].concat()
});

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Answer,
    Play,
    Menu,
    Collect,
    Set,
    Branch,
    Http,
    Enqueue,
    Transfer,
    HangUp,
    Rate,
    Record,
    Music,
    CallBack,
    Service,
    Ask,
    Bot,
    Stream,
    Fax,
    Database,
    Reply,
    Declared(&'static StepKind),
}

/// A step as far as it could be read.
#[derive(Debug, Default)]
pub(super) struct ReadStep<'a> {
    pub(super) name: &'a str,
    /// The place of its name, in bytes.
    pub(super) at: usize,
    pub(super) kind: Option<Kind>,
    /// Where it leads, with the place of each target.
    pub(super) targets: Vec<(&'a str, usize)>,
    /// Nothing, if something is wrong with it.
    pub(super) step: Option<Step>,
    /// What it accepts besides keys.
    pub(super) spoken: Option<Spoken>,
    /// Its key `secret_input`.
    pub(super) secret: Option<bool>,
    /// The keys of a `bot`, and whether version 5 lacks one of them.
    pub(super) bot: Option<(BotStep, bool)>,
}

impl<'a> ReadStep<'a> {
    pub(super) fn unreadable(name: &'a str, at: usize) -> Self {
        Self { name, at, ..Self::default() }
    }
}

/// Reads one step.
pub(super) fn read<'a>(
    notes: &'a Notes<'a>,
    name: &'a str,
    at: usize,
    table: &'a DeTable<'a>,
    language: &'a Template,
) -> ReadStep<'a> {
    let good = |c: char| c.is_alphanumeric() || matches!(c, '_' | '-');
    if name.is_empty() || name.len() > STEP_NAME_BYTES_MAX || !name.chars().all(good) {
        notes.error(at, messages::step_name_invalid(name));
    }
    let fields = Fields::new(notes, table, at, format!("step `{name}`"));
    let kind = fields.required("do").and_then(|kind| kind.one_of(&ALL_KINDS));
    let Some(kind) = kind else {
        return ReadStep::unreadable(name, at); // Its keys cannot be judged.
    };
    let reading = Reading { fields, language, targets: RefCell::default() };
    let step = reading.step(kind);
    let Reading { fields, targets, .. } = reading;
    let mut spoken = matches!(kind, Kind::Menu | Kind::Collect)
        .then(|| speech::spoken(&fields, kind, step.as_ref(), language))
        .flatten();
    let secret = secret::read(&fields, kind, spoken.as_mut());
    let bot = (kind == Kind::Bot).then(|| bot::step(&fields));
    fields.finish();
    let targets = targets.into_inner();
    ReadStep { name, at, kind: Some(kind), targets, step, spoken, secret, bot }
}

struct Reading<'a> {
    fields: Fields<'a>,
    language: &'a Template,
    targets: RefCell<Vec<(&'a str, usize)>>,
}

impl<'a> Reading<'a> {
    // In each of these, all keys are asked for before the first is used, so that one mistake
    // does not hide another.

    fn step(&self, kind: Kind) -> Option<Step> {
        match kind {
            Kind::Answer => self.target("next").map(|next| Step::Answer { next }),
            Kind::Play => self.play(),
            Kind::Menu => self.menu().map(Step::Menu),
            Kind::Collect => self.collect().map(Step::Collect),
            Kind::Set => self.set(),
            Kind::Branch => self.branch(),
            Kind::Http => http::step(&self.fields, [self.target("on_ok"), self.target("on_error")]),
            Kind::Enqueue => self.enqueue(),
            Kind::Transfer => {
                let number = self.fields.required("number")?.template()?;
                Some(Step::Transfer { number })
            }
            Kind::HangUp => {
                let cause = match self.fields.optional("cause") {
                    Some(cause) => cause.one_of(&HangUpCause::NAMES)?,
                    None => HangUpCause::Normal,
                };
                Some(Step::HangUp { cause })
            }
            Kind::Rate => self.rate().map(Step::Rate),
            Kind::Record => self.record().map(Step::Record),
            Kind::Music => {
                let seconds = self.fields.required("seconds").and_then(|v| v.number(MUSIC_SECONDS));
                let next = self.target("next");
                Some(Step::Music { seconds: seconds?, next: next? })
            }
            Kind::CallBack => {
                let number = self.fields.optional("number").map(|number| number.template());
                let on_failure = self.target("on_failure")?;
                let number = match number {
                    Some(number) => Some(number?),
                    None => None,
                };
                Some(Step::CallBack { number, on_failure })
            }
            Kind::Fax => self.fax().map(Step::Fax),
            Kind::Reply => {
                let on_yes = self.fields.optional("on_yes").and_then(|step| self.target_of(&step));
                bot::reply(&self.fields, self.target("next"), on_yes)
            }
            Kind::Service => self.service(),
            Kind::Stream => {
                speech::stream(&self.fields, [self.target("next"), self.target("on_error")])
            }
            Kind::Declared(_) | Kind::Ask | Kind::Bot | Kind::Database => {
                let targets = self.target("next").zip(self.target("on_failure"));
                let may_be_unavailable = kind != Kind::Ask;
                let unavailable =
                    may_be_unavailable.then(|| self.fields.optional("on_unavailable")).flatten();
                let unavailable =
                    unavailable.map_or(Some(None), |value| self.target_of(&value).map(Some));
                if kind == Kind::Database {
                    let known = self.known("database", self.fields.notes.around.databases.as_ref());
                    let database = known.and_then(|value| value.text());
                    return query::step(&self.fields, database, targets.zip(unavailable));
                }
                feature::step(&self.fields, kind, targets.zip(unavailable))
            }
        }
    }

    fn target(&self, key: &'static str) -> Option<StepName> {
        self.target_of(&self.fields.required(key)?)
    }

    fn target_of(&self, value: &Value<'a>) -> Option<StepName> {
        let name = value.text()?;
        self.targets.borrow_mut().push((name, value.at()));
        Some(name.into())
    }

    fn prompts(&self, key: &'static str) -> Option<Vec<Say>> {
        match self.fields.optional(key) {
            Some(prompts) => prompts.prompts(self.language),
            None => Some(vec![]),
        }
    }

    fn play(&self) -> Option<Step> {
        let value = self.fields.required("prompts");
        let prompts = value.as_ref().and_then(|prompts| prompts.prompts(self.language));
        if let (Some(value), Some([])) = (value, prompts.as_deref()) {
            value.error(messages::step_without_prompt(&value.what, value.notes.step()));
        }
        let barge_in = self.fields.boolean("barge_in", true);
        let next = self.target("next");
        Some(Step::Play { prompts: prompts?, barge_in: barge_in?, next: next? })
    }

    fn listen(&self) -> Option<Listen> {
        let fields = &self.fields;
        let prompts = self.prompts("prompts");
        let invalid = self.prompts("invalid");
        let no_input = self.prompts("no_input");
        let barge_in = fields.boolean("barge_in", true);
        let first = fields.number("first_digit_ms", KEY_MS, FIRST_DIGIT_MS_DEFAULT);
        let inter = fields.number("between_digits_ms", KEY_MS, BETWEEN_DIGITS_MS_DEFAULT);
        let retries = fields.number("retries", RETRIES, RETRIES_DEFAULT);
        let on_failure = self.target("on_failure");
        Some(Listen {
            prompts: prompts?,
            barge_in: barge_in?,
            first_ms: first?,
            inter_ms: inter?,
            retries: u8::try_from(retries?).ok()?,
            invalid: invalid?,
            no_input: no_input?,
            on_failure: on_failure?,
        })
    }

    fn menu(&self) -> Option<Menu> {
        let listen = self.listen();
        let value = self.fields.required("choices")?;
        let table = value.table()?;
        if table.is_empty() {
            value.error(messages::step_without_choice(&value.what, value.notes.step()));
            return None;
        }
        let read = (table.iter()).map(|(keys, target)| {
            let what = format!("choice `{}` of {}", keys.get_ref(), value.what);
            let target = self.target_of(&Value::new(self.fields.notes, target, what));
            let keys_good = (1..=CHOICE_KEYS_MAX).contains(&keys.get_ref().len())
                && keys.get_ref().chars().all(is_key);
            if !keys_good {
                let message = messages::step_choice_invalid(keys.get_ref());
                self.fields.notes.error(keys.span().start, message);
                return None;
            }
            Some((keys.get_ref().to_string(), target?))
        });
        let choices = read.collect::<Vec<_>>().into_iter().collect::<Option<_>>()?;
        Some(Menu { listen: listen?, choices })
    }

    fn collect(&self) -> Option<Collect> {
        let listen = self.listen();
        let digits = self.digits();
        let variable = self.fields.required("variable").and_then(|value| self.variable(&value));
        let next = self.target("next");
        Some(Collect { listen: listen?, digits: digits?, variable: variable?, next: next? })
    }

    fn digits(&self) -> Option<Digits> {
        let most = u32::from(DIGITS_MAX);
        let max = self.fields.required("digits_max").and_then(|max| max.number(1..=most));
        let min_value = self.fields.optional("digits_min");
        let min = match &min_value {
            Some(min) => min.number(0..=max.unwrap_or(most)),
            None => Some(1),
        };
        let terminator = self.terminator();
        let (max, min) = (u16::try_from(max?).ok()?, u16::try_from(min?).ok()?);
        Some(Digits { min, max, terminator: terminator? })
    }

    fn terminator(&self) -> Option<Option<char>> {
        let Some(value) = self.fields.optional("terminator") else { return Some(Some('#')) };
        let mut keys = value.text()?.chars();
        match (keys.next(), keys.next()) {
            (None, _) => Some(None),
            (Some(key), None) if is_key(key) => Some(Some(key)),
            (Some(_), _) => value.must_be("one key, or \"\" for none"),
        }
    }

    fn rate(&self) -> Option<Rate> {
        let question = self.fields.required("question").and_then(|question| {
            let name = question.text()?;
            // It names a column of reports and exports.
            if !crate::flow::is_variable_name(name) {
                let rule = "small letters, digits and underscores, beginning with a letter";
                question.error(format!("`{name}` is no name of a question: {rule}"));
                return None;
            }
            Some(name.into())
        });
        let value = self.fields.required("value").and_then(|value| value.template());
        let (next, on_failure) = (self.target("next"), self.target("on_failure"));
        let scale = self.scale()?;
        Some(Rate {
            question: question?,
            value: value?,
            next: next?,
            on_failure: on_failure?,
            scale,
        })
    }

    fn scale(&self) -> Option<Option<Scale>> {
        let score = |value: &Value<'_>| u8::try_from(value.number(0..=SCORE_MAX.into())?).ok();
        match (self.fields.optional("worst"), self.fields.optional("best")) {
            (None, None) => Some(None),
            (Some(worst), Some(best)) => {
                let scale = Scale { worst: score(&worst)?, best: score(&best)? };
                if scale.worst == scale.best {
                    return best.must_be("different from `worst`");
                }
                Some(Some(scale))
            }
            (worst, _) => {
                self.fields.missing(if worst.is_some() { "best" } else { "worst" });
                None
            }
        }
    }

    fn record(&self) -> Option<MessageStep> {
        let queue = self.queue();
        let max = self.fields.number("seconds_max", MESSAGE_SECONDS, MESSAGE_SECONDS_DEFAULT);
        let silence =
            self.fields.number("silence_seconds", SILENCE_SECONDS, SILENCE_SECONDS_DEFAULT);
        let terminator = self.terminator();
        let variable = match self.fields.optional("variable") {
            Some(variable) => self.variable(&variable).map(Some),
            None => Some(None),
        };
        let (next, on_failure) = (self.target("next"), self.target("on_failure"));
        Some(MessageStep {
            queue: queue?,
            max_ms: max? * 1_000,
            silence_ms: silence? * 1_000,
            terminator: terminator?,
            variable: variable?,
            next: next?,
            on_failure: on_failure?,
        })
    }

    /// The name of a variable that the step sets.
    fn variable(&self, value: &Value<'a>) -> Option<String> {
        let name = value.text()?;
        self.fields.notes.sets(name, value.at());
        Some(name.to_owned())
    }

    fn set(&self) -> Option<Step> {
        let value = self.fields.required("variables");
        let next = self.target("next");
        let value = value?;
        for name in value.table()?.keys() {
            self.fields.notes.sets(name.get_ref(), name.span().start);
        }
        Some(Step::Set { variables: value.templates()?, next: next? })
    }

    fn branch(&self) -> Option<Step> {
        let otherwise = self.target("otherwise");
        let cases = self.fields.required("cases")?.list()?;
        let cases: Vec<_> = cases.iter().map(|case| self.case(case)).collect();
        let cases = cases.into_iter().collect::<Option<_>>()?;
        Some(Step::Branch { cases, otherwise: otherwise? })
    }

    fn case(&self, case: &Value<'a>) -> Option<Case> {
        let fields = Fields::new(case.notes, case.table()?, case.at(), "a case");
        let next = fields.required("next").and_then(|next| self.target_of(&next));
        let when = match fields.optional("calendar") {
            Some(calendar) => self.calendar(&fields, &calendar),
            None => Self::test(&fields, case),
        };
        fields.finish();
        Some(Case { when: when?, next: next? })
    }

    fn calendar(&self, fields: &Fields<'a>, calendar: &Value<'a>) -> Option<When> {
        let is = fields.required("is");
        let open = is.and_then(|is| is.one_of(&[("open", true), ("closed", false)]));
        let name = calendar.text()?;
        if let Some(known) = &calendar.notes.around.calendars
            && !known.contains(name)
        {
            let near = self.fields.notes.hint(name, known.iter().map(String::as_str));
            calendar.error(messages::flow_calendar_unknown(name, near));
            return None;
        }
        Some(When::Calendar { name: name.to_owned(), open: open? })
    }

    fn test(fields: &Fields<'a>, case: &Value<'a>) -> Option<When> {
        let variable = fields.required("variable").and_then(|variable| {
            let name = variable.text()?;
            case.notes.uses(name, variable.at());
            Some(name.to_owned())
        });
        let equals = fields.optional("equals").map(|v| v.template().map(Test::Equals));
        let matches =
            fields.optional("matches").map(|v| v.text().map(|text| Test::Matches(text.to_owned())));
        let mut tests = vec![equals, matches];
        for (key, comparison) in crate::flow::branch::NUMBERS {
            let bound = fields.optional(key);
            tests.push(bound.map(|v| v.bound().map(|bound| Test::Number(comparison, bound))));
        }
        let mut tests = tests.into_iter().flatten();
        let (Some(test), None) = (tests.next(), tests.next()) else {
            case.error(messages::step_case_incomplete());
            return None;
        };
        Some(When::Variable { name: variable?, test: test? })
    }

    fn queue(&self) -> Option<String> {
        let queue = self.known("queue", self.fields.notes.around.queues.as_ref())?;
        Some(queue.text()?.to_owned())
    }

    /// The name of something that the configuration has.
    fn known(
        &self,
        key: &'static str,
        known: Option<&std::collections::BTreeSet<String>>,
    ) -> Option<Value<'a>> {
        let value = self.fields.required(key)?;
        let name = value.text()?;
        if let Some(known) = known.filter(|known| !known.contains(name)) {
            let near = self.fields.notes.hint(name, known.iter().map(String::as_str));
            value.error(messages::flow_reference_unknown(key, name, near));
            return None;
        }
        Some(value)
    }

    fn fax(&self) -> Option<FaxStep> {
        let channel = self.known("channel", self.fields.notes.around.fax_channels.as_ref());
        let (prompts, detect) = (self.prompts("prompts"), self.fields.boolean("detect", false));
        Some(FaxStep { channel: channel?.text()?.to_owned(), prompts: prompts?, detect: detect? })
    }

    fn service(&self) -> Option<Step> {
        let service = self.known("service", self.fields.notes.around.services.as_ref());
        let (next, on_error) = (self.target("next"), self.target("on_error"));
        let service = service?;
        let Ok(service) = ServiceId::parse(service.text()?) else {
            return service.must_be("the id of a service");
        };
        Some(Step::Service { service, next: next?, on_error: on_error? })
    }

    fn enqueue(&self) -> Option<Step> {
        let queue = self.queue();
        let priority = self.fields.number("priority", PRIORITY, 0);
        let data = match self.fields.optional("data") {
            Some(data) => data.templates(),
            None => Some(Default::default()),
        };
        let priority = u8::try_from(priority?).ok()?;
        Some(Step::Enqueue { queue: queue?, priority, data: data? })
    }
}

impl Value<'_> {
    /// A number to compare with: fixed, or in a variable.
    fn bound(&self) -> Option<Template> {
        let template = if let DeValue::Float(number) = self.raw() {
            Template::fixed(number.as_str())
        } else {
            self.template()?
        };
        match template.as_fixed() {
            Some(text) if crate::flow::render::number(text).is_none() => {
                self.must_be("a number, or a variable in braces")
            }
            Some(_) | None => Some(template),
        }
    }
}
