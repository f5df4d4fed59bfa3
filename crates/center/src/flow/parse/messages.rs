//! The errors of a flow that people meet in the designer, with their codes and translations.

crate::diagnostics! {
    pub(super) flow_key_missing(key): "the flow has no `{key}`", "流程缺少：{key}", "the flow lacks: {key}";
    pub(super) flow_key_unknown(what, key, hint): "{what} knows no `{key}`{hint}", "没有设置项 {key}";
    pub(super) flow_loop_silent(steps, step):
        "the loop {steps} → `{step}` has no prompt and no key: the call would never end",
        "{steps} 循环不止，通话永远不会结束";
    pub(super) flow_reference_unknown(key, name, hint): "there is no {key} `{name}`{hint}", "没有 {name}";
    pub(super) flow_calendar_unknown(name, hint): "there is no calendar `{name}`{hint}", "没有营业时间 {name}";
    pub(super) flow_prompt_unknown(name, hint): "there is no prompt file `{name}`{hint}", "没有提示音文件 {name}";
    pub(super) flow_variable_unset(name, hint): "no step sets variable `{name}`{hint}", "没有步骤设置变量 {name}";
    pub(super) flow_secret_used(name):
        "variable `{name}` holds secret input: only `http`, `database`, `stream` and `set` steps can use it",
        "变量 {name} 含有保密输入，只能用于 http、database、stream 和 set 步骤";
    pub(super) step_secret_spoken(step):
        "step `{step}` takes secret input, so it cannot have `phrases` or `read_back`",
        "步骤 {step} 接收保密输入，不能设置短语或复述确认";
    pub(super) step_unknown(step, hint): "there is no step `{step}`{hint}", "没有步骤 {step}";
    pub(super) step_unreached(step):
        "step `{step}` is never reached", "没有步骤通向 {step}", "nothing leads to step {step}";
    pub(super) step_name_invalid(step):
        "`{step}` is no name of a step: letters, digits, `_` and `-`, at most 64 bytes",
        "{step} 不能用作步骤名称：请使用字母、数字、下划线和短横线";
    pub(super) step_key_missing(what, step, key):
        "{what} has no `{key}`", "步骤 {step} 缺少：{key}", "step {step} lacks: {key}";
    pub(super) step_without_prompt(what, step):
        "{what} has no prompt", "步骤 {step} 没有提示音", "step {step} says nothing yet";
    pub(super) step_without_choice(what, step):
        "{what} has no choice", "步骤 {step} 没有选项", "step {step} has no choices yet";
    pub(super) step_choice_invalid(keys):
        "`{keys}` cannot be pressed: one to four of the keys 0 to 9, * and #", "按键 {keys} 不存在";
    pub(super) step_case_incomplete():
        "a case needs one of `equals`, `matches`, `below`, `at_most`, `at_least`, `above`",
        "条件不完整：请选择如何比较";
    pub(super) step_value_out_of_range(what, step, value, min, max):
        "{what} must be {min} to {max}, not {value}", "步骤 {step} 中的 {value} 应在 {min} 到 {max} 之间";
    pub(super) step_before_answer(step):
        "step `{step}` is heard before the call is answered: put a step with `do = \"answer\"` before it",
        "步骤 {step} 在应答之前播放：请先加入“应答”步骤";
}
