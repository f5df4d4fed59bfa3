//! The errors of webhooks, with their translations.

tandem_protocol::errors! {
    pub(crate) webhook_not_found(): NotFound, "this endpoint does not exist", "端点不存在";
    pub(crate) webhook_delivery_not_found(): NotFound, "this delivery is not in the endpoint's log", "该端点的投递记录中没有这条记录";
    pub(crate) webhook_too_many(max): Conflict, "there can be at most {max} endpoints", "最多只能有 {max} 个端点";
    pub(crate) webhook_name_invalid(max): BadRequest, "the name must have 1 to {max} characters", "名称须为 1 到 {max} 个字符";
    pub(crate) webhook_url_invalid(max): BadRequest, "the URL must be a valid http:// or https:// address of at most {max} bytes", "URL 须为有效的 http:// 或 https:// 地址，且不超过 {max} 字节";
    pub(crate) webhook_events_missing(): BadRequest, "choose at least one event type", "请至少选择一种事件类型";
    pub(crate) webhook_event_unknown(name): BadRequest, "no event type matches “{name}”", "没有与“{name}”匹配的事件类型";
    pub(crate) webhook_secret_invalid(): BadRequest, "a secret is whsec_ followed by 24 to 64 bytes in Base64", "密钥须以 whsec_ 开头，后接 24 到 64 字节的 Base64 编码";
}
