//! The names in a solution's files and its greeting, in the language of the centre that gets them.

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

/// What a flow has if it greets in English, and if it greets in Chinese. The first is the language that it starts with.
const GREETING: [[&str; 2]; 5] = [
    [r#"variables = { bot_language = "en" }"#, r#"variables = { bot_language = "zh" }"#],
    [r#""中文请按 8。", language = "zh""#, r#""For English, press 8.", language = "en""#],
    [r#""written_in", equals = "zh""#, r#""written_in", equals = "en""#],
    [r#""chinese""#, r#""english""#],
    [".chinese]", ".english]"],
];

/// A flow that greets in English, and one that greets in Chinese.
const GREETING_FLOWS: [&str; 2] = [
    include_str!("../../../../config/solutions/utility/flows/main.toml"),
    include_str!("../../../../config/solutions/etc/flows/main.toml"),
];

/// The task that changes to the other language, with its step.
fn language_task(flow: &str) -> Option<&str> {
    let start = flow.find("[tasks.chinese]").or_else(|| flow.find("[tasks.english]"))?;
    flow.get(start..flow.find("[steps.switched]")?)
}

/// A flow that greets in the other language gets its two languages exchanged. Any other text stays as it is.
fn greeting_in(text: String, is_chinese: bool) -> String {
    let start = text.lines().find(|line| GREETING[0].contains(line));
    if start != Some(GREETING[0][usize::from(!is_chinese)]) {
        return text;
    }
    let exchange = |line: String, &[one, other]: &[&str; 2]| {
        if line.contains(one) { line.replace(one, other) } else { line.replace(other, one) }
    };
    let lines = text.split_inclusive('\n');
    let flow: String = lines.map(|line| GREETING.iter().fold(line.to_owned(), exchange)).collect();
    match language_task(&flow).zip(language_task(GREETING_FLOWS[usize::from(is_chinese)])) {
        Some((own, wanted)) => flow.replace(own, wanted),
        None => flow,
    }
}

/// A configuration or a flow. Without a language, it stays as it is shipped.
pub(super) fn translated(text: &str, language: Option<Language>) -> String {
    let Some(language) = language else { return text.to_owned() };
    let is_chinese = language == Language::Zh;
    let text = if is_chinese { text.replace(ENGLISH_REPLY, "") } else { text.to_owned() };
    let text = greeting_in(text, is_chinese);
    let translation = |line: &str| {
        let (key, value) = line.split_once(" = ").filter(|(key, _)| KEYS.contains(key))?;
        let (english, chinese) = NAMES
            .iter()
            .find(|(english, chinese)| [*english, *chinese].contains(&value.trim_matches('"')))?;
        Some(format!("{key} = \"{}\"", if is_chinese { chinese } else { english }))
    };
    text.lines().map(|line| translation(line).unwrap_or_else(|| line.to_owned()) + "\n").collect()
}

#[cfg(test)]
mod tests {
    use toml_edit::DocumentMut;

    use super::{Language, translated};
    use crate::solutions::Solution;

    #[test]
    fn a_bot_greets_in_the_language_of_its_centre_and_offers_the_other() {
        for name in ["hotline", "etc", "utility", "car"] {
            for (language, first, second, step, title) in [
                (Language::En, "en", "zh", "chinese", "Continue in Chinese"),
                (Language::Zh, "zh", "en", "english", "Continue in English"),
            ] {
                let shipped = name.parse::<Solution>().unwrap().flow.1;
                let flow: DocumentMut = translated(shipped, Some(language)).parse().unwrap();
                let steps = &flow["steps"];
                assert_eq!(flow["variables"]["bot_language"].as_str(), Some(first), "{name}");
                assert_eq!(steps[step]["variables"]["bot_language"].as_str(), Some(second));
                if name != "car" {
                    let hint = &steps["language_hint"]["prompts"];
                    assert_eq!(hint["language"].as_str(), Some(second), "{name}");
                    assert_eq!(flow["tasks"][step]["title"]["en"].as_str(), Some(title), "{name}");
                    assert!(steps["bot"]["tasks"].to_string().contains(step), "{name}");
                }
            }
        }
    }
}
