import { defineMessages } from "../../i18n/messages.js";

export const MESSAGES = defineMessages({
  setup: ["Set up this node", "初始化节点"],
  intro: [
    "Create the first administrator. You can then add your colleagues in the console.",
    "请创建第一个系统管理员，之后即可在工作台中新增其他用户。",
  ],
  name: ["User name", "用户名"],
  nameHint: ["You log in with this name, and the audit log shows it.", "用于登录，并显示在审计日志中。"],
  roles: ["I also work as", "本人兼任的岗位"],
  rolesHint: [
    "Optional. An administrator alone cannot receive or dispense medicines.",
    "可不选。仅有系统管理员岗位时不能收货或发药。",
  ],
  create: ["Create the administrator", "创建管理员"],
  noCode: ["This page needs the set-up link", "请使用初始化链接打开本页"],
  noCodeDetail: [
    "“medproof run” prints it. It is also in the file setup-link.txt in the node’s data folder.",
    "medproof run 会输出该链接，节点数据目录下的 setup-link.txt 文件中也有。",
  ],
  closed: ["This node is already set up", "本节点已完成初始化"],
  closedDetail: ["Log in, or ask your administrator for an account.", "请直接登录，或联系系统管理员开通账户。"],
  login: ["Log in", "登录"],
});
