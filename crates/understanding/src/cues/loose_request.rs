//! Requests for a person whose verb and noun stand apart: "I'd rather go over this with an employee", 转处理争议的专员.
//!
//! Any words may stand between them, so a clause is left out if it tells of the past, complains, or asks for a visit.

use std::ops::Range;

use super::described;
use super::person::COMPOUNDS;
use crate::sentence::Sentence;

const STAFF: &str = "agent|agents|advisor|advisors|operator|operators|representative|representatives|humans|staff|employee|employees|\
    colleague|colleagues|specialist|supervisor|team member|your team|your people|teammate|your crew|your boss|your office|of the guys|of your guys|of your folks|with a person|to a person|a person to|\
    人工|客服|坐席|座席|专员|接线员|话务员|工作人员|值班的|你们同事|你同事|你们的人|你们领导";
const WISHES: &str = "rather|sooner|prefer|get me|getting|get a|get one|bring in|loop in|reach|want|need|id like|would like|can i|could i|may i|please|let|hand|pass|give this|put me|connect|is there|\
    转|找|请|让|叫|交给|换|想跟|想和|要跟|要和|需要|安排|麻烦|帮我接|给我接|接一下|能不能";
const AVAILABLE: &str = "online|available|on duty|working today|working now|free now|free to|在线|在不在|有空|上班了吗|下班了吗";

/// These are asked for only with a verb of [`TALKING`].
const PEOPLE: &str = "tech|technician|engineer|expert|officer|official|clerk|lady|gentleman|guy|person|people|someone|anyone|manager|department|\
    技术|人员|部门|工程师|售后|经理|主管|领导|负责人";
const TALKING: &str = "talk to|talk with|hook me up|speak to|speak with|chat to|chat with|discuss|go over|conversation with|tell a|connect me|pass me|put me on|\
    转接|帮我转|给我转|帮我接|给我接";

const BOT: &str = "bot|bots|chatbot|robot|robots|to a machine|with a machine|to a computer|to software|to a program|机器人|跟机器|和机器|跟程序|和程序|跟电脑|和电脑";
const REJECTIONS: &str = "not|dont|wont|cant|refuse|too|beyond|instead of|rather than|不想|不要|不跟|不和|不信|别|不了|不清|不懂|没用";

const WHOLE_REQUESTS: &str = "i can talk to|i can speak to|i can speak with|i could talk to|i could speak to|who else is there|call me back|put me thru|take this over|\
    找个人帮我|找个人问|找个人当面|找个人说|找个人聊|找个人谈|让人打|让人给我|让人联系|叫人给我|安排人联系|安排个人跟|转技术|转售后|接你们办公室|直接沟通|打电话给我吧|给我回个电话";

const OTHER_TOPICS: &str = "was|were|did|didnt|told|said|tried|rude|report|complain about|complaint about|praise|thank|send|come|visit|become|as|\
    how|what|when|where|share|per|card for|discount|account for|news|are you|\
    态度|投诉你|投诉工|投诉客|投诉人|举报|表扬|感谢|已经|过了|找过|说过|问过|昨天|上次|上门|派|来修|走|请问|想问|多少|几点|怎么|新闻|你是|让我|叫我|要我|跟我说要";
const NEGATIONS: &str = "no|not|dont|never|without|不用|不要|不想|不需|不让|不给|不到|别|无需|没";

/// Words of a clause that are read.
const WORDS_MAX: usize = 40;

pub(super) fn is_made(said: &Sentence<'_>) -> bool {
    let mut starts = (0..said.len()).filter(|at| said.is_break(*at));
    starts.any(|at| {
        let clause = at..said.clause_end(at).min(at + WORDS_MAX);
        is_request(said, clause.clone()) || described::is_asked_for(said, clause)
    })
}

fn is_request(said: &Sentence<'_>, clause: Range<usize>) -> bool {
    let has = |list: &str| said.has(clause.clone(), list);
    let in_order = |first: &str, then: &str| {
        let end = clause.clone().find_map(|at| said.phrase(at, first));
        end.is_some_and(|end| said.has(end..clause.end, then))
    };
    let asks = || {
        has(WHOLE_REQUESTS)
            || in_order(WISHES, STAFF)
            || in_order(STAFF, AVAILABLE)
            || in_order(TALKING, PEOPLE)
    };
    (has(BOT) && has(REJECTIONS) || asks() && !has(NEGATIONS))
        && !has(OTHER_TOPICS)
        && !has(COMPOUNDS)
}
