import { english as englishCard } from "../shared/card/words/en.js";
import { chinese as chineseCard } from "../shared/card/words/zh-hans.js";
import { catalogueOf } from "../shared/language.js";

const english = {
  ...englishCard,
  noAnchor: "Could not be checked: no trust file",
  noAnchorDetail: "This page was set up without the file that says whom to trust. This says nothing about the medicine.",
  noAnchorNext: "Tell the owner of this page. Ask your pharmacist about the medicine.",
  noAddress: "Could not be checked: this page is not set up correctly",
  noAddressDetail: "Its “purpose”, “nodes” or “product” is missing or invalid. This says nothing about the medicine.",
  noAddressNext: "Tell the owner of this page. Ask your pharmacist about the medicine.",
  otherProduct: "This is another product's code",
  otherProductDetail: "This page sells the product {sold}. The code belongs to {found}.",
  otherProductNext: "Compare the name on the pack with this page. If it is another medicine, do not take it, and ask the pharmacist.",
  unclearProduct: "This may be another product",
  shortOk: "No recall or block",
  shortProduct: "Registered, pack not checked",
  shortDemo: "Demo",
  recordOf: "Each line was checked against the record of {time}. It was {age} old when it was checked.",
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
  noAnchor: "未能核验：缺少信任文件",
  noAnchorDetail: "本页面没有配置说明“信任谁”的文件。这不说明药品本身有无问题。",
  noAnchorNext: "请告知本页面的管理者。药品的问题请咨询药师。",
  noAddress: "未能核验：本页面设置有误",
  noAddressDetail: "其中的“purpose”“nodes”或“product”没有填写或无法使用。这不说明药品本身有无问题。",
  noAddressNext: "请告知本页面的管理者。药品的问题请咨询药师。",
  otherProduct: "这个码属于另一种药品",
  otherProductDetail: "本页面出售的品种是 {sold}，这个码属于 {found}。",
  otherProductNext: "请核对药盒上的药名与本页面是否一致。如果不是同一种药，请勿使用，并咨询药师。",
  unclearProduct: "这可能不是本页面的药品",
  shortOk: "无召回或停用记录",
  shortProduct: "已登记，未核验药盒",
  shortDemo: "演示",
  recordOf: "以下每一项都对照 {time} 的记录核验；核验时该记录已有 {age}。",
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
