import type { Schema } from "../../api/client.js";
import { defineMessages } from "../../i18n/messages.js";

export const MESSAGES = defineMessages({
  prescriptions: ["Prescriptions", "处方"],
  open: ["Open prescriptions", "待发药处方"],
  none: ["No prescriptions", "暂无处方"],
  noneOpen: ["This patient has no open prescription", "该患者没有待发药的处方"],
  checkOff: [
    "The prescription check is off, so scans are not compared with these. A pharmacist can switch it on under Settings.",
    "处方核对未启用，扫码时不会与以下处方比对。药师可在“系统设置”中开启。",
  ],
  prescribed: ["Prescribed", "处方数量"],
  remaining: ["Left", "剩余"],
  notStated: ["not stated", "未注明"],
  notCompared: ["not compared", "无法换算"],
  packs: ["{count} pack|{count} packs", "{count} 盒"],
  packOf: ["(pack: {size})", "（包装：{size}）"],
  unmapped: ["Code not mapped", "编码未对照"],
  dosage: ["Directions", "用法用量"],
  number: ["Prescription number", "处方号"],
  prescriber: ["Prescriber", "处方医师"],
  validUntil: ["Valid until", "有效期至"],
  validHint: [
    "If empty: {count} day from writing|If empty: {count} days from writing",
    "留空则自开具之日起 {count} 天内有效",
  ],
  written: ["Written on", "开具日期"],
  writtenHint: ["If empty: today", "留空则为今天"],
  thisFill: ["This fill: {quantity}", "本期可发 {quantity}"],
  forbidden: ["Do not give", "禁用"],
  noEnd: ["No end", "长期"],
  enter: ["Enter a prescription", "录入处方"],
  entered: ["The prescription is entered", "处方已录入"],
  addLine: ["Add a medicine", "添加药品"],
  unit: ["Unit", "单位"],
  wholeNumber: ["Enter a whole number from 1", "请输入大于零的整数"],
  stop: ["Stop", "停用"],
  stopTitle: ["Stop this prescription", "停用处方"],
  stopHint: [
    "Nothing more can be dispensed on it until a pharmacist resumes it, even if it is sent again. Earlier dispensings stay.",
    "药师解除停用前不能再按此处方发药，重新发送也不会恢复。已发药记录不受影响。",
  ],
  stopDone: ["The prescription is stopped", "处方已停用"],
  resume: ["Resume", "解除停用"],
  resumeTitle: ["Resume this prescription", "解除处方停用"],
  resumeHint: [
    "It can be dispensed again, unless it has expired or its prescriber has stopped it.",
    "解除后可继续发药，已过期或医师已停止的除外。",
  ],
  resumeDone: ["The stop has ended", "已解除停用"],
  lift: ["End the prohibition", "取消禁用"],
  liftTitle: ["End this prohibition", "取消禁用医嘱"],
  liftHint: [
    "The patient can then be given this medicine. Ask the prescriber first.",
    "取消后可向该患者发放本品，请先与医师确认。",
  ],
  liftDone: ["The prohibition has ended", "已取消禁用"],
  confirmDifference: [
    "I have compared them. Each may be dispensed on a prescription for the other.",
    "已核对，确认可相互替换发药",
  ],

  codes: ["Prescription codes", "处方编码对照"],
  noCodes: ["No code is mapped yet", "尚无编码对照"],
  map: ["Map code", "编码对照"],
  change: ["Change", "修改"],
  mapped: ["The mapping is saved", "对照已保存"],
  mapHint: [
    "It applies to every prescription with this code. The chosen medicines may replace each other. Choose none to remove the mapping.",
    "对照适用于使用该编码的所有处方，所选药品可相互替换。不选药品则删除对照。",
  ],
  onPrescription: ["On the prescription: {name}", "处方上的药品：{name}"],
  code: ["Code in prescriptions", "处方编码"],
  system: ["Code system", "编码体系"],
  medicines: ["Medicines", "对应药品"],
  ownUnit: ["Unit in prescriptions", "处方单位"],
  ownUnitHint: [
    "Only if prescriptions count neither packs nor tablets or the like, such as mL.",
    "仅当处方不按盒或片、支等最小单位开具时填写，如 mL。",
  ],
  perPack: ["Quantity in one pack of {name}", "{name} 每盒的数量"],
});

/** The states of a line. */
export const STATES = defineMessages<Schema<"PrescriptionState">>({
  open: ["Open", "待发药"],
  filled: ["Filled", "已发完"],
  stopped: ["Stopped", "已停用"],
  expired: ["Expired", "已过期"],
  "not-started": ["Not valid yet", "未生效"],
  "not-ordered": ["Not an order", "未开立"],
});
