//! The errors of shifts and attendance, with their translations.

tandem_protocol::errors! {
    pub(crate) shifts_forbidden(): WrongRole, "only supervisors plan shifts", "只有班长可以排班";
    pub(crate) shift_own_begun(): WrongState, "your own shift has begun: ask another supervisor or an administrator to change it", "您本人的班次已经开始，请由其他班长或管理员修改";
    pub(crate) shift_length_invalid(): BadRequest, "a shift must end after it begins, and last 24 hours at most", "班次的结束时间必须晚于开始时间，且不超过 24 小时";
    pub(crate) shift_note_too_long(max): BadRequest, "a shift's note has at most {max} characters", "班次备注最多 {max} 个字符";
    pub(crate) shifts_too_many(max): BadRequest, "at most {max} shifts can be changed at a time", "一次最多修改 {max} 个班次";
    pub(crate) shift_person_unknown(person): BadRequest, "{person} is nobody whom you supervise", "{person} 不是您管理的人员";
    pub(crate) shift_period_invalid(days): BadRequest, "choose a period of {days} days at most", "请选择不超过 {days} 天的时段";
    pub(crate) shift_grace_invalid(max): BadRequest, "the tolerance is {max} minutes at most", "宽限时间最多 {max} 分钟";
}
