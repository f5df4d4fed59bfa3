// The steps of a call's path, in English and Chinese.

import type { Gives } from "../routes";

export type Step = NonNullable<Gives<"POST /route">["path"]>[number];

export const STEP_WORDS: Record<Step["kind"], [english: string, chinese: string]> = {
  blocked: ["The caller is blocked by the {objects}.", "主叫号码被{objects}拦截。"],
  class: ["The caller's class is {objects}.", "客户等级为{objects}。"],
  "unknown-number": ["{value} is not one of your numbers.", "{value} 不是本中心的号码。"],
  number: ["The call arrives at {objects}.", "来电到达号码{objects}。"],
  open: ["{objects}: open at this time.", "{objects}：此时营业。"],
  closed: ["{objects}: closed at this time.", "{objects}：此时不营业。"],
  "rule-for-other-times": ["Rule {value} of {objects} is for other times.", "{objects}的规则 {value} 不适用于此时段。"],
  "rule-for-other-callers": [
    "Rule {value} of {objects} is for other callers.",
    "{objects}的规则 {value} 不适用于该主叫号码。",
  ],
  "rule-for-other-site": [
    "Rule {value} of {objects} is only for calls at a certain site.",
    "{objects}的规则 {value} 仅适用于指定站点。",
  ],
  "rule-matches": ["Rule {value} of {objects} applies.", "适用{objects}的规则 {value}。"],
  share: ["{value} % of the calls", "{value}% 的来电"],
  flow: ["The call enters the flow {objects}.", "来电进入流程{objects}。"],
  hears: ["The caller hears: “{value}”", "播放：“{value}”"],
  "if-key": ["Key {value}", "按 {value}"],
  "if-no-key": ["No valid key", "未按有效按键"],
  "if-task": ["Task: {value}", "任务：{value}"],
  depends: [
    "What follows depends on the caller's input or a look-up in {objects}.",
    "后续去向取决于{objects}中的客户输入或查询结果。",
  ],
  "if-failed": ["Without a result", "没有结果时"],
  queue: ["The caller waits in the queue {objects}.", "来电在队列{objects}排队。"],
  "queue-closed": ["The queue {objects} is closed.", "队列{objects}已下班。"],
  agents: ["Agents ({value}): {objects}", "坐席（{value} 人）：{objects}"],
  "no-agents": ["This queue has no agents.", "该队列还没有坐席。"],
  "if-unstaffed": ["If no agent is there", "没有坐席在岗时"],
  "if-waited": ["After waiting {value} s", "等待 {value} 秒后"],
  "if-full": ["If the queue is full ({value} waiting)", "队列已满（{value} 人排队）时"],
  person: ["The call rings {objects}.", "呼叫{objects}。"],
  "forwards-all": ["{objects} forwards all calls.", "{objects}已将所有来电转移。"],
  "mobile-together": ["Their mobile rings at the same time.", "其随行手机同时振铃。"],
  "mobile-after": ["If they do not answer, their mobile rings.", "无应答时呼叫其随行手机。"],
  sent: ["The trunk {objects} is sent {value}.", "送往中继{objects}的号码为 {value}。"],
  "no-trunk": [
    "No trunk takes {value}, or a call limit has closed it.",
    "没有中继可以呼叫 {value}，或该号码已被呼出限额禁止。",
  ],
  voicemail: ["The caller leaves a voicemail for {objects}.", "客户给{objects}留言。"],
  outside: ["The call is forwarded to {value}.", "来电转接到 {value}。"],
  fax: ["A fax is received.", "接收传真。"],
  echo: ["The echo test answers.", "进入回声测试。"],
  returns: ["The call returns to {objects}.", "返回{objects}。"],
  rejected: ["The call is rejected (SIP {value}).", "来电被拒接（SIP {value}）。"],
  unreachable: ["The call fails: {value} cannot be reached.", "呼叫失败：无法转到 {value}。"],
  "hang-up": ["The call ends.", "通话结束。"],
};
