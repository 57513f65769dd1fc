import { defineMessages } from "../i18n/messages.js";

export const MESSAGES = defineMessages({
  skip: ["Skip to the content", "跳到正文"],
  help: ["Help", "帮助"],
  menu: ["Menu", "菜单"],
  search: ["Scan a code, or search patients, medicines, batches, orders", "扫码，或搜索患者、药品、批号、订单"],
  inSync: ["Ledger in sync", "账本已同步"],
  noQuorum: ["Ledger paused", "账本暂停同步"],
  recallsUnknown: [
    "Recalls since {time} are unknown, because the node cannot reach the ledger",
    "节点未能同步账本，{time} 之后发布的召回尚无法获知",
  ],
  unreachable: ["Node not reachable", "节点无法连接"],
  notBackedUp: ["Your change is in effect, but not in the backup yet", "本次操作已生效，但尚未写入备份"],
  backupHint: [
    "Tell the administrator. If the server is lost before the backup catches up, repeat the recall or erasure after the recovery.",
    "请通知管理员。如补传完成前服务器损毁，恢复后须重新办理本次召回或删除。",
  ],
  changePassword: ["Change password", "修改密码"],
  showManufacturing: ["Show the manufacturing pages", "显示生产和发货功能"],
  hideManufacturing: ["Hide the manufacturing pages", "隐藏生产和发货功能"],
  login: ["Log in", "登录"],
  logout: ["Log out", "退出登录"],
  demo: [
    "Demonstration: all organisations, patients and codes are made up.",
    "演示环境：所有机构、患者和追溯码均为虚构。",
  ],
  notFound: ["Page not found", "页面不存在"],
  forbidden: ["Your role cannot open this page", "您的岗位无权查看此页面"],
  askAdmin: ["Ask your administrator if you need it.", "如有需要，请联系系统管理员。"],
  toDashboard: ["Go to the dashboard", "返回工作台"],
  urgent: ["{count} urgent", "{count} 项紧急"],
});
