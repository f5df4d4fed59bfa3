// Translates the steps of a routing test, which nodes write in English.

import type { Language } from "../text";

type Phrase = readonly [pattern: RegExp, english: string, chinese: string];

/** `$1` is copied from the node's text, and `@1` is translated in its turn. */
const PHRASES: Phrase[] = [
  [/^the screening refuses the caller$/, "The caller is blocked", "该主叫号码已被屏蔽"],
  [/^the caller is of class (.+)$/, "The caller's class is $1", "客户等级为 $1"],
  [/^there is no number (.+)$/, "The number $1 is not configured", "号码 $1 未配置"],
  [/^rule (\d+) does not match: (.+)$/, "Rule $1 does not match: @2", "规则 $1 不匹配：@2"],
  [
    /^rule (\d+) matches, and sends (\d+) of 100 calls to (.+)$/,
    "Rule $1 sends $2 % of calls to @3",
    "规则 $1 将 $2% 的来电转到@3",
  ],
  [/^rule (\d+) matches: (.+)$/, "Rule $1 matches: @2", "规则 $1 匹配：@2"],
  [/^otherwise: (.+)$/, "Default route: @1", "默认路由：@1"],
  [/^queue (\S+) is open by (.+)$/, "Queue $1 is open (calendar $2)", "队列 $1 处于营业时间（日历 $2）"],
  [/^queue (\S+) is closed by (.+)$/, "Queue $1 is closed (calendar $2)", "队列 $1 处于非营业时间（日历 $2）"],
  [/^no overflow is set .+$/, "The queue has no overflow, so the call is ended", "该队列未设置溢出，来电将被挂断"],
  [/^flow (\S+)$/, "flow $1", "流程 $1"],
  [/^queue (\S+)$/, "queue $1", "队列 $1"],
  [/^agent (\S+)$/, "agent $1", "坐席 $1"],
  [/^number (\S+)$/, "number $1", "号码 $1"],
  [/^the echo$/, "the echo test", "回声测试"],
  [/^refusal with (\d+)$/, "rejection (SIP $1)", "拒接（SIP $1）"],
  [/^(\S+) is closed$/, "calendar $1 is closed", "日历 $1 处于非营业时间"],
  [/^(\S+) is open$/, "calendar $1 is open", "日历 $1 处于营业时间"],
  [/^it is for other callers$/, "it applies to other callers", "不适用于该主叫号码"],
  [/^it is for another site$/, "it applies to another site", "不适用于该站点"],
];

/** A text that no phrase matches, such as a SIP address, stays as it is. */
export function routeWords(text: string, language: Language): string {
  for (const [pattern, english, chinese] of PHRASES) {
    const parts = pattern.exec(text);
    if (!parts) continue;
    return (language === "en" ? english : chinese).replace(/([$@])(\d)/g, (_, how: string, place: string) => {
      const part = parts[Number(place)] ?? "";
      return how === "@" ? routeWords(part, language) : part;
    });
  }
  return text;
}
