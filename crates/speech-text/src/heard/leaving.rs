//! The two ways out of a dialogue: asking for a person, and saying goodbye.
//!
//! A needless transfer does little harm, so a request counts anywhere in a sentence. A wrong goodbye ends the call, so it counts
//! only if the caller says nothing else.

use std::ops::Range;

use super::phrases::is_question;
use super::{FILLERS, Language, Word, words};

/// What else a noun needs to be a request.
#[derive(Clone, Copy)]
enum Needs {
    Nothing,
    /// A verb of contact or of wishing, or a clause of its own.
    Wish,
    /// A verb of contact: "I need someone to fix the road" is no request.
    Contact,
}

const REQUESTS: [(Needs, &str); 3] = [
    (
        Needs::Nothing,
        "real person|live person|live agent|human being|转人工|转接人工|人工服务|人工客服|找真人|联系客服|联系人工|\
         ambulance|is an emergency|its an emergency|have an emergency|call the police|call 911|call 112|call 999|\
         had an accident|been an accident|on fire|heart attack|救命|救护车|出车祸|着火了|起火了|有人受伤|我要报警|帮我报警|\
         打110|打119|打120|叫120",
    ),
    (
        Needs::Wish,
        "person|human|agent|operator|representative|advisor|adviser|customer service|manager|supervisor|emergency|\
         人工|客服|真人|活人|坐席|接线员|话务员|工作人员|经理",
    ),
    (Needs::Contact, "someone|somebody|anyone|anybody|staff|人"),
];

const CONTACT: &str = "talk talking speak speaking connect connected transfer transferred put reach 转 接 找 叫 换 跟";
const WISH: &str = "want wanna need like get give 要 想 让 来";
/// Other words between a negation, a verb and its noun.
const LINKS: &str = "a an the your to with for me through be real live actual just please 我 你 们 给 帮 个 一 下 到 用 需 必 请 快";
/// Words that may follow the noun. Any other makes it part of a longer one: "operator licence", 人工智能.
const AFTER: &str = "about regarding who because instead in on at and not now right immediately here 跟 聊 来 处 解 问 快 吗 行 好 可 人";

/// The phrases that end a dialogue with the bot.
const FAREWELLS: &str =
    "no thanks|no thank you|that's all|nothing else|goodbye|没有了|不用了|没问题了|再见";
/// All that a clear goodbye may consist of.
const COURTESIES: &str = "no|nope|thanks|thank you|that's all|that's it|nothing else|goodbye|bye|ok|okay|alright|great|good|fine|\
                          perfect|well|and|then|very much|so much|a lot|for now|for today|for your help|i think|i need|i needed|\
                          i'm good|have a nice day|没有|没问题|没事|不用|再见|拜拜|谢谢|谢谢你|谢谢您|感谢|非常|好|好的|行|那|\
                          就这样|暂时|知道|我知道|明白|我明白|辛苦|了|啦|吧";

/// The words by which the caller asks for a person, or for help in an emergency.
pub(super) fn request_for_person(said: &[Word]) -> Option<Range<usize>> {
    REQUESTS.iter().find_map(|(needs, nouns)| {
        places(said, nouns).into_iter().find(|noun| is_request(said, noun, *needs))
    })
}

fn is_request(said: &[Word], noun: &Range<usize>, needs: Needs) -> bool {
    let in_clause = |word: &&Word| word.clause == said[noun.start].clause;
    let leads = |word: &&Word| [CONTACT, WISH, LINKS].iter().any(|list| word.is_in(list));
    let lead = said[..noun.start].iter().rev().take_while(in_clause).take_while(leads).count();
    let start = noun.start - lead;
    let before = start.checked_sub(1).filter(|at| in_clause(&&said[*at]));
    if before.is_some_and(|at| declines(said, at)) {
        return false;
    }
    let has = |verbs| said[start..noun.start].iter().any(|word| word.is_in(verbs));
    let after = || said[noun.end..].iter().take_while(in_clause);
    let is_whole = after().next().is_none_or(|word| word.is_carrier() || word.is_in(AFTER));
    let is_alone = before.is_none() && after().all(Word::is_carrier);
    match needs {
        Needs::Nothing => true,
        Needs::Wish => has(CONTACT) || has(WISH) && is_whole || is_alone,
        Needs::Contact => has(CONTACT) && is_whole,
    }
}

/// Whether this word negates what follows. 怎么还不转人工 and "no get me a person" insist on it.
fn declines(said: &[Word], at: usize) -> bool {
    let (word, next) = (&said[at], &said[at + 1]);
    let insists = said[at.saturating_sub(3)..at].iter().any(|word| word.is_in("why 么 咋 啥 再"));
    let negates = word.is_in("not dont never without 不 别 甭 无") && !next.is_in("我 请 快")
        || word.is_in("no") && next.is_in("need ambulance");
    negates && !insists && !is_question(said, at)
}

pub(super) fn is_farewell(phrase: &str) -> bool {
    FAREWELLS.split('|').any(|farewell| farewell.eq_ignore_ascii_case(phrase))
}

/// 好的，没有了 is a clear goodbye. 我的卡没有了 and "that's all?" are not.
pub(super) fn is_clear_goodbye(text: &str) -> bool {
    let said = words(text, Language::English);
    let known = places(&said, COURTESIES);
    let is_known = |at: usize| said[at].is_in(FILLERS) || known.iter().any(|of| of.contains(&at));
    !text.contains(['?', '？']) && !known.is_empty() && (0..said.len()).all(is_known)
}

/// Where any of these phrases is said. From three syllables on, the sound is enough.
fn places(said: &[Word], phrases: &str) -> Vec<Range<usize>> {
    let mut found = Vec::new();
    for own in phrases.split('|').map(|phrase| words(phrase, Language::English)) {
        let is_same =
            |(a, b): (&Word, &Word)| a.text == b.text || own.len() > 2 && a.sound == b.sound;
        for (at, heard) in said.windows(own.len()).enumerate() {
            if heard.iter().zip(&own).all(is_same) {
                found.push(at..at + own.len());
            }
        }
    }
    found
}
