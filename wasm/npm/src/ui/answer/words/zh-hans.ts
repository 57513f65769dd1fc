import type { AnswerWords } from "./en.js";

/** 核验结果首屏的中文文字，供患者页面和网页组件使用。 */
export const chinese: AnswerWords = {
  answerTitle: "核验结果",
  proofChecked: "已于 {time} 在本机完成核验",
  codeProduct: "产品编码",
  codeSerial: "序列号",
  codeLot: "批号",
  codeExpiry: "有效期至",
  codeUnit: "箱或托盘",
  readLeaflet: "查看说明书",
  noLeafletReader: "未能打开说明书。请刷新页面，或查阅纸质说明书。",
  printedBatch: "药盒上的批号是多少？",
  printedBatchHint: "见“产品批号”或 LOT 之后，仅在本设备上比对。",
  printedBatchWrong: "请按包装输入批号，不超过 20 位。",
  compareBatch: "核对批号",
  otherPurpose: "更改核验用途",
  officialLookup: "前往官方平台查询",
  recheck: "重新核验",
  keep: "存入“我的药品”",
  kept: "已存入“我的药品”",
  notKept: "浏览器未能保存。",
  keepUnknown: "保存，有召回时提醒我",
  keepUnknownWhy: "今后如有该药的召回录入本系统，“我的药品”中会提示。",
  ownName: "药品名称（选填）",
  cabinetSoon: "有效期至 {day}",
};
