//! The errors of customers, with their translations.

tandem_protocol::errors! {
    pub(crate) call_link_erased(): Conflict, "this call's personal data was erased, so it cannot be linked to a customer", "此通话的个人数据已清除，无法关联客户";
    pub(crate) call_link_not_found(call): NotFound, "there is no call {call} that you may open", "没有您可以查看的通话 {call}";
    pub(crate) customer_cursor_unknown(): Conflict, "this cursor is from another cluster, or from before a backup was restored; start again without `after`", "此游标来自其他集群，或产生于恢复备份之前；请去掉 `after` 重新开始";
    pub(crate) customer_merged(id, into): NotFound, "customer {id} was merged into {into}", "客户 {id} 已合并到 {into}";
    pub(crate) customer_name_missing(): BadRequest, "a customer needs a name", "请填写客户姓名";
    pub(crate) customer_number_invalid(text): BadRequest, "{text:?} is no telephone number", "“{text}”不是电话号码";
    pub(crate) customer_number_too_long(text, limit): BadRequest, "{text:?} has more than {limit} digits: separate two numbers by a semicolon", "“{text}”超过 {limit} 位，多个号码请用分号分隔";
    pub(crate) customer_email_invalid(text): BadRequest, "{text:?} is no e-mail address", "“{text}”不是邮箱地址";
    pub(crate) customer_field_not_number(field, text): BadRequest, "{field}: {text:?} is not a number; write it like 1234.5", "{field}：“{text}”不是数字，请按 1234.5 的格式填写";
    pub(crate) customer_field_number_ambiguous(field, text): BadRequest, "{field}: {text:?} can be read as thousands or as decimals", "{field}：无法确定“{text}”中的符号是千位分隔符还是小数点";
    pub(crate) customer_field_not_date(field, text): BadRequest, "{field}: {text:?} is not a date, or can be read in several ways; write it like 2026-03-01", "{field}：“{text}”不是日期或有多种读法，请按 2026-03-01 的格式填写";
    pub(crate) customer_field_not_yes_no(field, text): BadRequest, "{field}: {text:?} is neither yes nor no", "{field}：请填写“是”或“否”，而不是“{text}”";
    pub(crate) customer_field_not_choice(field, text, choices): BadRequest, "{field}: {text:?} is not one of the options: {choices}", "{field}：“{text}”不在选项中：{choices}";
    pub(crate) customer_field_twice(field): BadRequest, "two columns are for the field {field:?}; import only one of them", "有两列对应字段“{field}”，请只导入其中一列";
    pub(crate) customer_import_too_large(limit): TooLarge, "there are more than {limit} customers; import them in several files", "客户超过 {limit} 位，请分成多个文件导入";
    pub(crate) customer_row_again(line): BadRequest, "the customer of line {line} again", "与第 {line} 行是同一位客户";
    pub(crate) customer_row_repeated(): BadRequest, "an earlier row has the same name and contacts", "前面已有姓名和联系方式相同的行";
    pub(crate) customer_row_merged(): BadRequest, "this customer was merged into another", "此客户已合并到其他客户";
}
