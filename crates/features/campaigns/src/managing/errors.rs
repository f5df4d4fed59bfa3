//! The errors of managing leads.

tandem_protocol::errors! {
    pub(super) lead_filter_invalid(why): BadRequest, "the filter is invalid: {why}", "筛选条件无效：{why}";
    pub(super) lead_number_taken(phone): Conflict, "another lead of the campaign has the number {phone}", "此活动中的另一条名单记录已有号码 {phone}";
    pub(super) lead_opted_out(): WrongState,
        "the person must not be called, so their numbers and consent cannot be changed", "该客户已禁止呼叫，不能修改其号码和同意记录";
    pub(super) lead_erased(): WrongState, "the lead's personal data was erased", "此名单记录的个人数据已删除";
    pub(super) lead_reference_fixed(): WrongState,
        "the reference is the lead's key in its list's source, and cannot be changed", "外部编号是此记录在名单来源中的主键，不能修改";
    pub(super) lead_destination_invalid(): BadRequest,
        "a move needs `to` with either `list` or `name`, and other actions take no `to`", "移动须在 `to` 中提供 `list` 或 `name` 之一，其他操作不能提供 `to`";
    pub(super) lead_destination_has_source(): WrongState,
        "leads cannot be moved to a list that is filled from a source", "不能把记录移到由来源自动填充的名单";
}
