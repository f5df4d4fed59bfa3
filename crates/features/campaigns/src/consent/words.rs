//! What the words of a list say about calling a person. Only known words are a yes, so a refusal in unknown words is never one.

use std::cell::RefCell;
use std::collections::{BTreeMap, HashMap};
use std::sync::LazyLock;

use jiff::civil::Date;
use tandem_sheets::cells::{is_among, is_placeholder};
use tandem_store::words::squeezed;

use super::{dates, headings, requests};

/// What a lead's values say, from the most permissive to the least.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reading {
    /// The person has consented.
    Yes,
    /// A planner has to say what the value means.
    Unclear,
    /// There is no consent. A campaign that needs none may call.
    No,
    /// The person has refused or withdrawn. The lead is never called.
    Objects,
    /// The same, and its numbers belong on the do-not-call list.
    DoNotCall,
}

/// Texts whose reading a thread remembers, and the longest of them. Beyond that number, it begins again.
const REMEMBERED_MAX: usize = 1_000;
const REMEMBERED_BYTES_MAX: usize = 200;

const TRUE: &str = "yes y true t 1 x ✓ ✔ √ ja wahr oui si sí 是 是的 有";
const FALSE: &str = "no n false f 0 nein falsch non 否 不 不是";

/// Words that say yes, or name the place where consent is given.
const EVIDENCE: &str = "yes true ja ok agreed accepted granted given consented confirmed subscribed signed optin optedin \
    form webform signup contract written verbal erteilt zugestimmt eingewilligt formular vertrag";
const EVIDENCE_ZH: [&str; 7] = ["同意", "授权", "订阅", "表单", "合同", "门店", "书面"];

/// Words that may stand beside those.
const FILLERS: &str =
    "consent web website online paper phone store double express on at in by via am pm t z utc";
const FILLERS_ZH: [&str; 12] =
    ["已", "客户", "本人", "网页", "官网", "在线", "电话", "口头", "登记", "年", "月", "日"];

/// The beginnings of words that refuse.
const OBJECTIONS: &str = "unsub optout optedout remov withdr revok refus declin denied reject objected donot dnc widerr widersp abgelehnt abgemeldet";
const OBJECTIONS_ZH: [&str; 8] =
    ["撤回", "撤销", "退订", "拒绝", "不同意", "勿扰", "禁呼", "黑名单"];

/// A plain no is one of these before words of `EVIDENCE`, `FILLERS` and `MISSING`. Other words may make it a refusal.
const NEGATIONS: &str = "no not false nein nicht kein keine";
const MISSING: &str = "yet obtained recorded file einwilligung";
const NEGATIONS_ZH: &str =
    "未同意 未授权 未取得 未取得同意 未取得授权 未获 未获同意 未获授权 没有同意";

/// Words that limit what follows `yes:`.
const CAVEATS: &str = "no not never none dont doesnt without except but only unless if however stop expired ended lapsed cancelled \
    canceled pending unconfirmed maybe nicht kein keine nur aber abgelaufen";
const CAVEATS_ZH: &str = "不 未 勿 别再 仅 只 但 除外 过期 失效 取消 待";

/// Consent to these is none to calls. Beside a word of `EVIDENCE`, or after one of `MEANS`, they say how it was given.
const OTHER_CHANNELS: &str = "email emails mail sms text texts whatsapp newsletter";
const MEANS: &str = "by via per in from";

/// What else says yes or no in a column that forbids calls. Some databases write true as -1.
const SET: &str = "-1 active on enabled set listed registered";
const CLEAR: &str = "allow allowed clear clean ok off inactive disabled 正常";

/// Headings and statuses, without spaces. DNC, DNCL and DNCC are VICIdial's.
const DO_NOT_CALL: &str = "dnc dncl dncc dnd donotdisturb donotcall dontcall donotphone donotdial donotcontact donotallowphonecalls nocall nocalls \
    nichtanrufen 禁呼 禁止呼叫 禁止外呼 请勿来电 拒绝来电 勿扰 免打扰 请勿打扰";
const OPTED_OUT: &str = "optout optedout phoneoptout calloptout optedoutofcalls unsubscribe unsubscribed consentwithdrawn consentrevoked \
    blacklist blacklisted werbesperre 黑名单 撤回同意";

/// Headings under which a no is a refusal. A yes is no evidence of consent.
const MAY_CALL: &str = "oktocall okaytocall oktophone oktocontact cancall maycall cancontact maycontact callable contactable \
    allowcalls allowphonecalls callsallowed 可呼叫 可外呼 可联系 允许呼叫 允许外呼";

/// A heading that consists of these parts asks for permission, so that a yes allows the call. It needs one of `GRANTS`, or
/// one of `MODALS` and one of `CALLS`. Any other part, such as "no" or "missing", might reverse it.
const GRANTS: &str = "permission permissions permitted consent consented optin optedin allowed subscribed marketing 同意 授权 允许 许可 营销";
const MODALS: &str = "may can ok okay allow allows accept accepts agreed byphone 可以 可 可否 接受";
const CALLS: &str =
    "call calls called calling phone telephone contact contacted 电话 联系 呼叫 外呼 来电";
const NEUTRAL: &str = "to be by for given granted sales status customer 客户 是否";

/// Headings of further columns that matter.
const STATUS: &str = "status dncstatus contactstatus callstatus customerstatus disposition lastdisposition tags class 状态 客户状态 线索状态 标签";
const CONSENT: &str = "consent optin optedin consentstatus optinstatus marketingconsent phoneconsent callconsent consenttocall \
    tcpaconsent phoneoptin einwilligung 同意 客户同意 同意记录";

/// What a cell of a consent column says.
#[must_use]
pub fn read(text: &str) -> Reading {
    // An import asks several times for each row, and its rows repeat each other.
    thread_local! {
        static KNOWN: RefCell<HashMap<String, (Date, Reading)>> = RefCell::default();
    }
    let today = dates::today();
    let known = KNOWN.with_borrow(|known| known.get(text).copied());
    if let Some((_, reading)) = known.filter(|(day, _)| *day == today) {
        return reading;
    }
    let reading = read_anew(text);
    if text.len() <= REMEMBERED_BYTES_MAX {
        KNOWN.with_borrow_mut(|known| {
            if known.len() >= REMEMBERED_MAX {
                known.clear();
            }
            known.insert(text.to_owned(), (today, reading));
        });
    }
    reading
}

fn read_anew(text: &str) -> Reading {
    let text = bare(text);
    if is_false(&text) {
        return Reading::No;
    }
    let mut spaced = text.replace(|sign: char| !sign.is_alphabetic(), " ");
    for phrase in ["opt in", "opted in", "opt out", "opted out", "sign up", "do not"] {
        spaced = spaced.replace(phrase, &phrase.replace(' ', ""));
    }
    let words = Vec::from_iter(spaced.split_whitespace());
    // "Not opted out" and 未退订 are neither a refusal nor a yes.
    let mut objections = (0..words.len()).filter(|at| is_objection(words[*at]));
    let is_negated = |at: usize| {
        words[at].contains('未') || at > 0 && is_among(words[at - 1], "not never nicht")
    };
    if objections.any(|at| !is_negated(at)) || text == "stop" || is_do_not_call(&text) {
        Reading::Objects
    } else if is_among(&text, TRUE)
        || text.starts_with("yes:") && dates::is_current(&text) && !has_caveat(&text, &words[1..])
        || is_evidence(&text, &spaced) && !dates::has_future(&text)
    {
        Reading::Yes
    } else if is_plain_no(&words) {
        Reading::No
    } else {
        Reading::Unclear
    }
}

fn is_plain_no(words: &[&str]) -> bool {
    let Some((first, rest)) = words.split_first() else { return false };
    let is_known = |word: &str| [EVIDENCE, FILLERS, MISSING].iter().any(|of| is_among(word, of));
    (is_among(first, NEGATIONS) || is_among(first, NEGATIONS_ZH))
        && rest.iter().all(|&word| word != "phone" && is_known(word))
}

/// Whether the words after `yes:` take some of it back.
fn has_caveat(text: &str, words: &[&str]) -> bool {
    let has = |list: &str| words.iter().any(|word| is_among(word, list));
    has(CAVEATS)
        || text.contains("n't")
        || text.contains("n’t")
        || text.contains('?')
        || CAVEATS_ZH.split(' ').any(|part| text.contains(part))
        || has(OTHER_CHANNELS) && !has(EVIDENCE) && !has(MEANS) && !has(CALLS)
        || requests::is_request(text, false)
}

/// Whether it is a refusal or a no, and not only a placeholder.
pub(super) fn refuses(text: &str) -> bool {
    read(text) >= Reading::No && !is_placeholder(text) || bare(text) == "never"
}

/// Whether a refusal asks for no calls at all, and not only withdraws a consent.
pub(crate) fn is_do_not_call(text: &str) -> bool {
    is_among(&squeezed(text), DO_NOT_CALL)
}

fn bare(text: &str) -> String {
    text.trim().trim_end_matches(['.', '!', '。']).trim_end_matches(".0").to_lowercase()
}

fn is_false(text: &str) -> bool {
    is_placeholder(text) || is_among(text, FALSE)
}

/// What a cell says that has only a yes or a no.
pub(super) fn yes_or_no(text: &str) -> Option<bool> {
    let text = bare(text);
    is_among(&text, TRUE).then_some(true).or(is_among(&text, FALSE).then_some(false))
}

/// A consent value as it is stored. A future date is marked, or it would turn into consent when its day comes.
pub(crate) fn stored(text: String) -> String {
    const MARK: &str = "future date: ";
    let is_future = dates::has_future(&text) && read(&text) == Reading::Unclear;
    if is_future && !text.starts_with(MARK) { format!("{MARK}{text}") } else { text }
}

fn is_objection(word: &str) -> bool {
    OBJECTIONS.split(' ').any(|stem| word.starts_with(stem))
        || OBJECTIONS_ZH.iter().any(|stem| word.contains(stem))
}

/// Whether it names evidence or a date, and has no unknown word or sign.
fn is_evidence(text: &str, spaced: &str) -> bool {
    let mut rest = spaced.to_owned();
    if !rest.is_ascii() {
        rest = EVIDENCE_ZH.iter().fold(rest, |rest, word| rest.replace(word, " yes "));
        rest = FILLERS_ZH.iter().fold(rest, |rest, word| rest.replace(word, " "));
    }
    let numbers =
        Vec::from_iter(text.split(|sign: char| !sign.is_ascii_digit()).filter(|of| !of.is_empty()));
    let has_date =
        numbers.len() >= 3 && numbers.iter().any(|of| of.len() == 4 && of.starts_with("20"));
    numbers != ["0"]
        && text.chars().all(|sign| {
            sign.is_alphanumeric() || sign.is_whitespace() || "-_/.,:+#()，：（）".contains(sign)
        })
        && rest.split_whitespace().all(|word| is_among(word, EVIDENCE) || is_among(word, FILLERS))
        && (has_date || rest.split_whitespace().any(|word| is_among(word, EVIDENCE)))
}

/// A heading without what CRMs put around it, as in `Is_DNC__c`.
fn heading(name: &str) -> String {
    let name = squeezed(name.trim_end_matches("_c"));
    let prefixes = ["lead", "is", "has", "on", "是否"].into_iter();
    let name =
        prefixes.fold(name.as_str(), |name, prefix| name.strip_prefix(prefix).unwrap_or(name));
    name.trim_end_matches("flag").replace("dnclist", "dnc").replace("calllist", "call")
}

/// Whether a column with this heading can forbid a call, whatever else its words suggest.
pub(crate) fn is_flag(name: &str) -> bool {
    let name = heading(name);
    [DO_NOT_CALL, OPTED_OUT, MAY_CALL, CONSENT].iter().any(|names| is_among(&name, names))
}

/// Whether a heading asks for permission in so many words.
fn asks_permission(heading: &str) -> bool {
    static PARTS: LazyLock<Vec<&str>> = LazyLock::new(|| {
        [GRANTS, MODALS, CALLS, NEUTRAL].into_iter().flat_map(str::split_whitespace).collect()
    });
    let (mut rest, mut found) = (heading, Vec::new());
    while !rest.is_empty() {
        let fitting = PARTS.iter().copied().filter(|part| rest.starts_with(part));
        let Some(part) = fitting.max_by_key(|part| part.len()) else { return false };
        found.push(part);
        rest = &rest[part.len()..];
    }
    let has = |list: &str| found.iter().any(|part| is_among(part, list));
    has(GRANTS) || has(MODALS) && has(CALLS)
}

/// What a cell says under such a heading. A yes is no evidence of consent, and `no` is what a plain no means there.
fn read_permission(value: &str, no: Reading) -> Option<Reading> {
    match read(value) {
        Reading::Yes => None,
        _ if is_among(&bare(value), "allow allowed permitted 可以 允许 接受") => None,
        _ if is_placeholder(value) => {
            value.contains(char::is_alphanumeric).then_some(Reading::Unclear)
        }
        Reading::Unclear => Some(Reading::Unclear),
        Reading::No => Some(no),
        Reading::Objects | Reading::DoNotCall => Some(Reading::Objects),
    }
}

/// What a cell says in a column that forbids calls. `yes` is what a yes means there.
fn read_prohibition(value: &str, yes: Reading) -> Option<Reading> {
    let text = bare(value);
    if is_among(&text, TRUE) || is_among(&text, SET) {
        return Some(yes);
    }
    if is_false(&text) || is_among(&text, CLEAR) {
        return None;
    }
    let reading = read(value);
    let is_dated = reading == Reading::Yes && text.starts_with(|sign: char| sign.is_ascii_digit());
    Some(if is_dated || reading >= Reading::Objects { Reading::Objects } else { Reading::Unclear })
}

/// The kinds of column whose words are known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Column {
    Status,
    MayCall,
    DoNotCall,
    OptedOut,
    Consent,
    Permission,
    Other,
}

pub(super) fn column(name: &str) -> Column {
    let name = heading(name);
    let kinds = [
        (STATUS, Column::Status),
        (MAY_CALL, Column::MayCall),
        (DO_NOT_CALL, Column::DoNotCall),
        (OPTED_OUT, Column::OptedOut),
        (CONSENT, Column::Consent),
    ];
    match kinds.into_iter().find(|(names, _)| is_among(&name, names)) {
        Some((_, column)) => column,
        None if asks_permission(&name) => Column::Permission,
        None => Column::Other,
    }
}

pub(super) fn read_field(column: Column, value: &str) -> Option<Reading> {
    match column {
        Column::Status => {
            let has = |words| {
                value.split([',', ';', '|', '(', '，']).any(|part| is_among(&squeezed(part), words))
            };
            has(DO_NOT_CALL)
                .then_some(Reading::DoNotCall)
                .or(has(OPTED_OUT).then_some(Reading::Objects))
        }
        Column::MayCall => read_permission(value, Reading::Objects),
        Column::DoNotCall => read_prohibition(value, Reading::DoNotCall),
        Column::OptedOut => read_prohibition(value, Reading::Objects),
        Column::Consent => (!value.trim().is_empty()).then(|| read(value)),
        Column::Permission => read_permission(value, Reading::Unclear),
        Column::Other => None,
    }
}

/// The least permissive of what a lead's consent and fields say, with the value that says it.
#[must_use]
pub fn of_lead<'a>(
    consent: Option<&'a str>,
    fields: &'a BTreeMap<String, String>,
) -> (Reading, &'a str) {
    let consent = consent.unwrap_or_default();
    let others = fields.iter().filter_map(|(name, value)| {
        let column = headings::of(name).column;
        let reading = read_field(column, value)?;
        // An unclear value of another column is asked about as a flag, whose answer gives no consent.
        (reading != Reading::Unclear || column == Column::Consent)
            .then_some((reading, value.as_str()))
    });
    others.fold(
        (read(consent), consent),
        |worst, other| if other.0 > worst.0 { other } else { worst },
    )
}

/// The evidence that a planner has typed for all rows of a source. They need not be asked what it means.
#[must_use]
pub fn vouched(text: &str) -> String {
    if read(text) == Reading::Unclear { format!("yes: {text}") } else { text.to_owned() }
}
