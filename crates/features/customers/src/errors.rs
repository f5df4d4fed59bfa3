//! The errors of customers, with their translations.

tandem_protocol::errors! {
    pub(crate) call_link_erased(): Conflict, "this call's personal data was erased, so it cannot be linked to a customer", "此通话的个人数据已清除，无法关联客户";
    pub(crate) call_link_not_found(call): NotFound, "there is no call {call} that you may open", "没有您可以查看的通话 {call}";
    pub(crate) customer_export_too_large(): TooLarge, "these are too many customers for a file; read them in pages", "客户过多，无法导出为一个文件";
    pub(crate) customer_merged(id, into): NotFound, "customer {id} was merged into {into}", "客户 {id} 已合并到 {into}";
    pub(crate) customer_name_missing(): BadRequest, "a customer needs a name", "请填写客户姓名";
    pub(crate) customer_number_invalid(text): BadRequest, "{text:?} is no telephone number", "“{text}”不是电话号码";
    pub(crate) customer_number_too_long(text, limit): BadRequest, "{text:?} has more than {limit} digits: separate two numbers by a semicolon", "“{text}”超过 {limit} 位，多个号码请用分号分隔";
    pub(crate) customer_email_invalid(text): BadRequest, "{text:?} is no e-mail address", "“{text}”不是邮箱地址";
    pub(crate) customer_import_too_large(limit): TooLarge, "there are more than {limit} customers; import them in several files", "客户超过 {limit} 位，请分成多个文件导入";
    pub(crate) customer_row_again(line): BadRequest, "the customer of line {line} again", "与第 {line} 行是同一位客户";
    pub(crate) customer_row_repeated(): BadRequest, "an earlier row has the same name and contacts", "前面已有姓名和联系方式相同的行";
    pub(crate) customer_row_merged(): BadRequest, "this customer was merged into another", "此客户已合并到其他客户";
}
