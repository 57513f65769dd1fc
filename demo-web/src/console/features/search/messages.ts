import { defineMessages } from "../../i18n/messages.js";

export const MESSAGES = defineMessages({
  search: ["Search", "搜索"],
  results: ["Results for “{query}”", "“{query}”的搜索结果"],
  hint: [
    "Search for a medicine’s name or pinyin initials, part of a batch or order number, a whole serial number, or an organisation.",
    "可输入药品名称或拼音首字母、部分批号或订单号、完整序列号或单位名称。",
  ],
  nothing: ["No medicine, batch, pack, order or organisation matches.", "没有匹配的药品、批次、追溯码、订单或单位。"],
  items: ["Packs and cases", "追溯码和箱码"],
  medicines: ["Medicines", "药品"],
  batches: ["Batches", "批次"],
  orders: ["Orders", "订单"],
  members: ["Organisations", "单位"],
  patients: ["Patients", "患者"],
  similar: [
    "No name matches exactly. Check that one of these is the medicine you mean.",
    "没有完全匹配的名称，请核对以下相近药品。",
  ],
  truncated: [
    "Only the first {count} matches are shown. Type more to narrow them down.",
    "仅显示前 {count} 条，请输入更多内容以缩小范围。",
  ],
  orderNumber: ["Order number", "订单号"],
  date: ["Date", "日期"],
  buyer: ["Buyer", "采购方"],
  name: ["Name", "名称"],
  role: ["Role", "角色"],
});
