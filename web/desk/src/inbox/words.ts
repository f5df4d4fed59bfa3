// What the states, channels, fates and events of conversations are called. Their types say when one is missing.

import type { Http } from "tandem-client";

type Pair = [english: string, chinese: string];

export const STATES: Record<Http.ConversationState, Pair> = {
  flow: ["With the bot", "机器人接待"], waiting: ["Waiting", "排队中"], given: ["New", "新分配"], open: ["Open", "接待中"],
  answered: ["Answered", "已回复"], snoozed: ["Snoozed", "已挂起"], closed: ["Closed", "已结束"],
};

export const KINDS: Record<Http.ChannelKind, Pair> = {
  chat: ["Web chat", "在线聊天"], mail: ["E-mail", "邮件"], form: ["Web form", "网页表单"], sms: ["SMS", "短信"], wechat: ["WeChat", "微信"],
  hook: ["Other channel", "其他渠道"],
};

export const LISTS: Record<Http.ConversationList, Pair> = {
  mine: ["Mine", "我的"], waiting: ["Waiting", "排队中"], open: ["Open", "进行中"], closed: ["Closed", "已结束"],
};

/** What became of a message of ours. */
export const FATES: Record<string, Pair> = {
  waiting: ["Queued", "等待发送"], sending: ["Sending", "发送中"], accepted: ["Sent", "已发送"], delivered: ["Delivered", "已送达"],
  read: ["Read", "已读"], failed: ["Not delivered", "发送失败"], unknown: ["Delivery unknown", "送达状态未知"],
};

/** What was done; whom or what it concerns stands behind it. */
export const EVENTS: Record<string, Pair> = {
  given: ["Assigned to", "已分配给"], taken: ["Picked up", "已接手"], back: ["Returned to the queue from", "已退回队列，原坐席"], handed: ["Transferred to", "已转接给"],
  moved: ["Transferred to", "已转接到"], snoozed: ["Snoozed", "已挂起"], woke: ["Snooze ended", "挂起结束"], closed: ["Closed", "已结束"],
  reopened: ["Reopened", "已重新打开"], merged: ["Merged", "已合并"], joined: ["Joined", "已加入"], called: ["The customer started a call from the chat", "客户从网页发起通话"],
  redirected: ["Replies now go to", "回复改为发往"], unlinked: ["Customer details copied from an earlier conversation were removed", "已移除从先前会话复制的客户信息"],
  "opted-out": ["The customer opted out", "客户已退订"],
};

/** The figures of a channel. */
export const COUNTS: Record<Exclude<keyof Http.ChannelFigures, "channel">, Pair> = {
  conversations: ["Conversations", "会话数"], by_bot: ["Resolved by the bot", "机器人解决"], answered: ["Answered by an agent", "人工回复"],
  open: ["Still open", "未结束"], first_answer_ms: ["Average first response", "平均首次响应"], received: ["Messages received", "收到消息"],
  sent: ["Messages sent", "发出消息"], failed: ["Not delivered", "发送失败"], unknown: ["Delivery unknown", "送达状态未知"],
};
