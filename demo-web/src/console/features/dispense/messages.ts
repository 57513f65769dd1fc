import type { Schema } from "../../api/client.js";
import { defineMessages, type Text } from "../../i18n/messages.js";

export const MESSAGES = defineMessages({
  dispense: ["Dispense", "发药"],
  noPatient: ["Scan the patient's wristband", "请扫描患者腕带"],
  orSearch: ["Or find the patient below.", "也可以在下方查找患者。"],
  scanPack: ["Scan a pack, or the next patient's wristband", "请扫描药品追溯码或下一位患者的腕带"],
  ready: ["Ready to dispense to {name}", "当前患者：{name}"],
  readyDetail: [
    "Each pack is recorded as soon as you scan it. This includes vaccines.",
    "药品和疫苗扫码后立即记录，无需再点击确认。",
  ],
  age: ["{count} year|{count} years", "{count} 岁"],
  number: ["No. {number}", "编号 {number}"],
  dispensedCount: ["{count} dispensed", "已发 {count} 项"],
  queuedCount: ["{count} queued", "待同步 {count} 项"],
  refusedCount: ["{count} not dispensed", "未发 {count} 项"],
  finish: ["Finish", "完成发药"],
  records: ["Records", "用药记录"],
  confirmTitle: ["Are you still dispensing to {name}?", "是否仍在为 {name} 发药？"],
  confirmDetail: [
    "Scan the wristband again or confirm. Then scan the pack again.",
    "请重新扫描腕带或点击确认，然后重新扫描药品。",
  ],
  confirm: ["Yes, same patient", "是，同一位患者"],
  scanIgnored: ["The scan was ignored. Close this dialog first.", "本次扫码未处理，请先关闭当前对话框。"],
  part: ["Part of a pack", "拆零发药"],
  byName: ["No barcode? Choose by name", "无条码药品：按名称选择"],
  noCounted: ["No such medicine. Scan the code on its pack.", "未找到该药品，请扫描包装上的追溯码"],
  baseUnits: ["tablets, vials…", "片/粒/支"],
  wholePack: ["Whole pack", "整盒发药"],
  nextQuantity: ["Quantity from the next pack", "下一盒的拆零数量"],
  checking: ["Checking {count} scan…|Checking {count} scans…", "正在核验 {count} 条扫码……"],
  checkingDetail: ["Wait for the result before you hand anything over.", "请等待结果后再交付药品。"],
  dispensedTo: ["Dispensed to {name}", "已发药：{name}"],
  vaccinatedTo: ["Vaccination recorded for {name}", "已登记接种：{name}"],
  shortfall: [
    "This was more than the books had. The pharmacy has been alerted.",
    "发药数量超出账面库存，已通知药剂科核查。",
  ],
  otherWarning: ["Ask a pharmacist to check this dispensing.", "请药师复核本次发药。"],
  deceased: ["Recorded as deceased", "已登记死亡"],
  matches: ["It matches the prescription.", "与处方相符。"],
  dispenseRest: ["Dispense only {quantity}", "按剩余量发 {quantity}"],
  discard: ["Discard rest", "残余量"],
  override: ["Dispense with a reason", "填写原因后发药"],
  askOverride: ["{objection}. Why should {name} get it anyway?", "{objection}。如仍需为 {name} 发药，请填写原因"],
  overrideHint: ["The reason goes into the patient's record.", "原因将记入患者的用药记录。"],
  askPrescription: ["{name} has several prescriptions for this medicine", "{name} 有多条处方包含此药品"],
  choosePrescription: ["Choose the prescription to fill", "请选择本次发药对应的处方"],
  leftUntil: ["left: {left}, until {day}", "剩余 {left}，有效期至 {day}"],
  label: ["Label", "标签"],
  returnedBy: ["{name} returned {quantity}", "{name} 已退药 {quantity}"],
  returnedDetail: [
    "Keep it apart. It is on hold until a pharmacist decides.",
    "退回药品已隔离，请单独存放，等待药师处理。",
  ],
  queuedTo: ["Queued for {name}: not on the ledger yet", "待同步：{name} 的发药尚未写入账本"],
  queuedDetail: [
    "The patient's record is written. If the ledger refuses the pack later, an alert is raised.",
    "用药记录已保存。如账本恢复后拒绝该药品，系统将发出警报。",
  ],
  repeat: ["Scanned twice: the second scan was ignored", "重复扫码，本次已忽略"],
  repeatDetail: [
    "If this is a second pack with the same code, keep it apart and report it.",
    "如果这是追溯码相同的另一盒药，请单独存放并上报。",
  ],
  doNotDispense: ["Do not dispense: {reason}", "禁止发药：{reason}"],
  notDispensedBecause: ["Not dispensed: {reason}", "未发药：{reason}"],
  blocked: ["the pack failed the check", "未通过核验"],
  scanAgain: ["Nothing was recorded. Scan it again.", "未作任何记录，请重新扫码。"],
  unknownTitle: ["No answer: the dispensing to {name} may not be recorded", "未收到响应：{name} 的发药可能尚未记录"],
  unknownDetail: ["Send it again. It will not be recorded twice.", "请重新发送，不会重复记录。"],
  sendAgain: ["Send again", "重新发送"],
  rejectedTitle: ["The ledger refused a pack that {name} was given", "账本拒绝了已发给 {name} 的药品"],
  rejectedDetail: [
    "Stop its use and call the pharmacy. An alert has been raised.",
    "请暂停使用并联系药剂科，系统已发出警报。",
  ],
  undoneFor: ["Dispensing to {name} undone", "已撤销 {name} 的发药"],
  pinned: [
    "{count} earlier scan needs your attention|{count} earlier scans need your attention",
    "此前有 {count} 条扫码需要处理",
  ],
  dismiss: ["Dismiss", "知道了"],
  askQuantity: ["How many for {name}? The pack has {left} left.", "发给 {name} 多少？本盒剩余 {left}。"],
  askWarning: ["Check this pack before you dispense it to {name}", "发给 {name} 之前请先核实该药品"],
  askReported: [
    "A hospital has reported a recall of this batch. Dispense it to {name}?",
    "有医院报告该批次已召回，是否仍发给 {name}？",
  ],
  askBatch: ["Read the pack: confirm the batch and quantity for {name}", "请对照包装，确认发给 {name} 的批号和数量"],
  batchHint: [
    "If the printed batch is not listed, cancel and ask the pharmacy.",
    "如列表中没有包装上的批号，请取消并联系药剂科。",
  ],
  onHand: ["{quantity} on hand", "库存 {quantity}"],
  unit: ["Unit", "单位"],
  askShortfall: ["This is more than the books have. Dispense it to {name}?", "超出账面库存，是否仍发给 {name}？"],
  shortfallDetail: [
    "To dispense: {wanted}. On the books when scanned: {booked}.",
    "本次发药 {wanted}，扫码时账面库存 {booked}。",
  ],
  shortfallHint: [
    "Check the quantity and its unit. If you go on, the difference is booked and the pharmacy is alerted.",
    "请核对数量和单位。继续发药将补记差额，并通知药剂科。",
  ],
  confirmShortfall: ["It is on the shelf: dispense", "实物充足，继续发药"],
  askPackSize: ["The pack size is needed before a pack is split", "拆零前需先填写包装规格"],
  packSize: ["Pack size", "包装规格"],
  packSizeHint: [
    "As printed, such as 10 ampoules. It is saved with the medicine.",
    "按包装填写，如 10支/盒，将保存到药品信息中。",
  ],
  packSizeRequired: ["Enter the number of units in a pack, such as 10 ampoules", "请填写每盒所含数量，如 10支/盒"],
  savePackSize: ["Save and continue", "保存并继续"],
  askPharmacist: ["Ask a pharmacist to enter it, or dispense whole packs.", "请联系药师补录，或按整包装发药。"],
  notYet: ["Not dispensed yet.", "尚未发药。"],
  dispenseAnyway: ["Dispense anyway", "仍然发药"],
  batchAndLocation: ["Batch and location", "批号和库位"],
  chooseBatch: ["Choose the batch that is printed on the pack", "请选择包装上印的批号"],
  badQuantity: ["Enter a number from 1 to {max}", "请输入 1 至 {max} 的整数"],
  thisPatient: ["This patient", "当前患者"],
  allScans: ["All scans", "全部扫码"],
  noScans: [
    "Nothing scanned since this patient was chosen. Earlier dispensings are in the patient’s record.",
    "本次尚未扫码。此前的发药见患者档案。",
  ],
  result: ["Result", "结果"],
  unknownCode: ["Code {code}", "条码 {code}"],
  batchOf: ["batch {lot}", "批号 {lot}"],
  partOf: ["{quantity} ({left} left)", "{quantity}（余 {left}）"],
  stateChecking: ["Checking…", "核验中……"],
  stateQuestion: ["Needs your answer", "待确认"],
  stateUnknown: ["No answer", "结果未知"],
  stateDispensed: ["Dispensed", "已发药"],
  stateVaccinated: ["Vaccinated", "已接种"],
  stateQueued: ["Queued", "待同步"],
  stateRejected: ["Refused by the ledger", "账本已拒绝"],
  stateUndone: ["Undone", "已撤销"],
  stateReturned: ["{quantity} returned", "已退 {quantity}"],
  return: ["Return", "退药"],
  undo: ["Undo", "撤销"],
  details: ["Details", "详情"],
  journey: ["View journey", "查看流向"],
  report: ["Report suspect pack", "上报可疑药品"],
  opened: ["Opened packs", "已拆零药品"],
  noOpened: ["No pack is open", "暂无已拆零药品"],
  left: ["Left", "剩余数量"],
  lastUsed: ["Last used", "最近拆零"],
  paused: [
    "Dispensing to {name} is paused. Packs scanned on this page are not dispensed.",
    "{name} 的发药已暂停，在本页扫码不会发药。",
  ],
  attention: [
    "{count} dispensing needs your attention|{count} dispensings need your attention",
    "有 {count} 条发药需要处理",
  ],
  resume: ["Back to dispensing", "返回发药"],
});

/** The node's warnings about a dispensing that it has booked. */
export const WARNINGS: Partial<Record<Schema<"RequestWarning">, Text>> = {
  "deceased-patient": [
    "This patient is recorded as deceased. Check who the medicine is for.",
    "该患者已登记死亡，请核对患者身份。",
  ],
  "recall-reported": [
    "Another member has reported a recall of this batch. It is not blocked here; check the report before anybody uses it.",
    "已有其他单位报告该批号被召回，本单位尚未停用。使用前请先核实该报告。",
  ],
  "suspect-pack": [
    "This serial number has been reported as suspect, so the pack may be a copy. Check its alert before you hand it over.",
    "该追溯码已被报告为可疑，本盒可能是仿冒品。交给患者前请先核实相应警报。",
  ],
  "surplus-in-box": [
    "A stocktake found further units in this box, which are not included. If the patient gets them, scan the box again.",
    "该药盒另有盘盈数量，未计入本次发药。如一并发给患者，请再次扫码。",
  ],
  "part-on-hold": [
    "Part of this batch is on hold here. Check that you took none of that part.",
    "本库位该批号有部分药品已隔离，请确认未从隔离药品中取药。",
  ],
  "unidentified-medicine": [
    "This may be a recalled medicine under another name. Check the stock tasks before you hand it over.",
    "本品可能是被召回品种的其他名称，交给患者前请先在库存的“待核实”中核对。",
  ],
  "prescription-overridden": [
    "The prescription check objected. Your reason is in the patient's record.",
    "处方核对未通过，所填原因已记入用药记录。",
  ],
  "quantity-not-compared": [
    "The prescription states no quantity. Check the quantity yourself.",
    "处方未注明数量，请人工核对。",
  ],
  "serial-not-checked": [
    "The node could not check whether this box was dispensed elsewhere.",
    "暂时无法核验该追溯码是否已在其他机构发出。",
  ],
  "recalls-unknown": ["The node is cut off, and may have missed a recall.", "节点未能同步，可能未收到最新的召回。"],
  "late-entry": [
    "It is recorded with both dates, and counts in today's month.",
    "已同时记录实际时间和录入时间，计入本月账目。",
  ],
  "late-prescription": [
    "It does not match a prescription, as of then or of today. An alert was raised.",
    "按发药当时或今天核对，与处方不符，已生成预警。",
  ],
  "unusable-stock": [
    "The batch is or was recalled, on hold or expired. An alert was raised.",
    "该批次当时或现在处于召回、隔离或过期状态，已生成预警。",
  ],
  "write-off-needed": [
    "This blocked pack is still in stock on the ledger. Write the dispensed units off now; they count as no loss.",
    "该盒已被停用，账本上仍为在库。请立即将已发出的数量报损出账，这部分不计入损耗。",
  ],
  "repeated-dispensing": [
    "This patient got the same batch a few minutes ago. Undo this if it was entered twice.",
    "该患者刚领过同批号药品，如属重复录入请撤销。",
  ],
};

/** The console's own reasons for not dispensing a scan. */
export const REFUSALS = defineMessages({
  patientNotFound: ["Patient not found", "未找到患者"],
  capsLock: ["Turn off Caps Lock: it changes the wristband's letters", "请关闭大写锁定，以免腕带编号的大小写出错"],
  patientUnchecked: ["The patient could not be looked up", "无法查询患者"],
  patientInactive: ["This patient's record is inactive or merged", "该患者档案已停用或已合并"],
  noPatient: ["No patient is selected", "尚未选择患者"],
  unconfirmed: ["The patient is not confirmed", "尚未确认患者"],
  badQuantity: ["The quantity is missing or not a number", "拆零数量未填写或有误"],
  noSerial: ["This barcode has no serial number", "该条码不含序列号"],
  unknownBarcode: ["This barcode is not a registered medicine", "该条码不是已登记的药品"],
  caseCode: ["This is the code of a case", "这是箱码"],
  queuedAlready: ["This pack is already queued as dispensed", "该药品已发出，正在等待同步"],
  queuedHold: ["This pack was put on hold", "该药品已被隔离或锁定"],
  unknownForOther: ["This pack may be recorded for another patient", "该药品可能已记录给其他患者"],
  cancelled: ["Cancelled", "已取消"],
  unanswered: ["The question was not answered", "未完成确认"],
});

/** The next step for a pack that is not suspect, but must not be used. */
export const ADVICE = defineMessages({
  recalled: [
    "Take another pack. Keep this one apart and give it to the pharmacy for the recall.",
    "请另取一盒。该药品请单独存放，交药剂科按召回处理。",
  ],
  expired: [
    "Take another pack. Keep this one apart so that the pharmacy can write it off.",
    "请另取一盒。该药品请单独存放，交药剂科报损。",
  ],
  unlinked: [
    "If this medicine was received by its barcode, scan that, or ask a pharmacist to link both codes on the medicine's page.",
    "如该药品按商品条码入库，请改扫商品条码，或请药师在药品页面关联两个编码。",
  ],
  held: [
    "Take another pack. Keep this one apart until quality assurance releases it.",
    "请另取一盒。该药品请单独存放，待质量管理员放行。",
  ],
});

const PATIENT_CLEARED = [
  "No patient is selected now. Scan the wristband again, or search by name.",
  "当前未选择任何患者。请重新扫描腕带，或按姓名查找。",
] as const;
const SCAN_SERIAL = [
  "Scan the square code or the 20-digit trace code on the pack.",
  "请扫描最小包装上的二维码或 20 位追溯码。",
] as const;
const SCAN_AGAIN = ["Scan the pack again if you still want to dispense it.", "如仍需发药，请重新扫码。"] as const;

/** The next step after each refusal. */
export const NEXT_STEPS = defineMessages<keyof typeof REFUSALS>({
  patientNotFound: PATIENT_CLEARED,
  patientUnchecked: PATIENT_CLEARED,
  capsLock: PATIENT_CLEARED,
  patientInactive: ["No patient is selected now. Ask medical records.", "当前未选择任何患者，请联系病案室。"],
  noPatient: ["Scan the wristband first, then this pack again.", "请先扫描腕带，再重新扫描该药品。"],
  unconfirmed: SCAN_AGAIN,
  badQuantity: ["Correct the quantity, then scan the pack again.", "请修改数量后重新扫码。"],
  noSerial: SCAN_SERIAL,
  unknownBarcode: SCAN_SERIAL,
  caseCode: SCAN_SERIAL,
  queuedAlready: [
    "Take another pack. This one is blocked until the ledger is back.",
    "请另取一盒，该药品在账本恢复前不能再发。",
  ],
  queuedHold: ["Keep it apart and ask quality assurance.", "请单独存放并联系质量管理员。"],
  unknownForOther: [
    "Send that dispensing again first, and undo it if it is wrong.",
    "请先重新发送那条发药，如有误再撤销。",
  ],
  cancelled: SCAN_AGAIN,
  unanswered: SCAN_AGAIN,
});

/** The texts of undoing a mistake and of a patient's return. */
export const REVERSAL_MESSAGES = defineMessages({
  undo: ["Undo dispensing", "撤销发药"],
  undoEffect: [
    "Only for a mistake: the patient never had this medicine. It goes back into stock, and the record is marked as entered in error. From that record, a pharmacist can enter it again, also for another patient.",
    "仅用于录入错误、药品实际未交给患者的情况。药品恢复库存，用药记录标记为录入错误。药师可在该记录上重新录入或改记其他患者。",
  ],
  correct: ["Correct the batch", "更正批号"],
  correctEffect: [
    "The stock and the patient's record move to the right batch, even if it is recalled. Time, price and prescription stay. Only quality assurance can move it out of a recalled or held batch.",
    "库存和用药记录将改为正确的批号，已召回的批号也可填写。发药时间、价格和处方不变。原批号已召回或停用的，须由质量管理人员更正。",
  ],
  correctDone: ["The batch was corrected", "批号已更正"],
  bookedLot: ["Booked as {lot}", "原批号：{lot}"],
  correctLot: ["Batch that the patient got", "实发批号"],
  correctReason: ["Reason for the correction", "更正原因"],
  undoDone: ["The dispensing was undone", "已撤销发药"],
  return: ["Patient's return", "患者退药"],
  returnEffect: [
    "The medicine goes on hold until a pharmacist decides. The record shows the smaller quantity, and a recall still finds the patient.",
    "退回药品先隔离，由药师决定放行或报损。用药记录改为退药后的数量，召回时仍能查到该患者。",
  ],
  returnSubmit: ["Take back and hold", "退药并隔离"],
  returnDone: ["Returned and on hold. Keep it apart.", "已退药并隔离，请单独存放"],
  undoReason: ["Reason for the undo", "撤销原因"],
  undoReasonHint: [
    "Needed for a controlled medicine, after the undo period, or if the pack has left the stock. Do not name the patient.",
    "特殊管理药品、超过撤销期限或原包装已出库时必填，请勿填写患者信息。",
  ],
  discard: ["Record a discarded rest", "登记残余量"],
  discardEffect: [
    "For the unused part of an ampoule or tablet that was destroyed. Enter the total for this dispensing: it replaces an earlier entry. The stock does not change.",
    "用于登记未用完并已销毁的部分，不改变库存。请填写该次发药的残余总量，再次登记以新数为准。",
  ],
  discardDone: ["The rest is in the register", "残余量已登记"],
  discardedAmount: ["Discarded amount, with its unit", "残余量（含单位）"],
  returnedQuantity: ["Quantity returned", "退药数量"],
  dispensing: ["Dispensing", "发药记录"],
  chooseOne: ["Choose the dispensing", "请选择发药记录"],
  nothing: [
    "Nothing is left to undo or return. A mistaken return is reversed on the stock card.",
    "没有可撤销或退药的发药记录。退药有误的，请在库存流水中冲红。",
  ],
  patientUnavailable: ["Patient could not be loaded", "患者信息加载失败"],
  noRecord: [
    "If another system wrote the patient's record, correct it there too.",
    "如用药记录由其他系统写入，请同时在该系统中更正。",
  ],
});

export const REPORT_MESSAGES = defineMessages({
  title: MESSAGES.report,
  send: ["Send report", "上报"],
  done: ["Reported. Keep the pack apart for quality assurance.", "已上报，请将药品单独存放，等待质量管理员处理。"],
  signs: ["What did you notice?", "可疑之处"],
  keepApart: [
    "A pack from your stock also goes into quarantine. Keep it apart until quality assurance has seen it.",
    "本单位在库的药品将同时被隔离。请单独存放，等待质量管理员核查。",
  ],
  "looks-falsified": ["It looks suspicious", "外观可疑"],
  "dispensed-twice": ["Its code was already dispensed", "追溯码已发出过（重码）"],
  "not-registered": ["Its code is not registered", "追溯码未登记"],
  mislabelled: ["Its label differs from the ledger", "标签与登记信息不符"],
  other: ["Another reason", "其他原因"],
  "seal-broken": ["Seal broken or missing", "封口破损或缺失"],
  "pack-looks-wrong": ["Box or print looks different", "包装或印刷异常"],
  "medicine-looks-wrong": ["Medicine looks different", "药品性状异常"],
  "unexpected-effect": ["Unexpected effect", "疗效或反应异常"],
});

export const OUTBOX_MESSAGES = defineMessages({
  title: ["Waiting for the ledger", "待同步"],
  intro: [
    "These were recorded while the ledger was paused. The node sends them by itself when it is back.",
    "以下操作在账本暂停期间记录，账本恢复后节点会自动同步。",
  ],
  none: ["Nothing is waiting", "没有待同步的记录"],
  action: ["Action", "操作类型"],
  dispensing: ["Dispensing", "发药"],
  hold: ["Quarantine or lock", "隔离或锁定"],
  case: ["Case or pallet", "箱或托盘"],
  since: ["Waiting since", "记录时间"],
  own: ["Your queued dispensings", "您的待同步发药及结果"],
  refused: ["Refused by the ledger", "账本已拒绝"],
  noneRefused: ["No refusal is waiting for review", "没有待处理的拒绝记录"],
  othersAlerted: [
    "If the ledger refuses a pack later, the pharmacy gets an alert.",
    "如账本事后拒绝某盒药品，药剂科会收到警报。",
  ],
  todoKind: ["Ledger", "账本"],
  todo: ["{count} item is waiting for the ledger|{count} items are waiting for the ledger", "{count} 条记录待同步"],
});
