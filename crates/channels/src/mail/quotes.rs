//! Where an answer ends and the history that it quotes begins. No word is dropped, and in doubt all is the answer.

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
const FROM: &[&str] =
    &["from", "von", "de", "da", "van", "от", "差出人", "发件人", "寄件者", "寄件人"];
const DATE: &[&str] = &[
    "sent",
    "date",
    "gesendet",
    "datum",
    "envoyé",
    "enviado",
    "enviadoel",
    "enviadaem",
    "inviato",
    "verzonden",
    "отправлено",
    "送信日時",
    "发送时间",
    "发送日期",
    "日期",
    "时间",
    "寄件日期",
];
const SUBJECT: &[&str] = &[
    "subject",
    "betreff",
    "objet",
    "asunto",
    "assunto",
    "oggetto",
    "onderwerp",
    "тема",
    "件名",
    "主题",
    "主旨",
];
/// Gmail, Apple Mail, Thunderbird.
const WROTE: &[&str] = &[
    "wrote",
    "schrieb",
    "a écrit",
    "escribió",
    "escreveu",
    "ha scritto",
    "schreef",
    "写道",
    "寫道",
];

pub(super) fn is_reply(subject: &str) -> bool {
    has_label(subject, REPLIES)
}

pub(super) fn is_forward(subject: &str) -> bool {
    has_label(subject, FORWARDS)
}

/// An answer, with the quotes that stand between its own words, and the history at its end.
pub(super) fn split(text: &str) -> (String, String) {
    let lines: Vec<&str> = text.lines().collect();
    let unmarked = unmarked_history(&lines);
    let end = if unmarked.is_some() { lines.len() } else { signature(&lines) };
    let start = marked_history(&lines[..unmarked.unwrap_or(end)]);
    let joined = |lines: &[&str]| lines.join("\n").trim().to_owned();
    let (own, history) = (joined(&lines[..start]), joined(&lines[start..end]));
    if own.is_empty() || lines[start..end].iter().all(|line| is_filler(line)) {
        return (text.trim().to_owned(), String::new());
    }
    (joined(&[&own, "", &joined(&lines[end..])]), history)
}

/// Where a history without `>` begins. It reaches to the end. A forwarded mail is no history.
fn unmarked_history(lines: &[&str]) -> Option<usize> {
    for (at, line) in lines.iter().enumerate().filter(|(_, line)| !is_quoted(line)) {
        if is_one_of(line, FORWARD_RULES) {
            return None;
        }
        let mut below = lines[at + 1..].iter().take(16).filter(|line| !line.trim().is_empty());
        if is_head(line, below.clone()) {
            return Some(at);
        }
        let Some(start) = introduction(&lines[..=at]) else { continue };
        let is_certain = is_rule(line) || start < at || is_dated(line) && line.contains('@');
        if is_certain && !below.next().is_some_and(|next| is_quoted(next)) {
            return Some(start);
        }
    }
    None
}

/// Where the lines with `>` at the end begin, with the line that introduces them.
fn marked_history(lines: &[&str]) -> usize {
    let after_last = |lines: &[&str], is_skipped: fn(&str) -> bool| {
        lines.iter().rposition(|line| !is_skipped(line)).map_or(0, |at| at + 1)
    };
    let mut start = lines.len();
    loop {
        let end = after_last(&lines[..start], is_filler);
        let block = after_last(&lines[..end], is_quoted);
        // ">30 degrees" is the writer's own, but NetEase introduces quotes that look the same.
        let is_marked = |line: &&str| matches!(line.as_bytes().get(1), None | Some(b' ' | b'>'));
        start = match introduction(&lines[..after_last(&lines[..block], is_filler)]) {
            Some(at) if block < end => at,
            _ if lines[block..end].iter().any(is_marked) => block,
            _ => return end,
        };
    }
}

/// Where a signature or a list's footer begins that stands below the last quote. Else the end.
fn signature(lines: &[&str]) -> usize {
    let after = lines.iter().rposition(|line| is_quoted(line)).map_or(lines.len(), |at| at + 1);
    let next = (after..lines.len()).find(|at| !lines[*at].trim().is_empty());
    next.filter(|at| is_filler(lines[*at])).unwrap_or(lines.len())
}

/// Where "On Monday, Ana wrote:" or the like begins, if these lines end with it.
fn introduction(lines: &[&str]) -> Option<usize> {
    let (line, above) = lines.split_last().filter(|(line, _)| !is_quoted(line))?;
    // Gmail wraps a long one.
    let is_wrapped = || !is_dated(line) && above.last().is_some_and(|above| is_dated(above));
    match is_attribution(line) {
        true => Some(above.len() - usize::from(is_wrapped())),
        false => is_rule(line).then_some(above.len()),
    }
}

fn is_quoted(line: &str) -> bool {
    line.starts_with('>')
}

/// Empty, or a divider.
fn is_filler(line: &str) -> bool {
    line.chars().all(|c| "_-".contains(c) || c.is_whitespace())
}

fn is_rule(line: &str) -> bool {
    line.contains("--") && is_one_of(line, RULES)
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
    // In any language it has a year and an address.
    let is_telling = || {
        WROTE.iter().any(|verb| line.contains(verb))
            || line.contains("20") && line.contains('@') && line.contains('<')
    };
    line.len() < 400 && line.ends_with([':', '：']) && is_telling()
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
