import { english as englishAnswer } from "@medproof/verify/ui/answer/words/en.js";
import { chinese as chineseAnswer } from "@medproof/verify/ui/answer/words/zh-hans.js";
import { catalogueOf } from "@medproof/verify/ui/language.js";
import { english as englishCard } from "../shared/card/words/en.js";
import { chinese as chineseCard } from "../shared/card/words/zh-hans.js";

const english = {
  ...englishCard,
  ...englishAnswer,
  noAnchor: "Could not be checked: no trust file",
  noAnchorDetail: "This page was set up without the file that says whom to trust. This says nothing about the medicine.",
  noAnchorNext: "Tell the owner of this page. Ask your pharmacist about the medicine.",
  noAddress: englishCard.noStart,
  noAddressDetail: "This page is not set up correctly. This says nothing about the medicine.",
  noAddressNext: "Tell the owner of this page. Ask your pharmacist about the medicine.",
  shortOk: "No recall or block",
  shortOkRecorded: "No recall recorded here",
  shortProduct: "Registered product",
  shortLotsNotChecked: "Registered, batches not checked",
  lotsIncomplete: "This device checks the proof of each batch recall. A server could leave one out.",
  anchorExpires: "For the owner of this site: its MedProof trust file is valid until {day}. Replace it, or new visitors will get no answer after that.",
  shortDemo: "Demo",
  recordOf: "This was checked against the record of {time}. It was {age} old when it was checked.",
  seller: "Seller",
  sellerProved: "Proved: {name} ({role}), admitted to the register, lists {domain} as its domain. As of {time}.",
  sellerNotProved: "Not proved. {reason}. {advice}",
  sellerUnknown: "No server named a member with this domain",
  sellerNoAnswer: "No server gave an answer about the seller",
  sellerList: "Look the seller up in the official list of pharmacies.",
  sellerElsewhere: "This page is {here}, not {seller}.",
  seal: "Check on the server’s own page",
  sealWhy: "A shop can draw a green tick without any check. This shop does not control the server’s page.",
};

export type Words = Record<keyof typeof english, string>;

const chinese: Words = {
  ...chineseCard,
  ...chineseAnswer,
  noAnchor: "未能核验：缺少信任文件",
  noAnchorDetail: "本页面没有配置说明“信任谁”的文件。这不说明药品本身有无问题。",
  noAnchorNext: "请告知本页面的管理者。药品的问题请咨询药师。",
  noAddress: chineseCard.noStart,
  noAddressDetail: "本页面设置有误。这不说明药品本身有无问题。",
  noAddressNext: "请告知本页面的管理者。药品的问题请咨询药师。",
  shortOk: "无召回或停用记录",
  shortOkRecorded: "本登记系统暂无召回记录",
  shortProduct: "品种已登记",
  shortLotsNotChecked: "已登记，批次未核验",
  lotsIncomplete: "批次召回信息经本设备核验后才会显示，服务器提供的批次可能不全。",
  anchorExpires: "致网站管理员：本站的 MedProof 信任文件有效期至 {day}。请及时更换，否则新访客将无法获得核验结果。",
  shortDemo: "演示",
  recordOf: "已对照 {time} 的记录核验；核验时该记录已有 {age}。",
  seller: "卖家",
  sellerProved: "已证明：{name}（{role}）为登记系统准入成员，其登记的域名包括 {domain}。截至{time}。",
  sellerNotProved: "未经证明。{reason}。{advice}",
  sellerUnknown: "没有服务器给出使用此域名的成员",
  sellerNoAnswer: "没有服务器就卖家作出回答",
  sellerList: "请在官方药店名录中查询卖家。",
  sellerElsewhere: "本页面是 {here}，不是 {seller}。",
  seal: "在服务器自己的页面上核验",
  sealWhy: "商店不经核验也能画一个绿色的勾。服务器自己的页面不属于这家商店。",
};

/** The labels of the widget, which is one script: both languages are in it. */
export function words(tag: string): Words {
  return catalogueOf(tag) === "zh-Hans" ? chinese : english;
}
