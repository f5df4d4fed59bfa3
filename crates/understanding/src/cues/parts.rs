//! Cuts a message where another matter may begin, and finds the parts that put a matter aside: "skip the weather", 天气待会再说.
//!
//! Speech has little punctuation, so a joining word or the opening of a request begins a part too. A needless cut does no harm,
//! because the dialogue joins the parts that ask for nothing by themselves.

use std::ops::Range;

use super::progress::is_reference;
use super::{is_how_to, is_question};
use crate::sentence::Sentence;

/// These announce one more matter.
const ADDING: &str = "also|and also|oh and|oh also|then|and then|plus|as well as|after that|afterwards|by the way|btw|one more thing|another thing|\
    while youre at it|while im here|顺便|顺带|另外|然后|还要|还想|还有|再帮|再给|再查|再报|再看|再听|再问|再说下|以及|同时|对了|完了再|接着";
const JOINING: &str = "and|but|&|和|跟|与|但是|不过|而是|并且";
/// The openings of a request.
const WISHING: &str = "i want|i wanna|i need|id like|i would like|i just|i only|i also|id also|can you|could you|can i|could i|tell me|give me|\
    read me|show me|let me|please|我要|我想|我只|我还|我就想|就想|只想|帮我|给我|告诉我|请问|麻烦|查下|查一下|查查|看看|看下|看一下";
const ASKING: &str = "whats|what is|what are|how much|how is|hows|how are|how do|when is|when are|when do|where is|where can";
/// Only after a dismissal, these begin what is wanted instead.
const RESUMING: &str = "just|only|who|what|how|when|where|is it|is there|any|check|read|play|tell|give|i asked|i said|im calling|im asking|\
    直接|只|就|先|改|换|我|是|说说|来点";

const DISMISSING: &str = "skip|forget|forget about|never mind|ignore|drop|scrap|scratch|leave|leave out|hold off on|postpone|spare me|enough|\
    enough about|enough of|enough with|no more|not|no|instead of|rather than|dont want|do not want|dont need|do not need|no need for|no need to|\
    dont care about|do not care about|dont care for|not interested in|didnt ask for|didnt ask about|did not ask for|didnt say|didnt mean|\
    dont bother with|dont worry about|already know|dont|do not|stop|\
    不管|别管|甭管|别|甭|不要|不用|不想|不需要|不必|无需|不是|不听|不查|不看|不办|不关心|跳过|忽略|没问|没让你|没说要|不说|少说";
/// These may describe a fault instead: "no hot water", "not one bus came".
const DESCRIBING: &str = "no|not|no more";
/// After a dismissing word, these show that it dismisses no task: "don't let anybody use it", 别人.
const NO_OBJECTS: &str = "anyone|someone|them|him|her|let|know|have|remember|understand|see|think|get|recognise|recognize|forget|ignore|skip|to be|\
    one|a single|even|working|why|sure|人|的|别人|让|忘|知|再扣|墅";
const BEFORE_DISMISSING: &str = "i|im|id|am|we|were|its|it is|this is|thats|lets|can|you|just|please|really|actually|ok|oh|well|so|now|\
    我|我们|你|那|就|也|先|暂时|今天|现在|其实|并|可|这次|问的|说的|要的|问|哎|嗯|啊";
/// The same, after the matter.
const DISMISSED: &str = "can wait|later|can wait until later|for later|till later|until later|another time|some other time|maybe later|doesnt matter|\
    isnt needed|is not needed|isnt important|is not important|not now|i dont need|i dont care about|\
    不用|不要|不需要|不必|算了|就算了|免了|不急|不着急|不管|别管|不查|不听|不看|不想听|不想看|不想查|我知道了|不办|不弄|不用查|不用报|不用说|不用管|别报|别念|别说|别查|放一放|放放|\
    放一边|跳过|待会再说|待会儿再说|等会再说|等会儿再说|一会再说|一会儿再说|以后再说|回头再说|下次再说|改天再说|晚点再说|无所谓";
const AFTER_DISMISSED: &str = "please|thanks|for now|today|了|啦|吧|啊|哈";
/// Words of a dismissed matter. Chinese has twice as many.
const MATTER_WORDS_MAX: usize = 7;

/// With one of these, a part tells of something.
const TELLING: &str = "i|ive|we|he|she|they|it|is|was|are|were|has|have|had|了|过|已经|刚|刚才|昨天|之前|上次|不对|有问题";
const NEGATIONS: &str = "not|isnt|wasnt|havent|hasnt|didnt|never|没|没有";

/// A clause, or less.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part<'a> {
    /// With the joining word before it and the punctuation after it. All parts together are the message.
    pub whole: &'a str,
    /// Without them.
    pub text: &'a str,
    /// The matter that it dismisses, postpones or denies.
    pub dismisses: Option<&'a str>,
    /// Whether that may as well describe a fault: "no hot water".
    pub may_describe: bool,
    /// The word that it negates: the "lost" of "my card is not lost".
    pub negates: Option<&'a str>,
    /// Whether a joining word stands before it.
    pub is_joined: bool,
    /// Whether it is announced as one more matter: "also", 顺便.
    pub is_added: bool,
    /// Whether it speaks of the part before it or of an earlier request: "it shows 815", 昨天报的读数.
    pub refers_back: bool,
    /// Whether it opens like a request: "I want", 帮我.
    pub is_wish: bool,
    /// Whether it has the form of a question.
    pub is_question: bool,
    /// Whether it asks how, why, whether or at what cost.
    pub is_how_to: bool,
    /// Whether it only tells of something: "I topped up yesterday".
    pub is_statement: bool,
}

/// The parts of a message, in their order.
#[must_use]
pub fn parts(text: &str, is_spoken: bool) -> Vec<Part<'_>> {
    let said = &Sentence::new(text, is_spoken);
    let (mut parts, mut at) = (Vec::new(), 0);
    let byte = |at: usize| match at {
        0 => 0,
        _ if at < said.len() => said.bytes(at..at + 1).start,
        _ => text.len(),
    };
    while at < said.len() {
        let start = after_joining(said, at).min(said.len() - 1);
        let dismissal = dismissal(said, start);
        let matter = dismissal.as_ref().map(|of| of.end);
        let opening = matter.unwrap_or_else(|| said.skip(start, WISHING)).max(start + 1);
        let resumes = |at: usize| {
            matter.is_some_and(|matter| at > matter)
                && (said.is(at, RESUMING) && !said.follows(at, "给|帮")
                    || said.word(at - 1) == "了")
        };
        let is_cut =
            |at: &usize| said.is_break(*at) || *at >= opening && begins(said, *at) || resumes(*at);
        let end = (start + 1..said.len()).find(is_cut).unwrap_or(said.len());
        let words = start..end;
        let (is_wish, is_question) = (said.is(start, WISHING), is_question(said, words.clone()));
        let after = || dismissed_after(said, words.clone()).filter(|_| !is_wish && !is_question);
        let matter = matter.map(|of| of..end).or_else(after);
        let is_short = |of: &Range<usize>| {
            (1..=MATTER_WORDS_MAX << usize::from(said.is_han(of.start))).contains(&of.len())
        };
        let negated =
            words.clone().find_map(|at| said.phrase(at, NEGATIONS)).filter(|at| *at < end);
        parts.push(Part {
            whole: &text[byte(at)..byte(end)],
            text: said.original(words.clone()),
            dismisses: matter.filter(is_short).map(|of| said.original(of)),
            may_describe: dismissal
                .is_some_and(|of| said.phrase(of.start, DESCRIBING) == Some(of.end)),
            negates: negated.map(|at| said.original(at..at + 1)),
            is_joined: start > at,
            is_added: said.has(at..start, ADDING)
                || said.is(start, "i also|id also|我还")
                || said.phrase_before(end, "too|as well").is_some(),
            refers_back: said.is(start, "it|its|they|which|它")
                || words.clone().any(|at| is_reference(said, at)),
            is_wish,
            is_question: is_question || said.is(start, ASKING),
            is_how_to: is_how_to(said, words.clone()),
            is_statement: !is_wish && !is_question && said.has(words, TELLING),
        });
        at = end;
    }
    parts
}

fn after_joining(said: &Sentence<'_>, at: usize) -> usize {
    let step = |at: &usize| {
        let end = said.phrase(*at, ADDING).or_else(|| said.phrase(*at, JOINING))?;
        // The verb of 再查 and the 多少 of 还有多少 belong to the request.
        let end = if said.word(*at) == "再" { at + 1 } else { end };
        (!said.is(*at, "还有多少|还有没有|还有钱|还要多|跟进|和平")).then_some(end)
    };
    std::iter::successors(Some(at), step).take(4).last().unwrap_or(at)
}

/// Whether a part begins within a clause.
fn begins(said: &Sentence<'_>, at: usize) -> bool {
    let is_spaced = said.is_han(at) && said.is_han(at - 1) && said.gap(at) == " ";
    let follows_number = said.is_han(at)
        && said.is_digits(at - 1)
        && said.word(at - 1).len() > 2
        && !said.is(at, "的|这|那|号|元|块|度|吨|室|路|是|了");
    after_joining(said, at) > at && !said.follows(at, "i|id|我")
        || said.is(at, WISHING)
            && !said.is(at, "please")
            && !said.follows(at, "别|不用|不要|先|想|要")
        || said.is(at, ASKING) && !said.follows(at, "know|me|see|ask|check")
        || said.is(at, "instead of|rather than|not the|not my|而不是")
        || said.is(at, "不是") && !said.follows(at, "是|而")
        || is_spaced
        || follows_number
}

/// The dismissing word that opens the part which starts here.
fn dismissal(said: &Sentence<'_>, start: usize) -> Option<Range<usize>> {
    let at = said.skip(start, BEFORE_DISMISSING);
    let at = said
        .phrase(at, "no")
        .map(|of| said.skip(of, BEFORE_DISMISSING))
        .filter(|of| said.is(*of, DISMISSING))
        .unwrap_or(at);
    let at = said.phrase(at, "而不是").map_or(at, |_| at + 1);
    let end = said.phrase(at, DISMISSING).filter(|_| at < said.clause_end(start))?;
    let end = said
        .skip(end, "calling about|asking about|asking for|here for|here to|after|要|想|来|给我");
    (!said.is_break(end) && !said.is(end, NO_OBJECTS)).then_some(at..end)
}

/// "The weather can wait", 天气就不用了.
fn dismissed_after(said: &Sentence<'_>, words: Range<usize>) -> Option<Range<usize>> {
    let bare = said.phrase_before(words.end, AFTER_DISMISSED).unwrap_or(words.end);
    let start = said.phrase_before(words.end, DISMISSED).or(said.phrase_before(bare, DISMISSED))?;
    // 司机不管 tells what somebody does. 先不管 and 不管了 are the customer's decision.
    let end = said.skip_back(start, &["就|先|也|暂时|我|的事"]);
    let is_decision = end < start
        || bare < words.end
        || !said.is(start, "不|别")
        || said.is(start, "不想|不用|不必|不急|不着急");
    is_decision.then_some(words.start..end)
}
