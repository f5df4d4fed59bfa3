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
  waiting: ["Waits to be sent", "等待发送"], sending: ["Being sent", "发送中"], accepted: ["Sent", "已发送"], delivered: ["Delivered", "已送达"],
  read: ["Read", "已读"], failed: ["Not delivered", "发送失败"], unknown: ["May have arrived", "是否送达未知"],
};

/** What was done; whom or what it concerns stands behind it. */
export const EVENTS: Record<string, Pair> = {
  given: ["Given to", "已分配给"], taken: ["Taken", "已接手"], back: ["Back in the queue, from", "已退回队列，原坐席"], handed: ["Handed over to", "已转交给"],
  moved: ["Moved to", "已转到"], snoozed: ["Snoozed", "已挂起"], woke: ["Woke up", "挂起结束"], closed: ["Closed", "已结束"],
  reopened: ["Opened again", "已重新打开"], merged: ["Merged", "已合并"], joined: ["Joined", "已加入"], called: ["The customer calls from the page", "客户从网页发起通话"],
  redirected: ["Answers now go to", "回复改为发往"], unlinked: ["Customer details copied from an earlier conversation were removed", "已移除从先前会话复制的客户信息"],
  "opted-out": ["The customer wants no more messages", "客户已退订"],
};

/** The figures of a channel. */
export const COUNTS: Record<Exclude<keyof Http.ChannelFigures, "channel">, Pair> = {
  conversations: ["Conversations", "会话数"], by_bot: ["Settled by the bot", "机器人解决"], answered: ["Answered by a person", "人工回复"],
  open: ["Not closed", "未结束"], first_answer_ms: ["First answer after", "平均首次响应"], received: ["Messages received", "收到消息"],
  sent: ["Messages sent", "发出消息"], failed: ["Not delivered", "发送失败"], unknown: ["May have arrived", "送达未知"],
};
