//! Recognises messages that steer a conversation instead of asking something: "I want a human", "thanks", "menu".
//!
//! A message is cut into known phrases, in English and Chinese. Replicated commands depend on the result, so a change to
//! the phrases needs a new version of the rules.

use tandem_store::words::{folded, is_dense};

/// Characters of a message that are read.
const CHARACTERS_MAX: usize = 300;

/// What a customer wants, other than an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Intent {
    /// A person, and the message says nothing else.
    Person,
    /// A person, in a message that may also hold a question.
    PersonAndMore,
    /// A greeting, or another message that waits for a prompt.
    Greeting,
    /// Thanks.
    Thanks,
    /// The customer leaves.
    Goodbye,
    /// The beginning of the flow.
    Restart,
    /// Agreement.
    Yes,
    /// Disagreement.
    No,
}

/// The role of a phrase.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Phrase {
    /// It has this meaning if the message says nothing else.
    Social(Intent),
    /// A request even as a clause of its own: "human".
    Human,
    /// Also a form of address or a signature: "客服".
    Staff,
    /// A request only after [`Phrase::Talk`].
    Somebody,
    /// The bot itself.
    Robot,
    /// A verb of contact.
    Talk,
    /// A verb of wishing.
    Want,
    /// A negation.
    Not,
    /// It may follow a request, and begins its reason.
    About,
    /// It changes nothing.
    Filler,
    /// A word or a character that is in no list.
    Other,
}

use Phrase::{About, Filler, Human, Not, Other, Robot, Social, Somebody, Staff, Talk, Want};

/// In small letters and without apostrophes. The longest phrase that fits is taken.
const PHRASES: [(Phrase, &str); 15] = [
    (
        Social(Intent::Greeting),
        "hi|hello|hey|hiya|howdy|greetings|good morning|good afternoon|good evening|good day|morning|how are you|help|\
         anyone there|anybody there|anyone here|anybody here|are you there|excuse me|have a question|ask a question|\
         what can you do|who are you|are you a bot|are you a robot|are you human|are you a human|are you a real person|\
         你好|您好|大家好|嗨|哈喽|哈啰|喂|在吗|在么|在不在|有人吗|有人在吗|早上好|上午好|中午好|下午好|晚上好|早安|帮助|请问|\
         咨询一下|问一下|问个问题|你是谁|你能做什么|你会什么|你是机器人|你是真人",
    ),
    (
        Social(Intent::Thanks),
        "thanks|thank you|thankyou|thx|ty|many thanks|cheers|appreciated|appreciate it|🙏|谢谢|多谢|感谢|谢了|谢啦|辛苦",
    ),
    (
        Social(Intent::Goodbye),
        "bye|goodbye|good night|see you|thats all|that is all|nothing else|no more questions|never mind|nevermind|\
         have a nice day|have a good day|再见|拜拜|晚安|没事了|不用了|没有了|没问题了|没有问题了|没有其他问题|就这样",
    ),
    (
        Social(Intent::Restart),
        "menu|main menu|start over|start again|restart|go back|back|菜单|主菜单|返回|回到|重新开始|重来|首页",
    ),
    (
        Social(Intent::Yes),
        "yes|yeah|yep|ok|okay|alright|sure|great|perfect|good|fine|got it|i see|understood|solved|no problem|helpful|\
         that helps|that helped|it helped|it did|it worked|that worked|👍|👌|是|是的|对|好|好的|嗯|行|明白|知道了|懂了|收到|\
         了解|已解决|解决了|有用|有帮助",
    ),
    (
        Social(Intent::No),
        "no|nope|not really|none|neither|none of these|none of them|none of those|not helpful|didnt help|did not help|\
         doesnt help|does not help|useless|👎|不|不是|都不是|不对|都不对|没有|没用|没解决|未解决|没有解决|没帮助|没有帮助",
    ),
    (
        Human,
        "human|humans|human being|person|agent|operator|representative|rep|advisor|adviser|人工|真人|活人|坐席|接线员",
    ),
    (
        Staff,
        "customer service|customer support|customer care|support|staff|member of staff|employee|manager|supervisor|\
         客服|客服人员|工作人员|经理|主管",
    ),
    (Somebody, "someone|somebody|anyone|anybody|people|人"),
    (Robot, "bot|chatbot|robot|machine|机器人|机器"),
    (
        Talk,
        "talk|talking|speak|speaking|chat|connect|connected|transfer|transferred|put|reach|contact|get me|\
         转|转接|转到|接|接通|找|联系|呼叫|叫|换|切换|跟|和",
    ),
    (Want, "want|wanna|need|like|prefer|get|give|is there|要|想|需要|有|有没有|来"),
    (Not, "dont|do not|not|no need|never|不要|不用|不需要|不想|不必|不转|不找|无需|别"),
    (
        About,
        "about|regarding|who|because|instead|in|on|处理|解决|咨询|沟通|说|聊|问|解答|回答|投诉",
    ),
    (
        Filler,
        "i|id|me|you|your|a|an|the|to|with|for|through|can|could|may|would|will|do|how|let|just|please|pls|now|right now|\
         asap|real|live|actual|there|that|thats|again|so|very|much|lot|and|oh|well|\
         我|你|您|你们|请|帮|给|把|能|可以|能不能|怎么|如何|麻烦|直接|快|赶紧|马上|一下|一个|个|在线|服务|非常|太|很|\
         的|了|吗|呢|吧|啊|呀|哦|啦|哈",
    ),
];

/// Calls for help, and complaints that no person has come yet. They lead to a person wherever they stand.
const URGENT: &str = "an ambulance|is an emergency|its an emergency|have an emergency|call the police|call 911|had an accident|\
                      been an accident|is on fire|heart attack|救命|叫救护车|要救护车|出车祸|着火了|起火了|有人受伤|我要报警|\
                      帮我报警|么不转人工|还不转人工|再不转人工|不给我转人工";

/// Fillers that turn a goodbye into a question or a complaint: 怎么没有了, "can I see you".
const DOUBTS: &str = "?|吗|呢|怎么|如何|能|我的|服务|how |can |could |may |to see";

/// Traditional characters of the phrases that ask for a person or for help, and their simplified forms.
const TRADITIONAL: &str = "轉務聯繫線員經機幫請給趕緊別說嗎護車禍傷報還麼個馬換們煩著";
const SIMPLIFIED: &str = "转务联系线员经机帮请给赶紧别说吗护车祸伤报还么个马换们烦着";

impl Intent {
    /// None for a question, and for a message without text. `has_safeguards` selects the rules of version 6.
    pub(crate) fn of(text: &str, has_safeguards: bool) -> Option<Self> {
        let is_kept = |of: &char| !"'’".contains(*of);
        let text: String = folded(text.trim()).filter(is_kept).take(CHARACTERS_MAX).collect();
        let text = if has_safeguards { in_usual_chinese(&text) } else { text };
        let clauses: Vec<_> = text.split(|of| ",.;:!?\n。、…".contains(of)).map(phrases).collect();
        let all = clauses.concat();
        let has = |phrase| all.contains(&phrase);
        let is_staff_alone = has(Staff) && all.iter().all(|of| matches!(of, Staff | Filler));
        let mentions = |list: &str| list.split('|').any(|phrase| text.contains(phrase));
        if has_safeguards && mentions(URGENT) {
            return Some(Self::PersonAndMore);
        }
        if is_staff_alone || clauses.iter().any(|clause| asks_for_person(clause, has_safeguards)) {
            return Some(if has(Other) { Self::PersonAndMore } else { Self::Person });
        }
        let declines_person = has(Not) && (has(Human) || has(Staff));
        if text.is_empty() || has(Other) || (has(Talk) || has(Not)) && !declines_person {
            return None;
        }
        let is_clear = !mentions(DOUBTS) && all.iter().all(|of| matches!(of, Social(_) | Filler));
        if has_safeguards && has(Social(Self::Goodbye)) && !is_clear {
            return None;
        }
        [Self::Restart, Self::Goodbye, Self::No, Self::Thanks, Self::Greeting, Self::Yes]
            .into_iter()
            .find(|intent| has(Social(*intent)) && !(declines_person && *intent == Self::No))
            .or((declines_person || all.is_empty()).then_some(Self::Greeting))
    }

    pub(crate) fn wants_person(self) -> bool {
        matches!(self, Self::Person | Self::PersonAndMore)
    }
}

/// With simplified characters, and without the spaces in 转 人 工.
fn in_usual_chinese(text: &str) -> String {
    let pairs = TRADITIONAL.chars().zip(SIMPLIFIED.chars());
    let simplified = |character: char| pairs.clone().find(|of| of.0 == character).map(|of| of.1);
    let mut usual = String::new();
    for word in text.split(' ') {
        let is_spaced_out =
            usual.ends_with(is_dense) && word.starts_with(is_dense) && word.chars().count() == 1;
        usual.extend((!usual.is_empty() && !is_spaced_out).then_some(' '));
        usual.extend(word.chars().map(|of| simplified(of).unwrap_or(of)));
    }
    usual
}

fn phrases(clause: &str) -> Vec<Phrase> {
    let is_in_word = |of: char| of.is_alphanumeric() && !is_dense(of);
    let clause = clause.split_whitespace().collect::<Vec<_>>().join(" ");
    let (mut rest, mut found) = (&*clause, Vec::new());
    while let Some(first) = rest.chars().next() {
        let fits = |text: &str| {
            let after = rest.strip_prefix(text);
            after.is_some_and(|after| !(is_in_word(first) && after.starts_with(is_in_word)))
        };
        let known = PHRASES.iter().flat_map(|(role, all)| all.split('|').map(|of| (*role, of)));
        if let Some((role, text)) = known.filter(|of| fits(of.1)).max_by_key(|of| of.1.len()) {
            found.push(role);
            rest = &rest[text.len()..];
        } else {
            found.extend(first.is_alphanumeric().then_some(Other));
            rest = &rest[first.len_utf8()..];
            rest = rest.trim_start_matches(|of| is_in_word(first) && is_in_word(of));
        }
    }
    found
}

/// Looks at the phrases that lead up to each noun. An unknown word after the noun makes it another one: 人工智能.
/// With safeguards, a verb of contact outweighs that: 转人工查余额.
fn asks_for_person(clause: &[Phrase], has_safeguards: bool) -> bool {
    let is_lead = |of: &Phrase| matches!(of, Talk | Want | Filler | Human | Staff);
    let is_plain = !clause.iter().any(|of| matches!(of, Other | Not));
    (0..clause.len()).any(|at| {
        let start = clause[..at].iter().rposition(|of| !is_lead(of));
        let is_negated = start.is_some_and(|start| clause[start] == Not);
        let lead = &clause[start.map_or(0, |start| start + 1)..at];
        let (talks, wants) = (lead.contains(&Talk), lead.contains(&Want));
        let is_explicit = has_safeguards && talks && matches!(clause[at], Human | Staff);
        if clause.get(at + 1) == Some(&Other) && !is_explicit {
            return false;
        }
        match clause[at] {
            Human => !is_negated && (talks || wants || is_plain),
            Staff => !is_negated && (talks || wants),
            Somebody => !is_negated && talks,
            Robot => is_negated,
            Social(_) | Talk | Want | Not | About | Filler | Other => false,
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn all_mean(intent: Option<Intent>, messages: &str) {
        let both = |text| [false, true].map(|is_new| (text, Intent::of(text, is_new)));
        let wrong = messages.split('|').flat_map(both);
        assert_eq!(wrong.filter(|of| of.1 != intent).collect::<Vec<_>>(), [], "{intent:?}");
    }

    #[test]
    fn a_person_is_asked_for_in_many_ways() {
        all_mean(
            Some(Intent::Person),
            "I want to talk to a human|Can I speak with someone, please?|ＡＧＥＮＴ|A person|real person pls|\
             put me through to customer service|No, a person please|I don’t want to talk to a bot|\
             我要找人工客服|转人工！|客服|人工服务|有真人吗|怎么联系客服|未解决，转人工|不要机器人|我想跟真人说",
        );
        all_mean(
            Some(Intent::PersonAndMore),
            "I was charged twice and need to speak to somebody about it|This is silly. Human!|\
             I don't want articles I want a human|扣了两次钱，帮我转人工处理|发票开不了我要找客服",
        );
    }

    #[test]
    fn a_person_is_asked_for_in_traditional_or_spaced_characters() {
        for text in ["轉人工", "請幫我轉人工客服", "转 人 工", "聯繫客服"] {
            assert_eq!(Intent::of(text, true), Some(Intent::Person), "{text}");
        }
        assert_eq!(Intent::of("快叫救護車", true), Some(Intent::PersonAndMore));
        assert_eq!(Intent::of("人 工 智 能", true), None);
        assert_eq!(Intent::of("轉人工", false), None, "version 5 keeps its rule");
    }

    #[test]
    fn a_question_that_mentions_a_person_or_begins_politely_is_a_question() {
        all_mean(
            None,
            "|人工智能|我要人工智能的资料|出口走人工可以吗|我要走人工车道|客服电话是多少|客服，发票怎么开|不用转人工，告诉我运费|\
             I don't need a human, just the opening hours|The agent was rude|Is it 5 yuan per person?|\
             I need someone to fix the road|Can I transfer my card to someone?|Hi, how do I transfer?|\
             Thanks, and where is my parcel?|history|I want my money back|你好，怎么退货|1|4701",
        );
    }

    #[test]
    fn small_talk_is_recognised_when_the_message_says_nothing_else() {
        for (intent, messages) in [
            (Intent::Greeting, "Hi there!|good morning|I need help|???|您好，在吗|客服你好"),
            (Intent::Greeting, "I don't need a human|no, I do not want an agent|不用转人工"),
            (
                Intent::Thanks,
                "Thank you very much|ok thanks|thanks for your help|好的，谢谢你|非常感谢",
            ),
            (Intent::Goodbye, "bye|No, that's all, thanks|再见|不用了，谢谢"),
            (
                Intent::Restart,
                "Menu|I want to start over|back to the main menu|返回主菜单|重新开始",
            ),
            (Intent::Yes, "yes|That helped|👍|明白了|已解决"),
            (Intent::No, "no thanks|None of these|that didn't help|都不是|没解决"),
        ] {
            all_mean(Some(intent), messages);
        }
    }
}
