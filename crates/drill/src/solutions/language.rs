//! The names in a solution's files, in the language of the centre that gets them.

use tandem_settings::config::centre::Language;

/// The keys whose values are replaced. `name_zh` and the like stay.
const KEYS: [&str; 6] = ["name", "label", "title", "solved", "handed-on", "call-back"];

const NAMES: &[(&str, &str)] = &[
    ("Administrator", "管理员"),
    ("Ana", "安娜"),
    ("App", "手机应用"),
    ("Bo 博", "李博"),
    ("City code", "城市代码"),
    ("Driver service", "车主服务热线"),
    ("Fax", "传真"),
    ("Follow-up", "回访"),
    ("Handed on", "已转交"),
    ("Jie 洁", "周洁"),
    ("Kai 凯", "吴凯"),
    ("Lu 璐", "陈璐"),
    ("Office hours", "办公时间"),
    ("Order line", "订购热线"),
    ("Outbound sales", "外呼销售"),
    ("Provider", "运营商"),
    ("Returned calls", "客户回电"),
    ("Rui 瑞", "王瑞"),
    ("SMS", "短信"),
    ("Service line", "客服热线"),
    ("Service", "客服"),
    ("Share", "股票"),
    ("Solved", "已解决"),
    ("Sue", "苏珊"),
    ("Tao 涛", "张涛"),
    ("Wants to be called back", "需要回电"),
    ("WeChat", "微信"),
    ("Work order created", "已建工单"),
];

const ENGLISH_REPLY: &str =
    "[[template]]\nid = \"hello-en\"\ntext = \"Hello, this is {agent}. How can I help?\"\n\n";

/// A configuration or a flow. Without a language, it stays as it is shipped.
pub(super) fn translated(text: &str, language: Option<Language>) -> String {
    let Some(language) = language else { return text.to_owned() };
    let is_chinese = language == Language::Zh;
    let text = if is_chinese { text.replace(ENGLISH_REPLY, "") } else { text.to_owned() };
    let translation = |line: &str| {
        let (key, value) = line.split_once(" = ").filter(|(key, _)| KEYS.contains(key))?;
        let (english, chinese) = NAMES
            .iter()
            .find(|(english, chinese)| [*english, *chinese].contains(&value.trim_matches('"')))?;
        Some(format!("{key} = \"{}\"", if is_chinese { chinese } else { english }))
    };
    text.lines().map(|line| translation(line).unwrap_or_else(|| line.to_owned()) + "\n").collect()
}
