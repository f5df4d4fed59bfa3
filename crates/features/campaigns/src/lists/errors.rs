//! The errors of list files, and the reasons why a row is not loaded.

tandem_protocol::errors! {
    pub(super) list_empty(): BadRequest, "the list has no rows", "名单中没有数据行";
    pub(super) list_too_many_rows(limit): TooLarge, "a file has at most {limit} rows; split it", "一个文件最多 {limit} 行，请拆分文件";
    pub(super) list_too_large(limit): TooLarge,
        "the leads take more than {limit} MiB; split the file, or remove columns",
        "名单数据超过 {limit} MiB，请拆分文件或删除部分列";
    pub(super) list_too_many_fields(limit): BadRequest, "a lead has at most {limit} further fields", "每条名单最多 {limit} 个附加字段";
    pub(super) list_field_name_invalid(name): BadRequest,
        "{name:?} cannot name a field: use up to 64 small letters, digits and underscores, and no variable of flows",
        "“{name}”不能用作字段名：请使用最多 64 个小写字母、数字和下划线，且不能与流程变量重名";
    pub(super) list_all_invalid(problem): BadRequest, "no row can be loaded; {problem}", "没有可导入的行；{problem}";
    pub(super) list_name_invalid(limit): BadRequest, "a list needs a `name` of 1 to {limit} characters, on one line", "名单的 `name` 须为一行，1 到 {limit} 个字符";
    pub(super) list_weight_invalid(limit): BadRequest, "a list's `weight` is 1 to {limit}", "名单的 `weight` 须在 1 到 {limit} 之间";
    pub(super) list_country_code_invalid(text): BadRequest, "{text:?} is not a country code such as 1, 44 or 86", "“{text}”不是国家代码（如 1、44、86）";
    pub(super) lead_duplicate(line): BadRequest, "line {line} has the same number", "与第 {line} 行的号码相同";
    pub(super) lead_already_in_campaign(): BadRequest, "the campaign already has this number", "外呼活动中已有此号码";
    pub(super) lead_repeated(line): BadRequest, "line {line} is about the same lead", "与第 {line} 行是同一位客户";
    pub(super) lead_number_of_another(lead): BadRequest,
        "this number belongs to lead {lead}, which has another name, reference or lead number",
        "此号码属于客户记录 {lead}，其姓名、编号或记录号与本行不同";
    pub(super) lead_is_somebody_else(lead): BadRequest,
        "lead {lead} has another name and number; empty `tandem_lead` to add a new lead",
        "客户记录 {lead} 的姓名和号码都与本行不同；如需新增客户，请清空 `tandem_lead`";
    pub(super) lead_reference_shared(reference): BadRequest,
        "several leads have the reference {reference:?}; add the phone number", "多位客户的编号都是“{reference}”，请补充电话号码";
    pub(super) lead_reference_unknown(reference): BadRequest,
        "no lead has the reference {reference:?}, and a new lead needs a column of phone numbers",
        "没有编号为“{reference}”的客户；新增客户需要电话号码列";
    pub(super) lead_not_to_be_called(): BadRequest, "the number must not be called", "此号码禁止呼叫";
    pub(super) lead_has_refused(text): BadRequest, "the person has refused calls or opted out: {text:?}", "客户已拒绝来电或已退订：“{text}”";
    pub(super) lead_status_final(status): BadRequest, "the status {status} needs no further call", "状态 {status} 无需再呼叫";
    pub(super) lead_erased_or_withdrawn(lead): BadRequest,
        "lead {lead} was erased, or has withdrawn consent", "客户记录 {lead} 已被删除个人数据或已撤回同意";
    pub(super) lead_state_unknown(text): BadRequest,
        "{text:?} is not a known state; only the number decides which regional rules apply", "无法识别州或省“{text}”，地区规则仅按号码判断";
    pub(super) lead_without_number(): BadRequest, "there is no telephone number", "没有电话号码";
    pub(super) lead_number_forbidden(phone): BadRequest, "{phone} is on the do-not-call list", "{phone} 在禁呼名单中";
    pub(super) lead_too_many_numbers(limit): BadRequest, "a lead has at most {limit} numbers", "每条名单最多 {limit} 个号码";
    pub(super) lead_text_too_long(name, limit): BadRequest, "`{name}` is longer than {limit} characters", "`{name}` 超过 {limit} 个字符";
    pub(super) lead_zone_unknown(text): BadRequest,
        "{text:?} is not a time zone such as America/Chicago", "“{text}”不是时区名称（如 Asia/Shanghai）";
}
