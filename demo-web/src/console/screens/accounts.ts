import { element } from "../../shared/dom.js";
import { button, choices, form, isRight, textField } from "../../shared/fields.js";
import { filled } from "../../shared/language.js";
import type { Account, Made } from "../account.js";
import type { About, App, Shown } from "../app.js";
import { roleNames, STAFF_ROLES } from "./roles.js";

/** Who may log in. */
export async function accounts({ text, node, go }: App): Promise<Shown> {
  const { accounts } = await node.get<{ accounts: Account[] }>("/v1/accounts");
  const line = (account: Account) => element("li", {}, button(account.name, "link", () => go("account", { account })),
    element("p", {}, [roleNames(text, account.staff), account.is_closed && text.accountClosed].filter(Boolean).join(" · ")));
  return {
    title: text.accountsTitle,
    content: [
      accounts.length > 0 ? element("ul", { class: "links found" }, ...accounts.map(line)) : element("p", {}, text.accountsNone),
      element("div", { class: "ways" },
        button(text.accountNew, "plain", () => go("account-new"), "new"),
        button(text.apiKeysTitle, "plain", () => go("api-keys"), "api-keys")),
    ],
  };
}

/** Lets somebody in: a name, and what they do. */
export function accountNew({ text, node, work, replace }: App): Shown {
  const [name, roles] = [textField("name", text.loginName, text.accountNameHint), rolesField(text, [])];
  const problems = element("div", {});
  const send = () => {
    const isComplete = isRight(text, problems, [name, name.input.value.trim() ? "" : text.loginNameMissing], [roles, roles.chosen().length > 0 ? "" : text.accountRolesMissing]);
    if (!isComplete) return;
    work(async () => {
      const answer = await node.change("/v1/accounts", { name: name.input.value.trim(), staff: roles.chosen() });
      replace("account-made", { made: (await answer.json()) as Made });
    });
  };
  return { title: text.accountNew, content: [problems, form(text.accountSave, send, name.whole, roles.whole)] };
}

/** One account, and what can be changed about it. */
export function account({ text, node, work, replace }: App, { account }: About): Shown {
  if (!account) throw new TypeError("an account has a name");
  const roles = rolesField(text, account.staff);
  const problems = element("div", {});
  const change = (update: object) => work(async () => {
    const answer = await node.change(`/v1/accounts/${encodeURIComponent(account.name)}`, update);
    const made = (await answer.json()) as Made;
    if (made.password !== undefined || made.badge !== undefined) replace("account-made", { made });
    else replace("accounts");
  });
  const save = () => isRight(text, problems, [roles, roles.chosen().length > 0 ? "" : text.accountRolesMissing]) && change({ staff: roles.chosen() });
  return {
    title: text.accountTitle,
    heading: account.name,
    content: [
      account.is_closed && element("p", { class: "notice" }, text.accountClosedDetail),
      problems,
      form(text.accountSaveRoles, save, roles.whole),
      element("div", { class: "ways" },
        button(text.accountPassword, "plain", () => change({ new_password: true }), "new-password"),
        button(account.has_badge ? text.accountBadgeAgain : text.accountBadge, "plain", () => change({ new_badge: true }), "new-badge"),
        button(account.is_closed ? text.accountOpen : text.accountClose, "plain", () => change({ closed: !account.is_closed }), "close")),
    ],
  };
}

/** What the owner of an account gets: it is shown once. */
export async function accountMade({ text, replace }: App, { made }: About): Promise<Shown> {
  if (!made) throw new TypeError("something was made");
  const { name, password, badge } = made;
  return {
    title: text.accountMade,
    heading: filled(text.accountMadeFor, { name }),
    content: [
      element("p", {}, text.accountOnce),
      ...(password === undefined ? [] : [element("p", {}, text.accountFirst), element("p", {}, element("code", { id: "first-password" }, password))]),
      ...(badge === undefined ? [] : [element("p", {}, text.accountBadgeHow), await (await import("../../shared/qr.js")).qrCode(badge, text.accountBadge), element("p", {}, element("code", { id: "badge" }, badge))]),
      element("div", { class: "ways" }, button(text.accountPrint, "plain", () => print(), "print"), button(text.accountsTitle, "main", () => replace("accounts"), "accounts")),
    ],
  };
}

const rolesField = (text: App["text"], chosen: string[]) => choices("checkbox", "roles", element("legend", {}, text.accountRoles),
  STAFF_ROLES.map((role) => ({ value: role, label: roleNames(text, [role]), isChosen: chosen.includes(role) })));
