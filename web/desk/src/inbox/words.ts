// What the states, channels, fates and events of conversations are called. Their types say when one is missing.

import type { Http } from "tandem-client";

type Pair = [english: string, chinese: string];

export const STATES: Record<Http.ConversationState, Pair> = {
  flow: ["With the bot", "机器人接待"], waiting: ["Waiting", "排队中"], given: ["New", "新分配"], open: ["Open", "接待中"],
  answered: ["Answered", "已回复"], snoozed: ["Snoozed", "已挂起"], closed: ["Closed", "已结束"],
};

export const KINDS: Record<Http.ChannelKind, Pair> = {
  chat: ["Web chat", "在线聊天"], mail: ["E-mail", "邮件"], form: ["Web form", "网页表单"], sms: ["SMS", "短信"], wechat: ["WeChat", "微信"],
  fax: ["Fax", "传真"], hook: ["Other channel", "其他渠道"],
};

export const LISTS: Record<Http.ConversationList, Pair> = {
  mine: ["Mine", "我的"], waiting: ["Waiting", "排队中"], open: ["Open", "进行中"], closed: ["Closed", "已结束"],
  overdue: ["Overdue", "已超时"], spam: ["Spam", "垃圾消息"],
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
  "passed-over": ["Skipped, because they are suspended or have left:", "已跳过停用或离职的人员："],
  "opted-out": ["The customer opted out", "客户已退订"],
  "do-not-call": ["The customer's numbers were put on the do-not-call list", "客户的号码已加入禁呼名单"],
  "do-not-call-open": ["The customer wants no calls, but their number is unknown. It has yet to be put on the do-not-call list", "客户不希望接到来电，但号码未知，尚需加入禁呼名单"],
  undelivered: ["Reopened because a reply was not delivered", "回复未送达，会话已重新打开"], rule: ["Rule applied:", "已执行规则："],
  "rule-reply-withheld": ["The rule's automatic reply was not sent", "规则的自动回复未发送"], rated: ["The customer's rating out of 5:", "客户评分（满分 5 分）："],
  "overdue answer": ["The first reply is overdue", "首次回复已超时"], "overdue resolution": ["The resolution is overdue", "解决已超时"],
  spam: ["Marked as spam", "已标记为垃圾消息"], blocked: ["Marked as spam, and the sender blocked", "已标记为垃圾消息并屏蔽发件人"],
  split: ["An e-mail was moved to conversation", "一封邮件已拆分到会话"], "split-from": ["Split from conversation", "拆分自会话"],
};

/** The figures of a channel. */
export const COUNTS: Record<Exclude<keyof Http.ChannelFigures, "channel" | "first_answers">, Pair> = {
  conversations: ["Conversations", "会话数"], by_bot: ["Resolved by the bot", "机器人解决"], answered: ["Answered by an agent", "人工回复"],
  open: ["Still open", "未结束"], first_answer_ms: ["Average first response", "平均首次响应"], received: ["Messages received", "收到消息"],
  sent: ["Messages sent", "发出消息"], failed: ["Not delivered", "发送失败"], unknown: ["Delivery unknown", "送达状态未知"],
  in_time: ["Within the service level", "时限内完成"], late: ["Overdue", "超时"], rated: ["Rated", "已评价"], satisfied: ["Satisfied", "满意"],
};
