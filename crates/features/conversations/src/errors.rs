//! The errors of conversations that carry a code.

tandem_protocol::errors! {
    pub(crate) recipient_is_fixed(): NotAllowed, "this channel can only answer the sender", "此渠道只能回复发件人";
    pub(crate) recipient_in_other_queue(): Conflict, "this customer has an open conversation in another queue: ask a supervisor to hand it to you", "该客户在其他队列有未结束的会话：请让班长转交给您";
    pub(crate) recipient_invalid(to): BadRequest, "this channel cannot send to {to}", "此渠道无法发送到 {to}";
    /// Read the conversation again, and send the answer if the new recipient is right.
    pub(crate) recipient_changed(): Conflict, "a colleague has changed the recipient", "同事已更改收件人";
    pub(crate) opt_out_address_unknown(address, channel): NotFound, "channel {channel} sends this customer nothing at {address}", "渠道 {channel} 不会向该客户的 {address} 发送消息";
    pub(crate) mail_only(): NotAllowed, "this works only in a mail conversation", "此操作仅适用于邮件会话";
    pub(crate) mail_copies_too_many(limit): TooLarge, "a mail has at most {limit} recipients in Cc and Bcc", "抄送和密送合计最多 {limit} 人";
    pub(crate) conversation_message_not_found(number): NotFound, "this conversation has no such message {number}", "此会话中没有消息 {number}";
    pub(crate) split_needs_other_message(): Conflict, "the only message of a conversation cannot be split off", "不能拆分会话中唯一的一条消息";
    pub(crate) conversation_labels_invalid(count, characters): BadRequest, "a conversation has at most {count} labels of 1 to {characters} characters", "一个会话最多 {count} 个标签，每个 1 到 {characters} 个字";
    pub(crate) conversation_result_unknown(result): BadRequest, "{result} is not one of the results", "没有名为 {result} 的处理结果";
    pub(crate) conversation_result_missing(): BadRequest, "choose a result before you close the conversation", "结束会话前请先选择处理结果";
    /// Read the settings again, and repeat your change.
    pub(crate) inbox_settings_changed(): Conflict, "a colleague has changed the settings meanwhile", "同事刚刚修改了设置";
    pub(crate) inbox_settings_restricted(): NotAllowed, "only a supervisor of all queues can change these settings", "只有管理全部队列的主管才能修改这些设置";
    pub(crate) inbox_list_too_long(limit): TooLarge, "this list has at most {limit} entries", "此列表最多 {limit} 项";
    pub(crate) inbox_name_invalid(name, limit): BadRequest, "the name “{name}” must have 1 to {limit} characters, and occur once", "名称“{name}”须为 1 到 {limit} 个字，且不能重复";
    pub(crate) inbox_text_invalid(name, limit): BadRequest, "“{name}” has a text that is empty or longer than {limit} characters", "“{name}”中有内容为空或超过 {limit} 个字";
    pub(crate) inbox_minutes_invalid(name, limit): BadRequest, "“{name}” needs a time from 1 to {limit} minutes", "“{name}”的时间须在 1 到 {limit} 分钟之间";
    pub(crate) inbox_rule_does_nothing(name): BadRequest, "the rule “{name}” has no action", "规则“{name}”没有任何操作";
    pub(crate) inbox_reference_unknown(name, missing): BadRequest, "“{name}” names {missing}, which does not exist", "“{name}”引用的 {missing} 不存在";
    pub(crate) colleague_has_left(person): Conflict, "{person} is suspended or has left: choose somebody else", "{person} 已停用或已离职，请选择其他人";
    pub(crate) conversation_taken(holder): Conflict, "{holder} has this conversation", "{holder} 正在处理此会话";
    pub(crate) conversation_too_many_followers(limit): TooLarge, "at most {limit} people follow a conversation", "一个会话最多 {limit} 人关注";
    pub(crate) snooze_time_invalid(): BadRequest, "a conversation wakes in the future, and within a year", "提醒时间须在未来一年以内";
    pub(crate) conversation_merged_into_itself(): BadRequest, "a conversation is merged into another one", "请选择另一个会话进行合并";
    pub(crate) conversation_merge_target_closed(into): Conflict, "conversation {into} is closed: reopen it first", "会话 {into} 已结束，请先重新打开";
    pub(crate) merge_target_unassigned(into): Conflict, "no person has conversation {into}: take it first", "会话 {into} 尚无人处理，请先领取";
    pub(crate) message_not_resendable(): Conflict, "only a message that failed, or of which nobody knows, is sent again", "只有发送失败或状态未知的消息才能重发";
    pub(crate) channel_not_found(id): NotFound, "there is no channel {id}", "渠道 {id} 不存在";
    pub(crate) channel_test_timed_out(): Unknown, "no node ran the test in time; try again", "测试超时，请重试";
    pub(crate) conversation_not_found(number): NotFound, "there is no conversation {number}", "会话 {number} 不存在";
    pub(crate) channel_not_ready(id): Unavailable, "channel {id} is not set up yet", "渠道 {id} 尚未就绪";
    pub(crate) message_empty(): BadRequest, "the message is empty", "消息不能为空";
    pub(crate) message_too_large(text_characters_max, files_max): TooLarge, "a message has at most {text_characters_max} characters and {files_max} files", "一条消息最多 {text_characters_max} 个字符和 {files_max} 个文件";
    pub(crate) form_channel_cannot_send(): BadRequest, "a form sends nothing: name its mailbox", "表单渠道不能发送消息，请选择其邮箱渠道";
    pub(crate) recipient_unknown_on_channel(to, channel): NotAllowed, "{to} has never written on {channel}", "{to} 从未通过渠道 {channel} 联系过";
    pub(crate) template_not_found(id): NotFound, "there is no template {id}", "模板 {id} 不存在";
    pub(crate) sending_hours_never_begin(): Conflict, "the channel's sending hours never begin", "该渠道没有可用的发送时段";
    pub(crate) template_value_missing(name): BadRequest, "the template needs a value for {name}", "请填写模板中的 {name}";
    pub(crate) channel_removed(channel): Conflict, "channel {channel} is configured no more", "渠道 {channel} 已被删除";
    pub(crate) customer_opted_out(): Conflict, "the customer has opted out", "客户已退订";
    pub(crate) sms_with_files(): Conflict, "an SMS carries no files", "短信不能带附件";
    pub(crate) sms_too_long(limit, parts): Conflict, "an SMS has at most {limit} parts, this one {parts}", "短信最多 {limit} 条，当前内容为 {parts} 条";
    pub(crate) message_files_too_large(limit): Conflict, "the files of a message have at most {limit} bytes together", "一条消息的附件合计最多 {limit} 字节";
    pub(crate) wechat_too_long(limit, bytes): Conflict, "WeChat takes {limit} bytes in a message, this one has {bytes}", "微信消息最多 {limit} 字节，当前为 {bytes} 字节";
    pub(crate) wechat_quota_used(): Conflict, "WeChat takes no more until the customer writes again: send an SMS", "客户再次发消息前无法通过微信发送，请改用短信";
    pub(crate) wechat_last_message(): Conflict, "the last message that WeChat takes is kept for the result: send it as that, or send an SMS", "最后一条微信消息留给办理结果，请作为结果发送，或改用短信";
    pub(crate) mail_address_invalid(to): BadRequest, "{to} is no mail address", "{to} 不是邮箱地址";
    pub(crate) sms_number_invalid(to): BadRequest, "{to} is no telephone number", "{to} 不是电话号码";
    pub(crate) fax_channel_not_found(id): NotFound, "there is no fax channel {id}", "传真渠道 {id} 不存在";
    pub(crate) fax_number_invalid(to): BadRequest, "{to} is not a fax number", "{to} 不是传真号码";
    pub(crate) fax_number_not_allowed(to): NotAllowed, "the dialling rules allow no call to {to}", "拨号规则不允许呼叫 {to}";
    pub(crate) fax_too_large(pages, megabytes): TooLarge, "a fax has at most {pages} pages and {megabytes} MiB", "一份传真最多 {pages} 页、{megabytes} MiB";
    /// `problem` is in English.
    pub(crate) fax_file_unreadable(name, problem): BadRequest, "{name} cannot be faxed: {problem}", "无法将 {name} 转为传真：{problem}";
    pub(crate) fax_recipient_missing(): Conflict, "the recipient's fax number is not known", "收件人的传真号码未知";
    pub(crate) fax_reply_automatic(): NotAllowed, "automatic replies are not sent by fax", "传真不发送自动回复";
    pub(crate) fax_header_invalid(): BadRequest, "a fax header has at most 50 Latin-1 or 25 Chinese characters", "传真页眉最多 50 个西文字符或 25 个汉字";
    pub(crate) fax_subject_too_long(limit): TooLarge, "a subject has at most {limit} characters", "主题最多 {limit} 个字";
    pub(crate) fax_conversation_needed(channel): BadRequest, "this needs a conversation of the fax channel {channel}", "此操作需要传真渠道 {channel} 的会话";
    pub(crate) fax_not_pending(message): NotFound, "message {message} is not a fax that is queued or being sent", "消息 {message} 不是排队中或发送中的传真";
    pub(crate) customer_wrote_meanwhile(): Conflict, "the customer has written meanwhile", "客户刚刚发来了新消息";
    pub(crate) colleague_answered_meanwhile(other): Conflict, "{other} has answered meanwhile", "{other} 刚刚已回复";
}
