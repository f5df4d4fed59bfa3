//! The errors of calls, with their translations.

tandem_protocol::errors! {
    pub(crate) report_too_many_parts(limit): BadRequest, "these are more than {limit} parts; ask for larger ones", "分段超过 {limit} 个，请选择更大的时间粒度";
}
