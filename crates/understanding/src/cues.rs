//! The words that steer a conversation: "yes", "say that again", "never mind", 转人工.
//!
//! A message is cut into known phrases. Those at its start and end are cues, and what lies between them is the request. Most phrases
//! count only in a clause that says nothing else, so "cancel my card" and 对账单 hold no cue.
//!
//! The first 2,000 characters are read, in linear time.

mod described;
mod loose_request;
mod parts;
mod person;
mod phrases;
mod progress;
#[cfg(test)]
mod tests;

use std::ops::Range;

pub use self::parts::{Part, parts};
use self::phrases::{
    CANCEL, CORRECTION, CORRECTS, DECLINES, FORGOT, FURTHER, GOODBYE, GREETING, HEDGES, HOMOPHONES,
    HOW_TO, LEADS, MISTYPED, MORE, Meaning, NO, NO_PERSON, NOD, NOT, OATH, OPENERS, PADDING,
    PERSON, PHRASES, PRAISE, PUZZLED, REPEAT, RESERVATIONS, RESTART, THANKS, TRAILS, UNKNOWN, WAIT,
    YES,
};
pub use self::progress::{AskingAfter, asks_after, names_progress};
use crate::numerals;
use crate::sentence::Sentence;

/// Everything that a message can mean. 不用了 sets `no`, `cancel` and `goodbye`, and the dialogue picks by context.
#[derive(Clone, Debug, Default)]
pub struct Cues {
    /// Asks for a person.
    pub person: bool,
    /// Speaks of staff or of the bot, without declining a person. If nothing else is understood, it is likely a request for one.
    pub hints_at_person: bool,
    /// The same, with a clearer word than "someone".
    pub names_staff: bool,
    /// Agrees, without doubt or hesitation. It is a confirmation only if `rest` is empty.
    pub yes: bool,
    /// Only acknowledges, or puts a decision off: "I see", 好吧我再想想. Such a yes confirms nothing.
    pub hedges: bool,
    /// Disagrees. Never set together with `yes`.
    pub no: bool,
    /// Asks to hear the last line again.
    pub repeat: bool,
    /// Gives up the current task.
    pub cancel: bool,
    /// Asks for time.
    pub wait: bool,
    /// Greets, or otherwise waits for a prompt.
    pub greeting: bool,
    /// Thanks.
    pub thanks: bool,
    /// Leaves. Set only if `rest` is empty.
    pub goodbye: bool,
    /// Asks for the beginning or the menu.
    pub restart: bool,
    /// Asks for more, the next or another.
    pub more: bool,
    /// Does not know the answer, or skips the question.
    pub unknown: bool,
    /// Changes something said before.
    pub correction: bool,
    /// Has the form of a question.
    pub question: bool,
    /// Asks how, why, whether or at what cost, and not for an action.
    pub how_to: bool,
    /// Does not want what `rest` names: 不用挂失.
    pub declines: bool,
    /// The original text without the cues and fillers at its start and end.
    pub rest: String,
}

/// A known phrase or an unknown word.
struct Piece {
    words: Range<usize>,
    meaning: Meaning,
}

impl Piece {
    fn is(&self, meaning: Meaning) -> bool {
        self.meaning & meaning != 0
    }
}

impl Cues {
    /// Reads a message. In speech, Chinese homophones count too.
    #[must_use]
    pub fn of(text: &str, is_spoken: bool) -> Self {
        let mut said = Sentence::new(text, is_spoken);
        said.respell(if is_spoken { HOMOPHONES } else { MISTYPED });
        let requests = person::requests(&said);
        let pieces = pieces(&said, &requests);
        let only_swears = pieces.iter().any(|of| of.is(OATH))
            && !pieces.iter().any(|of| of.is(!(OATH | PADDING | LEADS | TRAILS)));
        let kept = request_in(&said, &pieces);
        let kept = if only_swears && kept.is_empty() { 0..pieces.len() } else { kept };
        let cues = pieces[..kept.start].iter().chain(&pieces[kept.end..]);
        let meaning = cues.fold(0, |all, piece| all | piece.meaning);
        let has = |wanted: Meaning| meaning & wanted != 0;
        let position = |piece: usize| pieces.get(piece).map_or(said.len(), |of| of.words.start);
        let words = position(kept.start)..position(kept.end);
        let rest = rest_of(text, &said, words.clone());
        let is_alone = rest.is_empty();
        let person = requests.iter().any(|of| of.is_wanted)
            || requests.is_empty() && loose_request::is_made(&said);
        let stays = has(NO_PERSON) && is_alone && !person;
        let question = is_question(&said, 0..said.len());
        let nods = has(NOD) && is_alone && !question && is_nod(&said);
        let hesitates = person
            || !is_alone && said.is(words.start, RESERVATIONS)
            || has(NO | CANCEL | WAIT | REPEAT | RESTART | UNKNOWN | CORRECTION | NO_PERSON);
        Self {
            person,
            hints_at_person: requests.is_empty() && person::is_hinted_at(&said),
            names_staff: requests.is_empty() && person::names_staff(&said),
            yes: (has(YES) || nods) && !hesitates,
            hedges: said.has(0..said.len(), HEDGES) || is_sarcastic(&said, has(OATH)),
            no: has(NO) && !stays,
            repeat: has(REPEAT),
            cancel: has(CANCEL),
            wait: has(WAIT),
            greeting: has(GREETING) || stays || said.len() == 0 && !text.trim().is_empty(),
            thanks: has(THANKS),
            goodbye: has(GOODBYE) && is_alone && !person && !has(WAIT | REPEAT | RESTART | MORE),
            restart: has(RESTART),
            more: has(MORE) || asks_for_more(&said, words.clone()),
            unknown: has(UNKNOWN)
                || !question && words.len() <= 10 && said.has(words.clone(), FORGOT),
            correction: has(CORRECTION) || corrects(&said, words.clone()),
            question,
            how_to: is_how_to(&said, words.clone()),
            declines: declines(&said, words),
            rest,
        }
    }
}

fn pieces(said: &Sentence<'_>, requests: &[person::Request]) -> Vec<Piece> {
    let is_puzzled = said.phrase(said.skip(0, "sorry|wait|啊"), PUZZLED) == Some(said.len())
        || said.phrase(0, "sorry|im sorry|eh|啊|嗯") == Some(said.len())
            && said.gap(said.len()).contains('?');
    if is_puzzled {
        return vec![Piece { words: 0..said.len(), meaning: REPEAT }];
    }
    let (mut pieces, mut at, mut requests) = (Vec::<Piece>::new(), 0, requests.iter().peekable());
    while at < said.len() {
        let known =
            PHRASES.iter().filter_map(|(meaning, list)| Some((*meaning, said.phrase(at, list)?)));
        let (mut meaning, mut end) = known.max_by_key(|of| of.1).unwrap_or((0, at + 1));
        // 唔 hesitates, but the Cantonese 唔得 refuses.
        if said.word(at) == "唔" && !said.is_break(at + 1) && !said.is(at + 1, "该|唔") {
            meaning = NO | NOT;
        }
        while let Some(request) = requests.next_if(|of| of.words.start <= at) {
            meaning = LEADS | TRAILS | if request.is_wanted { PERSON } else { NO_PERSON };
            end = end.max(
                said.then(request.words.end, "说|说话|聊|沟通|通话").unwrap_or(request.words.end),
            );
        }
        // "Don't submit it" is a no, and "don't cancel" is no cue.
        let in_clause = pieces.iter().rev().take(4).take_while(|of| !said.is_break(of.words.end));
        if in_clause.into_iter().find(|of| !of.is(PADDING)).is_some_and(|of| of.is(NOT))
            && meaning & (NO | LEADS) == 0
        {
            if meaning & (YES | MORE) != 0 {
                meaning = NO;
            } else if meaning & (CANCEL | RESTART | REPEAT | WAIT | GOODBYE | UNKNOWN | GREETING)
                != 0
            {
                meaning = 0;
            }
        }
        pieces.push(Piece { words: at..end, meaning });
        at = end;
    }
    pieces
}

/// The pieces that remain without the cues at the start and the end.
fn request_in(said: &Sentence<'_>, pieces: &[Piece]) -> Range<usize> {
    let clauses: Vec<_> = pieces.chunk_by(|_, next| !said.is_break(next.words.start)).collect();
    let is_request = |clause: &&[Piece]| !is_only_cues(said, clause);
    let Some((first, last)) =
        clauses.iter().position(is_request).zip(clauses.iter().rposition(is_request))
    else {
        return 0..0;
    };
    let count = |clauses: &[&[Piece]]| clauses.iter().map(|of| of.len()).sum::<usize>();
    let start = count(&clauses[..first]) + leading_cues(said, clauses[first]);
    let trailing = clauses[last].iter().rev().take_while(|of| of.is(TRAILS)).count();
    start..(count(&clauses[..=last]) - trailing).max(start)
}

fn is_only_cues(said: &Sentence<'_>, clause: &[Piece]) -> bool {
    let words = clause[0].words.start..clause[clause.len() - 1].words.end;
    let has = |meaning| clause.iter().any(|of| of.is(meaning));
    let is_doubted = has(YES | NO | GOODBYE)
        && !has(PERSON | REPEAT | MORE | WAIT | RESTART)
        && is_question(said, words.clone());
    // 我是 and "I want the correct" are unfinished.
    let is_unfinished = said
        .phrase_before(words.end, "我是|就是|这是|那是|那个是|the right|the correct|and")
        .is_some();
    let says_something = has(!(PADDING | NOD)) || has(NOD) && clause.len() <= 2;
    clause.iter().all(|of| of.meaning != 0) && says_something && !is_doubted && !is_unfinished
}

/// How many pieces at the start of this clause are cues, although the clause goes on.
fn leading_cues(said: &Sentence<'_>, clause: &[Piece]) -> usize {
    if clause.iter().all(|of| of.meaning != 0) {
        return 0;
    }
    let mut count = 0;
    for (n, piece) in clause.iter().enumerate().take_while(|of| of.1.meaning != 0) {
        let Range { start, end } = piece.words;
        if piece.meaning & (PADDING | OATH) == PADDING && !said.is(start, "那|还是|我|吧|了|呀|啦")
            || said.is(end, "吗|么")
        {
            break;
        }
        let is_answer = said.phrase(start, "no|sure|wait|对|不|不是|好|行") == Some(end);
        let opens = said.is(end, OPENERS) || said.is(start, "no|wait") && said.is_digits(end);
        let confirms = said.is(start, "确认|确定")
            && said.len() - end == 2
            && said.is(end, "挂失|办理|投诉|报修");
        let is_spaced = said.is_han(start)
            && said.is_han(end)
            && said.gap(end) == " "
            && said.gap(end + 1).is_empty();
        let is_particle =
            n > 0 && count == n && said.is(start, "吧|了|呀|啦") && !said.is(start, "了解");
        let is_zero = said.word(start) == "oh" && numerals::digit(said, end).is_some();
        if piece.is(LEADS) && !is_zero
            || is_answer && opens
            || is_spaced && !piece.is(PADDING | NOT)
            || is_particle
            || confirms
        {
            count = n + 1;
        }
    }
    count
}

/// The original of these words. It keeps its closing punctuation, and the part of a long message that was not read.
fn rest_of(text: &str, said: &Sentence<'_>, words: Range<usize>) -> String {
    let bytes = said.bytes(words.clone());
    if words.is_empty() {
        return text[said.text.len()..].trim().to_owned();
    }
    let start = if words.start == 0 {
        0
    } else {
        bytes.start - usize::from(text[..bytes.start].ends_with('+'))
    };
    let is_open = words.end == said.len() || said.text.len() < text.len();
    text[start..if is_open { text.len() } else { bytes.end }].trim().to_owned()
}

/// "Yeah right", "fucking great".
fn is_sarcastic(said: &Sentence<'_>, swears: bool) -> bool {
    swears && said.has(0..said.len(), PRAISE)
        || said.phrase(0, "yes right") == Some(said.len()) && said.original(0..1).len() > 3
}

/// 嗯嗯 agrees. 嗯…… and 嗯那个 hesitate.
fn is_nod(said: &Sentence<'_>) -> bool {
    let end = said.skip(
        0,
        "uh huh|mhm|mm hmm|i do|please|thanks|嗯|恩|要|需要|有|的|啊|谢谢|快点|尽快|赶紧|吧",
    );
    end == said.len() && !said.text.contains('…') && !said.text.contains("..")
}

fn is_question(said: &Sentence<'_>, mut words: Range<usize>) -> bool {
    const ANYWHERE: &str = "吗|什么|怎么|怎样|如何|为啥|为何|咋|啥|哪|谁|多少|多久|多长|几点|几天|几号|是否|能否|有没有|对吧|是吧|你确定|you sure";
    const PRONOUNS: &str = "what|whats|when|whens|where|wheres|who|whos|why|how|hows|which";
    const VERBS: &str =
        "is|isnt|are|arent|was|were|am|does|did|can|could|may|will|would|should|shall|has";
    const SUBJECTS: &str = "i|you|we|they|it|that|this|there|my|the|your|everything|all";
    words.any(|at| {
        let asks = said.is(at, PRONOUNS) && !said.is(at, "why not")
            || said.is(at, VERBS) && said.is(at + 1, SUBJECTS)
            || said.is(at, "do i|do you|do we|do they|have i|have you");
        let is_either_or = said.word(at + 1) == "不" && said.word(at) == said.word(at + 2) && !said.is_break(at + 1)
            && said.word(at) != "不" && !said.follows(at, "不");
        let has_particle = said.is_break(at + 1) && said.is(at, "呢|么") && !said.follows(at, "好的|是的|对的|没有|那|什|嗯");
        said.gap(at + 1).contains('?')
            || said.is(at, ANYWHERE) && !said.follows(at, "没|没有")
            || asks && said.is_break(said.skip_back(at, &["and|but|so|ok|yes|no|hi|hello|well|um|uh|oh|wait|sorry|thanks|please|by the way|actually"]))
            || is_either_or
            || has_particle
    })
}

fn is_how_to(said: &Sentence<'_>, mut words: Range<usize>) -> bool {
    words.any(|at| {
        said.is(at, HOW_TO) && !said.is(at, "怎么样|咋样|怎么回事") && !asks_for_state(said, at)
    })
}

/// 天气如何 asks how something is, and not how to do it.
fn asks_for_state(said: &Sentence<'_>, at: usize) -> bool {
    said.phrase(at, "如何|怎样").is_some_and(|end| said.is_break(said.skip(end, "了|啊|呢|呀")))
}

fn asks_for_more(said: &Sentence<'_>, words: Range<usize>) -> bool {
    let start =
        said.skip(words.start, "i|id|want|like|give|tell|read|me|is there|try|我|想|要|给|听");
    words.contains(&start) && said.is(start, FURTHER) && !said.is(start, "more than")
}

fn corrects(said: &Sentence<'_>, words: Range<usize>) -> bool {
    words.clone().any(|at| {
        let contrasts = said.word(at) == "not"
            && (said.is_break(at) || at == words.start || said.is_digits(at + 1));
        contrasts
            || said.is(at, "不是") && !said.follows(at, "是")
            || said.is(at, CORRECTS) && !said.follows(at, "对")
    })
}

/// Only a refusal that opens the request counts: "block my card, I don't want anyone to use it" declines nothing.
fn declines(said: &Sentence<'_>, words: Range<usize>) -> bool {
    let at = said.skip(
        words.start,
        "i|im|id|am|we|really|just|theres|but|我|我们|那|就|也|还是|现在|暂时|其实|并|你",
    );
    let forbids = at == words.start
        && said.is(at, "dont|do not")
        && !said.has(at..at + 3, "know|have|remember|understand|see|think")
        || said.is(at, "别") && !said.is(at, "别人|别的|别墅");
    let gives_up = said.is(at, "不")
        && said.word(at + 3) == "了"
        && said.is_break(at + 4)
        && !said.is(at + 1, "能|记|知|见|好|太|出|制|是|来|通");
    words.contains(&at) && (said.is(at, DECLINES) || forbids || gives_up)
}

/// Whether the text has this phrase as whole words, and does not negate it. In speech, its sound is enough.
#[must_use]
pub fn mentions(text: &str, phrase: &str, is_spoken: bool) -> bool {
    let said = Sentence::new(text, is_spoken);
    let is_denied = |at| {
        said.is_negated(at)
            || said.follows(at, "is no|theres no|没有") && !said.follows(at, "有没有")
    };
    said.find(phrase).iter().any(|words| !is_denied(words.start))
}

/// The option from 1 to 99 that the whole message picks: "2", "the second one", 第二个.
#[must_use]
pub fn ordinal(text: &str) -> Option<usize> {
    const BEFORE: &str = "the|number|option|choice|i|id|ill|want|like|take|choose|pick|mean|its|yes|ok|um|uh|please|我|要|选|选择|选项|就|是|那|嗯|第";
    let said = Sentence::new(text, false);
    let start = said.skip(0, BEFORE);
    let ordinal = numerals::ordinal(&said, start)
        .map(|(value, end)| (value, said.then(end, "one").unwrap_or(end)));
    let (value, end) = ordinal.or_else(|| numerals::cardinal(&said, start))?;
    let is_whole = said.skip(end, "option|choice|please|thanks|个|项|条|种|号|吧|啊|谢谢")
        == said.len()
        && !said.gap(start).ends_with('-');
    usize::try_from(value).ok().filter(|value| is_whole && (1..100).contains(value))
}

/// "zh" or "en". None if people write this text in either language: "ok", "4701", "ETC", a name.
#[must_use]
pub fn language_of(text: &str) -> Option<&'static str> {
    const ENGLISH: &str = "i|im|my|me|you|your|the|is|are|was|it|its|do|does|can|what|whats|how|when|where|why|to|of|in|on|for|and|not|dont|\
        please|hello|thanks|want|need|help|check|lost|card|balance|bill|weather|news|stocks|complaint|repair|human|agent|person|operator|english|good";
    let said = Sentence::new(text, false);
    let count = |test: &dyn Fn(usize) -> bool| (0..said.len()).filter(|at| test(*at)).count();
    let (chinese, common) = (count(&|at| said.is_han(at)), count(&|at| said.is(at, ENGLISH)));
    let plain = count(&|at| {
        said.gap(at) == " "
            && said.word(at).len() > 3
            && said.original(at..at + 1).bytes().all(|of| of.is_ascii_lowercase())
    });
    // An English sentence may hold a Chinese name.
    if chinese > 0 && (common < 2 || chinese > 2 * (said.len() - chinese)) {
        return Some("zh");
    }
    (common > 0 || plain > 0).then_some("en")
}
