import { defineMessages, type Text } from "../../../i18n/messages.js";

export const MESSAGES = defineMessages({
  addBatch: ["Add a batch", "添加批次"],
  searchBatch: [
    "Add a batch: type a medicine or batch number, or scan its barcode",
    "添加批次：输入药品名称或批号，也可扫描商品条码",
  ],
  onHand: ["On hand", "在库数量"],
  quantityOf: ["Quantity of batch {lot}, {location}", "批号 {lot}（{location}）的数量"],
  noSuchBatch: [
    "Nothing can be added by this barcode. If the pack has a square code or trace code, scan that.",
    "该条码没有可添加的库存。如包装上有二维码或追溯码，请扫描该码。",
  ],
  whichBatch: ["Not added yet. Choose the batch and location.", "尚未添加，请选择批次和库位。"],
  badQuantity: ["Enter a quantity for each batch.", "请填写每个批次的数量。"],
  doubtful: [
    "{count} pack is recorded as dispensed, or its label differs from the ledger|{count} packs are recorded as dispensed, or their labels differ from the ledger",
    "其中 {count} 盒已有发药记录，或标签与登记信息不符",
  ],
  doubtfulDetail: [
    "Such a code may be a copy. Writing it off marks the code as destroyed for good, also for any other pack that has it. If in doubt, report it instead.",
    "此类追溯码可能被仿冒，报损后该码将被永久标记为已销毁，同码的其他药品也会受影响。如有疑问，请改为上报可疑药品。",
  ],
  doubtfulChecked: ["I have examined these packs and want to write them off", "我已核查上述药品，确认报损"],
  doubtfulRequired: ["Confirm this, or remove the packs from the list", "请确认，或从列表中移除这些药品"],
  stillUsable: [
    "{count} scanned item is neither expired nor blocked. Check it before you go on.|{count} scanned items are neither expired nor blocked. Check them before you go on.",
    "其中 {count} 项未过期，也未被停用，请核对后再报损。",
  ],
  scannedSummary: ["Scanned packs and cases: {count}", "已扫码：{count} 项"],
  countedDone: ["{title} · booked", "{title} · 已登记"],
  result: ["Result", "处理结果"],

  moveIntro: [
    "Scan or add what goes to a ward or back to the store. Then choose where it goes.",
    "请扫码或添加要发往病区或退回药库的药品，再选择调入库位。",
  ],
  moveNext: ["Choose the destination", "选择调入库位"],
  destination: ["Move to", "调入库位"],
  moveSubmit: ["Move", "确认调拨"],
  noWards: [
    "No ward is set up yet. A pharmacist or administrator adds wards under Settings.",
    "尚未设置病区。请由药师或系统管理员在“设置”中添加。",
  ],
  notToStore: [
    "Your role cannot book packs with a serial number back into the store. Ask the pharmacy.",
    "您的角色不能将有追溯码的药品退回药库，请联系药房。",
  ],

  writeOffIntro: [
    "Scan or add what you are destroying. For packs that you cannot find, start a stocktake.",
    "请扫码或添加要报损销毁的药品。找不到实物的药品请通过盘点处理。",
  ],
  writeOffNext: ["Give the reason", "填写报损原因"],
  writeOffSubmit: ["Write off", "确认报损"],
  writeOffWarning: [
    "The write-off of a pack with a serial cannot be undone. A case is written off with all its packs.",
    "有追溯码的药盒报损后不能撤销。整箱报损包含箱内全部药品。",
  ],
  noteHint: ["Shown on the stock card. Never name a patient.", "记入明细账，请勿填写患者信息。"],

  returnIntro: ["Scan or add what goes back. Then choose the supplier.", "请扫码或添加要退货的药品，再选择供应商。"],
  returnNext: ["Choose the supplier", "选择供应商"],
  returnSubmit: ["Return", "确认退货"],
  supplierKind: ["Kind of supplier", "供应商类型"],
  member: ["On the ledger", "账本成员"],
  outside: ["Not on the ledger", "非成员供应商"],
  outsideWarning: [
    "The goods leave your stock at once. The supplier's name stays on your node.",
    "药品将立即出库，供应商名称仅保存在本节点。",
  ],
  supplierName: ["Supplier's name", "供应商名称"],
  deliveryNote: ["Return note number", "退货单号"],
  byScan: ["Scan packs and cases", "扫码添加"],
  byQuantity: ["Or enter a quantity", "按数量添加"],
  source: ["Batch and location", "批号和库位"],
  sourceOf: ["Batch and location of {serial}", "{serial} 的批号和库位"],
  printedBatch: ["Choose the batch printed on the box", "请按包装上的批号选择"],
  openBoxes: [
    "Choose the batch and location of each scanned box, or remove it.",
    "请为已扫码的药品选择批号和库位，或将其移除。",
  ],
  allHeld: ["All of it is already in quarantine", "该药品已全部隔离"],
  heldAt: ["{location} (quarantined: {reason})", "{location}（已隔离：{reason}）"],
  scanThese: ["{quantity}: scan each pack", "{quantity}，须逐盒扫码"],
  tooMuch: ["More than is here", "超出在库数量"],
  extent: ["To write off", "报损范围"],
  onlyPart: ["Only a part", "部分报损"],
  all: ["All", "全部"],
  holdIntro: [
    "Scan or add what you are setting aside. The rest of the batch stays usable.",
    "请扫码或添加要隔离的药品，同批次其余药品仍可使用。",
  ],
  holdNext: ["Give the reason", "填写隔离原因"],
  holdSubmit: ["Quarantine", "确认隔离"],
  collectIntro: ["Scan or add what you have taken off the shelf.", "请扫码或添加已从货架取下的药品。"],
  collectNext: ["Review", "下一步"],
  collectSubmit: ["Mark as collected", "确认下架"],
});

/** The ledger's reasons for destroying packs, numbered from 1 (docs/reference/events.md). */
export const WRITE_OFF_REASONS: Text[] = [
  ["Expired", "过期"],
  ["Damaged", "破损"],
  ["Recalled", "召回"],
  ["Returned by a patient", "患者退药"],
  ["Temperature excursion", "温度超标"],
  ["Ordered by an authority", "监管部门责令销毁"],
];

/** The ledger's reasons for returning packs, numbered from 1. */
export const RETURN_REASONS: Text[] = [
  ["Wrong goods", "发错货"],
  ["Recall", "召回"],
  ["Expired", "过期"],
  ["Damaged", "破损"],
  ["Surplus", "滞销或多发"],
  ["Quality", "质量问题"],
];
