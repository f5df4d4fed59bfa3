//! What an answer says, without the mails that it quotes. In doubt it keeps: a first mail and a forwarded one stay whole.

const REPLIES: &[&str] = &["re", "aw", "sv", "antw", "回复", "答复", "回覆", "答覆"];
const FORWARDS: &[&str] = &["fw", "fwd", "wg", "tr", "转发", "轉寄", "轉發"];
/// Between dashes, above a quote that has no marks: Outlook, QQ, NetEase.
const RULES: &[&str] = &[
    "original message",
    "original",
    "replied message",
    "ursprüngliche nachricht",
    "原始邮件",
    "原始郵件",
    "邮件原件",
    "回复的原邮件",
];
const FORWARD_RULES: &[&str] = &[
    "forwarded message",
    "begin forwarded message",
    "转发的邮件",
    "转发邮件信息",
    "下面是被转发的邮件",
];
/// The head of a quote as Outlook and Foxmail write it.
const FROM: &[&str] = &["from", "von", "de", "发件人", "寄件者", "寄件人"];
const DATE: &[&str] =
    &["sent", "date", "gesendet", "envoyé", "发送时间", "发送日期", "日期", "时间", "寄件日期"];
const SUBJECT: &[&str] = &["subject", "betreff", "objet", "主题", "主旨"];
/// Gmail, Apple Mail, Thunderbird.
const WROTE: &[&str] = &["wrote", "schrieb", "a écrit", "escribió", "写道", "寫道"];

pub(super) fn is_reply(subject: &str) -> bool {
    has_label(subject, REPLIES)
}

pub(super) fn is_forward(subject: &str) -> bool {
    has_label(subject, FORWARDS)
}

/// The words of an answer, also those between quotes and below them. All of it, if it has none of its own.
pub(super) fn cut(text: &str) -> String {
    let lines: Vec<&str> = text.lines().collect();
    let mut kept: Vec<&str> = Vec::new();
    for (at, line) in lines.iter().enumerate() {
        if is_quoted(line) {
            continue;
        }
        if is_one_of(line, FORWARD_RULES) {
            kept.extend(&lines[at..]);
            break;
        }
        let mut below = lines[at + 1..].iter().take(16).filter(|line| !line.trim().is_empty());
        if line.contains("--") && is_one_of(line, RULES) || is_head(line, below.clone()) {
            break;
        }
        if is_attribution(line) {
            // Gmail wraps a long one.
            let is_wrapped = !is_dated(line) && kept.last().is_some_and(|above| is_dated(above));
            let is_marked = below.next().is_some_and(|next| is_quoted(next));
            if is_wrapped {
                kept.pop();
            }
            if is_marked {
                continue;
            }
            if is_wrapped || is_dated(line) && line.contains('@') {
                break;
            }
        }
        if !line.trim().is_empty() || kept.last().is_some_and(|above| !above.trim().is_empty()) {
            kept.push(line);
        }
    }
    while kept
        .last()
        .is_some_and(|line| line.chars().all(|c| "_-".contains(c) || c.is_whitespace()))
    {
        kept.pop();
    }
    if kept.is_empty() { text.trim().to_owned() } else { kept.join("\n").trim().to_owned() }
}

fn is_quoted(line: &str) -> bool {
    line.starts_with('>')
}

fn is_one_of(line: &str, names: &[&str]) -> bool {
    let line = line.replace("&nbsp;", " ");
    let name = line.trim_matches(|c: char| "-:：".contains(c) || c.is_whitespace());
    names.iter().any(|known| known.eq_ignore_ascii_case(name))
}

fn is_head<'a>(line: &str, below: impl Iterator<Item = &'a &'a str> + Clone) -> bool {
    let has = |labels| below.clone().take(8).any(|line| has_label(line, labels));
    has_label(line, FROM) && has(DATE) && has(SUBJECT)
}

fn is_attribution(line: &str) -> bool {
    let line = line.trim_end();
    line.len() < 400 && line.ends_with([':', '：']) && WROTE.iter().any(|verb| line.contains(verb))
}

fn is_dated(line: &str) -> bool {
    ["On ", "At ", "Am ", "Le ", "在"].iter().any(|start| line.starts_with(start))
        && line.contains("20")
        && line.contains(':')
}

/// Whether one of these stands before the first colon. Mailers put stars around it and blanks within.
fn has_label(line: &str, labels: &[&str]) -> bool {
    let Some((label, _)) = line.split_once([':', '：']).filter(|(label, _)| label.len() < 30)
    else {
        return false;
    };
    let label = label.replace(|c: char| c == '*' || c.is_whitespace(), "").to_lowercase();
    labels.contains(&label.as_str())
}
