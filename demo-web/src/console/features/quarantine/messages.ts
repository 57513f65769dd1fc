import { defineMessages } from "../../i18n/messages.js";

export const MESSAGES = defineMessages({
  quarantine: ["Quarantine", "隔离管理"],
  quarantinePacks: ["Quarantine packs", "扫码隔离"],
  quarantineCount: ["Quarantine {count} item|Quarantine {count} items", "隔离 {count} 项"],
  inQuarantine: ["In quarantine", "隔离中"],
  awaitingDecision: ["{count} waits for a decision|{count} wait for a decision", "{count} 盒待处理"],
  none: ["No pack is in quarantine or locked", "没有隔离或锁定的药品"],
  noneForReason: ["No pack is held for this reason", "没有因该原因隔离的药品"],
  allReasons: ["All reasons", "全部原因"],
  item: ["Pack or case", "追溯码或箱码"],
  case: ["Case of {count} pack|Case of {count} packs", "整箱，{count} 盒"],
  store: ["Store", "药库"],
  ward: ["Ward", "病区"],
  inTransit: ["In transit", "在途"],
  nextStep: ["Next step", "下一步"],
  select: ["Select {name}", "选择 {name}"],
  release: ["Release", "放行"],
  releaseSelected: ["Release selected ({count})", "放行所选（{count}）"],
  releaseTitle: ["Release from quarantine", "解除隔离"],
  releaseCount: [
    "{count} pack goes back into usable stock, unless its batch is recalled or expired.|{count} packs go back into usable stock, unless their batch is recalled or expired.",
    "{count} 盒药品将恢复为可用库存（批次已召回或过期的除外）。",
  ],
  heldFor: ["Held for: {reasons}", "隔离原因：{reasons}"],
  checked: ["I have examined these packs, and they are fit for use", "已核查，确认上述药品可以使用"],
  releaseReason: ["Reason for the release", "放行理由"],
  releaseReasonHint: ["Only your organisation sees it. Do not name a patient.", "仅本单位可见，请勿填写患者信息。"],
  confirmFirst: ["Confirm that you have examined the packs", "请确认已核查"],
  allowance: ["Further minutes allowed outside the limits", "此后允许超温的分钟数"],
  allowanceHint: [
    "The excursion so far is accepted. With 0, the next one quarantines the packs again.",
    "已发生的超温视为可接受。填 0 表示再次超温即重新隔离。",
  ],
  released: ["{count} item released|{count} items released", "已放行 {count} 项"],
  notReleased: ["{count} item was not released|{count} items were not released", "{count} 项未放行"],
  noAnswer: ["The node did not confirm the release.", "节点未确认放行。"],
  todoDecide: [
    "Release, return or destroy {count} pack|Release, return or destroy {count} packs",
    "{count} 盒隔离药品待放行、退回或销毁",
  ],
  todoExcursion: [
    "{name}: assess the temperature of {count} pack|{name}: assess the temperature of {count} packs",
    "{name}：{count} 盒超温待评估",
  ],
  coldChain: ["Cold chain", "冷链"],
});

export const REASONS = defineMessages({
  quality: ["Quality concern", "质量问题"],
  "suspected-falsification": ["Suspected falsification", "疑似仿冒"],
  damaged: ["Damaged", "破损"],
  documents: ["Documents", "单据问题"],
  "recall-expected": ["Recall", "召回"],
  temperature: ["Temperature", "温度异常"],
  inspection: ["Inspection", "待检验"],
  missing: ["Missing at stocktake", "盘点未见"],
  contract: ["A contract; see its alert", "合约要求隔离，详见警报"],
  "not-stated": ["Not stated", "未说明"],
});

export const NEXT_STEPS = defineMessages({
  receive: ["Receive it and keep it apart", "收货后单独存放"],
  search: ["Look for it, or write it off", "查找，找不到则报损"],
  "release-found": ["Found: check and release it", "已找到，核查后放行"],
  "await-regulator": ["Wait for the regulator", "等待监管部门处理"],
  "await-issuer": ["Wait for the issuer", "等待登记企业处理"],
  "assess-excursion": ["Assess the temperature record", "评估温度记录"],
  decide: ["Release, return or destroy", "放行、退回或销毁"],
  unlock: ["Release or destroy", "放行或销毁"],
});
