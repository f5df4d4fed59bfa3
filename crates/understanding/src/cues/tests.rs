//! Tables of messages and their cues.

use super::*;

/// Checks lists of messages, both typed and spoken.
#[track_caller]
fn check(cue: fn(&Cues) -> bool, with: &str, without: &str) {
    let all = with
        .split('|')
        .map(|text| (text, true))
        .chain(without.split('|').map(|text| (text, false)));
    let wrong = all.filter(|(text, has)| {
        [false, true].iter().any(|is_spoken| cue(&Cues::of(text, *is_spoken)) != *has)
    });
    assert_eq!(wrong.collect::<Vec<_>>(), []);
}

#[test]
fn a_person_is_asked_for_in_many_ways() {
    check(
        |of| of.person && of.rest.is_empty(),
        "I want to talk to a human|Can I speak with someone, please?|ＡＧＥＮＴ|A person|real person pls|put me through to customer service|\
         No, a person please|I don’t want to talk to a bot|我要找人工客服|转人工！|客服|人工服务|有真人吗|未解决，转人工|不要机器人|\
         轉人工|請幫我轉人工客服|转 人 工|聯繫客服|专人工|怎么联系客服|我想跟真人说",
        "转人工查余额|I was charged twice and need to speak to somebody",
    );
    check(
        |of| of.person,
        "This is silly. Human!|I don't want articles I want a human|no get me a person|agent agent agent|spek to an agnet|\
         is there anyone I can talk to|get me your manager|I'm sick of this stupid bot|can someone call me|why can't I reach an operator|\
         if you don't transfer me I'll sue|I need somebody|Let me talk to a human immediately|I want to speak to whoever is in charge|\
         The agent was rude, I want a supervisor|I'd rather deal with one of your staff|no more robots|I was hoping to speak to an agent|\
         can a person help me|I need help from an agent|could somebody please give me a call|are there any agents online|forget it agent|\
         I'd like a callback from staff|I want to complain to a manager|let me talk to your billing department|can someone else help me|\
         an agent would be better|有客服在线吗|让你们的人跟我说|能不能让人来处理|人呢|我不要跟你说我要人|请工作人员联系我|\
         扣了两次钱，帮我转人工处理|发票开不了我要找客服|别说了赶紧给我转人工|怎么还不转人工|不给我转人工|能不能转人工|要不转人工吧|\
         叫你们领导来|来个人|有没有人接电话|我不想跟机器人说话|人工人工人工|不用了转人工|我要投诉转人工|找不到人工|跟你说不清楚|找个人跟我说",
        "|人工智能|人 工 智 能|我要人工智能的资料|出口走人工可以吗|我要走人工车道|人工车道|客服电话是多少|客服，发票怎么开|不用转人工，告诉我运费|\
         我不要转人工|不要人工服务|我要投诉工作人员|我要投诉人工客服|工作人员态度很差|找人来修一下|你是真人吗|有人乱倒垃圾|我要克服困难|联系人是张三|\
         I don't need a human, just the opening hours|The agent was rude|Is it 5 yuan per person?|I need someone to fix the road|\
         Can I transfer my card to someone?|Hi, how do I transfer?|are you a real person|I need an operator licence|can I apply in person|\
         I want to complain about an agent|an agent told me to pay|can someone help me pay my bill|工作人员跟我说要交钱|拖欠工人工资|\
         How does a person apply for a parking permit?|someone stole my card|I want to complain about your staff|no need for an agent|news about AI",
    );
    assert!(Cues::of("我要找克服", true).person && !Cues::of("我要找克服", false).person);
}

#[test]
fn words_may_stand_between_the_wish_and_the_person() {
    check(
        |of| of.person,
        "id rather go over my balance with an actual employee|Are any advisors online right now?|this is too complicated for a chatbot|\
         I'm not making my complaint to a machine|is there a lady or gentleman I can talk to|red light blinking, can i chat with a tech|\
         昨天充的钱没到账，找个人帮我看看|帮我转处理争议的专员|想请人工核实一下|能不能交给你们同事处理|让人打电话给我|转技术人员吧|不想再跟机器说了|\
         just put me thru to the office|Is there somebody who can take this over?|直接给我接你们办公室的人|我要和维修师傅直接沟通",
        "I want to report a rude employee|please send an engineer|I need a technician|I need a card for my employee|the machine is not working|\
         请派工作人员上门|请问客服几点上班|我找过工作人员|我要反映拖欠工人工资|请问人工收费多少|机器不能用",
    );
}

#[test]
fn only_clear_agreement_confirms() {
    check(
        |of| of.yes && of.rest.is_empty(),
        "yes|Yes, please.|yes that's right, go ahead and submit it|yep all correct thanks|ok do it|looks good to me|That helped|👍|no problem|\
         I confirm|yes I'm sure|Yes, I do|对的没错，提交吧|没问题|對對對|嗯嗯|好的，谢谢|是的是的|可以|确认提交|都对|明白了|已解决|嗯，对，就这样",
        "not right|is that right?|is that right|yes?|are you sure|I'm not sure|don't submit it|yes no|yes but the date is wrong|ok wait|\
         let me confirm|that is not ok|I can't confirm that|I want to correct it|right now|good morning|um|please|it is|\
         对吗|对不起|对不对|对吧|不对|不太对|不可以|先别提交|不确定|我确认一下|对账单|好像不对|可以吗|是不是|我是|嗯……|好的等一下|你好|我要|你确定",
    );
    check(
        |of| of.yes,
        "yes block it|确认挂失|是的，挂失吧",
        "ok but not now|ok let me ask my wife|好的先别挂失",
    );
    check(
        |of| of.no && !of.yes,
        "no|no thanks|None of these|that didn't help|that's not correct|don't submit it|no it's 4702|都不是|没解决|不对不对|不用了|没有了|先别提交|不对是前天",
        "no water in my flat|no problem|I have no idea|no, I do not want an agent|没问题|没错|不能充值|对不对|没有水|不是昨天是前天|不用挂失",
    );
}

#[test]
fn dialect_and_swearing_change_no_answer() {
    check(
        |of| of.yes && of.rest.is_empty() && !of.hedges,
        "要得|中啊|好嘞|可以撒|阔以|係呀|冇问题|得啦|嗯呢|妥妥的|没得问题|对头|是滴|必须的|他妈的对啊|对，他妈的快点|废话，当然对|aye|\
         aye, go on then|hell yes|fucking yes|yes for fuck's sake|damn right|you bet|yessir|yesssss|okey dokey|yeah man|yes ma'am",
        "中不中|系唔系|中吗|得看情况|系咪|应该对吧|唔……|他妈的|damn|yeah right|fucking great|ok fuck you|ok fuck off|I guess|oh shit, wait",
    );
    check(
        |of| of.no && !of.yes,
        "要不得|不中|唔系|唔得|唔可以|唔确认|莫提交|不得行|对个屁|没门|他妈的不对|hell no|nay|like hell|not fucking right|that ain't right|yeah nah",
        "唔，对|冇问题|莫得问题|damn",
    );
    assert_eq!(["fuck", "操场漏水"].map(|of| Cues::of(of, false).rest), ["fuck", "操场漏水"]);
}

#[test]
fn a_person_may_be_described() {
    check(
        |of| of.person,
        "something that breathes please|could you get somebody higher up|forward this to whoever handles refunds|patch me in to the desk|\
         put me in the queue|can I bypass this thing|enough with the canned answers|may I have a word with the duty officer|switchboard|\
         I'd like a callback|can you get a technician on the phone|I refuse to type to software|有没有喘气的|给我找个能拍板的|找个明白人|\
         叫你们头儿出来|帮我接总机|转你们投诉部门|我要搵真人|我不跟电脑说话|麻烦升级处理|我要见你们主任",
        "I need someone who can fix a boiler|put me down for a repair|I had a word with the driver|let me through the barrier|\
         the call centre told me to pay|how do I pay through the automated system|找个能充电的|叫个会修的|请问谁负责的|接到你们的短信|\
         按0.5元收费吗|站长态度很差|转到我的卡上|不用找能拍板的",
    );
    check(
        |of| of.hints_at_person,
        "surely someone is there|有人吗",
        "the automated barrier did not lift|someone left a bag on the bus|my boss needs an invoice|I want to pay in person|有人插队",
    );
}

#[test]
fn repairs_are_told_from_requests() {
    check(
        |of| of.cancel,
        "cancel|cancle that please|never mind, check my balance|stop|算了不办了|取消吧|不用了",
        "cancel my card|don't cancel|取消订单|不要取消|停水了|多算了钱",
    );
    check(
        |of| of.repeat,
        "can you say that again?|what?|Sorry?|I didn't catch that|你说什么|没听清，再说一遍|啊？",
        "I was charged again|重复扣费|sorry",
    );
    check(
        |of| of.wait,
        "hold on|give me a second|let me check|稍等我找一下|等一下啊",
        "let me check my balance|我看看余额|the second",
    );
    check(
        |of| of.restart,
        "Menu|I want to start over|back to the main menu|返回主菜单|重新开始",
        "I want my money back|I'm back",
    );
    check(
        |of| of.more,
        "more|next one please|more news|tell me more|换一个|还有吗|再来一条",
        "next Tuesday|no more|more than 30 yuan",
    );
    check(
        |of| of.unknown,
        "I don't know|skip|I don't remember the date|不知道|我忘了|卡号记不清了",
        "I don't know how to pay|我知道了",
    );
    check(
        |of| of.correction,
        "actually 4702|the date is wrong|4702 not 4701|改成明天|不是昨天是前天",
        "my card is not working|是不是昨天",
    );
    check(
        |of| of.declines,
        "I don't want to report it lost|don't block my card|不用挂失|我不挂失了|别挂失",
        "block it, I don't want it used|别人用了我的卡|不用转人工，查余额",
    );
    check(
        |of| of.how_to,
        "how do I report a lost card|does it cost anything|怎么挂失|补卡要多少钱",
        "how much is on my card|上海的天气怎么样|天气如何|can you block it",
    );
    check(
        |of| of.question,
        "where is my parcel|ok is it free|能不能退|卡里还有多少钱",
        "do it|that is it|不对不对|没什么",
    );
}

#[test]
fn a_goodbye_says_nothing_else() {
    check(
        |of| of.goodbye,
        "bye|No, that's all, thanks|no thanks|I think that's all I need for today|再见|不用了，谢谢|好的，没有了|暂时没有了",
        "That's all?|can I see you|no thanks, check my bill|don't hang up|我的卡没有了|怎么没有了|机器没有了|我的没有了|没有了吗",
    );
    check(
        |of| of.greeting && of.rest.is_empty(),
        "Hi there!|hello?|I need help|???|您好，在吗|客服你好|I don't need a human|不用转人工",
        "history|",
    );
    check(
        |of| of.thanks && of.rest.is_empty(),
        "Thank you very much|ok thx|thanks for your help|好的，谢谢你|非常感谢",
        "Thanks, and where is my parcel?",
    );
}

#[test]
fn the_rest_is_the_original_text() {
    for (text, rest) in [
        ("never mind, check my balance", "check my balance"),
        ("Hi, um, where is my Parcel?", "where is my Parcel?"),
        ("yes please block it thanks", "block it"),
        ("no it's 4702", "it's 4702"),
        ("ok +44 20 7946 0000", "+44 20 7946 0000"),
        ("oh one two three", "oh one two three"),
        ("你好我要查餘額謝謝", "我要查餘額"),
        ("那算了吧查余额", "查余额"),
        ("哈尔滨", "哈尔滨"),
        ("中山路", "中山路"),
    ] {
        assert_eq!(Cues::of(text, false).rest, rest);
    }
    assert_eq!(Cues::of(&format!("yes{}no", " ".repeat(5_000)), false).rest, "no");
}

#[test]
fn a_mention_is_whole_and_not_negated() {
    assert!(
        mentions("My ＢＩＬＬＳ", "bill", false)
            && mentions("查一下鱼额", "余额", true)
            && mentions("是不是漏气", "漏气", false)
    );
    for (text, phrase) in [
        ("billion", "bill"),
        ("I don't want the bill", "bill"),
        ("不用挂失", "挂失"),
        ("鱼额", "余额"),
        ("a", ""),
    ] {
        assert!(!mentions(text, phrase, false), "{text}");
    }
}

#[test]
fn an_ordinal_is_the_whole_message() {
    for text in "2|２.|two|the second one|2nd|number two please|第二个|我选2".split('|') {
        assert_eq!(ordinal(text), Some(2), "{text}");
    }
    for text in "|0|-2|4701|2 yuan|one second|a second|1 2|一下".split('|') {
        assert_eq!(ordinal(text), None, "{text}");
    }
}

#[test]
fn only_real_words_have_a_language() {
    for (language, texts) in [
        (None, "ok|4701|ETC|Li Ming|beijing|35 rmb|"),
        (Some("en"), "check my balance|hello|it is on 人民路|broken lamp"),
        (Some("zh"), "好|ETC卡|我的iPhone app打不开"),
    ] {
        texts.split('|').for_each(|text| assert_eq!(language_of(text), language, "{text}"));
    }
}
