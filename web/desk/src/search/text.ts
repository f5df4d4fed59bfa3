// The texts of the global search.

export const search = {
  searchShort: ["Search", "搜索"],
  searchEverything: ["Search everything", "全局搜索"],
  searchPlaceholder: ["Name, number, e-mail or words", "姓名、号码、邮箱或关键词"],
  searchHint: [
    "Finds customers, work orders, conversations, calls and articles.",
    "可搜索客户、工单、会话、通话和知识。",
  ],
  searchKeys: ["↑ ↓ to choose, Enter to open, Esc to close", "↑ ↓ 选择，Enter 打开，Esc 关闭"],
  searchRunning: ["Searching…", "正在搜索…"],
  searchNothing: ["No results for “{text}”.", "没有找到“{text}”。"],
  searchFailed: ["The search failed: {error}", "搜索失败：{error}"],
  searchMissing: ["Results are missing from {parts}: {error}", "以下内容未能搜索，结果不完整：{parts}。原因：{error}"],
  searchAgain: ["Try again", "重试"],
  searchResults: ["Results", "搜索结果"],
  searchCut: ["First {count} shown", "仅显示前 {count} 条"],
  searchNarrow: ["There are more results. Add a word to narrow the search.", "还有更多结果，请增加关键词缩小范围。"],
  searchConversations: ["Conversations", "会话"],
  searchArticles: ["Articles", "知识"],
  searchCourses: ["Courses", "课程"],
  searchSettings: ["Settings", "设置"],
} as const;
