// What the designer of flows says alone.

export const designer = {
  beginHere: ["Begin here", "设为起始步骤"],
  fails: ["It fails", "失败"],
  isUnavailable: ["It is unavailable", "暂不可用"],
  flowsHint: ["A flow is what callers hear before somebody answers. Give the first one a name above.", "流程是客户在接通坐席之前听到的内容。请在上方为第一个流程命名。"],
  goesOn: ["Listens to the end", "听完"],
  graph: ["Graph", "图形"],
  newFlow: ["New flow", "新流程"],
  newStep: ["New step", "新步骤"],
  press: ["Press", "按下"],
  pressesNothing: ["Presses nothing", "不按键"],
  speaks: ["Speaks", "留言"],
  startOver: ["Start over", "重新开始"],
  stepName: ["Name of the step", "步骤名称"],
  asksRecords: ["Asks the records of this call centre.", "查询本系统的客户或工单。"],
  succeeds: ["It answers", "应答"],
  tryOut: ["Test call", "试拨"],
} as const;
