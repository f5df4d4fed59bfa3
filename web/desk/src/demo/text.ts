// What a demonstration says alone.

export const demo = {
  demoAdministrator: ["The administrator", "管理员"],
  demoAdministratorDoes: ["sets up queues, numbers and flows", "配置队列、号码和流程"],
  demoAna: ["Ana, an agent", "坐席 Ana"],
  demoAnaDoes: ["takes calls: customers call as soon as she is ready", "接听来电：就绪后马上有客户打来"],
  demoBegin: ["Show me", "看演示"],
  demoBeginHint: ["Nobody has called here yet. See a small call centre at work, with simulated customers?", "这里还没有来电。要看看一个小型呼叫中心如何工作吗？客户都是模拟的。"],
  demoEndNode: ["Stop the node that carries my call", "关掉承载我这通电话的节点"],
  demoEndNodeHint: ["Like a power cut. Your conversation continues.", "如同突然断电，通话不会中断。"],
  demoIs: ["Demonstration: all callers are simulated", "演示：所有来电者都是模拟的"],
  demoLogIn: ["Sign in as", "选择身份进入"],
  demoNextPhone: ["Click “Connect headset” above to hear the customers.", "请先点击顶部的“连接耳机”，这样才能听到客户。"],
  demoNextReady: ["Set your status to “Ready” at the top left, and a customer will call.", "在左上角将状态设为“空闲”，稍后就有客户打来。"],
  demoNodeEnded: ["Node {node} was stopped. Your call continues on another node.", "节点 {node} 已关闭，您的通话由其他节点继续。"],
  demoSue: ["Sue, a supervisor", "班长 Sue"],
  demoSueDoes: ["watches queues and agents, and listens in on calls", "查看队列和坐席状态，并可监听通话"],
} as const;
