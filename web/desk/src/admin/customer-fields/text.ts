// The texts of the page for customer fields.

export const customerFields = {
  typedFields: ["Customer fields", "客户字段"],
  typedNone: ["No customer fields yet", "还没有客户字段"],
  typedNoneHint: [
    "Add what agents should note about each customer, such as a birthday or a plan.",
    "添加坐席需要为每位客户记录的信息，例如生日或套餐。",
  ],
  typedHint: [
    "Agents see the fields in this order. Renaming, changing or removing a field keeps the customers' values.",
    "坐席按此顺序看到各字段。改名、更改类型或删除字段，都会保留客户已有的内容。",
  ],
  typedNumber: ["Number", "数字"],
  typedYesNo: ["Yes or no", "是/否"],
  typedChoice: ["Choice", "单选"],
  typedOptions: ["Options, one per line", "选项（每行一个）"],
  typedKey: ["Flows and the API still call it “{key}”.", "流程和 API 中仍使用“{key}”。"],
} satisfies Record<string, [string, string]>;
