//! The errors of list sources and notices, with their translations.

tandem_protocol::errors! {
    pub(crate) source_forbidden(): WrongRole, "your role does not allow this", "您的角色无权执行此操作";
    pub(crate) source_not_found(list): NotFound, "the campaign has no list {list} with a source", "外呼活动中没有带数据来源的名单 {list}";
    pub(crate) sources_too_many(limit): TooLarge, "a campaign has at most {limit} sources that are being read", "一个外呼活动最多同时读取 {limit} 个数据来源";
    pub(crate) source_too_many_rows(limit): TooLarge, "a source gives at most {limit} rows; add a new one", "一个数据来源最多提供 {limit} 行，请新建数据来源";
    pub(crate) source_out_of_range(name, least, most): BadRequest, "`{name}` must be from {least} to {most}", "`{name}` 必须在 {least} 到 {most} 之间";
    pub(crate) source_item_count(name, least, most): BadRequest, "`{name}` needs {least} to {most} items", "`{name}` 须有 {least} 到 {most} 项";
    pub(crate) source_segment_unknown(segment): BadRequest, "there is no segment {segment}", "客户分群 {segment} 不存在";
    pub(crate) source_queue_unknown(queue): BadRequest, "there is no queue {queue} among yours", "您的范围内没有队列 {queue}";
    pub(crate) source_order_type_unknown(name): BadRequest, "there is no type of work order {name}", "工单类型 {name} 不存在";
    pub(crate) source_order_type_confidential(name): BadRequest,
        "orders of the type {name} are confidential, and a list would show who reported them", "{name} 类型的工单是保密的，名单会暴露反映人";
    pub(crate) source_question_unknown(name): BadRequest, "the campaign has no question or form field {name}", "外呼活动中没有问题或表单字段 {name}";
    pub(crate) source_database_unknown(name): NotFound, "this node's configuration has no database {name} that may be used here; see flows_only in [[database]]", "此节点的配置中没有可在此使用的数据库 {name}，请管理员检查其 `flows_only` 设置";
    pub(crate) source_database_fails(problem): Conflict, "{problem}", "数据库出错：{problem}";
    pub(crate) source_database_slow(seconds): Conflict, "the database has not answered within {seconds} seconds", "数据库在 {seconds} 秒内没有响应";
    pub(crate) source_table_unknown(name): BadRequest, "the database has no table or view {name} that its user may read", "数据库中没有可读取的表或视图 {name}";
    pub(crate) source_tables_too_many(limit): TooLarge,
        "the database's user may read more than {limit} columns; grant it only the tables that campaigns need", "数据库用户可读取的列超过 {limit} 个，请只授权外呼活动所需的表";
    pub(crate) source_column_unknown(name): BadRequest, "the table has no column {name} that the database's user may read", "表中没有可读取的列 {name}";
    pub(crate) source_column_read_only(name): BadRequest, "the database's user may not update the column {name}", "数据库用户无权更新列 {name}";
    pub(crate) source_column_reused(name): BadRequest, "the column {name} is written back, so it cannot also be read or written twice", "列 {name} 用于回写，不能同时读取或重复回写";
    pub(crate) source_condition_invalid(name): BadRequest, "the condition on {name} needs a value; for days, a number up to 36500", "列 {name} 的条件缺少值；天数须为不超过 36500 的数字";
    pub(crate) source_key_not_unique(name): BadRequest, "the key column {name} is empty in a row, or the same in two", "主键列 {name} 有空值或重复值";
    pub(crate) source_key_too_long(name, limit): BadRequest, "the key column {name} has a value of more than {limit} bytes", "主键列 {name} 的值超过 {limit} 字节";
    pub(crate) source_row_gone(): Conflict, "the table no longer has this row", "表中已没有这一行";
    pub(crate) source_rating_invalid(answer): BadRequest, "the answer {answer:?} is not a rating from 1 to 5", "回答“{answer}”不是 1 到 5 的评分";
    pub(crate) notice_channel_unknown(channel): BadRequest, "there is no SMS or mail channel {channel}", "短信或邮件渠道 {channel} 不存在";
    pub(crate) notice_text_invalid(limit): BadRequest, "a notice needs either a template or a text of up to {limit} characters", "通知须使用模板，或不超过 {limit} 个字符的文本，二者选一";
    pub(crate) notice_variable_invalid(name): BadRequest, "{name:?} cannot be a variable: use small letters, digits and underscores", "“{name}”不能用作变量：请使用小写字母、数字和下划线";
}
