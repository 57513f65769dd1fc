import type { Schema } from "../../api/client.js";
import { defineMessages } from "../../i18n/messages.js";

export const MESSAGES = defineMessages({
  stocktakes: ["Stocktakes", "盘点"],
  stocktake: ["Stocktake", "盘点"],
  name: ["Stocktake {number}", "盘点单 {number}"],
  start: ["Start a stocktake", "开始盘点"],
  startSubmit: ["Start", "开始"],
  startHint: [
    "Work can go on meanwhile, and several people can count at once.",
    "盘点期间可照常收发药品，也可多人同时盘点。",
  ],
  none: ["No stocktakes yet", "暂无盘点记录"],
  started: ["Started", "开始时间"],
  countedBy: ["Counted by", "盘点人"],
  packsScanned: ["Packs scanned", "已扫数量"],
  batchesCounted: ["Batches counted", "已清点批次"],
  approval: ["Approval", "审核"],
  cancellation: ["Cancellation", "作废"],
  writtenOff: ["Write-off", "盘亏核销"],
  todoApprove: ["{location}: review and approve the count", "{location}：盘点待审核"],
  todoCount: ["{location}: finish the count", "{location}：盘点进行中"],

  scanTitle: ["Scan packs and cases", "扫码盘点"],
  scanHint: [
    "Scan the packs that are not listed under “Count quantities”. Each scan is saved at once. An unopened case counts for all its packs.",
    "“清点数量”中未列出的药品请逐盒扫码，扫码即保存。未拆封的整箱可直接扫描箱码。",
  ],
  sending: ["Saving…", "正在保存……"],
  counted: ["Counted", "已计入"],
  repeated: ["Already counted", "重复扫码"],
  rejected: ["Not counted", "未计入"],
  unsent: ["Not saved", "未保存"],
  unsentCount: ["{count} scan is not saved|{count} scans are not saved", "{count} 条扫码未保存"],
  code: ["Code", "追溯码"],
  result: ["Result", "结果"],

  batchesTitle: ["Count quantities", "清点数量"],
  batchesHint: [
    "Enter full packs and loose units right after counting, and 0 if there is none. Colleagues' counts add up. A batch that matches the books leaves this list.",
    "清点后请立即录入整包装数和拆零数，没有实物填 0。多人录入的数量累加，账实相符的批次不再显示。",
  ],
  noBatches: ["No batch is left to count", "没有待清点的批次"],
  foundOf: ["Counted quantity of batch {lot}", "批号 {lot} 的实盘数量"],
  otherBatch: ["Count another batch", "录入其他批次"],
  otherBatchHint: [
    "For a batch that is not listed, or to correct a count.",
    "用于列表中没有的批次，或更正已录入的数量。",
  ],
  saved: ["Count saved", "实盘数量已保存"],

  differences: ["Differences", "盘点差异"],
  differencesSoFar: ["Differences so far", "当前差异"],
  noDifferences: ["The count matches the books", "账实相符"],
  booked: ["In the books", "账面数量"],
  found: ["Counted", "实盘数量"],
  difference: ["Difference", "差异"],
  outcome: ["Outcome", "处理结果"],
  bookedAt: ["Booked at {location}", "账面库位：{location}"],
  block: [
    "Differences {first}–{last} of {total}. Sorting and the filter apply to these.",
    "第 {first}–{last} 条，共 {total} 条差异。排序和筛选仅限这些记录。",
  ],
  previousBlock: ["Previous differences", "上一组"],
  nextBlock: ["Next differences", "下一组"],

  approve: ["Approve", "审核通过"],
  approveDetail: [
    "Differences: {total}. The node adjusts quantities and books misplaced packs to this location.",
    "共 {total} 项差异。审核后将按实盘数量调账，并将库位不符的药品调入本库位。",
  ],
  approveMissing: [
    "{count} pack was not scanned and will be quarantined.|{count} packs were not scanned and will be quarantined.",
    "{count} 盒药品未扫到，将被隔离。",
  ],
  cancel: ["Cancel the stocktake", "作废盘点单"],
  cancelDetail: ["Nothing will be booked, and the count cannot be continued.", "作废后不调整库存，也不能继续盘点。"],
  writeOff: ["Write off missing packs", "核销盘亏"],
  writeOffDetail: [
    "Packs that are still missing are written off as lost, so nobody can use them. This cannot be undone.",
    "仍未找到的药品将按盘亏核销，任何单位都不能再使用。此操作不能撤销。",
  ],
  reasonHint: ["Stays on record. Never name a patient.", "将永久留档，请勿填写患者信息。"],
  unsavedWork: ["Save all scans and quantities before you approve.", "请先保存全部扫码和实盘数量，再审核。"],
  awaitsApproval: [
    "When you have finished, a pharmacist or quality assurance approves the count.",
    "盘点完成后，由药师或质量管理员审核。",
  ],
  stillBooking: [
    "Approved, but not all differences are booked yet. The node continues by itself.",
    "已审核，部分差异待同步，节点会自动继续处理。",
  ],
  someRefused: [
    "{count} difference could not be booked. See its outcome below.|{count} differences could not be booked. See their outcomes below.",
    "{count} 项差异未能入账，请查看下方处理结果。",
  ],
  missingNext: [
    "If a missing pack turns up, quality assurance releases it from quarantine. Otherwise write it off.",
    "盘亏药品如已找到，由质量管理员解除隔离；否则请核销。",
  ],
  scope: ["Scope", "盘点范围"],
  everything: ["All medicines", "全部药品"],
  someMedicines: ["Some medicines", "部分药品"],
  onlyMedicines: ["Only these medicines", "仅盘点以下药品"],
  onlyMedicinesHint: ["Leave it empty to count everything at the location.", "不选则盘点该库位的全部药品。"],
  soFar: ["Counted so far", "已盘数量"],
  yourCount: ["Your count", "本次清点"],
  add: ["Add to the count", "累加"],
  replace: ["Replace the count", "覆盖"],
  replaced: ["Saved. It replaced a colleague's count.", "已保存，并覆盖了同事录入的数量。"],
  earlierCounts: ["If the batch was counted before", "如该批次已录入过数量"],
  chooseOne: ["Choose whether to add or replace", "请选择累加或覆盖"],
  enterCount: ["Enter the quantity, or 0", "请填写实盘数量，没有实物填 0"],
  openedTitle: ["What is left in opened packs?", "清点已拆零药品"],
  left: ["Left in the pack", "盒内余量"],
  leftIn: ["Left in pack {serial}", "{serial} 的盒内余量"],
  approveOpened: [
    "Nobody has counted what is left in {count} opened pack.|Nobody has counted what is left in {count} opened packs.",
    "尚有 {count} 盒已拆零药品未清点余量。",
  ],
  change: ["Loss or surplus", "盈亏"],
  loss: ["{quantity} short", "盘亏 {quantity}"],
  surplus: ["{quantity} over", "盘盈 {quantity}"],
  scanFirst: [
    "Scan these boxes first, and enter only those that the scan did not count.",
    "该批次请先逐盒扫码，此处只填扫码未计入的数量。",
  ],
});

export const STATUSES = defineMessages<Schema<"StocktakeStatus">>({
  open: ["Counting", "盘点中"],
  booking: ["Waiting for the ledger", "待同步"],
  approved: ["Approved", "已审核"],
  cancelled: ["Cancelled", "已作废"],
});

export const DIFFERENCES = defineMessages<Schema<"StocktakeDifferenceKind">>({
  "not-counted": ["Not counted yet", "尚未清点"],
  quantity: ["Quantity differs", "数量不符"],
  misplaced: ["Booked elsewhere", "库位不符"],
  "not-received": ["Never received", "未办理收货"],
  "already-out": ["Already booked out", "账面已出库"],
  "not-ours": ["Held by another member", "属于其他单位"],
  unknown: ["Not registered", "未登记"],
  missing: ["Not scanned", "未扫到"],
  contents: ["Contents differ", "拆零余量不符"],
});

export const OUTCOMES = defineMessages<Schema<"StocktakeOutcome">>({
  pending: ["Waiting for the ledger", "待同步"],
  adjusted: ["Books adjusted", "已调账"],
  moved: ["Booked here", "已调入本库位"],
  quarantined: ["Quarantined", "已隔离"],
  "written-off": ["Written off", "已核销"],
  superseded: ["Moved or found since", "其后已移动或找到"],
  refused: ["Not booked", "未能入账"],
  "follow-up": ["Set aside and follow up", "请单独存放并核查"],
});
