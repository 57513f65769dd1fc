import { defineMessages } from "../i18n/messages.js";

export const MESSAGES = defineMessages({
  login: ["Log in", "登录"],
  expired: ["Your session has ended. Log in again to continue.", "登录已失效，请重新登录后继续。"],
  name: ["User name", "用户名"],
  password: ["Password", "密码"],
  badge: ["You can scan your badge instead.", "也可以直接扫描工牌登录。"],
  provider: ["Log in with your organisation’s account", "使用本单位统一账户登录"],
  providerRefused: ["The login service refused the login", "统一登录服务拒绝了本次登录"],
  demo: ["Back to the demonstration: choose a role, no password needed", "返回演示首页选择角色，无需密码"],
  noAccount: ["I have no account, or I have a link", "我没有账户，或持有登录链接"],
  firstAccount: [
    "Ask your administrator for an account. On a new node, open the set-up link that “medproof run” prints.",
    "请向系统管理员申请账户。新节点请打开 medproof run 输出的初始化链接。",
  ],
  link: ["Login link", "登录链接"],
  linkHint: [
    "“medproof token --link” prints a link that lasts up to 12 hours.",
    "medproof token --link 可生成登录链接，最长 12 小时有效。",
  ],
  linkInvalid: ["Paste the whole link, including #token=", "请粘贴完整的链接（含 #token=）"],
  useLink: ["Continue", "继续"],
  ledger: ["Browse the public ledger", "浏览公开账本"],
  logout: ["Log out", "退出登录"],
  changePassword: ["Change password", "修改密码"],
  initialPassword: [
    "Somebody else knows your first password. Choose one that only you know.",
    "初始密码他人也知道，请设置只有您本人知道的密码。",
  ],
  oldPassword: ["Current password", "原密码"],
  newPassword: ["New password", "新密码"],
  newPasswordHint: [
    "At least 10 characters. Several words are easy to remember.",
    "至少 10 个字符，可使用几个词的组合。",
  ],
  repeatPassword: ["Repeat the new password", "确认新密码"],
  passwordsDiffer: ["The two passwords differ", "两次输入的密码不一致"],
  passwordChanged: ["Password changed", "密码已修改"],
});
