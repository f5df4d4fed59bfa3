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
}
