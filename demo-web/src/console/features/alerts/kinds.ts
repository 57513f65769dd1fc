// The title and the advice for each kind of alert, and the outcomes that it can have.

import type { Schema } from "../../api/client.js";
import type { Text } from "../../i18n/messages.js";
import type { Alert } from "./api.js";

interface Kind {
  title: Text;
  advice: Text;
}

const COPIED: Text = [
  "Two packs may carry the same code, and one of them may be falsified.",
  "可能有两盒药品使用同一追溯码，其中一盒疑似仿冒。",
];
const MISREAD: Text = [
  "The scanner may have misread the code. If not, the pack may be falsified.",
  "可能是扫码枪误读；如非误读，该药品疑似仿冒。",
];
const SCANNED_TWICE: Text = [
  "Usually somebody scanned it twice. Check that the pack is really there.",
  "多为重复扫码，请核对实物。",
];

/** The keys are causes, codes of stock alerts, and for refusals mostly the codes of the European verification system. */
const KINDS: Record<string, Kind> = {
  A1: {
    title: ["Medicine not registered", "药品未登记"],
    advice: [
      "Nobody has registered its product code. Often the manufacturer is late, or the code was misread.",
      "该产品编码尚未登记，多为生产企业未及时登记或扫码误读。",
    ],
  },
  A3: { title: ["Serial number not registered", "序列号未登记"], advice: MISREAD },
  A4: {
    title: ["Undo came too late", "撤销已超期"],
    advice: [
      "The pack can no longer return to stock. Do not dispense it again.",
      "该药品已不能退回库存，请勿再次发放。",
    ],
  },
  A7: { title: ["Already dispensed elsewhere", "已在其他单位发药"], advice: COPIED },
  A10: { title: ["Dispensed twice here", "本单位重复发药"], advice: SCANNED_TWICE },
  A24: {
    title: ["Blocked pack refused", "已停用药品被拦截"],
    advice: [
      "The pack is recorded as blocked, destroyed, stolen or otherwise out of stock. Nobody may use it.",
      "该药品已登记为停用、销毁、被盗或已出库，不得使用。",
    ],
  },
  A52: { title: ["Expiry date differs", "有效期不符"], advice: MISREAD },
  A68: { title: ["Batch number differs", "批号不符"], advice: MISREAD },
  repeated: { title: ["Action repeated", "重复操作"], advice: SCANNED_TWICE },
  undo: {
    title: ["Undo refused", "撤销被拒绝"],
    advice: [
      "Only the last step can be undone, and only where it was done. Check the record and the pack.",
      "只能由原操作单位撤销最近一次操作，请核对记录和实物。",
    ],
  },
  elsewhere: { title: ["Delivered pack is recorded at another member", "到货药品登记在其他单位"], advice: COPIED },
  staff: {
    title: ["Suspect pack reported by staff", "本单位人员上报可疑药品"],
    advice: [
      "Examine the pack. If you confirm the suspicion, the regulator and the issuer get a report.",
      "请核查该药品。确认可疑后，将上报监管部门和登记企业。",
    ],
  },
  suspicion: {
    title: ["Suspect pack reported by a member", "成员单位上报可疑药品"],
    advice: [
      "It may be falsified, or its code may have been copied. Contact the member that reported it.",
      "该药品疑似仿冒，或追溯码被复制。请联系上报单位。",
    ],
  },
  report: {
    title: ["Pack reported by a patient", "患者举报"],
    advice: [
      "Somebody who has this pack thinks that something is wrong with it. Check other packs of the batch, too.",
      "持有人认为该药品有问题，请同时检查同批次的其他药品。",
    ],
  },
  outbox: {
    title: ["Dispensed, then refused by the ledger", "已发药，但账本拒绝登记"],
    advice: [
      "The ledger was unreachable when the pack was dispensed. Find out who has it and whether it may be used.",
      "发药时无法连接账本。请查明药品去向，并确认能否使用。",
    ],
  },
  blocked: {
    title: ["Set aside, then refused by the ledger", "已隔离，但账本拒绝登记"],
    advice: [
      "The ledger was unreachable when the pack was set aside. Find it and keep it from being used.",
      "隔离时无法连接账本。请找到该药品并防止其被使用。",
    ],
  },
  epcis: {
    title: ["EPCIS event not applied", "EPCIS 事件未生效"],
    advice: [
      "The ledger still shows these packs in their earlier state. Set aside any that must not be used, remove the cause, and have the document sent again.",
      "账本中这些药品仍为原状态。请将不得使用的药品单独存放，排除原因后重新发送该文档。",
    ],
  },
  stock: {
    title: ["Dispensed more than was in stock", "发药数量超出账面库存"],
    advice: [
      "The shortfall was booked as an adjustment. Look for a receipt or move that was not booked, and count the stock.",
      "不足部分已按库存调整补记。请核查是否漏记入库或调拨，并盘点库存。",
    ],
  },
  "node.stock.unwitnessed": {
    title: ["Controlled medicines: no second person", "特殊管理药品未经双人复核"],
    advice: [
      "Stock changed by a route that cannot ask for a second person, or that rule was switched off. Check the register and the stock with a colleague.",
      "库存经无法复核的途径发生变动，或双人复核已被关闭。请双人核对专用账册和实物。",
    ],
  },
  "node.stock.late-entry": {
    title: ["A late entry failed a check", "补录未通过核对"],
    advice: [
      "It was recorded, because it had already happened. Find it on the stock card, and contact the patient if needed.",
      "因已实际发生，该记录已保存。请在库存明细账中复核，必要时联系患者。",
    ],
  },
  "node.stock.not-reversed": {
    title: ["Packs of a reversed receipt are still in stock", "已冲红入库单的药品仍在库"],
    advice: ["Take back or return the wrong packs one by one.", "请逐盒撤销或退货。"],
  },
  "node.stock.unusable-given": {
    title: ["A patient got stock that must not be used", "患者使用了已停用的药品"],
    advice: [
      "Another system recorded a dispensing or vaccination from stock that is recalled, on hold or expired. Find the patients of this batch.",
      "对接系统记录的发药或接种涉及已召回、隔离或过期的药品。请查找该批次的用药患者。",
    ],
  },
  "node.stock.serial-refused": {
    title: ["Dispensed box’s code was refused", "已发药品的追溯码未通过核验"],
    advice: [
      "The code could not be checked at the counter. Read the reason, and contact the patient if the box may be falsified or recalled.",
      "发药时未能核验该追溯码。请查看原因，如疑似仿冒或已召回，请联系患者。",
    ],
  },
  "node.stock.temperature": {
    title: ["Stock may have been too warm or too cold", "药品储存温度异常"],
    advice: [
      "A temperature log shows an excursion, or a time in which the temperature is unknown. Assess the stock, and check which patients got some of it.",
      "温度记录显示超温，或部分时段温度不明。请评估相关药品，并核查用药患者。",
    ],
  },
  "node.patient-unknown": {
    title: ["Dispensed, patient unknown", "已发药，患者不明"],
    advice: [
      "The node was recovered from a backup that is older than this dispensing. Find the patient in the prescriptions, and keep a note for recalls.",
      "节点所恢复的备份早于这次发药。请根据处方查明患者并登记备查，以便召回时联系。",
    ],
  },
  "node.recall-reported": {
    title: ["A hospital has reported a recall", "有医院上报召回"],
    advice: [
      "Ask the manufacturer. A holder enters its own notice; a regulator confirms or dismisses the report.",
      "请向生产企业核实。持有单位可登记召回通知，监管部门可确认或驳回。",
    ],
  },
  "node.link-dismissed": {
    title: ["A regulator has rejected a link between two codes", "监管部门驳回了编码关联"],
    advice: [
      "Compare the packs. If they are different medicines, remove the link: it still blocks stock and warns patients.",
      "请核对实物包装，如非同一药品请解除关联，否则库存仍停用，患者仍会收到提示。",
    ],
  },
  "node.details-disputed": {
    title: ["Hospitals disagree about a medicine", "医院录入的药品信息不一致"],
    advice: [
      "Compare the name, strength and expiry date with a pack, and correct the entry that is wrong.",
      "请对照实物核对名称、规格和有效期，并更正有误的信息。",
    ],
  },
  return: {
    title: ["Returned to a member that never held the packs", "退货对象并非原供货单位"],
    advice: [
      "This may have bypassed a limit on controlled medicines. Ask both members why the packs were not shipped.",
      "此举可能绕过特殊管理药品的限量。请向双方核实为何未按发货办理。",
    ],
  },
  contract: {
    title: ["A contract needs attention", "合约提醒"],
    advice: [
      "Read the contract’s message, and check the goods or documents that it names.",
      "请查看合约提示，并核对所涉药品或单据。",
    ],
  },
  "contract-override": {
    title: ["A contract was overridden", "合约被例外放行"],
    advice: [
      "Staff went on although a contract refused or failed. Check their reason.",
      "合约拒绝或运行失败后，操作人仍继续了操作。请核实放行理由。",
    ],
  },
  "contract-quarantine": {
    title: ["Packs quarantined by a contract", "药品被合约隔离"],
    advice: [
      "Examine the packs under Quarantine, then release or return them.",
      "请在“隔离”页面核查这些药品，再解除隔离或退货。",
    ],
  },
  fork: {
    title: ["The ledger has two conflicting versions", "账本出现两个冲突版本"],
    advice: [
      "Do not rely on any answer. Tell the node's administrator and the regulator at once.",
      "所有核验结果均不可采信，请立即通知节点管理员和监管部门。",
    ],
  },
  emergency: {
    title: ["Patient's records opened in an emergency", "紧急调阅患者记录"],
    advice: ["Ask the user whether it was an emergency.", "请向调阅人核实是否确属紧急情况。"],
  },
};

const OTHER: Kind = {
  title: ["Action refused", "操作被拒绝"],
  advice: ["Examine the pack, and scan it again.", "请核查该药品并重新扫码。"],
};

/** The event kinds `lock` and `quarantine`. */
const HOLD_EVENTS = [1100, 1102];

/** Returns an alert's title and advice. */
export const kindOf = (alert: Alert): Kind => KINDS[kindKey(alert)] ?? OTHER;

/** The European system has one code for several refusals, which need different advice. */
function kindKey({ cause, code, details: { emvs_alert: emvs = "", kind = 0, activity } }: Alert): string {
  if (cause === "contract" && code === "node.contract.override") return "contract-override";
  if (cause === "contract" && activity?.kind === "quarantined") return "contract-quarantine";
  if (cause === "outbox" && HOLD_EVENTS.includes(kind)) return "blocked";
  if (cause === "stock" && Object.hasOwn(KINDS, code)) return code;
  if (cause !== "refusal") return cause;
  if (code === "rules.holder.other") return "elsewhere";
  if (emvs === "A7" && code !== "rules.state.dispensed-pack") return "repeated";
  return emvs === "A24" && code.startsWith("rules.undo.") ? "undo" : emvs;
}

type Outcomes = Record<Schema<"What">, { label: Text; hint: Text }>;

/** The outcomes of an alert about packs. */
export const PACK_OUTCOMES: Outcomes = {
  "under-investigation": {
    label: ["Under investigation", "调查中"],
    hint: ["The alert stays open.", "警报保持未关闭。"],
  },
  procedural: { label: ["Handling error", "操作失误"], hint: ["Scanned twice, or mistyped.", "重复扫码或输入错误。"] },
  technical: {
    label: ["System error", "系统故障"],
    hint: ["A scanner, a program, or data that arrived late.", "扫码枪或程序故障，或数据延迟。"],
  },
  confirmed: {
    label: ["Suspicion confirmed", "确认可疑"],
    hint: [
      "The node reports the pack and quarantines it if you hold it. A report cannot be withdrawn. Keep the pack.",
      "节点将上报该药品，在库的同时隔离。上报后不能撤回，请保留实物备查。",
    ],
  },
};

const INVESTIGATING = { "under-investigation": PACK_OUTCOMES["under-investigation"] };

const SETTLED = {
  label: ["Reviewed and settled", "已核实并处理"],
  hint: ["Nothing more needs to be done.", "无需进一步处理。"],
} as const;
const REVIEW = { ...INVESTIGATING, procedural: SETTLED, technical: PACK_OUTCOMES.technical };

const OUTCOMES: Record<string, Partial<Outcomes>> = {
  report: {
    ...PACK_OUTCOMES,
    procedural: {
      label: ["Nothing wrong with the pack", "药品无问题"],
      hint: ["The reporter was mistaken.", "举报人误判。"],
    },
  },
  fork: {
    ...INVESTIGATING,
    technical: PACK_OUTCOMES.technical,
    confirmed: {
      label: ["Confirmed, regulator informed", "属实，已通知监管部门"],
      hint: ["Rely on no answer until the regulator gives the all-clear.", "监管部门宣布恢复前，不要采信任何结果。"],
    },
  },
  epcis: {
    ...INVESTIGATING,
    procedural: {
      label: ["Wrong or missing data", "数据有误或缺失"],
      hint: ["The document or the medicine's record was corrected.", "已更正文档或药品信息。"],
    },
    technical: PACK_OUTCOMES.technical,
  },
  stock: {
    ...INVESTIGATING,
    procedural: {
      label: ["Booking error", "漏记或错记"],
      hint: ["A receipt or move was not booked.", "入库或调拨未登记。"],
    },
    technical: PACK_OUTCOMES.technical,
  },
  contract: {
    ...INVESTIGATING,
    procedural: SETTLED,
    technical: {
      label: ["Fault in the contract", "合约或参数有误"],
      hint: ["Its code or parameters need correcting.", "需更正合约代码或参数。"],
    },
  },
  return: REVIEW,
  emergency: {
    ...INVESTIGATING,
    procedural: {
      label: ["It was an emergency", "确属紧急情况"],
      hint: ["The patient needed help at once.", "患者当时急需救治。"],
    },
    confirmed: {
      label: ["It was not an emergency", "不属于紧急情况"],
      hint: ["Tell your data protection officer.", "请通知数据保护负责人。"],
    },
  },
};

/** Returns the outcomes that make sense for an alert. */
export function outcomesOf(alert: Alert): Partial<Outcomes> {
  if (alert.cause === "stock" && kindKey(alert) !== "stock") return REVIEW;
  return OUTCOMES[alert.cause] ?? PACK_OUTCOMES;
}
