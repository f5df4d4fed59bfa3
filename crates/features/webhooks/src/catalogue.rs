//! The event types and their payloads. A payload's first field names the item whose events keep their order.
//!
//! Payloads are rows, so a change here needs a new format version. They never hold a flow's private variables, the text of a message,
//! order or transcript, an order's requester, or more of a customer's record than its id.
//! A confidential order has no events: their times could identify its requester.

use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::feature::Webhook;
use tandem_campaigns::shared as campaigns;
use tandem_conversations::shared as conversations;

/// The `data` of some types of events.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Payload {
    /// Its part of a schema's name, which is released.
    name: &'static str,
    /// With spaces between them. The `customer` of a call comes last, and is added by `events`.
    fields: &'static str,
    /// Reads the fields, by the key and the action from `subscriber`. Without a row there is no event. If there is no query, the code
    /// that emits the event gives the values.
    pub(crate) query: Option<&'static str>,
}

impl Payload {
    pub(crate) fn fields(self) -> impl Iterator<Item = &'static str> {
        self.fields.split(' ')
    }
}

const fn given(name: &'static str, fields: &'static str) -> Payload {
    Payload { name, fields, query: None }
}

const fn queried(name: &'static str, fields: &'static str, query: &'static str) -> Payload {
    Payload { name, fields, query: Some(query) }
}

const SCREEN: Payload =
    given("Call", "call direction from from_name to queue agent variables customer");
const AGENT: Payload = given("CallAgent", "call agent");
const ALARM: Payload = given("Alarm", "alarm name severity node about since detail action");
const CUSTOMER: Payload = given("Customer", "customer version changed_by api_key");
const REMOVAL: Payload = given("CustomerRemoval", "customer changed_by api_key");
const CALL: Payload = queried(
    "EndedCall",
    "call direction from from_name to queue agent result ended_by cause arrived answered ended wait_ms talk_ms hold_ms recording customer",
    "SELECT call, direction, from_number AS [from], from_name, to_number AS [to], queue, agent, outcome AS result,
     ended_by, cause, arrived_ms AS arrived, answered_ms AS answered, ended_ms AS ended, wait_ms, talk_ms, hold_ms,
     recording FROM cdr WHERE call = ?1",
);
const WRAP_UP: Payload = queried(
    "WrapUp",
    "call agent queue disposition note customer",
    "SELECT call, agent, queue, disposition, note FROM disposition WHERE log_index = ?1",
);
/// A person's voicemail is private.
const VOICEMAIL: Payload = queried(
    "Voicemail",
    "call recording queue from from_name length_ms customer",
    "SELECT call, recording, queue, number AS [from], name AS from_name, length_ms FROM message
     WHERE recording = ?1 AND queue NOT GLOB '@*'",
);
const RECORDING: Payload = queried(
    "Recording",
    "call recording",
    "SELECT call, recording FROM recording WHERE recording = ?1",
);
const TRANSCRIPT: Payload =
    queried("Transcript", "call recording state", tandem_transcripts::shared::TRANSCRIPT.0);
const CONVERSATION: Payload = queried(
    "Conversation",
    "conversation channel state queue agent customer",
    conversations::CONVERSATION.0,
);
const MESSAGE: Payload = queried("Message", "conversation message by", conversations::MESSAGE.0);
const ORDER: Payload = queried(
    "Order",
    "order action type state stage ending unit due rating",
    tandem_work_orders::shared::ORDER.0,
);
const CAMPAIGN: Payload = queried("Campaign", "campaign state", campaigns::CAMPAIGN.0);
const ATTEMPT: Payload = queried(
    "Attempt",
    "call campaign lead reference to agent outcome result amount",
    campaigns::ATTEMPT.0,
);
const REVIEW: Payload = queried(
    "Review",
    "review kind contact agent reviewer state score",
    tandem_quality::shared::REVIEW.0,
);

/// Each type with its payload, and its description in English and Chinese.
#[rustfmt::skip]
pub(crate) const TYPES: &[(&str, Payload, &str, &str)] = &[
    ("call.started", SCREEN, "A call has arrived, or is being dialled.", "有来电呼入，或开始外呼。"),
    ("call.queued", given("QueuedCall", "call queue ahead"), "A call has entered a queue.", "通话进入队列。"),
    ("call.offered", SCREEN, "A call is ringing for an agent.", "坐席振铃。"),
    ("call.offer_ended", AGENT, "It has stopped ringing there without an answer.", "坐席未接听，振铃结束。"),
    ("call.ringing", AGENT, "The number that an agent has dialled is being called.", "正在呼叫坐席拨打的号码。"),
    ("call.answered", SCREEN, "An agent is connected. After a transfer, this comes again.", "坐席已接通。转接后会再次发送。"),
    ("call.held", AGENT, "One side has put the call on hold.", "通话被保持。"),
    ("call.resumed", AGENT, "The hold has ended.", "通话已恢复。"),
    ("call.transferred", given("Transfer", "call agent to"), "An agent has transferred the call.", "坐席转接了通话。"),
    ("call.voicemail_left", VOICEMAIL, "A caller has left a voicemail.", "来电者已留言。"),
    ("call.ended", CALL, "A call has ended.", "通话结束。"),
    ("call.wrapped_up", WRAP_UP, "An agent has saved a wrap-up code or a note.", "坐席保存了话后小结或备注。"),
    ("call.linked", given("CallLink", "call agent customer"), "Somebody has chosen the customer of a call, or removed the link.", "通话关联的客户已被指定或取消。"),
    ("agent.state_changed", given("AgentState", "agent state reason call since until"), "An agent has a new state, or has signed in or out.", "坐席状态变更，或坐席签入、签出。"),
    ("customer.created", CUSTOMER, "A customer was added.", "客户已创建。"),
    ("customer.changed", CUSTOMER, "A customer was edited.", "客户资料已修改。"),
    ("customer.merged", given("CustomerMerge", "customer into changed_by api_key"), "A duplicate was merged into another customer.", "重复客户已合并到另一位客户。"),
    ("customer.deleted", REMOVAL, "A customer's record was deleted.", "客户记录已删除。"),
    ("customer.erased", REMOVAL, "A customer is being erased. Erase your copy too.", "正在清除客户的个人数据，请同时清除您的副本。"),
    ("customer.imported", given("CustomerImport", "import added changed changed_by"), "An import has added or changed customers.", "导入已新增或修改客户。"),
    ("recording.ended", RECORDING, "A recording has ended.", "录音结束。"),
    ("recording.deleted", RECORDING, "A recording was deleted.", "录音已删除。"),
    ("transcript.finished", TRANSCRIPT, "A transcript is final, partial or has failed.", "转写已完成、部分完成或失败。"),
    ("conversation.opened", CONVERSATION, "A conversation was opened or reopened.", "会话开始或重新打开。"),
    ("conversation.assigned", CONVERSATION, "A conversation has a new agent.", "会话已分配给坐席。"),
    ("conversation.message", MESSAGE, "The customer, an agent or the bot has written.", "客户、坐席或机器人发送了消息。"),
    ("conversation.closed", CONVERSATION, "A conversation was closed.", "会话已关闭。"),
    ("order.opened", ORDER, "A work order or sales order was created.", "工单或订单已创建。"),
    ("order.updated", ORDER, "An order has changed, or a deadline is near or has passed.", "工单有变更，或即将到期、已超期。"),
    ("order.closed", ORDER, "An order was closed.", "工单已办结。"),
    ("campaign.state_changed", CAMPAIGN, "A campaign has a new state.", "外呼活动状态已变更。"),
    ("campaign.attempt_ended", ATTEMPT, "A call to a lead has ended.", "一次名单外呼已结束。"),
    ("campaign.result_saved", ATTEMPT, "The result of a call with a lead was saved or corrected.", "名单通话的结果已保存或更正。"),
    ("review.assigned", REVIEW, "A quality review has begun.", "质检评分已分配。"),
    ("review.scored", REVIEW, "A review has its score.", "质检已评分。"),
    ("review.appealed", REVIEW, "The agent has appealed.", "坐席提出申诉。"),
    ("review.resolved", REVIEW, "An appeal was decided.", "申诉已处理。"),
    ("review.corrected", REVIEW, "A review was corrected or withdrawn.", "质检单已更正或撤销。"),
    ("alarm.raised", ALARM, "An alarm was raised.", "告警产生。"),
    ("alarm.cleared", ALARM, "An alarm has ended.", "告警解除。"),
    ("webhook.test", given("Test", "endpoint"), "Somebody has sent a test event. It passes every filter.", "测试事件，不受筛选条件限制。"),
];

/// A type of event.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct WebhookEventType {
    /// The `type` in the payload.
    name: &'static str,
    /// When it is sent.
    description: &'static str,
    /// The same in Chinese.
    description_zh: &'static str,
    /// The fields of `data`. Those without a value are null.
    fields: Vec<&'static str>,
}

pub(crate) fn payload(name: &str) -> Payload {
    TYPES.iter().find(|kind| kind.0 == name).expect("only listed types are emitted").1
}

pub(crate) fn all() -> Vec<WebhookEventType> {
    let describe = |&(name, payload, description, description_zh): &(_, Payload, _, _)| {
        WebhookEventType { name, description, description_zh, fields: payload.fields().collect() }
    };
    TYPES.iter().map(describe).collect()
}

/// The same for the OpenAPI document.
pub(crate) fn webhooks() -> Vec<Webhook> {
    let describe = |&(name, payload, summary, _): &(_, Payload, _, _)| Webhook {
        name,
        summary,
        data_name: format!("Webhook{}Data", payload.name),
        data: crate::fields::schema(payload.fields()),
    };
    TYPES.iter().map(describe).collect()
}

/// Whether a type fits a filter: its name, `call.*` or `*`.
pub(crate) fn matches(filter: &str, name: &str) -> bool {
    filter.strip_suffix('*').map_or(filter == name, |start| name.starts_with(start))
}
