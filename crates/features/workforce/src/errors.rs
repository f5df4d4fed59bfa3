//! The errors of shifts and attendance, with their translations.

tandem_protocol::errors! {
    pub(crate) shifts_forbidden(): WrongRole, "only supervisors plan shifts", "只有班长可以排班";
    pub(crate) shift_own_begun(): WrongState, "your own shift has begun: ask another supervisor or an administrator to change it", "您本人的班次已经开始，请由其他班长或管理员修改";
    pub(crate) shift_length_invalid(): BadRequest, "a shift must end after it begins, and last 24 hours at most", "班次的结束时间必须晚于开始时间，且不超过 24 小时";
    pub(crate) shift_note_too_long(max): BadRequest, "a shift's note has at most {max} characters", "班次备注最多 {max} 个字符";
    pub(crate) shifts_too_many(max): BadRequest, "at most {max} shifts can be changed at a time", "一次最多修改 {max} 个班次";
    pub(crate) shift_person_unknown(person): BadRequest, "{person} is nobody whom you supervise", "{person} 不是您管理的人员";
    pub(crate) shift_period_invalid(days): BadRequest, "choose a period of {days} days at most", "请选择不超过 {days} 天的时段";
    pub(crate) absence_length_invalid(): BadRequest, "an absence must end after it begins, and last one day at most: add one for each day", "请假的结束时间必须晚于开始时间，且不超过一天：多天请按天添加";
    pub(crate) absences_too_many(max): BadRequest, "at most {max} absences can be changed at a time", "一次最多修改 {max} 条请假记录";
    pub(crate) shift_codes_too_many(max): BadRequest, "there can be {max} shift codes at most", "班次代码最多 {max} 个";
    pub(crate) shift_code_name_invalid(max): BadRequest, "a shift code needs a name of {max} characters at most", "班次代码的名称不能为空，且最多 {max} 个字符";
    pub(crate) shift_code_hours_invalid(name): BadRequest, "“{name}”: a shift needs a start and an end such as 06:00, and other codes have neither", "“{name}”：班次需要开始和结束时间（如 06:00），其他代码不能填写时间";
    pub(crate) shift_code_repeated(name): BadRequest, "there are two shift codes called “{name}”", "有两个班次代码都叫“{name}”";
    pub(crate) shift_grace_invalid(max): BadRequest, "the tolerance is {max} minutes at most", "宽限时间最多 {max} 分钟";
}
