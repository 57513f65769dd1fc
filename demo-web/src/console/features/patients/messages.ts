import { defineMessages, type Text } from "../../i18n/messages.js";

export const MESSAGES = defineMessages({
  ward: ["Ward", "病区"],
  bed: ["Bed", "床号"],
  bedNumber: ["Bed {bed}", "{bed} 床"],
  place: ["Ward and bed", "病区床号"],
  otherNumbers: ["Other identifiers", "其他证件号"],
  otherNumber: ["Other identifier {position}", "其他证件号 {position}"],
  addNumber: ["Add another identifier", "添加其他证件号"],
  label: ["Label", "标签"],
  overridden: ["Prescription check overridden: {reason}", "处方核对未通过，发药原因：{reason}"],
  find: ["Find a patient", "查找患者"],
  findHint: ["Name, pinyin, patient number, telephone or date of birth", "姓名、拼音、患者编号、电话或出生日期"],
  noneFound: ["No patient found", "未找到患者"],
  moreMatch: [
    "More patients match. Narrow the search, or load more.",
    "还有更多符合条件的患者，可缩小查找范围或继续加载。",
  ],
  loadMore: ["Load more", "加载更多"],
  name: ["Name", "姓名"],
  unnamed: ["Unnamed patient", "未登记姓名"],
  number: ["Patient number", "患者编号"],
  birthDate: ["Date of birth", "出生日期"],
  gender: ["Sex", "性别"],
  phone: ["Telephone", "联系电话"],
  inactive: ["Inactive", "已停用"],
  patients: ["Patients", "患者"],
  listHint: [
    "Search, or scan a wristband. For privacy there is no list of all patients.",
    "请输入查找内容或扫描腕带。为保护隐私，不提供全部患者名单。",
  ],
  recent: ["Recently opened", "最近查看"],
  unknownWristband: ["Patient not found: wristband {number}", "未找到患者：腕带 {number}"],
  notFound: ["This patient does not exist, or has been erased", "该患者不存在或档案已删除"],
  registerWristband: ["Register a patient with this number", "用此编号建档"],

  newPatient: ["New patient", "患者建档"],
  register: ["Register patient", "建档"],
  registered: ["Patient registered", "已建档"],
  family: ["Family name", "姓"],
  given: ["Given name", "名"],
  numberHint: ["The number on the wristband. You can scan it.", "即腕带上的编号，可直接扫描。"],
  nameMissing: ["Enter a name or a patient number", "请填写姓名或患者编号"],
  dateInvalid: ["Enter a date such as 1950-03-01", "请按 1950-03-01 的格式填写"],
  dateInFuture: ["This date is in the future", "出生日期不能晚于今天"],
  capsLock: ["Caps Lock is on. Turn it off and scan the wristband again.", "大写锁定已开启，请关闭后重新扫描腕带。"],
  notWristband: ["That is a medicine’s code, not a wristband.", "扫描的是药品追溯码，不是腕带。"],
  numberTaken: ["Another patient already has this number", "该编号已被其他患者使用"],
  maybeDuplicate: [
    "This patient may already be registered. Choose them above, or confirm that this is somebody else.",
    "该患者可能已建档。请选择上方的已有档案，或确认不是同一人。",
  ],
  existing: ["Already registered", "已有档案"],
  differentPerson: ["This is a different person", "确认不是同一人"],
  edit: ["Correct details", "修改信息"],
  editHint: [
    "The earlier version is kept, and the access log shows who changed it.",
    "原信息会保留，修改人记入访问记录。",
  ],
  active: ["Active: medicines can be dispensed to this patient", "启用（可向该患者发药）"],
  saved: ["Details saved", "信息已保存"],
  inactiveNotice: ["This patient is inactive. No medicines can be dispensed to them.", "该患者档案已停用，不能发药。"],
  dispense: ["Dispense", "发药"],
  more: ["More", "更多"],

  dispensings: ["Dispensings", "发药记录"],
  vaccinations: ["Vaccinations", "接种记录"],
  noRecords: ["Nothing is recorded", "暂无记录"],
  vaccine: ["Vaccine", "疫苗"],
  hasOlder: ["Older entries are not loaded yet.", "更早的记录尚未加载。"],
  loadOlder: ["Load older entries", "加载更早的记录"],
  dispensed: ["Dispensed", "已发药"],
  vaccinated: ["Given", "已接种"],
  enteredInError: ["Entered in error", "已作废"],
  notGiven: ["Not given", "未给药"],
  unfinished: ["Not completed", "未完成"],
  recalled: ["Recalled", "已召回"],
  hasRecalled: [
    "This patient received a medicine that has been recalled or withdrawn",
    "该患者领用过已召回或已撤市的药品",
  ],
  possiblyRecalled: ["Possibly recalled", "可能涉及召回"],
  hasPossiblyRecalled: [
    "A recall may cover a medicine that this patient received. Ask the pharmacy.",
    "该患者使用的药品可能涉及召回，请向药剂科核实",
  ],
  recallsUnknown: [
    "Recalls could not be loaded, so recalled medicines are not marked below.",
    "召回信息加载失败，下方记录未标注召回情况。",
  ],
  markError: ["Mark as error", "作废"],
  markErrorTitle: ["Mark the record as entered in error", "作废记录"],
  markErrorHint: [
    "A recall will no longer find the patient through this record. Stock and the ledger do not change: to take the pack back, a nurse or pharmacist undoes the dispensing instead.",
    "作废后，召回时不再凭此记录查到该患者。库存和账本不变；如需退药，请由护士或药师撤销发药。",
  ],
  markedError: ["Record marked as entered in error", "记录已作废"],

  invite: ["Invite to My medicines", "开通“我的药品”"],
  inviteWho: [
    "This code opens all records of {name}. Check that this is the person in front of you.",
    "凭此码可查看{name}的全部记录，请先核对患者身份。",
  ],
  inviteScan: [
    "The patient scans it with their phone’s camera. It works once, until {time}.",
    "请患者用手机扫码。仅可使用一次，{time} 前有效。",
  ],
  inviteType: ["Without a camera, open {address} and type this code:", "无法扫码时，可打开 {address} 并输入："],
  inviteQr: ["QR code of the invitation", "邀请二维码"],
  inviteExpired: ["The code has expired.", "邀请码已过期。"],
  inviteAgain: ["Create a new code", "重新生成"],
  inviteCopy: ["Copy the link", "复制链接"],
  inviteCopied: ["Copied", "已复制"],

  merge: ["Merge a duplicate", "合并重复档案"],
  mergeFind: ["Find the other record of {name}, or scan its wristband.", "请查找{name}的另一份档案，或扫描其腕带。"],
  mergeSame: ["That is the record that you have open. Choose the other one.", "这是当前档案，请选择另一份。"],
  mergeMissing: ["Choose the duplicate first", "请先选择重复档案"],
  kept: ["Record to keep", "保留的档案"],
  duplicate: ["Duplicate", "重复档案"],
  field: ["Detail", "项目"],
  differs: ["Differs", "不一致"],
  swap: ["Keep the other one", "改为保留另一份"],
  chooseAgain: ["Choose again", "重新选择"],
  mergeHint: [
    "The kept record will show the medicines of both, and both wristbands will find it. You can undo a merge.",
    "合并后，两份档案的记录都显示在保留的档案中，两个腕带均指向该档案。合并可以撤销。",
  ],
  samePerson: ["I have checked that both records are the same person", "已核实两份档案为同一人"],
  confirmMissing: ["Tick the box to confirm", "请勾选确认"],
  mergeSubmit: ["Merge", "合并"],
  merged: ["Records merged", "档案已合并"],
  mergedNotice: ["This record was merged into another one.", "此档案已合并到另一份档案。"],
  openKept: ["Open the kept record", "查看保留的档案"],
  duplicates: ["Merged duplicates", "已合并的档案"],
  unmerge: ["Undo merge", "撤销合并"],
  unmergeHint: [
    "{name} gets their own records back. Anything recorded since the merge stays with the kept patient, so check it.",
    "{name}将恢复原有记录。合并之后新增的记录仍留在保留的档案中，请逐条核对。",
  ],
  unmerged: ["Merge undone", "已撤销合并"],

  erase: ["Erase patient", "删除档案"],
  eraseWarning: [
    "Erase {name} with all records? This cannot be undone.",
    "确定删除{name}的档案及全部记录？此操作不可恢复。",
  ],
  eraseHint: [
    "Merged duplicates and the access log are erased too, and recalls will no longer find this patient. The node refuses while records are within their retention period.",
    "已合并的档案和访问记录将一并删除，召回时也无法再查到该患者。记录未满保存期限时不能删除。",
  ],
  eraseConfirm: ["To confirm, type “{name}”", "请输入“{name}”以确认"],
  eraseMismatch: ["The text does not match", "输入的内容不一致"],
  erased: ["Patient erased. The node is now destroying the old key.", "档案已删除，节点正在销毁旧密钥。"],

  accessLog: ["Access log", "访问记录"],
  user: ["User", "操作人"],
  action: ["Action", "操作"],
  data: ["Data", "内容"],
  purpose: ["Purpose", "用途"],
  commandLine: ["Command line", "命令行"],
  program: ["Program {name}", "对接系统 {name}"],
  thePatient: ["The patient", "患者本人"],
});

/** The names of FHIR's administrative genders. */
export const GENDERS = defineMessages({
  female: ["Female", "女"],
  male: ["Male", "男"],
  other: ["Other", "其他"],
  unknown: ["Unknown", "未知"],
});

/** The actions in the access log, by FHIR's code. */
export const ACCESS_ACTIONS: Record<string, Text> = {
  create: ["Created", "新建"],
  read: ["Viewed", "查看"],
  update: ["Changed", "修改"],
  operation: ["Disclosed fields", "对外出示"],
  invite: ["Invited to My medicines", "开通“我的药品”"],
  merge: ["Merged", "合并档案"],
  unmerge: ["Undid a merge", "撤销合并"],
};

/** The kinds of data in the access log, by FHIR resource type. */
export const ACCESSED_DATA: Record<string, Text> = {
  Patient: ["Personal details", "基本信息"],
  MedicationDispense: ["{count} dispensing|{count} dispensings", "发药记录 {count} 条"],
  Immunization: ["{count} vaccination|{count} vaccinations", "接种记录 {count} 条"],
  Communication: ["{count} contact note|{count} contact notes", "联系记录 {count} 条"],
};

/** HL7's purposes of use. */
export const PURPOSES: Record<string, Text> = {
  TREAT: ["Treatment", "诊疗"],
  ETREAT: ["Emergency", "紧急救治"],
  HOPERAT: ["Hospital operations", "医院管理"],
  PATRQT: ["Patient’s request", "患者本人申请"],
};
