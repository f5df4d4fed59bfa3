//! Values in Mandarin, written in Chinese characters.

use crate::value::{PERCENT, Quantity, Value, YUAN, digits};

const DIGITS: [char; 10] = ['零', '一', '二', '三', '四', '五', '六', '七', '八', '九'];

const PLACES: [(u64, char); 5] =
    [(100_000_000, '亿'), (10_000, '万'), (1_000, '千'), (100, '百'), (10, '十')];

/// Words that count. Before them 2 is 两, and a long number is an amount.
const MEASURES: &str = "个 位 名 人 次 天 周 年 岁 小时 分钟 秒 点 件 张 条 笔 份 台 辆 家 项 种 倍 股 块 美元 欧元 港元 公里 千米 米 公斤 吨 积分";

pub(crate) fn is_measure(text: &str) -> bool {
    !text.starts_with("年级") && MEASURES.split(' ').any(|word| text.starts_with(word))
}

/// The words for a value between two texts.
pub(crate) fn say(value: &Value<'_>, before: &str, after: &str) -> String {
    match value {
        Value::Digits { plus, groups } => {
            // On the telephone 1 is 幺, because 一 sounds like 七.
            let groups: Vec<_> =
                groups.iter().map(|group| spelled(group).replace('一', "幺")).collect();
            format!("{}{}", if *plus { "加" } else { "" }, groups.join("，"))
        }
        Value::Dotted(parts) => {
            parts.iter().map(|part| spelled(part)).collect::<Vec<_>>().join("点")
        }
        Value::Ordinal(n) => format!("第{}", cardinal(*n)),
        Value::Date { year, month, day } => {
            let year = year.map(|year| spelled(&year.to_string()) + "年").unwrap_or_default();
            let day = day.map(|day| cardinal(day) + "日").unwrap_or_default();
            format!("{year}{}月{day}", cardinal(*month as u64))
        }
        Value::Time { hour, minute, second, has_period } => {
            time(*hour, *minute, *second, *has_period)
        }
        Value::Quantity(amount) => signed(amount, before.trim_end(), after.trim_start()),
    }
}

fn signed(amount: &Quantity<'_>, before: &str, after: &str) -> String {
    // The unit of a range follows its second number.
    let after_range =
        after.trim_start_matches(|c: char| c.is_ascii_digit() || " .-~–—到至".contains(c));
    let is_temperature = amount.unit.map_or_else(
        || after_range.starts_with(['℃', '℉', '°', '度']) || after_range.starts_with("摄氏度"),
        |unit| unit.chinese.ends_with('度'),
    );
    let sign = match amount.sign {
        Some('-') if is_temperature => "零下",
        Some('-') => "负",
        Some(_) => "正",
        None => "",
    };
    let is_year = (1000..2200).contains(&amount.whole)
        && amount.fraction.is_empty()
        && after_range.starts_with('年');
    match amount.unit.map(|unit| unit.chinese) {
        None if is_year && amount.scale.is_none() => spelled(&amount.whole.to_string()),
        None => format!(
            "{sign}{}",
            number(amount, is_measure(after) && !before.ends_with(['第', '按']))
        ),
        Some(PERCENT) => format!("{sign}{PERCENT}{}", number(amount, false)),
        Some(YUAN) if amount.scale.is_none() && amount.fraction.len() <= 2 => {
            format!("{sign}{}", yuan(amount))
        }
        Some(unit) => format!("{sign}{}{unit}", number(amount, !is_temperature)),
    }
}

fn number(&Quantity { whole, fraction, scale, unit, .. }: &Quantity<'_>, counts: bool) -> String {
    let fraction = if unit.is_some() { fraction.trim_end_matches('0') } else { fraction };
    let words = match fraction {
        "" if counts || scale.is_some() => count(whole),
        "" => cardinal(whole),
        _ => format!("{}点{}", cardinal(whole), spelled(fraction)),
    };
    words + scale.unwrap_or_default()
}

fn yuan(amount: &Quantity<'_>) -> String {
    let mut fraction = digits(amount.fraction);
    let (jiao, fen) = (fraction.next().unwrap_or(0), fraction.next().unwrap_or(0));
    let mut words = String::new();
    if amount.whole > 0 || jiao + fen == 0 {
        words = count(amount.whole) + YUAN;
    }
    if jiao > 0 {
        words.extend([DIGITS[jiao], '角']);
    } else if fen > 0 && amount.whole > 0 {
        words.push('零');
    }
    if fen > 0 {
        words.extend([DIGITS[fen], '分']);
    }
    words
}

fn time(hour: u64, minute: u64, second: u64, has_period: bool) -> String {
    let mut words = match (has_period, hour) {
        (false, _) | (true, 0) => count(hour),
        (true, ..12) => format!("上午{}", count(hour)),
        (true, 12) => "中午十二".to_owned(),
        (true, _) => format!("下午{}", count(hour - 12)),
    };
    words.push('点');
    if minute + second > 0 {
        words +=
            &format!("{}{}分", if (1..10).contains(&minute) { "零" } else { "" }, cardinal(minute));
    }
    if second > 0 {
        words += &format!("{}秒", cardinal(second));
    }
    words
}

fn spelled(text: &str) -> String {
    digits(text).map(|digit| DIGITS[digit]).collect()
}

/// A number of things.
fn count(n: u64) -> String {
    if n == 2 { "两".to_owned() } else { cardinal(n) }
}

fn cardinal(n: u64) -> String {
    let words = places(n);
    // 12 is 十二, but 112 is 一百一十二.
    words.strip_prefix("一十").map_or_else(|| words.clone(), |rest| format!("十{rest}"))
}

fn places(n: u64) -> String {
    let Some((size, name)) = PLACES.iter().find(|(size, _)| n >= *size) else {
        return DIGITS[n as usize].to_string();
    };
    let head = if n / size == 2 && *size >= 1_000 { "两".to_owned() } else { places(n / size) };
    match n % size {
        0 => format!("{head}{name}"),
        rest if rest < size / 10 => format!("{head}{name}零{}", places(rest)),
        rest => format!("{head}{name}{}", places(rest)),
    }
}
