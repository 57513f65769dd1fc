import { moment } from "@medproof/verify/explain";
import { element } from "../../shared/dom.js";
import { button, choices, form, isRight, textField } from "../../shared/fields.js";
import { filled } from "../../shared/language.js";
import type { ApiKey, CreatedApiKey, KeyEvent } from "../account.js";
import type { About, App, Question, Shown } from "../app.js";
import { roleNames, STAFF_ROLES } from "./roles.js";

const PROGRAM_ROLES = ["machine", ...STAFF_ROLES.filter((role) => role !== "admin")];

/** Lists the member's API keys. */
export async function apiKeys(app: App): Promise<Shown> {
  const { text, node, go } = app;
  const { keys } = await node.get<{ keys: ApiKey[] }>("/v1/api-keys");
  return {
    title: text.apiKeysTitle,
    content: [
      element("p", {}, text.apiKeysIntro),
      keys.length > 0 && element("ul", { class: "links found" }, ...keys.map((key) => keyItem(app, key))),
      button(text.apiKeyNew, "plain", () => go("api-key-new"), "new"),
    ],
  };
}

/** Asks for a program's name, roles and purpose, and creates its key. */
export function apiKeyNew({ text, node, work, replace }: App): Shown {
  const name = textField("name", text.apiKeyName, text.accountNameHint);
  const roles = choices("checkbox", "roles", element("legend", {}, text.apiKeyRoles),
    PROGRAM_ROLES.map((role) => ({ value: role, label: roleNames(text, [role]), isChosen: role === "machine" })));
  const purposes = choices("radio", "purpose", element("legend", {}, text.apiKeyPurpose), [
    { value: "none", label: text.apiKeyNoPurpose, isChosen: true },
    { value: "HOPERAT", label: text.apiKeyOperations },
    { value: "TREAT", label: text.apiKeyTreat },
  ]);
  const problems = element("div", {});
  const submit = (): void => {
    const key = { name: name.input.value.trim(), staff: roles.chosen(), purpose: purposes.chosen().find((value) => value !== "none") };
    if (!isRight(text, problems, [name, key.name ? "" : text.loginNameMissing], [roles, key.staff.length > 0 ? "" : text.accountRolesMissing])) return;
    work(async () => {
      const response = await node.change("/v1/api-keys", key);
      replace("api-key-created", { apiKey: (await response.json()) as CreatedApiKey });
    });
  };
  return { title: text.apiKeyNew, content: [problems, form(text.apiKeySave, submit, name.whole, roles.whole, purposes.whole)] };
}

/** Shows the secret of a new key. */
export function apiKeyCreated({ text, replace }: App, { apiKey }: About): Shown {
  if (!apiKey) throw new TypeError("no key was created");
  return {
    title: filled(text.apiKeyFor, { name: apiKey.name }),
    content: [
      element("p", {}, text.apiKeyOnce),
      element("p", {}, element("code", { id: "secret" }, apiKey.secret)),
      button(text.apiKeysTitle, "main", () => replace("api-keys"), "api-keys"),
    ],
  };
}

function keyItem({ text, language, go }: App, { name, staff, created, revoked }: ApiKey): HTMLElement {
  const describe = (label: string, event: KeyEvent): string => filled(label, { name: event.by, time: moment(language, BigInt(event.time_ms)) });
  const details = [roleNames(text, staff), describe(text.apiKeyCreated, created), revoked && describe(text.apiKeyRevoked, revoked)];
  return element("li", {},
    element("strong", {}, name),
    element("p", {}, details.filter(Boolean).join(" · ")),
    revoked ? null : button(filled(text.apiKeyRevoke, { name }), "link", () => go("ask", { question: (app) => revocation(app, name) })));
}

function revocation({ text, node, replace }: App, name: string): Question {
  return {
    title: filled(text.apiKeyRevoke, { name }),
    content: [element("p", {}, text.apiKeyRevokeDetail)],
    yes: text.apiKeyRevokeYes,
    act: async (): Promise<void> => {
      await node.change(`/v1/api-keys/${encodeURIComponent(name)}/revoke`, {});
      replace("api-keys");
    },
  };
}
