//! The problems of a configuration that people meet at the desk, with their codes and translations.
//!
//! Problems of a node's own file are only printed in a terminal, and have no codes.

use tandem_center::DirectoryError;
use tandem_center::diagnostic::Diagnostic;

use super::destination;

tandem_center::diagnostics! {
    pub(super) trunk_certificate_incomplete():
        "a client certificate needs both tls_certificate and tls_key", "客户端证书需要同时设置 tls_certificate 和 tls_key";
    pub(super) emergency_routes_too_large(max):
        "the emergency routes take more than {max} bytes: list fewer numbers, or list them on fewer trunks",
        "紧急呼叫路由超过 {max} 字节：请减少号码，或只在部分中继上填写";
    pub(super) trunk_without_tls():
        "this trunk is set up for TLS, but would send in clear: add ;transport=tls here",
        "该中继设置了 TLS，但会以明文发送：请在此处加上 ;transport=tls";
    pub(super) config_key_unknown(key, place): "unknown key `{key}` in {place}", "{place} 中没有 {key}";
    pub(super) config_key_misspelled(key, place, nearest):
        "unknown key `{key}` in {place}; the nearest valid key is `{nearest}`", "{place} 中没有 {key}，是否指 {nearest}？";
    pub(super) config_section_of_node(section):
        "[{section}] is set for each node separately, in its own file", "[{section}] 属于各节点自己的文件";
    pub config_duplicate(key, value): "{key} {value:?} exists already", "{value} 已存在";
    pub config_listed_twice(value): "{value} exists already", "{value} 已存在";
    pub(super) config_name_too_long(length, max):
        "a name has at most {max} characters, this one {length}", "名称最多 {max} 个字符，现有 {length} 个";
    pub(super) config_secret_unquoted(): "a password or secret must be text in quotes", "密码或密钥必须写在引号中";
    pub(super) config_secret_not_kept(section, id, key):
        "{section} {id} has no earlier {key}: give one, or leave the key out",
        "{id} 没有可保留的密码：请重新填写",
        "{id} has no earlier password to keep: give one";
    pub(super) config_url_password_hidden(url):
        "the password in {url} is hidden, and is kept only for the same user and server: enter it again",
        "{url} 中的密码已隐藏，仅在用户名和服务器不变时保留：请重新填写";
    pub(super) config_secret_too_short(min): "a secret of at least {min} bytes is needed", "密钥至少需要 {min} 个字符";

    pub config_agent_unknown(name): "there is no agent {name}", "没有坐席 {name}";
    pub config_calendar_unknown(name):
        "there is no calendar {name}", "没有营业时间 {name}", "there are no opening hours {name}";
    pub config_channel_unknown(name): "there is no channel {name}", "没有渠道 {name}";
    pub config_number_unknown(number): "there is no number {number}", "没有号码 {number}";
    pub config_queue_unknown(name): "there is no queue {name}", "没有队列 {name}";
    pub(super) config_service_unknown(name): "there is no service {name}", "没有外部服务 {name}";
    pub(super) config_site_unknown(name): "no member of the cluster is at site {name}", "站点 {name} 没有节点";
    pub(super) web_entries_too_many(max): "this section can have at most {max} entries", "此部分最多 {max} 项";
    pub(super) web_origin_invalid():
        "write only the scheme and host, with the port if there is one, such as https://crm.example.com; no path or wildcard",
        "只填写协议、主机名和端口（如有），如 https://crm.example.com，不含路径和通配符";
    pub(super) call_page_url_invalid(max):
        "the address needs https:// or http:// and a host, no user name, at most {max} bytes, and placeholders only after the host",
        "地址须以 https:// 或 http:// 加主机名开头，不含用户名，最多 {max} 字节，占位符只能出现在主机名之后";
    pub(super) call_page_placeholder_unknown(name, known): "unknown placeholder {name}: use {known}", "未知的占位符 {name}，可用：{known}";
    pub(super) call_limit_trunk_unknown(name): "there is no trunk {name}", "没有中继 {name}";
    pub(super) call_limits_too_large(max):
        "the call limits take more than {max} bytes: use fewer entries or numbers", "呼出限额超过 {max} 字节，请减少条目或号码";
    pub config_team_unknown(name): "there is no team {name}", "没有班组 {name}";
    pub config_role_unknown(name): "there is no custom role {name}", "没有自定义角色 {name}";

    pub(super) team_lead_not_supervisor(name): "{name} is no supervisor, and cannot lead a team", "{name} 不是班长，不能担任组长";
    pub(super) scope_contradicts_queues(name):
        "{name} cannot both see everybody and be limited to supervised queues", "{name} 的管理范围不能既是所有人，又限于督导队列";
    pub(super) role_takes_no_calls(role):
        "the role {role} takes no calls or conversations: choose no queues", "角色 {role} 不接听电话或会话：请取消所选队列";
    pub(super) agent_range_overlaps(id): "agent {id} exists already", "坐席 {id} 已存在";
    pub(super) handler_with_queues():
        "a handler takes no calls", "承办人不接听电话：请取消所选队列", "a handler takes no calls: choose no queues";
    pub(super) phone_named_like_agent(name):
        "an agent is called {name}, and has a phone of that name", "已有名为 {name} 的坐席及其话机";
    pub(super) service_named_like_agent(name): "{name} is an agent", "{name} 是坐席";
    pub(super) service_fallback_loops(number): "number {number} leads back to the service", "号码 {number} 又转回该服务";
    pub(super) calendar_day_twice(days): "{days} contains a day that is listed already", "{days} 中有一天重复";

    pub(super) number_unanswered(what, keys):
        "{what} has exactly one of {keys}; this has none", "请选择由谁接听", "choose who answers";
    pub(super) number_answered_twice(what, keys, found):
        "{what} has exactly one of {keys}; this has {found}",
        "只能由一方接听，现在有：{found}",
        "only one can answer; this has {found}";
    pub(super) number_without_trunk(number):
        "no trunk leads to {number}", "没有中继可以呼叫 {number}", "no outside line leads to {number}";

    pub(super) queue_never_closes():
        "the queue never closes: it needs a calendar",
        "该队列始终营业：请先选择营业时间",
        "the queue never closes: choose its opening hours first";
    pub(super) queue_rings_out_of_order(ring, seconds):
        "ring {ring} begins after {seconds} s: the first must begin after 0 s, and each later than the one before",
        "第 {ring} 条规则在 {seconds} 秒后开始：第一条必须从 0 秒开始，之后每条都要晚于前一条";
    pub(super) queue_without_overflow():
        "callers have nowhere to go when no agent is there: set overflow_empty or overflow",
        "没有坐席时要转走客户，但没有说明转到哪里";
    pub(super) queue_without_level():
        "there is no level to choose by: the first ring must ask for skills", "按技能选择坐席时，第一条规则必须要求技能";
    pub(super) queue_flow_unheard(flow):
        "unanswered callers hear ringing instead of flow {flow}: remove waiting_flow, or answer = false",
        "未接通的客户只能听到回铃音：请打开“排队时应答”，或去掉排队流程",
        "unanswered callers hear ringing: answer them while they wait, or choose no flow";
    queue_overflow_too_long(queue, detail): "{detail}", "队列 {queue} 的溢出经过的队列过多";

    pub(super) trunk_password_without_user(): "a password needs a user", "填写密码时还需要用户名";
    pub(super) trunk_account_incomplete():
        "a registration needs a user and a password", "注册需要用户名和密码", "the account needs a user and a password";
    pub(super) trunk_limit_without_sources():
        "this trunk has a limit for incoming calls but no sources, so no call would belong to it: add sources",
        "限制呼入数量时需要填写来源地址";
    pub(super) trunk_trust_without_sources():
        "this trunk is trusted but has no sources, so no call would belong to it: add sources",
        "信任主叫信息时需要填写来源地址";
    pub(super) trunk_prefix_full(max): "at most {max} trunks share a prefix", "同一前缀最多 {max} 条中继";
    pub(super) trunk_source_taken(source):
        "calls from {source} already belong to another trunk", "来自 {source} 的呼叫已属于另一条中继";
    pub(super) trunk_headers_too_many(max): "a trunk has at most {max} extra headers", "每条中继最多 {max} 个附加头域";
    pub(super) trunk_header_twice(key, header):
        "`{key}` already writes {header}: remove one of the two", "{key} 已经会发送 {header}：请去掉其中一个";

    pub(super) capacity_default_twice():
        "another capacity names nobody already, and is that of all others", "已有一项未指定人员的容量，适用于其他所有人";
    pub(super) capacity_person_twice(name): "{name} has another capacity already", "{name} 已有另一项容量";
    pub(super) capacity_points_too_high(): "a person has 100 points", "每人最多 100 点";
}

// What the deserializer reports. Parameters are in the order of their places in the message.
tandem_center::diagnostics! {
    value_missing(key): "missing field `{key}`", "缺少必填项：{key}", "{key} is needed";
    value_out_of_range(value, min, max): "{value} is outside {min} to {max}", "{value} 超出范围 {min} 到 {max}";
    value_not_a_name(value, rule):
        "{value:?} is no name: {rule}",
        "{value} 不能用作名称：请使用字母、数字、点和短横线",
        "{value} cannot be a name: use letters, digits, dots and dashes";
    value_not_a_number(value, rule): "{value:?} is no number: {rule}", "{value} 不是号码";
    value_not_a_pattern(value, rule): "{value:?} is no pattern: {rule}", "{value} 不是号码", "{value} is no number";
    value_not_a_prefix(value, rule): "{value:?} is no prefix of numbers: {rule}", "{value} 不是号码前缀：应为 1 到 5 位数字";
    value_not_a_sip_uri(value, rule): "{value:?} is no SIP URI: {rule}", "{value} 不是有效地址";
    value_not_a_url(value, rule): "{value:?} is no address of a web service: {rule}", "{value} 不是网址";
    value_not_a_source(value, rule):
        "{value:?} is no address: {rule}", "{value} 不是地址，应类似 192.0.2.1 或 192.0.2.0/24";
    value_not_a_host(value, rule): "{value:?} is no host: {rule}", "{value} 不是主机名";
    value_not_a_zone(value, rule): "{value:?} is no time zone: {rule}", "没有时区 {value}";
    value_not_a_weekday(value, rule): "{value:?} is no weekday: {rule}", "{value} 不是星期，应类似 mon 或 mon-fri";
    value_not_a_day(value, rule): "{value:?} is no day: {rule}", "{value} 不是日期，应类似 2026-12-24 或 12-25";
    value_not_hours(value, rule): "{value:?} are no hours: {rule}", "{value} 不是时间段，应类似 08:00-12:00";
    value_not_a_header(value, problem): "invalid header {value:?}: {problem}", "头域 {value} 无效：{problem}";
}

/// Marks the places of parameters in a message.
const HOLE: &str = "§";

/// The code of an error of the deserializer. Serde passes errors on as text only, so the parameters
/// are read back from it.
pub(super) fn of_deserializer(message: &str) -> Diagnostic {
    let forms = [
        value_missing(HOLE),
        destination::destination_invalid(HOLE),
        value_not_a_header(HOLE, HOLE),
        value_not_a_name(HOLE, HOLE),
        value_not_a_number(HOLE, HOLE),
        value_not_a_pattern(HOLE, HOLE),
        value_not_a_prefix(HOLE, HOLE),
        value_not_a_sip_uri(HOLE, HOLE),
        value_not_a_url(HOLE, HOLE),
        value_not_a_source(HOLE, HOLE),
        value_not_a_host(HOLE, HOLE),
        value_not_a_zone(HOLE, HOLE),
        value_not_a_weekday(HOLE, HOLE),
        value_not_a_day(HOLE, HOLE),
        value_not_hours(HOLE, HOLE),
        value_out_of_range(HOLE, HOLE, HOLE),
    ];
    let filled = |form: Diagnostic| {
        let (mut reason, mut parts) = (form.reason?, form.message.split(HOLE));
        let mut rest = message.strip_prefix(parts.next()?)?;
        for ((_, value), part) in reason.params.iter_mut().zip(parts) {
            let (found, after) = if part.is_empty() { (rest, "") } else { rest.split_once(part)? };
            (*value, rest) = (found.to_owned(), after);
        }
        rest.is_empty().then_some(reason)
    };
    Diagnostic { message: message.to_owned(), reason: forms.into_iter().find_map(filled) }
}

/// The code of an error that only the whole directory shows.
#[must_use]
pub fn of_directory(error: &DirectoryError) -> Diagnostic {
    if let DirectoryError::OverflowCircle { queue } = error {
        return queue_overflow_too_long(queue, error);
    }
    if let DirectoryError::NoSuchFlow { flow, .. } = error {
        return Diagnostic {
            message: error.to_string(),
            ..destination::destination_flow_unknown(flow)
        };
    }
    error.to_string().into()
}

#[cfg(test)]
mod tests {
    use crate::config::Config;

    /// The reason of the first problem, as `name key=value …`, without the rule.
    fn reason(text: &str) -> String {
        let error = Config::parse(text, "test.toml".as_ref()).map(drop).unwrap_err();
        let reason = error.problems[0].reason.clone().unwrap_or_else(|| panic!("{error}"));
        let params = reason.params.iter().filter(|(key, _)| !["rule", "problem"].contains(key));
        params.fold(reason.name.to_owned(), |all, (key, value)| format!("{all} {key}={value}"))
    }

    #[test]
    fn problems_have_codes_and_parameters() {
        let trunk = "[[trunk]]\nname = 't'\naddress = 'sip:192.0.2.1'\n";
        let calendar = "[[calendar]]\nname = 'c'\nzone = 'Europe/Berlin'\n";
        for (text, expected) in [
            ("[[agent]]\nid = 'ana'\nqueues = ['x']".to_owned(), "config_queue_unknown name=x"),
            ("[[queue]]".to_owned(), "value_missing key=id"),
            ("[[queue]]\nid = 'a b'".to_owned(), "value_not_a_name value=a b"),
            ("[[number]]\nnumber = 'a b'".to_owned(), "value_not_a_number value=a b"),
            ("[[trunk]]\nname = 't'\naddress = 'x'".to_owned(), "value_not_a_sip_uri value=x"),
            ("[[partner]]\nid = 'p'\nwebhook = 'x'".to_owned(), "value_not_a_url value=x"),
            ("[[calendar]]\nname = 'c'\nzone = 'x'".to_owned(), "value_not_a_zone value=x"),
            (format!("{calendar}closed = ['x']"), "value_not_a_day value=x"),
            (format!("{calendar}hours = {{ x = [] }}"), "value_not_a_weekday value=x"),
            (format!("{calendar}hours = {{ mon = ['x'] }}"), "value_not_hours value=x"),
            (format!("{trunk}sources = ['a b']"), "value_not_a_source value=a b"),
            (format!("{trunk}headers = ['x']"), "value_not_a_header value=x"),
            (format!("{trunk}password = 4711"), "config_secret_unquoted"),
        ] {
            assert_eq!(reason(&text), expected, "{text}");
        }
        let range = reason("[[queue]]\nid = 'q'\nring_seconds = -1");
        assert!(range.starts_with("value_out_of_range value=-1 min="), "{range}");
    }

    #[test]
    fn parameters_quote_no_secret() {
        let text = "[[partner]]\nid = 'p'\nwebhook = 'htps://me:4711@h/x'";
        assert_eq!(reason(text), "value_not_a_url value=htps://me:…@h/x");
    }
}
