//! What a workbook for people calls its columns, and what stands in them: English and Chinese side by side.
//!
//! The words of outcomes are those of the desk, which a test compares.

use schemars::JsonSchema;
use serde::Deserialize;

/// The language of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Language {
    /// English.
    En,
    /// Chinese.
    Zh,
}

/// Columns of records, as CSV files name them, and the codes in them.
const WORDS: [(&str, [&str; 2]); 56] = [
    ("call", ["Call", "通话编号"]),
    ("direction", ["Direction", "方向"]),
    ("from_number", ["Caller", "主叫"]),
    ("from_name", ["Caller's name", "主叫姓名"]),
    ("to_number", ["Called", "被叫"]),
    ("flow", ["Flow", "流程"]),
    ("queue", ["Queue", "队列"]),
    ("agent", ["Agent", "坐席"]),
    ("trunk", ["Trunk", "中继"]),
    ("arrived", ["Arrived", "来电时间"]),
    ("answered", ["Answered", "接听时间"]),
    ("ended", ["Ended", "结束时间"]),
    ("wait_seconds", ["Waited", "等待时长"]),
    ("talk_seconds", ["Talk time", "通话时长"]),
    ("hold_seconds", ["On hold", "保持时长"]),
    ("outcome", ["Outcome", "结果"]),
    ("ended_by", ["Ended by", "挂断方"]),
    ("transfers", ["Transfers", "转接次数"]),
    ("parties", ["Parties", "通话方数"]),
    ("disposition", ["Call result", "通话小结"]),
    ("note", ["Note", "备注"]),
    ("recording", ["Recording", "录音"]),
    ("scores", ["Scores", "评分"]),
    ("failure", ["Failure", "失败原因"]),
    ("sip_status", ["SIP status", "SIP 状态码"]),
    ("q850_cause", ["Q.850 cause", "Q.850 原因值"]),
    ("customer", ["Customer", "客户"]),
    ("Calls", ["Calls", "通话"]),
    ("goes inbound", ["Inbound", "呼入"]),
    ("goes outbound", ["Outbound", "呼出"]),
    ("by caller", ["Caller", "主叫"]),
    ("by agent", ["Agent", "坐席"]),
    ("by called", ["Called", "被叫"]),
    ("by system", ["System", "系统"]),
    ("is answered", ["Answered", "已接"]),
    ("is abandoned", ["Abandoned", "客户放弃"]),
    ("is rejected", ["Rejected", "拒绝"]),
    ("is busy", ["Busy", "忙"]),
    ("is no-answer", ["No answer", "无人接听"]),
    ("is ivr-completed", ["Served by the menu", "自助完成"]),
    ("is waited-too-long", ["Waited too long", "等待超时"]),
    ("is queue-full", ["Queue full", "队列已满"]),
    ("is failed", ["Failed", "失败"]),
    ("is closed", ["Closed", "非营业时间"]),
    ("is not-reached", ["Not reached", "未能回拨"]),
    ("is left-message", ["Left a message", "已留言"]),
    ("fails busy", ["Busy", "占线"]),
    ("fails no-answer", ["No answer", "无人接听"]),
    ("fails invalid-number", ["Invalid number", "空号或号码错误"]),
    ("fails switched-off", ["Switched off", "关机或无法接通"]),
    ("fails suspended", ["Suspended", "停机"]),
    ("fails rejected", ["Rejected", "被拒绝"]),
    ("fails congestion", ["Congestion", "线路拥塞"]),
    ("fails call-limit", ["Daily limit reached", "已达每日限额"]),
    ("fails number-closed", ["Number closed", "号码未开通"]),
    ("fails error", ["Technical error", "技术故障"]),
];

/// The word for a column or a code; itself for programs, who have no language.
#[must_use]
pub fn word(of: &str, language: Option<Language>) -> &str {
    let known = WORDS.iter().find(|(code, _)| *code == of);
    match (known, language) {
        (Some((_, [english, _])), Some(Language::En)) => english,
        (Some((_, [_, chinese])), Some(Language::Zh)) => chinese,
        (_, None) | (None, Some(_)) => of,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn outcomes_are_called_as_at_the_desk() {
        let desk = std::fs::read_to_string("../../web/desk/src/terms.ts").unwrap();
        for (code, [english, chinese]) in WORDS {
            if code.starts_with("is ") || code.starts_with("fails ") {
                let said = format!(": [\"{english}\", \"{chinese}\"],");
                assert!(desk.contains(&said), "{code} is not {said}");
            }
        }
    }
}
