//! A customer's question, which may refer to the article that was told last.
//!
//! | the question | example, after taxi fares | leads to |
//! |---|---|---|
//! | names no subject | "how much is that?" | the same article |
//! | is clear by itself | "I left my bag on a bus" | its own article |
//! | names what the article mentions | "and at night?" | the same article |
//! | replaces a part of the subject | "and the bus?" | the article that is nearest to both |

use std::collections::BTreeMap;

use rusqlite::Connection;
use tandem_store::search::Search;
use tandem_understanding::synonyms;

use super::{
    Candidate, Meaning, NEAR_ENOUGH, SAME, is_sure, offered, public, ranked, scoring, shortened,
    translated,
};
use crate::search::{Found, has_word, searchable, words_of};
use crate::terms;

/// Price, time, place, requirements and procedure: how each is asked for, and the signs that a text tells it. A phrase comes
/// before those that it contains.
const ASPECTS: [(&str, &str); 5] = [
    (
        "how much|cost|price|fee|free|expensive|charge|pay|多少钱|手续费|收费|费用|免费|价格|要钱|花钱|收钱|贵",
        "yuan|£|$|€|¥|free|cost|dollar|pound|euro|元|镑|免费|收费",
    ),
    (
        "how long|how soon|how fast|how quickly|how many days|when|多久|多长时间|多少天|几天|什么时候|啥时候",
        "minute|hour|day|week|month|year|at once|分钟|小时|天|日|周|月|年|立即",
    ),
    (
        "where|online|哪里|哪儿|在哪|去哪|什么地方|网上|线上",
        "online|website|program|office|point|centre|center|counter|网|线上|程序|中心|窗口|厅|地址",
    ),
    (
        "documents|papers|bring|provide|required|do i need|do you need|材料|资料|证件|手续|提供|准备|带|要什么",
        "bring|take|give|need|document|licen|带|证|提供|材料",
    ),
    ("how do|how can|怎么办理|怎么操作|怎么办|怎么弄|怎么做", "1.|ask|apply|give|take|请|办|提供"),
];

/// Words that ask for a rough figure, and so name no subject.
const HEDGES: &str = "usually|normally|roughly|exactly|大概|大约|一般|具体|办理|到账|些";

/// Beginnings that continue the last question.
const CONTINUATIONS: &str = "and |what about |how about |what if |那|如果|要是";
const PRONOUNS: [&str; 7] = ["it", "that", "them", "one", "这个", "那个", "这样"];

/// The last article wins against another if it has this share of its score.
const TOPIC_SHARE: f32 = 0.8;

/// Up to three articles for a customer, the best first. `topic` is the article that was told last. All are in `language`, unless
/// the bot has no article in it.
///
/// # Errors
/// The records or the index cannot be read.
pub fn follow_up(
    from: &Connection,
    search: &Search,
    asked: (&str, &str),
    topic: Option<i64>,
    now_ms: i64,
) -> anyhow::Result<Vec<Candidate>> {
    let scored = scored_follow_up((from, search), asked, None, topic, now_ms)?;
    Ok(scored.into_iter().map(|of| of.0).collect())
}

/// The same with their scores, and perhaps by the question's embedding too.
///
/// # Errors
/// The records or the index cannot be read.
pub fn scored_follow_up(
    (from, search): (&Connection, &Search),
    (question, language): (&str, &str),
    meaning: Option<Meaning<'_>>,
    topic: Option<i64>,
    now_ms: i64,
) -> anyhow::Result<Vec<(Candidate, f32)>> {
    let (question, shelves) = (shortened(question), public(from, search, now_ms)?);
    let rank = |text: &str, meaning| {
        translated(
            &shelves,
            ranked(&shelves, (text, meaning), language, NEAR_ENOUGH)?,
            language,
            now_ms,
        )
    };
    let mut found = rank(&question, meaning)?;
    let is_clear = is_sure(&found, &question, meaning.is_some());
    let topic = shelves.rows(&BTreeMap::from_iter(topic.map(|number| (number, 0.0))))?;
    let Some(mut topic) = translated(&shelves, topic, language, now_ms)?.pop() else {
        return Ok(offered(&found, is_clear));
    };
    let (asked, body) = (searchable(&question), scoring::body(&shelves, &topic)?);
    let subject = subject(&asked);
    let is_told = ASPECTS.iter().find(|of| has_any(&asked, of.0)).map(|of| has_any(&body, of.1));
    let continues = CONTINUATIONS.split('|').any(|start| asked.trim_start().starts_with(start))
        || asked.contains('呢');
    let refers = continues || words_of(&asked).iter().any(|word| PRONOUNS.contains(&word.as_str()));
    let best = found.first().map_or(0.0, |of| of.score);
    let number = topic.number;
    let is_topic = |of: &Found| of.number == number;

    let stays = if subject.is_empty() {
        is_told.is_some() && (refers || best < SAME)
    } else {
        let is_close = found.iter().any(|of| is_topic(of) && of.score >= TOPIC_SHARE * best);
        let text = format!("{} {body}", searchable(&topic.phrasings));
        !is_clear && (refers || is_close) && mentions(&text, &subject)
    };
    if stays {
        found.retain(|of| !is_topic(of));
        topic.score = best;
        found.insert(0, topic);
        return Ok(offered(&found, is_told.unwrap_or(true)));
    }
    if continues && !is_clear && !found.is_empty() {
        let both = format!("{question} {}", topic.title);
        let mut related = rank(&both, None)?;
        related.retain(|of| !is_topic(of) && mentions(&searchable(&of.phrasings), &subject));
        if !related.is_empty() {
            return Ok(offered(&related, is_sure(&related, &both, false)));
        }
    }
    Ok(offered(&found, is_clear))
}

fn has_any(text: &str, phrases: &str) -> bool {
    phrases.split('|').any(|phrase| has_word(text, phrase))
}

/// The English stems and Chinese characters that say what a question is about.
fn subject(question: &str) -> Vec<String> {
    let lists = ASPECTS.iter().map(|of| of.0).chain([HEDGES, CONTINUATIONS]);
    let mut rest = format!(" {} ", question.replace(|c: char| !c.is_alphanumeric(), " "));
    for phrase in lists.flat_map(|list| list.split('|')) {
        let border = if phrase.is_ascii() { " " } else { "" };
        rest = rest.replace(&format!("{border}{}{border}", phrase.trim()), " ");
    }
    let is_single = |term: &str| terms::is_spaced(term) || term.chars().count() == 1;
    terms::of(&rest).into_iter().filter(|of| is_single(of) && !terms::is_general(of)).collect()
}

/// Whether a text has more than two thirds of a subject.
fn mentions(text: &str, subject: &[String]) -> bool {
    let has = |term: &&String| scoring::contains(text, synonyms::group(term).unwrap_or(term));
    subject.iter().filter(has).count() * 3 > subject.len() * 2
}
