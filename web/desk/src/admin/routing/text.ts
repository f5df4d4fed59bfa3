// The texts of the routing test, and of rewrite rules.

export const routing = {
  callPathTitle: ["Where would a call go?", "来电会去哪里？"],
  rewriteLocalSegments: ["Local number segments", "本地手机号段"],
  rewriteLocalSegmentsHint: [
    "Paste the first seven digits of your town's mobiles, such as 1380100. They get no 0. Your carrier has the list.",
    "请粘贴本地手机号码的前七位，例如 1380100，这些号码不加 0。号段表可向运营商索取。",
  ],
  rewriteListed: ["Listed: {count}", "共 {count} 个"],
} satisfies Record<string, [string, string]>;
