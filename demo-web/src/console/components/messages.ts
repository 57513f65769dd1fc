import { defineMessages } from "../i18n/messages.js";

export const MESSAGES = defineMessages({
  noResponse: ["The node did not answer", "节点没有响应"],
  checkConnection: ["Check the connection and try again.", "请检查网络后重试。"],
  maybeDone: [
    "Your request may still have gone through. Try again: it will not be done twice.",
    "该操作可能已经完成。请重试，同一操作不会重复执行。",
  ],
  pageError: ["Something went wrong on this page", "页面出错"],
  reload: [
    "Reload the page. If that does not help, tell your administrator.",
    "请刷新页面。如仍未恢复，请联系系统管理员。",
  ],
  noScanHere: ["The scan was ignored. Close this dialog first.", "本次扫码未处理，请先关闭当前对话框。"],
  override: ["Override", "例外放行"],
  overrideTitle: ["Override the contract?", "确认例外放行"],
  overrideChoice: ["Override the contract and go on", "例外放行并继续"],
  overrideReason: ["Reason for the override", "放行理由"],
  overrideReasonRequired: ["Give a reason for the override", "请填写放行理由"],
  overrideWarning: [
    "The reason stays on the ledger, where all members can read it. Do not name a patient.",
    "理由将永久记入账本，所有成员单位均可查看，请勿填写患者信息。",
  ],
  contractQuarantine: ["A contract put packs into quarantine", "部分药品已被合约隔离"],
  contractQuarantineDetail: [
    "Keep them apart until quality assurance releases them. The reason is under Alerts.",
    "质量管理员解除隔离前，请单独存放。隔离原因见“警报”。",
  ],
  scanOrType: ["Scan or type a code", "扫描或输入追溯码"],
  add: ["Add", "添加"],
  searchMedicine: ["Name or product code", "药品名称、拼音首字母或产品编码"],
});
