import { chinese as answer } from "@medproof/verify/ui/answer/words/zh-hans.js";
import { chinese as scan } from "@medproof/verify/ui/scan/words/zh-hans.js";
import { chinese as page } from "../../shared/words/zh-hans.js";
import type { PageWords } from "./en.js";

/** 患者页面的中文文字。 */
export const chinese: PageWords = {
  ...page,
  ...answer,
  ...scan,
  goOn: "继续",
  offline: "当前没有网络。仍可核验已保存的结果。",

  startTitle: "药品核验",
  startIntro: "查询药品是否已登记、被召回或过期。",
  squareCode: "方形码",
  traceCode: "20 位药品追溯码",
  openSaved: "打开保存的结果",
  cabinetLink: "我的药品",
  cabinetCount: "我的药品（{count}）",
  moreLinks: "更多",
  severalLink: "批量核验",
  recallsLink: "没有码？按药名查召回",
  aboutLink: "关于本页面",
  appLink: "下载安卓应用",
  limits: "被复制的码也能通过全部核验。请同时查看药盒；如有任何异样，请咨询药师。",

  savedNone: "这个文件不是保存的结果。请选择 pack.mproof 或 pack.mpbucket 这样的文件。",
  savedOpen: "已打开一份保存的结果。请扫描或输入它所说的那盒药的码。",


  typeTitle: "输入药盒上的码",
  product: "产品编码",
  productHint: "PC、GTIN 或 (01) 后面的 14 位数字，或 20 位药品追溯码。也可以输入码的全部内容，例如 (01)09504000059101(21)ABC123",
  serial: "序列号",
  serialHint: "SN 或 (21) 后面的内容。区分大小写。",
  lot: "批号（选填）",
  lotHint: "LOT 或 (10) 后面的内容。",
  productMissing: "请输入产品编码",
  serialMissing: "请输入序列号。没有序列号只能核验品种，不能核验这一盒。",
  digitsRight: "{code} 的校验位正确。",
  digitsWrong: "{code} 中有一位数字不对，或有两位颠倒。请与药盒逐位对照。",
  digitsOnly: "产品编码只含数字。请检查是否把 0 输成了字母 O，或把 1 输成了字母 I。",
  digitsFewer: "{code} 有 {found} 位数字，应为 {expected} 位。请看看漏了哪些。",
  digitsMore: "{code} 有 {found} 位数字，应为 {expected} 位。请看看哪些重复了。",

  recallsTitle: "召回查询",
  recallsName: "药品名称",
  recallsNameHint: "建议输入通用名。所填内容不会上传。",
  recallsSearch: "查询",
  recallsMore: "显示更多",

  readingMissing: "请选择药盒上印的那一个",
  readAs: "读到的码与印刷的不完全一致。登记系统中这盒药为：{said}。请确认药盒上印的与此相同。",
  readAsCase: "您输入的是 {typed}，登记系统中这盒药为 {known}。请确认药盒上印的与此相同。",

  confirmNo: "修改",

  codeRead: "码的内容",
  codeHost: "这个码是指向 {host} 的链接。只当作数据读取，没有打开它。",
  again: "核验另一盒药",
  keptBare: "已存入“我的药品”。本设备存储空间不足，未保存其证明。",
  showPharmacist: "出示给药师",
  pharmacistScreen: "请药师查看",
  pharmacistVerify: "如需复核，请在您的设备上打开 {host} 并扫描该药品。",
  registeredLot: "登记的批号",
  registeredExpiry: "登记的有效期至",
  dispensedOn: "登记的发药日期",
  report: "举报问题",

  newsRecalled: "上次查看后已被召回：{medicine}",
  newsBad: "上次查看后有新的警示，请勿使用：{medicine}",
  newsEnded: "召回或停用已解除：{medicine}",
  lasting: "如果一周以上没有打开本页面，浏览器可能会删除“我的药品”。安装本页面后会一直保留。",
  larger: "放大文字",
  aloud: "朗读",
  aloudStop: "停止朗读",
  label: "备注",
  noticeBad: "“我的药品”中有 {count} 盒药不可使用",

  severalScanned: "已扫 {count} 件，请扫下一件。",
  severalDone: "开始核验",
  newsWarning: "有新的警示，请核对您的药品：{medicine}",
  newsRecallNotice: "有新的召回信息，请核对您的药品：{medicine}",
  storedNotice: "该召回通知来自医院的用药记录。再次打开用药记录，可查看通知是否已解除。",
};
