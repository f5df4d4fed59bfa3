//! The errors of conversations that carry a code.

tandem_protocol::errors! {
    pub(crate) recipient_is_fixed(): NotAllowed, "this channel can only answer the sender", "此渠道只能回复发件人";
    pub(crate) recipient_invalid(to): BadRequest, "this channel cannot send to {to}", "此渠道无法发送到 {to}";
    /// Read the conversation again, and send the answer if the new recipient is right.
    pub(crate) recipient_changed(): Conflict, "a colleague has changed the recipient", "同事已更改收件人";
    pub(crate) opt_out_address_unknown(address, channel): NotFound, "channel {channel} sends this customer nothing at {address}", "渠道 {channel} 不会向该客户的 {address} 发送消息";
    pub(crate) recipient_needs_upgrade(): WrongVersion, "the recipient can be changed once all nodes are upgraded", "所有节点升级后才能更改收件人";
}
