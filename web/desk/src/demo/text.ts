// What a demonstration says alone.

export const demo = {
  demoAdministrator: ["The administrator", "管理员"],
  demoAdministratorDoes: ["sets up queues, numbers and flows", "配置队列、号码和流程"],
  demoAna: ["Ana, an agent", "坐席 Ana"],
  demoAnaDoes: ["takes calls: customers call as soon as she is ready", "接听来电：就绪后马上有客户打来"],
  demoBegin: ["Show me", "看演示"],
  demoBeginHint: ["Nobody has called here yet. See a small call centre at work, with simulated customers?", "这里还没有来电。要看看一个小型呼叫中心如何工作吗？客户都是模拟的。"],
  demoEndNode: ["End the node that has my call", "关掉承载我这通电话的节点"],
  demoEndNodeHint: ["Like a power cut. Your conversation continues.", "如同突然断电，通话不会中断。"],
  demoIs: ["Demonstration: all callers are simulated", "演示：所有来电者都是模拟的"],
  demoLogIn: ["Log in as", "选择身份进入"],
  demoNextPhone: ["Press “Phone”, so that you hear the customers.", "请先点“电话”，这样才能听到客户。"],
  demoNextReady: ["Press “Ready”: a customer calls a moment later.", "点“就绪”，稍后就有客户打来。"],
  demoNodeEnded: ["Node {node} was ended. Your call continues at another one.", "节点 {node} 已消失，您的通话由其他节点继续。"],
  demoSue: ["Sue, a supervisor", "班长 Sue"],
  demoSueDoes: ["sees who talks and who waits, and listens", "查看谁在通话、谁在等待，并可监听"],
} as const;
