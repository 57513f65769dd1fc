import type { english } from "./en.js";

/** The labels of the screen that takes a dispensing back, in Chinese. */
export const chinese: typeof english = {
  returnsTitle: "退药",
  returnsIntro: "请选择要退药的发药记录，其他发药记录不受影响。",
  returnsNone: "该药盒没有可退的药品。",
  returnsNoPatient: "未登记患者",
  returnsTime: "发药时间",
  returnsStaff: "发药人",
  returnsDispensed: "数量",
  returnsReturned: "已退数量",
  returnsHowMany: "退药数量（最多 {count}）",
  returnsTooMany: "该次发药最多可退 {count}。",
  returnsSend: "登记患者退药",
  returnsMistake: "误发，整笔撤销",
  returnsDone: "已退药，数量 {count}",
  lineWhole: "整盒发出，数量 {count}",
  packGivenToSeveral: "已拆零发给多位患者，最近一次于{day}发给{name}。",
};
