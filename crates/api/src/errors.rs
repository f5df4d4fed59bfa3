//! The errors of all routes that have a reason, with their translations.

use tandem_protocol::error::{ErrorBody, ErrorCode};

tandem_protocol::errors! {
    /// `problem` is in English.
    pub(crate) path_invalid(parameter, problem): BadRequest, "invalid `{parameter}` in the path: {problem}", "请求路径中的 {parameter} 无效：{problem}";
    /// `problem` is in English.
    pub(crate) query_invalid(parameter, problem): BadRequest, "invalid query parameter `{parameter}`: {problem}", "请求参数 {parameter} 无效：{problem}";
    /// `problem` is in English.
    pub(crate) field_invalid(field, problem): BadRequest, "invalid field `{field}`: {problem}", "字段 {field} 无效：{problem}";
    pub(crate) body_too_large(what, limit): TooLarge, "{what} has at most {limit}", "内容过大，上限为 {limit}";
    pub(crate) role_too_low(agent, role, needed): WrongRole, "{agent} has the role {role}, this needs {needed}", "您的角色无权执行此操作";

    pub(crate) login_wrong(): WrongPassword, "wrong name or password", "用户名或密码错误";
    pub(crate) login_locked(seconds): Locked, "too many wrong passwords: wait {seconds} seconds", "密码错误次数过多，请等待 {seconds} 秒";
    pub(crate) login_busy(): Unavailable, "too many log-ins at once", "同时登录的人过多，请重试";
    pub(crate) password_too_short(min): NotAllowed, "a password needs at least {min} characters", "密码至少需要 {min} 个字符";
    pub(crate) password_too_long(max): NotAllowed, "a password can have at most {max} bytes", "密码最多 {max} 字节";
    pub(crate) password_obvious(): NotAllowed, "this password is too easy to guess", "此密码太容易被猜到";
    pub(crate) password_is_name(): NotAllowed, "the password must not be the name", "密码不能与用户名相同";

    pub recording_deleted_at(id, at): NotFound, "recording {id} was deleted at {at}", "录音 {id} 已被删除";
    pub(crate) scope_too_narrow(agent): WrongRole, "this concerns everybody's work, and {agent} has a limited scope", "此操作涉及所有人的工作，超出了您的管理范围";
    pub(crate) recording_forbidden(who, role, id): WrongRole, "{who} ({role}) may not access recording {id}", "您无权访问录音 {id}";
    pub(crate) upload_empty(): BadRequest, "the file is empty", "文件为空";
    pub(crate) attachment_not_found(): NotFound, "there is no such file here", "文件不存在";
    pub(crate) body_too_slow(): BadRequest, "the body of the request came too slowly", "上传速度过慢，请重试";
    pub(crate) document_too_complex(than): TooLarge, "the file needs more than {than} to be read: divide it into several", "文件过大或过于复杂，请拆分为多个文件";
    /// `problem` is in English.
    pub(crate) document_unreadable(problem): BadRequest, "{problem}", "无法读取文档：{problem}";
    pub(crate) converter_missing(package): BadRequest, "this file needs the package {package}: ask an administrator to install it on the server", "处理此文件需要软件包 {package}，请联系管理员在服务器上安装";
    pub(crate) conversion_unavailable(error): Unavailable, "documents cannot be converted now: {error}", "暂时无法转换文档：{error}";
    pub(crate) disk_full(): Unavailable, "the disk is full", "磁盘已满";
    pub(crate) time_zone_unknown(name): BadRequest, "{name:?} is no time zone", "{name} 不是时区";
    pub(crate) login_without_leader(): Unavailable, "this node has no leader and may not know the newest passwords: try again, or at another node", "此节点暂无主节点，请重试或换一个节点登录";
    pub(crate) node_starting(): Unavailable, "this node is starting and knows nobody yet: try again", "节点正在启动，请稍后重试";
    pub(crate) result_pending(): Unknown, "the result is not recorded yet; repeat the request with the same id", "结果尚未确认，请重试";
}

pub fn bad_request(error: &dyn std::error::Error) -> ErrorBody {
    ErrorBody::new(ErrorCode::BadRequest, error.to_string())
}
