//! Requests for a person who is described and not named: "somebody with a brain", 找个能拍板的, "patch me in to the desk".

use std::ops::Range;

use crate::sentence::Sentence;

const FETCHING: &str = "get|give|gimme|find|fetch|bring|put|want|need|like|prefer|rather|sooner|is there|anyone there|deal with|explain|tell|\
    forward|pass|hand|send this|helped by|please|找|叫|喊|来|换|让|请|要|搵|见|有没有|有冇";
const SOMEBODY: &str = "someone|anyone|something|one|a person|whoever";
/// After one of those, these describe a member of staff.
const QUALITIES: &str = "competent|senior|more senior|higher up|higher|above you|in authority|in charge|responsible|qualified|sensible|living|breathing|\
    with a brain|with authority|with some authority|with a clue|with a heartbeat|that breathes|who breathes|who is breathing|who thinks|\
    who can think|who can decide|who can make|who can sort|who can deal|who can handle|who can explain|who can answer|who listens|who will listen|\
    who works|who actually|who gets paid|who is paid|who handles|who deals|handles|deals with|runs this|from your|at your|on your|in your|\
    who isnt a|who is not a|that isnt a";
/// The same, before 的 or 人.
const QUALITIES_ZH: &str = "解决|处理|懂|管事|管这|管用|负责|拍板|做主|作主|当家|喘气|说话|说人话|沟通|说了算|明白|靠谱|上班|值班|当官|带头|领头|活的|真的人|\
    上面的人|上头的人";
/// These are the staff only if they are asked for.
const TITLES: &str = "reception|call centre|call center|contact centre|contact center|management|complaints department|callback|call back|\
    主任|站长|所长|店长|班长|组长|科长|局长|头儿|小姑娘|小伙子|同志";

const PASSING: &str = "put me|patch me|pass me|hand me|switch me|route me|direct me|redirect me|forward me|refer me|bump me|hand this|pass this|\
    kick this|bump this|route this|be handed|be passed|be put|be switched|be referred";
const ONWARDS: &str = "in to|into|on to|onto|on with|over|through|thru|off to|up|along|in touch|in the queue|in line|to";
const PASSING_ZH: &str = "转|转到|转给|转去|接|接通|切到";
const OFFICES_ZH: &str = "总机|前台|后台|办公室|值班室|服务台|话务|调度|你们单位|你们公司|你们部门|相关部门|主管部门|上一级|上级|专人|专席|热线人员";

/// Wherever they stand.
const PHRASES: &str = "a word with|come to the phone|comes to the phone|person picks up|someone picks up|hear a voice|hear a real voice|a real voice|\
    let me through to|living soul|living being|life form|warm body|bypass this|bypass you|bypass the bot|bypass the menu|bypass the automated|get past the automated|get past this|get past you|get past the bot|\
    canned answers|canned replies|canned responses|scripted answers|automated replies|automated answers|automated responses|auto replying|auto replies|\
    给我来个电话|给我来电话|给我打个电话|接个电话|接下电话|接一下电话|同我讲|给我接线|帮我接线|升级处理|往上报|向上反映|退出智能|关闭智能|关掉智能|\
    机器糊弄|机器应付|机器打发|人来回答|你们那有人|你们那边有人|你们有人在|按0怎么|按0没|按了0|把电话转";

/// With one of these, a clause asks for a visit or tells a story.
const OTHER_TOPICS: &str = "fix|repair|come out|come and|come round|visit|look at|was|were|had|would not|wouldnt|did|didnt|told|said|report|complain about|\
    修|装|通下水|上门|开车|司机|要投诉|想投诉|投诉过|举报|已经|昨天|上次|路|账|钱|卡|票|新闻|天气";
const NEGATIONS: &str =
    "dont need|dont want|do not need|do not want|no need|不用|不要|不需要|无需|别转|别找|别叫";

pub(super) fn is_asked_for(said: &Sentence<'_>, clause: Range<usize>) -> bool {
    let has = |list| said.has(clause.clone(), list);
    let asks = |at: usize| {
        said.is(at, PHRASES)
            || said.phrase(at, PASSING).is_some_and(|end| said.then(end, ONWARDS).is_some())
            || is_passed_to_office(said, at)
            || is_title(said, at)
            || said.is(at, "get|put")
                && said.has(at + 2..clause.end.min(at + 5), "on the phone|on the line")
            || has(FETCHING) && is_described(said, at)
            || is_described_in_chinese(said, at, clause.end)
    };
    clause.clone().any(asks) && !has(OTHER_TOPICS) && !has(NEGATIONS)
}

fn is_passed_to_office(said: &Sentence<'_>, at: usize) -> bool {
    let opens = said
        .is_break(said.skip_back(at, &["给我|帮我|请|麻烦|直接|快|赶紧|我要|能不能|可以|那就|你"]));
    let end = said.phrase(at, PASSING_ZH).filter(|_| opens);
    end.is_some_and(|end| {
        said.then(said.skip(end, "一下|下|个"), OFFICES_ZH).is_some()
            || said.phrase_before(said.clause_end(end), "部门|部|科|处").is_some()
    })
}

fn is_title(said: &Sentence<'_>, at: usize) -> bool {
    let Some(end) = said.phrase(at, TITLES) else { return false };
    let start = said.skip_back(at, &["a|the|your|me|你们|那边|的|个|一下"]);
    let is_called = said.follows(start, "want|like|get|give|need|找|叫|喊|请|让|见|转|接");
    let is_whole =
        said.is_break(said.skip(end, "please|now|来|出来|过来|接电话|接一下|跟我说|吧|啊"));
    is_whole && (is_called || said.is_break(start) && said.is(end, "please"))
}

fn is_described(said: &Sentence<'_>, at: usize) -> bool {
    let end =
        said.phrase(at, SOMEBODY).map(|end| said.skip(end, "a bit|a little|more|actually|there"));
    end.and_then(|end| said.then(end, QUALITIES)).is_some_and(|end| !said.word(end).ends_with("ed"))
        && (!said.is(at, "something|one")
            || said.has(at + 1..at + 4, "breathes|breathing|living|heartbeat"))
}

/// 叫个能负责的出来, 找个明白人.
fn is_described_in_chinese(said: &Sentence<'_>, at: usize, end: usize) -> bool {
    let Some(start) = said.phrase(at, FETCHING).filter(|_| said.is_han(at)) else { return false };
    // 要解决的 and 请问谁负责的 ask for nobody.
    if said.is(at, "要|请") && !said.is(start, "个|一个|位|一位|你们|能") {
        return false;
    }
    let start = said.skip(start, "一|个|位|你们|那边|的|真正|真");
    let is_last =
        |at: &usize| {
            said.is(*at, "的|人")
                && said.is_break(said.skip(
                    at + 1,
                    "人|来|出来|过来|跟我|和我|说|讲|处理|在|啊|吧|呀|吗|嘛|呢|行不行",
                ))
        };
    let last = (start + 1..end.min(start + 9)).find(is_last);
    last.is_some_and(|last| said.has(start..last, QUALITIES_ZH))
}
