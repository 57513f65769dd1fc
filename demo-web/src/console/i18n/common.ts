import { defineMessages, type Text } from "./messages.js";

/** Texts that many features use. */
export const COMMON = defineMessages({
  save: ["Save", "保存"],
  cancel: ["Cancel", "取消"],
  close: ["Close", "关闭"],
  remove: ["Remove", "移除"],
  retry: ["Try again", "重试"],
  loading: ["Loading…", "正在加载……"],
  filter: ["Filter the list", "筛选"],
  noMatch: ["Nothing matches the filter", "没有符合条件的记录"],
  total: ["{count} row|{count} rows", "共 {count} 条"],
  export: ["Export", "导出"],
  print: ["Print", "打印"],
  actions: ["Actions", "操作"],
  medicine: ["Medicine", "药品"],
  productCode: ["Product code", "药品编码"],
  batch: ["Batch", "批号"],
  serial: ["Serial number", "序列号"],
  expiry: ["Expiry date", "有效期至"],
  quantity: ["Quantity", "数量"],
  location: ["Location", "库位"],
  status: ["Status", "状态"],
  reason: ["Reason", "原因"],
  note: ["Note", "备注"],
  time: ["Time", "时间"],
  patient: ["Patient", "患者"],
  supplier: ["Supplier", "供应商"],
  manufacturer: ["Manufacturer", "生产企业"],
});

/** The names of staff roles. */
export const STAFF_ROLES: Record<string, Text> = {
  nurse: ["Nurse", "护士"],
  pharmacist: ["Pharmacist", "药师"],
  "goods-in": ["Goods-in", "库管员"],
  qa: ["Quality assurance", "质量管理员"],
  records: ["Medical records", "病案管理员"],
  auditor: ["Auditor", "审计员"],
  admin: ["Administrator", "系统管理员"],
  regulator: ["Regulator", "监管人员"],
  patient: ["Patient", "患者"],
  machine: ["Program", "对接系统"],
};

/** The names of members' roles. */
export const MEMBER_ROLES: Record<string, Text> = {
  regulator: ["Regulator", "监管部门"],
  manufacturer: ["Manufacturer", "生产企业"],
  wholesaler: ["Wholesaler", "批发企业"],
  hospital: ["Hospital", "医院"],
  pharmacy: ["Pharmacy", "药店"],
};
