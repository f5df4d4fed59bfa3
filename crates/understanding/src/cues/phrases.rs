//! The phrases that steer a conversation, and what each can mean.

/// A set of the bits below. A word that is in no list has none.
pub(super) type Meaning = u32;

pub(super) const PERSON: Meaning = 1;
pub(super) const YES: Meaning = 1 << 1;
pub(super) const NO: Meaning = 1 << 2;
pub(super) const REPEAT: Meaning = 1 << 3;
pub(super) const CANCEL: Meaning = 1 << 4;
pub(super) const WAIT: Meaning = 1 << 5;
pub(super) const GREETING: Meaning = 1 << 6;
pub(super) const THANKS: Meaning = 1 << 7;
pub(super) const GOODBYE: Meaning = 1 << 8;
pub(super) const RESTART: Meaning = 1 << 9;
pub(super) const MORE: Meaning = 1 << 10;
pub(super) const UNKNOWN: Meaning = 1 << 11;
pub(super) const CORRECTION: Meaning = 1 << 12;
/// "I don't need a human."
pub(super) const NO_PERSON: Meaning = 1 << 13;
/// Agreement only if nothing else is said: 嗯.
pub(super) const NOD: Meaning = 1 << 14;
/// It negates the next phrase.
pub(super) const NOT: Meaning = 1 << 15;
/// It may stand beside a cue, but otherwise belongs to the request.
pub(super) const PADDING: Meaning = 1 << 16;
/// It keeps its meaning when other words follow without punctuation. "Never mind" does, and "cancel" does not.
pub(super) const LEADS: Meaning = 1 << 17;
/// It keeps its meaning after other words.
pub(super) const TRAILS: Meaning = 1 << 18;

/// Swearing, which changes no answer and is none by itself.
pub(super) const OATH: Meaning = 1 << 19;

/// The longest phrase that fits is taken.
pub(super) const PHRASES: &[(Meaning, &str)] = &[
    (
        0,
        "nothing works|nothing worked|nothing helps|nothing helped|nothing else works|nothing else worked|nothing else helps|nothing else helped|\
        this morning|that morning|to see|see if|make sure|我的|对的上|可以的话|不对劲|不对外|额度|额外|哈尔滨|请假|请求|喂养|是的话|那个人|\
        fuck you|fuck this|fuck that|fuck it|damn you|screw you",
    ),
    (
        YES | LEADS,
        "yes|ok|alright|all right|thats right|that is right|thats correct|that is correct|go ahead|of course|\
        sounds good|👍|👌|是的|对的|好的|没错|没问题|好啊|好呀|好吧|好嘞|对啊|对呀|是啊|行啊|对对|可以的",
    ),
    (
        YES,
        "y|k|sure|sure thing|right|correct|exactly|absolutely|definitely|certainly|indeed|affirmative|true|confirm|confirmed|\
        agree|agreed|great|perfect|good|fine|cool|nice|excellent|awesome|lovely|spot on|got it|i see|understood|solved|no problem|\
        no problems|no worries|helpful|helps|helped|it did|worked|works|do it|do that|do so|please do|go for it|proceed|submit|\
        send it|file it|book it|why not|no changes|nothing to change|thats the one|\
        thats all correct|that is all correct|thats all right|thats all fine|thats all good|没什么问题|没啥问题|就这么着|\
        是|对|好|行|可以|中|成|要的|好滴|对头|当然|正确|确认|确定|同意|无误|提交|发送|发吧|办吧|办理吧|就这么办|是这样|就是这样|\
        没有错|没有问题|没毛病|不错|不用改|明白|知道了|懂了|收到|了解|已解决|解决了|有用|有帮助",
    ),
    (
        YES | LEADS,
        "you bet|you betcha|okey dokey|okie dokie|ok dokey|ok dokie|righto|righty ho|系啊|系呀|冇问题|冇错|没得问题|莫得问题|嗯呐|嗯哪",
    ),
    (
        YES,
        "for sure|too right|dead right|damn straight|right on|bang on|bingo|roger|roger that|by all means|fire away|crack on|go on then|thatll do|\
        that will do|fine by me|be my guest|make it so|aight|ight|totally|all righty|alrighty|\
        要得|得|得行|阔以|系|啱|啱嘅|得咗|妥|妥妥|欧了|欧克|必须的|没跑|木问题|么问题|没麻达|么麻达|嗯呢|整吧|弄吧|搞吧|就这么整|就这么弄|照办|\
        没啥毛病|一点没错|一点不错|可不是嘛|可不嘛|那当然|准没错",
    ),
    (NOD | LEADS, "uh huh|mhm|mm hmm|嗯|恩"),
    (NOD | PADDING, "i do|要|需要|有"),
    (YES | MORE, "continue|go on|carry on|keep going|继续|接着说|继续说"),
    (YES | GOODBYE, "thats it|that is it|all good|就这样|没问题了|没有问题了|可以了"),
    (
        NO,
        "no|n|negative|no way|not really|not quite|not at all|not yet|none|neither|none of these|none of them|none of those|\
        neither of them|neither of those|not that|not that one|not it|didnt help|did not help|doesnt help|does not help|\
        didnt work|did not work|no good|useless|unhelpful|dont think so|do not think so|👎|\
        否|不是|都不是|没有|没用|没解决|未解决|没有解决|没帮助|没有帮助|还没|不行",
    ),
    (
        NO,
        "nuh uh|no chance|not a chance|no can do|no dice|no siree|like hell|my ass|my arse|not on your life|negatory|bullshit|bollocks|\
        要不得|才不是|才怪|没门|没门儿|个屁|个鬼|个头|个毛|个锤子|放屁|扯淡|胡说|瞎说|拉倒|算球",
    ),
    (
        NO | NOT,
        "not|dont|do not|isnt|doesnt|didnt|cant|cannot|aint|不|没|别|莫|甭|冇|勿|木有|唔使|唔要|不太|不要|不用|不需要|不能|不想|不必",
    ),
    (
        NO | CORRECTION,
        "wrong|incorrect|mistake|not what i meant|not what i said|not what i asked|错|有误|有错|不是这个意思",
    ),
    (NO | CORRECTION | LEADS, "thats wrong|thats not right|不对|错了|搞错了|弄错了|听错了"),
    (NO | LEADS, "no no|不是的|不是不是|不不"),
    (NO | THANKS | GOODBYE | LEADS, "no thanks|no thank you|不用谢谢"),
    (NO | CANCEL | GOODBYE | LEADS, "不用了|不用啦|不需要了|不必了|不要了|没事了"),
    (
        NO | CANCEL,
        "not now|no need|maybe later|rather not|not anymore|dont want to|dont want it|dont need it|不了|先不用|暂时不用|下次再说|以后再说",
    ),
    (
        NO | GOODBYE,
        "nothing|nothing else|nothing more|no more|no more questions|no other questions|im good|im fine|im ok|\
        没有了|没有啦|没了|没啦|没事|没别的|没有别的|没别的事|没其他|没有其他|没有其他问题|没其他问题|没什么|不听了",
    ),
    (
        GOODBYE,
        "bye|goodbye|good bye|byebye|good night|see you|see yes|see you later|thats all|that is all|thats everything|\
        that will be all|thatll be all|thats enough|im done|all done|were done|all set|hang up|take care|have a nice day|\
        have a good day|have a great day|👋|再见|拜拜|拜|晚安|挂了|就这些|先这样|就到这|结束|够了",
    ),
    (CANCEL | GOODBYE | LEADS, "never mind|nevermind|nvm"),
    (CANCEL | GOODBYE, "quit|exit|退出"),
    (
        CANCEL | LEADS,
        "forget it|forget that|forget about it|scratch that|dont bother|i changed my mind|ive changed my mind|\
        算了|不办了|不查了|不弄了|不问了|不报了|当我没说",
    ),
    (
        CANCEL,
        "cancel|stop|abort|leave it|drop it|give up|dont want to do this|dont want to do this anymore|dont want to continue|\
        cancel the request|cancel this request|cancel my request|cancel everything|\
        取消|取消操作|取消办理|停|停止|放弃|撤销|别说了|别念了|不想办了|不想查了",
    ),
    (
        REPEAT,
        "repeat|repeat the question|again|come again|once more|one more time|pardon|beg your pardon|what did you say|what did you just say|\
        what was that|what was the question|didnt catch|did not catch|didnt hear|did not hear|cant hear|couldnt hear|didnt get that|missed that|\
        dont understand|do not understand|didnt understand|what do you mean|say what|\
        重复|重说|重听|再说一遍|再说一次|再说一下|再讲一遍|再念一遍|再读一遍|再听一遍|再报一遍|再来一遍|重新说|没听清|没听清楚|没有听清|没有听清楚|\
        听不清|听不清楚|没听见|没听到|没听懂|没听明白|不明白|没明白|说什么|说啥|说的什么|什么意思|啥意思",
    ),
    (
        WAIT | LEADS,
        "hold on|hang on|one moment|just a moment|just a second|just a sec|just a minute|wait a minute|wait a moment|\
        wait a second|稍等|稍等一下|等一下|等等|等会|等会儿|等一会|等一会儿|等一等|等我一下",
    ),
    (
        WAIT,
        "wait|hold|moment|a second|one second|sec|one sec|a minute|one minute|bear with me|brb|let me see|let me think|let me check|\
        let me look|let me find|let me get|let me confirm|need to confirm|let me find my card|let me get my card|im looking|\
        等下|稍候|别急|慢着|我看看|我想想|我想一下|我找找|我找一下|我找下|我看一下|我看下|确认一下|确认下|确定一下|对一下|对下|考虑|想想|再看看|think about it|think it over",
    ),
    (
        GREETING | LEADS,
        "hi|hello|hey|hiya|howdy|hi there|hello there|hey there|greetings|good morning|good afternoon|good evening|excuse me|\
        你好|您好|大家好|客服你好|客服您好|嗨|哈喽|哈啰|喂|在吗|早上好|上午好|中午好|下午好|晚上好|早安|请问|请问一下|打扰一下",
    ),
    (
        GREETING,
        "im back|good day|morning|how are you|help|anyone there|anyone here|are you there|are you still there|can you hear me|have a question|\
        ask a question|what can you do|what can you help|who are you|are you a bot|are you a robot|are you human|are you a human|\
        are you a person|are you a real person|在么|在不在|有人吗|有人在吗|听得到吗|帮助|咨询一下|问一下|问个问题|你是谁|你能做什么|你能干什么|\
        你会什么|你是机器人|你是真人",
    ),
    (
        THANKS | LEADS | TRAILS,
        "thanks|thank you|thankyou|many thanks|thanks a lot|thanks so much|thank you very much|thank you so much|🙏|\
        谢谢|谢谢你|谢谢您|谢谢啦|谢谢了|多谢|谢了|谢啦|非常感谢",
    ),
    (
        THANKS,
        "ty|cheers|appreciated|appreciate it|for your help|for the help|for helping|感谢|辛苦|麻烦你了|麻烦了|的帮助",
    ),
    (
        RESTART,
        "menu|main menu|start over|start again|begin again|restart|reset|go back|back|from the beginning|from the start|\
        菜单|主菜单|返回|回到|重新开始|重来|重新来|从头开始|从头来|首页",
    ),
    (
        MORE,
        "more|some more|one more|any more|next|next one|another|another one|what else|anything else|something else|a different one|\
        更多|还有|还有别的|还有其他|还要|下一个|下一条|换一个|换一条|换个|再来|再来一个|再来一条|再听一条|然后呢",
    ),
    (
        UNKNOWN,
        "dont know|do not know|dunno|idk|no idea|have no idea|no clue|not sure|unsure|dont remember|do not remember|cant remember|\
        cannot remember|cant recall|dont recall|forgot|forgotten|dont have|do not have|dont have one|havent got|cant find|skip|pass|\
        rather not say|prefer not to say|doesnt matter|whatever|不知道|不清楚|不太清楚|不确定|不太确定|不晓得|不记得|记不清|记不得|记不住|\
        想不起来|忘了|忘记|没记住|没带|不在身边|找不到|跳过|不方便|不方便说|不想说|不想留|不留|随便|无所谓",
    ),
    (
        CORRECTION | LEADS,
        "actually|i mean|i meant|oops|correction|my mistake|my bad|i made a mistake|说错了|我说错了|打错了|写错了|记错了|我是说|我说的是",
    ),
    (CORRECTION, "change|change something|edit|correct it|correct that|to correct|改|修改|更正"),
    (LEADS | TRAILS, "please|uh|uhm|um|umm|er|erm|hm|hmm|hmmm|mm|呃"),
    (
        LEADS,
        "oh|ah|eh|huh|ugh|well|so|sorry|im sorry|啊|哦|噢|喔|唔|哎|哎呀|唉|诶|额|那个|请|麻烦|麻烦你|麻烦您|对不起|不好意思|抱歉",
    ),
    (
        OATH | PADDING,
        "fuck|fucking|fuckin|ffs|for fucks sake|for gods sake|for christs sake|damn|damn it|dammit|damnit|goddamn|goddammit|god|my god|jesus|christ|\
        hell|the hell|heck|bloody|freaking|frigging|effing|shit|crap|stupid|idiot|stupid bot|stupid machine|duh|\
        他妈的|他妈|他娘的|你妈的|妈的|特么|特么的|尼玛|tmd|tm|卧槽|我操|我靠|我去|我擦|操|靠|草|废话|老子|烦死了|真啰嗦|真磨叽|笨蛋|傻逼|格老子",
    ),
    (
        PADDING,
        "i|id|im|ive|me|you|your|youre|a|an|the|to|with|for|can|could|may|would|will|lets|just|now|right now|asap|there|that|thats|this|\
        it|its|is|was|be|all|everything|very|much|lot|really|quite|and|then|want|need|needed|like|give|say|said|tell|take|think|looks|look|sounds|\
        for today|sir|mate|maam|madam|man|dude|bro|buddy|pal|lol|haha|\
        我|你|您|你们|帮|给|能|能不能|直接|快|快点|尽快|赶紧|马上|一下|下|一遍|一次|非常|太|很|都|也|就|先|再|那|这|这个|这样|完全|全部|信息|暂时|刚才|还是|让|想|\
        的|了|吗|呢|吧|呀|啦|哈|嘛|哒|撒|噻|嘞|咧|喽|咯|啰|呗|哇|滴|嘅|哩|哟|嘢|喇|咗",
    ),
];

/// Chinese phrases that are recognised by their sound in speech.
pub(super) const HOMOPHONES: &str = "人工|客服|转人工|转接|找真人|接线员|话务员|救护车|确认|取消|没错|提交|再说一遍|主菜单|返回菜单|没问题|不用了|稍等";
/// The same for typed text, where an input method picks the wrong characters.
pub(super) const MISTYPED: &str = "转人工|人工客服|人工服务";
/// Words that begin a new statement where the punctuation is missing: "no it's 4702".
pub(super) const OPENERS: &str = "i|im|id|it|its|thats|the|my|not|but|make it|change|just|我要|我想|我是|帮我|应该|改成|但是|不过|是";
/// Alone, these ask for a repetition.
pub(super) const PUZZLED: &str = "what|huh|什么|啥";

// The lists below are searched in the rest of the message.

/// At its start, these take back a yes.
pub(super) const RESERVATIONS: &str = "but|except|unless|only if|if|not|dont|do not|maybe|later|let me|但|不过|可是|如果|先别|先不|别|不要|我再|让我";
pub(super) const HEDGES: &str = "bye|goodbye|再见|拜拜|挂了|i see|got it|understood|i will|ill|i may|i could|need to|to think|let me|a look|maybe|later|not sure|\
    知道了|明白|了解|懂了|收到|我再|我先|让我|暂时|想想|想一下|想下|考虑|商量|再说|回头";
/// Beside an oath, these are sarcasm.
pub(super) const PRAISE: &str =
    "great|perfect|nice|lovely|excellent|awesome|cool|good|太好|真好|真行";
pub(super) const CORRECTS: &str = "actually|i meant|i mean|i said|instead|should be|should have been|make it|make that|change it|change that|\
    change the|is wrong|was wrong|is incorrect|is not right|isnt right|is not correct|wrong number|wrong date|wrong card|wrong address|\
    改成|改为|改到|换成|改一下|修改|更正|应该是|说错|写错|打错|记错|搞错|弄错|错了|不对|我是说|说的是";
pub(super) const DECLINES: &str = "dont want|do not want|dont wanna|dont need|do not need|no need|no longer want|no longer need|not trying to|\
    not asking|not looking to|rather not|dont wish|didnt ask|不想|不用|不要|不需要|不必|无需|不打算|不是要|不是想|不是来|没想|没说要|先不|先别";
pub(super) const FORGOT: &str = "dont know my|dont know the|do not know the|do not know my|dont remember|do not remember|cant remember|\
    cannot remember|cant recall|forgot my|forgot the|dont have the|dont have my|dont have it|不记得|记不清|记不得|记不住|想不起来|忘了|忘记|不知道|不在身边";
pub(super) const FURTHER: &str = "more|some more|any more|one more|another|any other|next story|next item|next headline|next news|更多|还有别的|\
    还有其他|还有什么|换一|换个|再来|下一条";
pub(super) const HOW_TO: &str = "how do|how can|how to|how does|how would|how should|how is it|how long|how often|how soon|how come|how many days|why|\
    what happens|what if|what should|what do i|what documents|what does|where can|where do|where to|is it possible|do i need|do i have to|\
    should i|does it cost|will it cost|is there a fee|is there a charge|any fee|is it free|the fee for|the process|the procedure|\
    怎么|怎样|如何|咋|为什么|为啥|为何|多久|多长时间|流程|手续|什么材料|哪些材料|什么条件|需要什么|要带什么|收费吗|要钱吗|免费吗|收费标准|要多少钱|\
    去哪|在哪办|在哪里办|哪里可以|什么是|是否|要不要|会不会|还能|还可以";
