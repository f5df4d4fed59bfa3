//! The errors of files of shifts and people, with their translations.

tandem_protocol::errors! {
    pub(crate) staff_file_too_long(max): BadRequest, "the file has more than {max} shifts", "文件超过 {max} 个班次";
    pub(crate) shift_line_person(person): BadRequest, "{person} is nobody whom you supervise", "{person} 不是您管理的人员";
    pub(crate) shift_line_ambiguous(person): BadRequest, "several people are called {person}; use the login name", "有多人名为 {person}，请改用登录名";
    pub(crate) shift_line_date(text): BadRequest, "“{text}” is not a valid date for a shift", "“{text}”不是有效的排班日期";
    pub(crate) shift_line_month(): BadRequest, "the month of the numbered days is not clear: give the table one month and a title such as “January 2027”, or write whole dates", "无法确定各日所属的月份：每张表只排一个月并加上标题（如“2027年1月”），或填写完整日期";
    pub(crate) shift_line_word(word): BadRequest, "“{word}” is not a shift code yet: say whether it means hours, leave or a day off", "“{word}”尚未定义：请说明它表示班次、休假还是休息";
    pub(crate) shift_line_headings(): BadRequest, "it has the headings of the rows below it", "这是下方各行的表头";
    pub(crate) shift_line_time(text): BadRequest, "“{text}” is no shift such as 09:00-17:30", "“{text}”不是有效的班次（如 09:00-17:30）";
    pub(crate) shift_line_leave(text): BadRequest, "“{text}” has both leave and hours: keep the word for a day off, or the hours that are worked", "“{text}”同时写有休假和时间：休假请只写假别，上班请只写时间";
    pub(crate) shift_line_overlaps(other): BadRequest, "this shift overlaps that of line {other}", "该班次与第 {other} 行的班次重叠";
    pub(crate) people_line_id(id): BadRequest, "the login “{id}” is empty, too long, or has control characters", "登录名“{id}”为空、过长或含有控制字符";
    pub(crate) people_line_repeated(id): BadRequest, "{id} is in the file twice", "{id} 在文件中重复";
    pub(crate) shift_line_weekdays(): BadRequest, "it has neither a person nor a shift", "没有人员和班次";
    pub(crate) shift_line_off(): BadRequest, "it has only days off", "只有休息日";
}
