//! The errors of work orders that carry a code.

tandem_protocol::errors! {
    pub(crate) reporter_changed_too_often(limit): TooLarge, "the reporter of an order can be changed {limit} times at most", "一张工单的来电人信息最多可更改 {limit} 次";
}
