//! The errors of customers, with their translations.

tandem_protocol::errors! {
    pub(crate) customer_export_too_large(): TooLarge, "these are too many customers for a file; read them in pages", "客户过多，无法导出为一个文件";
    pub(crate) customer_merged(id, into): NotFound, "customer {id} was merged into {into}", "客户 {id} 已合并到 {into}";
    pub(crate) customer_name_missing(): BadRequest, "a customer needs a name", "请填写客户姓名";
    pub(crate) customer_number_invalid(text): BadRequest, "{text:?} is no telephone number", "“{text}”不是电话号码";
    pub(crate) customer_number_too_long(text, limit): BadRequest, "{text:?} has more than {limit} digits: separate two numbers by a semicolon", "“{text}”超过 {limit} 位，多个号码请用分号分隔";
    pub(crate) customer_email_invalid(text): BadRequest, "{text:?} is no e-mail address", "“{text}”不是邮箱地址";
    pub(crate) customer_import_too_large(problem): TooLarge, "{problem}", "客户过多，请分成多个文件导入";
    pub(crate) customer_import_without_names(problem): BadRequest, "{problem}", "找不到表头为“姓名”或“name”的列";
    pub(crate) customer_import_heading_twice(line, heading): BadRequest, "line {line}: two columns are called {heading:?}", "第 {line} 行：有两列的表头都是“{heading}”";
}
