import { defineMessages } from "../i18n/messages.js";

export const MESSAGES = defineMessages({
  case: ["Case or pallet", "箱或托盘"],
  check: ["Check", "核验结果"],
  checking: ["Checking…", "正在核验……"],
  notChecked: ["Not checked", "未核验"],
  caseOnly: ["Only the label checked", "仅核验箱码"],
  noProblem: ["No problem found", "未发现异常"],
  waiting: ["Waiting for the ledger", "待同步"],
  empty: [
    "Nothing scanned yet. Scan each pack, or the label of a whole case.",
    "尚未扫码。请逐盒扫描追溯码，整箱可直接扫描箱码。",
  ],
  scanned: ["{count} scanned", "已扫 {count} 项"],
  added: ["Added: {name}", "已添加：{name}"],
  duplicate: ["Already in the list: {name}", "重复扫码，已在列表中：{name}"],
  unreadable: ["This is not the code of a pack or case. It was not added.", "这不是药品追溯码或箱码，未添加。"],
  ambiguous: [
    "This code can be read in more than one way. Scan it, or type it with its brackets.",
    "该码有多种读法。请直接扫码，或连同括号一起输入。",
  ],
  noSerial: [
    "This barcode has no serial number. Scan the pack's square code or trace code.",
    "该条码不含序列号，请扫描包装上的二维码或追溯码。",
  ],
  removeItem: ["Remove {name}", "移除 {name}"],
  leaveTitle: ["Leave this page?", "离开本页？"],
  leaveDetail: ["What you have scanned or entered here is not saved yet.", "本页已扫码或填写的内容尚未保存。"],
  stay: ["Stay", "留在本页"],
  leave: ["Discard and leave", "放弃并离开"],
  outcome: ["Outcome", "处理结果"],
  done: ["Done", "已完成"],
  refused: ["Refused", "未完成"],
  noOutcome: ["The node gave no result for this item.", "节点未返回该件的结果。"],
  doneCount: ["{count} done", "已完成 {count} 项"],
  queuedCount: ["{count} waiting for the ledger", "待同步 {count} 项"],
  refusedCount: ["{count} refused", "未完成 {count} 项"],
});
