// Words for the states, events, reasons and actions that the node names.

import type { Schema } from "../../api/client.js";
import type { Tone } from "../../components/display.js";
import type { Text } from "../../i18n/messages.js";

/** The states of packs, cases, batches and medicines. */
export const STATES: Record<string, [Text, Tone]> = {
  active: [["Active", "正常"], "success"],
  "in-transit": [["In transit", "在途"], "info"],
  "partly-dispensed": [["Opened", "已拆零"], "info"],
  dispensed: [["Dispensed", "已发药"], "neutral"],
  sample: [["Taken as a sample", "已抽样"], "neutral"],
  exported: [["Left the market", "已退出流通"], "neutral"],
  unpacked: [["Unpacked", "已拆箱"], "neutral"],
  locked: [["Locked", "已锁定"], "warning"],
  quarantined: [["Quarantined", "已隔离"], "warning"],
  held: [["On hold", "暂停使用"], "warning"],
  reported: [["Recall reported", "有医院报告召回"], "warning"],
  withdrawn: [["Withdrawn", "已撤市"], "error"],
  recalled: [["Recalled", "已召回"], "error"],
  expired: [["Expired", "已过期"], "error"],
  stolen: [["Stolen", "已失窃"], "error"],
  destroyed: [["Destroyed", "已销毁"], "error"],
};

/** Returns a state's name and colour. A state from a newer node is never green. */
export const stateOf = (state: string): [Text, Tone] => STATES[state] ?? [["Unknown state", "未知状态"], "warning"];

const EVENTS: Record<string, Text> = {
  "product-register": ["Registered", "登记"],
  "product-record": ["Recorded on arrival", "收货时录入"],
  "product-change": ["Details changed", "信息变更"],
  "product-take-over": ["Taken over", "生产企业接管"],
  "product-alias": ["Code added", "添加编码"],
  "product-consent": ["Change of owner approved", "监管部门同意变更"],
  "product-give-up": ["Registration given up", "放弃生产企业登记"],
  "product-dispute": ["Details disputed", "信息存在异议"],
  "lot-report": ["Recall reported by a hospital", "医院报告召回"],
  "lot-report-withdraw": ["Recall report withdrawn", "撤回召回报告"],
  "recall-close": ["Recall closed", "召回结案"],
  "lot-report-dismiss": ["Recall report dismissed", "驳回召回报告"],
  "pack-lot-correct": ["Batch corrected", "更正批号"],
  "pack-size-correct": ["Pack size corrected", "更正包装规格"],
  "lot-release": ["Batch released", "批次放行"],
  "lot-record": ["Recorded on arrival", "收货时录入"],
  "lot-correct": ["Expiry date corrected", "更正有效期"],
  "pack-register": ["Registered", "赋码登记"],
  "pack-record": ["Recorded on arrival", "收货时录入"],
  "pack-alias": ["Code added", "关联追溯码"],
  aggregate: ["Packed", "装箱"],
  disaggregate: ["Unpacked", "拆箱取出"],
  dissolve: ["Case emptied", "整箱拆箱"],
  ship: ["Shipped", "发货"],
  "ship-outside": ["Shipped out of the network: no record until the next receipt", "发往非成员单位，再次收货前无记录"],
  "ship-cancel": ["Shipment cancelled", "取消发货"],
  return: ["Returned", "退货"],
  "return-outside": ["Returned to the supplier", "退回供应商"],
  receive: ["Received", "收货"],
  "put-away": ["Put into the store", "入库"],
  "ward-issue": ["Issued to a ward", "发往病区"],
  dispense: ["Dispensed", "发药"],
  "dispense-partly": ["Partly dispensed", "拆零发药"],
  "dispense-return": ["Returned to the pack", "退药"],
  sample: ["Taken as a sample", "抽样"],
  export: ["Exported", "出口"],
  destroy: ["Destroyed", "销毁"],
  "write-off-partly": ["Part written off", "部分报损"],
  lost: ["Written off as lost", "盘亏核销"],
  "pack-recall": ["Marked as recalled", "标记为已召回"],
  "pack-recall-lift": ["Recall mark removed", "取消召回标记"],
  stolen: ["Reported stolen", "报告失窃"],
  undo: ["Last step undone", "撤销上一步"],
  "take-back": ["Registration cancelled", "注销登记"],
  lock: ["Locked", "锁定"],
  unlock: ["Unlocked", "解锁"],
  quarantine: ["Quarantined", "隔离"],
  release: ["Released from quarantine", "解除隔离"],
  "release-quarantine": ["Released from quarantine", "解除隔离"],
  reading: ["Outside its temperature range", "超温"],
  withdraw: ["Withdrawn", "撤市"],
  recall: ["Recalled", "召回"],
  "recall-reason": ["Recalled", "召回"],
  lift: ["Restriction lifted", "解除限制"],
};

/** Names an event. Restrictions have the same name for a pack, a batch and a medicine. */
export const eventName = (kind: string): Text =>
  EVENTS[kind] ?? EVENTS[kind.replace(/^(lot|product)-/, "")] ?? ["Other event", "其他事件"];

const PACK_HOLD_REASONS: Text[] = [
  ["Quality concern", "质量问题"],
  ["Suspected falsification", "疑似伪造"],
  ["Damaged", "破损"],
  ["Problem with the documents", "票据问题"],
  ["Recall expected", "预计召回"],
  ["Temperature", "温度异常"],
  ["Inspection", "待检"],
];
const RETURN_REASONS: Text[] = [
  ["Wrong goods", "错发"],
  ["Recall", "召回"],
  ["Expired", "过期"],
  ["Damaged", "破损"],
  ["Surplus", "积压"],
  ["Quality concern", "质量问题"],
];
const DESTROY_REASONS: Text[] = [
  ["Expired", "过期"],
  ["Damaged", "破损"],
  ["Recalled", "召回"],
  ["Returned by a patient", "患者退回"],
  ["Kept too warm or too cold", "超温"],
  ["Ordered by an authority", "监管部门责令"],
];
const BATCH_REASONS: Text[] = [
  ["Quality concern", "质量问题"],
  ["Inspection", "检查"],
  ["Suspected falsification", "疑似伪造"],
  ["Problem with the documents", "票据问题"],
  ["Concern resolved", "问题已排除"],
  ["Entered by mistake", "录入错误"],
];

/** Returns the reasons that an event can state. The ledger numbers them from 1. */
export function reasonsOf(kind: string): Text[] {
  if (/^(lot|product)-/.test(kind)) return BATCH_REASONS;
  if (kind.startsWith("return")) return RETURN_REASONS;
  if (kind === "destroy" || kind === "write-off-partly") return DESTROY_REASONS;
  return kind === "lock" || kind === "quarantine" ? PACK_HOLD_REASONS : [];
}

/** Each action's button, and a sentence about its effect. */
export const ACTIONS: Record<Schema<"ItemAction">, [label: Text, effect?: Text]> = {
  receive: [
    ["Receive", "确认收货"],
    [
      "It joins your stock. To compare a delivery with its order, use Receiving in the menu.",
      "药品将计入本单位库存。如需与订单核对，请使用菜单中的“入库验收”。",
    ],
  ],
  dispense: [["Dispense", "发药"]],
  "dispense-partly": [["Dispense", "发药"]],
  "undo-dispensing": [["Undo dispensing", "撤销发药"]],
  release: [
    ["Release", "解除隔离"],
    ["Release it only after you have found it fit for use.", "请在确认质量合格后再解除隔离。"],
  ],
  unlock: [
    ["Unlock", "解锁"],
    ["Your lock is lifted. Other holds stay.", "将解除本单位的锁定，其他限制保持不变。"],
  ],
  "ward-issue": [["Issue to a ward", "发往病区"]],
  "put-away": [["Move to the store", "退回药库"]],
  unpack: [
    ["Unpack", "拆箱"],
    [
      "Its contents become loose stock, and the case code no longer stands for them.",
      "箱内药品将转为散件库存，箱码不再代表这些药品。",
    ],
  ],
  quarantine: [
    ["Quarantine", "隔离"],
    ["Nobody can dispense it until quality assurance releases it.", "质量管理员解除隔离之前，不得发药。"],
  ],
  lock: [
    ["Lock", "锁定"],
    ["Nobody can dispense, ship or return it until it is unlocked.", "解锁之前，不得发药、发货或退货。"],
  ],
  ship: [["Ship", "发货"]],
  "ship-outside": [
    ["Ship to a non-member", "发往非成员单位"],
    [
      "It leaves your stock as a sale. Any member can then receive it, pack by pack.",
      "按销售出库。此后任何成员单位均可逐盒扫码收货。",
    ],
  ],
  "ship-cancel": [
    ["Cancel the shipment", "取消发货"],
    ["It returns to your stock.", "药品将退回本单位库存。"],
  ],
  return: [["Return to supplier", "退货"]],
  "return-outside": [
    ["Return to an outside supplier", "退回非成员供应商"],
    ["It leaves your stock and the ledger.", "药品将从本单位库存和账本中移出。"],
  ],
  sample: [
    ["Take as a sample", "抽样"],
    ["It can no longer be dispensed.", "抽样后不得再发药。"],
  ],
  export: [
    ["Export", "出口"],
    ["It leaves this market.", "药品将退出本市场流通。"],
  ],
  undo: [
    ["Undo the last step", "撤销上一步"],
    ["It returns to the stock.", "药品将恢复为库存。"],
  ],
  "take-back": [
    ["Cancel the registration", "注销登记"],
    ["Use this only for a serial number that was registered by mistake.", "仅用于误登记的序列号。"],
  ],
  stolen: [
    ["Report stolen", "报告失窃"],
    ["Every later scan warns that it was stolen.", "此后任何人扫码都会看到失窃警示。"],
  ],
  "write-off-partly": [
    ["Write off a part", "部分报损"],
    ["For broken or dropped units. The rest stays in stock.", "适用于盒内部分药品破损或污染，其余仍计入库存。"],
  ],
  destroy: [
    ["Destroy", "销毁"],
    ["The ledger records it as destroyed.", "账本将记录该药品已销毁。"],
  ],
};
