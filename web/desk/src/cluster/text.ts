// What the pages of the cluster say alone.

export const cluster = {
  alarmsNone: ["Nothing is wrong.", "一切正常。"],
  down: ["Down", "离线"],
  drain: ["Move calls away", "移交通话并停止接入"],
  drainAsk: ["Move all calls of node {node} to the others? It takes no new calls until you allow it again.", "把节点 {node} 的所有通话移交给其他节点吗？在您恢复之前它不再接入通话。"],
  drains: ["Takes no calls", "已停止接入"],
  drill: ["Drill", "演练"],
  drillAsk: ["Move all calls of node {node} to the others and back, as a test?", "把节点 {node} 的所有通话交给其他节点再交回，以检验切换？"],
  drillDone: ["Node {node} handed over {calls} calls and is back after {seconds} s.", "节点 {node} 移交了 {calls} 路通话，{seconds} 秒后恢复。"],
  drillFailed: ["Node {node} did not hand everything over. It takes calls again; look at the alarms.", "节点 {node} 未能移交全部通话。它已恢复接听，请查看告警。"],
  follower: ["Ready to lead", "备用主节点"],
  leader: ["Leads the cluster", "当前主节点"],
  node: ["Node", "节点"],
  nodesUp: ["{up} of {count} nodes are up", "{count} 个节点中 {up} 个在线"],
  oneNode: ["This is a single node. With three, calls continue when one of them fails.", "当前为单节点。三个节点时，任一节点故障，通话仍可继续。"],
  takesCalls: ["Let it take calls", "恢复接入"],
  up: ["Up", "在线"],
  witness: ["Witness: votes, and takes no calls", "见证节点：参与表决，不接入通话"],
} as const;
