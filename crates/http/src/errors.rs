//! The server's own errors that have a reason, with their translations.

tandem_protocol::errors! {
    /// `problem` is in English.
    pub(crate) path_invalid(problem): BadRequest, "{problem}", "请求路径无效：{problem}";
    /// `problem` is in English.
    pub(crate) query_invalid(problem): BadRequest, "{problem}", "请求参数无效：{problem}";
    pub(crate) body_too_large(what, limit): TooLarge, "{what} has at most {limit}", "内容过大，上限为 {limit}";
    pub(crate) role_too_low(agent, role, needed): WrongRole, "{agent} has the role {role}, this needs {needed}", "您的角色无权执行此操作";

    pub(crate) login_wrong(): WrongPassword, "wrong name or password", "用户名或密码错误";
    pub(crate) login_locked(seconds): Locked, "too many wrong passwords: wait {seconds} seconds", "密码错误次数过多，请等待 {seconds} 秒";
    pub(crate) login_busy(): Unavailable, "too many log-ins at once", "同时登录的人过多，请重试";
    pub(crate) password_too_short(min): NotAllowed, "a password needs at least {min} characters", "密码至少需要 {min} 个字符";
    pub(crate) password_too_long(max): NotAllowed, "a password can have at most {max} bytes", "密码最多 {max} 字节";
    pub(crate) password_is_name(): NotAllowed, "the password must not be the name", "密码不能与用户名相同";

    pub(crate) draft_not_toml(): BadRequest, "the text is no TOML", "文本中有格式错误，请先在“文本”中改正";
    /// `first` is in English.
    pub(crate) draft_has_faults(count, first): BadConfiguration, "{count} faults, the first: {first}", "有 {count} 处错误，第一处：{first}";
}
