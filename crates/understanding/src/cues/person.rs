//! Requests for a person. A needless transfer does little harm, so they count anywhere in a message.

use std::ops::Range;

use crate::sentence::Sentence;

/// What else a noun needs to be a request.
#[derive(Clone, Copy)]
enum Needs {
    Nothing,
    /// A verb, or no word after it that makes it part of a longer noun.
    End,
    /// A verb, or a clause of its own.
    Clause,
    /// A verb, or a message of its own. These are also forms of address: 客服，发票怎么开.
    Message,
    /// A verb of contact: "I need someone to fix the road" is no request.
    Contact,
    /// A negation or an insult. These name the bot.
    Rejection,
}

const NOUNS: [(Needs, &str); 6] = [
    (
        Needs::Nothing,
        "human|human being|real person|live person|actual person|living person|real people|actual people|live agent|real agent|\
        live chat|live support|live help|someone real|someone alive|flesh and blood|with a pulse|put me through|patch me through|\
        transfer me|transfer my call|transfer the call|transfer this call|be transferred to someone|hand me over|escalate|whoever is in charge|\
        someone in charge|person in charge|zhuan ren gong|zhuanrengong|rengong|\
        转人工|转人工客服|转人工服务|人工服务|人工客服|人工坐席|人工台|真人|活人|来个人|换个人|能说话的人|管事的|能做主的|说了算的|能解决问题的人|听得懂的人|懂人话的",
    ),
    (Needs::End, "人工|connect me|帮我转接|给我转接|请转接"),
    (
        Needs::Clause,
        "person|agent|operator|representative|advisor|manager|supervisor|坐席|座席|接线员|话务员",
    ),
    (
        Needs::Message,
        "customer service|customer services|customer support|customer care|support|support team|help desk|helpdesk|staff|\
        member of staff|staff member|employee|employees|colleague|colleagues|boss|superior|specialist|consultant|associate|receptionist|dispatcher|\
        switchboard|customer relations|duty officer|team leader|staffer|reps|\
        客服|客服人员|工作人员|服务人员|值班人员|值班员|服务员|业务员|专员|经理|主管|领导|负责人|老板|上级|总机|rg客服",
    ),
    (
        Needs::Contact,
        "someone|anyone|someone else|anyone else|people|team|department|front desk|man|woman|人|别人|其他人|员工|同事",
    ),
    (
        Needs::Rejection,
        "bot|bots|chatbot|robot|robots|a machine|this machine|machines|a computer|software|ai|a recording|automated|\
        机器人|机器|智能客服|智能助手|自动回复|语音助手",
    ),
];

const CONTACT: &str = "talk|talking|speak|speaking|chat|chatting|connect|connected|transfer|transferred|put|reach|contact|get me|get through|\
    hold of|in touch|a word|pass me|switch|forward|call|fetch|deal with|\
    help from|callback from|call from|call back from|hear from|answer from|complain to|explain to|explain it to|explain this to|handled by|send me to|take me to|\
    转|转接|接|接通|接入|找|联系|连线|呼叫|搵|叫|喊|换|切换|跟|和|见";
const WISH: &str = "want|wanna|need|like|prefer|rather|demand|request|get|give|gimme|find|bring|is there|are there|where is|wheres|\
    can i have|could i have|ask|asked for|asking for|waiting for|i said|要|想|需要|要求|有没有|让|来";
/// Other words between a negation, a verb and its noun.
const LINKS: &str = "i|id|a|an|the|your|any|some|another|one of|member of|to|with|for|me|us|through|over|be|can|could|may|would|let|real|live|actual|\
    proper|senior|duty|service|technical|tech|billing|just|really|directly|please|damn|goddamn|bloody|fucking|freaking|stupid|\
    怎么|如何|我|你|们|的|给|帮|个|位|一|下|到|成|用|必|请|快|赶紧|马上|直接|在线|值班";
/// Words that may follow the noun. Any other makes it part of a longer one: "operator licence".
const AFTER: &str = "about|regarding|who|that|because|instead|in|on|at|from|for|to|and|or|not|now|right|immediately|asap|here|there|please|\
    thanks|i|you|already|available|online|around|would|will|can|could|needed|agent|operator|representative|person|\
    跟|和|聊|说|讲|谈|来|出来|处理|解|问|咨询|沟通|回|投诉|接|帮|给|快|行|好|可|通话|对话|在|人工|客服|服务|谢|我|吗|呢|吧|啊|呀|啦|哦|嘛|了";
/// After any noun, these make a request: "is there someone I can talk to".
const PURPOSES: &str = "to talk|to speak|to chat|i can talk|i can speak|i could talk|i could speak|there i can|call me|to call me|ring me|phone me|\
    to help me|who can help|who can actually|that can help|who knows|who understands|on the phone|on the line|available|take over|pick up the phone|talk to me|speak to me|\
    give me a call|contact me|get back to me|assist me|\
    跟我说|和我说|跟我聊|跟我联系|联系我|回复我|在线吗|接电话|来接电话|接听|跟我说话|跟我沟通|和我沟通|给我回电|给我回个电话|给我打电话|在哪|都去哪|死哪";
/// Longer nouns that begin like a request.
pub(super) const COMPOUNDS: &str = "human error|human resources|human rights|human waste|operator licence|operator license|customer service number|\
    customer service hours|customer service phone|transfer me the|estate agent|travel agent|letting agent|工人工|人工智能|人工车道|人工通道|人工收费|人工窗口|人工费|人工湖|人工审核|人工出口|\
    客服电话|客服热线|真人秀";
/// Before a noun or its verb, these show that the customer only speaks of it.
const MENTIONS: &str = "are you|is this|am i|was|spoke|talked|per|in|im|i am|as|want to wait|complain about|complaint about|你是|您是|你是不是|走|走的是|投诉|举报|表扬|已经";
/// The same, after the noun.
const REPORTS: &str = "was|told|said|promised|yesterday|态度|的态度|说过|反映过|告诉我";
const INSULTS: &str = "stupid|useless|dumb|damn|hate|sick of|tired of|fed up|enough|done|stop|no|no more|anyone but|破|笨|傻|垃圾|讨厌|受够了|又是|关闭|退出";
/// Requests without a noun.
const INDIRECT: &str = "can i talk to|can i speak to|can i talk with|can i speak with|could i talk to|could i speak to|may i speak|let me talk to|\
    let me speak to|who can i talk|who can i speak|who do i talk|who do i speak|who else can i|dont want to talk to you|done talking to you|\
    you are useless|youre useless|you are not helping|youre not helping|you cant help me|youre no help|you are no help|bot is useless|bot is no use|bot is no help|\
    不要跟你说|不跟你说|不想跟你说|不想和你说|不想跟你聊|跟你说不|和你说不|跟你没法|听不懂人话|你解决不了|机器人没用|机器人听不懂|机器人解决不了|有没有人能帮|有没有人工|\
    有没有人上班|有没有人值班|有人上班吗|有人值班吗";

/// Words that ask for a person or decline one.
pub(super) struct Request {
    pub(super) words: Range<usize>,
    pub(super) is_wanted: bool,
}

pub(super) fn requests(said: &Sentence<'_>) -> Vec<Request> {
    let (mut found, mut at) = (Vec::new(), 0);
    if said.phrase(0, "人呢|来人|来人啊|有没有人|有没有人啊|我要人|transfer|转接")
        == Some(said.len())
    {
        return vec![Request { words: 0..said.len(), is_wanted: true }];
    }
    while at < said.len() {
        let nouns = NOUNS.iter().filter_map(|(needs, list)| Some((*needs, said.phrase(at, list)?)));
        if let Some(end) = said.phrase(at, INDIRECT).filter(|end| !said.is(end - 2, COMPOUNDS)) {
            found.push(Request { words: at..end, is_wanted: true });
        }
        let Some((needs, end)) = nouns.max_by_key(|of| of.1) else {
            at += 1;
            continue;
        };
        if !said.has(at..end, COMPOUNDS) {
            found.extend(request(said, at..end, needs));
        }
        at = end;
    }
    found
}

pub(super) fn is_hinted_at(said: &Sentence<'_>) -> bool {
    const HINTS: &str = "有人|个人来|人来|的人|人呢|找人|叫人|让人|人跟|人说|人聊|转接|小姐姐|值班|跟我讲|跟我说|和我说|跟我聊|\
        给我回|回电|打给我|talk|speak|call me|ring me|phone me|alive|transfer|connect";
    (0..said.len()).any(|at| {
        let noun = NOUNS.iter().filter_map(|(_, list)| said.phrase(at, list)).max();
        // 人 alone is a part of too many words.
        let is_noun = noun.is_some_and(|end| end > at + 1 || !said.is_han(at));
        (is_noun || said.is(at, HINTS)) && !is_other(said, at) && !said.has(at..at + 2, COMPOUNDS)
    })
}

pub(super) fn names_staff(said: &Sentence<'_>) -> bool {
    let mut lists = NOUNS.iter().filter(|of| !matches!(of.0, Needs::Contact));
    lists.any(|of| (0..said.len()).any(|at| said.is(at, of.1) && !is_other(said, at)))
        && !said.has(0..said.len(), COMPOUNDS)
}

/// A device, or somebody who is not of the staff: "the automated barrier", "my boss", "someone left a bag".
fn is_other(said: &Sentence<'_>, at: usize) -> bool {
    let is_device = said.is(at, "机器|a machine|machines|a computer") && !said.is(at, "机器人")
        || said.is(at, "automated")
            && !said.is_break(at + 1)
            && !said.is(at + 1, "thing|service|line|voice|assistant|menu|hell|nonsense|system");
    let has_done = said.is(at, "someone")
        && (said.word(at + 1).ends_with("ed")
            || said.is(at + 1, "left|took|stole|broke|hit|keeps|has been"));
    let is_reported = said.is(at, "有人")
        && !said.is_break(at + 2)
        && !said
            .is(at + 2, "吗|么|没|不|能|可以|管|接|理|跟|和|回|工|在吗|在线|在不|在听|上班|值班");
    is_device
        || has_done
        || is_reported
        || said.follows(at, "in|per|two|many|my|our|his|her|their|drivers|我的|我们|我家")
}

fn request(said: &Sentence<'_>, noun: Range<usize>, needs: Needs) -> Option<Request> {
    let start = said.skip_back(noun.start, &[CONTACT, WISH, LINKS]);
    let lead = start..noun.start;
    let talks = said.has(lead.clone(), CONTACT);
    let wants =
        said.has(lead.clone(), WISH) || said.follows(start, "有") && said.is(noun.end, "吗|么");
    let negation = negation(said, lead.clone(), noun.end);
    let tail = said.skip(
        noun.end,
        "please|now|right now|asap|thanks|agent|operator|representative|客服|在吗|呢|啊|呀|吧|快",
    );
    let ends = said.is_break(noun.end) || said.is_break(tail);
    let is_whole = ends || said.is(noun.end, AFTER);
    let opening = said.skip_back(start, &["forget it|never mind|enough|stop|help|sorry|actually|no|yes|ok|hi|hello|um|uh|oh|不|不是|不用了|算了|喂|你好|嗯|那"]);
    let has_purpose = !said.is_break(noun.end) && has_purpose(said, start..noun.end);
    // "An agent" is wished for, and "the agent" is talked about.
    let is_indefinite = said.follows(noun.start, "a|an|any")
        && is_whole
        && (ends || !said.is(noun.start, "person"));
    let has_verb = talks || wants && is_whole || has_purpose;
    let is_request = match needs {
        Needs::Nothing => true,
        Needs::End => has_verb || is_whole,
        Needs::Clause => {
            has_verb
                || is_indefinite
                || ends && (said.is_break(opening) || tail > noun.end && lead.is_empty())
        }
        Needs::Message => has_verb || said.is_break(opening) && tail == said.len(),
        Needs::Contact => {
            let is_errand = said.is(
                said.skip(noun.end, "to|来|帮我|给我|上门"),
                "fix|repair|come|修|维修|看|检查|清理",
            );
            let speaks = said.has(lead.clone(), "talk|speak");
            speaks
                || talks && is_whole && !is_errand
                || has_purpose
                || wants && ends && !said.is_han(noun.start)
        }
        Needs::Rejection => {
            let is_insulted = said.has(start.saturating_sub(2)..noun.start, INSULTS) && is_whole;
            let words = negation.unwrap_or(start)..noun.end;
            return (negation.is_some() || is_insulted)
                .then_some(Request { words, is_wanted: true });
        }
    };
    let is_mentioned = said.follows(start, MENTIONS) && !(said.is_han(start) && talks)
        || said.then(noun.end, REPORTS).is_some();
    let is_asked = wants || said.is(noun.start, "转") || said.has(lead, "转|let me|can i|get me");
    let words = negation.unwrap_or(start)..noun.end;
    (is_request && (is_asked || !is_mentioned))
        .then_some(Request { words, is_wanted: negation.is_none() })
}

/// 让人跟我说 asks for contact, and 有人跟我说 reports it.
fn has_purpose(said: &Sentence<'_>, words: Range<usize>) -> bool {
    let at = said.skip(words.end, "of yours|please|just|there|来");
    let is_report = said.is(at, "跟我说|和我说|联系我|回复我|给我打电话")
        && !said.has(words.start.saturating_sub(3)..words.end, "让|请|叫|找|要|能|派|安排|麻烦");
    // "Can someone help me pay?" is a request for the bot.
    let helps = said.phrase(at, "help|help me|handle this|look at this|处理").is_some_and(|end| {
        let is_wish = said.has(words.clone(), "can|could|let|让");
        is_wish
            && (said.is_break(said.skip(end, "please|instead|吗"))
                || said.phrase_before(words.end, "someone|anyone|人").is_none())
    });
    said.then(at, PURPOSES).is_some() && !is_report || helps
}

/// The start of a negation before these words. 怎么还不转人工 and "no get me a person" have none, because they insist.
fn negation(said: &Sentence<'_>, lead: Range<usize>, end: usize) -> Option<usize> {
    let list = if said.is(lead.start, "need") {
        "no|not|dont|do not|no longer"
    } else {
        "not|dont|do not|never|without|不|别|甭|无需|没|没有"
    };
    let start = said.phrase_before(lead.start, list).filter(|_| !said.is_break(lead.start))?;
    let insists = said.has(
        start.saturating_sub(3)..start,
        "why|if|still|youre|you are|么|咋|啥|再|还不|一直|要不",
    ) || said.has(lead, "i|id|get me|give me|please|我要|我想|我找|请|快|赶紧")
        || said.is(start, "不给|不帮|不让|不到|不我|没")
        || said.is(end, "吗|么|我就");
    (!insists).then_some(start)
}
