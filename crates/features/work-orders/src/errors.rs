//! The errors of work orders that carry a code.

tandem_protocol::errors! {
    pub(crate) reporter_changed_too_often(limit): TooLarge, "the reporter of an order can be changed {limit} times at most", "一张工单的来电人信息最多可更改 {limit} 次";
    pub(crate) field_is_no_number(field, value): NotAllowed, "{field}: \"{value}\" is not a number such as 1234.5", "{field}：“{value}”不是数字（例如 1234.5）";
    pub(crate) order_erased(number): WrongState, "the content of order {number} was deleted", "工单 {number} 的内容已被删除";
    pub(crate) order_parent_moved_on(parent): WrongState, "this is a part of order {parent}, which has its reply already; reopen that one", "这是工单 {parent} 的子工单，父工单已有回复；请重新打开父工单";
    pub(crate) order_has_open_parts(number): WrongState, "order {number} has open parts; close them first", "工单 {number} 还有未办结的子工单，请先办结";
    pub(crate) order_answers_others(number): WrongState, "other orders were merged into order {number} and wait for its answer; unmerge them first", "有其他工单已合并到工单 {number} 并等待其答复，请先取消合并";
    pub(crate) order_view_invalid(name_max, bytes_max): BadRequest, "a view has a name of 1 to {name_max} characters, and filters of at most {bytes_max} bytes", "视图名称须为 1 至 {name_max} 个字符，筛选条件最多 {bytes_max} 字节";
    pub(crate) order_views_too_many(limit): TooLarge, "at most {limit} views can be saved; delete one first", "最多可保存 {limit} 个视图，请先删除一个";
    pub(crate) order_view_not_shareable(): WrongRole, "only supervisors may change shared views", "只有主管可以修改共享视图";
    pub(crate) order_offset_too_large(limit): BadRequest, "only the first {limit} orders can be paged through; narrow the filters", "最多只能翻阅前 {limit} 张工单，请缩小筛选范围";
    pub(crate) order_counts_of_search(): BadRequest, "searches are not counted; leave out `q` and `phone`", "搜索结果不参与计数，请去掉 `q` 和 `phone`";
    pub(crate) order_text_needed(verb): BadRequest, "{verb} needs a text", "请填写说明";
    pub(crate) order_changed(number): Conflict, "order {number} has just been changed by somebody else: read it again", "工单 {number} 刚被其他人修改，请刷新后重试";
    pub(crate) order_state_wrong(number, state, verb): WrongState, "order {number} is {state}: {verb} is not possible now", "工单 {number} 当前的状态不允许此操作";
    pub(crate) order_return_too_late(): WrongState, "the time to return it is over: ask a dispatcher to retract it", "已超过退单期限，请联系派单员撤回";
    pub(crate) order_extension_too_late(): WrongState, "more time is asked for before the time is over", "须在期限届满前申请延期";
    pub(crate) order_text_too_long(what, characters, max): TooLarge, "{what} has {characters} characters, at most {max} are kept", "内容有 {characters} 个字符，最多 {max} 个";
    pub(crate) order_export_too_large(limit): TooLarge, "a file has at most {limit} orders", "一个文件最多 {limit} 张工单";
    pub(crate) order_import_partial(taken, lines): Conflict, "{taken} lines were imported, but not these\n{lines}", "已导入 {taken} 行，以下各行未导入：\n{lines}";
    pub(crate) order_parts_invalid(limit): BadRequest, "2 to {limit} parts are needed, each with a text", "须拆分为 2 至 {limit} 张子工单，且每张都要填写内容";
    pub(crate) order_forbidden(who, verb): WrongRole, "{who} may {verb} this order", "您无权对此工单执行该操作";
    pub(crate) order_type_fixed(): WrongState, "only a whole order that no unit has gets another type", "只有未拆分且未派单的工单才能更改类型";
    pub(crate) order_type_unknown(name, known): NotAllowed, "there is no type {name:?}; there are {known}", "工单类型 {name} 不存在，可用类型：{known}";
    pub(crate) order_description_missing(): BadRequest, "an order needs a text that says what is wanted", "请填写工单内容";
    pub(crate) order_field_missing(field): BadRequest, "{field} is needed", "请填写{field}";
    pub(crate) order_too_many_files(limit): TooLarge, "an order has at most {limit} files", "一张工单最多 {limit} 个附件";
    pub(crate) order_field_unknown(kind, name): NotAllowed, "the type {kind} has no field {name:?}", "类型 {kind} 没有字段 {name}";
    pub(crate) order_field_file_unknown(field): NotAllowed, "{field} is none of the order's files", "{field}须为本工单的附件";
    pub(crate) order_import_failed(lines): BadRequest, "nothing was imported\n{lines}", "未导入任何内容：\n{lines}";
    pub(crate) order_import_too_large(limit): TooLarge, "a file has at most {limit} orders", "一个文件最多 {limit} 张工单";
    pub(crate) order_import_duplicate(line, first): BadRequest, "line {line}: line {first} has the same reference", "第 {line} 行与第 {first} 行的外部编号相同";
    pub(crate) order_import_heading_missing(needed): BadRequest, "no column has the heading {needed:?}", "缺少表头为 {needed} 的列";
    pub(crate) order_import_heading_invalid(line, column): BadRequest, "line {line}: column {column} has no heading of its own", "第 {line} 行：第 {column} 列的表头为空或重复";
    pub(crate) order_import_unreadable(error): BadRequest, "this is no list of orders: {error}", "这不是工单列表：{error}";
    pub(crate) order_not_found(number): NotFound, "there is no order {number}", "工单 {number} 不存在";
    pub(crate) order_merged_into_itself(): WrongState, "an order is not merged into itself", "工单不能合并到自身";
    pub(crate) merge_target_closed(into): WrongState, "order {into} is closed", "工单 {into} 已办结";
    pub(crate) order_with_partner(): WrongState, "another organisation works on it: retract it first", "此工单正由其他机构办理，请先撤回";
    pub(crate) merged_orders_too_many(limit): WrongState, "at most {limit} orders are merged into one", "最多可将 {limit} 张工单合并为一张";
    pub(crate) field_is_no_date(field, value): NotAllowed, "{field}: {value:?} is no date such as 2026-12-24", "{field}：“{value}”不是日期（例如 2026-12-24）";
    pub(crate) field_value_unknown(field, value, examples): NotAllowed, "{field}: {value:?} is not one of its values, such as {examples}", "{field}：“{value}”不是可选值（例如 {examples}）";
    pub(crate) order_unit_needed(): BadRequest, "no unit is on duty, so its name is needed", "没有值班的承办单位，请选择一个单位";
    pub(crate) order_unit_wrong(): BadRequest, "a unit that works on this type is needed", "请选择办理此类工单的单位";
}
