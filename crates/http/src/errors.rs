//! The errors of the server's own routes, with their translations.

tandem_protocol::errors! {
    /// The status is 405.
    pub(crate) method_not_allowed(method, path, allowed): NotFound, "{path} does not take {method}, only {allowed}", "{path} 不支持 {method}，只支持 {allowed}";
    pub(crate) draft_not_toml(): BadRequest, "the text is no TOML", "文本中有格式错误，请先在“文本”中改正";
    /// `first` is in English.
    pub(crate) draft_has_faults(count, first): BadConfiguration, "{count} faults, the first: {first}", "有 {count} 处错误，第一处：{first}";
    pub(crate) recording_customer_on_hold(id): Conflict, "recording {id} is of a customer on legal hold", "录音 {id} 所属的客户处于法律保全状态";
    pub(crate) attachment_too_large(limit): TooLarge, "a file has at most {limit} bytes", "文件最大 {limit} 字节";
    pub(crate) publish_note_too_long(limit): TooLarge, "a note has at most {limit} characters", "备注最多 {limit} 个字符";
    pub(crate) configuration_version_not_found(number): NotFound, "nothing was published as {number}", "配置版本 {number} 不存在";
    pub(crate) node_needs_draining(node): Conflict, "node {node} takes calls or leads: drain it first", "节点 {node} 仍在处理通话或担任主节点，请先排空";
    pub(crate) removal_loses_majority(without, heard, left): Unavailable, "without node {without} no majority is left: {heard} of {left} voters are heard", "移除节点 {without} 后将失去多数：{left} 个投票节点中只有 {heard} 个在线";
    pub(crate) voicemail_forbidden(queue): WrongRole, "only agents and supervisors of queue {queue} may access its messages", "只有队列 {queue} 的坐席和主管才能访问其留言";
    pub(crate) mailbox_forbidden(person): WrongRole, "only {person} and administrators may open this mailbox", "只有 {person} 本人和管理员可以查看该留言箱";
    pub(crate) node_already_draining(node): Conflict, "node {node} is draining already", "节点 {node} 已在排空";
    pub(crate) drain_loses_majority(node, left, voters): Conflict, "without node {node} no majority is left: {left} of {voters}", "排空节点 {node} 后将失去多数：{voters} 个节点中只剩 {left} 个";
    pub(crate) prompt_not_found(name): NotFound, "there is no uploaded prompt {name}", "没有名为 {name} 的已上传提示音";
    pub(crate) prompt_exists(name): Conflict, "there is a prompt {name} already: replace it, or choose another name", "提示音 {name} 已存在，请替换它或换一个名称";
    pub(crate) call_not_live(id): NotFound, "there is no call {id}; see its record", "通话 {id} 不在进行中，请查看通话记录";
    pub(crate) call_unknown(id): NotFound, "nothing is known of call {id}", "找不到通话 {id}";
    pub(crate) trunk_not_found(name): NotFound, "there is no trunk {name:?}", "中继 {name} 不存在";
    pub(crate) prompt_is_music(name, queue): BadRequest, "{name} is the music of queue {queue}: choose other music there first", "“{name}”是队列 {queue} 的等待音乐：请先为该队列另选音乐";
    pub(crate) prompt_name_too_long(bytes, limit): BadRequest, "the name has {bytes} bytes, at most {limit} are possible", "名称有 {bytes} 字节，最多 {limit} 字节";
    pub(crate) prompt_name_invalid(name): BadRequest, "{name:?} is no name of a prompt: it ends with .wav, and has no slash in it", "“{name}”不是有效的提示音名称：须以 .wav 结尾，且不含斜杠";
}
