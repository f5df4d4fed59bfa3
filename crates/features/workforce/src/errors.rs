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
    pub(crate) staff_file_too_long(max): BadRequest, "the file has more than {max} rows or shifts", "文件超过 {max} 行或班次";
    pub(crate) shift_headings_missing(): BadRequest, "the file needs a column Name, and either columns Date, Start and End, or one column for each date, such as 2027-01-04", "文件需要“姓名”列，以及“日期”“开始”“结束”三列，或每个日期一列（如 2027-01-04）";
    pub(crate) shift_line_person(line, person): BadRequest, "line {line}: {person} is nobody whom you supervise", "第 {line} 行：{person} 不是您管理的人员";
    pub(crate) shift_line_ambiguous(line, person): BadRequest, "line {line}: several people are called {person}; use the login name", "第 {line} 行：有多人名为 {person}，请改用登录名";
    pub(crate) shift_line_date(line, text): BadRequest, "line {line}: “{text}” is no date with the year first, such as 2027-01-04", "第 {line} 行：“{text}”不是以年份开头的日期（如 2027-01-04）";
    pub(crate) shift_line_time(line, text): BadRequest, "line {line}: “{text}” is no shift such as 09:00-17:30", "第 {line} 行：“{text}”不是有效的班次（如 09:00-17:30）";
    pub(crate) shift_line_overlaps(line, other): BadRequest, "line {line}: this shift overlaps that of line {other}", "第 {line} 行：该班次与第 {other} 行的班次重叠";
    pub(crate) people_headings_missing(): BadRequest, "the file needs a column Login or Username", "文件需要“登录名”或“工号”列";
    pub(crate) people_line_id(line, id): BadRequest, "line {line}: “{id}” is no login name; use letters, digits, dots and hyphens", "第 {line} 行：“{id}”不是有效的登录名，请使用字母、数字、点和短横线";
    pub(crate) people_line_repeated(line, id): BadRequest, "line {line}: {id} is in the file twice", "第 {line} 行：{id} 在文件中重复";
}
