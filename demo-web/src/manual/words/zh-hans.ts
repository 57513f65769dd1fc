import type { SampleWords } from "./en.js";

/** The Chinese labels of the front page's sample. */
export const chinese: SampleWords = {
  packs: "示例药品",
  good: "在售",
  barcode: "只有商品条码",
  dispensed: "已发药",
  expired: "已过期",
  unregistered: "伪造的序列号",
  unknown: "未收录的药品",
  code: "得出这个结果的代码",
  recall: "召回在售的这一批",
  reset: "重新开始",
  failed: "核验库加载失败。请通过网页服务器打开本页，并检查网络连接。",
  again: "重试",
};
