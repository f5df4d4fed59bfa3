//! The server's own errors that have a reason, with their translations.

tandem_protocol::errors! {
    /// `problem` is in English.
    pub(crate) path_invalid(parameter, problem): BadRequest, "invalid `{parameter}` in the path: {problem}", "请求路径中的 {parameter} 无效：{problem}";
    /// `problem` is in English.
    pub(crate) query_invalid(parameter, problem): BadRequest, "invalid query parameter `{parameter}`: {problem}", "请求参数 {parameter} 无效：{problem}";
    /// `problem` is in English.
    pub(crate) field_invalid(field, problem): BadRequest, "invalid field `{field}`: {problem}", "字段 {field} 无效：{problem}";
    /// The status is 405.
    pub(crate) method_not_allowed(method, path, allowed): NotFound, "{path} does not take {method}, only {allowed}", "{path} 不支持 {method}，只支持 {allowed}";
    pub(crate) body_too_large(what, limit): TooLarge, "{what} has at most {limit}", "内容过大，上限为 {limit}";
    pub(crate) role_too_low(agent, role, needed): WrongRole, "{agent} has the role {role}, this needs {needed}", "您的角色无权执行此操作";

    pub(crate) login_wrong(): WrongPassword, "wrong name or password", "用户名或密码错误";
    pub(crate) login_locked(seconds): Locked, "too many wrong passwords: wait {seconds} seconds", "密码错误次数过多，请等待 {seconds} 秒";
    pub(crate) login_busy(): Unavailable, "too many log-ins at once", "同时登录的人过多，请重试";
    pub(crate) password_too_short(min): NotAllowed, "a password needs at least {min} characters", "密码至少需要 {min} 个字符";
    pub(crate) password_too_long(max): NotAllowed, "a password can have at most {max} bytes", "密码最多 {max} 字节";
    pub(crate) password_obvious(): NotAllowed, "this password is too easy to guess", "此密码太容易被猜到";
    pub(crate) password_is_name(): NotAllowed, "the password must not be the name", "密码不能与用户名相同";

    pub(crate) draft_not_toml(): BadRequest, "the text is no TOML", "文本中有格式错误，请先在“文本”中改正";
    /// `first` is in English.
    pub(crate) draft_has_faults(count, first): BadConfiguration, "{count} faults, the first: {first}", "有 {count} 处错误，第一处：{first}";
    pub(crate) recording_deleted_at(id, at): NotFound, "recording {id} was deleted at {at}", "录音 {id} 已被删除";
    pub(crate) scope_too_narrow(agent): WrongRole, "this concerns everybody's work, and {agent} has a limited scope", "此操作涉及所有人的工作，超出了您的管理范围";
    pub(crate) recording_customer_on_hold(id): Conflict, "recording {id} is of a customer on legal hold", "录音 {id} 所属的客户处于法律保全状态";
    pub(crate) recording_forbidden(who, role, id): WrongRole, "{who} ({role}) may not access recording {id}", "您无权访问录音 {id}";
    pub(crate) attachment_too_large(limit): TooLarge, "a file has at most {limit} bytes", "文件最大 {limit} 字节";
    pub(crate) upload_empty(): BadRequest, "the file is empty", "文件为空";
    pub(crate) attachment_not_found(): NotFound, "there is no such file here", "文件不存在";
    pub(crate) body_too_slow(): BadRequest, "the body of the request came too slowly", "上传速度过慢，请重试";
    pub(crate) publish_note_too_long(limit): TooLarge, "a note has at most {limit} characters", "备注最多 {limit} 个字符";
    pub(crate) configuration_version_not_found(number): NotFound, "nothing was published as {number}", "配置版本 {number} 不存在";
    pub(crate) document_too_complex(than): TooLarge, "the file needs more than {than} to be read: divide it into several", "文件过大或过于复杂，请拆分为多个文件";
    /// `problem` is in English.
    pub(crate) document_unreadable(problem): BadRequest, "{problem}", "无法读取文档：{problem}";
    pub(crate) converter_missing(package): BadRequest, "this file needs the package {package}: ask an administrator to install it on the server", "处理此文件需要软件包 {package}，请联系管理员在服务器上安装";
    pub(crate) conversion_unavailable(error): Unavailable, "documents cannot be converted now: {error}", "暂时无法转换文档：{error}";
    pub(crate) disk_full(): Unavailable, "the disk is full", "磁盘已满";
    pub(crate) node_needs_draining(node): Conflict, "node {node} takes calls or leads: drain it first", "节点 {node} 仍在处理通话或担任主节点，请先排空";
    pub(crate) removal_loses_majority(without, heard, left): Unavailable, "without node {without} no majority is left: {heard} of {left} voters are heard", "移除节点 {without} 后将失去多数：{left} 个投票节点中只有 {heard} 个在线";
    pub(crate) voicemail_forbidden(queue): WrongRole, "only agents and supervisors of queue {queue} may access its messages", "只有队列 {queue} 的坐席和主管才能访问其留言";
    pub(crate) mailbox_forbidden(person): WrongRole, "only {person} and administrators may open this mailbox", "只有 {person} 本人和管理员可以查看该留言箱";
    pub(crate) node_already_draining(node): Conflict, "node {node} is draining already", "节点 {node} 已在排空";
    pub(crate) drain_loses_majority(node, left, voters): Conflict, "without node {node} no majority is left: {left} of {voters}", "排空节点 {node} 后将失去多数：{voters} 个节点中只剩 {left} 个";
    pub(crate) prompt_not_found(name): NotFound, "there is no uploaded prompt {name}", "没有名为 {name} 的已上传提示音";
    pub(crate) prompt_exists(name): Conflict, "there is a prompt {name} already: replace it, or choose another name", "提示音 {name} 已存在，请替换它或换一个名称";
    pub(crate) time_zone_unknown(name): BadRequest, "{name:?} is no time zone", "{name} 不是时区";
    pub(crate) login_without_leader(): Unavailable, "this node has no leader and may not know the newest passwords: try again, or at another node", "此节点暂无主节点，请重试或换一个节点登录";
    pub(crate) node_starting(): Unavailable, "this node is starting and knows nobody yet: try again", "节点正在启动，请稍后重试";
    pub(crate) call_not_live(id): NotFound, "there is no call {id}; see its record", "通话 {id} 不在进行中，请查看通话记录";
    pub(crate) call_unknown(id): NotFound, "nothing is known of call {id}", "找不到通话 {id}";
    pub(crate) result_pending(): Unknown, "the result is not recorded yet; repeat the request with the same id", "结果尚未确认，请重试";
    pub(crate) trunk_not_found(name): NotFound, "there is no trunk {name:?}", "中继 {name} 不存在";
    pub(crate) prompt_is_music(name, queue): BadRequest, "{name} is the music of queue {queue}: choose other music there first", "“{name}”是队列 {queue} 的等待音乐：请先为该队列另选音乐";
    pub(crate) prompt_name_too_long(bytes, limit): BadRequest, "the name has {bytes} bytes, at most {limit} are possible", "名称有 {bytes} 字节，最多 {limit} 字节";
    pub(crate) prompt_name_invalid(name): BadRequest, "{name:?} is no name of a prompt: it ends with .wav, and has no slash in it", "“{name}”不是有效的提示音名称：须以 .wav 结尾，且不含斜杠";
}
