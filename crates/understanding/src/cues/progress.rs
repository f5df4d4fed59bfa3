//! Asking after a request that was made before: "how is repair 1001 going", 上次报修的怎么还没人来.
//!
//! Such a sentence has all the words of a new request, so a classifier cannot tell the two apart.

use super::is_question;
use crate::sentence::Sentence;

/// These need nothing else.
const PROGRESS: &str = "status|progress|any update|any updates|an update on|follow up on|following up|chase up|chasing up|chase my|chasing my|\
    how far along|coming along|where are we with|heard nothing|havent heard|not heard back|the latest on|checking on|check up on|checking up on|anything come of|supposed to fix|\
    supposed to come|supposed to be fixed|\
    进度|进展|到哪一步|办到哪|有结果|处理结果|办理情况|催一下|催催|催下|催办|催单|跟进|修好了吗|修好了没|修好没|处理了吗|处理了没|受理了吗|受理了没|派人了吗|派人了没|处理得|办得怎么样|成功了吗|成功了没|成功没|结果呢";
const NO_PROGRESS: &str = "in progress|施工进度|工程进度";

/// What a request is called once it is made.
const CASES: &str = "repair|complaint|order|work order|ticket|case|claim|dispute|request|booking|appointment|application|job|refund|reference|\
    报修|维修|投诉|举报|申诉|工单|单子|维修单|报修单|投诉单|申请|预约|订单|退款";
const OWN: &str = "my|our|earlier|previous|last|existing|我的|我家的|我们的|我那个|之前的|上次的|上回的|昨天的|前天的|上周的|刚才的";
/// "I booked", 报修过.
const MADE: &str = "reported|filed|complained|submitted|logged|lodged|raised|disputed|applied|sent in|made a complaint|called about|\
    rang about|phoned about|told you about";
/// These may as well be about a taxi, unless the message names a request or a visit.
const BOOKED: &str = "booked|ordered|requested|arranged|预约|约|说好";
const VISITS: &str = "plumber|engineer|technician|electrician|visit|修";
const MAKING: &str = "报修|投诉|举报|申诉|反映|申请|提交|登记|报";
const EARLIER: &str =
    "已经|之前|以前|上次|上回|上周|上个月|上星期|前天|昨天|前几天|前两天|早上|上午|早就|刚才";
const VISITORS: &str = "the plumber|the engineer|the technician|the electrician|the repairman|your plumber|your engineer|your technician|\
    your electrician|维修师傅|维修工|维修人员|你们的师傅|你们师傅";
/// After a reference to the request, these ask what has become of it.
const WAITING: &str = "still|yet|nobody|no one|nothing|no reply|no answer|no response|no news|any news|never came|never showed|hasnt|has not|\
    havent|waiting|waited|check on|ask about|asking about|calling about|know about|wondering|no sign|an eta|\
    还没|还不|没人|没见人|没有人|一直没|到现在|没消息|没动静|没回|没结果|没下文|了没|了吗|怎么样|咋样|问下|问问|问一下|查";
const RECEIVED: &str =
    "did you get|did you receive|have you got|have you received|收到了吗|收到了没|收到没";
/// In a question, these ask whether a request was carried out, even if it was one to cancel something.
const CARRIED_OUT: &str = "gone through|been processed|been done|been approved|been cancelled|been canceled|\
    办好了吗|办好了没|办好没|办完了吗|办完了没|批了吗|批了没|生效了吗|生效了没|取消了吗|取消了没";
const LOOKING: &str = "about|regarding|check|look|find|update|news|查|问|看|关于|了没";
/// These ask for a new one, whatever else is said.
const ANEW: &str = "another|a new|new one|want to complain|like to complain|want to report|like to report|need to report|cancel|withdraw|\
    我要投诉|我想投诉|我要举报|我要报修|我想报修|再报|再投诉|重新|又坏|又漏|取消|撤销|撤回";

/// How a message refers to an earlier request whose progress it asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AskingAfter {
    /// In words alone.
    Words,
    /// In words, and by its number.
    WordsAndNumber,
    /// Only by its number: "about repair 1001".
    Number,
}

/// Whether a message asks after an earlier request.
#[must_use]
pub fn asks_after(text: &str, is_spoken: bool) -> Option<AskingAfter> {
    let said = &Sentence::new(text, is_spoken);
    let has = |list| said.has(0..said.len(), list);
    let is_question = is_question(said, 0..said.len());
    let has_number = (0..said.len()).any(|at| is_case_number(said, at));
    let refers = has_number
        || (0..said.len()).any(|at| is_reference(said, at))
        || (has(CASES) || has(VISITS)) && (0..said.len()).any(|at| is_booked(said, at));
    let asks_how = has("how do|how can|how to|can i|怎么办|如何|能不能|管不管")
        || has("can you|could you|will you|would you") && !has(LOOKING);
    let is_worded = has(PROGRESS) && !has(NO_PROGRESS)
        || has(RECEIVED)
        || refers && (has(WAITING) || is_question && !asks_how);
    let is_carried_out = is_question && has(CARRIED_OUT) || has("did you|have you") && has("yet");
    match (is_worded || is_carried_out, has_number) {
        _ if has(ANEW) && !is_carried_out => None,
        (true, true) => Some(AskingAfter::WordsAndNumber),
        (true, false) => Some(AskingAfter::Words),
        (false, true) if has(LOOKING) || said.len() <= 5 => Some(AskingAfter::Number),
        (false, _) => None,
    }
}

/// Whether one of a task's titles, keywords or examples speaks of progress.
#[must_use]
pub fn names_progress(phrase: &str) -> bool {
    let phrase = phrase.to_lowercase();
    ["progress", "status", "track", "update on", "进度", "进展"]
        .iter()
        .any(|of| phrase.contains(of))
}

/// "Repair no. 1001", 1001号报修, but not "dispute 1001 yuan" or 报修1001室.
fn is_case_number(said: &Sentence<'_>, at: usize) -> bool {
    const UNITS: &str = "yuan|rmb|dollars|pounds|euros|bus|元|块|室|号楼|房|路|弄|栋";
    if !said.is_digits(at) || said.word(at).len() < 3 || said.is(at + 1, UNITS) {
        return false;
    }
    let name = said.skip_back(at, &["number|no|is|号|编号|单号|是"]);
    said.follows(name, CASES) && !said.is_capitalised(at + 1)
        || said.then(said.skip(at + 1, "号|那个|这个|的"), CASES).is_some()
}

/// Whether these words refer to a request that was made: "my repair", "I reported", 报修过.
pub(super) fn is_reference(said: &Sentence<'_>, at: usize) -> bool {
    let is_own = said.phrase(at, CASES).is_some_and(|end| !said.is(end, "is that|is about|是"))
        && said.follows(at, OWN);
    is_own || said.is(at, VISITORS) || is_done(said, at, MAKING) || is_done(said, at, MADE)
}

fn is_booked(said: &Sentence<'_>, at: usize) -> bool {
    said.is(at, "说好") || is_done(said, at, BOOKED)
}

/// Whether the customer has done what one of these verbs says.
fn is_done(said: &Sentence<'_>, at: usize, verbs: &str) -> bool {
    let Some(end) = said.phrase(at, verbs) else { return false };
    if !said.is_han(at) {
        return said.follows(said.skip_back(at, &["have|had|already|just|first"]), "i|ive|we|weve");
    }
    let clause =
        (0..=at).rev().take(7).find(|at| said.is_break(*at)).unwrap_or(at.saturating_sub(6));
    let has_lasted = said.has(end + 1..end + 5, "天了|周了|星期了|月了|小时了");
    said.is(end, "过|的|完") || has_lasted || said.has(clause..at, EARLIER)
}
