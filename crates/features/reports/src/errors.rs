//! The errors of reports, with their translations.

tandem_protocol::errors! {
    pub(crate) appraisal_month_invalid(): BadRequest, "only a whole calendar month that is over can be closed", "只能对已结束的完整自然月结账";
    pub(crate) appraisal_month_closed(): Conflict, "this month is closed already", "该月已结账";
    pub(crate) appraisal_month_open(): Conflict, "this month is not closed", "该月尚未结账";
    pub(crate) appraisal_close_forbidden(): WrongRole, "closing a month affects everybody, so it needs a scope with everybody in it", "结账涉及所有人，需由管理范围为全部人员的班长或管理员操作";
    pub(crate) appraisal_incomplete(): Unavailable, "interactions from before the upgrade are still being counted; close the month later", "升级前的记录仍在统计，请稍后结账";
    pub(crate) report_too_many_parts(limit): BadRequest, "these are more than {limit} parts; ask for larger ones", "分段超过 {limit} 个，请选择更大的时间粒度";
    pub(crate) report_number_not_saved(): BadRequest, "a report that filters by a telephone number cannot be saved", "按电话号码筛选的报表不能保存";
    pub(crate) report_forbidden(): WrongRole, "only supervisors change reports", "只有班长可以修改报表";
    pub(crate) report_period_invalid(): BadRequest, "the period must end after it begins", "结束时间必须晚于开始时间";
    pub(crate) report_grain_too_fine(max): BadRequest, "the period has more than {max} such intervals: choose longer ones", "该时段超过 {max} 个统计区间，请选择更粗的粒度";
    pub(crate) report_measures_missing(): BadRequest, "choose at least one measure, and each only once", "请至少选择一个指标，且不要重复";
    pub(crate) report_dimension_unknown(name): BadRequest, "there is no dimension “{name}”", "没有维度“{name}”";
    pub(crate) report_too_complex(dimensions, values): BadRequest, "a report has at most {dimensions} dimensions, and {values} values in its filters", "报表最多 {dimensions} 个维度，筛选条件最多 {values} 个值";
    pub(crate) report_too_many_rows(max): BadRequest, "the report would have more than {max} rows: add a filter, or remove a dimension", "报表将超过 {max} 行：请添加筛选条件或减少维度";
    pub(crate) report_cursor_invalid(): BadRequest, "invalid cursor in `after`", "分页位置无效";
    pub(crate) report_name_invalid(max): BadRequest, "a report needs a name of {max} characters at most", "报表名称不能为空，且最多 {max} 个字符";
    pub(crate) report_not_found(id): NotFound, "you have no saved report {id}", "您没有已保存的报表 {id}";
    pub(crate) reports_too_many(max): BadRequest, "one person can save {max} reports", "每人最多保存 {max} 个报表";
    pub(crate) report_schedule_invalid(max): BadRequest, "a schedule needs an hour from 0 to 23, and 1 to {max} recipients", "定时发送需要 0 到 23 之间的整点，以及 1 到 {max} 个收件人";
    pub(crate) report_address_invalid(address): BadRequest, "“{address}” is no mail address", "“{address}”不是有效的邮箱地址";
    pub(crate) report_mailbox_unknown(channel): BadRequest, "there is no mail channel {channel}", "没有邮件渠道 {channel}";
    pub(crate) report_not_scheduled(): WrongState, "this report has no recipients", "该报表没有收件人";
    pub(crate) report_owner_gone(owner): WrongState, "{owner} may no longer read reports", "{owner} 已无权查看报表";
    pub(crate) report_not_mailed(address, reason): WrongState, "the mail to {address} was not sent: {reason}", "发给 {address} 的邮件未能发送：{reason}";
    pub(crate) appraisal_formula_invalid(): BadRequest, "weights go from 0 to 100 and must not all be 0, and the target must be from 1 to 1,000", "权重须在 0 到 100 之间且不能全为 0，目标值须在 1 到 1000 之间";
    pub(crate) trend_hours_invalid(max): BadRequest, "choose 1 to {max} hours", "请选择 1 到 {max} 小时";
}
