//! The bot's own sentences.

/// A text in English and in Chinese.
pub(crate) type Words = [&'static str; 2];

pub(crate) const ASK: Words = ["What would you like to know?", "请问您想了解什么？"];
pub(crate) const HOW_CAN_I_HELP: Words = ["How can I help you?", "请问有什么可以帮您？"];
pub(crate) const ANYTHING_ELSE: Words =
    ["Is there anything else I can do for you?", "请问还有什么可以帮您？"];
pub(crate) const ANOTHER_QUESTION: Words =
    ["Do you have another question?", "请问还有其他问题吗？"];
pub(crate) const WHICH: Words = ["Do you mean one of these?", "您想问的是不是："];
pub(crate) const WHICH_TASK: Words = ["Do you mean one of these?", "您需要的是不是："];
pub(crate) const DO_YOU_MEAN: Words = ["Do you mean this:", "您的意思是不是："];
pub(crate) const OR: Words = ["Or this:", "还是："];
pub(crate) const YES_OR_NO: Words = ["Please say yes or no.", "请说“是的”或“不是”。"];
pub(crate) const FIRST_OR_SECOND: Words =
    ["Say the first, the second, or neither.", "请说“第一个”、“第二个”或“都不是”。"];
pub(crate) const YES_OR_NO_BY_KEYS: Words =
    ["For yes, press 1. For no, press 2.", "是请按1，否请按2。"];
pub(crate) const PERSON_BY_KEY: Words = ["For a person, press 0.", "人工服务请按0。"];
pub(crate) const UNKNOWN: Words = [
    "I don't know the answer to that. You can ask in other words, or ask for a person.",
    "抱歉，这个问题我还不会回答。您可以换一种说法，或者转人工。",
];
pub(crate) const NO_ANSWER: Words =
    ["I don't know the answer to that.", "抱歉，这个问题我还不会回答。"];
pub(crate) const NOT_UNDERSTOOD: Words =
    ["Sorry, I did not understand.", "抱歉，我没有明白您的意思。"];
pub(crate) const REPHRASE: Words = ["Could you say it in other words?", "请换一种说法。"];
pub(crate) const WELCOME: Words = ["You're welcome.", "不客气。"];
pub(crate) const GLAD: Words = ["All right. Have a good day.", "好的，祝您生活愉快。"];
pub(crate) const GOODBYE: Words = ["Goodbye.", "再见。"];
pub(crate) const HELPED: Words = ["Did this help?", "以上内容是否解决了您的问题？"];
pub(crate) const STILL_THERE: Words = ["Are you still there?", "请问您还在吗？"];
pub(crate) const TAKE_YOUR_TIME: Words = ["Take your time.", "好的，不着急。"];
pub(crate) const CANCELLED: Words =
    ["All right, I have stopped. Nothing was changed.", "好的，已取消，没有为您办理。"];
pub(crate) const CORRECTED: Words = ["I have changed that.", "好的，已修改。"];
pub(crate) const GO_AHEAD: Words =
    ["Is that right, and shall I go ahead?", "信息正确，确认办理吗？"];
pub(crate) const WHAT_TO_CHANGE: Words = [
    "Which detail should I change? You can also cancel.",
    "请问哪一项需要修改？您也可以说“取消”。",
];
pub(crate) const ALREADY_DONE: Words =
    ["I have done that already, so I will not do it twice.", "这件事刚才已经办理，不会重复提交。"];
pub(crate) const TOO_LATE: Words = [
    "That is already submitted, so a colleague has to change it.",
    "这件事已经提交，需要人工客服为您修改。",
];
pub(crate) const HANDING_OVER: Words = [
    "I will pass you to a colleague, with what you have told me.",
    "正在为您转接人工客服，您说过的内容会一并转达。",
];
pub(crate) const EMERGENCY: Words = [
    "If anybody is in danger, call the emergency services now.",
    "如有人身危险，请立即拨打紧急电话。",
];
pub(crate) const ANY_DANGER: Words =
    ["Is anybody in danger right now?", "请问现在是否有人处于危险中？"];
pub(crate) const MASKED: Words = [
    "I have hidden that number, because it might be your code.",
    "这个数字可能是您的密码，已为您隐藏。",
];
pub(crate) const NEEDED: Words = [
    "I cannot go on without that. You can cancel, or ask for a person.",
    "没有这项信息无法继续办理。您可以取消，或者转人工。",
];
pub(crate) const USE_KEYS: Words =
    ["Please type it on your keypad, then press the hash key.", "请用按键输入，以井号键结束。"];
pub(crate) const OR_KEYS: Words =
    ["You can also type it, then press the hash key.", "也可以按键输入，以井号键结束。"];
pub(crate) const DATE_BY_KEYS: Words =
    ["Type the month and the day as four digits.", "请按键输入月份和日期，共四位数字。"];
pub(crate) const AMOUNT_BY_KEYS: Words =
    ["Use the star key for the decimal point.", "小数点请按星号键。"];
pub(crate) const NO_NUMBER: Words = ["I found no number in that.", "我没有找到号码。"];
pub(crate) const NO_AMOUNT: Words =
    ["I need an amount above zero, such as 35.50.", "我需要一个大于零的金额，比如35.5元。"];
pub(crate) const NO_DATE: Words =
    ["I need a date, such as yesterday or March 5.", "我需要一个日期，比如昨天或3月5日。"];
pub(crate) const NO_FUTURE_DATE: Words =
    ["I need a date from today on, such as tomorrow.", "我需要今天或以后的日期，比如明天。"];
pub(crate) const NO_PLACE: Words =
    ["I need a street, a building or the name of a place.", "我需要具体的路名、楼号或地名。"];
pub(crate) const NO_RESULT: Words =
    ["Sorry, our system did not give me the result.", "抱歉，系统没有返回结果。"];
pub(crate) const NO_SUCH_DATE: Words = ["There is no such date.", "没有这个日期。"];
pub(crate) const NO_PHONE: Words =
    ["That is not a complete phone number.", "这不是一个完整的电话号码。"];
pub(crate) const AMBIGUOUS: Words =
    ["That could mean more than one thing.", "我不确定您指的是哪一个。"];
pub(crate) const OFFER_SMS: Words = [
    "There is more. Shall I send you the whole answer by text message?",
    "内容较多，需要把完整内容用短信发给您吗？",
];
pub(crate) const SMS_SENT: Words = ["The text message is on its way.", "好的，短信正在发送。"];
pub(crate) const SMS_FAILED: Words =
    ["Sorry, I could not send the text message.", "抱歉，短信没能发出。"];
pub(crate) const READ_ON: Words = ["Would you like to hear more?", "需要继续听吗？"];

/// The whole sentences, which can be rendered before any call.
pub(crate) const SENTENCES: &[Words] = &[
    ASK,
    HOW_CAN_I_HELP,
    ANYTHING_ELSE,
    ANOTHER_QUESTION,
    WHICH,
    WHICH_TASK,
    DO_YOU_MEAN,
    OR,
    YES_OR_NO,
    FIRST_OR_SECOND,
    YES_OR_NO_BY_KEYS,
    PERSON_BY_KEY,
    UNKNOWN,
    NO_ANSWER,
    NOT_UNDERSTOOD,
    REPHRASE,
    WELCOME,
    GLAD,
    GOODBYE,
    HELPED,
    STILL_THERE,
    TAKE_YOUR_TIME,
    CANCELLED,
    CORRECTED,
    GO_AHEAD,
    WHAT_TO_CHANGE,
    ALREADY_DONE,
    TOO_LATE,
    HANDING_OVER,
    EMERGENCY,
    ANY_DANGER,
    NEEDED,
    USE_KEYS,
    OR_KEYS,
    DATE_BY_KEYS,
    AMOUNT_BY_KEYS,
    NO_NUMBER,
    NO_AMOUNT,
    NO_DATE,
    NO_FUTURE_DATE,
    NO_PLACE,
    NO_RESULT,
    NO_SUCH_DATE,
    NO_PHONE,
    AMBIGUOUS,
    OFFER_SMS,
    SMS_SENT,
    SMS_FAILED,
    READ_ON,
];

pub(crate) const ASK_SLOT: Words = ["What is the {}?", "请告诉我您的{}。"];
pub(crate) const BACK_TO: Words = ["Back to this: {}.", "我们继续：{}。"];
pub(crate) const CONFIRM: Words = ["Please check: {}.", "请您核对：{}。"];
pub(crate) const OFFER_TASK: Words =
    ["I can do this for you now: {}. Shall I?", "我现在就可以为您办理：{}。需要吗？"];
pub(crate) const PRESS: Words = ["{}: press {}.", "{}请按{}。"];
pub(crate) const DETAIL: Words = ["{}: {}", "{}：{}"];
pub(crate) const LENGTH: Words = ["The {} has {} digits.", "{}应为{}位数字。"];
pub(crate) const LENGTH_GIVEN: Words = ["You gave me {}.", "您提供的是{}位。"];
pub(crate) const RANGE: Words = ["{} to {}", "{}到{}"];
pub(crate) const NOT_SERVED: Words = ["Sorry, I have nothing for {}.", "抱歉，暂不支持{}。"];
pub(crate) const CHOICES: Words = ["You can choose from: {}.", "可以选择：{}。"];
pub(crate) const IS_WRONG: Words = ["the {} is wrong", "{}不对"];
pub(crate) const OWN_NUMBER: Words = ["the one you are calling from", "本机号码"];
pub(crate) const COMMA: Words = [", ", "、"];
pub(crate) const YES: Words = ["Yes", "是的"];
pub(crate) const NO: Words = ["No", "不是"];
pub(crate) const SOLVED: Words = ["Yes", "已解决"];
pub(crate) const NOT_SOLVED: Words = ["No, a person please", "未解决，转人工"];
pub(crate) const AGREE: Words = ["Yes, go ahead", "确认办理"];
pub(crate) const CHANGE: Words = ["Change something", "需要修改"];
pub(crate) const CANCEL: Words = ["Cancel", "取消"];
pub(crate) const SKIP: Words = ["Skip", "跳过"];
pub(crate) const PERSON: Words = ["A person", "转人工"];
pub(crate) const OTHER_TASKS: Words = ["Also asked for", "其他事项"];

/// Answers that recognition listens for.
pub(crate) const AGREEING: Words =
    ["yes|correct|that's right|go ahead|no|wrong", "是的|对的|确认|没错|不是|不对|不用了"];
pub(crate) const CHOOSING: Words = ["the first|the second|neither", "第一个|第二个|都不是"];
pub(crate) const LEAVING: Words =
    ["no thanks|that's all|nothing else|goodbye", "没有了|不用了|再见"];
pub(crate) const SKIPPING: Words = ["skip|I don't know", "跳过|不知道"];
pub(crate) const REPAIRING: Words = ["cancel|repeat|main menu", "取消|再说一遍|返回"];

/// The text in a language, with `values` in place of each `{}`.
pub(crate) fn fill(words: Words, language: &str, values: &[&str]) -> String {
    let values = values.iter().copied().chain(std::iter::repeat(""));
    let parts = words[usize::from(language == "zh")].split("{}");
    parts.zip(values).flat_map(<[&str; 2]>::from).collect()
}
