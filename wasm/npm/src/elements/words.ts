// The labels of the elements.

import { english as englishAnswer } from "../ui/answer/words/en.js";
import { chinese as chineseAnswer } from "../ui/answer/words/zh-hans.js";
import { catalogueOf } from "../ui/language.js";

const english = {
  ...englishAnswer,
  checking: "Checking…",
  failed: "The check failed. This says nothing about the medicine. Reload the page, or ask your pharmacist.",
  typeHint: "The trace code, the digits of the barcode, or the line that starts with (01).",
  check: "Check",
  cancel: "Cancel",
  onePack: "There are several packs in the picture. Show one at a time.",
  noneSaved: "You have not saved any medicines yet.",
  listFailed: "Your saved medicines could not be checked. Reload the page, or scan each pack.",
  open: "Open",
  remove: "Remove",
  confirmRemove: "Yes, remove it",
};

export type Words = typeof english;

const chinese: Words = {
  ...chineseAnswer,
  checking: "正在核验……",
  failed: "核验出错。这不说明药品本身有无问题。请重新打开页面，或咨询药师。",
  typeHint: "药品追溯码、商品条码下方的数字，或以 (01) 开头的一行。",
  check: "核验",
  cancel: "取消",
  onePack: "画面中有多盒药，请逐盒扫描。",
  noneSaved: "还没有保存药品。",
  listFailed: "未能核验已保存的药品。请重新打开页面，或逐盒扫码核验。",
  open: "查看结果",
  remove: "移除",
  confirmRemove: "确认移除",
};

export const wordsOf = (language: string): Words => (catalogueOf(language) === "en" ? english : chinese);
