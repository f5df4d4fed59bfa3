// Texts of the embedded phone, and of the company's pages beside a call.

export const embed = {
  embedTitle: ["Tandem phone", "Tandem 电话条"],
  embedNotListed: [
    "{origin} may not embed the phone. An administrator can add it under Configuration, Allowed websites.",
    "{origin} 无权嵌入电话条。管理员可在“配置”的“允许的网站”中添加。",
  ],
  embedUnreachable: [
    "The phone cannot be loaded from {server}. Trying again. If this lasts, ask your administrator to check the network and this site's Content-Security-Policy.",
    "无法从 {server} 加载电话条，正在重试。如持续出现，请管理员检查网络和本网站的 Content-Security-Policy。",
  ],
  embedNoStorage: [
    "The browser blocks the phone's storage. Allow site data for {server}, then reload.",
    "浏览器禁止电话条保存数据。请允许 {server} 的网站数据，然后刷新页面。",
  ],
  embedSignInFirst: ["Sign in to take and make calls.", "登录后即可接听和拨打电话。"],
  embedPopupBlocked: [
    "The sign-in window was blocked or cannot answer this page. Allow pop-ups, or ask your administrator about this site's Cross-Origin-Opener-Policy.",
    "登录窗口被拦截或无法与本页通信。请允许弹出窗口，或请管理员检查本网站的 Cross-Origin-Opener-Policy。",
  ],
  embedSignInAgain: [
    "Almost done. Close this window and click Sign in once more.",
    "即将完成。请关闭此窗口，再点击一次“登录”。",
  ],
  embedMicrophonePolicy: [
    "This site does not let the phone use the microphone. Its Permissions-Policy must allow {server}.",
    "本网站不允许电话条使用麦克风，须在其 Permissions-Policy 中允许 {server}。",
  ],
  embedNeedsHttps: [
    "The microphone works only if both this site and the phone use HTTPS.",
    "只有本网站和电话条都使用 HTTPS 时才能使用麦克风。",
  ],
  embedBadNumber: ["This is not a phone number.", "这不是电话号码。"],
  embedNotDialed: ["The call was cancelled.", "呼叫已取消。"],
  embedOpenDesk: ["Open desk", "打开工作台"],
  embedCloseDesk: ["Close desk", "收起工作台"],
  answerToDial: ["Outgoing call: it is dialled when you pick up", "外呼：摘机后开始拨号"],
  callPageOpen: ["Open in a new tab", "在新标签页中打开"],
  callPageBlocked: [
    "This page was added just now, or leads to another site. Open it in a new tab, or reload the desk.",
    "此页面刚刚添加，或跳转到了其他网站。请在新标签页中打开，或刷新工作台。",
  ],
} as const;
