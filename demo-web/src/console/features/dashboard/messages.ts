import { defineMessages } from "../../i18n/messages.js";

export const MESSAGES = defineMessages({
  dashboard: ["Dashboard", "工作台"],
  todo: ["To do", "待办事项"],
  kind: ["Kind", "类型"],
  task: ["Task", "事项"],
  since: ["Since", "时间"],
  nothing: ["Nothing is waiting for you", "暂无待办事项"],
  incomplete: [
    "Some tasks could not be loaded, so this list may be incomplete.",
    "部分待办事项加载失败，列表可能不完整。",
  ],
});
