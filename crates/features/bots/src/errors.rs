//! The errors of this feature, with their translations.

tandem_protocol::errors! {
    pub(crate) flow_test_too_long(limit): TooLarge, "a trial has at most {limit} deeds", "一次测试最多 {limit} 个操作";
    pub(crate) speech_too_long(seconds): TooLarge, "speak for at most {seconds} seconds", "录音最长 {seconds} 秒";
    pub(crate) speech_not_running(): Unavailable, "speech recognition is not running: type the words, or run `tandem speech install` on the node", "语音识别未运行：请输入文字，或在节点上运行 tandem speech install";
    /// `problem` is in English.
    pub(crate) speech_not_recognized(problem): Unavailable, "speech recognition failed: {problem}", "语音识别失败：{problem}";
    pub(crate) test_chat_too_long(lines, characters): TooLarge, "a test chat has at most {lines} lines of {characters} characters", "测试对话最多 {lines} 句，每句最多 {characters} 个字符";
    pub(crate) test_variable_invalid(name, max): BadRequest, "cannot set the variable “{name}”: names have small letters, digits and underscores, and a flow has at most {max} variables", "无法设置变量“{name}”：名称只能包含小写字母、数字和下划线，且一个流程最多 {max} 个变量";
    pub(crate) test_flow_loops(step): BadConfiguration, "the flow loops at step {step} without waiting for the customer", "流程在步骤 {step} 循环，始终不等待客户输入";
    pub(crate) test_bot_failed(problem): WrongState, "the bot could not answer: {problem}", "机器人无法应答：{problem}";
    pub(crate) test_too_slow(seconds): TooLarge, "the test was stopped after {seconds} seconds", "测试超过 {seconds} 秒，已停止";
    pub(crate) bot_report_period_reversed(): BadRequest, "`from` must not be after `to`", "开始时间不能晚于结束时间";
    pub(crate) sentences_too_many(max): TooLarge, "dismiss at most {max} sentences at once", "一次最多忽略 {max} 句";
}

tandem_center::diagnostics! {
    pub(crate) dialogue_wrong_task(dialogue, turn, expected, actual): "saved dialogue “{dialogue}”, turn {turn}: expected the task “{expected}”, but got “{actual}”", "已保存的对话“{dialogue}”第 {turn} 轮：任务应为“{expected}”，实际为“{actual}”";
    pub(crate) dialogue_wrong_slot(dialogue, turn, slot, expected, actual): "saved dialogue “{dialogue}”, turn {turn}: expected “{expected}” for {slot}, but got “{actual}”", "已保存的对话“{dialogue}”第 {turn} 轮：{slot} 应为“{expected}”，实际为“{actual}”";
    pub(crate) dialogue_wrong_reply(dialogue, turn, expected, actual): "saved dialogue “{dialogue}”, turn {turn}: expected a reply with “{expected}”, but got “{actual}”", "已保存的对话“{dialogue}”第 {turn} 轮：回复应包含“{expected}”，实际为“{actual}”";
    pub(crate) dialogue_ended_early(dialogue, turn): "saved dialogue “{dialogue}”: the flow ended before turn {turn}", "已保存的对话“{dialogue}”：流程在第 {turn} 轮之前已结束";
    pub(crate) dialogue_not_run(problem): "the saved dialogues could not be run: {problem}", "无法运行已保存的对话：{problem}";
}
