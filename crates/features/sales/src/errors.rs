//! The errors of sales that carry a code.

tandem_protocol::errors! {
    pub(crate) sales_needs_supervisor(what): WrongRole, "only supervisors may {what}", "只有主管可以执行此操作";
    pub(crate) sales_id_invalid(max): BadRequest, "an id has 1 to {max} letters, digits, dots, hyphens or underscores, and begins with a letter or digit", "编号须为 1 至 {max} 个字母、数字、点、连字符或下划线，并以字母或数字开头";
    pub(crate) sales_name_invalid(max): BadRequest, "a name has 1 to {max} characters on one line", "名称须为 1 至 {max} 个字符，且不能换行";
    pub(crate) sales_price_invalid(max): BadRequest, "a price is from 0 to {max}", "价格须在 0 至 {max} 之间";
    pub(crate) sales_products_too_many(max): TooLarge, "the catalogue has room for {max} products", "商品目录最多容纳 {max} 种商品";
    pub(crate) sales_product_unknown(id): NotFound, "there is no product {id}", "商品 {id} 不存在";
    pub(crate) sales_product_retired(name): WrongState, "{name} is no longer sold", "{name} 已停售";
    pub(crate) sales_price_changed(name, price): Conflict, "{name} now costs {price}; check the order and place it again", "{name} 的价格已改为 {price}，请核对后重新下单";
    pub(crate) sales_category_unknown(category): NotFound, "no product has the category {category}", "没有属于类别 {category} 的商品";
    pub(crate) sales_lines_invalid(lines, quantity): BadRequest, "give 1 to {lines} lines, each with a different product and a quantity from 1 to {quantity}", "请填写 1 至 {lines} 行，每行商品不能重复，数量须为 1 至 {quantity}";
    pub(crate) sales_total_too_large(max): TooLarge, "the total of an order is at most {max}", "订单总额不能超过 {max}";
    pub(crate) sales_date_invalid(): BadRequest, "`at` is a time in Unix milliseconds, between 1980 and now", "`at` 须为 1980 年至今的 Unix 毫秒时间";
    pub(crate) sales_buyer_missing(): BadRequest, "an order needs a customer or a phone number", "订单需要填写客户或电话号码";
    pub(crate) sales_buyer_unknown(id): NotFound, "there is no customer {id}", "客户 {id} 不存在";
    pub(crate) sales_buyer_ambiguous(): Conflict, "several customers have this phone number; choose one of them", "有多位客户使用此号码，请选择其中一位";
    pub(crate) sales_order_not_found(number): NotFound, "there is no sales order {number}", "销售订单 {number} 不存在";
    pub(crate) sales_state_wrong(number, state, action): WrongState, "order {number} is {state}, so {action} is not possible", "订单 {number} 当前的状态不允许此操作";
    pub(crate) sales_awaits_review(number): WrongState, "order {number} has not been reviewed yet", "订单 {number} 尚未审核";
    pub(crate) sales_payment_invalid(due): BadRequest, "a payment is above 0 and at most the {due} that is due", "收款金额须大于 0，且不超过应收的 {due}";
    pub(crate) sales_refund_invalid(due): BadRequest, "a refund is above 0 and at most the {due} that is owed to the customer", "退款金额须大于 0，且不超过应退的 {due}";
    pub(crate) sales_return_too_large(product, left): BadRequest, "at most {left} of {product} can be returned", "{product} 最多可退 {left} 件";
    pub(crate) sales_row_known(number): BadRequest, "it was imported before, as order {number}", "此前已导入，对应订单 {number}";
    pub(crate) sales_row_not_delivered(): BadRequest, "its status is not that of a completed sale", "其状态不是已完成的销售";
    pub(crate) sales_row_incomplete(): BadRequest, "the first row of an order needs its number, a date and a phone number", "订单的第一行需要订单号、日期和电话号码";
    pub(crate) sales_row_differs(): BadRequest, "an earlier row of this order has another date or phone number", "此订单前面的行有不同的日期或电话号码";
    pub(crate) sales_row_number(text): BadRequest, "{text:?} is unclear: write a quantity like 1200, and a price like 1200.50", "无法识别“{text}”：数量请写成 1200，单价请写成 1200.50";
    pub(crate) sales_import_stopped(order, cause): BadRequest, "the import stopped at order {order}: {cause}. Correct it and import the file again", "导入在订单 {order} 处停止：{cause}。请修改后重新导入该文件";
    pub(crate) sales_reason_missing(): BadRequest, "give a reason", "请填写原因";
    pub(crate) sales_thresholds_invalid(): BadRequest, "thresholds are above 0 and get stricter from score 2 to score 5: fewer days, more orders, more money", "阈值须大于 0，且从 2 分到 5 分逐级提高：天数递减，订单数和金额递增";
    pub(crate) sales_scores_invalid(): BadRequest, "a range of scores lies within 1 to 5, with the lower score first", "分数范围须在 1 至 5 之间，且下限不大于上限";
    pub(crate) sales_segment_standard(id): NotAllowed, "{id} is reserved for a standard segment; choose another id", "{id} 是标准分群的保留编号，请换一个";
    pub(crate) sales_segments_too_many(max): TooLarge, "at most {max} custom segments can be saved; delete one first", "最多可保存 {max} 个自定义分群，请先删除一个";
    pub(crate) sales_segment_unknown(id): NotFound, "there is no segment {id}", "分群 {id} 不存在";
}
